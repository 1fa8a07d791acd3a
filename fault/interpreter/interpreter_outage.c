/* fault/interpreter/interpreter_outage.c - fails a run whose cluster serves nothing, or no write,
 * for a long time, although any correct Raft would.
 *
 * The plan's own operations cannot prove an outage. They may be too rare, a client may be stuck at
 * an isolated peer, and the plan may end before a correct cluster has had time to recover. So they
 * only raise a suspicion. We then send probes, beside the plan's steps or after its last one, until
 * an operation of that kind succeeds or the time is over. All times are on the history's clock. */
#include "fault/interpreter/interpreter_internal.h"

#include "base/raft/time_scale.h"
#include "fault/change_order.h"

#include <string.h>

static const uint64_t PROBE_INTERVAL_NS = 300 * NS_PER_MS; /* for the usual election timeout */
static const uint64_t SAMPLE_INTERVAL_NS = NS_PER_S;
static const struct command read_command = { .verb = VERB_GET, .key = "0" };

/* ---- what is known ---- */

static void note_asked(const struct interpreter *run, struct service *service)
{
    service->has_asked = true;
    service->asked_ns = interpreter_history_now(run);
}

static void note_served(const struct interpreter *run, struct service *service, uint64_t served)
{
    if (served != service->served) service->served_ns = interpreter_history_now(run);
    service->served = served;
}

void interpreter_note_request(struct interpreter *run, const struct command *operation)
{
    CHECK(verb_is_operation(operation->verb));
    note_asked(run, &run->outage.any);
    if (operation->verb != VERB_GET) note_asked(run, &run->outage.writes);
}

void interpreter_count_served(struct interpreter *run)
{
    if (run->backend->count_served == NULL) return;
    if (run->has_load) note_asked(run, &run->outage.any);
    if (run->has_load && run->conditions.load_has_writes) note_asked(run, &run->outage.writes);

    struct served served = run->backend->count_served(run->backend->state);
    note_served(run, &run->outage.any, served.operations);
    note_served(run, &run->outage.writes, served.writes);
}

uint64_t interpreter_outage_limit_ns(const struct interpreter *run, const struct expect_view *view)
{
    uint64_t election_ms = coverage_election_ms(&view->coverage);
    if (program_has(view->coverage.program, OBEYS_SETTINGS))
        election_ms = run->plan->settings.election_max_ns / NS_PER_MS;

    if (election_ms > ELECTION_MS_MAX) return TIME_NEVER;
    return time_scale_wait(OUTAGE_NS, (uint32_t)election_ms);
}

/* Return for how long a majority could work, but has not given this service. */
static uint64_t quiet_ns(const struct interpreter *run, const struct service *service)
{
    uint64_t calm_ns = conditions_healthy_since_ns(&run->conditions, HEALTH_MAJORITY);
    uint64_t excused_ns = MAX_OF(run->outage.excused_ns, run->conditions.held_ns);
    uint64_t start_ns = MAX_OF(calm_ns, MAX_OF(service->served_ns, excused_ns));
    uint64_t now_ns = interpreter_history_now(run);
    return now_ns - MIN_OF(start_ns, now_ns);
}

/* Return true if a client has asked for this service, and no client has got it since. */
static bool has_unserved_request(const struct interpreter *run, const struct service *service)
{
    uint64_t calm_ns = conditions_healthy_since_ns(&run->conditions, HEALTH_MAJORITY);
    if (!service->has_asked) return false;

    bool has_served_since_fault = service->served > 0 && service->served_ns > calm_ns;
    if (!has_served_since_fault) return service->asked_ns >= calm_ns;

    /* a success is noticed only at the next sample, and the newest requests may be under way */
    return service->asked_ns > service->served_ns + 2 * SAMPLE_INTERVAL_NS;
}

static bool has_lost_leader(const struct interpreter *run, const struct expect_view *view)
{
    const struct step step = { .kind = STEP_WAIT, .expect = EXPECT_LEADER };
    return run->outage.any.served > 0 &&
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

/* ---- probes ---- */

static bool uses_key(const struct plan *plan, const char *key)
{
    for (const struct step *step = plan->steps; step < plan->steps + plan->count; step++) {
        const char *used = step->command != NULL ? step->command->key : step->key;
        if (used != NULL && strcmp(used, key) == 0) return true;
    }
    return false;
}

/* The key is a number, because some nodes accept no others. A load counts its keys from 1. */
struct command interpreter_own_write(struct interpreter *run)
{
    char *key = run->result.own_key;
    if (key[0] == '\0') {
        snprintf(key, sizeof(run->result.own_key), "0");
        for (int number = LOAD_KEYS_MAX; uses_key(run->plan, key); number--)
            snprintf(key, sizeof(run->result.own_key), "%d", number);
    }
    return (struct command){ .verb = VERB_PUT, .key = key, .value = "1" };
}

/* Return true if a probe has just ended without success. */
static bool poll_probe(struct interpreter *run, const struct command *probe)
{
    struct outage_watch *outage = &run->outage;
    bool is_write = probe->verb != VERB_GET;
    if (is_write != outage->is_probe_write) outage->probe = NULL;
    outage->is_probe_write = is_write;

    if (outage->probe == NULL && run->now_ns >= outage->next_probe_ns) {
        if (interpreter_submit(run, probe, &outage->probe) != ERR_OK) outage->probe = NULL;
        else if (!is_write) run->result.tolerance.operations.of[OPERATION_GET]++;

        outage->next_probe_ns = run->now_ns + interpreter_patience_ns(run, PROBE_INTERVAL_NS);
        return outage->probe == NULL;
    }

    struct answer answer;
    if (outage->probe == NULL ||
        !run->backend->get_answer(run->backend->state, outage->probe, &answer))
        return false;

    outage->probe = NULL;
    return answer.status != HISTORY_OK;
}

/* ---- outages ---- */

void interpreter_fail_outage(struct interpreter *run, const struct command *operation,
                             const char *subject, uint64_t length_ns)
{
    struct question question = command_question(operation, length_ns);
    uint64_t cluster_ns = run->backend->cluster_now(run->backend->state);
    question.is_read = operation->verb == VERB_GET;
    question.since_ns = cluster_ns - MIN_OF(length_ns, cluster_ns);

    char headline[MESSAGE_SIZE];
    snprintf(headline, sizeof(headline), "%s succeeded for %llus, although a majority could work",
             subject, U(length_ns / NS_PER_S));

    run->outage.failure = headline;
    interpreter_fail_stalled(
        run, NULL, question,
        question.is_read ? "if the cluster only needs more time, write `wait value KEY within 5m` "
                           "after the last fault or repair"
                         : "if the cluster only needs more time, keep writing, and write `wait "
                           "value KEY VALUE within 5m`");
    run->outage.failure = NULL;
}

/* Return the service that may have an outage, or NULL. Unless `is_ending`, the outage must have
 * lasted for `long_ns`. */
static const struct service *find_suspect(const struct interpreter *run,
                                          const struct expect_view *view, uint64_t long_ns,
                                          bool is_ending)
{
    const struct service *any = &run->outage.any, *writes = &run->outage.writes;
    bool is_long = quiet_ns(run, any) >= long_ns;
    if (has_unserved_request(run, any) ? is_long || is_ending
                                       : is_long && has_lost_leader(run, view))
        return any;

    /* a test in which no write has ever worked fails anyway, so it need not outlast its plan */
    bool is_due = quiet_ns(run, writes) >= long_ns || (is_ending && writes->served > 0);
    return is_due && has_unserved_request(run, writes) ? writes : NULL;
}

/* Return true while there may be an outage. */
static bool examine(struct interpreter *run, bool is_ending)
{
    struct outage_watch *outage = &run->outage;
    uint64_t now_ns = interpreter_history_now(run);
    interpreter_count_served(run);

    /* quick steps between the pauses of a plan must not keep resetting the time */
    bool has_own_deadline = awaits_progress(run);
    if (has_own_deadline && run->now_ns >= run->step_start_ns + SAMPLE_INTERVAL_NS)
        outage->excused_ns = now_ns;

    /* a peer that was starting may have completed the majority since the last look */
    const struct service *quietest = outage->writes.has_asked ? &outage->writes : &outage->any;
    bool may_be_outage =
        is_ending || run->conditions.is_harsh || quiet_ns(run, quietest) >= OUTAGE_NS / 2;
    if (!may_be_outage) return false;

    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    conditions_observe(&run->conditions, &view, now_ns);

    uint64_t max_ns = interpreter_outage_limit_ns(run, &view);
    if (run->conditions.is_blocked || max_ns == TIME_NEVER) return false;

    const struct service *suspect = find_suspect(run, &view, max_ns / 2, is_ending);
    if (suspect == NULL) return false;

    bool serves_reads = suspect == &outage->writes;
    struct command probe = serves_reads ? interpreter_own_write(run) : read_command;
    bool has_failed_probe = poll_probe(run, &probe);
    outage->is_proven = quiet_ns(run, suspect) >= max_ns && (outage->is_proven || has_failed_probe);
    if (outage->is_proven && !has_own_deadline)
        interpreter_fail_outage(run, &probe, serves_reads ? "no write has" : "no operation has",
                                quiet_ns(run, suspect));
    return run->result.end == PLAN_RUNNING;
}

void interpreter_watch_outage(struct interpreter *run)
{
    struct outage_watch *outage = &run->outage;
    if (run->backend->count_served == NULL || run->now_ns < outage->next_sample_ns) return;

    bool is_probing = examine(run, false);
    outage->next_sample_ns = run->now_ns + (is_probing ? OBSERVE_INTERVAL_NS : SAMPLE_INTERVAL_NS);
    if (!is_probing) outage->probe = NULL;
}

bool interpreter_awaits_recovery(struct interpreter *run)
{
    bool is_watched = run->backend->count_served != NULL && !run->outage.is_waived;
    return is_watched && run->result.end == PLAN_RUNNING && examine(run, true);
}
