/* fault/interpreter/interpreter.h - runs one plan on a backend, which is a real or a simulated
 * cluster.
 *
 * The obvious interpreter would sleep in `wait 2s`, and block until a `put` is answered. But its
 * caller has other work in the meantime: the supervisor must keep reading the peers' traces, and in
 * the simulator, no time passes unless the caller advances it. So the interpreter is a state
 * machine that the caller polls. A poll runs steps until one has to wait, and notes when to poll
 * again. For example, `expect leader within 2s` looks for a leader, and asks for another poll in 10
 * ms if there is none yet.
 *
 * Owns   the current position in the plan, commands that repeat in the background, and the result
 *        of each step.
 * Leaves the clock, commands, operations and the history check to the backend
 *        (fault/interpreter/backend.h), expectations to fault/expect/expect.h, and most of the
 *        summary to the caller.
 * Always -     the plan ends at the first failure, but the history is still checked
 *        (IN2) after a violation, only the history is still checked; the peers keep their state
 *        -     the same plan on the same backend causes the same calls, because the interpreter
 *              uses only the backend's clock
 *        (IN4) a run in which no election has happened counts as untested, unless the plan has a
 *              result that needs no leader, such as the answer to `electable`
 *        (IN5) the run ends one poll after the last step, so that the events of that step are
 *              checked
 *        -     a cluster that could work fails if it serves nothing, or no write, for 30 s. If the
 *              plan ends sooner while clients are waiting, the run goes on until that is decided
 *        -     if a crash may have lost a write, and the logs would not show that, the run ends
 *              with the closing check (fault/interpreter/interpreter_closing.c).
 *
 * A run fails if a command cannot be executed, for example `kill 3` if peer 3 is dead. It goes on
 * if a selector matches no peer, for example `kill leader` without a leader, and its result lists
 * the lines that never had an effect. Commands that `every` repeats in the background are counted,
 * and their errors do not fail the run. `expect linearizable` stops the load first. */
#ifndef FAULT_INTERPRETER_INTERPRETER_H
#define FAULT_INTERPRETER_INTERPRETER_H

#include "base/tap_output.h"
#include "fault/interpreter/backend.h"
#include "fault/plan/plan.h"
#include "fault/result/run_result.h"

struct interpreter;

/* Write test points and comments to `tap`, unless it is NULL. The backend, the plan and `tap` must
 * outlive the interpreter. */
struct interpreter *interpreter_open(const struct backend *backend, const struct plan *plan,
                                     struct tap *tap);
/* Run the plan as far as possible without blocking. Call this repeatedly, no later than the time
 * that interpreter_wake_ns() returns, until the result is no longer PLAN_RUNNING. A poll is cheap
 * while a step is just waiting for a deadline. */
enum interpreter_end interpreter_poll(struct interpreter *run);
/* Return the time on the plan's clock at which interpreter_poll next has work to do. */
uint64_t interpreter_wake_ns(const struct interpreter *run);
/* Measure how long the cluster has no leader, with a precision of 10 ms. The summary contains the
 * result. Call this between polls. Return when to call it next, on the plan's clock. */
uint64_t interpreter_watch_leader(struct interpreter *run);
/* Skip the remaining steps. The next polls check the history so far, and end the run. */
void interpreter_skip_steps(struct interpreter *run);
/* End a plan that has failed or has no steps left, but whose cluster goes on. This makes no last
 * check, and holds no line against the plan that may still have its effect. */
void interpreter_leave_running(struct interpreter *run);
/* Return true if the plan is waiting for the cluster or for a check, and not only for a time. */
bool interpreter_awaits_result(const struct interpreter *run);
/* Write what the plan is doing, such as "line 12: wait leader". */
void interpreter_name_activity(const struct interpreter *run, char *text, size_t size);
/* Return the current round, from 1, of a `repeat` around the current step. The outermost one has
 * the depth 1. Return 0 if the step is not nested so deeply. */
uint64_t interpreter_round(const struct interpreter *run, uint32_t depth);
/* Return the peers that the `name` lines so far have chosen. */
struct named_peers interpreter_named_peers(const struct interpreter *run);
/* Return the current step, or NULL after the last one. */
const struct step *interpreter_current_step(const struct interpreter *run);
const struct run_result *interpreter_result(const struct interpreter *run);
const struct conditions *interpreter_conditions(const struct interpreter *run);
void interpreter_close(struct interpreter *run);

#endif
