/* fault/random/situation_watch.h - recognizes situations in the events of a run.
 * Owns   a summary of each peer's past. Its size is fixed, however long the run is.
 * Leaves the table of situations to fault/random/situation.h.
 * Always (SW1) a situation counts as reached only if the events show it. So some are missed: the
 *              summary knows only the newest terms of a log, and not the terms of entries that a
 *              peer has received in a snapshot
 *        -     events with any content are accepted. */
#ifndef FAULT_RANDOM_SITUATION_WATCH_H
#define FAULT_RANDOM_SITUATION_WATCH_H

#include "base/events/message_event.h"
#include "fault/random/situation.h"

enum { WATCHED_RUNS = 16 };
struct watched_log {
    struct term_run runs[WATCHED_RUNS];
    uint32_t run_count;
    uint64_t last;
};
struct watched_peer {
    struct watched_log log;
    struct configuration configuration; /* it has no voters if the peer has reported none */
    struct entry_id snapshot;
    uint64_t term, commit;
    uint64_t candidate_term; /* of its last candidacy */
    uint64_t leader_term;    /* the last term that it has led since it started */
    /* The last entries that it has deleted; `deleted` is the first. */
    struct entry_id deleted;
    uint64_t deleted_to;
    uint64_t newest_sent_ns[PEER_MAX + 1]; /* of the messages that it has received from each peer */
    bool was_overtaken[PEER_MAX + 1];      /* the last of those messages was not the newest */
    bool is_leader, is_writing;
    bool has_only_snapshot; /* it has installed one, and appended nothing since */
};
struct situation_watch {
    situation_set reached; /* the owner may clear it */

    struct watched_peer peers[PEER_MAX + 1];
    uint32_t slots; /* the highest number of a peer that has started */
    peer_set started, running;
    struct configuration newest; /* the committed configuration with the highest index */
    uint32_t leader;             /* the winner of the highest term, or 0 */
    uint64_t leader_term;
    bool has_leader_committed;
    uint64_t inherited; /* the last index of that leader's log when it won */
    uint64_t commit;    /* the highest commit index */
};

/* Call this for each event of the cluster, in the order of time. A zeroed watch has seen none. */
void situation_watch_see(struct situation_watch *watch, const struct trace_event *event);
/* Call this for each message that a peer receives, if they are at hand. */
void situation_watch_see_arrival(struct situation_watch *watch,
                                 const struct message_event *message);

#endif
