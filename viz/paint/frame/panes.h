/* viz/paint/frame/panes.h - the table of panes: function key, drawing function, and what the up and
 * down keys do.
 * Owns   one row per pane.
 * Leaves names of panes to fault/plan/pane.h, keys to viz/input/keys.h, and the selection to
 *        viz/view/view.h. */
#ifndef VIZ_PAINT_FRAME_PANES_H
#define VIZ_PAINT_FRAME_PANES_H

#include "viz/paint/paint.h"

enum { LONG_LABEL_COLUMNS = 112 }; /* narrower screens have short labels for tabs and keys */

struct pane_row {
    uint32_t function_key; /* number of the function key, such as 2 for F2 */
    const char *subtitle;  /* what the pane shows, in a few words */
    bool is_basic;         /* its tab is shown even on a narrow screen */
    /* If not 0, the pane replaces the logs and the events, provided that they are this wide. */
    int page_columns;
    /* These apply if the pane is between the logs and the events. */
    int inset_rows;    /* the logs shrink to give its box this many rows */
    bool needs_events; /* keep a few events visible, because they show the effect of its keys */
    void (*paint)(const struct area *area, const struct model *model, const struct view *view);
    /* Move the selection down by `rows`, or up if it is negative. NULL: scroll the pane. */
    void (*move_selection)(struct view *view, const struct model *model, int rows);
    /* keys whose labels come first on the bottom line while the pane is selected */
    const char *hints;
};
extern const struct pane_row pane_rows[PANE_COUNT];

/* Return the pane for a function key, or PANE_COUNT if the key has none. */
enum pane pane_of_key(uint32_t function_key);
/* Return the pane with this name, or PANE_COUNT. */
enum pane pane_named(const char *title);

#endif
