/* tests/harness/viz/stories.c - simulates plans into recordings, and opens them. */
#include "tests/harness/viz/stories.h"

#include "base/words/violation_text.h"
#include "ctl/modes/sim_record.h"
#include "ctl/runner/recorder.h"
#include "replay/model/replay.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/run_text.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/wording.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void record_event(void *context, const struct trace_event *event)
{
    recording_add(((struct recorder *)context)->recording, event, event->time_ns);
}

static void record_entry(void *context, uint32_t peer, uint64_t index, const struct entry *entry)
{
    recorder_add_entry(context, peer, index, entry);
}

static void record_history(void *context, const struct history *history)
{
    recorder_add_history(context, history);
}

struct recording *record_faults(const char *faults)
{
    return record_seed(3, faults);
}

struct recording *record_seed(uint32_t seed, const char *faults)
{
    char settings[32];
    snprintf(settings, sizeof(settings), "seed %u", seed);
    return record_settings(settings, faults);
}

struct recording *record_settings(const char *settings, const char *faults)
{
    char text[512];
    struct plan plan;
    struct parse_error error;
    snprintf(text, sizeof(text), "cluster 5 %s\nat 0s delay 1ms on all\nat 0s timeout 1\n%s",
             settings, faults);
    assert_int_equal(plan_parse(text, strlen(text), &plan, &error), ERR_OK);

    struct recording_header head = { .slots = 5,
                                     .settings = { .voters = plan.settings.voters,
                                                   .features = plan.settings.features,
                                                   .election_min_ns = 150 * NS_PER_MS,
                                                   .election_max_ns = 300 * NS_PER_MS } };
    plan_free(&plan);

    struct recorder recorder = { .recording = recording_new(&head, 0, 0) };
    struct runner_config config = { .observer.each_event = record_event,
                                    .observer.each_message = record_event,
                                    .observer.each_entry = record_entry,
                                    .each_history = record_history,
                                    .observer.context = &recorder };
    struct run_result outcome;
    simulate_plan(&config, text, NULL, &outcome);
    assert_int_equal(outcome.end, PLAN_DONE);
    recorder_end(&recorder, NULL);
    return recorder_take_recording(&recorder);
}

struct recording *record_bug(const char *name)
{
    char path[ARTIFACT_PATH_MAX];
    assert_int_equal(sim_record_bug(bug_find(name), path), ERR_OK);
    struct recording *recording = load_recording(path);
    unlink(path);
    return recording;
}

struct recording *load_recording(const char *path)
{
    struct recording *recording;
    bool is_truncated;
    assert_int_equal(recording_load(path, &recording, &is_truncated), ERR_OK);
    return recording;
}

struct replay replay_open(struct recording *recording)
{
    struct model *model = recording_model(recording);
    struct view *view = new_view(model, true);
    model->recording = recording;
    return (struct replay){ recording, model, view };
}

void replay_close(struct replay *replay)
{
    free(replay->view);
    model_free(replay->model);
    recording_free(replay->recording);
}

void assert_phrases(const char *text, const char *const *phrases)
{
    for (const char *at = text; *phrases != NULL; phrases++)
        if ((at = find_worded(at, *phrases)) == NULL) fail_msg("no '%s' in:\n%s", *phrases, text);
}

void assert_shows_violation(const char *frame, const char *recording_path)
{
    struct recording *recording = load_recording(recording_path);
    const struct violation *violation = recording_violation(recording);
    char start[32];
    snprintf(start, sizeof(start), ": %.16s", violation_describe(violation).text);
    if (violation_kind(violation) == FAILURE_LINEARIZABILITY)
        snprintf(start, sizeof(start), ": %.16s", violation->detail);
    recording_free(recording);

    assert_contains(frame, start);
}
