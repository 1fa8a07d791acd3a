/* check/ignore_list.h - the rules and failures that the user has named with --ignore.
 * Owns   how often each has occurred, and the decision whether a run continues after it.
 * Always (IG1) after an ignored rule is broken, the run continues only if all logs still agree.
 *              Otherwise, the other rules would only report the consequences
 *        (IG2) a run ends at a failure whose ID is ignored, so that the consequences of a known bug
 *              are never reported as new failures.
 *
 * --ignore acts while the run is going, and not on its verdict. Otherwise, a run could not
 * continue past a rule, and an ignored failure would hide a wrong answer in the same run. */
#ifndef CHECK_IGNORE_LIST_H
#define CHECK_IGNORE_LIST_H

#include "check/failure_id.h"

enum { IGNORED_MAX = 32 };

struct ignored {
    struct failure_id name; /* the name of a kind, or a whole ID */
    uint64_t runs;          /* number of runs in which it has occurred */
    uint64_t ended_early;   /* number of those runs that it has cut short */
};
/* Each run counts in its own copy. */
struct ignore_list {
    size_t count;
    struct ignored items[IGNORED_MAX];
    struct failure_id first_passed; /* the first failure that the run has continued past, or "" */
};

/* Return the item with this name, after adding it if it is new. Return NULL if the list is full. */
struct ignored *ignore_list_add(struct ignore_list *list, const char *name);

/* What becomes of the run if a failure is ignored. */
enum ignored_sequel { RUN_CONTINUES, RUN_ENDS_EARLY, RUN_WAS_OVER };

/* Return true if the failure with this ID is ignored, and count it. Few failures allow
 * RUN_CONTINUES (IG1) (IG2). Any other stops the run, which then asks again. `list` may be NULL. */
bool ignore_list_apply(struct ignore_list *list, const struct violation *violation,
                       struct failure_id id, enum ignored_sequel sequel);

/* Return the sums of all items, without a name. */
struct ignored ignore_list_total(const struct ignore_list *list);
bool ignore_list_has_same_names(const struct ignore_list *a, const struct ignore_list *b);
/* Add the items and the counts of `other`. `sum` is empty or has the same names. */
void ignore_list_merge(struct ignore_list *sum, const struct ignore_list *other);

#endif
