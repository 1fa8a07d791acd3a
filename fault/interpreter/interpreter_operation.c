/* fault/interpreter/interpreter_operation.c - runs a client operation of a plan, such as `put`:
 * submits it, waits for the answer, and judges that. */
#include "fault/interpreter/interpreter_internal.h"

#include "base/raft/time_scale.h"
#include "fault/change_order.h"

#include <string.h>

static const uint64_t ATTEMPT_INTERVAL_NS = 300 * NS_PER_MS; /* see may_try_again() */

err_t interpreter_submit(struct interpreter *run, const struct command *command,
                         struct pending_operation **pending)
{
    err_t err = run->backend->submit(run->backend->state, command, pending);
    if (err == ERR_OK) run->unchecked = true;
    return err;
}

bool interpreter_may_wait_for_client(const struct interpreter *run)
{
    return run->now_ns - run->step_start_ns < interpreter_patience_ns(run, WAIT_WITHIN_NS);
}

bool interpreter_get_answer(struct interpreter *run, struct answer *answer)
{
    if (run->backend->get_answer(run->backend->state, run->pending, answer)) return true;
    interpreter_poll_again_soon(run);
    return false;
}

/* Decide whether `expect no answer` is met. Rejecting an operation as invalid counts as an answer,
 * so the step fails. */
static void check_no_answer(struct interpreter *run, const struct step *step,
                            const struct answer *answer)
{
    char text[MESSAGE_SIZE] = "answered: ";
    size_t used = strlen(text);
    interpreter_answer_text(step->command, answer, text + used, sizeof(text) - used);
    if (answer->unanswered || answer->status == HISTORY_UNKNOWN) interpreter_pass_step(run, step);
    else interpreter_fail_step(run, step, text);
}

static bool has_ending(const struct answer *answer, enum answer_ending ending)
{
    switch (ending) {
    case ENDING_REFUSAL: return answer->is_refused;
    case ENDING_UNKNOWN: return answer->status == HISTORY_UNKNOWN;
    case ENDING_REPLACED: return answer->status == HISTORY_OK && answer->found;
    case ENDING_ABSENT:
    case ENDING_NOT_REPLACED: return answer->status == HISTORY_OK && !answer->found;
    case ENDING_USUAL:
    case ENDING_COUNT: break;
    }
    check_failed(__FILE__, __LINE__, "the step names its ending");
}

static void check_ending(struct interpreter *run, const struct step *step,
                         const struct answer *answer)
{
    char text[MESSAGE_SIZE] = "the result is ";
    size_t used = strlen(text);
    interpreter_answer_text(step->command, answer, text + used, sizeof(text) - used);

    if (has_ending(answer, step->ending)) interpreter_pass_step(run, step);
    else interpreter_fail_step(run, step, text);
}

/* Report an operation that has succeeded, or that needs no particular result. */
static void report_answer(struct interpreter *run, const struct step *step,
                          const struct answer *answer)
{
    char text[MESSAGE_SIZE];
    interpreter_answer_text(step->command, answer, text, sizeof(text));
    if (run->failed_attempts > 0) {
        out_add(&(struct out){ text, sizeof(text), strlen(text) },
                " in attempt %u; an earlier one may still take effect", run->failed_attempts + 1);
        interpreter_add_caveat(run, CAVEAT_REPEATED_OPERATION, step, text);
    }

    /* an earlier attempt of a cas may have replaced the value */
    bool may_have_replaced = answer->found || run->failed_attempts > 0;
    if (step->command->verb == VERB_CAS && !step->any_result)
        interpreter_record_lack(run, step,
                                may_have_replaced
                                    ? NULL
                                    : "the key had another value; if you intend that, "
                                      "add `expect not replaced`");
    if (run->tap != NULL && step->command->verb == VERB_GET)
        interpreter_keep_answer(&run->result, step, text);

    interpreter_trace_step(run, step, text);
    interpreter_comment_step(run, step, text);
}

static struct question question_of(const struct interpreter *run, const struct step *step,
                                   bool has_timed_out)
{
    uint64_t waited_ns = has_timed_out ? run->now_ns - run->step_start_ns : 0;
    struct question question = command_question(step->command, waited_ns);
    question.since_ns = run->cluster_start_ns + run->step_start_ns;
    return question;
}

void interpreter_fail_command(struct interpreter *run, const struct step *step, bool has_timed_out,
                              const char *symptom)
{
    interpreter_fail_stalled(run, step, question_of(run, step, has_timed_out), symptom);
}

static void fail_operation(struct interpreter *run, const struct step *step,
                           const struct answer *answer)
{
    char text[MESSAGE_SIZE];
    struct out out = { text, sizeof(text), 0 };
    interpreter_answer_text(step->command, answer, text, sizeof(text));

    /* a refusal by Ringside's Raft explains itself */
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    if (!answer->unanswered && program_has(view.coverage.program, SERVES_SESSIONS)) {
        interpreter_fail_step(run, step, text);
        return;
    }

    bool has_asked_wrong_peer =
        answer->status == HISTORY_FAIL && answer->unanswered && step->command->groups > 0;
    if (has_asked_wrong_peer) {
        interpreter_add_leader(run, text, sizeof(text));
    } else if (answer->unanswered) {
        expect_add_uncommitted(&view, &out);
        out_add(&out, "%s", answer->reason);
    }

    struct question question = question_of(run, step, answer->unanswered && !has_asked_wrong_peer);
    question.is_read = step->command->verb == VERB_GET;
    bool has_chosen_peer = step->command->groups > 0;
    if (!has_chosen_peer) question.lone_receiver = answer->lone_receiver;
    else if (answer->asked_peer != PEER_NONE) question.peers = peer_bit(answer->asked_peer);
    interpreter_fail_stalled(run, step, question, text);
}

/* Return true if the step's operation is sent again, after it has not succeeded. Each
 * attempt is an operation of its own, because an earlier one may still take effect. */
static bool may_try_again(struct interpreter *run, const struct step *step,
                          const struct answer *answer)
{
    uint64_t give_up_ns = interpreter_patience_ns(run, COMMAND_GIVE_UP_NS);
    if (answer->unanswered && interpreter_renew_deadline(run, give_up_ns)) return true;

    /* only a server's client does not try the other peers by itself */
    if (answer->status != HISTORY_UNKNOWN || step->command->verb == VERB_GET) return false;
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    bool is_pinned = step->command->groups > 0;
    if (!program_has(view.coverage.program, USES_SCRIPT) || is_pinned) return false;

    bool has_time = run->now_ns - run->step_start_ns < give_up_ns;
    return has_time || run->failed_attempts + 1 < peer_count(view.live);
}

/* Return true if the step should fail, although its client is still trying. */
static bool gives_up_early(struct interpreter *run, const struct step *step)
{
    if (step_may_fail(step)) return false;
    return interpreter_gives_up_early(run, interpreter_patience_ns(run, COMMAND_GIVE_UP_NS));
}

/* Start an operation with `nowait`. Its client keeps trying in the background, and the history gets
 * its outcome. As for a change, the step has no effect if there is no peer to ask. */
static void start_unawaited(struct interpreter *run, const struct step *step)
{
    struct pending_operation *pending;
    interpreter_trace_step(run, step, NULL);

    err_t err = interpreter_submit(run, step->command, &pending);
    if (err == ERR_OK) {
        run->result.tolerance.operations.of[verb_operation(step->command->verb)]++;
        if (step->command->groups == 0) interpreter_note_request(run, step->command);
        interpreter_record_effect(run, step, &(struct command_effect){ .changed = 1 }, "sent");
        interpreter_comment_step(run, step, "sent");
    } else if (err == ERR_DOWN || err == ERR_FULL) {
        interpreter_record_effect(run, step, NULL, err_context());
        interpreter_comment_step(run, step, "not sent");
    } else {
        interpreter_fail_step(run, step, err_context());
    }
}

/* The sample is empty if the plan does not ask for ReadIndex, or if other clients are at work. */
static struct read_sample sample_read(const struct interpreter *run)
{
    const struct backend *backend = run->backend;
    bool has_other_clients = run->has_load || backend->count_served == NULL;
    if (run->plan->settings.features.reads == READS_LOG || has_other_clients)
        return (struct read_sample){ 0 };

    struct expect_view view;
    backend->observe(backend->state, &view);
    if (view.counts.burst_left > 0) return (struct read_sample){ 0 };

    return read_sample_take(&view, backend->count_served(backend->state).operations,
                            backend->cluster_now(backend->state));
}

bool interpreter_run_operation(struct interpreter *run, const struct step *step)
{
    if (step->command->is_nowait) {
        start_unawaited(run, step);
        return true;
    }

    struct answer answer;
    bool is_read = step->command->verb == VERB_GET;
    if (run->pending == NULL) {
        if (!interpreter_has_reached(run, run->next_call_ns)) return false;
        if (is_read) run->reads.call = sample_read(run);
        err_t err = interpreter_submit(run, step->command, &run->pending);
        interpreter_poll_again_soon(run);
        if (err == ERR_OK || (err == ERR_FULL && interpreter_may_wait_for_client(run)))
            return false;

        bool is_unanswered = err == ERR_DOWN || err == ERR_FULL;
        if (is_unanswered && (step->no_answer || step->any_result))
            interpreter_pass_step(run, step);
        else interpreter_fail_step(run, step, err_context());
        return true;
    }
    if (!interpreter_get_answer(run, &answer)) {
        answer = (struct answer){ .status = HISTORY_UNKNOWN,
                                  .unanswered = true,
                                  .reason = "no answer in time" };
        if (gives_up_early(run, step)) {
            fail_operation(run, step, &answer);
            return true;
        }
        if (step->for_ns == 0 || !interpreter_has_reached(run, run->step_start_ns + step->for_ns))
            return false;
    }
    if (is_read && answer.status == HISTORY_OK) read_watch_answer(&run->reads, sample_read(run));
    if (answer.status != HISTORY_OK && step_may_fail(step))
        run->result.tolerance.operations.of[verb_operation(step->command->verb)]++;

    bool may_ask_any_peer = step->command->groups == 0;
    if (answer.status != HISTORY_OK && step->any_result && may_ask_any_peer)
        interpreter_note_request(run, step->command);

    if (step->no_answer) {
        interpreter_expect_stall(run);
        check_no_answer(run, step, &answer);
        return true;
    }
    if (step_may_fail(step) && step->ending != ENDING_USUAL) {
        check_ending(run, step, &answer);
        return true;
    }
    if (answer.status != HISTORY_OK && !step->any_result && may_try_again(run, step, &answer)) {
        run->pending = NULL;
        run->failed_attempts++;
        run->next_call_ns = run->now_ns + interpreter_patience_ns(run, ATTEMPT_INTERVAL_NS);
        interpreter_wake_at(run, run->next_call_ns);
        return false;
    }
    if (answer.status == HISTORY_FAIL && run->failed_attempts > 0) {
        answer.status = HISTORY_UNKNOWN;
        answer.reason = "the last attempt had no effect, but an earlier one may still take effect";
    }
    if (answer.status != HISTORY_OK && !step->any_result) {
        fail_operation(run, step, &answer);
        return true;
    }

    if (step->ending != ENDING_USUAL) check_ending(run, step, &answer);
    else report_answer(run, step, &answer);
    return true;
}
