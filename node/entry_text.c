/* node/entry_text.c - describes entries, keys and values, and truncates descriptions that are too
 * long. */
#include "node/entry_text.h"

#include "base/raft/preview_text.h"
#include "base/text.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

/* ---- values of the load, such as "c3-17;~~~" (fault/load_mix.h) ---- */

enum { SEPARATOR = ';', PADDING = '~' };

/* Return the length of a value of the load without its padding, if that begins in the part that
 * fits into `out` (ET3). */
static size_t unpadded_bytes(const struct out *out, const uint8_t *value, size_t count)
{
    size_t end = MIN_OF(count, out->size);
    while (end > 0 && value[end - 1] == PADDING) end--;
    return end > 0 && value[end - 1] == SEPARATOR ? end : count;
}

/* Stored items and users' nodes do not say who has written a key, so guess from its name. */
static bool is_key_of_load(const uint8_t *key, size_t count)
{
    if (count < 2 || count > sizeof("k4294967295") || key[0] != 'k') return false;

    while (count > 1 && isdigit(key[count - 1])) count--;
    return count == 1;
}

/* ---- entries ---- */

/* Find the facts in the start of a node's text, which is all that is known about its entry. */
static void read_reported(const char *text, struct preview_entry *facts)
{
    if (text[0] == '"') facts->kind = PREVIEW_QUOTED;
    if (strcmp(text, entry_kind_name(ENTRY_NOOP)) == 0) facts->kind = PREVIEW_NOOP;

    uint32_t op = 0;
    while (op < OPERATION_COUNT && !text_begins_with_word(text, operation_name(op))) op++;
    if (op == OPERATION_COUNT) return;

    int key_at = 0, key_end = 0, value_at = 0;
    sscanf(text, "%*s %n%*s%n %n", &key_at, &key_end, &value_at);
    facts->kind = PREVIEW_OPERATION;
    facts->op = (uint8_t)op;
    facts->key_at = (uint8_t)key_at;
    facts->value_at = (uint8_t)value_at;
    if (key_end == 0) return;

    const char *separator = strrchr(text, SEPARATOR);
    bool has_other_value = text[key_end] != '\0' && separator == NULL;
    facts->is_load =
        !has_other_value && is_key_of_load((const uint8_t *)text + key_at, key_end - key_at);
    facts->has_separator = facts->is_load && separator != NULL && separator[1] == '\0';
}

/* Print the command that a user's node has reported, without the padding of the load's values. */
static void out_reported(struct out *out, const uint8_t *bytes, size_t count)
{
    for (size_t at = 0; at < count && out->length < out->size;) {
        size_t length = MIN_OF(count - at, out->size);
        const uint8_t *separator = memchr(bytes + at, SEPARATOR, length);
        if (separator != NULL) length = (size_t)(separator + 1 - (bytes + at));

        preview_add_bytes(out, bytes + at, length, true);
        at += length;
        while (separator != NULL && at < count && bytes[at] == PADDING) at++;
    }
}

static void out_command(struct out *out, const struct entry *entry, struct preview_entry *facts)
{
    struct kv_command command;
    if (kv_decode(entry->data, entry->bytes, &command) != ERR_OK) {
        out_add(out, "%u bytes that are not a command", entry->bytes);
        return;
    }

    facts->kind = PREVIEW_OPERATION;
    facts->op = (uint8_t)command.op;
    facts->session = command.client;
    facts->sequence = command.sequence;
    facts->is_load = command.is_load;
    if (command.is_load) {
        command.value_bytes = (uint32_t)unpadded_bytes(out, command.value, command.value_bytes);
        command.expected_bytes =
            (uint32_t)unpadded_bytes(out, command.expected, command.expected_bytes);
    }

    out_add(out, "%s ", operation_name(command.op));
    facts->key_at = (uint8_t)out->length;
    preview_add_value(out, command.key, command.key_bytes, false);
    if (command.op == OPERATION_CAS) {
        out_add(out, " ");
        preview_add_value(out, command.expected, command.expected_bytes, false);
    }
    if (command.op == OPERATION_GET || command.op == OPERATION_DEL) return;

    out_add(out, " ");
    facts->value_at = (uint8_t)MIN_OF(out->length, UINT8_MAX);
    preview_add_value(out, command.value, command.value_bytes, false);

    bool shows_end = command.value_bytes > 0 && out->length < out->size;
    facts->has_separator =
        command.is_load && shows_end && command.value[command.value_bytes - 1] == SEPARATOR;
}

static void out_configuration(struct out *out, const struct entry *entry,
                              struct preview_entry *facts)
{
    struct configuration configuration;
    if (!configuration_from_entry(entry, 0, &configuration)) {
        out_add(out, "%u bytes that are not a configuration", entry->bytes);
        return;
    }

    configuration_print(out, &configuration);
    facts->kind = PREVIEW_CONFIGURATION;
    if (configuration_members(&configuration) >> 1 > UINT8_MAX) return;

    facts->voters = (uint8_t)(configuration.voters >> 1);
    facts->old_voters = (uint8_t)(configuration.old_voters >> 1);
    facts->learners = (uint8_t)(configuration.learners >> 1);
}

/* Also fill in the `facts` of an operation or a configuration. */
static void describe(struct out *out, const struct entry *entry, struct preview_entry *facts)
{
    CHECK(out->size > 0);
    out->text[0] = '\0';

    /* a message or a file can contain an unknown kind */
    switch ((enum entry_kind)MIN_OF(entry->kind, ENTRY_KIND_COUNT)) {
    case ENTRY_COMMAND: out_command(out, entry, facts); break;
    case ENTRY_OPAQUE: preview_add_value(out, entry->data, entry->bytes, true); break;
    case ENTRY_CONFIGURATION: out_configuration(out, entry, facts); break;
    case ENTRY_TEXT: out_reported(out, entry->data, entry->bytes); break;
    case ENTRY_NOOP:
    case ENTRY_SNAPSHOT:
    case ENTRY_KIND_COUNT: out_add(out, "%s", entry_kind_name(entry->kind)); break;
    }
}

size_t entry_text(const struct entry *entry, char *text, size_t size)
{
    struct out out = { text, size, 0 };
    describe(&out, entry, &(struct preview_entry){ 0 });
    return preview_truncate(&out);
}

struct preview_entry entry_preview(uint64_t index, const struct entry *entry)
{
    struct preview_entry preview = { .index = index, .term = entry->term, .kind = PREVIEW_OTHER };
    if (entry->kind == ENTRY_NOOP) preview.kind = PREVIEW_NOOP;
    if (entry->kind == ENTRY_OPAQUE) preview.kind = PREVIEW_QUOTED;

    char whole[PREVIEW_WHOLE_BYTES];
    struct out out = { whole, sizeof(whole), 0 };
    describe(&out, entry, &preview);
    preview.has_separator &= out.length < sizeof(preview.text);
    preview_shorten(preview.text, sizeof(preview.text), &out);

    if (entry->kind == ENTRY_TEXT) read_reported(preview.text, &preview);
    preview_sanitize(&preview);
    return preview;
}

struct named_entry entry_name(uint64_t index, const struct entry *entry)
{
    return (struct named_entry){ .index = index,
                                 .term = entry->term,
                                 .command = entry_preview(index, entry) };
}

/* ---- stored items ---- */

bool kv_item_is_load(const struct kv_item *item)
{
    size_t first_bytes = MIN_OF(item->value_bytes, sizeof("c4294967295-18446744073709551615"));
    return is_key_of_load(item->key, item->key_bytes) && first_bytes > 0 &&
           memchr(item->value, SEPARATOR, first_bytes) != NULL;
}

size_t kv_item_text(const struct kv_item *item, char *text, size_t size)
{
    char whole[PREVIEW_WHOLE_BYTES];
    bool is_load = kv_item_is_load(item);
    struct out out = { is_load ? text : whole, is_load ? size : sizeof(whole), 0 };
    CHECK(size > 0);

    size_t value_bytes = item->value_bytes;
    if (is_load) {
        value_bytes = unpadded_bytes(&out, item->value, value_bytes);
        if (value_bytes < size && item->value[value_bytes - 1] == SEPARATOR) value_bytes--;
    }

    preview_add_value(&out, item->key, item->key_bytes, false);
    out_add(&out, "=");
    preview_add_value(&out, item->value, value_bytes, false);
    return is_load ? preview_truncate(&out) : preview_shorten(text, size, &out);
}
