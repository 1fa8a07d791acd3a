/* fault/event_watch.h - lets a plan act right after an event, such as an election.
 * Owns   the list of events that `await` accepts, and the peer that has reported the awaited event.
 *        Later lines of the plan call that peer `actor`.
 * Leaves the time limit to fault/interpreter/interpreter.h. The backends pass each event to this
 *        module. */
#ifndef FAULT_EVENT_WATCH_H
#define FAULT_EVENT_WATCH_H

#include "base/events/state_member.h"
#include "base/events/trace_event.h"
#include "fault/syntax/peer_names.h"

/* X(kind of trace event, word, word for its count, the state that a user's node must report) */
#define AWAITED_LIST(X)                                                                            \
    X(BECAME_PRE_CANDIDATE, "pre-candidacy", "pre-candidacies", STATE_BIT(ROLE))                   \
    X(BECAME_CANDIDATE, "candidacy", "candidacies", STATE_BIT(ROLE))                               \
    X(VOTE_GRANTED, "vote", "votes", STATE_BIT(VOTED_FOR))                                         \
    X(BECAME_LEADER, "election", "elections", STATE_BIT(ROLE))                                     \
    X(STEPPED_DOWN, "step-down", "step-downs", STATE_BIT(ROLE))                                    \
    X(APPENDED, "append", "appends", STATE_BIT(LOG))                                               \
    X(COMMITTED, "commit", "commits", STATE_BIT(COMMIT))                                           \
    X(TRUNCATED, "truncation", "truncations", STATE_BIT(LOG))                                      \
    X(CONFIGURED, "configuration", "configurations", STATE_BIT(VOTERS))                            \
    X(TIMEOUT_NOW_SENT, "timeout-now", "timeout-nows", STATE_BIT(TIMEOUT_NOW))                     \
    X(SNAPSHOT_TAKEN, "snapshot", "snapshots", STATE_BIT(LOG) | STATE_BIT(SNAPSHOT))               \
    X(SNAPSHOT_INSTALLED, "install", "installs", STATE_BIT(LOG) | STATE_BIT(SNAPSHOT))
#define AWAITED_ENUM(kind, ...) AWAITED_##kind,
enum awaited { AWAITED_LIST(AWAITED_ENUM) AWAITED_COUNT };
#undef AWAITED_ENUM
extern const char *const awaited_words[AWAITED_COUNT], *const awaited_plurals[AWAITED_COUNT];
extern const state_set awaited_reads[AWAITED_COUNT];

/* The roles that peers have taken since the start of a step. */
struct sightings {
    peer_set candidates, leaders;
    peer_set followed; /* the leaders that have also committed, so a quorum has followed them */
};

/* What is counted for each peer. The first values are those of enum awaited. */
enum tally {
    TALLY_SNAPSHOTS = AWAITED_COUNT, /* taken or installed */
    TALLY_UNCLEAR_SNAPSHOTS, /* counted as taken, although a user's node may have installed them */
    TALLY_DISK_ERRORS,
    TALLY_COUNT
};
struct event_tally {
    uint64_t of[TALLY_COUNT][PEER_MAX + 1];
};
uint64_t event_tally_sum(const struct event_tally *events, enum tally tally, peer_set peers);

struct event_watch {
    bool is_waiting; /* true until the plan continues */
    enum awaited awaited;
    uint32_t actor; /* the peer of the first matching event, or 0 if there has been none */
    struct named_peers named; /* the other peers that the plan has singled out, with `name` */

    /* Expectations use the rest to notice states that begin and end between two polls. The
     * simulator calls `after_turn`, unless it is NULL. Real processes leave only their events. */
    void (*after_turn)(void *context);
    void *context;
    struct sightings seen;
    bool is_decided; /* `after_turn` wants the plan to continue before anything else happens */

    /* What each peer has done in the whole run, for the checks that must not miss anything. */
    struct event_tally tally;
    uint64_t won_term[PEER_MAX + 1]; /* the last one */
    peer_set failing_disks;
    peer_set reporters; /* the nodes that have ever reported their term */
    peer_set silent;    /* those of them that have not done so since their last start */
};

/* Call this for each event of the cluster. */
void event_watch_see(struct event_watch *watch, const struct trace_event *event);
/* This part of it suffices for a backend that calls `after_turn`, while no `await` is waiting. */
void event_watch_tally(struct event_watch *watch, const struct trace_event *event);
/* Return true if the event has occurred, and the plan has not continued yet. */
static inline bool event_watch_has_fired(const struct event_watch *watch)
{
    return watch->is_decided || (watch->is_waiting && watch->actor != PEER_NONE);
}

#endif
