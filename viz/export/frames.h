/* viz/export/frames.h - renders a recording as a sequence of dashboard frames, for a web page or a
 * terminal player.
 * Owns   the choice of moments, and how long each frame is shown. The duration varies, because
 *        elections are seconds apart, but the messages of an election take milliseconds.
 * Leaves painting to viz/paint/paint.h, and files to viz/export/web/web_page.h and
 *        viz/export/cast.h.
 * Always - the frame at an event is the one that `ringside play --at` shows for that event,
 *          except that its list of events may begin earlier
 *        - the number of frames is bounded. Where possible, every election and fault gets a
 *          frame. */
#ifndef VIZ_EXPORT_FRAMES_H
#define VIZ_EXPORT_FRAMES_H

#include "viz/export/selection.h"
#include "viz/view/view.h"
#include <curses.h>

enum { FRAME_ROWS = 40, FRAME_COLUMNS = 120 };

enum frame_mark {
    FRAME_MARK_NONE,
    FRAME_MARK_ELECTION,
    FRAME_MARK_FAULT,
    FRAME_MARK_FAILURE,
    FRAME_MARK_PAGE,
    FRAME_MARK_WRITE,
    FRAME_MARK_LOST_WRITE
};
struct export_frame {
    WINDOW *window;            /* the dashboard */
    int tabs_row;              /* the row of `window` with the tabs, or -1 */
    int panes_end;             /* the row below the panes, where the timeline and the keys begin */
    const struct model *model; /* what the dashboard shows */
    const struct view *view;
    uint64_t position; /* position of the newest event in the recording */
    uint64_t time_ns;  /* cluster time */
    uint64_t at_ms;    /* playback time at which the frame appears */
    uint64_t row; /* number of the row in the space-time diagram, from 1; 0: before the first row */
    uint32_t plan_line; /* line of the newest step of the plan; 0 if there is none */
    enum frame_mark mark;
    struct trace_event event; /* the event that the caption describes; zero if there is none */
    /* describes the event, such as "peer 3 becomes candidate in term 2"; "" if the frame shows only
     * that time has passed */
    char caption[256];
    char brief[192];                /* a shorter caption for a table of contents, or "" */
    const struct lesson_page *page; /* the current page of the lesson, or NULL */
};

/* Paint the frames of a recording in order, and call `on_frame` for every frame. Curses must not be
 * in use, and the selection must contain an event. Return the same errors as offscreen_open.
 * `selection` is set to the events that were shown. */
err_t frames_paint(struct recording *recording, struct selection *selection, bool with_lesson_text,
                   void (*on_frame)(void *context, const struct export_frame *frame),
                   void *context);

#endif
