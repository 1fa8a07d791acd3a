/* tests/ctl/runner/printer_test.c - TAP and -v have every line of the default text, in the same
 * order, and TAP is valid however a test ends. */
#include "base/exit_code.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/tap.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define WORKS "cluster 3\nput x 1\n"
#define UNMET WORKS "pause follower\nput y 1\nexpect value x 2\n"
#define TWO_FAILURES "cluster 3\nwait leader\nkill random\nexpect dead 1\nexpect commit 99\n"
#define FLAWED "--node=tests/host/programs/variant.py flawed "

static const struct row {
    const char *name, *plan, *words[5];
    int code;
    const char *point; /* in TAP */
} rows[] = {
    { "a pass", WORKS, { "sim" }, EXIT_OK, "\nok 1 - " },
    { "a range that passes",
      NULL,
      { "sim", "--seeds=2" },
      EXIT_OK,
      "\nok 1 - random plans, seeds 2..2\n" },
    { "an unmet expectation", UNMET, { "sim" }, EXIT_UNMET, "\nnot ok 1 - " },
    { "a line without effect", WORKS "kill candidate\n", { "sim" }, EXIT_UNMET, "\nnot ok 1 - " },
    { "a stall", "cluster 3\nkill 1 2\nput x 1\n", { "sim" }, EXIT_UNMET, "\nnot ok 1 - " },
    { "a violation with its harm",
      NULL,
      { "sim", "--bug=commit-by-counting", "plans/bugs/commit-by-counting.plan" },
      EXIT_UNSAFE,
      "\nnot ok 1 - " },
    { "a known mistake",
      NULL,
      { "sim", "--no-shrink", "--bug=stale-vote-reply", "plans/bugs/stale-vote-reply.plan" },
      EXIT_UNSAFE,
      "\nnot ok 1 - " },
    { "a random plan that fails",
      NULL,
      { "sim", "--bug=vote-forgotten", "--seeds=1..99", "--jobs=1", "--no-shrink" },
      EXIT_UNSAFE,
      "\nnot ok 1 - random plans, seeds 1..99\n" },
    { "distinct failures",
      TWO_FAILURES,
      { "sim", "--seeds=1..20", "--all", "--no-shrink" },
      EXIT_UNMET,
      "\nnot ok 1 - " },
    { "a plan of another shard",
      WORKS,
      { "sim", "--shard=2/2", "plans/election.plan" },
      EXIT_OK,
      "\nok 1 - plans/election.plan # SKIP " },
    { "a node without a verdict",
      WORKS "expect vote = 1\n",
      { "sim", FLAWED "voted_for" },
      EXIT_INPUT,
      "\nnot ok 1 - " },
    { "a node's last steps",
      WORKS,
      { "sim", FLAWED "commits-alone", "--no-shrink" },
      EXIT_UNSAFE,
      "\nnot ok 1 - " },
    /* without an operation, because its answer can arrive before the peer's status shows it */
    { "a failure in real time",
      "cluster 1\nwait commit = 1\nexpect term = 7\n",
      { "run" },
      EXIT_UNMET,
      "\nnot ok 1 - " },
    { "text that TAP must escape",
      "cluster 1\nwait leader\nsay \"one\\ntwo # three\"\nput \"a#b\" \"c\\\\d\"\nexpect value "
      "\"a#b\" x\n",
      { "sim", "--no-shrink" },
      EXIT_UNMET,
      "line 5: expect value a\\#b x" },
};

/* Replace the random part of each temporary file's name, as in ringside-trace-1Xw5m9.log. */
static char *without_random_names(char *text)
{
    static const char prefix[] = "/tmp/ringside-";
    enum { RANDOM_LETTERS = 6 };
    for (char *name = text; (name = strstr(name, prefix)) != NULL; name++) {
        char *letters = strchr(name + strlen(prefix), '-') + 1;
        if (letters[RANDOM_LETTERS] == '.') memset(letters, 'X', RANDOM_LETTERS);
    }
    return text;
}

static char *run_row(const struct row *row, const char *notation)
{
    const char *words[WORDS_MAX] = { 0 };
    size_t count = 0;
    for (; count < COUNT(row->words) && row->words[count] != NULL; count++)
        words[count] = row->words[count];
    if (row->plan != NULL) words[count++] = sandbox_file("a.plan", row->plan);
    words[count] = notation;

    struct output output = program_run(words);
    if (output.code != row->code) fail_msg("code %d: %s%s", output.code, output.out, output.err);
    return without_random_names(output.out);
}

/* A skipped test is a test point in TAP, and the last line of several tests has their time. */
static bool is_in_every_notation(const char *line)
{
    return strncmp(line, "skip ", strlen("skip ")) != 0 && strstr(line, " skipped in ") == NULL;
}

static void assert_has_lines(const char *longer, const char *text)
{
    char *lines = strdup(text), *save = NULL;
    for (char *line = strtok_r(lines, "\n", &save); line != NULL;
         line = strtok_r(NULL, "\n", &save)) {
        line += strspn(line, " ");
        if (!is_in_every_notation(line)) continue;

        assert_contains(longer, line);
        longer = strstr(longer, line) + strlen(line);
        assert_int_equal(*longer, '\n');
    }
    free(lines);
}

static void notations_only_add_to_the_text(void **state)
{
    const struct row *row = *state;
    const char *text = run_row(row, NULL);
    assert_string_not_equal(text, "");
    assert_has_lines(run_row(row, "-v"), text);

    const char *tap = run_row(row, "--tap");
    assert_has_lines(tap, text);
    assert_tap(tap);
    assert_contains(tap, row->point);
}

static void merged_failures_have_their_commands_in_every_notation(void **state)
{
    UNUSED(state);
    char shard[PATH_MAX];
    snprintf(shard, sizeof(shard), "%s", sandbox_path("a.json"));
    RUN("sim", "--seeds=1..20", "--all", "--no-shrink", "--json", shard,
        sandbox_file("a.plan", TWO_FAILURES));

    const char *text = RUN("sim", "--merge", shard).out;
    assert_int_equal(count_matches(text, "; to repeat one: ringside sim "), 2);
    assert_has_lines(RUN("sim", "--merge", shard, "-v").out, text);

    const char *tap = RUN("sim", "--merge", shard, "--tap").out;
    assert_has_lines(tap, text);
    assert_tap(tap);
}

static void each_plan_is_one_test_point(void **state)
{
    UNUSED(state);
    const char *good = sandbox_file("a.plan", WORKS), *bad = sandbox_file("b.plan", UNMET);
    const char *tap = RUN("sim", "--tap", "--no-shrink", good, bad, good).out;

    assert_tap(tap);
    assert_contains(tap, "\n1..3\n");
    assert_string_equal(value_after(tap, "\nok 1 - "), good);
    assert_string_equal(value_after(tap, "\nnot ok 2 - "), bad);
    assert_string_equal(value_after(tap, "\nok 3 - "), good);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX_FAILED(merged_failures_have_their_commands_in_every_notation),
        IN_SANDBOX_FAILED(each_plan_is_one_test_point),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(rows, name, notations_only_add_to_the_text, sandbox_setup,
                    sandbox_teardown_failed);

    TESTS_IN(MEDIUM_RUN, "a node*", "a random plan *");
    TESTS_IN(SHORT_RUN, "*");
    return group_run("printer");
}
