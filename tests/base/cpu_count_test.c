/* tests/base/cpu_count_test.c - only the CPUs that the process may use are counted. */
#include "base/process/cpu_count.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"

#include <sched.h>

static void mask_limits_the_count(void **state)
{
    UNUSED(state);
    cpu_set_t allowed, one;
    assert_int_equal(sched_getaffinity(0, sizeof(allowed), &allowed), 0);
    CPU_ZERO(&one);
    CPU_SET(sched_getcpu(), &one);

    assert_int_equal(sched_setaffinity(0, sizeof(one), &one), 0);
    assert_int_equal(cpu_count("/nowhere"), 1);
    assert_int_equal(sched_setaffinity(0, sizeof(allowed), &allowed), 0);
    assert_int_equal(cpu_count("/nowhere"), CPU_COUNT(&allowed));
}

static void quota_is_rounded_up(void **state)
{
    UNUSED(state);
    uint32_t all = cpu_count("/nowhere");
    assert_int_equal(cpu_count(sandbox_file("half", "50000 100000\n")), 1);
    assert_int_equal(cpu_count(sandbox_file("more", "150000 100000\n")), MIN_OF(all, 2u));
    assert_int_equal(cpu_count(sandbox_file("none", "max 100000\n")), all);
}

int main(void)
{
    GROUP_TEST(mask_limits_the_count);
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(quota_is_rounded_up));
    return group_run("cpu_count");
}
