/* node/core/snapshot.c - sends a snapshot to each follower that needs entries the leader has
 * already discarded [R §7, Fig.13 InstallSnapshot RPC]. The snapshot is sent in chunks. The
 * follower stores them one at a time: each reply contains the offset of the next chunk. The hosts
 * may send later chunks ahead (node/peer_transfers.c). Requests without a chunk are heartbeats. If
 * a message is lost, the reply to the next heartbeat resumes the transfer, so the leader does not
 * keep sending chunks to a follower that is down. */
#include "node/core/internal.h"

/* ---- leader ---- */

bool needs_snapshot(const struct raft *raft, uint32_t id)
{
    return raft->config.rules->needs_snapshot(&raft->log, &raft->followers[id]);
}

/* Send the next chunk of a snapshot, or a heartbeat. The host sets `last` to the last entry of the
 * snapshot that it sends. */
void send_snapshot(struct raft *raft, uint32_t id, struct update *update)
{
    struct follower *follower = &raft->followers[id];
    bool send_chunk = !follower->waiting;
    if (!send_chunk && !follower->heartbeat_due) return;

    if (send_chunk && follower->chunk_offset == 0) {
        struct trace_event *event = raft_trace(raft, update, TRACE_SNAPSHOT_SENDING, id);
        event->next_index = follower->next_index;
        event->log_first_index = raft->log.first_index;
    }

    struct message *request = send_before_write(raft, update, MESSAGE_SNAPSHOT_REQUEST, id);
    request->last = (struct entry_id){ raft->log.base_term, raft->log.first_index - 1 };
    request->has_chunk = send_chunk;
    request->offset = follower->chunk_offset;
    request->round = current_round(raft);

    follower->has_sent_chunk = send_chunk;
    follower->waiting = true;
    follower->heartbeat_due = false;
}

void on_snapshot_reply(struct raft *raft, const struct message *reply, struct update *update)
{
    struct follower *follower = accept_reply(raft, reply);
    if (follower == NULL) return;

    if (!reply->success) {
        /* Without progress, send only one chunk per heartbeat. Otherwise, a follower whose disk
         * fails would cause a busy loop, and each duplicate would cause another one. */
        bool has_advanced = reply->offset > follower->chunk_offset;
        if (has_advanced || !follower->has_sent_chunk) follower->waiting = false;
        else hasten_heartbeats(raft);
        follower->chunk_offset = reply->offset;
        return;
    }

    /* ignore a reply about an entry that the leader does not have */
    if (reply->match_index > raft->log.last_index) return;
    if (reply->match_index < follower->match_index) return; /* ignore an outdated reply */

    follower->match_index = reply->match_index;
    follower->next_index = MAX_OF(follower->next_index, reply->match_index + 1);
    follower->chunk_offset = 0;
    follower->waiting = false;
    follower->probing = needs_snapshot(raft, reply->from);
    advance_leader_commit(raft, update);
}

/* Delete the entries up to `index`, which a snapshot now covers. If this peer is the leader, it
 * sends the snapshot to each follower that still needs one of them. */
void on_compact(struct raft *raft, uint64_t index, struct update *update)
{
    CHECK(index <= raft->last_applied);
    CHECK(index <= raft->durable_index);
    if (index < raft->log.first_index) return;

    log_compact(&raft->log, index);
    raft_trace(raft, update, TRACE_COMPACTED, 0)->index = index;
    if (raft->role != LEADER) return;

    for (uint32_t id = 1; id <= raft->config.slots; id++) {
        struct follower *follower = &raft->followers[id];
        if (id == raft->config.self || follower->probing || !needs_snapshot(raft, id)) continue;
        follower->probing = true;
        follower->waiting = false;
        follower->chunk_offset = 0;
    }
}

/* ---- follower ---- */

static bool follows_leader_of(const struct raft *raft, uint64_t term)
{
    return raft->role == FOLLOWER && raft->current_term == term && raft->leader != PEER_NONE;
}

static struct message *reply_to_snapshot(struct raft *raft, struct entry_id last,
                                         struct update *update)
{
    struct message *reply = send_after_write(raft, update, MESSAGE_SNAPSHOT_REPLY, raft->leader);
    reply->last = last;
    reply->round = raft->heard_round;
    return reply;
}

static void ask_for_chunk(struct raft *raft, struct update *update)
{
    const struct incoming_snapshot *incoming = &raft->incoming_snapshot;
    struct message *reply = reply_to_snapshot(raft, incoming->last, update);
    reply->offset = incoming->offset;
    /* after a failed write, the leader must not count this peer as healthy (I9) */
    reply->cannot_store = incoming->offset < incoming->failed_until;
}

bool raft_is_receiving(const struct raft *raft, const struct message *request)
{
    const struct incoming_snapshot *incoming = &raft->incoming_snapshot;
    return incoming->term == request->term && incoming->last.index == request->last.index &&
           incoming->last.term == request->last.term;
}

/* Make the host store the request's chunk if it is the next one (I11). */
static bool accept_chunk(struct raft *raft, const struct message *request, struct update *update)
{
    struct incoming_snapshot *incoming = &raft->incoming_snapshot;
    bool is_next = raft_is_receiving(raft, request) && request->offset == incoming->offset;
    if (!request->has_chunk || !is_next || incoming->storing) return false;

    incoming->storing = update->store_chunk = true;
    return true;
}

/* Say why a snapshot has no effect. Requests without a chunk are only heartbeats. */
static void trace_ignored(struct raft *raft, const struct message *request, struct update *update)
{
    if (!request->has_chunk) return;

    struct trace_event *event = raft_trace(raft, update, TRACE_SNAPSHOT_IGNORED, request->from);
    event->snapshot_index = request->last.index;
    event->stale_request_term = request->term < raft->current_term ? request->term : 0;
    event->commit_index = raft->commit_index;
}

/* Handle a snapshot request [R Fig.13 InstallSnapshot RPC, receiver]. */
void on_snapshot_request(struct raft *raft, const struct message *request, struct update *update)
{
    struct incoming_snapshot *incoming = &raft->incoming_snapshot;
    update->store_chunk = false;
    if (request->term < raft->current_term) { /* step 1: reply with the newer term */
        trace_ignored(raft, request, update);
        send_after_write(raft, update, MESSAGE_SNAPSHOT_REPLY, request->from)->last = request->last;
        return;
    }
    if (raft->role == LEADER) return; /* two leaders in one term are impossible in Raft */

    if (raft->config.rules->resets_election_timer(raft, request, false)) reset_election_timer(raft);
    follow_leader(raft, update, request);
    if (!raft->config.rules->is_newer_snapshot(raft, request->last)) {
        trace_ignored(raft, request, update);
        struct message *reply = reply_to_snapshot(raft, request->last, update);
        reply->success = true;
        reply->match_index = request->last.index;
        return;
    }

    bool is_same_snapshot = raft_is_receiving(raft, request);
    if (incoming->storing) { /* this can take long, so show the leader that this peer is alive */
        if (is_same_snapshot && !request->has_chunk) ask_for_chunk(raft, update);
        return;
    }

    if (!is_same_snapshot)
        *incoming = (struct incoming_snapshot){ .term = request->term, .last = request->last };
    if (!accept_chunk(raft, request, update)) ask_for_chunk(raft, update);
}

/* The request was handled when it arrived. It is no new sign of life from the leader. */
void on_early_chunk(struct raft *raft, const struct message *request, struct update *update)
{
    update->store_chunk = false;
    if (follows_leader_of(raft, request->term) &&
        raft->config.rules->is_newer_snapshot(raft, request->last))
        accept_chunk(raft, request, update);
}

void on_chunk_stored(struct raft *raft, uint64_t next_offset, struct update *update)
{
    struct incoming_snapshot *incoming = &raft->incoming_snapshot;
    CHECK(incoming->storing);
    incoming->storing = false;
    /* a full disk accepts the first chunks again, so only a further one proves that it works */
    if (next_offset == 0)
        incoming->failed_until = MAX_OF(incoming->failed_until, incoming->offset + 1);
    incoming->offset = next_offset;

    if (!follows_leader_of(raft, incoming->term)) {
        /* the chunk is from a former leader; the new one sends its own snapshot */
        *incoming = (struct incoming_snapshot){ 0 };
        return;
    }
    ask_for_chunk(raft, update);
}

/* [R Fig.13 InstallSnapshot 6-8] The snapshot contains only committed entries, so it stays valid
 * even if the term has changed in the meantime. */
void on_installed(struct raft *raft, const struct configuration *configuration,
                  struct update *update)
{
    struct incoming_snapshot installed = raft->incoming_snapshot;
    struct entry_id last = installed.last;
    CHECK(installed.storing);
    raft->incoming_snapshot = (struct incoming_snapshot){ 0 };
    /* a newer snapshot is already installed, so ignore this one */
    if (last.index < raft->log.first_index) return;

    if (raft->config.rules->keeps_later_entries(&raft->log, last)) {
        log_compact(&raft->log, last.index);
        if (update->save_log_from != 0)
            update->save_log_from = MAX_OF(update->save_log_from, last.index + 1);
    } else {
        log_reset(&raft->log, last);
        install_configuration(raft, configuration, update);
        raft->durable_index = last.index;
        /* make the host delete the later entries from the disk */
        update->save_log_from = last.index + 1;
    }

    raft->durable_index = MAX_OF(raft->durable_index, last.index);
    raft->last_applied = MAX_OF(raft->last_applied, last.index);
    set_commit_index(raft, update, MAX_OF(raft->commit_index, last.index), TRACE_COMMIT_LEARNED);
    if (!follows_leader_of(raft, installed.term)) return;

    struct message *reply = reply_to_snapshot(raft, last, update);
    reply->success = true;
    reply->match_index = last.index;
}
