/* shm/preview_page.h - the newest entries of a peer's log and the newest keys of its state machine,
 * as text. These previews have their own page because a peer publishes them less often than its
 * status (see node/preview.h). */
#ifndef SHM_PREVIEW_PAGE_H
#define SHM_PREVIEW_PAGE_H

#include "base/raft/preview_entry.h"

#define PREVIEW_ENTRIES 32u
#define PREVIEW_ITEMS 32u
struct preview_item {
    char text[63]; /* printable ASCII, such as "color=red", or "" if there is no item */
    uint8_t is_load;
};
struct preview_page {
    /* The entry at `index` is entries[index % PREVIEW_ENTRIES]. */
    struct preview_entry entries[PREVIEW_ENTRIES];
    uint64_t keys;                            /* number of keys in the state machine */
    struct preview_item items[PREVIEW_ITEMS]; /* the newest keys */
};
#define PREVIEW_PAGE_WORDS (sizeof(struct preview_page) / sizeof(uint64_t))
static_assert(sizeof(struct preview_page) % sizeof(uint64_t) == 0,
              "a latch copies whole 64-bit words");

#endif
