/* viz/paint/logs/log_cells.c - fits the term and the command of an entry into a cell. A committed
 * entry is solid. Brackets enclose an uncommitted one, and parentheses one that is not on disk. */
#include "viz/paint/logs/log_grid.h"

#include "replay/model/entries.h"

#include <string.h>

enum { CELL_TEXT = 100 };

/* ---- texts ---- */

/* Write a command without its quotes, and "put color red" as "color=red". If a write does not fit
 * in `columns`, keep only its value. `command` may be NULL. Return the length. */
static int spell_command(const struct preview_entry *command, int columns,
                         char text[static CELL_TEXT])
{
    text[0] = '\0';
    if (command == NULL) return 0;

    int length = entries_spell(command, true, text, CELL_TEXT);
    bool fits = length <= MAX_OF(columns, COMMAND_LENGTH);
    return fits ? length : entries_spell(command, false, text, CELL_TEXT);
}

/* Write "t4", "[t4]" or "(t4)", and return the length. */
static int spell_term(const struct log_cell *cell, const char *prefix, char text[static CELL_TEXT])
{
    return snprintf(text, CELL_TEXT,
                    cell->content == UNCOMMITTED ? "[%s%llu]"
                    : cell->content == VOLATILE  ? "(%s%llu)"
                                                 : "%s%llu",
                    prefix, U(cell->term));
}

/* Draw a text from column x. If it does not fit, end it with an ellipsis. */
static void put_cut(const struct area *place, int y, int x, enum ink ink, const char *text)
{
    int room = place->columns - x, length = text_fit(text, room - 1);
    if (text_width(text) <= room) {
        put_text(place, y, x, ink, "%s", text);
        return;
    }

    if (length > 0 && text[length - 1] == ' ') length--;
    put_glyph(place, y, put_text(place, y, x, ink, "%.*s", length, text), ink, GLYPH_MORE_RIGHT);
}

/* Return the column at which the text begins. */
static int put_centered(const struct area *place, int y, enum ink ink, const char *text)
{
    int x = MAX_OF(place->columns + 1 - text_width(text), 0) / 2;
    put_cut(place, y, x, ink, text);
    return x;
}

/* ---- backgrounds ---- */

static bool is_pending(const struct log_cell *cell)
{
    return cell->content == UNCOMMITTED || cell->content == VOLATILE;
}

static enum ink fill_ink(const struct model *model, const struct log_cell *cell)
{
    if (cell->content == DOOMED) return ink_of_doomed(model);
    if (is_pending(cell)) return ink_of_pending(model, cell->term);
    return cell->is_dimmed ? INK_BAR_QUIET : ink_of_committed(model, cell->term);
}

/* Continue a fill with half blocks in row y, which may be just outside of `place`. */
static void put_edge(const struct area *place, int y, enum ink ink)
{
    struct area row = area_part(place, y, 0, 1, place->columns);
    if (row.theme->scheme != VIZ_256 || row.theme->ascii) return;

    put_fill(&row, 0, 0, row.columns, ink_of_edge(ink),
             glyph_char(row.theme, y <= 0 ? GLYPH_LOWER_HALF : GLYPH_UPPER_HALF));
}

void cell_fill(const struct area *place, enum ink ink, const char *text)
{
    int top = place->rows > 1, bottom = top && place->rows % 2 == 1;
    for (int y = top; y < place->rows - bottom; y++)
        put_fill(place, y, 0, place->columns, ink, L' ');

    if (top) put_edge(place, 0, ink);
    if (bottom) put_edge(place, place->rows - 1, ink);
    put_centered(place, place->rows / 2, ink, text);
}

/* ---- compact cells ---- */

void cell_paint_band(const struct area *row, const struct grid *grid, const struct log_cell *cell)
{
    /* a word or a letter keeps users from mistaking the term for an index */
    const char *prefix = grid->term_prefix;
    bool has_room = row->columns >= (int)strlen("[term ]") + grid_digits(cell->term);
    if (prefix[0] == '\0') prefix = has_room ? "term " : "t";

    /* without a fill for the terms, the cells of close logs do not merge */
    bool is_bare = grid->is_close && cell->content != DOOMED;
    enum ink ink = is_bare ? ink_of_term(grid->model, cell->term) : fill_ink(grid->model, cell);
    put_fill(row, 0, 0, row->columns, ink, L' ');
    if (grid->has_edges) put_edge(row, -1, ink);

    char text[CELL_TEXT];
    int x = spell_term(cell, prefix, text) < row->columns;
    if (cell->content == DOOMED) x += put_glyph(row, 0, 0, ink, GLYPH_DELETED);
    put_text(row, 0, x, ink, "%s", text);
}

static void paint_command_row(const struct area *row, const struct grid *grid,
                              const struct log_cell *cell)
{
    /* a neutral fill keeps the logs less bright than the diagram */
    bool is_neutral =
        cell->content == COMMITTED && !grid->is_close && row->theme->scheme == VIZ_256;
    bool is_noop = preview_is_noop(cell->command);
    enum ink fill = fill_ink(grid->model, cell), ink = fill;
    if (is_neutral) {
        fill = ink_of_pending(grid->model, cell->term);
        ink = is_noop ? INK_BAR_QUIET : INK_BAR;
    }
    put_fill(row, 0, 0, row->columns, ink, L' ');
    if (grid->has_edges) put_edge(row, 1, fill);

    char text[CELL_TEXT];
    int length = spell_command(cell->command, row->columns, text);
    if (cell->is_run) put_glyph(row, 0, row->columns / 2, ink, GLYPH_OLDER);
    else if (!row->is_big || (int)strcspn(text, " ") <= row->columns) /* no part of a word */
        put_cut(row, 0, length < row->columns, ink, text);
}

/* ---- wide cells ---- */

/* Draw the term in block digits, followed by the command. Return false if they do not fit. */
static bool paint_block_term(const struct area *place, const struct grid *grid,
                             const struct log_cell *cell, enum ink ink)
{
    enum { MARGINS = 2, GAP = 2 };
    char digits[24], command[CELL_TEXT];
    int width = snprintf(digits, sizeof(digits), "%llu", U(cell->term)) * BLOCK_DIGIT_COLUMNS - 1;
    int length = spell_command(cell->command, place->columns - MARGINS - width - GAP, command);
    if (length > 0) width += GAP + length;
    if (width + MARGINS > place->columns) return false;

    if (is_pending(cell)) { /* the outline becomes a pair of brackets */
        put_fill(place, 0, 1, place->columns - 2, INK_PLAIN, L' ');
        put_fill(place, place->rows - 1, 1, place->columns - 2, INK_PLAIN, L' ');
    }

    bool has_word = grid->has_commands && width + MARGINS + (int)strlen("term ") <= place->columns;
    const char *word = has_word ? "term " : "";
    int y = place->rows / 2;
    int x = put_text(place, y, (place->columns - width - (int)strlen(word)) / 2, ink, "%s", word);
    x = put_blocks(place, place->rows - 2, x, ink, FONT_SMALL, digits);
    put_text(place, y, x + GAP - 1, ink, "%s", command);
    return true;
}

/* The command follows the term, or is below it in a tall and narrow cell. */
static void paint_centered(const struct area *place, const struct grid *grid,
                           const struct log_cell *cell)
{
    enum { SIDE_BY_SIDE_COLUMNS = 22 };
    bool has_outline = is_pending(cell) && place->rows > 1, is_doomed = cell->content == DOOMED;
    enum ink ink = fill_ink(grid->model, cell);
    if (has_outline) ink = cell->is_dimmed ? INK_FAINT : ink_of_term(grid->model, cell->term);

    if (has_outline) put_box(place, ink);
    else cell_fill(place, ink, "");
    if (grid->has_block_digits && !is_doomed && paint_block_term(place, grid, cell, ink)) return;

    char term[CELL_TEXT], command[CELL_TEXT], text[2 * CELL_TEXT + 4];
    int y = place->rows / 2, room = place->columns - BORDERS * has_outline;
    int length = spell_term(cell, grid->term_prefix, term);
    const char *cross = !is_doomed ? "" : length + 2 <= room ? "  " : " ";
    bool is_roomy = place->columns >= SIDE_BY_SIDE_COLUMNS;
    bool is_stacked = place->rows > 1 && !is_roomy && cell->command != NULL;

    if (is_stacked) {
        struct area inside = area_part(place, y--, has_outline, 1, room);
        spell_command(cell->command, room, command);
        put_centered(&inside, 0, ink, command);
        if (!has_outline) put_fill(place, y, 0, room, ink, L' ');
        command[0] = '\0';
    } else spell_command(cell->command, room - length - (int)strlen(cross) - 1 - is_roomy, command);

    int gap = command[0] != '\0' ? 1 + is_roomy : 0;
    struct area row = area_part(place, y, has_outline, 1, room);
    snprintf(text, sizeof(text), "%s%s%*s%s", cross, term, gap, "", command);
    if (length > room) row = area_part(place, y, 0, 1, place->columns); /* cover the outline */
    int x = put_centered(&row, 0, ink, text);
    if (is_doomed) put_glyph(&row, 0, x, ink, GLYPH_DELETED);
}

/* ---- all cells ---- */

void cell_paint(const struct area *place, const struct grid *grid, const struct log_cell *cell)
{
    struct area top = area_part(place, 0, 0, 1, place->columns);
    struct area below = area_part(place, 1, 0, 1, place->columns);

    if (cell->content == COMPACTED || cell->content == UNKNOWN) {
        const struct area *filled = grid->is_wide ? place : &top;
        cell_fill(filled, INK_BADGE, "");
        if (!grid->is_wide && grid->has_commands && !grid->is_close)
            cell_fill(&below, INK_BADGE, "");
        if (grid->has_edges) {
            put_edge(&top, -1, INK_BADGE);
            put_edge(&below, 1, INK_BADGE);
        }
        put_glyph(filled, filled->rows / 2, filled->columns / 2, INK_BADGE,
                  cell->content == COMPACTED ? GLYPH_COMPACTED : GLYPH_UNKNOWN);
    } else if (grid->is_wide || grid->term_prefix[0] == '\0') paint_centered(place, grid, cell);
    else {
        cell_paint_band(&top, grid, cell);
        if (grid->has_commands) paint_command_row(&below, grid, cell);
    }
}

bool cell_paint_deleted(const struct area *row, const struct grid *grid, uint32_t id,
                        uint64_t index, const char *prefix)
{
    const struct model *model = grid->model;
    uint64_t term = entries_deleted_term(model, id, index);
    struct area place = grid_place(row, grid, index);
    if (term == 0 || place.columns == 0) return false;

    char name[CELL_TEXT], text[2 * CELL_TEXT];
    bool was_committed = entries_was_committed(model, index, term);
    int columns = grid->is_wide ? place.columns : (int)strlen("^ was x=right! ");
    int room = columns - (int)(strlen(prefix) + strlen("was "));
    int length =
        spell_command(entries_find(model->texts, id, index, term), room - was_committed, name);
    if (length == 0 || length > room - was_committed)
        length = snprintf(name, sizeof(name), "term %llu", U(term));

    const char *warning = length + (int)strlen(" (committed)") <= room ? " (committed)" : "!";
    snprintf(text, sizeof(text), "%swas %s%s", prefix, name, was_committed ? warning : "");
    length = text_width(text);
    if (!grid->is_wide && length > place.columns)
        place =
            area_part(row, 0, MIN_OF(place.x - row->x, row->columns - length), row->rows, length);

    cell_fill(&place, was_committed ? INK_BADGE_DEAD : INK_BADGE_DELETED, text);
    return true;
}
