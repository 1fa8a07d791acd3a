/* tests/explain/proof_bugs_test.c - `ringside bugs NAME --play` names the real cause of a
 * failure. */
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/stories.h"
#include "viz/explain/proof_steps.h"

#include <string.h>

static const struct story_row {
    const char *bug;
    const char *phrases[6]; /* in this order */
    const char *wrong;      /* a phrase that must not appear */
} story_rows[] = {
    { "apply-all",
      { "Fault: isolate 1.", "Peer 1 sends AppendEntries to peer 3" },
      "Peer 3 receives" },
    { "snapshot-deletes-tail",
      { "Cause: peer 3 installs a snapshot up to entry 2", "deletes entry 3",
        "its log lacks the committed entry 3" },
      "It has entry 3" },
    { "ack-before-sync",
      { "Cause: peer 3 sends RequestVote before its write is synced", "fdatasync" },
      "Cause: peer 3 commits" },
    { "truncation-not-synced",
      { "Cause: peer 1 sends a reply to AppendEntries before its write is synced",
        "Fault: power-cut 1. Peer 1 loses the writes", "peer 1 wins term 3", "x=2 is lost" },
      "does not show" },
    { "ack-before-install",
      { "Fault: fail-disk eio on 3.", "sends a snapshot to 3",
        "Cause: peer 3 acknowledges a snapshot up to entry 2" },
      "Fault: fail-disk off" },
    { "votes-for-a-follower",
      { "Peer 1 is a follower", "Cause: peer 1 is a follower of leader 2, but counts peer 2's vote",
        "only a candidate" },
      "a candidate ignores" },
    { "old-snapshot-installed",
      { "Fault: delay 1s", "Peer 3 receives InstallSnapshot",
        "Cause: peer 3 installs a snapshot up to entry 1, but already has one up to 2" },
      "does not show" },
};

static void explanation_names_the_cause(void **state)
{
    const struct story_row *row = *state;
    struct recording *recording = record_bug(row->bug);
    struct explanation steps;
    char text[EXPLANATION_STEPS * EXPLANATION_TEXT] = "";
    struct out out = { text, sizeof(text), 0 };
    assert_true(proof_explain(recording, &steps));
    recording_free(recording);
    for (uint32_t i = 0; i < steps.count; i++) out_add(&out, "%s\n", steps.step[i].text);
    assert_phrases(text, row->phrases);
    if (strstr(text, row->wrong) != NULL) fail_msg("'%s' in:\n%s", row->wrong, text);
}

static void run_says_if_only_sim_shows_a_bug(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", "cluster 3 seed 1\nwait leader\n");
    const char *text = RUN("run", "--bug", "ack-before-sync", plan).out;
    assert_contains(text, "only sim can show this bug");
    assert_null(strstr(text, "real runs vary"));
    assert_contains(RUN("run", "--bug", "truncation-not-synced", plan).out, "only sim can show");
}

int main(void)
{
    const struct CMUnitTest fixed[] = { IN_SANDBOX(run_says_if_only_sim_shows_a_bug) };
    GROUP_ROWS(story_rows, bug, explanation_names_the_cause);
    GROUP_TESTS(fixed); /* last, because TMPDIR still names the deleted sandbox afterwards */
    return group_run("proof_bugs");
}
