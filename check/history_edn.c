/* check/history_edn.c - pairs Jepsen's invocations with their completions. */
#include "check/history_edn.h"

#include <stdlib.h>
#include <string.h>

struct converter {
    struct history *history;
    json_t *open;     /* maps each process that has an open operation to the operation's index */
    uint64_t time_ns; /* the time of the current event */
    enum { KEYS_UNKNOWN, KEYS_ABSENT, KEYS_PRESENT } keys;
};

bool history_is_edn(struct edn_input input)
{
    for (size_t i = 0; i < input.start_bytes && input.start[i] != '\0'; i++)
        if (strchr(" \t\r\n([{", input.start[i]) == NULL)
            return strchr(":;#", input.start[i]) != NULL;
    return false;
}

/* Return the source text of a member, or "" if it is missing, nil or a collection. */
static const char *member_text(const json_t *event, const char *name)
{
    const char *text = json_string_value(json_object_get(event, name));
    return text != NULL ? text : "";
}

static bool has_member(const json_t *event, const char *name, const char *text)
{
    return strcmp(member_text(event, name), text) == 0;
}

static bool read_number(const char *text, uint64_t *number)
{
    char *end;
    *number = strtoull(text, &end, 10);
    return end != text && *end == '\0' && *number <= INT64_MAX / 2;
}

static bool is_pair(const json_t *value)
{
    return json_array_size(value) == 2;
}

/* Return true if `value` is a scalar, nil or missing. In the last two cases, *text is NULL. */
static bool read_scalar(const json_t *value, const char **text)
{
    *text = json_string_value(value);
    return *text != NULL || value == NULL || json_is_null(value);
}

/* Set the operation's key, and remove it from *value. */
static err_t read_key(struct converter *converter, const json_t **value,
                      struct operation *operation)
{
    bool has_key = is_pair(*value);
    if (operation->op == OPERATION_CAS) has_key = has_key && is_pair(json_array_get(*value, 1));

    if (converter->keys == (has_key ? KEYS_ABSENT : KEYS_PRESENT))
        return err_set(ERR_INPUT, ":value has %s key, unlike the first operation",
                       has_key ? "a" : "no");
    converter->keys = has_key ? KEYS_PRESENT : KEYS_ABSENT;

    operation->key = has_key ? json_string_value(json_array_get(*value, 0)) : "register";
    if (operation->key == NULL) return err_set(ERR_INPUT, "invalid key (expected a scalar)");

    if (has_key) *value = json_array_get(*value, 1);
    return ERR_OK;
}

/* Read :f and :value. The operation's strings still belong to `event`. */
static err_t read_arguments(struct converter *converter, const json_t *event,
                            struct operation *operation)
{
    if (has_member(event, ":f", ":read")) operation->op = OPERATION_GET;
    else if (has_member(event, ":f", ":write")) operation->op = OPERATION_PUT;
    else if (has_member(event, ":f", ":cas")) operation->op = OPERATION_CAS;
    else return err_set(ERR_INPUT, "invalid :f (expected :read, :write or :cas)");

    const json_t *value = json_object_get(event, ":value");
    err_t err = read_key(converter, &value, operation);
    if (err != ERR_OK) return err;

    if (operation->op == OPERATION_CAS) {
        operation->value = json_string_value(json_array_get(value, 1));
        bool has_old = is_pair(value) && read_scalar(json_array_get(value, 0), &operation->expect);
        if (has_old && operation->value != NULL) return ERR_OK;
        return err_set(ERR_INPUT, "invalid :value (expected [OLD NEW] or [KEY [OLD NEW]])");
    }

    const char *text;
    if (!read_scalar(value, &text))
        return err_set(ERR_INPUT, "invalid :value (expected a scalar or [KEY SCALAR])");

    if (operation->op == OPERATION_GET) operation->output = text;
    else if (text == NULL) operation->op = OPERATION_DEL;
    else operation->value = text;
    return ERR_OK;
}

/* Add an operation. Its outcome is unknown until its process completes it. */
static err_t invoke(struct converter *converter, const json_t *event, struct operation operation)
{
    const char *process = member_text(event, ":process");
    if (json_object_get(converter->open, process) != NULL)
        return err_set(ERR_INPUT, "process %s has not completed its previous operation", process);

    err_t err = read_arguments(converter, event, &operation);
    if (err != ERR_OK) return err;

    json_t *index = json_integer((json_int_t)converter->history->count);
    if (json_object_set_new(converter->open, process, index) != 0)
        return err_set(ERR_SYSTEM, "not enough memory for an operation");

    operation.call_ns = converter->time_ns;
    operation.status = HISTORY_UNKNOWN;
    operation.output = NULL;
    return history_add(converter->history, &operation);
}

static err_t read_result(struct converter *converter, const json_t *event,
                         struct operation *operation)
{
    struct history *history = converter->history;
    struct operation result = { 0 };
    err_t err = read_arguments(converter, event, &result);
    if (err != ERR_OK) return err;

    /* Unlike history_intern(), this respects the memory limit. */
    if ((err = history_add(history, &result)) != ERR_OK) return err;
    result = history->operations[--history->count];

    bool has_same_values = result.value == operation->value && result.expect == operation->expect;
    if (result.op != operation->op || result.key != operation->key || !has_same_values)
        return err_set(ERR_INPUT, ":f or :value does not match the invocation in line %u",
                       operation->line);

    operation->output = result.output;
    operation->done = operation->op == OPERATION_CAS;
    return ERR_OK;
}

static err_t complete(struct converter *converter, const json_t *event, enum history_status status)
{
    const char *process = member_text(event, ":process");
    const json_t *open = json_object_get(converter->open, process);
    if (open == NULL && status != HISTORY_UNKNOWN)
        return err_set(ERR_INPUT, "process %s has not invoked an operation", process);

    size_t index = (size_t)json_integer_value(open);
    json_object_del(converter->open, process);
    if (status == HISTORY_UNKNOWN) return ERR_OK;

    struct operation operation = converter->history->operations[index];
    operation.status = status;
    operation.return_ns = converter->time_ns;
    err_t err = status == HISTORY_OK ? read_result(converter, event, &operation) : ERR_OK;

    converter->history->operations[index] = operation;
    return err;
}

static err_t convert_event(void *context, const json_t *event, uint32_t line)
{
    struct converter *converter = context;
    if (!json_is_object(event)) return err_set(ERR_INPUT, "not a map (expected {:type ...})");
    if (has_member(event, ":process", ":nemesis")) return ERR_OK;

    struct operation operation = { .line = line };
    if (!read_number(member_text(event, ":process"), &operation.client))
        return err_set(ERR_INPUT, "invalid :process (expected a whole number or :nemesis)");

    uint64_t time_ns;
    if (!read_number(member_text(event, ":time"), &time_ns)) time_ns = 0;
    converter->time_ns = MAX_OF(converter->time_ns + 1, time_ns); /* (HE1) */

    if (has_member(event, ":type", ":invoke")) return invoke(converter, event, operation);
    if (has_member(event, ":type", ":ok")) return complete(converter, event, HISTORY_OK);
    if (has_member(event, ":type", ":fail")) return complete(converter, event, HISTORY_FAIL);
    if (has_member(event, ":type", ":info")) return complete(converter, event, HISTORY_UNKNOWN);
    return err_set(ERR_INPUT, "invalid :type (expected :invoke, :ok, :fail or :info)");
}

err_t history_read_edn(struct history *history, struct edn_input input, uint32_t *line)
{
    struct converter converter = { .history = history, .open = json_object() };
    err_t err = edn_read(input, convert_event, &converter, line);
    json_decref(converter.open);
    return err;
}
