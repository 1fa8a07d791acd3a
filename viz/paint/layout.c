/* viz/paint/layout.c - divides a screen of any size among the parts of a frame. */
#include "viz/paint/panes.h"

#include "viz/paint/placement.h"
#include "viz/view/lesson_strip.h"

#include <wchar.h>

enum {
    PANE_MIN = 6,      /* minimum height of the selected pane, including its title */
    ROOMY_ROWS = 34,   /* screens with at least this many rows draw a box around each section */
    GRID_MIN = 24,     /* minimum width of the log next to the table of peers */
    LIST_ROWS = 9,     /* minimum height of the events and log panes, including their boxes */
    DIAGRAM_ROWS = 12, /* minimum size of the cluster diagram including its box */
    DIAGRAM_COLUMNS = 59,
    LANES_ROWS = 18,         /* the lanes join the other panes only if they get this many rows */
    DIAGRAM_ROOMY_ROWS = 23, /* the diagram does not need more rows than this */
    DIAGRAM_KEPT_ROWS = 20,  /* the events get a box only if the diagram keeps this many rows */
    STATUS_ROWS = 28,        /* screens with this many rows label the marks of the timeline */
    TALL_CELL_ROWS = 48,     /* screens with this many rows have tall cells in the sidebar */
    EVENTS_COLUMNS_MIN = 48, /* a narrower sidebar shows only the logs */
    AIRY_ROWS = 40,          /* screens with this many rows have an empty row above the timeline */
    LOG_ROWS = 13,           /* the log pane needs this many rows, and two more per peer */
    SLIDE_ROWS = 24,         /* a lesson needs this many rows for both the table and the diagram */
};

/* Place the table of peers with their logs next to it, and the latest event below. If not all peers
 * fit, show those around the selected one. Return the first free row. */
static int place_peers(struct layout *layout, const struct area *all, int y,
                       const struct model *model, const struct view *view)
{
    int roomy = all->rows >= ROOMY_ROWS;
    int max_visible = all->rows - 4 - MAX_OF(PANE_MIN, all->rows / 4);
    layout->visible = (uint32_t)MIN_OF((int)model->cluster.slots, max_visible);
    layout->top = first_visible(view->selected, layout->visible, model->cluster.slots);
    int rows = 1 + (int)layout->visible;
    int table = peers_columns(all->columns - MAX_OF(GRID_MIN, all->columns / 3)) + roomy;
    layout->peers_box = area_part(all, y, 0, roomy ? rows + BORDERS : 0, all->columns);
    y += roomy;
    layout->peers = area_part(all, y, roomy, rows, table - roomy);
    layout->log = area_part(all, y, table, rows, all->columns - table - roomy);
    y += rows;
    /* Most safety rules need two rows, but a small diagram has none to spare. */
    bool has_rule = model->cluster.page.violations > 0 && !strip_is_active(view) &&
                    (roomy || view->pane != PANE_CLUSTER);
    /* an explanation says more than the latest event */
    int latest = layout->explanation.rows > 0 ? 0 : 1 + (has_rule || (roomy && view->replay));
    /* without a box, the legend is the line between the table and the pane */
    layout->legend = area_part(all, roomy ? y : y + latest, roomy, 1, all->columns - 3 * roomy);
    layout->latest = area_part(all, y + roomy, 0, latest, all->columns);
    return y + latest + 1;
}

/* Return the maximum number of rows that a pane and its box can use, or 0 if there is no limit. */
static int rows_needed(const struct model *model, const struct view *view)
{
    int peers = (int)model->cluster.slots;
    if (view->pane == PANE_LINKS) return peers + 11 + BORDERS;
    return pane_rows[view->pane].rows == 0 ? 0 : pane_rows[view->pane].rows + BORDERS;
}

/* Give the selected pane `needed` rows and show `pane` below it, if at least `min_rows` rows
 * remain. */
static void place_below(struct layout *layout, enum pane pane, int needed, int min_rows)
{
    struct area *selected = &layout->pane;
    if (needed == 0 || selected->rows < needed + min_rows || layout->side_pane_count == SIDE_PANES)
        return;
    layout->side_panes[layout->side_pane_count++] =
        (struct side_pane){ pane, area_part(selected, needed, 0, selected->rows - needed,
                                            selected->columns) };
    selected->rows = needed;
}

/* Stack as many other panes as fit in `room`, the most important first. The
 * first one also gets any leftover rows. Return true if one of them is the log. */
static bool stack_panes(struct layout *layout, struct area room, const struct model *model,
                        const struct view *view, bool wants_log, bool wants_events)
{
    const int links = (int)model->cluster.slots + 3 + BORDERS;
    const bool has_link = view->link_to != 0;
    const struct {
        enum pane pane;
        int rows;
        bool is_wanted;
    } others[] = {
        { PANE_CLUSTER, DIAGRAM_ROWS, true },
        { PANE_LINKS, links, has_link },
        { PANE_EVENTS, LIST_ROWS, wants_events && (!has_link || !wants_log) },
        { PANE_LOG, LIST_ROWS, wants_log },
        { PANE_LANES, MAX_OF(LANES_ROWS, room.rows / 2),
          !wants_log && !has_link && room.rows >= 2 * LANES_ROWS },
    };
    int rows = room.rows;
    bool has_log = false;
    for (size_t i = 0; i < COUNT(others); i++) {
        if (!others[i].is_wanted || others[i].pane == view->pane || others[i].rows > rows) continue;
        room.rows = others[i].rows;
        layout->side_panes[layout->side_pane_count++] = (struct side_pane){ others[i].pane, room };
        rows -= room.rows;
        has_log = has_log || others[i].pane == PANE_LOG;
    }
    layout->side_panes[0].area.rows += rows;
    for (uint32_t i = 1; i < layout->side_pane_count; i++)
        layout->side_panes[i].area.y =
            layout->side_panes[i - 1].area.y + layout->side_panes[i - 1].area.rows;
    return has_log;
}

/* Exchange the left and right panes, so that the diagram is always on the left. */
static void swap_sides(struct layout *layout, int columns)
{
    layout->pane.x = columns - layout->pane.columns;
    for (uint32_t i = 0; i < layout->side_pane_count; i++) {
        struct area *area = &layout->side_panes[i].area;
        area->x = columns - area->x - area->columns;
    }
}

/* Place more panes next to the selected one, or below it if the screen is narrow. */
static void place_more_panes(struct layout *layout, const struct model *model,
                             const struct view *view)
{
    struct area *pane = &layout->pane;
    int selected_size = pane_rows[view->pane].columns;
    if (view->pane == PANE_CLUSTER)
        selected_size = MAX_OF(selected_size, cluster_columns(model->cluster.slots));
    int spare = pane->columns - selected_size - BORDERS;
    int columns = MAX_OF(DIAGRAM_COLUMNS, MIN_OF(spare, pane->columns / 2 + 2));
    if (spare < columns) {
        if (view->pane != PANE_CLUSTER)
            place_below(layout, PANE_CLUSTER, rows_needed(model, view), DIAGRAM_ROWS);
        else if (pane->rows >= DIAGRAM_ROWS + LIST_ROWS)
            place_below(layout, PANE_EVENTS, pane->rows - LIST_ROWS, LIST_ROWS);
        return;
    }
    if (pane->rows < MAX_OF(LIST_ROWS, pane_rows[view->pane].rows + BORDERS)) return;
    struct area room = area_part(pane, 0, pane->columns - columns, pane->rows, columns);
    pane->columns -= columns;
    /* a very tall diagram would be mostly empty, so the log goes below it */
    bool has_log_below = view->pane == PANE_CLUSTER && pane->rows >= DIAGRAM_ROOMY_ROWS + LIST_ROWS;
    int needed =
        has_log_below ? MAX_OF(DIAGRAM_ROOMY_ROWS, pane->rows * 2 / 3) : rows_needed(model, view);
    bool has_events_below = view->pane == PANE_LINKS && pane->rows >= needed + LIST_ROWS;
    bool has_log = stack_panes(layout, room, model, view, !has_log_below, !has_events_below);
    if (has_events_below) place_below(layout, PANE_EVENTS, needed, LIST_ROWS);
    else if (!has_log && view->pane != PANE_LOG) place_below(layout, PANE_LOG, needed, LIST_ROWS);
    if (view->pane != PANE_CLUSTER) swap_sides(layout, pane->columns + columns);
}

/* Place the keys, the status row, the timeline and the lesson, from the last row upwards. Their
 * places do not depend on what they show. Return the row at which the panes end. */
static int place_bottom(struct layout *layout, const struct area *all, uint32_t peers,
                        const struct view *view)
{
    int strip = strip_rows(view, all->columns), columns = all->columns, y = all->rows - 1;
    bool is_busy = view->message[0] != L'\0' || (has_writes(view) && !view->help);
    bool is_tall = !view->big_type && all->rows >= (strip > 0 ? ROOMY_ROWS : STATUS_ROWS);
    /* lessons and the help need the room, so their timeline also uses the idle status row */
    bool is_shared = strip > 0 || view->help;
    int rows = 1 + is_tall + !is_shared;
    if (strip > 0 && view->big_type) rows = is_busy; /* a slide has no timeline */
    /* a long message must not cover the text of a lesson */
    if (strip > 0 && (int)wcslen(view->message) > columns - 2) rows = 2;
    layout->bottom = area_part(all, y, 0, 1, columns);
    layout->status = area_part(all, y - 1, 0, is_busy, columns);
    layout->timeline = area_part(all, y - rows, 0, rows - (is_busy || !is_shared), columns);
    layout->strip = area_part(all, y - rows - strip, 0, strip, columns);
    /* an answer needs one more row, so its page borrows one from the hidden timeline */
    if (strip > 0 && strip_answered(view) != NULL && strip_hides_timeline(view) &&
        !view->prompt.open)
        layout->strip.rows += layout->timeline.rows > 0;
    /* the graphs and the logs of more than five peers have no row to spare */
    bool has_gap = all->rows >= AIRY_ROWS && !is_shared && !view->big_type &&
                   (all->rows >= TALL_CELL_ROWS || (peers <= 5 && view->pane != PANE_NUMBERS));
    return layout->strip.y - has_gap;
}

/* Place an explanation over the rows from `end` to the keys, and over the latest event. Return the
 * row at which the panes end. */
static int place_explanation(struct layout *layout, const struct area *all, int end,
                             const struct view *view)
{
    int rows = view->help || layout->steps.rows > 0 ? 0 : explanation_rows(view, all->columns);
    if (rows == 0) return end;
    int y = MIN_OF(layout->bottom.y - rows, end - (all->rows < STATUS_ROWS || view->big_type));
    layout->explanation = area_part(all, y, 0, layout->bottom.y - y, all->columns);
    layout->timeline.rows = 0;
    return y;
}

/* Return true if a lesson's diagram needs the rows that the table of peers would take. */
static bool is_slide(const struct area *above, const struct model *model, const struct view *view)
{
    return strip_is_active(view) && view->pane == PANE_CLUSTER && !view->help &&
           above->rows < SLIDE_ROWS &&
           above->columns >= cluster_columns(model->cluster.slots) + GRID_MIN;
}

/* Return true if the table of peers would leave no room for the wires of the cluster tab. */
static bool is_table_too_tall(const struct area *above, const struct model *model,
                              const struct view *view)
{
    struct layout trial = { 0 };
    if (view->pane != PANE_CLUSTER || view->help || model->cluster.slots > PLACED_MAX) return false;
    int y = place_peers(&trial, above, 2, model, view);
    struct area rest = area_part(above, y, 0, above->rows - y, above->columns);
    return !cluster_has_wires(&rest, model);
}

/* Put the events below the logs. Return false if the room is too small. */
static bool place_wide_sidebar(struct layout *layout, int screen_rows, uint32_t peers)
{
    struct area room = layout->pane;
    int max_columns = room.columns - cluster_columns(peers) - BORDERS, pitch = 3;
    if (max_columns < EVENTS_COLUMNS_MIN ||
        room.rows < MAX_OF(sidebar_rows(peers, 1) + LIST_ROWS, DIAGRAM_KEPT_ROWS))
        return false;
    /* the diagram needs about two columns for each row; five cards are a little narrower */
    int diagram = MAX_OF((screen_rows - 6) * (peers > 5 ? 21 : 18) / 10, DIAGRAM_COLUMNS);
    int columns = MIN_OF(MAX_OF(room.columns - diagram, pane_rows[PANE_EVENTS].columns + BORDERS),
                         max_columns);
    if (screen_rows >= TALL_CELL_ROWS && 2 * sidebar_rows(peers, 4) < screen_rows) pitch = 4;
    while (room.rows < sidebar_rows(peers, pitch) + LIST_ROWS) pitch--;
    int rows = sidebar_rows(peers, pitch);
    if (layout->explanation.rows > 0) rows = room.rows; /* the events would compete with it */
    layout->pane.columns -= columns;
    layout->diagram = layout->pane;
    layout->sidebar = area_part(&room, 0, layout->pane.columns, rows, columns);
    layout->events = area_part(&layout->sidebar, rows, 0, room.rows - rows, columns);
    return true;
}

/* Put the events below the diagram and the logs, or only the latest one if the room is short.
 * Return false if the room is too small. */
static bool place_narrow_sidebar(struct layout *layout, uint32_t peers)
{
    struct area room = layout->pane;
    int columns = MAX_OF(room.columns / 3 - BORDERS, GRID_MIN), rows = sidebar_rows(peers, 2);
    columns = MIN_OF(columns, room.columns - cluster_columns(peers));
    if (columns < GRID_MIN || room.rows < rows + 2) return false;
    if (layout->explanation.rows == 0 && room.rows >= MAX_OF(rows, DIAGRAM_KEPT_ROWS) + LIST_ROWS) {
        rows = MAX_OF(rows, MIN_OF(room.rows - LIST_ROWS, DIAGRAM_ROOMY_ROWS));
        layout->events = area_part(&room, rows, 0, room.rows - rows, room.columns);
    } else {
        rows = room.rows - 1;
        layout->latest = area_part(&room, rows, 0, layout->explanation.rows == 0, room.columns);
    }
    layout->pane = area_part(&room, 0, 0, rows, room.columns - columns);
    layout->diagram = layout->pane;
    layout->sidebar = area_part(&room, 0, layout->pane.columns, rows, columns);
    return true;
}

/* Move the diagram to a side pane, and put the selected pane between the logs and the events. The
 * logs shrink if the pane needs their rows. */
static void insert_pane(struct layout *layout, const struct model *model, const struct view *view)
{
    enum { SHORT_LIST_ROWS = 6 };
    const struct pane_row *pane = &pane_rows[view->pane];
    struct area *logs = &layout->sidebar, *events = &layout->events;
    int total = logs->rows + events->rows, needed = rows_needed(model, view), below = 0;
    if (needed == 0) needed = pane->list_rows;
    if (layout->explanation.rows == 0) below = current_event_rows(events->columns, model, view);
    if (pane->needs_events) below = MAX_OF(below, SHORT_LIST_ROWS);
    for (int pitch = 3; pitch > 0 && total - logs->rows < needed + below; pitch--)
        logs->rows = sidebar_rows(model->cluster.slots, pitch);
    int rest = total - logs->rows;
    if (rows_needed(model, view) > 0 && rest - needed >= SHORT_LIST_ROWS) below = rest - needed;
    below = MIN_OF(below, MAX_OF(rest - PANE_MIN, 0));
    layout->side_panes[layout->side_pane_count++] =
        (struct side_pane){ PANE_CLUSTER, layout->pane };
    layout->pane = area_part(logs, logs->rows, 0, rest - below, logs->columns);
    *events = area_part(logs, total - below, 0, below, logs->columns);
}

/* Give the selected pane the place of the logs and the events. If it needs more columns, it also
 * takes the diagram's place, below a strip of peers. Return false if the screen is too small. */
static bool place_page(struct layout *layout, const struct area *all, const struct model *model,
                       const struct view *view)
{
    struct layout home = *layout;
    struct area *page = &layout->pane;
    int needed = pane_rows[view->pane].page_columns;
    /* lessons refer to the table of peers */
    if (strip_is_active(view) || !place_wide_sidebar(&home, all->rows, model->cluster.slots))
        return false;
    if (home.sidebar.columns >= needed) {
        layout->diagram = home.diagram;
        layout->side_panes[layout->side_pane_count++] =
            (struct side_pane){ PANE_CLUSTER, home.diagram };
        *page = area_part(page, 0, home.diagram.columns, page->rows, home.sidebar.columns);
    } else {
        layout->peer_strip = area_part(page, 0, 0, 1, page->columns);
        *page = area_part(page, 1, 0, page->rows - 1, page->columns);
    }
    int current = layout->explanation.rows > 0 ? 0 : current_event_rows(page->columns, model, view);
    page->rows -= current;
    layout->events = area_part(page, page->rows, 0, current, page->columns);
    int peers = (int)model->cluster.slots, table = 1 + peers + BORDERS;
    if (view->pane != PANE_LOG || page->rows - table < LOG_ROWS + 2 * peers) return true;
    page->rows -= table;
    layout->details = area_part(page, page->rows, 0, table, page->columns);
    return true;
}

/* Divide layout->pane among the diagram on the left, the logs on the right, and the events. Return
 * false if the screen needs another layout. */
static bool place_sidebar(struct layout *layout, const struct area *all, const struct model *model,
                          const struct view *view)
{
    uint32_t peers = model->cluster.slots;
    if (peers > PLACED_MAX) return false;
    if (view->pane != PANE_CLUSTER) {
        if (all->rows < ROOMY_ROWS || all->columns < 2 * DIAGRAM_COLUMNS + BORDERS || view->help)
            return false;
        if (pane_rows[view->pane].page_columns > 0) return place_page(layout, all, model, view);
        bool fits = pane_rows[view->pane].columns <= DIAGRAM_COLUMNS;
        if (!fits || !place_wide_sidebar(layout, all->rows, peers)) return false;
        insert_pane(layout, model, view);
        return true;
    }
    if (all->rows >= STATUS_ROWS && place_wide_sidebar(layout, all->rows, peers)) return true;
    /* exports and lessons need a wider diagram for their labels */
    return !view->is_film && !strip_is_active(view) && place_narrow_sidebar(layout, peers);
}

/* Put the help below the diagram, the logs and the events, and shorten them. On a small screen, the
 * help covers their lower part instead, so that their first rows remain as examples. */
static void place_help(struct layout *layout, int columns)
{
    struct area *pane = &layout->pane, *events = &layout->events;
    int end = events->rows > 0 ? events->y + events->rows : pane->y + pane->rows;
    int rows = help_overview_rows(end - pane->y - DIAGRAM_KEPT_ROWS);
    layout->help = area_part(pane, end - rows - pane->y, 0, rows, columns);
    if (events->rows == 0) return;
    end -= rows;
    events->y = MIN_OF(events->y, end - 1 - BORDERS);
    events->rows = end - events->y;
    layout->sidebar.rows = events->y - pane->y;
    pane->rows = events->x == pane->x ? layout->sidebar.rows : end - pane->y;
    layout->diagram = *pane;
}

/* Make room for the numbers that the first page of the help puts before these rows. */
static void indent_for_callouts(struct layout *layout)
{
    struct area *rows[] = { &layout->header, &layout->latest, &layout->timeline, &layout->bottom };
    for (size_t i = 0; i < COUNT(rows); i++)
        *rows[i] = area_part(rows[i], 0, CALLOUT_COLUMNS, rows[i]->rows,
                             rows[i]->columns - CALLOUT_COLUMNS);
}

/* Return the events box if an explanation fits in it, or else an empty area. */
static struct area place_steps(const struct area *all, int end, const struct model *model,
                               const struct view *view)
{
    struct layout trial = { .pane = area_part(all, 2, 0, end - 2, all->columns) };
    bool is_home = view->pane == PANE_CLUSTER && !view->zoom && !view->big_type && !view->help;
    bool fits = view->playback.explanation.count > 0 && is_home &&
                place_sidebar(&trial, all, model, view) && trial.events.x > 0 &&
                explanation_fits_list(view, &trial.events);
    return fits ? trial.events : area_part(all, 0, 0, 0, 0);
}

struct layout layout_compute(const struct area *all, const struct model *model,
                             const struct view *view)
{
    struct layout layout = { .top = 1, .header = area_part(all, 0, 0, 1, all->columns) };
    int bottom = place_bottom(&layout, all, model->cluster.slots, view);
    layout.steps = place_steps(all, bottom, model, view);
    int end = place_explanation(&layout, all, bottom, view);
    struct area above = area_part(all, 0, 0, end, all->columns);
    bool has_peers = !view->zoom && !view->big_type;
    /* the graphs need the rows that the table of peers would take */
    bool has_only_graphs =
        has_peers && view->pane == PANE_NUMBERS && !view->help && all->rows < TALL_CELL_ROWS;
    /* a long explanation also covers the lower edge of the boxes, so that no peer moves */
    bottom = MIN_OF(bottom, end + 1 + (all->rows < STATUS_ROWS));
    layout.pane = area_part(all, 2, 0, bottom - 2, all->columns);
    bool has_sidebar = has_peers && place_sidebar(&layout, all, model, view);
    bool has_side_logs = has_peers && !has_sidebar && is_slide(&above, model, view);
    has_peers = has_peers && !has_side_logs && !has_sidebar && !has_only_graphs;
    if (has_peers && is_table_too_tall(&above, model, view)) {
        has_peers = false;
        if (layout.explanation.rows == 0) layout.latest = area_part(all, --end, 0, 1, all->columns);
    }
    layout.tabs =
        area_part(all, 1, 0, has_sidebar || (!view->big_type && !view->help), all->columns);
    int y = 1 + layout.tabs.rows;
    if (has_peers) y = place_peers(&layout, &above, y, model, view);
    if (!has_sidebar) layout.pane = area_part(all, y, 0, end - y, all->columns);
    /* also make room for logs that are still empty, so that no card moves when an entry appears */
    if (has_side_logs && !view->strip.lesson.hides_logs) {
        layout.pane.columns -= MAX_OF(GRID_MIN - 2, all->columns / 4);
        layout.side_logs =
            area_part(all, y, layout.pane.columns, end - y, all->columns - layout.pane.columns);
    }
    if (has_sidebar && view->help) place_help(&layout, all->columns);
    if (has_peers && !view->help) place_more_panes(&layout, model, view);
    layout.has_boxes = layout.side_pane_count > 0 || has_sidebar || has_only_graphs ||
                       (all->rows >= ROOMY_ROWS && !view->zoom);
    if (view->help && view->help_top == 0) indent_for_callouts(&layout);
    return layout;
}
