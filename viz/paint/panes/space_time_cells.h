/* viz/paint/panes/space_time_cells.h - the space-time diagram as character cells: a lane for each
 * peer, and an arrow or a mark for each event.
 * Owns   the glyph and color of each cell of a row.
 * Leaves rows and their descriptions to replay/model/space_time.h, and drawing to
 *        viz/paint/panes/lanes_pane.c and viz/export/chart.c. */
#ifndef VIZ_PAINT_PANES_SPACE_TIME_CELLS_H
#define VIZ_PAINT_PANES_SPACE_TIME_CELLS_H

#include "replay/model/space_time.h"
#include "viz/paint/palette.h"

enum { LANE_CELLS_MAX = 512 };
struct lane_cell {
    enum glyph glyph; /* the character in this cell; GLYPH_COUNT: the cell is empty */
    enum ink ink;
};

/* Fill the cells of a row, `width` for each peer (1 .. LANE_CELLS_MAX / peers). Draw the
 * event in `ink`. */
void space_time_cells(const struct space_time_row *row, uint32_t peers, int width, enum ink ink,
                      struct lane_cell *cells);
/* Return the column of a peer's lane. */
int lane_column(uint32_t peer, int width);
/* Return the cell of a lane in which nothing happens. */
struct lane_cell lane_cell(enum lane lane);
/* Return the color of a row's event. */
enum ink space_time_ink(const struct space_time_row *row);

#endif
