/* sim/plan_generator.h - private declarations of the generator behind sim/random_plan.h. */
#ifndef SIM_PLAN_GENERATOR_H
#define SIM_PLAN_GENERATOR_H

#include "base/configuration.h"
#include "base/features.h"
#include "base/rng.h"
#include "node/external/node_traits.h"

#include <stdio.h>

/* All actions, and their relative frequency in the plans that use them. */
#define ACTION_LIST(X)                                                                             \
    X(KILL, 6)                                                                                     \
    X(KILL_AT, 6)                                                                                  \
    X(POWER_CUT, 1)                                                                                \
    X(PAUSE, 5)                                                                                    \
    X(PARTITION, 6)                                                                                \
    X(ISOLATE, 5)                                                                                  \
    X(CUT, 6)                                                                                      \
    X(LINKS, 4)                                                                                    \
    X(LATE_REPLIES, 4)                                                                             \
    X(TIMEOUT, 5)                                                                                  \
    X(SLOW_DISK, 3)                                                                                \
    X(FAIL_DISK, 2)                                                                                \
    X(SKEW, 1)                                                                                     \
    X(RESTART, 8)                                                                                  \
    X(RESUME, 5)                                                                                   \
    X(REPAIR_DISKS, 3)                                                                             \
    X(HEAL, 5)
#define ACTION_ENUM(name, weight) ACTION_##name,
enum action { ACTION_LIST(ACTION_ENUM) ACTION_COUNT };

struct plan_generator {
    struct rng rng;
    FILE *file;
    struct node_traits traits; /* zero for Ringside's own Raft */
    uint32_t peers;
    struct features features;
    bool has_changes;              /* true if the plan changes the members */
    uint32_t weight[ACTION_COUNT]; /* frequency of each action, or 0 if the plan does not use it */
    uint64_t at_ms, end_ms, gap_ms, stable_ms;
    bool uses_ranks;
    uint32_t log_limit; /* in bytes, or 0 for the default */
    uint32_t load_rate; /* operations per second */
    /* the default link faults; an action can override them on some links */
    uint32_t loss, dup, reorder, corrupt; /* percent */
    uint32_t delay_ms;
};

static inline uint32_t random_between(struct plan_generator *plan, uint32_t low, uint32_t high)
{
    return (uint32_t)rng_range(&plan->rng, low, high);
}

/* Return a random element of an array. Use at most one PICK(), random_between() or chance() per
 * argument list: the order of evaluation depends on the compiler, which would break (RP1). */
#define PICK(plan, array) ((array)[random_between(plan, 0, COUNT(array) - 1)])

static inline bool chance(struct plan_generator *plan, uint32_t percent)
{
    return random_between(plan, 1, 100) <= percent;
}

/* Leases allow no `timeout`, and only a small `skew`. */
static inline bool has_leases(const struct plan_generator *plan)
{
    return plan->features.reads == READS_LEASE;
}

/* ---- sim/random_plan.c: faults at random times ---- */
/* Choose the size, the duration, the network and the weights. */
void generator_choose_settings(struct plan_generator *plan);
/* Move on to the time of the next action. Return false if that is after the safety phase. */
bool generator_advance(struct plan_generator *plan);
void generator_print_action(struct plan_generator *plan);
void generator_print_load(struct plan_generator *plan);
void generator_print_network(struct plan_generator *plan);
void generator_print_snapshot_races(struct plan_generator plan, uint64_t seed);

/* ---- sim/random_episode.c: faults right after events ---- */
/* Return at least one peer. Each one is included with about this chance. */
peer_set generator_choose_peers(struct plan_generator *plan, uint32_t percent);
/* Print a line that consists of `before`, the peers' numbers and `after`. */
void generator_print_peers(struct plan_generator *plan, const char *before, peer_set peers,
                           const char *after);
/* Ask `receiver` for a change or a transfer, which it may refuse. */
void generator_print_request(struct plan_generator *plan, const char *receiver);
/* Print a chain of events and faults. `swarm` has random bits that select the kinds of faults. */
void generator_print_episode(struct plan_generator *plan, uint64_t swarm);

/* ---- sim/random_thesis_plan.c ---- */
void generator_print_thesis_plan(struct plan_generator *plan, uint64_t seed);

#endif
