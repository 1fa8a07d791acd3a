/* base/raft/buggify.h - the rare paths of an adapter that a run may take, or has taken.
 *
 * Faults from outside cannot make one call of a library fail, or change its options. Only its
 * adapter can. So, as in FoundationDB, the adapter marks such paths as named points, and each seed
 * enables some of them (docs/testing-a-library.md). Ringside cannot know the names in advance. It
 * gives all nodes of a run one number to choose by, and the nodes say which points have fired.
 *
 * A point that fires now and then is a fault. Like other faults, it must not be blamed on the
 * library, so Ringside tells the nodes to keep it silent while the plan requires progress.
 *
 * Owns   sets of points, and the syntax of --buggify.
 * Leaves the messages to host/node/protocol.h.
 *
 * An adapter has two functions, because an option or a workaround must hold for a whole run.
 * Each firing makes the next less likely, so that a run gets past it. Points stay silent while
 * the plan requires progress, because excusing a failed step instead would hide real stalls. */
#ifndef BASE_RAFT_BUGGIFY_H
#define BASE_RAFT_BUGGIFY_H

#include "base/base.h"
#include "base/text.h"

enum { BUGGIFY_POINTS_MAX = 32, BUGGIFY_NAME_MAX = 40 };

/* Names in the order in which they were added. A zeroed set is empty. */
struct buggify_points {
    size_t count;
    bool has_more; /* a name did not fit */
    char names[BUGGIFY_POINTS_MAX][BUGGIFY_NAME_MAX + 1];
};

/* What the user has decided. If it is zeroed, the seed decides everything. */
struct buggify_choice {
    struct buggify_points enabled, disabled;
    bool disables_others;
};

/* The points of one simulated run. */
struct buggify_run {
    const struct buggify_choice *choice; /* NULL disables all points */
    uint32_t seed;                       /* the same for all nodes and starts */
    bool is_calm; /* the plan requires progress, so no point may inject a fault now */
    struct buggify_points fired;
};

#define BUGGIFY_NAME_RULE "at most 40 letters, digits, _ and inner -"
bool buggify_is_name(const char *name);

bool buggify_points_contain(const struct buggify_points *points, const char *name);
/* Add a copy of a valid name, unless the set contains it. */
void buggify_points_add(struct buggify_points *points, const char *name);
/* Append the names, separated by commas. */
void buggify_points_print(struct out *out, const struct buggify_points *points);

/* Add one argument of --buggify: NAME, -NAME or `none`. Return ERR_INPUT if it is invalid, or
 * contradicts an earlier one. */
err_t buggify_choice_parse(const char *text, struct buggify_choice *choice);
/* Append the options that make the same choice, each after a space. */
void buggify_choice_print(struct out *out, const struct buggify_choice *choice);

static inline bool buggify_choice_is_made(const struct buggify_choice *choice)
{
    return choice->disables_others || choice->disabled.count > 0;
}

#endif
