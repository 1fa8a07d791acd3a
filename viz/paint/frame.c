/* viz/paint/frame.c - draws a frame: the tabs, the boxes around the panes, and each part in its
 * place. */
#include "viz/paint/panes.h"

#include "viz/view/lesson_strip.h"

#include <stdlib.h>

/* Return the number of messages that the user has to deliver. All others arrive after their
 * delay. */
static uint32_t count_waiting(const struct model *model)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < model->held_count; i++)
        count += model->cluster.clock.rate_ppm == 0 || model->held[i].deliver_at_ns == TIME_NEVER;
    return count;
}

/* Draw the names of all panes. */
static void paint_tabs(const struct area *area, const struct model *model, const struct view *view)
{
    uint32_t waiting = count_waiting(model);
    bool has_keys = area->columns >= LONG_LABEL_COLUMNS;
    int x = has_keys ? 0 : put_text(area, 0, 1, INK_KEY, "tab ");
    for (unsigned i = 0; i < PANE_COUNT; i++) {
        int begin = x;
        if (has_keys) x = put_text(area, 0, x, INK_PLAIN, " F%u", pane_rows[i].function_key);
        x = put_text(area, 0, x, INK_QUIET, " %s ", pane_titles[i]);
        if (i == PANE_PENDING && waiting > 0) x = put_text(area, 0, x, INK_KEY, "%u ", waiting);
        if (i == PANE_PEER) x = put_text(area, 0, x, INK_QUIET, "%u ", view->selected);
        if (i == view->pane) put_colors(area, 0, begin, x - begin, INK_TAB);
        put_hit(area, 0, begin, 1, x - begin, (struct hit){ HIT_PANE, i, 0 });
        x += has_keys;
    }
}

/* Starting at column x, report which events are hidden from the events pane. Return false if none
 * are hidden. */
static bool put_hidden_events(const struct area *area, int x, bool hides_minor,
                              const struct model *model, const struct view *view)
{
    char count[32];
    int begin = x;
    if (view->filter[0] != L'\0') {
        x = put_wide(area, 0, put_text(area, 0, x, INK_SELECTED, " /"), INK_SELECTED, view->filter);
        x = put_text(area, 0, x, INK_SELECTED, " ");
    }
    /* name each key as the key bar does */
    if (view->hide_routine)
        x = put_text(area, 0, x, INK_QUIET, " hidden: routine%s ",
                     hides_minor ? " (f detail), minor (z zoom)" : " events (f detail)");
    else if (hides_minor)
        x = put_text(area, 0, x, INK_QUIET, " hidden: minor events%s ",
                     view->is_film ? "" : " (z zoom)");
    if (view->pane == PANE_EVENTS && view->scroll_offset > 0)
        x = put_text(area, 0, x, INK_WARN, " %u newer ", view->scroll_offset);
    if (model->skipped > 0)
        x = put_text(area, 0, x, INK_QUIET, " %s events skipped ",
                     text_count(model->skipped, count));
    return x > begin;
}

static bool has_filter(enum pane pane)
{
    return pane == PANE_EVENTS || pane == PANE_LANES;
}

static void paint_boxed_pane(const struct area *box, enum pane pane, bool is_focus,
                             const struct model *model, const struct view *view)
{
    struct area inside = put_box(box, is_focus ? INK_TIMER : INK_FAINT);
    struct area edge = area_part(box, 0, 0, 1, box->columns - 1);
    int x = put_title(box, 1, pane_titles[pane], NULL);
    bool hides_minor = pane == PANE_EVENTS && events_hide_minor(&inside, model, view);
    if (!has_filter(pane) || !put_hidden_events(&edge, x, hides_minor, model, view))
        put_title(box, 1, pane_titles[pane], pane_rows[pane].subtitle);
    put_hit(box, 0, 1, 1, box->columns, (struct hit){ HIT_PANE, pane, 0 });
    pane_rows[pane].paint(&inside, model, view);
}

static void paint_panes(const struct layout *layout, const struct model *model,
                        const struct view *view)
{
    const struct area *pane = &layout->pane;
    paint_tabs(&layout->tabs, model, view);
    bool is_focus = layout->side_pane_count > 0 && view->pane != PANE_CLUSTER;
    if (layout->has_boxes) paint_boxed_pane(pane, view->pane, is_focus, model, view);
    else {
        struct area below = area_part(pane, 1, 0, pane->rows - 1, pane->columns);
        bool hides_minor = view->pane == PANE_EVENTS && events_hide_minor(&below, model, view);
        int y = has_filter(view->pane) && put_hidden_events(pane, 0, hides_minor, model, view);
        struct area body = area_part(pane, y, 0, pane->rows - y, pane->columns);
        pane_rows[view->pane].paint(&body, model, view);
    }
    for (uint32_t i = 0; i < layout->side_pane_count; i++)
        paint_boxed_pane(&layout->side_panes[i].area, layout->side_panes[i].pane, false, model,
                         view);
}

/* Draw the box around the peers. Small screens have only its lower edge, which holds the legend. */
static void paint_peers_box(const struct layout *layout)
{
    const struct area *box = &layout->peers_box, *edge = &layout->legend;
    if (box->rows == 0) {
        put_fill(edge, 0, 0, edge->columns, INK_FAINT, glyph_char(edge->theme, GLYPH_RULE));
        return;
    }
    put_box(box, INK_FAINT);
    put_title(box, 1, "peers", NULL);
    put_title(box, layout->log.x, pane_titles[PANE_LOG], "the term of each entry");
}

static void paint_sidebar(const struct layout *layout, const struct model *model,
                          const struct view *view)
{
    paint_log_sidebar(&layout->sidebar, model, view);
    paint_latest(&layout->latest, model, view);
    struct area list = layout->events;
    if (layout->steps.rows > 0) paint_explanation_list(&layout->steps, model, view);
    if (list.rows == 0 || layout->steps.rows > 0) return;
    int rows = view->help ? 0 : current_event_rows(list.columns, model, view);
    if (list.rows - rows < 1 + BORDERS) rows = rows > 0 ? list.rows : 0;
    list.rows -= rows;
    struct area current = area_part(&list, list.rows, 0, rows, list.columns);
    if (list.rows > 0) paint_boxed_pane(&list, PANE_EVENTS, false, model, view);
    if (rows > 0) paint_current_event(&current, model, view);
}

/* Draw the parts around a pane that has replaced the logs and the events. */
static void paint_page_parts(const struct layout *layout, const struct model *model,
                             const struct view *view)
{
    if (layout->peer_strip.rows > 0) paint_peer_strip(&layout->peer_strip, model, view);
    if (layout->latest.rows > 0) paint_latest(&layout->latest, model, view);
    if (layout->details.rows > 0) paint_peer_details(&layout->details, model, view);
    if (layout->events.rows > 0) paint_current_event(&layout->events, model, view);
}

/* Draw the diagram in big type, and the logs next to it if there is room. */
static void paint_big_cluster(const struct area *slide, const struct model *model,
                              const struct view *view)
{
    enum { LOGS_MIN = 36 };
    uint32_t peers = model->cluster.slots;
    int columns = slide->columns * 9 / 25;
    int rows = MIN_OF(slide->rows, sidebar_big_rows(peers, columns));
    bool is_unused =
        strip_is_active(view) && (model->cluster.log_end == 0 || view->strip.lesson.hides_logs);
    bool fits = columns >= LOGS_MIN && rows >= sidebar_rows(peers, 2);
    if (!fits) { /* the text of a lesson refers to the logs, so they get narrow cells */
        columns = strip_is_active(view) ? slide->columns / 4 : 0;
        rows = slide->rows;
    }
    if (is_unused) columns = 0;
    struct area diagram = area_part(slide, 0, 0, slide->rows, slide->columns - columns);
    struct area logs = area_part(slide, (slide->rows - rows) / 2, diagram.columns, rows, columns);
    paint_cluster(&diagram, model, view);
    if (columns > 0 && fits) paint_log_sidebar(&logs, model, view);
    else if (columns > 0) paint_side_logs(&logs, model, view);
}

/* Draw the cluster diagram or the logs on the whole screen, for a projector. The header has the
 * color of the cluster's state. */
static void paint_big_type(const struct layout *layout, const struct model *model,
                           const struct view *view)
{
    const struct cluster_state *cluster = &model->cluster;
    enum ink ink = cluster->leader == 0 ? INK_BADGE_CANDIDATE : badge_ink(model, cluster->leader);
    for (uint32_t id = 1; id <= cluster->slots; id++)
        if (peer_ink(model, id) == INK_STALE_LEADER) ink = INK_BADGE_STALE_LEADER;
    if (header_violation(model) != FAILURE_NONE) ink = INK_BAR_BAD;
    put_colors(&layout->header, 0, 0, layout->header.columns, ink);
    struct area slide = layout->pane;
    slide.is_big = true;
    /* in a lesson, the text takes the place of the latest event */
    bool has_latest = !strip_is_active(view) && layout->explanation.rows == 0;
    int rows = has_latest ? MIN_OF(latest_rows(slide.columns, model, view), slide.rows) : 0;
    struct area latest = area_part(&slide, 0, 0, rows, slide.columns);
    if (rows > 0) paint_latest(&latest, model, view);
    bool has_only_logs = (view->pane == PANE_LOG || highlight_index(view) != 0) &&
                         slide.rows - rows > 2 * (int)cluster->slots;
    /* the latest event or an empty row keeps the top card apart from a header of the same color */
    if (!has_only_logs) rows = MAX_OF(rows, 1);
    slide = area_part(&slide, rows, 0, slide.rows - rows, slide.columns);
    if (!has_only_logs) paint_big_cluster(&slide, model, view);
    else if (strip_is_active(view) && layout->explanation.rows == 0)
        paint_wide_logs(&slide, model, view);
    else paint_big_logs(&slide, model, view);
}

static void paint_too_small(const struct area *all)
{
    char text[80];
    int length = snprintf(text, sizeof(text), "screen too small: %dx%d (needs %dx%d)", all->columns,
                          all->rows, VIEW_COLUMNS_MIN, VIEW_ROWS_MIN);
    put_text(all, all->rows / 2, MAX_OF((all->columns - length) / 2, 0), INK_STRONG, "%s", text);
}

static void paint_parts(WINDOW *window, const struct model *model, const struct view *view,
                        struct hits *hits)
{
    struct area all = { .window = window, .theme = &view->theme, .hits = hits };
    getmaxyx(window, all.rows, all.columns);
    werase(window);
    if (hits != NULL) hits->count = 0;
    if (all.rows < VIEW_ROWS_MIN || all.columns < VIEW_COLUMNS_MIN) {
        paint_too_small(&all);
        return;
    }
    if (view->menu.selected != 0) {
        paint_lesson_menu(&all, view);
        return;
    }
    struct layout layout = layout_compute(&all, model, view);
    bool is_blank = strip_is_preparing(view) && !view->help;
    if (!is_blank) paint_header(&layout.header, model, view);
    if (is_blank) paint_strip(&layout.strip, view);
    else if (view->help && view->help_top > 0) {
        all.y++;
        all.rows -= 2;
        paint_help(&all, view);
    } else {
        if (view->big_type) paint_big_type(&layout, model, view);
        else if (layout.side_logs.rows > 0) paint_side_logs(&layout.side_logs, model, view);
        else if (layout.sidebar.rows > 0) paint_sidebar(&layout, model, view);
        else if (layout.peers.rows > 0) {
            paint_peers_box(&layout);
            layout.marks_changes = paint_peers(&layout, model, view);
            int legend = paint_log_grid(&layout, model, view);
            layout.rule_end = legend;
            paint_latest(&layout.latest, model, view);
        } else paint_page_parts(&layout, model, view);
        if (layout.tabs.rows > 0) paint_panes(&layout, model, view);
        paint_timeline(&layout.timeline, model, view);
        paint_strip(&layout.strip, view);
        paint_explanation(&layout.explanation, view);
    }
    paint_keys(&layout, model, view);
    paint_prompt(&layout, model, view);
    if (view->help && view->help_top == 0) paint_help_overview(&layout, model, view);
}

void paint_frame(WINDOW *window, const struct model *model, const struct view *view,
                 struct hits *hits)
{
    struct model *before = highlight_undo_deletions(view, model);
    if (before != NULL) model = before;
    if (view->help) {
        /* the help annotates the normal layout; zoom and big type return when it closes */
        struct view normal = *view;
        normal.zoom = normal.big_type = false;
        paint_parts(window, model, &normal, hits);
    } else paint_parts(window, model, view, hits);
    free(before);
}
