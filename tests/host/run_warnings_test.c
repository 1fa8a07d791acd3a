/* tests/host/run_warnings_test.c - a warning belongs to its own run, and a written disk fault
 * applies, or else the plan does not pass. */
#include "base/exit_code.h"
#include "tests/harness/control.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/seccomp.h"
#include "tests/harness/sizes.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define TEMPLATE "examples/raft.py"
#define UNDECLARED "tests/host/programs/variant.py raft syncs"
#define WARNS_AFTER_RESTART "tests/host/programs/warner.py restart"
#define WARNS_ONCE "tests/host/programs/warner.py once"

#define WORKS "cluster 3\nput x 1\nget x\n"
#define RESTARTS "cluster 3\nput x 1\nkill follower\nrestart all\nput x 2\nwait logs equal\n"
#define POWER_CUT "cluster 3\nput x 1\npower-cut all\nrestart all\nexpect value x 1 within 10s\n"

/* Create a folder with the plans a.plan and b.plan. */
static const char *folder_of(const char *first, const char *second)
{
    assert_int_equal(mkdir(sandbox_path("suite"), 0700), 0);
    sandbox_file("suite/a.plan", first);
    sandbox_file("suite/b.plan", second);
    return sandbox_path("suite");
}

static int restore_environment(void **state)
{
    unsetenv("RINGSIDE_DISK_FAULTS");
    return sandbox_teardown_failed(state);
}

/* ---- warnings ---- */

static const struct spread_row {
    const char *name, *subcommand, *workers;
} spreads[] = {
    { "a warning stays with its plan", "sim", "-j1" },
    { "a warning stays with its plan in two workers", "sim", "-j2" },
    { "a warning stays with its plan in real time", "run", "-j1" },
};

static void later_plan_passes(void **state)
{
    const struct spread_row *row = *state;
    struct output output = RUN_WITH_RESULT(row->subcommand, "--node", WARNS_AFTER_RESTART,
                                           "--strict", row->workers, folder_of(RESTARTS, WORKS));
    assert_int_equal(output.code, EXIT_UNMET);
    assert_contains(output.out, "slow recovery");
    assert_string_equal(result_text("results.0.verdict"), "warning");
    assert_string_equal(result_text("results.1.verdict"), "passed");
    sandbox_delete_warning_logs(output.out);
}

static void each_plan_gets_a_warning_that_a_process_sends_once(void **state)
{
    UNUSED(state);
    RUN_WITH_RESULT("sim", "--node", WARNS_ONCE, "--strict", "-j1", folder_of(POWER_CUT, WORKS));
    assert_string_equal(result_text("results.0.verdict"), "warning");
    assert_string_equal(result_text("results.1.verdict"), "warning");
}

static void missed_disk_fault_stays_with_its_plan(void **state)
{
    UNUSED(state);
    setenv("RINGSIDE_DISK_FAULTS", "off", 1);
    struct output output =
        RUN_WITH_RESULT("sim", "--node", TEMPLATE, "-j1", folder_of(POWER_CUT, WORKS));
    assert_int_equal(output.code, EXIT_INPUT);
    assert_string_equal(result_text("results.1.verdict"), "passed");
}

/* ---- power cuts without `syncs` ---- */

static const struct refusal_row {
    const char *name, *subcommand, *option;
} refusals[] = {
    { "sim refuses a power cut without syncs", "sim", NULL },
    { "run refuses a power cut without syncs", "run", NULL },
    { "up refuses a power cut without syncs", "up", "--headless" },
};

static void written_power_cut_is_refused(void **state)
{
    const struct refusal_row *row = *state;
    struct output output =
        RUN(row->subcommand, "--node", UNDECLARED, sandbox_file("plan", POWER_CUT), row->option);
    assert_int_equal(output.code, EXIT_INPUT);
    assert_contains(output.err, "plan:3: power-cut: the nodes do not declare `syncs`");
}

static void folder_skips_a_power_cut_without_syncs(void **state)
{
    UNUSED(state);
    struct output output =
        RUN_WITH_RESULT("sim", "--node", UNDECLARED, folder_of(POWER_CUT, WORKS));
    assert_int_equal(output.code, EXIT_OK);
    assert_string_equal(result_text("results.0.verdict"), "not run");
    assert_contains(value_after(output.out, "skip "), "a.plan");
}

static void random_plans_have_power_cuts_only_with_syncs(void **state)
{
    UNUSED(state);
    assert_contains(RUN("sim", "--node", TEMPLATE, "--seeds=1..200", "--show").out, "power-cut");

    struct output output = RUN("sim", "--node", UNDECLARED, "--seeds=1..200", "--show");
    assert_contains(output.out, "kill all");
    assert_null(strstr(output.out, "power-cut"));
}

/* ---- other faults that miss ---- */

static const struct typed_row {
    const char *name, *node, *setting, *line, *reason;
} typed[] = {
    { "a typed power cut needs syncs", UNDECLARED, "on", "power-cut 1", "do not declare `syncs`" },
    { "a typed power cut needs the filter", TEMPLATE, "off", "power-cut 1", "seccomp" },
    { "a typed disk error needs the filter", TEMPLATE, "off", "fail-disk eio", "seccomp" },
};

static void typed_fault_is_refused(void **state)
{
    const struct typed_row *row = *state;
    struct ringside cluster;
    setenv("RINGSIDE_DISK_FAULTS", row->setting, 1);
    ringside_up(&cluster, 3, (const char *[]){ "--node", row->node, NULL });

    struct output output = RUN("do", "--name", cluster.name, row->line);
    assert_int_equal(output.code, EXIT_INPUT);
    assert_contains(output.err, row->reason);
    assert_true(ringside_peer_flag(&cluster, 1, "alive"));

    control_do(&cluster.control, "fail-disk off");
    assert_int_equal(ringside_down(&cluster), EXIT_OK);
    ringside_close(&cluster);
}

static void up_has_no_verdict_if_its_plan_misses_the_disks(void **state)
{
    UNUSED(state);
    struct program program;
    setenv("RINGSIDE_DISK_FAULTS", "off", 1);
    const char *plan = sandbox_file("plan", "cluster 1\npower-cut 1\nrestart 1\nput done 1\n");
    program_start(&program,
                  (const char *const[]){ "up", "--headless", "--node", TEMPLATE, plan, NULL });
    WAIT_UNTIL(strcmp(RUN("get", "done").out, "1\n") == 0);

    assert_int_equal(RUN("down").code, EXIT_OK);
    struct output output = program_finish(&program);
    assert_int_equal(output.code, EXIT_INPUT);
    assert_contains(output.err, "not checked: disk faults");
}

static const struct idle_row {
    const char *name, *node, *plan, *reason;
} idles[] = {
    { "a slow disk meets a sync", TEMPLATE, WORKS "slow-disk 10ms\nput x 2\n", NULL },
    { "a slow disk meets no sync", TEMPLATE, WORKS "wait 1s\nslow-disk 10ms\nwait 1s\n",
      "slow-disk had no effect" },
    { "an optional slow disk meets no sync", TEMPLATE,
      "cluster 3 faults optional\nput x 1\nget x\nwait 1s\nslow-disk 10ms\nwait 1s\n", NULL },
};

static void idle_disk_fault_fails(void **state)
{
    const struct idle_row *row = *state;
    skip_without_seccomp();

    struct output output = RUN("sim", "--node", row->node, sandbox_file("plan", row->plan));
    assert_int_equal(output.code, row->reason != NULL ? EXIT_UNMET : EXIT_OK);
    if (row->reason != NULL) assert_contains(output.out, row->reason);
}

#define TEST(function) cmocka_unit_test_setup_teardown(function, sandbox_setup, restore_environment)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(each_plan_gets_a_warning_that_a_process_sends_once),
        TEST(missed_disk_fault_stays_with_its_plan),
        TEST(folder_skips_a_power_cut_without_syncs),
        TEST(random_plans_have_power_cuts_only_with_syncs),
        TEST(up_has_no_verdict_if_its_plan_misses_the_disks),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(spreads, name, later_plan_passes, sandbox_setup, restore_environment);
    GROUP_ROWS_WITH(refusals, name, written_power_cut_is_refused, sandbox_setup,
                    restore_environment);
    GROUP_ROWS_WITH(typed, name, typed_fault_is_refused, sandbox_setup, restore_environment);
    GROUP_ROWS_WITH(idles, name, idle_disk_fault_fails, sandbox_setup, restore_environment);

    TESTS_IN(SHORT_RUN, "a warning stays with its plan");
    TESTS_IN(SHORT_RUN, "sim refuses *");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("run warnings");
}
