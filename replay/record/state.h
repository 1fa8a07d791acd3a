/* replay/record/state.h - the state of a cluster at one moment: peers, links, clock, messages.
 * Owns   struct cluster_state, and functions that find the leader, the term and diverging logs.
 * Leaves filling it to replay/record/reader.h (from shared memory) and replay/record/apply_event.h
 *        (from trace events), and everything else that a frame shows to replay/model/model.h. */
#ifndef REPLAY_RECORD_STATE_H
#define REPLAY_RECORD_STATE_H

#include "base/events/link_rule.h"
#include "check/coverage.h"
#include "replay/record/in_flight.h"
#include "replay/record/led_terms.h"
#include "replay/record/seen_state.h"
#include "shm/region.h"

struct model_peer {
    struct status_page page;
    struct process_page process;
    struct control_page control_page;
    uint64_t age_ns; /* real time since the peer published its status page */
    bool published;  /* the peer has published at least one status page */
    /* The members that a user's node has not reported. */
    uint32_t unreported;
    /* In `vote_term`: peers that rejected this peer's vote request, and peers whose votes arrived
     * after it had become the leader. page.votes contains the earlier votes. */
    peer_set rejections, late;
    uint64_t vote_term;
    peer_set pre_vote_rejections; /* those since it last became a pre-candidate */
    struct vote_requests {        /* those that this peer has sent in its last election */
        uint64_t term, first_ns;
        peer_set asked;
    } requests;
    /* For a leader, the followers whose last matching entry is still unknown. Available only if the
     * state was derived from trace events. */
    peer_set probing;
    struct seen_state seen;
    uint64_t inbox_bytes; /* number of bytes queued in this peer's incoming rings */
};
/* The causes of a lost message, in the order of TRACE_LOST_LOSS .. TRACE_LOST_DEAD. */
enum loss_cause {
    LOSS_DROP = 0,
    LOSS_CUT = 1,
    LOSS_CORRUPT = 2,
    LOSS_FULL = 3,
    LOSS_DOWN = 4,
    LOSS_CAUSES
};
static_assert(TRACE_LOST_DEAD - TRACE_LOST_LOSS == LOSS_DOWN, "each kind of loss has a cause");
struct model_link {
    struct link_rule rule;
    uint64_t queued_bytes; /* number of bytes queued in the link's ring */
    uint64_t held;         /* number of messages that the link currently holds back */
    uint64_t sent, delivered, dropped, duplicated; /* message counts since the start */
    uint64_t lost[LOSS_CAUSES];                    /* dropped messages, by cause */
};
struct cluster_state {
    char name[64], bug[32];
    bool is_simulated;
    enum program_kind program;
    uint32_t slots;           /* grows when a new peer starts */
    uint32_t initial_voters;  /* 0 stands for all slots */
    struct settings settings; /* as in the recording's header */
    struct features features;
    uint64_t election_min_ns, election_max_ns; /* range of the random election timeouts */
    uint64_t time_ns;                          /* cluster time */
    struct clock_state clock;
    struct cluster_page page;
    uint64_t term;           /* the highest term of a live peer */
    uint32_t leader;         /* the newest live leader that is not outdated, or 0 */
    uint64_t last_leader_ns; /* cluster time at which a leader was last seen */
    uint64_t leaderless_ns;  /* cluster time since a leader was last seen */
    /* the highest commit index and the highest last index of all peers */
    uint64_t commit_index, log_end;
    struct model_peer peer[PEER_MAX + 1];
    struct model_link link[PEER_MAX + 1][PEER_MAX + 1]; /* [from][to]; 0 is LINK_CLIENTS */
    struct in_flight in_flight;
    struct led_terms led_terms; /* in a recording, this includes later terms */
};

/* Update leader, term, commit_index, log_end and led_terms from the peers' pages. */
void state_derive(struct cluster_state *state);
/* Return true if leader `id` has a higher term than `other`, or as a server a later claim. */
bool state_has_newer_claim(const struct cluster_state *state, uint32_t id, uint32_t other);
/* Return the live node without reports that was last seen to lead the newest term, or 0. */
uint32_t state_seen_leader(const struct cluster_state *state);
/* Return false if the peer is a user's node that has not reported `member`. */
bool state_peer_knows(const struct model_peer *peer, enum state_member member);
/* Return true if `member` is known for at least one peer. */
bool state_knows(const struct cluster_state *state, enum state_member member);
/* Return true if the peers' events show their commits. */
static inline bool state_shows_commits(const struct cluster_state *state)
{
    return state_knows(state, STATE_COMMIT) && state_knows(state, STATE_LOG);
}
/* Return true if the peers are asked for their state from time to time, so changes are missed. */
static inline bool state_is_polled(const struct cluster_state *state)
{
    return !program_has(state->program, REPORTS_EACH_CHANGE);
}
/* Return true if it is known when a majority follows a leader. */
static inline bool state_shows_leader_gaps(const struct cluster_state *state)
{
    return state_knows(state, STATE_ROLE) &&
           (state_is_polled(state) || state_knows(state, STATE_LEADER));
}
/* Return what a user's nodes have reported. */
struct coverage state_coverage(const struct cluster_state *state);
/* Return `value` as text, or "?" if the peer has not reported `member`. */
const char *state_number(const struct model_peer *peer, enum state_member member, uint64_t value,
                         char text[32]);
/* Update `leader` and `last_leader_ns`. Call it after applying each event. */
void state_track_leader(struct cluster_state *state, const struct trace_event *event);

/* Return the configuration of peer `id`, without peers that have no slot. If `id` is not a peer, or
 * the peer has not joined yet, return the leader's, or else the newest one. It is never empty. */
struct configuration state_configuration(const struct cluster_state *state, uint32_t id);
/* Return the peers whose votes count in state_configuration(state, id). */
peer_set state_voters(const struct cluster_state *state, uint32_t id);
/* Return those peers and the learners. */
peer_set state_members(const struct cluster_state *state, uint32_t id);
/* Return true if `set` is a quorum of state_configuration(state, id). */
bool state_has_quorum(const struct cluster_state *state, uint32_t id, peer_set set);
/* Return how many peers `set` lacks to be such a quorum. */
uint32_t state_shortfall(const struct cluster_state *state, uint32_t id, peer_set set);
/* A peer's place in the cluster's configuration. The peer itself may not know it yet. */
enum standing {
    STANDING_VOTER,
    STANDING_OLD_VOTER, /* it is only in the old set of a joint configuration */
    STANDING_NEW_VOTER, /* it is only in the new set */
    STANDING_LEARNER,
    STANDING_OUTSIDER
};
enum standing state_standing(const struct cluster_state *state, uint32_t id);
/* Return the running peers that have this role. */
peer_set state_running_as(const struct cluster_state *state, enum role role);
/* Return the peers whose processes exist, and those that are also not paused. */
peer_set state_alive(const struct cluster_state *state);
peer_set state_running(const struct cluster_state *state);
/* Return true if Ringside has paused all peers because of a failure, and none has run since.
 * Only the state of a live cluster knows this. */
bool state_is_halted(const struct cluster_state *state);
/* Return `id` and the peers, dead or alive, to which its links work in both directions. */
peer_set state_linked(const struct cluster_state *state, uint32_t id);
/* Return the peers whose logs have this entry. */
peer_set state_holders(const struct cluster_state *state, uint64_t index, uint64_t term);

/* Return true if a quorum of the peers, dead or alive, is in a newer term than `id`. If this peer
 * leads, it can no longer commit entries [R §5.1]. */
bool state_is_outdated(const struct cluster_state *state, uint32_t id);
/* Return the label of a cause, such as "ring full". */
const char *loss_cause_name(enum loss_cause cause);
/* Return by how much a peer's clock is too fast, or a negative number if it is too slow. */
int64_t state_skew_ppm(const struct model_peer *peer);
/* Return "slow disk", "fast clock" or "slow clock" if the peer has such a fault, or else NULL. */
const char *state_peer_fault(const struct model_peer *peer);
/* Return true if a running peer's last disk write has failed, or if its next one will. */
bool state_has_failed_disk(const struct model_peer *peer);
/* Return true if a peer has a failed or slow disk, and has not stored the entry at `index`. */
bool state_is_entry_blocked(const struct model_peer *peer, uint64_t index);
/* Return true if a failed or slow disk keeps a peer from sending its vote or its vote requests. */
bool state_is_vote_blocked(const struct model_peer *peer);
/* Return false if no heartbeat or election happens by itself, as with the preset `hand`. */
bool state_has_timers(const struct cluster_state *state);
/* Return the voters that a candidate did not ask along with the first one, and still has not. */
peer_set state_unasked(const struct cluster_state *state, uint32_t id);
/* Such a candidate asks one peer at a time. Return the peer for whose reply
 * candidate `id` is waiting, or 0. */
uint32_t state_blocking_peer(const struct cluster_state *state, uint32_t id);
/* Return true if no link has a fault. */
bool state_is_faultless(const struct cluster_state *state);
/* Return true if a real peer sends this message to a dead one. No event reports its loss, because
 * the message stays in its ring until the receiver restarts. The simulator reports such losses. */
bool state_is_lost_silently(const struct cluster_state *state, const struct message_event *message);
/* Add a lost message to the counters of its link. */
void state_count_loss(struct cluster_state *state, const struct message_event *message,
                      enum loss_cause cause);
/* Remember what no status page has: a rejection, a late vote, and a struct seen_state. */
void state_count_vote(struct cluster_state *state, const struct trace_event *event);

enum entry_state { ENTRY_PRESENT, ENTRY_MISSING, ENTRY_UNKNOWN, ENTRY_COMPACTED, ENTRY_PAST_END };
/* Return what `peer` has at `index`. ENTRY_PRESENT sets *term. ENTRY_MISSING: only other peers have
 * an entry there. ENTRY_PAST_END: no peer has one. ENTRY_COMPACTED: the entry is in a snapshot;
 * *term is set for the last such entry. */
enum entry_state state_entry(const struct cluster_state *state, uint32_t peer, uint64_t index,
                             uint64_t *term);
/* Return the term of a peer's entry, or 0 if it is missing or unknown, or `peer` is invalid. */
uint64_t state_term_at(const struct cluster_state *state, uint32_t peer, uint64_t index);
/* Return the first index after `after` at which two peers' logs diverge, either because their terms
 * differ or because one log ends. Return 0 if there is none. */
uint64_t state_divergence(const struct cluster_state *state, uint64_t after);
/* Return how far a peer is behind: the number of committed entries that its log lacks. An entry of
 * another term at the same index does not count as present. An outsider is never behind. */
uint64_t state_behind(const struct cluster_state *state, uint32_t id);
/* Return the first index at which two logs have entries of different terms, or 0. */
uint64_t state_conflict(const struct cluster_state *state);
/* Return the peers that have granted, or rejected, the vote request of `peer` in its current
 * term. For a pre-candidate, they are the replies to its last pre-vote request. */
peer_set state_votes(const struct model_peer *peer);
peer_set state_rejections(const struct model_peer *peer);
/* Return true if leader `id` may have changed the members since its election. Its votes then say
 * nothing about the current voters. */
bool state_has_reconfigured(const struct cluster_state *state, uint32_t id);
/* Return the candidate that follower `id` has voted for in the current term, or 0. */
uint32_t state_chosen_candidate(const struct cluster_state *state, uint32_t id);
/* Return the duration of a peer's running election timer, or 0 if none is running. */
uint64_t state_timer_length_ns(const struct model_peer *peer);
/* Return the remaining time of a peer's election timer, or 0 if none is running, as on leaders and
 * dead peers. */
uint64_t state_timer_left_ns(const struct cluster_state *state, uint32_t peer);
/* Get the remaining time of a peer's election timer as a fraction (in ppm) of the longest timeout,
 * so that the timers of all peers can be compared. Return false if no timer is running, or if the
 * peer is a follower that does not see itself as a voter. */
bool state_timer_left_ppm(const struct cluster_state *state, uint32_t peer, uint32_t *left_ppm);
/* Return true if the links between two peers let messages through in both directions. */
bool state_is_linked(const struct cluster_state *state, uint32_t a, uint32_t b);

#endif
