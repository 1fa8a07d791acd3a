/* viz/paint/frame/layout.c - divides a screen of any size among the parts of a frame. This is where
 * the modes of the view become an arrangement of parts, and options for the painters. */
#include "viz/paint/frame/panes.h"

#include "replay/model/client.h"
#include "viz/paint/diagram/placement.h"
#include "viz/paint/sentence.h"
#include "viz/paint/split.h"
#include "viz/view/lesson_strip.h"

#include <wchar.h>

/* Heights of screens, from which on they have more parts or more space between them. */
enum {
    MEDIUM_SCREEN = 28,
    ROOMY_SCREEN = 34,
    BOXED_SCREEN = 38,
    AIRY_SCREEN = 40,
    TALL_SCREEN = 48
};
/* Minimum sizes of parts, including their boxes. */
enum { PANE_ROWS = 6, LIST_ROWS = 9, DIAGRAM_ROWS = 20, PANE_COLUMNS = 59, LOG_COLUMNS = 24 };

/* What the screen has to show. */
enum screen_trait {
    HOME = 1 << 0,      /* the cluster pane is selected */
    GRAPHS = 1 << 1,    /* the numbers pane is selected */
    PAGE = 1 << 2,      /* the selected pane replaces the logs and the events */
    MANY = 1 << 3,      /* there are too many peers for a diagram */
    FIGURE = 1 << 4,    /* the logs are the main picture, and get wide cells */
    NO_LOGS = 1 << 5,   /* the logs would only distract */
    EXPLAINED = 1 << 6, /* a step of an explanation is above the keys */
    LESSON = 1 << 7,
    BIG = 1 << 8,
    ZOOM = 1 << 9,
    HELP = 1 << 10,
};
struct screen {
    const struct model *model;
    const struct view *view;
    const struct pane_row *pane; /* the selected one */
    uint32_t peers;
    unsigned traits;
    int rows;
    struct area room; /* the area that is being divided */
};

static bool has(const struct screen *screen, unsigned traits)
{
    return (screen->traits & traits) != 0;
}

/* ---- claims that depend on the cluster or the screen ---- */

static struct claim diagram_width(const struct screen *screen)
{
    return (struct claim){ cluster_columns(screen->peers), .weight = 1 };
}

/* The diagram keeps about two columns for each row; five cards are a little narrower. */
static struct claim sidebar_width(const struct screen *screen)
{
    enum { SIDEBAR_COLUMNS = 48 };
    int diagram = MAX_OF((screen->rows - 6) * (screen->peers > 5 ? 21 : 18) / 10, PANE_COLUMNS);
    int columns = MAX_OF(screen->room.columns - diagram, PANE_COLUMNS + BORDERS);
    columns = MIN_OF(columns, screen->room.columns - cluster_columns(screen->peers) - BORDERS);

    /* the diagram has the same size on all tabs, so a pane cannot take more */
    bool fits = columns >= MAX_OF(SIDEBAR_COLUMNS, screen->pane->page_columns);
    return (struct claim){ .min = fits ? columns : screen->room.columns };
}

static struct claim logs_width(const struct screen *screen)
{
    enum { BIG_COLUMNS = 36 };
    int columns = screen->room.columns, big = columns * 9 / 25;
    if (has(screen, NO_LOGS)) return (struct claim){ 0 };

    if (has(screen, BIG) && big >= BIG_COLUMNS) return (struct claim){ .min = big };
    if (has(screen, LESSON)) return (struct claim){ .min = MAX_OF(LOG_COLUMNS, columns / 4) };
    if (has(screen, BIG)) return (struct claim){ 0 };
    return (struct claim){ LOG_COLUMNS, .wanted = columns / 3 - BORDERS };
}

static struct claim current_height(const struct screen *screen)
{
    if (has(screen, EXPLAINED | HELP)) return (struct claim){ 0 };

    int rows = current_event_rows(&screen->room, screen->model, screen->view);
    return (struct claim){ .min = MIN_OF(rows, LIST_ROWS) };
}

/* The height of a pane between the logs and the events. */
static struct claim inset_height(const struct screen *screen)
{
    const struct pane_row *pane = screen->pane;
    return (struct claim){ PANE_ROWS, pane->inset_rows, .weight = pane->needs_events };
}

static struct claim inset_events_height(const struct screen *screen)
{
    if (!screen->pane->needs_events)
        return (struct claim){ PANE_ROWS, .weight = 1, .is_optional = true };

    int rows = PANE_ROWS - current_height(screen).min;
    return (struct claim){ .min = rows > BORDERS ? rows : 0 };
}

/* The logs are as far apart as the parts below them allow. */
static struct claim logs_height(const struct screen *screen)
{
    int below = has(screen, HELP) ? 1 + BORDERS : LIST_ROWS;
    if (!has(screen, HOME))
        below = screen->pane->inset_rows +
                MAX_OF(current_height(screen).min, screen->pane->needs_events * PANE_ROWS);

    bool is_tall = screen->rows >= TALL_SCREEN && 2 * log_box_rows(screen->peers, 4) < screen->rows;
    int pitch = is_tall ? 4 : 3;
    while (pitch > 1 && log_box_rows(screen->peers, pitch) + below > screen->room.rows) pitch--;

    int rows = log_box_rows(screen->peers, pitch);
    return (struct claim){ .min =
                               has(screen, HELP) ? MIN_OF(rows, screen->room.rows - below) : rows };
}

static struct claim sidebar_height(const struct screen *screen)
{
    int rows = MAX_OF(log_box_rows(screen->peers, 1) + LIST_ROWS, DIAGRAM_ROWS);
    return (struct claim){ has(screen, HELP) ? PANE_ROWS : rows, .weight = 1 };
}

/* The height of the diagram and the logs, above the latest event or above a list of events. */
static struct claim short_home_height(const struct screen *screen)
{
    return (struct claim){ log_box_rows(screen->peers, 2) + 1, .weight = 1 };
}

static struct claim tall_home_height(const struct screen *screen)
{
    return (struct claim){ MAX_OF(log_box_rows(screen->peers, 2), DIAGRAM_ROWS),
                           .wanted = DIAGRAM_ROWS + 3 };
}

static struct claim help_height(const struct screen *screen)
{
    int spare = screen->room.rows - 1 - DIAGRAM_ROWS;
    return (struct claim){ .min = has(screen, HELP) ? help_overview_rows(spare) : 0 };
}

/* The table has a row of titles, and as many peers as fit. */
static struct claim table_height(const struct screen *screen)
{
    int rows = screen->room.rows, frame = 1 + (screen->rows >= BOXED_SCREEN ? BORDERS : 0);
    int visible = MIN_OF((int)screen->peers, rows - 3 - MAX_OF(PANE_ROWS, rows / 4));
    return (struct claim){ frame + 1, .wanted = frame + visible };
}

static struct claim tabs_height(const struct screen *screen)
{
    return (struct claim){ .min = !has(screen, HELP) };
}

/* The latest event has one row, but most failures need two. */
static struct claim event_height(const struct screen *screen)
{
    return (struct claim){ .min = 1 + (screen->model->cluster.page.violations > 0) };
}

static struct claim latest_height(const struct screen *screen)
{
    return has(screen, EXPLAINED) ? (struct claim){ 0 } : event_height(screen);
}

static struct claim headline_height(const struct screen *screen)
{
    if (has(screen, LESSON | EXPLAINED)) return (struct claim){ 0 };
    return (struct claim){ .wanted =
                               latest_rows(screen->room.columns, screen->model, screen->view) };
}

/* Without a headline, an empty row keeps the top card apart from a header of the same color. */
static struct claim margin_height(const struct screen *screen)
{
    return (struct claim){ .min = has(screen, LESSON | EXPLAINED) };
}

static struct claim slide_height(const struct screen *screen)
{
    return (struct claim){ .wanted = log_box_rows(screen->peers, LOG_PITCH_MAX) };
}

static struct claim figure_height(const struct screen *screen)
{
    return (struct claim){ (has(screen, LESSON) ? 1 : 2) * (int)screen->peers + 1, .weight = 1 };
}

/* ---- arrangements ---- */

/* A part, or a group of cells. Its claim is to rows or columns, depending on its own group. */
struct cell {
    enum area_name name;
    const struct cell *cells; /* the members of a group, up to CELLS_MAX */
    size_t count;
    bool is_side_by_side;
    struct claim claim;
    struct claim (*measure)(const struct screen *screen); /* replaces `claim`, if not NULL */
};
enum { CELLS_MAX = 5 };

/* clang-format off */
#define CELLS(...) ((const struct cell[]){ __VA_ARGS__ })
#define STACK(...) .cells = CELLS(__VA_ARGS__), .count = COUNT(CELLS(__VA_ARGS__))
#define BESIDE(...) STACK(__VA_ARGS__), .is_side_by_side = true
#define CENTERED(...) STACK({ REST(0) }, { __VA_ARGS__ }, { REST(0) })
#define BY(function) .measure = (function)
#define REST(rows) .claim = { .min = (rows), .weight = 1 }
#define ONE_ROW .claim = { .min = 1 }

#define TABS { AREA_TABS, ONE_ROW }
#define PANE { AREA_PANE, REST(1) }
#define CURRENT { AREA_CURRENT, BY(current_height) }
#define EVENTS { AREA_EVENTS, .claim = { 1 + BORDERS, .weight = 1, .is_optional = true } }, CURRENT
#define DIAGRAM_AND_LOGS BESIDE({ AREA_DIAGRAM, BY(diagram_width) }, { AREA_LOGS, BY(logs_width) })
#define DIAGRAM_AND(...) { BY(sidebar_height), BESIDE({ AREA_DIAGRAM, BY(diagram_width) },         \
                                                      { BY(sidebar_width), STACK(__VA_ARGS__) }) }
#define TABLE { AREA_TABS, BY(tabs_height) }, { AREA_TABLE, BY(table_height) },                    \
              { AREA_LATEST, BY(latest_height) }

/* The screen gets the first arrangement that has its traits, and whose parts fit. */
static const struct arrangement {
    unsigned needs, excludes;
    int min_columns, min_rows;
    enum { BARE, BOXED } panes;
    struct cell body;
} arrangements[] = {
    /* slides */
    { BIG | FIGURE, 0, 0, 0, BARE,
      { STACK({ AREA_LATEST, BY(headline_height) }, { AREA_FIGURE, BY(figure_height) }) } },
    { BIG, 0, 0, 0, BARE,
      { STACK({ AREA_LATEST, BY(headline_height) }, { BY(margin_height) },
              { REST(1), BESIDE({ AREA_DIAGRAM, REST(1) },
                                { BY(logs_width), CENTERED(AREA_LOGS, BY(slide_height)) }) }) } },
    { FIGURE, 0, 0, 0, BARE, { STACK(TABS, { AREA_FIGURE, BY(figure_height) }) } },
    { ZOOM, 0, 0, 0, BARE, { STACK(TABS, PANE) } },

    /* wide screens */
    { HOME | EXPLAINED, MANY, 0, MEDIUM_SCREEN, BOXED,
      { STACK(TABS, DIAGRAM_AND({ AREA_LOGS, REST(1) })) } },
    { HOME, MANY, 0, MEDIUM_SCREEN, BOXED,
      { STACK(TABS, DIAGRAM_AND({ AREA_LOGS, BY(logs_height) }, EVENTS),
              { AREA_HELP, BY(help_height) }) } },
    { 0, HOME | GRAPHS | PAGE | MANY | HELP, 120, ROOMY_SCREEN, BOXED,
      { STACK(TABS, DIAGRAM_AND({ AREA_LOGS, BY(logs_height) }, { AREA_PANE, BY(inset_height) },
                                { AREA_EVENTS, BY(inset_events_height) }, CURRENT)) } },
    { PAGE, MANY | HELP, 120, ROOMY_SCREEN, BOXED, { STACK(TABS, DIAGRAM_AND(PANE, CURRENT)) } },
    { PAGE, MANY | HELP, 120, ROOMY_SCREEN, BOXED,
      { STACK(TABS, { AREA_PEER_STRIP, ONE_ROW }, PANE, CURRENT) } },
    { GRAPHS, MANY | HELP, 120, TALL_SCREEN, BOXED,
      { STACK(TABS, { AREA_PEER_STRIP, ONE_ROW }, PANE, CURRENT) } },

    /* narrow screens; lessons need a wider diagram for their labels */
    { HOME | LESSON, MANY | HELP, 0, 0, BARE, { STACK(TABS, { REST(1), DIAGRAM_AND_LOGS }) } },
    { HOME, MANY | EXPLAINED | HELP, 0, 0, BOXED,
      { STACK(TABS, { BY(tall_home_height), DIAGRAM_AND_LOGS },
              { REST(LIST_ROWS), STACK(EVENTS) }) } },
    { HOME, MANY | LESSON, 0, 0, BOXED,
      { STACK(TABS, { BY(short_home_height), DIAGRAM_AND_LOGS },
              { AREA_LATEST, BY(event_height) }) } },
    { HOME, MANY | LESSON, 0, 0, BOXED,
      { STACK(TABS, { BY(short_home_height), DIAGRAM_AND_LOGS }, { AREA_LATEST, ONE_ROW }) } },
    { GRAPHS, HELP, 0, 0, BOXED, { STACK(TABS, PANE) } },

    /* if the cards do not fit, a table of peers replaces them */
    { HOME, HELP, 0, BOXED_SCREEN, BOXED, { STACK(TABLE, { AREA_EVENTS, REST(1) }) } },
    { HOME, HELP, 0, 0, BARE, { STACK(TABLE, { AREA_RULE, ONE_ROW }, { AREA_EVENTS, REST(0) }) } },
    { 0, 0, 0, BOXED_SCREEN, BOXED, { STACK(TABLE, PANE) } },
    { 0, 0, 0, 0, BARE, { STACK(TABLE, { AREA_RULE, ONE_ROW }, PANE) } },
    { 0, 0, 0, 0, BARE, { STACK(TABS, PANE, { AREA_LATEST, BY(latest_height) }) } },
};
/* clang-format on */

/* Give `room` to a cell. Return false if its members do not fit. */
static bool place(struct layout *layout, struct screen *screen, const struct cell *cell,
                  struct area room)
{
    struct claim claims[CELLS_MAX] = { 0 };
    int sizes[CELLS_MAX], at = 0;
    CHECK(cell->count <= CELLS_MAX);
    if (cell->name != AREA_NONE && room.columns > 0) layout->part[cell->name] = room;

    screen->room = room;
    for (size_t i = 0; i < cell->count; i++) {
        const struct cell *member = &cell->cells[i];
        claims[i] = member->measure != NULL ? member->measure(screen) : member->claim;
    }
    if (!split(cell->is_side_by_side ? room.columns : room.rows, claims, cell->count, sizes))
        return false;

    for (size_t i = 0; i < cell->count; at += sizes[i++]) {
        struct area share = cell->is_side_by_side ? area_part(&room, 0, at, room.rows, sizes[i])
                                                  : area_part(&room, at, 0, sizes[i], room.columns);
        if (!place(layout, screen, &cell->cells[i], share)) return false;
    }
    return true;
}

/* Return false if the layout has a place for the cards that is too small for them. */
static bool has_room_for_cards(const struct layout *layout, const struct screen *screen)
{
    bool is_zoomed_home =
        has(screen, HOME) && !has(screen, HELP) && layout->part[AREA_PANE].rows > 0;
    struct area area = layout->part[is_zoomed_home ? AREA_PANE : AREA_DIAGRAM];
    if (area.rows == 0) return true;

    if (layout->has_boxes)
        area = area_part(&area, 1, 1, area.rows - BORDERS, area.columns - BORDERS);
    return cluster_fits(&area, screen->model);
}

/* Add the parts from below the header to row `end`. The boxes of the cluster tab reach `overlap`
 * rows further. */
static struct layout arrange(const struct layout *base, struct screen *screen,
                             const struct area *all, int end, int overlap)
{
    for (const struct arrangement *at = arrangements; at < arrangements + COUNT(arrangements);
         at++) {
        bool has_traits = (screen->traits & at->needs) == at->needs && !has(screen, at->excludes);
        bool is_large_enough = all->columns >= at->min_columns && all->rows >= at->min_rows;
        if (!has_traits || !is_large_enough) continue;

        struct layout layout = *base;
        layout.has_boxes = at->panes == BOXED;
        bool overlaps = layout.has_boxes && (at->needs & HOME) != 0;
        struct area body = area_part(all, 1, 0, end - 1 + (overlaps ? overlap : 0), all->columns);
        body.is_big = has(screen, BIG);
        if (place(&layout, screen, &at->body, body) && has_room_for_cards(&layout, screen))
            return layout;
    }
    return *base;
}

/* ---- the rows around the arrangement ---- */

/* Place the keys, the status row, the timeline and the lesson, from the last row upwards. Their
 * places do not depend on what they show. Return the row at which the panes end. */
static int place_bottom(struct area *part, const struct screen *screen, const struct area *all)
{
    const struct view *view = screen->view;
    int columns = all->columns, y = all->rows - 1, lesson = strip_rows(view, all);
    bool is_busy = view->message[0] != L'\0' || (has_writes(view) && !has(screen, HELP));
    bool has_labels = !has(screen, BIG) && all->rows >= (lesson > 0 ? ROOMY_SCREEN : MEDIUM_SCREEN);

    /* Where rows are scarce, the timeline and the status take turns in one row. In a recording,
     * the timeline matters too much for that. */
    bool is_scarce = all->rows < MEDIUM_SCREEN && !view->replay && !has(screen, BIG);
    bool is_shared = lesson > 0 || has(screen, HELP) || is_scarce;

    int rows = 1 + has_labels + !is_shared;
    if (lesson > 0 && has(screen, BIG)) rows = is_busy; /* a slide has no timeline */
    /* a long message must not cover the text of a lesson */
    if (lesson > 0 && (int)wcslen(view->message) > columns - 2) rows = 2;

    part[AREA_KEYS] = area_part(all, y, 0, 1, columns);
    part[AREA_STATUS] = area_part(all, y - 1, 0, is_busy, columns);
    part[AREA_TIMELINE] = area_part(all, y - rows, 0, rows - (is_busy || !is_shared), columns);
    part[AREA_LESSON] = area_part(all, y - rows - lesson, 0, lesson, columns);

    /* an answer needs one more row, so its page borrows one from the hidden timeline */
    bool has_free_row =
        part[AREA_TIMELINE].rows > 0 && strip_hides_timeline(view) && !view->prompt.open;
    if (lesson > 0 && has_free_row && strip_answered(view) != NULL) part[AREA_LESSON].rows++;

    bool is_crowded = screen->peers > 5 || has(screen, GRAPHS);
    bool has_gap =
        all->rows >= (is_crowded ? TALL_SCREEN : AIRY_SCREEN) && !is_shared && !has(screen, BIG);
    return part[AREA_LESSON].y - has_gap;
}

/* Replace the events next to the diagram with the steps of an explanation, if they fit. */
static bool place_steps(struct area *part, const struct screen *screen)
{
    struct area box = part[AREA_EVENTS];
    box.rows += part[AREA_CURRENT].rows;
    bool is_in_sidebar = has(screen, HOME) && part[AREA_DIAGRAM].rows > 0 && box.x > 0;
    if (!is_in_sidebar || !explanation_fits_list(screen->view, &box)) return false;

    part[AREA_STEPS] = box;
    part[AREA_EVENTS].rows = part[AREA_CURRENT].rows = 0;
    return true;
}

/* Take a third of the events' rows for the latest operations, if there are any. */
static void place_operations(struct area *part, const struct screen *screen)
{
    struct area *events = &part[screen->view->pane == PANE_EVENTS ? AREA_PANE : AREA_EVENTS];
    int count = MIN_OF((int)screen->model->client.count, MIN_OF(events->rows / 3, BARS_MAX));
    if (count == 0 || events->rows < LIST_ROWS || has(screen, LESSON | HELP)) return;

    /* the events that explain another kind of failure need all rows */
    if (screen->model->chain.count > 0 && client_model_wrong_answer(screen->model) == NULL) return;

    int rows = count + BORDERS;
    part[AREA_OPERATIONS] = area_part(events, 0, 0, rows, events->columns);
    *events = area_part(events, rows, 0, events->rows - rows, events->columns);
}

/* If the help has no place of its own, it covers the lower part of the diagram and the logs. Its
 * first page also puts numbers before some rows. */
static void place_help(struct area *part, const struct view *view, int columns)
{
    static const enum area_name numbered[] = { AREA_HEADER, AREA_LATEST, AREA_TIMELINE, AREA_KEYS };
    const struct area *diagram = &part[AREA_DIAGRAM];
    int rows = help_overview_rows(diagram->rows - DIAGRAM_ROWS);
    if (part[AREA_HELP].rows == 0 && diagram->rows > 0)
        part[AREA_HELP] = area_part(diagram, diagram->rows - rows, 0, rows, columns);

    for (size_t i = 0; i < COUNT(numbered) && view->help_top == 0; i++) {
        struct area *row = &part[numbered[i]];
        *row = area_part(row, 0, CALLOUT_COLUMNS, row->rows, row->columns - CALLOUT_COLUMNS);
    }
}

/* ---- small screens ---- */

bool layout_is_small(const struct area *all)
{
    return all->rows < VIEW_ROWS_FULL || all->columns < VIEW_COLUMNS_FULL;
}

/* Stack the header, the peers and the events. An explanation takes its rows before the peers do. */
static struct layout arrange_small(struct layout layout, const struct screen *screen,
                                   const struct area *all)
{
    enum { NARROW_COLUMNS = 60, EVENT_ROWS = 3 };
    const struct playback *playback = &screen->view->playback;
    const char *step = playback->explanation.step[playback->step].text;
    bool is_explaining = playback->explanation.count > 0;
    int explanation = is_explaining ? 1 + sentence_rows(step, (size_t)all->columns - 2) : 0;
    int lesson = strip_rows(screen->view, all) > 0; /* one row asks for a larger screen */
    int header = all->columns < NARROW_COLUMNS ? 3 : 2;

    /* the most important part comes first */
    enum { KEYS, STEP, PEERS, STATUS, HEADER, RULE_AND_EVENTS, PARTS };
    const struct claim claims[PARTS] = {
        [KEYS] = { .min = 1 },
        [STEP] = { .wanted = explanation + lesson },
        [PEERS] = { .wanted = 1 + (int)screen->peers },
        [STATUS] = { .wanted = explanation + lesson == 0 },
        [HEADER] = { .min = 1, .wanted = header },
        [RULE_AND_EVENTS] = { 1 + EVENT_ROWS, .weight = 1, .is_optional = true },
    };
    int rows[PARTS], keys = all->rows - 1, columns = all->columns;
    CHECK(split(all->rows, claims, PARTS, rows));

    int rule = rows[HEADER] + rows[PEERS], events = MAX_OF(rows[RULE_AND_EVENTS] - 1, 0);
    struct area *part = layout.part;
    part[AREA_HEADER] = area_part(all, 0, 0, rows[HEADER], columns);
    part[AREA_KEYS] = area_part(all, keys, 0, 1, columns);
    if (has(screen, HELP)) {
        layout.manual = area_part(all, rows[HEADER], 0, keys - rows[HEADER], columns);
        return layout;
    }

    part[AREA_TABLE] = area_part(all, rows[HEADER], 0, rows[PEERS], columns);
    part[AREA_RULE] = area_part(all, rule, 0, events > 0, columns);
    part[AREA_EVENTS] = area_part(all, rule + 1, 0, events, columns);
    part[lesson ? AREA_LESSON : AREA_EXPLANATION] =
        area_part(all, keys - rows[STEP], 0, rows[STEP], columns);
    part[AREA_STATUS] = area_part(all, keys - 1, 0, rows[STATUS], columns);
    return layout;
}

/* ---- modes ---- */

static unsigned find_traits(const struct model *model, const struct view *view)
{
    bool is_lesson = strip_is_active(view), is_log = view->pane == PANE_LOG;

    /* lessons don't need the list of commands, unless the reader selects an entry */
    bool is_zoomed_lesson = is_lesson && view->zoom;
    bool is_figure;
    if (view->big_type) is_figure = is_log || highlight_index(view) != 0;
    else is_figure = is_log && is_zoomed_lesson && view->entry == 0;
    bool has_idle_logs =
        view->strip.lesson.hides_logs || (view->big_type && model->cluster.log_end == 0);
    bool has_many = model->cluster.slots > PLACED_MAX;

    return HOME * (view->pane == PANE_CLUSTER) | GRAPHS * (view->pane == PANE_NUMBERS) |
           PAGE * (pane_rows[view->pane].page_columns > 0) | MANY * has_many | FIGURE * is_figure |
           NO_LOGS * (has_many || (is_lesson && has_idle_logs)) | LESSON * is_lesson |
           BIG * view->big_type | ZOOM * view->zoom | HELP * view->help;
}

const struct view *layout_view(const struct area *all, const struct view *view, struct view *copy)
{
    if (!view->help && !layout_is_small(all)) return view;

    *copy = *view;
    copy->zoom = copy->big_type = false;
    return copy;
}

struct paint_options layout_options(const struct view *view)
{
    bool is_lesson = strip_is_active(view);
    return (struct paint_options){ .shows_details = view->zoom,
                                   .spells_out = is_lesson,
                                   .omits_remarks = is_lesson,
                                   .omits_keys = view->is_exported,
                                   .has_callouts = view->help,
                                   .turns_pages = is_lesson,
                                   .is_distant = view->big_type };
}

struct layout layout_compute(const struct area *all, const struct model *model,
                             const struct view *view)
{
    struct screen screen = {
        model,     view, &pane_rows[view->pane], model->cluster.slots, find_traits(model, view),
        all->rows, *all
    };
    int explanation = view->help ? 0 : explanation_rows(view, all->columns);

    struct layout base = { .figure.shows_repair = explanation == 0 };
    base.figure.is_captioned = has(&screen, LESSON) && (explanation == 0 || !has(&screen, BIG));
    if (base.figure.is_captioned) base.figure.watched = strip_watched_peer(view);

    for (enum area_name name = 0; name < AREA_COUNT; name++)
        base.part[name] = area_part(all, 0, 0, 0, 0);
    if (layout_is_small(all)) return arrange_small(base, &screen, all);

    base.part[AREA_HEADER] = area_part(all, 0, 0, 1, all->columns);
    base.part[AREA_HEADER].is_big = has(&screen, BIG);
    int end = place_bottom(base.part, &screen, all);

    struct layout layout = arrange(&base, &screen, all, end, 0);
    if (view->help) place_help(layout.part, view, all->columns);
    if (view->help && view->help_top > 0)
        layout.manual = area_part(all, 1, 0, all->rows - 2, all->columns);
    if (explanation == 0) place_operations(layout.part, &screen);
    if (explanation == 0 || place_steps(layout.part, &screen)) return layout;

    /* The explanation covers the timeline and the latest event. A long one also covers the lower
     * edge of the boxes, so that no peer moves. */
    bool is_small = all->rows < MEDIUM_SCREEN;
    int keys = base.part[AREA_KEYS].y,
        y = MIN_OF(keys - explanation, end - (is_small || has(&screen, BIG)));
    base.part[AREA_EXPLANATION] = area_part(all, y, 0, keys - y, all->columns);
    base.part[AREA_EXPLANATION].is_big = has(&screen, BIG);
    base.part[AREA_TIMELINE].rows = 0;

    screen.traits |= EXPLAINED;
    int covered = 1 + is_small + (is_small && !view->replay); /* the last one is the legend */
    layout = arrange(&base, &screen, all, y, MIN_OF(end - y, covered));
    layout.part[AREA_LATEST].rows = 0;
    return layout;
}
