/* viz/export/web_operations.c - pairs calls with their answers, and writes them as HTML. */
#include "viz/export/web_operations.h"

#include "base/trace_text.h"
#include "viz/export/cells.h"

#include <stdlib.h>
#include <string.h>

enum { NEIGHBORS = 2 }; /* operations to show before and after each one that conflicts */
enum { TEXT_BYTES = 128 };

/* Return the command of a call, or the command and the result of an answer. */
static const char *command_of(struct trace_event event, char text[TEXT_BYTES])
{
    event.kind = TRACE_INJECTED; /* its text is only the command */
    trace_event_text(&event, text, TEXT_BYTES);
    return text;
}

static bool has_same_key(const struct trace_event *a, const struct trace_event *b)
{
    char a_text[TEXT_BYTES], b_text[TEXT_BYTES];
    const char *a_key = strchr(command_of(*a, a_text), ' ');
    const char *b_key = strchr(command_of(*b, b_text), ' ');
    if (a_key == NULL || b_key == NULL) return false;
    size_t length = strcspn(++a_key, " ");
    return strcspn(++b_key, " ") == length && memcmp(a_key, b_key, length) == 0;
}

static bool is_conflicting(const struct recording *recording, uint64_t call_at,
                           const struct trace_event *unsafe)
{
    struct trace_event call;
    return recording_event(recording, call_at, &call) &&
           (call.extra == (uint32_t)unsafe->c || call.extra == unsafe->c >> 32 ||
            call.extra == (uint32_t)unsafe->d || call.extra == unsafe->d >> 32);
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
    put_escaped(file, command_of(is_answered ? answer : call, text));
    fprintf(file, "</b><small>operation %u · %.3f", call.extra, seconds_of(&call));
    if (is_answered) fprintf(file, " to %.3f s", seconds_of(&answer));
    else fputs(" s, no answer", file);
    if (is_answered && answer.self != 0) fprintf(file, " · peer %u", answer.self);
    fputs("</small></span><span class=span><i></i></span></button></li>", file);
}

void web_operations_write(FILE *file, const struct recording *recording)
{
    struct trace_event wrong = { 0 }, unsafe, event;
    uint64_t first = recording_first(recording), *calls = NULL;
    size_t count = 0, next = 0;
    for (uint64_t at = first; recording_event(recording, at, &event); at++)
        if (event.kind == TRACE_CONFLICTING) wrong = event;
    if (wrong.kind != TRACE_CONFLICTING ||
        !recording_event(recording, recording_find(recording, first, false, STOP_UNSAFE), &unsafe))
        return;
    for (uint64_t at = first; recording_event(recording, at, &event); at++) {
        if (event.kind != TRACE_CALLED || !has_same_key(&event, &wrong)) continue;
        calls = xreallocarray(calls, count + 1, sizeof(*calls));
        calls[count++] = at;
    }
    for (size_t i = 0; i < count; i++) {
        if (!is_conflicting(recording, calls[i], &unsafe)) continue;
        size_t begin = MAX_OF(next, i - MIN_OF(i, NEIGHBORS));
        if (begin > next) fprintf(file, "<li class=gap>⋮ %zu more on this key</li>", begin - next);
        for (next = begin; next < MIN_OF(i + NEIGHBORS + 1, count); next++)
            put_operation(file, recording, calls[next],
                          is_conflicting(recording, calls[next], &unsafe));
    }
    free(calls);
}
