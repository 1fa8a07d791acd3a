/* tests/replay/explain/last_steps_test.c - a broken rule of a user's node is followed by the steps
 * that touched its subject, and by no guess. tests/mutants/wrong_steps.py measures this on all
 * mutants of the template. */
#include "base/events/last_steps.h"
#include "replay/explain/last_steps/failure_story.h"
#include "replay/explain/last_steps/step_search.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/stories.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CHANGED(statements) "python3 -S -B -c 'from examples.raft import *; " statements "; main()'"
#define MISLEADING "tests/host/programs/misleading.py "

#define COUNTS_REFUSALS                                                                            \
    CHANGED("Raft.on_vote = lambda s, src, term, granted: "                                        \
            "term == s.current_term and s.votes.add(src)")
#define REFUSAL_PLAN                                                                               \
    "cluster 3\nisolate 3\nput a 1\nkill 2\nskew -90% on 1\nwait 2s\nheal\nwait 5s\n"

static const struct row {
    const char *name, *node, *plan;
    const char *phrases[4]; /* in this order, in the steps of the verdict */
    const char *absent;     /* from the whole verdict, or NULL */
} rows[] = {
    { "a refusal that was counted as a vote is shown with the voter's step",
      COUNTS_REFUSALS,
      REFUSAL_PLAN,
      { "peer 1 reads from peer 3: RequestVote ", "voteGranted=false",
        "peer 3 reads from peer 1: RequestVote reply", "candidate -> leader" },
      NULL },
    { "a wrong answer is shown with the refusal of the write that it has read",
      MISLEADING "refuses",
      "cluster 3\nput 1 1\nput 1 2 expect any result\nget 1\n",
      { "answers put 1 1 with ok", "answers put 1 2 with an error", "answers get 1 with 2" },
      NULL },
    { "the error of a deposed leader is shown, and the redirects after it are not",
      MISLEADING "deposed",
      "cluster 3\nput 1 1\nname leader as old\ncut rest > old\ncas 1 1 2 nowait\nwait 200ms\n"
      "isolate old\nwait 500ms\nheal\nwait 2s\n",
      { "leader -> follower", "answers cas 1 1 2 with an error", "answers cas 1 1 2 with false" },
      "reads from a client" },
    { "neither redirects nor other answers hide the error that a later read refutes",
      MISLEADING "deposed",
      "cluster 3\nput 1 1\nname leader as old\ncut rest > old\n"
      "repeat 5\nput 2 1 on old nowait\nend\nput 1 2 on old nowait\nwait 200ms\n"
      "isolate old\nwait 500ms\nheal\nwait 1s\nput 1 2 on old expect any result\nget 1\n",
      { "leader -> follower", "answers put 1 2 with an error", "answers get 1 with 2" },
      "reads from a client" },
    { "a message that Ringside does not know is shown by its type",
      MISLEADING "old-snapshot",
      "cluster 3\nput x 1\nput x 2\nwait 1s\n",
      { "install_snapshot", "commit 2 -> 1" },
      NULL },
    { "a step that changes nothing is shown if it carries the entry",
      MISLEADING "forgets",
      "cluster 3\nput x 1\n",
      { "appends entry 1 of term 1, leader", "no change: follower", "success=true",
        "commit 0 -> 1" },
      NULL },
    { "a first report without entries counts as the state before the next step",
      CHANGED("import examples.raft as r; old = r.write_message; r.write_message = lambda s, d, b: "
              "old(s, d, {k: v for k, v in b.items() if k != \"entries\" or v}); "
              "Raft.on_vote = lambda s, src, term, granted: s.votes.update(s.others)"),
      "cluster 5\nkill 1 2 3\nwait 2s\n",
      { "term 0 -> 1", "candidate -> leader" },
      "no change" },
    { "a power cut says what it has undone",
      CHANGED("os.fsync = id"),
      "cluster 1\nput x 1\npower-cut 1\nrestart 1\nget x\n",
      { "peer 1 restarts", "the power cut ", "term 1 -> 0" },
      NULL },
    { "a power cut that has undone nothing is not mentioned",
      CHANGED("old = Journal.save; Journal.save = lambda s, n: "
              "(v := n.voted_for, setattr(n, \"voted_for\", None), old(s, n), "
              "setattr(n, \"voted_for\", v))"),
      "cluster 1\nwait leader\npower-cut 1\nrestart 1\nwait 100ms\n",
      { "vote none -> peer 1", "peer 1 restarts", "vote peer 1 -> none" },
      "power cut" },
};

static void assert_no_guess(const char *text)
{
    static const char *const guesses[] = { "mistake", "Cause", "In short", "showed this" };
    for (size_t i = 0; i < COUNT(guesses); i++)
        if (strstr(text, guesses[i]) != NULL) fail_msg("\"%s\" is in:\n%s", guesses[i], text);
}

static void verdict_shows_the_steps(void **state)
{
    const struct row *row = *state;
    char *verdict =
        RUN("sim", "--no-shrink", "--node", row->node, sandbox_file("a.plan", row->plan)).out;
    unwrapped(verdict);

    assert_no_guess(verdict);
    if (row->absent != NULL) assert_null(strstr(verdict, row->absent));

    const char *rest = strstr(verdict, "the last steps that led here:");
    for (size_t i = 0; rest != NULL && i < COUNT(row->phrases) && row->phrases[i] != NULL; i++)
        rest = strstr(rest, row->phrases[i]);
    if (rest == NULL) fail_msg("a phrase is missing, or out of order:\n%s", verdict);
}

static void play_and_json_have_the_same_steps(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec"), *json_path = sandbox_path("a.json");
    RUN("sim", "--no-shrink", "--node", COUNTS_REFUSALS, "--record", path, "--json", json_path,
        sandbox_file("a.plan", REFUSAL_PLAN));

    struct recording *recording = load_recording(path);
    struct last_steps steps;
    struct explanation explanation = { 0 };
    step_search(recording, recording_violation(recording), &steps);
    assert_true(failure_story_explain(recording, &explanation, 0));
    recording_free(recording);
    assert_int_equal(steps.count, LAST_STEPS_MAX);
    assert_int_equal(explanation.count, steps.count + 1);

    char *json = file_read_text(json_path);
    for (uint32_t i = 0; i < steps.count; i++) {
        assert_contains(explanation.step[i].text, steps.step[i].input);
        assert_no_guess(explanation.step[i].text);
        assert_contains(json, steps.step[i].input);
    }
    assert_contains(json, "{\"of\":\"role\",\"from\":\"candidate\",\"to\":\"leader\"");
    free(json);

    char *trace = file_read_text(sandbox_path("a-trace.log"));
    assert_contains(strstr(trace, "line 7: heal"),
                    " F1 "); /* step events leave the columns alone */
    free(trace);
    assert_contains(RUN("play", path, "--dump", "--keys", "v").out,
                    "The last steps before the failure");
}

static void real_time_has_steps_too(void **state)
{
    UNUSED(state);
    char *verdict =
        RUN("run", "--node", MISLEADING "forgets", sandbox_file("a.plan", "cluster 3\nput x 1\n"))
            .out;
    unwrapped(verdict);

    assert_no_guess(verdict);
    assert_contains(value_after(verdict, "the last steps that led here:"), "commit 0 -> 1");
    sandbox_delete_node_logs();
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX_FAILED(play_and_json_have_the_same_steps),
        IN_SANDBOX_FAILED(real_time_has_steps_too),
    };
    GROUP_ROWS_WITH(rows, name, verdict_shows_the_steps, sandbox_setup, sandbox_teardown_failed);
    GROUP_TESTS(tests);

    TESTS_IN(SHORT_RUN, "play_and_json_*");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("last steps");
}
