/* tests/base/memory_check_test.c - a failed CHECK blames the memory only if an allocation has
 * failed. */
#include "base/memory_check.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"

#include <setjmp.h>

enum ending { WENT_ON, FOUND_BUG, RAN_OUT };

static jmp_buf escape;

static void see_bug(const struct failed_check *check)
{
    UNUSED(check);
    longjmp(escape, FOUND_BUG);
}

static void see_lack(const char *text)
{
    UNUSED(text);
    longjmp(escape, RAN_OUT);
}

/* Run `check` after an earlier call has left ENOMEM behind. */
static enum ending ending_of(void (*check)(void))
{
    check_set_handler(see_bug);
    memory_set_handler(see_lack);

    switch (setjmp(escape)) {
    case FOUND_BUG: return FOUND_BUG;
    case RAN_OUT: return RAN_OUT;
    default: break;
    }

    errno = ENOMEM;
    check();
    return WENT_ON;
}

static int fail_with(int error)
{
    if (error != 0) errno = error;
    return -1;
}

static void check_fact(void)
{
    CHECK(fail_with(0) == 0);
}

static void check_call_with_bug(void)
{
    CHECK_ALLOCATING(fail_with(0) == 0);
}

static void check_call_without_memory(void)
{
    CHECK_ALLOCATING(fail_with(ENOMEM) == 0);
}

static void check_call_that_recovers(void)
{
    CHECK_ALLOCATING(fail_with(ENOMEM) == -1);
}

static void only_a_failed_allocation_is_a_lack_of_memory(void **state)
{
    UNUSED(state);
    assert_int_equal(ending_of(check_fact), FOUND_BUG);
    assert_int_equal(ending_of(check_call_with_bug), FOUND_BUG);
    assert_int_equal(ending_of(check_call_without_memory), RAN_OUT);
    assert_int_equal(ending_of(check_call_that_recovers), WENT_ON);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_a_failed_allocation_is_a_lack_of_memory),
    };
    GROUP_TESTS(tests);

    TESTS_IN(SHORT_RUN, "*");
    return group_run("memory_check");
}
