/* tests/ctl/runner/run_failure_test.c - verdicts of `ringside run` on real processes: what counts
 * as a violation, and how it is reported. For the rest of the command, see
 * tests/ctl/runner/run_test.c. */
#include "base/text.h"
#include "cluster/live/control/status_json.h"
#include "node/bugs/bug.h"
#include "tests/harness/control.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"
#include "tests/harness/viz/stories.h"
#include "tests/harness/viz/terminal.h"
#include "tests/harness/wording.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char *out, *err; /* output of the last command */

static int run(const char *const *words)
{
    struct output output = program_run(words);
    out = output.out;
    err = output.err;
    return output.code;
}

/* ---- writes that a kill can undo ---- */

/* A plan that repeatedly kills all peers while they write terms, votes and entries to slow
 * disks. */
#define KILLS_DURING_WRITES                                                                        \
    "cluster 3 seed 1 preset fast\nwait leader\nload put 200/s\nrepeat 4\nslow-disk 40ms on all\n" \
    "wait 60ms\ntimeout follower\nwait 20ms\nkill all\nrestart all\nend\nslow-disk 0\n"

static void kills_during_slow_writes_are_safe(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", KILLS_DURING_WRITES "expect leader within 10s\n");
    struct output output = RUN_WITH_RESULT("run", "-v", plan);
    assert_contains(output.out, " safe: \"yes\"\n");
    assert_int_equal(result_number("counts.kills"), 12);
    assert_int_equal(output.code, 0);
}

/* A kill may undo an unfinished write, but never a vote that the peer has sent. */
static void a_lost_vote_is_found_after_kills_during_slow_writes(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", KILLS_DURING_WRITES);
    assert_int_equal(RUN_WITH_RESULT("run", "--bug", "vote-not-stored", plan).code, 3);
    assert_true(json_is_true(result_find("failures.0.safety")));
}

/* ---- the recording of a failure ---- */

static const struct failure_row {
    const char *name, *command, *bug, *plan, *event;
    const char *earlier[3]; /* events that the dashboard shows before the failure */
} failure_rows[] = {
#define UNMET "cluster 3 seed 5 preset fast\nwait leader\nput a b\nwait 300ms\nexpect value a c\n"
    { "run: a recording opens at an unmet expectation",
      "run",
      NULL,
      UNMET,
      "PLAN FAILED at line 5: a is b (expect value a c)",
      { "plan <<PLAN_STEP line=2 command='wait leader: ok'>>",
        "<<PROPOSED>><<FROM_CLIENTS long single>><<WITH_ONE_COMMAND commands='put a b'>>",
        "plan <<PLAN_STEP line=3 command='put a b: ok'>>" } },
    { "sim: a recording opens at an unmet expectation",
      "sim",
      NULL,
      UNMET,
      "PLAN FAILED at line 5: a is b (expect value a c)",
      { "plan <<PLAN_STEP line=2 command='wait leader: ok'>>",
        "<<PROPOSED>><<FROM_CLIENTS long single>><<WITH_ONE_COMMAND commands='put a b'>>",
        "plan <<PLAN_STEP line=3 command='put a b: ok'>>" } },
    { "run: a recording opens at a violation",
      "run",
      "vote-not-stored",
      KILLS_DURING_WRITES,
      "UNSAFE: ",
      { NULL } },
    { "sim: a recording opens at a violation",
      "sim",
      "vote-not-stored",
      KILLS_DURING_WRITES,
      "UNSAFE: ",
      { NULL } },
    { "sim: an unanswered operation reports the missing majority",
      "sim",
      NULL,
      "cluster 3 seed 1\nwait leader\nkill 1 2\nput a b\n",
      "peers 1 2 are dead, so peer 3 has no majority",
      { "plan <<PLAN_STEP line=3 command='kill 1 2'>>" } },
    { "sim: a recording opens at a failed check",
      "sim",
      "apply-all",
      "cluster 3 seed 1\nload put 10/s\nwait 1s\n",
      " stopped: the peer applied an uncommitted entry",
      { "plan <<PLAN_STEP line=2 command='load put 10/s'>>" } },
};

/* The steps of -v, the recording and the dashboard show the same time for a failure. */
static void recording_opens_at_the_failure(void **state)
{
    const struct failure_row *row = *state;
    const char *words[7] = { row->command, "-v", sandbox_file("a.plan", row->plan), "--bug",
                             row->bug };
    words[row->bug != NULL ? 5 : 3] = unshrunk(row->command);
    char time[32] = "";
    assert_int_equal(run(words), row->bug != NULL ? 3 : 2);
    const char *at = strstr(out, "\n         at: ");
    if (at != NULL)
        snprintf(time, sizeof(time), " 00:%06.3f ─", atof(at + strlen("\n         at: ")));
    assert_contains(out, "\n     trace: ");
    const char *recording = value_after(out, "to see why: ringside play ");
    run((const char *const[]){ "play", recording, "--dump", "events", "--size", "200x40", NULL });
    assert_contains(out, time);
    assert_contains(out, row->event);
    if (row->bug != NULL) assert_shows_violation(out, recording);
    for (size_t i = 0; i < COUNT(row->earlier) && row->earlier[i] != NULL; i++)
        assert_contains(out, row->earlier[i]);
}

static void chosen_recording_is_not_saved_twice(void **state)
{
    UNUSED(state);
    char line[512];
    const char *plan = sandbox_file("a.plan", UNMET), *path = sandbox_path("a.rec");
    snprintf(line, sizeof(line), "to see why: ringside play %s\n", path);
    run((const char *const[]){ "run", "--record", path, plan, NULL });
    assert_contains(out, line);
    run((const char *const[]){ "sim", "--no-shrink", "--record", path, plan, NULL });
    assert_contains(out, line);
}

static void play_says_that_no_check_has_failed(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    const char *plan = sandbox_file("a.plan", "cluster 3 seed 1\nexpect leader within 10s\n");
    run((const char *const[]){ "sim", "--no-shrink", "--record", path, plan, NULL });
    run((const char *const[]){ "play", path, "--dump", NULL });
    assert_contains(out, "no check has failed");
    run((const char *const[]){ "play", path, "--dump", "--at", "0", NULL });
    assert_null(strstr(out, "no check has failed"));
}

/* Open a recording, press the keys, and return the terminal's output. */
static const char *play(const char *path, const char *keys)
{
    static struct terminal terminal;
    terminal_open(&terminal, 80, 24, (const char *const[]){ "play", path, NULL });
    WAIT_UNTIL((terminal_read(&terminal), strstr(terminal.output, "Step ") != NULL));
    assert_int_equal(write(terminal.master, keys, strlen(keys)), strlen(keys));
    assert_int_equal(terminal_close(&terminal), 0);
    return terminal.output;
}

static void bug_opens_with_its_explanation(void **state)
{
    UNUSED(state);
    static struct terminal terminal;
    terminal_open(&terminal, 80, 24,
                  (const char *const[]){ "bugs", "vote-forgotten", "--play", NULL });
    WAIT_UNTIL((terminal_read(&terminal), strstr(terminal.output, "In short: peer 3") != NULL));
    assert_int_equal(write(terminal.master, "q", 1), 1);
    assert_int_equal(terminal_close(&terminal), 0);
}

static void play_says_how_to_return_to_an_event(void **state)
{
    UNUSED(state);
    char line[512];
    const char *plan = sandbox_file("a.plan", UNMET), *path = sandbox_path("a.rec");
    run((const char *const[]){ "sim", "--no-shrink", "--record", path, plan, NULL });
    snprintf(line, sizeof(line), "to return to this event: ringside play %s --at ", path);
    assert_contains(play(path, ",q"), line);
    /* the recording opens at this event, so no command is printed */
    assert_null(strstr(play(path, "q"), "ringside play"));
}

/* Operation times are relative to cluster startup, not client startup. */
static void operations_are_shown_on_the_clusters_clock(void **state)
{
    UNUSED(state);
    static const char load[] = ": load on\n", client[] = "  client ";
    const char *plan =
        sandbox_file("a.plan", "cluster 3 seed 1 preset fast\nwait leader\n"
                               "load append+get 200/s keys 2 clients 8\nrepeat 5\nwait 100ms\n"
                               "kill leader after-write\nwait 1s\nrestart all\nwait leader\nend\n"
                               "load off\nexpect linearizable\n");
    run((const char *const[]){ "sim", "-v", "--no-shrink", "--bug", "retry-executed-twice", plan,
                               NULL });
    assert_contains(out, load);
    assert_contains(out, client);
    const char *line = strstr(out, load);
    while (line[-1] != '\n') line--;
    assert_true(atof(strstr(out, client) + sizeof(client) + 3) >= atof(line));
}

static void recording_opens_at_the_wrong_answer(void **state)
{
    UNUSED(state);
    static const char *const commands[] = { "sim", "run" };
    char time[64];
    for (size_t i = 0; i < COUNT(commands); i++) {
        struct output failed = RUN(commands[i], "-v", "--bug", "read-without-quorum",
                                   "plans/bugs/read-without-quorum.plan", unshrunk(commands[i]));
        if (i > 0 && failed.code != 3)
            skip_for_feature("an idle machine"); /* on real processes, the bug depends on timing */
        const char *peer = value_after(failed.out, " on peer ");
        snprintf(time, sizeof(time), " 00:%06.3f ─", atof(value_after(peer, " at ")));
        const char *frame = RUN("play", value_after(failed.out, "to see why: ringside play "),
                                "--dump", "--size", "250x40")
                                .out;
        assert_contains(frame, time);
        assert_contains(strstr(frame, time), " Linearizability is broken. It requires that ");
        assert_contains(frame, "not linearizable: get k");
        /* the summary and the dashboard show the same verdict */
        assert_contains(failed.out, " safe: \"no\"\n     linearizable: \"no\"\n");
        assert_contains(frame, " UNSAFE: not linearizable ");
    }
}

/* The space-time diagram shows every client request and reply. The event list shows only the
 * replies that contradict each other. */
static void recording_shows_a_stale_read(void **state)
{
    UNUSED(state);
    static const char *const commands[] = { "sim", "run" };
    const char *path = sandbox_path("a.rec"), *lanes = sandbox_path("a.txt");
    const char *drawing = sandbox_path("a.svg");
    const char *plan = sandbox_file(
        "a.plan", "cluster 3 seed 1\nwait leader\nrepeat 4\ntimeout 1\nwait 200ms\nend\n"
                  "put other 0\nput x 1 on 1\nisolate 1\nwait 1s\nput x 2 on leader\nget x on 1\n");
    for (size_t i = 0; i < COUNT(commands); i++) {
        int code = RUN(commands[i], "--bug", "read-without-quorum", "--record", path, "--lanes",
                       lanes, plan, unshrunk(commands[i]))
                       .code;
        if (i > 0 && code != 3)
            skip_for_feature(
                "an idle machine"); /* on a busy machine, another peer can become the leader */
        char *text = file_read_text(lanes);
        assert_contains(text, " <<CALLED operation='put other 0' operation_number=1>>\n");
        assert_contains(text, " ◀────○ ");
        assert_contains(text, "▌1 <<ANSWERED operation='get x with 1' operation_number=4>>\n");
        free(text);
        assert_contains(RUN("play", path, "--dump", "lanes").out,
                        " 1 <<ANSWERED operation='get x with 1'>>");
        const char *frame = RUN("play", path, "--dump", "events", "--size", "200x60").out;
        assert_contains(frame, " 1 <<ANSWERED operation='put x 1 with ok' operation_number=2>>");
        assert_contains(frame, " <<ANSWERED operation='put x 2 with ok' operation_number=3>>");
        assert_null(strstr(frame, " answers put other"));
        if (i == 0) assert_contains(strstr(frame, "╯\n\n 0"), " term 3 ");
        RUN("play", path, "--lanes", drawing);
        text = file_read_text(drawing);
        assert_contains(text, ">1 <<ANSWERED operation='get x with 1' operation_number=4>><");
        free(text);
    }
}

static void recording_shows_the_bug_and_the_entry(void **state)
{
    UNUSED(state);
    char entry[64];
    struct output failed = RUN_WITH_RESULT("sim", "--no-shrink", "--bug", "longer-log-wins",
                                           "plans/bugs/longer-log-wins.plan");
    snprintf(entry, sizeof(entry), "▸%7d ",
             atoi(value_after(result_text("failures.0.failure"), " index ")));
    const char *frame = RUN("play", value_after(failed.out, "to see why: ringside play "), "--dump",
                            "log", "--size", "160x40")
                            .out;
    assert_contains(frame, "bug longer-log-wins");
    assert_contains(frame, entry);
}

/* If a bug keeps a peer from storing its vote, the peer pane shows that the vote is not on disk. */
static void peer_pane_shows_that_a_vote_is_not_on_disk(void **state)
{
    UNUSED(state);
    static const char *const commands[] = { "sim", "run" };
    const char *path = sandbox_path("a.rec");
    const char *plan = sandbox_file("a.plan", "cluster 1 seed 1\nwait leader\nput x 1\n");
    for (size_t i = 0; i < COUNT(commands); i++) {
        RUN(commands[i], "--bug", "vote-not-stored", "--record", path, plan);
        const char *frame = RUN("play", path, "--dump", "peer").out;
        assert_contains(frame, "currentTerm 1  votedFor none  on disk (differs from memory)");
        assert_contains(frame, "persistent  currentTerm 1  votedFor 1 ");
        RUN(commands[i], "--record", path, plan);
        assert_null(strstr(RUN("play", path, "--dump", "peer").out, "differs from memory"));
    }
}

/* Return the first screen of a plan's recording, or that of its harm, at 80x24. */
static const char *small_screen(const char *bug, const char *plan)
{
    const char *first = RUN("sim", "--no-shrink", plan, bug != NULL ? "--bug" : NULL, bug).out;
    return RUN("play", value_after(first, "ringside play "), "--dump", "--size", "80x24").out;
}

static void small_screen_shows_the_cause(void **state)
{
    UNUSED(state);
    assert_contains(small_screen("vote-not-stored", "plans/bugs/vote-not-stored.plan"),
                    " 3 <<STARTED knows_term term=2>><<WITHOUT_VOTE why long>>\n");
    assert_contains(small_screen("stale-vote-reply", "plans/bugs/stale-vote-reply.plan"),
                    " 1 <<VOTE_COUNTED other=2>> ");
    assert_contains(small_screen("read-without-quorum", "plans/bugs/read-without-quorum.plan"),
                    "the lanes tab shows the calls and answers");
    const char *plan = "cluster 3 seed 1\nwait leader\nload put 100/s\ndrop 30% on all\nwait 5s\n"
                       "expect no leader\n";
    assert_contains(small_screen(NULL, sandbox_file("a.plan", plan)),
                    "<<PLAN_STEP line=4 command='drop 30% on all'>>");
    const char *path = sandbox_path("a.rec");
    RUN("sim", "--no-shrink", "--record", path, sandbox_file("a.plan", plan));
    assert_contains(RUN("play", path, "--dump", "lanes", "--size", "80x200").out,
                    "press f to show them");
}

static void failure_is_described_once(void **state)
{
    UNUSED(state);
    static const char *const panes[] = { "events", "cluster" }, *const sizes[] = { "80x24",
                                                                                   "200x50" };
    static const char details[] = "<<TWO_LEADERS peer=1 other=2 term=4>>";
    const char *path = sandbox_path("a-harm.rec");
    RUN("sim", "--no-shrink", "--bug", "stale-vote-reply", "--record", sandbox_path("a.rec"),
        "plans/bugs/stale-vote-reply.plan");
    for (size_t i = 0; i < 4; i++) {
        const char *frame = RUN("play", path, "--dump", panes[i % 2], "--size", sizes[i / 2]).out;
        assert_contains(frame, details);
        assert_null(find_worded(find_worded(frame, details) + 1, details));
    }
}

static void counters_do_not_hide_the_reason(void **state)
{
    UNUSED(state);
    static struct terminal terminal;
    const char *words[] = { "sim", sandbox_file("a.plan", UNMET), NULL };
    terminal_open(&terminal, 80, 24, words);
    WAIT_UNTIL((terminal_read(&terminal), strstr(terminal.output, "ringside play ") != NULL));
    assert_int_equal(terminal_close(&terminal), 2);
    assert_null(strstr(terminal.output, "  commits: "));
    assert_null(strstr(terminal.output, "put_ok"));
    assert_contains(terminal.output, "a.plan:");
    run((const char *const[]){ "run", "-v", words[1], NULL });
    /* with -v, the counters come first */
    assert_contains(out, " kills: 0\n");
    assert_contains(strstr(out, " kills: 0\n"), "a.plan: line 5: ");
}

/* Run the words in a terminal until `last` appears, and return the output. */
static const char *terminal_output(const char **words, const char *last, int code)
{
    static struct terminal terminal;
    terminal_open(&terminal, 80, 24, words);
    WAIT_UNTIL((terminal_read(&terminal), strstr(terminal.output, last) != NULL));
    assert_int_equal(terminal_close(&terminal), code);
    return terminal.output;
}

static void terminal_gets_no_counters_or_abbreviations_after_a_failure(void **state)
{
    UNUSED(state);
    const char *words[] = {
        "sim", "--no-shrink", "--bug", "commit-by-counting", "plans/bugs/commit-by-counting.plan",
        NULL
    };
    const char *text = terminal_output(words, "to see why", 3);
    assert_contains(text, "to see the harm");
    assert_contains(text, "commit-by-counting.plan: early commit: ");
    assert_null(strstr(text, "commit-quorum"));
    assert_null(strstr(text, "elections: "));
    result_run(words);
    assert_string_equal(result_text("failures.0.invariant"), "commit-quorum");
}

static void passing_run_says_that_its_bug_was_on(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", "cluster 3 seed 1\nwait leader\n");
    const char *text = RUN("run", "--bug", "commit-by-counting", plan).out;
    assert_contains(text, " the bug commit-by-counting was on, but broke no rule in this run\n");
    assert_contains(text, "sim is deterministic: ringside sim --bug commit-by-counting ");
    text = RUN("sim", "--bug", "commit-by-counting", plan).out;
    assert_contains(text, "was on, but broke no rule");
    assert_null(strstr(text, "deterministic"));
}

static void link_commands_name_the_chosen_peers(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    const char *plan = sandbox_file("a.plan", "cluster 2 seed 1\ntimeout 2\nwait leader\n"
                                              "cut leader > follower\nheal\nisolate leader\n");
    assert_contains(RUN("sim", "-v", "--record", path, plan).out, "follower: 1 link cut (2 > 1)\n");
    const char *frame = RUN("play", path, "--dump", "events", "--size", "80x40").out;
    assert_contains(frame, "plan <<PLAN_STEP line=4 command='cut leader > follower (2 > 1)'>>");
    assert_null(strstr(frame, "action: cut"));
    assert_contains(RUN("play", path, "--lanes", "-").out,
                    "action: <<LINKS_CHANGED command='isolate leader' other=2 why>>\n");
}

static void plan_of_a_bug_names_the_option(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < bug_count; i++) {
        char command[256];
        snprintf(command, sizeof(command), "ringside sim --no-shrink --bug %s plans/bugs/%s\n",
                 bugs[i].name, bugs[i].plan);
        assert_contains(RUN("bugs", bugs[i].name, "--plan").out, command);
    }
    const char *plan = "plans/bugs/two-terms.plan";
    assert_contains(RUN("sim", plan).out, "to see this plan fail, add --bug two-terms\n");
    assert_null(strstr(RUN("sim", "--no-shrink", "--bug", "two-terms", plan).out, "add --bug"));
}

static void verdict_ends_with_the_recording_of_the_written_plan(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", "cluster 3 seed 1\nskew 1% on 2\nwait leader\n");
    const char *rest = RUN("sim", "--bug", "vote-not-stored", plan).out;
    assert_contains(rest, "a.plan: sent before stored: ");
    const char *recording = value_after(rest, "to see why: ringside play ");
    assert_ptr_equal(strstr(rest, recording) + strlen(recording),
                     strstr(rest, "\n     the smallest plan:\n"));
    const char *frame = RUN("play", recording, "--dump").out;
    assert_contains(frame, " The store-first rule is broken.  ");
    assert_contains(frame, "skew"); /* the smallest plan has none */
}

static void long_shrunk_plan_is_saved_but_not_printed(void **state)
{
    UNUSED(state);
    char text[2048] = "cluster 1 seed 1\npause 1\nresume 1\nwait leader\n";
    struct out plan = { text, sizeof(text), strlen(text) };
    for (int i = 0; i < 42; i++) out_add(&plan, "put a %d\n", i);
    out_add(&plan, "kill 1\nput a c\n");
    assert_contains(RUN("sim", sandbox_file("a.plan", text)).out,
                    " lines; see the file)\n     to run it: ");
}

/* ---- the text of a violation ---- */

static const struct message_row {
    const char *name, *command, *bug;
    const char *says[3]; /* expected output substrings, including both peers' entries */
    const char *plan;    /* NULL for the bug's own plan */
} message_rows[] = {
    { "run: a violation shows the entries of both peers",
      "run",
      "skip-large-entry",
      { "<<LOG_HASHES_DIFFER>>", " has index ", "), peer " },
      NULL },
    { "sim: a forgotten vote is not reported as a vote for 0",
      "sim",
      "vote-forgotten",
      { "a.plan: vote changed: <<VOTE_ERASED>>" },
      "cluster 3 seed 1 preset lab\nwait leader\ndelay 50ms on 1 > 2\ndelay 50ms on 2 > 1\n"
      "delay 300ms on 2 > 3\ntimeout 1 2\nwait 800ms\n" },
    { "sim: a violation shows the entries of both peers",
      "sim",
      "skip-large-entry",
      { "<<ENTRIES_DIFFER other_entry='* term 1 (put k*'>>" },
      NULL },
};

static void message_shows_both_sides(void **state)
{
    const struct message_row *row = *state;
    char plan[128];
    snprintf(plan, sizeof(plan), "plans/bugs/%s.plan", row->bug);
    const char *path = row->plan != NULL ? sandbox_file("a.plan", row->plan) : plan;
    assert_int_equal(run((const char *const[]){ row->command, "--bug", row->bug, path,
                                                unshrunk(row->command), NULL }),
                     3);
    for (size_t i = 0; i < COUNT(row->says) && row->says[i] != NULL; i++)
        assert_contains(out, row->says[i]);
}

/* ---- clusters in which peers cannot work ---- */

#define UNCOMMITTED                                                                                \
    "CHECK failed: <<APPLIED_PAST_COMMIT>> (raft->last_applied <= "                                \
    "raft->commit_index)"

static void a_failed_check_is_explained(void **state)
{
    UNUSED(state);
    const char *plan =
        sandbox_file("a.plan", "cluster 3 seed 1 preset fast\nload put 100/s\nwait 2s\n");
    assert_int_equal(run((const char *const[]){ "run", "-v", "--bug", "apply-all", plan, NULL }),
                     2);
    assert_contains(out, " died: internal error at node/core/raft.c:");
    assert_contains(out, UNCOMMITTED);
    assert_contains(err, "ringside: peer ");
    assert_contains(err, UNCOMMITTED
                    "\nringside: this is caused by the bug apply-all, which is switched on\n");
}

static void full_disks_are_reported(void **state)
{
    UNUSED(state);
    struct ringside ringside;
    ringside_up(&ringside, 3, NULL);
    WAIT_UNTIL(ringside_leader(&ringside, 0) != 0);
    control_do(&ringside.control, "fail-disk enospc on all");
    control_do(&ringside.control, "propose something-to-write");
    for (uint32_t id = 1; id <= 3; id++)
        WAIT_UNTIL(ringside_peer_number(&ringside, id, "disk_errno") == ENOSPC);
    assert_int_equal(run((const char *const[]){ "status", "--name", ringside.name, NULL }), 0);
    assert_contains(out, "peer 2 cannot write to its disk: No space left on device\n");
    assert_contains(out, "nothing can be committed: ");
    assert_contains(out, "peers 1 2 3 cannot write to their disks, so the cluster has no majority");
    assert_int_equal(run((const char *const[]){ "status", "--json", ringside.name, NULL }), 0);
    assert_contains(out, "\"kind\": \"failed-disk\"");
    assert_int_equal(ringside_down(&ringside), 0);
    char *errors = program_output(ringside.program.err);
    assert_contains(errors,
                    "ringside up: peer 2 cannot write to its disk: No space left on device\n");
    free(errors);
    ringside_close(&ringside);
}

int main(void)
{
    setenv("NO_COLOR", "1", 1);
    const struct CMUnitTest fixed[] = {
        IN_SANDBOX_FAILED(kills_during_slow_writes_are_safe),
        IN_SANDBOX_FAILED(a_lost_vote_is_found_after_kills_during_slow_writes),
        IN_SANDBOX_FAILED(chosen_recording_is_not_saved_twice),
        IN_SANDBOX_FAILED(play_says_that_no_check_has_failed),
        IN_SANDBOX_FAILED(bug_opens_with_its_explanation),
        IN_SANDBOX_FAILED(play_says_how_to_return_to_an_event),
        IN_SANDBOX_FAILED(operations_are_shown_on_the_clusters_clock),
        IN_SANDBOX_FAILED(recording_opens_at_the_wrong_answer),
        IN_SANDBOX_FAILED(recording_shows_a_stale_read),
        IN_SANDBOX_FAILED(recording_shows_the_bug_and_the_entry),
        IN_SANDBOX_FAILED(peer_pane_shows_that_a_vote_is_not_on_disk),
        IN_SANDBOX_FAILED(small_screen_shows_the_cause),
        IN_SANDBOX_FAILED(failure_is_described_once),
        IN_SANDBOX_FAILED(counters_do_not_hide_the_reason),
        IN_SANDBOX_FAILED(passing_run_says_that_its_bug_was_on),
        IN_SANDBOX_FAILED(terminal_gets_no_counters_or_abbreviations_after_a_failure),
        IN_SANDBOX_FAILED(link_commands_name_the_chosen_peers),
        IN_SANDBOX_FAILED(plan_of_a_bug_names_the_option),
        IN_SANDBOX_FAILED(verdict_ends_with_the_recording_of_the_written_plan),
        IN_SANDBOX_FAILED(long_shrunk_plan_is_saved_but_not_printed),
        IN_SANDBOX_FAILED(a_failed_check_is_explained),
        IN_SANDBOX_FAILED(full_disks_are_reported),
    };
    GROUP_TESTS(fixed);
    GROUP_ROWS_WITH(failure_rows, name, recording_opens_at_the_failure, sandbox_setup,
                    sandbox_teardown_failed);
    GROUP_ROWS_WITH(message_rows, name, message_shows_both_sides, sandbox_setup,
                    sandbox_teardown_failed);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("run_failure");
}
