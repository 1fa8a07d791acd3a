/* tests/host/tutorial_test.c - each plan of docs/your-own-raft.md fails a node that lacks its step,
 * whatever the timing is. */
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#define FLAWED "tests/host/programs/flawed.py "

static const struct row {
    const char *plan, *node;
} rows[] = {
    { "examples/1-election.plan", FLAWED "lacks-heartbeats" },
    { "examples/2-replication.plan", FLAWED "never-commits" },
    { "examples/2-replication.plan", FLAWED "votes-for-any-log" },
    { "examples/3-restart.plan", FLAWED "never-saves" },
    { "examples/4-load.plan", FLAWED "lacks-sessions" },
    { "examples/4-load.plan", "tests/host/programs/variant.py raft retries" },
};

static void missing_step_is_found(void **state)
{
    const struct row *row = *state;
    RUN_WITH_RESULT("sim", "--no-shrink", "--all", "--jobs=1", "--seeds=1..3", "--node", row->node,
                    row->plan);
    assert_int_equal(result_length("failures"), 3);
}

int main(void)
{
    GROUP_ROWS_WITH(rows, node, missing_step_is_found, sandbox_setup, sandbox_teardown_failed);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("tutorial");
}
