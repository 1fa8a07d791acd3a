/* viz/paint/wide_cells.c - fits the term and the command of an entry into a cell. */
#include "viz/paint/wide_cells.h"

#include "record/recording.h"
#include "viz/model/entries.h"

#include <inttypes.h>
#include <string.h>

enum { WORD_COLUMNS = 4, COMMAND_SIZE = 100 };
enum { WORDY_WIDTH = 15 }; /* a cell of this width has room for the word "term" and a command */

struct area wide_cell_of(const struct area *row, const struct cells *cells, uint64_t index)
{
    if (index < cells->first ||
        index - cells->first >= (uint64_t)MAX_OF(row->columns - cells->left, 0) / cells->width)
        return area_part(row, 0, 0, 0, 0);
    return area_part(row, 0, cells->left + (int)(index - cells->first) * cells->width, row->rows,
                     cells->width - 1);
}

/* Draw a text from column x. If it does not fit, end it with an ellipsis. */
static void put_clipped(const struct area *cell, int y, int x, enum ink ink, const char *text)
{
    int length = (int)strlen(text), room = cell->columns - x;
    if (length <= room) {
        put_text(cell, y, x, ink, "%s", text);
        return;
    }
    length = MAX_OF(room - 1, 0);
    if (length > 0 && text[length - 1] == ' ') length--;
    put_glyph(cell, y, put_text(cell, y, x, ink, "%.*s", length, text), ink, GLYPH_MORE_RIGHT);
}

void wide_cell_center(const struct area *cell, enum ink ink, const char *text)
{
    put_clipped(cell, cell->rows / 2, MAX_OF(cell->columns + 1 - (int)strlen(text), 0) / 2, ink,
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

/* Return a command without its quotes, and "put color red" as "color=red". It may be NULL. */
static const char *spell_command(const char *command, char text[static COMMAND_SIZE])
{
    char key[48], value[48];
    if (command == NULL) return NULL;
    if (sscanf(command, "put %47s %47[^\n]", key, value) == 2) {
        char *end = strrchr(value, ';'); /* the load ends its values with ";" and padding */
        if (end != NULL && end > value && (end[1] == '\0' || end[1] == '~')) *end = '\0';
        snprintf(text, COMMAND_SIZE, "%s=%s", key, value);
    } else if (sscanf(command, "\"%47[^\"]", text) != 1)
        snprintf(text, COMMAND_SIZE, "%s", command);
    return text;
}

/* Return the value of a long write, or NULL for any other command. */
static const char *drop_key(const char *command)
{
    const char *end = command + strcspn(command, " =");
    return *end == '=' && strlen(command) > COMMAND_LENGTH ? end + 1 : NULL;
}

/* Shorten "color=red" to "red" if necessary. Return NULL if not even that fits. */
static const char *fit_command(const char *command, int columns)
{
    if (command != NULL && (int)strlen(command) > columns) command = drop_key(command);
    return command != NULL && (int)strlen(command) <= columns ? command : NULL;
}

/* Write a command. If a write does not fit in `columns`, keep only its value. */
static void shorten_command(const char *command, int columns, char text[static COMMAND_SIZE])
{
    int length = (int)strlen(spell_command(command, text));
    const char *equals = strncmp(command, "put ", 4) == 0 ? strchr(text, '=') : NULL;
    if (equals != NULL && length > MAX_OF(COMMAND_LENGTH, columns))
        memmove(text, equals + 1, strlen(equals + 1) + 1);
}

void wide_cell_put_command(const struct area *row, enum ink ink, const char *command)
{
    char text[COMMAND_SIZE];
    if (command == NULL) return;
    shorten_command(command, row->columns - (row->is_big ? 2 : 0), text);
    /* in big type, a part of the first word is not worth showing */
    if (row->is_big && (int)strcspn(text, " ") > row->columns) return;
    put_clipped(row, 0, (int)strlen(text) < row->columns, ink, text);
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
    const char *word = fit_command(command, cell->columns - (is_filled ? 0 : 2));
    if (word != NULL && drop_key(command) != NULL) word = drop_key(command);
    /* all cells leave room for a short word, so that their digits have the same size */
    int margins = word != NULL ? 3 + MAX_OF((int)strlen(word), WORD_COLUMNS) : 2;
    bool is_large = cell->rows >= LARGE_CELL_ROWS && cell->columns > 7 * length + margins;
    int width = length * (is_large ? 7 : BLOCK_DIGIT_COLUMNS) - 1;
    if (!wide_cell_has_block_digits(cell) || cell->columns < width + margins) return false;
    const char *shown = fit_command(command, cell->columns - width - (is_filled ? 4 : 6));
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

enum ink wide_cell_name_overwritten(struct out *out, const struct model *model, uint32_t id,
                                    uint64_t index, int columns)
{
    char spelled[COMMAND_SIZE];
    uint64_t term = entries_deleted_term(model, id, index);
    const char *command = spell_command(entries_text(model->texts, id, index, term), spelled);
    bool was_committed = entries_was_committed(model, index, term);
    size_t start = out->length;
    command = fit_command(command, columns - (int)strlen("was ") - was_committed);
    if (command == NULL) out_add(out, "was term %" PRIu64, term);
    else out_add(out, "was %s", command);
    bool has_room = (int)(out->length - start + strlen(" (committed)")) <= columns;
    if (was_committed) out_add(out, "%s", has_room ? " (committed)" : "!");
    return was_committed ? INK_BADGE_DEAD : INK_BADGE_DELETED;
}

void wide_cell_put_overwritten(const struct area *row, const struct model *model, uint32_t id,
                               uint64_t index, const char *prefix)
{
    char text[128];
    struct out out = { .text = text, .size = sizeof(text) };
    if (entries_deleted_term(model, id, index) == 0) return;
    out_add(&out, "%s", prefix);
    int columns = row->columns - (int)out.length;
    wide_cell_fill(row, wide_cell_name_overwritten(&out, model, id, index, columns), text);
}

/* Draw an entry in the color of its term. As in all other views, a committed entry is filled, and
 * an uncommitted entry is in brackets. In a narrow outline, the term is on the upper edge. */
static void paint_entry(const struct area *cell, const struct cells *cells,
                        const struct model *model, uint32_t id, uint64_t index, uint64_t term)
{
    char text[128], spelled[COMMAND_SIZE];
    struct out out = { .text = text, .size = sizeof(text) };
    bool is_filled = index <= model->cluster.peer[id].page.commit_index;
    bool is_wordy = cells->has_commands && cells->width >= WORDY_WIDTH;
    const char *command = cells->has_commands ? entries_text(model->texts, id, index, term) : NULL;
    command = spell_command(command, spelled);
    enum ink ink = is_filled ? ink_of_committed(model, term) : ink_of_term(model, term);
    if (peer_in(cells->dimmed, id)) ink = is_filled ? INK_BAR_QUIET : INK_FAINT;
    const char *label = is_wordy                                        ? "term "
                        : cells->has_commands || cells->has_plain_names ? "t"
                                                                        : "";
    if (paint_block_entry(cell, term, command, is_filled, ink)) return;
    out_add(&out, is_filled ? "%s%" PRIu64 : "[%s%" PRIu64 "]", label, term);
    int gap = is_wordy && cells->width < WORDY_WIDTH + 8 ? 1 : 2;
    int outline = !is_filled && cell->rows > 1 ? 2 : 0;
    int room = cell->columns - (int)strlen(text) - outline;
    if (outline == 0 && fit_command(command, room - gap) == NULL) gap = 1;
    const char *beside = fit_command(command, room - gap);
    const char *alone = fit_command(command, cell->columns - outline);
    if (beside != NULL) out_add(&out, "%*s%s", gap, "", beside);
    if (is_filled && cell->rows > BLOCK_ROWS && beside == NULL && alone != NULL) {
        struct area above = area_part(cell, cell->rows / 2 - 1, 0, 1, cell->columns);
        wide_cell_fill(cell, ink, alone);
        wide_cell_center(&above, ink, text);
    } else if (is_filled) wide_cell_fill(cell, ink, text);
    else if (cell->rows == 1) wide_cell_fill(cell, ink_of_pending(model, term), text);
    else if (outline > 0 && beside == NULL && alone != NULL) {
        struct area edge = area_part(cell, 0, 0, 1, cell->columns);
        put_hollow(cell, ink, alone);
        wide_cell_center(&edge, ink, text);
    } else put_hollow(cell, ink, text);
}

/* Draw an entry with its term above its command, and below them the entry that it has replaced.
 * If the cell has too few rows for that, the term and the command are side by side. */
static void paint_labeled_entry(const struct area *cell, const struct model *model, uint32_t id,
                                uint64_t index, uint64_t term, bool is_doomed)
{
    char text[160], shown[COMMAND_SIZE] = "";
    struct out out = { .text = text, .size = sizeof(text) };
    bool is_committed = index <= model->cluster.peer[id].page.commit_index;
    enum ink ink = is_doomed      ? ink_of_doomed(model)
                   : is_committed ? ink_of_committed(model, term)
                                  : ink_of_pending(model, term);
    const char *command = entries_text(model->texts, id, index, term);
    bool has_old = !is_doomed && entries_overwritten_term(model, id, index) != 0;
    bool is_inline = cell->rows == 1 || (has_old && cell->rows <= BLOCK_ROWS);
    int y = MAX_OF(cell->rows / 2 - 1, 0);
    out_add(&out, is_committed || is_doomed ? "%s%" PRIu64 : "[%s%" PRIu64 "]",
            !is_inline && cell->columns > 9 ? "term " : "t", term);
    int taken = is_inline ? (int)strlen(text) + 1 + 2 * is_doomed : 0;
    if (command != NULL) shorten_command(command, cell->columns - taken, shown);
    if (command != NULL && is_inline) out_add(&out, " %s", shown);
    struct area top = area_part(cell, y, 0, 1, cell->columns);
    struct area old = area_part(cell, y + 2 - is_inline, 0, 1, cell->columns);
    wide_cell_fill(cell, ink, is_inline ? "" : shown);
    wide_cell_fill(&top, ink, is_doomed ? "" : text);
    if (is_doomed) {
        int x = MAX_OF((top.columns - (int)strlen(text) + 1) / 2, 2);
        put_glyph(&top, 0, x - 2, ink, GLYPH_DELETED);
        put_clipped(&top, 0, x, ink, text);
    }
    if (has_old && cell->rows > 1) wide_cell_put_overwritten(&old, model, id, index, "");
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
