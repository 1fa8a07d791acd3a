/* replay/plan/event_commands.c - turns events back into commands. */
#include "replay/plan/event_commands.h"

#include "base/events/operation_event.h"
#include "base/raft/preset.h"
#include "fault/command_event.h"
#include "fault/plan/plan.h"

#include <stdlib.h>
#include <string.h>

enum { LINE_BYTES = 256 };

static void print_write(const struct trace_event *event, char line[LINE_BYTES])
{
    struct operation_event write = operation_event_decode(event);
    if (write.op >= OPERATION_COUNT) return;

    struct command command = { .verb = VERB_PUT + write.op,
                               .key = write.key,
                               .expected = write.op == OPERATION_CAS ? write.expected : NULL,
                               .value = write.op != OPERATION_DEL ? write.value : NULL };
    command_print(&command, line, LINE_BYTES);
}

static void print_fault(const struct trace_event *event, char line[LINE_BYTES])
{
    struct command_event fault = command_event_decode(event);
    if (fault.verb == VERB_COUNT || fault.verb == VERB_RATE || event->kind == TRACE_PLAN_STEP)
        return;

    struct command command = { .verb = fault.verb,
                               .groups = 1,
                               .group[0].peers = fault.peers,
                               .time_ns = event->duration_ns,
                               .rate_ppm = event->rate_ppm };
    bool has_text = event->kind == TRACE_LINKS_CHANGED || event->kind == TRACE_INJECTED;
    if (has_text) snprintf(line, LINE_BYTES, "%.*s", fault.typed_length, fault.text);
    else command_print(&command, line, LINE_BYTES);
}

static bool is_valid(const char line[LINE_BYTES], uint32_t peers)
{
    char copy[LINE_BYTES];
    struct command command;
    struct parse_error error;
    memcpy(copy, line, LINE_BYTES);
    return command_parse_line(copy, peers, &command, &error) == ERR_OK;
}

char *event_commands_print(const struct recording *recording)
{
    const struct recording_header *header = recording_get_header(recording);
    struct plan start = { .peers = header->slots,
                          .seed = header->seed,
                          .settings = header->settings };
    if (preset_find(start.settings.preset) == NULL) start.settings = preset_settings("fast");
    if (start.settings.voters == start.peers) start.settings.voters = 0;

    char *text, *first_line = plan_print(&start);
    size_t length;
    FILE *file = open_memstream(&text, &length);
    CHECK_ALLOCATED(first_line);
    CHECK_ALLOCATED(file);
    fputs(first_line, file);
    free(first_line);

    struct trace_event event;
    uint64_t time_ns = 0;
    for (uint64_t at = recording_first(recording); recording_event(recording, at, &event); at++) {
        if (event.kind == TRACE_UNSAFE) break; /* Ringside itself then pauses the peers */

        char line[LINE_BYTES] = "";
        if (event.kind == TRACE_CALLED && operation_event_is_users_write(&event))
            print_write(&event, line);
        else print_fault(&event, line);
        if (line[0] == '\0' || !is_valid(line, start.peers)) continue;

        time_ns = MAX_OF(time_ns, event.time_ns);
        fprintf(file, "at %lluns %s\n", U(time_ns), line);
    }

    CHECK(fclose(file) == 0);
    return text;
}
