/* replay/migration/old_events.c - converts from format 10 to 11, and from there to 12. */
#include "replay/migration/old_events.h"

#include "base/events/step_event.h"

#include <stdio.h>
#include <string.h>

/* ---- numbers ---- */

/* The kinds of format 11 that differ. All lower ones are those of format 12. */
enum { PROMPTED_11 = 95, REQUESTED_11, REPLIED_11, REPORTED_11, NOTED_11, QUOTED_11 };

/* Format 12 has no such events. No row of TRACE_LIST has these numbers, so they stay hidden. */
constexpr enum trace_kind RETIRED_PROMPTED = UINT16_MAX;
constexpr enum trace_kind RETIRED_REPLIED = UINT16_MAX - 1;

/* Return a row's number after another row has been inserted at `inserted`. */
static uint32_t shifted(uint32_t number, uint32_t inserted)
{
    return number >= inserted ? number + 1 : number;
}

static uint32_t kind_in_11(enum old_format format, uint32_t kind)
{
    return format == FORMAT_10 ? shifted(kind, TRACE_OPERATION_ENTRY) : kind;
}

static uint32_t reason_in_12(enum old_format format, uint32_t reason)
{
    enum { ACKNOWLEDGED_ENTRY_REPLACED_11 = 105 };
    if (format == FORMAT_10) reason = shifted(reason, ACKNOWLEDGED_ENTRY_REPLACED_11);
    return shifted(reason, VIOLATION_REFUSED_ENTRY_APPLIED);
}

static enum failure_kind failure_from_10(uint64_t failure)
{
    static const struct {
        uint32_t first, last;
        enum failure_kind meaning; /* of `first`; the others follow it */
    } ranges[] = {
        { 1, 21, FAILURE_UNMET_EXPECTATION },
        { 22, 41, FAILURE_ELECTION_SAFETY },
        { 42, 42, FAILURE_DATA_RACE },
        { 43, 44, FAILURE_ELECTION_RESTRICTION },
    };

    for (size_t i = 0; i < COUNT(ranges); i++)
        if (failure >= ranges[i].first && failure <= ranges[i].last)
            return (enum failure_kind)(ranges[i].meaning + (failure - ranges[i].first));
    return FAILURE_NONE;
}

/* ---- format 10 ---- */

static void update_fields_from_10(struct trace_event *event)
{
    enum { KILLED_AT_CRASH_POINT = 1, FAILURE_COUNT_10 = 45 };

    switch (event->kind) {
    case TRACE_UNSAFE: event->failure = failure_from_10(event->failure); break;
    case TRACE_INJECTED: /* without a verb, it marks a broken rule that was ignored */
        if (event->extra < FAILURE_COUNT_10) event->extra = failure_from_10(event->extra);
        break;
    case TRACE_KILLED: /* a second bit said that the node reports before it syncs */
        event->extra = event->extra == KILLED_AT_CRASH_POINT;
        break;
    case TRACE_SLOW_DISK: /* the first versions had one event for each peer */
        if (event->disks == 0 && event->other <= PEER_MAX) event->disks = peer_bit(event->other);
        break;
    default: break;
    }
}

/* ---- format 11 ---- */

/* A message of a node's own type had `is_reply` in the bit of `granted`. */
static void update_message(struct trace_event *event)
{
    struct message_event message;
    if (!message_event_decode(event, &message) || message.kind != MESSAGE_NODE) return;

    message.is_reply = message.granted;
    message.granted = false;
    message_event_encode(&message, event);
}

/* Each count had a whole word, so the second one was where the type is. */
static void update_traffic(struct trace_event *event)
{
    memcpy(&event->new_messages, event->frequent_type, sizeof(event->new_messages));
    memset(event->frequent_type, 0, sizeof(event->frequent_type));
}

static void update_note(struct trace_event *event)
{
    static const enum step_change_kind changes[] = {
        CHANGED_TERM,          CHANGED_ROLE,    CHANGED_VOTE,     CHANGED_LAST_INDEX,
        CHANGED_DELETION,      CHANGED_ENTRIES, CHANGED_SNAPSHOT, CHANGED_MATCH_INDEX,
        CHANGED_COMMIT,        CHANGED_APPLIED, CHANGED_SAVE,     CHANGED_SENT_COMMANDS,
        CHANGED_SENT_SNAPSHOT,
    };
    event->kind = TRACE_NOTED;
    event->extra = event->extra < COUNT(changes) ? changes[event->extra] : UINT32_MAX;
}

/* All pieces of a long quote had the same `extra`. */
static void update_quote(struct old_quotes *quotes, struct trace_event *event)
{
    static const enum quote_kind kinds[] = { QUOTE_FUNCTION,   QUOTE_LINE,  QUOTE_CALLER,
                                             QUOTE_REQUEST,    QUOTE_REPLY, QUOTE_KILL,
                                             QUOTE_DISK_ERROR, QUOTE_FILES };
    struct trace_event *last = &quotes->last[event->self <= PEER_MAX ? event->self : 0];
    bool is_last_full = memchr(last->characters, '\0', sizeof(last->characters)) == NULL;
    bool continues = is_last_full && last->extra == event->extra && last->time_ns == event->time_ns;
    *last = *event;

    event->kind = TRACE_QUOTED;
    event->extra = !continues && event->extra < COUNT(kinds) ? kinds[event->extra] : QUOTE_MORE;
}

/* Only a start has an event in format 12. Other inputs are quoted there, but not in format 11. */
static void update_prompt(struct trace_event *event)
{
    enum { PROMPT_START, PROMPT_MAKE };
    bool is_start = event->extra == PROMPT_START || event->extra == PROMPT_MAKE;

    event->kind = is_start ? TRACE_STARTING : RETIRED_PROMPTED;
    if (is_start) event->extra = 0;
}

void old_events_update(enum old_format format, struct old_quotes *quotes, struct trace_event *event)
{
    event->kind = (uint16_t)kind_in_11(format, event->kind);
    if (format == FORMAT_10) update_fields_from_10(event);

    switch (event->kind) {
    case TRACE_ILLEGAL_STATE: event->extra = reason_in_12(format, event->extra); break;
    case TRACE_TRAFFIC: update_traffic(event); break;
    case PROMPTED_11: update_prompt(event); break;
    case REQUESTED_11: event->kind = TRACE_REQUESTED; break;
    case REPLIED_11: event->kind = RETIRED_REPLIED; break;
    case REPORTED_11: event->kind = TRACE_REPORTED; break;
    case NOTED_11: update_note(event); break;
    case QUOTED_11: update_quote(quotes, event); break;
    default: update_message(event); break;
    }
}

void old_events_update_transit(enum old_format format, struct transit *transit)
{
    struct message_event *sent = &transit->sent;
    sent->event = kind_in_11(format, sent->event);
    transit->end = kind_in_11(format, transit->end);
    if (sent->kind != MESSAGE_NODE) return;

    const uint64_t type[] = { sent->prev_index, sent->prev_term };
    memcpy(sent->type, type, sizeof(type));
    sent->prev_index = sent->prev_term = 0;
    sent->is_reply = sent->granted;
    sent->granted = false;
}

void old_events_update_violation(enum old_format format, struct violation *violation)
{
    struct old_quotes none = { 0 };
    violation->reason = reason_in_12(format, violation->reason);
    old_events_update(format, &none, &violation->first);
    old_events_update(format, &none, &violation->second);
    if (format == FORMAT_10)
        violation->clock.state = (uint16_t)shifted(violation->clock.state, CLOCK_DISTURBED);

    bool is_storm =
        violation->reason == VIOLATION_BETWEEN_NODES || violation->reason == VIOLATION_WITHIN_NODE;
    if (is_storm)
        snprintf(violation->headline, sizeof(violation->headline), "their type is unknown");
}
