/* tests/host/steering_test.c - plans steer nodes with settings, stopped timers and kinds. */
#include "base/exit_code.h"
#include "fault/plan/plan.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define TEMPLATE "tests/host/programs/variant.py raft "
#define CLOCK_ONLY TEMPLATE "campaign send_heartbeats"
#define NO_SETTINGS CLOCK_ONLY " settings"
#define OLD "tests/compatibility/1.0/raft.py"
#define ENCODED "tests/host/programs/encoded.py "
#define STUBBORN "tests/host/programs/flawed.py keeps-first-leader"

#define STOPPED "cluster 3 election 10m..20m heartbeat 5m"
#define LED STOPPED "\ntimeout 1\nput x 1\nwait 50ms\n"
/* The followers learn of the commit only with the next heartbeat. */
#define BY_HAND                                                                                    \
    STOPPED "\nexpect candidacies = 0 for 1s\ntimeout 2\nput x 1\nwait 50ms\n"                     \
            "expect AppendEntries = 0 for 300ms\nexpect commit = 0 on 1\nheartbeat 2\n"            \
            "expect commit = 1 on 1 within 200ms\ntimeout 3\nexpect leader 3 within 500ms\n"
#define DROPS_ACKS                                                                                 \
    "cluster 3\nput x 1\ndrop 100% of AppendEntries-granted\npropose a on leader\n"                \
    "expect commits = 0 for 200ms\nexpect InstallSnapshot = 0\n"
#define HOLDS_A_REQUEST                                                                            \
    STOPPED "\ncut 3 > 1\nhold 1 on 1 > 2\ntimeout 1\nwait settled\nexpect term = 0 on 2\n"        \
            "hold off\nexpect leader 1 within 1s\n"

static const struct row {
    const char *name, *subcommand, *node, *plan;
    int code;
    const char *text; /* is printed; can be NULL */
} rows[] = {
    { "requests steer stopped timers", "sim", TEMPLATE, BY_HAND, EXIT_OK, NULL },
    { "requests work in real time", "run", TEMPLATE, BY_HAND, EXIT_OK, NULL },
    { "the clock steers them without requests", "sim", CLOCK_ONLY, BY_HAND, EXIT_OK, NULL },
    { "the clock does not work in real time", "run", CLOCK_ONLY, STOPPED "\nheartbeat 1\n",
      EXIT_INPUT, "`send_heartbeats`" },
    { "an old node sends a heartbeat", "sim", OLD,
      "cluster 3\nput x 1\nwait 10ms\nheartbeat leader\nexpect commit = 1 within 5ms\n", EXIT_OK,
      NULL },

    { "an ignored timeout has no effect", "sim", STUBBORN, LED "timeout 2\nwait 1s\n", EXIT_UNMET,
      "timeout 2: the node has not stood for election" },
    { "a plan may expect that", "sim", STUBBORN,
      STOPPED " faults optional\ntimeout 1\nput x 1\nwait 50ms\ntimeout 2\nwait 1s\n", EXIT_OK,
      NULL },

    { "a named timer is required", "sim", OLD, STOPPED "\nwait 1s\n", EXIT_INPUT,
      "`election 10m..20m` is required, but the nodes do not confirm it" },
    { "the refusal names the node's timer", "sim", NO_SETTINGS " 'settings={\"heartbeat_ms\":70}'",
      "cluster 3 heartbeat 50ms\nwait 1s\n", EXIT_INPUT, "the nodes use `heartbeat 70ms`" },
    { "a named feature is required", "sim", TEMPLATE, "cluster 3 pre-vote on\nwait 1s\n",
      EXIT_INPUT, "`pre-vote on` is required" },
    { "it is required in real time", "run", TEMPLATE, "cluster 3 reads index\nwait 1s\n",
      EXIT_INPUT, "`reads index` is required" },
    { "production requires its features", "sim", TEMPLATE, "cluster 3 preset production\nwait 1s\n",
      EXIT_INPUT, "`pre-vote on` is required" },
    { "a declaration suffices", "sim", NO_SETTINGS " check_quorum=true",
      "cluster 3 check-quorum on\nput x 1\n", EXIT_OK, NULL },
    { "a declaration contradicts off", "sim", NO_SETTINGS " pre_vote=true",
      "cluster 3 pre-vote off\nwait 1ms\n", EXIT_INPUT, "the nodes use `pre-vote on`" },
    { "settings overrule a declaration", "sim", TEMPLATE "pre_vote=true",
      "cluster 3 pre-vote off\nput x 1\n", EXIT_OK, NULL },
    { "an old node ignores wishes", "sim", OLD,
      "cluster 3 preset hand log-limit 1K pre-vote off\nput x 1\n", EXIT_OK, NULL },
    { "a wrong setting is named", "sim", TEMPLATE "'settings={\"reads\":\"fast\"}'",
      "cluster 3\nput x 1\n", EXIT_INPUT, "'reads' must be log, index or lease" },

    { "stopped timers explain a lack of leaders", "sim", TEMPLATE,
      LED "kill 1\nexpect leader within 20s\n", EXIT_UNMET, "no timers run" },
    { "they explain a follower that lags", "sim", TEMPLATE,
      LED "isolate 3\nput x 2\nheal\nexpect logs equal within 20s\n", EXIT_UNMET,
      "sends no heartbeats, because no timers run" },
    { "they are no outage", "sim", TEMPLATE,
      LED "kill 1\nput x 2 expect any result\nwait 70s\ntimeout 2\nput x 3\n", EXIT_OK, NULL },

    { "a message states its kind", "sim", ENCODED "states-kinds", DROPS_ACKS, EXIT_OK, NULL },
    { "stated kinds are complete in real time", "run", ENCODED "states-kinds gossips",
      LED "expect InstallSnapshot = 0\n", EXIT_OK, NULL },
    { "no resent copy passes a held message", "sim", ENCODED "resends", HOLDS_A_REQUEST, EXIT_OK,
      NULL },
    { "no resent copy passes in real time", "run", ENCODED "resends", HOLDS_A_REQUEST, EXIT_OK,
      NULL },
    { "a hidden kind blames no node", "sim", ENCODED, DROPS_ACKS, EXIT_INPUT,
      "line 3 names a kind that Ringside cannot recognize" },
    { "a wrong kind is named", "sim", ENCODED "misspells", "cluster 3\nput x 1\n", EXIT_UNSAFE,
      "'ringside_kind' must be" },
};

static void plan_has_result(void **state)
{
    const struct row *row = *state;
    struct output output = RUN(row->subcommand, "--node", row->node,
                               sandbox_file("plan", row->plan), unshrunk(row->subcommand));
    if (output.code != row->code) fail_msg("code %d: %s%s", output.code, output.out, output.err);

    bool is_refusal = strstr(output.err, "ringside") != NULL;
    if (row->text != NULL) assert_contains(is_refusal ? output.err : output.out, row->text);
}

static void folder_skips_a_plan_with_an_unmet_setting(void **state)
{
    UNUSED(state);
    assert_int_equal(mkdir(sandbox_path("plans"), 0700), 0);
    sandbox_file("plans/a.plan", "cluster 3 check-quorum on\nput x 1\n");
    sandbox_file("plans/b.plan", LED);

    struct output output = RUN_WITH_RESULT("sim", "--node", TEMPLATE, sandbox_path("plans"));
    assert_int_equal(output.code, EXIT_OK);
    assert_string_equal(result_text("results.0.verdict"), "not run");
    assert_string_equal(result_text("results.1.verdict"), "passed");
    assert_contains(output.out, "`check-quorum on` is required");
}

/* Without `pre-vote off`, the node would get no settings, and the plan would run differently. */
static void printed_plan_keeps_a_setting_that_equals_its_preset(void **state)
{
    UNUSED(state);
    static const char text[] = "cluster 1 pre-vote off\nput x 1\n";
    struct plan plan;
    struct parse_error error;
    assert_int_equal(plan_parse(text, strlen(text), &plan, &error), ERR_OK);

    char *printed = plan_print(&plan);
    assert_contains(printed, "preset fast pre-vote off\n");
    free(printed);
    plan_free(&plan);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(folder_skips_a_plan_with_an_unmet_setting),
        IN_SANDBOX(printed_plan_keeps_a_setting_that_equals_its_preset),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(rows, name, plan_has_result, sandbox_setup, sandbox_teardown_failed);

    TESTS_IN(SHORT_RUN, "requests steer stopped timers", "a message states its kind");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("steering");
}
