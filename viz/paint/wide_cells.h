/* viz/paint/wide_cells.h - draws log entries as wide cells with a term and a command.
 * Leaves the arrangement of the logs, and the labels around them, to viz/paint/wide_logs.c. */
#ifndef VIZ_PAINT_WIDE_CELLS_H
#define VIZ_PAINT_WIDE_CELLS_H

#include "viz/paint/paint.h"

enum { BLOCK_CELL_ROWS = BLOCK_ROWS + 1, LARGE_CELL_ROWS = 6 };
enum { COMMAND_LENGTH = 5 }; /* wide_cell_put_command shortens longer commands if it can */

struct cells {
    uint64_t first;       /* the first visible index */
    int left;             /* the column of the first cell */
    int width;            /* width of a cell, including the gap after it */
    bool has_plain_names; /* the names of the peers have no background */
    bool has_commands;
    bool has_labels; /* in a tall cell, the command is below a small term */
    peer_set dimmed; /* the logs that are gray, because the lesson is about other ones */
    uint64_t named;  /* an index that must be visible, or 0 */
};

/* Return the part of a row that belongs to an index. It is empty if the index is not visible. */
struct area wide_cell_of(const struct area *row, const struct cells *cells, uint64_t index);
/* Draw text in the middle of a cell. */
void wide_cell_center(const struct area *cell, enum ink ink, const char *text);
/* Draw a filled cell. If it has several rows, it fills only half of the first and the last. An even
 * number of rows is for block digits, which need all of the last row. */
void wide_cell_fill(const struct area *cell, enum ink ink, const char *text);
/* Center a short form of a command in a row: "put a 1" becomes "a=1", "put color red" becomes
 * "red", and a text that is still too long ends with an ellipsis. The command may be NULL. */
void wide_cell_put_command(const struct area *row, enum ink ink, const char *command);
/* If a peer has recently deleted an entry at an index, fill a row with a label such as
 * "was color=red". The label starts with `prefix`. */
void wide_cell_put_overwritten(const struct area *row, const struct model *model, uint32_t id,
                               uint64_t index, const char *prefix);
/* Write "was x=1" for an entry that a peer has deleted. Name its term instead if the command does
 * not fit in `columns`. If the entry was committed, add " (committed)", or else at least "!".
 * Return the label's ink. */
enum ink wide_cell_name_overwritten(struct out *out, const struct model *model, uint32_t id,
                                    uint64_t index, int columns);
/* Return true if a cell is tall enough for block digits, and big type is on. */
bool wide_cell_has_block_digits(const struct area *cell);
/* Return a note that defines a visible noop, or says that a recording has none. Otherwise, "". */
const char *wide_cell_noop_note(const struct model *model, const struct view *view,
                                bool shows_noop);
/* Draw the visible entries of a peer's log. */
void paint_wide_cells(const struct area *row, const struct cells *cells, const struct model *model,
                      const struct view *view, uint32_t id);

#endif
