/* check/history/history_event.c - shortens an operation of a history so that it fits in an
 * event. */
#include "check/history/history_event.h"

#include "base/character.h"
#include "base/events/operation_event.h"

#include <string.h>

static enum answer_kind answer_of(const struct operation *operation)
{
    if (operation->status == HISTORY_FAIL) return ANSWER_ERROR;
    if (operation->op == OPERATION_GET)
        return operation->output != NULL ? ANSWER_VALUE : ANSWER_ABSENT;
    if (operation->op == OPERATION_CAS || operation->done_known)
        return operation->done ? ANSWER_TRUE : ANSWER_FALSE;
    return ANSWER_OK;
}

/* The load's long values are only lists of appends, and would fill a recording. */
static void set_text(char *to, size_t size, const char *text, bool is_load)
{
    operation_event_set_text(to, size, text);
    if (text != NULL && strlen(text) >= size && !is_load) long_text_keep(text);
}

struct trace_event history_event(const struct operation *operation, enum trace_kind kind,
                                 uint32_t number)
{
    struct operation_event brief = { .op = (uint8_t)operation->op,
                                     .is_load = operation->is_load,
                                     .value = "" };
    if (kind == TRACE_ANSWERED) brief.answer = (uint8_t)answer_of(operation);

    set_text(brief.key, sizeof(brief.key), operation->key, operation->is_load);
    set_text(brief.value, sizeof(brief.value), operation->value, operation->is_load);
    set_text(brief.expected, sizeof(brief.expected), operation->expect, operation->is_load);
    if (brief.answer == ANSWER_VALUE)
        set_text(brief.output, sizeof(brief.output), operation->output, operation->is_load);

    struct trace_event event = { .kind = (uint16_t)kind, .extra = number };
    operation_event_encode(&event, &brief);
    return event;
}

bool history_stop_event(const struct operation *operation, uint32_t number,
                        struct trace_event *event)
{
    uint64_t wait_ns;
    bool is_unanswered = operation->is_load && operation->status != HISTORY_OK;
    if (!is_unanswered || !operation_wait(operation, &wait_ns)) return false;

    *event = (struct trace_event){ .kind = TRACE_STOPPED_WAITING,
                                   .time_ns = operation->call_ns + wait_ns,
                                   .extra = number,
                                   .duration_ns = wait_ns,
                                   .gave_up = operation->gave_up };
    return true;
}
