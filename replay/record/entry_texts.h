/* replay/record/entry_texts.h - the commands in log entries.
 * Owns   the commands that peers publish on their preview pages (shm/preview_page.h). Recordings
 *        also contain them.
 * Leaves finding the peers that have an entry to replay/model/entries.h.
 * Always -    a command is stored under its index and its term, because entries of different terms
 *             can have the same index
 *        (J2) all peers have the same command at an index and term [R §5.3], so one peer's command
 *             is shown for all. If safety is violated and the commands differ, each peer keeps its
 *             own
 *        -    memory is bounded: commands are kept for the newest TEXT_INDEXES indexes, with up to
 *             TEXTS_PER_INDEX commands each. */
#ifndef REPLAY_RECORD_ENTRY_TEXTS_H
#define REPLAY_RECORD_ENTRY_TEXTS_H

#include "shm/region.h"

enum { TEXT_INDEXES = 4096, TEXTS_PER_INDEX = 4 };
struct entry_text {
    struct preview_entry entry; /* an index of 0 marks a free slot */
    peer_set peers;             /* peers that have published this command */
};
struct entry_texts {
    uint64_t version[PEER_MAX + 1]; /* version of each peer's preview page when it was last read */
    uint64_t newest[PEER_MAX + 1];  /* highest index on each peer's preview page */
    struct {
        uint64_t keys;
        struct preview_item items[PREVIEW_ITEMS];
    } state[PEER_MAX + 1]; /* for each peer, the newest keys in its state machine */
    struct entry_text texts[TEXT_INDEXES][TEXTS_PER_INDEX];
};

/* Read the preview pages of all peers. */
void entries_read(struct entry_texts *texts, const struct region *region, uint32_t peers);
/* Add the command of one entry of `peer`. The index must not be 0. The command is untrusted. */
void entries_add(struct entry_texts *texts, uint32_t peer, const struct preview_entry *entry);
/* Add everything on a peer's preview page. The page is untrusted. */
void entries_add_page(struct entry_texts *texts, uint32_t peer, const struct preview_page *page);
/* Return an entry of `peer`, or NULL if it is not known. `texts` may be NULL. */
const struct preview_entry *entries_find(const struct entry_texts *texts, uint32_t peer,
                                         uint64_t index, uint64_t term);
/* Return the command of an entry of `peer`, such as "put color red", or NULL if it is not known. */
const char *entries_text(const struct entry_texts *texts, uint32_t peer, uint64_t index,
                         uint64_t term);
/* Write the commands of the entries in a PROPOSED event: the writes, and then the reads as one
 * command, as in "put x 1, put y 2, get x x20". If there are too many writes or some commands are
 * unknown, write only the newest one, as in "..., put x 1", and return false. In an event with
 * several entries, the commands of the load count as unknown. */
bool entries_list_proposed(const struct entry_texts *texts, const struct trace_event *event,
                           char *text, size_t size);
/* Return true if a PROPOSED event contains only reads. */
bool entries_are_reads(const struct entry_texts *texts, const struct trace_event *event);

#endif
