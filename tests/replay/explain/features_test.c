/* tests/replay/explain/features_test.c - what the screen and `v` say about pre-votes, members,
 * transfers and leases. Peer 1 leads at first. */
#include <stdlib.h>
#include <string.h>

#include "replay/explain/election.h"
#include "replay/model/replay.h"
#include "tests/harness/group.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/stories.h"
#include "tests/harness/wording.h"
#include "viz/input/keys.h"

#define PRODUCTION "seed 3 preset production"
#define THREE PRODUCTION " voters 3"
#define LEASES THREE " reads lease"
#define PARTIAL "at 1s cut 1 > 3\ncut 3 > 1\n"

struct row {
    const char *name, *settings, *faults;
    const char *phrases[5], *wrong; /* the text must contain the phrases, but not `wrong` */
};

static const struct row screens[] = {
    { "learners and outsiders",
      THREE,
      "at 1s add 4 as learner\nwait 1s\n",
      { "learner", "outsider", "123+4" },
      "<<PROPOSED>><<FROM_CLIENTS long single>>" },
    { "a pre-candidate",
      THREE,
      PARTIAL "wait 1s\ntimeout 3\nwait 10ms\n",
      { "pre-candidate", "Peer 3 is a pre-candidate", "(pre-)vote" },
      "term 2" },
    { "a pre-candidate that returns",
      THREE,
      PARTIAL "wait 1s\nheal\nwait 1s\n",
      { "follower" },
      "as candidate" },
    { "a joint configuration",
      THREE,
      "at 1s add 4 5 as learner\npause 2 3\nvoters 1 4 5 nowait\nwait 50ms\n",
      { "new 3/3 old 1/3", "new voter" },
      "elected" },
    { "an outsider is not behind",
      THREE,
      "at 1s remove 3\nrepeat 9\nput x 1\nend\nwait 1s\n",
      { "outsider" },
      "behind" },
    { "an isolated leader's lease",
      LEASES,
      "at 1s isolate 1\nwait 60ms\n",
      { "lease " },
      "no lease" },
    { "a lease that has ended",
      LEASES,
      "at 1s isolate 1\nwait 200ms\n",
      { "no lease" },
      "lease 0" },
    { "an unfinished transfer",
      THREE,
      "at 1s pause 2\ntransfer 2 nowait\nwait 60ms\n",
      { "handing over to peer 2" },
      "<<CHANGE completed>>" },
    { "a failed transfer",
      THREE,
      "at 1s pause 2\ntransfer 2 nowait\nwait 1s\n",
      { "<<CHANGE failed refused=0>>" },
      "is to take over" },
};

static const struct row stories[] = {
    { "an election after a pre-vote",
      PRODUCTION,
      "at 1s kill 1\nwait 1s\n",
      { "Leader 1 is dead", "pre-candidate", "majority of pre-votes",
        "<<BECAME_LEADER story term=2>>" },
      "early" },
    { "a forced pre-vote",
      PRODUCTION,
      "wait 1s\n",
      { "peer 1 time out early", "pre-candidate" },
      "timed out first" },
    { "a transfer",
      PRODUCTION,
      "at 1s transfer 2\nwait 1s\n",
      { "Leader 1 <<TIMEOUT_NOW_SENT story other=2>>", "old leader chose it" },
      " out" },
    { "a leader that removes itself",
      THREE,
      "at 1s remove 1\nwait 1s\n",
      { "Leader 1 <<TIMEOUT_NOW_SENT story other=2>>", "2 of 2 votes" },
      "higher term" },
    { "check-quorum",
      PRODUCTION,
      "at 1s cut all > 1\nwait 2s\n",
      { "<<STEPPED_DOWN>> (check-quorum)", "<<BECAME_LEADER story>>" },
      "higher term" },
    { "a refused pre-vote",
      THREE,
      PARTIAL "wait 1s\ntimeout 3\nwait 10ms\n",
      { "1 of 3 pre-votes", "Peer 2 refuses", "Peer 1 is unreachable" },
      "wins" },
    { "pre-votes without a majority",
      THREE,
      "at 1s kill 1 2\nwait 1s\n",
      { "Peers 1 and 2 are not working" },
      "wins" },
    { "a vote that is refused for the leader",
      "seed 3 voters 3 check-quorum on",
      PARTIAL "timeout 3\nwait 20ms\n",
      { "considers the leader alive", "1 vote is refused" },
      "behind" },
};

static void check_text(const struct row *row, const char *text)
{
    for (const char *const *phrase = row->phrases; *phrase != NULL; phrase++)
        if (find_worded(text, *phrase) == NULL) fail_msg("no '%s' in:\n%s", *phrase, text);
    if (find_worded(text, row->wrong) != NULL) fail_msg("'%s' in:\n%s", row->wrong, text);
}

static struct replay open_at_end(const char *settings, const char *faults)
{
    struct replay replay = replay_open(record_settings(settings, faults));
    recording_show(replay.recording, recording_end(replay.recording) - 1, replay.model);
    replay.model->texts = recording_texts(replay.recording);
    replay.view->pane = PANE_CLUSTER;
    return replay;
}

static void screen_shows_feature(void **state)
{
    static const int sizes[][2] = { { 80, 24 }, { 120, 40 } };
    const struct row *row = *state;
    struct replay replay = open_at_end(row->settings, row->faults);

    for (size_t i = 0; i < COUNT(sizes); i++) {
        char *frame = frame_text(replay.model, replay.view, sizes[i][0], sizes[i][1]);
        check_text(row, frame);
        free(frame);
    }
    replay_close(&replay);
}

static void story_names_feature(void **state)
{
    const struct row *row = *state;
    struct replay replay = open_at_end(row->settings, row->faults);
    struct explanation steps;
    assert_true(election_explain(replay.recording, &steps));

    char text[EXPLANATION_STEPS * EXPLANATION_TEXT];
    struct out out = { text, sizeof(text), 0 };
    for (uint32_t i = 0; i < steps.count; i++) out_add(&out, "%s\n", steps.step[i].text);
    check_text(row, text);
    replay_close(&replay);
}

static const struct key_case {
    const char *keys, *command;
} key_cases[] = { { "4A", "add 4" },
                  { "2A", "add 6" },
                  { "5A", "add 6" },
                  { "3E", "remove 3" },
                  { "2G", "transfer 2" } };

static void key_sends_change(void **state)
{
    const struct key_case *row = *state;
    struct replay replay = open_at_end(THREE, "at 1s kill 5\nwait 100ms\n");
    struct view *live = new_view(replay.model, false);

    for (const char *key = row->keys; *key != '\0'; key++)
        keys_handle(live, replay.model, false, (wint_t)*key);
    assert_string_equal(live->outgoing, row->command);
    free(live);
    replay_close(&replay);
}

int main(void)
{
    GROUP_ROWS(screens, name, screen_shows_feature);
    GROUP_ROWS(stories, name, story_names_feature);
    GROUP_ROWS(key_cases, keys, key_sends_change);

    frames_open();
    int failed = group_run("features on screen");
    frames_close();
    return failed;
}
