/* node/entry_text.c - describes entries, keys and values, and truncates descriptions that are too
 * long. */
#include "node/entry_text.h"

#include "base/text.h"

#include <stdio.h>
#include <string.h>

/* Print bytes, and escape all except printable ASCII. Unless `is_text` is set, also escape
 * quotes and backslashes. Read only as many bytes as can be shown (ET3). */
static void out_bytes(struct out *out, const uint8_t *bytes, size_t count, bool is_text)
{
    size_t end = MIN_OF(count, out->size), at = 0;
    while (at < end) {
        size_t from = at;
        while (at < end && bytes[at] >= ' ' && bytes[at] <= '~' &&
               (is_text || (bytes[at] != '"' && bytes[at] != '\\')))
            at++;
        out_add(out, "%.*s", (int)(at - from), (const char *)bytes + from);
        if (at < end) out_add(out, "\\x%02x", bytes[at++]);
    }
}

static void out_value(struct out *out, const uint8_t *bytes, size_t count, bool quoted)
{
    quoted = quoted || count == 0 || memchr(bytes, ' ', MIN_OF(count, out->size)) != NULL;
    size_t shown = MIN_OF(count, out->size), end = shown;
    while (end > 0 && bytes[end - 1] == '~') end--;
    /* omit the padding of the load's values, as verdicts do (fault/load_mix.h) */
    if (shown == count && end > 0 && bytes[end - 1] == ';') count = end;
    if (quoted) out_add(out, "\"");
    out_bytes(out, bytes, count, false);
    if (quoted) out_add(out, "\"");
}

/* End a description that is too long with "...", but do not split an escape sequence (ET2). Return
 * the description's length. */
static size_t mark_truncation(struct out *out)
{
    static const char mark[] = "...";
    if (out->length < out->size) return out->length;
    size_t at = out->size - MIN_OF(out->size, sizeof(mark));
    for (size_t back = 1; back <= 3 && back <= at; back++) {
        if (strncmp(out->text + at - back, "\\x", 2) != 0) continue;
        at -= back;
        break;
    }
    snprintf(out->text + at, out->size - at, "%s", mark);
    return strlen(out->text);
}

static void out_command(struct out *out, const struct entry *entry)
{
    struct kv_command command;
    if (kv_decode(entry->data, entry->bytes, &command) != ERR_OK) {
        out_add(out, "%u bytes that are not a command", entry->bytes);
        return;
    }
    out_add(out, "%s ", operation_name(command.op));
    out_value(out, command.key, command.key_bytes, false);
    if (command.op == OPERATION_CAS) {
        out_add(out, " ");
        out_value(out, command.expected, command.expected_bytes, false);
    }
    if (command.op == OPERATION_GET || command.op == OPERATION_DEL) return;
    out_add(out, " ");
    out_value(out, command.value, command.value_bytes, false);
}

size_t entry_text(const struct entry *entry, char *text, size_t size)
{
    struct out out = { text, size, 0 };
    CHECK(size > 0);
    switch (entry->kind) {
    case ENTRY_COMMAND: out_command(&out, entry); break;
    case ENTRY_OPAQUE: out_value(&out, entry->data, entry->bytes, true); break;
    case ENTRY_TEXT: out_bytes(&out, entry->data, entry->bytes, true); break;
    default: out_add(&out, "%s", entry_kind_name(entry->kind));
    }
    return mark_truncation(&out);
}

size_t kv_item_text(const struct kv_item *item, char *text, size_t size)
{
    struct out out = { text, size, 0 };
    CHECK(size > 0);
    out_value(&out, item->key, item->key_bytes, false);
    out_add(&out, "=");
    out_value(&out, item->value, item->value_bytes, false);
    return mark_truncation(&out);
}
