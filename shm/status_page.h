/* shm/status_page.h - the Raft state that each peer publishes, so that other processes can read it
 * without asking the peer.
 * Owns   the layout of the page.
 * Leaves consistent copies to shm/latch.h. Whether the peer is alive or paused is on another page
 *        (shm/process_page.h), because a dead or paused peer cannot report it.
 * Always the page contains only words and no pointers, so it can be copied. */
#ifndef SHM_STATUS_PAGE_H
#define SHM_STATUS_PAGE_H

#include "base/raft/configuration.h"
#include "base/raft/last_seen.h"
#include "base/raft/node_traits.h"
#include "base/raft/raft_types.h"

/* maximum number of term runs on a status page */
#define TERM_RUNS_MAX 48

struct follower_progress { /* the leader's view of a follower [R Fig.2] */
    uint64_t next_index, match_index;
};
struct status_page {
    uint64_t published_ns; /* real time (CLOCK_MONOTONIC) at which the page was published */
    uint64_t cluster_ns;
    uint64_t incarnation; /* number of times the peer has been started */
    /* number of bytes read from disk so far during startup; 0 once the peer has started */
    uint64_t start_bytes;
    enum role role;
    uint64_t term;      /* the peer's current term */
    uint64_t voted_for; /* the candidate that this peer voted for in the current term, or 0 */
    /* the term and the vote on disk; `has_disk_state` is 0 for a user's node */
    uint64_t has_disk_state, disk_term, disk_vote;
    uint64_t leader; /* ID of the current leader, or 0 if it is unknown */
    /* the peers whose votes a candidate or leader has received in this term */
    peer_set votes;
    struct configuration configuration; /* the latest one in the peer's log */
    uint64_t first_index, last_index, last_term;
    /* term of the entry before first_index; 0 if there is no such entry, or if it is unknown */
    uint64_t base_term;
    uint64_t durable_index, commit_index, last_applied;
    uint64_t state_hash;       /* hash of all applied entries */
    uint64_t log_bytes;        /* size of the log without the snapshot */
    uint64_t timer_started_ns; /* cluster time at which the election timer was last reset */
    uint64_t claimed_ns;       /* for a server, cluster time at which it last began to lead */
    /* Cluster time of the next election timeout; TIME_NEVER for a leader. */
    uint64_t timer_deadline_ns;
    /* cluster time of a leader's next heartbeat; TIME_NEVER for other roles */
    uint64_t heartbeat_deadline_ns;
    uint64_t lease_end_ns;    /* cluster time at which a leader's lease ends, or 0 if it has none */
    uint64_t transfer_target; /* the peer to which this one is handing over, or 0 */
    /* errno values of the last write to the log and to a snapshot, or 0 if it succeeded */
    uint32_t disk_errno, snapshot_errno;
    uint64_t disk_writes, disk_ns; /* number of disk writes, and their total duration */
    /* number of client commands received and answered since startup */
    uint64_t proposals, answers;
    uint64_t held;         /* number of held messages (shm/held_message.h) */
    uint64_t manual_done;  /* number of executed manual commands (shm/control_page.h) */
    uint64_t node_members; /* what a user's node has reported (base/events/state_member.h) */
    /* number of problems caused by a user's node (base/events/node_problem.h) */
    uint64_t node_problems;
    struct last_seen seen;                    /* of such a node */
    struct node_traits node_traits;           /* what it has declared */
    uint64_t term_run_count;                  /* number of runs in term_runs */
    struct term_run term_runs[TERM_RUNS_MAX]; /* the log's newest runs, oldest first */
    /* the state of each follower, by peer ID; only leaders set this */
    struct follower_progress followers[PEER_MAX + 1];
};
/* See log_end_is_newer(). */
static inline bool status_page_has_newer_log(const struct status_page *page,
                                             const struct status_page *other)
{
    return log_end_is_newer((struct entry_id){ page->last_term, page->last_index },
                            (struct entry_id){ other->last_term, other->last_index });
}
/* Return true if a leader's claim is newer than another leader's. Servers may have no terms, so
 * `is_polled` lets the time decide between equal ones. */
static inline bool status_page_has_newer_claim(const struct status_page *page,
                                               const struct status_page *other, bool is_polled)
{
    if (page->term != other->term) return page->term > other->term;
    return is_polled && page->claimed_ns > other->claimed_ns;
}
/* Forget everything that a dead peer had on its disk, because the disk has been wiped. */
static inline void status_page_wipe(struct status_page *page)
{
    page->term = page->voted_for = page->disk_term = page->disk_vote = 0;
    page->first_index = 1;
    page->last_index = page->last_term = page->base_term = page->term_run_count = 0;
    page->durable_index = page->commit_index = page->last_applied = page->log_bytes = 0;
    page->role = FOLLOWER;
    page->votes = 0;
}
/* Publish a log's newest term runs (consecutive entries with the same term). */
static inline void status_page_set_runs(struct status_page *page, const struct term_run *runs,
                                        size_t count)
{
    page->term_run_count = MIN_OF(count, TERM_RUNS_MAX);
    for (size_t i = 0; i < page->term_run_count; i++)
        page->term_runs[i] = runs[count - page->term_run_count + i];
}
#define STATUS_PAGE_WORDS (sizeof(struct status_page) / sizeof(uint64_t))
static_assert(sizeof(struct status_page) % sizeof(uint64_t) == 0,
              "a latch copies whole 64-bit words");

#endif
