/* viz/paint/panes/lane_text.h - the text next to a row of the lanes pane.
 * Owns   which details a row shows, and how it is shortened or wrapped.
 * Leaves choosing and drawing the rows to viz/paint/panes/lanes_pane.c. */
#ifndef VIZ_PAINT_PANES_LANE_TEXT_H
#define VIZ_PAINT_PANES_LANE_TEXT_H

#include "viz/paint/sentence.h"

enum { NARROW_SENTENCE = 34 }; /* the columns that the lanes leave for text, if possible */
enum { WRAP_INDENT = 2 };      /* the indentation of a continued row, in columns */

/* A row of the diagram as the pane shows it. */
struct shown_row {
    struct space_time_row row;      /* `peers` are the receivers that this row stands for */
    const struct trace_event *sent; /* the sending of the message, if it has no row; or NULL */
    int times;                      /* how often the row occurred */
};

/* Write the flight time of a message that has arrived. Return false for other events. */
bool lane_flight_time(const struct trace_event *event, char text[32]);
/* Return true if the row's event has broken a rule: it is the last event of the causal chain before
 * the report. */
bool lane_is_violation(const struct space_time_row *row, const struct model *model);
/* Return true if a row is wrapped instead of shortened: every row in a zoomed pane, and the row of
 * the moment at which the user has stopped. paint_latest describes a failure. */
bool lane_is_shown_in_full(const struct area *area, const struct space_time_row *row,
                           const struct view *view);
/* Write the text of a row, for `room` columns. Return the number of screen rows that it needs. */
int lane_text(const struct area *area, const struct shown_row *shown, const struct model *model,
              const struct view *view, int room, char text[SENTENCE_MAX]);

#endif
