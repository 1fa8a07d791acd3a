/* base/events/operation_event.c - stores operations in events, and describes them. */
#include "base/events/operation_event.h"

#include "base/character.h"

#include <string.h>

void operation_event_encode(struct trace_event *event, const struct operation_event *operation)
{
    event->operation = *operation;
}

void operation_event_set_text(char *to, size_t size, const char *value)
{
    if (value == NULL) return;

    size_t bytes = strlen(value), skipped = bytes < size ? 0 : bytes - size + sizeof("...");
    while (skipped < bytes && utf8_whole_length(value, skipped) < skipped) skipped++;
    out_add(&(struct out){ to, size, 0 }, "%s%s", skipped > 0 ? "..." : "", value + skipped);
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

bool operation_event_is_users_write(const struct trace_event *event)
{
    if (!trace_is_operation(event->kind)) return false;

    struct operation_event operation = operation_event_decode(event);
    return operation.op != OPERATION_GET && !operation.is_load;
}

/* Append a value, in quotes if it would look like a part of the sentence. */
static void add_value(struct out *out, const char *value)
{
    const char *quote = value[0] == '\0' || strpbrk(value, " ;,:") != NULL ? "\"" : "";
    out_add(out, " %s%s%s", quote, value, quote);
}

void operation_event_describe(struct out *out, const struct trace_event *event)
{
    operation_event_print(out, event, "with");
}

void operation_event_print(struct out *out, const struct trace_event *event, const char *link)
{
    static const char *const answers[] = {

        [ANSWER_OK] = " ok",       [ANSWER_ERROR] = " an error",  [ANSWER_TRUE] = " true",
        [ANSWER_FALSE] = " false", [ANSWER_ABSENT] = " no value", [ANSWER_VALUE] = "",
    };
    struct operation_event operation = operation_event_decode(event);

    out_add(out, "%s", operation_name(operation.op));
    add_value(out, operation.key);
    if (operation.op == OPERATION_CAS) add_value(out, operation.expected);
    if (operation.op != OPERATION_GET && operation.op != OPERATION_DEL)
        add_value(out, operation.value);

    if (operation.answer != ANSWER_NONE) out_add(out, " %s%s", link, answers[operation.answer]);
    if (operation.answer == ANSWER_VALUE) add_value(out, operation.output);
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
