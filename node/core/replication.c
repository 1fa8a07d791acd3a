/* node/core/replication.c - copies the leader's log to its followers [R §5.3]. For each follower,
 * the leader is in one of two modes. While it is probing, it does not know where the logs match. It
 * sends one request without entries at a time to find out. Otherwise it sends append requests
 * without waiting for replies, up to a window, and never sends an entry twice. Each heartbeat
 * refers to the last entry sent. If the follower has missed an entry, it rejects the heartbeat, and
 * the leader starts to probe again. */
#include "node/core/internal.h"

static const uint64_t HASTENED_HEARTBEAT_NS = 300 * NS_PER_MS;

/* ---- follower ---- */

/* [R §5.3] Reject an append request. Tell the leader the term of the conflicting entry and the
 * first index of that term in this log. */
static void reject_append(struct raft *raft, const struct message *append, struct message *reply,
                          struct update *update)
{
    struct log *log = &raft->log;
    if (append->prev.index > log->last_index) {
        reply->conflict = (struct entry_id){ .term = 0, .index = log->last_index + 1 };
        struct trace_event *event =
            raft_trace(raft, update, TRACE_APPEND_REJECTED_SHORT, append->from);
        event->prev_index = append->prev.index;
        event->last_index = log->last_index;
        return;
    }

    uint64_t term = log_term(log, append->prev.index);
    reply->conflict.term = term;
    reply->conflict.index = append->prev.index < log->first_index
                                ? log->first_index
                                : log_first_with_same_term(log, append->prev.index);

    struct trace_event *event = raft_trace(raft, update, TRACE_APPEND_REJECTED_PREV, append->from);
    event->prev_index = append->prev.index;
    event->prev_term = append->prev.term;
    event->own_term = term;
}

/* Add the entries of an append request to the log [R Fig.2 AppendEntries 3, 4]. */
static void append_new_entries(struct raft *raft, const struct message *append,
                               struct update *update)
{
    struct log *log = &raft->log;
    uint64_t from = raft->config.rules->first_conflict(log, append);
    if (from != 0) truncate_log(raft, update, from, append->from);

    uint64_t first_new = log->last_index + 1, last_new = append->prev.index + append->count;
    if (last_new <= log->last_index) return;

    /* add one event for each term, up to APPEND_EVENTS_MAX events */
    struct trace_event *event = NULL;
    uint32_t event_count = 0;
    while (log->last_index < last_new) {
        uint64_t term = append->terms[log->last_index - append->prev.index];
        if (event == NULL || (term != event->entry_term && event_count < APPEND_EVENTS_MAX)) {
            event = raft_trace(raft, update, TRACE_APPENDED, append->from);
            event->first_index = log->last_index + 1;
            event_count++;
        }
        append_entry(raft, update, term);
        event->last_index = log->last_index;
        event->entry_term = term;
    }
    if (append->entries != NULL) receive_configurations(raft, append, first_new, update);
}

/* Handle an append request. The step numbers are those of the paper [R Fig.2 AppendEntries RPC,
 * receiver]. */
void on_append_request(struct raft *raft, const struct message *append, struct update *update)
{
    const struct rules *rules = raft->config.rules;
    uint64_t term = rules->append_reply_term(raft, append);
    /* two leaders in one term are impossible in Raft: ignore the message */
    if (append->term == term && raft->role == LEADER) return;

    struct message *reply = send_after_write(raft, update, MESSAGE_APPEND_REPLY, append->from);
    reply->prev = append->prev;
    reply->term = term;
    if (raft->role != LEADER && rules->resets_election_timer(raft, append, false))
        reset_election_timer(raft);
    if (append->term < term) { /* step 1: reject a stale term */
        raft_trace(raft, update, TRACE_APPEND_REJECTED_TERM, append->from)->stale_term =
            append->term;
        return;
    }

    /* [R §5.2] a candidate recognizes the leader and returns to follower state */
    follow_leader(raft, update, append);
    reply->round = append->round;
    if (!rules->prev_matches(&raft->log, append->prev)) { /* step 2: check the previous entry */
        reject_append(raft, append, reply, update);
        return;
    }

    /* steps 3 and 4: delete conflicting entries, and append the new ones */
    append_new_entries(raft, append, update);
    advance_follower_commit(raft, append, update); /* step 5: advance the commit index */
    reply->success = true;
    reply->match_index = rules->acknowledged_index(raft, append);

    /* confirm the removal, so that the leader can stop sending to this peer (I10) */
    if (!is_member(raft, raft->config.self) && is_configuration_committed(raft))
        reply->commit_index = raft->configuration.index;
    /* a removed peer asks only the voters that it knows, and the leader may not be one of them */
    reply->disruptors = raft->disruptors;
    raft->disruptors = 0;
}

/* ---- leader ---- */

void add_recipients(struct raft *raft, peer_set peers)
{
    for (uint32_t id = 1; id <= raft->config.slots; id++) {
        if (!peer_in(peers, id)) continue;

        raft->followers[id] = (struct follower){
            .next_index = raft->log.last_index + 1, /* initial value from the paper [R Fig.2] */
            .probing = true,
            /* a new leader "sends heartbeat messages to all of the other servers" [R §5.2] */
            .heartbeat_due = true,
            .replied_ns = raft->now_ns,
        };
        if (id != raft->config.self) raft->recipients |= peer_bit(id);
    }
}

void schedule_heartbeats(struct raft *raft, peer_set peers)
{
    for (uint32_t id = 1; id <= raft->config.slots; id++)
        if (peer_in(peers, id)) raft->followers[id].heartbeat_due = true;
}

void hasten_heartbeats(struct raft *raft)
{
    raft->heartbeat_deadline_ns =
        MIN_OF(raft->heartbeat_deadline_ns, raft->now_ns + HASTENED_HEARTBEAT_NS);
}

struct follower *accept_reply(struct raft *raft, const struct message *reply)
{
    bool is_current = raft->role == LEADER && reply->term == raft->current_term;
    if (!is_current || !peer_in(raft->recipients, reply->from)) return NULL;

    struct follower *follower = &raft->followers[reply->from];
    follower->echoed.number = MAX_OF(follower->echoed.number, reply->round.number);
    follower->echoed.sent_ns = MAX_OF(follower->echoed.sent_ns, reply->round.sent_ns);
    /* a follower that cannot write cannot help to commit, so it counts as silent (I9) */
    if (reply->cannot_store) return follower;

    follower->replied_ns = raft->now_ns;
    raft->change.catch_up.replied |= peer_bit(reply->from);
    return follower;
}

static void on_rejected_append(struct raft *raft, struct follower *follower,
                               const struct message *reply, struct update *update)
{
    /* the reply is stale: the follower has since stored the missing entry */
    if (reply->prev.index <= follower->match_index) return;
    /* ignore the reply to an earlier probe */
    if (follower->probing && reply->prev.index + 1 != follower->next_index) return;

    struct trace_event *event = raft_trace(raft, update, TRACE_BACKED_OFF, reply->from);
    event->old_index = follower->next_index;
    follower->next_index = raft->config.rules->new_next_index(raft, follower, reply);
    event->new_index = follower->next_index;

    follower->probing = true;
    follower->waiting = false;
    follower->chunk_offset = 0;
}

/* Start or stop sending to removed peers, as a successful reply requires (I10). */
static void update_leaving_peers(struct raft *raft, const struct message *reply)
{
    if (reply->disruptors != 0) add_recipients(raft, reply->disruptors & ~raft->recipients);

    bool confirms_removal =
        reply->commit_index != 0 && reply->commit_index == raft->configuration.index;
    if (confirms_removal && !is_member(raft, reply->from))
        raft->recipients &= ~peer_bit(reply->from);
}

void on_append_reply(struct raft *raft, const struct message *reply, struct update *update)
{
    struct follower *follower = accept_reply(raft, reply);
    if (follower == NULL) return;
    /* ignore a reply about an entry that the leader does not have */
    if (MAX_OF(reply->prev.index, reply->match_index) > raft->log.last_index) return;
    if (!reply->success) {
        on_rejected_append(raft, follower, reply, update);
        return;
    }

    uint64_t match = raft->config.rules->new_match_index(follower, reply->match_index);
    bool moved = match != follower->match_index;
    if (match < follower->match_index) {
        struct trace_event *event = raft_trace(raft, update, TRACE_MATCH_BACK, reply->from);
        event->old_index = follower->match_index;
        event->new_index = match;
    }

    follower->match_index = match;
    if (follower->probing) follower->next_index = match + 1;
    else follower->next_index = MAX_OF(follower->next_index, match + 1);
    if (!needs_snapshot(raft, reply->from)) follower->probing = follower->waiting = false;
    if (moved) advance_leader_commit(raft, update);
    update_leaving_peers(raft, reply);
}

/* Send an append request with `count` entries, starting at next_index. The host may send it before
 * its own disk write completes. */
static void send_append(struct raft *raft, uint32_t id, uint32_t count, struct update *update)
{
    struct follower *follower = &raft->followers[id];
    struct message *append = send_before_write(raft, update, MESSAGE_APPEND_REQUEST, id);
    append->prev.index = follower->next_index - 1;
    append->prev.term = log_term(&raft->log, append->prev.index);
    append->count = count;
    append->commit_index = raft->commit_index;
    append->round = current_round(raft);

    follower->next_index += count;
    follower->sent_commit_index = raft->commit_index;
    follower->waiting = follower->probing;
    follower->heartbeat_due = false;
}

/* Return how many entries can be sent to `follower` without exceeding the window. */
static uint32_t count_sendable(const struct raft *raft, const struct follower *follower)
{
    if (follower->probing) return 0;

    uint64_t in_flight = follower->next_index - 1 - follower->match_index;
    uint64_t missing = raft->log.last_index + 1 - follower->next_index;
    uint64_t window = in_flight < raft->config.window ? raft->config.window - in_flight : 0;
    return (uint32_t)MIN_OF(missing, window);
}

void trace_proposed(struct raft *raft, struct update *update)
{
    if (raft->proposed_from == 0) return;
    struct trace_event *event = raft_trace(raft, update, TRACE_PROPOSED, 0);
    event->first_index = raft->proposed_from;
    event->last_index = raft->log.last_index;
    raft->proposed_from = 0;
}

void append_own_entry(struct raft *raft, enum proposal_kind proposal, struct update *update)
{
    trace_proposed(raft, update);
    append_entry(raft, update, raft->current_term);

    struct trace_event *event = raft_trace(raft, update, TRACE_PROPOSED, 0);
    event->first_index = event->last_index = raft->log.last_index;
    event->extra = proposal;
}

void ensure_own_entry(struct raft *raft, struct update *update)
{
    if (log_last(&raft->log).term != raft->current_term)
        append_own_entry(raft, PROPOSAL_EMPTY, update);
}

void flush_appends(struct raft *raft, struct update *update)
{
    trace_proposed(raft, update);
    bool is_notify_due = raft->now_ns >= raft->notify_deadline_ns;
    if (is_notify_due) raft->notify_deadline_ns = TIME_NEVER;

    for (uint32_t id = 1; id <= raft->config.slots; id++) {
        struct follower *follower = &raft->followers[id];
        if (!peer_in(raft->recipients, id)) continue;
        if (needs_snapshot(raft, id)) {
            send_snapshot(raft, id, update);
            continue;
        }

        uint32_t count = count_sendable(raft, follower);
        bool probe = follower->probing && !follower->waiting;
        bool commit_due =
            is_notify_due && !follower->probing && follower->sent_commit_index < raft->commit_index;
        if (count > 0 || follower->heartbeat_due || probe || commit_due)
            send_append(raft, id, count, update);
    }
}

void announce_commit(struct raft *raft, peer_set peers, struct update *update)
{
    for (uint32_t id = 1; id <= raft->config.slots; id++)
        if (peer_in(peers, id) && !needs_snapshot(raft, id)) send_append(raft, id, 0, update);
}

/* Rewind next_index, because the host has sent only some of the entries. The rest go out in a later
 * flush, at the latest after the follower's next reply or with the next heartbeat. */
void on_sent_partly(struct raft *raft, const struct message *append, uint64_t sent_to)
{
    struct follower *follower = &raft->followers[append->to];
    CHECK(raft->role == LEADER);
    CHECK(append->term == raft->current_term);
    CHECK(sent_to >= append->prev.index);
    CHECK(sent_to < follower->next_index);

    follower->next_index = sent_to + 1;
}
