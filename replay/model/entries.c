/* replay/model/entries.c - finds out which peers have an entry. */
#include "replay/model/entries.h"

#include "base/character.h"
#include "base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

uint64_t entries_newest(const struct model *model)
{
    uint64_t newest = 0;
    for (uint32_t id = 1; model->texts != NULL && id <= model->cluster.slots; id++)
        newest = MAX_OF(newest, model->texts->newest[id]);
    return newest == 0 ? model->cluster.log_end : MIN_OF(newest, model->cluster.log_end);
}

bool entries_have_commands(const struct model *model)
{
    for (uint32_t id = 1; model->texts != NULL && id <= model->cluster.slots; id++)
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

    const struct preview_entry *command = entries_find(model->texts, id, index, term);
    uint32_t i = 0;
    while (i < *count && (found[i].term != term || found[i].command != command)) i++;
    if (i == ENTRIES_AT_MAX) return;

    if (i == *count)
        found[(*count)++] = (struct entry_copies){ index, term, command, 0, 0, 0, 0, 0 };
    found[i].logs |= peer_bit(id);
    if (index <= page->durable_index) found[i].durable |= peer_bit(id);
    if (index <= page->commit_index) found[i].committed |= peer_bit(id);
    if (index <= page->last_applied) found[i].applied |= peer_bit(id);
}

/* Add the entry at `index` that peer `id` has deleted in `event`, if its term is known. */
static void add_deleter(const struct model *model, const struct trace_event *event, uint32_t id,
                        uint64_t index, struct entry_copies found[ENTRIES_AT_MAX], uint32_t *count)
{
    uint64_t term = index == event->first_index
                        ? event->entry_term
                        : deleted_terms_find(&model->deleted_terms, id, event->term, index);
    if (term == 0) return;

    uint32_t i = 0;
    while (i < *count && (found[i].deleted == 0 || found[i].term != term)) i++;
    if (i == ENTRIES_AT_MAX) return;

    if (i == *count) {
        const struct preview_entry *command = entries_find(model->texts, id, index, term);
        found[(*count)++] =
            (struct entry_copies){ .index = index, .term = term, .command = command };
    }
    found[i].deleted |= peer_bit(id);
}

/* Add the entries at `index` that peers have deleted recently. */
static void add_deleted(const struct model *model, uint64_t index,
                        struct entry_copies found[ENTRIES_AT_MAX], uint32_t *count)
{
    for (uint32_t line = 0; line < model->feed.count; line++) {
        const struct trace_event *event = &model->feed.lines[line].event;
        if (event->kind != TRACE_TRUNCATED || event->entry_term == 0) continue;
        if (index < event->first_index || index > event->last_index) continue;

        for (uint32_t id = 1; id <= model->cluster.slots; id++)
            if (peer_in(model->feed.lines[line].peers, id))
                add_deleter(model, event, id, index, found, count);
    }
}

uint32_t entries_at(const struct model *model, uint64_t index,
                    struct entry_copies found[ENTRIES_AT_MAX])
{
    uint32_t count = 0;
    if (model->cluster.leader != 0) add_peer(model, model->cluster.leader, index, found, &count);
    for (uint32_t id = 1; id <= model->cluster.slots; id++)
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
    for (uint32_t id = 1; id <= model->cluster.slots; id++)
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

bool entries_has_kind(const struct model *model, uint64_t index, enum preview_kind kind)
{
    for (uint32_t id = 1; id <= model->cluster.slots; id++) {
        uint64_t term = state_term_at(&model->cluster, id, index);
        const struct preview_entry *entry = entries_find(model->texts, id, index, term);
        if (entry != NULL && entry->kind == kind) return true;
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
    const struct preview_entry *last =
        entries_find(model->texts, peer, page->last_index, page->term);
    return last != NULL && !preview_is_noop(last);
}

peer_set entries_known_copies(const struct model *model, uint32_t leader)
{
    const struct cluster_state *cluster = &model->cluster;
    const struct status_page *page = &cluster->peer[leader].page;
    peer_set known = peer_bit(leader);
    if (!cluster->peer[leader].process.alive || page->role != LEADER ||
        !entries_has_client_entry(model, leader))
        return 0;
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        if (page->followers[id].match_index >= page->last_index) known |= peer_bit(id);
    }

    peer_set copies = state_holders(cluster, page->last_index, page->last_term);
    return peer_count(known) < peer_count(copies) ? known : 0;
}

/* Compare two items by their keys, so that k2 comes before k10. */
static int compare_items(const void *a, const void *b)
{
    const struct preview_item *left = a, *right = b;
    return strverscmp(left->text, right->text);
}

uint32_t entries_sorted_items(const struct entry_texts *texts, uint32_t id,
                              struct preview_item items[PREVIEW_ITEMS])
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < PREVIEW_ITEMS; i++)
        if (texts->state[id].items[i].text[0] != '\0') items[count++] = texts->state[id].items[i];
    qsort(items, count, sizeof(items[0]), compare_items);
    return count;
}

/* ---- commands in cells ---- */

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

int entries_spell(const struct preview_entry *entry, bool has_key, char *text, size_t size)
{
    struct out out = { text, size, 0 };
    if (entry->kind == PREVIEW_CONFIGURATION) {
        spell_configuration(&out, entry, has_key);
        return (int)strlen(text);
    }

    if (entry->is_duplicate) return snprintf(text, size, has_key ? "duplicate" : "dup");

    int from = 0, end = preview_length(entry);
    if (preview_is(entry, OPERATION_PUT) && entry->value_at != 0) {
        from = entry->value_at;
        if (has_key) out_add(&out, "%.*s=", from - entry->key_at - 1, entry->text + entry->key_at);
    } else if (entry->kind == PREVIEW_QUOTED && end > 2) {
        from = 1;
        end -= entry->text[end - 1] == '"'; /* a long text ends with dots */
    }

    out_add(&out, "%.*s", end - from, entry->text + from);
    return text_width(text);
}
