/* viz/paint/panes/pending_pane.c - the pending pane: a list of held messages and running timers. */
#include "base/words/trace_text.h"
#include "viz/paint/frame/panes.h"

#include "base/words/message_text.h"
#include "fault/command.h"
#include "replay/record/recording.h"
#include "viz/model/pending.h"

#include <inttypes.h>

enum { PEERS = 2, WHEN = 11, BAR = 8, TEXT = 31 }; /* columns */

static void paint_progress(const struct area *area, int y, int x, uint32_t left_ppm)
{
    int elapsed = BAR - (int)((uint64_t)BAR * left_ppm / PPM);
    for (int i = 0; i < BAR; i++)
        put_glyph(area, y, x + i, i < elapsed ? INK_TIMER : INK_QUIET,
                  i < elapsed ? GLYPH_TIMER : GLYPH_TIMER_GONE);
}

/* Return how much of the time from `begin` to `end` remains, in ppm. */
static uint32_t remaining_ppm(uint64_t begin_ns, uint64_t end_ns, uint64_t now_ns)
{
    uint64_t total = end_ns - MIN_OF(begin_ns, end_ns), left = end_ns - MIN_OF(now_ns, end_ns);
    return total == 0 ? 0 : (uint32_t)((double)MIN_OF(left, total) / (double)total * PPM);
}

/* Return the event that was recorded when a held message was sent, or NULL if it is unknown. */
static const struct message_event *find_sent_event(const struct model *model,
                                                   const struct held_message *message)
{
    for (uint32_t i = 0; i < model->cluster.in_flight.count; i++) {
        const struct message_event *sent = &model->cluster.in_flight.transit[i].sent;
        if (sent->from == message->from && sent->to == message->to &&
            sent->sequence == message->sequence)
            return sent;
    }
    return NULL;
}

/* Draw the kind by which a plan selects a held message, and return the next column. The text of a
 * recorded MESSAGE_NODE already begins with it. */
static int paint_kind(const struct area *area, int y, const struct held_message *message,
                      const struct message_event *sent)
{
    bool has_short_word = sent == NULL || sent->kind != MESSAGE_NODE;
    uint8_t kind = sent != NULL ? message_event_rpc_kind(sent) : message->rpc_kind;
    bool is_held = message->deliver_at_ns == TIME_NEVER;
    if (!is_held || !has_short_word || kind >= RPC_UNRECOGNIZED) return TEXT;

    char name[MESSAGE_TYPE_SIZE];
    rpc_kind_print(&(struct out){ name, sizeof(name), 0 }, kind);
    return put_text(area, y, TEXT, INK_PLAIN, "%s: ", name);
}

static void paint_message(const struct area *area, int y, const struct model *model,
                          const struct held_message *message)
{
    const struct message_event *sent = find_sent_event(model, message);
    char text[128];
    int x = put_text(area, y, PEERS, peer_ink(model, message->from), "%2u", message->from);
    x = put_text(area, y, x, INK_QUIET, " > ");
    put_text(area, y, x, peer_ink(model, message->to), "%u", message->to);
    if (sent != NULL)
        space_time_message_text(sent, space_time_is_probe(&model->space_time, sent), text,
                                sizeof(text));
    else snprintf(text, sizeof(text), "%s", message_kind_name(message->kind));
    x = put_text(area, y, paint_kind(area, y, message, sent), INK_PLAIN, "%s", text);
    if ((message->flags & HELD_COPY) != 0) x = put_text(area, y, x, INK_FAULT, ", copy");
    if ((message->flags & HELD_CORRUPT) != 0) put_text(area, y, x, INK_BAD, ", corrupted");
}

static void paint_due_time(const struct area *area, int y, const struct model *model,
                           const struct pending *pending)
{
    const struct held_message *message = pending->message;
    uint64_t now = model->cluster.time_ns, left = pending->when_ns - MIN_OF(now, pending->when_ns);
    if (message != NULL && pending->when_ns == TIME_NEVER) {
        int x = put_glyph(area, y, WHEN, INK_FAULT, GLYPH_HELD) + 1;
        put_text(area, y, x, INK_QUIET, "manual delivery");
        return;
    }
    uint32_t left_ppm;
    if (message != NULL)
        paint_progress(area, y, WHEN, remaining_ppm(message->sent_at_ns, pending->when_ns, now));
    else if (state_timer_left_ppm(&model->cluster, pending->peer, &left_ppm))
        put_timer(area, y, WHEN, BAR, INK_TIMER, left_ppm);
    bool is_far = left >= NS_PER_S;
    put_text(area, y, WHEN + BAR + 1, INK_QUIET, "%6.*f %s", is_far ? 3 : 1,
             (double)left / (double)(is_far ? NS_PER_S : NS_PER_MS), is_far ? "s" : "ms");
}

/* Draw all fields of a message, if the event that recorded them is known. */
static void paint_fields(const struct area *area, int y, const struct model *model,
                         const struct held_message *message)
{
    const struct message_event *sent = find_sent_event(model, message);
    char text[256];
    if (sent == NULL) return;
    message_event_full_text(sent, text, sizeof(text));
    y = put_wrapped(area, y, INK_PLAIN, text);
    put_text(area, y, 1, INK_QUIET, "%" PRIu32 " bytes, message %" PRIu64 " on this link",
             message->bytes, message->sequence);
}

/* Draw the fields of the message that the current event of a recording is about. */
static void paint_past(const struct area *area, const struct model *model, const struct view *view,
                       bool has_list)
{
    struct trace_event event;
    struct message_event message;
    char text[256];
    if (model->recording == NULL || !recording_event(model->recording, view->at, &event) ||
        !message_event_decode(&event, &message)) {
        if (!has_list)
            put_text(area, 0, 1, INK_QUIET, "no message is held at this point of the recording");
        return;
    }
    trace_event_text(&event, text, sizeof(text));
    put_text(area, 0, 1, INK_STRONG, "%u %s", event.self, text);
    message_event_full_text(&message, text, sizeof(text));
    put_wrapped(area, 1, INK_PLAIN, text);
}

/* List the messages that a recording shows as held, oldest first. Return the rows that it uses. */
static int paint_held_in_past(const struct area *area, const struct model *model)
{
    const struct in_flight *in_flight = &model->cluster.in_flight;
    int count = 0;
    for (uint32_t i = 0; i < in_flight->count; i++)
        count += in_flight->transit[i].deliver_at_ns == TIME_NEVER;

    int shown = count <= area->rows ? count : area->rows - 1, y = 0;
    for (uint32_t i = 0; i < in_flight->count && y < shown; i++) {
        const struct transit *transit = &in_flight->transit[i];
        if (transit->deliver_at_ns != TIME_NEVER) continue;

        struct held_message message = { .deliver_at_ns = TIME_NEVER,
                                        .sequence = transit->sent.sequence,
                                        .from = transit->sent.from,
                                        .to = transit->sent.to,
                                        .flags = transit->is_copy ? HELD_COPY : 0 };
        paint_message(area, y, model, &message);
        int x = put_glyph(area, y, WHEN, INK_FAULT, GLYPH_HELD) + 1;
        put_text(area, y++, x, INK_QUIET, "held");
    }
    if (count > shown) put_text(area, y++, PEERS + 1, INK_QUIET, "%d more", count - shown);
    return y;
}

static void paint_empty(const struct area *area, const struct model *model, const struct view *view,
                        bool has_list)
{
    int top = MIN_OF((int)has_list, area->rows);
    const struct area rest = area_part(area, top, 0, area->rows - top, area->columns);

    if (model->past) paint_past(&rest, model, view, has_list);
    else put_text(area, 0, 1, INK_QUIET, "no message is held, and no peer reports a running timer");
}

/* `has_list` says that the held messages of a recording are above `pane`. */
static void paint_rows(const struct area *pane, const struct model *model, const struct view *view,
                       bool has_list)
{
    enum { TITLE_MIN_ROWS = 14 };
    struct pending list[PENDING_MAX];
    uint32_t count = pending_list(model, list);
    if (count == 0) {
        paint_empty(pane, model, view, has_list);
        return;
    }
    int title = pane->rows >= TITLE_MIN_ROWS && !has_list;
    if (title)
        put_text(pane, 0, PEERS, INK_TITLE, "%-*s%s", TEXT - PEERS, "peer              due in",
                 "what happens");
    const struct area body = area_part(pane, title, 0, pane->rows - title, pane->columns),
                      *area = &body;
    int rows = area->rows;
    if (model->held_count > 0 && rows > 6) rows -= 3; /* for the fields of the selected message */
    else if (count > (uint32_t)rows) rows = MAX_OF(rows - 1, 1); /* for the number of others */
    uint32_t chosen = MIN_OF(view->pending_row, count - 1);
    uint32_t first = chosen >= (uint32_t)rows ? chosen - (uint32_t)rows + 1 : 0;
    for (uint32_t i = first; i < count && i - first < (uint32_t)rows; i++) {
        int y = (int)(i - first);
        if (i == chosen) put_glyph(area, y, 0, INK_SELECTED, GLYPH_SELECTED);
        if (list[i].message != NULL) paint_message(area, y, model, list[i].message);
        else {
            put_text(area, y, PEERS, peer_ink(model, list[i].peer), "%2u", list[i].peer);
            bool is_voter = peer_in(state_voters(&model->cluster, list[i].peer), list[i].peer);
            put_text(area, y, TEXT, INK_PLAIN,
                     list[i].is_heartbeat ? "next heartbeat"
                     : is_voter           ? "election timeout"
                                          : "timeout (not a voter)");
        }
        paint_due_time(area, y, model, &list[i]);
        put_hit(area, y, 0, 1, area->columns, (struct hit){ HIT_PENDING, i, 0 });
    }
    int after = MIN_OF((int)(count - first), rows);
    if (count > (uint32_t)after)
        put_text(area, after, PEERS + 1, INK_QUIET, "%d more (j and k scroll)", (int)count - after);
    if (list[chosen].message != NULL) paint_fields(area, after + 1, model, list[chosen].message);
}

void paint_pending(const struct area *pane, const struct model *model, const struct view *view)
{
    int used = model->past && model->held_count == 0 ? paint_held_in_past(pane, model) : 0;
    if (used > 0 && used >= pane->rows) return;

    const struct area rest = area_part(pane, used, 0, pane->rows - used, pane->columns);
    paint_rows(&rest, model, view, used > 0);
}
