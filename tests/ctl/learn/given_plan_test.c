/* tests/ctl/learn/given_plan_test.c - `ringside up PLAN` prepares a cluster, and then leaves it to
 * the user. */
#include <stdio.h>
#include <string.h>

#include "tests/harness/group.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/terminal.h"

static struct terminal terminal = { .name = "exam" };

/* Type keys, and wait for a text. curses sends only the cells that change, so a text can arrive in
 * pieces. Ctrl-L redraws all of it. */
static void type(const char *keys, const char *text)
{
    terminal_type(&terminal, keys, "");
    WAIT_UNTIL((terminal_type(&terminal, "\f", "quit"), strstr(terminal.output, text) != NULL));
}

static void up(const char *plan, const char *text)
{
    const char *path = sandbox_file("exam.plan", plan);
    terminal_open(&terminal, 80, 24, (const char *const[]){ "up", "-N", "exam", path, NULL });
    terminal_type(&terminal, "", "quit");
    type("", text);
}

static bool is_ok(const char *line)
{
    char request[64];
    snprintf(request, sizeof(request), "%s\n", line);

    json_t *reply = terminal_ask(&terminal, request);
    bool ok = json_flag(reply, "ok");
    json_decref(reply);
    return ok;
}

static long long peer_number(uint32_t id, const char *key)
{
    json_t *status = terminal_ask(&terminal, "status\n");
    long long number = json_number(status_peer(status, id), key);
    json_decref(status);
    return number;
}

static int down(void)
{
    assert_true(is_ok("down"));
    return terminal_close(&terminal);
}

static void user_gets_the_given_logs_and_the_partition(void **state)
{
    UNUSED(state);
    up("cluster 3 preset hand\nlog 1 term 2 terms 1 2\nlog 2 term 2 vote 1 terms 1\nisolate 3\n",
       "cut off");
    assert_int_equal(peer_number(1, "last_index"), 2);
    assert_int_equal(peer_number(2, "last_index"), 1);

    type("1T", "leads");
    assert_int_equal(peer_number(3, "term"), 2); /* it has not heard of the election */
    assert_int_equal(down(), 0);
}

static void page_waits_for_the_user(void **state)
{
    UNUSED(state);
    up("cluster 3\nsay \"Wer gewinnt?\"\nkill 2\n", "gewinnt?");
    assert_false(is_ok("page 1")); /* there is no lesson to replay */
    assert_true(is_ok("state 2"));

    type("\r", "dead");
    assert_true(is_ok("put x 1"));
    assert_int_equal(down(), 0);
}

#define QUESTION "with question \"Who?\"\nwith choice nobody\nwith right-choice somebody\n"

static void quiz_works_as_in_a_lesson(void **state)
{
    UNUSED(state);
    up("cluster 3 preset hand\nlog 1 term 2 terms 1 2\nlog 2 term 2 terms 1\n"
       "log 3 term 2 terms 1 1 1 1 1\nsay Opening.\n" QUESTION
       "wait 10ms\nelectable\nsay Second.\n",
       "Opening.");
    assert_null(strstr(terminal.output, "ends at"));

    type("\r", "Answer: somebody");
    type("", "could win");
    type("\033OD", "Opening."); /* Left */
    assert_int_equal(down(), 0);
}

static void last_question_gets_its_answer(void **state)
{
    UNUSED(state);
    up("cluster 3 preset hand\nsay Opening.\n" QUESTION, "Opening.");
    type("\r", "Answer: somebody");
    assert_int_equal(down(), 0);
}

static void page_names_a_split_without_a_majority(void **state)
{
    UNUSED(state);
    up("cluster 4\npartition 1 2 | 3 4\nsay \"Who can win?\"\n", "win?");
    type("", "No side has a majority");
    assert_int_equal(down(), 0);
}

static void failed_expectation_leaves_the_dashboard_open(void **state)
{
    UNUSED(state);
    up("cluster 3\nwait leader\nexpect dead 1\nkill 2\n", "failed");
    assert_true(is_ok("state 2"));
    assert_true(is_ok("put x 1"));

    assert_int_equal(down(), 2);
    assert_contains(terminal.output, "exam.plan: line 3: expect dead 1");
}

static void load_outlasts_the_plan(void **state)
{
    UNUSED(state);
    up("cluster 3\nwait leader\nput a 1\nload put 100/s\n", "leads");
    WAIT_UNTIL(peer_number(1, "commit_index") > 50);
    assert_int_equal(down(), 0);
}

static const struct refusal_row {
    const char *name, *plan, *option, *value, *error;
} refusal_rows[] = {
    { "an invalid plan names its line", "cluster 3\nkil 1\n", "--seed", "1", "exam.plan:2:" },
    { "the plan decides the size", "cluster 3\n", "-n", "5", "--peers does not work with a plan" },
    { "the plan decides the settings", "cluster 3\n", "--pre-vote", "on", "`cluster` line" },
    { "given logs need empty disks", "cluster 1\nlog 1 term 1\n", "--data", "unused", "--data" },
};

static void start_is_refused(void **state)
{
    const struct refusal_row *row = *state;
    struct output output =
        RUN("up", "--headless", row->option, row->value, sandbox_file("exam.plan", row->plan));
    assert_int_equal(output.code, 1);
    assert_contains(output.err, row->error);
    assert_int_equal(count_matches(output.err, "\n"), 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(user_gets_the_given_logs_and_the_partition),
        IN_SANDBOX(page_waits_for_the_user),
        IN_SANDBOX(quiz_works_as_in_a_lesson),
        IN_SANDBOX(last_question_gets_its_answer),
        IN_SANDBOX(page_names_a_split_without_a_majority),
        IN_SANDBOX(failed_expectation_leaves_the_dashboard_open),
        IN_SANDBOX(load_outlasts_the_plan),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(refusal_rows, name, start_is_refused, sandbox_setup, sandbox_teardown);

    TESTS_IN(SHORT_RUN, "user_gets_the_given_logs_and_the_partition");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("given plan");
}
