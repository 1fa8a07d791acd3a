/* replay/migration/old_commands.c - rewrites lines of plans, and prints commands from events. */
#include "replay/migration/old_commands.h"

#include "base/events/operation_event.h"
#include "base/memory_check.h"
#include "base/raft/preset.h"
#include "fault/command_event.h"
#include "fault/plan/plan.h"
#include "fault/syntax/command_syntax.h"

#include <stdlib.h>
#include <string.h>

/* ---- spellings ---- */

static const struct spelling {
    const char *word;
    const char *sign; /* between the word and its number, or NULL */
    bool needs_on;    /* without `on`, the line has another meaning, and is still valid */
    const char *replacement;
    uint64_t lower_by; /* "at least 3" becomes "> 2" */
} spellings[] = {
    { "term", .needs_on = true, .replacement = "term =" },
    { "commit", .needs_on = true, .replacement = "commit >", .lower_by = 1 },
    { "snapshots", .replacement = "snapshots >", .lower_by = 1 },
    { "rpcs", "<", .replacement = "requests <" },
};

/* Move to what the line expects or waits for. Return false if it is another statement. */
static bool find_condition(struct line_parser *line)
{
    if (line_accept(line, "at")) line_next(line);
    return line_accept(line, "expect") || line_accept(line, "wait");
}

/* If the parser's copy of `text` has this spelling, print the text up to the end of its number, and
 * return the rest. Otherwise, print nothing. */
static const char *print_respelled(FILE *file, const char *text, struct line_parser *line,
                                   const struct spelling *spelling)
{
    int kept = (int)(line->at - line->start);
    line_next(line);
    if (spelling->sign != NULL && !line_accept(line, spelling->sign)) return text;

    const char *rest = text + (line->at - line->start) + line->length;
    uint64_t number = line_number(line, "a number", spelling->lower_by, INT64_MAX);
    if (line->failed || (spelling->needs_on && !line_is(line, "on"))) return text;

    fprintf(file, "%.*s%s %llu", kept, text, spelling->replacement, U(number - spelling->lower_by));
    return rest;
}

static void print_line(FILE *file, const char *text, const char *end)
{
    char *copy = xstrndup(text, (size_t)(end - text));
    struct line_parser line;
    struct parse_error error;
    line_open(&line, copy, copy + (end - text), 1, &error);

    const struct spelling *found = NULL;
    bool has_condition = find_condition(&line);
    for (size_t i = 0; has_condition && i < COUNT(spellings); i++)
        if (line_is(&line, spellings[i].word)) found = &spellings[i];

    if (found != NULL) text = print_respelled(file, text, &line, found);
    fwrite(text, 1, (size_t)(end - text), file);
    free(copy);
}

char *old_commands_respell(const char *plan)
{
    char *text;
    size_t size;
    FILE *file = open_memstream(&text, &size);
    CHECK_ALLOCATED(file);

    while (*plan != '\0') {
        const char *end = strchrnul(plan, '\n');
        if (*end == '\n') end++;
        print_line(file, plan, end);
        plan = end;
    }

    CHECK_ALLOCATING(fclose(file) == 0);
    return text;
}

/* ---- the log ---- */

enum { LINE_BYTES = 256 };

bool old_commands_is_typed(const struct trace_event *event)
{
    if (event->kind == TRACE_CALLED) return operation_event_is_users_write(event);

    enum verb verb = command_event_verb(event);
    return verb != VERB_COUNT && verb != VERB_RATE && event->kind != TRACE_PLAN_STEP;
}

static void print_write(const struct trace_event *event, char line[LINE_BYTES])
{
    struct operation_event write = operation_event_decode(event);
    if (write.op > OPERATION_CAS) return;

    struct command command = { .verb = VERB_PUT + (int)write.op, .key = write.key };
    if (write.op == OPERATION_CAS) command.expected = write.expected;
    if (write.op != OPERATION_DEL) command.value = write.value;
    command_print(&command, line, LINE_BYTES);
}

static void print_fault(const struct trace_event *event, char line[LINE_BYTES])
{
    struct command_event fault = command_event_decode(event);
    if (event->kind == TRACE_LINKS_CHANGED || event->kind == TRACE_INJECTED) {
        snprintf(line, LINE_BYTES, "%.*s", fault.typed_length, fault.text);
        return;
    }

    struct command command = { .verb = fault.verb,
                               .groups = 1,
                               .group[0].peers = fault.peers,
                               .time_ns = event->duration_ns,
                               .rate_ppm = event->rate_ppm };
    command_print(&command, line, LINE_BYTES);
}

/* An event holds only the beginning of a long command. */
static bool is_valid(const char line[LINE_BYTES], uint32_t peers)
{
    char copy[LINE_BYTES]; /* the parser changes its text */
    struct command command;
    struct parse_error error;
    memcpy(copy, line, LINE_BYTES);
    return line[0] != '\0' && command_parse_line(copy, peers, &command, &error) == ERR_OK;
}

static void print_cluster(FILE *file, const struct recording_header *header)
{
    struct plan plan = { .peers = header->slots,
                         .seed = header->seed,
                         .settings = header->settings };
    if (preset_find(plan.settings.preset) == NULL) plan.settings = preset_settings("fast");
    if (plan.settings.voters == plan.peers) plan.settings.voters = 0;

    char *text = plan_print(&plan);
    CHECK_ALLOCATED(text);
    fputs(text, file);
    free(text);
}

char *old_commands_rebuild_log(const struct recording_header *header,
                               const struct trace_event *events, size_t count)
{
    char *text;
    size_t size;
    FILE *file = open_memstream(&text, &size);
    CHECK_ALLOCATED(file);
    print_cluster(file, header);

    uint64_t time_ns = 0;
    for (size_t i = 0; i < count; i++) {
        char line[LINE_BYTES] = "";
        if (events[i].kind == TRACE_CALLED) print_write(&events[i], line);
        else print_fault(&events[i], line);
        if (!is_valid(line, header->slots)) continue;

        time_ns = MAX_OF(time_ns, events[i].time_ns);
        fprintf(file, "at %lluns %s\n", U(time_ns), line);
    }

    CHECK_ALLOCATING(fclose(file) == 0);
    return text;
}
