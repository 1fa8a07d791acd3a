/* check/stall/diagnosis_state.h - the question that a caller asks about a cluster, and the answer.
 * Leaves finding the answer, and its wording, to check/stall/diagnosis.h. */
#ifndef CHECK_STALL_DIAGNOSIS_STATE_H
#define CHECK_STALL_DIAGNOSIS_STATE_H

#include "check/stall/cluster_facts.h"

#define WAIT_PRECISION_NS (100 * NS_PER_MS) /* a client's wait is rounded down to this */

/* What the caller has waited for, besides a leader that can commit. */
struct question {
    peer_set peers;          /* these peers must keep up with the leader */
    bool needs_all;          /* so must all running members */
    bool promotes;           /* learners are to become voters: `peers`, or else any */
    bool knows_outcome;      /* it has asked for a change, and reports the outcome itself */
    bool skips_unreachable;  /* `needs_all` excludes those that the leader cannot reach */
    bool keeps_leader;       /* it has expected that the leader stays the same */
    bool needs_no_commit;    /* it has asked only about roles and terms */
    bool is_read;            /* the operation that it has waited for is a get */
    bool needs_load;         /* it has waited for entries that a load should bring */
    uint64_t since_ns;       /* the cluster time at which that period or the command began */
    uint32_t leader;         /* the peer that should lead, or 0 */
    uint32_t lone_receiver;  /* the silent peer that got a write which was sent only once, or 0 */
    bool lists_peers_itself; /* it shows the state of each peer, so the details need not */
    bool has_failed; /* it has really waited in vain, and does not only ask what would happen */
    struct time_limit wait; /* how long it has waited */
};

/* The member of a diagnosis that its sentence is made from. */
enum cause_source { SOURCE_NONE, SOURCE_FINDINGS, SOURCE_ERROR };

enum { FINDINGS_MAX = 16 };
#define CAUSE_FINDINGS_MAX 4u
struct diagnosis {
    struct cluster_facts facts;
    struct question question;

    uint32_t leader;                    /* the newest one that no quorum has left behind, or 0 */
    struct configuration configuration; /* the leader's, or else the newest one */
    peer_set working;                   /* the peers that run and can write */
    peer_set connected;                 /* those that may lead and have links to a working quorum */
    peer_set electable;                 /* those that would also get its votes in time */
    bool can_commit;                    /* there is a leader, and a quorum can answer it */
    uint32_t focus; /* that leader, or else the peer that comes closest to a majority, or 0 */

    bool has_obstacle;    /* the faults or the peers' state prove that there can be no progress */
    bool has_cause;       /* false if the cause is unknown, or if nothing is wrong */
    bool is_unexplained;  /* there is no cause, although the cluster does not seem to work */
    bool blames_handicap; /* the cause is a fault that makes progress only unlikely */
    bool has_stuck_node;  /* the caller will say how a node is stuck */
    bool has_hint;        /* the caller knows that a warning will name a mistake of the node */
    enum cause_source source;

    /* The first `cause_count` findings make the sentence, and the others are details. With
     * `has_effect`, the very first one is what follows from the rest of the sentence. */
    uint32_t count, cause_count;
    bool has_effect;
    struct finding findings[FINDINGS_MAX];
    uint32_t stuck; /* the peer that has not taken its step although it could, or 0 */
};

/* Add a finding, or add its peers to an equal one. FINDING_NONE is ignored. */
void diagnosis_add(struct diagnosis *diagnosis, struct finding finding);
/* Add what follows from the findings that come next, such as FINDING_NO_QUORUM. */
void diagnosis_add_effect(struct diagnosis *diagnosis, struct finding effect);

#endif
