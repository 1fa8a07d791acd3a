/* viz/paint/write_list.c - draws one row for each of the user's recent writes. If not all fit, it
 * draws the latest news and the writes that are still open. */
#include "viz/paint/paint.h"

#include "viz/view/lesson_strip.h"

#include <string.h>

int writes_rows(const struct view *view)
{
    int rows = 0;
    for (uint32_t i = 0; i < WRITES && !view->past; i++) rows += view->writes.write[i].visible;
    return rows;
}

/* Draw the command and its status. If they don't fit, first drop the details of the status
 * (after the semicolon), then the end of the command. If `is_quiz` is true, do not foretell a
 * loss, so that a class or the reader of a lesson can predict it. */
static void paint_write(const struct area *area, int y, const struct write *write, bool is_quiz)
{
    static const enum ink inks[] = { [WRITE_WAITING] = INK_WARN,
                                     [WRITE_CONFLICTING] = INK_BAD,
                                     [WRITE_UNANSWERED] = INK_WARN,
                                     [WRITE_DONE] = INK_GOOD,
                                     [WRITE_FAILED] = INK_BAD };
    bool hides_loss = is_quiz && write->state == WRITE_CONFLICTING;
    const char *text = hides_loss ? write->waiting : write->status;
    int length = (int)strlen(write->line), status = (int)strlen(text);
    put_fill(area, y, 0, area->columns, INK_PLAIN, L' ');
    int x = 1;
    for (int i = status; i > 0 && x + length + 2 + status > area->columns; i--)
        if (text[i] == ';') status = i;
    int room = MAX_OF(area->columns - x - status - 2, 0);
    x = put_text(area, y, x, INK_PLAIN, "%.*s", room, write->line);
    if (length > room && room > 0) put_glyph(area, y, x - 1, INK_QUIET, GLYPH_MORE_RIGHT);
    x = put_text(area, y, x, INK_PLAIN, ": ");
    put_text(area, y, x, inks[hides_loss ? WRITE_WAITING : write->state], "%.*s", status, text);
}

/* Return how many visible writes have changed more recently than `write`. */
static int count_newer(const struct writes *writes, const struct write *write)
{
    int count = 0;
    for (uint32_t i = 0; i < WRITES; i++)
        count += writes->write[i].visible && writes->write[i].changed_ns > write->changed_ns;
    return count;
}

/* Return the priority of a write for a row; 0 is the highest. The latest change comes first. Open
 * writes follow, so that finished ones cannot hide a coming loss until they expire. */
static int rank_of(const struct writes *writes, const struct write *write)
{
    int newer = count_newer(writes, write);
    return newer == 0 || write->state <= WRITE_CONFLICTING ? newer : WRITES + newer;
}

static bool has_row(const struct writes *writes, const struct write *write, int rows)
{
    for (const struct write *other = writes->write; other < writes->write + WRITES; other++)
        rows -= other->visible && rank_of(writes, other) < rank_of(writes, write);
    return write->visible && rows > 0;
}

void paint_writes(const struct area *area, const struct view *view)
{
    const struct writes *writes = &view->writes;
    int y = area->rows; /* the newest write is in the last row */
    for (uint32_t i = 1; i <= WRITES && y > 0; i++) {
        const struct write *write = &writes->write[(writes->next + WRITES - i) % WRITES];
        if (has_row(writes, write, area->rows))
            paint_write(area, --y, write, view->big_type || strip_is_active(view));
    }
}
