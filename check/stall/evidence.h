/* check/stall/evidence.h - what a diagnosis needs to know about the past of a cluster.
 * Owns   a summary of the events so far. Its size depends only on the number of peers.
 * Leaves messages to check/stall/stall.h, and conclusions to check/stall/diagnosis.h. */
#ifndef CHECK_STALL_EVIDENCE_H
#define CHECK_STALL_EVIDENCE_H

#include "check/stall/finding.h"
#include "check/stall/stall.h"

struct repetition {
    uint32_t count;
    uint64_t last_ns;
};
struct refusal { /* of votes or pre-votes, for the same reason, since the last change */
    enum finding_kind reason;
    struct repetition times;
};
struct peer_evidence {
    uint64_t campaign_ns;          /* when it last asked for votes or pre-votes */
    uint64_t candidate_term;       /* the last term that it began because its own timer expired */
    bool is_prompted;              /* a command or a leader has told it to start an election */
    struct repetition depositions; /* leaders that stepped down because of such a term */
    struct repetition snapshots;   /* transfers to it that have begun since the last one ended */
    uint32_t snapshot_percent;     /* of the snapshot that it is receiving */
};
struct evidence {
    uint32_t slots;
    struct exchanges *exchanges;
    uint64_t fault_ns;                  /* when a fault last began or ended */
    uint64_t leadership_ns;             /* when a leader last won or stepped down */
    uint64_t configured_ns;             /* when a peer last changed its configuration */
    struct configuration configuration; /* the newest one; empty if there was no change */
    struct peer_evidence peer[PEER_MAX + 1];
    struct refusal refusals[]; /* see evidence_refusal() */
};

/* Return an empty summary for peers 1..slots. */
struct evidence *evidence_new(uint32_t slots);
void evidence_free(struct evidence *evidence);
/* Add an event, which may contain any bytes. Messages go to exchanges_add() instead. */
void evidence_add(struct evidence *evidence, const struct trace_event *event);
struct refusal evidence_refusal(const struct evidence *evidence, uint32_t voter,
                                uint32_t candidate);

#endif
