/* host/report/reporter.h - turns a node's state reports into trace events and a status page, like
 * those that Ringside's own peers write. This lets the dashboard, recordings and the safety checker
 * treat a user's node like any other peer.
 *
 * The checkers need events, such as "peer 2 deletes entries 7 to 9". Asking users to emit dozens of
 * kinds of events, each at the right place, would be too much work, and every mistake would be a
 * false alarm. So a node reports only its state, and the reporter derives the events from the
 * difference between two reports. For example, if a follower of term 4 next reports that it is a
 * candidate in term 5, the reporter emits BECAME_CANDIDATE. The difficulty is that one report can
 * cover several changes without giving their order. The invariants below choose an order that does
 * not blame a correct node.
 *
 * Owns   the last reported state, and finding contradictions between reports.
 * Leaves decoding to host/report/state_report.h, and checking events to check/safety/safety.h.
 * Always (RT1) events are emitted in the order a correct peer would write them: term and vote, log,
 *              what is stored, commit, apply
 *        -     events contain only what the node has reported. BECAME_LEADER has no votes, and
 *              COMMITTED names no peers. The safety checker infers both from the other nodes'
 *              events
 *        (RT3) if one report has both a new configuration and an election or a commit, their order
 *              is unknown. So CONFIGURING precedes those events and CONFIGURED follows them, and
 *              the checker accepts a quorum of either configuration
 *        (RT4) while a snapshot that has replaced the log is being stored, the disk has the old
 *              log. Neither the snapshot nor the entries after it count as stored
 *        (RT5) a leader's next and match indexes are checked only when it sends a message or ends
 *              its turn, because an earlier report may show one updated without the other
 *        (RT6) a follower's match index is compared with its previous value only if all reports in
 *              between have had the same term, role and configuration, and have included that
 *              index. Otherwise, the leader may rightly have reset it
 *        (RT7) a member that a report omits keeps its value, and is checked like one that the
 *              report repeats. That check waits until the node acts, because the next line may
 *              update the member. */
#ifndef HOST_REPORT_REPORTER_H
#define HOST_REPORT_REPORTER_H

#include "base/results/violation.h"
#include "host/report/node_log.h"
#include "shm/preview_page.h"
#include "shm/status_page.h"

struct node_state { /* a node's state according to its reports */
    uint32_t role, voted_for, leader;
    uint64_t term, commit, applied, snapshot;
    uint64_t written; /* the member `durable` */
    uint64_t first;   /* the member `first` */
    uint64_t durable; /* the last index of the log that counts as stored */
    bool is_storing_snapshot;
    bool is_installing;       /* true while the disk has an old log (RT4) */
    struct entry_id disk_end; /* the last entry on disk */
    uint64_t disk_hash;       /* the hash of the log that ends there */
    struct entry_id end;      /* the last entry of the log */
    struct configuration configuration;
    uint64_t configuration_term;
};
struct node_followers {                             /* a leader's view of its followers */
    struct reported_indexes match, next;            /* the latest reports in this term */
    struct follower_progress settled[PEER_MAX + 1]; /* the indexes that count (RT5) */
    peer_set comparable; /* whose match index cannot have been reset (RT6) */
    bool is_settled;     /* false if a report has come since */
};
struct reporter_config {
    uint32_t self, peers;
    uint32_t voters; /* nodes 1..voters vote until the node reports otherwise */
    /* number of times the node has been started, including the current start */
    uint64_t incarnation;
    bool is_polled;            /* the state is not judged, so it may lack a term */
    struct log_hashes *hashes; /* shared by the cluster */
    /* callback that receives each event; the event's time is not set */
    void (*emit)(void *context, const struct trace_event *event);
    void *context;
};
struct reporter { /* other modules only read the members */
    struct reporter_config config;
    bool has_started;    /* true if STARTED was emitted, with or without a state */
    bool has_state;      /* true once the node has reported its term, and all of its log if any */
    state_set members;   /* the STATE_BIT of each member that was reported */
    bool has_lost_track; /* a report did not show where the log ends, so the log was withdrawn */
    uint64_t
        doubted_index;    /* it has acted while the entries after this were in doubt (NL4), or 0 */
    bool has_ended_doubt; /* a report has shown since then that they are gone */
    bool has_emitted[VIOLATION_REASON_COUNT]; /* a wrong state lasts, but has only one event */
    uint64_t
        restored_index; /* of a snapshot that it has loaded or installed, until a hash follows */

    uint64_t loaded_term;              /* of the last entry with which the node has started */
    uint64_t hashed_index, state_hash; /* the last `state_hash` */
    bool has_new_hash;                 /* true until it is emitted */
    struct node_state now;
    struct last_seen seen;
    struct node_followers followers;
    struct node_log log;
    struct preview_page preview; /* the newest entries, for the dashboard */
};
struct report_effect {
    bool is_new_log;  /* true if the log was unknown before this report */
    bool has_counted; /* true if a new commit index would be this node's decision as the leader */
    struct node_log_change log;
};

enum doubt_change { DOUBT_UNCHANGED, DOUBT_RAISED, DOUBT_ENDED };

void reporter_open(struct reporter *reporter, const struct reporter_config *config);
void reporter_close(struct reporter *reporter);
/* Record the declarations of `init_ok`. Return ERR_INPUT if the node would ignore that only some
 * nodes are initial voters. The context then continues the words "the node". */
err_t reporter_declare(struct reporter *reporter, state_set declarations);
/* Emit STARTED with what the node has reported so far, unless that was already done. */
void reporter_start(struct reporter *reporter);
/* Emit that the verb `timeout` has reached the node. */
void reporter_trace_timeout(struct reporter *reporter);
/* Emit an event about what a message shows. Keep the role of a LAST_SEEN event. */
void reporter_trace_seen(struct reporter *reporter, const struct trace_event *event);
/* Process a report. `cause` is the sender of the last message the node read, or 0. */
struct report_effect reporter_process(struct reporter *reporter, const struct state_report *report,
                                      uint32_t cause);
/* Call this when the node acts on the state that it has reported (RT5) (RT7). */
void reporter_settle(struct reporter *reporter);
/* Call this when the node sends a message. Until then, it may have a new leader's entries without
 * its term, because etcd's README prescribes to store them in that order. If it crashes in between,
 * nobody has heard of these entries, so it may also go on in its old term, except as a leader. */
void reporter_check_term(struct reporter *reporter);
/* Tell the checkers that the reported log may be wrong from now on. */
void reporter_withdraw_log(struct reporter *reporter);
/* Return the STATE_BIT of each member that is known. Without a term, only declarations are. */
state_set reporter_members(const struct reporter *reporter);
struct last_seen reporter_last_seen(const struct reporter *reporter);
/* Return true if the terms of the log are known. */
bool reporter_has_log(const struct reporter *reporter);
/* Call this after reporter_settle(). A doubt is raised if a rule cannot be checked, because the
 * node has installed a snapshot, or may have, without `last`. A later report can end it. */
enum doubt_change reporter_update_doubt(struct reporter *reporter);
/* Fill in the status page members that come from a node's reports. */
void reporter_fill_page(const struct reporter *reporter, struct status_page *page);

#endif
