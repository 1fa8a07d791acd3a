/* viz/model/entries.c - stores the commands of entries by index and finds out which peers have an
 * entry. */
#include "viz/model/entries.h"

#include "base/text.h"

#include <stdio.h>
#include <stdlib.h>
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
    to->peers |= peer_bit(peer);
}

int entries_shown_length(const char *text)
{
    const char *value = strrchr(text, 'c');
    int end = 0;
    bool is_load = value != NULL && sscanf(value, "c%*[0-9]-%*[0-9];%n", &end) == 0 && end > 0;
    /* the load pads its values with ~, and a long text ends with dots */
    bool ends_here = is_load && value[end + (int)strspn(value + end, "~.")] == '\0';
    return ends_here ? (int)(value - text) + end - 1 : (int)strlen(text);
}

void entries_add(struct entry_texts *texts, uint32_t peer, const struct preview_entry *entry)
{
    struct preview_entry sanitized = *entry;
    text_sanitize(sanitized.text, sizeof(sanitized.text));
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

const char *entries_text(const struct entry_texts *texts, uint32_t peer, uint64_t index,
                         uint64_t term)
{
    const char *found = NULL;
    if (texts == NULL || index == 0) return NULL;
    for (uint32_t i = 0; i < TEXTS_PER_INDEX; i++) {
        const struct entry_text *text = &texts->texts[index % TEXT_INDEXES][i];
        if (text->entry.index != index || text->entry.term != term) continue;
        if (peer_in(text->peers, peer)) return text->entry.text;
        if (found == NULL) found = text->entry.text; /* fall back on another peer's command (J2) */
    }
    return found;
}

/* ---- the commands of an event ---- */

enum { WRITES_LISTED = 3 };
struct proposed {
    const char *writes[WRITES_LISTED]; /* newest first */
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
        const char *command = entries_text(texts, event->self, index, event->term);
        if (command == NULL) break;
        if (event->first_index < event->last_index && feed_is_load(command)) {
            has_load = true;
        } else if (text_begins_with_word(command, "get")) {
            found.has_other_reads |= found.read != NULL && strcmp(found.read, command) != 0;
            found.read = command;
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
        out_add(&out, "...%s%s", found.write_count > 0 ? ", " : "",
                found.write_count > 0 ? found.writes[0] : "");
        return false;
    }
    for (uint32_t i = found.write_count; i > 0; i--)
        out_add(&out, "%s%.*s", out.length > 0 ? ", " : "",
                entries_shown_length(found.writes[i - 1]), found.writes[i - 1]);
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

uint64_t entries_newest(const struct model *model)
{
    uint64_t newest = 0;
    for (uint32_t id = 1; model->texts != NULL && id <= model->cluster.peers; id++)
        newest = MAX_OF(newest, model->texts->newest[id]);
    return newest == 0 ? model->cluster.log_end : MIN_OF(newest, model->cluster.log_end);
}

bool entries_have_commands(const struct model *model)
{
    for (uint32_t id = 1; model->texts != NULL && id <= model->cluster.peers; id++)
        if (model->texts->newest[id] > 0) return true;
    return false;
}

bool entries_have_state(const struct model *model, uint32_t peer)
{
    return model->texts != NULL && !model->past && model->cluster.peer[peer].process.alive;
}

/* ---- which peers have an entry ---- */

static void add_peer(const struct model *model, uint32_t id, uint64_t index,
                     struct entry_copies found[ENTRIES_AT_MAX], uint32_t *count)
{
    const struct status_page *page = &model->cluster.peer[id].page;
    uint64_t term = 0;
    enum entry_state state = state_entry(&model->cluster, id, index, &term);
    if (state != ENTRY_PRESENT && state != ENTRY_UNKNOWN) return;
    const char *text = entries_text(model->texts, id, index, term);
    uint32_t i = 0;
    while (i < *count && (found[i].term != term || found[i].text != text)) i++;
    if (i == ENTRIES_AT_MAX) return;
    if (i == *count) found[(*count)++] = (struct entry_copies){ index, term, text, 0, 0, 0, 0, 0 };
    found[i].logs |= peer_bit(id);
    if (index <= page->durable_index) found[i].durable |= peer_bit(id);
    if (index <= page->commit_index) found[i].committed |= peer_bit(id);
    if (index <= page->last_applied) found[i].applied |= peer_bit(id);
}

/* Add the entries at `index` that peers have deleted recently. */
static void add_deleted(const struct model *model, uint64_t index,
                        struct entry_copies found[ENTRIES_AT_MAX], uint32_t *count)
{
    for (uint32_t line = 0; line < model->feed.count; line++) {
        const struct trace_event *event = &model->feed.lines[line].event;
        if (event->kind != TRACE_TRUNCATED || event->entry_term == 0) continue;
        if (index < event->first_index || index > event->last_index) continue;
        uint32_t i = 0;
        while (i < *count && (found[i].deleted == 0 || found[i].term != event->entry_term)) i++;
        if (i == ENTRIES_AT_MAX) return;
        if (i == *count) {
            const char *text = entries_text(model->texts, event->self, index, event->entry_term);
            found[(*count)++] =
                (struct entry_copies){ .index = index, .term = event->entry_term, .text = text };
        }
        found[i].deleted |= model->feed.lines[line].peers;
    }
}

uint32_t entries_at(const struct model *model, uint64_t index,
                    struct entry_copies found[ENTRIES_AT_MAX])
{
    uint32_t count = 0;
    if (model->cluster.leader != 0) add_peer(model, model->cluster.leader, index, found, &count);
    for (uint32_t id = 1; id <= model->cluster.peers; id++)
        if (id != model->cluster.leader) add_peer(model, id, index, found, &count);
    add_deleted(model, index, found, &count);
    return count;
}

uint64_t entries_deleted_term(const struct model *model, uint32_t peer, uint64_t index)
{
    struct entry_copies found[ENTRIES_AT_MAX];
    uint64_t term = state_term_at(&model->cluster, peer, index);
    for (uint32_t i = 0, count = entries_at(model, index, found); i < count; i++)
        if (peer_in(found[i].deleted, peer) && found[i].term != term) return found[i].term;
    return 0;
}

uint64_t entries_overwritten_term(const struct model *model, uint32_t peer, uint64_t index)
{
    uint64_t term;
    if (state_entry(&model->cluster, peer, index, &term) != ENTRY_PRESENT) return 0;
    return entries_deleted_term(model, peer, index);
}

bool entries_was_committed(const struct model *model, uint64_t index, uint64_t term)
{
    for (uint32_t id = 1; id <= model->cluster.peers; id++)
        if (index <= model->cluster.peer[id].page.commit_index &&
            state_term_at(&model->cluster, id, index) == term)
            return true;
    /* every peer may have replaced the entry, or forgotten its commit index in a restart */
    for (uint32_t line = 0; line < model->feed.count; line++) {
        const struct trace_event *event = &model->feed.lines[line].event;
        if (event->kind == TRACE_COMMITTED && event->index_term == term && event->index >= index)
            return true;
    }
    return false;
}

bool entries_has_noop(const struct model *model, uint64_t index)
{
    for (uint32_t id = 1; id <= model->cluster.peers; id++) {
        uint64_t term = state_term_at(&model->cluster, id, index);
        const char *text = entries_text(model->texts, id, index, term);
        if (text != NULL && strcmp(text, entry_kind_name(ENTRY_NOOP)) == 0) return true;
    }
    return false;
}

bool entries_has_client_entry(const struct model *model, uint32_t peer)
{
    const struct status_page *page = &model->cluster.peer[peer].page;
    if (page->last_index == 0 || page->last_term != page->term) return false;
    /* only the first entry of a term can be a noop */
    if (page->last_index > 1 &&
        state_term_at(&model->cluster, peer, page->last_index - 1) == page->term)
        return true;
    const char *text = entries_text(model->texts, peer, page->last_index, page->term);
    return text != NULL && strcmp(text, entry_kind_name(ENTRY_NOOP)) != 0;
}

uint32_t entries_known_copies(const struct model *model, uint32_t leader)
{
    const struct cluster_state *cluster = &model->cluster;
    const struct status_page *page = &cluster->peer[leader].page;
    uint32_t known = 0, copies = 0;
    if (!cluster->peer[leader].process.alive || page->role != LEADER ||
        !entries_has_client_entry(model, leader))
        return 0;
    for (uint32_t id = 1; id <= cluster->peers; id++) {
        known += id == leader || page->followers[id].match_index >= page->last_index;
        copies += state_term_at(cluster, id, page->last_index) == page->last_term;
    }
    return known < copies ? known : 0;
}

/* Compare two items by their keys, so that k2 comes before k10. */
static int compare_items(const void *a, const void *b)
{
    struct preview_item items[] = { *(const struct preview_item *)a,
                                    *(const struct preview_item *)b };
    for (size_t i = 0; i < COUNT(items); i++) items[i].text[strcspn(items[i].text, "=")] = '\0';
    return strverscmp(items[0].text, items[1].text);
}

uint32_t entries_sorted_items(const struct entry_texts *texts, uint32_t id,
                              struct preview_item items[PREVIEW_ITEMS])
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < PREVIEW_ITEMS; i++)
        if (texts->state[id].items[i].text[0] != '\0') items[count++] = texts->state[id].items[i];
    for (uint32_t i = 0; i < count; i++) items[i].text[entries_shown_length(items[i].text)] = '\0';
    qsort(items, count, sizeof(items[0]), compare_items);
    return count;
}
