/* check/stall/diagnosis.h - answers the question "why is there no progress?" for verdicts, failed
 * commands, `status` and the dashboard.
 * Owns   which findings matter for a question, and their order.
 * Leaves deciding that a cluster has stalled to the caller. A diagnosis never changes a verdict.
 * Always (DG1) a fault is named only if the question needs its peer, alone or for a quorum
 *        (DG2) a peer is blamed for its behavior only if no fault explains that behavior
 *        (DG3) all findings come from one set of facts, in which one peer at most is the leader. */
#ifndef CHECK_STALL_DIAGNOSIS_H
#define CHECK_STALL_DIAGNOSIS_H

#include "check/stall/diagnosis_state.h"

/* Fill in the other members from `facts` and `question`. They must be zero before. */
void diagnose(struct diagnosis *diagnosis);

/* A diagnosis in words. Each text starts in lower case, and has no newline and no final period. */
enum { DIAGNOSIS_LINE_SIZE = 256, DETAILS_MAX = 24 };
struct diagnosis_text {
    char cause[DIAGNOSIS_LINE_SIZE]; /* one sentence; without `has_cause`, it may say "unknown" */
    uint32_t stuck;                  /* as in struct diagnosis */
    uint32_t detail_count;
    char details[DETAILS_MAX][DIAGNOSIS_LINE_SIZE]; /* the most important comes first */
};
void diagnosis_put_in_words(const struct diagnosis *diagnosis, struct diagnosis_text *text);
/* Put a line before the other details. If there are too many, drop the last one. */
void diagnosis_prepend_detail(struct diagnosis_text *text, const char *line);
/* Keep the words and the stuck peer in a violation, so that verdicts and recordings quote them. */
struct violation;
void diagnosis_keep(const struct diagnosis_text *text, struct violation *violation);

/* Append the sentence and the details as one line. `symptom` says what the caller has seen, and may
 * be NULL. */
void diagnosis_describe(struct out *out, const struct diagnosis *diagnosis, const char *symptom);

#endif
