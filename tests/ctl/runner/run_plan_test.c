/* tests/ctl/runner/run_plan_test.c - `ringside run` with one small plan per test: exit code and
 * output. */
#include "ctl/modes/real_mode.h"
#include "ctl/subcommands.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <string.h>

static const struct plan_row {
    const char *name, *plan;
    int code;
    const char *says[2];    /* parts of the default text */
    const char *details[3]; /* parts of what -v adds */
    struct fact facts[2];
} plan_rows[] = {
    { "a plan that passes",
      "cluster 3 seed 5\n"
      "wait leader\n"
      "load put+get+cas+del+append 200/s keys 4 clients 2\n"
      "wait 1s\n"
      "load off\n"
      "expect logs equal within 10s\n"
      "expect linearizable\n",
      .code = 0,
      { "ok   " },
      { "line 7: expect linearizable: ", " linearizable: \"yes\"\n", " seed: 5\n" } },
    { "every history is checked, even without an expectation",
      "cluster 3\nwait leader\nput a b\nexpect value a b within 10s\n", .code = 0,
      .details = { "ok   all operations of the run: " } },
    { "a cluster can have one peer", "cluster 1\nexpect leader within 10s\nput a b\n", .code = 0,
      .details = { "put a b: ok" } },
    { "a time limit starts when its line is executed",
      "cluster 3 preset hand\nrate 0\nstep 10s\nrate 1\ntimeout 1\nexpect leader within 5s\n",
      .code = 0, .details = { "ok   line 6: expect leader within 5s" } },
    { "each step waits for the effects of the previous one",
      "cluster 3 seed 1 preset hand\nrate 0\ntimeout 1\n"
      "step\nstep\nstep\nstep\nstep\nstep\nstep\nstep\nexpect leader 1 within 10s\n",
      .code = 0, .details = { "ok   line 12: expect leader 1" } },
    { "a plan can state what must not happen",
      "cluster 3\nwait leader\nwait commit 1\nkill 1 2\nput a 1 expect no answer for 300ms\n"
      "expect commits < 1 for 200ms\nexpect elections < 9\n",
      .code = 0,
      .details = { "ok   line 5: put a 1 expect no answer for 300ms\n",
                   "nothing to check: 0 of 1 operations succeeded",
                   "linearizable: \"nothing to check\"" } },
    { "an operation that must not succeed",
      "cluster 3\nwait leader\nput a 1 expect no answer\n",
      .code = 2,
      { "a.plan: line 3: put a 1 expect no answer: answered: ok\n" } },
    { "an election that must not happen",
      "cluster 3\nwait leader\nkill leader\nexpect elections < 1 for 20s\n",
      .code = 2,
      { " died while it led; line 4: ", " 1 leader was elected\n" } },
    { "a term that must not change",
      "cluster 3\nwait leader\nkill leader\nwait leader\nexpect term 1\n",
      .code = 2,
      { " the newest leader was elected in term " } },
    { "a commit that must not happen",
      "cluster 3\nwait leader\nput a 1\nexpect commits < 1\n",
      .code = 2,
      { " entries were committed" } },
    { "a plan can expect that nothing happens",
      "cluster 3 preset hand\nwait 1s\nexpect elections < 1\nexpect commits < 1\n", .code = 0,
      .facts = { { "counts.elections", .number = 0 } } },
    { "without operations there is nothing to check",
      "cluster 3\nwait leader\nexpect linearizable\n",
      .code = 2,
      { "nothing to check: the history contains no operations" } },
    { "a kill at after-raft-commit does not happen without a majority",
      "cluster 3 preset hand\ntimeout 1\nwait leader 1\nkill 1 after-raft-commit\nisolate 1\n"
      "propose x on 1\nwait 300ms\nkill 1 off\nkill 1\n",
      .code = 0, .facts = { { "counts.kills", .number = 1 } } },
    { "a kill can be canceled during a slow write",
      "cluster 3 preset hand\nslow-disk 3s on 1\nkill 1 after-write\ntimeout 1\nwait candidate\n"
      "kill 1 off\nwait leader 1\nkill 1\n",
      .code = 0, .facts = { { "counts.kills", .number = 1 } } },
    { "a kill at after-raft-commit happens when the commit index advances",
      "cluster 3 preset hand\ntimeout 1\nwait leader 1\nkill 1 after-raft-commit\n"
      "propose x on 1\nwait no leader\nkill 1\n",
      .code = 2,
      { "line 7: kill 1: peer 1 is already dead" } },
    { "`expect leader` fails if all peers are dead",
      "cluster 3\nwait leader\nkill all\nexpect leader within 300ms\n",
      .code = 2,
      { "a.plan: peers 1 2 3 are dead, so the cluster has no majority; line 4: ", " no leader\n" },
      { "    FAIL line 4: expect leader within 300ms\n" } },
    { "`expect leader` ignores a leader that cannot reach a majority",
      "cluster 3\nwait leader\ncut leader > rest\nkill follower\nexpect leader within 200ms\n",
      .code = 2, .details = { "FAIL line 5: expect leader within 200ms" } },
    { "a different value",
      "cluster 3\nwait leader\nput a b\nexpect value a c\n",
      .code = 2,
      { "expect value a c: a is b" } },
    { "no value",
      "cluster 3\nwait leader\nexpect value a c within 200ms\n",
      .code = 2,
      { "a is absent" } },
    { "too few commits",
      "cluster 3\nwait leader\nexpect commit 1000 within 100ms\n",
      .code = 2,
      { "the highest commit index is " } },
    { "too many RPCs",
      "cluster 3\nwait leader\nwait 300ms\nexpect requests < 1\n",
      .code = 2,
      { "line 4: expect requests < 1" } },
    { "a dead peer cannot be killed",
      "cluster 3\nwait leader\nkill 2\nkill 2\nput never done\n",
      .code = 2,
      { "a.plan: line 4: kill 2: peer 2 is already dead\n" } },
    { "a command has no effect if its selector matches no peer",
      "cluster 3\nwait leader\nkill all\nkill leader\nrestart all\nexpect leader within 10s\n",
      .code = 2,
      { "line 4: kill leader: no peer matches" },
      .facts = { { "counts.kills", .number = 3 }, { "counts.restarts", .number = 3 } } },
    { "the summary lists lines that had no effect",
      "cluster 3\nkill leader\nwait leader\nevery 20ms until 1s resume follower\nheal\nkill 1 2\n"
      "at 1s restart all\n",
      .code = 2,
      { "no effect: line 2: kill leader: no peer matches; " },
      { "\n     lines_without_effect:\n       - \"line 2: kill leader: no peer matches; write "
        "`wait "
        "leader` before this line\"\n"
        "       - \"line 4: every 20ms until 1s resume follower: no peer matches\"\n"
        "       - \"line 5: heal: no link healed\"\n     events_missed: " } },
    { "the summary lists crash points that no peer has reached",
      "cluster 3 preset hand\ntimeout 1\nwait leader\nkill 1 2 after-raft-commit\n"
      "kill 3 after-write\ntimeout 3\nwait leader 3 within 300ms\n",
      .code = 2,
      .details = { " lines_without_effect:\n       - \"line 4: kill 1 2 after-raft-commit: no peer "
                   "was seen at "
                   "that point, which may need a later `put`\"\n     invariant: " } },
    { "`expect commits` counts a commit when the client gets the reply",
      "cluster 3\nwait leader\nput a 0\nrepeat 20\nput a 1\nexpect commits < 2\n"
      "expect commits < 1 for 2ms\nend\n",
      .code = 0, .details = { "ok   line 7: expect commits < 1 for 2ms (round 20)" } },
    { "a plan that does nothing",
      "cluster 3\nwait 1ms\n",
      .code = 2,
      { "the plan has no commands and no expectations" } },
    { "an empty plan", "", .code = 2, { "the plan has no commands and no expectations" } },
    { "a run fails if no leader was ever elected",
      "cluster 3 preset watch\nkill all\n",
      .code = 2,
      { "nothing was tested: no leader was ever elected" } },
};

static void plan_gives_the_expected_result(void **state)
{
    const struct plan_row *row = *state;
    sandbox_open();
    struct output output = RUN_WITH_RESULT("run", sandbox_file("a.plan", row->plan),
                                           row->details[0] != NULL ? "-v" : NULL);
    if (output.code != row->code) fail_msg("exit code %d:\n%s", output.code, output.out);

    for (size_t i = 0; i < COUNT(row->says) && row->says[i] != NULL; i++)
        assert_contains(output.out, row->says[i]);
    for (size_t i = 0; i < COUNT(row->details) && row->details[i] != NULL; i++)
        assert_contains(output.out, row->details[i]);
    for (size_t i = 0; i < COUNT(row->facts); i++) assert_fact(row->facts[i]);
    assert_int_equal(sandbox_teardown_failed(state), 0);
}

static int code_of_lesson(const char *text, int expected_code)
{
    const struct run_config config = { .expected_code = expected_code };
    struct tap tap = { .file = tmpfile() };
    int code = -1;
    struct parse_error error;
    struct plan plan;
    struct job_outcome outcome;
    assert_int_equal(plan_parse(text, strlen(text), &plan, &error), ERR_OK);
    assert_int_equal(real_mode_run_point(&config, "a plan", &plan, &tap, &outcome, &code), ERR_OK);
    plan_free(&plan);
    fclose(tap.file);
    return code;
}

static void failed_command_is_not_the_expected_failure(void **state)
{
    UNUSED(state);
    assert_int_equal(code_of_lesson("cluster 1\nwait leader\nkill 1\nkill 1\n", EXIT_UNMET),
                     EXIT_UNMET);
}

static void lesson_passes_only_with_its_failure(void **state)
{
    UNUSED(state);
    static const char unmet[] = "cluster 1\nput x 1\nexpect value x 2 within 100ms\n";
    assert_int_equal(code_of_lesson(unmet, EXIT_UNMET), EXIT_OK);
    assert_int_equal(code_of_lesson(unmet, EXIT_UNSAFE), EXIT_UNMET);
    assert_int_equal(code_of_lesson("cluster 1\nput x 1\n", EXIT_UNMET), EXIT_UNMET);
}

/* `run` fails such a plan too. */
static void lesson_fails_if_a_line_has_no_effect(void **state)
{
    UNUSED(state);
    assert_int_equal(code_of_lesson("cluster 3\nput x 1\nkill candidate\n", EXIT_OK), EXIT_UNMET);
}

int main(void)
{
    group_add_test(
        &(struct CMUnitTest)IN_SANDBOX_FAILED(failed_command_is_not_the_expected_failure));
    group_add_test(&(struct CMUnitTest)IN_SANDBOX_FAILED(lesson_passes_only_with_its_failure));
    group_add_test(&(struct CMUnitTest)IN_SANDBOX_FAILED(lesson_fails_if_a_line_has_no_effect));
    for (size_t i = 0; i < COUNT(plan_rows); i++)
        group_add(plan_rows[i].name, plan_gives_the_expected_result,
                  (void *)(uintptr_t)&plan_rows[i]);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("run plan");
}
