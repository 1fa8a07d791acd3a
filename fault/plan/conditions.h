/* fault/plan/conditions.h - when a plan expects that the cluster cannot serve its clients.
 * Owns   these stalls, and the rule that says whether an operation may fail (docs/verdicts.md). A
 *        fault alone excuses nothing. But if a step expects a stall during harsh faults, the stall
 *        lasts from the first of them until the next repair. All times are on the history's clock.
 * Leaves counting to fault/plan/run_result.h. */
#ifndef FAULT_PLAN_CONDITIONS_H
#define FAULT_PLAN_CONDITIONS_H

#include "check/history/history.h"
#include "fault/plan/expect.h"

struct expected_stall {
    uint64_t start_ns, stop_ns; /* TIME_NEVER while it lasts */
};
/* A zeroed struct describes a run that has been calm so far. */
struct conditions {
    struct expected_stall *stalls;
    size_t count;
    bool has_hidden_fault; /* one that a view does not show, such as a slow disk */
    bool is_harsh;         /* the faults can stall a correct program */
    uint64_t harsh_since_ns;
    uint64_t leader_ns; /* the last time at which the plan was waiting for a leader */
    uint64_t end_ns;
    uint32_t election_ms;
};

/* Note a command that has had an effect. */
void conditions_add_command(struct conditions *conditions, const struct command *command,
                            const struct expect_view *view, uint64_t now_ns);
/* Note that a step expects a stall now. */
void conditions_begin_stall(struct conditions *conditions, uint64_t now_ns);
/* End the expected stall, if there is one. */
void conditions_end_stall(struct conditions *conditions, uint64_t now_ns);
/* Call this at the end of the run. */
void conditions_finish(struct conditions *conditions, const struct expect_view *view,
                       uint64_t now_ns);
void conditions_free(struct conditions *conditions);

/* Return true if an operation that has not succeeded was waiting during an expected stall. */
bool conditions_expect_failure(const struct conditions *conditions,
                               const struct operation *operation);
/* Return true if the run has ended too soon for the operation. */
bool conditions_cut_off(const struct conditions *conditions, const struct operation *operation);

#endif
