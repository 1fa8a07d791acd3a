/* base/trace_text.h - describes a trace event in one sentence, such as "votes for 2 in term 5".
 * Leaves the description of each kind of event to TRACE_LIST in base/trace_event.h. */
#ifndef BASE_TRACE_TEXT_H
#define BASE_TRACE_TEXT_H

#include "base/raft_types.h"
#include "base/trace_event.h"

/* Describe the event without its time and peer. The result is null-terminated and truncated to
 * `size` bytes. Return its length. */
size_t trace_event_text(const struct trace_event *event, char *text, size_t size);
/* Change an event's description from singular to plural, for several peers: "votes for 2" becomes
 * "vote for 2". */
void trace_text_make_plural(char *text, size_t size);
/* Store up to 32 bytes of a string in an event, for the placeholder {characters}. */
void trace_event_set_characters(struct trace_event *event, const char *text);
/* Store a command in an event, for the placeholder {command}. If it is longer than
 * TRACE_COMMAND_MAX bytes, it is truncated and ends with "...". */
/* the command is stored in the fields term, a, b, c and d */
#define TRACE_COMMAND_MAX (5 * sizeof(uint64_t))
void trace_event_set_command(struct trace_event *event, const char *command);
/* Write the command that is stored in an event to `text`, and return `text`. */
const char *trace_event_command(const struct trace_event *event, char text[TRACE_COMMAND_MAX + 1]);

/* Return the reason for a plan's failure: "no leader" for "line 4: expect leader: no leader". */
const char *plan_failure_reason(const char *failure);
/* Return the event for a plan that failed at `line` (0 if the line is unknown). */
struct trace_event plan_failed_event(uint32_t line, const char *failure);
/* Return the event that marks where the simulator continued although `rule` was broken. */
struct trace_event ignored_rule_event(const char *rule, uint64_t time_ns);
/* If `event` is from ignored_rule_event, return its rule. Otherwise, return NULL. */
const struct failure_kind *trace_ignored_rule(const struct trace_event *event);
/* Return the name of an errno value, such as "EIO", or "an error" if it has none. */
const char *errno_name(uint64_t error);

#endif
