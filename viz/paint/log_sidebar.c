/* viz/paint/log_sidebar.c - the box with the logs, next to the cluster diagram. */
#include "viz/paint/log_grid.h"

#include "viz/model/entries.h"

#include <inttypes.h>
#include <string.h>

/* The widths of " peer 1 ", of " 1 ", and of the column for the commit index. */
enum { NAME = 8, SHORT_NAME = 3, COMMIT_COLUMNS = 8 };
enum { DIGITS_MAX = 5 };    /* longer indexes lose their first digits */
enum { WIDE_COLUMNS = 40 }; /* a narrower box has no gaps and no commit index */
enum { OTHER_ROWS = 5 };    /* two edges, the indexes, an empty row, the legend or commands */
/* The widths of a column with a command below it, including the gap. */
enum { COMMAND_WIDTH_MIN = 5, COMMAND_WIDTH_MAX = 8 };
enum { WORD_COLUMNS = 4 }; /* a cell with a command has room for "noop" or "blue" */
/* The distances between logs that tall cells and cells with two rows need, and the largest one. */
enum { TALL_PITCH = 3, TWO_ROW_PITCH = 4, BIG_PITCH = 6 };

int sidebar_rows(uint32_t peers, int pitch)
{
    return pitch * (int)peers + OTHER_ROWS;
}

int sidebar_big_rows(uint32_t peers, int columns)
{
    if (columns - 2 < WIDE_COLUMNS) return sidebar_rows(peers, TALL_PITCH);
    return sidebar_rows(peers, BIG_PITCH) + SIDEBAR_STATE_ROWS;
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
    for (uint32_t id = 1; id <= model->cluster.peers; id++) {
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

/* Return the width of a column whose cells have room for "[8] blue". */
static int inline_width(const struct model *model)
{
    return grid_cell_width(model, 1, 1) + 1 + WORD_COLUMNS + 1;
}

/* Choose cells that are wide enough for commands. Return false if there are no commands to show, or
 * if such cells would hide the index at which the logs diverge. */
static bool choose_command_grid(struct grid *grid, const struct area *area,
                                const struct model *model, const struct view *view)
{
    uint64_t end = model->cluster.log_end, divergence = state_divergence(&model->cluster, 0);
    bool has_user_nodes = model->output[1].path[0] != '\0'; /* they do not publish commands */
    if (model->texts == NULL || has_user_nodes || grid_wants_bands(model, view)) return false;
    int width = COMMAND_WIDTH_MAX;
    if (fits_all(area, NAME + 1, inline_width(model), end)) width = inline_width(model);
    while (width > COMMAND_WIDTH_MIN && !fits_all(area, NAME + 1, width, end))
        width = MAX_OF(width - 2, COMMAND_WIDTH_MIN);
    grid->gap = 1;
    grid->entry_width = MAX_OF(width, grid_cell_width(model, end, DIGITS_MAX) + 1);
    grid_choose_columns(grid, area, model, view, NAME + 1, end, NEWEST_MAX);
    return !grid->is_mixed || divergence == 0 || grid->slot[grid->count - 1].last < divergence;
}

/* Draw `prefix` and a command in the middle of a column. Shorten "put color red" to "color=red" or
 * "red", and other commands to their first word. Omit the quotes of a proposed value. */
static void put_command(const struct area *area, int y, const struct slot *slot, enum ink ink,
                        const char *prefix, const char *command)
{
    char key[48], value[48], text[100];
    int room = slot->width - 1 - (int)strlen(prefix);
    if (command == NULL) return;
    bool is_put = sscanf(command, "put %47s %47[^\n]", key, value) == 2;
    if (is_put) snprintf(text, sizeof(text), "%s=%s", key, value);
    else if (sscanf(command, "\"%47[^\"]", text) != 1) snprintf(text, sizeof(text), "%s", command);
    if ((int)strlen(text) > room && is_put) snprintf(text, sizeof(text), "%s", value);
    else if ((int)strlen(text) > room) text[strcspn(text, " ")] = '\0';
    int length = MIN_OF((int)strlen(text), room), x = slot->x + (room - length + 1) / 2;
    put_fill(area, y, slot->x, slot->width - 1, ink, L' ');
    int end = put_text(area, y, x, ink, "%s%.*s", prefix, length, text);
    if (text[length] != '\0' && !area->theme->ascii)
        put_glyph(area, y, end - 1, ink, GLYPH_MORE_RIGHT);
}

/* Write the commands into the cells of a peer's log, after or below their terms. */
static void paint_cell_commands(const struct area *area, int y, const struct grid *grid,
                                const struct model *model, const struct view *view, uint32_t id)
{
    const struct status_page *page = &model->cluster.peer[id].page;
    for (const struct slot *slot = grid->slot; slot < grid->slot + grid->count; slot++) {
        char prefix[32] = "";
        uint64_t index = slot->last, term;
        if (slot->first != index || state_entry(&model->cluster, id, index, &term) != ENTRY_PRESENT)
            continue;
        bool is_committed = index <= page->commit_index, is_durable = index <= page->durable_index;
        if (!grid->has_two_rows)
            snprintf(prefix, sizeof(prefix),
                     is_committed ? "%llu "
                     : is_durable ? "[%llu] "
                                  : "(%llu) ",
                     (unsigned long long)term);
        put_command(area, y + grid->has_two_rows, slot,
                    is_committed ? ink_of_committed(model, term) : ink_of_pending(model, term),
                    prefix, entries_text(model->texts, id, index, term));
        if (highlight_has_entry(view, model, id, index))
            highlight_cell(area, y, slot->x, slot->width - grid->gap);
    }
}

/* Find the entries that the logs have in a column. Return 0 if the column is collapsed. */
static uint32_t entries_in(const struct model *model, const struct slot *slot,
                           struct entry_copies found[ENTRIES_AT_MAX])
{
    uint32_t count = slot->first == slot->last ? entries_at(model, slot->last, found) : 0;
    while (count > 0 && found[count - 1].logs == 0) count--; /* deleted entries */
    return count;
}

/* Draw the command of each index in row y. If entries conflict, the leader's commands move up one
 * row, and row y has the other commands. The color shows the term. */
static void paint_command_rows(const struct area *area, int y, const struct grid *grid,
                               const struct model *model)
{
    struct entry_copies found[ENTRIES_AT_MAX];
    int top = y;
    for (uint32_t i = 0; i < grid->count; i++)
        if (entries_in(model, &grid->slot[i], found) > 1) top = y - 1;
    for (uint32_t i = 0; i < grid->count; i++) {
        uint32_t count = entries_in(model, &grid->slot[i], found);
        for (int row = 0; row < (int)MIN_OF(count, 2); row++) {
            enum ink ink = count > 1 ? ink_of_term(model, found[row].term) : INK_QUIET;
            if (found[row].text == NULL) continue;
            put_text(area, top + row, 1, INK_TITLE, row == 0 ? "command" : "other");
            put_command(area, top + row, &grid->slot[i], ink, "", found[row].text);
        }
    }
}

/* List the newest keys of the state machine that has applied the most entries. Omit the values of
 * the load, which contain a semicolon (fault/load_mix.h). */
static void paint_values(const struct area *area, int y, const struct model *model)
{
    const struct model_peer *peers = model->cluster.peer;
    uint32_t best = 0;
    for (uint32_t id = 1; id <= model->cluster.peers; id++)
        if (entries_have_state(model, id) &&
            (best == 0 || peers[id].page.last_applied > peers[best].page.last_applied))
            best = id;
    if (best == 0) return;
    for (int i = 0, x = NAME + 2; i < (int)PREVIEW_ITEMS; i++) {
        const char *item = model->texts->state[best].items[i].text, *value = strchr(item, '=');
        if (value == NULL || strchr(value, ';') != NULL) continue;
        if (x + (int)strlen(item) + 4 >= area->columns) continue;
        if (x == NAME + 2) put_text(area, y, 1, INK_TITLE, "values");
        else x = put_text(area, y, x, INK_PLAIN, ", ");
        x = put_text(area, y, x, INK_PLAIN, "%.*s = %s", (int)(value - item), item, value + 1);
    }
}

/* Draw the legend on the lower edge of the box. */
static void paint_edge_legend(const struct area *box, const struct grid *grid, enum ink sample)
{
    struct area edge = area_part(box, box->rows - 1, 1, 1, box->columns - 2);
    struct area legend = area_part(&edge, 0, 1, 1, edge.columns - 2);
    put_fill(&edge, 0, 0, edge.columns, INK_PLAIN, L' ');
    int end = grid_paint_legend(&legend, grid, sample) + 2;
    put_fill(&edge, 0, end, edge.columns - end, INK_FAINT, glyph_char(box->theme, GLYPH_RULE));
}

/* Mark the places after entry `last`, with their indexes in row 0 and with dots in other rows. The
 * first entry is at column x. Do nothing unless each entry has its own column. */
static void paint_free_slots(const struct area *area, int y, int x, const struct grid *grid,
                             uint64_t log_end, uint64_t last)
{
    int middle = (grid->entry_width - grid->gap) / 2;
    if (grid->has_bands || grid->is_mixed || grid->count != log_end) return;
    for (uint64_t index = 1; x + grid->entry_width <= area->columns; index++) {
        if (index <= log_end) x = grid->slot[log_end - index].x;
        if (index > last && y == 0) put_number(area, 0, x, INK_FAINT, middle + 1, index);
        else if (index > last) put_glyph(area, y, x + middle, INK_FAINT, GLYPH_DOT);
        x += grid->entry_width;
    }
}

static void paint_commit_index(const struct area *area, int y, const struct model_peer *peer)
{
    char text[32];
    uint64_t index = peer->page.commit_index;
    if (!peer->published) return;
    if (index >= 10000000) text_short(index, text);
    else snprintf(text, sizeof(text), "%" PRIu64, index);
    put_text(area, y, area->columns - COMMIT_COLUMNS, INK_QUIET, "%*s", COMMIT_COLUMNS - 1, text);
}

void paint_log_sidebar(const struct area *box, const struct model *model, const struct view *view)
{
    const struct cluster_state *cluster = &model->cluster;
    struct area inside = put_box(box, INK_FAINT);
    bool is_wide = inside.columns >= WIDE_COLUMNS;
    int peers = (int)cluster->peers;
    int room = box->rows - OTHER_ROWS - (is_wide ? SIDEBAR_STATE_ROWS : 0);
    int pitch_max = !is_wide ? 2 : view->big_type ? BIG_PITCH : TALL_PITCH;
    int pitch = MAX_OF(MIN_OF(room / peers, pitch_max), 1);
    bool has_commit = is_wide && !view->big_type;
    struct area logs =
        area_part(&inside, 0, 0, inside.rows, inside.columns - (has_commit ? COMMIT_COLUMNS : 0));
    struct grid grid = { .is_tall = pitch >= TALL_PITCH };
    bool has_commands = is_wide && choose_command_grid(&grid, &logs, model, view);
    grid.has_two_rows = has_commands && pitch >= TWO_ROW_PITCH;
    bool are_inside =
        grid.has_two_rows || (has_commands && grid.entry_width >= inline_width(model));
    int x = has_commands ? NAME + 1 : choose_grid(&grid, &logs, is_wide, model, view);
    int y = MIN_OF(pitch, 2);
    put_title(box, 1, "logs",
              are_inside ? "each entry's term and command"
              : is_wide  ? "the term of each entry"
                         : "entry terms");
    put_text(&logs, 0, 1, INK_TITLE, x == SHORT_NAME ? "#" : "index");
    grid_paint_indexes(&logs, &grid, model, view);
    paint_free_slots(&logs, 0, x, &grid, cluster->log_end, cluster->log_end);
    if (has_commit) put_text(&inside, 0, logs.columns + 1, INK_TITLE, "commit");
    for (uint32_t id = 1; id <= cluster->peers; id++, y += pitch) {
        paint_name(&inside, y, x == SHORT_NAME, model, view, id);
        paint_free_slots(&logs, y, x, &grid, cluster->log_end, cluster->peer[id].page.last_index);
        grid_paint_row(&logs, y, &grid, model, view, id);
        if (are_inside) paint_cell_commands(&logs, y, &grid, model, view, id);
        if (has_commit) paint_commit_index(&inside, y, &cluster->peer[id]);
    }
    y = 2 + pitch * peers;
    struct area legend = area_part(&inside, y, 1, inside.rows - y, inside.columns - 1);
    if (cluster->log_end == 0) return;
    enum ink sample = ink_of_term(model, cluster->peer[1].page.last_term);
    if (has_commands && !are_inside) paint_command_rows(&logs, y, &grid, model);
    if (is_wide) paint_values(&inside, y + 1, model);
    if (is_wide) paint_edge_legend(box, &grid, sample);
    else grid_paint_legend(&legend, &grid, sample);
}
