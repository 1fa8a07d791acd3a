/* tests/fault/closing_check_test.c - a run does not pass if it has lost a write that no line reads,
 * or has ended in an outage. A correct program passes each of these plans. */
#include "base/exit_code.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/seccomp.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define WRITTEN "cluster 3\nput x 1\n"
#define REBOOT "kill all\nrestart all\n"
#define LOADED "cluster 3\nput x 1\nload put+get 4/s clients 2\nwait 1s\n"
#define FAILOVER "kill leader\nrestart all\n"
#define READ_FOR_LONG WRITTEN FAILOVER "load get 2/s clients 1\nwait 45s\n"
#define HAND "cluster 3 preset hand\ntimeout 1\nput x 1\n"
#define NO_LOGS "entries last commit applied match_index next_index state_hash"

#define LOST "linearizability/"
#define OUTAGE "unmet-expectation/outage"

static const struct row {
    const char *name, *plan;
    const char *node;       /* the arguments that the correct node has too */
    const char *flaw, *id;  /* NULL if only the correct node runs */
    const char *subcommand; /* NULL for `sim` */
    bool needs_disk_faults, lacks_verdict;
} rows[] = {
    /* lost writes */
    { "a crash loses a write", WRITTEN REBOOT, "state", "forgets-entries", .id = LOST },
    { "a crash loses a write in real time", WRITTEN "kill all\n", "state", "forgets-entries", LOST,
      .subcommand = "run" },
    { "a power cut loses a write", WRITTEN "power-cut all\nrestart all\nput y 2\nget y\n", "state",
      "syncs-only-votes", LOST, .needs_disk_faults = true },
    { "a crash loses the load's writes", LOADED "load off\nkill all\n", "state", "forgets-entries",
      .id = LOST },
    { "only a read has seen the write",
      "cluster 3\nput x 1\ncut all > clients\nput y 1 nowait\nwait 9s\nheal\nget y\n" REBOOT
      "put x 2\n",
      "state", "forgets-entries", .id = LOST },
    { "a read precedes the crash", WRITTEN "kill 1\nrestart 1\nget x\n" REBOOT, "state",
      "forgets-entries", .id = LOST },
    { "the plan has the check's key", "cluster 3\nput 0 1\n" REBOOT, "state", "forgets-entries",
      .id = LOST },
    { "roles show no lost write", WRITTEN REBOOT, NO_LOGS " voted_for", "forgets-entries",
      .id = LOST },
    { "an empty log shows no lost write", WRITTEN REBOOT, "reports-empty-log", "forgets-entries",
      .id = LOST },
    { "hashes show no loss until the entries are applied again", WRITTEN REBOOT, "",
      "skips-old-entries", .id = LOST },
    { "stopped timers keep the hashes old", HAND REBOOT, "", "skips-old-entries", .id = LOST },
    { "hashes agree if all peers drop a write", WRITTEN "wait logs equal\n" FAILOVER, "",
      "drops-writes", .id = LOST },
    { "a peer cannot recover", WRITTEN "kill 1 2\n", "state", "cannot-recover", .id = "crash/" },
    { "one key cannot be read", WRITTEN "put a 1\nput z 1\n" REBOOT, "state", "loses-one-key",
      .id = OUTAGE },
    { "no write works after a restart", WRITTEN REBOOT "get x\n", "state", "turns-read-only",
      .id = OUTAGE },

    /* repairs */
    { "all faults of the network last",
      WRITTEN REBOOT "pause 1\nisolate 2\ndrop 100% on clients > all\nwait 1s\n", "state",
      "forgets-entries", .id = LOST },
    { "messages are still held", WRITTEN REBOOT "hold on\nwait 1s\n", "state", "forgets-entries",
      .id = LOST },
    { "the clocks stand still", WRITTEN REBOOT "skew -99%\nrate 0\nwait 1s\n", "state",
      "forgets-entries", .id = LOST },
    { "a kill is still pending",
      "cluster 3 faults optional\nput x 1\n" REBOOT "kill all before-write\n", "state",
      "forgets-entries", .id = LOST },
    { "crash points are still on", WRITTEN "crash-points on\nput y 1 expect any result\n", "state",
      .needs_disk_faults = true },
    { "a node needs a restart after a disk error",
      WRITTEN "fail-disk eio\nput y 1 expect no answer for 1s\n", "state halts-after-error",
      .needs_disk_faults = true },
    { "a timeout replaces stopped timers", HAND REBOOT, NO_LOGS " voted_for", "forgets-entries",
      .id = LOST },

    /* no promise, or no way */
    { "a volatile node is not restarted", WRITTEN "kill all\n",
      .node = "state volatile=true forgets-entries" },
    { "a wiped disk may lose writes", WRITTEN "kill all\nwipe-disk all\nrestart all\n",
      .node = "state" },
    { "a wiped minority stays dead", WRITTEN "kill all\nwipe-disk 1\n", "state", "forgets-entries",
      .id = LOST },
    { "damage hides no power cut", WRITTEN "power-cut all\nwipe-disk 1 2\nrestart all\n", "state",
      .needs_disk_faults = true, .lacks_verdict = true },
    { "stopped timers cannot be started",
      "cluster 3 election 10m..20m heartbeat 5m\nwait 21m\nput x 1\n" REBOOT, "state",
      .lacks_verdict = true },

    /* outages of writes */
    { "only reads work", LOADED FAILOVER "wait 45s\n", "", "turns-read-only", .id = OUTAGE },
    { "the plan ends while only reads work", LOADED FAILOVER "wait 3s\n", "", "turns-read-only",
      .id = OUTAGE },
    { "only reads work in real time", LOADED FAILOVER "wait 3s\n", "", "turns-read-only", OUTAGE,
      .subcommand = "run" },
    { "a cas that misses is no write",
      WRITTEN FAILOVER "every 1s cas x 5 6\nevery 1s put y 1\nwait 45s\n", "", "turns-read-only",
      .id = OUTAGE },
    { "a later read excuses no write", WRITTEN FAILOVER "put x 2 expect any result\nget x\n", "",
      "turns-read-only", .id = OUTAGE },
    { "quick reads do not reset the time",
      WRITTEN FAILOVER "repeat 45\nput y 1 nowait\nget x\nwait 990ms\nend\nkill all\n", "",
      "turns-read-only", .id = OUTAGE },
    { "only reads are asked for", READ_FOR_LONG, .node = "" },
    { "a probe spares the plan's keys",
      "cluster 3\nput 0 7\nevery 1s cas 0 5 6\nwait 40s\nexpect value 0 7\n", .node = "" },

    /* held messages */
    { "one message stays held", LOADED "hold 1 of AppendEntries\nwait 1s\n" FAILOVER "wait 40s\n",
      "", "stops-campaigning", .id = OUTAGE },
    { "a hold never catches",
      "cluster 3 faults optional\nput x 1\nhold 1 of RequestVote\n" FAILOVER "wait 40s\n", "",
      "stops-campaigning", .id = OUTAGE },
    { "a hold spares a majority", LOADED "hold on 3 > all\n" FAILOVER "wait 40s\n", "",
      "stops-campaigning", .id = OUTAGE },
    { "a hold leaves no majority", LOADED "hold of RequestVote\n" FAILOVER "wait 40s\n",
      .node = "" },
    { "a hold takes long to run out", LOADED "hold 400 of RequestVote\n" FAILOVER "wait 40s\n",
      .node = "" },
};

/* The messages hide their terms, because they would show most losses before the closing check. */
static struct output run_row(const struct row *row, const char *flaw)
{
    char node[256];
    snprintf(node, sizeof(node),
             "--node=tests/host/programs/variant.py failing_store hides-terms %s %s", row->node,
             flaw);

    const char *plan = sandbox_file("a.plan", row->plan);
    if (row->subcommand != NULL) return RUN_WITH_RESULT(row->subcommand, node, plan);
    return RUN_WITH_RESULT("sim", node, plan, "--no-shrink");
}

static void correct_node_passes_and_broken_one_fails(void **state)
{
    const struct row *row = *state;
    if (row->needs_disk_faults) skip_without_seccomp();

    struct output correct = run_row(row, "");
    if (correct.code != (row->lacks_verdict ? EXIT_INPUT : EXIT_OK))
        fail_msg("code %d: %s%s", correct.code, correct.out, correct.err);
    if (row->lacks_verdict) assert_non_null(result_caveat("closing-check"));
    if (row->flaw == NULL) return;

    struct output broken = run_row(row, row->flaw);
    if (broken.code < EXIT_UNMET) fail_msg("code %d: %s%s", broken.code, broken.out, broken.err);
    assert_contains(result_text("failures.0.id"), row->id);
    if (row->subcommand != NULL) sandbox_delete_node_logs();
}

#define NODE "--node=tests/host/programs/variant.py failing_store "

static void probe_makes_up_for_no_refused_write(void **state)
{
    UNUSED(state);
    const char *plan =
        sandbox_file("a.plan", "cluster 3\nevery 1s put x too-long\nwait 20s\nget x\n");
    assert_int_equal(RUN_WITH_RESULT("sim", NODE "wants-short-values", plan).code, EXIT_UNMET);
    assert_true(result_number("counts.put_ok") > 0);
}

static void reads_leave_the_first_write_to_the_check(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", READ_FOR_LONG);
    const char *node = NODE "turns-read-only";
    struct output output = RUN_WITH_RESULT("sim", node, plan, "--no-shrink");
    assert_contains(result_text("failures.0.id"), OUTAGE);
    assert_contains(output.out, "found by the closing check");
}

static void check_gives_no_line_its_effect(void **state)
{
    UNUSED(state);
    const char *plan =
        sandbox_file("a.plan", WRITTEN "kill all\nkill all before-write\ndrop 5%\nwait 1s\n");
    assert_int_equal(RUN_WITH_RESULT("sim", NODE "state", plan).code, EXIT_UNMET);
    assert_non_null(result_caveat("no-effect/5"));
}

static void plan_without_fault_needs_no_check(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", WRITTEN "wait logs equal\n");
    assert_int_equal(RUN_WITH_RESULT("sim", NODE, plan).code, EXIT_OK);
    assert_int_equal(result_number("counts.operations_ok"), 1);
}

static void terminal_names_the_check(void **state)
{
    UNUSED(state);
    char line[1024];
    snprintf(line, sizeof(line), "tests/harness/transcript.py %s tests/ctl/terminal/closing.md",
             program_word());
    assert_int_equal(system(line), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX_FAILED(probe_makes_up_for_no_refused_write),
        IN_SANDBOX_FAILED(reads_leave_the_first_write_to_the_check),
        IN_SANDBOX_FAILED(check_gives_no_line_its_effect),
        IN_SANDBOX(plan_without_fault_needs_no_check),
        IN_SANDBOX(terminal_names_the_check),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(rows, name, correct_node_passes_and_broken_one_fails, sandbox_setup,
                    sandbox_teardown_failed);

    TESTS_IN(SHORT_RUN, "a crash loses a write");
    TESTS_IN(LONG_RUN, "only reads work in real time");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("closing_check");
}
