/* viz/export/web/web_operations.c - pairs calls with their answers, and writes them as HTML. */
#include "viz/export/web/web_operations.h"

#include "base/events/operation_event.h"
#include "viz/export/cells.h"

#include <stdlib.h>
#include <string.h>

enum { NEIGHBORS = 2 }; /* operations to show before and after each one that conflicts */
enum { TEXT_BYTES = 128 };

static bool has_same_key(const struct trace_event *a, const struct trace_event *b)
{
    return strcmp(operation_event_decode(a).key, operation_event_decode(b).key) == 0;
}

static bool is_conflicting(const struct recording *recording, uint64_t call_at)
{
    struct trace_event call;
    return recording_event(recording, call_at, &call) &&
           violation_names_operation(recording_violation(recording), call.extra);
}

/* Omit microseconds without rounding, as the dashboard does. */
static double seconds_of(const struct trace_event *event)
{
    uint64_t ms = event->time_ns / NS_PER_MS;
    return (double)ms / 1e3;
}

static void put_operation(FILE *file, const struct recording *recording, uint64_t call_at,
                          bool conflicts)
{
    struct trace_event call = { 0 }, answer;
    char text[TEXT_BYTES];
    uint64_t at = call_at + 1;
    recording_event(recording, call_at, &call);
    while (recording_event(recording, at, &answer) &&
           !(trace_is_operation(answer.kind) && answer.extra == call.extra))
        at++;

    bool is_answered = at < recording_end(recording);
    fprintf(file, "<li><button class='%s %s' data-call=%llu data-answer=%llu><span><b>",
            conflicts ? "conflict" : "", is_answered ? "" : "open", U(call_at), U(at));
    operation_event_print(&(struct out){ text, sizeof(text), 0 }, is_answered ? &answer : &call,
                          "→");
    put_escaped(file, text);

    fprintf(file, "</b><small>operation %u · %.3f", call.extra, seconds_of(&call));
    if (is_answered) fprintf(file, " to %.3f s", seconds_of(&answer));
    else fputs(" s, no answer", file);
    if (is_answered && answer.self != 0) fprintf(file, " · peer %u", answer.self);
    fputs("</small></span><span class=span><i></i></span></button></li>", file);
}

void web_operations_write(FILE *file, const struct recording *recording)
{
    struct trace_event wrong = { 0 }, event;
    uint64_t first = recording_first(recording), *calls = NULL;
    size_t count = 0, next = 0;
    for (uint64_t at = first; recording_event(recording, at, &event); at++)
        if (event.kind == TRACE_CONFLICTING) wrong = event;
    if (wrong.kind != TRACE_CONFLICTING) return;

    for (uint64_t at = first; recording_event(recording, at, &event); at++) {
        if (event.kind != TRACE_CALLED || !has_same_key(&event, &wrong)) continue;
        calls = xreallocarray(calls, count + 1, sizeof(*calls));
        calls[count++] = at;
    }

    for (size_t i = 0; i < count; i++) {
        if (!is_conflicting(recording, calls[i])) continue;

        size_t begin = MAX_OF(next, i - MIN_OF(i, NEIGHBORS));
        if (begin > next) fprintf(file, "<li class=gap>⋮ %zu more on this key</li>", begin - next);
        for (next = begin; next < MIN_OF(i + NEIGHBORS + 1, count); next++)
            put_operation(file, recording, calls[next], is_conflicting(recording, calls[next]));
    }
    free(calls);
}
