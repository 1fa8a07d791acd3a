/* fault/interpreter/interpreter_change.c - runs a membership change or a transfer of the
 * leadership: sends it to the leader, waits for the outcome, and judges that. */
#include "fault/interpreter/interpreter_internal.h"

#include "fault/change_order.h"

static bool may_wait_for_leader(const struct interpreter *run)
{
    return run->now_ns - run->step_start_ns < interpreter_patience_ns(run, CHANGE_LEADER_WAIT_NS);
}

/* Send a change to its peer. Return true if the step is done, because there is no such peer. */
static bool submit_change(struct interpreter *run, const struct step *step)
{
    interpreter_observe(run, &run->before_change);
    err_t err = run->backend->submit(run->backend->state, step->command, &run->pending);
    if (err == ERR_OK) interpreter_update_conditions(run, step->command);

    bool may_wait = may_wait_for_leader(run);
    if (err == ERR_OK || (err == ERR_FULL && may_wait)) {
        interpreter_poll_again_soon(run);
        return false;
    }

    char text[MESSAGE_SIZE];
    snprintf(text, sizeof(text), "%s", err_context());

    if (step->no_answer && (err == ERR_FULL || err == ERR_DOWN)) interpreter_pass_step(run, step);
    else if (err == ERR_FULL) interpreter_fail_command(run, step, true, text);
    else interpreter_fail_step(run, step, text);
    return true;
}

static void check_outcome(struct interpreter *run, const struct step *step,
                          enum change_outcome outcome)
{
    char text[MESSAGE_SIZE];
    change_order_describe(&(struct out){ text, sizeof(text), 0 }, outcome);

    /* as for a write, a deposed leader's reply does not say whether the command takes effect */
    bool is_expected =
        step->no_answer ? change_is_unknown(outcome) : (step->outcomes >> outcome) & 1;
    if (!step->no_answer && step->outcomes == 0 && outcome == CHANGE_DONE) {
        interpreter_trace_step(run, step, text);
        interpreter_comment_step(run, step, text);
    } else if (is_expected) {
        interpreter_pass_step(run, step);
    } else if (change_order_has_stalled(outcome)) {
        interpreter_fail_command(run, step, outcome == CHANGE_PENDING, text);
    } else {
        interpreter_fail_step(run, step, text);
    }
}

static bool is_faultless(const struct interpreter *run)
{
    uint64_t since_ns = conditions_healthy_since_ns(&run->conditions, HEALTH_FAULTLESS);
    if (since_ns == TIME_NEVER) return false;

    return !run->result.tolerance.is_disturbed ||
           interpreter_history_now(run) >= since_ns + interpreter_patience_ns(run, SETTLING_NS);
}

/* A node may report the effect some time after its reply. Return true when the step is done. */
static bool await_effect(struct interpreter *run, const struct step *step)
{
    struct expect_view view;
    interpreter_observe(run, &view);

    if (!request_watch_is_open(&run->requests, step)) {
        check_outcome(run, step, CHANGE_DONE);
    } else if (interpreter_has_reached(run, run->report_due_ns)) {
        interpreter_fail_step(run, step,
                              step->command->verb == VERB_TRANSFER
                                  ? "the answer was `change_ok`, but the target has not taken over"
                                  : "the answer was `change_ok`, but no node reports such voters");
    } else {
        interpreter_poll_again_soon(run);
        return false;
    }
    return true;
}

bool interpreter_run_change(struct interpreter *run, const struct step *step)
{
    if (run->report_due_ns != 0) return await_effect(run, step);

    struct answer answer = { .outcome = CHANGE_PENDING };
    bool is_over =
        step->for_ns > 0 && interpreter_has_reached(run, run->step_start_ns + step->for_ns);
    bool is_answered = run->pending != NULL && interpreter_get_answer(run, &answer);
    if (is_answered &&
        change_order_is_retried(step->command, answer.outcome, may_wait_for_leader(run))) {
        run->pending = NULL;
        interpreter_wake_at(run, run->now_ns + OBSERVE_INTERVAL_NS);
        return false;
    }

    if (!is_answered && !is_over) return run->pending == NULL && submit_change(run, step);
    run->result.tolerance.is_disturbed |= answer.outcome != CHANGE_DONE;

    bool is_done = answer.outcome == CHANGE_DONE;
    struct sent_command sent = { step,
                                 &run->before_change,
                                 is_done ? answer.peers : 0,
                                 .now_ns = run->backend->cluster_now(run->backend->state),
                                 .idle_ns = TIME_NEVER,
                                 .is_claimed = true,
                                 .is_faultless = is_faultless(run) };
    request_watch_add(&run->requests, &sent);
    if (!is_done) {
        check_outcome(run, step, answer.outcome);
        return true;
    }

    run->report_due_ns = run->now_ns + interpreter_patience_ns(run, WAIT_WITHIN_NS);
    return await_effect(run, step);
}
