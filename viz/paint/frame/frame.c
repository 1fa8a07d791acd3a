/* viz/paint/frame/frame.c - draws a frame: the tabs, the boxes around the panes, and each part in
 * its place. */
#include "viz/paint/frame/panes.h"

#include "viz/view/lesson_strip.h"

#include <stdlib.h>
#include <string.h>

/* Return the number of messages that the user has to deliver. All others arrive after their
 * delay. */
static uint32_t count_waiting(const struct model *model)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < model->held_count; i++)
        count += model->cluster.clock.rate_ppm == 0 || model->held[i].deliver_at_ns == TIME_NEVER;
    return count;
}

/* Draw the names of the panes. A narrow screen names only those that a beginner needs. */
static void paint_tabs(const struct area *area, const struct model *model, const struct view *view)
{
    uint32_t waiting = count_waiting(model);
    bool has_keys = area->columns >= LONG_LABEL_COLUMNS;
    int x = 0;
    unsigned hidden = 0;
    for (unsigned i = 0; i < PANE_COUNT; i++) {
        bool is_in_use = i == view->pane || (i == PANE_PENDING && waiting > 0);
        if (!has_keys && !pane_rows[i].is_basic && !is_in_use) {
            hidden++;
            continue;
        }

        int begin = x;
        if (has_keys) x = put_text(area, 0, x, INK_PLAIN, " F%u", pane_rows[i].function_key);
        x = put_text(area, 0, x, INK_QUIET, " %s ", pane_titles[i]);
        if (i == PANE_PENDING && waiting > 0) x = put_text(area, 0, x, INK_KEY, "%u ", waiting);
        if (i == PANE_PEER) x = put_text(area, 0, x, INK_QUIET, "%u ", view->selected);
        if (i == view->pane) put_colors(area, 0, begin, x - begin, INK_TAB);
        put_hit(area, 0, begin, 1, x - begin, (struct hit){ HIT_PANE, i, 0 });
        x += has_keys;
    }
    if (!has_keys) put_text(area, 0, x, INK_QUIET, " (Tab: %u more)", hidden);
}

/* Starting at column x, report which events are hidden from the events pane. Return false if none
 * are hidden. */
static bool put_hidden_events(const struct area *area, int x, enum pane pane, bool hides_minor,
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
                     area->options.omits_keys ? "" : " (z zoom)");

    if (pane == PANE_EVENTS && view_events_offset(view) > 0)
        x = put_text(area, 0, x, INK_WARN, " %u newer ", view_events_offset(view));
    if (model->skipped > 0)
        x = put_text(area, 0, x, INK_QUIET, " %s events skipped ",
                     text_count(model->skipped, count));
    return x > begin;
}

static bool has_filter(enum pane pane)
{
    return pane == PANE_EVENTS || pane == PANE_LANES;
}

static void paint_pane(const struct layout *layout, enum area_name name, enum pane pane,
                       const struct model *model, const struct view *view)
{
    const struct area *area = &layout->part[name];
    struct area edge = area_part(area, 0, 0, 1, area->columns - layout->has_boxes);
    struct area body = area_part(area, 1, 0, area->rows - 1, area->columns);
    int x = 0;
    put_pane_place(area, pane);
    if (layout->has_boxes) {
        bool has_focus = name == AREA_PANE && layout->part[AREA_DIAGRAM].rows > 0;
        body = put_box(area, has_focus ? INK_TIMER : INK_FAINT);
        x = put_title(area, 1, pane_titles[pane], NULL);
        put_hit(area, 0, 1, 1, area->columns, (struct hit){ HIT_PANE, pane, 0 });
    }

    bool hides_minor = pane == PANE_EVENTS && events_hide_minor(&body, model, view);
    bool has_report =
        has_filter(pane) && put_hidden_events(&edge, x, pane, hides_minor, model, view);
    if (layout->has_boxes && !has_report)
        put_title(area, 1, pane_titles[pane], pane_rows[pane].subtitle);

    pane_rows[pane].paint(layout->has_boxes || has_report ? &body : area, model, view);
}

/* Draw the table of peers and their logs. Return the column at which their legend begins. */
static int paint_table(const struct layout *layout, const struct model *model,
                       const struct view *view)
{
    const struct area *box = &layout->part[AREA_TABLE], *rule = &layout->part[AREA_RULE];
    struct area inside = *box, edge = area_part(rule, 0, 1, rule->rows, rule->columns - BORDERS);
    int width = peers_columns(box->columns - box->columns / 3, model);
    if (layout->has_boxes) {
        inside = put_box(box, INK_FAINT);
        edge = area_part(&inside, inside.rows, 0, 1, inside.columns);
        put_title(box, 1, "peers", NULL);
        put_title(box, 1 + width, pane_titles[PANE_LOG], "the term of each entry");
    } else put_fill(rule, 0, 0, rule->columns, INK_FAINT, glyph_char(rule->theme, GLYPH_RULE));

    struct area peers = area_part(&inside, 0, 0, inside.rows, width);
    struct area logs = area_part(&inside, 0, width, inside.rows, inside.columns - width);
    bool marks_changes = paint_peers(&peers, model, view);
    int x = paint_table_logs(&logs, &edge, model, view);

    const int title = (int)strlen(" log terms: "), mark = (int)strlen(" * changed  ");
    bool needs_title = !layout->has_boxes && model->cluster.log_end > 0;
    if (needs_title && x >= title) {
        x -= title;
        put_text(&edge, 0, x, INK_TITLE, " log terms: ");
    }
    if (marks_changes && x >= mark) {
        x -= mark;
        put_symbol(&edge, 0, put_char(&edge, 0, x, INK_PLAIN, L' '), INK_STRONG, GLYPH_CHANGED,
                   "changed");
    }
    return x;
}

/* Return the color of the cluster's state, for a header that is read from a distance. */
static enum ink state_ink(const struct model *model)
{
    const struct cluster_state *cluster = &model->cluster;
    if (running_verdict_is_failure(model_verdict(model))) return INK_BAR_BAD;

    for (uint32_t id = 1; id <= cluster->slots; id++)
        if (peer_ink(model, id) == INK_STALE_LEADER) return INK_BADGE_STALE_LEADER;
    return cluster->leader == 0 ? INK_BADGE_CANDIDATE : badge_ink(model, cluster->leader);
}

/* Draw the parts above the status row. Return the result of paint_table, or 0. */
static int paint_areas(const struct layout *layout, const struct model *model,
                       const struct view *view)
{
    int legend_x = 0;
    for (enum area_name name = 0; name < AREA_COUNT; name++) {
        const struct area *area = &layout->part[name];
        if (area->rows == 0) continue;

        if (name == AREA_LOGS || name == AREA_FIGURE) put_pane_place(area, PANE_LOG);

        switch (name) {
        case AREA_HEADER:
            paint_header(area, model, view);
            if (area->is_big) put_colors(area, 0, 0, area->columns, state_ink(model));
            break;
        case AREA_TABS: paint_tabs(area, model, view); break;
        case AREA_TABLE: legend_x = paint_table(layout, model, view); break;
        case AREA_PEER_STRIP: paint_peer_strip(area, model, view); break;
        case AREA_DIAGRAM: paint_pane(layout, name, PANE_CLUSTER, model, view); break;
        case AREA_LOGS: paint_log_box(area, model, view); break;
        case AREA_FIGURE: paint_log_figure(area, &layout->figure, model, view); break;
        case AREA_PANE: paint_pane(layout, name, view->pane, model, view); break;
        case AREA_EVENTS: paint_pane(layout, name, PANE_EVENTS, model, view); break;
        case AREA_OPERATIONS: paint_operations(area, model); break;
        case AREA_CURRENT: paint_current_event(area, model, view); break;
        case AREA_LATEST: paint_latest(area, model, view); break;
        case AREA_STEPS: paint_explanation_list(area, model, view); break;
        case AREA_TIMELINE: paint_timeline(area, model, view); break;
        case AREA_LESSON: paint_strip(area, view); break;
        case AREA_EXPLANATION: paint_explanation(area, view); break;
        case AREA_NONE:
        case AREA_RULE:
        case AREA_STATUS:
        case AREA_KEYS:
        case AREA_HELP:
        case AREA_COUNT: break;
        }
    }
    return legend_x;
}

/* If the screen is too small even for its most important parts, say so and return true. */
static bool paint_too_small(const struct area *all, const struct view *view)
{
    bool is_menu = view->menu.selected != 0;
    int columns = is_menu ? VIEW_COLUMNS_FULL : VIEW_COLUMNS_MIN;
    int rows = is_menu ? VIEW_ROWS_FULL : VIEW_ROWS_MIN;
    if (all->columns >= columns && all->rows >= rows) return false;

    char text[80];
    snprintf(text, sizeof(text), "screen too small: %dx%d (needs %dx%d)", all->columns, all->rows,
             columns, rows);
    put_wrapped(all, (all->rows - 1) / 2, INK_STRONG, text);
    return true;
}

static struct layout paint_parts(struct area all, const struct model *model,
                                 const struct view *view)
{
    if (paint_too_small(&all, view)) return (struct layout){ 0 };
    if (view->menu.selected != 0) {
        paint_lesson_menu(&all, view);
        return (struct layout){ 0 };
    }

    all.options = layout_options(view);
    struct layout layout = layout_compute(&all, model, view);
    int legend_x = 0;
    bool has_manual = layout.manual.rows > 0;
    if (has_manual) {
        paint_header(&layout.part[AREA_HEADER], model, view);
        paint_help(&layout.manual, view);
    } else if (strip_is_preparing(view) && !all.options.has_callouts)
        paint_strip(&layout.part[AREA_LESSON], view);
    else legend_x = paint_areas(&layout, model, view);

    /* a long message covers the keys on the edges of the boxes */
    paint_keys(&layout, legend_x, model, view, "");
    bool offers_explanation = paint_prompt(&layout, model, view);
    if (offers_explanation) paint_keys(&layout, legend_x, model, view, "v");
    if (all.options.has_callouts && !has_manual) paint_help_overview(&layout, model, view);
    return layout;
}

struct layout paint_frame(WINDOW *window, const struct model *model, const struct view *view,
                          struct hits *hits)
{
    struct area all = { .window = window, .theme = &view->theme, .hits = hits };
    getmaxyx(window, all.rows, all.columns);
    werase(window);
    if (hits != NULL) {
        hits->count = 0;
        memset(hits->pane, 0, sizeof(hits->pane));
    }

    struct model *before = highlight_undo_deletions(view, model);
    struct view copy;
    struct layout layout =
        paint_parts(all, before != NULL ? before : model, layout_view(&all, view, &copy));
    free(before);
    return layout;
}
