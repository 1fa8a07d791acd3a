/* base/preview_entry.c - validates previews, and reads those of users' nodes. */
#include "base/preview_entry.h"

#include "base/raft_types.h"
#include "base/text.h"

#include <stdio.h>
#include <string.h>

bool preview_looks_like_load(const char *key)
{
    int length = 0;
    sscanf(key, "k%*[0-9]%n", &length);
    return length > 0 && (key[length] == '\0' || strpbrk(key, ";~") != NULL);
}

static void read_reported(struct preview_entry *entry)
{
    const char *text = entry->text;
    entry->kind = text[0] == '"' ? PREVIEW_QUOTED : PREVIEW_OTHER;
    if (strcmp(text, entry_kind_name(ENTRY_NOOP)) == 0) entry->kind = PREVIEW_NOOP;

    for (uint32_t op = 0; op < OPERATION_COUNT; op++) {
        if (!text_begins_with_word(text, operation_name(op))) continue;

        int key_at = 0, value_at = 0;
        sscanf(text, "%*s %n%*s %n", &key_at, &value_at);
        entry->kind = PREVIEW_OPERATION;
        entry->op = (uint8_t)op;
        entry->is_load = preview_looks_like_load(text + key_at);
        entry->key_at = (uint8_t)key_at;
        entry->value_at = (uint8_t)value_at;
    }
}

void preview_sanitize(struct preview_entry *entry)
{
    text_sanitize(entry->text, sizeof(entry->text));
    if (entry->kind == PREVIEW_REPORTED && entry->text[0] != '\0') read_reported(entry);

    size_t length = strlen(entry->text);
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

static void out_digits(struct out *out, const char *prefix, uint8_t peers)
{
    if (peers != 0) out_add(out, "%s", prefix);
    for (uint32_t id = 1; peers != 0; id++, peers >>= 1)
        if ((peers & 1) != 0) out_add(out, "%u", id);
}

static void spell_configuration(struct out *out, const struct preview_entry *entry, bool is_long)
{
    if (entry->voters == 0) out_add(out, "%s", entry->text);
    else if (entry->old_voters == 0) {
        out_digits(out, is_long || entry->learners == 0 ? "v" : "", entry->voters);
        out_digits(out, "+", entry->learners);
    } else if (is_long) {
        out_digits(out, "", entry->old_voters);
        out_digits(out, ">", entry->voters);
    } else out_add(out, "joint");
}

int preview_spell(const struct preview_entry *entry, bool has_key, char *text, size_t size)
{
    struct out out = { text, size, 0 };
    if (entry->kind == PREVIEW_CONFIGURATION) {
        spell_configuration(&out, entry, has_key);
        return (int)strlen(text);
    }

    int from = 0, end = preview_length(entry);

    if (preview_is(entry, OPERATION_PUT) && entry->value_at != 0) {
        from = entry->value_at;
        if (has_key) out_add(&out, "%.*s=", from - entry->key_at - 1, entry->text + entry->key_at);
    } else if (entry->kind == PREVIEW_QUOTED && end > 2) {
        from = 1;
        end -= entry->text[end - 1] == '"'; /* a long text ends with dots */
    }

    out_add(&out, "%.*s", end - from, entry->text + from);
    return (int)strlen(text);
}

int preview_shown_length(const char *text)
{
    const char *value = strrchr(text, 'c');
    int end = 0;
    bool is_load = value != NULL && sscanf(value, "c%*[0-9]-%*[0-9];%n", &end) == 0 && end > 0;
    /* the load pads its values with ~, and a long text ends with dots */
    bool ends_here = is_load && value[end + (int)strspn(value + end, "~.")] == '\0';
    return ends_here ? (int)(value - text) + end - 1 : (int)strlen(text);
}

int preview_length(const struct preview_entry *entry)
{
    return entry->is_load ? preview_shown_length(entry->text) : (int)strlen(entry->text);
}
