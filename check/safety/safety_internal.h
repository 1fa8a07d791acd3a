/* check/safety/safety_internal.h - private declarations of the safety checker.
 * check/safety/safety.c checks terms, votes, commit indexes and states, check/safety/safety_log.c
 * checks logs and promises, check/safety/safety_quorum.c checks elections and configurations, and
 * check/safety/safety_node.c fills in details missing from the events of a user's nodes. Only these
 * files include it. */
#ifndef CHECK_SAFETY_SAFETY_INTERNAL_H
#define CHECK_SAFETY_SAFETY_INTERNAL_H

#include "base/events/state_member.h"
#include "base/hash_table.h"
#include "base/raft/program.h"
#include "base/text.h"
#include "check/safety/quorum.h"
#include "check/safety/safety.h"

/* Number of indexes for which the checker remembers log ends (up to two terms per index). */
#define SAFETY_STORED_MAX 16384u

/* A recorded vote. */
struct vote {
    struct vote_key {
        uint64_t term, peer;
    } key;
    struct trace_event event;
    bool may_be_leftover; /* a node has reported the same vote in an earlier term */
    struct vote *next;    /* the next element of the list new_votes */
    UT_hash_handle hh;
};

/* The leader of one term and what it has committed. The list is ordered by term. */
struct leadership {
    uint64_t term;
    /* the BECAME_LEADER event; its `self` is 0 until the event arrives */
    struct trace_event leader;
    /* this leader's COMMITTED event with the highest index; its `self` is 0 if there is none */
    struct trace_event commit;
    /* the lowest index that a peer in this term was the first to report as committed, or 0 */
    uint64_t first_new_commit;
    struct leadership *older;
    UT_hash_handle hh;
};

struct observed_peer {
    /* true once an event of this incarnation has reported the term or the commit index,
     * respectively */
    bool is_term_known, is_commit_known;
    bool has_all_events;       /* true if no event was missed since the peer started */
    struct trace_event term;   /* the last event that contained the peer's current term */
    struct trace_event commit; /* the last commit index of this incarnation */
    /* the highest commit across all incarnations; its index is 0 if the peer has committed
     * nothing */
    struct trace_event committed;
    /* the last applied index of this incarnation, or 0 if it has applied nothing */
    struct trace_event applied;
    bool has_stepped_down; /* see safety_has_stepped_down */
    /* a term in which it was allowed to lose an entry that it knew to be committed, or 0 (Y11) */
    uint64_t rollback_term;
    struct vote *new_votes; /* list of the votes that are not in `durable` yet */
};

/* The last known state of a peer's disk. */
struct observed_disk {
    bool known;
    struct trace_event event;  /* the STORED or STARTED event that reported this state */
    struct trace_event lowest; /* the event with the shortest log seen in this term */
};

/* The entries that leaders expect a peer to have, because it acknowledged them before a commit. */
struct counted_commits {
    struct trace_event latest; /* the COMMITTED event with the highest term and index */
    /* the COMMITTED event with the highest index in all earlier terms */
    struct trace_event earlier;
};

/* The configuration of a running peer, and the votes that it has counted. */
struct observed_quorum {
    bool is_known; /* false if `latest` is empty or may be outdated */
    struct trace_event latest;
    /* The index from which on the voters of `latest` have been in effect. Later entries have
     * changed only learners. */
    uint64_t voters_index;
    /* The oldest of the configurations that have followed each other without a commit. */
    uint64_t pending_index;
    struct configuration previous; /* before `voters_index`; it has no voters if it is unknown */
    struct configuration next;     /* from CONFIGURING; it has no voters if none is announced */
    struct configuration before_restart;
    struct trace_event
        deletion; /* the event that has deleted `latest`; its `self` is 0 if none has */
    uint64_t start_commit_index; /* the end of the snapshot with which the peer started */
    uint64_t resumed_term;       /* a term in which it had campaigned before its restart, or 0 */
    peer_set votes, pre_votes;
    uint32_t old_voter; /* a peer whose vote for `old_vote_term` it has counted too, or 0 */
    uint64_t old_vote_term;
    bool is_taking_over; /* true between TimeoutNow and the election */
};

struct safety {
    struct safety_rules rules;
    enum program_kind program; /* as far as the events show it */
    state_set reported;        /* see struct coverage */
    bool has_half_commits;
    peer_set reports_on_time;   /* were last killed at a crash point, and report only after syncs */
    struct clock_finding clock; /* the latest clock that has left the bound of leases */
    uint64_t transfer_term;     /* the last term whose leader has sent TimeoutNow */
    struct observed_quorum quorums[PEER_MAX + 1];
    struct vote *votes;
    struct vote
        *proofs; /* the first LAST_SEEN of each term and voter; peer 0 stands for its leader */
    /* all leaderships: a hash table by term, and the newest one */
    struct leadership *leaderships, *newest;
    struct leadership *committing; /* the newest leadership that has committed an entry */
    /* the newest APPLIED event for each index, at index % SAFETY_APPLIED_MAX */
    struct trace_event *applied;
    /* Events that show where a log ended, for the Log Matching check. Each index has two slots, for
     * different terms, starting at 2 * (index % SAFETY_STORED_MAX). */
    struct trace_event *stored;
    uint64_t hashed_index[PEER_MAX + 1]; /* of each node's last hash since its start, or 0 */
    uint64_t highest_hashed_index;       /* of all hashes in the run */
    /* the first STATE_HASHED event for each recent index, at index % SAFETY_STORED_MAX */
    struct trace_event *hashed;
    struct observed_peer peers[PEER_MAX + 1];
    peer_set writing; /* peers whose newest events are not durable yet (Y4) */
    struct observed_peer durable[PEER_MAX + 1]; /* the durable state of each peer in `writing` */
    struct observed_disk disks[PEER_MAX + 1];
    struct counted_commits counted[PEER_MAX + 1];
    /* for each of a user's nodes, the highest COMMITTED event whose entry it had on disk */
    struct trace_event held[PEER_MAX + 1];
    /* for each peer, the newest leader's term when the peer last restarted with a shorter log */
    uint64_t loss_term[PEER_MAX + 1];
    uint64_t highest_commit;
    uint32_t node_problems;          /* a bit for each enum node_problem so far */
    struct storms *storms;           /* NULL if the peers are not nodes */
    struct ignore_list *ignored;     /* may be NULL */
    const struct trace_event *event; /* the current event */
    struct violation *violation;     /* the first violation of the current event */
    bool is_violated;                /* true if the current event violates an invariant */
};

/* ---- defined in safety.c ---- */
/* Report that the current event contradicts `first`. Only the first violation of an event counts.
 * Return true. */
bool report_violation(struct safety *safety, const struct trace_event *first,
                      const struct violation *violation);
#define REPORT(safety, first, ...) report_violation(safety, first, &VIOLATION(__VA_ARGS__))
/* Return the leadership record of this term. Create it if it does not exist. */
struct leadership *find_or_add_leadership(struct safety *safety, uint64_t term);

/* ---- defined in safety_quorum.c ---- */
/* Return the last configuration of a peer. If it has never reported one, peers 1..voters vote. */
struct configuration configuration_of(const struct safety *safety, uint32_t id, uint64_t voters);
/* Return true if the peer reports configurations, but its latest one may have been missed. */
bool is_configuration_outdated(const struct safety *safety, uint32_t id);
/* Report `reason` unless `set` is a quorum for the peer of the current event, which has `voters`
 * voters (Y7). */
bool check_is_quorum(struct safety *safety, const struct trace_event *first,
                     enum violation_reason reason, peer_set set, uint64_t voters);
bool check_election(struct safety *safety, const struct trace_event *event);
bool check_half_commit(struct safety *safety, const struct trace_event *event);
bool check_candidacy(struct safety *safety, const struct trace_event *event);
bool check_change(struct safety *safety, const struct trace_event *event);
bool check_change_outcome(struct safety *safety, const struct trace_event *event);
bool check_configuration_in_log(struct safety *safety, const struct trace_event *event);
/* Record configurations and counted votes. Call this after all checks. */
void remember_quorum(struct safety *safety, const struct trace_event *event);

/* Turn on the optional rules that a user's node declares. */
void adopt_declared_rules(struct safety *safety, const struct trace_event *event);
void remember_timely_reports(struct safety *safety, const struct trace_event *event);
/* Return true if a node's COMMITTED event only repeats what was committed in its term or an earlier
 * one. By Leader Completeness [R §5.4.3], the leader has those very entries, so it does not matter
 * how it has learned of the commit (Y8). */
bool is_known_commit(const struct safety *safety, const struct trace_event *event);
/* Return true if a node may be right to commit an entry of an older term (Y8). */
bool may_commit_old_entry(const struct safety *safety, const struct trace_event *event);
/* Return true if the winner of a BECAME_LEADER event needs its own vote, but has none (Y9). */
bool lacks_own_vote(const struct safety *safety, const struct trace_event *event);
/* Return the nodes that may have voted for the winner of a BECAME_LEADER event (Y6). */
peer_set infer_votes(const struct safety *safety, const struct trace_event *event);
/* Fill in details missing from the event of a user's node, using other nodes' reports (Y6). Defined
 * in safety_node.c. */
void complete_event(struct safety *safety, struct trace_event *event);
/* Check commit-durability: a node keeps a committed entry, even before it learns of the commit
 * [R §5.4]. */
bool check_node_keeps_commits(struct safety *safety, const struct trace_event *event);
/* Check commit-quorum and state-machine-safety for the commit index of a node that is not the
 * leader. */
bool check_learned_commit(struct safety *safety, const struct trace_event *event);
/* Check state-machine-safety and snapshot-matching for the hash of a node's state machine. */
bool check_node_state(struct safety *safety, const struct trace_event *event);
/* Report a violation that host/report/reporter.h has found in one node's reports. */
bool check_node_report(struct safety *safety, const struct trace_event *event);

/* Check a LAST_SEEN event, which no other check may take for a report. Defined in safety_seen.c. */
bool check_last_seen(struct safety *safety, const struct trace_event *event);
void forget_proofs(struct safety *safety);

/* Each of these functions checks one rule, and remembers the events that it needs later. They are
 * defined in safety_log.c. */
bool check_restored_state(struct safety *safety, const struct trace_event *event);
bool check_promise(struct safety *safety, const struct trace_event *event);
bool check_commit_quorum(struct safety *safety, const struct trace_event *event);
bool check_counted_peers(struct safety *safety, const struct trace_event *event);
bool check_leader_completeness(struct safety *safety, const struct trace_event *event);
bool check_log_matching(struct safety *safety, const struct trace_event *event);
bool check_match_index(struct safety *safety, const struct trace_event *event);
/* Record the state of the disk. Call this after all checks. */
void remember_disk(struct safety *safety, const struct trace_event *event);

#endif
