/* replay/explain/causal_chain/chain_search.c - searches the recording for what a violation
 * names. */
#include "replay/explain/causal_chain/chain_search.h"

#include "base/words/trace_text.h"
#include "fault/command_event.h"
#include "replay/explain/causal_chain/chain_outline.h"
#include "replay/explain/causal_chain/chain_search_internal.h"
#include "replay/model/counted_vote.h"
#include "replay/model/replay.h"
#include "replay/model/summary/summary.h"

#include <string.h>

static bool is_named(const uint64_t numbers[NAMED_MAX], uint64_t number)
{
    for (size_t i = 0; i < NAMED_MAX; i++)
        if (number != 0 && numbers[i] == number) return true;
    return false;
}

static enum chain_kind chain_kind(const struct search *search)
{
    return chain_outline(violation_kind(search->violation)).kind;
}

/* Return true if the row of the broken rule asks for any of these further events. */
static bool adds(const struct search *search, uint32_t additions)
{
    return chain_adds(violation_kind(search->violation), additions);
}

/* For each of the `followers`, add the last reply before position `at` that tells `leader` that
 * the follower has entry `index`. A rejection never counts. Return the position of the oldest. */
static uint64_t add_acks(struct search *search, uint64_t at, uint64_t leader, peer_set followers,
                         uint64_t index)
{
    struct message_event reply;
    while (followers != 0 && search_previous_message(search, &at, leader, &reply)) {
        bool is_snapshot = reply.kind == MESSAGE_SNAPSHOT_REPLY;
        if (reply.kind != MESSAGE_APPEND_REPLY && !is_snapshot) continue;

        uint64_t last = is_snapshot ? reply.prev_index : message_event_last_index(&reply);
        if (!reply.granted || last < index || !peer_in(followers, reply.from)) continue;

        followers &= ~peer_bit(reply.from);
        search_add(search, at);
    }
    return at;
}

/* Add the append request that the reply received at position `at` answers. */
static void add_answered_request(struct search *search, uint64_t at)
{
    struct message_event reply, sent;
    struct trace_event event;
    if (!recording_event(search->recording, at, &event) || !message_event_decode(&event, &reply) ||
        reply.kind != MESSAGE_APPEND_REPLY)
        return;

    while (at > 0 && recording_event(search->recording, --at, &event)) {
        if (event.kind != TRACE_SENT || !message_event_decode(&event, &sent)) continue;
        bool is_reply =
            sent.from == reply.from && sent.to == reply.to && sent.sequence == reply.sequence;
        if (!is_reply) continue;

        search_add_last_request(search, at, reply.from, reply.term, reply.prev_index);
        return;
    }
}

/* Return true if the event is a step in the election of a leader that the violation names. */
static bool is_about_election(const struct search *search, const struct trace_event *event)
{
    if (event->term != search->term[0]) return false;
    if (event->kind == TRACE_VOTE_COUNTED) return event->other != event->self;
    return (event->kind == TRACE_BECAME_CANDIDATE || event->kind == TRACE_BECAME_LEADER) &&
           is_named(search->peer, event->self);
}

/* Return true if the event can change the term or vote of the peer that the violation names. */
static bool is_about_vote(const struct search *search, const struct trace_event *event)
{
    return event->self == search->peer[0] && is_named(search->term, event->term) &&
           (event->kind == TRACE_VOTE_GRANTED || event->kind == TRACE_BECAME_CANDIDATE ||
            event->kind == TRACE_TERM_SEEN || event->kind == TRACE_BECAME_PRE_CANDIDATE ||
            (event->kind == TRACE_LEADER_KNOWN && adds(search, ADDS_SECOND_VOTE)));
}

/* Return true if the event appends, commits or deletes the entry that the violation names, or
 * elects a leader in one of its terms. */
static bool is_about_entry(struct search *search, const struct trace_event *event)
{
    uint64_t index = search->index;
    switch (event->kind) {
    case TRACE_PROPOSED:
    case TRACE_APPENDED:
    case TRACE_TRUNCATED:
        if (index < event->first_index || index > event->last_index) return false;
        search->holders |= peer_bit(event->self);
        return true;
    case TRACE_COMMITTED:
    case TRACE_COMMIT_LEARNED:
        if (event->index < index || peer_in(search->committed, event->self)) return false;
        /* of the peers that the violation does not name, only the first to commit matters */
        if (search->committed != 0 && !is_named(search->peer, event->self)) return false;
        search->committed |= peer_bit(event->self);
        return true;
    case TRACE_STARTED: /* the peer has forgotten the commit, and may repeat it wrongly */
        if (adds(search, ADDS_REPEATED_COMMIT) && event->self == search->peer[0])
            search->committed &= ~peer_bit(event->self);
        return false;
    case TRACE_BECAME_LEADER: return is_named(search->term, event->term);
    case TRACE_VOTE_GRANTED:
        return adds(search, ADDS_VOTES) && is_named(search->peer, event->other) &&
               event->term == search->term[0];
    case TRACE_SNAPSHOT_INSTALLED:
        return event->extra != 0 && event->snapshot_index < index &&
               peer_in(search->holders, event->self);
    case TRACE_DISK_FAILED: return event->self == search->peer[0];
    default: return false;
    }
}

static bool is_in_chain(struct search *search, const struct trace_event *event)
{
    if (event->self > PEER_MAX) return false;
    if (trace_ignored_rule(event) != FAILURE_NONE) return true;

    if (chain_kind(search) == CHAIN_OF_OPERATIONS)
        return trace_is_operation(event->kind) &&
               violation_names_operation(search->violation, event->extra);
    if (chain_kind(search) == CHAIN_OF_ELECTION) return is_about_election(search, event);
    return search->index != 0 ? is_about_entry(search, event) : is_about_vote(search, event);
}

/* Add the last restart of peer `self` in positions from .. to - 1, and the death before it. */
static void add_restart(struct search *search, uint64_t from, uint64_t to, uint64_t self)
{
    struct trace_event event;
    bool has_started = false;
    while (to > from && recording_event(search->recording, --to, &event)) {
        bool is_death = (event.kind == TRACE_KILLED || event.kind == TRACE_DIED) &&
                        event.other == self && !trace_confirms_kill(&event);
        bool is_start = event.kind == TRACE_STARTED && event.self == self;
        if (has_started ? !is_death : !is_start) continue;

        search_add(search, to);
        if (has_started) return;
        has_started = true;
    }
}

/* Add the vote that `count` counts at position `at`. It may be from another term. If the causal
 * chain has an earlier vote of that voter, also add the events between the two at which the voter
 * may have forgotten it: a restart, a pre-vote or the first message from the leader. */
static void add_vote(struct search *search, uint64_t at, const struct trace_event *count)
{
    struct trace_event event;
    struct message_event reply;
    uint64_t arrival = counted_vote_find(search->recording, at, &reply), sent = at;
    if (arrival != 0 && reply.term != count->term) search_add(search, arrival);

    /* skip the votes that the voter has granted while the reply was in flight */
    for (; arrival != 0 && sent > 1 && recording_event(search->recording, sent - 1, &event);
         sent--) {
        bool is_vote = event.kind == TRACE_VOTE_GRANTED && event.self == count->other;
        if (is_vote && event.term <= reply.term) break;
    }
    search_add_last(search, 0, sent, TRACE_VOTE_GRANTED, count->other, count->self);

    for (uint32_t i = 0; i < search->count; i++) {
        if (!recording_event(search->recording, search->found[i], &event) ||
            event.kind != TRACE_VOTE_GRANTED || event.self != count->other)
            continue;

        uint64_t first = search->found[i];
        add_restart(search, first, at, count->other);
        search_add_last(search, first, sent, TRACE_BECAME_PRE_CANDIDATE, count->other, 0);
        if (event.other != count->self && event.term == count->term)
            search_add_last(search, first, sent, TRACE_LEADER_KNOWN, count->other, event.other);
        return;
    }
}

/* Add the last election before position `at`, with its votes. */
static void add_election(struct search *search, uint64_t at)
{
    struct trace_event event, win = { 0 };
    while (at > 0 && recording_event(search->recording, --at, &event)) {
        if (win.self == 0 && event.kind == TRACE_BECAME_LEADER) win = event;
        if (win.self == 0 || event.term != win.term) continue;

        if (event.kind == TRACE_BECAME_CANDIDATE && event.self == win.self) return;
        if (event.kind == TRACE_BECAME_LEADER ||
            (event.kind == TRACE_VOTE_GRANTED && event.other == win.self))
            search_add(search, at);
    }
}

/* Add the appends of the last turn before position `at` that appended entries. */
static void add_last_appends(struct search *search, uint64_t at)
{
    struct trace_event event;
    uint64_t turn_ns = 0;
    while (at > 0 && recording_event(search->recording, --at, &event) && event.time_ns >= turn_ns) {
        if (event.kind != TRACE_APPENDED) continue;
        search_add(search, at);
        turn_ns = event.time_ns;
    }
}

static void search_recording(struct search *search)
{
    struct trace_event event;
    for (uint64_t at = recording_first(search->recording); at < search->end; at++) {
        if (!recording_event(search->recording, at, &event) || !is_in_chain(search, &event))
            continue;
        search_add(search, at);
        if (event.kind == TRACE_VOTE_COUNTED) add_vote(search, at, &event);

        enum failure_kind ignored = trace_ignored_rule(&event);
        if (chain_adds(ignored, ADDS_ELECTION_IF_IGNORED)) add_election(search, at);
        if (chain_adds(ignored, ADDS_APPENDS_IF_IGNORED)) add_last_appends(search, at);

        /* if no leader asked for the deletion, the peer's own change of role caused it */
        if (event.kind == TRACE_TRUNCATED &&
            !search_add_last_request(search, at, event.self, event.term, event.first_index))
            search_add_last(search, 0, at, TRACE_STEPPED_DOWN, event.self, 0);

        /* one of the acknowledgments that the leader counted may be wrong */
        if (event.kind == TRACE_COMMITTED)
            add_acks(search, at, event.self, event.holders & ~peer_bit(event.self), event.index);
        if (event.kind == TRACE_CONFLICTING || event.kind == TRACE_COMMITTED ||
            event.kind == TRACE_PROPOSED)
            search_add_last(search, 0, at, TRACE_BECAME_LEADER, event.self, 0);
    }

    /* a peer may have forgotten something when it restarted */
    for (size_t i = 0; i < NAMED_MAX && search->peer[i] != 0 && search->count > 0; i++)
        add_restart(search, search->found[0], search->end, search->peer[i]);

    /* For these rules, the follower's last append request is usually the cause. But a snapshot can
     * also set the commit index, so take the last message of any kind if that index has fallen. */
    if (search->violation->reason == VIOLATION_COMMIT_DECREASED)
        search_add_last(search, 0, search->end, TRACE_RECEIVED, search->peer[0], 0);
    else if (adds(search, ADDS_LAST_REQUEST))
        search_add_last_request(search, search->end, search->peer[0], 0, UINT64_MAX);

    /* the request has carried the entry that the violation names, or has directly followed it */
    bool was_carried = adds(search, ADDS_REQUEST_WITH_ENTRY) &&
                       search->violation->reason != VIOLATION_ACCEPTS_MISMATCH;
    if (adds(search, ADDS_REQUEST_WITH_ENTRY | ADDS_REQUEST_UP_TO_ENTRY) && search->index != 0)
        search_add_last_request(search, search->end, search->peer[0], 0,
                                search->index - was_carried);

    /* the second vote may belong to a term that has not been stored yet */
    if (adds(search, ADDS_SECOND_VOTE) && search->count > 0) {
        search_add_last(search, search->found[0], search->end, TRACE_BECAME_CANDIDATE,
                        search->peer[0], 0);
        search_add_last(search, search->found[0], search->end, TRACE_VOTE_GRANTED, search->peer[0],
                        0);
    }
}

/* Return the line of the plan that injected the fault at `position`, or 0.
 * The last step of the plan may be unrelated: `every` and the user also inject faults, and a peer
 * dies some time after the command that arranges its death. */
static uint32_t find_plan_line(const struct recording *recording, uint64_t position)
{
    enum { STEP_MS = 200 };
    struct trace_event fault, step = { 0 };
    if (!recording_event(recording, position, &fault) || fault.self != 0) return 0;

    while (step.kind != TRACE_PLAN_STEP)
        if (position == 0 || !recording_event(recording, --position, &step)) return 0;
    if (step.time_ns + STEP_MS * NS_PER_MS < fault.time_ns) return 0;

    enum verb done = command_event_verb(&fault), planned = command_event_verb(&step);
    bool cuts_power = fault.kind == TRACE_KILLED && planned == VERB_POWER_CUT;
    bool is_planned = cuts_power || (done == planned && done != VERB_COUNT);
    return is_planned ? trace_line_of(&step) : 0;
}

/* ---- results ---- */

/* Make a row for each event that was found, with the lanes as they were at that moment. */
void chain_set_rows(struct causal_chain *chain, const struct recording *recording,
                    const uint64_t *positions, uint32_t count)
{
    struct model *model = recording_model(recording);
    const struct space_time *diagram = &model->space_time;
    for (uint32_t i = 0; i < count; i++) {
        recording_show(recording, positions[i], model);
        struct space_time_row row = diagram->row[(diagram->rows - 1) % SPACE_TIME_ROWS];
        if (diagram->rows == 0 || row.position != positions[i]) continue; /* invalid event */

        row.peers = peer_bit(row.event.self);
        row.first_ns = row.event.time_ns;
        chain->plan_line[chain->count] = find_plan_line(recording, row.position);

        bool is_peer = row.event.self != 0 && row.event.self <= model->cluster.slots;
        bool changes_role =
            row.event.kind == TRACE_BECAME_LEADER || row.event.kind == TRACE_STEPPED_DOWN;
        chain->by_stale_leader[chain->count] =
            is_peer && !changes_role && summary_is_stale_leader(&model->cluster, row.event.self);
        chain->row[chain->count++] = row;
    }
    model_free(model);
}

/* Add the last command before position `at` that made a disk fail. A peer that ignores the error
 * does not report it. */
static void search_disk_fault(struct search *search, uint64_t at)
{
    struct trace_event event;
    while (at > 0 && recording_event(search->recording, --at, &event)) {
        if (event.kind != TRACE_INJECTED || command_event_verb(&event) != VERB_FAIL_DISK) continue;
        if (!command_event_decode(&event).is_off) search_add(search, at);
        return;
    }
}

static void search_violation(struct search *search)
{
    const struct violation *violation = search->violation;
    const uint64_t terms[NAMED_MAX] = { violation->term, violation->other_term,
                                        violation->entry.term, violation->other_entry.term };
    memcpy(search->term, terms, sizeof(terms));
    search->peer[0] = violation->peer;
    search->peer[1] = violation->other;
    search->index = violation_index(violation);

    search_recording(search);
    if (chain_kind(search) == CHAIN_OF_OPERATIONS) search_open_faults(search);
    if (violation->reason == VIOLATION_LOG_NOT_STORED) search_disk_fault(search, search->end);

    /* add the acknowledgment that has just set the match index, and its request */
    if (adds(search, ADDS_ACK))
        add_answered_request(
            search, add_acks(search, search->end, violation->peer, peer_bit(violation->other), 0));
}

static void find_ignored_rule(const struct recording *recording, uint64_t end,
                              struct causal_chain *chain)
{
    struct trace_event event;
    for (uint64_t at = end; at > 0 && recording_event(recording, --at, &event);) {
        chain->ignored = trace_ignored_rule(&event);
        if (chain->ignored == FAILURE_NONE) continue;
        chain->ignored_at = at;
        return;
    }
}

/* Add the messages that may have broken the ignored rule. Its mark follows them by 1 ns. */
static void search_ignored_rule(struct search *search, const struct causal_chain *chain)
{
    struct trace_event mark, event;
    struct message_event reply;
    uint64_t at = chain->ignored_at;
    if (chain->ignored == FAILURE_NONE || !recording_event(search->recording, at, &mark)) return;

    while (at > 0 && recording_event(search->recording, --at, &event) &&
           event.time_ns + 1 >= mark.time_ns) {
        if (event.kind == TRACE_ON_DISK && event.extra != 0)
            search_add_last(search, at, chain->ignored_at, TRACE_SENT, event.self, 0);

        if (chain_adds(chain->ignored, ADDS_ACK) && event.kind == TRACE_RECEIVED &&
            message_event_decode(&event, &reply) && reply.kind == MESSAGE_SNAPSHOT_REPLY) {
            search_add(search, at);
            search_add_last(search, 0, at, TRACE_SNAPSHOT_SENDING, reply.to, reply.from);
            search_disk_fault(search, at);
        }
    }
}

/* Fill `chain` for a violation. Return false if its event is missing. */
static bool find_chain(const struct recording *recording, const struct violation *violation,
                       struct causal_chain *chain)
{
    struct search search = { .recording = recording, .violation = violation };
    bool is_plan = chain_kind(&search) == CHAIN_OF_PLAN;
    search.end = recording_find(recording, recording_first(recording), false,
                                is_plan ? FIND_PLAN_FAILED : FIND_UNSAFE);
    if (!recording_event(recording, search.end, &search.unsafe)) return false;

    switch (chain_kind(&search)) {
    case CHAIN_OF_PLAN: search_failed_plan(&search); break;
    case CHAIN_OF_CHECK: search_failed_check(&search); break;
    case CHAIN_OF_ENTRY_OR_VOTE:
    case CHAIN_OF_ELECTION:
    case CHAIN_OF_OPERATIONS: search_violation(&search); break;
    }

    find_ignored_rule(recording, search.end, chain);
    search_ignored_rule(&search, chain);
    if (chain->ignored != FAILURE_NONE)
        search_thesis_rule(&search, chain->ignored, chain->ignored_at, PEER_NONE);
    else search_thesis_rule(&search, violation_kind(violation), search.end, violation->peer);

    chain->end = search.end;
    chain->index = search.index;
    chain_set_rows(chain, recording, search.found, search.count);
    return true;
}

void chain_search(struct model *model)
{
    const struct violation *violation = &model->cluster.page.first_violation;
    if (model->chain.is_known || violation->reason == VIOLATION_NONE || model->recording == NULL)
        return;

    /* a live cluster publishes the violation before the event */
    model->chain.is_known = find_chain(model->recording, violation, &model->chain) || model->past;
}

void chain_of_recording(const struct recording *recording, struct causal_chain *chain)
{
    const struct violation *violation = recording_violation(recording);
    *chain = (struct causal_chain){ .is_known = true };
    if (violation->reason != VIOLATION_NONE) find_chain(recording, violation, chain);
}
