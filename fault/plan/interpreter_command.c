/* fault/plan/interpreter_command.c - executes the commands of a plan, such as `kill` and `load`,
 * and keeps track of their effects. */
#include "fault/plan/interpreter_internal.h"

#include "fault/change_order.h"

#include <errno.h>

/* No peer may take longer to start, but `every` can kill and restart it before it is ready. */
static const uint64_t RESTART_WITHIN_NS = 600 * NS_PER_S;

bool interpreter_is_cluster_whole(const struct expect_view *view)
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
    if (!interpreter_is_cluster_whole(&view)) return;

    run->has_cut_links &= verb != VERB_HEAL;
    run->result.comeback =
        (struct comeback){ .line = step->line, .time_ns = backend->history_now(backend->state) };
}

void interpreter_observe_conditions(struct interpreter *run)
{
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    conditions_observe(&run->conditions, &view, interpreter_history_now(run));

    uint64_t cluster_ns = run->backend->cluster_now(run->backend->state);
    transfer_watch_observe(&run->transfers, &view, cluster_ns);
    request_watch_observe(&run->requests, &view, cluster_ns);
}

void interpreter_expect_stall(struct interpreter *run)
{
    interpreter_observe_conditions(run);
    conditions_expect_stall(&run->conditions);
}

void interpreter_update_conditions(struct interpreter *run, const struct command *command)
{
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);

    uint64_t now_ns = interpreter_history_now(run);
    fault_log_add_minority(&run->faults, command, &view, run->conditions.observed_ns, now_ns);
    conditions_add_command(&run->conditions, command, &view, now_ns);
}

static void watch_transfer(struct interpreter *run, const struct step *step,
                           const struct command_effect *effect)
{
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);

    uint64_t now_ns = run->backend->cluster_now(run->backend->state);
    transfer_watch_add(&run->transfers, &view, effect->to, effect->peers,
                       now_ns + interpreter_patience_ns(run, TRANSFER_DUE_NS));
    if (run->backend->is_virtual && !run->has_load)
        transfer_watch_add_if_healthy(&run->transfers, &view, effect->to, effect->peers, step->line,
                                      now_ns);
}

/* Count a command that has been executed. */
static void count_attempt(struct interpreter *run, const struct step *step,
                          const struct command_effect *effect)
{
    const struct command *command = step->command;
    enum verb verb = command->verb;
    bool is_fault = command_is_fault(command);
    bool shifts_time = verb == VERB_SKEW || verb == VERB_RATE || verb == VERB_HOLD;
    run->result.tolerance.is_disturbed |= is_fault || shifts_time;
    run->has_asked_question |= verb == VERB_ELECTABLE;
    run->has_unawaited_changes |= verb_is_change(verb);

    if (verb == VERB_TRANSFER) watch_transfer(run, step, effect);
    else if (is_fault || shifts_time || verb_is_change(verb))
        run->transfers.is_disturbed |= command_had_effect(command, effect);
    run->transfers.command_ns = run->backend->cluster_now(run->backend->state);

    if (!is_fault || run->plan->peers == 1) return; /* a single peer has no links or followers */

    bool is_needless = verb == VERB_TIMEOUT_NOW && effect->leaders != 0;
    bool has_worked = is_needless || command_had_effect(command, effect);
    struct attempts attempt = { .tried = 1, .worked = has_worked };
    snprintf(attempt.name, sizeof(attempt.name), "%s", verb_rows[verb].word);

    if (!has_worked) command_describe(command, effect, attempt.error, sizeof(attempt.error));
    attempt_list_add(&run->result.attempts, &attempt);
}

err_t interpreter_execute(struct interpreter *run, const struct step *step,
                          char outcome[MESSAGE_SIZE])
{
    const struct command *command = step->command;
    struct command_effect effect;
    if (command->verb == VERB_LOAD && command->load.ops != 0) run->unchecked = true;

    interpreter_observe_conditions(run);
    err_t err = run->backend->execute(run->backend->state, command, &effect);
    if (err == ERR_OK && command_had_effect(command, &effect)) {
        interpreter_update_conditions(run, command);
        request_watch_add(&run->requests, step, effect.peers);
    }
    if (err == ERR_OK && command->verb == VERB_LOAD)
        run->has_load = command->load.ops != 0 && command->load.burst == 0;
    if (err == ERR_OK) count_attempt(run, step, &effect);
    if (command->verb == VERB_FAIL_DISK && command->disk_errno == ENOSPC)
        run->result.has_planned_enospc = true;
    if (err == ERR_OK) note_comeback(run, step, &effect);
    if (err == ERR_OK) fault_log_add(&run->faults, step, &effect, interpreter_history_now(run));

    if (run->tap == NULL) return err;
    if (err == ERR_OK) command_describe(command, &effect, outcome, MESSAGE_SIZE);
    else snprintf(outcome, MESSAGE_SIZE, "%s", err_context());
    if (err == ERR_OK && command->verb == VERB_ELECTABLE)
        interpreter_keep_answer(&run->result, step, outcome);
    /* outside of `every`, an error is reported as the failure of the step */
    if (err == ERR_OK || step->kind == STEP_EVERY)
        interpreter_record_effect(run, step, err == ERR_OK ? &effect : NULL, outcome);
    return err;
}

/* Return true once each peer in run->restarting has started, or has been stopped again. The plan
 * waits for this after `restart`, because a peer that is still starting would miss the next
 * command, and would use up the time of the next expectation. */
static bool all_have_started(struct interpreter *run)
{
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    run->restarting &= view.starting;
    if (run->now_ns >= run->step_start_ns + RESTART_WITHIN_NS) run->restarting = 0;

    if (run->restarting != 0) interpreter_poll_again_soon(run);
    return run->restarting == 0;
}

/* Return true when a burst has ended. It may take any time, as long as operations succeed. */
static bool run_burst(struct interpreter *run, const struct step *step)
{
    uint64_t left = interpreter_counts_now(run).burst_left,
             limit_ns = interpreter_patience_ns(run, WAIT_WITHIN_NS);
    if (left != run->burst_left) run->burst_moved_ns = run->now_ns;
    run->burst_left = left;
    if (left == 0) return true;

    interpreter_poll_again_soon(run);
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

bool interpreter_run_command(struct interpreter *run, const struct step *step)
{
    char outcome[MESSAGE_SIZE] = "";
    if (verb_is_operation(step->command->verb)) return interpreter_run_operation(run, step);
    if (command_awaits_change(step->command)) return interpreter_run_change(run, step);
    if (run->burst_left > 0) return run_burst(run, step);
    if (run->restarting != 0) return all_have_started(run);
    if (command_is_fault(step->command)) run->latest_counts = interpreter_counts_now(run);
    /* trace the step before its effects, which cause events of their own */
    interpreter_trace_step(run, step, NULL);
    if (interpreter_execute(run, step, outcome) != ERR_OK) {
        interpreter_fail_step(run, step, err_context());
        return true;
    }
    interpreter_comment_step(run, step, outcome);
    if (step->command->load.burst > 0) return run_burst(run, step);

    if (step->command->verb != VERB_RESTART) return true;

    run->restarting = ~(peer_set)0;
    return all_have_started(run);
}
