/* viz/paint/wide_cells.c - fits the term and the command of an entry into a cell. */
#include "viz/paint/wide_cells.h"

#include "viz/model/entries.h"
#include "viz/model/recording.h"

#include <inttypes.h>
#include <string.h>

enum { WORD_COLUMNS = 4 };
enum { WORDY_WIDTH = 15 }; /* a cell of this width has room for the word "term" and a command */

struct area wide_cell_of(const struct area *row, const struct cells *cells, uint64_t index)
{
    if (index < cells->first ||
        index - cells->first >= (uint64_t)MAX_OF(row->columns - cells->left, 0) / cells->width)
        return area_part(row, 0, 0, 0, 0);
    return area_part(row, 0, cells->left + (int)(index - cells->first) * cells->width, row->rows,
                     cells->width - 1);
}

void wide_cell_center(const struct area *cell, enum ink ink, const char *text)
{
    put_text(cell, cell->rows / 2, MAX_OF(cell->columns + 1 - (int)strlen(text), 0) / 2, ink, "%s",
             text);
}

void wide_cell_fill(const struct area *cell, enum ink ink, const char *text)
{
    int top = cell->rows > 1, bottom = top && cell->rows % 2 == 1;
    for (int y = top; y < cell->rows - bottom; y++) put_fill(cell, y, 0, cell->columns, ink, L' ');
    wide_cell_center(cell, ink, text);
    if (!top || cell->theme->scheme != VIZ_256 || cell->theme->ascii) return;
    put_fill(cell, 0, 0, cell->columns, ink_of_edge(ink),
             glyph_char(cell->theme, GLYPH_LOWER_HALF));
    if (!bottom) return;
    put_fill(cell, cell->rows - 1, 0, cell->columns, ink_of_edge(ink),
             glyph_char(cell->theme, GLYPH_UPPER_HALF));
}

/* Draw a cell without a background. If it has several rows, it gets an outline. */
static void put_hollow(const struct area *cell, enum ink ink, const char *text)
{
    int bottom = cell->rows - 1, right = cell->columns - 1;
    for (int y = 0; bottom > 0 && y <= bottom; y++) {
        bool is_edge = y == 0 || y == bottom;
        if (is_edge) put_fill(cell, y, 0, right, ink, glyph_char(cell->theme, GLYPH_RULE));
        put_glyph(cell, y, 0, ink,
                  !is_edge ? GLYPH_DIVIDER
                  : y == 0 ? GLYPH_TOP_LEFT
                           : GLYPH_BOTTOM_LEFT);
        put_glyph(cell, y, right, ink,
                  !is_edge ? GLYPH_DIVIDER
                  : y == 0 ? GLYPH_TOP_RIGHT
                           : GLYPH_BOTTOM_RIGHT);
    }
    wide_cell_center(cell, ink, text);
}

const char *wide_cell_fit_command(const char *command, int columns)
{
    while (command != NULL && (int)strlen(command) > columns)
        if ((command = strchr(command, ' ')) != NULL) command++;
    return command;
}

void wide_cell_put_command(const struct area *row, enum ink ink, const char *command)
{
    char key[48], value[48], text[100];
    if (command == NULL) return;
    bool is_put = sscanf(command, "put %47s %47[^\n]", key, value) == 2;
    size_t length = is_put ? strlen(value) : 0;
    if (length > 1 && value[length - 1] == ';') value[length - 1] = '\0'; /* a value of the load */
    if (is_put) snprintf(text, sizeof(text), "%s=%s", key, value);
    else if (sscanf(command, "\"%47[^\"]", text) != 1) snprintf(text, sizeof(text), "%s", command);
    if ((int)strlen(text) > MAX_OF(COMMAND_LENGTH, row->columns - 2) && is_put)
        snprintf(text, sizeof(text), "%s", value);
    else if ((int)strlen(text) > row->columns - 2) text[strcspn(text, " ")] = '\0';
    put_text(row, 0, (int)strlen(text) < row->columns, ink, "%s", text);
    if ((int)strlen(text) > row->columns && !row->theme->ascii)
        put_glyph(row, 0, row->columns - 1, ink, GLYPH_MORE_RIGHT);
}

/* Draw the brackets around an uncommitted entry with block digits. */
static void put_tall_brackets(const struct area *cell, enum ink ink)
{
    put_hollow(cell, ink, "");
    put_fill(cell, 0, 1, cell->columns - 2, INK_PLAIN, L' ');
    put_fill(cell, cell->rows - 1, 1, cell->columns - 2, INK_PLAIN, L' ');
}

bool wide_cell_has_block_digits(const struct area *cell)
{
    return cell->is_big && cell->rows >= BLOCK_CELL_ROWS && !cell->theme->ascii;
}

/* Draw an entry with its term in block digits. Return false if the cell is too small, or if the
 * digits would take the place of the command. */
static bool paint_block_entry(const struct area *cell, uint64_t term, const char *command,
                              bool is_filled, enum ink ink)
{
    char digits[24];
    int length = snprintf(digits, sizeof(digits), "%" PRIu64, term), y = cell->rows / 2;
    const char *word = wide_cell_fit_command(command, cell->columns - (is_filled ? 0 : 2));
    if (word != NULL && strrchr(word, ' ') != NULL) word = strrchr(word, ' ') + 1;
    /* all cells leave room for a short word, so that their digits have the same size */
    int margins = word != NULL ? 3 + MAX_OF((int)strlen(word), WORD_COLUMNS) : 2;
    bool is_large = cell->rows >= LARGE_CELL_ROWS && cell->columns > 7 * length + margins;
    int width = length * (is_large ? 7 : BLOCK_DIGIT_COLUMNS) - 1;
    if (!wide_cell_has_block_digits(cell) || cell->columns < width + margins) return false;
    const char *shown = wide_cell_fit_command(command, cell->columns - width - (is_filled ? 4 : 6));
    int gap = shown != NULL ? 2 : 1;
    if (shown == NULL) shown = word;
    if (shown != NULL) width += gap + (int)strlen(shown);
    /* the command matters more than the word "term" */
    bool is_wordy = shown == command && cell->columns >= MAX_OF(width + 7, WORDY_WIDTH - 1);
    const char *label = is_wordy ? "term " : "";
    width += (int)strlen(label);
    if (is_filled) wide_cell_fill(cell, ink, "");
    else put_tall_brackets(cell, ink);
    int x = put_text(cell, y, (cell->columns - width) / 2, ink, "%s", label);
    x = put_blocks(cell, is_large ? 3 : cell->rows - 2, x, ink, is_large ? FONT_LARGE : FONT_SMALL,
                   digits);
    if (shown != NULL) put_text(cell, y, x + gap - 1, ink, "%s", shown);
    return true;
}

const char *wide_cell_unquote(const char *command, char *text, size_t size)
{
    if (command == NULL || command[0] != '"') return command;
    snprintf(text, size, "%.*s", (int)strcspn(command + 1, "\""), command + 1);
    return text;
}

/* Draw an entry in the color of its term. As in all other views, a committed entry is filled, and
 * an uncommitted entry is in brackets. In a narrow outline, the term is on the upper edge. */
static void paint_entry(const struct area *cell, const struct cells *cells,
                        const struct model *model, uint32_t id, uint64_t index, uint64_t term)
{
    char text[128], unquoted[128];
    struct out out = { .text = text, .size = sizeof(text) };
    bool is_filled = cells->hides_commits || index <= model->cluster.peer[id].page.commit_index;
    bool is_wordy = cells->has_commands && cells->width >= WORDY_WIDTH;
    const char *command = cells->has_commands ? entries_text(model->texts, id, index, term) : NULL;
    command = wide_cell_unquote(command, unquoted, sizeof(unquoted));
    enum ink ink = is_filled ? ink_of_committed(model, term) : ink_of_term(model, term);
    if (paint_block_entry(cell, term, command, is_filled, ink)) return;
    out_add(&out, is_filled ? "%s%" PRIu64 : "[%s%" PRIu64 "]", is_wordy ? "term " : "", term);
    int gap = is_wordy && cells->width < WORDY_WIDTH + 8 ? 1 : 2;
    int outline = !is_filled && cell->rows > 1 ? 2 : 0;
    int room = cell->columns - (int)strlen(text) - outline;
    if (outline == 0 && wide_cell_fit_command(command, room - gap) == NULL) gap = 1;
    const char *beside = wide_cell_fit_command(command, room - gap);
    const char *alone = wide_cell_fit_command(command, cell->columns - outline);
    if (beside != NULL) out_add(&out, "%*s%s", gap, "", beside);
    if (is_filled && cell->rows > BLOCK_ROWS && beside == NULL && alone != NULL) {
        struct area above = area_part(cell, cell->rows / 2 - 1, 0, 1, cell->columns);
        wide_cell_fill(cell, ink, alone);
        wide_cell_center(&above, ink, text);
    } else if (is_filled) wide_cell_fill(cell, ink, text);
    else if (outline > 0 && beside == NULL && alone != NULL) {
        struct area edge = area_part(cell, 0, 0, 1, cell->columns);
        put_hollow(cell, ink, alone);
        wide_cell_center(&edge, ink, text);
    } else put_hollow(cell, ink, text);
}

/* Draw an entry with its term above its command. A cell with one row has them side by side. */
static void paint_labeled_entry(const struct area *cell, const struct model *model, uint32_t id,
                                uint64_t index, uint64_t term, bool is_doomed)
{
    char text[48];
    bool is_committed = index <= model->cluster.peer[id].page.commit_index;
    enum ink ink = is_doomed      ? INK_BADGE_DEAD
                   : is_committed ? ink_of_committed(model, term)
                                  : ink_of_pending(model, term);
    const char *command = entries_text(model->texts, id, index, term);
    int length =
        snprintf(text, sizeof(text), is_committed || is_doomed ? "%s%" PRIu64 : "[%s%" PRIu64 "]",
                 cell->rows > 1 && cell->columns > 9 ? "term " : "", term);
    int padding = cell->rows >= LARGE_CELL_ROWS; /* above and below the command */
    struct area top = area_part(cell, cell->rows / 2 - 1 - padding, 0, 1, cell->columns);
    struct area band = area_part(cell, cell->rows / 2, 1, 1, cell->columns - 2);
    if (cell->rows == 1) {
        top = area_part(cell, 0, 0, 1, MIN_OF(length + 2, cell->columns));
        band = area_part(cell, 0, top.columns, 1, cell->columns - top.columns);
    }
    wide_cell_fill(cell, ink, "");
    wide_cell_fill(&top, ink, text);
    if (is_doomed)
        put_glyph(&top, 0, MAX_OF((top.columns - length + 1) / 2 - 2, 0), ink, GLYPH_DELETED);
    if (command == NULL) return;
    for (int y = cell->rows / 2 - padding; y <= cell->rows / 2 + padding; y++)
        put_fill(cell, y, band.x - cell->x, band.columns, INK_LABEL, L' ');
    wide_cell_put_command(&band, INK_LABEL, command);
}

const char *wide_cell_noop_note(const struct model *model, const struct view *view, bool shows_noop)
{
    if (shows_noop) return "noop: a new leader's empty entry";
    bool omits_noops =
        view->replay && model->recording != NULL && recording_omits_noops(model->recording);
    return omits_noops ? "this run has noops switched off" : "";
}

void paint_wide_cells(const struct area *row, const struct cells *cells, const struct model *model,
                      const struct view *view, uint32_t id)
{
    uint64_t term;
    for (uint64_t index = cells->first; index <= model->cluster.log_end; index++) {
        struct area cell = wide_cell_of(row, cells, index);
        enum entry_state found = state_entry(&model->cluster, id, index, &term);
        bool is_named = highlight_has_entry(view, model, id, index);
        uint64_t doomed = highlight_doomed_term(view, model, id, index);
        if (found == ENTRY_COMPACTED) {
            wide_cell_fill(&cell, INK_BADGE, "");
            put_glyph(&cell, cell.rows / 2, cell.columns / 2, INK_BADGE, GLYPH_COMPACTED);
        }
        if (found == ENTRY_MISSING)
            put_glyph(&cell, cell.rows / 2, cell.columns / 2, INK_FAINT, GLYPH_DOT);
        if (found == ENTRY_PRESENT && (doomed != 0 || (cells->has_labels && cell.rows > 1)))
            paint_labeled_entry(&cell, model, id, index, term, doomed != 0);
        else if (found == ENTRY_PRESENT) paint_entry(&cell, cells, model, id, index, term);
        if (is_named && found != ENTRY_MISSING && cell.columns > 0) highlight_entry(&cell);
    }
    uint64_t last = model->cluster.peer[id].page.last_index;
    if (last >= cells->first && wide_cell_of(row, cells, last).columns == 0)
        put_glyph(row, row->rows / 2, row->columns - 1, INK_STRONG, GLYPH_MORE_RIGHT);
}
