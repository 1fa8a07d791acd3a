/* node/peer_snapshots.c - the part of a turn that takes and receives snapshots [R §7]. All
 * writing happens in the background, and later turns process the results. */
#include "base/results/violation.h"
#include "base/words/violation_text.h"
#include "node/core/rules.h"
#include "node/peer_internal.h"

#include <stdlib.h>
#include <string.h>

/* By default, a snapshot is due after SNAPSHOT_THRESHOLD_BYTES of new entries, or after a start
 * with more than REPLAYED_ENTRIES_MAX. Each snapshot copies the whole state, so the new entries
 * must also amount to 1 / STATE_TO_LOG_RATIO of the last snapshot's size. */
static const uint64_t SNAPSHOT_THRESHOLD_BYTES = 64u << 20;
enum { STATE_TO_LOG_RATIO = 2, REPLAYED_ENTRIES_MAX = 1000 };

/* ---- take ---- */

/* A position in the log, and the log_sum of the entries up to it. */
struct position {
    struct entry_id last;
    struct log_sum sum;
};

static void write_snapshot(struct peer *peer, const struct snapshot_id *id)
{
    const struct snapshots *snapshots = &peer->config.snapshots;
    CHECK(peer->snapshot_writing); /* the changes must already be frozen */
    CHECK(!peer->raft.incoming_snapshot.storing);
    snapshots->write(snapshots->state, id, &peer->changes);
}

/* Start writing everything that has changed since the last snapshot. */
static void begin_snapshot(struct peer *peer, const struct position *position)
{
    CHECK(!peer->snapshot_writing);
    CHECK(position->last.index <= peer->raft.last_applied);
    kv_freeze(peer->kv, &peer->changes);
    peer->snapshot_writing = true;
    peer->writing_sum = position->sum;
    write_snapshot(peer, &(struct snapshot_id){ position->last, position->sum.hash });
    peer_reach_crash_point(peer, CRASH_DURING_SNAPSHOT);
}

/* Return true if a snapshot from the leader is about to replace the current one. */
static bool is_installing(const struct peer *peer)
{
    return peer->raft.incoming_snapshot.storing;
}

static struct position applied_position(const struct peer *peer)
{
    uint64_t index = peer->raft.last_applied;
    return (struct position){ { log_term(&peer->raft.log, index), index }, peer->applied_sum };
}

uint64_t peer_log_limit(const struct peer *peer)
{
    return peer->config.snapshot_bytes != 0 ? peer->config.snapshot_bytes
                                            : SNAPSHOT_THRESHOLD_BYTES;
}

/* Each restart reads the whole log, so a peer that keeps dying would get ever slower. But a
 * test that turns off the leader's empty entry follows each index, and takes its own snapshots. */
static bool has_replayed_long_log(const struct peer *peer)
{
    if (!peer->config.raft.noop_on_election) return false;

    uint64_t replayed_index = MIN_OF(peer->loaded_index, peer->raft.last_applied);
    return replayed_index > peer->snapshot.last.index + REPLAYED_ENTRIES_MAX;
}

/* Return true if enough entries have been applied since the last snapshot to take a new one. */
static bool is_snapshot_due(const struct peer *peer)
{
    const struct snapshots *snapshots = &peer->config.snapshots;
    /* the size in an installed snapshot's sum is only an estimate, so avoid an underflow */
    uint64_t applied = peer->applied_sum.bytes;
    uint64_t bytes = applied - MIN_OF(peer->snapshot_sum.bytes, applied);
    if (peer->config.snapshot_bytes != 0) return bytes >= peer->config.snapshot_bytes;

    bool is_long = bytes >= SNAPSHOT_THRESHOLD_BYTES || has_replayed_long_log(peer);
    return is_long && bytes >= snapshots->size(snapshots->state) / STATE_TO_LOG_RATIO;
}

void peer_snapshots_take(struct peer *peer)
{
    if (peer->config.snapshots.state == NULL || is_installing(peer)) return;
    if (peer->snapshot_retry_ns != 0 && peer->raft.now_ns >= peer->snapshot_retry_ns) {
        peer->snapshot_retry_ns = 0;
        write_snapshot(peer, &peer->snapshot_failed);
    }
    if (peer->snapshot_writing) return;
    if (!peer->snapshot_wanted && !is_snapshot_due(peer)) return;
    /* nothing has been applied since the last snapshot */
    if (peer->raft.last_applied == peer->snapshot.last.index) return;
    struct position applied = applied_position(peer);
    peer->compact_fully = peer->snapshot_wanted;
    peer->snapshot_wanted = false;
    begin_snapshot(peer, &applied);
}

/* Let the disk reuse the space taken by entries the core has compacted. The current snapshot must
 * contain them. */
static void release_entries(struct peer *peer)
{
    uint64_t index = peer->raft.log.first_index - 1;
    CHECK_RAFT(index <= peer->snapshot.last.index, COMPACTS_PAST_SNAPSHOT);
    peer->disk.release(peer->disk.state, index);
}

/* Return the size of the entries that are both in the log and in the snapshot. Those that are not
 * in the cache are there for a transfer, which keeps the log after `limit`. */
static uint64_t count_kept_bytes(const struct peer *peer, struct log_mark limit)
{
    uint64_t bytes = 0;
    for (uint64_t i = peer->raft.log.first_index; i <= peer->snapshot.last.index; i++) {
        const struct entry *entry = log_cache_get(&peer->log_cache, i);
        if (entry == NULL) return peer->snapshot_sum.bytes - limit.bytes;
        bytes += sizeof(*entry) + entry->bytes;
    }
    return bytes;
}

/* Delete the entries up to peer->compact_to, except for those that transfers need. */
static void compact_log(struct peer *peer, const struct input *input, bool has_new_snapshot)
{
    struct log_mark limit = peer_transfers_update(peer);
    struct input compaction = *input;
    compaction.kind = INPUT_COMPACT;
    compaction.index = MIN_OF(peer->compact_to, limit.index);
    if (!has_new_snapshot && compaction.index < peer->raft.log.first_index) return;

    raft_step(&peer->raft, &compaction, &peer->update);
    release_entries(peer);
    peer->kept_bytes = count_kept_bytes(peer, limit);
}

uint64_t peer_log_bytes(const struct peer *peer)
{
    return peer->disk_sum.bytes - peer->snapshot_sum.bytes + peer->kept_bytes;
}

static void reply_to_client(struct peer *peer, const struct pending_reply *client,
                            enum reply_status status)
{
    struct packet reply =
        client_requests_reply(peer, MESSAGE_TAKE_SNAPSHOT_REPLY, client->client, client->request);
    reply.frame.client.index = peer->snapshot.last.index;
    reply.frame.client.status = status;
    peer->net.send(peer->net.state, &reply);
}

static struct trace_event *trace_snapshot(struct peer *peer, enum trace_kind kind)
{
    struct trace_event *event = peer_trace(peer, kind);
    event->snapshot_index = peer->snapshot.last.index;
    event->snapshot_term = peer->snapshot.last.term;
    event->snapshot_hash = peer->snapshot.hash;
    return event;
}

static void on_snapshot_written(struct peer *peer, const struct snapshot_result *result,
                                const struct input *input)
{
    CHECK(peer->snapshot_writing);
    if (result->error != 0) { /* the changes stay frozen until the snapshot succeeds */
        peer->snapshot_failed = result->id;
        peer->snapshot_retry_ns = peer->raft.now_ns + peer->config.retry_ns;
        return;
    }
    kv_thaw(peer->kv);
    peer->snapshot_writing = false;
    peer->snapshot = result->id;
    peer->snapshot_sum = peer->writing_sum;
    trace_snapshot(peer, TRACE_SNAPSHOT_TAKEN);
    peer_reach_crash_point(peer, CRASH_AFTER_SNAPSHOT);

    /* unless a user has requested the snapshot, keep the cached entries for slow followers */
    peer->compact_to = result->id.last.index;
    if (!peer->compact_fully)
        peer->compact_to = MIN_OF(peer->compact_to, peer->log_cache.first_index - 1);
    compact_log(peer, input, true);

    if (peer->snapshot_requested) reply_to_client(peer, &peer->snapshot_client, REPLY_OK);
    peer->snapshot_requested = false;
}

/* ---- take on request ---- */

/* Start a snapshot up to `index`, containing a test program's own data. The key-value store must be
 * empty, because only then is its current state also valid for an earlier index. */
static enum reply_status begin_snapshot_with_data(struct peer *peer, uint64_t index,
                                                  const struct packet *packet)
{
    struct position position = applied_position(peer);
    if (peer->snapshot_writing || is_installing(peer)) return REPLY_BUSY;
    if (index > peer->raft.last_applied || kv_key_count(peer->kv) > 0) return REPLY_BAD;
    struct configuration applied;
    if (kv_get_configuration(peer->kv, &applied) && applied.index > index) return REPLY_BAD;

    position.last = (struct entry_id){ log_term(&peer->raft.log, index), index };
    if (!log_sum_subtract(&position.sum, &peer->disk, index + 1, peer->raft.last_applied))
        peer_stop(peer);
    kv_set_data(peer->kv, packet->body, packet->frame.body_bytes);
    peer->compact_fully = true;
    begin_snapshot(peer, &position);
    return REPLY_OK;
}

void peer_snapshots_request(struct peer *peer, const struct packet *packet)
{
    struct pending_reply client = { .request = packet->frame.client.request,
                                    .client = packet->frame.from };
    /* index 0 requests a snapshot of everything that has been applied */
    uint64_t index = packet->frame.client.index;
    enum reply_status status = peer->config.snapshots.state == NULL ? REPLY_BAD : REPLY_OK;
    if (status == REPLY_OK && index > peer->snapshot.last.index) {
        status = begin_snapshot_with_data(peer, index, packet);
        if (status == REPLY_OK) {
            peer->snapshot_client = client;
            peer->snapshot_requested = true;
            return; /* on_snapshot_written() sends the reply */
        }
    }
    peer->snapshot_wanted |= index == 0;
    reply_to_client(peer, &client, status);
}

/* ---- receive ---- */

struct early_chunk {
    struct packet packet;
    uint8_t bytes[];
};

static void store_chunk(struct peer *peer, const struct packet *packet)
{
    const struct snapshots *snapshots = &peer->config.snapshots;
    const struct frame *frame = &packet->frame;
    struct snapshot_id id = { frame->snapshot.last, frame->snapshot.hash };
    snapshots->receive(snapshots->state, &id, frame->snapshot.offset, packet->body,
                       frame->body_bytes, frame->flag != 0);
    if (frame->flag != 0) peer_reach_crash_point(peer, CRASH_DURING_INSTALL);
    uint64_t total = MAX_OF(frame->snapshot.total_bytes, 1);
    uint64_t tenths = MIN_OF((frame->snapshot.offset + frame->body_bytes) * 10 / total, 10);
    if (frame->snapshot.offset == 0) peer->received_tenths = 0;
    if (tenths == peer->received_tenths || frame->flag != 0) return;
    peer->received_tenths = tenths;
    struct trace_event *event = peer_trace(peer, TRACE_SNAPSHOT_RECEIVED);
    event->other = frame->from;
    event->percent = tenths * 10;
}

/* Return true if the incoming snapshot still lacks the chunk in this request. */
static bool is_chunk_needed(const struct peer *peer, const struct packet *packet)
{
    const struct incoming_snapshot *incoming = &peer->raft.incoming_snapshot;
    struct message request;
    message_from_packet(packet, &request);

    bool is_ahead = request.offset > incoming->offset ||
                    (request.offset == incoming->offset && !incoming->storing);
    return request.has_chunk && is_ahead && raft_is_receiving(&peer->raft, &request);
}

static void drop_needless_chunks(struct peer *peer)
{
    for (size_t i = 0; i < COUNT(peer->early_chunks); i++) {
        struct early_chunk *chunk = peer->early_chunks[i];
        if (chunk == NULL || is_chunk_needed(peer, &chunk->packet)) continue;

        free(chunk);
        peer->early_chunks[i] = NULL;
    }
}

static const struct packet *find_early_chunk(const struct peer *peer, uint64_t offset)
{
    for (size_t i = 0; i < COUNT(peer->early_chunks); i++) {
        const struct early_chunk *chunk = peer->early_chunks[i];
        if (chunk != NULL && chunk->packet.frame.snapshot.offset == offset) return &chunk->packet;
    }
    return NULL;
}

/* Return the slot of the early chunk that `packet` continues and fits into, or else a free slot, or
 * NULL. The chunks that wait for a slow disk then need only one write. */
static struct early_chunk **find_slot(struct peer *peer, const struct packet *packet)
{
    struct early_chunk **free_slot = NULL;
    for (size_t i = 0; i < COUNT(peer->early_chunks); i++) {
        struct early_chunk **slot = &peer->early_chunks[i];
        if (*slot == NULL) {
            free_slot = slot;
            continue;
        }

        const struct frame *kept = &(*slot)->packet.frame;
        bool continues = kept->snapshot.offset + kept->body_bytes == packet->frame.snapshot.offset;
        if (continues && kept->body_bytes + packet->frame.body_bytes <= SNAPSHOT_CHUNK_BYTES)
            return slot;
    }
    return free_slot;
}

/* If there is no room, the chunk is lost, and the leader sends it again. */
static void keep_early_chunk(struct peer *peer, const struct packet *packet)
{
    struct early_chunk **slot = find_slot(peer, packet);
    bool is_duplicate = find_early_chunk(peer, packet->frame.snapshot.offset) != NULL;
    if (is_duplicate || slot == NULL) return;

    uint32_t kept_bytes = *slot != NULL ? (*slot)->packet.frame.body_bytes : 0;
    struct frame frame = packet->frame;
    frame.snapshot.offset -= kept_bytes;
    frame.body_bytes += kept_bytes;

    struct early_chunk *chunk = *slot = xrealloc(*slot, sizeof(*chunk) + frame.body_bytes);
    chunk->packet = (struct packet){ .frame = frame, .body = chunk->bytes };
    memcpy(chunk->bytes + kept_bytes, packet->body, packet->frame.body_bytes);
}

/* Store the next chunk if it has already arrived, and the core accepts it. */
static void offer_early_chunk(struct peer *peer)
{
    const struct packet *packet = find_early_chunk(peer, peer->raft.incoming_snapshot.offset);
    if (packet == NULL) return;

    struct message request;
    message_from_packet(packet, &request);
    struct input input = { .kind = INPUT_EARLY_CHUNK,
                           .now_ns = peer->raft.now_ns,
                           .message = &request };
    raft_step(&peer->raft, &input, &peer->update);
    if (peer->update.store_chunk) store_chunk(peer, packet);
}

void peer_snapshots_receive(struct peer *peer, const struct packet *packet)
{
    drop_needless_chunks(peer);
    if (peer->update.store_chunk) store_chunk(peer, packet);
    else if (is_chunk_needed(peer, packet)) keep_early_chunk(peer, packet);
}

void peer_snapshots_drop_chunks(struct peer *peer)
{
    for (size_t i = 0; i < COUNT(peer->early_chunks); i++) {
        free(peer->early_chunks[i]);
        peer->early_chunks[i] = NULL;
    }
}

/* Cancel the retry of a failed snapshot if the newly installed snapshot supersedes it. */
static void drop_failed_snapshot(struct peer *peer)
{
    if (peer->snapshot_retry_ns == 0) return;
    if (peer->snapshot_failed.last.index > peer->snapshot.last.index) return;
    kv_thaw(peer->kv);
    peer->snapshot_writing = false;
    peer->snapshot_retry_ns = 0;
    if (peer->snapshot_requested) reply_to_client(peer, &peer->snapshot_client, REPLY_OK);
    peer->snapshot_requested = false;
}

/* Switch to the leader's snapshot. If it is ahead of the applied entries, reload the state machine
 * from it. Otherwise, keep the changes in memory, because they are newer. */
static void on_snapshot_installed(struct peer *peer, const struct snapshot_result *result,
                                  const struct input *input)
{
    struct raft *raft = &peer->raft;
    struct input installed = *input;
    struct log_sum sum = peer->disk_sum;
    if (raft->config.rules->keeps_later_entries(&raft->log, result->id.last) &&
        !log_sum_subtract(&sum, &peer->disk, result->id.last.index + 1, peer->disk_last_index))
        peer_stop(peer);
    sum.hash = result->id.hash;
    peer->snapshot = result->id;
    peer->snapshot_sum = sum;
    peer->kept_bytes = 0;
    drop_failed_snapshot(peer);
    if (result->id.last.index > raft->last_applied) {
        kv_reload(peer->kv);
        peer->applied_sum = sum;
    }
    uint64_t old_last_index = raft->log.last_index;
    struct configuration configuration;
    installed.kind = INPUT_INSTALLED;
    installed.configuration =
        kv_get_configuration(peer->kv, &configuration) ? &configuration : NULL;
    raft_step(raft, &installed, &peer->update);
    trace_snapshot(peer, TRACE_SNAPSHOT_INSTALLED)->extra = raft->log.last_index < old_last_index;
    /* the installed snapshot replaces the whole log */
    if (peer->disk_last_index <= result->id.last.index) {
        peer->disk_last_index = result->id.last.index;
        peer->disk_sum = sum;
    }
    if (peer->log_cache.last_index != raft->log.last_index) { /* the core has reset the log */
        log_cache_free(&peer->log_cache);
        log_cache_init(&peer->log_cache, raft->log.last_index);
    }
    release_entries(peer);
}

/* ---- results ---- */

/* Tell the core that a chunk was stored. If it could not be stored, `next_offset` is 0, and the
 * leader starts again. */
static void on_chunk_stored(struct peer *peer, uint64_t next_offset, const struct input *input)
{
    struct input chunk = *input;
    chunk.kind = INPUT_CHUNK_STORED;
    chunk.index = next_offset;
    raft_step(&peer->raft, &chunk, &peer->update);

    if (next_offset == 0) peer_snapshots_drop_chunks(peer); /* make room for the first chunks */
    offer_early_chunk(peer);
    drop_needless_chunks(peer);
}

/* Stop if the result is damage. Report other errors once, until a whole snapshot is written. */
static void note_result(struct peer *peer, const struct snapshot_result *result)
{
    if (result->error == EDAMAGED) peer_stop(peer);
    if (result->error == 0 && result->job == SNAPSHOT_CHUNK_RECEIVED) return;

    if (result->error != 0 && result->error != peer->snapshot_errno)
        peer_trace(peer, TRACE_SNAPSHOT_FAILED)->error = (uint64_t)result->error;
    peer->snapshot_errno = result->error;
}

void peer_snapshots_poll(struct peer *peer, const struct input *input)
{
    const struct snapshots *snapshots = &peer->config.snapshots;
    struct snapshot_result result;
    if (snapshots->state == NULL) return;
    compact_log(peer, input, false);
    while (snapshots->poll(snapshots->state, &result)) {
        note_result(peer, &result);
        if (result.job == SNAPSHOT_WRITTEN) {
            on_snapshot_written(peer, &result, input);
        } else if (result.error != 0 || result.job == SNAPSHOT_CHUNK_RECEIVED) {
            on_chunk_stored(peer, result.error != 0 ? 0 : result.offset, input);
        } else {
            on_snapshot_installed(peer, &result, input);
        }
    }
}
