/* viz/paint/frame/panes.c - the table of panes.
 *
 * To add a pane:
 * - fault/plan/pane.h: add a row to `PANE_LIST`.
 * - viz/paint/frame/panes.c: add a row with the function key.
 * - viz/paint/paint.h: declare the function that draws the pane.
 * - viz/paint/panes/NAME_pane.c: define the function in this new file. */
#include "viz/paint/frame/panes.h"

#include "base/text.h"
#include "viz/view/log_selection.h"
#include "viz/view/pending_selection.h"
#include "viz/view/sliders.h"

#include <string.h>

const struct pane_row pane_rows[PANE_COUNT] = {
    [PANE_EVENTS] = { .function_key = 2,
                      .is_basic = true,
                      .page_columns = 48,
                      .paint = paint_events,
                      .hints = "f/" },
    [PANE_CLUSTER] = { .function_key = 3,
                       .is_basic = true,
                       .subtitle = "peers and the messages between them",
                       .paint = paint_cluster,
                       .move_selection = view_move_peer,
                       .hints = "" },
    [PANE_LINKS] = { .function_key = 4,
                     .is_basic = true,
                     .subtitle = "faults and traffic in each direction",
                     .page_columns = 48,
                     .paint = paint_links,
                     .move_selection = view_move_peer,
                     .hints = "oXDL" },
    [PANE_PENDING] = { .function_key = 5,
                       .subtitle = "messages and timeouts that come next",
                       .inset_rows = 13,
                       .needs_events = true,
                       .paint = paint_pending,
                       .move_selection = pending_move,
                       .hints = "S\r.DUwCh" },
    [PANE_PEER] = { .function_key = 6,
                    .subtitle = "details of the selected peer",
                    .page_columns = 56,
                    .paint = paint_peer,
                    .hints = "" },
    [PANE_LANES] = { .function_key = 7,
                     .subtitle = "messages and events; time runs downwards",
                     .page_columns = 75,
                     .paint = paint_space_time,
                     .hints = "f/z" },
    [PANE_NUMBERS] = { .function_key = 8,
                       .subtitle = "rates, latencies and elections",
                       .paint = paint_numbers,
                       .hints = "Wz" },
    [PANE_LOG] = { .function_key = 9,
                   .is_basic = true,
                   .subtitle = "the term and the command of each entry",
                   .page_columns = 75,
                   .paint = paint_log_pane,
                   .move_selection = log_selection_move,
                   .hints = "dz" },
    [PANE_FAULTS] = { .function_key = 10,
                      .subtitle = "how strong each fault is",
                      .inset_rows = SLIDER_COUNT + 3 + BORDERS,
                      .paint = paint_faults,
                      .move_selection = sliders_move,
                      .hints = "()om" },
};

enum pane pane_of_key(uint32_t function_key)
{
    for (unsigned i = 0; i < PANE_COUNT; i++)
        if (pane_rows[i].function_key == function_key) return (enum pane)i;
    return PANE_COUNT;
}

enum pane pane_named(const char *title)
{
    for (unsigned i = 0; i < PANE_COUNT; i++)
        if (strcmp(pane_titles[i], title) == 0) return (enum pane)i;
    return PANE_COUNT;
}

bool viz_has_pane(const char *name)
{
    return pane_named(name) != PANE_COUNT;
}

void viz_pane_names(char *text, size_t size)
{
    struct out out = { .text = text, .size = size };
    for (unsigned i = 0; i < PANE_COUNT; i++)
        out_add(&out, "%s%s", i == 0 ? "" : ", ", pane_titles[i]);
}
