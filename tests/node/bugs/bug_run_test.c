/* tests/node/bugs/bug_run_test.c - `ringside bugs`, and the plans in plans/bugs on real processes.
 * Every plan passes without its bug, and some plans must always fail with it. */
#include "ctl/modes/sim_record.h"
#include "node/bugs/bug_story.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

/* ---- the command ---- */

static void all_bugs_are_listed(void **state)
{
    UNUSED(state);
    struct output output = RUN("bugs");
    assert_int_equal(output.code, 0);
    assert_string_equal(output.err, "");
    const char *at = output.out;
    for (size_t i = 0; i < bug_count; i++) {
        assert_contains(at, bugs[i].name);
        at = strstr(at, bugs[i].name);
        assert_contains(at, bugs[i].title);
    }
    for (uint32_t group = 0; group < BUG_GROUP_COUNT; group++)
        assert_contains(output.out, bug_group_name((enum bug_group)group));
}

static void each_bug_is_described(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < bug_count; i++) {
        struct output output = RUN("bugs", bugs[i].name);
        assert_int_equal(output.code, 0);
        assert_contains(output.out, bugs[i].title);
        assert_contains(output.out, failure_text(bugs[i].breaks[0]));
        assert_contains(output.out, "Source: ");
        assert_contains(output.out, " --play\n");
        assert_null(strstr(output.out, "right ("));
        output = RUN("bugs", bugs[i].name, "--code");
        assert_contains(output.out, "right (");
        assert_contains(output.out, "wrong (node/bugs/wrong_");
    }
}

static void rules_are_explained(void **state)
{
    UNUSED(state);
    /* the list has no codes to explain */
    assert_contains(
        RUN("bugs").out,
        "\n  vote-forgotten             a peer forgets its vote when its role changes\n");
    assert_contains(RUN("bugs", "28").out, "\n  commit-quorum\n    a leader directly commits only");
    assert_null(strstr(RUN("bugs", "28").out, "  one-vote\n"));
    assert_contains(RUN("bugs", "27").out, "\n  commit-durability\n");
}

static void printed_plans_reproduce_their_bugs(void **state)
{
    UNUSED(state);
    for (const struct bug *bug = bugs; bug < bugs + bug_count; bug++) {
        struct output plan = RUN("bugs", bug->name, "--plan");
        assert_int_equal(plan.code, 0);
        if (RUN("sim", "--no-shrink", "--bug", bug->name, sandbox_file("a.plan", plan.out)).code <
            2)
            fail_msg("the plan does not reproduce %s", bug->name);
    }
}

static void files_go_next_to_the_recording(void **state)
{
    UNUSED(state);
    const char *out = RUN("sim", "-v", "--no-shrink", "--bug", "vote-not-stored", "--record",
                          sandbox_path("f.rec"), "plans/bugs/vote-not-stored.plan")
                          .out;
    assert_string_equal(value_after(out, "to see the harm: ringside play "),
                        sandbox_path("f-harm.rec"));
    assert_string_equal(value_after(strstr(out, "\nFAIL "), "trace: "),
                        sandbox_path("f-trace.log"));
    assert_contains(RUN("play", sandbox_path("f-harm.rec"), "--dump").out, " UNSAFE: ");
}

static void failed_seed_keeps_its_counters_and_makes_one_recording(void **state)
{
    UNUSED(state);
    const char *out = RUN_WITH_RESULT("sim", "--bug", "vote-forgotten", "--seeds", "20..29",
                                      "--record", sandbox_path("f.rec"))
                          .out;
    assert_contains(out, sandbox_path("f-smallest.plan"));
    assert_true(result_number("counts.turns") > 0);
    assert_null(strstr(out, "ringside-recording"));
}

/* `bugs NAME --play` opens this recording. */
static void recording_of_a_bug_ends_at_its_harm(void **state)
{
    UNUSED(state);
    char path[ARTIFACT_PATH_MAX];
    assert_int_equal(sim_record_bug(bug_find("vote-not-stored"), path), ERR_OK);
    assert_contains(RUN("play", path, "--dump").out, " UNSAFE: invalid leader ");
    unlink(path);
    assert_contains(RUN("bugs", "--play").err, "--play requires a bug name");
}

static void play_accepts_display_options_and_its_run_is_described(void **state)
{
    UNUSED(state);
    assert_contains(RUN("bugs", "28", "--play", "--ascii", "--colors=light").err, "terminal");
    assert_contains(RUN("bugs", "28").out, "--play shows a run with 3 peers.");
    assert_null(strstr(RUN("bugs", "28").out, "eer 5"));
    assert_contains(RUN("bugs", "vote-then-term").out, "--play shows a run with 5 peers.");
    assert_contains(RUN("bugs", "28").out, "The plan turns noops off (preset lab)");
    assert_null(strstr(RUN("bugs", "longer-log-wins").out, "noops off"));
}

static void big_type_shows_the_whole_failure(void **state)
{
    UNUSED(state);
    char path[ARTIFACT_PATH_MAX];
    assert_int_equal(sim_record_bug(bug_find("commit-by-counting"), path), ERR_OK);
    assert_contains(RUN("play", path, "--dump", "--keys", "b").out, " once\n");
    unlink(path);
}

/* A run stops at the first safety violation. The simulator also shows the resulting harm. */
static void plans_show_the_harm_of_their_bugs(void **state)
{
    UNUSED(state);
    static const char *const rows[][3] = {
        { "vote-not-stored", "store-first", "<<TWO_LEADERS peer=1 other=2 term=2>>" },
        { "term-not-stored", "store-first", "<<TWO_LEADERS peer=1 other=2 term=2>>" },
        { "vote-forgotten", "one-vote", "<<TWO_LEADERS peer=1 other=2 term=2>>" },
        { "stale-vote-reply", "election-safety", "<<TWO_LEADERS peer=1 other=2 term=4>>" },
        { "commit-by-counting", "commit-quorum", "<<COMMITS_SECOND_ENTRY term=3 index=1>>" },
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        const char *plan = sandbox_file("a.plan", RUN("bugs", rows[i][0], "--plan").out);
        struct output output =
            RUN_WITH_RESULT("sim", "-v", "--no-shrink", "--bug", rows[i][0], plan);
        assert_int_equal(output.code, 3);
        assert_memory_equal(result_text("failures.0.invariant"), rows[i][1], 2);
        assert_contains(value_after(output.out, " harm, if the run continues: "), rows[i][2]);
        const char *recording = value_after(output.out, "to see the harm: ringside play ");
        assert_contains(RUN("play", recording, "--dump", "--size", "250x40").out, rows[i][2]);
    }
    /* the harm is not reported separately if the first violation already demonstrates it */
    assert_null(strstr(RUN("sim", "-v", "--no-shrink", "--bug", "votes-for-a-follower",
                           "plans/bugs/votes-for-a-follower.plan")
                           .out,
                       " harm"));
}

static void later_line_that_fails_is_a_harm_only_in_the_museum(void **state)
{
    UNUSED(state);
    const char *out =
        RUN("sim", "-v", "--no-shrink", "--bug", "sync-rpc", "plans/bugs/sync-rpc.plan").out;
    assert_contains(out, "leader-stability");
    assert_null(strstr(out, "harm"));

    char path[ARTIFACT_PATH_MAX];
    assert_int_equal(sim_record_bug(bug_find("sync-rpc"), path), ERR_OK);
    assert_contains(RUN("play", path, "--dump", "--size", "250x40").out,
                    "sends a vote request to silent peer 1, but not at once to peer 3");
    unlink(path);
}

static void run_says_why_a_bug_cannot_act(void **state)
{
    UNUSED(state);
    static const char *const rows[][2] = {
        { "pre-vote-clears-vote", "cannot act without the setting `pre-vote on`" },
        { "learners-keep-leader", "cannot act without the setting `check-quorum on`" },
        { "lease-by-timer", "cannot act without the setting `reads lease`" },
        { "joint-left-early", "cannot act without a membership change" },
        { "read-quorum-too-small", "was on, but broke no rule" },
    };
    const char *plan = sandbox_file("a.plan", "cluster 3 reads index\nput x 1\n");

    for (size_t i = 0; i < COUNT(rows); i++)
        assert_contains(RUN("sim", "--no-shrink", "--bug", rows[i][0], plan).out, rows[i][1]);
}

static void json_contains_every_bug(void **state)
{
    UNUSED(state);
    struct output output = RUN("bugs", "--json");
    assert_int_equal(output.code, 0);
    char *rest = output.out;
    for (size_t i = 0; i < bug_count; i++) {
        json_t *json = json_loads(strsep(&rest, "\n"), 0, NULL);
        assert_non_null(json);
        assert_string_equal(json_string_value(json_object_get(json, "name")), bugs[i].name);
        static const char *const texts[] = { "group",  "title", "breaks", "story",
                                             "source", "right", "wrong" };
        for (size_t t = 0; t < COUNT(texts); t++)
            assert_true(json_string_length(json_object_get(json, texts[t])) > 1);
        assert_string_equal(json_string_value(json_object_get(json, "plan")), bugs[i].plan);
        json_decref(json);
    }
    assert_string_equal(rest, "");
}

#define NONE "unknown bug 'nope' (`ringside bugs` lists all bugs)\n"
static struct refusal_row {
    const char *words[5], *err;
} refusals[] = {
    { { "bugs", "nope" }, "ringside bugs: " NONE },
    { { "up", "--bug", "nope" }, "ringside up: " NONE },
    { { "run", "--bug", "nope", "plans/election.plan" }, "ringside run: " NONE },
    { { "up", "--headless", "--bug", "lease-by-timer" },
      "ringside up: the bug lease-by-timer cannot act without --reads lease\n" },
    { { "bugs", "6", "7" },
      "ringside bugs: unexpected argument '7' (usage: ringside bugs [NAME])\n" },
};

static void bad_input_causes_a_one_line_error(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < COUNT(refusals); i++) {
        struct output output = program_run(refusals[i].words);
        assert_int_equal(output.code, 1);
        assert_string_equal(output.out, "");
        assert_string_equal(output.err, refusals[i].err);
    }
}

/* ---- plans on real processes ---- */

enum { AT_ONCE = 4 };

static struct run {
    const char *name; /* name shared by the bug and its plan */
    bool with;        /* true if the bug is enabled on the peers */
    int code;         /* expected exit code */
    const char *says;
    char title[64];
    bool started;
    struct program program;
} runs[128] = {
    { .name = "vote-forgotten", .with = true, .code = 3, .says = "safe: \"no\"" },
    { .name = "vote-not-stored", .with = true, .code = 3, .says = "safe: \"no\"" },
    { .name = "sync-rpc", .with = true, .code = 2, .says = "expect leader within 5s" },
    { .name = "retry-executed-twice", .with = true, .code = 3, .says = "<<WRONG_ANSWER>>" },
};
static size_t run_count = 4;

static void start_some(void)
{
    size_t running = 0;
    for (size_t i = 0; i < run_count; i++) {
        struct run *run = &runs[i];
        if (run->started && !program_ended(&run->program)) running++;
        if (run->started || running >= AT_ONCE || !is_in_this_run(run->title)) continue;
        char path[96];
        snprintf(path, sizeof(path), "plans/bugs/%s.plan", run->name);
        const char *plain[] = { "run", "-v", path, NULL };
        const char *bugged[] = { "run", "-v", "--bug", run->name, path, NULL };
        program_start(&run->program, run->with ? bugged : plain);
        run->started = true;
        running++;
    }
}

static void run_ends_as_expected(void **state)
{
    char bug[96];
    struct run *run = *state;
    uint64_t end_ns = real_now_ns() + PATIENCE_NS;
    while (start_some(), !run->started || !program_ended(&run->program)) {
        struct timespec moment = { 0, 20 * (long)NS_PER_MS };
        if (real_now_ns() >= end_ns) fail_msg("%s timed out", run->title);
        nanosleep(&moment, NULL);
    }
    struct output output = program_finish(&run->program);
    if (output.code != run->code) fprintf(stderr, "%s%s", output.out, output.err);
    assert_int_equal(output.code, run->code);
    assert_contains(output.out, run->says);
    snprintf(bug, sizeof(bug), "\n     bug: \"%s\"\n", run->name);
    if (run->with) assert_contains(output.out, bug);
    else assert_null(strstr(output.out, "\n     bug: "));
    if (output.code != 0) assert_contains(output.out, "to see why: ringside play ");
}

static void status_names_the_bug(void **state)
{
    UNUSED(state);
    struct program up;
    const char *const words[] = { "up",   "-n",    "1", "--headless", "--name", "sick", "--preset",
                                  "fast", "--bug", "6", "--for",      "60s",    NULL };
    program_start(&up, words);
    while (!program_has_printed(up.out, "all peers have the bug stale-vote-reply\n")) {
        if (program_ended(&up)) fail_msg("`ringside up` exited too early");
        nanosleep(&(struct timespec){ 0, 5 * (long)NS_PER_MS }, NULL);
    }
    struct output json = RUN("status", "--json", "--name", "sick");
    json_t *status = json_loads(json.out, 0, NULL);
    assert_string_equal(json_string_value(json_object_get(status, "bug")), "stale-vote-reply");
    json_decref(status);
    struct output text = RUN("status", "--name", "sick");
    assert_contains(text.out, "sick: safe, with the bug stale-vote-reply, clock 1x");
    const char *const frame_words[] = { "watch", "sick", "--dump", "--size", "120x40", NULL };
    struct output frame = program_run(frame_words);
    assert_int_equal(frame.code, 0);
    assert_contains(frame.out, "bug stale-vote-reply");
    struct output down = RUN("down", "sick");
    assert_int_equal(down.code, 0);
    program_wait(&up);
    program_close(&up);
}

int main(void)
{
    GROUP_TEST(all_bugs_are_listed);
    GROUP_TEST(each_bug_is_described);
    GROUP_TEST(rules_are_explained);
    GROUP_TEST(printed_plans_reproduce_their_bugs);
    GROUP_TEST(plans_show_the_harm_of_their_bugs);
    GROUP_TEST(later_line_that_fails_is_a_harm_only_in_the_museum);
    GROUP_TEST(files_go_next_to_the_recording);
    GROUP_TEST(failed_seed_keeps_its_counters_and_makes_one_recording);
    GROUP_TEST(recording_of_a_bug_ends_at_its_harm);
    GROUP_TEST(play_accepts_display_options_and_its_run_is_described);
    GROUP_TEST(big_type_shows_the_whole_failure);
    GROUP_TEST(run_says_why_a_bug_cannot_act);
    GROUP_TEST(json_contains_every_bug);
    GROUP_TEST(bad_input_causes_a_one_line_error);
    GROUP_TEST(status_names_the_bug);
    for (const struct bug *bug = bugs; bug < bugs + bug_count; bug++)
        if (!bug->is_sim_only) /* `run` refuses their power cuts */
            runs[run_count++] = (struct run){ .name = bug->name, .says = "  safe: \"yes\"" };
    for (struct run *run = runs; run < runs + run_count; run++) {
        snprintf(run->title, sizeof(run->title), "%s %s", run->name,
                 run->with ? "with bug" : "without bug");
        group_add(run->title, run_ends_as_expected, run);
    }

    TESTS_IN(SHORT_RUN, "vote-forgotten *");
    TESTS_IN(LONG_RUN, "* with bug", "* without bug", "printed_plans_reproduce_their_bugs");
    TESTS_IN(SHORT_RUN, "*");
    return group_run_with("museum", sandbox_setup, sandbox_teardown_failed);
}
