/* viz/view/past.h - navigates a recording.
 * Owns   view->past, view->at (the current event), and the timeline of a recording that was opened
 *        from a file.
 * Leaves reconstructing past states to replay/record/recording.h, and key handling to
 *        viz/input/time_keys.h.
 *
 * Looking back never affects the live cluster. */
#ifndef VIZ_VIEW_PAST_H
#define VIZ_VIEW_PAST_H

#include "replay/record/recording.h"
#include "viz/view/view.h"

/* Show the next or previous event that matches `stop`. After the last one, return to the live
 * cluster if there is one. Return false if there is no such event. */
bool past_seek(struct view *view, const struct recording *recording, bool back,
               enum event_search stop);
/* Show an event. A position beyond the end returns to the live cluster. */
void past_show(struct view *view, const struct recording *recording, uint64_t position);
/* Show the first safety violation, or else the event at which a plan failed. Select the first log
 * entry and the first peer that its description names. Return false if there is no such event. */
bool past_show_failure(struct view *view, const struct recording *recording);
/* Return the event at which a recording opens: the failure, or else the last event. */
uint64_t past_initial_position(const struct recording *recording);
/* Create the timeline for `ringside play`. It counts events if the clock stands still during most
 * of them. */
void past_replay_timeline(const struct recording *recording, struct timeline *timeline);
/* Create a timeline of the whole recording. Each cell covers at least `shortest_ns`. */
void past_timeline(const struct recording *recording, uint64_t shortest_ns,
                   struct timeline *timeline);
/* If `line` is a time such as 1.5s or 00:01.500, show that moment and return true. */
bool past_show_time(struct view *view, const struct recording *recording, const char *line);
/* Parse the argument of --at: a time, an event number or "end". Return ERR_INPUT for anything else.
 * If no event occurred at exactly that time, *position is the preceding event, and *time_ns is the
 * time; otherwise *time_ns is 0. */
err_t past_parse(const struct recording *recording, const char *text, uint64_t *position,
                 uint64_t *time_ns);
/* Load a recording as recording_load does, but return ERR_INPUT if it has no event to show. */
err_t past_load(const char *path, struct recording **recording, bool *is_truncated);
/* If `second` continues the run of `first` past its failure, return the position of that failure.
 * Return 0 if they record different runs. */
uint64_t past_shared_end(const struct recording *first, const struct recording *second);

#endif
