/* viz/paint/write_list.c - draws the outcome of the user's recent writes in the status row, and
 * offers to explain a surprise. */
#include "viz/paint/paint.h"

#include "viz/paint/sentence.h"

#include <string.h>

enum { SHOWN = 2, GAP = 3 };

struct shown_write {
    const struct tracked_write *write;
    char line[sizeof(((struct tracked_write *)NULL)->line) + sizeof(" peer")];
    char status[SPANS_BYTES];
};

bool has_writes(const struct view *view)
{
    return !view->past && writes_are_visible(&view->writes);
}

/* Return how many visible writes have changed more recently than `write`. */
static int count_newer(const struct writes *writes, const struct tracked_write *write)
{
    int count = 0;
    for (uint32_t i = 0; i < WRITES; i++)
        count += writes->write[i].visible && writes->write[i].changed_ns > write->changed_ns;
    return count;
}

/* Return the priority of a write; 0 is the highest. The latest change comes first. Open
 * writes follow, so that finished ones cannot hide them until they expire. */
static int rank_of(const struct writes *writes, const struct tracked_write *write)
{
    int newer = count_newer(writes, write);
    return newer == 0 || write->state == WRITE_WAITING ? newer : WRITES + newer;
}

static bool is_shown(const struct writes *writes, const struct tracked_write *write)
{
    int places = SHOWN;
    for (const struct tracked_write *other = writes->write; other < writes->write + WRITES; other++)
        places -= other->visible && rank_of(writes, other) < rank_of(writes, write);
    return write->visible && places > 0;
}

/* List the writes with the highest priority, newest first, and return their number. */
static int choose_writes(struct shown_write shown[SHOWN], const struct view *view)
{
    const struct writes *writes = &view->writes;
    int count = 0;
    for (uint32_t i = 1; i <= WRITES && count < SHOWN; i++) {
        const struct tracked_write *write = &writes->write[(writes->next + WRITES - i) % WRITES];
        if (!is_shown(writes, write)) continue;
        shown[count].write = write;
        writes_spell(write->line, &(struct out){ shown[count].line, sizeof(shown->line), 0 });
        spans_text(&write->status, SPAN_ALL, shown[count++].status, sizeof(shown->status));
    }
    return count;
}

static int width_of(const struct shown_write *shown)
{
    return text_width(shown->line) + 2 + text_width(shown->status);
}

/* Omit details of the status until the write fits in `width` columns, if possible. */
static void fit_status(struct shown_write *shown, int width)
{
    const struct spans *status = &shown->write->status;
    detail_set kept = spans_fit(status, width - text_width(shown->line) - 2);
    spans_text(status, kept, shown->status, sizeof(shown->status));
}

/* Draw the command and its status. If they don't fit, omit the end of the command. */
static void paint_write(const struct area *area, const struct shown_write *shown)
{
    static const enum ink inks[] = { [WRITE_WAITING] = INK_WARN,
                                     [WRITE_UNANSWERED] = INK_WARN,
                                     [WRITE_DONE] = INK_GOOD,
                                     [WRITE_FAILED] = INK_DEAD };
    int room = MAX_OF(area->columns - (int)strlen(shown->status) - 2, area->columns / 3);
    bool is_cut = text_width(shown->line) > room;
    int x =
        put_text(area, 0, 0, INK_PLAIN, "%.*s", text_fit(shown->line, room - is_cut), shown->line);

    if (is_cut) x = put_glyph(area, 0, x, INK_QUIET, GLYPH_MORE_RIGHT);
    x = put_text(area, 0, x, INK_PLAIN, ": ");
    x = put_text(area, 0, x, inks[shown->write->state], "%s", shown->status);
    if (x > area->columns) put_glyph(area, 0, area->columns - 1, INK_QUIET, GLYPH_MORE_RIGHT);
}

/* Draw the key `v` at the end of the row. Return the columns that it needs. */
static int offer_explanation(const struct area *area, const char *label)
{
    int width = (int)(strlen("v  ") + strlen(label)), x = area->columns - width;
    put_hit(area, 0, x, 1, width, key_hit(VIEW_EXPLAIN));
    put_text(area, 0, put_text(area, 0, x, INK_KEY, "v"), INK_PLAIN, " %s", label);
    return width + 1;
}

bool paint_step_down_offer(const struct area *area, const struct model *model,
                           const struct view *view)
{
    const uint64_t keep_ns = 15 * NS_PER_S;
    const struct trace_event *event = sentence_latest_deposition(&model->feed);
    char label[64];
    bool is_recent =
        event != NULL && model->cluster.time_ns <= event->time_ns + keep_ns && !view->past;
    bool allows_offer = !area->options.has_callouts && !area->options.omits_remarks;
    if (!is_recent || !allows_offer || has_writes(view)) return false;

    int length = snprintf(label, sizeof(label), "explain why leader %u stepped down", event->self);
    if ((int)wcslen(view->message) + length + 2 * GAP > area->columns) return false;

    offer_explanation(area, label);
    return true;
}

bool paint_pause_reason(const struct area *area, const struct model *model, const struct view *view)
{
    bool is_halted = state_is_halted(&model->cluster) && !view->past;
    bool allows_remark =
        !area->options.has_callouts && !view->prompt.open && !area->options.omits_remarks;
    if (!is_halted || !allows_remark) return false;

    put_text(area, 0, 1, INK_WARN, "Ringside paused all peers, because a safety rule was broken.");
    offer_explanation(area, "explain");
    return true;
}

bool paint_writes(const struct area *area, const struct view *view)
{
    struct shown_write shown[SHOWN];
    int count = choose_writes(shown, view), room = area->columns - 2, x = 1;
    bool has_loss = false;
    put_fill(area, 0, 0, area->columns, INK_PLAIN, L' ');

    for (int i = 0; i < count; i++) has_loss |= shown[i].write->is_lost;
    bool offers = has_loss && !area->options.omits_remarks;
    if (offers) room -= offer_explanation(area, "explain");
    if (count == SHOWN) {
        /* the details of a success matter least */
        int minor = shown[0].write->state == WRITE_DONE ? 0 : 1;
        room -= GAP;
        fit_status(&shown[minor], room - width_of(&shown[!minor]));
        fit_status(&shown[!minor], room - width_of(&shown[minor]));
        int width = MIN_OF(width_of(&shown[1]), MAX_OF(room - width_of(&shown[0]), room / 2));
        struct area older = area_part(area, 0, x, 1, width);
        paint_write(&older, &shown[1]);
        put_glyph(area, 0, x + width + 1, INK_FAINT, GLYPH_DIVIDER);
        x += width + GAP;
        room -= width;
    }
    if (count == 0) return false;

    struct area newer = area_part(area, 0, x, 1, room);
    fit_status(&shown[0], room);
    paint_write(&newer, &shown[0]);
    return offers;
}
