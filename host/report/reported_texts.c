/* host/report/reported_texts.c - keeps the texts of entries in a hash table. */
#include "host/report/reported_texts.h"

#include "base/hash_table.h"

struct reported_text {
    uint64_t index;
    UT_hash_handle hh;
    uint32_t bytes;
    uint8_t data[];
};

void reported_texts_add(struct reported_texts *texts, const struct state_report *report)
{
    for (size_t i = 0; i < report->entry_count; i++) {
        const struct state_entry *entry = &report->entries[i];
        struct reported_text *text = xmalloc(sizeof(*text) + entry->bytes), *old;
        text->index = entry->index;
        text->bytes = (uint32_t)entry->bytes;
        if (entry->bytes > 0) memcpy(text->data, entry->text, entry->bytes);

        HASH_REPLACE(hh, texts->table, index, sizeof(text->index), text, old);
        free(old);
    }
}

struct entry reported_texts_get(const struct reported_texts *texts, struct entry_id id)
{
    struct entry entry = { .term = id.term, .kind = ENTRY_TEXT };
    struct reported_text *text;
    HASH_FIND(hh, texts->table, &id.index, sizeof(id.index), text);
    if (text == NULL) return entry;

    entry.data = text->data;
    entry.bytes = text->bytes;
    return entry;
}

void reported_texts_clear(struct reported_texts *texts)
{
    HASH_FREE(texts->table);
}
