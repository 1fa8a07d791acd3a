/* fault/interpreter/interpreter_messages.c - runs the lines that act on held messages.
 *
 * Such a line describes an order of events, so it must not depend on how fast the peers are. It
 * waits until its messages are held. After a delivery, it also waits for the messages that follow
 * from it. These may never end, for example under load, so that wait has a short limit. */
#include "fault/interpreter/interpreter_internal.h"

#include "fault/expect/misspelling.h"

#include <string.h>

/* These times are for the usual election timeout. */
static const uint64_t MESSAGES_WITHIN_NS = 10 * NS_PER_S;
static const uint64_t SETTLED_WITHIN_NS = 200 * NS_PER_MS;

static const uint64_t QUICK_POLL_NS = 250 * NS_PER_US;
static const uint64_t QUICK_POLLS_FOR_NS = 50 * NS_PER_MS;

/* ---- holds ---- */

void interpreter_collect_catches(struct interpreter *run)
{
    if (run->effects == NULL) return;

    const struct hold_rules *rules = run->backend->hold_rules(run->backend->state);
    for (size_t i = 0; i < HOLD_RULES_MAX; i++)
        if (run->holds[i] != NULL && rules->rule[i].has_caught)
            run->effects[run->holds[i] - run->plan->steps].has_caught = true;
}

/* ---- waiting ---- */

/* Most waits are short, and timers keep running between two lines. */
static bool poll_again(struct interpreter *run)
{
    bool is_young = run->now_ns < run->message_phase_ns + QUICK_POLLS_FOR_NS;
    interpreter_wake_at(run, run->now_ns + (is_young ? QUICK_POLL_NS : OBSERVE_INTERVAL_NS));
    return false;
}

static void begin_phase(struct interpreter *run, enum message_phase phase)
{
    run->message_phase = phase;
    run->message_phase_ns = run->now_ns;
}

static bool has_waited(const struct interpreter *run, uint64_t usual_ns)
{
    uint64_t waited_ns = run->now_ns - run->message_phase_ns;
    return waited_ns >= usual_ns && waited_ns >= interpreter_patience_ns(run, usual_ns);
}

/* The first look is at the next poll, because a request may still be in the client. */
static bool has_settled(const struct interpreter *run, uint64_t since_ns)
{
    if (run->now_ns == run->message_phase_ns) return false;

    return run->backend->is_settled(run->backend->state, since_ns) ||
           has_waited(run, SETTLED_WITHIN_NS);
}

/* ---- a line ---- */

/* Return true if the command has been executed, or never will be. */
static bool try_command(struct interpreter *run, const struct step *step)
{
    char outcome[MESSAGE_SIZE] = "";
    run->decided_ns = run->backend->cluster_now(run->backend->state);

    err_t err = interpreter_execute(run, step, outcome);
    if (err == ERR_OK) {
        interpreter_comment_step(run, step, outcome);
        return true;
    }

    snprintf(outcome, sizeof(outcome), "%s", err_context());
    if (err == ERR_EMPTY && !has_waited(run, MESSAGES_WITHIN_NS)) return false;

    bool has_missed = err == ERR_EMPTY || err == ERR_DOWN;
    if (has_missed && plan_excuses_miss(run->plan, step)) {
        interpreter_record_lack(run, step, outcome);
        return true;
    }

    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    struct misspelling slip = misspelling_find(&step->command->choice.kinds, &view);
    if (slip.typed != NULL)
        out_add(&(struct out){ outcome, sizeof(outcome), strlen(outcome) }, "; did you mean '%s'?",
                slip.meant);
    interpreter_fail_step(run, step, outcome);
    return true;
}

bool interpreter_run_on_messages(struct interpreter *run, const struct step *step)
{
    const struct command *command = step->command;
    if (run->message_phase == MESSAGES_UNSEEN) {
        if (command_is_fault(command)) run->latest_counts = interpreter_counts_now(run);
        interpreter_trace_step(run, step, NULL);

        /* without a count, the line means all messages that the earlier lines have caused */
        bool means_all =
            command->choice.is_used && command->choice.count == 0 && command->verb != VERB_KEEP;
        begin_phase(run, means_all ? MESSAGES_GATHERING : MESSAGES_AWAITED);
    }

    if (run->message_phase == MESSAGES_GATHERING) {
        if (!has_settled(run, 0)) return poll_again(run);
        begin_phase(run, MESSAGES_AWAITED);
    }

    if (run->message_phase == MESSAGES_AWAITED) {
        if (!try_command(run, step)) return poll_again(run);

        /* a live peer also needs a turn to drop or to copy a message */
        bool has_effects = command->verb == VERB_DELIVER || !run->backend->is_virtual;
        if (!has_effects || run->result.end != PLAN_RUNNING) return true;
        begin_phase(run, MESSAGES_SETTLING);
    }

    return has_settled(run, run->decided_ns) || poll_again(run);
}
