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

int sidebar_rows(uint32_t peers, int pitch)
{
    return pitch * (int)peers + OTHER_ROWS;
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
    grid->gap = grid->is_tall || (is_wide && fits_all(area, x, width + 1, end));
    grid->has_edges = !grid->gap && !view->is_film; /* half blocks are too short in web fonts */
    grid->older_width = !is_wide;
    grid->entry_width = width + grid->gap;
    if (grid->is_tall && fits_all(area, x, grid->entry_width + 2, end)) grid->entry_width += 2;
    if (!is_wide && (has_bands || !fits_all(area, x, grid->entry_width, end))) x = SHORT_NAME;
    if (has_bands) grid_choose_bands(grid, area, &model->cluster, x);
    else grid_choose_columns(grid, area, model, view, x, end, NEWEST_MAX);
    return x;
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
    while (width > COMMAND_WIDTH_MIN && !fits_all(area, NAME + 1, width, end))
        width = MAX_OF(width - 2, COMMAND_WIDTH_MIN);
    grid->gap = 1;
    grid->entry_width = MAX_OF(width, grid_cell_width(model, end, DIGITS_MAX) + 1);
    grid_choose_columns(grid, area, model, view, NAME + 1, end, NEWEST_MAX);
    return !grid->is_mixed || divergence == 0 || grid->slot[grid->count - 1].last < divergence;
}

/* Draw a command below a cell. Shorten "put color red" to "color=red" or "red", and other commands
 * to their first word. Omit the quotes of a proposed value. */
static void put_command(const struct area *area, int y, const struct slot *slot, enum ink ink,
                        const char *command)
{
    char key[48], value[48], text[100];
    int room = slot->width - 1;
    if (command == NULL) return;
    bool is_put = sscanf(command, "put %47s %47[^\n]", key, value) == 2;
    if (is_put) snprintf(text, sizeof(text), "%s=%s", key, value);
    else if (sscanf(command, "\"%47[^\"]", text) != 1) snprintf(text, sizeof(text), "%s", command);
    if ((int)strlen(text) > room && is_put) snprintf(text, sizeof(text), "%s", value);
    else if ((int)strlen(text) > room) text[strcspn(text, " ")] = '\0';
    int length = MIN_OF((int)strlen(text), room);
    int end = put_text(area, y, slot->x + (room - length + 1) / 2, ink, "%.*s", length, text);
    if (text[length] != '\0' && !area->theme->ascii)
        put_glyph(area, y, end - 1, ink, GLYPH_MORE_RIGHT);
}

/* Draw the command of each index in row y. If entries conflict, that row has the leader's command,
 * and each other command is below the last log that has it. The color shows the term. */
static void paint_commands(const struct area *area, int y, int pitch, const struct grid *grid,
                           const struct model *model)
{
    for (uint32_t i = 0; i < grid->count; i++) {
        const struct slot *slot = &grid->slot[i];
        struct entry_copies found[ENTRIES_AT_MAX];
        uint32_t count = slot->first == slot->last ? entries_at(model, slot->last, found) : 0;
        while (count > 0 && found[count - 1].logs == 0) count--; /* deleted entries */
        if (count == 0) continue;
        if (found[0].text != NULL) put_text(area, y, 1, INK_TITLE, "command");
        put_command(area, y, slot, count > 1 ? ink_of_term(model, found[0].term) : INK_QUIET,
                    found[0].text);
        for (uint32_t other = 1; other < count && pitch > 1; other++) {
            int id = (int)model->cluster.peers;
            while (!peer_in(found[other].logs, (uint32_t)id)) id--;
            put_command(area, 3 + pitch * (id - 1), slot, ink_of_term(model, found[other].term),
                        found[other].text);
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
    int room = box->rows - OTHER_ROWS - (is_wide && !view->big_type ? SIDEBAR_STATE_ROWS : 0);
    int pitch = MAX_OF(MIN_OF(room / peers, 2 + is_wide), 1);
    struct area logs =
        area_part(&inside, 0, 0, inside.rows, inside.columns - (is_wide ? COMMIT_COLUMNS : 0));
    struct grid grid = { .is_tall = pitch == 3 };
    bool has_commands = is_wide && choose_command_grid(&grid, &logs, model, view);
    int x = has_commands ? NAME + 1 : choose_grid(&grid, &logs, is_wide, model, view);
    int y = MIN_OF(pitch, 2);
    put_title(box, 1, "logs", is_wide ? "the term of each entry" : "entry terms");
    put_text(&logs, 0, 1, INK_TITLE, x == SHORT_NAME ? "#" : "index");
    grid_paint_indexes(&logs, &grid, model, view);
    paint_free_slots(&logs, 0, x, &grid, cluster->log_end, cluster->log_end);
    if (is_wide) put_text(&inside, 0, logs.columns + 1, INK_TITLE, "commit");
    for (uint32_t id = 1; id <= cluster->peers; id++, y += pitch) {
        paint_name(&inside, y, x == SHORT_NAME, model, view, id);
        paint_free_slots(&logs, y, x, &grid, cluster->log_end, cluster->peer[id].page.last_index);
        grid_paint_row(&logs, y, &grid, model, view, id);
        if (is_wide) paint_commit_index(&inside, y, &cluster->peer[id]);
    }
    y = 2 + pitch * peers;
    struct area legend = area_part(&inside, y, 1, inside.rows - y, inside.columns - 1);
    if (cluster->log_end == 0) return;
    enum ink sample = ink_of_term(model, cluster->peer[1].page.last_term);
    if (has_commands) paint_commands(&logs, y, pitch, &grid, model);
    if (is_wide) paint_values(&inside, y + 1, model);
    if (is_wide) paint_edge_legend(box, &grid, sample);
    else grid_paint_legend(&legend, &grid, sample);
}
