/* host/report/reported_state.h - Ringside's copy of the state that a user's node has reported.
 * Owns   that copy, and the texts of new entries until the observer has seen them.
 * Leaves reports and their events to host/report/reporter.h, and checking to the observer. */
#ifndef HOST_REPORT_REPORTED_STATE_H
#define HOST_REPORT_REPORTED_STATE_H

#include "base/events/step_event.h"
#include "host/report/reported_texts.h"
#include "host/report/reporter.h"
#include "node/peer_status.h"

struct reported_state;
struct reported_state_observer {
    void (*on_event)(void *context, const struct trace_event *event);
    /* called after the events of a report; can be NULL */
    void (*on_report)(void *context, const struct reported_state *reported,
                      const struct report_effect *effect);
    void *context;
    /* receives the events of base/events/step_event.h; can be NULL */
    void (*on_step_event)(void *context, const struct trace_event *event);
};
struct step_sink reported_state_sink(const struct reported_state_observer *observer, uint32_t peer);
struct reported_state_config {
    uint32_t self, slots, voters;
    struct reported_state_observer observer;
    uint64_t incarnation; /* number of starts, including this one, or 0 if it is unknown */
    bool is_polled;       /* see struct reporter_config */
};
struct reported_state {
    struct reporter reporter;
    struct reported_texts texts;
    struct reported_state_observer observer;
    bool has_stored, has_committed; /* what the last report says that the node has done */
    uint64_t literal_commit; /* for the last steps; the reporter raises its own to the snapshot */
};

/* Start with an empty state. `hashes` must outlive the state. */
void reported_state_open(struct reported_state *reported,
                         const struct reported_state_config *config, struct log_hashes *hashes);
void reported_state_close(struct reported_state *reported);
/* Apply a report. `cause` is the sender of the last message this node read, or 0. */
void reported_state_apply_report(struct reported_state *reported, const struct state_report *report,
                                 uint32_t cause);
/* Call this after the node's first turn, even if the node has not sent a report. */
void reported_state_start(struct reported_state *reported);
/* Return the reported state. It is empty until the first report is complete. */
struct peer_status reported_state_status(const struct reported_state *reported);

#endif
