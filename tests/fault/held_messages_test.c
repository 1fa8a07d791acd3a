/* tests/fault/held_messages_test.c - lines that hold and deliver messages mean the same in `sim`
 * and in `run`, and no plan blames a program for them. */
#include "tests/harness/control.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <stdlib.h>
#include <string.h>

#define HAND "cluster 3 preset hand\n"
#define LED HAND "timeout 1\nput x 1\nwait settled\n"
#define ELECT "hold off\ntimeout 1\nexpect leader within 5s\n"
#define STALE_VOTE                                                                                 \
    HAND "hold of RequestVote-reply\ntimeout 1\nwait settled\ncut 1 > 2 3\ntimeout 1\n"            \
         "deliver 1 of RequestVote-granted on 2 > 1\nexpect role = candidate on 1\nheal\n" ELECT
#define ORDERED "--node=tests/host/programs/variant.py raft ordered_links=true"
#define TWO_REQUESTS "timeout 1\nwait settled\ntimeout 1\nwait settled\n"

static const struct row {
    const char *name, *plan;
    const char *option; /* or NULL */
    int code;
    const char *said; /* or NULL */
} both_rows[] = {
    { "a stale vote is ignored", STALE_VOTE, NULL, 0, NULL },
    { "a count is shared by all receivers",
      HAND "hold 1 of RequestVote\ntimeout 1\nexpect leader 1 within 5s\nwait settled\n"
           "drop held 1 of RequestVote\nexpect RequestVote-reply = 1\n",
      NULL, 0, NULL },
    { "a message outlasts a cut and its sender",
      HAND "hold on 1 > 2\ntimeout 1\nwait settled\nisolate 2\nkill 1\nexpect term = 0 on 2\n"
           "deliver 1 of RequestVote\nexpect term = 1 on 2\nrestart 1\nheal\n" ELECT,
      NULL, 0, NULL },
    { "skip leaves older messages alone",
      HAND "hold on\n" TWO_REQUESTS "deliver 1 skip 1 on 1 > 2\nexpect term = 2 on 2\n"
           "deliver 1 on 1 > 3\nexpect term = 1 on 3\n" ELECT,
      NULL, 0, NULL },
    { "a copy is held and answered",
      HAND "hold on\ntimeout 1\ndup held 1 on 1 > 2\ndeliver 2 on 1 > 2\n"
           "expect RequestVote-reply = 2\n" ELECT,
      NULL, 0, NULL },
    { "dropped and corrupted messages never arrive",
      HAND "hold on\ntimeout 1\ndrop held 1 on 1 > 2\ncorrupt held 1 on 1 > 3\nhold off\n"
           "wait settled\nexpect term = 0 on 2 3\n" ELECT,
      NULL, 0, NULL },
    { "a number counts on its link",
      HAND "hold on\n" TWO_REQUESTS "keep 1 > 3 message 2\ndeliver 1 > 2 message 2\n"
           "expect term = 2 on 2\ncut 1 > 3\nhold off\nwait settled\nexpect term = 1 on 3\n"
           "deliver 1 > 3 message 2\nexpect term = 2 on 3\n",
      NULL, 0, NULL },
    { "one line delivers many messages",
      LED "hold on 1 > 2\nrepeat 20\nheartbeat 1\nwait settled\nend\ndeliver 20 on 1 > 2\n"
          "expect AppendEntries-reply > 19 to 1\n",
      NULL, 0, NULL },
    { "a hold that catches nothing has no effect", LED "hold of InstallSnapshot\nput x 2\n", NULL,
      2, "it has caught no message" },
    { "a stall names held messages",
      LED "hold of AppendEntries-reply\npropose a on 1\nexpect commit 3 within 200ms\n", NULL, 2,
      "some messages are held" },
    { "an overtaken message cannot be delivered",
      HAND "hold 1 on 1 > 2\n" TWO_REQUESTS "deliver 1 on 1 > 2\n", ORDERED, 2, "has overtaken" },
    { "hold off drops an overtaken message",
      HAND "cut 1 > 3\ncut 2 > 1\nhold 1 on 1 > 2\n" TWO_REQUESTS
           "hold off\nwait settled\nexpect RequestVote-reply = 1\nheal\n" ELECT,
      ORDERED, 0, NULL },
};

static const struct row sim_rows[] = {
    { "a stale vote is counted with its bug", STALE_VOTE, "--bug=stale-vote-reply", 3,
      "<<TOO_FEW_VOTES peer=1 term=2>> (peer 2's vote is from term 1)" },
    { "deliver fails without its messages", HAND "hold on\ntimeout 1\ndeliver 3 of RequestVote\n",
      NULL, 2, "needs 3 such messages held, but finds 2" },
    { "an optional deliver may miss",
      "cluster 3 preset hand faults optional\ndeliver 1 of RequestVote\n" ELECT, NULL, 0, NULL },
    { "deliver waits for its messages",
      "cluster 3\nhold on\ndeliver 1 of RequestVote\nhold off\nput x 1\n", NULL, 0, NULL },
    { "a receiver's death loses its messages",
      HAND "hold on\ntimeout 1\nwait settled\nkill 2\nrestart 2\ndeliver on 1 > 2\n", NULL, 2,
      "no such message is held" },
    { "settled waits for delayed messages",
      HAND "delay 2s\ntimeout 1\nwait settled\nexpect leader 1\n", NULL, 0, NULL },
    { "keep holds a delayed message",
      HAND "delay 1s on 1 > 2\ntimeout 1\nkeep 1 on 1 > 2\ncut 1 > 2\nexpect term = 0 on 2 for 3s\n"
           "deliver 1 of RequestVote\nexpect term = 1 on 2\n",
      NULL, 0, NULL },
    { "held messages are no outage",
      "cluster 3\nput x 1\nhold of AppendEntries\nevery 1s put x 2\nwait 70s\nhold off\nput x 3\n",
      NULL, 0, NULL },
    { "ordered links deliver in order",
      HAND "hold on\n" TWO_REQUESTS "deliver on 1 > 2\nexpect term = 2 on 2\n" ELECT, ORDERED, 0,
      NULL },
    { "ordered links have no copies", HAND "hold on\ntimeout 1\ndup held 1\n", ORDERED, 2,
      "arrives twice" },
    { "clients cannot be held", HAND "hold on clients\n", NULL, 1, "only messages between peers" },
};

static void check_row(const char *mode, const struct row *row)
{
    const char *path = sandbox_file("a.plan", row->plan);
    struct output output = RUN(mode, path, row->option);
    if (output.code != row->code)
        fail_msg("exit code %d:\n%s%s", output.code, output.out, output.err);

    if (row->said != NULL) assert_contains(row->code == 1 ? output.err : output.out, row->said);
}

static void in_sim(void **state)
{
    check_row("sim", *state);
}

static void in_both(void **state)
{
    check_row("sim", *state);
    check_row("run", *state);

    const struct row *row = *state;
    if (row->option != NULL && row->code != 0) sandbox_delete_node_logs();
}

static void empty_hold_is_not_blamed(void **state)
{
    UNUSED(state);
    const char *path = sandbox_file(
        "a.plan", LED "hold of AppendEntries on 1 > 3\nheartbeat 1\ndeliver\nexpect leader 2\n");

    static const char *const modes[] = { "sim", "run" };
    for (size_t i = 0; i < COUNT(modes); i++) {
        struct output output = RUN(modes[i], path);
        assert_int_equal(output.code, 2);
        assert_null(strstr(output.out, "some messages are held"));
    }
}

static void one_held_message_is_no_stall(void **state)
{
    UNUSED(state);
    struct ringside cluster;
    ringside_up(&cluster, 3, (const char *[]){ "--preset", "hand", NULL });
    control_do(&cluster.control, "timeout 1");
    control_do(&cluster.control, "put x 1");
    control_do(&cluster.control, "hold 1 on 1 > 2");
    control_do(&cluster.control, "put x 2");
    WAIT_UNTIL(ringside_peer_number(&cluster, 2, "held") > 0);

    json_t *status = control_ask_ok(&cluster.control, "status");
    char *text = json_dumps(status, 0);
    assert_null(strstr(text, "some messages are held"));
    free(text);
    json_decref(status);

    assert_int_equal(ringside_down(&cluster), 0);
    ringside_close(&cluster);
}

int main(void)
{
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(one_held_message_is_no_stall));
    group_add_test(&(struct CMUnitTest)cmocka_unit_test_setup_teardown(
        empty_hold_is_not_blamed, sandbox_setup, sandbox_teardown_failed));
    GROUP_ROWS_WITH(both_rows, name, in_both, sandbox_setup, sandbox_teardown_failed);
    GROUP_ROWS_WITH(sim_rows, name, in_sim, sandbox_setup, sandbox_teardown_failed);

    TESTS_IN(MEDIUM_RUN, "*overtaken*");
    TESTS_IN(MEDIUM_RUN, "ordered*");
    TESTS_IN(SHORT_RUN, "*");
    return group_run("held messages");
}
