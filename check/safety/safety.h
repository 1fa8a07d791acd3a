/* check/safety/safety.h - checks Raft's safety rules against the trace events of all peers,
 * beginning when the cluster starts.
 *
 * The obvious way to check a cluster is to compare the current states of its peers. But live peers
 * cannot all be read at one instant, and a violation can be over before the next look: the first of
 * two leaders of a term may already have died. So each peer writes an event for every change, and
 * this checker remembers a few facts from them, such as the leader of each term. If peer 2 reports
 * that it has won term 5, and peer 4 has ever reported the same, Election Safety is broken,
 * whichever event is read first. Logs and state machines are too large to copy, so the events carry
 * their hashes.
 *
 * Owns   election-safety: each term has at most one leader, elected by a majority of votes [R §5.2]
 *        one-vote: a peer votes at most once per term, including for itself and after restarts
 *          [R §5.2]
 *        monotonic-term: a peer's term never decreases, not even after a restart [R Fig.2]
 *        leader-append-only: a leader does not delete entries from its own log [R §5.3]
 *        commit-durability: a peer's commit index never decreases while it runs, and entries that
 *          it knew to be committed stay on its disk, even after restarts [R §5.4]
 *        state-machine-safety: peers that applied the same index have the same state [R §5.4.3];
 *          while it runs, a peer applies each index once, in order, and only if it knows that the
 *          entry is committed
 *        log-matching: logs that end with the same index and term are equal [R §5.3]; logs are
 *          compared after each write and after each restart
 *        snapshot-matching: a snapshot is equal to other snapshots and logs that end with the same
 *          index and term
 *        leader-completeness: a new leader's log can contain everything that was committed in
 *          earlier terms [R §5.4.1]
 *        commit-quorum: a leader commits only entries of its own term that a majority has, and
 *          counts itself only for entries that it has stored [R §5.4.2]; all these peers keep the
 *          entry in later terms
 *        match-index: within a term, a leader never lowers its match index for a follower, and its
 *          next index stays above it [R Fig.2], unless the follower has lost entries
 *        store-first: everything that a peer promises (a vote, its candidacy, an acknowledgment, a
 *          term) is on its disk before the message is sent, and still there after a restart
 *          [R §5.1, Fig.2]
 *        configuration: a peer does not use a deleted configuration, and a leader appends one only
 *          if that is safe [T §4]
 *        pre-vote: an election follows a quorum of pre-votes, or TimeoutNow [T §9.6]
 *        consistent-reports: the state reports of a user's node (--node) do not contradict each
 *          other
 *        message-storm: see check/safety/storm.h.
 * Leaves reading the events to its callers. Some rules cannot be checked here, because the events
 *        of different peers are not ordered. They are left to cluster/sim/checks/oracle.h, which
 *        sees disks and messages in their real order: a majority has an entry when it is committed,
 *        a match index was acknowledged, and all entries are equal (log-matching above compares
 *        only the ends of logs). This checker also does not require that a term lasts while its
 *        leader reaches a majority (leader-stability), because Raft without pre-vote does not
 *        promise that.
 * Always (Y1) the cost per event does not grow with the log. Elections are kept forever, but only
 *             the newest applied indexes and log ends are kept (SAFETY_APPLIED_MAX, and two for
 *             each index modulo 16384)
 *        (Y2) a violation names both contradicting events and is reported once; later events are
 *             compared with the newer one
 *        (Y3) the events of one peer are in order; those of different peers can be in any order
 *        (Y4) the state in the events between WRITING and the next STORED is not durable yet
 *             (node/peer.h, U4). If the peer restarts before STORED, the checker forgets these
 *             events. All other state, and everything that was promised, must survive a restart
 *        (Y5) if events of a peer were missed, the checker draws no conclusions from their absence,
 *             and treats nothing as durable until the next STORED. Events of the last turn before a
 *             crash may be missing even if safety_events_missed was not called
 *        (Y6) a user's node does not say who voted for it (BECAME_LEADER with 0 votes), or which
 *             peers have an entry that it commits (COMMITTED with 0 holders). The checker infers
 *             this from the other nodes' events, which must come first
 *        (Y7) each majority is a quorum of the peer's latest CONFIGURED or CONFIGURATION_LOADED
 *             event. If there is none, or one may have been missed, only counts are compared.
 *             After CONFIGURING, a quorum of that configuration also suffices
 *        (Y8) a user's node does not say why its commit index has risen, so a commit is early only
 *             if nothing justifies it. An entry of an older term is justified if it was already
 *             committed, if a quorum has a later entry of the leader's term, or if every voter has
 *             it [R §5.4.2]
 *        (Y9) a winner has stored its own vote [R §5.2], because it could otherwise restart and
 *             elect a rival in the same term. A sole voter has no rival, and a peer that is not a
 *             voter does not count its own vote [T §4.2.2], so these two need none
 *        (Y10) an election is judged once, by the configuration of its time. A peer that resumes
 *             its candidacy or its leadership after a restart has not begun another
 *        (Y11) a leader that has stepped down may lose whatever a crash could lose: the entries
 *             that it has not stored, and its knowledge that they are committed. The other peers
 *             cannot tell this from a restart. Some libraries do so after a failed write. */
#ifndef CHECK_SAFETY_SAFETY_H
#define CHECK_SAFETY_SAFETY_H

#include "base/raft/features.h"
#include "base/results/caveat.h"
#include "base/results/violation.h"
#include "check/ignore_list.h"

#define SAFETY_APPLIED_MAX 65536u

struct safety;

/* The rules that not every correct Raft follows. A new checker has none of them. The events
 * of a user's nodes turn on those that the nodes declare. */
struct safety_rules {
    struct features features;
    /* Peers use a configuration as soon as it is in their log, and change it as in [T §4]. */
    bool has_thesis_membership;
    bool are_fixed; /* the user cannot declare anything, so no violation advises it */
};

/* Return a new checker, or NULL if out of memory. */
struct safety *safety_new(void);
void safety_free(struct safety *safety);
void safety_set_rules(struct safety *safety, struct safety_rules rules);
/* Count violations in `ignored` instead of reporting them, if a run can continue past them. */
void safety_ignore(struct safety *safety, struct ignore_list *ignored);
/* Return a bit for each enum node_problem in the events so far. */
uint32_t safety_node_problems(const struct safety *safety);
/* Return true if a node's `state_hash` has not kept up with the others', or if restarts have left
 * no node with the newest state that was hashed. */
bool safety_has_uncompared_state(const struct safety *safety);
/* At the end of a run, add a caveat if a node's `state_hash` has not kept up with the others'. */
void safety_note_uncompared_state(const struct safety *safety, struct caveat_list *caveats);
/* Return true if the run continues past the violation, because it may rest on a log that a node has
 * withdrawn, or because its rule is ignored. Every checker asks this before it reports one. */
bool safety_tolerates(const struct safety *safety, const struct violation *violation);
/* Check one event. Return true and fill `violation` if it contradicts an earlier one. Events from
 * the supervisor (self 0) never do. */
bool safety_check_event(struct safety *safety, const struct trace_event *event,
                        struct violation *violation);
/* Report that events of this peer were lost between its last event and its next one (Y5). */
void safety_events_missed(struct safety *safety, uint32_t self);

/* If the peers use leases and a clock could explain `violation`, say whether a clock has left the
 * bound at any time. */
void safety_blame_clock(const struct safety *safety, struct violation *violation);
/* If a declaration or a further report of a user's node can make the behavior legal, say so in the
 * violation's detail. Also name a power cut that may have caused it. safety_check_event() does this
 * for its own violations. */
void safety_name_declaration(const struct safety *safety, struct violation *violation);
/* Return true if peer `id` (1..PEER_MAX) has led since its start and no longer does, or if it may
 * have stepped down in a missed event (Y11). */
bool safety_has_stepped_down(const struct safety *safety, uint32_t id);
/* Return true if a user's node has started with the declaration `half_commits`. */
bool safety_has_half_commits(const struct safety *safety);

#endif
