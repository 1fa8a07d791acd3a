/* base/words/trace_text.c - fills in the texts of events with their values. */
#include "base/words/trace_text.h"

#include "base/events/message_event.h"
#include "base/events/node_problem.h"
#include "base/events/operation_event.h"
#include "base/events/state_member.h"
#include "base/exit_code.h"
#include "base/raft/change.h"
#include "base/results/violation.h"
#include "base/text.h"
#include "base/words/message_text.h"
#include "base/words/operation_text.h"

#include <stdio.h>
#include <string.h>

const char *errno_name(uint64_t error)
{
    const char *name = strerrorname_np((int)MIN_OF(error, 4096));
    return name != NULL ? name : "an error";
}

const char *node_problem_text(unsigned problem)
{
    static const char *const texts[] = { NODE_PROBLEM_LIST(NUMBERED_VALUE) };
    return problem < COUNT(texts) ? texts[problem] : "?";
}

/* ---- the narrator ---- */

struct named_value {
    const char *name;
    uint64_t value;
};

static bool find_value(const struct named_value *values, size_t count, struct template_name name,
                       uint64_t *value)
{
    for (size_t i = 0; i < count; i++) {
        *value = values[i].value;
        if (name_is(name, values[i].name)) return true;
    }
    return false;
}

/* Find a member of the event. `extra` has one name for each of its meanings. */
static bool find_field(const struct trace_event *event, struct template_name name, uint64_t *value)
{
    const struct named_value fields[] = {
        { "self", event->self },
        { "other", event->other },
        { "term", event->term },
        { "incarnation", event->incarnation },
        { "index", event->index },
        { "applied_index", event->applied_index },
        { "snapshot_index", event->snapshot_index },
        { "prev_index", event->prev_index },
        { "old_index", event->old_index },
        { "next_index", event->next_index },
        { "candidate_last_term", event->candidate_last_term },
        { "old_term", event->old_term },
        { "stale_term", event->stale_term },
        { "proposed_term", event->proposed_term },
        { "votes", event->votes },
        { "voted_for", event->voted_for },
        { "deadline_ns", event->deadline_ns },
        { "duration_ns", event->duration_ns },
        { "rate_ppm", event->rate_ppm },
        { "error", event->error },
        { "failure", event->failure },
        { "percent", event->percent },
        { "message_count", event->messages },
        { "to", event->to },
        { "is_power_cut", event->is_power_cut },
        { "last_index", event->last_index },
        { "log_first_index", event->log_first_index },
        { "candidate_last_index", event->candidate_last_index },
        { "new_index", event->new_index },
        { "match_index", event->match_index },
        { "prev_term", event->prev_term },
        { "snapshot_term", event->snapshot_term },
        { "stale_request_term", event->stale_request_term },
        { "state_hash", event->state_hash },
        { "voters", event->voters },
        { "votes_needed", event->votes_needed },
        { "gave_up", event->gave_up },
        { "last_term", event->last_term },
        { "entry_term", event->entry_term },
        { "vote_term", event->vote_term },
        { "voter_last_term", event->voter_last_term },
        { "own_term", event->own_term },
        { "commit_index", event->commit_index },
        { "snapshot_hash", event->snapshot_hash },
        { "waited_ns", event->waited_ns },
        { "log_hash", event->log_hash },
        { "voter_last_index", event->voter_last_index },
        { "configuration_index", event->configuration_index },
        { "line", trace_line_of(event) },
        { "failed_line", event->extra },
        { "operation_number", event->extra },
        { "outcome", event->extra },
        { "slow_work", event->extra },
    };
    return find_value(fields, COUNT(fields), name, value);
}

/* Find a fact that follows from the event's members. Each name makes sense only for some kinds. */
static bool find_fact(const struct trace_event *event, struct template_name name, uint64_t *value)
{
    bool has_waited = event->waited_ns != 0, was_candidate = event->extra != 0;
    bool has_change_failed = event->extra != CHANGE_PENDING && event->extra != CHANGE_DONE;
    bool is_candidate_newer = log_end_is_newer(
        (struct entry_id){ event->candidate_last_term, event->candidate_last_index },
        (struct entry_id){ event->voter_last_term, event->voter_last_index });

    const struct named_value facts[] = {
        { "own", event->other == event->self },
        { "single", event->first_index == event->last_index },

        /* STARTED */
        { "knows_term", ~event->unreported & STATE_BIT(TERM) },
        { "knows_log", ~event->unreported & STATE_ANY_LOG },
        { "knows_last_term", event->last_term != 0 || event->last_index == 0 },

        /* elections. Only a peer with a bug rejects a newer log, or counts an old vote. */
        { "waited_for_leader", has_waited && !was_candidate },
        { "waited_for_majority", has_waited && was_candidate },
        { "newer", is_candidate_newer },
        { "old_vote", event->vote_term != 0 && event->vote_term != event->term },
        { "term_is_stale", event->extra == PRE_VOTE_STALE_TERM },
        { "leader_is_alive", event->extra == PRE_VOTE_LIVE_LEADER },
        { "log_is_behind", event->extra == PRE_VOTE_OLD_LOG },

        /* CHANGE and CONFIGURED */
        { "accepted", event->extra == CHANGE_PENDING },
        { "completed", event->extra == CHANGE_DONE },
        { "failed", has_change_failed },
        { "refused", change_is_refused(event->extra) },
        { "restored", event->extra == CONFIGURATION_RESTORED },

        /* HELD */
        { "is_held", event->message_detail == TIME_NEVER },

        /* DUPLICATED */
        { "old", event->extra == 1 },

        /* READS_CONFIRMED */
        { "by_quorum", event->extra == READ_BY_QUORUM },
        { "by_lease", event->extra == READ_BY_LEASE },
        { "by_leader", event->extra == READ_BY_LEADER },

        /* SNAPSHOT_TAKEN */
        { "maybe_received", event->extra != 0 },
    };
    return find_value(facts, COUNT(facts), name, value);
}

static uint64_t value_of(const void *context, struct template_name name)
{
    const struct narration *narration = context;
    if (name_is(name, "many")) return peer_count(narration->peers) > 1;
    if (name_is(name, "to_many")) return peer_count(narration->others) > 1;
    if (name_is(name, "repeated")) return narration->count > 1;
    if (name_is(name, "range")) return narration->is_range;
    if (name_is(name, "commands"))
        return narration->commands != NULL && narration->commands[0] != '\0';

    uint64_t value;
    if (find_field(narration->event, name, &value)) return value;
    if (find_fact(narration->event, name, &value)) return value;
    check_failed(__FILE__, __LINE__, "each name in a text is known");
}

static void put_death(struct out *out, const struct trace_event *event)
{
    if (event->signal_number != 0) out_add(out, "signal %llu", U(event->signal_number));
    else if (event->exit_code == BRIDGE_EXIT) out_add(out, "its program failed");
    else if (event->exit_code == BRIDGE_EXIT_AFTER_DISK_ERROR)
        out_add(out, "its program has exited after a disk error");
    else if (event->exit_code == PEER_EXIT_DAMAGED) out_add(out, "its disk is damaged");
    else out_add(out, "exit code %llu", U(event->exit_code));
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
    char command[TRACE_COMMAND_MAX + 1];
    struct configuration configuration = trace_configuration(event);
    bool is_plural = peer_count(narration->peers) > 1;

    if (name_is(name, "s")) out_add(out, "%s", is_plural ? "" : "s");
    else if (name_is(name, "is")) out_add(out, is_plural ? "are" : "is");
    else if (name_is(name, "peers")) out_peers(out, narration->peers);
    else if (name_is(name, "others")) out_peers(out, narration->others | trace_others(event));
    else if (name_is(name, "entries")) out_entries(out, event->first_index, event->last_index);
    else if (name_is(name, "range"))
        out_add(out, "%llu..%llu", U(narration->first_index), U(trace_last_index(event)));
    else if (name_is(name, "commands")) out_add(out, "%s", narration->commands);
    else if (name_is(name, "messages"))
        out_add(out, narration->count > 1 ? "%llu messages" : "a message", U(narration->count));
    else if (name_is(name, "old_messages"))
        out_add(out, narration->count > 1 ? "%llu old messages" : "an old message",
                U(narration->count));
    else if (name_is(name, "message")) put_message(out, event);
    else if (name_is(name, "operation")) operation_event_describe(out, event);
    else if (name_is(name, "configuration")) configuration_print(out, &configuration);
    else if (name_is(name, "change"))
        change_print(out, &(struct change_request){ .kind = event->change_kind,
                                                    .peers = event->change_peers });
    else if (name_is(name, "broken_rule")) put_broken_rule(out, event);
    else if (name_is(name, "death")) put_death(out, event);
    else if (name_is(name, "problem")) out_add(out, "%s", node_problem_text(event->extra));
    else if (name_is(name, "characters")) trace_event_add_characters(out, event);
    else if (name_is(name, "command"))
        out_add(out, "%s",
                narration->step != NULL ? narration->step : trace_event_command(event, command));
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
    else if (name_is(unit, "banner"))
        out_add(out, failure_is_misbehavior((enum failure_kind)value) ? "FAILED" : "UNSAFE");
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
    template_expand(spans, trace_words(narration->event->kind, narration->voice), &values);

    struct clauses clauses = trace_clauses(narration->event, narration->voice);
    for (uint32_t i = 0; i < clauses.count; i++)
        template_expand(spans, clause_words(clauses.list[i]), &values);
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
