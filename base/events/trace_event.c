/* base/events/trace_event.c - the names of trace events and topics. */
#include "base/events/trace_event.h"

#include "base/character.h"
#include "base/text.h"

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

const struct trace_row *trace_row(uint32_t kind)
{
#define TRACE_ROW(name, number, topic, weight, merging, traits)                                    \
    [number] = { #name, TOPIC_##topic, WEIGHT_##weight, MERGE_##merging, traits },
    static const struct trace_row rows[] = { TRACE_LIST(TRACE_ROW) };
#undef TRACE_ROW
    static const struct trace_row unknown = { .name = "?",
                                              .topic = TOPIC_COUNT,
                                              .traits = IS_HIDDEN };
    return kind < COUNT(rows) ? &rows[kind] : &unknown;
}

bool trace_has(uint32_t kind, enum trait trait)
{
    return (trace_row(kind)->traits & trait) != 0;
}

const char *trace_kind_name(uint32_t kind)
{
    return trace_row(kind)->name;
}

enum topic trace_topic(uint32_t kind)
{
    return trace_row(kind)->topic;
}

bool trace_names_operation(uint32_t kind)
{
    return trace_is_operation(kind) || kind == TRACE_OPERATION_ENTRY;
}

bool trace_is_operation(uint32_t kind)
{
    return kind == TRACE_CALLED || kind == TRACE_ANSWERED || kind == TRACE_CONFLICTING;
}

bool trace_is_hidden(uint32_t kind)
{
    return trace_has(kind, IS_HIDDEN);
}

bool trace_is_routine(uint32_t kind)
{
    return trace_row(kind)->merging == MERGE_RANGE;
}

bool trace_is_frequent(uint32_t kind)
{
    return trace_is_routine(kind) || trace_topic(kind) == TOPIC_DROP;
}

bool trace_confirms_kill(const struct trace_event *event)
{
    return event->kind == TRACE_DIED && event->signal_number != 0 && event->by_command != 0;
}

bool trace_has_equal_main_fields(const struct trace_event *x, const struct trace_event *y)
{
    return x->a == y->a && x->b == y->b;
}

bool trace_has_equal_fields(const struct trace_event *x, const struct trace_event *y)
{
    return trace_has_equal_main_fields(x, y) && x->c == y->c && x->d == y->d;
}

void trace_event_set_characters(struct trace_event *event, const char *text)
{
    uint64_t words[4] = { 0 };
    memcpy(words, text, strnlen(text, sizeof(words)));
    event->a = words[0];
    event->b = words[1];
    event->c = words[2];
    event->d = words[3];
}

void trace_event_add_characters(struct out *out, const struct trace_event *event)
{
    const uint64_t words[] = { event->a, event->b, event->c, event->d };
    out_characters(out, words, sizeof(words));
}

void trace_event_set_command(struct trace_event *event, const char *command)
{
    char text[TRACE_COMMAND_MAX + 1] = "";
    size_t size = sizeof(text) - 1, length = strlen(command);
    memcpy(text, command, MIN_OF(length, size));
    if (length > size) memcpy(text + utf8_whole_length(text, size - 3), "...", sizeof("..."));
    memcpy(event->command, text, sizeof(event->command));
}

const char *trace_event_command(const struct trace_event *event, char text[TRACE_COMMAND_MAX + 1])
{
    struct out out = { text, TRACE_COMMAND_MAX + 1, 0 };
    text[0] = '\0';
    out_characters(&out, event->command, sizeof(event->command));
    return text;
}
