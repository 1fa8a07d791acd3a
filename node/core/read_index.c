/* node/core/read_index.c - linearizable reads that add nothing to the log [T §6.4]. A read must see
 * every entry that was committed when it arrived. The leader's commit index includes them all if
 *   1. the leader has committed an entry of its own term, and
 *   2. no newer leader existed when the read arrived. A quorum proves this by echoing a round of
 *      heartbeats that began after the read. A lease proves it without messages (lease.c).
 * A follower asks the leader for such an index. The host keeps the reads, and answers each one
 * after it has applied the index. */
#include "node/core/internal.h"

uint64_t raft_read_ticket(const struct raft *raft)
{
    return raft->reads.started + 1;
}

static void confirm_reads(struct raft *raft, uint64_t number, uint64_t index, enum read_basis basis,
                          struct update *update)
{
    raft->reads.confirmed = number;
    raft->reads.index = index;

    struct trace_event *event = raft_trace(raft, update, TRACE_READS_CONFIRMED, raft->leader);
    event->index = index;
    event->extra = basis;
}

/* ---- leader ---- */

struct round current_round(const struct raft *raft)
{
    return (struct round){ raft->reads.started, raft->now_ns };
}

/* [T §6.4] A round is confirmed when a quorum has echoed it or a later one. */
uint64_t confirmed_round(const struct raft *raft)
{
    uint64_t echoed[PEER_MAX + 1];
    for (uint32_t id = 1; id <= raft->config.slots; id++)
        echoed[id] = raft->followers[id].echoed.number;
    echoed[raft->config.self] = raft->reads.started;

    return quorum_value(raft, echoed, 0);
}

void on_read_index_request(struct raft *raft, const struct message *request)
{
    struct follower *follower = &raft->followers[request->from];
    bool is_current = raft->role == LEADER && request->term == raft->current_term;
    bool is_repeated = follower->read_round != 0 && follower->read_id == request->round.number;
    if (!is_current || is_repeated) return;

    follower->read_id = request->round.number;
    follower->read_round = raft->reads.wanted = raft_read_ticket(raft);
}

static void answer_followers(struct raft *raft, struct update *update)
{
    for (uint32_t id = 1; id <= raft->config.slots; id++) {
        struct follower *follower = &raft->followers[id];
        if (follower->read_round == 0 || follower->read_round > raft->reads.confirmed) continue;

        struct message *reply = send_before_write(raft, update, MESSAGE_READ_INDEX_REPLY, id);
        reply->round.number = follower->read_id;
        reply->commit_index = raft->reads.index;
        follower->read_round = 0;

        /* only an append request tells the follower that it may apply the index */
        follower->heartbeat_due |= follower->sent_commit_index < raft->reads.index;
    }
}

static void advance_leader_reads(struct raft *raft, struct update *update)
{
    struct reads *reads = &raft->reads;
    if (!has_own_commit(raft)) {
        ensure_own_entry(raft, update);
        return;
    }

    bool has_lease = raft->now_ns < raft_lease_end(raft);
    if (reads->wanted > reads->started) {
        reads->started++;
        if (!has_lease) schedule_heartbeats(raft, configuration_voters(&raft->configuration));
    }

    uint64_t confirmed = has_lease ? reads->started : raft->config.rules->confirmed_round(raft);
    if (confirmed <= reads->confirmed) return;
    confirm_reads(raft, confirmed, raft->commit_index, has_lease ? READ_BY_LEASE : READ_BY_QUORUM,
                  update);
    answer_followers(raft, update);
}

/* ---- follower ---- */

/* Only one request is unanswered at a time. The leader's heartbeats cause the turns in which it is
 * repeated, so it needs no timer. */
static void ask_leader(struct raft *raft, struct update *update)
{
    struct reads *reads = &raft->reads;
    bool is_waiting = reads->asked_ns != TIME_NEVER;
    if (is_waiting && raft->now_ns - reads->asked_ns < raft->config.heartbeat_ns) return;

    if (!is_waiting) reads->started++;
    reads->asked_ns = raft->now_ns;
    send_after_write(raft, update, MESSAGE_READ_INDEX_REQUEST, raft->leader)->round.number =
        reads->started;
}

/* The reply does not move the commit index, because this peer's log may differ from the
 * leader's. */
void on_read_index_reply(struct raft *raft, const struct message *reply, struct update *update)
{
    bool is_current = reply->from == raft->leader && reply->term == raft->current_term;
    bool is_awaited =
        raft->reads.asked_ns != TIME_NEVER && reply->round.number == raft->reads.started;
    if (!is_current || !is_awaited) return;

    raft->reads.asked_ns = TIME_NEVER;
    confirm_reads(raft, reply->round.number, reply->commit_index, READ_BY_LEADER, update);
}

void advance_reads(struct raft *raft, struct update *update)
{
    if (raft->role == LEADER) advance_leader_reads(raft, update);
    else if (raft->leader != PEER_NONE) ask_leader(raft, update);
}
