/* base/results/violation.c - makes violations, and answers questions about them. */
#include "base/results/violation.h"

#include "base/control_character.h"
#include "base/events/trace_event.h"
#include "base/text.h"

#include <stdio.h>
#include <string.h>
#include <xxhash.h>

#define REASON_KIND(reason, number, kind, mistake) [number] = FAILURE_##kind,
static const enum failure_kind kinds[] = { FAILURE_NONE, VIOLATION_LIST(REASON_KIND) };

/* ---- making violations ---- */

struct violation violation_from_check(const struct failed_check *check, uint32_t peer)
{
    struct violation violation = VIOLATION(CHECK_FAILED, .peer = peer);
    if (check->reason != VIOLATION_NONE) violation.reason = check->reason;
    violation.signature = XXH3_64bits(check->condition, strlen(check->condition));
    check_format(check, violation.detail, sizeof(violation.detail));
    return violation;
}

struct violation *violation_set_detail(struct violation *violation, const char *text)
{
    snprintf(violation->detail, sizeof(violation->detail), "%s", text);
    return violation;
}

static void sanitize(char *text, size_t size)
{
    text[size - 1] = '\0';
    text_replace_controls(text);
    text_make_printable(text);
}

/* Like sanitize, but keep the newlines. */
static void sanitize_lines(char *lines, size_t size)
{
    lines[size - 1] = '\0';
    text_make_lines_printable(lines);
}

void violation_sanitize(struct violation *violation)
{
    if (violation->reason >= VIOLATION_REASON_COUNT) violation->reason = VIOLATION_NONE;
    if (violation->peer > PEER_MAX) violation->peer = PEER_NONE;
    if (violation->other > PEER_MAX) violation->other = PEER_NONE;

    preview_sanitize(&violation->entry.command);
    preview_sanitize(&violation->other_entry.command);
    sanitize(violation->headline, sizeof(violation->headline));
    sanitize(violation->detail, sizeof(violation->detail));
    sanitize_lines(violation->stall_details, sizeof(violation->stall_details));
    sanitize_lines(violation->drawing, sizeof(violation->drawing));
}

/* ---- facts ---- */

enum failure_kind violation_kind(const struct violation *violation)
{
    return kinds[violation->reason];
}

const char *violation_rule_name(const struct violation *violation)
{
    bool has_two_leaders = violation->reason == VIOLATION_TWO_WINNERS ||
                           violation->reason == VIOLATION_TWO_LEADERS ||
                           violation->reason == VIOLATION_TWO_SENDERS;
    return has_two_leaders ? "Election Safety" : failure_rule_name(violation_kind(violation));
}

bool violation_contradicts_entry(const struct violation *violation)
{
    return violation->reason == VIOLATION_ACKNOWLEDGED_ENTRY_REPLACED ||
           violation->reason == VIOLATION_REFUSED_ENTRY_APPLIED;
}

bool violation_is_crash(const struct violation *violation)
{
    return violation->reason == VIOLATION_PEER_DIED ||
           violation->reason == VIOLATION_NODE_CRASHED ||
           violation->reason == VIOLATION_NODE_FAILED;
}

uint64_t violation_index(const struct violation *violation)
{
    return violation->index != 0 ? violation->index : violation->entry.index;
}

bool violation_names_operation(const struct violation *violation, uint32_t number)
{
    for (size_t i = 0; i < COUNT(violation->operations); i++)
        if (number != 0 && violation->operations[i] == number) return true;
    return false;
}

struct trace_event violation_event(const struct violation *violation)
{
    enum failure_kind kind = violation_kind(violation);
    if (failure_is_unmet(kind)) {
        struct trace_event event = { .kind = TRACE_PLAN_FAILED, .extra = violation->line };
        trace_event_set_command(&event, violation->detail);
        return event;
    }

    uint32_t peer = kind == FAILURE_INTERNAL_ERROR ? violation->peer : violation->second.self;
    return (struct trace_event){ .kind = TRACE_UNSAFE, .other = (uint8_t)peer, .failure = kind };
}

struct trace_event violation_to_illegal_state(const struct violation *violation)
{
    return (struct trace_event){ .kind = TRACE_ILLEGAL_STATE,
                                 .self = (uint8_t)violation->peer,
                                 .other = (uint8_t)MAX_OF(violation->other, violation->vote),
                                 .extra = violation->reason,
                                 .index = violation->index,
                                 .other_index = violation->other_index,
                                 .reported_term = violation->term,
                                 .other_term = violation->other_term };
}

struct violation violation_from_illegal_state(const struct trace_event *event)
{
    struct violation violation = { .reason = event->extra,
                                   .peer = event->self,
                                   .other = event->other,
                                   .vote = event->other,
                                   .index = event->index,
                                   .other_index = event->other_index,
                                   .term = event->reported_term,
                                   .other_term = event->other_term };
    violation_sanitize(&violation);
    return violation;
}
