/* replay/record/wrong_answer.c - collects the events of a counterexample, and inserts them anew. */
#include "replay/record/wrong_answer.h"

#include "check/history/history.h"

#include <stdlib.h>

static int compare_times(const void *left, const void *right)
{
    const struct trace_event *a = left, *b = right;
    if (a->time_ns != b->time_ns) return a->time_ns < b->time_ns ? -1 : 1;
    return (b->kind == TRACE_CALLED) - (a->kind == TRACE_CALLED);
}

bool wrong_answer_backdate(struct recording *recording)
{
    struct violation violation = *recording_violation(recording);
    if (violation_kind(&violation) != FAILURE_LINEARIZABILITY) return false;

    struct trace_event unsafe, event;
    uint64_t unsafe_at = recording_find(recording, recording_first(recording), false, FIND_UNSAFE);
    if (!recording_event(recording, unsafe_at, &unsafe)) return false;

    /* a call and an answer for each operation, and the UNSAFE event */
    struct trace_event moved[2 * COUNT(violation.operations) + 1];
    size_t count = 0;
    uint64_t answer_ns = 0;
    for (uint64_t at = recording_first(recording); at < unsafe_at; at++) {
        recording_event(recording, at, &event);
        if (!trace_is_operation(event.kind) || !violation_names_operation(&violation, event.extra))
            continue;

        if (event.kind != TRACE_CALLED) {
            recording_mark_conflict(recording, at);
            event.kind = TRACE_CONFLICTING;
            answer_ns = MAX_OF(answer_ns, event.time_ns);
        }
        if (event.extra >= LOAD_NUMBER_MIN && count + 1 < COUNT(moved)) moved[count++] = event;
    }

    /* While the clock is stopped, times say nothing about the order, so the event stays. */
    bool is_late = answer_ns != 0 && answer_ns + 1 < unsafe.time_ns;
    if (is_late) {
        unsafe.time_ns = violation.answer_ns = answer_ns + 1;
        moved[count++] = unsafe;
        recording_set_violation(recording, &violation);
    }

    qsort(moved, count, sizeof(*moved), compare_times);
    recording_insert(recording, moved, count, is_late ? unsafe_at : recording_end(recording),
                     LOAD_NUMBER_MIN);
    return true;
}
