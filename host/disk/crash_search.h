/* host/disk/crash_search.h - crashes the nodes of a simulated run once at each crash point.
 *
 * Suppose that a node saves its vote, and then its term in another file. Only a crash between the
 * two shows the bug, and a random kill hardly ever comes at that moment. SQLite tests its storage
 * by running a transaction again and again, with a crash one file operation later each time. A
 * cluster needs no such loop: the node restarts at once, the others repeat their request, and the
 * next attempt gets past the point that has been hit.
 *
 * Two moments are the same point if they lie between the same two operations, follow the same set
 * of earlier operations, and put the same things at stake. So a loop has only a few points. A power
 * cut can tear only the rare append that crosses the border of a page, so its sync is a point too.
 *
 * Owns   the decision to crash before a file operation, and the list of the run's crashes.
 * Leaves killing and restarting the node to cluster/sim/machine.h.
 * Always (CX1) the decision depends only on the run's earlier operations. Whatever may differ
 *              between two runs of a seed, such as the name of a temporary file, is left out
 *        (CX2) a crash leaves only what a real kill or power cut could leave
 *        (CX3) a run has few crashes, and a store that writes several times for each commit could
 *              spend all of them on its first points, each time in another context. So only half
 *              of them may repeat a point, and each later `crash-points on` keeps a share.
 *
 * One run covers many crash points. A rerun for each point, as in SQLite's tests, finds fewer
 * bugs in more time.
 *
 * `kill ... before-write` picks its operation at random. Unlike `crash-points`, it also works in
 * real time, and it leaves unsynced data behind for a later power cut, which finds a missing sync
 * at the start. */
#ifndef HOST_DISK_CRASH_SEARCH_H
#define HOST_DISK_CRASH_SEARCH_H

#include "base/raft/raft_types.h"
#include "base/results/file_crash_point.h"
#include "host/disk/file_calls.h"

/* What a node could lose. Without this, a point's only crash might come when it does no harm. */
enum stake { STAKE_VOTE = 1, STAKE_ENTRIES = 2, STAKE_CONFLICT = 4 };
enum { EXCLUSIVE_NAMES_MAX = 8 };

/* A node's recent file operations. Each set has one bit for each hash. */
struct crash_trail {
    char last[CRASH_CALL_SIZE]; /* "" if the next operation begins a new piece of work */
    bool follows_sync;
    bool recovers_from_kill; /* the node is starting after a kill at a crash point */
    uint64_t earlier;        /* the set of that work's operations */
    uint64_t unsynced;       /* the set of files with unsynced writes */
    uint32_t stakes;         /* bits of enum stake when the turn began; the simulator sets them */
    uint64_t exclusive[EXCLUSIVE_NAMES_MAX]; /* hashes of the latest paths created with O_EXCL */
    size_t exclusive_count;
};

/* A zeroed struct crashes nobody. */
struct crash_search {
    peer_set armed;
    /* If `only.before` is not "", there is a single crash, after `skips` visits to that point. */
    struct file_crash_point only;
    uint32_t skips;

    /* how often the plan says `crash-points on`, and how often it has so far */
    size_t lines, lines_begun;
    size_t repeats;   /* the crashes at a point that was hit before, in another context */
    bool has_skipped; /* a point that was never hit has got no crash */
    size_t tears;     /* the crashes at a write that a power cut can tear */

    struct crash_list crashes;  /* the simulator adds the times */
    uint64_t keys[CRASHES_MAX]; /* of their points */
    struct crash_trail trails[PEER_MAX + 1];
};

struct crash_visit {
    uint32_t peer;
    const struct file_call *call;
    const char *directory; /* the node's, which contains the call's path */
    bool is_in_start;
    bool can_lose_data;     /* a power cut would be more than a kill */
    uint64_t tearable_page; /* for a sync, see synced_files_tearable_page(); otherwise 0 */
};

/* Take note of an operation that a node is about to perform. Return a new element of `crashes` if
 * the node must crash instead, or else NULL. */
const struct crash *crash_search_visit(struct crash_search *search, struct crash_visit visit);
/* Find the point before an operation that another fault prevents. Return false if that operation
 * begins a piece of work. */
bool crash_search_find_point(struct crash_search *search, struct crash_visit visit,
                             struct file_crash_point *point);
/* Call this before a node's `init`. */
void crash_search_begin_start(struct crash_search *search, uint32_t peer);
/* Call this before any other input, except for one that finishes deferred work. */
void crash_search_begin_turn(struct crash_search *search, uint32_t peer);

#endif
