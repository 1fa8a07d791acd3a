/* viz/model/entries.h - the commands in log entries, and which peers have stored, committed and
 * applied an entry.
 * Owns   the commands that peers publish on their preview pages (shm/preview_page.h). Recordings
 *        also contain them.
 * Leaves the choice of an entry to viz/view/log_selection.h, and drawing to viz/paint/entry_list.c.
 * Always (J1) a command belongs to an index and a term, never to an index alone
 *        (J2) all peers have the same command at an index and term [R §5.3], so one peer's command
 *             is shown for all. If safety is violated and the commands differ, each peer keeps its
 *             own
 *        (J3) memory is bounded: commands are kept for the newest TEXT_INDEXES indexes, with up to
 *             TEXTS_PER_INDEX commands each. */
#ifndef VIZ_MODEL_ENTRIES_H
#define VIZ_MODEL_ENTRIES_H

#include "viz/model/model.h"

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

/* Copy the known items of a peer's state machine, sorted by key. Return their number. */
uint32_t entries_sorted_items(const struct entry_texts *texts, uint32_t id,
                              struct preview_item items[PREVIEW_ITEMS]);
/* Read the preview pages of all peers. */
void entries_read(struct entry_texts *texts, const struct region *region, uint32_t peers);
/* Add the command of one entry of `peer`. The index must not be 0. The command is untrusted. */
void entries_add(struct entry_texts *texts, uint32_t peer, const struct preview_entry *entry);
/* Add everything on a peer's preview page. The page is untrusted. */
void entries_add_page(struct entry_texts *texts, uint32_t peer, const struct preview_page *page);
/* Return the command of an entry of `peer`, such as "put color red", or NULL if it is not known. */
const char *entries_text(const struct entry_texts *texts, uint32_t peer, uint64_t index,
                         uint64_t term);
/* Return true if a peer has a noop at an index. */
bool entries_has_noop(const struct model *model, uint64_t index);
/* Return true if a peer's log has a client entry from the peer's current term. */
bool entries_has_client_entry(const struct model *model, uint32_t peer);
/* Return how many peers a leader knows to have its newest client entry, including itself. Return 0
 * if there is no such entry, or if the leader already knows about every copy. */
uint32_t entries_known_copies(const struct model *model, uint32_t leader);

/* Write the commands of the entries in a PROPOSED event: the writes, and then the reads as one
 * command, as in "put x 1, put y 2, get x x20". If there are too many writes or some commands are
 * unknown, write only the newest one, as in "..., put x 1", and return false. In an event with
 * several entries, the commands of the load count as unknown. */
bool entries_list_proposed(const struct entry_texts *texts, const struct trace_event *event,
                           char *text, size_t size);
/* Return true if a PROPOSED event contains only reads. */
bool entries_are_reads(const struct entry_texts *texts, const struct trace_event *event);

/* Return the length of a command or an item on the screen. A value of the load loses its padding
 * and its final semicolon, which only separates appended values. */
int entries_shown_length(const char *text);
/* Return the index of the last entry whose command is known. Under load, it lags behind the end of
 * the log, because peers publish commands less often than log positions. */
uint64_t entries_newest(const struct model *model);
/* Return true if any peer has published a command. */
bool entries_have_commands(const struct model *model);
/* Return true if the keys in the state machine of `peer` are known. They are not known for dead
 * peers or recordings. */
bool entries_have_state(const struct model *model, uint32_t peer);

/* An entry and the peers that have it. If logs diverge, an index has several such entries. */
struct entry_copies {
    uint64_t index, term;   /* `term` is 0 if the entry is so old that its term is unknown */
    const char *text;       /* the command, or NULL if it is unknown */
    peer_set logs, durable; /* peers that have the entry, and peers that have it on disk */
    /* peers that know that the entry is committed, and peers that applied it */
    peer_set committed, applied;
    /* peers that deleted the entry recently; if there are any, the other sets are empty */
    peer_set deleted;
};
enum { ENTRIES_AT_MAX = 8 };
/* Find the distinct entries at an index, with the leader's first and deleted ones last. Return how
 * many there are. */
uint32_t entries_at(const struct model *model, uint64_t index,
                    struct entry_copies found[ENTRIES_AT_MAX]);
/* Return the term of the entry that `peer` has recently deleted or replaced at an index, or 0. */
uint64_t entries_deleted_term(const struct model *model, uint32_t peer, uint64_t index);
/* Return the term of the entry that `peer` has recently overwritten at an index, or 0. */
uint64_t entries_overwritten_term(const struct model *model, uint32_t peer, uint64_t index);
/* Return true if the entry with this index and term is known to have been committed, even if peers
 * have deleted it since. Losing such an entry violates safety [R §5.4]. */
bool entries_was_committed(const struct model *model, uint64_t index, uint64_t term);

#endif
