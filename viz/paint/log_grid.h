/* viz/paint/log_grid.h - the parts of a grid of logs: one row per peer, one column per index.
 * Owns   the choice of columns (log_columns.c), and the look of a cell (log_pane.c).
 * Leaves the names of the peers and the position of rows and the legend to the caller. */
#ifndef VIZ_PAINT_LOG_GRID_H
#define VIZ_PAINT_LOG_GRID_H

#include "viz/paint/paint.h"

enum { SLOTS_MAX = 128 };
enum { OLDER_MARK_COLUMNS = 2 }; /* the mark for terms that have no band, and a gap */
enum { NEWEST_MAX = 40 };        /* at most this many of the newest entries get their own column */

/* A column of the grid. It shows one entry, or several that are collapsed. */
struct slot {
    uint64_t first, last;
    int x, width;
    int margin; /* empty columns before the cell */
};
/* What a cell of the grid shows. COMMITTED reflects the peer's own commit index: after a restart,
 * its entries appear as UNCOMMITTED until it learns the commit index again. */
enum content {
    COMMITTED,
    UNCOMMITTED,
    VOLATILE,
    DOOMED, /* the current step of an explanation deletes the entry */
    COMPACTED,
    OLDER,
    UNKNOWN,
    MATCH,
    NEXT,
    TAIL,  /* under load, the number of uncommitted entries */
    NAMED, /* bars around the entry that the current step of an explanation names */
    CONTENT_COUNT
};
struct grid {
    uint32_t count;
    struct slot slot[SLOTS_MAX]; /* columns of the grid, from the newest entries to the oldest */
    int gap;                     /* empty columns at the end of each cell */
    int entry_width;             /* width of a column that shows a single entry */
    int older_width;             /* width of the column for the oldest entries; 0: as needed */
    bool has_edges;              /* half blocks separate cells that have no gap */
    bool is_tall;                /* half blocks extend cells into the rows above and below */
    bool has_two_rows;           /* a cell has a second row, for its command */
    bool names_terms;            /* a cell says "term 4" or "t4" instead of "4" */
    bool marks_indexes;          /* there is no room for the word "index", so write "#2" */
    bool has_bands;              /* each column shows a whole term */
    bool is_mixed;               /* the column for the oldest entries spans several terms */
    uint32_t seen;               /* one bit for each value of enum content that has been drawn */
};

/* Return the number of decimal digits in a number. */
int grid_digits(uint64_t number);
/* Return the entry that must have its own column: the selected one, or else the one that an
 * explanation or a safety violation names. Return 0 if there is none. */
uint64_t grid_focus(const struct model *model, const struct view *view);
/* Return the width of the narrowest cell that has room for any term, and for up to `digits_max`
 * digits of the index above it. */
int grid_cell_width(const struct model *model, uint64_t last_index, int digits_max);
/* Return true if the log is long and grows too fast for single cells, and no entry is selected. */
bool grid_wants_bands(const struct model *model, const struct view *view);
/* Make one column for each term, from column x of `area`. */
void grid_choose_bands(struct grid *grid, const struct area *area,
                       const struct cluster_state *cluster, int x);
/* Make columns up to index `end`, from column x of `area`. Up to `newest` entries get their own
 * column. The caller sets the widths in `grid`. */
void grid_choose_columns(struct grid *grid, const struct area *area, const struct model *model,
                         const struct view *view, int x, uint64_t end, uint64_t newest);
/* Return true if an index is in the column for the oldest entries. */
bool grid_is_collapsed(const struct grid *grid, uint64_t index);
/* Draw an index in row 0, above the cell that begins at column x. */
void grid_put_index(const struct area *area, int x, enum ink ink, const struct grid *grid,
                    uint64_t index);
/* Draw the index of each column in the first row. */
void grid_paint_indexes(const struct area *area, const struct grid *grid, const struct model *model,
                        const struct view *view);
/* Draw a peer's log in row y. */
void grid_paint_row(const struct area *area, int y, struct grid *grid, const struct model *model,
                    const struct view *view, uint32_t id);
/* Join the terms of neighboring committed entries in row y, so that each term appears once. */
void grid_join_terms(const struct area *area, int y, const struct grid *grid,
                     const struct model *model, const struct view *view, uint32_t id);
/* Explain the cells that have been drawn, in as many rows of `area` as are needed. Return the
 * column at which the first row ends. */
int grid_paint_legend(const struct area *area, const struct grid *grid);

#endif
