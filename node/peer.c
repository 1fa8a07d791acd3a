/* node/peer.c - runs the steps of a turn in order. peer_turn() and write_if_needed() maintain the
 * invariants U1..U3 of node/peer.h. */
#include "node/peer_internal.h"

#include <stdlib.h>
#include <string.h>

enum { SPARE_RUNS = WIRE_ENTRIES_MAX + 1, PACKETS_PER_TURN = 4096, PENDING_INITIAL_CAPACITY = 64 };
static const uint64_t CACHE_BYTES = 4u << 20;
/* Maximum number of bytes to receive in a turn. Writing them to a slow disk must not take longer
 * than an election timeout, because a leader sends no heartbeats in the meantime. */
static const uint64_t BYTES_PER_TURN = 2u << 20;
/* Maximum number of bytes to send to one follower in a turn: half of its ring. A slow follower must
 * not delay the leader's heartbeats. */
static const uint64_t SEND_BYTES_PER_TURN = 2u << 20;

static void step_core(struct peer *peer, const struct input *input)
{
    raft_step(&peer->raft, input, &peer->update);
}

void peer_stop(struct peer *peer)
{
    peer->config.on_damage.stop(peer->config.on_damage.context);
}

/* Make room for the term runs that the next step can add, at most one for each entry in a
 * message. */
static void reserve_term_runs(struct log *log)
{
    if (log_free_runs(log) >= SPARE_RUNS) return;
    uint32_t capacity = log->capacity * 2;
    struct term_run *old = log->runs, *memory = xmalloc(capacity * sizeof(*memory));
    log_set_memory(log, memory, capacity);
    free(old);
}

/* ---- receive ---- */

/* After an append request, update the log cache from the core's log. Entries with the same (index,
 * term) have the same content [R §5.3]. */
static void cache_received_entries(struct peer *peer, const struct packet *packet)
{
    for (uint32_t i = 0; i < packet->frame.count; i++) {
        uint64_t index = packet->frame.raft.prev.index + 1 + i;
        const struct entry *entry = &packet->entries[i];
        /* the snapshot already contains this entry */
        if (index < peer->raft.log.first_index) continue;
        if (log_term(&peer->raft.log, index) != entry->term)
            return; /* the core has rejected the entry, so do not cache it */
        bool is_unchanged = peer->update.save_log_from == 0 || index < peer->update.save_log_from;
        /* the entry is already on disk and has not changed */
        if (index < peer->log_cache.first_index && is_unchanged) continue;
        const struct entry *cached = log_cache_get(&peer->log_cache, index);
        if (cached != NULL && cached->term == entry->term) continue;
        log_cache_truncate(&peer->log_cache, index);
        log_cache_append(&peer->log_cache, entry);
    }
}

/* Cache the entries that a leader's core has appended on its own. */
static void cache_own_entries(struct peer *peer)
{
    while (peer->log_cache.last_index < peer->raft.log.last_index) {
        struct entry entry = raft_own_entry(&peer->raft, peer->log_cache.last_index + 1);
        log_cache_append(&peer->log_cache, &entry);
    }
}

static void process_packet(struct peer *peer, const struct packet *packet, struct input *input)
{
    uint32_t from = packet->frame.from, kind = packet->frame.kind;
    bool is_peer = from >= 1 && from <= peer->config.raft.slots;

    if (kind == MESSAGE_TIMEOUT_NOW && !is_peer) {
        input->kind = INPUT_TIMEOUT_NOW;
        step_core(peer, input);
        return;
    }

    if (!message_is_raft(kind)) {
        client_requests_receive(peer, packet, input);
        cache_own_entries(peer);
        return;
    }

    if (!is_peer) return; /* only peers can send Raft messages */
    struct message message;
    message_from_packet(packet, &message);
    input->kind = INPUT_MESSAGE;
    input->message = &message;
    step_core(peer, input);
    input->message = NULL;

    /* the core may have deleted entries of an old term */
    if (peer->log_cache.last_index > peer->raft.log.last_index)
        log_cache_truncate(&peer->log_cache, peer->raft.log.last_index + 1);
    if (kind == MESSAGE_SNAPSHOT_REQUEST) peer_snapshots_receive(peer, packet);
    if (kind == MESSAGE_APPEND_REQUEST) cache_received_entries(peer, packet);
    /* the peer may have become leader, so add its no-op before any client entries */
    else cache_own_entries(peer);
}

/* The process may have been paused since the turn began. With that old time, a leader would accept
 * a new read under an expired lease, and a follower's promise would end too early [T §6.4.1]. */
static void refresh_time(const struct peer *peer, struct input *input)
{
    if (peer->config.raft.features.reads != READS_LEASE || peer->read_clock == NULL) return;

    uint64_t now_ns = peer->read_clock(peer->context);
    input->now_ns = MAX_OF(input->now_ns, now_ns);
}

/* Pass all received messages to the core, which collects the results in one update. Return true if
 * more messages may be waiting. */
static bool process_packets(struct peer *peer, struct input *input)
{
    struct packet packet;
    uint64_t bytes = 0;
    for (uint32_t count = 0; count < peer->config.turn_packets && bytes < BYTES_PER_TURN; count++) {
        if (!update_has_room(&peer->update)) return true;
        reserve_term_runs(&peer->raft.log);
        if (!peer->net.receive(peer->net.state, &packet)) return false;
        bytes += sizeof(packet.frame) + packet.frame.body_bytes;
        refresh_time(peer, input);
        process_packet(peer, &packet, input);
        /* the core derives further random numbers itself, so pass the bits only once per turn */
        input->random = 0;
    }
    return true;
}

/* ---- send ---- */

struct entry_collector {
    struct peer *peer;
    /* true if the data must be copied, because it is valid only during the callback */
    bool copies_data;
    uint32_t count;
    size_t bytes;
};

static bool collect_entry(void *context, uint64_t index, const struct entry *entry)
{
    struct entry_collector *collector = context;
    struct peer *peer = collector->peer;
    UNUSED(index);
    enum packing packing = peer->config.turn_rules->pack(collector->count, collector->bytes, entry);
    if (packing != PACK_TAKE) return packing == PACK_SKIP;
    CHECK(collector->count < WIRE_ENTRIES_MAX);
    CHECK(collector->bytes + entry->bytes <= WIRE_BYTES_SOFT + ENTRY_BYTES_MAX);
    struct entry *copy = &peer->scratch->entries[collector->count++];
    *copy = *entry;
    if (collector->copies_data && entry->bytes > 0)
        copy->data = memcpy(peer->entry_data + collector->bytes, entry->data, entry->bytes);
    collector->bytes += entry->bytes;
    return true;
}

uint32_t peer_read_entries(struct peer *peer, uint64_t first, uint64_t last,
                           const struct entry **entries)
{
    struct entry_collector collector = { .peer = peer };
    *entries = peer->scratch->entries;
    if (first < peer->log_cache.first_index) {
        last = MIN_OF(last, peer->log_cache.first_index - 1);
        collector.copies_data = true;
        err_t err = peer->disk.read(peer->disk.state, first, last, collect_entry, &collector);
        if (err != ERR_OK) peer_stop(peer);
        return err == ERR_OK ? collector.count : 0;
    }
    for (uint64_t index = first; index <= last; index++) {
        const struct entry *entry = log_cache_get(&peer->log_cache, index);
        CHECK(entry != NULL);
        if (!collect_entry(&collector, index, entry)) break;
    }
    return collector.count;
}

/* Send the entries that the core has requested, in as many frames as necessary, up to the limit for
 * one turn. */
static void send_entries(struct peer *peer, const struct message *message)
{
    struct message part = *message;
    uint64_t end = message->prev.index + message->count, bytes = 0;
    while (part.prev.index < end && bytes < SEND_BYTES_PER_TURN) {
        struct packet packet;
        packet_from_message(&part, &packet);
        packet.frame.count = peer_read_entries(peer, part.prev.index + 1, end, &packet.entries);
        if (packet.frame.count == 0) return;
        peer->net.send(peer->net.state, &packet);
        bytes += wire_bytes(&packet);
        part.prev.index += packet.frame.count;
        part.prev.term = log_term(&peer->raft.log, part.prev.index);
    }
    if (part.prev.index == end) return;
    struct input input = { .kind = INPUT_SENT_PARTLY,
                           .now_ns = peer->raft.now_ns,
                           .message = message,
                           .index = part.prev.index };
    step_core(peer, &input);
}

struct trace_event *peer_trace(struct peer *peer, enum trace_kind kind)
{
    return raft_trace(&peer->raft, &peer->update, kind, PEER_NONE);
}

/* Add a PROMISED event for the safety checker. It covers the votes and acknowledgments in
 * `messages` that belong to the highest term. The event is omitted if there is no vote and the term
 * and acknowledged entries are already on disk. */
static void trace_promises(struct peer *peer, const struct message *messages, uint32_t count)
{
    uint64_t term = 0, match = 0;
    uint32_t vote = PEER_NONE;

    for (uint32_t i = 0; i < count; i++) {
        const struct message *message = &messages[i];
        if (message_has_proposed_term(message->kind, message->granted)) continue;
        if (message->term < term) continue;
        if (message->term > term) {
            term = message->term;
            match = 0;
            vote = PEER_NONE;
        }

        if (message->kind == MESSAGE_VOTE_REQUEST) vote = message->from;
        if (message->kind == MESSAGE_VOTE_REPLY && message->granted) vote = message->to;
        if (message->kind == MESSAGE_APPEND_REPLY && message->success)
            match = MAX_OF(match, message->match_index);
    }

    if (vote == PEER_NONE && term <= peer->disk_term && match <= peer->disk_last_index) return;
    struct trace_event *event = peer_trace(peer, TRACE_PROMISED);
    event->term = term;
    event->other = (uint8_t)vote;
    event->index = match;
}

static void send_messages(struct peer *peer, struct message *messages, uint32_t *count)
{
    trace_promises(peer, messages, *count);
    for (uint32_t i = 0; i < *count; i++) {
        struct packet packet;
        CHECK(messages[i].from == peer->config.raft.self);
        packet_from_message(&messages[i], &packet);
        if (messages[i].kind == MESSAGE_SNAPSHOT_REQUEST) peer_transfers_send(peer, &messages[i]);
        else if (messages[i].kind == MESSAGE_APPEND_REQUEST && packet.frame.count > 0)
            send_entries(peer, &messages[i]);
        else peer->net.send(peer->net.state, &packet);
    }
    *count = 0;
    peer->net.flush(peer->net.state);
}

/* ---- write ---- */

void peer_reach_crash_point(struct peer *peer, enum crash_point point)
{
    if (peer->on_crash_point != NULL) peer->on_crash_point(peer->context, point);
}

/* Return the log_sum that the on-disk log will have after `save`. */
static struct log_sum sum_after_save(struct peer *peer, const struct disk_save *save)
{
    struct log_sum sum = peer->disk_sum;
    uint64_t from = save->truncate_from;
    if (from == peer->snapshot.last.index + 1) sum = peer->snapshot_sum;
    else if (from != 0 && !log_sum_subtract(&sum, &peer->disk, from, peer->disk_last_index))
        peer_stop(peer);

    for (uint32_t i = 0; i < save->count; i++)
        log_sum_add(&sum, save->first_index + i, &save->entries[i]);
    return sum;
}

static void trace_stored(struct peer *peer, const struct disk_save *save, uint64_t elapsed_ns)
{
    struct trace_event *event = peer_trace(peer, TRACE_STORED);
    event->term = peer->disk_term;
    event->other = (uint8_t)peer->disk_vote;
    event->first_index = save->first_index;
    event->last_index = peer->disk_last_index;
    event->last_term = log_term(&peer->raft.log, peer->disk_last_index);
    event->log_hash = peer->disk_sum.hash;
    event->extra = (uint32_t)MIN_OF(elapsed_ns / 1000, UINT32_MAX);
}

static void record_save(struct peer *peer, const struct disk_save *save, const struct log_sum *sum)
{
    if (save->has_term_and_vote) {
        peer->disk_term = save->term;
        peer->disk_vote = save->voted_for;
    }
    if (save->first_index != 0) peer->disk_last_index = save->first_index + save->count - 1;
    peer->disk_sum = *sum;
    peer->disk_writes++;
}

/* Write everything that the update must make durable, in one transaction. Return false if the write
 * failed (U3). */
static bool write_update(struct peer *peer)
{
    struct update *update = &peer->update;
    struct raft *raft = &peer->raft;
    uint64_t from = update->save_log_from, last = raft->log.last_index;
    struct disk_save save = { .has_term_and_vote = update->save_term_and_vote,
                              .term = raft->current_term,
                              .voted_for = raft->voted_for };
    struct entry *entries = NULL;
    CHECK(peer->log_cache.last_index == last);
    CHECK(raft->current_term >= peer->disk_term);

    if (from != 0) {
        CHECK(from <= peer->disk_last_index + 1); /* the log on disk must not have a gap */
        save.truncate_from = from <= peer->disk_last_index ? from : 0;
        save.first_index = from;
        save.count = (uint32_t)(last + 1 - from);
        entries = xmalloc((save.count + 1u) * sizeof(*entries));
        for (uint32_t i = 0; i < save.count; i++) {
            const struct entry *entry = log_cache_get(&peer->log_cache, from + i);
            CHECK(entry != NULL);
            CHECK(entry->term == log_term(&raft->log, from + i));
            entries[i] = *entry;
        }
        save.entries = entries;
    }

    int error = 0;
    struct log_sum sum = sum_after_save(peer, &save);
    peer_reach_crash_point(peer, CRASH_BEFORE_WRITE);
    uint64_t before_ns = peer->disk_ns;
    err_t err = peer->disk.write(peer->disk.write_state, &save, &error);
    free(entries);

    if (err != ERR_OK) {
        CHECK(error > 0);
        if (peer->disk_errno == 0) {
            peer->failed_ns = raft->now_ns;
            peer_trace(peer, TRACE_DISK_FAILED)->error = (uint64_t)error;
        }
        peer->disk_errno = error;
        return false;
    }

    record_save(peer, &save, &sum);
    trace_stored(peer, &save, peer->disk_ns - before_ns);
    peer_reach_crash_point(peer, CRASH_AFTER_WRITE);
    update->save_term_and_vote = false;
    update->save_log_from = 0;
    return true;
}

bool peer_has_unsaved_state(const struct peer *peer)
{
    return peer->update.save_term_and_vote || peer->update.save_log_from != 0;
}

struct trace_event peer_writing_event(const struct peer *peer)
{
    return (struct trace_event){ .time_ns = peer->raft.now_ns,
                                 .kind = TRACE_WRITING,
                                 .self = (uint8_t)peer->raft.config.self,
                                 .term = peer->raft.current_term };
}

uint64_t peer_lease_end(const struct peer *peer)
{
    return raft_lease_end(&peer->raft);
}

static bool write_if_needed(struct peer *peer, struct input *input)
{
    if (!peer_has_unsaved_state(peer)) return true;
    if (!write_update(peer)) return false;
    if (peer->disk_errno != 0) {
        peer_trace(peer, TRACE_DISK_RESUMED)->duration_ns = input->now_ns - peer->failed_ns;
        peer->disk_errno = 0;
    }
    input->kind = INPUT_STORED;
    input->index = peer->raft.log.last_index;
    step_core(peer, input);
    cache_own_entries(peer); /* in a single-peer cluster, the step above makes the peer leader */
    return true;
}

/* ---- the turn ---- */

/* Add an event if the election timer was reset. The event's times come from the peer's own clock;
 * the host converts them to cluster time. */
static void trace_timer(struct peer *peer)
{
    const struct raft *raft = &peer->raft;
    if (raft->election_deadline_ns == peer->timer_traced_ns) return;
    peer->timer_traced_ns = raft->election_deadline_ns;
    if (raft->election_deadline_ns == TIME_NEVER) return; /* a leader has no election timer */
    struct trace_event *event = peer_trace(peer, TRACE_TIMER_RESET);
    event->deadline_ns = raft->election_deadline_ns;
    event->reset_ns = raft->timer_started_ns;
}

/* Add an event if the lease has changed. Under load, every turn extends it a little, so small
 * extensions are left out. */
static void trace_lease(struct peer *peer)
{
    uint64_t end_ns = raft_lease_end(&peer->raft), traced_ns = peer->lease_traced_ns;
    bool is_minor = end_ns >= traced_ns && end_ns - traced_ns <= peer->config.raft.heartbeat_ns / 2;
    if (is_minor) return;

    peer_trace(peer, TRACE_LEASE)->deadline_ns = peer->lease_traced_ns = end_ns;
}

/* The term of each message must be on disk before it is sent (U1). */
static void check_terms_are_stored(const struct peer *peer)
{
    for (uint32_t i = 0; i < peer->update.after_write_count; i++) {
        const struct message *message = &peer->update.after_write[i];
        if (!message_has_proposed_term(message->kind, message->granted))
            CHECK(message->term <= peer->disk_term);
    }
}

/* Clear the update, but remember what still has to be written to disk. This matters in a
 * single-peer cluster, whose peer becomes leader as soon as its vote is on disk, and then appends
 * an entry. */
static void begin_update(struct peer *peer)
{
    bool save_term_and_vote = peer->update.save_term_and_vote;
    uint64_t from = peer->update.save_log_from;
    /* all replies from the previous turn have been sent */
    CHECK(peer->update.after_write_count == 0);
    update_reset(&peer->update);
    peer->update.save_term_and_vote = save_term_and_vote;
    peer->update.save_log_from = from;
}

/* Trigger the crash point AFTER_RAFT_COMMIT if the commit index has moved past *known. At this
 * point, the new index has not been announced to any peer. */
static void reach_commit_crash_point(struct peer *peer, uint64_t *known)
{
    if (peer->raft.commit_index == *known) return;
    *known = peer->raft.commit_index;
    peer_reach_crash_point(peer, CRASH_AFTER_RAFT_COMMIT);
}

uint64_t peer_turn(struct peer *peer, uint64_t now_ns, uint64_t random)
{
    struct raft *raft = &peer->raft;
    struct input input = { .now_ns = MAX_OF(now_ns, raft->now_ns), .random = random };
    uint64_t committed = raft->commit_index;
    bool has_more_work = true;

    if (peer->disk_errno == 0) {
        begin_update(peer);
        peer_snapshots_poll(peer, &input);
        has_more_work = process_packets(peer, &input);

        input.kind = INPUT_TICK;
        step_core(peer, &input);
        input.kind = INPUT_FLUSH;
        step_core(peer, &input);

        cache_own_entries(peer);
        reach_commit_crash_point(peer, &committed);
        send_messages(peer, peer->update.before_write, &peer->update.before_write_count);
    } else {
        peer->update.trace_count = 0; /* the host has published the events of the previous turn */
        if (input.now_ns < peer->retry_at_ns) return peer->retry_at_ns;
    }

    trace_timer(peer);
    trace_lease(peer);
    if (!write_if_needed(peer, &input))
        return peer->retry_at_ns = input.now_ns + peer->config.retry_ns;
    reach_commit_crash_point(peer, &committed);

    peer_reach_crash_point(peer, CRASH_BEFORE_SEND);
    check_terms_are_stored(peer);
    send_messages(peer, peer->update.after_write, &peer->update.after_write_count);
    peer_reach_crash_point(peer, CRASH_AFTER_SEND);

    if (peer->pending_replies.count > 0 && raft->role != LEADER) client_requests_abandon(peer);
    client_requests_apply(peer);
    client_reads_answer(peer);
    client_requests_report_change(peer);
    peer_snapshots_take(peer);
    log_cache_trim(&peer->log_cache, MIN_OF(raft->last_applied, raft->durable_index),
                   peer->config.cache_bytes);

    has_more_work |= raft->commit_index > raft->last_applied;
    has_more_work |= peer_has_unsaved_state(peer);
    if (has_more_work) return 0;
    uint64_t due_ns = raft_deadline(raft);
    if (peer->snapshot_retry_ns != 0 && !raft->incoming_snapshot.storing)
        due_ns = MIN_OF(due_ns, peer->snapshot_retry_ns);
    return due_ns;
}

/* ---- startup ---- */

struct log_loader {
    struct peer *peer;
    struct log log;
    struct configuration previous,
        latest; /* the last two on disk; the index is 0 if there is none */
};

static bool load_term(void *context, uint64_t index, const struct entry *entry)
{
    struct log_loader *loader = context;
    struct configuration configuration;
    if (configuration_from_entry(entry, index, &configuration)) {
        loader->previous = loader->latest;
        loader->latest = configuration;
    }

    reserve_term_runs(&loader->log);
    log_append(&loader->log, entry->term);
    CHECK(index == loader->log.last_index);
    log_sum_add(&loader->peer->disk_sum, index, entry);
    return true;
}

/* Read all entries once, because the core needs their terms and configurations. */
static err_t load_terms(struct log_loader *loader, const struct restart_state *restored)
{
    const struct peer *peer = loader->peer;
    uint32_t capacity = 2 * SPARE_RUNS;
    log_init(&loader->log, xmalloc(capacity * sizeof(struct term_run)), capacity);
    log_reset(&loader->log, peer->snapshot.last);
    kv_get_configuration(peer->kv, &loader->latest);

    if (restored->last_index < restored->first_index) return ERR_OK;
    return peer->disk.read(peer->disk.state, restored->first_index, restored->last_index, load_term,
                           loader);
}

static void trace_started(struct peer *peer)
{
    const struct log *log = &peer->raft.log;
    struct trace_event *event = peer_trace(peer, TRACE_STARTED);
    event->other = (uint8_t)peer->disk_vote;
    event->last_index = log->last_index;
    event->last_term = log_last(log).term;
    event->log_hash = peer->disk_sum.hash;
    event->extra = (uint32_t)MIN_OF(log->first_index - 1, UINT32_MAX);
}

/* Add a LOADED event for each of the newest terms in the log. */
static void trace_loaded(struct peer *peer)
{
    enum { LOADED_RUNS_MAX = 48 };
    const struct log *log = &peer->raft.log;
    for (uint32_t i = log->count > LOADED_RUNS_MAX ? log->count - LOADED_RUNS_MAX : 0;
         i < log->count; i++) {
        uint64_t first = log->runs[i].first_index;
        uint64_t last = i + 1 < log->count ? log->runs[i + 1].first_index - 1 : log->last_index;
        if (last < first || first == 0) continue;
        struct trace_event *event = peer_trace(peer, TRACE_LOADED);
        event->first_index = first;
        event->last_index = last;
        event->entry_term = log->runs[i].term;
    }
}

static void load_configurations(struct peer *peer, const struct log_loader *loader)
{
    struct raft *raft = &peer->raft;
    if (loader->previous.index != 0) raft_load_configuration(raft, &loader->previous);
    if (loader->latest.index != 0) raft_load_configuration(raft, &loader->latest);

    enum trace_kind kind = TRACE_CONFIGURATION_LOADED;
    if (raft->configuration.index >= raft->log.first_index)
        raft_trace_configuration(raft, &peer->update, kind, &raft->previous_configuration);
    raft_trace_configuration(raft, &peer->update, kind, &raft->configuration);
}

static void allocate_buffers(struct peer *peer)
{
    peer->scratch = xmalloc(sizeof(*peer->scratch));
    peer->entry_data = xmalloc(WIRE_BYTES_SOFT + ENTRY_BYTES_MAX);
    peer->pending_replies.capacity = PENDING_INITIAL_CAPACITY;
    peer->pending_replies.slots =
        xcalloc(PENDING_INITIAL_CAPACITY, sizeof(*peer->pending_replies.slots));
    peer->kv = kv_new(peer->config.snapshots.state != NULL ? &peer->config.snapshots : NULL,
                      &peer->config.on_damage);
}

err_t peer_open(struct peer *peer, const struct peer_config *config, const struct disk *disk,
                const struct net *net, uint64_t now_ns, uint64_t random)
{
    memset(peer, 0, sizeof(*peer));
    peer->config = *config;
    if (config->turn_rules == NULL) peer->config.turn_rules = &turn_rules_raft;
    if (config->turn_packets == 0) peer->config.turn_packets = PACKETS_PER_TURN;
    if (config->cache_bytes == 0) peer->config.cache_bytes = CACHE_BYTES;
    peer->disk = *disk;
    peer->net = *net;
    const struct snapshots *snapshots = &peer->config.snapshots;
    struct restart_state restored;
    err_t err = ERR_OK;
    if (snapshots->state != NULL) err = snapshots->load(snapshots->state, &peer->snapshot);
    if (err == ERR_OK) err = disk->load(disk->state, &peer->snapshot, &restored);
    if (err != ERR_OK) {
        peer_close(peer);
        return err;
    }

    allocate_buffers(peer);
    peer->snapshot_sum.hash = peer->snapshot.hash;
    peer->disk_sum = peer->applied_sum = peer->snapshot_sum;
    struct log_loader loader = { .peer = peer };
    err = load_terms(&loader, &restored);
    if (err != ERR_OK) {
        free(loader.log.runs);
        peer_close(peer);
        return err;
    }

    struct log log = loader.log;
    raft_init(&peer->raft, &config->raft, restored.term, restored.voted_for, &log, now_ns, random);
    CHECK(log.last_index == restored.last_index);
    log_cache_init(&peer->log_cache, log.last_index);
    peer->disk_term = restored.term;
    peer->disk_vote = restored.voted_for;
    peer->disk_last_index = peer->loaded_index = log.last_index;
    trace_started(peer);
    trace_loaded(peer);
    load_configurations(peer, &loader);
    trace_timer(peer);
    return ERR_OK;
}

void peer_close(struct peer *peer)
{
    if (peer->log_cache.slots != NULL) log_cache_free(&peer->log_cache);
    if (peer->disk.close != NULL) peer->disk.close(peer->disk.state);
    /* close the snapshots first, because their thread may still be reading changes that kv_free()
     * frees */
    if (peer->config.snapshots.state != NULL)
        peer->config.snapshots.close(peer->config.snapshots.state);
    kv_free(peer->kv);
    peer_snapshots_drop_chunks(peer);
    client_reads_free(&peer->pending_reads);
    free(peer->pending_replies.slots);
    free(peer->entry_data);
    free(peer->scratch);
    free(peer->raft.log.runs);
    memset(peer, 0, sizeof(*peer));
}
