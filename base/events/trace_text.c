/* base/events/trace_text.c - expands the placeholders in TRACE_LIST's descriptions. */
#include "base/events/trace_text.h"

#include "base/events/message_event.h"
#include "base/events/message_text.h"
#include "base/events/node_problem.h"
#include "base/events/operation_event.h"
#include "base/events/state_member.h"
#include "base/events/violation.h"
#include "base/exit_code.h"
#include "base/raft/change.h"
#include "base/text.h"

#include <stdio.h>
#include <string.h>

const char *errno_name(uint64_t error)
{
    const char *name = strerrorname_np((int)MIN_OF(error, 4096));
    return name != NULL ? name : "an error";
}

const char *node_problem_text(unsigned problem)
{
    static const char *const texts[] = { NODE_PROBLEM_LIST(ROW_VALUE) };
    return problem < COUNT(texts) ? texts[problem] : "?";
}

/* ---- the narrator ---- */

static uint64_t value_of(const void *context, struct template_name name)
{
    const struct narration *narration = context;
    const struct trace_event *event = narration->event;
    if (name_is(name, "a")) return event->a;
    if (name_is(name, "b")) return event->b;
    if (name_is(name, "c")) return event->c;
    if (name_is(name, "d")) return event->d;
    if (name_is(name, "self")) return event->self;
    if (name_is(name, "other")) return event->other;
    if (name_is(name, "extra")) return event->extra;
    if (name_is(name, "term")) return event->term;
    if (name_is(name, "line")) return trace_line_of(event);

    if (name_is(name, "own")) return event->other == event->self;
    if (name_is(name, "refused")) return change_is_refused(event->extra);
    if (name_is(name, "single")) return event->first_index == event->last_index;
    if (name_is(name, "incarnation")) return event->incarnation;
    if (name_is(name, "knows_term")) return ~event->unreported & STATE_BIT(TERM);
    if (name_is(name, "knows_vote")) return ~event->unreported & STATE_BIT(VOTED_FOR);
    if (name_is(name, "knows_log")) return ~event->unreported & STATE_ANY_LOG;
    if (name_is(name, "knows_last_term")) return event->last_term != 0 || event->last_index == 0;
    if (name_is(name, "old_vote")) return event->vote_term != 0 && event->vote_term != event->term;
    if (name_is(name, "newer")) /* a peer with a bug can reject a newer log */
        return event->a != event->c ? event->a > event->c : event->b > event->d;

    if (name_is(name, "trace")) return narration->voice == VOICE_TRACE;
    if (name_is(name, "story")) return narration->voice == VOICE_STORY;
    if (name_is(name, "many")) return peer_count(narration->peers) > 1;
    if (name_is(name, "to_many")) return peer_count(narration->others) > 1;
    if (name_is(name, "repeated")) return narration->count > 1;
    if (name_is(name, "range")) return narration->range_ns;
    CHECK(name_is(name, "commands"));
    return narration->commands != NULL && narration->commands[0] != '\0';
}

static void put_death(struct out *out, const struct trace_event *event)
{
    if (event->signal_number != 0) out_add(out, "signal %llu", U(event->signal_number));
    else if (event->b == BRIDGE_EXIT) out_add(out, "its program failed");
    else if (event->b == PEER_EXIT_DAMAGED) out_add(out, "its disk is damaged");
    else out_add(out, "exit code %llu", U(event->b));
}

static void put_message(struct out *out, const struct trace_event *event)
{
    char text[128] = "?";
    struct message_event message;
    if (message_event_decode(event, &message)) message_event_text(&message, text, sizeof(text));
    out_add(out, "%s", text);
}

static void put_broken_rule(struct out *out, const struct trace_event *event)
{
    struct violation violation = violation_from_illegal_state(event);
    out_add(out, "%s",
            violation.reason != VIOLATION_NONE ? failure_name(violation_kind(&violation))
                                               : "a rule");
}

/* Return false if there is no phrase with this name. */
static bool put_phrase(struct out *out, const struct narration *narration,
                       struct template_name name)
{
    const struct trace_event *event = narration->event;
    const uint64_t words[] = { event->a, event->b, event->c, event->d };
    char command[TRACE_COMMAND_MAX + 1];
    struct configuration configuration = trace_configuration(event);
    bool is_plural = peer_count(narration->peers) > 1;

    if (name_is(name, "s")) out_add(out, "%s", is_plural ? "" : "s");
    else if (name_is(name, "is")) out_add(out, is_plural ? "are" : "is");
    else if (name_is(name, "peers")) out_peers(out, narration->peers);
    else if (name_is(name, "others")) out_peers(out, narration->others | trace_others(event));
    else if (name_is(name, "entries")) out_entries(out, event->first_index, event->last_index);
    else if (name_is(name, "range"))
        out_add(out, "%llu..%llu in %.1f s", U(narration->first_index), U(trace_last_index(event)),
                (double)narration->range_ns / NS_PER_S);
    else if (name_is(name, "commands")) out_add(out, "%s", narration->commands);
    else if (name_is(name, "messages"))
        out_add(out, narration->count > 1 ? "%llu messages" : "a message", U(narration->count));
    else if (name_is(name, "message")) put_message(out, event);
    else if (name_is(name, "operation")) operation_event_describe(out, event);
    else if (name_is(name, "configuration")) configuration_print(out, &configuration);
    else if (name_is(name, "change"))
        change_print(out, &(struct change_request){ .kind = event->change_kind,
                                                    .peers = event->change_peers });
    else if (name_is(name, "broken_rule")) put_broken_rule(out, event);
    else if (name_is(name, "death")) put_death(out, event);
    else if (name_is(name, "problem")) out_add(out, "%s", node_problem_text(event->extra));
    else if (name_is(name, "characters")) out_characters(out, words, COUNT(words));
    else if (name_is(name, "command")) out_add(out, "%s", trace_event_command(event, command));
    else return false;
    return true;
}

/* Times are in nanoseconds, and rates in parts per million. */
static void put_number(struct out *out, uint64_t value, struct template_name unit)
{
    if (name_is(unit, "ms")) out_add(out, "%.1f", (double)value / NS_PER_MS);
    else if (name_is(unit, "whole_ms")) out_add(out, "%.0f", (double)value / NS_PER_MS);
    else if (name_is(unit, "time")) out_time(out, value);
    else if (name_is(unit, "errno")) out_add(out, "%s", errno_name(value));
    else if (name_is(unit, "outcome")) out_add(out, "%s", change_outcome_text(value));
    else if (name_is(unit, "work")) out_add(out, "%s", disk_work_plural((unsigned)value));
    else if (name_is(unit, "x")) out_add(out, "%gx", (double)value / PPM);
    else if (name_is(unit, "skew")) out_add(out, "%+g%%", ((double)value / PPM - 1) * 100);
    else if (name_is(unit, "hex")) out_add(out, "%08llx", U(value & UINT32_MAX));
    else if (name_is(unit, "failure")) out_add(out, "%s", failure_title((enum failure_kind)value));
    else if (name_is(unit, "rule"))
        out_add(out, "%s: %s", failure_name((enum failure_kind)value),
                failure_text((enum failure_kind)value));
    else {
        CHECK(name_is(unit, "votes"));
        out_add(out, "%llu vote%s", U(value), value == 1 ? "" : "s");
    }
}

static void put_value(struct out *out, const void *narration, struct template_name name,
                      struct template_name unit)
{
    if (unit.length > 0) put_number(out, value_of(narration, name), unit);
    else if (!put_phrase(out, narration, name)) out_add(out, "%llu", U(value_of(narration, name)));
}

void narrate(struct spans *spans, const struct narration *narration)
{
    enum failure_kind ignored = trace_ignored_rule(narration->event);
    if (ignored != FAILURE_NONE && narration->voice != VOICE_TRACE) {
        spans_add(spans, SPAN_ALWAYS, "%s is broken", failure_rule_name(ignored));
        spans_add(spans, SPAN_WHY, "; the run continues to show the harm");
        return;
    }

    struct template_values values = { narration, value_of, put_value, narration->is_bare };
    template_expand(spans, trace_row(narration->event->kind)->text, &values);
}

void narrate_in_full(struct out *out, const struct narration *narration)
{
    struct spans spans = { 0 };
    narrate(&spans, narration);
    out_add(out, "%s", spans_text(&spans, SPAN_ALL, (char[SPANS_BYTES]){ 0 }, SPANS_BYTES));
}

size_t trace_event_text(const struct trace_event *event, char *text, size_t size)
{
    CHECK(size > 0);
    struct out out = { text, size, 0 };
    narrate_in_full(&out, &(struct narration){ .event = event, .voice = VOICE_TRACE });
    return MIN_OF(out.length, size - 1);
}

struct trace_event ignored_rule_event(enum failure_kind rule, uint64_t time_ns)
{
    struct trace_event event = { .time_ns = time_ns, .kind = TRACE_INJECTED, .extra = rule };
    char command[TRACE_COMMAND_MAX + 1];
    snprintf(command, sizeof(command), "ignore broken rule %s", failure_name(rule));
    trace_event_set_command(&event, command);
    return event;
}

enum failure_kind trace_ignored_rule(const struct trace_event *event)
{
    bool is_mark = event->kind == TRACE_INJECTED && event->extra < FAILURE_KIND_COUNT;
    return is_mark ? event->extra : FAILURE_NONE;
}
