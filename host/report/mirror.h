/* host/report/mirror.h - Ringside's copy of the state that a user's node has reported.
 * Owns   that copy, and the texts of new entries until the observer has seen them.
 * Leaves reports and their events to host/report/reporter.h, and checking to the observer. */
#ifndef HOST_REPORT_MIRROR_H
#define HOST_REPORT_MIRROR_H

#include "host/report/reported_texts.h"
#include "host/report/reporter.h"
#include "node/peer_status.h"

struct mirror;
struct mirror_observer {
    void (*on_event)(void *context, const struct trace_event *event);
    /* called after the events of a report; can be NULL */
    void (*on_report)(void *context, const struct mirror *mirror,
                      const struct report_effect *effect);
    void *context;
};
struct mirror_config {
    uint32_t self, slots, voters;
    struct mirror_observer observer;
    uint64_t incarnation; /* number of starts, including this one, or 0 if it is unknown */
    bool is_polled;       /* see struct reporter_config */
};
struct mirror {
    struct reporter reporter;
    struct reported_texts texts;
    struct mirror_observer observer;
    bool has_stored, has_committed; /* what the last report says that the node has done */
};

/* Start with an empty state. `hashes` must outlive the mirror. */
void mirror_open(struct mirror *mirror, const struct mirror_config *config,
                 struct log_hashes *hashes);
void mirror_close(struct mirror *mirror);
/* Apply a report. `cause` is the sender of the last message this node read, or 0. */
void mirror_apply_report(struct mirror *mirror, const struct state_report *report, uint32_t cause);
/* Call this after the node's first turn, even if the node has not sent a report. */
void mirror_start(struct mirror *mirror);
/* Return the reported state. It is empty until the first report is complete. */
struct peer_status mirror_status(const struct mirror *mirror);

#endif
