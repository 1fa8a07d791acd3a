/* tests/harness/event_lines.c - parses a line, and encodes it as the cluster would. */
#include "tests/harness/event_lines.h"

#include "check/history/history_event.h"
#include "fault/command_event.h"
#include "fault/syntax/command_syntax.h"
#include "node/entry_text.h"
#include <string.h>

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

struct preview_entry preview_from_line(const struct preview_entry *line)
{
    const struct entry entry = { .term = line->term,
                                 .kind = ENTRY_TEXT,
                                 .bytes = (uint32_t)strlen(line->text),
                                 .data = (const uint8_t *)line->text };
    return line->kind != PREVIEW_OTHER ? *line : entry_preview(line->index, &entry);
}

void add_entry_line(struct entry_texts *texts, uint32_t peer, const struct preview_entry *line)
{
    struct preview_entry preview = preview_from_line(line);
    entries_add(texts, peer, &preview);
}
