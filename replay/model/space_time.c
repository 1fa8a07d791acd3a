/* replay/model/space_time.c - combines events into rows and describes them. */
#include "replay/model/space_time.h"

#include "base/events/operation_event.h"
#include "base/text.h"
#include "base/words/trace_text.h"
#include "replay/model/feed.h"
#include "replay/model/summary/summary.h"
#include "replay/record/entry_texts.h"

#include "base/words/message_text.h"
#include <stdio.h>
#include <string.h>

/* ---- rows ---- */

static enum lane lane_of(const struct model_peer *peer)
{
    static const enum lane roles[] = { LANE_FOLLOWER, LANE_CANDIDATE, LANE_LEADER,
                                       LANE_PRE_CANDIDATE };

    if (!peer->process.alive) return LANE_DEAD;
    if (peer->process.paused) return LANE_PAUSED;
    return peer->page.role < COUNT(roles) ? roles[peer->page.role] : LANE_FOLLOWER;
}

bool space_time_has_row(uint32_t kind)
{
    if (trace_is_operation(kind)) return true;
    if (kind == TRACE_PLAN_STEP || kind == TRACE_HELD) return false;
    return !trace_is_hidden(kind) && trace_topic(kind) != TOPIC_DROP;
}

bool space_time_is_rare(const struct trace_event *event)
{
    struct message_event message;
    if (message_event_decode(event, &message))
        return message_words_of(&message)->is_ballot || message.kind == MESSAGE_TIMEOUT_NOW;
    if (feed_is_milestone(event->kind)) return true;

    enum topic topic = trace_topic(event->kind);
    bool is_about_election = topic == TOPIC_VOTE || topic == TOPIC_TERM;
    return is_about_election || event->kind == TRACE_TRUNCATED || event->kind == TRACE_UNSAFE;
}

void space_time_clear(struct space_time *diagram)
{
    diagram->rows = 0;
    diagram->kept_rows = 0;
    diagram->kept_recurring = 0;
    memset(diagram->received, 0, sizeof(diagram->received));
}

/* Return true if the event belongs to the row: the same broadcast, or the same event on another
 * peer. */
static bool same_row(const struct space_time_row *row, const struct trace_event *event)
{
    const struct trace_event *last = &row->event;
    if (last->kind != event->kind || last->term != event->term) return false;
    if (trace_is_operation(event->kind)) return false;

    if (event->kind == TRACE_SENT) {
        bool is_same_turn = last->self == event->self && last->time_ns == event->time_ns;
        bool is_same_message =
            last->extra == event->extra && last->message_prev_index == event->message_prev_index;
        return is_same_turn && is_same_message && !peer_in(row->peers, event->other);
    }
    if (trace_is_message(event->kind)) return false;

    bool is_new_peer = event->self != 0 && !peer_in(row->peers, event->self);
    return is_new_peer && last->other == event->other && trace_has_equal_main_fields(last, event);
}

/* Return true if this message was received before. Sequence numbers start over when the sender
 * restarts, so the send time must also match. */
static bool received_before(struct space_time *diagram, const struct message_event *message)
{
    uint64_t slot =
        (message->sequence * 8191 + message->from * 127u + message->to) % SPACE_TIME_ROWS;
    struct received_message *received = &diagram->received[slot];

    bool is_same_link = received->from == message->from && received->to == message->to;
    bool is_same_send =
        received->sequence == message->sequence && received->sent_ns == message->detail;

    *received =
        (struct received_message){ message->sequence, message->detail, message->from, message->to };
    return is_same_link && is_same_send;
}

/* Return true if a load can cause many such rows, for example by repairing logs on lossy links. */
static bool is_recurring(const struct space_time_row *row)
{
    if (space_time_is_rare(&row->event) || operation_event_is_users_write(&row->event))
        return false;

    bool has_changed_receiver = row->is_cause && row->event.kind == TRACE_RECEIVED;
    return !has_changed_receiver;
}

/* Make room in `kept` for a row. A recurring row replaces the oldest recurring one. */
static void make_room(struct space_time *diagram, const struct space_time_row *row)
{
    enum { RECURRING_MAX = SPACE_TIME_KEPT / 4 };
    bool replaces_recurring = diagram->kept_recurring == RECURRING_MAX && is_recurring(row);
    bool has_room = diagram->kept_rows < SPACE_TIME_KEPT;
    if (has_room && !replaces_recurring) return;

    struct space_time_row *old = diagram->kept;
    if (replaces_recurring)
        while (!is_recurring(old)) old++;

    diagram->kept_recurring -= is_recurring(old);
    diagram->kept_rows--;
    memmove(old, old + 1, (size_t)(diagram->kept + diagram->kept_rows - old) * sizeof(*old));
}

/* Keep a row that is about to be overwritten. Of a steady load, keep only the first rows, because
 * the others would soon replace all rare events. */
static void keep_row(struct space_time *diagram, const struct space_time_row *row)
{
    enum { BURST_MAX = 16, BURST_GAP_MS = 500 };
    if (space_time_is_replication(row)) return;

    bool is_load = space_time_is_routine(row) && !operation_event_is_users_write(&row->event);
    if (is_load) {
        bool is_quick = row->first_ns - diagram->client_ns < BURST_GAP_MS * NS_PER_MS;
        diagram->burst = is_quick ? diagram->burst + 1 : 0;
        diagram->client_ns = row->first_ns;
        if (diagram->burst >= BURST_MAX) return;
    }

    make_room(diagram, row);
    diagram->kept_recurring += is_recurring(row);
    diagram->kept[diagram->kept_rows++] = *row;
}

static bool is_sent_or_received(uint32_t kind)
{
    return kind == TRACE_SENT || kind == TRACE_RECEIVED;
}

/* Decode a message. Return true if it is an AppendEntries request. */
static bool decode_append(const struct trace_event *event, struct message_event *message)
{
    return message_event_decode(event, message) && message->kind == MESSAGE_APPEND_REQUEST;
}

/* A follower rejects a request because its log is too short. Mark the lost request that carried
 * the first missing entry. */
static void mark_gap(struct space_time *diagram, const struct trace_event *rejection)
{
    struct message_event lost;
    for (uint64_t age = 0; age < MIN_OF(diagram->rows, (uint64_t)SPACE_TIME_ROWS); age++) {
        struct space_time_row *row = &diagram->row[(diagram->rows - 1 - age) % SPACE_TIME_ROWS];
        bool is_lost_append =
            !is_sent_or_received(row->event.kind) && decode_append(&row->event, &lost);
        if (!is_lost_append) continue;

        bool is_on_link = lost.from == rejection->other && lost.to == rejection->self;
        bool leaves_gap = is_on_link && lost.prev_index <= rejection->last_index &&
                          message_event_last_index(&lost) > rejection->last_index;
        if (!leaves_gap) continue;

        row->is_cause = true;
        return;
    }
}

/* Mark the message that has made a peer change its term or role, or delete entries. A peer handles
 * several messages at once, so the cause is the first one of the new term, the first one from its
 * leader, or the one with the entry. */
static void mark_cause(struct space_time *diagram, const struct trace_event *effect)
{
    struct message_event message;
    for (uint64_t age = MIN_OF(diagram->rows, (uint64_t)SPACE_TIME_ROWS); age > 0; age--) {
        struct space_time_row *row = &diagram->row[(diagram->rows - age) % SPACE_TIME_ROWS];
        bool is_received =
            row->event.kind == TRACE_RECEIVED && message_event_decode(&row->event, &message);
        bool is_on_link =
            is_received && message.to == effect->self && message.from == effect->other;
        if (!is_on_link || message.term != effect->term) continue;

        bool is_append = message.kind == MESSAGE_APPEND_REQUEST;
        if (effect->kind == TRACE_BECAME_FOLLOWER && !is_append) continue;
        if (effect->kind == TRACE_TRUNCATED) {
            bool has_entry = is_append && message.prev_index < effect->first_index &&
                             effect->first_index <= message_event_last_index(&message);
            if (!has_entry) continue;
        }

        row->is_cause = true;
        return;
    }
}

bool space_time_is_probe(const struct space_time *diagram, const struct message_event *message)
{
    bool is_empty_append = message->kind == MESSAGE_APPEND_REQUEST && message->count == 0;
    if (!is_empty_append) return false;

    const struct trace_event *back_off = &diagram->backed_off[message->to];
    bool is_same_leader = back_off->self == message->from && back_off->term == message->term;
    if (!is_same_leader || back_off->new_index != message->prev_index + 1) return false;

    bool has_ended = message->event != TRACE_SENT && message->event != TRACE_HELD;
    uint64_t sent_ns = has_ended ? message->detail : message->time_ns;
    return back_off->time_ns <= sent_ns;
}

/* Look up the terms of a request's entries in its sender's log. That log can have changed only if
 * the sender has moved to another term [R §5.3]. */
static void find_entry_terms(struct space_time_row *row, const struct cluster_state *state,
                             const struct message_event *message)
{
    bool has_entries = message->kind == MESSAGE_APPEND_REQUEST && message->count != 0;
    if (!has_entries) return;

    bool is_in_same_term = state->peer[message->from].page.term == message->term;
    if (!is_in_same_term) return;

    row->first_term = state_term_at(state, message->from, message->prev_index + 1);
    row->last_term = state_term_at(state, message->from, message_event_last_index(message));
}

bool space_time_event(struct space_time *diagram, const struct cluster_state *state,
                      const struct trace_event *event, uint64_t position)
{
    struct message_event message = { 0 };
    if (event->self > PEER_MAX || event->other > PEER_MAX) return false;

    if (event->kind == TRACE_BACKED_OFF) diagram->backed_off[event->other] = *event;
    if (!space_time_has_row(event->kind)) return false;
    if (trace_is_message(event->kind) && !message_event_decode(event, &message)) return false;

    if (event->kind == TRACE_APPEND_REJECTED_SHORT) mark_gap(diagram, event);
    bool is_reaction = event->kind == TRACE_TRUNCATED || event->kind == TRACE_STEPPED_DOWN ||
                       event->kind == TRACE_TERM_SEEN || event->kind == TRACE_BECAME_FOLLOWER;
    if (is_reaction) mark_cause(diagram, event);

    uint32_t self = event->kind == TRACE_SENT ? event->other : event->self;
    struct space_time_row *row =
        &diagram->row[(diagram->rows + SPACE_TIME_ROWS - 1) % SPACE_TIME_ROWS];
    bool is_new = diagram->rows == 0 || !same_row(row, event);

    if (is_new) {
        row = &diagram->row[diagram->rows++ % SPACE_TIME_ROWS];
        if (diagram->rows > SPACE_TIME_ROWS) keep_row(diagram, row);
        *row = (struct space_time_row){ .first_ns = event->time_ns };
    }

    row->event = *event;
    row->position = position;
    row->peers |= peer_bit(self);

    row->is_copy = event->kind == TRACE_RECEIVED && !message_is_old(&message) &&
                   received_before(diagram, &message);
    row->is_probe = space_time_is_probe(diagram, &message);
    find_entry_terms(row, state, &message);

    for (uint32_t id = 1; id <= state->slots; id++) {
        row->lanes[id] = (uint8_t)lane_of(&state->peer[id]);
        if (row->lanes[id] == LANE_LEADER && summary_is_stale_leader(state, id))
            row->stale |= peer_bit(id);
    }
    return is_new;
}

const struct space_time_row *space_time_row_at(const struct space_time *diagram, uint64_t age)
{
    if (age >= diagram->rows) return NULL;
    if (age < SPACE_TIME_ROWS) return &diagram->row[(diagram->rows - 1 - age) % SPACE_TIME_ROWS];

    age -= SPACE_TIME_ROWS;
    return age < diagram->kept_rows ? &diagram->kept[diagram->kept_rows - 1 - age] : NULL;
}

uint64_t space_time_prompt_send(const struct space_time *diagram, uint64_t age)
{
    enum { PROMPT_MS = 25 }; /* more than the default delay of a link */
    const struct space_time_row *end = space_time_row_at(diagram, age), *row;
    struct message_event message, other;

    if (!message_event_decode(&end->event, &message) || message.event == TRACE_SENT) return 0;
    if (message.kind == MESSAGE_VOTE_REQUEST) return 0;
    if (message.time_ns > message.detail + PROMPT_MS * NS_PER_MS) return 0;

    while ((row = space_time_row_at(diagram, ++age)) != NULL) {
        if (!message_event_decode(&row->event, &other)) continue;

        bool is_on_link =
            other.from == message.from && peer_in(space_time_receivers(row), message.to);
        if (!is_on_link) continue;

        bool has_overtaken = other.event == TRACE_RECEIVED && other.sequence > message.sequence;
        if (has_overtaken) return 0;

        bool is_sent_then = other.event == TRACE_SENT && other.time_ns == message.detail;
        bool is_alike = other.kind == message.kind && other.prev_index == message.prev_index &&
                        strcmp(other.type, message.type) == 0;
        if (!is_sent_then || !is_alike) continue;

        /* Most elections have votes that arrive just after the win. */
        bool has_same_receiver = row->lanes[message.to] == end->lanes[message.to] ||
                                 end->lanes[message.to] == LANE_LEADER;
        bool has_same_sender = row->lanes[message.from] == end->lanes[message.from];
        return has_same_receiver && has_same_sender ? age : 0;
    }
    return 0;
}

/* Return true if the row at `age` shows the arrival of entries, or of the reply to them. */
static bool decode_arrival(const struct space_time *diagram, uint64_t age, uint8_t kind,
                           struct message_event *message)
{
    const struct space_time_row *row = space_time_row_at(diagram, age);
    if (row == NULL || row->event.kind != TRACE_RECEIVED) return false;
    if (!message_event_decode(&row->event, message)) return false;

    return message->kind == kind && message->count > 0;
}

static bool acknowledges(const struct message_event *ack, const struct message_event *append)
{
    bool is_from_receiver = ack->from == append->to && ack->term == append->term;
    if (!is_from_receiver) return false;

    /* the replies of a user's node have no indexes */
    return ack->is_from_node || message_event_last_index(append) == message_event_last_index(ack);
}

uint64_t space_time_round_trips(const struct space_time *diagram, int count,
                                bool is_chosen[SPACE_TIME_ROWS])
{
    struct message_event ack, append;
    uint64_t end = 0, chosen_ns[PEER_MAX + 1] = { 0 };

    for (uint64_t age = 0; age < SPACE_TIME_ROWS && count > 0; age++) {
        if (!decode_arrival(diagram, age, MESSAGE_APPEND_REPLY, &ack) || !ack.granted) continue;
        if (chosen_ns[ack.from] == ack.detail) continue; /* leave room for other followers */

        for (uint64_t older = age + 1; older < SPACE_TIME_ROWS; older++) {
            if (!decode_arrival(diagram, older, MESSAGE_APPEND_REQUEST, &append)) continue;
            if (!acknowledges(&ack, &append)) continue;

            is_chosen[age] = is_chosen[older] = true;
            chosen_ns[ack.from] = ack.detail;
            end = MAX_OF(end, older + 1);
            count--;
            break;
        }
    }
    return end;
}

peer_set space_time_receivers(const struct space_time_row *row)
{
    return row->event.kind == TRACE_LOST_FULL ? peer_bit(row->event.other) : row->peers;
}

bool space_time_is_routine(const struct space_time_row *row)
{
    if (row->is_cause) return false;
    if (row->event.kind == TRACE_CALLED || row->event.kind == TRACE_ANSWERED) return true;

    struct message_event message;
    if (!message_event_decode(&row->event, &message)) return trace_is_routine(row->event.kind);
    if (!is_sent_or_received(row->event.kind)) return false;

    bool is_acknowledgment = message.kind == MESSAGE_APPEND_REPLY && message.granted;
    return message.kind == MESSAGE_APPEND_REQUEST || is_acknowledgment;
}

bool space_time_is_replication(const struct space_time_row *row)
{
    bool is_about_client = trace_is_operation(row->event.kind) || row->event.kind == TRACE_PROPOSED;
    if (is_about_client || row->is_cause) return false;

    struct message_event message;
    return space_time_is_routine(row) || decode_append(&row->event, &message);
}

/* ---- text ---- */

void space_time_message_text(const struct message_event *message, bool is_probe, char *text,
                             size_t size)
{
    if (is_probe) snprintf(text, size, "probe, term %llu", U(message->term));
    else message_event_text(message, text, size);
}

/* Write "append 1 of term 2, in term 4" for a request with entries of an older term. */
static void add_old_entries(struct spans *spans, const struct space_time_row *row,
                            const struct message_event *message)
{
    struct out *out = spans_next(spans, (struct span){ 0 });
    out_add(out, "append %llu", U(message->prev_index + 1));
    if (message->count > 1) out_add(out, "..%llu", U(message_event_last_index(message)));

    if (row->first_term == row->last_term) out_add(out, " of term %llu", U(row->first_term));
    else out_add(out, " of terms %llu..%llu", U(row->first_term), U(row->last_term));
    spans_add(spans, SPAN_WHY, ", in term %llu", U(message->term));
}

static void describe_message(struct spans *spans, const struct space_time_row *row,
                             const struct message_event *message, bool is_for_screen)
{
    bool is_sent = message->event == TRACE_SENT, has_several = peer_count(row->peers) > 1;
    bool is_parallel = is_sent && has_several && message->kind == MESSAGE_VOTE_REQUEST;

    struct out *out = spans_next(spans, (struct span){ 0 });
    out_add(out, "%u > ", message->from);
    summary_list_peers(out, is_sent || has_several ? row->peers : peer_bit(message->to));
    out_add(out, is_for_screen && is_parallel ? " at once: " : " ");

    bool has_old_entries =
        row->first_term != 0 && row->last_term != 0 && row->first_term != message->term;
    bool is_new = !message_is_old(message);
    if (is_new && row->is_probe) out_add(out, "probe, term %llu", U(message->term));
    else if (is_new && is_for_screen && has_old_entries) add_old_entries(spans, row, message);
    else message_event_describe(spans, message);
    if (is_sent) return;

    out = spans_next(spans, (struct span){ .with = SPAN_WHY | SPAN_LONG });
    if (row->is_copy) out_add(out, ", again");
    if (message->event == TRACE_LOST_LOSS) out_add(out, ": lost");
    else if (message->event == TRACE_LOST_CUT) out_add(out, ": the link is cut");
    else if (message->event == TRACE_LOST_CORRUPT) out_add(out, ": corrupted");
    else if (message->event == TRACE_LOST_FULL) out_add(out, ": the ring is full");
    else if (message->event == TRACE_LOST_DEAD) out_add(out, ": peer %u is down", message->to);
    else if (!is_for_screen && message->time_ns > message->detail)
        out_add(out, ", %.2f ms", (double)(message->time_ns - message->detail) / 1e6);
}

void space_time_describe(struct spans *spans, const struct space_time_row *row, bool is_for_screen,
                         const char *commands)
{
    const struct trace_event *event = &row->event;
    struct message_event message;
    if (message_event_decode(event, &message)) {
        describe_message(spans, row, &message, is_for_screen);
        return;
    }

    struct out *out = spans_next(spans, (struct span){ 0 });
    bool needs_label = peer_in(row->peers, 0) && trace_ignored_rule(event) == FAILURE_NONE;
    if (needs_label) out_add(out, "%s", feed_label(event->kind));
    summary_list_peers(out, row->peers);
    if (out->length > 0) out_add(out, " ");

    /* another part of the screen has the rule */
    bool is_bare = is_for_screen && event->kind == TRACE_UNSAFE;
    narrate(spans, &(struct narration){ event, .is_bare = is_bare, .peers = row->peers,
                                        .commands = commands });
}

void space_time_text(const struct space_time_row *row, char *text, size_t size)
{
    struct spans spans = { 0 };
    space_time_describe(&spans, row, false, NULL);
    spans_text(&spans, SPAN_ALL, text, size);
}

void space_time_add_fields(struct spans *spans, const struct trace_event *event, bool is_probe)
{
    const struct span plain = { .with = SPAN_MORE, .without = SPAN_PREV_NAMES };
    struct message_event message;
    if (!decode_append(event, &message) || !is_sent_or_received(message.event)) return;

    if (message.prev_index == 0) spans_add(spans, SPAN_MORE, " (start of the log");
    else {
        spans_add(spans, SPAN_MORE | SPAN_PREV_NAMES, " (prevLogIndex %llu, prevLogTerm %llu",
                  U(message.prev_index), U(message.prev_term));
        out_add(spans_next(spans, plain),
                is_probe ? " (has entry %llu of term %llu?" : " (after %llu of term %llu",
                U(message.prev_index), U(message.prev_term));
    }

    if (message.event == TRACE_SENT) {
        spans_add(spans, SPAN_MORE | SPAN_COMMIT_NAME, ", leaderCommit %llu", U(message.detail));
        out_add(spans_next(spans, (struct span){ SPAN_MORE, .without = SPAN_COMMIT_NAME }),
                ", commit %llu", U(message.detail));
    }
    spans_add(spans, SPAN_MORE, ")");
}
