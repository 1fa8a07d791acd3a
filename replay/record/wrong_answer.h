/* replay/record/wrong_answer.h - moves a live cluster's wrong answer to its place in a recording.
 *
 * The supervisor finds a wrong answer up to two seconds after the client has got it. Only then does
 * it write the UNSAFE event, and the few operations of a load that are involved. But a recording
 * must not say "safe" in between, and an explanation needs each operation at its own moment. */
#ifndef REPLAY_RECORD_WRONG_ANSWER_H
#define REPLAY_RECORD_WRONG_ANSWER_H

#include "replay/record/recording.h"

/* Mark the answers that the recording's violation names as CONFLICTING, put the load's operations
 * in the order of time, and move the UNSAFE event behind the last answer. This changes the
 * positions of events, so call it only once. Return false, and change nothing, unless the violation
 * is a wrong answer and its UNSAFE event has been recorded. */
bool wrong_answer_backdate(struct recording *recording);

#endif
