/* tests/cluster/live/live_backend_test.c - a run on a live cluster detects deliberate errors: a
 * second leader, and an impossible history. */
#include "base/process/spawn.h"
#include "cluster/live/control/live_backend.h"
#include "cluster/live/control/supervisor.h"
#include "fault/interpreter/interpreter.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/wording.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

static struct supervisor supervisor;
static struct live_backend live;
static struct plan planted_plan;

static uint32_t wait_for_leader(struct interpreter *interpreter)
{
    struct cluster_view view = { 0 };
    struct patience patience = patience_begin();
    while (view.leader == 0) {
        supervisor_poll(&supervisor, live_backend_real_ns(&live, interpreter_wake_ns(interpreter)));
        assert_int_equal(interpreter_poll(interpreter), PLAN_RUNNING);
        cluster_get_view(supervisor.cluster, &view);
        if (view.leader == 0) patience_wait(&patience, "a leader", __FILE__, __LINE__);
    }
    return view.leader;
}

/* Forge an event in a dead peer's trace, claiming that the peer became leader in the current
 * leader's term. */
static void plant_second_leader(uint32_t leader)
{
    struct status_page page;
    uint32_t dead = leader % 3 + 1;
    assert_true(cluster_read_status(supervisor.cluster, leader, &page));
    assert_int_equal(cluster_kill_peer(supervisor.cluster, dead, false), ERR_OK);
    struct trace_event event = { .time_ns = cluster_now_ns(supervisor.cluster),
                                 .kind = TRACE_BECAME_LEADER,
                                 .self = (uint8_t)dead,
                                 .term = page.term,
                                 .votes = 2,
                                 .voters = 3 };
    trace_write(region_trace(supervisor.cluster->region, dead), &event);
}

static void safety_violation_stops_all_peers(void **state)
{
    UNUSED(state);
    static char text[] = "cluster 3\nwait leader\nwait 1h\n";
    struct parse_error error;
    char *tap_text = NULL;
    size_t tap_bytes = 0;
    struct tap tap = { .file = open_memstream(&tap_text, &tap_bytes) };
    struct supervisor_config config = {
        .cluster = { .name = "planted", .slots = 3, .seed = 1, .settings = preset_settings("fast") }
    };
    assert_int_equal(plan_parse(text, strlen(text), &planted_plan, &error), ERR_OK);
    assert_int_equal(supervisor_open(&config, &supervisor), ERR_OK);
    live_backend_open(&live, &supervisor);
    struct interpreter *interpreter = interpreter_open(&live.backend, &planted_plan, &tap);
    uint32_t leader = wait_for_leader(interpreter);
    plant_second_leader(leader);
    struct patience patience = patience_begin();
    while (interpreter_poll(interpreter) == PLAN_RUNNING) {
        supervisor_poll(&supervisor, live_backend_real_ns(&live, interpreter_wake_ns(interpreter)));
        patience_wait(&patience, "the violation", __FILE__, __LINE__);
    }
    assert_int_equal(interpreter_result(interpreter)->end, PLAN_UNSAFE);
    for (uint32_t id = 1; id <= 3; id++)
        assert_true(supervisor.cluster->children[id].paused || id == leader % 3 + 1);
    supervisor_close(&supervisor);
    interpreter_close(interpreter);
    live_backend_close(&live);
    plan_free(&planted_plan);
    fclose(tap.file);
    assert_non_null(strstr(tap_text, "not ok "));
    assert_non_null(strstr(tap_text, "# first: at "));
    assert_non_null(strstr(tap_text, "# second: at "));
    /* the report shows both conflicting events */
    assert_true(count_matches(tap_text, worded("<<BECAME_LEADER>>")) >= 2);
    free(tap_text);
}

/* If a get returns a value that was never written, the run reports that its history is not
 * linearizable. */
static void impossible_history_is_reported(void **state)
{
    UNUSED(state);
    static const struct linearizable_limits limits = { 1 << 20, TIME_NEVER };
    static const struct operation operations[] = {
        { .client = 1,
          .op = OPERATION_PUT,
          .key = "k",
          .value = "new",
          .call_ns = 10,
          .return_ns = 20 },
        { .client = 2,
          .op = OPERATION_GET,
          .key = "k",
          .output = "old",
          .call_ns = 30,
          .return_ns = 40 },
    };
    struct history history;
    struct checker_process check = { 0 };
    enum linearizable_verdict verdict;
    char *report;
    history_init(&history);
    for (size_t i = 0; i < COUNT(operations); i++)
        assert_int_equal(history_add(&history, &operations[i]), ERR_OK);
    assert_int_equal(checker_process_start(&check, &history, &limits), ERR_OK);
    history_free(&history);
    WAIT_UNTIL(checker_process_poll(&check, &verdict, &report) == ERR_OK);
    assert_int_equal(verdict, LINEARIZABLE_NO);
    assert_non_null(strstr(report, "not linearizable"));
    assert_non_null(strstr(report, "get k: old"));
    free(report);
}

static int crash(void *context)
{
    UNUSED(context);
    return raise(SIGKILL);
}

/* If the checker crashes, the run reports an error instead of an undecided history. */
static void crashed_checker_is_reported(void **state)
{
    UNUSED(state);
    struct checker_process check = { .report_fd = memfd_create("report", MFD_CLOEXEC) };
    enum linearizable_verdict verdict;
    char *report;
    err_t err;
    assert_int_equal(process_start("checker", crash, NULL, &check.pid), ERR_OK);
    WAIT_UNTIL((err = checker_process_poll(&check, &verdict, &report)) != ERR_EMPTY);
    assert_int_equal(err, ERR_SYSTEM);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(safety_violation_stops_all_peers),
        IN_SANDBOX(impossible_history_is_reported),
        IN_SANDBOX(crashed_checker_is_reported),
    };
    return cmocka_run_group_tests_name("live_backend", tests, NULL, NULL);
}
