/* fault/watch/fault_log.h - remembers the faults that a plan has injected, to explain a write that
 * a later read has missed.
 * Owns   the decision whether that write was lost, or the read was merely stale (docs/verdicts.md).
 *        This changes only the name of the failure, because the history is not linearizable in
 *        either case. It also knows if a minority has acknowledged the write.
 * Leaves finding the write to check/history/missing_write.h. All times are on the history's
 *        clock. */
#ifndef FAULT_WATCH_FAULT_LOG_H
#define FAULT_WATCH_FAULT_LOG_H

#include "base/results/violation.h"
#include "check/coverage.h"
#include "fault/expect/expect.h"

struct logged_fault {
    const struct step *step;
    uint64_t time_ns;
    peer_set peers; /* that it has affected, or 0 for links */
};
/* A command has changed which peers cannot reach a majority, at some time between the two. */
struct minority_change {
    uint64_t before_ns, after_ns;
    peer_set peers; /* from then on */
};
/* A zeroed struct is an empty log. */
struct fault_log {
    struct logged_fault *faults;
    size_t count, capacity;
    struct minority_change *minorities;
    size_t minority_count;
    bool has_changed_members; /* so the majorities can change between two commands */
};

/* Add an executed step, if it is a fault that had an effect. The step must outlive the log. */
void fault_log_add(struct fault_log *log, const struct step *step,
                   const struct command_effect *effect, uint64_t time_ns);
/* Note which peers cannot reach a majority after a command that has had an effect. */
void fault_log_add_minority(struct fault_log *log, const struct command *command,
                            const struct expect_view *view, uint64_t before_ns, uint64_t after_ns);
void fault_log_free(struct fault_log *log);

/* Return true if a peer that lags behind is no good explanation for the missing write. All peers
 * have been running and connected since `whole_ns`, which is TIME_NEVER if they are not. */
bool fault_log_shows_loss(const struct fault_log *log, const struct missing_write *write,
                          struct coverage coverage, uint64_t whole_ns);
/* Return true if the peer that has acknowledged the write could not reach a majority, not even
 * through other peers, at any time between the call and the acknowledgment. */
bool fault_log_shows_minority(const struct fault_log *log, const struct missing_write *write);
/* Append the faults between the write and the answer that missed it. If there are many,
 * prefer crashes and count the rest. */
void fault_log_describe(struct out *out, const struct fault_log *log,
                        const struct missing_write *write);

#endif
