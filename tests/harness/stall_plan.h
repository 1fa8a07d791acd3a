/* tests/harness/stall_plan.h - generates short plans that may stall. A plan consists of ingredients
 * (faults and settings) that can be left out one by one, and of a goal. */
#ifndef TESTS_HARNESS_STALL_PLAN_H
#define TESTS_HARNESS_STALL_PLAN_H

#include "base/raft/configuration.h"
#include "base/text.h"

enum ingredient_effect {
    KILLS = 1 << 0,
    PAUSES = 1 << 1,
    FAILS_DISK = 1 << 2,
    SLOWS_DISK = 1 << 3,
    SKEWS = 1 << 4,
    CUTS = 1 << 5,
    LOSES = 1 << 6,
    NARROWS = 1 << 7,
    DELAYS = 1 << 8,
    SHUFFLES = 1 << 9,
    HINDERS_CLIENTS = 1 << 10,
    TAKES_SNAPSHOT = 1 << 11,
    SETS_TIMERS = 1 << 12,
    SETS_FEATURE = 1 << 13,
    OMITS_EMPTY_ENTRY = 1 << 14,
    TRANSFERS = 1 << 15,
    FORCES_TIMEOUT = 1 << 16,
    CHANGES_MEMBERS = 1 << 17,
};

struct ingredient {
    unsigned effects; /* bits of enum ingredient_effect */
    peer_set peers;   /* those that it affects, or whose links it affects */
    bool is_setting;  /* it belongs in the first line */
    char text[160];
};

/* A preset, up to three severe ingredients, and up to two mild ones. */
enum { INGREDIENTS_MAX = 6 };
struct stall_plan {
    uint64_t seed;
    uint32_t peers;
    bool is_for_nodes;
    bool starts_with_leader;
    unsigned count;
    struct ingredient ingredients[INGREDIENTS_MAX];
    char goal[160];
};

/* A plan for nodes has only what examples/raft.py supports. */
struct stall_plan stall_plan_generate(uint64_t seed, bool is_for_nodes);
/* Append the plan with the ingredients whose bits are set in `chosen`. Variants 0 and 1 differ only
 * by chance. */
void stall_plan_print(struct out *out, const struct stall_plan *plan, unsigned chosen,
                      unsigned variant);

#endif
