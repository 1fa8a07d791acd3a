/* base/trace_event.c - the names of trace events and topics. */
#include "base/trace_event.h"

#include <string.h>

static const char *const topic_names[] = { TOPIC_LIST(ROW_VALUE) };

const char *topic_name(enum topic topic)
{
    return (unsigned)topic < COUNT(topic_names) ? topic_names[topic] : "?";
}

enum topic topic_find(const char *name)
{
    for (unsigned i = 0; i < TOPIC_COUNT; i++)
        if (strcmp(name, topic_names[i]) == 0) return (enum topic)i;
    return TOPIC_COUNT;
}

static const struct {
    const char *name;
    enum topic topic;
} events[] = {
#define TRACE_ROW(name, topic, text) { #name, TOPIC_##topic },
    TRACE_LIST(TRACE_ROW)
#undef TRACE_ROW
};

const char *trace_kind_name(uint32_t kind)
{
    return kind < COUNT(events) ? events[kind].name : "?";
}

enum topic trace_topic(uint32_t kind)
{
    return kind < COUNT(events) ? events[kind].topic : TOPIC_COUNT;
}

bool trace_is_operation(uint32_t kind)
{
    return kind == TRACE_CALLED || kind == TRACE_ANSWERED || kind == TRACE_CONFLICTING;
}

bool trace_is_hidden(uint32_t kind)
{
    return kind == TRACE_WRITING || kind == TRACE_STORED || kind == TRACE_PROMISED ||
           kind == TRACE_ON_DISK || kind == TRACE_LOADED || kind == TRACE_RULE ||
           kind == TRACE_TIMER_RESET || kind == TRACE_CALLED || kind == TRACE_ANSWERED;
}

bool trace_is_routine(uint32_t kind)
{
    return kind == TRACE_APPENDED || kind == TRACE_PROPOSED || kind == TRACE_COMMITTED ||
           kind == TRACE_COMMIT_LEARNED || kind == TRACE_APPLIED;
}

bool trace_is_frequent(uint32_t kind)
{
    return trace_is_routine(kind) || trace_topic(kind) == TOPIC_DROP;
}

bool trace_confirms_kill(const struct trace_event *event)
{
    return event->kind == TRACE_DIED && event->signal_number != 0 && event->by_command != 0;
}
