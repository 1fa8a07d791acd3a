/* tests/harness/event_lines.c - parses a line, and encodes it as the cluster would. */
#include "tests/harness/event_lines.h"

#include "check/history_event.h"
#include "fault/command_event.h"

void event_set_line(struct trace_event *event, const char *line)
{
    char copy[128];
    struct command command;
    struct parse_error error;
    snprintf(copy, sizeof(copy), "%s", line);
    CHECK(command_parse_line(copy, 0, &command, &error) == ERR_OK);

    struct trace_event made;
    if (trace_is_operation(event->kind)) {
        struct operation operation = { .op = verb_operation(command.verb),
                                       .key = command.key,
                                       .value = command.value,
                                       .expect = command.expected,
                                       .is_load = command.key[0] == 'k' };
        made = history_event(&operation, event->kind, event->extra);
    } else {
        made = command_event_encode(event->kind, &command, "");
        made.extra |= event->extra;
    }

    made.time_ns = event->time_ns;
    made.self = event->self;
    made.other = event->other;
    *event = made;
}
