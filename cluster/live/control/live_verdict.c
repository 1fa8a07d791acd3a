/* cluster/live/control/live_verdict.c - turns deaths, broken rules and wrong answers into one
 * failure. */
#include "cluster/live/control/live_verdict.h"

#include "base/events/node_problem.h"
#include "base/words/trace_text.h"

#include <unistd.h>

/* A command that is told to stop must also save its files in time (IR1). */
static const uint64_t LAST_CHECK_NS = 3 * NS_PER_S;

uint64_t live_verdict_fail(struct supervisor *supervisor, const struct violation *violation)
{
    struct cluster *cluster = supervisor->cluster;
    struct trace_event mark = violation_event(violation);
    bool is_unsafe = mark.kind == TRACE_UNSAFE;
    bool has_failed = cluster->page.first_violation.reason != VIOLATION_NONE;
    if (supervisor->violated || (has_failed && !is_unsafe)) return supervisor->failed_ns;

    supervisor->violated = is_unsafe;
    cluster->page.violations = is_unsafe;
    cluster->page.first_violation = *violation;
    cluster_publish_page(cluster);
    return supervisor->failed_ns = cluster_add_event(cluster, mark);
}

/* ---- crashes ---- */

/* Any invalid line is a failure, because it may have been meant as a report or an answer. */
static bool find_invalid_line(const struct trace_event *event, struct node_failure *failure)
{
    if ((node_problem_bit(event) & PROBLEMS_OF_INVALID_LINES) == 0) return false;

    failure->violation = VIOLATION(NODE_PROBLEM, .peer = event->self, .signature = event->extra);
    trace_event_text(event, failure->violation.detail, sizeof(failure->violation.detail));
    return true;
}

static bool find_crash(const struct cluster *cluster, const struct trace_event *death,
                       struct node_failure *failure)
{
    uint32_t peer = death->other;
    bool has_exited = death->signal_number == 0;
    if (death->signal_number == SIGKILL) return false;
    if (has_exited && death->exit_code == BRIDGE_EXIT_AFTER_DISK_ERROR) return false;

    /* a peer is right to refuse files that a command has damaged, or that came with --data */
    bool may_be_damaged =
        peer_in(cluster->damaged_on_purpose, peer) || cluster->config.data_dir != NULL;
    if (has_exited && death->exit_code == PEER_EXIT_DAMAGED && may_be_damaged) return false;

    bool has_node_ended = has_exited && death->exit_code == BRIDGE_EXIT;
    if (has_node_ended && node_files_read_failure(&cluster->node_files, peer, failure)) return true;

    failure->violation = VIOLATION(PEER_DIED, .peer = peer);
    violation_set_detail(&failure->violation, cluster->children[peer].death_reason);
    return true;
}

void live_verdict_see(struct supervisor *supervisor, const struct trace_event *event)
{
    struct node_failure *failure = &supervisor->peer_failure;
    if (failure->violation.reason != VIOLATION_NONE) return;

    /* after a broken rule, a crash is only a consequence; after a wrong answer, it is a clue */
    enum failure_kind known = violation_kind(&supervisor->cluster->page.first_violation);
    if (supervisor->violated && known != FAILURE_LINEARIZABILITY) return;

    bool has_failed = false;
    if (event->kind == TRACE_DIED) has_failed = find_crash(supervisor->cluster, event, failure);
    if (node_problem_bit(event) != 0) has_failed = find_invalid_line(event, failure);

    /* the signal that stops the cluster may also have been sent to its peers */
    if (has_failed && supervisor->config.is_watched && !supervisor->stop)
        live_verdict_fail(supervisor, &failure->violation);
}

/* ---- wrong answers ---- */

/* Add the load's operations that contradict each other to the trace, so that they can be shown. The
 * clock can convert their real times only back to its last change. */
static void trace_load_operations(struct cluster *cluster, const struct wrong_answer *wrong)
{
    struct clock_state clock;
    CHECK(clock_read(region_clock(cluster->region), &clock));
    for (uint32_t i = 0; i < wrong->event_count; i++) {
        struct trace_event event = wrong->events[i];
        if (event.time_ns < clock.real_ns) continue;

        event.time_ns = clock_time_at(&clock, event.time_ns);
        trace_write(region_trace(cluster->region, SUPERVISOR), &event);
    }
}

static void check_writes(struct supervisor *supervisor)
{
    struct violation violation;
    live_record_poll(&supervisor->clients);

    while (!supervisor->violated &&
           client_record_find_violation(supervisor->clients.record, &violation)) {
        if (safety_tolerates(trace_monitor_safety(supervisor->monitor), &violation)) continue;

        live_verdict_fail(supervisor, &violation);
        supervisor->must_pause = true;
    }
}

void live_verdict_poll(struct supervisor *supervisor)
{
    struct cluster *cluster = supervisor->cluster;
    check_writes(supervisor);
    if (supervisor->check == NULL) return;

    const struct wrong_answer *wrong = live_check_poll(supervisor->check, supervisor->load);
    if (wrong != NULL && !supervisor->violated) {
        struct violation violation = wrong->violation;
        safety_blame_clock(trace_monitor_safety(supervisor->monitor), &violation);
        trace_load_operations(cluster, wrong);
        live_verdict_fail(supervisor, &violation);
        supervisor->must_pause = true;
    }

    enum read_check reads = live_check_state(supervisor->check);
    if (reads == cluster->page.reads) return;
    cluster->page.reads = reads;
    cluster_publish_page(cluster);
}

/* ---- the end of a run ---- */

void live_verdict_finish(struct supervisor *supervisor)
{
    struct cluster *cluster = supervisor->cluster;
    trace_monitor_poll(supervisor->monitor);
    check_writes(supervisor);
    if (supervisor->check == NULL) return;

    for (uint32_t i = 0; i < cluster->config.clients; i++) cluster_kill_client(cluster, i);

    uint64_t end_ns = real_now_ns() + LAST_CHECK_NS;
    for (live_verdict_poll(supervisor); !supervisor->violated; live_verdict_poll(supervisor)) {
        if (live_check_is_idle(supervisor->check)) return;
        if (real_now_ns() >= end_ns) break;
        usleep(1000);
    }
    if (supervisor->violated) return;

    cluster->page.reads = READS_SKIPPED;
    cluster_publish_page(cluster);
}

void live_verdict_collect(const struct supervisor *supervisor, struct run_result *result)
{
    const struct cluster_page *page = &supervisor->cluster->page;
    const struct violation *failure = &page->first_violation;

    result->events_missed = page->missed;
    if (page->missed > 0)
        caveat_add_formatted(
            &result->caveats, CAVEAT_MISSED_EVENTS, NULL,
            "the safety checker missed %llu events; the verdict does not cover them",
            U(page->missed));
    if (page->reads == READS_SKIPPED)
        caveat_add(&result->caveats, CAVEAT_UNDECIDED_HISTORY, NULL,
                   "some reads were not checked, because they need too much memory or time");

    /* a checker can find a violation during the plan's last poll, or long after the plan's end */
    if (supervisor->violated && result->end != PLAN_UNSAFE) run_result_set_unsafe(result, failure);
    if (failure->reason == VIOLATION_PEER_DIED && result->end == PLAN_DONE) {
        result->end = PLAN_UNMET;
        result->violation = *failure;
    }
}
