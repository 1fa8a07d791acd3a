/* node/preview.c - publishes a peer's newest entries and keys for the dashboard. It regenerates all
 * previews each time, because that is cheaper than tracking which ones have changed. */
#include "node/preview.h"

#include "node/entry_text.h"

enum { LOAD_BYTES = 1 << 20 }; /* maximum size of the entries to read at startup */

static void add_entry(struct previewer *previewer, uint64_t index, const struct entry *entry)
{
    previewer->page.entries[index % PREVIEW_ENTRIES] = entry_preview(index, entry);
    recent_writes_add(&previewer->writes, index, entry);
}

struct entry_loader {
    struct previewer *previewer;
    uint64_t bytes;
};

static bool load_entry(void *context, uint64_t index, const struct entry *entry)
{
    struct entry_loader *loader = context;
    add_entry(loader->previewer, index, entry);
    loader->bytes += entry->bytes;
    return true;
}

/* Ignore read errors here. Code that needs the data reports them. */
void preview_open(struct previewer *previewer, const struct peer *peer)
{
    const struct disk *disk = &peer->disk;
    const struct log *log = &peer->raft.log;
    struct entry_loader loader = { .previewer = previewer };
    for (uint64_t i = 0; i < PREVIEW_ENTRIES && loader.bytes < LOAD_BYTES; i++) {
        uint64_t index = log->last_index - i;
        if (index < log->first_index || index == 0) return;
        if (disk->read(disk->state, index, index, load_entry, &loader) != ERR_OK) return;
    }
}

/* Entries that are too old for the page can still be the first copy of a retried write. */
static void add_cached_entries(struct previewer *previewer, const struct log_cache *cache)
{
    uint64_t index = cache->last_index;
    for (uint32_t i = 0; i < RECENT_WRITES; i++, index--) {
        const struct entry *entry = log_cache_get(cache, index);
        if (entry == NULL) return;

        if (i < PREVIEW_ENTRIES) add_entry(previewer, index, entry);
        else recent_writes_add(&previewer->writes, index, entry);
    }
}

static void mark_duplicates(struct previewer *previewer)
{
    for (uint32_t i = 0; i < PREVIEW_ENTRIES; i++) {
        struct preview_entry *entry = &previewer->page.entries[i];
        entry->is_duplicate = recent_writes_is_duplicate(&previewer->writes, entry->index);
    }
}

struct item_collector {
    struct preview_page *page;
    uint32_t items;
};

static bool add_item(void *context, const struct kv_item *item)
{
    struct item_collector *collector = context;
    struct preview_item *to = &collector->page->items[collector->items++];
    kv_item_text(item, to->text, sizeof(to->text));
    to->is_load = kv_item_is_load(item);
    return collector->items < PREVIEW_ITEMS;
}

static void add_items(struct preview_page *page, const struct kv *kv)
{
    struct item_collector collector = { .page = page };
    page->keys = kv_key_count(kv);
    kv_list_newest(kv, add_item, &collector);
    while (collector.items < PREVIEW_ITEMS) page->items[collector.items++].text[0] = '\0';
}

uint64_t preview_publish(struct previewer *previewer, const struct peer *peer, struct latch *latch,
                         uint64_t real_ns)
{
    const struct raft *raft = &peer->raft;
    struct entry_id last = log_last(&raft->log);
    if (last.index == previewer->last.index && last.term == previewer->last.term &&
        raft->last_applied == previewer->applied)
        return TIME_NEVER; /* nothing has changed, so do not write the page (PV2) */
    const uint64_t burst_ns = PREVIEW_BURST * PREVIEW_NS;
    if (previewer->used_ns > real_ns + burst_ns) return previewer->used_ns - burst_ns;
    add_cached_entries(previewer, &peer->log_cache);
    mark_duplicates(previewer);
    add_items(&previewer->page, peer->kv);
    latch_write(latch, &previewer->page, PREVIEW_PAGE_WORDS);
    previewer->last = last;
    previewer->applied = raft->last_applied;
    previewer->used_ns = MAX_OF(previewer->used_ns, real_ns) + PREVIEW_NS;
    return TIME_NEVER;
}
