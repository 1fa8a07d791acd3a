/* tests/host/node_answers_test.c - a node's answer must agree with its entry, even if no client
 * reads the key. tests/check/client_record_test.c has the rare orders of events. */
#include "base/exit_code.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <string.h>

#define ANSWERS "tests/host/programs/answers.py "
#define EARLY "tests/host/programs/variant.py flawed answers-early"

#define BEGIN "cluster 3\nput y 1\nname leader as old\n"
/* The old leader's entry is lost, but it never finds out. */
#define BOTH_LEADERS BEGIN "isolate old\nput x 1 on old nowait\nwait 2s\nput x 1 on leader\n"
/* The old leader replicates an entry, but hears no reply. Its successor commits that entry. */
#define INHERITED                                                                                  \
    BEGIN "cut followers > old\nput x 2 on old nowait\nwait 50ms\nisolate old\nwait 1s\n"          \
          "put y 2 on leader\nheal\nwait 1s\n"
/* The same, but the old leader knows no successor for a while, so its client sends more copies. */
#define RETRIED(faults)                                                                            \
    BEGIN "cut followers > old\n" faults                                                           \
          "put x 2 on old nowait\nwait 50ms\nisolate old\nwait 1s\nheal\nput y 3\nwait 9s\n"
/* The old leader refuses retries before it applies the first copy, and then answers that one. */
#define ANSWERED_LATE                                                                              \
    BEGIN "cut followers > old\nput x 2 on old nowait\nwait 50ms\nisolate old\nwait 1s\nput y 3\n" \
          "drop 100% of AppendEntries on all > old\nheal cuts\nwait 60ms\nskew -99% on old\n"      \
          "wait 55ms\npause old\nheal\nwait 60ms\nresume old\nwait "                               \
          "1s\n"
#define TO_FOLLOWER BEGIN "wait 200ms\nput x 2 on follower expect any result\nwait 200ms\n"
/* A late copy of the first forwarded write overwrites the second one. */
#define DUPLICATED                                                                                 \
    BEGIN "wait 200ms\ndup 100% old on followers > old\nput x 11 on follower\nput x 12 on old\n"   \
          "repeat 40\nwait 50ms\nget x\nend\n"

static const struct answer_row {
    const char *name, *subcommand, *node, *plan;
    const char *failure; /* NULL if the plan passes */
} rows[] = {
    { "an equal write hides no loss", "sim", EARLY, BOTH_LEADERS,
      "<<ACKNOWLEDGED_ENTRY_REPLACED>>" },
    { "an unanswered write may be lost", "sim", ANSWERS, BOTH_LEADERS, NULL },
    { "a deposed leader must not refuse", "sim", ANSWERS "refuses-when-deposed", INHERITED,
      "<<REFUSED_ENTRY_APPLIED>>" },
    { "it must not abort", "sim", ANSWERS "refuses-when-deposed aborts", INHERITED,
      "<<REFUSED_ENTRY_APPLIED>>" },
    { "it may be silent", "sim", ANSWERS, INHERITED, NULL },
    { "a node with retries must not refuse every copy", "sim",
      ANSWERS "retries refuses-when-deposed", RETRIED(""), "<<REFUSED_ENTRY_APPLIED>>" },
    { "it may refuse all copies but one", "sim", ANSWERS "retries", RETRIED(""), NULL },
    { "it may be unsure of one copy", "sim", ANSWERS "retries refuses-when-deposed is-unsure",
      RETRIED(""), NULL },
    { "it may refuse duplicates", "sim", ANSWERS "retries", RETRIED("dup 100% on old > clients\n"),
      NULL },
    { "its state machine may refuse the last copy", "sim",
      ANSWERS "retries answers-when-deposed aborts-writes-of-2", ANSWERED_LATE, NULL },
    { "a follower may forward", "sim", ANSWERS "forwards", TO_FOLLOWER, NULL },
    { "it must not also refuse", "sim", ANSWERS "forwards refuses-too", TO_FOLLOWER,
      "<<REFUSED_ENTRY_APPLIED>>" },
    { "a refusal is also judged in real time", "run", ANSWERS "postpones-writes",
      "cluster 1\nwait leader\nput x 1 expect any result\nget y\n", "<<REFUSED_ENTRY_APPLIED>>" },
    { "a state machine may refuse", "sim", ANSWERS "keeps-first-value",
      BEGIN "put y 2 expect any result\nput z 1\n", NULL },
    { "a write in two entries is named", "sim", ANSWERS "forwards forgets-requests", DUPLICATED,
      "put x 11 is in entries 2 and " },
    { "a node may skip the second entry", "sim", ANSWERS "forwards", DUPLICATED, NULL },
};

static void plan_has_verdict(void **state)
{
    const struct answer_row *row = *state;
    struct output output = RUN(row->subcommand, "--node", row->node,
                               sandbox_file("plan", row->plan), unshrunk(row->subcommand));

    int code = row->failure != NULL ? EXIT_UNSAFE : EXIT_OK;
    if (output.code != code) fail_msg("code %d: %s%s", output.code, output.out, output.err);
    if (row->failure != NULL) assert_contains(output.out, row->failure);
    if (strcmp(row->subcommand, "run") == 0) sandbox_delete_node_logs();
}

static void seeds_find_a_store_that_takes_zero_for_absent(void **state)
{
    UNUSED(state);
    const char *node = ANSWERS "drops-zero";
    struct output output = RUN("sim", "--node", node, "--seeds=1..20", "--no-shrink");
    assert_int_equal(output.code, EXIT_UNSAFE);
    assert_contains(output.out, "returned no value after put");
}

static void seeds_find_a_forwarded_write_that_runs_twice(void **state)
{
    UNUSED(state);
    const char *correct = ANSWERS "forwards", *wrong = ANSWERS "forwards forgets-requests";
    assert_int_equal(RUN("sim", "--node", correct, "--seeds=1..20").code, EXIT_OK);

    struct output output = RUN("sim", "--node", wrong, "--seeds=1..20", "--no-shrink");
    assert_int_equal(output.code, EXIT_UNSAFE);
    assert_contains(output.out, " is in entries ");
}

int main(void)
{
    GROUP_ROWS_WITH(rows, name, plan_has_verdict, sandbox_setup, sandbox_teardown_failed);
    const struct CMUnitTest tests[] = {
        IN_SANDBOX_FAILED(seeds_find_a_store_that_takes_zero_for_absent),
        IN_SANDBOX_FAILED(seeds_find_a_forwarded_write_that_runs_twice),
    };
    GROUP_TESTS(tests);

    TESTS_IN(LONG_RUN, "seeds_*");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("node answers");
}
