/* viz/model/election.h - the last election of a recording, as a few steps with explanations.
 * Owns   finding the election, combining its events into steps, and the text of each step.
 * Leaves playing the steps to viz/view/playback.h. */
#ifndef VIZ_MODEL_ELECTION_H
#define VIZ_MODEL_ELECTION_H

#include "viz/model/recording.h"

enum { ELECTION_STEPS = 24, ELECTION_TEXT = 384 };

struct election_step {
    uint64_t position, time_ns; /* the moment that the text describes, and the last event by then */
    char text[ELECTION_TEXT];
    uint32_t candidate; /* the peer whose request this step is about, or 0 */
};
struct election {
    uint32_t count;
    struct election_step step[ELECTION_STEPS]; /* in the order of the recording */
};

/* Explain the last election, from the race of the timers to the win. If elections have failed for a
 * long time, start at one of the most recent candidacies. Ignore peers that keep timing out while
 * they are cut off from a working leader. Return false if there was no election. */
bool election_explain(const struct recording *recording, struct election *election);

#endif
