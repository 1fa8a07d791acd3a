/* tests/ctl/runner/seed_range_test.c - a range of seeds is not reported as successful if some seeds
 * were not run. */
#include "ctl/runner/seed_range.h"
#include "tests/harness/cmocka.h"

#include <errno.h>
#include <unistd.h>

static int forks_left; /* number of forks left before fork starts failing */

/* Replace the C library's fork with one that fails after `forks_left` calls. */
pid_t fork(void)
{
    if (forks_left-- > 0) return _Fork();
    errno = EAGAIN;
    return -1;
}

static void missing_workers_are_an_error(void **state)
{
    UNUSED(state);
    const struct sim_range range = { .from = 1,
                                     .to = 100,
                                     .shard = 1,
                                     .shards = 1,
                                     .jobs = 4,
                                     .time_limit_ns = TIME_NEVER,
                                     .hides_progress = true };
    for (int forks = 0; forks < 4; forks++) {
        struct sim_result result;
        forks_left = forks;
        assert_int_equal(sim_range_run(&range, &result), ERR_SYSTEM);
        sim_result_free(&result);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = { cmocka_unit_test(missing_workers_are_an_error) };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
