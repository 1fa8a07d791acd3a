/* check/history.c - stores operations in memory, and reads and writes them as JSON lines. */
#include "check/history.h"
#include "check/history_edn.h"
#include "check/history_line.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* A history may not fit in memory, so uthash must return an error instead of exiting. */
#define HASH_NONFATAL_OOM 1
#define uthash_nonfatal_oom(text) ((text)->add_failed = true)
#include "base/hash_table.h"

/* maximum length of a line: ten times the size of a 1 MiB value in which every byte is escaped as
 * \u00XX */
#define LINE_BYTES_MAX (64u << 20)
#define READ_BYTES (1u << 20)
#define TEXT_OVERHEAD 24 /* bytes of overhead for each string, in malloc and the hash table */

struct interned_string {
    UT_hash_handle hh;
    bool add_failed; /* uthash ran out of memory while adding this string */
    char bytes[];
};

bool operation_may_write(const struct operation *operation)
{
    if (operation->status == HISTORY_FAIL || operation->op == OPERATION_GET) return false;
    if (operation->status == HISTORY_UNKNOWN) return true;
    if (operation->op == OPERATION_CAS) return operation->done;
    return operation->op != OPERATION_DEL || !operation->done_known || operation->done;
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
    CHECK(intern_string(history, &string));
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

/* ---- reading ---- */

static int name_find(const struct field *field, const char *const *names, size_t count)
{
    for (size_t i = 0; field->kind == FIELD_STRING && i < count; i++)
        if (strcmp(field->text, names[i]) == 0) return (int)i;
    return -1;
}

static err_t report_wrong_field(const struct fields *line, enum field_name name,
                                const char *expected)
{
    char text[48];
    return err_set(ERR_INPUT, "\"%s\" is %s (expected %s)", field_label(name),
                   field_describe(line, name, text), expected);
}

/* Read a required string. */
static err_t read_text(const struct fields *line, enum field_name name, const char **text)
{
    *text = line->field[name].text;
    return *text == NULL ? report_wrong_field(line, name, "a string") : ERR_OK;
}

/* Read true or false, which can also be strings. Return false if the field is neither. */
static bool read_boolean(const struct field *field, bool *is_true)
{
    const char *text = field->text;
    *is_true = field->kind == FIELD_TRUE || (text != NULL && strcmp(text, "true") == 0);
    return *is_true || field->kind == FIELD_FALSE || (text != NULL && strcmp(text, "false") == 0);
}

static bool is_missing_or_null(const struct field *field)
{
    return field->kind == FIELD_MISSING || field->kind == FIELD_NULL;
}

static err_t read_times(const struct fields *line, struct operation *operation)
{
    const struct field *call = &line->field[FIELD_CALL], *end = &line->field[FIELD_RETURN];
    if (call->kind != FIELD_INTEGER || call->integer < 0)
        return report_wrong_field(line, FIELD_CALL, "a whole number of nanoseconds, 0 or more");
    operation->call_ns = (uint64_t)call->integer;
    operation->return_ns = TIME_NEVER;
    if (is_missing_or_null(end)) {
        if (operation->status != HISTORY_OK) return ERR_OK;
        return report_wrong_field(line, FIELD_RETURN,
                                  "a whole number of nanoseconds, because \"status\" is \"ok\"");
    }
    if (end->kind != FIELD_INTEGER || end->integer < 0)
        return report_wrong_field(line, FIELD_RETURN,
                                  "a whole number of nanoseconds, or null if it never returned");
    operation->return_ns = (uint64_t)end->integer;
    if (operation->return_ns < operation->call_ns)
        return report_wrong_field(line, FIELD_RETURN, "a time that is not before \"call\"");
    return ERR_OK;
}

static err_t read_output(const struct fields *line, struct operation *operation)
{
    const struct field *output = &line->field[FIELD_OUTPUT];
    if (operation->status != HISTORY_OK) return ERR_OK; /* the client did not receive an answer */
    switch (operation->op) {
    case OPERATION_PUT:
    case OPERATION_APPEND: break;
    case OPERATION_GET:
        operation->output = output->text;
        if (operation->output == NULL && output->kind != FIELD_NULL)
            return report_wrong_field(line, FIELD_OUTPUT,
                                      "the string that the get saw, or null for an absent key");
        break;
    case OPERATION_CAS:
        if (!read_boolean(output, &operation->done))
            return report_wrong_field(line, FIELD_OUTPUT,
                                      "true (it replaced the value) or false (it did not)");
        break;
    case OPERATION_DEL:
        operation->done_known = read_boolean(output, &operation->done);
        if (!operation->done_known && !is_missing_or_null(output))
            return report_wrong_field(line, FIELD_OUTPUT,
                                      "true (the key existed), false (it did not) or missing");
        break;
    }
    return ERR_OK;
}

/* Convert the fields of a line to an operation. Its strings still belong to `line`. */
static err_t read_operation(const struct fields *line, struct operation *operation)
{
    err_t err;
    const struct field *client = &line->field[FIELD_CLIENT];
    if (client->kind != FIELD_MISSING && client->kind != FIELD_INTEGER)
        return report_wrong_field(line, FIELD_CLIENT, "a whole number");
    operation->client = (uint64_t)client->integer;

    int op = name_find(&line->field[FIELD_OP], operation_names, OPERATION_COUNT);
    if (op < 0)
        return report_wrong_field(line, FIELD_OP,
                                  "\"put\", \"get\", \"del\", \"append\" or \"cas\"");
    operation->op = (enum operation_kind)op;
    int status = name_find(&line->field[FIELD_STATUS], outcome_names, HISTORY_STATUS_COUNT);
    if (status < 0)
        return report_wrong_field(line, FIELD_STATUS, "\"ok\", \"fail\" or \"unknown\"");
    operation->status = (enum history_status)status;

    if ((err = read_text(line, FIELD_KEY, &operation->key)) != ERR_OK) return err;
    if (operation->op != OPERATION_GET && operation->op != OPERATION_DEL)
        if ((err = read_text(line, FIELD_VALUE, &operation->value)) != ERR_OK) return err;
    if (operation->op == OPERATION_CAS) {
        const struct field *expect = &line->field[FIELD_EXPECT];
        operation->expect = expect->text;
        if (operation->expect == NULL && expect->kind != FIELD_NULL)
            return report_wrong_field(line, FIELD_EXPECT, "a string, or null for an absent key");
    }
    if ((err = read_times(line, operation)) != ERR_OK) return err;
    return read_output(line, operation);
}

/* Reads a file line by line. Lines can be up to LINE_BYTES_MAX bytes long. */
struct line_reader {
    FILE *file;
    char *buffer;
    size_t begin, end, capacity;
    bool at_end; /* true if the end of the file was reached */
};

/* Get the next line, without its newline. Return ERR_EMPTY if there are no more lines. */
static err_t read_line(struct line_reader *reader, char **line, size_t *length)
{
    size_t scanned = reader->begin;
    for (;;) {
        char *end = reader->end == scanned
                        ? NULL
                        : memchr(reader->buffer + scanned, '\n', reader->end - scanned);
        if (end != NULL || (reader->at_end && reader->begin < reader->end)) {
            *line = reader->buffer + reader->begin;
            *length = (size_t)((end != NULL ? end : reader->buffer + reader->end) - *line);
            reader->begin += *length + (end != NULL);
            return ERR_OK;
        }
        if (reader->at_end) return ERR_EMPTY;
        scanned = reader->end - reader->begin;
        if (reader->begin > 0) memmove(reader->buffer, reader->buffer + reader->begin, scanned);
        reader->begin = 0;
        reader->end = scanned;
        if (scanned >= LINE_BYTES_MAX)
            return err_set(ERR_INPUT, "the line is longer than %u MiB", LINE_BYTES_MAX >> 20);
        if (reader->end == reader->capacity) {
            size_t capacity = MAX_OF(2 * reader->capacity, (size_t)READ_BYTES);
            char *grown = realloc(reader->buffer, capacity);
            if (grown == NULL) return err_set(ERR_SYSTEM, "not enough memory for a line");
            reader->buffer = grown;
            reader->capacity = capacity;
        }
        size_t got =
            fread(reader->buffer + reader->end, 1, reader->capacity - reader->end, reader->file);
        if (got == 0 && ferror(reader->file)) return err_set(ERR_SYSTEM, "%s", strerror(errno));
        reader->end += got;
        reader->at_end = got == 0;
    }
}

static bool is_blank(const char *line, size_t length)
{
    for (size_t i = 0; i < length; i++)
        if (strchr(" \t\r", line[i]) == NULL || line[i] == '\0') return false;
    return true;
}

static err_t load_line(struct history *history, char *line, size_t length, uint32_t number)
{
    struct operation operation = { .line = number };
    struct fields fields;
    if (is_blank(line, length)) return ERR_OK;
    if (fields_parse_plain(line, length, &fields)) {
        if (read_operation(&fields, &operation) == ERR_OK) return history_add(history, &operation);
        /* parse the line again as JSON, because the error message needs the invalid value */
        fields_restore_line(&fields);
        operation = (struct operation){ .line = number };
    }
    err_t err = fields_parse_json(line, length, &fields);
    if (err != ERR_OK) return err;
    err = read_operation(&fields, &operation);
    if (err == ERR_OK) err = history_add(history, &operation);
    fields_free(&fields);
    return err;
}

/* Add the operations in either format. *number counts the lines. */
static err_t load_lines(struct history *history, struct line_reader *reader, uint32_t *number)
{
    char *line = NULL;
    size_t length = 0;
    err_t err = read_line(reader, &line, &length);

    struct edn_input input = { reader->buffer, reader->end, reader->file };
    if (err != ERR_SYSTEM && history_is_edn(input)) return history_read_edn(history, input, number);

    while (err == ERR_OK) {
        if ((err = load_line(history, line, length, *number)) != ERR_OK) return err;
        ++*number;
        err = read_line(reader, &line, &length);
    }
    return err == ERR_EMPTY ? ERR_OK : err;
}

err_t history_read(struct history *history, FILE *file, const char *name)
{
    size_t before = history->count;
    struct line_reader reader = { .file = file };
    uint32_t number = 1;
    err_t err = load_lines(history, &reader, &number);
    free(reader.buffer);
    if (err == ERR_OK) return ERR_OK;

    history->count = before;
    return err == ERR_INPUT ? err_prefix(err, "%s:%u", name, number) : err_prefix(err, "%s", name);
}

err_t history_load(struct history *history, const char *path)
{
    if (strcmp(path, "-") == 0) return history_read(history, stdin, "standard input");
    FILE *file = fopen(path, "re");
    if (file == NULL) return err_set(ERR_SYSTEM, "%s: %s", path, strerror(errno));
    err_t err = history_read(history, file, path);
    fclose(file);
    return err;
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
    bool succeeded = operation->status == HISTORY_OK;
    bool ok = set_field(line, "client", json_integer((json_int_t)operation->client)) &&
              set_field(line, "op", json_string(operation_name(operation->op))) &&
              set_field(line, "key", json_string(operation->key));
    if (operation->value != NULL)
        ok = ok && set_field(line, "value", json_string(operation->value));
    if (operation->op == OPERATION_CAS)
        ok = ok && set_field(line, "expect", text_or_null(operation->expect));
    if (succeeded && operation->op == OPERATION_GET)
        ok = ok && set_field(line, "output", text_or_null(operation->output));
    if (succeeded && (operation->op == OPERATION_CAS ||
                      (operation->op == OPERATION_DEL && operation->done_known)))
        ok = ok && set_field(line, "output", json_boolean(operation->done));
    bool returned = operation->status != HISTORY_UNKNOWN && operation->return_ns != TIME_NEVER;
    return ok && set_field(line, "call", json_integer((json_int_t)operation->call_ns)) &&
           set_field(line, "return",
                     returned ? json_integer((json_int_t)operation->return_ns) : json_null()) &&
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
