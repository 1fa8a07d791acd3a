/* cluster/live/load/live_check.h - checks the clients' answers while a cluster runs.
 *
 * A plan checks its whole history once, at its end. A cluster under the dashboard can run for days,
 * and a stale read must show at once. So this module keeps a window of the history. Up to ten times
 * a second, it forks a process that checks its own copy of the window with the usual checker. The
 * supervisor does not wait for that process. It forgets the operations that later rounds do not
 * need (check/history/history_tail.h), and goes on collecting new ones.
 *
 * Owns   the window, and the times of the rounds.
 * Leaves a round to cluster/live/load/checker_process.h, and the consequences of a wrong answer to
 *        cluster/live/control/live_verdict.h.
 * Always (LC1) a wrong answer is reported only if the whole history is not linearizable
 *        (LC2) the window has a limit. If it gets there, or a round cannot decide, the state says
 *              for the rest of the run that some reads were not checked. The other keys are still
 *              checked (cluster/live/load/abandoned_keys.h).
 *
 * Each round is a new process, which gets its copy for free and can be killed if it is slow. A
 * long-lived checker would need its own channel from each client. */
#ifndef CLUSTER_LIVE_LOAD_LIVE_CHECK_H
#define CLUSTER_LIVE_LOAD_LIVE_CHECK_H

#include "cluster/live/load/checker_process.h"
#include "cluster/live/load/load_generator.h"

struct live_check;
/* An operation of the supervisor's own client. Its strings belong to the caller. */
struct live_call {
    struct operation operation; /* with an unknown outcome, and `left_ns` 0 */
    struct live_call *prev, *next;
};

/* `has_old_values` is true if the keys may have values from an earlier run. `record` is for
 * the histories (check/history/history.h). */
struct live_check *live_check_open(bool has_old_values, const struct client_record *record);
void live_check_close(struct live_check *check);

/* Note a call before it is sent. `call` and its strings must stay valid until live_check_end(). */
void live_check_begin(struct live_check *check, struct live_call *call);
/* Replace the call with the finished `operation`, which is copied. */
void live_check_end(struct live_check *check, struct live_call *call,
                    const struct operation *operation);

/* Collect the operations of `load`, which may be NULL, and end or begin a round if one is due. Call
 * this before each load_trim_history(). It does not block. Return what a round has just found, or
 * NULL. The result is valid until the next call. */
const struct wrong_answer *live_check_poll(struct live_check *check, struct load *load);
/* Return true if the window is so full that a load should wait for the next round. */
bool live_check_has_backlog(const struct live_check *check);
/* Return true if no finished operation is waiting for its verdict. */
bool live_check_is_idle(const struct live_check *check);
enum read_check live_check_state(const struct live_check *check);

#endif
