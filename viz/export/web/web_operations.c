/* viz/export/web/web_operations.c - writes the operations around a wrong answer as HTML. */
#include "viz/export/web/web_operations.h"

#include "base/events/operation_event.h"
#include "base/words/operation_text.h"
#include "base/xml_text.h"
#include "replay/model/client_operations.h"
#include "viz/export/cells.h"

#include <stdlib.h>
#include <string.h>

enum { NEIGHBORS = 2 }; /* operations to show before and after each one that conflicts */
static bool has_same_key(const struct trace_event *a, const struct trace_event *b)
{
    return strcmp(operation_event_decode(a).key, operation_event_decode(b).key) == 0;
}

static bool is_conflicting(const struct recording *recording,
                           const struct recorded_operation *recorded)
{
    return violation_names_operation(recording_violation(recording),
                                     recorded->operation.bar.call.extra);
}

/* Omit microseconds without rounding, as the dashboard does. */
static double seconds_of(const struct trace_event *event)
{
    uint64_t ms = event->time_ns / NS_PER_MS;
    return (double)ms / 1e3;
}

static void put_operation(FILE *file, const struct recorded_operation *recorded, bool conflicts)
{
    struct trace_event call = recorded->operation.bar.call, answer = recorded->operation.bar.answer;
    bool is_answered = operation_bar_is_answered(&recorded->operation.bar);
    char text[OPERATION_TEXT_BYTES];

    fprintf(file, "<li><button class='%s %s' data-call=%llu data-answer=%llu><span><b>",
            conflicts ? "conflict" : "", is_answered ? "" : "open", U(recorded->call_at),
            U(recorded->answer_at));
    operation_event_print(&(struct out){ text, sizeof(text), 0 }, is_answered ? &answer : &call,
                          "→");
    xml_put_text(file, text);

    fprintf(file, "</b><small>operation %u · %.3f", call.extra, seconds_of(&call));
    if (is_answered) fprintf(file, " to %.3f s", seconds_of(&answer));
    else fputs(" s, no answer", file);
    if (is_answered && answer.self != 0) fprintf(file, " · peer %u", answer.self);
    fputs("</small></span><span class=span><i></i></span></button></li>", file);
}

/* Keep only the operations on the key of a wrong answer, and return their number. */
static size_t keep_wrong_key(struct recorded_operation *list, size_t count)
{
    struct trace_event wrong = { 0 };
    for (size_t i = 0; i < count; i++)
        if (list[i].operation.bar.answer.kind == TRACE_CONFLICTING)
            wrong = list[i].operation.bar.answer;
    if (wrong.kind != TRACE_CONFLICTING) return 0;

    size_t kept = 0;
    for (size_t i = 0; i < count; i++)
        if (has_same_key(&list[i].operation.bar.call, &wrong)) list[kept++] = list[i];
    return kept;
}

void web_operations_write(FILE *file, const struct recording *recording)
{
    size_t count, next = 0;
    struct recorded_operation *list = client_operations_list(recording, &count);
    count = keep_wrong_key(list, count);

    for (size_t i = 0; i < count; i++) {
        if (!is_conflicting(recording, &list[i])) continue;

        size_t begin = MAX_OF(next, i - MIN_OF(i, NEIGHBORS));
        if (begin > next) fprintf(file, "<li class=gap>⋮ %zu more on this key</li>", begin - next);
        for (next = begin; next < MIN_OF(i + NEIGHBORS + 1, count); next++)
            put_operation(file, &list[next], is_conflicting(recording, &list[next]));
    }
    free(list);
}
