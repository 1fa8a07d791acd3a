/* replay/explain/causal_chain/chain_search_state.c - finds the events that led to the cluster's
 * last state. A causal chain uses them if the failure names no entry or vote. */
#include "replay/explain/causal_chain/chain_search_internal.h"

#include "base/words/trace_text.h"
#include "fault/command_event.h"

#include <string.h>

void search_add(struct search *search, uint64_t position)
{
    uint64_t *found = search->found;
    uint32_t at = 0;
    if (search->count == CHAIN_MAX) memmove(found, found + 1, --search->count * sizeof(*found));
    while (at < search->count && found[at] < position) at++;
    if (at < search->count && found[at] == position) return;
    memmove(found + at + 1, found + at, (search->count++ - at) * sizeof(*found));
    found[at] = position;
}

void search_add_last(struct search *search, uint64_t from, uint64_t to, uint32_t kind,
                     uint64_t self, uint32_t other)
{
    struct trace_event event;
    while (to > from && recording_event(search->recording, --to, &event)) {
        if (event.kind != kind || (other != 0 && event.other != other)) continue;
        if (event.self != self && (self != 0 || other == 0)) continue;
        search_add(search, to);
        return;
    }
}

bool search_previous_message(const struct search *search, uint64_t *at, uint64_t self,
                             struct message_event *message)
{
    struct trace_event event;
    while (*at > 0 && recording_event(search->recording, --*at, &event))
        if (event.kind == TRACE_RECEIVED && event.self == self &&
            message_event_decode(&event, message))
            return true;
    return false;
}

bool search_add_last_request(struct search *search, uint64_t at, uint64_t self, uint64_t term,
                             uint64_t prev_max)
{
    struct message_event message;
    struct trace_event event;
    while (at > 0 && recording_event(search->recording, --at, &event)) {
        if (event.self != self) continue;
        if (event.kind == TRACE_BECAME_LEADER) break;
        if (event.kind != TRACE_RECEIVED || !message_event_decode(&event, &message)) continue;
        if (message.kind != MESSAGE_APPEND_REQUEST || message.prev_index > prev_max) continue;
        if (term != 0 && message.term != term) continue;
        search_add(search, at);
        return true;
    }
    return false;
}

/* ---- failed plans ---- */

/* What the search for the causal chain of a failed plan has seen, going back in time. */
struct later_events {
    peer_set processes;              /* peers that were stopped or started */
    peer_set kind[TRACE_KIND_COUNT]; /* for each kind of event, the peers that it was about */
    uint32_t link_commands, elections;
    bool are_votes_late;
    uint64_t write_term; /* the newest term in which a write was appended */
};

/* Return true if `peer` has not stored anything from a leader, or left its term, since then. */
static bool is_stuck(const struct later_events *later, peer_set peer)
{
    peer_set moved = later->kind[TRACE_APPENDED] | later->kind[TRACE_TERM_SEEN] |
                     later->kind[TRACE_BECAME_CANDIDATE];
    return later->elections == 0 && (moved & peer) == 0;
}

/* Return true if the event is a fault that may still be in effect, the last election or commit, or
 * a peer's last candidacy, rejection or snapshot since that election. A step-down also counts if it
 * led to that election. */
static bool explains_plan(struct later_events *later, const struct trace_event *event)
{
    enum { LINK_COMMANDS = 4 };
    if (event->kind >= TRACE_KIND_COUNT || event->self > PEER_MAX || event->other > PEER_MAX)
        return false;
    if (trace_ignored_rule(event) != FAILURE_NONE) return true;

    peer_set peer = event->self != 0 ? peer_bit(event->self) : trace_others(event);
    struct command_event command = command_event_decode(event);
    if (command.verb == VERB_LOAD) return false; /* a load is not a fault */

    bool is_first = later->kind[event->kind] == 0;
    bool is_first_of_peer = (peer & ~later->kind[event->kind]) != 0;
    later->kind[event->kind] |= peer;

    switch (event->kind) {
    case TRACE_KILLED:
    case TRACE_DIED:
    case TRACE_PAUSED:
    case TRACE_RESTARTED:
    case TRACE_RESUMED:
        if (trace_confirms_kill(event) || (later->processes & peer) != 0) return false;
        later->processes |= peer;
        return event->kind != TRACE_RESTARTED && event->kind != TRACE_RESUMED;
    case TRACE_LINKS_CHANGED:
        if (command.verb == VERB_HEAL && command.is_off) later->link_commands = LINK_COMMANDS;
        return later->link_commands++ < LINK_COMMANDS;
    case TRACE_SKEWED:
    case TRACE_SLOW_DISK: return is_first_of_peer && !command.is_off;
    case TRACE_DISK_FAILED:
        return is_first_of_peer && (later->kind[TRACE_DISK_RESUMED] & peer) == 0;
    case TRACE_TRUNCATED: return is_first_of_peer;
    case TRACE_BECAME_LEADER: return later->elections++ == 0;
    case TRACE_QUORUM_LOST:
    case TRACE_STEPPED_DOWN: return is_first_of_peer && later->elections <= 1;
    case TRACE_PROPOSED: /* the last write may have gone to a stale leader */
        if (event->term <= later->write_term) return false;
        later->write_term = event->term;
        return true;
    case TRACE_INJECTED: /* a command such as `fail-disk off` ends a fault */
        return is_first && !command.is_off;
    case TRACE_CONFIGURED:
    case TRACE_COMMITTED: return is_first;
    case TRACE_SNAPSHOT_SENDING: /* a transfer that has not ended */
        return is_first && is_stuck(later, peer_bit(event->other)) &&
               !peer_in(later->kind[TRACE_SNAPSHOT_INSTALLED], event->other);
    case TRACE_VOTE_REJECTED_VOTED: /* if votes are late, an undivided vote would also fail */
        return is_first_of_peer && later->elections == 0 && !later->are_votes_late;
    case TRACE_PRE_VOTE_REJECTED: /* the leader may be gone; the diagnosis knows if it matters */
        return is_first_of_peer && later->elections == 0 && event->extra != PRE_VOTE_LIVE_LEADER;
    case TRACE_BECAME_CANDIDATE:
    case TRACE_BECAME_PRE_CANDIDATE:
    case TRACE_PRE_VOTE_GRANTED:
    case TRACE_VOTE_REJECTED_LOG: return is_first_of_peer && later->elections == 0;
    case TRACE_APPEND_REJECTED_SHORT:
        return is_first_of_peer && is_stuck(later, peer) &&
               ((later->kind[TRACE_APPEND_REJECTED_PREV] | later->kind[TRACE_SNAPSHOT_INSTALLED]) &
                peer) == 0;
    case TRACE_APPEND_REJECTED_TERM:
    case TRACE_APPEND_REJECTED_PREV:
    case TRACE_SNAPSHOT_INSTALLED: return is_first_of_peer && is_stuck(later, peer);
    default: return false;
    }
}

/* Add the candidacy that started `term`, if it precedes position `at`. */
static void add_first_candidacy(struct search *search, uint64_t at, uint64_t term)
{
    struct trace_event event;
    for (uint64_t i = recording_first(search->recording); i < at; i++) {
        if (!recording_event(search->recording, i, &event)) continue;
        if (event.kind != TRACE_BECAME_CANDIDATE || event.term != term) continue;
        if (search->count < CHAIN_MAX) search_add(search, i);
        return;
    }
}

/* Add the last event before position `at` in which `self` has replaced entry `index` with a
 * snapshot: `kind` is TRACE_COMPACTED or TRACE_SNAPSHOT_INSTALLED. */
static void add_snapshot_of(struct search *search, uint64_t at, uint32_t kind, uint32_t self,
                            uint64_t index)
{
    struct trace_event event;
    while (at > 0 && recording_event(search->recording, --at, &event)) {
        if (event.kind != kind || event.self != self) continue;
        if (event.index >= index) search_add(search, at);
        return;
    }
}

/* Add what led to an event in the causal chain of a failed plan. */
static void add_cause(struct search *search, uint64_t at, const struct trace_event *event)
{
    if (event->kind == TRACE_STEPPED_DOWN && event->term > event->old_term)
        add_first_candidacy(search, at, event->term);
    /* the leader may ask about an entry that it no longer has */
    if (event->kind == TRACE_APPEND_REJECTED_PREV) {
        search_add_last_request(search, at, event->self, event->term, event->prev_index);
        add_snapshot_of(search, at, TRACE_COMPACTED, event->other, event->prev_index);
    }
    /* the peer may have had this snapshot already */
    if (event->kind == TRACE_SNAPSHOT_INSTALLED) {
        add_snapshot_of(search, at, event->kind, event->self, event->snapshot_index);
        search_add_last(search, 0, at, TRACE_SNAPSHOT_SENDING, 0, event->self);
    }
}

/* If most replies to vote requests since the last win have arrived after their term had ended,
 * return the position of the last late vote, or else of the last late refusal. Otherwise, return
 * 0. */
static uint64_t find_late_reply(const struct search *search)
{
    struct trace_event event;
    struct message_event reply;
    uint64_t terms[PEER_MAX + 1] = { 0 }, won_term = 0, late = 0, timely = 0, vote_at = 0,
                              refusal_at = 0;

    for (uint64_t at = recording_first(search->recording);
         at < search->end && recording_event(search->recording, at, &event); at++) {
        bool enters_term = event.kind == TRACE_BECAME_CANDIDATE || event.kind == TRACE_TERM_SEEN;
        if (enters_term && event.self <= PEER_MAX) terms[event.self] = event.term;
        if (event.kind == TRACE_BECAME_LEADER) {
            won_term = event.term;
            late = timely = vote_at = refusal_at = 0;
        }

        bool is_reply = event.kind == TRACE_RECEIVED && message_event_decode(&event, &reply) &&
                        reply.kind == MESSAGE_VOTE_REPLY;
        if (!is_reply || reply.term <= won_term) continue;
        if (reply.term >= terms[reply.to]) {
            timely++;
            continue;
        }

        late++;
        if (reply.granted) vote_at = at;
        else refusal_at = at;
    }

    if (late <= timely) return 0;
    return vote_at != 0 ? vote_at : refusal_at;
}

void search_failed_plan(struct search *search)
{
    uint64_t late_at = find_late_reply(search);
    if (late_at != 0) search_add(search, late_at);

    struct later_events later = { .are_votes_late = late_at != 0 };
    struct trace_event event;
    for (uint64_t at = search->end;
         at > 0 && search->count < CHAIN_MAX && recording_event(search->recording, --at, &event);) {
        if (!explains_plan(&later, &event)) continue;
        search_add(search, at);
        if (search->count + 2 <= CHAIN_MAX) add_cause(search, at, &event);
    }
}

void search_open_faults(struct search *search)
{
    struct later_events later = { 0 };
    struct trace_event event;
    for (uint64_t at = search->end;
         at > 0 && search->count < CHAIN_MAX && recording_event(search->recording, --at, &event);)
        if (explains_plan(&later, &event) && trace_topic(event.kind) == TOPIC_FAULT)
            search_add(search, at);
}

/* Add the message that peer `self` was handling at the failure. If the message is late, also add
 * the last one that has overtaken it. Return false if the peer was not handling a message. */
static bool add_handled_message(struct search *search, uint32_t self)
{
    struct message_event last, earlier;
    uint64_t at = search->end;
    if (!search_previous_message(search, &at, self, &last) ||
        last.time_ns != search->unsafe.time_ns)
        return false;
    search_add(search, at);
    while (search_previous_message(search, &at, self, &earlier) && earlier.time_ns >= last.detail) {
        if (earlier.from != last.from || earlier.sequence <= last.sequence) continue;
        search_add(search, at);
        break;
    }
    return true;
}

/* A peer installs a snapshot some turns after it arrives. Add the last chunk that peer `self` has
 * received since position `from`. Return false if there is none, or if it is already installed. */
static bool add_pending_snapshot(struct search *search, uint64_t from, uint32_t self)
{
    struct trace_event event;
    struct message_event chunk;
    for (uint64_t at = search->end;
         at > from && recording_event(search->recording, --at, &event);) {
        if (event.self != self) continue;
        if (event.kind == TRACE_SNAPSHOT_INSTALLED) break;
        bool is_chunk = event.kind == TRACE_RECEIVED && message_event_decode(&event, &chunk) &&
                        chunk.kind == MESSAGE_SNAPSHOT_REQUEST;
        if (!is_chunk || chunk.count == 0) continue;
        search_add(search, at);
        return true;
    }
    return false;
}

static bool begins_role(uint32_t kind)
{
    return kind == TRACE_STARTED || kind == TRACE_LEADER_KNOWN || kind == TRACE_BECAME_CANDIDATE ||
           kind == TRACE_BECAME_LEADER;
}

void search_failed_check(struct search *search)
{
    static const enum trace_kind changes[] = {
        TRACE_PROPOSED,       TRACE_APPENDED,  TRACE_TRUNCATED,         TRACE_COMMITTED,
        TRACE_COMMIT_LEARNED, TRACE_COMPACTED, TRACE_SNAPSHOT_RECEIVED, TRACE_SNAPSHOT_INSTALLED,
    };
    struct trace_event event;
    uint32_t self = search->unsafe.other;
    uint64_t since = search->end;
    if (self == 0) {
        search_failed_plan(search);
        return;
    }

    while (since > 0 && recording_event(search->recording, --since, &event))
        if (event.self == self && begins_role(event.kind)) break;
    search_add(search, since);
    for (size_t i = 0; i < COUNT(changes); i++)
        search_add_last(search, since, search->end, changes[i], self, 0);
    search_add_last(search, since, search->end, TRACE_SNAPSHOT_SENDING, 0, self);
    if (!add_handled_message(search, self) && !add_pending_snapshot(search, since, self))
        search_add_last(search, since, search->end, TRACE_SENT, self, 0);
    search_open_faults(search);
}
