/* viz/view/playback.h - playback of a recording.
 * Owns   view->playback: whether the recording is playing, its speed, and the current moment
 *        between two events.
 * Leaves the current event to viz/view/past.h, and the state at that event to
 *        replay/record/recording.h. Playback never affects the live cluster or its clock.
 * Always (PY1) no event is skipped, however long a frame takes
 *        (PY2) playback slows down while messages are in flight: elections are seconds apart, but
 *              messages take milliseconds
 *        (PY3) events recorded while the clock was stopped play one at a time
 *        (PY4) an explanation waits at its first step. If the user plays the explanation, it pauses
 *              at each step for long enough to read the text, and stops at the last step. */
#ifndef VIZ_VIEW_PLAYBACK_H
#define VIZ_VIEW_PLAYBACK_H

#include "viz/view/view.h"

/* Start or stop playback. At the end of a recording, start from the beginning. */
void playback_toggle(struct view *view, const struct model *past);
/* Explain the failure, or else the election, lost write or lagging follower at the moment that is
 * shown (PY4). Restart an explanation that is already open. Return false if there is none.
 * If the cluster in `shown` is stalled, begin with the cause. `shown` may be NULL. */
bool playback_explain(struct view *view, const struct recording *recording,
                      const struct model *shown);
/* Go to a step of the explanation, counted from 0. */
void playback_show_step(struct view *view, uint32_t number);
/* Pause at the next or previous step. Return false if no explanation is shown. */
bool playback_turn_step(struct view *view, bool back);
/* Advance playback. Call it once per frame. At the end, return to the live cluster, or stop if
 * there is none. */
void playback_advance(struct view *view, struct model *past, uint64_t now_ns);
/* Update the model `past` to the moment that playback has reached. */
void playback_show(const struct view *view, struct model *past);
/* Return the speed of playback while messages are in flight. */
uint64_t playback_slow_rate(const struct playback *playback);
/* Freeze playback at cluster time `time_ns`, hiding messages that were lost just before it. */
void playback_freeze(struct view *view, uint64_t time_ns);

#endif
