/* tests/replay/explain/chain_steps_test.c - how the dashboard explains a failed run. */
#include <stdlib.h>
#include <string.h>

#include "base/words/violation_text.h"
#include "replay/explain/causal_chain/chain_cause.h"
#include "replay/explain/causal_chain/chain_rules.h"
#include "replay/explain/causal_chain/chain_steps.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/stories.h"
#include "viz/view/playback.h"

static void failure_ends_with_what_correct_raft_does(void **state)
{
    UNUSED(state);
    struct recording *recording = record_bug("commit-by-counting");
    struct explanation steps;
    assert_true(chain_explain(recording, &steps, 0));
    assert_phrases(steps.step[steps.count - 1].text,
                   (const char *[]){ "In correct Raft, ", "own term", "all earlier ones", "5.4.2",
                                     "no noop", "not the bug", NULL });
    /* without a cause, advice would be a guess */
    struct causal_chain chain = { .end = 1 };
    steps.count = 0;
    recording_set_violation(recording, &VIOLATION(TWO_LEADERS, .peer = 1, .other = 2, .term = 2));
    chain_add_remedy(&steps, recording, &chain, NULL);
    assert_int_equal(steps.count, 0);
    assert_null(chain_violated_rule(&VIOLATION(TERM_BEHIND_LOG, .peer = 1)));
    assert_ptr_equal(chain_violated_rule(&VIOLATION(TERM_FORGOTTEN, .peer = 1)),
                     &raft_rules[MUST_KEEP_TERM]);
    for (size_t i = 0; i < MUST_COUNT; i++) { /* no text may lose its section */
        steps.count = 0;
        chain_add_remedy(&steps, recording, &chain, &raft_rules[i]);
        assert_string_equal(steps.step[0].text + strlen("In correct Raft, "), raft_rules[i].remedy);
    }
    recording_free(recording);
}

static void header_says_when_the_mistake_is_made(void **state)
{
    UNUSED(state);
    struct replay replay = replay_open(record_bug("stale-vote-reply"));
    assert_true(playback_explain(replay.view, replay.recording, NULL));
    /* the summary shows the moment of the cause; the last two steps show both leaders */
    static const char *const verdicts[] = { "mistake made", " safe ",       " safe ",
                                            " safe ",       "mistake made", "mistake made",
                                            "mistake made", "UNSAFE",       "UNSAFE" };
    assert_true(replay.view->playback.explanation.step[4].is_cause);
    for (size_t i = 0; i < COUNT(verdicts); i++) {
        playback_show(replay.view, replay.model);
        char *text = frame_text(replay.model, replay.view, 120, 40);
        text[strcspn(text, "\n")] = '\0';
        if (strstr(text, verdicts[i]) == NULL) fail_msg("step %zu: %s", i + 1, text);
        free(text);
        playback_turn_step(replay.view, false);
    }
    replay_close(&replay);
}

static void summary_of_a_stale_read_quotes_the_answer(void **state)
{
    UNUSED(state);
    struct replay replay = replay_open(record_bug("read-without-quorum"));
    type_keys(replay.view, replay.model, "v");
    playback_show(replay.view, replay.model);
    char *text = frame_text(replay.model, replay.view, 120, 40);
    assert_phrases(text,
                   (const char *[]){ "In short", "What the client saw", " answers get ", NULL });
    free(text);
    replay_close(&replay);
}

static void y_shows_the_cause_in_the_lanes_and_returns(void **state)
{
    UNUSED(state);
    struct replay replay = replay_open(record_bug("stale-vote-reply"));
    type_keys(replay.view, replay.model, "v");
    playback_show(replay.view, replay.model);
    char *text = frame_text(replay.model, replay.view, 120, 40);
    assert_non_null(strstr(text, "y show messages"));
    assert_null(strstr(text, "- events")); /* only the diagram and the logs are next to it */
    type_keys(replay.view, replay.model, "y");
    assert_int_equal(replay.view->pane, PANE_LANES);
    assert_true(replay.view->playback.explanation.step[replay.view->playback.step].is_cause);
    type_keys(replay.view, replay.model, "y");
    assert_int_equal(replay.view->pane, PANE_CLUSTER);
    free(text);
    replay_close(&replay);
}

static void every_violation_is_saved_and_has_a_text(void **state)
{
    UNUSED(state);
    for (uint32_t reason = 0; reason < VIOLATION_REASON_COUNT; reason++) {
        struct recording *saved = recording_new(&(struct recording_header){ .slots = 3 }, 0, 0);
        struct recording *loaded;
        struct violation violation = { .reason = reason, .peer = 2, .index = 7, .detail = "why" };
        char *bytes;
        size_t size;
        bool is_truncated;
        recording_set_violation(saved, &violation);
        FILE *file = open_memstream(&bytes, &size);
        assert_true(recording_write(saved, file));
        fclose(file);
        assert_int_equal(recording_read(bytes, size, &loaded, &is_truncated), ERR_OK);
        assert_memory_equal(recording_violation(loaded), &violation, sizeof(violation));
        assert_null(strpbrk(violation_describe(&violation).text, "{}"));
        recording_free(saved);
        recording_free(loaded);
        free(bytes);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(failure_ends_with_what_correct_raft_does),
        cmocka_unit_test(header_says_when_the_mistake_is_made),
        cmocka_unit_test(summary_of_a_stale_read_quotes_the_answer),
        cmocka_unit_test(y_shows_the_cause_in_the_lanes_and_returns),
        cmocka_unit_test(every_violation_is_saved_and_has_a_text),
    };
    frames_open();
    int failed = cmocka_run_group_tests_name("chain_steps", tests, NULL, NULL);
    frames_close();
    return failed;
}
