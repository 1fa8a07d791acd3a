/* check/failure_id.h - short, stable names that distinguish failures, such as
 * commit-quorum/commits-old-term, crash/3fa2b1 or unmet-expectation/leader.
 * Owns   the format KIND[/VARIANT], and the variants of violations.
 * Leaves the variants of a plan's steps to fault/result/run_result.h.
 * Always (FI1) an ID does not depend on peers, terms, indexes, times or line numbers. */
#ifndef CHECK_FAILURE_ID_H
#define CHECK_FAILURE_ID_H

#include "base/results/violation.h"

enum { SIGNATURE_DIGITS = 6 };

struct failure_id {
    char text[64];
};

/* Join the kind's name and the words of `variant`, which may be empty. */
struct failure_id failure_id_make(enum failure_kind kind, const char *variant);
/* The variant is the violation's signature if it has one, and otherwise its reason. */
struct failure_id failure_id_of(const struct violation *violation);
bool failure_id_equals(struct failure_id id, const char *text);

#endif
