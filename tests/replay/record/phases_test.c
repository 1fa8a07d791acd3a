/* tests/replay/record/phases_test.c - each fault begins a phase, and the table says what it has
 * cost. */
#include <stdlib.h>
#include <string.h>

#include "replay/model/replay.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/stories.h"
#include "viz/paint/panes/phase_table.h"

#define LOAD "at 1s load put 100/s\nwait 2s\n"
#define KILLS "kill 5\nwait 500ms\nrestart 5\nwait 500ms\n"

static struct phases phases;
static const struct phase *rows[PHASES_MAX];

/* Fill `phases` and `rows`, free the recording, and return the number of rows. */
static int measure_recording(struct recording *recording)
{
    struct model *model = recording_model(recording);
    recording_show(recording, recording_end(recording) - 1, model);
    phases = model->numbers.phases;
    model_free(model);
    recording_free(recording);
    return phase_table_rows(&phases, rows);
}

/* Leave out the row of the commands with which record_faults elects peer 1. */
static int measure(const char *faults)
{
    int count = measure_recording(record_faults(faults));
    if (count == 0) return 0;

    assert_int_equal(rows[0]->command[0].verb, VERB_DELAY);
    memmove(rows, rows + 1, --count * sizeof(rows[0]));
    return count;
}

static const struct name_row {
    const char *name, *faults, *phases;
} name_rows[] = {
    { "a run without a load has no rows", "at 1s kill 2\nwait 1s\n", "" },
    { "a fault after the load has a row", LOAD "load off\nwait 1s\nkill 2\nwait 1s\n",
      "[load put 100/s][kill 2]" },
    { "a fault at the very end has a row", LOAD "kill 2\n", "[load put 100/s][kill 2]" },
    { "a fault just before the load ends has a row", LOAD "kill 2\nwait 100ms\nload off\nwait 1s\n",
      "[load put 100/s][kill 2]" },
    { "each fault has a row", LOAD "kill 2 3\nwait 1s\nslow-disk 5ms on 4\nwait 1s\n",
      "[load put 100/s][kill 2 3][slow-disk 5ms on 4]" },
    { "simultaneous faults share a row",
      LOAD "kill 2\npause 3\nheal\nisolate 4\nresume 3\nwait 1s\n",
      "[load put 100/s][kill 2, pause 3, 2 more, resume 3]" },
    { "a slider keeps only its last value",
      LOAD "drop 1% on all\nwait 100ms\ndrop 5% on all\nwait 1s\n",
      "[load put 100/s][drop 5% on all]" },
    { "a slider that keeps moving has one row",
      LOAD "drop 1% on all\nwait 300ms\ndrop 2% on all\nwait 300ms\ndrop 5% on all\nwait 1s\n",
      "[load put 100/s][drop 5% on all]" },
    { "a fault on other links replaces nothing", LOAD "drop 1% on 2\ndrop 5% on 3\nwait 1s\n",
      "[load put 100/s][drop 1% on 2, drop 5% on 3]" },
    { "a command that changes no link has no row", LOAD "heal\nwait 1s\nheal\nwait 1s\n",
      "[load put 100/s][heal]" },
};

static void phases_are_named(void **state)
{
    const struct name_row *row = *state;
    char text[512] = "", name[PHASE_NAME_SIZE];
    struct out out = { text, sizeof(text), 0 };
    for (int i = 0, count = measure(row->faults); i < count; i++)
        out_add(&out, "[%s]", phase_name(rows[i], name));
    assert_string_equal(text, row->phases);
}

static void killing_the_leader_costs_an_election_timeout(void **state)
{
    UNUSED(state);
    assert_int_equal(measure(LOAD "kill 1\nwait 2s\nrestart 1\nwait 1s\n"), 3);
    assert_in_range(phase_commits_per_s(rows[0]), 95, 105);
    assert_int_equal(rows[0]->new_leaders, 0);
    assert_int_equal(rows[1]->new_leaders, 1);
    assert_in_range(rows[1]->longest_gap_ns / NS_PER_MS, 150, 700);
    assert_in_range(rows[2]->lag, rows[1]->commits - 5, rows[1]->commits + 20);
    assert_false(phase_table_cell(&phases, rows[1], PHASE_MEDIAN).is_worse);
}

/* A latency counts for the phase in which its entry was appended (PH2). */
static void backlog_belongs_to_the_fault(void **state)
{
    UNUSED(state);
    assert_int_equal(measure(LOAD "cut 2 3 4 5 > 1\nwait 2s\nheal\nwait 2s\n"), 3);
    assert_in_range(phase_latency_ns(rows[1], 99) / NS_PER_MS, 1800, 2300);
    assert_in_range(phase_latency_ns(rows[2], 99) / NS_PER_MS, 0, 200);
    assert_true(phase_table_cell(&phases, rows[1], PHASE_RATE).is_worse);
    assert_true(phase_table_cell(&phases, rows[1], PHASE_GAP).is_worse);
    assert_false(phase_table_cell(&phases, rows[2], PHASE_RATE).is_worse);
}

static void lighter_load_is_not_worse(void **state)
{
    UNUSED(state);
    assert_int_equal(measure(LOAD "load put 20/s\nwait 2s\nkill 5\nwait 2s\n"), 3);
    assert_false(phase_table_cell(&phases, rows[2], PHASE_RATE).is_worse);
}

static void percentiles_are_within_three_percent(void **state)
{
    UNUSED(state);
    phases = (struct phases){ 0 };
    assert_string_equal(phase_table_cell(&phases, &phases.phase[0], PHASE_P99).text, "-");
    for (uint64_t ms = 1; ms <= 1000; ms++) phases_add_latency(&phases, 0, ms * NS_PER_MS);
    for (uint32_t percent = 1; percent <= 100; percent++)
        assert_in_range(phase_latency_ns(&phases.phase[0], percent) / NS_PER_US, percent * 9700,
                        percent * 10300);
}

static void late_dashboard_measures_only_what_it_sees(void **state)
{
    UNUSED(state);
    char name[PHASE_NAME_SIZE];
    measure(LOAD "kill 2\nwait 1s\n");
    phases_restart(&phases);
    phases_advance(&phases, phases.phase[0].start_ns + NS_PER_S);
    phases_add_commits(&phases, 7);
    assert_int_equal(phase_table_rows(&phases, rows), 1);
    assert_int_equal(phase_commits_per_s(rows[0]), 7);
    assert_string_equal(phase_name(rows[0], name), "kill 2");
}

static void table_is_exported_and_drawn(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    char plan[2048];
    struct out out = { plan, sizeof(plan), 0 };
    out_add(&out, "cluster 5 seed 1\n" LOAD);
    for (int i = 0; i < PHASES_MAX / 2; i++) out_add(&out, KILLS);
    assert_contains(RUN("sim", "--record", path, "--phases", "-", sandbox_file("a.plan", plan)).out,
                    "Earlier phases are left out.");
    const char *text = RUN("play", path, "--phases", "-", "--from=3200ms", "--to=4s").out;
    assert_phrases(text, (const char *[]){ "commits/s", "00:03.000  kill 5", "restart 5", NULL });
    assert_null(strstr(text, "load"));
    assert_contains(RUN("play", path, "--phases", "-", "--to=500ms").out, "needs a load");
    /* a small table keeps the row that the others are compared with */
    text = RUN("play", path, "--at=9900ms", "--dump", "numbers", "--size", "80x24").out;
    assert_phrases(text, (const char *[]){ " of 1", "load put 100/s", "00:09.0  kill 5", NULL });
    /* a zoomed pane has room for all 15 phases */
    text =
        RUN("play", path, "--at=9900ms", "--dump", "numbers", "--keys=z", "--size", "120x40").out;
    assert_phrases(text, (const char *[]){ "00:03.0  kill 5", "00:09.0  kill 5", NULL });
}

static void clients_notice_an_outage_that_commit_times_hide(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    const char *plan = "cluster 5 seed 1\n" LOAD "kill leader\nwait 2s\nrestart all\nwait 1s\n";
    assert_int_equal(RUN("sim", "--record", path, sandbox_file("a.plan", plan)).code, 0);
    assert_int_equal(measure_recording(load_recording(path)), 3);
    assert_in_range(rows[1]->longest_call_ns / NS_PER_MS, 150, 1000);
    assert_false(phase_table_cell(&phases, rows[1], PHASE_P99).is_worse);
    assert_true(phase_table_cell(&phases, rows[1], PHASE_CALL).is_worse);
    assert_false(phase_table_cell(&phases, rows[2], PHASE_CALL).is_worse);
}

static void fault_of_clients_begins_a_phase(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    const char *plan = "cluster 3 seed 1\n" LOAD "cut clients > all\nwait 2s\nheal\nwait 1s\n";
    assert_int_equal(RUN("sim", "--record", path, sandbox_file("a.plan", plan)).code, 0);
    assert_int_equal(measure_recording(load_recording(path)), 3);
    assert_true(rows[0]->longest_gap_ns < NS_PER_S);
    assert_true(rows[1]->longest_gap_ns > NS_PER_S);
}

static void clients_that_give_up_are_counted(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file(
        "a.plan",
        "cluster 3 seed 1\nat 1s load put 20/s clients 4\nwait 2s\npause all\nwait 12s\n");

    const char *summary = RUN("sim", "-v", plan).out;
    assert_int_equal(field_number(summary, "gave_up"), 12);
    assert_int_equal(field_number(summary, "latency_p99_us"), 5000000);

    RUN_WITH_RESULT("sim", "--seeds", "1..2", plan);
    assert_int_equal(result_number("gave_up_after_ms.samples"), 24);
    assert_int_equal(result_number("latency_us.p99"), 5000000);
}

static void phases_count_unanswered_calls(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    const char *plan = "cluster 3 seed 1\nat 1s load put 20/s clients 4\nwait 2s\nkill 1 2\nwait "
                       "7s\nrestart all\nwait 2s\npause all\nwait 3s\n";
    assert_int_equal(RUN("sim", "--record", path, sandbox_file("a.plan", plan)).code, 0);

    assert_int_equal(measure_recording(load_recording(path)), 4);
    assert_int_equal(rows[0]->gave_up, 0);
    assert_int_equal(rows[1]->gave_up, 4);
    assert_int_equal(rows[1]->longest_call_ns / NS_PER_S, 5);
    assert_int_equal(rows[3]->gave_up, 4); /* while no peer has an event */
}

static void time_without_a_waiting_client_is_no_outage(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    const char *plan = "cluster 5 seed 1\nat 1s load put 2/s clients 1\nwait 3s\n";
    assert_int_equal(RUN("sim", "--record", path, sandbox_file("a.plan", plan)).code, 0);
    assert_int_equal(measure_recording(load_recording(path)), 1);
    assert_in_range(rows[0]->longest_gap_ns / NS_PER_MS, 0, 10);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        IN_SANDBOX(killing_the_leader_costs_an_election_timeout),
        IN_SANDBOX(backlog_belongs_to_the_fault),
        IN_SANDBOX(lighter_load_is_not_worse),
        cmocka_unit_test(percentiles_are_within_three_percent),
        IN_SANDBOX(late_dashboard_measures_only_what_it_sees),
        IN_SANDBOX(table_is_exported_and_drawn),
        IN_SANDBOX(clients_notice_an_outage_that_commit_times_hide),
        IN_SANDBOX(fault_of_clients_begins_a_phase),
        IN_SANDBOX(clients_that_give_up_are_counted),
        IN_SANDBOX(phases_count_unanswered_calls),
        IN_SANDBOX(time_without_a_waiting_client_is_no_outage),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(name_rows, name, phases_are_named, sandbox_setup, sandbox_teardown);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("phases");
}
