/* tests/host/real_deadline_test.c - in real time, only a follower that Ringside sees catching up
 * renews a deadline for long. A stall that kept renewing it would outlast the tests' patience. */
#include "base/exit_code.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <string.h>

#define CRAWLING "--node=tests/host/programs/variant.py crawling "
#define CLUSTER "cluster 3 deadlines renewed\n"
#define NEEDS_COMMIT "expect value 1 1 within 3s\n"

static const struct stall {
    const char *name, *node, *plan;
} stalls[] = {
    { "messages that Ringside cannot read are no progress",
      CRAWLING "never-commits state own-names", CLUSTER "every 700ms put 1 1\n" NEEDS_COMMIT },
    { "a follower that keeps up with a load is not catching up", CRAWLING "never-commits state",
      CLUSTER "every 20ms put 1 1\n" NEEDS_COMMIT },
};

static void stall_gets_its_verdict(void **state)
{
    const struct stall *stall = *state;
    struct output output = RUN("run", stall->node, sandbox_file("a.plan", stall->plan));

    assert_int_equal(output.code, EXIT_UNMET);
    assert_contains(output.out, "report `next_index`, or use `ringside sim`");
    sandbox_delete_node_logs();
}

/* The leader needs a heartbeat for each of about 100 entries, first backward and then forward. */
static void follower_that_catches_up_gets_its_time(void **state)
{
    UNUSED(state);
    const char *plan =
        sandbox_file("a.plan", CLUSTER "kill 3\nwait leader\nload put 50/s\nwait 2s\n"
                                       "load off\nwait 5s\nkill 1 2\nrestart 2 3\n"
                                       "every 1s put x 1\nexpect caught up within 3s\n");
    struct output output = RUN("run", CRAWLING, plan);

    assert_int_equal(output.code, EXIT_OK);
    assert_contains(output.out, "because a follower was still catching up");
}

int main(void)
{
    GROUP_ROWS_WITH(stalls, name, stall_gets_its_verdict, sandbox_setup, sandbox_teardown_failed);
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(follower_that_catches_up_gets_its_time));

    TESTS_IN(MEDIUM_RUN, "messages that *");
    TESTS_IN(LONG_RUN, "*");
    return group_run("real_deadline");
}
