/* fault/interpreter/interpreter_outage.c - fails a run whose cluster serves nothing for a long
 * time, although any correct Raft would.
 *
 * The plan's own operations cannot prove an outage. They may be too rare, a client may be stuck at
 * an isolated peer, and the plan may end before a correct cluster has had time to recover. So they
 * only raise a suspicion. We then send reads of our own, beside the plan's steps or after its last
 * one, until any operation succeeds or the time is over. All times are on the history's clock. */
#include "fault/interpreter/interpreter_internal.h"

#include "base/raft/time_scale.h"
#include "fault/change_order.h"

/* These times are for the usual election timeout. */
static const uint64_t OUTAGE_NS = 30 * NS_PER_S;
static const uint64_t READ_INTERVAL_NS = 300 * NS_PER_MS;

static const uint64_t SAMPLE_INTERVAL_NS = NS_PER_S;
static const struct command read_command = { .verb = VERB_GET, .key = "0" };

/* ---- what is known ---- */

void interpreter_note_request(struct interpreter *run)
{
    run->outage.has_asked = true;
    run->outage.asked_ns = interpreter_history_now(run);
}

void interpreter_count_served(struct interpreter *run)
{
    if (run->backend->count_served == NULL) return;
    if (run->has_load) interpreter_note_request(run);

    uint64_t served = run->backend->count_served(run->backend->state);
    if (served != run->outage.served) run->outage.served_ns = interpreter_history_now(run);
    run->outage.served = served;
}

/* Return for how long a cluster may serve nothing, or TIME_NEVER if its timers are meant not to
 * expire. */
static uint64_t limit_ns(const struct interpreter *run, const struct expect_view *view)
{
    uint64_t election_ms = coverage_election_ms(&view->coverage);
    if (program_has(view->coverage.program, OBEYS_SETTINGS))
        election_ms = run->plan->settings.election_max_ns / NS_PER_MS;

    if (election_ms > ELECTION_MS_MAX) return TIME_NEVER;
    return time_scale_wait(OUTAGE_NS, (uint32_t)election_ms);
}

/* Return for how long a majority could work, but has served nothing. */
static uint64_t quiet_ns(const struct interpreter *run)
{
    uint64_t calm_ns = conditions_healthy_since_ns(&run->conditions, HEALTH_MAJORITY);
    uint64_t start_ns = MAX_OF(calm_ns, MAX_OF(run->outage.served_ns, run->outage.excused_ns));
    uint64_t now_ns = interpreter_history_now(run);
    return now_ns - MIN_OF(start_ns, now_ns);
}

/* Return true if a client has asked for something, and no operation has succeeded since. */
static bool has_unserved_request(const struct interpreter *run)
{
    const struct outage_watch *outage = &run->outage;
    uint64_t calm_ns = conditions_healthy_since_ns(&run->conditions, HEALTH_MAJORITY);
    if (!outage->has_asked) return false;

    bool has_served_since_fault = outage->served > 0 && outage->served_ns > calm_ns;
    if (!has_served_since_fault) return outage->asked_ns >= calm_ns;

    /* a success is noticed only at the next sample, and the newest requests may be under way */
    return outage->asked_ns > outage->served_ns + 2 * SAMPLE_INTERVAL_NS;
}

static bool has_lost_leader(const struct interpreter *run, const struct expect_view *view)
{
    const struct step step = { .kind = STEP_WAIT, .expect = EXPECT_LEADER };
    return run->outage.served > 0 &&
           expect_evaluate(view, &step, &view->counts, NULL, 0) == TRUTH_UNMET;
}

/* Return true if the current step waits for the cluster, and so has a deadline of its own. */
static bool awaits_progress(const struct interpreter *run)
{
    const struct step *step = interpreter_current_step(run);
    if (run->phase != PHASE_STEPS || !interpreter_awaits_result(run)) return false;

    if (step->command != NULL) return !step_may_fail(step);
    return step->kind != STEP_AWAIT && step->for_ns == 0;
}

/* ---- reads ---- */

/* Return true if a read has just ended without success. */
static bool poll_read(struct interpreter *run)
{
    struct outage_watch *outage = &run->outage;
    struct answer answer;

    if (outage->read == NULL && run->now_ns >= outage->next_read_ns) {
        if (interpreter_submit(run, &read_command, &outage->read) != ERR_OK) outage->read = NULL;
        else run->result.tolerance.operations.of[OPERATION_GET]++;

        outage->next_read_ns = run->now_ns + interpreter_patience_ns(run, READ_INTERVAL_NS);
        return outage->read == NULL;
    }

    if (outage->read == NULL ||
        !run->backend->get_answer(run->backend->state, outage->read, &answer))
        return false;

    outage->read = NULL;
    return answer.status != HISTORY_OK;
}

void interpreter_describe_outage(const struct interpreter *run, struct out *out)
{
    out_add(out, "no operation has succeeded for %llus, although a majority could work",
            U(quiet_ns(run) / NS_PER_S));
}

static void fail(struct interpreter *run, uint64_t length_ns)
{
    struct question question = command_question(&read_command, length_ns);
    uint64_t cluster_ns = run->backend->cluster_now(run->backend->state);
    question.is_read = true;
    question.since_ns = cluster_ns - MIN_OF(length_ns, cluster_ns);

    run->outage.has_failed = true;
    interpreter_fail_stalled(run, NULL, question,
                             "if the cluster only needs more time, write `wait value KEY within "
                             "5m` after the last fault or repair");
    run->outage.has_failed = false;
}

/* Return true while there may be an outage. Unless `is_ending`, it must be well under way. */
static bool examine(struct interpreter *run, bool is_ending)
{
    struct outage_watch *outage = &run->outage;
    uint64_t now_ns = interpreter_history_now(run);
    interpreter_count_served(run);
    if (awaits_progress(run)) outage->excused_ns = now_ns;

    /* a peer that was starting may have completed the majority since the last look */
    bool may_be_outage = is_ending || run->conditions.is_harsh || quiet_ns(run) >= OUTAGE_NS / 2;
    if (!may_be_outage) return false;

    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    conditions_observe(&run->conditions, &view, now_ns);

    uint64_t max_ns = limit_ns(run, &view);
    if (run->conditions.is_harsh || max_ns == TIME_NEVER) return false;

    bool is_long = quiet_ns(run) >= max_ns / 2;
    bool is_suspect =
        has_unserved_request(run) ? is_long || is_ending : is_long && has_lost_leader(run, &view);
    if (!is_suspect) return false;

    bool has_failed_read = poll_read(run);
    if (has_failed_read && quiet_ns(run) >= max_ns) fail(run, quiet_ns(run));
    return run->result.end == PLAN_RUNNING;
}

void interpreter_watch_outage(struct interpreter *run)
{
    struct outage_watch *outage = &run->outage;
    if (run->backend->count_served == NULL || run->now_ns < outage->next_sample_ns) return;

    bool is_reading = examine(run, false);
    outage->next_sample_ns = run->now_ns + (is_reading ? OBSERVE_INTERVAL_NS : SAMPLE_INTERVAL_NS);
    if (!is_reading) outage->read = NULL;
}

bool interpreter_awaits_recovery(struct interpreter *run)
{
    bool is_watched = run->backend->count_served != NULL && !run->outage.is_waived;
    return is_watched && run->result.end == PLAN_RUNNING && examine(run, true);
}
