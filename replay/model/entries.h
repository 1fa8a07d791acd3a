/* replay/model/entries.h - finds out which peers have stored, committed and applied a log entry.
 * Leaves the entry's command to replay/record/entry_texts.h, the choice of an entry to
 *        viz/view/log_selection.h, and drawing to viz/paint/logs/entry_list.c. */
#ifndef REPLAY_MODEL_ENTRIES_H
#define REPLAY_MODEL_ENTRIES_H

#include "replay/model/model.h"
#include "replay/record/entry_texts.h"

/* Copy the known items of a peer's state machine, sorted by key. Return their number. */
uint32_t entries_sorted_items(const struct entry_texts *texts, uint32_t id,
                              struct preview_item items[PREVIEW_ITEMS]);
/* Return true if a peer has an entry of this kind at an index. */
bool entries_has_kind(const struct model *model, uint64_t index, enum preview_kind kind);
/* Return true if a peer's log has a client entry from the peer's current term. */
bool entries_has_client_entry(const struct model *model, uint32_t peer);
/* Return the peers that a leader knows to have its newest client entry, including itself. Return 0
 * if there is no such entry, or if the leader already knows about every copy. */
peer_set entries_known_copies(const struct model *model, uint32_t leader);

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
    uint64_t index, term; /* `term` is 0 if the entry is so old that its term is unknown */
    const struct preview_entry *command; /* NULL if it is unknown */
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
/* Write "put color red" as "color=red", or as "red" unless `has_key` is set. Write voters and
 * learners as "v123+4" or "123+4", and a joint configuration as "123>124" or "joint". Other
 * commands only lose their quotes. Return the length, which is less than `size`. */
int entries_spell(const struct preview_entry *entry, bool has_key, char *text, size_t size);

#endif
