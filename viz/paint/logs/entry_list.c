/* viz/paint/logs/entry_list.c - log entries as a list: one entry per row, with its command and the
 * peers that have stored, committed and applied it. */
#include "viz/paint/paint.h"

#include "base/character.h"
#include "base/text_mark.h"
#include "replay/model/entries.h"
#include "replay/model/summary/quorum_text.h"
#include "viz/view/log_selection.h"

#include <inttypes.h>
#include <string.h>

enum { INDEX = 1, INDEX_WIDTH = 7, TERM = 10, COMMAND = 16, COMMAND_MAX = 48, GAP = 2 };
/* in clusters with more peers, show the size of a set instead of its members */
enum { DIGITS_MAX = 9 };
enum { ITEMS_MIN = 24 };  /* screen columns needed for the list of keys and values */
enum { LEGEND_ROWS = 7 }; /* a shorter list has no row for a legend */
enum { NARROW = 78 };     /* below this width, only two peer sets are shown */

/* The columns on the right. Each shows a set of peers, such as those that have stored the entry. */
static const struct {
    const char *title;
    size_t offset; /* offset of the column's set in struct entry_copies */
    bool in_narrow;
} columns[] = {
    { "on peers", offsetof(struct entry_copies, logs), true },
    { "on disk", offsetof(struct entry_copies, durable), false },
    { "committed", offsetof(struct entry_copies, committed), true },
    { "applied", offsetof(struct entry_copies, applied), false },
};

/* Return the width of each peer in a set. Leave a space between peers if possible, because "124"
 * looks like one number. */
static int peer_columns(const struct area *area, const struct model *model)
{
    return model->cluster.slots <= 5 || area->columns >= 2 * NARROW ? 2 : 1;
}

/* Return the width of a column with the gap before it, or 0 if there is no room for the column. */
static int width_of(size_t column, const struct area *area, const struct model *model)
{
    if (area->columns < NARROW && !columns[column].in_narrow) return 0;
    int peers = (int)model->cluster.slots;
    int width = peers > DIGITS_MAX ? 5 : (peers - 1) * peer_columns(area, model) + 1;
    return GAP + MAX_OF((int)strlen(columns[column].title), width) + 1;
}

/* Return the column at which the sets of peers start. The command gets the remaining width, up to
 * COMMAND_MAX. */
static int sets_column(const struct area *area, const struct model *model)
{
    int width = 0;
    for (size_t i = 0; i < COUNT(columns); i++) width += width_of(i, area, model);
    return MIN_OF(area->columns - width, COMMAND + COMMAND_MAX);
}

/* Draw a set of peers: each peer's number in its own column or, in large clusters, only the size of
 * the set. */
static void put_set(const struct area *area, int y, int x, const struct model *model, peer_set set)
{
    if (model->cluster.slots > DIGITS_MAX) {
        put_text(area, y, x, INK_PLAIN, "%s",
                 quorum_fraction(&model->cluster, PEER_NONE, set).text);
        return;
    }
    for (uint32_t id = 1; id <= model->cluster.slots; id++, x += peer_columns(area, model)) {
        if (peer_in(set, id)) put_text(area, y, x, INK_PLAIN, "%u", id);
        else put_glyph(area, y, x, INK_FAINT, GLYPH_DOT);
    }
}

static void paint_titles(const struct area *area, const struct model *model)
{
    int x = sets_column(area, model);
    put_text(area, 0, INDEX, INK_TITLE, "%*s", INDEX_WIDTH, "index");
    put_text(area, 0, TERM, INK_TITLE, "term");
    put_text(area, 0, COMMAND, INK_TITLE, "command");
    for (size_t i = 0; i < COUNT(columns); i++) {
        int width = width_of(i, area, model);
        if (width > 0) put_text(area, 0, x + GAP, INK_TITLE, "%s", columns[i].title);
        x += width;
    }
}

/* Return true if a different command in a nearby row begins with the same `width`. */
static bool has_twin(const struct entry_texts *texts, const struct preview_entry *entry, int width)
{
    enum { NEARBY = 64 };
    size_t shown = (size_t)text_fit(entry->text, width);
    for (uint64_t i = entry->index - MIN_OF(entry->index, NEARBY); i < entry->index + NEARBY; i++)
        for (uint32_t k = 0; k < TEXTS_PER_INDEX; k++) {
            const struct preview_entry *other = &texts->texts[i % TEXT_INDEXES][k].entry;
            bool begins_alike = other->index == i && memcmp(other->text, entry->text, shown) == 0;
            if (begins_alike && strcmp(other->text, entry->text) != 0) return true;
        }
    return false;
}

/* End a command before column `end`, with a mark if two rows would read the same. */
static void paint_cut(const struct area *cell, int y, int end, const struct preview_entry *entry,
                      const struct entry_texts *texts)
{
    char mark[TEXT_MARK_BYTES + 1] = "";
    uint32_t hash;
    if (!text_mark_read(entry->text, &hash)) hash = text_mark_of(entry->text, strlen(entry->text));

    bool has_room = end - COMMAND >= 2 * TEXT_MARK_BYTES;
    if (has_room && !entry->is_load && has_twin(texts, entry, end - COMMAND - 1))
        text_mark_add(&(struct out){ mark, sizeof(mark), 0 }, hash);

    int x = end - (int)strlen(mark);
    put_glyph(cell, y, x - 1, INK_QUIET, GLYPH_MORE_RIGHT);
    put_text(cell, y, x, INK_QUIET, "%s", mark);
}

static void paint_command(const struct area *area, int y, int x, const struct entry_copies *copies,
                          const struct model *model, const struct view *view)
{
    struct area cell = *area;
    cell.columns = x;
    const struct preview_entry *entry = copies->command;
    int length = entry != NULL ? preview_length(entry) : 0;
    if (entry != NULL && entry->is_duplicate) { /* the mark matters more than the command's end */
        int end = MIN_OF(COMMAND + length + 1, x - (int)strlen("(retry)"));
        put_either(&cell, y, end, INK_WARN, "(a client's retry)", "(retry)");
        x = cell.columns = end - 1;
    }

    if (entry != NULL) put_text(&cell, y, COMMAND, INK_PLAIN, "%.*s", length, entry->text);
    else
        put_text(&cell, y, COMMAND, INK_QUIET,
                 view->replay                            ? "not recorded"
                 : copies->index > entries_newest(model) ? "not known yet"
                                                         : "no longer known");
    if (preview_is_noop(entry)) {
        int end = COMMAND + length + 1;
        put_either(&cell, y, end, INK_QUIET, "(new leader)", "(election)");
    }
    if (entry != NULL && COMMAND + text_prefix_width(entry->text, (size_t)length) > x)
        paint_cut(&cell, y, x, entry, model->texts);
}

static void paint_entry_copies(const struct area *area, int y, const struct entry_copies *copies,
                               const struct model *model, const struct view *view)
{
    int x = sets_column(area, model);
    if (copies->term == 0) put_glyph(area, y, TERM + 3, INK_QUIET, GLYPH_UNKNOWN);
    else put_number(area, y, TERM, ink_of_term(model, copies->term), 4, copies->term);
    paint_command(area, y, x, copies, model, view);
    if (copies->deleted != 0) {
        x = put_text(area, y, x + GAP, INK_WARN, "deleted on");
        for (uint32_t id = 1; id <= model->cluster.slots; id++)
            if (peer_in(copies->deleted, id)) x = put_text(area, y, x, INK_WARN, " %u", id);
        return;
    }
    for (size_t i = 0; i < COUNT(columns); i++) {
        int width = width_of(i, area, model);
        peer_set set;
        memcpy(&set, (const char *)copies + columns[i].offset, sizeof(set));

        /* the peers pass over such an entry, but its command has already been applied */
        bool is_skipped = copies->command != NULL && copies->command->is_duplicate &&
                          columns[i].offset == offsetof(struct entry_copies, applied);
        if (width > 0 && is_skipped) put_text(area, y, x + GAP, INK_WARN, "duplicate");
        else if (width > 0) put_set(area, y, x + GAP, model, set);
        x += width;
    }
}

/* Draw all entries at `index`, starting at row y. Return the row after them. */
static int paint_index(const struct area *area, int y, uint64_t index, const struct model *model,
                       const struct view *view)
{
    struct entry_copies found[ENTRIES_AT_MAX];
    int count = (int)entries_at(model, index, found), rows = MAX_OF(count, 1);
    bool chosen =
        index == log_selection(view, model) && (view->pane == PANE_LOG || view->entry != 0);
    int first = y + rows > 0 ? MAX_OF(y, 0) : y; /* the first visible row of the list */
    if (chosen) put_glyph(area, first, 0, INK_SELECTED, GLYPH_SELECTED);
    for (int row = first; row < y + rows; row++)
        put_number(area, row, INDEX, chosen ? INK_SELECTED : INK_PLAIN, INDEX_WIDTH, index);
    put_hit(area, y, 0, rows, area->columns, (struct hit){ HIT_ENTRY, index, 0 });
    for (int i = 0; i < count; i++) paint_entry_copies(area, y + i, &found[i], model, view);
    if (count == 0) put_text(area, first, COMMAND, INK_QUIET, "in snapshots");
    return y + rows;
}

static int rows_of(const struct model *model, uint64_t index)
{
    struct entry_copies found[ENTRIES_AT_MAX];
    return MAX_OF((int)entries_at(model, index, found), 1);
}

/* Return the row of the selected entry. It is in the middle, or closer to an edge if the entry is
 * near an end of the log. */
static int row_of(const struct model *model, uint64_t index, uint64_t last, int rows)
{
    int older = 0, newer = 0;
    for (uint64_t i = index - 1; i >= 1 && older < rows; i--) older += rows_of(model, i);
    for (uint64_t i = index; i <= last && newer < rows; i++) newer += rows_of(model, i);
    return MIN_OF(older, MAX_OF(rows / 2, rows - newer));
}

/* If there is room on the right, draw the keys in the selected peer's state machine. */
static void paint_items(const struct area *area, const struct model *model, uint32_t id)
{
    int x = sets_column(area, model);
    for (size_t i = 0; i < COUNT(columns); i++) x += width_of(i, area, model);
    x += 2 * GAP;
    if (area->columns - x < ITEMS_MIN || !entries_have_state(model, id)) return;
    put_text(area, 0, x, INK_TITLE, "state of %u: %" PRIu64 " keys", id,
             model->texts->state[id].keys);
    struct preview_item items[PREVIEW_ITEMS];
    int count = (int)entries_sorted_items(model->texts, id, items);
    for (int i = 0; i < count; i++) put_text(area, 1 + i, x, INK_PLAIN, "%s", items[i].text);
}

void paint_entries(const struct area *area, const struct model *model, const struct view *view)
{
    uint64_t index = log_selection(view, model);
    uint64_t last = view->entry == 0 ? entries_newest(model) : model->cluster.log_end;
    struct entry_copies found[ENTRIES_AT_MAX];
    /* deleted entries can lie beyond the end of all logs */
    for (int i = 0; i < area->rows / 2 && last >= model->cluster.log_end &&
                    entries_at(model, last + 1, found) > 0;
         i++)
        last++;
    bool has_legend = area->rows >= LEGEND_ROWS && model->cluster.slots <= DIGITS_MAX;
    struct area list = area_part(area, 1, 0, area->rows - 1 - has_legend, area->columns);
    bool drawn[GLYPH_COUNT] = { false };
    list.drawn = drawn;
    if (index == 0) {
        put_text(area, 0, 1, INK_QUIET, "no log entries to show");
        return;
    }
    paint_titles(area, model);
    paint_items(area, model, view->selected);
    int y = row_of(model, index, last, list.rows);
    /* go back to the first visible entry */
    while (y > 0 && index > 1) y -= rows_of(model, --index);
    while (y < list.rows && index <= last) y = paint_index(&list, y, index++, model, view);
    if (has_legend && drawn[GLYPH_DOT])
        put_symbol(area, area->rows - 1, sets_column(area, model) + GAP, INK_QUIET, GLYPH_DOT,
                   "not on this peer");
}
