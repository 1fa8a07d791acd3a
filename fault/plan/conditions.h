/* fault/plan/conditions.h - when a plan's faults have let the cluster serve its clients.
 * Owns   the stretches of a run between its faults, and the rule that says whether they explain a
 *        failed operation (docs/verdicts.md). All times are on the history's clock.
 * Leaves counting to fault/plan/run_result.h. */
#ifndef FAULT_PLAN_CONDITIONS_H
#define FAULT_PLAN_CONDITIONS_H

#include "check/history/history.h"
#include "fault/plan/expect.h"

enum condition {                     /* from best to worst */
                 CONDITION_CALM,     /* a correct program serves each request */
                 CONDITION_DEGRADED, /* it serves a client that keeps trying */
                 CONDITION_HARSH,    /* it may be unlucky a few times */
                 CONDITION_BLOCKED,  /* there is no majority, or the plan expects a stall */
};
struct stretch {
    enum condition condition;
    uint64_t start_ns;
    uint64_t settled_ns; /* when the cluster has had time to recover from the latest command */
    bool follows_stall;  /* an expected stall goes on if there is still no leader at the end */
};
/* A zeroed struct describes a run that has been calm so far. */
struct conditions {
    struct stretch *stretches;
    size_t count, capacity;
    enum condition lasting; /* due to faults that a view does not show, such as a slow disk */
    uint64_t leader_ns;     /* the last time at which the plan was waiting for a leader */
    uint64_t end_ns;
    uint32_t election_ms;
};

/* Return true if the command can change the condition. */
bool conditions_depend_on(const struct command *command, uint32_t election_ms);
/* Note such a command, after it has been executed. */
void conditions_add_command(struct conditions *conditions, const struct command *command,
                            const struct expect_view *view, uint64_t now_ns);
/* Note that the plan expects a stall now. If harsh faults explain it, it is as old as they are. */
void conditions_begin_stall(struct conditions *conditions, uint64_t now_ns);
/* End an expected stall, if there is one, unless the actual condition is worse than `limit`. */
void conditions_end_stall(struct conditions *conditions, enum condition limit,
                          const struct expect_view *view, uint64_t now_ns);
/* Look for faults with a late effect. Call this before such a command, and at the end. */
void conditions_update(struct conditions *conditions, const struct expect_view *view,
                       uint64_t now_ns);
void conditions_free(struct conditions *conditions);

enum excuse {
    EXCUSE_NONE,
    EXCUSE_BAD_LUCK, /* faults may have hit the operation */
    EXCUSE_CUT_OFF,  /* the run has ended too soon */
    EXCUSE_BLOCKED,
    EXCUSE_COUNT
};
/* Explain an operation that has not succeeded. `is_retried` says that its client kept trying. */
enum excuse conditions_excuse(const struct conditions *conditions,
                              const struct operation *operation, bool is_retried);

#endif
