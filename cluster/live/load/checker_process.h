/* cluster/live/load/checker_process.h - uses a child process to check whether a history is
 * linearizable.
 * Owns   the child process.
 * Leaves the verdict and its description to check/history/verdict.h.
 *
 * The check runs in its own process because it can take a minute, during which the supervisor must
 * keep reading traces. Otherwise, peers would overwrite unread events, and the safety verdict would
 * be incomplete. */
#ifndef CLUSTER_LIVE_LOAD_CHECKER_PROCESS_H
#define CLUSTER_LIVE_LOAD_CHECKER_PROCESS_H

#include "base/results/violation.h"
#include "check/history/linearizable.h"
#include <sys/types.h>

/* What a check has found if its verdict is LINEARIZABLE_NO. */
struct wrong_answer {
    struct violation violation; /* see verdict_write() */
    /* For a live history: the calls and answers of the load that the violation names, because no
     * trace has them. Their times are those of the history. */
    struct trace_event events[2 * COUNT((struct violation){ 0 }.operations)];
    uint32_t event_count;
};
struct checker_process {
    pid_t pid; /* 0 if no check is running */
    int report_fd;
    bool has_old_values; /* the caller sets this if the keys may have values from an earlier run */
    struct wrong_answer wrong; /* of the last check */
};

/* Start checking `history`. The caller may modify the history while the check runs. */
err_t checker_process_start(struct checker_process *checker, struct history *history,
                            const struct linearizable_limits *limits);
/* Get the verdict and its description, which the caller must free. Return ERR_EMPTY if the check is
 * still running, or ERR_SYSTEM if the process has crashed or was killed before reaching a
 * verdict. */
err_t checker_process_poll(struct checker_process *checker, enum linearizable_verdict *verdict,
                           char **report);
/* Stop the check if it is running, and free everything. */
void checker_process_stop(struct checker_process *checker);

#endif
