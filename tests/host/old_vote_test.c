/* tests/host/old_vote_test.c - if a node takes its vote along into a new term, no verdict claims
 * that it has voted there. */
#include "base/exit_code.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <stdlib.h>

/* Peer 1 is no candidate in term 2, so it gets no vote there. */
static void leftover_vote_is_no_second_vote(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", "cluster 3 preset hand\ntimeout 1\nput x 1\n"
                                              "wait 1s\nisolate 1\ntimeout 2\nwait 1s\n");
    struct output output =
        RUN("sim", "--no-shrink", "--node=tests/host/programs/old_vote.py", plan);
    assert_int_equal(system("rm -rf \"$TMPDIR\"/ringside-*"), 0);

    assert_contains(output.out, "<<VOTE_REPLACED peer=3 vote=1 other_vote=2 term=2>>");
    assert_contains(output.out, "left from an earlier term");
    assert_int_equal(output.code, EXIT_UNSAFE);
}

int main(void)
{
    const struct CMUnitTest tests[] = { IN_SANDBOX(leftover_vote_is_no_second_vote) };
    GROUP_TESTS(tests);

    TESTS_IN(SHORT_RUN, "*");
    return group_run("old_vote");
}
