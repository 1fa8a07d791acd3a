/* viz/model/proof_fault.c - follows a message back to the command that disturbed its link. */
#include "viz/model/proof_fault.h"

#include "base/trace_text.h"
#include "viz/model/feed.h"

enum effect { DUPLICATED, OVERTAKEN, DELAYED, ON_TIME };

uint32_t proof_plan_line(const struct recording *recording, uint64_t position)
{
    struct trace_event event;
    if (!recording_event(recording, position, &event) || event.self != 0) return 0;
    while (position > 0 && recording_event(recording, --position, &event))
        if (event.kind == TRACE_PLAN_STEP) return event.extra;
    return 0;
}

void proof_name_fault(struct out *out, const struct recording *recording, uint64_t position)
{
    struct trace_event event = { 0 };
    uint32_t line = proof_plan_line(recording, position);
    recording_event(recording, position, &event);
    feed_describe(out, &event, peer_bit(0));
    /* a peer dies some time after the command that arranges its death */
    if (line != 0 && event.kind != TRACE_DIED) out_add(out, " (plan line %u)", line);
}

/* Compare a message with the ones that arrived while it was in flight. */
static enum effect find_effect(const struct recording *recording, uint64_t at,
                               const struct message_event *message)
{
    uint64_t slow_ns = recording_get_header(recording)->heartbeat_ns;
    enum effect effect = message->time_ns >= message->detail + slow_ns ? DELAYED : ON_TIME;
    struct trace_event event;
    struct message_event earlier;
    while (at > 0 && recording_event(recording, --at, &event) && event.time_ns >= message->detail) {
        if (event.kind != TRACE_RECEIVED || !message_event_decode(&event, &earlier) ||
            earlier.from != message->from || earlier.to != message->to)
            continue;
        if (earlier.sequence == message->sequence) return DUPLICATED;
        if (earlier.sequence > message->sequence) effect = OVERTAKEN;
    }
    return effect;
}

/* Return a number that changes with the parts of a rule that can have the effect. It is 0 if the
 * rule cannot have the effect. */
static uint64_t strength(const struct link_rule *rule, enum effect effect)
{
    if (effect == DUPLICATED) return rule->dup_ppm;
    if (effect == OVERTAKEN && rule->reorder_ppm != 0) return rule->reorder_ppm;
    return rule->delay_max_ns + rule->unreliable;
}

/* Return the position of the command that gave the message's link the effect, or 0. The changed
 * rules precede their command. */
static uint64_t find_command(const struct recording *recording, uint64_t arrival,
                             const struct message_event *message, enum effect effect)
{
    struct trace_event event;
    struct link_rule rule;
    uint64_t command = 0, current = 0;
    uint32_t from, to;
    bool has_changed = false;
    for (uint64_t at = recording_first(recording);
         at < arrival && recording_event(recording, at, &event); at++) {
        struct message_event sent;
        if (event.kind == TRACE_SENT && message_event_decode(&event, &sent) &&
            sent.from == message->from && sent.to == message->to &&
            sent.sequence == message->sequence)
            break;
        if (link_rule_decode(&event, &from, &to, &rule) && from == message->from &&
            to == message->to) {
            has_changed |= strength(&rule, effect) != current;
            current = strength(&rule, effect);
        } else if (event.kind == TRACE_LINKS_CHANGED && has_changed) {
            command = current != 0 ? at : 0;
            has_changed = false;
        }
    }
    return command;
}

uint64_t proof_explain_late(struct out *out, const struct recording *recording, uint64_t arrival)
{
    struct trace_event event;
    struct message_event message;
    char text[128];
    if (!recording_event(recording, arrival, &event) || event.kind != TRACE_RECEIVED ||
        !message_event_decode(&event, &message))
        return 0;
    enum effect effect = find_effect(recording, arrival, &message);
    uint64_t command = effect != ON_TIME ? find_command(recording, arrival, &message, effect) : 0;
    if (command == 0) return 0;
    message_event_text(&message, text, sizeof(text));
    out_add(out, "Fault: ");
    proof_name_fault(out, recording, command);
    out_add(out, ". A message from peer %u to peer %u (%s) will arrive ", message.from, message.to,
            text);
    if (effect == DUPLICATED) out_add(out, "twice.");
    else if (effect == OVERTAKEN) out_add(out, "after a newer one.");
    else out_add(out, "%llu ms late.", U((message.time_ns - message.detail) / NS_PER_MS));
    return command;
}

uint64_t proof_explain_last_fault(struct out *out, const struct recording *recording,
                                  uint64_t position)
{
    struct trace_event event;
    struct link_rule rule;
    uint32_t from, to;
    uint64_t found = 0;
    bool was_cut[PEER_MAX + 1][PEER_MAX + 1] = { 0 }, cuts = false;
    for (uint64_t at = recording_first(recording);
         at < position && recording_event(recording, at, &event); at++) {
        if (link_rule_decode(&event, &from, &to, &rule)) {
            cuts |= rule.cut != 0 && !was_cut[from][to];
            was_cut[from][to] = rule.cut != 0;
        } else if (event.kind == TRACE_LINKS_CHANGED) {
            if (cuts) found = at;
            cuts = false;
        } else if (event.kind == TRACE_KILLED || event.kind == TRACE_PAUSED ||
                   (event.kind == TRACE_DIED && !trace_confirms_kill(&event)))
            found = at;
    }
    if (found == 0) return 0;
    out_add(out, "Fault: ");
    proof_name_fault(out, recording, found);
    out_add(out, ". It is the last crash, pause or cut before the mistake.");
    return found;
}
