/* tests/harness/viz/stories.h - recordings for tests of explanations, and checks of their texts. */
#ifndef TESTS_HARNESS_VIZ_STORIES_H
#define TESTS_HARNESS_VIZ_STORIES_H

#include "replay/explain/explanation.h"
#include "viz/view/view.h"

/* A dashboard that has a recording. */
struct replay {
    struct recording *recording;
    struct model *model;
    struct view *view;
};

/* Return the recording of a plan in which peer 1 leads five peers at first. The caller frees it. */
struct recording *record_faults(const char *faults);
/* Do the same with a chosen seed. */
struct recording *record_seed(uint32_t seed, const char *faults);
/* Do the same with settings for the statement `cluster`, such as "voters 3". */
struct recording *record_settings(const char *settings, const char *faults);
/* Return the recording that `ringside bugs NAME --play` shows. The caller frees it. */
struct recording *record_bug(const char *name);
/* Return the recording in a file. The caller frees it. */
struct recording *load_recording(const char *path);
/* Open a dashboard. It owns `recording`, and replay_close frees both. */
struct replay replay_open(struct recording *recording);
void replay_close(struct replay *replay);
/* Check that `text` contains the phrases, in this order. The last phrase is NULL. */
void assert_phrases(const char *text, const char *const *phrases);
/* Check that a frame shows the description of the violation in a recording, not only its rule. */
void assert_shows_violation(const char *frame, const char *recording_path);

#endif
