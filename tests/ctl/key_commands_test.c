/* tests/ctl/key_commands_test.c - how `ringside put` and `ringside append` read a key with =. The
 * shell removes quotes, so the advice for plans does not help on the command line. */
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"

static void unclear_key_gets_a_command_that_works(void **state)
{
    UNUSED(state);
    struct output output = RUN("put", "a=b", "c");
    assert_int_equal(output.code, 1);
    assert_contains(output.err, "ringside do 'put \"a=b\" c'");

    output = RUN("append", "a=b", "c", "on", "2");
    assert_int_equal(output.code, 1);
    assert_contains(output.err, "ringside do 'append \"a=b\" c'");
}

static void clear_keys_are_sent_to_the_cluster(void **state)
{
    UNUSED(state);
    assert_contains(RUN("put", "a=b").err, "no cluster");
    assert_contains(RUN("put", "a=b", "on", "2").err, "no cluster");
    assert_contains(RUN("put", "a", "b=c").err, "no cluster");
    assert_contains(RUN("put", "a b=c", "d").err, "no cluster");
    assert_contains(RUN("cas", "a=b", "c", "d").err, "no cluster");
}

int main(void)
{
    const struct CMUnitTest tests[] = { IN_SANDBOX(unclear_key_gets_a_command_that_works),
                                        IN_SANDBOX(clear_keys_are_sent_to_the_cluster) };
    GROUP_TESTS(tests);
    return group_run("key_commands");
}
