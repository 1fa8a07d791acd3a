/* check/stall/cluster_facts.h - the state and the faults of a cluster, as the input of a diagnosis.
 * Owns   the answers to simple questions about two peers: which fault hinders their messages, and
 *        how long a reply takes.
 * Leaves filling in the facts to the simulator, the supervisor and replay/record/state.h. */
#ifndef CHECK_STALL_CLUSTER_FACTS_H
#define CHECK_STALL_CLUSTER_FACTS_H

#include "base/events/hold_rules.h"
#include "base/events/link_rule.h"
#include "base/raft/peer_error.h"
#include "base/raft/settings.h"
#include "check/coverage.h"
#include "check/stall/evidence.h"

enum { FACT_RUNS_MAX = 8 };

/* The state of one peer. Expectations (fault/expect/expect.h) read it too. */
struct peer_facts {
    bool is_dead, is_paused, is_starting;
    bool has_failed_disk, has_hanging_disk, has_failed_snapshot;
    bool awaits_disk; /* reports that it waits, because it cannot write to its disk */
    uint64_t slow_disk_ns, slow_work_ns; /* added to writes, and only to a node's other work */
    uint64_t clock_rate_ppm;             /* 0 stands for the normal rate */

    /* Raft's state, which may be empty if the peer is dead or starting */
    enum role role;
    uint32_t leader;    /* the leader that the peer follows, which can be itself, or 0 */
    uint32_t voted_for; /* in its current term, or 0 */
    uint64_t term, first_index, last_index, last_term, durable_index, commit_index, last_applied;
    uint64_t state_hash; /* 0 if unknown */
    uint64_t claimed_ns; /* when a server began to lead, which orders equal terms; otherwise 0 */
    struct configuration configuration;
    uint64_t transfer_target;
    struct term_run runs[FACT_RUNS_MAX]; /* the log's newest, oldest first; the rest is zeroed */
};
struct cluster_facts {
    uint32_t slots;
    uint64_t now_ns;
    struct settings settings; /* for users' nodes, only `voters` and the latency are valid */
    struct coverage coverage;
    struct peer_facts peer[PEER_MAX + 1];

    /* Return the rule of a link. One side can be LINK_CLIENTS. */
    const struct link_rule *(*rule)(const void *links, uint32_t from, uint32_t to);
    const void *links;
    enum holding holding;

    const struct evidence *evidence; /* NULL if the past is unknown */
    struct peer_error error;
    struct last_refusal refusals[PEER_MAX + 1]; /* by the ID of their sender */
};

struct faults { /* the last one can be FINDING_NONE */
    uint32_t count;
    struct finding fault[4];
};

/* Keep the newest of a log's runs, which come oldest first. */
void facts_set_runs(struct peer_facts *peer, const struct term_run *runs, size_t count);
/* Return the term of an entry, or 0 if it is not in the peer's log, or older than its runs. */
uint64_t facts_term_at(const struct peer_facts *peer, uint64_t index);

/* Return the longest election timeout, or 0 if it is unknown. */
uint64_t facts_election_ns(const struct cluster_facts *facts);
/* Return how long a timer of peer `id` takes if its clock is slow, or else `timer_ns`. For
 * PEER_NONE, use the slowest clock of a living peer. */
uint64_t facts_slowed_ns(const struct cluster_facts *facts, uint32_t id, uint64_t timer_ns);
/* Return the longest election timeout, slowed in that way. */
struct time_limit facts_election_limit(const struct cluster_facts *facts, uint32_t id);
/* Return FINDING_SLOW_CLOCK, FINDING_FAST_CLOCK or FINDING_NONE, with the speed in percent. */
struct finding facts_clock(const struct cluster_facts *facts, uint32_t id);
/* Return false if Ringside only assumes that all peers vote. */
bool facts_knows_voters(const struct cluster_facts *facts);
/* Return false if elections begin only by command. */
bool facts_has_timers(const struct cluster_facts *facts);
/* Return false if heartbeats are sent only by command. */
bool facts_has_heartbeats(const struct cluster_facts *facts);
/* Return a time in which every timer of a peer expires more than once. */
uint64_t facts_quiet_ns(const struct cluster_facts *facts);
/* Return true if a cluster time is at most facts_quiet_ns() ago. */
bool facts_is_recent(const struct cluster_facts *facts, uint64_t time_ns);
/* Return true if a leader has appended an entry longer ago, and none has committed since. */
bool facts_has_old_proposal(const struct cluster_facts *facts);

/* The next three need `evidence`. Return true if the peers have had time to react to the faults,
 * the leader and the members. */
bool facts_is_settled(const struct cluster_facts *facts);
/* Return true if a peer tries to be elected, or has recently tried. */
bool facts_has_campaigned(const struct cluster_facts *facts, uint32_t id);
/* Return true if peer `from` has recently sent a request to peer `to`, over a link that works. */
bool facts_hears_requests(const struct cluster_facts *facts, uint32_t from, uint32_t to);
/* Return a leader whose requests reach peer `id` in this way, or 0. */
uint32_t facts_heard_leader(const struct cluster_facts *facts, uint32_t id);
/* Return how many leaders have stopped leading recently, or within the last `wait_ns`. */
uint32_t facts_count_recent_reigns(const struct cluster_facts *facts, uint64_t wait_ns);

/* Return true if some messages get through this direction of a link. */
bool facts_can_send(const struct cluster_facts *facts, uint32_t from, uint32_t to);
/* Return the share of the messages that one direction of a link drops or corrupts at random. */
uint32_t facts_loss_ppm(const struct cluster_facts *facts, uint32_t from, uint32_t to);
/* Return FINDING_ALL_LOSSY if all links between peers have the same loss, or else FINDING_NONE. */
struct finding facts_common_loss(const struct cluster_facts *facts);
/* Return true if healthy peers would get a reply over this link within an election timeout. */
bool facts_link_works(const struct cluster_facts *facts, uint32_t asker, uint32_t id);
/* Return true if the log of `id` is known to be more up to date than `other`'s [R §5.4.1]. */
bool facts_has_newer_log(const struct cluster_facts *facts, uint32_t id, uint32_t other);
/* Return the average time until `asker` has a reply for which peer `id` must write to disk. */
uint64_t facts_reply_ns(const struct cluster_facts *facts, uint32_t asker, uint32_t id);
/* Return the most severe fault that keeps peer `id` from answering `asker`, or FINDING_NONE. If
 * both are the same peer, only its own faults count. */
struct finding facts_fault(const struct cluster_facts *facts, uint32_t asker, uint32_t id);
/* Like facts_fault, but if no fault blocks the peer, return all that slow it down. */
struct faults facts_faults(const struct cluster_facts *facts, uint32_t asker, uint32_t id);
/* Like facts_fault, but a peer that needs longer than `limit` is late instead of slow. */
struct finding facts_fault_within(const struct cluster_facts *facts, uint32_t asker, uint32_t id,
                                  struct time_limit limit);

#endif
