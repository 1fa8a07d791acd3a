/* tests/host/client_links_test.c - faults between clients and peers, in real and virtual time. */
#include "ctl/subcommands.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <string.h>

#define LOAD                                                                                       \
    "load put+get+cas 400/s keys 2 clients 4\nwait 700ms\nheal\nload off\nexpect linearizable\n"
#define LOSSY "cluster 3 seed 1\nput x 1\ndrop 20% delay 1ms..10ms on clients\n"
#define COPIES "cluster 1 seed 1\ndup 100% reorder delay 1ms..40ms on clients > 1\n"
#define NO_RETRIES "tests/host/programs/variant.py raft retries"

static const struct row {
    const char *name, *node, *plan;
    const char *counts[3]; /* these must not be 0 */
    const char *failure;
} rows[] = {
    { "own Raft tolerates all faults", NULL, LOSSY "dup 50% on clients\n" LOAD,
      .counts = { "counts.dropped_loss", "counts.delayed", "counts.duplicated" } },
    { "a node with retries tolerates all faults", "examples/raft.py",
      LOSSY "dup 50% on clients\n" LOAD,
      .counts = { "counts.dropped_loss", "counts.delayed", "counts.duplicated" } },
    { "a lost write is unknown without retries", NO_RETRIES, LOSSY LOAD,
      .counts = { "counts.operations_unknown" } },
    { "duplicates need retries", NO_RETRIES, LOSSY "dup 5% on 2 > clients\n",
      .failure = "declare `retries`" },
    { "a refused copy is not a definite failure", "tests/host/programs/copies.py refuses",
      COPIES LOAD, .failure = "nothing was tested: writes never worked",
      .counts = { "counts.operations_unknown" } },
    { "executing a copy again is caught", "tests/host/programs/copies.py repeats",
      COPIES "load put+get 400/s keys 1 clients 8\nwait 1s\n" LOAD, .failure = "not linearizable" },
    { "only operations on the named links are affected", NULL,
      "cluster 1 faults optional\ndrop 100% on all\nput x 1\n"
      "cut 1 > clients\nput x 2 expect no answer for 100ms\nwait commit 2\n"
      "drop 100% on clients\nadd 1 expect refusal is-member\n"
      "heal\nexpect value x 2\n",
      .counts = { "counts.dropped_cut" } },
};

static void shrunk_plan_keeps_the_fault(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("plan", COPIES "delay 1ms on 1 > clients\n" LOAD);
    struct output found = RUN("sim", "--node", "tests/host/programs/copies.py repeats", plan);

    const char *shrunk = strstr(found.out, "\n       cluster 1");
    assert_non_null(shrunk);
    assert_contains(shrunk, " on clients > 1\n");
    assert_null(strstr(shrunk, "1 > clients"));
}

static void second_rejection_refuses_no_other_copy(void **state)
{
    UNUSED(state);
    const char *plan =
        sandbox_file("plan", "cluster 1 seed 1\nput x 1 expect no answer\nexpect value x 1\n");
    assert_int_equal(RUN("sim", "--node", "tests/host/programs/copies.py stutters", plan).code,
                     EXIT_OK);
    assert_int_equal(RUN("sim", "--node", "tests/host/programs/copies.py echoes", plan).code,
                     EXIT_OK);
}

static void plan_gets_its_verdict(void **state)
{
    static const char *const modes[] = { "sim", "run" };
    const struct row *row = *state;
    const char *plan = sandbox_file("plan", row->plan);

    for (size_t i = 0; i < COUNT(modes); i++) {
        struct output output = row->node != NULL ? RUN_WITH_RESULT(modes[i], "--node", row->node,
                                                                   plan, unshrunk(modes[i]))
                                                 : RUN_WITH_RESULT(modes[i], plan);
        if ((output.code == EXIT_OK) != (row->failure == NULL))
            fail_msg("%s%s", output.out, output.err);
        if (row->failure != NULL && strstr(output.err, row->failure) == NULL)
            assert_contains(output.out, row->failure);

        for (size_t j = 0; j < COUNT(row->counts) && row->counts[j] != NULL; j++)
            assert_true(result_number(row->counts[j]) > 0);

        bool has_failed_run = output.code >= EXIT_UNMET && result_length("failures") > 0;
        if (strcmp(modes[i], "run") == 0 && has_failed_run) sandbox_delete_node_logs();
    }
}

int main(void)
{
    static const struct CMUnitTest fixed[] = {
        IN_SANDBOX_FAILED(shrunk_plan_keeps_the_fault),
        IN_SANDBOX(second_rejection_refuses_no_other_copy),
    };
    GROUP_TESTS(fixed);
    GROUP_ROWS_WITH(rows, name, plan_gets_its_verdict, sandbox_setup, sandbox_teardown_failed);

    TESTS_IN(LONG_RUN, "shrunk_plan_keeps_the_fault", "a node with retries *", "a lost write *");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("client_links");
}
