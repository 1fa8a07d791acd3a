/* viz/play.h - playback of a recording.
 * Owns   struct playing: whether the recording is playing, its speed, and the current moment
 *        between two events.
 * Leaves the current event to viz/past.h, and the state at that event to viz/model/record.h.
 *        Playback never affects the live cluster or its clock.
 * Always (PY1) no event is skipped, however long a frame takes
 *        (PY2) playback slows down while messages are in flight: elections are seconds apart, but
 *              messages take milliseconds
 *        (PY3) events recorded while the clock was stopped play one at a time. */
#ifndef VIZ_PLAY_H
#define VIZ_PLAY_H

#include "base/base.h"

struct playing {
    bool on;
    uint64_t rate_ppm;      /* speed of playback: how much cluster time passes per real time */
    uint64_t slow_ppm;      /* rate_ppm is multiplied by this factor while messages are in flight */
    uint64_t slow_until_ns; /* cluster time at which slow motion ends */
    /* playback position in cluster time, or 0 if it is just after the current event */
    uint64_t time_ns;
    uint64_t real_ns; /* real time at which time_ns was computed */
    uint64_t vote_ns; /* the end of the current election: playback pauses then; 0: never */
};
struct view;
struct model;
struct recording;

/* Return the next faster or slower rate of the series 1, 2, 5, 10 ... */
uint64_t play_next_rate(uint64_t rate_ppm, bool faster);
/* Return the initial speed of playback, at which elections are easy to follow. */
uint64_t play_rate(const struct recording *recording);
/* Start or stop playback. At the end of a recording, start from the beginning. */
void play_toggle(struct view *view, const struct model *past);
/* Advance playback. Call it once per frame. At the end, return to the live cluster, or stop if
 * there is none. */
void play_advance(struct view *view, struct model *past, uint64_t now_ns);
/* Update the model `past` to the moment that playback has reached. */
void play_show(const struct view *view, struct model *past);
/* Return the speed of playback while messages are in flight. */
uint64_t play_slow_rate(const struct playing *playing);

#endif
