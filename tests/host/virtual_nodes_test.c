/* tests/host/virtual_nodes_test.c - `ringside sim --node`: examples/raft.py passes many seeds, and
 * random seeds find classic bugs. Each file in tests/host/bugs/ adds one of these bugs by changing
 * one line of examples/raft.py. */
#include "ctl/subcommands.h"
#include "replay/explain/last_steps/failure_story.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/seccomp.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"
#include "tests/harness/viz/stories.h"

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define TEMPLATE "examples/raft.py"
enum { SMALLEST_LINES = 6 }; /* of a shrunk plan, without the expectation that fails */

/* ---- changed templates ---- */

/* Change one line of examples/raft.py with sed. Write the result to a file in the sandbox, and
 * return its path. */
static const char *changed_template(const char *sed_arguments)
{
    skip_without_executable_sandbox();
    char command[1024];
    const char *path = sandbox_path("raft.py");
    snprintf(command, sizeof(command),
             "sed %s " TEMPLATE " > %s && chmod +x %s && "
             "[ $(diff " TEMPLATE " %s | grep -c '^>') = 1 ]",
             sed_arguments, path, path, path);
    if (system(command) != 0) fail_msg("sed must change exactly one line: %s", sed_arguments);
    return path;
}

static bool has_remark(const char *sed_path, const char *remark)
{
    char *script = file_read_text(sed_path);
    bool is_found = strstr(script, remark) != NULL;
    free(script);
    return is_found;
}

static int smallest_lines(const char *sed_path)
{
    static const char remark[] = "# Its shrunk plan has up to ";
    char *script = file_read_text(sed_path), *found = strstr(script, remark);
    int lines = found != NULL ? atoi(found + strlen(remark)) : SMALLEST_LINES;
    free(script);
    return lines;
}

/* If the bug's file has a line "# Explained: TEXT", a step of the explanation must contain TEXT. */
static void assert_explained(const char *sed_path, const char *recording_path)
{
    static const char remark[] = "# Explained: ";
    char *script = file_read_text(sed_path), *expected = strstr(script, remark);
    if (expected != NULL) {
        struct recording *recording = load_recording(recording_path);
        struct explanation steps = { 0 };
        assert_true(failure_story_explain(recording, &steps, 0));
        recording_free(recording);

        char text[EXPLANATION_STEPS * EXPLANATION_TEXT] = "";
        struct out out = { text, sizeof(text), 0 };
        for (uint32_t i = 0; i < steps.count; i++) out_add(&out, "%s\n", steps.step[i].text);
        expected[strcspn(expected, "\n")] = '\0';
        assert_contains(text, expected + strlen(remark));
    }
    free(script);
}

/* Return the file of the verdict's `ringside play` command, which must also name the node. */
static const char *recording_of(const char *verdict)
{
    static char path[PATH_MAX];
    const char *words = value_after(verdict, "to see why: ringside play ");
    assert_contains(words, " --node ");
    snprintf(path, sizeof(path), "%.*s", (int)(strstr(words, " --node ") - words), words);
    return path;
}

/* Random seeds find the bug. The failing plan is shrunk to a few lines, which fail for the same
 * reason, and its recording opens at the failure. */
static void seeds_find_the_bug(void **state)
{
    if (has_remark(*state, "# Needs seccomp")) skip_without_seccomp();
    char sed[256], invariant[32], smallest[512];
    snprintf(sed, sizeof(sed), "-f %s", (const char *)*state);
    const char *node = changed_template(sed);
    struct output found = RUN_WITH_RESULT("sim", "--node", node, "--seeds", "1..500");
    snprintf(invariant, sizeof(invariant), "%s", result_text("failures.0.invariant"));
    if (strcmp(invariant, "protocol-error") == 0 || strcmp(invariant, "crash") == 0 ||
        found.code < EXIT_UNMET)
        fail_msg("%s", found.out);
    const char *recording = recording_of(found.out);
    struct output frame = RUN("play", "--dump", "--size", "120x40", recording);
    /* look for the event, which says more than the verdict in the header */
    if (strcmp(invariant, "unmet-expectation") == 0) assert_contains(frame.out, "PLAN FAILED");
    else assert_shows_violation(frame.out, recording);

    assert_explained(*state, recording);
    const char *shrunk = strstr(found.out, "to run it: ");
    assert_non_null(shrunk);
    assert_int_equal(sscanf(value_after(shrunk, "raft.py "), "%511s", smallest), 1);

    /* only a stall may shrink to another failure, which the result then names */
    char id[128];
    bool is_stall = strcmp(invariant, "unmet-expectation") == 0;
    snprintf(id, sizeof(id), "%s", result_text("distinct_failures.0.smallest_plan.id"));
    RUN_WITH_RESULT("sim", "--no-shrink", "--node", node, smallest);
    assert_string_equal(result_text("failures.0.id"), id);
    if (!is_stall) assert_string_equal(result_text("failures.0.invariant"), invariant);
    if (is_stall)
        assert_int_equal(RUN("sim", "--node", TEMPLATE, "--seeds", "1..5", smallest).code, EXIT_OK);

    char *plan = file_read_text(smallest);
    int lines = 0;
    for (const char *at = plan; *at != '\0'; at = strchr(at, '\n') + 1) lines += *at != '#';
    bool has_expectation = found.code == EXIT_UNMET;
    if (lines > smallest_lines(*state) + has_expectation) fail_msg("%s", plan);
    free(plan);
}

/* Next to each bug's file is the shrunk plan that the search has found. */
static void known_plan_finds_the_bug(void **state)
{
    const char *path = *state;
    if (has_remark(path, "# Needs seccomp")) skip_without_seccomp();
    char sed[256], plan[256];
    snprintf(sed, sizeof(sed), "-f %s", path);
    snprintf(plan, sizeof(plan), "%.*s.plan", (int)(strlen(path) - strlen(".sed")), path);

    struct output found =
        RUN_WITH_RESULT("sim", "--no-shrink", "--node", changed_template(sed), plan);
    assert_in_range(found.code, EXIT_UNMET, EXIT_UNSAFE);
    assert_string_not_equal(result_text("failures.0.invariant"), "protocol-error");
    assert_string_not_equal(result_text("failures.0.invariant"), "crash");
    assert_explained(path, recording_of(found.out));
}

static void stale_vote_explains_two_winners(void **state)
{
    UNUSED(state);
    const char *node = changed_template("-f tests/host/bugs/stale-vote.sed");
    const char *plan = "cluster 3 seed 10\nawait vote within 1s\npause candidate\nput a 1\n"
                       "resume all\nput b 1\n";

    struct output found =
        RUN_WITH_RESULT("sim", "--no-shrink", "--node", node, sandbox_file("plan", plan));
    assert_string_equal(result_text("failures.0.id"), "election-safety/two-winners");
    assert_explained("tests/host/bugs/stale-vote.sed", recording_of(found.out));
}

static void reply_from_an_earlier_term_must_not_count(void **state)
{
    UNUSED(state);
    const char *node = changed_template(
        "'s/if self.role != LEADER or term < self.current_term:/if self.role != LEADER:/'");
    struct output output =
        RUN("sim", "--no-shrink", "--node", node, "tests/seeds/reply-from-an-earlier-term.plan");

    assert_contains(output.out, "early commit");
    assert_int_equal(output.code, EXIT_UNSAFE);
}

/* ---- the prelude of a plan ---- */

#define FLAWED "tests/host/programs/variant.py flawed "

/* These seeds were not found by a search. By `plan_kinds` in fault/random/random_plan.c, seed 5
 * begins with a quiet stretch, and seed 17 with a lone write. */
static const struct prelude_row {
    const char *name, *node, *sed, *seed, *failure;
} preludes[] = {
    { "needless elections fail", FLAWED "ignores-heartbeats", NULL, "5", "expect elections < 2" },
    { "needless elections fail without roles", FLAWED "ignores-heartbeats role", NULL, "5",
      "terms have begun" },
    { "a leader that keeps resigning fails", FLAWED "resigns", NULL, "5", "expect elections < 2" },
    { "a leader may resign once", FLAWED "resigns-once", NULL, "5", NULL },
    { "a leader may resign once without roles", FLAWED "resigns-once role", NULL, "5", NULL },
    { "a bare majority leaves the last entry uncommitted", NULL,
      "'s/sorted(.len(self.log) - 1/& - 1/'", "17", "expect logs equal" },
    { "a follower never gets the last entry", NULL, "'s/if index + 1 </if index + 2 </'", "17",
      "expect caught up" },
    { "a leader may resign once with a bare majority", FLAWED "resigns-once", NULL, "17", NULL },
    { "a failed cas is executed again", NULL,
      "'s/if request not in self.answers: /if \"code\" in self.answers.get(request, \"code\"): /'",
      "5", "<<WRONG_ANSWER>>" },
};

static void prelude_gives_verdict(void **state)
{
    const struct prelude_row *row = *state;
    const char *node = row->sed != NULL ? changed_template(row->sed) : row->node;
    struct output output = RUN("sim", "--node", node, "--seeds", row->seed, "--no-shrink");

    if (row->failure != NULL) assert_contains(output.out, row->failure);
    assert_int_equal(output.code == EXIT_OK, row->failure == NULL);
}

/* ---- the template ---- */

/* This node needs longer for an election than a client or `wait leader` usually waits. */
static void deadlines_follow_the_election_timeout(void **state)
{
    UNUSED(state);
    const char *plan =
        sandbox_file("plan", "cluster 3\nput x 1\nskew -60%\nkill leader\nwait leader\n");
    const char *declared =
        "tests/host/programs/variant.py flawed is-slow election_timeout_ms=30000";
    const char *undeclared = "tests/host/programs/flawed.py is-slow";
    assert_int_equal(RUN("sim", "--no-shrink", "--node", undeclared, "--declare",
                         "election_timeout_ms=300", plan)
                         .code,
                     EXIT_UNMET);
    assert_int_equal(RUN("sim", "--node", undeclared, plan).code, EXIT_OK); /* it is measured */
    assert_int_equal(RUN("sim", "--node", declared, plan).code, EXIT_OK);

    struct output output =
        RUN("sim", "--node", declared, "--seeds", SHORT_OR_LONG("1..2", "1..30"));
    if (output.code != EXIT_OK) fail_msg("%s", output.out);

    output =
        RUN("sim", "--node", "tests/host/programs/variant.py raft election_timeout_ms=true", plan);
    assert_int_not_equal(output.code, EXIT_OK);
    assert_contains(output.code == EXIT_INPUT ? output.err : output.out, "must be 10..30000");
}

/* On a busy machine, all 200 seeds together take longer than one test may. */
static const struct seed_range {
    const char *name, *seeds;
} seed_ranges[] = {
    { "example node passes its first seeds", "1..50" },
    { "example node passes seeds up to 100", "51..100" },
    { "example node passes seeds up to 150", "101..150" },
    { "example node passes seeds up to 200", "151..200" },
};

static void example_node_passes(void **state)
{
    const struct seed_range *range = *state;
    struct output output =
        RUN_WITH_RESULT("sim", "--node", TEMPLATE, "--seeds", SHORT_OR_LONG("1..2", range->seeds));
    if (output.code != EXIT_OK) fail_msg("%s", output.out);
    assert_int_equal(result_number("runs"), SHORT_OR_LONG(2, 50));
}

/* The plans from docs/your-own-raft.md pass with the examples. */
static void example_plans_pass(void **state)
{
    UNUSED(state);
    struct output output =
        RUN("sim", "--node", TEMPLATE, "examples/1-election.plan", "examples/2-replication.plan",
            "examples/3-restart.plan", "examples/4-load.plan");
    if (output.code != EXIT_OK) fail_msg("%s", output.out);
}

/* The course's plans pass with examples/raft.py. This test runs only three of them, because the
 * others take longer and catch fewer bugs. */
static void course_plans_pass(void **state)
{
    UNUSED(state);
    struct output output = RUN("sim", "--node", TEMPLATE, "plans/course/b6-backup.plan",
                               "plans/course/b7-few-messages.plan", "plans/course/c1-restart.plan");
    if (output.code != EXIT_OK) fail_msg("%s", output.out);
}

/* The course's plans detect a leader that never moves next_index back far enough. */
static void course_plans_detect_slow_log_backtracking(void **state)
{
    UNUSED(state);
    const char *node =
        changed_template("'s/next_index\\[src\\] = index + 1$/next_index[src] -= 1; return/'");
    struct output output = RUN("sim", "--no-shrink", "--node", node, "plans/course/b6-backup.plan");
    assert_int_equal(output.code, EXIT_UNMET);
}

/* After a restart, the node reports its log in several parts, and each part says where the log
 * ends. */
static void long_log_is_reported_in_parts(void **state)
{
    UNUSED(state);
    const char *node = changed_template("'s/^ENTRIES_MAX = 1000/ENTRIES_MAX = 3/'");
    struct output output = RUN("sim", "--no-shrink", "--node", node, "examples/4-load.plan");
    if (output.code != EXIT_OK) fail_msg("%s", output.out);
}

static void example_node_is_deterministic(void **state)
{
    UNUSED(state);
    struct output output = RUN("sim", "--node", TEMPLATE, "--seeds",
                               SHORT_OR_LONG("1001..1002", "1001..1020"), "--twice");
    if (output.code != EXIT_OK) fail_msg("%s", output.out);
}

static void nodes_can_use_snapshots(void **state)
{
    UNUSED(state);
    struct output output = RUN_WITH_RESULT("sim", "--node", "tests/host/programs/snapshots.py",
                                           "--seeds", SHORT_OR_LONG("1..4", "1..20"));
    if (output.code != EXIT_OK) fail_msg("%s", output.out);
    assert_true(result_number("counts.snapshots_installed") > 0);
}

/* Each node is killed during a turn. Its log must keep everything the node had stored. */
static void nodes_die_at_crash_points(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("plan", "cluster 3 seed 5\n"
                                            "wait leader\nput k 1\n"
                                            "kill leader after-write\nput k 2\nrestart all\n"
                                            "kill leader after-raft-commit\nput k 3\nrestart all\n"
                                            "kill leader before-send\nput k 4\nrestart all\n"
                                            "kill leader after-send\nput k 5\nrestart all\n"
                                            "expect logs equal within 10s\n"
                                            "expect linearizable\n");
    struct output output = RUN_WITH_RESULT("sim", "--node", TEMPLATE, plan);
    if (output.code != EXIT_OK) fail_msg("%s", output.out);
    assert_int_equal(result_number("counts.kills_in_turn"), 4);
}

/* `propose` writes a value to the `proposed` key. */
static void proposed_value_is_written(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("plan", "cluster 3 seed 5\nwait leader\npropose 7\nwait 1s\n"
                                            "expect value proposed 7\n");
    struct output output = RUN("sim", "--node", TEMPLATE, plan);
    if (output.code != EXIT_OK) fail_msg("%s", output.out);
}

/* ---- nodes that are not deterministic, and nodes that fail ---- */

/* An unseeded election timeout would not do: two runs draw the same one in 1 of 301 cases. */
static void first_difference_is_named(void **state)
{
    UNUSED(state);
    const char *node =
        changed_template("'s/\"type\": \"init_ok\",/& \"noise\": random.random(),/'");
    struct output output = RUN_WITH_RESULT("sim", "--node", node, "--seeds", "1..1", "--twice");
    assert_int_equal(output.code, EXIT_UNSAFE);
    assert_string_equal(result_text("failures.0.invariant"), "not-deterministic");
    assert_contains(output.out, "<<RUNS_DIFFER detail='at 0 ms, n1 writes '>>");
    assert_contains(output.out, ", but in the second run at 0 ms, n1 writes ");
}

/* --twice quotes the log. The node's own clock shows 100 ms. */
static void log_shows_cluster_time(void **state)
{
    UNUSED(state);
    const char *node = "python3 -S tests/host/programs/puppet.py random";
    const char *plan = sandbox_file("a.plan", "cluster 1\nskew +25%\nwait leader\n");
    struct output output = RUN("sim", "--node", node, "--seeds=1..1", "--twice", plan);
    assert_contains(output.out, "at 80 ms, n1 writes ");
}

/* A bug that `sed` injects into examples/raft.py, and the expected error message. */
static struct mistake {
    const char *name, *sed, *plan, *message;
    bool prevents_start;
} mistakes[] = {
    { "a node uses the real clock instead of virtual time",
      "'s/^        now = ringside.get(.*, \\(time.*\\))$/        now = 100000 + \\1/'", NULL,
      .message = "in virtual time, now_ms is the only clock" },
    { "a node never stops writing",
      "'s/in node.messages:$/in iter(lambda: (\"ringside\", {\"type\": \"state\"}), None):/'", NULL,
      .message = "keeps writing instead of sending `idle`" },
    { "a node writes idle twice", "'s/^        if is_virtual: .*/        for _ in range(2):/'",
      NULL, .message = "more than one `idle`" },
    { "a node uses the real clock in nanoseconds",
      "'s/^        now = ringside.get(.*/        now = time.time_ns()/'", NULL,
      .message = "in virtual time, now_ms is the only clock" },
    { "a node omits the newline", "'s/\"body\": body}))$/\"body\": body}), end=\"\")/'", NULL,
      .message = "its last line has no newline: {\"src\": \"n1\", \"dest\": \"c0\"",
      .prevents_start = true },
    { "a node replies to an unknown client",
      "'s/self.send(client, in_reply_to/self.send(\"c77\", in_reply_to/'",
      "examples/2-replication.plan",
      .message = "sends a reply that fits no request (c77 has not sent this msg_id)" },
};

static void mistake_is_explained(void **state)
{
    const struct mistake *mistake = *state;
    const char *node = changed_template(mistake->sed);
    struct output output = mistake->plan != NULL
                               ? RUN("sim", "--no-shrink", "--node", node, mistake->plan)
                               : RUN("sim", "--node", node, "--seeds", "1..10", "--jobs=1");
    assert_int_equal(output.code, mistake->prevents_start ? EXIT_INPUT : EXIT_UNSAFE);
    assert_contains(mistake->prevents_start ? output.err : output.out, mistake->message);
}

/* If a node throws an exception, the error names it, and the message log contains the node's
 * stderr. */
static void exception_is_reported(void **state)
{
    UNUSED(state);
    char command[600];
    const char *node = changed_template("'s/self.votes.add(src)/1 \\/ 0/'");
    const char *plan = sandbox_file("a.plan", "cluster 3\nwait leader\n");
    struct output output = RUN("sim", "--no-shrink", "--node", node, plan);
    assert_int_equal(output.code, EXIT_UNSAFE);
    assert_contains(output.out, " exited with code 1: ZeroDivisionError: division by zero (at ");
    assert_contains(output.out, ", called by ");
    assert_contains(value_after(output.out, "the node had read: "), "\"type\": \"vote\"");
    snprintf(command, sizeof(command), "grep -q 'writes to stderr: ZeroDivisionError' %s",
             value_after(output.out, "stderr of the nodes: "));
    assert_int_equal(system(command), 0);
}

static void full_folder_is_no_failure_of_the_node(void **state)
{
    UNUSED(state);
    if (system("unshare -r -m true 2>/dev/null") != 0) skip_for_feature("user namespaces");

    sandbox_file("plan", "cluster 3\nload put 50/s bytes 8000\nwait commit 40\n");
    sandbox_file("broken.py", "raise OSError('no luck')\n");
    /* a refused reservation leaves all the room free */
    sandbox_file("greedy.py",
                 "import os, tempfile\n"
                 "with tempfile.TemporaryFile(dir=os.environ['DIR'] + '/small') as f:\n"
                 "    os.posix_fallocate(f.fileno(), 0, 64 << 20)\n");
    assert_int_equal(mkdir(sandbox_path("small"), 0700), 0);

    static const struct {
        const char *size, *words, *node;
        const char *says;
    } rows[] = {
        { "256k", "sim", TEMPLATE, "small is full" },
        { "256k", "sim --seeds 1..2", TEMPLATE, "small is full" },
        { "256k", "run", TEMPLATE, "small is full" },
        { "256k", "grade --no-sandbox", TEMPLATE, "small is full" },
        { "3m", "sim", "python3 $DIR/greedy.py", "small is full" },
        { "3m", "sim", "python3 $DIR/broken.py", "no luck" },
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        char command[4 * PATH_MAX];
        bool needs_source = strcmp(rows[i].node, TEMPLATE) == 0; /* its copy takes room */
        snprintf(command, sizeof(command),
                 "export DIR=%s; cd %s; TMPDIR=$DIR/small unshare -r -m sh -c 'mount -t tmpfs -o "
                 "size=%s "
                 "none $TMPDIR && %s %s --node \"%s\" $DIR/plan' >$DIR/out 2>&1",
                 sandbox_path("."), needs_source ? "." : "$DIR", rows[i].size, program_word(),
                 rows[i].words, rows[i].node);
        int status = system(command);

        char *text = file_read_text(sandbox_path("out"));
        assert_contains(text, rows[i].says);
        assert_int_equal(WEXITSTATUS(status), EXIT_INPUT);
        free(text);
    }
}

/* If the node's program does not exist, every plan fails, so the plan is not shrunk. */
static void missing_program_is_reported(void **state)
{
    UNUSED(state);
    struct output output = RUN("sim", "--node", "missing", "--seeds", "1..1");
    assert_int_equal(output.code, EXIT_INPUT);
    assert_contains(output.err, "peer 1: the node exited with code 127: env: ");
    assert_null(strstr(output.err, "?missing"));
    assert_null(strstr(output.out, "smallest plan"));
    assert_null(strstr(output.out, "to see why"));
}

static void flood_on_stderr_is_truncated(void **state)
{
    UNUSED(state);
    struct stat status;
    const char *node = "yes | head -c 3000000 >&2; exec " TEMPLATE;
    const char *plan = sandbox_file("plan", "cluster 1\nexpect commit 9\n");
    struct output output = RUN("sim", "--node", node, "--no-shrink", plan);
    assert_int_equal(stat(value_after(output.out, "stderr of the nodes: "), &status), 0);
    assert_in_range(status.st_size, 1, 8 << 20);
}

static void bug_option_is_refused(void **state)
{
    UNUSED(state);
    struct output output = RUN("sim", "--node", TEMPLATE, "--bug", "1", "--seeds", "1..1");
    assert_int_equal(output.code, EXIT_INPUT);
    assert_contains(output.err, "it does not affect --node");
}

static void program_must_be_executable(void **state)
{
    UNUSED(state);
    struct output output = RUN("sim", "--node", "./missing 1 2", "--seeds", "1..1");
    assert_int_equal(output.code, EXIT_INPUT);
    assert_contains(output.err, "ringside sim: peer 1: the node exited with code 127: ");
    assert_contains(output.err, "./missing");
}

/* A wrong value that node 2 reports, and the expected error. Even an index near 2^61 must not use
 * much memory or time. */
static struct false_report {
    const char *name, *node, *failure;
} false_reports[] = {
#define FALSE(member, value, failure)                                                              \
    { "false " member " " value, "tests/host/programs/false_report.py " member " '" value "'",     \
      failure }
    FALSE("term", "0", "<<TERM_DECREASED term=1 other_term=0>>"),
    FALSE("role", "\"leader\"", "<<TWO_WINNERS term=1>>"),
    FALSE("role", "\"candidate\"", "<<CAMPAIGNS_AFTER_VOTE peer=2>>"),
    FALSE("voted_for", "null", "<<VOTE_ERASED peer=2>>"),
    FALSE("leader", "\"n2\"", "<<FOLLOWS_ITSELF peer=2>>"),
    FALSE("commit", "0", "<<COMMIT_DECREASED peer=2>>"),
    FALSE("commit", "2305843009213693951", "<<COMMITS_PAST_END index=2305843009213693951>>"),
    FALSE("applied", "0", "<<APPLIES_AGAIN index=0>>"),
    FALSE("applied", "2305843009213693951", "<<APPLIES_UNCOMMITTED index=2305843009213693951>>"),
    FALSE("first", "2305843009213693951", "<<COMPACTS_PAST_END index=2305843009213693951>>"),
    FALSE("last", "3", "<<DELETES_KNOWN_COMMIT index=4>>"),
    FALSE("last", "2305843009213693951", "<<ENTRIES_UNREPORTED index=2305843009213693951>>"),
    FALSE("log", "[[1,1],[2305843009213693951,1]]", "<<RUN_PAST_END peer=2>>"),
    FALSE("entries", "[[1,1,\"x\"]]", "<<DELETES_KNOWN_COMMIT peer=2>>"),
    FALSE("entries", "[[2305843009213693951,1,\"x\"]]", "<<INDEX_TOO_HIGH>>"),
    FALSE("snapshot", "[5,9]", "<<KEEPS_CONFLICTING_TAIL index=5 term=9>>"),
    FALSE("snapshot", "[2305843009213693951,1]", "<<TOO_FEW_HOLDERS index=2305843009213693951>>"),
#undef FALSE
};

static void false_report_is_found(void **state)
{
    const struct false_report *report = *state;
    const char *plan = sandbox_file("plan", "cluster 3 seed 3\nwait leader\n"
                                            "load put+get 20/s keys 3\nwait 3s\n");
    struct output output = RUN("sim", "--no-shrink", "--node", report->node, plan);
    if (output.code != EXIT_UNSAFE) fail_msg("%d:\n%s%s", output.code, output.out, output.err);
    assert_contains(output.out, report->failure);
}

/* Replay the plan that is known to show a bug, if there is one. */
static void add_replay(char *sed_path)
{
    char plan[128];
    snprintf(plan, sizeof(plan), "%.*s.plan", (int)(strlen(sed_path) - strlen(".sed")), sed_path);
    if (access(plan, F_OK) != 0) return;

    group_add_test(&(struct CMUnitTest){ sed_path, known_plan_finds_the_bug, sandbox_setup,
                                         sandbox_teardown_failed, sed_path });
}

/* Search for a bug with seeds, in a long run. */
static void add_search(char *sed_path)
{
    if (!is_long_run() || has_remark(sed_path, "# The search is slow")) return;

    group_add_test(&(struct CMUnitTest){ sed_path, seeds_find_the_bug, sandbox_setup,
                                         sandbox_teardown_failed, sed_path });
}

int main(void)
{
    static const struct CMUnitTest fixed[] = {
        IN_SANDBOX_FAILED(stale_vote_explains_two_winners),
        IN_SANDBOX_FAILED(reply_from_an_earlier_term_must_not_count),
        IN_SANDBOX_FAILED(example_plans_pass),
        IN_SANDBOX_FAILED(full_folder_is_no_failure_of_the_node),
        IN_SANDBOX_FAILED(course_plans_pass),
        IN_SANDBOX_FAILED(course_plans_detect_slow_log_backtracking),
        IN_SANDBOX_FAILED(long_log_is_reported_in_parts),
        IN_SANDBOX_FAILED(nodes_can_use_snapshots),
        IN_SANDBOX_FAILED(deadlines_follow_the_election_timeout),
        IN_SANDBOX_FAILED(nodes_die_at_crash_points),
        IN_SANDBOX_FAILED(proposed_value_is_written),
        IN_SANDBOX_FAILED(example_node_is_deterministic),
        IN_SANDBOX_FAILED(first_difference_is_named),
        IN_SANDBOX_FAILED(log_shows_cluster_time),
        IN_SANDBOX_FAILED(exception_is_reported),
        IN_SANDBOX_FAILED(missing_program_is_reported),
        IN_SANDBOX_FAILED(flood_on_stderr_is_truncated),
        IN_SANDBOX_FAILED(bug_option_is_refused),
        IN_SANDBOX_FAILED(program_must_be_executable),
    };
    glob_t bugs;
    GROUP_TESTS(fixed);
    GROUP_ROWS_WITH(seed_ranges, name, example_node_passes, sandbox_setup, sandbox_teardown_failed);
    CHECK(glob("tests/host/bugs/*.sed", 0, NULL, &bugs) == 0);
    for (size_t i = 0; i < bugs.gl_pathc; i++) {
        add_replay(bugs.gl_pathv[i]);
        add_search(bugs.gl_pathv[i]);
    }
    GROUP_ROWS_WITH(preludes, name, prelude_gives_verdict, sandbox_setup, sandbox_teardown_failed);
    GROUP_ROWS_WITH(mistakes, name, mistake_is_explained, sandbox_setup, sandbox_teardown_failed);
    GROUP_ROWS_WITH(false_reports, name, false_report_is_found, sandbox_setup,
                    sandbox_teardown_failed);

    TESTS_IN(MEDIUM_RUN | LONG_RUN, "*/no-sync.sed");
    TESTS_IN(LONG_RUN, "*.sed", "course_plans_*", "deadlines_follow_the_election_timeout",
             "example_node_is_deterministic", "example_plans_pass", "nodes_can_use_snapshots",
             "*without roles", "*resign*", "exception_is_reported", "a node omits the newline",
             "a node never stops writing");
    TESTS_IN(MEDIUM_RUN | LONG_RUN, "example node passes its first seeds");
    TESTS_IN(LONG_RUN, "example node passes *");
    TESTS_IN(SHORT_RUN, "stale_vote_*", "nodes_die_at_crash_points", "a node writes idle twice");
    TESTS_IN(MEDIUM_RUN, "*");
    int failed = group_run("virtual_nodes");
    globfree(&bugs);
    return failed;
}
