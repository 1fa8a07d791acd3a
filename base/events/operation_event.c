/* base/events/operation_event.c - stores operations in events. */
#include "base/events/operation_event.h"

void operation_event_encode(struct trace_event *event, const struct operation_event *operation)
{
    event->operation = *operation;
}

void operation_event_set_text(char *to, size_t size, const char *value)
{
    if (value != NULL) long_text_shorten(to, size, value);
}

struct operation_event operation_event_decode(const struct trace_event *event)
{
    struct operation_event operation = event->operation;

    bool is_read = operation.op == OPERATION_GET;
    if (operation.answer > (is_read ? ANSWER_VALUE : ANSWER_FALSE)) operation.answer = ANSWER_NONE;
    text_sanitize(operation.key, sizeof(operation.key));
    if (is_read) {
        text_sanitize(operation.output, sizeof(operation.output));
    } else {
        text_sanitize(operation.value, sizeof(operation.value));
        text_sanitize(operation.expected, sizeof(operation.expected));
    }
    return operation;
}

size_t operation_event_long_texts(const struct trace_event *event,
                                  struct trace_event texts[OPERATION_TEXTS_MAX])
{
    struct operation_event operation = operation_event_decode(event);
    bool is_call = event->kind == TRACE_CALLED;
    size_t count = is_call ? long_text_encode(operation.key, texts) : 0;

    if (operation.op == OPERATION_GET) {
        count += long_text_encode(operation.output, texts + count);
    } else if (is_call) {
        count += long_text_encode(operation.value, texts + count);
        count += long_text_encode(operation.expected, texts + count);
    }

    for (size_t i = 0; i < count; i++) texts[i].time_ns = event->time_ns;
    return count;
}

bool operation_event_is_users_write(const struct trace_event *event)
{
    if (!trace_is_operation(event->kind)) return false;

    struct operation_event operation = operation_event_decode(event);
    return operation.op != OPERATION_GET && !operation.is_load;
}

struct trace_event operation_entry_encode(uint32_t number, struct operation_entry entry)
{
    return (struct trace_event){ .kind = TRACE_OPERATION_ENTRY,
                                 .other = (uint8_t)entry.leader,
                                 .extra = number,
                                 .index = entry.id.index,
                                 .entry_term = entry.id.term,
                                 .fate = entry.fate };
}

struct operation_entry operation_entry_decode(const struct trace_event *event)
{
    bool has_fate = event->fate > FATE_UNKNOWN && event->fate <= FATE_REPLACED;
    if (!has_fate || event->index == 0 || event->other > PEER_MAX)
        return (struct operation_entry){ .fate = FATE_UNKNOWN };

    return (struct operation_entry){ .fate = (enum entry_fate)event->fate,
                                     .id = { .term = event->entry_term, .index = event->index },
                                     .leader = event->other };
}
