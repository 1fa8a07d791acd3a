/* check/history/history.c - stores operations in memory, and writes them as JSON lines. */
#include "check/history/history.h"

#include "base/memory_check.h"
#include "base/text.h"

#include <errno.h>
#include <fnmatch.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

/* A history may not fit in memory, so uthash must return an error instead of exiting. */
#define HASH_NONFATAL_OOM 1
#define uthash_nonfatal_oom(text) ((text)->add_failed = true)
#include "base/hash_table.h"

#define TEXT_OVERHEAD 24 /* bytes of overhead for each string, in malloc and the hash table */

struct interned_string {
    UT_hash_handle hh;
    bool add_failed; /* uthash ran out of memory while adding this string */
    char bytes[];
};

static err_t match_member(const char *name)
{
    static const char pattern[] = "@(?*key*|key?*|?(*[-_:])@(table|bucket|namespace|ns|collection|"
                                  "database|db|register|object|"
                                  "row|column|tenant|shard|partition|region|group|topic|queue|"
                                  "stream|path)?(?([-_])@(id|name)))";
    bool is_the_key = strcmp(name + (name[0] == ':'), "key") == 0;
    if (is_the_key || fnmatch(pattern, name, FNM_EXTMATCH | FNM_CASEFOLD) != 0) return ERR_OK;

    char shown[40];
    snprintf(shown, sizeof(shown), "%s", name);
    text_make_printable(shown);
    return err_set(
        ERR_INPUT,
        "unknown field \"%s\" (move it into the key if it is a part of it, or else remove it)",
        shown);
}

/* Every line has the same few names, and the pattern takes ten times as long as a whole line. */
err_t history_check_member(struct history *history, const char *name)
{
    const char **known = history->harmless_members;
    size_t count = 0;
    for (; count < COUNT(history->harmless_members) && known[count] != NULL; count++)
        if (strcmp(known[count], name) == 0) return ERR_OK;

    err_t err = match_member(name);
    if (err == ERR_OK && count < COUNT(history->harmless_members))
        known[count] = history_intern(history, name);
    return err;
}

uint32_t history_number_of(const struct history *history, const struct operation *operation)
{
    uint32_t index = (uint32_t)(operation - history->operations);
    if (!history->is_live) return index + 1;
    return operation->is_load ? LOAD_NUMBER_MIN + index : operation->number;
}

bool operation_wait(const struct operation *operation, uint64_t *wait_ns)
{
    if (operation->status == HISTORY_FAIL && !operation->gave_up) return false;

    bool is_unknown = operation->status == HISTORY_UNKNOWN;
    if (is_unknown && operation->left_ns <= operation->call_ns) return false;

    *wait_ns = (is_unknown ? operation->left_ns : operation->return_ns) - operation->call_ns;
    return true;
}

void history_init(struct history *history)
{
    *history = (struct history){ 0 };
}

void history_free(struct history *history)
{
    struct interned_string *texts = history->texts, *text = texts;
    HASH_CLEAR(hh, texts);
    while (text != NULL) {
        struct interned_string *next = text->hh.next;
        free(text);
        text = next;
    }
    free(history->operations);
    *history = (struct history){ 0 };
}

/* Replace *string with the history's own copy (H2). Return false if out of memory. */
static bool intern_string(struct history *history, const char **string)
{
    if (*string == NULL) return true;
    struct interned_string *texts = history->texts, *text = NULL;
    size_t length = strlen(*string);
    /* uthash cannot store longer strings, because it uses 32-bit lengths */
    if (length > UINT32_MAX / 2) return false;
    unsigned hash;
    HASH_VALUE(*string, length, hash);
    HASH_FIND_BYHASHVALUE(hh, texts, *string, length, hash, text);
    if (text == NULL) {
        text = malloc(sizeof(*text) + length + 1);
        if (text == NULL) return false;
        text->add_failed = false;
        memcpy(text->bytes, *string, length + 1);
        HASH_ADD_KEYPTR_BYHASHVALUE(hh, texts, text->bytes, length, hash, text);
        if (text->add_failed) {
            free(text);
            return false;
        }
        history->texts = texts;
        history->bytes += sizeof(*text) + length + TEXT_OVERHEAD;
    }
    *string = text->bytes;
    return true;
}

static bool intern_value(struct history *history, const char **value)
{
    if (history->shorten == NULL || *value == NULL) return intern_string(history, value);
    char *copy = strdup(*value);
    if (copy == NULL) return false;
    history->shorten(copy);
    *value = copy;
    bool done = intern_string(history, value);
    free(copy);
    return done;
}

const char *history_intern(struct history *history, const char *string)
{
    CHECK_ALLOCATING(intern_string(history, &string));
    return string;
}

err_t history_add(struct history *history, const struct operation *operation)
{
    if (history->count == history->capacity) {
        size_t capacity = MAX_OF(history->capacity + history->capacity / 2, 64u);
        struct operation *grown = reallocarray(history->operations, capacity, sizeof(*grown));
        if (grown == NULL)
            return err_set(ERR_SYSTEM, "not enough memory for %zu operations", capacity);
        history->bytes += (capacity - history->capacity) * sizeof(*grown);
        history->operations = grown;
        history->capacity = capacity;
    }
    struct operation copy = *operation;
    if (!intern_string(history, &copy.key) || !intern_value(history, &copy.value) ||
        !intern_value(history, &copy.expect) || !intern_value(history, &copy.output))
        return err_set(ERR_SYSTEM, "not enough memory for more than %zu operations",
                       history->count);
    /* an operation with an unknown outcome can take effect at any later time (H1) */
    if (copy.status == HISTORY_UNKNOWN) copy.return_ns = TIME_NEVER;
    if (history->bytes_max != 0 && history->bytes > history->bytes_max)
        return err_set(ERR_TOO_LARGE, "%zu operations take more than %llu bytes", history->count,
                       (unsigned long long)history->bytes_max);
    history->operations[history->count++] = copy;
    return ERR_OK;
}

void history_set_error(struct history *history, enum operation_kind op, const char *text)
{
    if (text == NULL) return;

    struct peer_error *error = &history->errors.of[op];
    *error = (struct peer_error){ .count = 1 };
    snprintf(error->text, sizeof(error->text), "%s", text);
    text_sanitize(error->text, sizeof(error->text));
}

/* ---- writing ---- */

/* Set a field. Return false if `value` is NULL because jansson could not create it. */
static bool set_field(json_t *line, const char *field, json_t *value)
{
    return json_object_set_new(line, field, value) == 0;
}

static json_t *text_or_null(const char *text)
{
    return text == NULL ? json_null() : json_string(text);
}

static bool set_fields(json_t *line, const struct operation *operation)
{
    bool ok = set_field(line, "client", json_integer((json_int_t)operation->client)) &&
              set_field(line, "op", json_string(operation_name(operation->op))) &&
              set_field(line, "key", json_string(operation->key));
    if (operation->value != NULL)
        ok = ok && set_field(line, "value", json_string(operation->value));
    if (operation->op == OPERATION_CAS)
        ok = ok && set_field(line, "expect", text_or_null(operation->expect));

    bool succeeded = operation->status == HISTORY_OK;
    bool is_answered_delete = operation->op == OPERATION_DEL && operation->done_known;
    bool has_boolean_output = operation->op == OPERATION_CAS || is_answered_delete;
    if (succeeded && operation->op == OPERATION_GET)
        ok = ok && set_field(line, "output", text_or_null(operation->output));
    if (succeeded && has_boolean_output)
        ok = ok && set_field(line, "output", json_boolean(operation->done));

    if (!ok || !set_field(line, "call", json_integer((json_int_t)operation->call_ns))) return false;

    bool returned = operation->status != HISTORY_UNKNOWN && operation->return_ns != TIME_NEVER;
    json_t *return_time = returned ? json_integer((json_int_t)operation->return_ns) : json_null();
    return set_field(line, "return", return_time) &&
           set_field(line, "status", json_string(outcome_names[operation->status]));
}

err_t history_write(FILE *file, const struct operation *operation)
{
    err_t err = ERR_OK;
    json_t *line = json_object();
    if (line == NULL || !set_fields(line, operation))
        err = err_set(ERR_INPUT, "history: a key or a value is not UTF-8");
    else if (json_dumpf(line, file, JSON_COMPACT) != 0 || fputc('\n', file) == EOF)
        err = err_set(ERR_SYSTEM, "history: %s", strerror(errno));
    json_decref(line);
    return err;
}

err_t history_save(const struct history *history, const char *path)
{
    FILE *file = fopen(path, "we");
    if (file == NULL) return err_set(ERR_INPUT, "%s: %s", path, strerror(errno));
    err_t err = ERR_OK;
    for (size_t i = 0; err == ERR_OK && i < history->count; i++)
        err = history_write(file, &history->operations[i]);
    if (fclose(file) != 0 && err == ERR_OK)
        err = err_set(ERR_SYSTEM, "%s: %s", path, strerror(errno));
    return err;
}
