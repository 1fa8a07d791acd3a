/* tests/cluster/sim/progress_test.c - conditions that last: slow and dead followers under load,
 * failing disks and expired sessions. Followers catch up, logs stay short, and clients get
 * answers. */
#include "tests/harness/group.h"
#include "tests/harness/run_text.h"
#include "tests/harness/sizes.h"

#include <stdio.h>

#define LEADER_1(settings) "cluster " settings "\ntimeout 1\nwait leader 1\n"
/* A snapshot has 16 chunks or more, and the leader takes several snapshots each second. */
#define LARGE_LOAD "load put 20/s keys 16 bytes 60000\nwait 3s\n"
#define SLOW_RETURN                                                                                \
    LEADER_1("3 log-limit 200000") "kill 3\n" LARGE_LOAD "delay 50ms on 3\nrestart 3\n"

static const struct row {
    const char *name, *plan;
    uint32_t count; /* a counter, and its expected range */
    uint64_t low, high;
} rows[] = {
    { "one transfer is enough, because the later entries are kept",
      SLOW_RETURN "expect caught up within 10s\nwait 5s\nexpect length < 20 within 1s\n",
      COUNT_SNAPSHOTS_INSTALLED, 1, 1 },
    { "a transfer survives round trips that exceed the election timeout",
      SLOW_RETURN "delay 900ms on 3 > 1\nexpect caught up within 30s\nwait 1s\nheal\nwait 3s\n",
      COUNT_SNAPSHOTS_INSTALLED, 1, 1 },
    { "a third follower waits while two different snapshots are sent",
      LEADER_1("7 log-limit 200000") "kill 5 6 7\n" LARGE_LOAD "delay 50ms on 5 6 7\n"
                                     "restart 5\nwait 400ms\nrestart 6\nwait 400ms\nrestart "
                                     "7\nexpect caught up within 20s\n",
      COUNT_SNAPSHOTS_INSTALLED, 3, 3 },
    { "duplicates do not multiply", SLOW_RETURN "dup 100% on 3\nexpect caught up within 10s\n",
      COUNT_RPCS, 1, 1500 },
    { "a follower that dies during a transfer keeps no entries",
      SLOW_RETURN "wait 500ms\nkill 3\nwait 3s\nexpect length < 20 for 3s\n",
      COUNT_SNAPSHOTS_INSTALLED, 0, 0 },
    { "a follower whose disk fails causes no busy loop, and keeps no entries forever",
      LEADER_1("3 log-limit 2000") "kill 3\nload put 20/s\nwait 5s\nfail-disk eio on 3\nrestart "
                                   "3\nexpect length < 400 for 40s\n",
      COUNT_RPCS, 1, 6000 },
    { "a transfer keeps a limited amount of entries",
      LEADER_1("3 log-limit 8000000") "kill 3\nload put 40/s keys 16 bytes 500000\nwait 2s\ndelay "
                                      "1s on 3 > 1\nrestart 3\nexpect length < 320 for 9s\n",
      COUNT_SNAPSHOTS_INSTALLED, 0, 0 },
    { "a client opens a new session, and its command is applied once",
      LEADER_1("1") "put a 1\nrepeat 2200\nload put 4000/s clients 16\nwait 5ms\nend\nload "
                    "off\nappend a 2\nappend a 3\nexpect value a 123\n",
      COUNT_COMMITS, 8800, UINT64_MAX },
    { "some seeds run the real journal",
      LEADER_1("3 seed 8 log-limit 3000") "load put 200/s\nslow-disk 3ms\nrepeat 20\nwait "
                                          "700ms\npower-cut all\nrestart all\nend\n",
      COUNT_JOURNAL_WRITES, 2000, UINT64_MAX },
};

static void plan_passes(void **state)
{
    const struct row *row = *state;
    struct run_result outcome;
    simulate_plan(&(struct runner_config){ 0 }, row->plan, NULL, &outcome);
    assert_string_equal(outcome.failure, "");
    assert_in_range(outcome.counts[row->count], row->low, row->high);
}

static void caught_up_ignores_only_unreachable_peers(void **state)
{
    UNUSED(state);
    struct run_result outcome;
    simulate_plan(
        &(struct runner_config){ 0 },
        LEADER_1("3") "isolate 3\nput a 1\nexpect caught up within 100ms\nheal\nexpect caught up\n",
        NULL, &outcome);
    assert_int_equal(outcome.end, PLAN_UNMET);
    assert_int_equal(outcome.line, 8);
}

int main(void)
{
    GROUP_ROWS(rows, name, plan_passes);
    GROUP_TEST(caught_up_ignores_only_unreachable_peers);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("progress");
}
