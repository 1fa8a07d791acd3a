/* viz/paint/lane_text.c - describes a row in full, then shortens or wraps the text. */
#include "viz/paint/lane_text.h"

#include "viz/model/entries.h"
#include "viz/view/lesson_strip.h"

#include <string.h>

#define NO_ANSWER " (the client got no answer)"

/* Replace phrases with shorter ones until `text` fits in `width` columns. Unlike text_shorten, this
 * keeps the details at the end, such as the reason for a rejection. */
static void abbreviate(char *text, size_t width)
{
    static const char *const phrases[][2] = {
        { " vote request from ", " peer " },
        { " append request from ", " peer " },
        { " with entries up to ", ", last entry " },
        { ", with no vote", ", no vote" },
        { ", with a vote for ", ", voted " },
        { " after winning the election", " too late" },
        { NO_ANSWER, " (no answer)" },
    };
    for (size_t i = 0; i < COUNT(phrases) && strlen(text) > width; i++) {
        char *found = strstr(text, phrases[i][0]);
        if (found == NULL) continue;
        const char *rest = found + strlen(phrases[i][0]);
        memmove(mempcpy(found, phrases[i][1], strlen(phrases[i][1])), rest, strlen(rest) + 1);
    }
}

/* Change "(after 5 of term 8" or "(has entry 5 of term 8?" to the names of Figure 2, if the text
 * then fits in `width` columns. */
static void name_fields(char text[SENTENCE_MAX], size_t width)
{
    char named[SENTENCE_MAX], index[24], term[24];
    struct out out = { named, sizeof(named), 0 };
    const char *open = strstr(text, "(after ");
    int length = 0;
    if (open == NULL) open = strstr(text, "(has entry ");
    if (open == NULL ||
        sscanf(open, "(%*[a-z ]%23[0-9] of term %23[0-9]%n", index, term, &length) != 2)
        return;
    const char *rest = open + length + (open[length] == '?');
    out_add(&out, "%.*s(prevLogIndex %s, prevLogTerm %s", (int)(open - text), text, index, term);
    if (*rest == ',' && out.length + strlen(rest) + strlen("leader") <= width)
        out_add(&out, ", leaderC%s", rest + strlen(", c"));
    else out_add(&out, "%s", rest);
    if (out.length <= width) memcpy(text, named, out.length + 1);
}

bool lane_flight_time(const struct trace_event *event, char text[32])
{
    struct message_event message;
    if (event->kind != TRACE_RECEIVED || !message_event_decode(event, &message) ||
        message.time_ns <= message.detail)
        return false;
    text_us((uint32_t)MIN_OF((message.time_ns - message.detail) / NS_PER_US, UINT32_MAX), text);
    return true;
}

/* Return true if the event is a call that has had no answer for at least a second. */
static bool is_unanswered(const struct trace_event *event, const struct model *model)
{
    if (event->kind != TRACE_CALLED || model->cluster.time_ns < event->time_ns + NS_PER_S)
        return false;
    for (uint32_t i = 0; i < model->numbers.open_calls; i++)
        if (model->numbers.open_call[i].operation == event->extra) return true;
    return false;
}

bool lane_is_violation(const struct space_time_row *row, const struct model *model)
{
    const struct proof *proof = &model->proof;
    struct trace_event mark;
    if (model_broken_rule(model) == NULL || proof->count == 0) return false;
    if (model->position > proof->end) return row->position == proof->row[proof->count - 1].position;
    /* the proof of the harm may omit the event that broke the ignored rule */
    uint32_t count = proof->count;
    while (count > 0 && proof->row[count - 1].position >= proof->ignored_at) count--;
    return count > 0 && row->position == proof->row[count - 1].position &&
           model->recording != NULL &&
           recording_event(model->recording, proof->ignored_at, &mark) &&
           mark.time_ns <= row->event.time_ns + NS_PER_MS;
}

/* Describe a row, in `width` columns if possible. If a leader appends several entries, and a
 * violation names one of them, show only that entry's command. */
static void describe_row(const struct shown_row *shown, const struct model *model,
                         const struct view *view, char *text, size_t size, size_t width)
{
    const struct trace_event *event = &shown->row.event;
    uint64_t index = model->proof.index;
    bool is_full = width >= size, is_prompt = shown->sent != NULL && event->kind == TRACE_RECEIVED;
    char time[32];
    space_time_screen_text(&shown->row, text, size);
    struct out out = { text, size, strlen(text) };
    if (is_full && lane_flight_time(event, time)) out_add(&out, ", %s", time);
    if (is_unanswered(event, model)) {
        bool is_lost = writes_is_lost(&view->writes, event->extra, model->cluster.time_ns);
        out_add(&out, is_lost ? ": lost" NO_ANSWER : ": no answer");
    }
    /* the previous entry matters only during a repair, or in the proof of a failure */
    if (is_full || shown->row.is_probe || shown->row.is_cause || model->proof.count > 0)
        space_time_add_fields(&out, is_prompt && is_full ? shown->sent : event,
                              shown->row.is_probe);
    bool has_named_entry = event->kind == TRACE_PROPOSED &&
                           event->first_index < event->last_index && event->first_index <= index &&
                           index <= event->last_index;
    const char *command =
        has_named_entry ? entries_text(model->texts, event->self, index, event->term) : NULL;
    if (command != NULL) out_add(&out, ": %llu is %s", U(index), command);
    else sentence_add_commands(&out, event, model);
    if (event->kind == TRACE_COMMITTED && lane_is_violation(&shown->row, model) &&
        event->index_term != 0 && event->index_term != event->term)
        out_add(&out, ": entry term %llu, current term %llu", U(event->index_term), U(event->term));
    if (event->kind == TRACE_UNSAFE)
        text[strcspn(text, "(")] = '\0'; /* paint_latest has the rule */
    abbreviate(text, width);
    if (event->kind == TRACE_BECAME_CANDIDATE) text_shorten(text, width);
    else sentence_shorten_text(text, event->kind, width);
    char *timeout = strstr(text, " without a ");
    if (timeout != NULL && strlen(text) > width) *timeout = '\0';
}

bool lane_is_shown_in_full(const struct space_time_row *row, const struct view *view)
{
    if (strip_is_active(view)) return false;
    return view->zoom || (view->past && !view->playback.on && row->position == view->at &&
                          ink_of_event(row->event.kind) != INK_BAD);
}

/* Return true if a row is an append request that repairs a log. Its fields are worth a second row,
 * unless a proof or a lesson needs the room. */
static bool is_repair(const struct space_time_row *row, const struct model *model,
                      const struct view *view)
{
    struct message_event message;
    return (row->is_probe || row->is_cause) && model->proof.count == 0 && !strip_is_active(view) &&
           message_event_decode(&row->event, &message) && message.kind == MESSAGE_APPEND_REQUEST &&
           message.event == TRACE_RECEIVED;
}

int lane_text(const struct shown_row *shown, const struct model *model, const struct view *view,
              int room, char text[SENTENCE_MAX])
{
    const struct space_time_row *row = &shown->row;
    bool is_full = lane_is_shown_in_full(row, view) && room > WRAP_INDENT;
    int rows = 0, times = shown->times, length;
    char count[16] = "";
    int width = room - (times > 1 ? snprintf(count, sizeof(count), " x%d", times) : 0);
    bool is_wrapped = is_full || (room >= NARROW_SENTENCE && is_repair(row, model, view));
    size_t columns = (size_t)MAX_OF(width, 0), limit = is_wrapped ? 2 * columns : columns;
    describe_row(shown, model, view, text, SENTENCE_MAX,
                 is_full ? SENTENCE_MAX : MIN_OF(limit, SENTENCE_MAX - 1u));
    name_fields(text, view->zoom && !is_repair(row, model, view) ? columns : limit);
    size_t end = times > 1 && !is_wrapped ? strnlen(text, columns) : strlen(text);
    snprintf(text + end, SENTENCE_MAX - end, "%s", count);
    if (is_full && ink_of_event(row->event.kind) == INK_BAD) {
        struct sentence sentence;
        sentence_make(&sentence, &(struct feed_line){ .event = row->event }, model);
        snprintf(text, SENTENCE_MAX, "%s", sentence.text);
    }
    for (const char *rest = text; is_wrapped && *rest != '\0'; rows++)
        text_wrap_next(&rest, (size_t)(room - (rows > 0) * WRAP_INDENT), &length);
    return MAX_OF(rows, 1);
}
