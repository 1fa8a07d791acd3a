/* fault/plan/interpreter.c - runs the steps of a plan, its repeats and its background commands. */
#include "base/events/trace_text.h"
#include "base/raft/time_scale.h"
#include "fault/change_order.h"
#include "fault/plan/interpreter_internal.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

enum { STEPS_PER_POLL = 64, BACKGROUND_RUNS_PER_POLL = 16 };
static const uint64_t WAIT_WITHIN_NS = 30 * NS_PER_S;
/* interval between gets while polling for a value */
static const uint64_t GET_INTERVAL_NS = 20 * NS_PER_MS;
static const uint64_t ATTEMPT_INTERVAL_NS = 300 * NS_PER_MS; /* see may_try_again() */
/* how far members may be behind a load, if `logs equal` has no `within` */
static const uint64_t LAG_NS = NS_PER_S;
/* interval between checks of an expectation */
static const uint64_t OBSERVE_INTERVAL_NS = 10 * NS_PER_MS;

/* ---- time ---- */

static void wake_at(struct interpreter *run, uint64_t plan_ns)
{
    run->wake_ns = MIN_OF(run->wake_ns, plan_ns);
}

static bool has_reached(struct interpreter *run, uint64_t plan_ns)
{
    if (run->now_ns >= plan_ns) return true;
    wake_at(run, plan_ns);
    return false;
}

/* Poll again soon, because the step is waiting for a change in the cluster rather than a
 * deadline. */
static void poll_again_soon(struct interpreter *run)
{
    run->may_finish_early = true;
    wake_at(run, run->now_ns + OBSERVE_INTERVAL_NS);
}

/* Adapt a time limit that the plan has not chosen to the peers' election timeout. */
static uint64_t patience_ns(const struct interpreter *run, uint64_t usual_ns)
{
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    return time_scale_wait(usual_ns, view.coverage.election_ms);
}

uint64_t interpreter_wake_ns(const struct interpreter *run)
{
    return run->wake_ns;
}

static void measure_leaderless_time(struct interpreter *run)
{
    const struct backend *backend = run->backend;
    struct expect_view view;
    backend->observe(backend->state, &view);
    leader_gaps_update(&run->leader_gaps, backend->cluster_now(backend->state), &view);
    run->result.leaderless_ns = run->leader_gaps.longest_ns;
}

uint64_t interpreter_watch_leader(struct interpreter *run)
{
    uint64_t now_ns = run->backend->now(run->backend->state);
    run->watches_leader = true;
    if (now_ns < run->next_watch_ns) return run->next_watch_ns;
    measure_leaderless_time(run);
    return run->next_watch_ns = now_ns + OBSERVE_INTERVAL_NS;
}

/* ---- commands ---- */

/* Return true if all members run, and no link between them is cut. */
static bool is_whole(const struct expect_view *view)
{
    struct configuration newest = { 0 };
    for (uint32_t id = 1; id <= view->slots; id++)
        if (peer_in(view->live, id))
            configuration_keep_newer(&newest, &view->peer[id].configuration);
    if (newest.voters == 0) newest = configuration_initial(view->slots);

    peer_set members = configuration_members(&newest);
    for (uint32_t id = 1; id <= view->slots; id++)
        if (peer_in(members & view->live, id) && (members & view->live & ~view->reaches[id]) != 0)
            return false;
    return (members & ~(view->live | view->starting)) == 0;
}

/* Remember the step if it has brought back the last missing peer. */
static void note_comeback(struct interpreter *run, const struct step *step,
                          const struct command_effect *effect)
{
    const struct backend *backend = run->backend;
    enum verb verb = step->command->verb;
    run->has_cut_links |= effect->cut > 0;
    bool is_repair =
        verb == VERB_RESTART || verb == VERB_RESUME || (verb == VERB_HEAL && run->has_cut_links);
    if (!is_repair || !command_had_effect(step->command, effect) || backend->history_now == NULL)
        return;

    struct expect_view view;
    backend->observe(backend->state, &view);
    if (!is_whole(&view)) return;

    run->has_cut_links &= verb != VERB_HEAL;
    run->result.comeback =
        (struct comeback){ .line = step->line, .time_ns = backend->history_now(backend->state) };
}

static uint64_t history_now(const struct interpreter *run)
{
    const struct backend *backend = run->backend;
    return backend->history_now != NULL ? backend->history_now(backend->state) : run->now_ns;
}

static void observe_conditions(struct interpreter *run)
{
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    conditions_observe(&run->conditions, &view, history_now(run));
    transfer_watch_observe(&run->transfers, &view, run->backend->cluster_now(run->backend->state));
}

static void expect_stall(struct interpreter *run)
{
    observe_conditions(run);
    conditions_expect_stall(&run->conditions);
}

static void update_conditions(struct interpreter *run, const struct command *command)
{
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    conditions_add_command(&run->conditions, command, &view, history_now(run));
}

static void watch_transfer(struct interpreter *run, const struct command_effect *effect)
{
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);

    uint64_t now_ns = run->backend->cluster_now(run->backend->state);
    transfer_watch_add(&run->transfers, &view, effect->to, effect->peers,
                       now_ns + patience_ns(run, TRANSFER_DUE_NS));
}

/* Count a command that has been executed. */
static void count_attempt(struct interpreter *run, const struct command *command,
                          const struct command_effect *effect)
{
    enum verb verb = command->verb;
    bool is_fault = command_is_fault(command);
    bool shifts_time = verb == VERB_SKEW || verb == VERB_RATE || verb == VERB_HOLD;
    run->result.tolerance.is_disturbed |= is_fault || shifts_time;
    run->has_asked_question |= verb == VERB_ELECTABLE;
    run->has_unawaited_changes |= verb_is_change(verb);

    if (verb == VERB_TRANSFER) watch_transfer(run, effect);
    else if (is_fault || shifts_time || verb_is_change(verb))
        run->transfers.is_disturbed |= command_had_effect(command, effect);

    if (!is_fault || run->plan->peers == 1) return; /* a single peer has no links or followers */

    bool is_needless = verb == VERB_TIMEOUT_NOW && effect->leaders != 0;
    bool has_worked = is_needless || command_had_effect(command, effect);
    struct attempts attempt = { .tried = 1, .worked = has_worked };
    snprintf(attempt.name, sizeof(attempt.name), "%s", verb_rows[verb].word);

    if (!has_worked) command_describe(command, effect, attempt.error, sizeof(attempt.error));
    attempt_list_add(&run->result.attempts, &attempt);
}

/* A terminal shows no steps, so the result keeps the answers to the plan's questions. */
static void keep_answer(struct run_result *result, const struct step *step, const char *answer)
{
    static const char more[] = "-v shows more answers";
    char question[256];
    step_print(step, question, sizeof(question));

    bool is_full = result->answers[result->answers_length] != '\0';
    if (is_full) return;

    struct out out = { result->answers, sizeof(result->answers), result->answers_length };
    out_add(&out, "line %u: %s: %s\n", step->line, question, answer);
    if (out.length + sizeof(more) <= out.size) result->answers_length = out.length;
    else memcpy(result->answers + result->answers_length, more, sizeof(more));
}

/* Execute a command that completes immediately. If TAP output is enabled, describe the effect
 * or the error in `outcome`. */
static err_t execute(struct interpreter *run, const struct step *step, char outcome[MESSAGE_SIZE])
{
    const struct command *command = step->command;
    struct command_effect effect;
    if (command->verb == VERB_LOAD && command->load.ops != 0) run->unchecked = true;

    observe_conditions(run);
    err_t err = run->backend->execute(run->backend->state, command, &effect);
    if (err == ERR_OK && command_had_effect(command, &effect)) update_conditions(run, command);
    if (err == ERR_OK && command->verb == VERB_LOAD)
        run->has_load = command->load.ops != 0 && command->load.burst == 0;
    if (err == ERR_OK) count_attempt(run, command, &effect);
    if (command->verb == VERB_FAIL_DISK && command->disk_errno == ENOSPC)
        run->result.has_planned_enospc = true;
    if (err == ERR_OK) note_comeback(run, step, &effect);
    if (err == ERR_OK) fault_log_add(&run->faults, step, &effect, history_now(run));

    if (run->tap == NULL) return err;
    if (err == ERR_OK) command_describe(command, &effect, outcome, MESSAGE_SIZE);
    else snprintf(outcome, MESSAGE_SIZE, "%s", err_context());
    if (err == ERR_OK && command->verb == VERB_ELECTABLE) keep_answer(&run->result, step, outcome);
    /* outside of `every`, an error is reported as the failure of the step */
    if (err == ERR_OK || step->kind == STEP_EVERY)
        interpreter_record_effect(run, step, err == ERR_OK ? &effect : NULL, outcome);
    return err;
}

static err_t submit(struct interpreter *run, const struct command *command,
                    struct pending_operation **pending)
{
    err_t err = run->backend->submit(run->backend->state, command, pending);
    if (err == ERR_OK) run->unchecked = true;
    return err;
}

/* Get the result of the pending operation. Return false if there is none yet. */
static bool get_answer(struct interpreter *run, struct answer *answer)
{
    if (run->backend->get_answer(run->backend->state, run->pending, answer)) return true;
    poll_again_soon(run);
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

static void fail_command(struct interpreter *run, const struct step *step, bool has_timed_out,
                         const char *symptom)
{
    uint64_t waited_ns = has_timed_out ? run->now_ns - run->step_start_ns : 0;
    struct question question = command_question(step->command, waited_ns);
    question.since_ns = run->cluster_start_ns + run->step_start_ns;
    interpreter_fail_stalled(run, step, question, symptom);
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
    fail_command(run, step, answer->unanswered && !has_asked_wrong_peer, text);
}

/* Return true if a server's client sends the step's write again after an unknown outcome. Each
 * attempt is an operation of its own, because an earlier one may still take effect. */
static bool may_try_again(const struct interpreter *run, const struct step *step)
{
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    bool is_pinned = step->command->groups > 0;
    if (!program_has(view.coverage.program, SENDS_PACKETS) || is_pinned) return false;

    bool has_time = run->now_ns - run->step_start_ns < patience_ns(run, COMMAND_GIVE_UP_NS);
    return has_time || run->failed_attempts + 1 < peer_count(view.live);
}

/* Run a put, get, del, append or cas. Return true when the step is done, whether it passed or
 * failed. */
static bool run_operation(struct interpreter *run, const struct step *step)
{
    char text[MESSAGE_SIZE];
    struct answer answer;
    if (run->pending == NULL) {
        if (!has_reached(run, run->next_call_ns)) return false;
        err_t err = submit(run, step->command, &run->pending);
        poll_again_soon(run);
        if (err == ERR_OK || err == ERR_FULL) return false;
        if (err == ERR_DOWN && (step->no_answer || step->any_result))
            interpreter_pass_step(run, step);
        else interpreter_fail_step(run, step, err_context());
        return true;
    }
    if (!get_answer(run, &answer)) {
        if (step->for_ns == 0 || !has_reached(run, run->step_start_ns + step->for_ns)) return false;
        answer = (struct answer){ .status = HISTORY_UNKNOWN,
                                  .unanswered = true,
                                  .reason = "no answer in time" };
    }
    if (answer.status != HISTORY_OK && (step->no_answer || step->any_result))
        run->result.tolerance.operations.of[verb_operation(step->command->verb)]++;
    if (step->no_answer) {
        expect_stall(run);
        check_no_answer(run, step, &answer);
        return true;
    }
    if (answer.status == HISTORY_UNKNOWN && step->command->verb != VERB_GET && !step->any_result &&
        may_try_again(run, step)) {
        run->pending = NULL;
        run->failed_attempts++;
        run->next_call_ns = run->now_ns + patience_ns(run, ATTEMPT_INTERVAL_NS);
        wake_at(run, run->next_call_ns);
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

    interpreter_answer_text(step->command, &answer, text, sizeof(text));
    if (run->failed_attempts > 0)
        out_add(&(struct out){ text, sizeof(text), strlen(text) },
                " in attempt %u; an earlier one may still take effect", run->failed_attempts + 1);
    if (run->tap != NULL && step->command->verb == VERB_GET) keep_answer(&run->result, step, text);
    interpreter_trace_step(run, step, text);
    interpreter_comment_step(run, step, text);
    return true;
}

static bool may_wait_for_leader(const struct interpreter *run)
{
    return run->now_ns - run->step_start_ns < patience_ns(run, CHANGE_LEADER_WAIT_NS);
}

/* Send a change to its peer. Return true if the step is done, because there is no such peer. */
static bool submit_change(struct interpreter *run, const struct step *step)
{
    observe_conditions(run);
    err_t err = run->backend->submit(run->backend->state, step->command, &run->pending);
    if (err == ERR_OK) update_conditions(run, step->command);

    bool may_wait = may_wait_for_leader(run);
    if (err == ERR_OK || (err == ERR_FULL && may_wait)) {
        poll_again_soon(run);
        return false;
    }

    char text[MESSAGE_SIZE];
    snprintf(text, sizeof(text), "%s", err_context());

    if (step->no_answer && (err == ERR_FULL || err == ERR_DOWN)) interpreter_pass_step(run, step);
    else if (err == ERR_FULL) fail_command(run, step, true, text);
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
        fail_command(run, step, outcome == CHANGE_PENDING, text);
    } else {
        interpreter_fail_step(run, step, text);
    }
}

/* Return true if all peers report voters without the effect of this change. Only peers that the
 * command names by number are known here. */
static bool is_change_denied(const struct interpreter *run, const struct command *command)
{
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);

    bool is_visible =
        coverage_has(view.coverage, STATE_BIT(VOTERS)) && view.live == peers_up_to(view.slots);
    bool moves_voters = command->verb != VERB_TRANSFER && !command->as_learner;
    if (!is_visible || !moves_voters || run->has_unawaited_changes) return false;

    peer_set named = command->group[0].peers;
    bool must_leave = command->verb == VERB_REMOVE || command->verb == VERB_DEMOTE;
    for (uint32_t id = 1; id <= view.slots; id++) {
        /* a peer outside the cluster may only be assumed to have these voters */
        if (!must_leave && view.peer[id].term == 0 && view.counts.term > 0) continue;

        peer_set voters = view.peer[id].configuration.voters;
        if (voters != 0 && (voters & named) == (must_leave ? 0 : named)) return false;
    }
    return true;
}

/* A node may report its voters some time after its reply. Return true when the step is done. */
static bool confirm_change(struct interpreter *run, const struct step *step)
{
    if (run->report_due_ns == 0)
        run->report_due_ns = run->now_ns + patience_ns(run, WAIT_WITHIN_NS);

    if (!is_change_denied(run, step->command)) {
        check_outcome(run, step, CHANGE_DONE);
    } else if (has_reached(run, run->report_due_ns)) {
        interpreter_fail_step(run, step,
                              "the answer was `change_ok`, but no node reports such voters");
    } else {
        poll_again_soon(run);
        return false;
    }
    return true;
}

/* Run a change or a transfer. Return true when the step is done, whether it passed or failed. */
static bool run_change(struct interpreter *run, const struct step *step)
{
    if (run->report_due_ns != 0) return confirm_change(run, step);

    struct answer answer = { .outcome = CHANGE_PENDING };
    bool is_over = step->for_ns > 0 && has_reached(run, run->step_start_ns + step->for_ns);
    bool is_answered = run->pending != NULL && get_answer(run, &answer);
    if (is_answered &&
        change_order_is_retried(step->command, answer.outcome, may_wait_for_leader(run))) {
        run->pending = NULL;
        wake_at(run, run->now_ns + OBSERVE_INTERVAL_NS);
        return false;
    }

    if (!is_answered && !is_over) return run->pending == NULL && submit_change(run, step);
    run->result.tolerance.is_disturbed |= answer.outcome != CHANGE_DONE;
    run->transfers.worked += step->command->verb == VERB_TRANSFER && answer.outcome == CHANGE_DONE;
    if (answer.outcome == CHANGE_DONE) return confirm_change(run, step);

    check_outcome(run, step, answer.outcome);
    return true;
}

static struct expect_counts counts_now(const struct interpreter *run)
{
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    return view.counts;
}

/* Return true if no peer is starting. The plan waits for this after `restart`, because a peer that
 * is still starting would miss the next command. */
static bool all_have_started(struct interpreter *run)
{
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    if (view.starting != 0) poll_again_soon(run);
    return view.starting == 0;
}

/* Return true when a burst has ended. It may take any time, as long as operations succeed. */
static bool run_burst(struct interpreter *run, const struct step *step)
{
    uint64_t left = counts_now(run).burst_left, limit_ns = patience_ns(run, WAIT_WITHIN_NS);
    if (left != run->burst_left) run->burst_moved_ns = run->now_ns;
    run->burst_left = left;
    if (left == 0) return true;

    poll_again_soon(run);
    if (run->now_ns < run->burst_moved_ns + limit_ns) return false;

    char text[MESSAGE_SIZE];
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    bool may_be_too_large = !program_has(view.coverage.program, HAS_PARTS) &&
                            left == step->command->load.burst &&
                            step->command->load.bytes > LOAD_BYTES;
    snprintf(text, sizeof(text), "the burst has stopped with %llu of %u operations left%s", U(left),
             step->command->load.burst,
             may_be_too_large ? " (if the values are too large, declare `max_value_bytes`)" : "");
    interpreter_fail_stalled(run, step, command_question(step->command, limit_ns), text);
    return true;
}

/* Execute a command. Return true when the step is done, whether it passed or failed. */
static bool run_command(struct interpreter *run, const struct step *step)
{
    char outcome[MESSAGE_SIZE] = "";
    if (verb_is_operation(step->command->verb)) return run_operation(run, step);
    if (command_awaits_change(step->command)) return run_change(run, step);
    if (run->burst_left > 0) return run_burst(run, step);
    if (run->restarting) {
        run->restarting = !all_have_started(run);
        return !run->restarting;
    }
    if (command_is_fault(step->command)) run->latest_counts = counts_now(run);
    /* trace the step before its effects, which cause events of their own */
    interpreter_trace_step(run, step, NULL);
    if (execute(run, step, outcome) != ERR_OK) {
        interpreter_fail_step(run, step, err_context());
        return true;
    }
    interpreter_comment_step(run, step, outcome);
    if (step->command->load.burst > 0) return run_burst(run, step);

    run->restarting = step->command->verb == VERB_RESTART && !all_have_started(run);
    return !run->restarting;
}

/* ---- every ---- */

static void end_background(struct interpreter *run, size_t index)
{
    struct background *background = &run->backgrounds[index];
    char text[MESSAGE_SIZE] = "";
    struct out out = { text, sizeof(text), 0 };
    out_add(&out, "executed %llu times", U(background->runs));
    if (background->failures > 0)
        out_add(&out, "; %llu attempts failed (first error: %s)", U(background->failures),
                background->first_error);
    interpreter_comment_step(run, background->step, text);
    run->backgrounds[index] = run->backgrounds[--run->background_count];
}

/* Stop the background commands that were started at this nesting depth or deeper. */
static void end_round(struct interpreter *run, uint32_t depth)
{
    for (size_t i = run->background_count; i-- > 0;)
        if (run->backgrounds[i].depth >= depth) end_background(run, i);
}

static void run_background(struct interpreter *run, struct background *background)
{
    struct pending_operation *pending;
    char outcome[MESSAGE_SIZE];
    const struct step *step = background->step;
    if (run->checking && step->command->verb == VERB_LOAD) return; /* the check awaits its end */

    err_t err = verb_is_operation(step->command->verb) ? submit(run, step->command, &pending)
                                                       : execute(run, step, outcome);
    background->runs++;
    if (err == ERR_OK) return;
    if (background->failures++ == 0)
        snprintf(background->first_error, sizeof(background->first_error), "%s", err_context());
}

/* Run the command now, and then once per period in the background. */
static void begin_background(struct interpreter *run, const struct step *step)
{
    run->backgrounds =
        xreallocarray(run->backgrounds, run->background_count + 1, sizeof(*run->backgrounds));
    struct background *background = &run->backgrounds[run->background_count++];
    *background = (struct background){ .step = step,
                                       .next_ns = run->now_ns + step->time_ns,
                                       .until_ns = TIME_NEVER,
                                       .depth = run->depth };
    if (step->until_ns != TIME_NEVER)
        background->until_ns = run->rounds[run->depth].start_ns + step->until_ns;
    interpreter_trace_step(run, step, NULL);
    if (run->now_ns < background->until_ns) run_background(run, background);
    else interpreter_record_effect(run, step, NULL, "the time after `until` had already passed");
    wake_at(run, MIN_OF(background->next_ns, background->until_ns));
}

static void run_backgrounds(struct interpreter *run)
{
    for (size_t i = run->background_count; i-- > 0;) {
        struct background *background = &run->backgrounds[i];
        for (int n = 0; n < BACKGROUND_RUNS_PER_POLL && background->next_ns <= run->now_ns &&
                        background->next_ns < background->until_ns;
             n++) {
            run_background(run, background);
            background->next_ns += background->step->time_ns;
        }
        if (run->now_ns >= background->until_ns) {
            end_background(run, i);
            continue;
        }
        /* skip any missed repetitions */
        background->next_ns = MAX_OF(background->next_ns, run->now_ns + 1);
        wake_at(run, MIN_OF(background->next_ns, background->until_ns));
    }
}

/* ---- the history ---- */

#define WHOLE_HISTORY "all operations of the run"

/* Report a wrong answer, or the lost write that has caused it. */
static void fail_history(struct interpreter *run, const char *name, const struct violation *wrong)
{
    if (wrong->missing.missed_ns == 0) {
        interpreter_fail_unsafe(run, name, wrong);
        return;
    }

    char faults[MESSAGE_SIZE];
    fault_log_describe(&(struct out){ faults, sizeof(faults), 0 }, &run->faults, &wrong->missing);

    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    uint64_t whole_ns = is_whole(&view) ? run->result.comeback.time_ns : TIME_NEVER;
    bool is_lost = fault_log_shows_loss(&run->faults, &wrong->missing, view.coverage, whole_ns);

    struct violation lost = *wrong;
    lost.reason = VIOLATION_ACKNOWLEDGED_WRITE_LOST;
    out_add(&(struct out){ lost.detail, sizeof(lost.detail), 0 },
            "an acknowledged write was lost (%s): %s; %s", wrong->headline, wrong->detail, faults);
    interpreter_fail_unsafe(run, name, is_lost ? &lost : wrong);

    if (!is_lost && run->tap != NULL)
        tap_comment(run->tap, "either the answer is stale, or a write was lost (%s); %s",
                    wrong->headline, faults);
}

static bool expects_answers(const struct plan *plan)
{
    for (const struct step *step = plan->steps; step < plan->steps + plan->count; step++) {
        if (step->command == NULL || step->no_answer) continue;
        if (step->command->verb == VERB_LOAD || verb_is_operation(step->command->verb)) return true;
    }
    return false;
}

static void report_verdict(struct interpreter *run, const struct step *step,
                           const struct verdict *verdict)
{
    char name[640] = WHOLE_HISTORY, first_line[sizeof(run->result.unchecked_history)];
    if (verdict->err == ERR_OK) {
        run->result.checked = true;
        run->result.linearizable = verdict->linearizable;
        bool is_met = verdict->linearizable == LINEARIZABLE_YES;
        if (is_met && step != NULL) interpreter_trace_step(run, step, "ok");
        if (is_met && run->tap == NULL) return;
    }
    const char *report = verdict->err == ERR_OK ? verdict->report : err_context();
    snprintf(first_line, sizeof(first_line), "%.*s", (int)strcspn(report, "\n"), report);
    if (step != NULL) interpreter_name_step(run, step, name, sizeof(name));
    if (verdict->err != ERR_OK) {
        interpreter_fail(run, name, first_line);
        return;
    }
    if (verdict->linearizable == LINEARIZABLE_YES) {
        tap_point(run->tap, true, "%s: %s", name, first_line);
        return;
    }
    if (verdict->linearizable == LINEARIZABLE_NO) fail_history(run, name, &verdict->violation);
    else if (step != NULL) interpreter_fail_step(run, step, first_line);
    else if (run->result.expects_answers)
        memcpy(run->result.unchecked_history, first_line, sizeof(first_line));
    if (run->tap != NULL) tap_comment(run->tap, "%s", report);
}

/* Begin or continue a check of the history. Return true when it has a verdict. */
static bool poll_check(struct interpreter *run, struct verdict *verdict)
{
    if (!run->checking) run->unchecked = run->has_load = false;

    struct expected_failures expected = run->result.tolerance.operations;
    run->checking = !run->backend->check_history(run->backend->state, expected, verdict);
    if (run->checking) poll_again_soon(run);
    return !run->checking;
}

/* Check the history: for a step, or at the end of the run if `step` is NULL. Return true when the
 * check is done, whether it passed or failed. */
static bool run_check(struct interpreter *run, const struct step *step)
{
    struct verdict verdict = { .err = ERR_OK };
    if (!poll_check(run, &verdict)) return false;

    report_verdict(run, step, &verdict);
    free(verdict.report);
    return true;
}

/* ---- expectations ---- */

/* Poll the key with reads. Return true once a get returns the expected
 * value. */
static bool is_value_met(struct interpreter *run, const struct step *step)
{
    struct command get = { .verb = VERB_GET, .key = step->key };
    struct answer answer;
    if (run->pending == NULL) {
        if (!has_reached(run, run->next_call_ns)) return false;
        if (submit(run, &get, &run->pending) != ERR_OK) run->pending = NULL;
        poll_again_soon(run);
        return false;
    }
    if (!get_answer(run, &answer)) return false;
    run->pending = NULL;
    run->next_call_ns = run->now_ns + patience_ns(run, GET_INTERVAL_NS);
    wake_at(run, run->next_call_ns);
    run->has_read_value = answer.status == HISTORY_OK;
    if (answer.status != HISTORY_OK) {
        interpreter_answer_text(&get, &answer, run->observed, sizeof(run->observed));
        return false;
    }
    snprintf(run->observed, sizeof(run->observed), "%.200s is %.200s", step->key,
             answer.found ? answer.output : "absent");
    if (step->value == NULL) return true;
    return answer.found && strcmp(answer.output, step->value) == 0;
}

/* Return true if a step compares logs to which `load` or `every` keeps adding entries. */
static bool compares_growing_logs(const struct interpreter *run, const struct step *step)
{
    bool is_growing = run->has_load;
    for (size_t i = 0; i < run->background_count; i++) {
        enum verb verb = run->backgrounds[i].step->command->verb;
        is_growing |= verb_is_operation(verb) || verb == VERB_LOAD;
    }
    return is_growing && step->expect == EXPECT_LOGS_EQUAL;
}

/* Some leaders append an entry with each heartbeat, so their logs never rest. If entries seem to
 * come without clients, it suffices that all members apply one that does not exist yet. */
static void allow_for_own_entries(struct interpreter *run)
{
    enum { OWN_ENTRIES_MIN = 3 };
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);

    bool are_clients_done = run->now_ns >= run->command_ns + patience_ns(run, LAG_NS) / 2;
    bool has_grown = view.counts.commits >= run->command_commits + OWN_ENTRIES_MIN;
    if (!are_clients_done || !has_grown || program_has(view.coverage.program, OBEYS_SETTINGS))
        return;

    run->allows_lag = true;
    run->lag_start_ns = run->now_ns;

    uint64_t *index = &run->step_start_counts.commits;
    for (uint32_t id = 1; id <= view.slots; id++)
        if (peer_in(view.live, id)) *index = MAX_OF(*index, view.peer[id].last_index);
}

/* With `for`, the members must catch up with the load in one round after another. The last round
 * begins when the time is over, so that it covers everything that was committed until then. */
static bool keeps_up(struct interpreter *run, const struct step *step,
                     const struct expect_view *view, bool are_equal)
{
    bool has_caught_up = are_equal || expect_keeps_up(view, run->step_start_counts.commits);
    if (step->for_ns == 0) return has_caught_up;

    uint64_t end_ns = run->step_start_ns + step->for_ns;
    bool is_last_round = run->lag_start_ns >= end_ns;
    if (!is_last_round && (has_caught_up || run->now_ns >= end_ns)) {
        run->step_start_counts = view->counts;
        run->lag_start_ns = run->now_ns;
    }

    run->must_catch_up = is_last_round ? !has_caught_up : !are_equal;
    return has_caught_up || run->now_ns < run->lag_start_ns + patience_ns(run, LAG_NS);
}

static bool is_met(struct interpreter *run, const struct step *step, bool last)
{
    struct expect_view view;
    if (step->expect == EXPECT_VALUE) return is_value_met(run, step);
    run->backend->observe(run->backend->state, &view);
    run->must_catch_up = false;

    /* the verdict says that the log was not checked */
    state_set withdrawn = coverage_withdrawn(view.coverage);
    if (withdrawn != 0 && (expect_unreported(&view, step) & withdrawn) != 0) return true;

    /* a lab's adapter also looks for old entries in the Persister */
    bool is_lab = program_has(view.coverage.program, HAS_PARTS);
    if (is_lab && step->expect == EXPECT_LOG && expect_unreported(&view, step) != 0) return true;

    const struct expect_counts *since = &run->rounds[run->depth].counts;
    if (step->for_ns > 0 || step->expect == EXPECT_CAUGHT_UP) since = &run->step_start_counts;
    if (step->kind == STEP_WAIT && step->expect == EXPECT_CANDIDATE) since = &run->latest_counts;
    bool met = expect_holds(&view, step, since, run->observed, last ? sizeof(run->observed) : 0);
    if (run->allows_lag && expect_unreported(&view, step) == 0)
        met = keeps_up(run, step, &view, met);

    if (met) run->latest_counts = view.counts;
    else if (last) run->result.unreported = expect_unreported(&view, step);
    return met;
}

/* Return true if writes are refused or stay uncommitted. Call this after a read has succeeded. */
static bool are_writes_stalled(const struct interpreter *run)
{
    if (run->backend->diagnose == NULL) return false;

    struct diagnosis diagnosis;
    run->backend->diagnose(run->backend->state, (struct question){ 0 }, &diagnosis);
    const struct peer_facts *leader = &diagnosis.facts.peer[diagnosis.leader];
    bool has_uncommitted = coverage_has(diagnosis.facts.coverage, STATE_BIT(COMMIT)) &&
                           leader->last_index > leader->commit_index;
    if (has_uncommitted && facts_has_old_proposal(&diagnosis.facts)) return true;

    const struct peer_error *error = &diagnosis.facts.error;
    return error->count > 0 && error->outcome == CHANGE_PENDING && !error->is_redirection;
}

static void fail_expectation(struct interpreter *run, const struct step *step, uint64_t within_ns)
{
    const char *seen = run->observed[0] != '\0' ? run->observed : "no peer has answered the get";
    if (run->has_read_value && are_writes_stalled(run)) {
        struct question question = { .has_failed = true, .wait.kind = LIMIT_CLIENT };
        interpreter_fail_stalled(run, step, question, seen);
        return;
    }
    if (!expects_progress(step) || run->has_read_value || run->result.unreported != 0) {
        interpreter_fail_step(run, step, seen);
        return;
    }

    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    bool has_extra_leader = step->expect == EXPECT_ELECTIONS ||
                            (step->expect == EXPECT_TERM && view.counts.term > step->number);
    bool is_about_leader = step->expect == EXPECT_LEADER || step->expect == EXPECT_ONE_LEADER ||
                           step->expect == EXPECT_TERM;
    bool needs_entries = step->expect == EXPECT_COMMIT || step->expect == EXPECT_SNAPSHOTS;
    bool has_own_period = step->for_ns > 0 || step->expect == EXPECT_VALUE;
    uint64_t since_ns = has_own_period ? run->step_start_ns : run->rounds[run->depth].start_ns;
    enum limit_kind limit = step->expect == EXPECT_VALUE ? LIMIT_CLIENT : LIMIT_PLAN;
    struct question question = {
        .peers = step->on | (step->expect == EXPECT_VOTERS ? step->peers : 0),
        .needs_all = step->expect == EXPECT_LOGS_EQUAL || step->expect == EXPECT_CAUGHT_UP,
        .promotes = step->expect == EXPECT_VOTERS,
        .skips_unreachable = step->expect == EXPECT_CAUGHT_UP,
        .keeps_leader = has_extra_leader || (is_about_leader && step->for_ns > 0),
        .needs_no_commit =
            is_about_leader || step->expect == EXPECT_ELECTIONS || step->expect == EXPECT_CANDIDATE,
        .needs_load = needs_entries && run->has_load,
        .since_ns = run->cluster_start_ns + since_ns,
        .leader = step->expect == EXPECT_LEADER ? (uint32_t)step->number : PEER_NONE,
        .has_failed = true,
        .wait = { limit, within_ns },
    };
    interpreter_fail_stalled(run, step, question, seen);
}

/* Check the current expectation between two polls. The plan goes on at the next poll. */
static void check_after_turn(void *context)
{
    struct interpreter *run = context;
    const struct step *step = interpreter_current_step(run);
    if (run->is_decided || run->phase != PHASE_STEPS) return;

    bool must_last = step->for_ns > 0;
    run->is_decided = is_met(run, step, must_last) != must_last;
}

/* Poll again soon, and watch for states that do not last until then. */
static void keep_watching(struct interpreter *run)
{
    struct event_watch *watch = run->backend->watch;
    if (watch->after_turn == NULL) watch->seen = (struct sightings){ 0 };
    watch->after_turn = check_after_turn;
    watch->context = run;
    poll_again_soon(run);
}

/* Return true if the expectation has held at some time since the previous poll. */
static bool has_held(const struct interpreter *run, const struct step *step)
{
    const struct event_watch *watch = run->backend->watch;
    if (watch->after_turn == NULL) return false;
    if (run->is_decided) return true;

    if (step->expect == EXPECT_CANDIDATE) return watch->seen.candidates != 0;
    if (step->expect != EXPECT_LEADER && step->expect != EXPECT_ONE_LEADER) return false;

    peer_set wanted = step->number == 0 ? ~(peer_set)0 : peer_bit((uint32_t)step->number);
    if (step->on == 0) return (watch->seen.followed & wanted) != 0;
    return peer_count(step->on) == 1 && (watch->seen.leaders & wanted & step->on) != 0;
}

/* Return true if events show that the expectation has failed, and set run->observed. */
static bool has_lapsed(struct interpreter *run, const struct step *step)
{
    const struct event_watch *watch = run->backend->watch;
    if (watch->after_turn == NULL) return false;

    peer_set leaders = step->on == 0 ? watch->seen.followed : watch->seen.leaders & step->on;
    if (step->expect != EXPECT_NO_LEADER || leaders == 0) return false;

    snprintf(run->observed, sizeof(run->observed), "peer %d led briefly", __builtin_ctzll(leaders));
    return true;
}

/* Replace what was seen between two polls, unless the expectation is met again. */
static void refresh_observation(struct interpreter *run, const struct step *step)
{
    struct expect_view view;
    char observed[sizeof(run->observed)];
    run->backend->observe(run->backend->state, &view);
    if (!expect_holds(&view, step, &run->step_start_counts, observed, sizeof(observed)))
        memcpy(run->observed, observed, sizeof(observed));
}

/* Check an expectation with `for`: it must be met until the time has elapsed. */
static bool run_expect_for(struct interpreter *run, const struct step *step)
{
    /* if it still fails, describe the state that the diagnosis sees, and not an earlier one */
    if (run->is_decided && step->expect == EXPECT_LEADER) refresh_observation(run, step);
    if (run->is_decided || !is_met(run, step, true) || has_lapsed(run, step)) {
        fail_expectation(run, step, 0);
        return true;
    }
    if (!has_reached(run, run->step_start_ns + step->for_ns) || run->must_catch_up) {
        keep_watching(run);
        return false;
    }
    interpreter_pass_step(run, step);
    return true;
}

static bool expects_stall(const struct step *step)
{
    bool expects_no_commit = step->expect == EXPECT_COMMITS && step->number <= 1;
    return step->kind == STEP_EXPECT && (step->expect == EXPECT_NO_LEADER || expects_no_commit);
}

/* Note what a finished expectation says about the cluster's ability to serve. */
static void end_expectation(struct interpreter *run, const struct step *step)
{
    bool has_leader = step->expect == EXPECT_LEADER || step->expect == EXPECT_ONE_LEADER;
    if (!has_leader) return;

    bool has_waited = step->for_ns == 0 && run->now_ns > run->step_start_ns;
    if (has_waited) run->conditions.leader_ns = history_now(run);
    conditions_end_stall(&run->conditions, history_now(run));
}

/* Check an expectation. Return true when the step is done, whether it passed or failed. */
static bool run_expect(struct interpreter *run, const struct step *step)
{
    if (step->expect == EXPECT_LINEARIZABLE) return run_check(run, step);

    if (expects_stall(step)) expect_stall(run);
    if (step->expect == EXPECT_LOGS_EQUAL && !run->allows_lag) allow_for_own_entries(run);
    if (step->for_ns > 0) return run_expect_for(run, step);

    uint64_t within_ns =
        step->within_ns == WITHIN_DEFAULT ? patience_ns(run, WAIT_WITHIN_NS) : step->within_ns;
    if (within_ns == 0 && run->allows_lag) within_ns = patience_ns(run, LAG_NS);

    uint64_t until_ns = run->step_start_ns + within_ns;
    if (is_met(run, step, run->now_ns >= until_ns) || has_held(run, step)) {
        interpreter_pass_step(run, step);
        return true;
    }
    /* Without `within`, wait for the answer to a single get, however long it takes. */
    bool has_no_answer =
        step->expect == EXPECT_VALUE && step->within_ns == 0 && run->observed[0] == '\0';
    if (run->now_ns < until_ns || has_no_answer) {
        if (!has_no_answer) wake_at(run, until_ns);
        if (step->expect != EXPECT_VALUE) keep_watching(run);
        return false;
    }
    fail_expectation(run, step, within_ns);
    return true;
}

/* ---- repeats ---- */

static void begin_round(struct interpreter *run, uint64_t number)
{
    run->rounds[run->depth] = (struct round){ number, run->now_ns, counts_now(run) };
}

static void run_repeat(struct interpreter *run)
{
    CHECK(run->depth < REPEAT_DEPTH_MAX);
    run->depth++;
    begin_round(run, 1);
}

/* End a round of `repeat`. Return the index of the next step. */
static size_t run_end(struct interpreter *run, const struct step *step)
{
    uint64_t number = run->rounds[run->depth].number;
    end_round(run, run->depth);
    if (number < run->plan->steps[step->match].number) {
        begin_round(run, number + 1);
        return step->match + 1;
    }
    run->depth--;
    return run->pc + 1;
}

/* ---- steps ---- */

static bool run_say(struct interpreter *run, const struct step *step)
{
    const struct backend *backend = run->backend;
    if (backend->say != NULL && !backend->say(backend->state, step)) {
        poll_again_soon(run);
        return false;
    }
    if (run->tap != NULL) tap_comment(run->tap, "say: %s", step->value);
    return true;
}

static bool run_await(struct interpreter *run, const struct step *step)
{
    struct event_watch *watch = run->backend->watch;
    if (!watch->is_waiting)
        *watch = (struct event_watch){ .is_waiting = true, .awaited = step->awaited };
    if (watch->actor == PEER_NONE && !has_reached(run, run->step_start_ns + step->within_ns)) {
        poll_again_soon(run);
        return false;
    }

    char outcome[32] = "no such event";
    if (watch->actor != PEER_NONE) snprintf(outcome, sizeof(outcome), "peer %u", watch->actor);
    interpreter_comment_step(run, step, outcome);
    watch->is_waiting = false;
    return true;
}

/* Execute a step. Return false if it has to wait. */
static bool run_step(struct interpreter *run, const struct step *step)
{
    size_t next = run->pc + 1;
    bool is_done = true;
    if (!run->has_step_begun) {
        /* read the clock again, because the previous command may have advanced it */
        run->now_ns = run->backend->now(run->backend->state);
        run->has_step_begun = true;
        run->step_start_ns = run->lag_start_ns = run->now_ns;
        run->allows_lag = compares_growing_logs(run, step);
        run->pending = NULL;
        run->next_call_ns = run->report_due_ns = 0;
        run->failed_attempts = 0;
        run->has_read_value = false;
        run->observed[0] = '\0';
        if (step->for_ns > 0 || step->expect == EXPECT_CAUGHT_UP ||
            step->expect == EXPECT_LOGS_EQUAL)
            run->step_start_counts = counts_now(run);
    }
    switch (step->kind) {
    case STEP_CLUSTER:
    case STEP_LOG: break; /* the peers have started with these */
    case STEP_COMMAND: is_done = run_command(run, step); break;
    case STEP_AT:
        is_done = has_reached(run, run->rounds[run->depth].start_ns + step->time_ns);
        break;
    case STEP_EVERY: begin_background(run, step); break;
    case STEP_WAIT:
        if (step->time_ns == 0) is_done = run_expect(run, step);
        else is_done = has_reached(run, run->step_start_ns + step->time_ns);
        break;
    case STEP_EXPECT: is_done = run_expect(run, step); break;
    case STEP_AWAIT: is_done = run_await(run, step); break;
    case STEP_SAY: is_done = run_say(run, step); break;
    case STEP_WITH: break; /* the backend has read it together with its `say` */
    case STEP_REPEAT: run_repeat(run); break;
    case STEP_END: next = run_end(run, step); break;
    }
    if (!is_done) return false;

    bool is_expectation =
        step->kind == STEP_EXPECT || (step->kind == STEP_WAIT && step->time_ns == 0);
    if (is_expectation) end_expectation(run, step);
    if (step->kind == STEP_COMMAND) {
        run->command_ns = run->now_ns;
        run->command_commits = counts_now(run).commits;
    }

    run->backend->watch->after_turn = NULL;
    run->has_step_begun = run->is_decided = false;
    run->pc = next;
    return true;
}

/* ---- the whole run ---- */

struct interpreter *interpreter_open(const struct backend *backend, const struct plan *plan,
                                     struct tap *tap)
{
    struct interpreter *run = xcalloc(1, sizeof(*run));
    run->backend = backend;
    run->plan = plan;
    run->tap = tap;
    run->result.expects_answers = expects_answers(plan);
    if (tap != NULL) run->effects = calloc(plan->count + 1, sizeof(*run->effects));
    run->now_ns = run->wake_ns = run->next_watch_ns = backend->now(backend->state);
    run->cluster_start_ns = backend->cluster_now(backend->state);
    run->conditions.settings = plan->settings;
    run->conditions.is_virtual = backend->is_virtual;
    run->conditions.observed_ns = run->conditions.since_ns = history_now(run);
    leader_gaps_begin(&run->leader_gaps, run->cluster_start_ns);
    begin_round(run, 1);
    return run;
}

static void comment_event(struct interpreter *run, const char *label,
                          const struct trace_event *event)
{
    char text[256];
    trace_event_text(event, text, sizeof(text));
    tap_comment(run->tap, "%s: at %.6f peer %u %s", label, (double)event->time_ns / 1e9,
                event->self, text);
}

static void report_violation(struct interpreter *run, const struct violation *violation)
{
    char name[64];
    enum failure_kind kind = violation_kind(violation);
    snprintf(name, sizeof(name), "%s: %s", failure_name(kind), failure_title(kind));
    interpreter_fail_unsafe(run, name, violation);

    if (run->tap != NULL && violation->second.self != 0) {
        comment_event(run, "first", &violation->first);
        comment_event(run, "second", &violation->second);
    }
}

/* End a run that a violation has halted (IN2). A wrong answer is worse than a crash, but a broken
 * safety rule is closer to its cause. */
static void end_halted(struct interpreter *run)
{
    struct verdict verdict = { .err = ERR_EMPTY };
    if ((run->unchecked || run->checking) && !poll_check(run, &verdict)) return;

    free(verdict.report);
    if (verdict.err == ERR_OK) {
        run->result.checked = true;
        run->result.linearizable = verdict.linearizable;
    }

    bool is_wrong = verdict.err == ERR_OK && verdict.linearizable == LINEARIZABLE_NO;
    bool is_rule = failure_is_rule(violation_kind(&run->halt));
    if (is_rule) report_violation(run, &run->halt);
    if (is_wrong && run->result.end != PLAN_UNSAFE)
        fail_history(run, WHOLE_HISTORY, &verdict.violation);
    if (!is_rule) report_violation(run, &run->halt);
    run->phase = PHASE_END;
}

static void end_crashed(struct interpreter *run, const char *crash)
{
    interpreter_fail(run, "no peer exits unexpectedly", crash);
    end_round(run, 0);
    run->phase = PHASE_HISTORY;
}

static void run_steps(struct interpreter *run)
{
    run_backgrounds(run);
    for (int n = 0; n < STEPS_PER_POLL && run->result.end == PLAN_RUNNING; n++) {
        if (run->pc == run->plan->count) break;
        if (!run_step(run, &run->plan->steps[run->pc])) return;
    }
    if (run->result.end == PLAN_RUNNING && run->pc < run->plan->count) {
        /* resume on the next poll, once the new events have been checked */
        wake_at(run, run->now_ns);
        return;
    }
    end_round(run, 0);
    run->phase = PHASE_HISTORY;
}

/* How long the news of a server's exit may take to pass its script and its bridge. */
static const uint64_t EXIT_DELAY_NS = 300 * NS_PER_MS;

/* Check the history at the end, even if the plan does not ask for it. */
static void run_last_check(struct interpreter *run)
{
    if (run->unchecked || run->checking)
        if (!run_check(run, NULL)) return;
    /* check once more, to cover the events of the last step (IN5) */
    run->phase = PHASE_LAST_EVENTS;

    /* a client can see that a server has crashed before Ringside does */
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    bool lingers =
        run->result.end == PLAN_RUNNING && program_has(view.coverage.program, SENDS_PACKETS);
    run->last_events_ns = run->now_ns + (lingers ? EXIT_DELAY_NS : 0);
    wake_at(run, run->now_ns);
}

/* End a plan in which no step has failed, and count what it has shown (IN4). */
static void decide_result(struct interpreter *run)
{
    if (run->result.end != PLAN_RUNNING) return;
    run->result.end = PLAN_DONE;

    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    conditions_finish(&run->conditions, &view, history_now(run));

    bool is_judged = program_has(view.coverage.program, REPORTS_EACH_CHANGE);
    bool shows_elections =
        is_judged && coverage_has(view.coverage, STATE_BIT(TERM) | STATE_BIT(ROLE));
    /* a leader may have term 0; without roles, `elections` only counts terms */
    bool has_elected = view.counts.term > 0 || (shows_elections && view.counts.elections > 0);
    bool may_lack_election =
        (run->has_asked_question || run->expects_no_election) && !run->conditions.had_time_to_elect;
    run->result.needs_answer =
        !run->has_asked_question && !may_lack_election && !(is_judged && has_elected);

    struct attempts plan = { ATTEMPT_EMPTY_PLAN, true, .tried = plan_is_empty(run->plan) };
    struct attempts election = { ATTEMPT_FIRST_ELECTION, true, .tried = shows_elections,
                                 .worked = has_elected, .tolerated = may_lack_election };
    attempt_list_add(&run->result.attempts, &plan);
    attempt_list_add(&run->result.attempts, &election);

    transfer_watch_observe(&run->transfers, &view, run->backend->cluster_now(run->backend->state));
    struct attempts transfers = transfer_watch_attempts(&run->transfers);
    attempt_list_add(&run->result.attempts, &transfers);
}

enum interpreter_end interpreter_poll(struct interpreter *run)
{
    const struct backend *backend = run->backend;
    if (run->phase == PHASE_END) return run->result.end;
    const struct violation *violation = backend->get_violation(backend->state);
    bool may_crash = run->phase == PHASE_STEPS && backend->get_crash != NULL;
    const char *crash = may_crash ? backend->get_crash(backend->state) : NULL;
    run->now_ns = backend->now(backend->state);
    bool due = run->may_finish_early || run->now_ns >= run->wake_ns;
    if (!due && violation == NULL && crash == NULL) return PLAN_RUNNING;
    run->wake_ns = TIME_NEVER;
    run->may_finish_early = false;
    /* Look for a leader before the next step can change the cluster. */
    if (run->watches_leader) measure_leaderless_time(run);

    if (violation != NULL && run->phase != PHASE_HALTED) {
        run->halt = *violation;
        run->phase = PHASE_HALTED;
    }
    if (run->phase == PHASE_HALTED) end_halted(run);
    else if (crash != NULL) end_crashed(run, crash);
    if (run->phase == PHASE_LAST_EVENTS && has_reached(run, run->last_events_ns))
        run->phase = PHASE_END;
    if (run->phase == PHASE_STEPS) run_steps(run);
    if (run->phase == PHASE_HISTORY) run_last_check(run);
    if (run->phase != PHASE_END) return PLAN_RUNNING;
    decide_result(run);
    interpreter_list_ineffective(run);
    return run->result.end;
}

const struct step *interpreter_current_step(const struct interpreter *run)
{
    return run->pc < run->plan->count ? &run->plan->steps[run->pc] : NULL;
}

const struct run_result *interpreter_result(const struct interpreter *run)
{
    return &run->result;
}

const struct conditions *interpreter_conditions(const struct interpreter *run)
{
    return &run->conditions;
}

void interpreter_close(struct interpreter *run)
{
    for (size_t i = 0; run->effects != NULL && i < run->plan->count; i++)
        free(run->effects[i].no_effect_text);
    free(run->effects);
    free(run->backgrounds);
    fault_log_free(&run->faults);
    conditions_free(&run->conditions);
    free(run);
}
