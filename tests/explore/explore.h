/* tests/explore/explore.h - tries every ordering of events within given bounds, breadth first, on
 * the real Raft core.
 * Owns   the frontier, the set of visited states, and the path from the first state to each of
 *        them.
 * Leaves events to tests/explore/successors.h, invariants to tests/explore/invariants.h, and
 *        the description of results to tests/explore/explore_describe.h.
 * Always (E1) each depth is finished before the next one begins, so a counterexample has the fewest
 *             possible events, unless two fingerprints collide (FN2 in
 *             tests/explore/fingerprint.h)
 *        -    the same options give exactly the same search
 *        -    the search uses at most memory_bytes, and stops if that is not enough.
 *
 * The frontier contains packed states of about 40 bytes each. The peers in these states keep their
 * ids; only the fingerprints do not depend on ids. The paths need about 4 bytes for each state.
 * States are numbered in the order in which they are found. For each state, in that order, the
 * trace records the number of new children and the events that led to them. That is enough to find
 * the parent of each state.
 *
 * The search has no time, so changes never time out, and a follower grants pre-votes although it
 * has a leader. It leaves joint configurations, `demote`, transfers, check-quorum and fast reads
 * to `sim`. A state holds at most 9 entries, 15 terms and 8 configurations. States are compared
 * by 64-bit hashes, which could collide. A written plan may pass if it has events that `sim`
 * cannot repeat exactly; comments mark them. If the search runs out of memory or is interrupted,
 * it names the last complete depth and exits with 1. */
#ifndef TESTS_EXPLORE_EXPLORE_H
#define TESTS_EXPLORE_EXPLORE_H

#include "tests/explore/successors.h"

enum { EXPLORE_DEPTH_MAX = 255 };

struct explore_progress {
    uint32_t depth; /* depth currently being expanded */
    uint64_t states, frontier;
    uint64_t bytes, elapsed_ns;
};
struct explore_options {
    struct bounds bounds;
    struct rules rules;
    uint32_t depth; /* 1..EXPLORE_DEPTH_MAX */
    bool symmetry;  /* treat states that differ only in peer ids as equal */
    uint64_t memory_bytes;
    uint64_t progress_ns; /* interval between calls to `progress`, or 0 to disable them */
    void (*progress)(const struct explore_progress *progress, void *context);
    void *context;
};

/* The search ends when it has visited all states within the bounds (ALL), has reached the requested
 * depth (DEPTH), has found a violation (VIOLATION), has run out of memory, or has reached a state
 * with too many entries, terms or configurations for struct state (TOO_LARGE). */
enum explore_end {
    EXPLORED_ALL,
    EXPLORED_DEPTH,
    EXPLORED_VIOLATION,
    EXPLORED_OUT_OF_MEMORY,
    EXPLORED_TOO_LARGE,
    EXPLORED_INTERRUPTED /* see base/process/interrupt.h */
};
struct explore_result {
    enum explore_end end;
    /* depth up to which all event sequences were tried; for EXPLORED_VIOLATION, the number of
     * events that lead to the violation */
    uint32_t depth;
    /* number of distinct states found, and number of events executed */
    uint64_t states, events;
    uint64_t executed[ACTION_KINDS];
    uint64_t lost; /* number of messages lost because too many were in flight */
    /* number of events that elected a leader, and number of events that advanced a commit index */
    uint64_t elections, commits;
    uint64_t bytes, elapsed_ns;
    struct violation finding; /* set for EXPLORED_VIOLATION */
    struct action actions[EXPLORE_DEPTH_MAX];
};
/* Run a search. Return ERR_INPUT if the options are invalid, and ERR_SYSTEM if out of memory. Only
 * one thread may call this at a time. */
err_t explore(const struct explore_options *options, struct explore_result *result);

/* Call execute_action(), and then remove the messages that action.loss selects. A failed CHECK in
 * the core counts as a violation. */
enum executed explore_execute(struct executor *exec, const struct state *before,
                              struct action action, struct state *after);

#endif
