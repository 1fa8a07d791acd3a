/* tests/ctl/runner/caveat_test.c - each row of the table of caveats has a correct program that
 * needs it, and a broken program that still fails in the same situation. */
#include "base/exit_code.h"
#include "base/results/caveat.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/seccomp.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PROGRAMS "tests/host/programs/"
#define RAFT PROGRAMS "variant.py flawed "
#define CRAWLING PROGRAMS "variant.py crawling "

#define WORKS "cluster 3\nput x 1\nget x\n"
/* A leader that answers reads from its memory fails this ending. */
#define STALE_READ "isolate actor\nput x 2\nget x on actor expect any result\n"
#define LED "cluster 3\nawait election within 5s\nput x 1\nget x\n"
#define FOUR(line) line line line line
#define POWER_CUT "cluster 1\nput x 1\npower-cut 1\nrestart 1\nget x\n"
#define LONG_LAG "kill 3\nload put 50/s\nwait 2s\nload off\nwait 5s\nkill 1 2\nrestart 2 3\n"
#define PATIENT "cluster 3 deadlines renewed\n" LONG_LAG

enum verdict_mode { MODE_SIM, MODE_RUN, MODE_GRADE };

static const struct row {
    const char *name;
    enum caveat_kind kind;
    const char *node, *bug; /* the bug is another argument of the node */
    const char *plan;
    const char *option;
    enum verdict_mode mode;
    bool needs_disk_faults, lacks_disk_faults;
} rows[] = {
    { "an unreported commit index", CAVEAT_UNKNOWN_STEP, RAFT "commit applied", "reads-memory",
      .plan = LED "expect commit 1000000\n" STALE_READ },
    { "a withdrawn log", CAVEAT_UNKNOWN_STEP, RAFT "withdraws-log", "reads-memory",
      .plan = LED "expect commit 1000000 for 1s\nwait commit 1000000 within 1s\n" STALE_READ },
    { "a graded step is unknown", CAVEAT_UNKNOWN_STEP, RAFT "commit applied", "never-commits",
      "cluster 3\nexpect commit 1\nput x 1\nget x\n", "--no-sandbox", .mode = MODE_GRADE },
    { "no leader can be isolated", CAVEAT_UNKNOWN_ROLE, RAFT "role leader hides-terms",
      "never-saves",
      .plan = WORKS "isolate leader\nkill 1\nrestart 1\nput x 2 expect no answer\n" },
    { "a vote is compared, but not reported", CAVEAT_UNKNOWN_MEASURE, RAFT "voted_for",
      "reads-memory", .plan = LED STALE_READ "expect vote = none\n" },
    { "any peer may be a follower", CAVEAT_UNKNOWN_STEP, RAFT "role leader hides-terms",
      "never-saves", .plan = WORKS "kill followers\nrestart all\nwait value x 1\n" },
    { "an isolated candidate is no leader", CAVEAT_UNKNOWN_MEASURE, RAFT "role leader",
      "never-commits",
      .plan = "cluster 3\nisolate 3\nput x 1\nget x\nexpect elections < 1 for 2s\n" },
    { "a restarted node is silent", CAVEAT_SILENT_NODE, RAFT "falls-silent", "never-commits",
      .plan = "cluster 3\nwait 2s\nkill all\nrestart all\nput x 1\nget x\n" },
    { "it may be the leader", CAVEAT_UNKNOWN_STEP, RAFT "falls-silent", "never-saves",
      .plan = WORKS "kill all\nrestart all\nexpect no leader for 2s\n" },
    { "votes are not reported", CAVEAT_UNREPORTED_STATE, RAFT "voted_for", "reads-memory",
      .plan = LED STALE_READ },
    { "graded votes are not reported", CAVEAT_UNREPORTED_STATE, RAFT "voted_for", "never-commits",
      WORKS, "--no-sandbox", .mode = MODE_GRADE },
    { "reads are judged by their answers", CAVEAT_UNCHECKED_RULES, RAFT, "reads-memory",
      .plan = LED STALE_READ },
    { "a node has no current hash", CAVEAT_UNCOMPARED_STATE, RAFT "stops-hashing", "never-commits",
      .plan = WORKS "wait logs equal\n" },
    { "reports follow the messages", CAVEAT_LATE_REPORTS, RAFT "reports-late", "commits-alone",
      .plan = WORKS },
    { "a kind is misspelled", CAVEAT_MISSPELLED_KIND, RAFT, "reads-memory",
      .plan = LED "drop 1% of AppendEntires\n" STALE_READ },
    { "a word is no type", CAVEAT_UNKNOWN_TYPE, RAFT, "reads-memory",
      .plan = LED STALE_READ "expect commit_index = 0\n" },
    { "an encoding hides the kinds", CAVEAT_HIDDEN_KIND, PROGRAMS "encoded.py ", "misspells",
      .plan = WORKS "drop 100% of AppendEntries\nput x 2 expect no answer\n" },
    { "no write is awaited", CAVEAT_UNCHECKED_HISTORY, RAFT, "never-elects",
      .plan = "cluster 3\nwait leader\nkill followers\nput x 1 expect any result\n" },

    { "a kill hits no peer", CAVEAT_NO_EFFECT, RAFT, "reads-memory",
      .plan = LED "kill candidate\n" STALE_READ },
    { "a disk error meets no write", CAVEAT_NO_EFFECT, RAFT, "reads-memory",
      LED "wait 1s\nfail-disk eio\nwait 1s\nfail-disk off\n" STALE_READ,
      .needs_disk_faults = true },
    { "many kills hit no peer", CAVEAT_MANY_IDLE_LINES, RAFT, "reads-memory",
      .plan = LED FOUR(FOUR(FOUR("kill candidate\n"))) STALE_READ },
    { "a point is misspelled", CAVEAT_SILENT_POINT, RAFT, "reads-memory", LED STALE_READ,
      .option = "--buggify=typo" },
    { "a transfer is dropped", CAVEAT_IGNORED_TRANSFER, RAFT "transfers=true drops-first-transfer",
      "reads-memory",
      .plan = LED STALE_READ "heal\nput x 3\nwait 5s\ntransfer follower nowait\nwait 2s\n" },
    { "a number is taken for a count", CAVEAT_DOUBTFUL_LINE, RAFT, "reads-memory",
      .plan = LED STALE_READ "heal\nkill 2 follower\n" },
    { "nothing needs healing", CAVEAT_NEEDLESS_LINE, RAFT, "reads-memory",
      .plan = LED "heal\n" STALE_READ },
    { "an optional fault misses", CAVEAT_EXCUSED_ATTEMPTS, RAFT, "never-commits",
      .plan = "cluster 3 faults optional\nkill leader\nput x 1\nget x\n" },
    { "a dead peer is killed again", CAVEAT_FAILED_REPETITION, RAFT, "never-commits",
      .plan = "cluster 3\nevery 10ms kill 3\nput x 1\nget x\n" },
    { "a snapshot without a log", CAVEAT_INVISIBLE_REQUEST, RAFT "snapshots=true entries last",
      "reads-memory", .plan = LED "snapshot all\n" STALE_READ },
    { "a fault overtakes a transfer", CAVEAT_DISTURBED_REQUEST, RAFT "transfers=true",
      "reads-memory", .plan = LED "transfer follower nowait\n" STALE_READ },
    { "the host prevents a power cut", CAVEAT_HOST_LIMIT, RAFT, "never-saves", POWER_CUT,
      .lacks_disk_faults = true },
    { "the host prevents an expected stall", CAVEAT_MISSED_FAULT, RAFT, "never-commits",
      "cluster 3\nfail-disk eio on 3\nput x 1\nfail-disk eio\nput x 2 expect no answer\n",
      .lacks_disk_faults = true },
    { "a file is outside the directory", CAVEAT_OUTSIDE_FILE, RAFT "syncs-outside", "never-saves",
      POWER_CUT, .needs_disk_faults = true },
    { "an optional slow disk meets no sync", CAVEAT_SPARED_DISK, RAFT, "never-commits",
      "cluster 3 faults optional\nput x 1\nwait 1s\nslow-disk 10ms\nwait 1s\nslow-disk 0ms\nget "
      "x\n",
      .needs_disk_faults = true },

    { "a stall is expected", CAVEAT_EXCUSED_ATTEMPTS, RAFT, "answers-alone",
      .plan = "cluster 3\nwait leader\nkill followers\nput x 1 expect no answer for 1s\n" },
    { "a paused peer is left out", CAVEAT_PAUSED_PEER, RAFT, "never-commits",
      .plan = WORKS "pause follower\nput x 2\nexpect logs equal within 1s\n" },
    { "a leader crawls", CAVEAT_SLOW_CATCH_UP, CRAWLING, "starts-over",
      .plan = PATIENT "every 1s put x 1\nexpect caught up within 3s\n" },
    { "it crawls without reports", CAVEAT_SLOW_CATCH_UP, CRAWLING "state", "starts-over",
      .plan = PATIENT "wait value 1 within 3s\n" },
    { "it crawls with unknown RPCs", CAVEAT_SLOW_CATCH_UP, CRAWLING "own-names", "starts-over",
      .plan = PATIENT "wait value 1 within 3s\n" },
    { "it crawls unseen", CAVEAT_SLOW_CATCH_UP, CRAWLING "own-names hides-terms state",
      "starts-over", .plan = PATIENT "wait value 1 within 3s\n" },
    { "endless elections are no progress", CAVEAT_SLOW_CATCH_UP, CRAWLING, "resigns",
      .plan = PATIENT "wait value 1 within 3s\n" },
    { "a write waits for it", CAVEAT_REPEATED_OPERATION, CRAWLING, "starts-over",
      .plan = PATIENT "put x 1\nget x\n" },
    { "a load keeps followers behind", CAVEAT_GROWING_LOGS, RAFT, "never-commits",
      .plan = "cluster 3\nload put+get 50/s\nwait 2s\nexpect logs equal\n" },
    { "a write to the disk fails", CAVEAT_EXIT_AFTER_DISK_ERROR, RAFT, "reads-memory",
      LED "fail-disk eio on follower\nput y 1\nwait 1s\nfail-disk off\nrestart all\n" STALE_READ,
      .needs_disk_faults = true },
    { "a journal is corrupted", CAVEAT_DAMAGED_FILES, RAFT, "never-commits",
      .plan = "cluster 3\nwait 2s\nkill 3\ncorrupt-disk 3\nput x 1\nget x\n" },

    { "a step is ignored", CAVEAT_IGNORED, RAFT, "reads-memory", LED STALE_READ "expect dead 1\n",
      .option = "--ignore=unmet-expectation" },
    { "a member is misspelled", CAVEAT_PROGRAM_WARNING, RAFT "sync=true", "reads-memory",
      .plan = LED STALE_READ },
    { "a node sends a note", CAVEAT_PROGRAM_NOTE, RAFT "notes", "commits-alone", WORKS,
      .mode = MODE_RUN },
};

/* These situations need Go, a server, scripted events or a special machine. Their tests are named
 * here. */
static const struct {
    enum caveat_kind kind;
    const char *path, *correct, *broken;
} elsewhere[] = {
    { CAVEAT_UNKNOWN_LAB_STEP, "tests/host/course_grade.sh", "not checked: line",
      "Snapshot does not discard the log" },
    { CAVEAT_AMBIGUOUS_REPORT, "tests/host/node_reports_test.c",
      "only_an_undecided_tail_gets_no_verdict", "shows-hidden-tail" },
    { CAVEAT_MISSED_EVENTS, "tests/check/safety_correct_peers_test.c",
      "missed_events_cause_no_violation", "one-vote" },
    { CAVEAT_MISSED_STATE, "tests/check/safety_correct_peers_test.c",
      "missed_events_cause_no_violation", "one-vote" },
    { CAVEAT_PANIC_IN_CHANGE, "tests/host/server_plans_test.c",
      "a panic of a leaving server is a warning", "so is a failed assertion" },
    { CAVEAT_KEPT_LOGS, "tests/host/server_plans_test.c", "a term that decreases is a warning",
      "the signal of a fault is a crash" },
    { CAVEAT_BUSY_MACHINE, "tests/ctl/runner/run_seeds_test.c",
      "only_starved_peers_may_miss_a_deadline", "peers_cannot_starve_themselves" },
    { CAVEAT_FAILED_STORAGE, "tests/host/virtual_nodes_test.c",
      "full_folder_is_no_failure_of_the_node", "broken.py" },
    { CAVEAT_REPEATED_START, "tests/ctl/runner/run_seeds_test.c",
      "failed_start_is_repeated_with_a_warning", "node_that_cannot_start_ends_the_range" },
    { CAVEAT_CHANGED_FILES, "tests/ctl/runner/merge_test.c", "a changed plan gives no verdict",
      "a changed plan hides no failure" },
    { CAVEAT_NO_FINGERPRINT, "tests/ctl/runner/merge_test.c", "an older file gets a note",
      "an older file hides no failure" },
    { CAVEAT_OTHER_VERSION, "tests/ctl/runner/merge_test.c", "an unknown note stays a note",
      "an unknown warning gives no verdict" },
    { CAVEAT_OTHER_COMMAND, "tests/ctl/runner/report_test.c",
      "shard_with_other_arguments_gets_a_note", "the shards differ in" },
    { CAVEAT_UNSEEN_WRITES, "tests/host/node_disk_test.c", "such as AIO", "no-sync" },
    { CAVEAT_DOUBTFUL_RPC, "tests/ctl/terminal/messages.md", "fields.leaderCommit=safe_up_to",
      "even a calm run" },
    { CAVEAT_UNKNOWN_MESSAGE, "tests/host/message_styles_test.c", "relays",
      "a vote ignores the log" },
    { CAVEAT_UNCOPIED_FILE, "tests/ctl/terminal/files.md", "too large to copy",
      "large.dat only-logs" },
    { CAVEAT_INHERITED_FILE, "tests/ctl/terminal/files.md", "what another run wrote",
      "$HOME/state.json only-logs" },
    { CAVEAT_FALSE_SETTING, "tests/ctl/terminal/plan_nodes.md", "confirms-all also-sends-PreVote",
      "but peer 1 has sent PreVote" },
    { CAVEAT_KNOWN_FAILURE, "tests/ctl/terminal/plan_state.md", "ok   t.plan: known failure",
      "known-failure commit-quorum" },
    { CAVEAT_MISSING_FAILURE, "tests/ctl/terminal/plan_state.md", "(in 6 of 10 runs",
      "did not occur (in all 10 runs)" },
    { CAVEAT_NEVER_WORKED, "tests/ctl/runner/empty_pass_test.c", "all attempts work",
      "cas never worked" },
    { CAVEAT_FEW_ATTEMPTS, "tests/ctl/runner/empty_pass_test.c", "a few failures can be bad luck",
      "cas never worked" },
    { CAVEAT_UNFINISHED_CLOSING, "tests/fault/closing_check_test.c",
      "stopped timers cannot be started", "a timeout replaces stopped timers" },
    { CAVEAT_UNDECIDED_HISTORY, "tests/fault/interpreter_test.c", "LINEARIZABLE_UNDECIDED",
      "LINEARIZABLE_NO" },
    { CAVEAT_SKIPPED, "tests/host/course_tests.sh", "21 runs, 3 skipped", "Skip: .*wrong value" },
};

static struct output run_row(const struct row *row, const char *bug, const char *option)
{
    static const char *const subcommands[] = { "sim", "run", "grade" };
    char node[256];
    snprintf(node, sizeof(node), "--node=%s %s", row->node, bug);

    const char *words[WORDS_MAX] = { subcommands[row->mode], node, sandbox_file("plan", row->plan),
                                     "--json=-" };
    size_t count = 4;
    if (row->mode == MODE_SIM) words[count++] = "--no-shrink";
    if (row->option != NULL) words[count++] = row->option;
    words[count] = option;

    if (row->lacks_disk_faults) setenv("RINGSIDE_DISK_FAULTS", "off", 1);
    struct output output = program_run(words);
    unsetenv("RINGSIDE_DISK_FAULTS");
    return output;
}

static void assert_verdict(struct output output, const char *verdict)
{
    const char *found = value_after(output.out, "\"verdict\":\"");
    if (strncmp(found, verdict, strlen(verdict)) != 0)
        fail_msg("expected %s: %s%s", verdict, output.out, output.err);
}

static void correct_program_needs_it_and_broken_one_fails(void **state)
{
    const struct row *row = *state;
    if (row->needs_disk_faults) skip_without_seccomp();

    char id[64];
    snprintf(id, sizeof(id), "{\"id\":\"%s", caveat_rows[row->kind].id);
    struct output correct = run_row(row, "", NULL);
    assert_contains(correct.out, id);

    enum consequence consequence = caveat_rows[row->kind].consequence;
    if (row->mode == MODE_GRADE) assert_verdict(correct, "not checked");
    else if (consequence == CONSEQUENCE_INCONCLUSIVE) assert_verdict(correct, "inconclusive");
    else assert_verdict(correct, consequence == CONSEQUENCE_FAILURE ? "failed" : "passed");

    /* a repeated operation has also waited for a slow follower */
    bool has_other_warning = row->kind == CAVEAT_REPEATED_OPERATION;
    if (row->mode == MODE_SIM && consequence <= CONSEQUENCE_WARNING && !has_other_warning)
        assert_verdict(run_row(row, "", "--strict"),
                       consequence == CONSEQUENCE_NOTE ? "passed" : "warning");

    struct output broken = run_row(row, row->bug, NULL);
    assert_in_range(broken.code, EXIT_UNMET, EXIT_UNSAFE);
    if (row->mode != MODE_SIM) assert_verdict(broken, "failed");
    if (consequence == CONSEQUENCE_FAILURE) assert_contains(broken.out, "\"failures\":[{");
    if (row->mode == MODE_RUN) sandbox_delete_node_logs();
}

static void every_caveat_has_its_tests(void **state)
{
    UNUSED(state);
    bool is_tested[CAVEAT_KIND_COUNT] = { 0 };
    for (size_t i = 0; i < COUNT(rows); i++) is_tested[rows[i].kind] = true;
    for (size_t i = 0; i < COUNT(elsewhere); i++) {
        char *source = file_read_text(elsewhere[i].path);
        assert_contains(source, elsewhere[i].correct);
        assert_contains(source, elsewhere[i].broken);
        is_tested[elsewhere[i].kind] = true;
        free(source);
    }

    for (enum caveat_kind kind = 0; kind < CAVEAT_KIND_COUNT; kind++)
        if (!is_tested[kind]) fail_msg("%s has no tests", caveat_rows[kind].id);
}

static void notes_do_not_displace_a_warning(void **state)
{
    UNUSED(state);
    struct caveat_list list = { 0 };
    for (int i = 0; i < 3 * CAVEATS_MAX; i++) {
        char key[16];
        snprintf(key, sizeof(key), "%d", i);
        caveat_add(&list, i == 2 * CAVEATS_MAX ? CAVEAT_HOST_LIMIT : CAVEAT_PROGRAM_NOTE, key,
                   NULL);
    }
    assert_non_null(caveat_list_worst(&list));
}

static void unknown_step_is_skipped_with_its_reason(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("plan", WORKS "expect commit 1000000\n");
    assert_contains(RUN("sim", "-v", "--node=" RAFT "withdraws-log", plan).out,
                    "expect commit 1000000: a withdrawn or ambiguous log hides `commit`");
    assert_contains(RUN("sim", "-v", "--node=" RAFT "commit applied", plan).out,
                    "expect commit 1000000: the nodes have not reported `commit`");
}

static void disk_error_that_meets_a_write_is_no_warning(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("plan", WORKS "fail-disk eio on follower\nput x 2\nwait 1s\n");
    assert_int_equal(RUN("sim", "--strict", plan).code, EXIT_OK);
}

static void other_seeds_make_up_for_many_idle_lines(void **state)
{
    UNUSED(state);
    const char *plan =
        sandbox_file("plan", WORKS FOUR(FOUR("delay 1ms on 1 > 2\nwait 100ms\nheal\n")));
    assert_int_equal(RUN("sim", "--seeds=1..10", plan).code, EXIT_OK);
    assert_contains(RUN("sim", "--seeds=1..10", "--json=-", plan).out, "no-effect/");
}

static void written_plan_keeps_its_deadline(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("plan", "cluster 3\n" LONG_LAG
                                            "every 1s put x 1\nexpect caught up within 3s\n");
    assert_int_equal(RUN("sim", "--no-shrink", "--node=" CRAWLING, plan).code, EXIT_UNMET);
}

static void assert_seeds_equal_their_plans(const char *node, int seeds)
{
    for (int seed = 1; seed <= seeds; seed++) {
        char option[32], hash[32];
        snprintf(option, sizeof(option), "--seeds=%d", seed);
        const char *plan = sandbox_file("plan", RUN("sim", option, "--show", node).out);

        int code = RUN_WITH_RESULT("sim", option, "--strict", "--no-shrink", node).code;
        snprintf(hash, sizeof(hash), "%s", result_text("hash"));
        assert_int_equal(RUN_WITH_RESULT("sim", plan, "--strict", "--no-shrink", node).code, code);
        assert_string_equal(result_text("hash"), hash);
    }
}

static void seed_and_its_plan_get_the_same_verdict(void **state)
{
    UNUSED(state);
    assert_seeds_equal_their_plans(NULL, 10);
    assert_seeds_equal_their_plans("--node=" CRAWLING, 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_caveat_has_its_tests),
        cmocka_unit_test(notes_do_not_displace_a_warning),
        IN_SANDBOX(unknown_step_is_skipped_with_its_reason),
        IN_SANDBOX(disk_error_that_meets_a_write_is_no_warning),
        IN_SANDBOX(other_seeds_make_up_for_many_idle_lines),
        IN_SANDBOX_FAILED(written_plan_keeps_its_deadline),
        IN_SANDBOX(seed_and_its_plan_get_the_same_verdict),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(rows, name, correct_program_needs_it_and_broken_one_fails, sandbox_setup,
                    sandbox_teardown_failed);

    TESTS_IN(SHORT_RUN, "every_caveat_*", "notes_*", "unknown_step_*", "disk_error_*");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("caveat");
}
