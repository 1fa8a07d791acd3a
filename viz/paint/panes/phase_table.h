/* viz/paint/panes/phase_table.h - the table that shows how each fault has affected the commits.
 * Owns   the columns, the text of each cell, and the choice of cells to highlight. The numbers
 *        pane, web pages and --phases all show this table.
 * Leaves measuring to replay/record/phases.h. */
#ifndef VIZ_PAINT_PANES_PHASE_TABLE_H
#define VIZ_PAINT_PANES_PHASE_TABLE_H

#include "viz/paint/paint.h"

/* The columns that follow a phase's time and name. A narrow table omits the last ones. */
enum phase_column {
    PHASE_RATE,
    PHASE_GAP,
    PHASE_MEDIAN,
    PHASE_P99,
    PHASE_CALL,
    PHASE_LEADERS,
    PHASE_LAG,
    PHASE_GAVE_UP,
    PHASE_COLUMNS
};
struct phase_heading {
    const char *title, *meaning;
};
const struct phase_heading *phase_table_heading(const struct phases *phases,
                                                enum phase_column column);

struct phase_cell {
    char text[32];
    bool is_worse; /* the value is much worse than in the first phase with the same load */
};
struct phase_cell phase_table_cell(const struct phases *phases, const struct phase *phase,
                                   enum phase_column column);
/* Return the width of a column in characters, including the gap before it. */
int phase_table_width(enum phase_column column);
/* Store the phases that are measured or have a fault in `rows`, oldest first, and return their
 * number. A run without any load has none. */
int phase_table_rows(const struct phases *phases, const struct phase *rows[PHASES_MAX]);
/* Draw the headings and the newest phases that fit. The last one's baseline is always visible.
 * Return the number of rows drawn. */
int paint_phase_table(const struct area *area, const struct phases *phases, bool is_zoomed);

#endif
