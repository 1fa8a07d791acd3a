/* replay/record/entry_texts.c - stores the commands of entries by index and term. */
#include "replay/record/entry_texts.h"

#include "base/text.h"

#include <stdio.h>
#include <string.h>

/* ---- texts ---- */

/* Store a command that `peer` has published. If all slots for this index are in use, replace the
 * oldest command. */
static void add_text(struct entry_texts *texts, uint32_t peer, const struct preview_entry *entry)
{
    struct entry_text *variants = texts->texts[entry->index % TEXT_INDEXES], *to = variants;
    bool found = false;
    for (uint32_t i = 0; i < TEXTS_PER_INDEX; i++) {
        const struct preview_entry *existing = &variants[i].entry;
        bool same = existing->index == entry->index && existing->term == entry->term;
        bool older = existing->index != to->entry.index ? existing->index < to->entry.index
                                                        : existing->term < to->entry.term;
        if (same) variants[i].peers &= ~peer_bit(peer);
        if (found) continue;

        found = same && strcmp(existing->text, entry->text) == 0;
        if (found || older) to = &variants[i];
    }

    if (!found) *to = (struct entry_text){ .entry = *entry };
    to->entry.is_duplicate |= entry->is_duplicate; /* not every peer still has the first copy */
    to->peers |= peer_bit(peer);
}

void entries_add(struct entry_texts *texts, uint32_t peer, const struct preview_entry *entry)
{
    struct preview_entry sanitized = *entry;
    preview_sanitize(&sanitized);
    texts->newest[peer] = MAX_OF(texts->newest[peer], entry->index);
    add_text(texts, peer, &sanitized);
}

void entries_add_page(struct entry_texts *texts, uint32_t peer, const struct preview_page *page)
{
    texts->newest[peer] = 0;
    for (uint32_t i = 0; i < PREVIEW_ENTRIES; i++)
        if (page->entries[i].index != 0) entries_add(texts, peer, &page->entries[i]);

    texts->state[peer].keys = page->keys;
    memcpy(texts->state[peer].items, page->items, sizeof(page->items));
    for (uint32_t i = 0; i < PREVIEW_ITEMS; i++)
        text_sanitize(texts->state[peer].items[i].text, sizeof(page->items[i].text));
}

void entries_read(struct entry_texts *texts, const struct region *region, uint32_t peers)
{
    struct preview_page page;
    for (uint32_t id = 1; id <= peers; id++) {
        const struct latch *latch = region_preview_page(region, id);
        if (latch_version(latch) != texts->version[id] &&
            latch_read(latch, &page, PREVIEW_PAGE_WORDS, &texts->version[id]))
            entries_add_page(texts, id, &page);
    }
}

const struct preview_entry *entries_find(const struct entry_texts *texts, uint32_t peer,
                                         uint64_t index, uint64_t term)
{
    const struct preview_entry *found = NULL;
    if (texts == NULL || index == 0) return NULL;

    for (uint32_t i = 0; i < TEXTS_PER_INDEX; i++) {
        const struct entry_text *text = &texts->texts[index % TEXT_INDEXES][i];
        if (text->entry.index != index || text->entry.term != term) continue;
        if (peer_in(text->peers, peer)) return &text->entry;
        if (found == NULL) found = &text->entry; /* fall back on another peer's command (J2) */
    }
    return found;
}

const char *entries_text(const struct entry_texts *texts, uint32_t peer, uint64_t index,
                         uint64_t term)
{
    const struct preview_entry *entry = entries_find(texts, peer, index, term);
    return entry != NULL ? entry->text : NULL;
}

/* ---- the commands of an event ---- */

enum { WRITES_LISTED = 3 };
struct proposed {
    const struct preview_entry *writes[WRITES_LISTED]; /* newest first */
    uint32_t write_count;
    const char *read;
    uint64_t read_count;
    bool has_other_reads; /* the event contains reads of several keys */
    bool is_complete;
};

static struct proposed find_proposed(const struct entry_texts *texts,
                                     const struct trace_event *event)
{
    struct proposed found = { 0 };
    uint64_t index = event->last_index;
    bool has_load = false;

    for (; index >= event->first_index && index > 0; index--) {
        const struct preview_entry *command = entries_find(texts, event->self, index, event->term);
        if (command == NULL) break;

        if (event->first_index < event->last_index && command->is_load) {
            has_load = true;
        } else if (preview_is(command, OPERATION_GET)) {
            found.has_other_reads |= found.read != NULL && strcmp(found.read, command->text) != 0;
            found.read = command->text;
            found.read_count++;
        } else {
            if (found.write_count == WRITES_LISTED) break;
            found.writes[found.write_count++] = command;
        }
    }

    found.is_complete = !has_load && (index < event->first_index || index == 0);
    return found;
}

bool entries_list_proposed(const struct entry_texts *texts, const struct trace_event *event,
                           char *text, size_t size)
{
    struct proposed found = find_proposed(texts, event);
    struct out out = { text, size, 0 };
    if (!found.is_complete) {
        text[0] = '\0';
        if (found.write_count > 0) out_add(&out, "..., %s", found.writes[0]->text);
        return false;
    }

    for (uint32_t i = found.write_count; i > 0; i--) {
        const struct preview_entry *write = found.writes[i - 1];
        out_add(&out, "%s%.*s%s", out.length > 0 ? ", " : "", preview_length(write), write->text,
                write->is_duplicate ? " (duplicate)" : "");
    }
    if (found.read_count == 0) return true;

    if (out.length > 0) out_add(&out, ", ");
    if (found.has_other_reads) out_add(&out, "%llu reads", U(found.read_count));
    else out_add(&out, "%s", found.read);
    if (!found.has_other_reads && found.read_count > 1)
        out_add(&out, " x%llu", U(found.read_count));
    return true;
}

bool entries_are_reads(const struct entry_texts *texts, const struct trace_event *event)
{
    struct proposed found = find_proposed(texts, event);
    return found.is_complete && found.write_count == 0;
}
