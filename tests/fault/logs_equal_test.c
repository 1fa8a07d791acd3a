/* tests/fault/logs_equal_test.c - `expect logs equal` while entries are being added. The links are
 * slow, so the logs are never equal meanwhile. */
#include "tests/harness/group.h"
#include "tests/harness/run_text.h"
#include "tests/harness/sandbox.h"

#define CLUSTER "cluster 3\ntimeout 1\nwait leader 1\nput a 1\ndelay 20ms\n"
#define LOAD CLUSTER "load put 400/s clients 32\nwait 300ms\n"

static const struct row {
    const char *name, *plan;
    enum interpreter_end end;
} rows[] = {
    { "followers keep up with a load", LOAD "expect logs equal within 1s\n", PLAN_DONE },
    { "they need no `within`", LOAD "expect logs equal\n", PLAN_DONE },
    { "they keep up for some time", LOAD "expect logs equal for 3s\n", PLAN_DONE },
    { "they keep up with `every`",
      CLUSTER "every 15ms until 700ms put a 2\nwait 300ms\nexpect logs equal within 300ms\n",
      PLAN_DONE },
    { "a follower is cut off", LOAD "cut 1 > 3\ncut 3 > all\nexpect logs equal within 2s\n",
      PLAN_UNMET },
    { "a follower falls behind later", LOAD "slow-disk 5s on 3\nexpect logs equal for 3s\n",
      PLAN_UNMET },
    { "a short `for` does not hide that",
      LOAD "isolate 3\nwait 50ms\nexpect logs equal for 200ms\n", PLAN_UNMET },
    { "the end of `for` is checked too",
      CLUSTER "wait 300ms\nload put 50/s\nisolate 3\nexpect logs equal for 900ms\n", PLAN_UNMET },
    { "`for` may be shorter than a round trip", LOAD "expect logs equal for 10ms\n", PLAN_DONE },
    { "`every` ends during `for`",
      CLUSTER "every 15ms until 700ms put a 2\nwait 300ms\nexpect logs equal for 2s\n", PLAN_DONE },
    { "nothing is committed during `for`", LOAD "isolate all\nexpect logs equal for 200ms\n",
      PLAN_UNMET },
    { "nothing is committed", LOAD "isolate all\nexpect logs equal within 2s\n", PLAN_UNMET },
    { "only the leader runs", LOAD "kill 2 3\nexpect logs equal within 2s\n", PLAN_UNMET },
    { "whole logs count after `load off`", LOAD "load off\nexpect logs equal\n", PLAN_UNMET },
};

static void plan_gets_its_verdict(void **state)
{
    const struct row *row = *state;
    struct run_result result;
    simulate_plan(&(struct runner_config){ 0 }, row->plan, NULL, &result);

    if (result.end != row->end) fail_msg("wrong verdict: %s", result.failure);
    if (row->end == PLAN_UNMET) assert_contains(result.failure, "expect logs equal");
}

int main(void)
{
    GROUP_ROWS(rows, name, plan_gets_its_verdict);
    return group_run("logs_equal");
}
