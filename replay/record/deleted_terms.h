/* replay/record/deleted_terms.h - the terms of the entries that peers have deleted.
 * Owns   the terms in each peer's log, as far as its events show them, and the newest deletions. We
 *        must follow the logs because a TRUNCATED event has only the term of the first deleted
 *        entry.
 * Leaves deciding which deletions are shown to replay/model/entries.h. */
#ifndef REPLAY_RECORD_DELETED_TERMS_H
#define REPLAY_RECORD_DELETED_TERMS_H

#include "base/events/trace_event.h"
#include "shm/status_page.h"

enum { DELETED_RUNS_MAX = 256 };

/* A zeroed struct knows nothing. */
struct deleted_terms {
    struct known_log {
        uint32_t count;
        struct term_run runs[TERM_RUNS_MAX]; /* the newest runs, oldest first */
    } logs[PEER_MAX + 1];

    uint64_t count; /* all runs that were ever added to the ring */
    struct deleted_run {
        uint32_t peer;
        uint64_t deleted_in; /* the peer's term when it deleted the entries */
        uint64_t first_index, last_index, term;
    } ring[DELETED_RUNS_MAX];
};

/* Add the next event, which may be of any kind and is untrusted. */
void deleted_terms_add_event(struct deleted_terms *terms, const struct trace_event *event);
/* Note that events are missing, so that the terms in the peers' logs are no longer known. */
void deleted_terms_add_gap(struct deleted_terms *terms);
/* Return the term of the entry at `index` that `peer` deleted in its term `deleted_in`, or 0 if
 * that is unknown. */
uint64_t deleted_terms_find(const struct deleted_terms *terms, uint32_t peer, uint64_t deleted_in,
                            uint64_t index);

#endif
