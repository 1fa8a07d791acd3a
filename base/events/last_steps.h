/* base/events/last_steps.h - the last steps of a user's program before a failure, and their one
 * layout:
 *
 *     8.512s peer 1 reads from peer 3: RequestVote reply term=17 voteGranted=false
 *            candidate -> leader, in term 17
 *
 * The steps are evidence, and no verdict: each says what Ringside has seen, and any of them may be
 * correct.
 *
 * Owns   the data of a step, and its wording.
 * Leaves choosing the steps to replay/explain/last_steps/step_search.h. */
#ifndef BASE_EVENTS_LAST_STEPS_H
#define BASE_EVENTS_LAST_STEPS_H

#include "base/events/step_event.h"

enum { LAST_STEPS_MAX = 5, STEP_CHANGES_MAX = 10, STEP_TEXT_BYTES = 256, STEP_FILES_BYTES = 512 };

struct last_step {
    uint64_t time_ns;  /* cluster time */
    uint64_t position; /* of its last event in the recording */
    uint64_t first_position;
    uint32_t peer, sender;       /* `sender` is 0 unless the input is a peer's message */
    char input[STEP_TEXT_BYTES]; /* "reads from peer 3: ...", or "" if none is known */
    char reply[STEP_TEXT_BYTES]; /* "replies to peer 3: ...", or "" */
    /* For a restart, what the crash has done: lines that each end with a newline. Otherwise "". */
    char crash[STEP_FILES_BYTES];

    struct step_state state; /* after the step; it has no members if it is unknown */
    uint32_t change_count;
    struct step_change changes[STEP_CHANGES_MAX];
};
struct last_steps {
    uint32_t count;
    struct last_step step[LAST_STEPS_MAX]; /* oldest first */
};

enum { LAST_STEPS_TEXT_BYTES = 8192 };
/* Write the steps in the layout above, in lines of at most `width` columns. */
void last_steps_print(struct out *out, const struct last_steps *steps, size_t width);
/* Write one step as sentences, for an explanation. */
void last_step_narrate(struct out *out, const struct last_step *step);

#endif
