/* tests/cluster/sim/availability_test.c - no single mistake or broken peer makes Ringside's Raft
 * unavailable. See I8..I10 in node/core/raft.h. */
#include "cluster/sim/runner.h"
#include "tests/harness/group.h"
#include "tests/harness/run_text.h"
#include "tests/harness/sizes.h"

#include <stdio.h>

/* The steps begin when peer 1 leads, and all members have its first write. */
static const struct scenario {
    const char *name, *cluster, *steps;
} scenarios[] = {
    { "a change that leaves no quorum is refused", "3 preset production",
      "wipe-disk 2\nremove 3 expect refusal no-quorum\nremove 1 expect refusal no-quorum\n"
      "demote 3 expect refusal no-quorum\nvoters 1 2 expect refusal no-quorum\n"
      "expect voters 1 2 3\nremove 2\nput x 2\n" },
    { "a late reply of a dead peer does not count", "3 preset hand",
      "delay 200ms on 2 > 1\nput x 2\nwait 20ms\nkill 2\nremove 3 expect refusal no-quorum\n" },
    { "a leader that steps down during the poll refuses", "3 preset production",
      "kill 2 3\nwait 100ms\nremove 3 on 1 expect refusal no-quorum\n" },
    { "slow voters count", "3 preset production", "delay 110ms\nwait 1s\nremove 3\n" },
    { "force overrides the refusal", "3 preset production",
      "kill 2\nremove 3 force expect no answer\nexpect voters 1 2 on 1\n" },
    { "a lost notice of removal is repeated", "3 preset watch",
      "delay 100ms on 2 > 1\nremove 3 force nowait\nwait 60ms\ncut 1 > 3\nwait 500ms\nheal\n"
      "expect elections < 1 for 10s\n" },
    { "a peer that has confirmed its removal gets no more entries", "3",
      "remove 3\nwait 1s\nput x 2\nwait 1s\nexpect commit > 1 on 3\n" },
    { "a removed peer is told again after a restart", "5",
      "remove 5\nwait 1s\nkill all\nrestart all\nwait 5s\nexpect elections < 1 for 10s\n" },
    { "a peer that has missed its removal is told later", "3",
      "isolate 3\nremove 3\nwait 3s\nheal\nwait 5s\nexpect elections < 1 for 10s\n" },
    { "a removed peer that knows no voter is told", "4 voters 3",
      "isolate 3\nvoters 1 4\ndemote 1\nwait 3s\nheal\nwait 5s\nexpect elections < 1 for 10s\n" },
    { "broken learners do not block a voter", "5 preset production voters 3 log-limit 2000",
      "add 4 5 as learner\nload put 100/s\nisolate 3 4 5\nwait 2s\nfail-disk eio on 4 5\n"
      "heal 1 > 4\nheal 4 > 1\nwait 1s\nheal 1 > 5\nheal 5 > 1\nwait 1s\nheal\nkill 2\n"
      "put x 3\n" },
    { "slow learners give way to a voter", "5 preset production voters 3 election 10s..20s",
      "add 4 5 as learner\nisolate 3 4 5\nput x 2\nsnapshot 1\nwait 500ms\n"
      "heal 1 > 4\nheal 4 > 1\ndelay 1s on 4 > 1\nwait 500ms\ncut 1 > 4\nwait 1s\n"
      "put x 3\nsnapshot 1\nwait 500ms\n"
      "heal 1 > 5\nheal 5 > 1\ndelay 1s on 5 > 1\nwait 500ms\ncut 1 > 5\nwait 1s\n"
      "put x 4\nsnapshot 1\nwait 500ms\n"
      "heal 1 > 3\nheal 3 > 1\nkill 2\nput x 5\n" },
    { "a follower that cannot store does not keep the leader", "5 preset production",
      "isolate 2\nput x 2\nsnapshot 1\nwait snapshots > 0\nfail-disk eio on 2\nheal\n"
      "partition 1 | 4 5\nwait 3s\nput x 3\n" },
    { "a follower counts again after its disk is repaired", "3 preset production",
      "isolate 2\nput x 2\nsnapshot 1\nwait snapshots > 0\nfail-disk eio on 2\nheal\nwait 1s\n"
      "remove 3 expect refusal no-quorum\nfail-disk off\nwait logs equal\nremove 3\n"
      "expect leader 1 for 2s\n" },
    { "requests end without timers", "4 voters 3 preset hand",
      "kill 2 4\ntransfer 2 expect failure transfer-unknown\nput x 2\n"
      "transfer 2 expect failure transfer-failed\nadd 4 expect failure learner-silent\n"
      "remove 4\n" },
    { "a slow transfer is done", "3 preset production",
      "delay 60ms\nload put 50/s\nwait 1s\ntransfer 2\n" },
    { "a transfer with an unknown outcome takes effect", "3 preset production",
      "skew -90% on 2 3\ndelay 200ms on 1 > 2\nwait 1s\ndelay 200ms on 2 > 1\n"
      "delay 200ms on 2 > 3\ntransfer 2 expect no answer\nexpect leader 2 within 3s\n" },
    { "reads on a learner survive a change of leader", "4 voters 3 preset production",
      "add 4 as learner\nwait logs equal\ncut 4 > 1\ntransfer 2 nowait\nget x on 4\n" },
    { "several chunks are in flight", "3 preset production",
      "kill 3\nload put 200/s keys 100 bytes 64000\nwait 600ms\nload off\nsnapshot all\n"
      "wait 1s\ndelay 60ms on 3\nrestart 3\nexpect caught up within 4s\n" },
};

static void scenario_passes(void **state)
{
    const struct scenario *scenario = *state;
    for (unsigned seed = 1; seed <= SHORT_OR_LONG(3, 50); seed++) {
        char plan[1024];
        snprintf(plan, sizeof(plan),
                 "cluster %s seed %u\ntimeout 1\nwait leader 1\nput x 1\nwait logs equal\n%s",
                 scenario->cluster, seed, scenario->steps);

        struct run_result result;
        simulate_plan(&(struct runner_config){ 0 }, plan, NULL, &result);
        if (result.end != PLAN_DONE) fail_msg("seed %u: %s", seed, result.failure);
    }
}

int main(void)
{
    GROUP_ROWS(scenarios, name, scenario_passes);
    return group_run("availability");
}
