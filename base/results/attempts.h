/* base/results/attempts.h - counts what a run or a range of runs has tried, and how often it has
 * worked. A run in which no write ever succeeds breaks no safety rule, but it must not pass,
 * because it has tested nothing.
 * Owns   one count for each name, such as "writes", "cas", "kill" or "status()", and the rule that
 *        decides whether something has never worked.
 * Leaves counting to the code that sees the attempts, and the verdict to ctl/runner/summary.h.
 * Always (AT1) merging the counts of several runs gives the same result in any order. */
#ifndef BASE_RESULTS_ATTEMPTS_H
#define BASE_RESULTS_ATTEMPTS_H

#include "base/results/caveat_kind.h"
#include "base/text.h"

enum { ATTEMPT_KINDS_MAX = 48, ATTEMPT_NAME_SIZE = 20, ATTEMPT_ERROR_SIZE = 200 };

/* A run tries each of these at most once. */
#define ATTEMPT_EMPTY_PLAN "empty-plan"
#define ATTEMPT_FIRST_ELECTION "first-election"
#define ATTEMPT_RUN "runs" /* works if it gets far enough to test something */

struct attempts {
    char name[ATTEMPT_NAME_SIZE];
    bool is_required;  /* without a success, nothing was tested */
    bool is_request;   /* a transfer, a snapshot or a change, which a correct peer may give up */
    bool is_disturbed; /* by faults, in at least one run */
    uint64_t tried, worked;
    uint64_t tolerated;             /* failures that the plan expects, or that its end has caused */
    char error[ATTEMPT_ERROR_SIZE]; /* the last one of a run; "" if unknown, or after a success */
};
/* A zeroed struct is an empty list. Each name occurs once. */
struct attempt_list {
    size_t count;
    struct attempts items[ATTEMPT_KINDS_MAX];
};

/* Add to the count with this name. A full list drops new names. */
void attempt_list_add(struct attempt_list *list, const struct attempts *added);
void attempt_list_merge(struct attempt_list *sum, const struct attempt_list *other);
/* Return how often the attempts with this name have worked. */
uint64_t attempt_list_worked(const struct attempt_list *list, const char *name);
/* Return the first required item that was tried in vain, or NULL. ATTEMPT_RUN comes last, because
 * any other says more. */
const struct attempts *attempt_list_find_lack(const struct attempt_list *list);

bool attempts_are_runs(const struct attempts *attempts); /* ATTEMPT_RUN */
/* Return the caveat for attempts of which none has worked. */
enum caveat_kind attempts_caveat(const struct attempts *attempts);
/* Return true if nothing has worked, and some failure is not tolerated. */
bool attempts_are_in_vain(const struct attempts *attempts);
/* Append "writes never worked (tried 16 times); the last error was ...". */
void attempts_describe(struct out *out, const struct attempts *attempts);

#endif
