/* base/raft/preview_entry.c - validates previews. */
#include "base/raft/preview_entry.h"

#include "base/text.h"
#include "base/text_mark.h"

#include <string.h>

void preview_sanitize(struct preview_entry *entry)
{
    text_sanitize(entry->text, sizeof(entry->text));

    size_t length = strlen(entry->text);
    entry->has_separator = entry->has_separator != 0 && length > 0;
    if (entry->key_at > length) entry->key_at = 0;
    if (entry->value_at >= length || entry->value_at <= entry->key_at) entry->value_at = 0;
}

bool preview_is_noop(const struct preview_entry *entry)
{
    return entry != NULL && entry->kind == PREVIEW_NOOP;
}

bool preview_is(const struct preview_entry *entry, enum operation_kind op)
{
    return entry != NULL && entry->kind == PREVIEW_OPERATION && entry->op == op;
}

bool preview_is_shortened(const struct preview_entry *entry)
{
    uint32_t mark;
    bool is_full = strlen(entry->text) + TEXT_MARK_BYTES >= sizeof(entry->text);
    return is_full && text_mark_read(entry->text, &mark);
}

int preview_length(const struct preview_entry *entry)
{
    return (int)strlen(entry->text) - entry->has_separator;
}
