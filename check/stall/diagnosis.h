/* check/stall/diagnosis.h - answers the question "why is there no progress?" for verdicts, failed
 * commands, `status` and the dashboard.
 * Owns   which findings matter for a question, and their order.
 * Leaves deciding that a cluster has stalled to the caller. A diagnosis never changes a verdict.
 * Always (DG1) a fault is named only if the question needs its peer, alone or for a quorum
 *        (DG2) a peer is blamed for its behavior only if no fault explains that behavior
 *        (DG3) all findings come from one set of facts, in which one peer at most is the leader. */
#ifndef CHECK_STALL_DIAGNOSIS_H
#define CHECK_STALL_DIAGNOSIS_H

#include "check/stall/cluster_facts.h"

/* What the caller has waited for, besides a leader that can commit. */
struct question {
    peer_set peers;         /* these peers must keep up with the leader */
    bool needs_all;         /* so must all running members */
    bool promotes;          /* learners are to become voters: `peers`, or else any */
    bool knows_outcome;     /* it has asked for a change, and reports the outcome itself */
    struct time_limit wait; /* how long it has waited */
};

enum { FINDINGS_MAX = 12 };
struct diagnosis {
    struct cluster_facts facts;
    struct question question;

    uint32_t leader;                    /* the newest one that no quorum has left behind, or 0 */
    struct configuration configuration; /* the leader's, or else the newest one */
    peer_set working;                   /* the peers that run and can write */
    peer_set connected;                 /* those that may lead and have links to a working quorum */
    peer_set electable;                 /* those that would also get its votes in time */
    bool can_commit;                    /* there is a leader, and a quorum can answer it */

    bool has_obstacle; /* the faults or the peers' state explain the stall */
    bool has_cause; /* they or the peers' behavior do; otherwise, the findings only slow it down */
    uint32_t count;
    struct finding findings[FINDINGS_MAX];
    struct stall stall; /* an exchange of messages that leads nowhere */
};

/* Fill in the other members from `facts` and `question`. They must be zero before. */
void diagnose(struct diagnosis *diagnosis);

/* A diagnosis in words. Each text starts in lower case, and has no newline and no final period. */
enum { DIAGNOSIS_LINE_SIZE = 256, DETAILS_MAX = 24 };
struct diagnosis_text {
    char cause[DIAGNOSIS_LINE_SIZE]; /* one sentence; without `has_cause`, it may say "unknown" */
    uint32_t detail_count;
    char details[DETAILS_MAX][DIAGNOSIS_LINE_SIZE]; /* the most important comes first */
};
void diagnosis_put_in_words(const struct diagnosis *diagnosis, struct diagnosis_text *text);

/* Append the findings and the last error. If there is no obstacle, also describe each peer.
 * `symptom` says what the caller has seen, and may be NULL. */
void diagnosis_describe(struct out *out, const struct diagnosis *diagnosis, const char *symptom);

#endif
