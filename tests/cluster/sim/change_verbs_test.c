/* tests/cluster/sim/change_verbs_test.c - settings, changes and their expectations in plans. */
#include "base/exit_code.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"

#include <string.h>

#define LED_BY_1 "cluster 4 voters 3 preset production\ntimeout 1\nwait leader 1\nput a 1\n"

static const struct plan_row {
    const char *name, *plan;
    int code;
    const char *output;
} plan_rows[] = {
    { "changes follow each other",
      "cluster 3\nadd 4\nremove leader\ntransfer follower\nadd 5 6 as learner\npromote 5\ndemote "
      "5\nvoters 6 7\nexpect voters 6 7\nwait logs equal\n",
      EXIT_OK, "voters 6 7: done" },
    { "changes need no empty entry",
      "cluster 3 preset lab\nadd 4\nremove leader\ntransfer follower\n", EXIT_OK,
      "follower: done" },
    { "peers that leave with the leader stay quiet",
      "cluster 5 voters 3 preset fast\ntimeout 1\nwait leader 1\nvoters 3 4 5\nwait 3s\n"
      "expect term 2\n",
      EXIT_OK, "voters 3 4 5: done" },
    { "a refusal fails the plan", LED_BY_1 "promote 2\n", EXIT_UNMET,
      "refused: only learners can be promoted" },
    { "a refusal is expected",
      LED_BY_1
      "remove 1 2 3 expect refusal last-voter\nadd 4 on 2 expect refusal\nexpect voters 1 2 3\n",
      EXIT_OK, "ok   line 7: expect voters 1 2 3" },
    { "another refusal is not accepted", LED_BY_1 "add 2 expect refusal busy\n", EXIT_UNMET,
      "only peers outside" },
    { "success is not a refusal", LED_BY_1 "add 4 expect refusal\n", EXIT_UNMET,
      "expect refusal: done" },
    { "a failure is not a refusal", LED_BY_1 "kill 4\nadd 4 expect refusal\n", EXIT_UNMET,
      "failed: a learner does not reply" },
    { "a wiped peer does not return",
      LED_BY_1
      "wipe-disk 2\nremove 2\nrestart 2\nadd 2 expect failure learner-silent\nexpect voters 1 3\n",
      EXIT_OK, "ok   line 9: expect voters 1 3" },
    { "a change needs a leader", "cluster 3\nkill 1 2\nremove 1\n", EXIT_UNMET,
      "no leader was found in time" },
    { "a stranded leader is not asked", LED_BY_1 "isolate 1\nremove 1\nexpect voters 2 3\n",
      EXIT_OK, "remove 1: done" },
    { "the leader dies during a change", LED_BY_1 "kill 1 after-write\nremove 3\n", EXIT_UNMET,
      "at: 0." },
    { "a change gets no answer",
      LED_BY_1 "isolate 1\nremove 3 force on 1 expect no answer for 100ms\nexpect voters 1 2\n",
      EXIT_UNMET, "voters 1 2 (not committed)" },
    { "nowait ignores the outcome",
      "cluster 3 faults optional\nremove 1 nowait\nwait leader\npromote 1 nowait\nremove 3 "
      "nowait\nwait voters 1 "
      "2\n",
      EXIT_OK, "remove 1 nowait: not sent" },
    { "an unanswered write with nowait does not hold up the plan",
      LED_BY_1 "isolate 1\nput a 2 on 1 nowait\nexpect leader 1 on 1\nwait 2s\nheal\n"
               "expect value a 1 within 2s\n",
      EXIT_OK, "put a 2 on 1 nowait: sent" },
    { "a write with nowait takes effect", "cluster 3\nput a 2 nowait\nwait 2s\nexpect value a 2\n",
      EXIT_OK, "put_ok: 1" },
    { "the only write may be lost with nowait",
      "cluster 3\nwait leader\nkill followers\nput a 2 nowait\nwait 1s\n", EXIT_OK, "sent" },
    { "a write with nowait may find no peer", LED_BY_1 "kill 2\ndel a on 2 nowait\n", EXIT_OK,
      "not sent" },
    { "nowait is still a value", "cluster 3\nput a nowait\nexpect value a nowait\n", EXIT_OK,
      "put_ok: 1" },
    { "nowait excludes an expected answer", "put a 1 nowait expect no answer\n", EXIT_INPUT,
      "the end of the line" },
    { "other voters are not accepted", LED_BY_1 "add 4 as learner\nexpect voters 1 2 3 4\n",
      EXIT_UNMET, "voters 1 2 3, learners 4" },
    { "logs of outsiders are ignored",
      LED_BY_1 "remove 3\nput a 2\nwait logs equal\nwait caught up\n", EXIT_OK,
      "ok   line 8: wait caught up" },
    { "logs of learners are compared",
      LED_BY_1 "add 4 as learner\nisolate 4\nput a 2\nwait logs equal within 1s\n", EXIT_UNMET,
      "log of peer 4" },
    { "followers are voters", LED_BY_1 "add 5 as learner\nkill followers\n", EXIT_OK,
      ": kill 2 3\n" },
    { "a pre-candidate is a candidate", LED_BY_1 "isolate 3\nwait candidate\nkill candidate\n",
      EXIT_OK, ": kill 3\n" },
    { "a spare is not selected", LED_BY_1 "pause all\nwait 1ms\nresume all\nadd 5\n", EXIT_OK,
      ": pause 1 2 3 4\n" },
    { "a follower answers a read", LED_BY_1 "get a on 2\nexpect commits < 3\n", EXIT_OK,
      "value: 1" },
    { "heartbeats are sent by hand",
      "cluster 3 preset hand\nisolate 3\ntimeout 1\nput a 1\nwait 1s\nheal\nexpect requests < 1 "
      "for "
      "1s\nheartbeat all\nwait logs equal\n",
      EXIT_OK, ": heartbeat 1\n" },
    { "settings override a later preset",
      "cluster 3 election 5s..6s preset production\nexpect no leader for 4s\nwait leader\n",
      EXIT_OK, "ok   line 3: wait leader" },
    { "a lease needs check-quorum", "cluster 3 reads lease\n", EXIT_INPUT,
      "lease reads need check-quorum on" },
    { "a heartbeat is too slow", "cluster 3 heartbeat 150ms\n", EXIT_INPUT,
      "less than the election timeout, 150ms" },
    { "there are too many voters", "cluster 3 voters 4\n", EXIT_INPUT, "4 voters are too many" },
    { "a setting is repeated", "cluster 3 reads log reads index\n", EXIT_INPUT,
      "'reads' is repeated" },
    { "an ID is skipped", "cluster 3\nadd 4 6\n", EXIT_INPUT, "next unused ID (expected 5)" },
    { "a peer is named before it is added", "cluster 3\nkill 4\nadd 4\n", EXIT_INPUT, "(1..3," },
};

static void plan_ends_as_expected(void **state)
{
    const struct plan_row *row = *state;
    struct output output = RUN("sim", "-v", "--no-shrink", sandbox_file("a.plan", row->plan));
    if (output.code != row->code) fail_msg("%s%s", output.out, output.err);
    assert_contains(row->code == EXIT_INPUT ? output.err : output.out, row->output);
}

/* Without the membership, each new client would first wait for one of the dead peers. */
static void clients_skip_removed_peers_that_are_dead(void **state)
{
    UNUSED(state);
    struct output output = RUN_WITH_RESULT(
        "sim",
        sandbox_file("a.plan",
                     "cluster 5\nvoters 6\nkill 1 2 3 4 5\nwait leader 6\nload 100/s\nwait 1s\n"));
    assert_int_equal(output.code, EXIT_OK);
    assert_in_range(result_number("latency_us.max"), 1, 5000); /* virtual time */
}

static void added_peer_appears_in_a_recording(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", "cluster 2\nadd 3\ntransfer 3\nwait 1s\n"),
               *path = sandbox_path("a.rec");
    assert_int_equal(RUN("sim", plan, "--record", path).code, EXIT_OK);
    assert_contains(RUN("play", path, "--dump", "--at", "1s").out, "peer 3");
    assert_null(strstr(RUN("play", path, "--dump", "--at", "0").out, "peer 3"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(clients_skip_removed_peers_that_are_dead),
        IN_SANDBOX(added_peer_appears_in_a_recording),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(plan_rows, name, plan_ends_as_expected, sandbox_setup, sandbox_teardown_failed);
    return group_run("change_verbs");
}
