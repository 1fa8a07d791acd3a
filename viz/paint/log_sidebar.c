/* viz/paint/log_sidebar.c - the box with the logs, next to the cluster diagram. */
#include "viz/paint/log_grid.h"

#include "viz/model/entries.h"
#include "viz/paint/wide_cells.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* The widths of " peer 1 ", of " 1 ", and of the column for the commit index. */
enum { NAME = 8, SHORT_NAME = 3, COMMIT_COLUMNS = 8 };
enum { DIGITS_MAX = 5 };     /* longer indexes lose their first digits */
enum { ROOMY_COLUMNS = 68 }; /* such a box has room for commands and the commit index */
enum { WORDY_COLUMNS = 55 }; /* such a grid has room for the word "term" in five cells */
enum { WIDE_COLUMNS = 40 };  /* a narrower box has no gaps and no commit index */
/* Rows from one log to the next. ROOMY_PITCH leaves an empty row below each cell, TALL_PITCH leaves
 * room for half blocks around it, and BIG_PITCH is the maximum. */
enum { ROOMY_PITCH = 3, TALL_PITCH = 4, BIG_PITCH = 6 };

int sidebar_rows(uint32_t peers, int pitch)
{
    /* two edges, the indexes, and the values or the legend; close logs also need an empty row */
    return pitch * (int)peers + 4 + (pitch < ROOMY_PITCH);
}

int sidebar_big_rows(uint32_t peers, int columns)
{
    return sidebar_rows(peers, columns - 2 < WIDE_COLUMNS ? TALL_PITCH : BIG_PITCH);
}

/* Draw "peer 2" or "2" in the color of its role. */
static void paint_name(const struct area *area, int y, bool is_short, const struct model *model,
                       const struct view *view, uint32_t id)
{
    enum ink ink = peer_ink(model, id);
    if (highlight_has_peer(view, id)) ink = ink == INK_PLAIN ? INK_CAPTION : badge_ink(model, id);
    int x = put_text(area, y, 1, ink, "%s%u", is_short ? "" : "peer ", id);
    if (id == view->selected) put_glyph(area, y, 0, INK_SELECTED, GLYPH_SELECTED);
    else if (id == view->link_to) put_glyph(area, y, 0, INK_SELECTED, GLYPH_OTHER);
    if (peer_in(view->marked, id)) put_glyph(area, y, x, INK_FAULT, GLYPH_MARKED);
    put_hit(area, y, 0, 1, area->columns, (struct hit){ HIT_PEER, id, 0 });
}

static bool fits_all(const struct area *area, int x, int width, uint64_t entries)
{
    return entries <= (uint64_t)(MAX_OF(area->columns - x, 0) / width);
}

/* Choose the largest cells that show each entry separately. Return the column of the first cell. */
static int choose_grid(struct grid *grid, const struct area *area, bool is_wide,
                       const struct model *model, const struct view *view)
{
    uint64_t end = model->cluster.log_end;
    bool has_bands = grid_wants_bands(model, view);
    int x = NAME + is_wide, width = grid_cell_width(model, end, DIGITS_MAX);
    int margins = 0; /* between uncommitted cells */
    for (uint32_t id = 1; id <= model->cluster.slots; id++) {
        const struct status_page *page = &model->cluster.peer[id].page;
        if (page->last_index > page->commit_index)
            margins =
                MAX_OF(margins, (int)MIN_OF(page->last_index - page->commit_index - 1, SLOTS_MAX));
    }
    grid->gap = grid->is_tall || (is_wide && fits_all(area, x, width + 1, end));
    grid->has_edges = !grid->gap && !view->is_film; /* half blocks are too short in web fonts */
    grid->older_width = !is_wide;
    grid->entry_width = width + grid->gap;
    if (grid->is_tall && fits_all(area, x, grid->entry_width + 2, end)) grid->entry_width += 2;
    if (!is_wide && (has_bands || !fits_all(area, x + margins, grid->entry_width, end)))
        x = SHORT_NAME;
    if (has_bands) grid_choose_bands(grid, area, &model->cluster, x);
    else grid_choose_columns(grid, area, model, view, x, end, NEWEST_MAX);
    return x;
}

/* Choose cells with the term above the command. Return the column of the first cell. */
static int choose_command_grid(struct grid *grid, const struct area *area, bool is_wide,
                               const struct model *model, const struct view *view)
{
    enum { AFTER_CONFLICT = 5 };
    uint64_t end = model->cluster.log_end, conflict = state_conflict(&model->cluster);
    grid->gap = 1;
    grid->names_terms = true;
    grid->marks_indexes = !is_wide && end < 1000;
    /* a narrow box has room for only three cells, and none for their margins */
    int width = area->columns >= WORDY_COLUMNS
                    ? (int)strlen("[term ]") + grid_digits(model->cluster.term)
                    : COMMAND_LENGTH + is_wide;
    grid->entry_width = MAX_OF(width, grid_cell_width(model, 1, 1) + 1) + grid->gap;
    int x = is_wide ? NAME : SHORT_NAME;
    /* the mark for older entries takes the columns that are too few for a cell */
    grid->older_width = (area->columns - x) % grid->entry_width == 1 ? 1 : 2;
    /* keep them free, so that the cells stay in place when the log begins to scroll */
    if (fits_all(area, x + grid->older_width, grid->entry_width, end)) x += grid->older_width;
    grid_choose_columns(grid, area, model, view, x, end, NEWEST_MAX);
    /* the first conflict matters more than the newest entries */
    while (grid_is_collapsed(grid, conflict) && end > conflict && grid_focus(model, view) == 0) {
        end = MIN_OF(end - 1, conflict + AFTER_CONFLICT);
        grid_choose_columns(grid, area, model, view, x, end, NEWEST_MAX);
    }
    return x;
}

/* Draw a peer's commands below its terms, which are in row y. If no empty row separates the logs,
 * remove the background from the terms, so that the cells of different peers do not merge. */
static void paint_commands(const struct area *area, int y, bool is_close, const struct grid *grid,
                           const struct model *model, const struct view *view, uint32_t id)
{
    for (const struct slot *slot = grid->slot; slot < grid->slot + grid->count; slot++) {
        uint64_t index = slot->last, doomed = highlight_doomed_term(view, model, id, index);
        uint64_t term = doomed;
        if (grid_is_collapsed(grid, index) ||
            (doomed == 0 && state_entry(&model->cluster, id, index, &term) != ENTRY_PRESENT))
            continue;
        enum ink ink = doomed != 0 ? ink_of_doomed(model)
                       : index <= model->cluster.peer[id].page.commit_index
                           ? ink_of_committed(model, term)
                           : ink_of_pending(model, term);
        struct area row = area_part(area, y + 1, slot->x, 1, slot->width - grid->gap);
        const char *command = entries_text(model->texts, id, index, term);
        /* a neutral fill keeps the logs less bright than the diagram */
        if (doomed == 0 && !is_close && area->theme->scheme == VIZ_256) {
            if (ink != ink_of_pending(model, term))
                ink = command != NULL && strcmp(command, "noop") == 0 ? INK_BAR_QUIET : INK_BAR;
            put_fill(&row, 0, 0, row.columns, ink, L' ');
        }
        if (slot->first != index) put_glyph(&row, 0, row.columns / 2, ink, GLYPH_OLDER);
        else wide_cell_put_command(&row, ink, command);
        if (is_close)
            put_colors(area, y, slot->x, row.columns, doomed != 0 ? ink : ink_of_term(model, term));
    }
}

/* After an explanation has shown a deletion, name the lost entry in row y, below its place. Return
 * false if the peer has no such entry. */
static bool paint_lost_entry(const struct area *area, int y, const struct grid *grid,
                             const struct model *model, const struct view *view, uint32_t id)
{
    uint64_t index = highlight_lost_index(view, id);
    if (index == 0 || entries_deleted_term(model, id, index) == 0) return false;
    for (const struct slot *slot = grid->slot; slot < grid->slot + grid->count; slot++) {
        if (slot->first != index || slot->last != index) continue;
        char text[32];
        struct out out = { .text = text, .size = sizeof(text) };
        out_add(&out, "^ "); /* the label touches the next log too */
        enum ink ink =
            wide_cell_name_overwritten(&out, model, id, index, (int)strlen(" was x=right "));
        /* a wider label would seem to include the next entry */
        int width = MAX_OF((int)out.length, slot->width - grid->gap);
        struct area label = area_part(area, y, MIN_OF(slot->x, area->columns - width), 1, width);
        wide_cell_fill(&label, ink, text);
        return true;
    }
    return false;
}

/* Compare two "key=value" texts by their keys. */
static int compare_keys(const void *left, const void *right)
{
    const char *a = *(const char *const *)left, *b = *(const char *const *)right;
    size_t a_length = strcspn(a, "="), b_length = strcspn(b, "=");
    int order = strncmp(a, b, MIN_OF(a_length, b_length));
    return order != 0 ? order : (int)a_length - (int)b_length;
}

/* List the newest keys of the state machine that has applied the most entries, sorted by name. Only
 * count the keys of the load, and those that do not fit. */
static void paint_values(const struct area *area, int y, const struct model *model)
{
    const struct model_peer *peers = model->cluster.peer;
    uint32_t best = 0;
    for (uint32_t id = 1; id <= model->cluster.slots; id++)
        if (entries_have_state(model, id) &&
            (best == 0 || peers[id].page.last_applied > peers[best].page.last_applied))
            best = id;
    if (best == 0) return;
    const char *shown[PREVIEW_ITEMS];
    size_t count = 0;
    uint64_t keys = model->texts->state[best].keys;
    for (int i = 0, room = area->columns - NAME; i < (int)PREVIEW_ITEMS; i++) {
        const char *item = model->texts->state[best].items[i].text, *value = strchr(item, '=');
        int width = (int)strlen(item) + 2,
            rest = count + 1 < keys ? (int)strlen("and 999 more") : 0;
        if (value == NULL || strchr(value, ';') != NULL || width + rest > room) continue;
        shown[count++] = item;
        room -= width;
    }
    qsort(shown, count, sizeof(shown[0]), compare_keys);
    int x = NAME;
    char more[32];
    if (count > 0 || keys > 0) put_text(area, y, 1, INK_TITLE, "values");
    for (size_t i = 0; i < count; i++) x = put_text(area, y, x, INK_PLAIN, "%s", shown[i]) + 2;
    if (keys <= count) return;
    text_short(keys - count, more);
    if (count > 0) put_text(area, y, x, INK_QUIET, "and %s more", more);
    else put_text(area, y, x, INK_QUIET, "%s key%s", more, keys > 1 ? "s" : "");
}

/* Draw the legend on the lower edge of the box. If `grid` is NULL, omit the kinds of cells. */
static void paint_edge_legend(const struct area *box, const struct grid *grid, bool *drawn)
{
    struct area edge = area_part(box, box->rows - 1, 1, 1, box->columns - 2);
    struct area legend = area_part(&edge, 0, 1, 1, edge.columns - 2);
    put_fill(&edge, 0, 0, edge.columns, INK_PLAIN, L' ');
    legend.drawn = drawn;
    int end = put_log_symbols(&legend, 0, grid != NULL ? grid_paint_legend(&legend, grid) + 2 : 0);
    put_fill(&edge, 0, end, edge.columns - end, INK_FAINT, glyph_char(box->theme, GLYPH_RULE));
}

/* Mark the places after entry `last`, with their indexes in row 0 and with dots in other rows. The
 * first entry is at column x. Do nothing unless each entry has its own column. */
static void paint_free_slots(const struct area *area, int y, int x, const struct grid *grid,
                             uint64_t log_end, uint64_t last)
{
    if (grid->has_bands || grid->is_mixed || grid->count != log_end) return;
    for (uint64_t index = 1;; index++) {
        int width = grid->entry_width;
        if (index <= log_end) x = grid->slot[log_end - index].x;
        int middle = (width - grid->gap) / 2;
        if (x + width > area->columns) return;
        if (index > last && y == 0) grid_put_index(area, x, INK_FAINT, grid, index);
        else if (index > last) put_glyph(area, y, x + middle, INK_FAINT, GLYPH_DOT);
        x += width;
    }
}

static void paint_commit_index(const struct area *area, int y, const struct model *model,
                               uint32_t id)
{
    char text[32];
    uint64_t index = model->cluster.peer[id].page.commit_index;
    if (!model->cluster.peer[id].published) return;
    if (!state_peer_knows(&model->cluster.peer[id], STATE_COMMIT))
        snprintf(text, sizeof(text), "?");
    else if (index >= 10000000) text_short(index, text);
    else snprintf(text, sizeof(text), "%" PRIu64, index);
    put_text(area, y, area->columns - 1 - (int)strlen(text), INK_QUIET, "%s", text);
}

/* Return the distance between two logs. In a narrow box, commands matter more than the legend. */
static int choose_pitch(const struct area *box, bool is_wide, bool has_commands, uint32_t peers,
                        const struct view *view)
{
    int pitch = view->big_type ? BIG_PITCH : is_wide ? TALL_PITCH : has_commands ? ROOMY_PITCH : 2;
    int spare = !is_wide && has_commands ? 2 : 0;
    while (pitch > 1 && sidebar_rows(peers, pitch) > box->rows + (pitch <= ROOMY_PITCH ? spare : 0))
        pitch--;
    return pitch;
}

static bool shows_noop(const struct grid *grid, const struct model *model)
{
    for (const struct slot *slot = grid->slot; slot < grid->slot + grid->count; slot++)
        if (slot->first == slot->last && entries_has_noop(model, slot->last))
            return grid->has_two_rows;
    return false;
}

/* Explain the most important symbol in a narrow box, whose legend has only one row. */
static void paint_short_legend(const struct area *row, const struct grid *grid,
                               const struct model *model, const struct view *view)
{
    const uint32_t both = 1u << UNCOMMITTED | 1u << VOLATILE;
    if ((grid->seen & both) == both) put_text(row, 0, 0, INK_TITLE, "[ ] ( ) uncommitted");
    else if ((grid->seen & 1u << UNCOMMITTED) != 0)
        put_text(row, 0, 0, INK_TITLE, "[ ] awaiting commit");
    else if ((grid->seen & 1u << VOLATILE) != 0) put_text(row, 0, 0, INK_TITLE, "( ) not on disk");
    else if (shows_noop(grid, model)) put_if_fits(row, 0, 0, INK_TITLE, "noop: empty entry");
    else if (wide_cell_noop_note(model, view, false)[0] != '\0')
        put_if_fits(row, 0, 0, INK_TITLE, "noops are off");
}

/* Draw the title. If there is room, say what a noop is at the right end of the upper edge. */
static void paint_title(const struct area *box, bool is_wide, const struct grid *grid,
                        const struct model *model, const struct view *view)
{
    const char *note = wide_cell_noop_note(model, view, shows_noop(grid, model));
    int x = box->columns - (int)strlen(note) - 4;
    bool has_note = note[0] != '\0' && x > (int)strlen("- log  term, command");
    bool is_long = is_wide && !has_note;
    put_title(box, 1, pane_titles[PANE_LOG],
              !grid->has_two_rows ? (is_long ? "the term of each entry" : "entry terms")
              : is_long           ? "each entry's term and command"
                                  : "term, command");
    /* the help puts a number in this corner */
    if (has_note && !view->help) put_text(box, 0, x, INK_TITLE, " %s ", note);
}

void paint_log_sidebar(const struct area *box, const struct model *model, const struct view *view)
{
    const struct cluster_state *cluster = &model->cluster;
    struct area inside = put_box(box, INK_FAINT);
    if (!state_knows(cluster, STATE_LOG)) {
        put_title(box, 1, "log", NULL);
        put_wrapped(&inside, 0, INK_QUIET, "The nodes have not reported their logs.");
        return;
    }

    bool is_wide = inside.columns >= WIDE_COLUMNS;
    /* users' nodes do not have to report their commands */
    bool lacks_commands = model_has_user_nodes(model) && !entries_have_commands(model);
    bool has_commands = model->texts != NULL && !lacks_commands && !grid_wants_bands(model, view);
    /* the cards also show the commit index, so commands matter more */
    bool has_commit =
        is_wide && !view->big_type && (!has_commands || inside.columns >= ROOMY_COLUMNS);
    int pitch = choose_pitch(box, is_wide, has_commands, cluster->slots, view);
    struct area logs =
        area_part(&inside, 0, 0, inside.rows, inside.columns - has_commit * (COMMIT_COLUMNS - 1));
    bool drawn[GLYPH_COUNT] = { false };
    logs.drawn = drawn;
    struct grid grid = { .is_tall = pitch >= TALL_PITCH && (view->big_type || !has_commands),
                         .has_two_rows = has_commands && pitch > 1 };
    int x = grid.has_two_rows ? choose_command_grid(&grid, &logs, is_wide, model, view)
                              : choose_grid(&grid, &logs, is_wide, model, view);
    bool is_short = x < NAME, has_lost = false;
    int y = pitch >= TALL_PITCH || (pitch > 1 && !grid.has_two_rows) ? 2 : 1;
    paint_title(box, is_wide, &grid, model, view);
    if (!grid.marks_indexes) put_text(&logs, 0, 1, INK_TITLE, is_short ? "#" : "index");
    grid_paint_indexes(&logs, &grid, model, view);
    paint_free_slots(&logs, 0, x, &grid, cluster->log_end, cluster->log_end);
    if (has_commit) put_text(&inside, 0, logs.columns, INK_TITLE, "commit");
    for (uint32_t id = 1; id <= cluster->slots; id++, y += pitch) {
        paint_name(&inside, y, is_short, model, view, id);
        paint_free_slots(&logs, y, x, &grid, cluster->log_end, cluster->peer[id].page.last_index);
        grid_paint_row(&logs, y, &grid, model, view, id);
        if (grid.has_two_rows)
            paint_commands(&logs, y, pitch < ROOMY_PITCH, &grid, model, view, id);
        if (grid.has_two_rows && pitch >= ROOMY_PITCH)
            grid_join_terms(&logs, y, &grid, model, view, id);
        if (grid.has_two_rows && pitch >= ROOMY_PITCH)
            has_lost = paint_lost_entry(&logs, y + 2, &grid, model, view, id);
        if (has_commit) paint_commit_index(&inside, y, model, id);
    }
    paint_edge_legend(box, is_wide && cluster->log_end > 0 ? &grid : NULL, drawn);
    if (cluster->log_end == 0 || (has_lost && !is_wide)) return; /* the label has the last row */
    y = MIN_OF(sidebar_rows(cluster->slots, pitch) - 3, inside.rows - 1);
    struct area legend = area_part(&inside, y, 1, inside.rows - y, inside.columns - 1);
    if (is_wide) paint_values(&inside, y, model);
    else if (legend.rows > 1 || !grid.has_two_rows) grid_paint_legend(&legend, &grid);
    else if (y > pitch * (int)cluster->slots - (pitch > 2))
        paint_short_legend(&legend, &grid, model, view);
}
