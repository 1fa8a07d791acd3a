/* tests/host/kit_test.c - builds the kit in examples/c as C and as C++, and runs it with
 * tests/host/kit/single.c. tests/host/libraries.sh runs it with a real library. */
#include "ctl/subcommands.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"
#include "tests/host/expected_output.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define FLAGS " -Wall -Wextra -Wpedantic -Wshadow -Werror -Iexamples/c "
#define KIT " examples/c/ringside.c "
#define ADAPTER " tests/host/kit/single.c "

static const char plan[] = "cluster 1\n"
                           "put x 1\n"
                           "put y text\n"
                           "load put+get+cas 100/s keys 2\n"
                           "wait 300ms\n"
                           "snapshot 1\n"
                           "put x 2\n"
                           "power-cut 1\n"
                           "restart 1\n"
                           "expect value x 2 within 20s\n"
                           "expect value y text within 20s\n"
                           "expect linearizable\n";

/* Run commands in the sandbox's folder, which they know as $D. */
static void shell(const char *commands)
{
    assert_int_equal(setenv("D", sandbox_path(""), 1), 0);
    assert_int_equal(system(commands), 0);
}

/* Only the first test compiles. The others copy its program, which stays open. */
static void build_as_c(void)
{
    static int built = -1;
    if (built < 0) {
        shell("cc -g -std=c11" FLAGS KIT ADAPTER "-ljansson -o $D/built");
        built = open(sandbox_path("built"), O_RDONLY | O_CLOEXEC);
    }

    char copy[64];
    snprintf(copy, sizeof(copy), "cp /proc/%d/fd/%d $D/node", (int)getpid(), built);
    shell(copy);
}

static struct output run_node(const char *subcommand, const char *mode, const char *text)
{
    char node[PATH_MAX];
    snprintf(node, sizeof(node), "%s %s", sandbox_path("node"), mode);
    const char *path = sandbox_file("test.plan", text);

    if (strcmp(subcommand, "run") == 0) return RUN_WITH_RESULT("run", "--node", node, path);
    return RUN_WITH_RESULT("sim", "--node", node, "--seeds", "1..2", "--twice", "--no-shrink",
                           path);
}

static void assert_passes(struct output output)
{
    if (output.code != EXIT_OK) fail_msg("%s%s", output.out, output.err);
    assert_string_equal(result_text("verdict"), "passed");
    assert_null(strstr(output.out, "warning"));
    assert_false(result_mentions("unchecked", "state-machine-safety"));
}

static void c_node_passes_in_virtual_and_real_time(void **state)
{
    UNUSED(state);
    build_as_c();

    assert_passes(run_node("sim", "prints", plan));
    assert_passes(run_node("sim", "leaves-folder", plan));
    assert_passes(run_node("run", "", plan));
    assert_passes(run_node("sim", "",
                           "cluster 1\n"
                           "slow-disk 20ms\n"
                           "dup 50% on clients\n"
                           "delay 1ms..80ms on clients\n"
                           "load put+get+cas 200/s keys 1\n"
                           "wait 1s\n"
                           "snapshot 1\n"
                           "await snapshot within 5s\n"
                           "kill 1\n"
                           "restart 1\n"
                           "wait 1s\n"
                           "expect linearizable\n"));
}

static void cpp_node_passes_with_the_kit_in_either_language(void **state)
{
    UNUSED(state);
    if (system("command -v g++ >/dev/null") != 0) skip_for_package("g++");

    shell("g++ -std=c++11" FLAGS "-x c++" KIT ADAPTER "-ljansson -o $D/node");
    assert_passes(run_node("sim", "", plan));

    shell("cc -std=c11" FLAGS "-c" KIT "-o $D/kit.o &&"
          "g++" FLAGS "$D/kit.o -x c++" ADAPTER "-ljansson -o $D/node");
    assert_passes(run_node("sim", "", plan));
}

static void mistakes_are_named(void **state)
{
    UNUSED(state);
    static const struct {
        const char *mode, *text;
    } rows[] = {
        { "applies-twice", "applies entry 2, but the store has already applied entry 2" },
        { "skips", "the library has skipped entry 2" },
        { "no-restore", "but rs_restore has not loaded that snapshot" },
        { "loses-sessions", FAILURE_ID("snapshot-matching/restored-state-differs") },
        { "changes-value", FAILURE_ID("snapshot-matching/restored-state-differs") },
        { "no-sync", FAILURE_ID("commit-durability/commit-not-on-disk") },
        { "no-change", "the features declare changes, but `change` is NULL" },
        { "no-cancel", "the timer has fired" },
        { "exits", "exited with code 7" },
        { "null-write", "was killed by signal 11" },
        { "no-request", "the adapter needs start, receive and request" },
        { "thread", "rs_now_ms is called before rs_main, or from another thread" },
        { "bad-node", "unknown node 2 (expected 1-1)" },
        { "undeclared", "rs_defer needs the feature \"defers_snapshots\"" },
        { "bad-snapshot", "rs_restore got 3 bytes that are not from rs_snapshot" },
    };
    build_as_c();

    for (size_t i = 0; i < COUNT(rows); i++) {
        struct output output = run_node("sim", rows[i].mode, plan);
        assert_int_not_equal(output.code, EXIT_OK);
        assert_expected(output.code == 1 ? output.err : output.out, rows[i].text);
    }
    shell("rm -f $TMPDIR/ringside-*");
}

/* It waits for each write, so it needs no reports, and the power cut loses nothing. */
static const char calm_plan[] =
    "cluster 1\nput x 1\nsnapshot 1\nput x 2\npower-cut 1\nrestart 1\nput y 3\nget x\n";

static void unknown_members_never_fail_a_correct_library(void **state)
{
    UNUSED(state);
    static const char *const parts[] = { "term",    "role", "voted_for", "leader", "commit",
                                         "applied", "last", "voters",    "entry" };
    build_as_c();

    for (size_t a = 0; a < COUNT(parts); a++)
        for (size_t b = a; b < COUNT(parts); b++) {
            char mode[64];
            snprintf(mode, sizeof(mode), "hides:%s:%s:", parts[a], parts[b]);
            struct output output = run_node("sim", mode, calm_plan);
            if (output.code != EXIT_OK) fail_msg("%s\n%s%s", mode, output.out, output.err);
        }

    assert_contains(run_node("sim", "hides:entry:", calm_plan).out, "not reported `entries`");
    assert_contains(run_node("sim", "hides:last:", calm_plan).out, "the state needs `last`");
}

static void unchanged_members_do_not_affect_the_verdict(void **state)
{
    UNUSED(state);
    static const char *const styles[] = { "full", "short" };
    build_as_c();

    for (size_t i = 0; i < 2 * COUNT(styles); i++) {
        bool is_broken = i % 2 == 1;
        char node[PATH_MAX];
        snprintf(node, sizeof(node), "%s %s | tests/host/programs/restyled.py %s",
                 sandbox_path("node"), is_broken ? "no-sync" : "", styles[i / 2]);

        const char *path = sandbox_file("calm.plan", calm_plan);
        struct output output = RUN("sim", "--no-shrink", "--node", node, path);
        if (is_broken) assert_contains(output.out, "<<COMMIT_NOT_ON_DISK>>");
        assert_int_equal(output.code, is_broken ? EXIT_UNSAFE : EXIT_OK);
    }
}

static void disk_error_explains_an_exit_but_no_bug(void **state)
{
    static const char fails_disk[] = "cluster 1\n"
                                     "put x 1\n"
                                     "fail-disk eio\n"
                                     "wait 100ms\n"
                                     "fail-disk off\n"
                                     "restart 1\n"
                                     "expect value x 1 within 20s\n";
    UNUSED(state);
    build_as_c();
    assert_passes(run_node("sim", "exits-after-error", fails_disk));

    struct output output = run_node("sim", "fails-after-error", fails_disk);
    assert_int_equal(output.code, EXIT_UNSAFE);
    assert_contains(output.out, "the library has ignored an error");
}

static void start_is_forked_unless_a_thread_would_be_lost(void **state)
{
    UNUSED(state);
    build_as_c();

    assert_contains(run_node("sim", "names-process", plan).out, "start runs in a fork");
    assert_contains(run_node("sim", "early-thread", plan).out, "start runs in main's process");
}

static void reply_before_its_sync_is_caught(void **state)
{
    UNUSED(state);
    static const char text[] =
        "cluster 1\nrepeat 20\nput a 1\nwait 1s\nkill 1 before-write\n"
        "put a 2 expect any result\npower-cut 1\nrestart 1\nwait 1s\nget a\nend\n";
    build_as_c();

    assert_int_equal(run_node("sim", "", text).code, EXIT_OK);
    assert_int_equal(run_node("sim", "replies-early", text).code, EXIT_UNSAFE);
}

static void snapshot_may_lack_only_entries_without_a_command(void **state)
{
    UNUSED(state);
    static const char text[] = "cluster 1\nput a 1\nkill 1\nrestart 1\nwait 1s\n"
                               "snapshot 1\nwait 1s\nkill 1\nrestart 1\nput a 2\nget a\n";
    build_as_c();

    assert_passes(run_node("sim", "", text));
    assert_contains(run_node("sim", "early-snapshot", text).out, "may have lost a command");
}

static void store_may_trail_the_library_but_not_its_snapshot(void **state)
{
    UNUSED(state);
    static const char text[] = "cluster 1\nput a 1\nsnapshot 1\nput a 2\nsnapshot 1\nwait 1s\n"
                               "kill 1\nrestart 1\nwait 1s\n";
    build_as_c();

    assert_passes(run_node("sim", "", text));
    assert_passes(run_node("sim", "queues-applies", plan));
    assert_passes(run_node("sim", "applies-in-timer", plan));
    assert_passes(run_node("sim", "applies-later", plan));

    /* No command follows the restart, so rs_apply never sees the gap. */
    run_node("sim", "stale-snapshot", text);
    assert_contains(result_text("failures.0.id"), "restored-state-differs");

    /* Until another command follows, a skipped one looks like a late one. The closing check adds
     * that command. */
#define RESTART "cluster 1\nput a 1\nput a 2\nkill 1\nrestart 1\nwait 1s\n"
    const char *note = "the state machine of peer 1";
    assert_int_equal(run_node("sim", "skips-after-restart", RESTART).code, EXIT_UNSAFE);
    struct output late = run_node("sim", "applies-later", RESTART);
    assert_passes(late);
    assert_null(strstr(late.out, note));
    assert_int_equal(run_node("sim", "skips-after-restart", RESTART "put a 3\n").code, EXIT_UNSAFE);
}

static void each_place_of_a_crash_has_its_own_id(void **state)
{
    UNUSED(state);
    static const char *const modes[] = { "null-write", "null-string", "null-call" };
    unsigned long ids[COUNT(modes)];
    build_as_c();

    for (size_t i = 0; i < COUNT(modes); i++) {
        const char *out = run_node("sim", modes[i], plan).out;
        assert_contains(out, "request at single.c:");
        ids[i] = strtoul(value_after(result_text("failures.0.id"), "crash/"), NULL, 16);
        for (size_t earlier = 0; earlier < i; earlier++) assert_int_not_equal(ids[earlier], ids[i]);
    }
}

static void crash_without_debug_information_names_its_function(void **state)
{
    UNUSED(state);
    shell("cc -rdynamic" FLAGS KIT ADAPTER "-ljansson -o $D/node");
    assert_contains(run_node("sim", "null-write", plan).out,
                    "(at request, called by handle_request)");

    /* an exported function precedes the static one, and is not to blame */
    shell("strip $D/node");
    assert_contains(run_node("sim", "null-write", plan).out, "(at node+0x");
}

static struct output run_points(const char *option)
{
    static const char text[] =
        "cluster 1\nwait 10ms\nput x 1 expect any result\nkill 1\nrestart 1\nget x\n";
    char node[PATH_MAX];
    snprintf(node, sizeof(node), "%s buggify", sandbox_path("node"));
    return RUN_WITH_RESULT("sim", "--node", node, "--seeds=1..40", "--all", option,
                           sandbox_file("points.plan", text));
}

static void seed_or_user_enables_points(void **state)
{
    UNUSED(state);
    build_as_c();

    const char *out = run_points("--twice").out;
    assert_in_range(result_length("failures"), 2, 20);
    assert_contains(out, "1 distinct failure");

    assert_passes(run_points("--buggify=none"));
    assert_passes(run_points("--buggify=-crash"));
    assert_passes(run_points("--buggify=often-asked"));
    assert_contains(run_points("--buggify=crsh").out, "the buggify point crsh did not fire");
    assert_contains(run_points("--buggify=a,b").err, "invalid --buggify 'a,b'");
    assert_contains(RUN("sim", "--buggify=a", "--buggify=-a").err, "both enables and disables a");
    assert_contains(RUN("sim", "--buggify=a", "--seeds=1").err, "requires --node or --go");

    out = run_points("--buggify=crash").out;
    assert_int_equal(result_length("failures"), 40);
    assert_contains(out, "points that fired: crash\n");
    assert_contains(value_after(out, "to run it: "), " --buggify crash ");
}

static void points_are_silent_while_progress_is_required(void **state)
{
    UNUSED(state);
    static const struct {
        const char *steps;
        bool is_silent;
    } cases[] = {
        { "put x 1\nexpect value x 1", true },
        { "load put 50/s\nwait 1s\nexpect leader", true },
        { "load put 50/s\nwait 1s\nload off\nexpect elections < 2", true },
        { "load put 50/s\nwait 1s\nexpect leader within 1s", false },
        { "put x 1\nput x 2 expect any result", false },
    };
    char node[PATH_MAX], text[128];
    build_as_c();
    snprintf(node, sizeof(node), "%s buggify", sandbox_path("node"));

    for (size_t i = 0; i < COUNT(cases); i++) {
        snprintf(text, sizeof(text), "cluster 1\n%s\n", cases[i].steps);
        struct output output =
            RUN("sim", "--node", node, "--buggify=often-asked", sandbox_file("calm.plan", text));
        assert_int_equal(output.code, cases[i].is_silent ? EXIT_UNMET : EXIT_OK);
        assert_int_equal(strstr(output.out, "often-asked did not fire") != NULL,
                         cases[i].is_silent);
    }
}

static void smallest_plan_repeats_its_points(void **state)
{
    UNUSED(state);
    char record[PATH_MAX], node[PATH_MAX], line[200];
    build_as_c();
    snprintf(record, sizeof(record), "--record=%s", sandbox_path("f.rec"));
    snprintf(node, sizeof(node), "%s buggify", sandbox_path("node"));

    const char *points = value_after(run_points(record).out, "points that fired: ");
    snprintf(line, sizeof(line), "points that fired: %.*s\n", (int)strcspn(points, "\n"), points);
    assert_contains(line, "crash");

    struct output again =
        RUN("sim", "--node", node, "--no-shrink", sandbox_path("f-smallest.plan"));
    assert_int_equal(again.code, EXIT_UNSAFE);
    assert_contains(again.out, line);
}

static void long_reports_fit_in_lines(void **state)
{
    UNUSED(state);
    build_as_c();

    assert_passes(run_node("sim", "",
                           "cluster 1\n"
                           "load put 100/s bytes 30000\n"
                           "wait commit 40\n"
                           "load off\n"
                           "kill 1\n"
                           "restart 1\n"
                           "put x 1\n"));
}

static const struct transcript {
    const char *path;
} transcripts[] = {
    { "tests/host/kit/journal.md" },
    { "tests/host/kit/members.md" },
    { "tests/host/kit/changes.md" },
};

static void transcript_is_current(void **state)
{
    const struct transcript *transcript = *state;
    build_as_c();

    setenv("TRANSCRIPT", transcript->path, 1);
    shell("tests/harness/transcript.py $D/node $TRANSCRIPT");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(c_node_passes_in_virtual_and_real_time),
        IN_SANDBOX(cpp_node_passes_with_the_kit_in_either_language),
        IN_SANDBOX(mistakes_are_named),
        IN_SANDBOX(unknown_members_never_fail_a_correct_library),
        IN_SANDBOX_FAILED(unchanged_members_do_not_affect_the_verdict),
        IN_SANDBOX_FAILED(disk_error_explains_an_exit_but_no_bug),
        IN_SANDBOX_FAILED(start_is_forked_unless_a_thread_would_be_lost),
        IN_SANDBOX_FAILED(reply_before_its_sync_is_caught),
        IN_SANDBOX(snapshot_may_lack_only_entries_without_a_command),
        IN_SANDBOX_FAILED(store_may_trail_the_library_but_not_its_snapshot),
        IN_SANDBOX_FAILED(each_place_of_a_crash_has_its_own_id),
        IN_SANDBOX_FAILED(crash_without_debug_information_names_its_function),
        IN_SANDBOX_FAILED(seed_or_user_enables_points),
        IN_SANDBOX_FAILED(smallest_plan_repeats_its_points),
        IN_SANDBOX_FAILED(points_are_silent_while_progress_is_required),
        IN_SANDBOX(long_reports_fit_in_lines),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(transcripts, path, transcript_is_current, sandbox_setup, sandbox_teardown);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("kit");
}
