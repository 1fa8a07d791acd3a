/* node/client/client.c - sends operations to the cluster and retries them. Each outstanding
 * operation has a slot. The request number in a reply identifies the slot.
 *
 * A client tries every peer before it retries one. A peer that is cut off with the old leader
 * keeps pointing to it, so a client that always followed hints would never reach the majority.
 *
 * Simulated clients do not back off, because they would miss a new leader's first moments, which
 * many bugs need. */
#include "node/client/client.h"

#include "base/raft/time_scale.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const uint32_t NO_SLOT = UINT32_MAX;
/* minimum interval between deadline scans */
static const uint64_t CHECK_INTERVAL_NS = 5 * NS_PER_MS;
/* delay before the next attempt after a rejection that does not name the leader */
static const uint64_t REJECTED_DELAY_NS = 10 * NS_PER_MS;
/* time between two rounds of attempts if no peer changes (CL10) */
static const uint64_t QUIET_ROUND_NS = USUAL_ELECTION_MS * NS_PER_MS;
/* how long an error may explain a stall */
static const uint64_t ERROR_MEMORY_NS = COMMAND_GIVE_UP_NS + 2 * NS_PER_S;

enum { COPIES_UNCLEAR = UINT8_MAX };

struct slot {
    bool is_used, is_command;
    /* true for a write that must not be retried, because a user's node could apply it twice
     * (CL6) */
    bool send_once;
    uint32_t last_receiver;
    bool is_spread;       /* true for a read that did not start at the presumed leader (CL9) */
    uint32_t only_peer;   /* the peer the operation is pinned to, or 0 for any peer */
    bool accepts_refusal; /* as in struct client_request */
    /* changes whenever the slot is reused, so that late replies do not match */
    uint32_t generation;
    uint32_t next_free;
    /* number of sends that may have added the command to a leader's log (CL2) */
    uint32_t uncertain_sends;
    enum operation_kind op;
    bool is_write;
    uint32_t sends;
    /* for each peer, the copies that it has not refused yet. COPIES_UNCLEAR stays, and means that
     * the peer has had too many, or has sent more refusals than it got copies */
    uint8_t open_copies[PEER_MAX + 1];
    uint64_t duplicates_before; /* the result of count_duplicates before the first send */
    peer_set awaited; /* peers to which the command was sent, and which may still answer (CL3) */
    peer_set tried;   /* peers to which the command was sent in this round (CL4) */
    uint64_t round_ns, round_hash; /* when this round began, and the hash of the roles then */
    uint32_t last_reply;           /* status of the last rejection (enum reply_status) */
    uint64_t session, sequence;
    uint64_t started_ns, retry_at_ns, give_up_ns;
    void *tag;
    uint8_t *bytes;
    uint32_t length, capacity;
};

struct client {
    struct client_config config;
    struct refusal_watch refusal_watch; /* its function may be NULL */
    uint32_t leader;                    /* the peer to which new commands are sent */
    uint32_t reads;                     /* number of reads that could have been spread (CL9) */
    peer_set retired;                   /* never all peers */
    peer_set unreachable;
    struct client_roles roles;
    uint64_t sequence;
    uint64_t oldest; /* lowest sequence number that may be outstanding */
    struct slot *slots;
    uint32_t slot_count, slot_capacity, first_free, outstanding;
    /* the earliest deadline, and when the last scan of all deadlines began */
    uint64_t next_deadline_ns, checked_ns;
    struct operation_errors operation_errors;
    uint32_t next_to_check; /* next slot in the deadline scan */
    bool is_checking;       /* true while a deadline scan is in progress */
    struct packet packet;

    struct peer_error error;
    uint64_t error_ns;
    bool is_error_of_write;
    struct own_error {
        struct peer_error error;
        uint64_t time_ns;
        bool is_of_write;
    } errors_by_peer[PEER_MAX + 1];
    /* the peers that have refused a write since one has last worked, and the one among them that
     * has served a read since then, or 0 */
    peer_set refusers;
    uint32_t reading_refuser;
    bool is_error_routine; /* it only says that a peer is not the leader */
};

/* ---- setup and teardown ---- */

struct client *client_open(const struct client_config *config)
{
    struct client *client = xcalloc(1, sizeof(*client));
    CHECK(config->peers >= 1);
    CHECK(config->peers <= PEER_MAX);
    /* a client's endpoint number is either 0 or higher than any peer ID */
    CHECK(config->self > config->peers || config->self == 0);
    client->config = *config;
    /* spread the clients' first attempts across the peers */
    client->leader = config->self % config->peers + 1;
    client->oldest = 1;
    client->first_free = NO_SLOT;
    client->next_deadline_ns = TIME_NEVER;
    return client;
}

void client_close(struct client *client)
{
    for (uint32_t i = 0; i < client->slot_count; i++) free(client->slots[i].bytes);
    free(client->slots);
    free(client);
}

/* ---- slots ---- */

static uint64_t request_number(const struct client *client, const struct slot *slot)
{
    return (uint64_t)slot->generation << 32 | (uint64_t)(slot - client->slots);
}

uint32_t client_first_generation(uint64_t session)
{
    return (uint32_t)((session * 0x9e3779b97f4a7c15ull) >> 32);
}

static struct slot *new_slot(struct client *client)
{
    if (client->slot_count == client->slot_capacity) {
        client->slot_capacity = MAX_OF(2 * client->slot_capacity, 4);
        client->slots = xreallocarray(client->slots, client->slot_capacity, sizeof(*client->slots));
    }
    struct slot *slot = &client->slots[client->slot_count++];
    *slot = (struct slot){ .generation = client_first_generation(client->config.session) };
    return slot;
}

static struct slot *allocate_slot(struct client *client, uint32_t length)
{
    struct slot *slot;
    if (client->first_free == NO_SLOT) {
        slot = new_slot(client);
    } else {
        slot = &client->slots[client->first_free];
        client->first_free = slot->next_free;
    }
    uint8_t *bytes = slot->bytes;
    uint32_t capacity = slot->capacity, generation = slot->generation;
    if (capacity < length || (capacity > 65536 && length < 4096)) {
        free(bytes);
        capacity = MAX_OF(length, 256);
        bytes = xmalloc(capacity);
    }
    *slot = (struct slot){ .is_used = true,
                           .generation = generation + 1,
                           .bytes = bytes,
                           .capacity = capacity,
                           .length = length };
    client->outstanding++;
    return slot;
}

static void free_slot(struct client *client, struct slot *slot)
{
    CHECK(slot->is_used);
    CHECK(client->outstanding > 0);
    slot->is_used = false;
    client->outstanding--;

    /* a user's node sees the number of a slot's calls in `msg_id`, which must fit an int */
    uint32_t calls = slot->generation - client_first_generation(client->config.session);
    if (calls == CLIENT_CALLS_MAX) return;

    slot->next_free = client->first_free;
    client->first_free = (uint32_t)(slot - client->slots);
}

/* Return true if a command may take effect through a copy other than the `refused` ones whose
 * replies are being handled. After a duplicate, counting rejections proves nothing (CL2). */
static bool may_take_effect(const struct client *client, const struct slot *slot, uint32_t refused)
{
    const struct client_config *config = &client->config;
    if (!slot->is_command) return false;

    /* retries have the same ID, and a node may reject one of them twice */
    bool is_retried_write = slot->is_write && !slot->send_once && slot->sends > 1;
    if (!program_has(config->program, SERVES_SESSIONS) && is_retried_write) return true;

    return slot->uncertain_sends > refused ||
           config->count_duplicates(config->net.state) != slot->duplicates_before;
}

/* Return true if each peer has refused a write exactly as often as it was sent there. */
static bool is_each_copy_refused(const struct client *client, const struct slot *slot)
{
    const struct client_config *config = &client->config;
    if (!slot->is_command || !slot->is_write || slot->sends == 0) return false;

    for (uint32_t peer = 1; peer <= config->peers; peer++)
        if (slot->open_copies[peer] != 0) return false;
    return config->count_duplicates(config->net.state) == slot->duplicates_before;
}

/* ---- sending ---- */

static void update_deadline(struct client *client, const struct slot *slot)
{
    client->next_deadline_ns =
        MIN_OF(client->next_deadline_ns, MIN_OF(slot->retry_at_ns, slot->give_up_ns));
}

static void send_to(struct client *client, struct slot *slot, uint32_t peer, enum message_kind kind,
                    uint64_t index)
{
    CHECK(peer >= 1);
    CHECK(peer <= client->config.peers);
    struct packet packet = {
        .frame = { .kind = (uint8_t)kind,
                   .from = (uint8_t)client->config.self,
                   .to = (uint8_t)peer,
                   /* every Raft message needs a term, and term 1 is too low to depose a leader */
                   .term = 1,
                   .body_bytes = slot->length },
        .body = slot->bytes,
    };
    /* Raft's own messages, such as timeout-now, have no request number and get no reply. */
    if (!message_is_raft(kind)) {
        packet.frame.client.request = request_number(client, slot);
        packet.frame.client.index = index;
        packet.frame.client.session = client->config.session;
    }
    client->config.net.send(client->config.net.state, &packet);
}

/* Send the command. If there is no answer after `wait_ns`, it is sent to another peer. */
static void send_command(struct client *client, struct slot *slot, uint32_t peer, uint64_t now_ns,
                         uint64_t wait_ns)
{
    CHECK(slot->is_command);
    CHECK(!peer_in(slot->awaited, peer)); /* no reply from this peer is pending (CL3) */
    /* an operation pinned to one peer must not go to another (CL5) */
    CHECK(slot->only_peer == 0 || slot->only_peer == peer);
    /* never retry a write that may have taken effect (CL6) */
    CHECK(!slot->send_once || slot->uncertain_sends == 0);

    if (slot->tried == 0 || slot->only_peer != 0) {
        slot->round_ns = now_ns;
        slot->round_hash = client->roles.hash;
    }
    slot->tried |= peer_bit(peer);
    slot->awaited |= peer_bit(peer);
    slot->last_receiver = peer;
    slot->uncertain_sends++;
    slot->sends++;
    if (slot->open_copies[peer] != COPIES_UNCLEAR) slot->open_copies[peer]++;
    slot->retry_at_ns = now_ns + client_patience_ns(client, wait_ns);
    send_to(client, slot, peer, MESSAGE_CLIENT_REQUEST, 0);
}

static uint32_t next_peer(const struct client *client, uint32_t peer)
{
    return peer % client->config.peers + 1;
}

/* Return the peers that are not worth an attempt. */
static peer_set avoided_peers(const struct client *client, const struct slot *slot)
{
    return client->retired | (slot->send_once ? client->unreachable : 0);
}

/* Return the first peer that is not in `skipped`, starting with the presumed leader, or 0 if there
 * is none. */
static uint32_t choose_peer(const struct client *client, const struct slot *slot, peer_set skipped)
{
    uint32_t peer = client->leader;
    for (uint32_t i = 0; i < client->config.peers; i++, peer = next_peer(client, peer))
        if (!peer_in(skipped | avoided_peers(client, slot), peer)) return peer;
    return 0;
}

/* Resend the command to the peer it is pinned to, unless a reply may still arrive (CL3). */
static void send_to_only_peer(struct client *client, struct slot *slot, uint64_t now_ns)
{
    uint64_t wait_ns = client->config.retry_ns;
    if (!peer_in(slot->awaited, slot->only_peer))
        send_command(client, slot, slot->only_peer, now_ns, wait_ns);
    else slot->retry_at_ns = now_ns + client_patience_ns(client, wait_ns);
}

/* Send the command to the next peer (CL4), skipping peers that may still answer (CL3). A follower
 * normally rejects a command at once. So if one peer is silent, try the others in quick succession,
 * and then wait before the next round. */
static void send_to_next_peer(struct client *client, struct slot *slot, uint64_t now_ns)
{
    if (slot->only_peer != 0) {
        send_to_only_peer(client, slot, now_ns);
        return;
    }
    uint32_t peer = choose_peer(client, slot, slot->tried | slot->awaited);
    if (peer == 0) {
        slot->tried = 0;
        if (slot->awaited != 0) {
            /* a user's node may never reply (CL6) */
            bool may_repeat = !program_has(client->config.program, SERVES_SESSIONS);
            if (may_repeat) slot->awaited = 0;
            uint64_t wait_ns = may_repeat ? NS_PER_S : client->config.retry_ns;
            slot->retry_at_ns = now_ns + client_patience_ns(client, wait_ns);
            return;
        }
        peer = choose_peer(client, slot, 0);
    }
    if (peer == 0) {
        slot->retry_at_ns = now_ns + client_patience_ns(client, REJECTED_DELAY_NS);
        return;
    }

    client->leader = peer; /* send other operations to this peer as well */
    send_command(client, slot, peer, now_ns,
                 slot->awaited == 0 ? client->config.retry_ns : REJECTED_DELAY_NS);
}

static void send_first_time(struct client *client, struct slot *slot,
                            const struct kv_command *command, uint64_t now_ns)
{
    const struct client_config *config = &client->config;
    bool may_skip_log =
        !program_has(config->program, OBEYS_SETTINGS) || config->features.reads != READS_LOG;
    bool is_load_read = command->is_load && command->op == OPERATION_GET && slot->only_peer == 0;
    slot->is_spread = may_skip_log && is_load_read && client->reads++ % 2 == 0;

    uint32_t peer = (config->self + client->reads / 2) % config->peers + 1;
    slot->is_spread &= !peer_in(client->retired, peer);
    if (slot->is_spread) send_command(client, slot, peer, now_ns, config->retry_ns);
    else send_to_next_peer(client, slot, now_ns);
}

/* Return true if the operation has just asked all its peers in vain, none of them leads, and
 * nothing has changed since then (CL10). */
static bool is_retry_needless(const struct client *client, const struct slot *slot, uint64_t now_ns)
{
    const struct client_roles *roles = &client->roles;
    bool is_unchanged = roles->hash != 0 && roles->hash == slot->round_hash;
    if (!is_unchanged || slot->awaited != 0 || (slot->tried & roles->leaders) != 0) return false;

    bool has_asked_all = slot->only_peer != 0 || choose_peer(client, slot, slot->tried) == 0;
    return has_asked_all && now_ns < slot->round_ns + client_patience_ns(client, QUIET_ROUND_NS);
}

/* Return true if the session's window has room for another outstanding command. */
static bool has_window_room(struct client *client)
{
    if (client->sequence - client->oldest < KV_WINDOW / 2) return true;
    uint64_t oldest = client->sequence + 1;
    for (uint32_t i = 0; i < client->slot_count; i++)
        if (client->slots[i].is_used && client->slots[i].is_command)
            oldest = MIN_OF(oldest, client->slots[i].sequence);
    client->oldest = oldest;
    return client->sequence + 1 - oldest < KV_WINDOW - 1;
}

bool client_submit(struct client *client, const struct client_request *request, uint64_t now_ns)
{
    if (client->outstanding == CLIENT_OUTSTANDING_MAX || !has_window_room(client)) return false;
    CHECK(request->peer <= client->config.peers);
    struct kv_command numbered = *request->command;
    numbered.client = client->config.session;
    numbered.sequence = ++client->sequence;
    struct slot *slot = allocate_slot(client, (uint32_t)kv_encoded_bytes(&numbered));
    kv_encode(&numbered, slot->bytes, slot->capacity);
    slot->is_command = true;
    slot->op = (enum operation_kind)numbered.op;
    slot->is_write = numbered.op != OPERATION_GET;
    slot->send_once = !program_has(client->config.program, SERVES_SESSIONS) &&
                      !client->config.can_repeat && slot->is_write;
    slot->only_peer = request->peer;
    slot->accepts_refusal = request->accepts_refusal;
    slot->session = numbered.client;
    slot->sequence = numbered.sequence;
    slot->started_ns = now_ns;
    slot->give_up_ns = request->give_up_ns;
    slot->tag = request->tag;
    slot->duplicates_before = client->config.count_duplicates(client->config.net.state);
    send_first_time(client, slot, &numbered, now_ns);
    update_deadline(client, slot);
    return true;
}

uint64_t client_session(const struct client *client)
{
    return client->config.session;
}

uint64_t client_last_sequence(const struct client *client)
{
    return client->sequence;
}

void client_set_leader(struct client *client, uint32_t leader)
{
    CHECK(leader >= 1);
    CHECK(leader <= client->config.peers);
    client->leader = leader;
}

void client_set_retired(struct client *client, peer_set retired)
{
    bool leaves_any = (peers_up_to(client->config.peers) & ~retired) != 0;
    client->retired = leaves_any ? retired : 0;
}

void client_set_unreachable(struct client *client, peer_set unreachable)
{
    client->unreachable = unreachable;
}

void client_set_roles(struct client *client, struct client_roles roles)
{
    client->roles = roles;
}

bool client_send_query(struct client *client, const struct client_query *query)
{
    if (client->outstanding == CLIENT_OUTSTANDING_MAX) return false;
    struct slot *slot = allocate_slot(client, query->bytes);
    if (query->bytes > 0) memcpy(slot->bytes, query->body, query->bytes);
    slot->retry_at_ns = slot->give_up_ns = query->give_up_ns;
    slot->tag = query->tag;
    if (query->ends_if_lost) { /* wait in the same way as a write that cannot be retried */
        slot->send_once = true;
        slot->uncertain_sends = 1;
        slot->awaited = peer_bit(query->peer);
        slot->retry_at_ns = 0;
    }

    send_to(client, slot, query->peer, query->kind, query->index);
    if (query->give_up_ns == 0) free_slot(client, slot);
    else update_deadline(client, slot);
    client->config.net.flush(client->config.net.state);
    return true;
}

struct client_query client_change_query(uint32_t peer, const struct change_request *request,
                                        uint64_t give_up_ns, void *tag)
{
    return (struct client_query){ .peer = peer,
                                  .kind = MESSAGE_CHANGE_REQUEST,
                                  .body = (const uint8_t *)request,
                                  .bytes = sizeof(*request),
                                  .give_up_ns = give_up_ns,
                                  .tag = tag,
                                  .ends_if_lost = true };
}

enum change_outcome client_change_outcome(const struct client_result *result)
{
    if (result->packet == NULL) return CHANGE_PENDING;

    uint64_t outcome = result->packet->frame.client.index;
    return outcome < CHANGE_OUTCOME_COUNT ? (enum change_outcome)outcome : CHANGE_PENDING;
}

void client_messages_lost(struct client *client, uint32_t peer)
{
    for (uint32_t i = 0; i < client->slot_count; i++) client->slots[i].awaited &= ~peer_bit(peer);
}

void client_allow_election_time(struct client *client, uint32_t election_ms)
{
    if (election_ms > client->config.election_ms && election_ms <= ELECTION_MS_MAX)
        client->config.election_ms = election_ms;
}

uint64_t client_patience_ns(const struct client *client, uint64_t usual_ns)
{
    return time_scale_wait(usual_ns, client->config.election_ms);
}

void client_watch_refusals(struct client *client, struct refusal_watch watch)
{
    client->refusal_watch = watch;
}

void client_allow_repeats(struct client *client)
{
    client->config.can_repeat = true;
}

/* ---- replies ---- */

static bool is_final_reply(uint32_t status)
{
    return status != REPLY_NOT_LEADER && status != REPLY_LEADERSHIP_LOST && status != REPLY_BUSY &&
           status != REPLY_HANDING_OVER;
}

/* Return the leader named in a rejection, or 0. */
static uint32_t leader_hint(const struct client *client, const struct frame *frame)
{
    uint32_t leader = frame->client.leader;
    return leader <= client->config.peers && leader != frame->from ? leader : 0;
}

/* Handle a rejection: resend the command to the leader named in the reply, or to the next peer
 * after a pause. Return true if the operation fails because it is pinned to this peer (CL5). */
static bool handle_rejection(struct client *client, struct slot *slot, const struct frame *frame,
                             uint64_t now_ns)
{
    uint32_t leader = leader_hint(client, frame);
    bool was_tried = peer_in(slot->tried | slot->awaited | avoided_peers(client, slot), leader);
    bool is_late = !slot->send_once && !peer_in(slot->awaited, frame->from);
    slot->last_reply = frame->client.status;
    slot->awaited &= ~peer_bit(frame->from);
    bool had_no_effect = frame->client.status != REPLY_LEADERSHIP_LOST &&
                         frame->client.status != REPLY_OUTCOME_UNKNOWN;
    if (had_no_effect && slot->uncertain_sends > 0) slot->uncertain_sends--;

    /* a node may reply twice, and its second rejection must not refuse the next attempt (CL6) */
    if (slot->send_once && slot->uncertain_sends == 0) slot->generation++;
    if (is_late && !program_has(client->config.program, SERVES_SESSIONS)) return false;

    slot->retry_at_ns = now_ns + client_patience_ns(client, REJECTED_DELAY_NS);

    /* a server's script rejects a read after any error, which may pass */
    bool may_pass = program_has(client->config.program, USES_SCRIPT) && !slot->is_write;
    bool follows_other = frame->client.status == REPLY_NOT_LEADER && leader != 0 && !may_pass;
    if (slot->only_peer != 0) return follows_other || (slot->accepts_refusal && had_no_effect);
    if (leader == 0 || was_tried || (slot->send_once && slot->uncertain_sends > 0)) return false;
    client->leader = leader;
    send_command(client, slot, leader, now_ns, client->config.retry_ns);
    return false;
}

/* Handle the reply that a command's session has expired (CL8). Return true if the command is
 * retried. */
static bool renew_session(struct client *client, struct slot *slot, uint64_t now_ns)
{
    struct client_config *config = &client->config;
    if (slot->session == config->session) config->session = config->new_session(config->net.state);
    if (may_take_effect(client, slot, 1)) return false;

    slot->session = config->session;
    kv_set_client(slot->bytes, slot->session);
    slot->generation++;
    slot->uncertain_sends = 0;
    memset(slot->open_copies, 0, sizeof(slot->open_copies));
    slot->awaited = slot->tried = 0;
    slot->retry_at_ns = now_ns + client_patience_ns(client, REJECTED_DELAY_NS);
    return true;
}

static void note_refusal(const struct client *client, struct slot *slot, const struct frame *frame)
{
    const struct refusal_watch *watch = &client->refusal_watch;
    bool is_refusal =
        frame->client.status == REPLY_NOT_LEADER || frame->client.status == REPLY_REFUSED;
    bool is_from_peer = frame->from >= 1 && frame->from <= client->config.peers;
    if (!is_refusal || !is_from_peer) return;

    uint8_t *copies = &slot->open_copies[frame->from];
    *copies = *copies == 0 || *copies == COPIES_UNCLEAR ? COPIES_UNCLEAR : *copies - 1;

    /* the refusal of a retry says nothing about an earlier copy that this peer has accepted */
    bool may_have_copy = *copies != 0 && *copies != COPIES_UNCLEAR;
    if (watch->note != NULL && !may_have_copy) watch->note(watch->context, slot->tag, frame->from);
}

/* Return true if the operation continues after this reply. */
static bool is_retried(struct client *client, struct slot *slot, const struct frame *frame,
                       uint64_t now_ns)
{
    if (!slot->is_command) return false;

    note_refusal(client, slot, frame);
    if (frame->client.status == REPLY_STALE) return renew_session(client, slot, now_ns);

    /* a deposed leader may not know the outcome, but its successor can deduplicate the command */
    bool asks_others = frame->client.status == REPLY_OUTCOME_UNKNOWN && client->config.can_repeat &&
                       slot->only_peer == 0;
    if (is_final_reply(frame->client.status) && !asks_others) return false;
    return !handle_rejection(client, slot, frame, now_ns);
}

/* Return the peer that the next operations try first. */
static uint32_t peer_after_answer(const struct client *client, const struct frame *frame)
{
    uint32_t hint = leader_hint(client, frame); /* a follower may have answered a read */
    if (program_has(client->config.program, REPORTS_EACH_CHANGE))
        return hint != 0 ? hint : frame->from;

    /* a server's hint may be outdated, and one that is cut off only fails */
    if (frame->client.status != REPLY_OUTCOME_UNKNOWN) return frame->from;
    return client->leader == frame->from ? next_peer(client, frame->from) : client->leader;
}

static void finish_operation(struct client *client, struct slot *slot, struct client_result *result)
{
    const struct frame *frame = &client->packet.frame;
    bool is_rejected = slot->is_command && !is_final_reply(frame->client.status);
    *result = (struct client_result){ .tag = slot->tag,
                                      .reply = frame->client.status,
                                      .session = slot->session,
                                      .sequence = slot->sequence,
                                      .unanswered = is_rejected,
                                      .packet = &client->packet };
    if (slot->is_command && !is_rejected && !slot->is_spread)
        client->leader = peer_after_answer(client, frame);

    bool is_refused = frame->client.status == REPLY_REFUSED;
    bool has_other_copy =
        (is_rejected || is_refused) && may_take_effect(client, slot, is_refused ? 1 : 0);
    if (frame->client.status == REPLY_STALE || frame->client.status == REPLY_OUTCOME_UNKNOWN ||
        has_other_copy)
        result->status = RESULT_UNKNOWN;
    else if (slot->is_command && frame->client.status != REPLY_OK) result->status = RESULT_FAIL;
    else result->status = RESULT_OK;

    result->is_each_copy_refused =
        (is_rejected || is_refused) && is_each_copy_refused(client, slot);
    free_slot(client, slot);
}

const struct operation_errors *client_operation_errors(const struct client *client)
{
    return &client->operation_errors;
}

bool client_gave_up(const struct client_result *result)
{
    return result->status == RESULT_UNKNOWN ||
           (result->status == RESULT_FAIL && result->packet == NULL);
}

struct peer_error client_last_error(const struct client *client, uint64_t now_ns)
{
    bool is_old = client->error_ns + client_patience_ns(client, ERROR_MEMORY_NS) < now_ns;
    return is_old ? (struct peer_error){ 0 } : client->error;
}

struct last_refusal client_last_refusal(const struct client *client, uint32_t id, uint64_t now_ns)
{
    const struct own_error *last = &client->errors_by_peer[id];
    uint64_t age_ns = now_ns - MIN_OF(last->time_ns, now_ns);
    if (age_ns > client_patience_ns(client, ERROR_MEMORY_NS)) return (struct last_refusal){ 0 };
    return (struct last_refusal){ last->error, age_ns };
}

static struct peer_error decode_error(const struct client *client, const struct slot *slot)
{
    const struct frame *frame = &client->packet.frame;
    struct peer_error error = { .count = 1, .peers = peer_bit(frame->from) };
    bool is_from_lab = program_has(client->config.program, RUNS_IN_OUR_PROGRAM);

    if (frame->kind == MESSAGE_CHANGE_REPLY) {
        error.outcome = client_change_outcome(&(struct client_result){ .packet = &client->packet });
        /* a free slot keeps its request until it is reused */
        if (slot->generation == frame->client.request >> 32 && slot->length == sizeof(error.change))
            memcpy(&error.change, slot->bytes, sizeof(error.change));
    } else if (!program_has(client->config.program, SERVES_SESSIONS | RUNS_IN_OUR_PROGRAM) &&
               frame->flag != 0) {
        /* only a user who has written the code knows its meaning */
        error.has_code = true;
        error.code = (int64_t)frame->client.index;
    } else if (is_from_lab && frame->client.status == REPLY_NOT_LEADER) {
        /* Ringside makes this error, also if a leader's Start returns the index -1 and true */
        snprintf(error.text, sizeof(error.text), "Start has refused the command");
    } else {
        snprintf(error.text, sizeof(error.text), "%s", reply_text(frame->client.status));
    }

    if (!program_has(client->config.program, SERVES_SESSIONS) && frame->body_bytes > 0)
        memcpy(error.text, client->packet.body, MIN_OF(frame->body_bytes, sizeof(error.text)));
    text_sanitize(error.text, sizeof(error.text));
    return error;
}

/* Return true if a change was refused only because there is nothing left to change. */
static bool is_needless(const struct peer_error *error)
{
    return error->outcome == CHANGE_IS_MEMBER || error->outcome == CHANGE_NOT_MEMBER ||
           error->outcome == CHANGE_NOT_LEARNER || error->outcome == CHANGE_NOT_VOTER;
}

/* A peer that refuses a write, serves a read and refuses the next write is not just redirecting. */
static void track_refusers(struct client *client, const struct slot *slot,
                           const struct frame *reply)
{
    bool is_ok = reply->client.status == REPLY_OK;
    if (slot->is_write && !is_ok) {
        client->refusers |= peer_bit(reply->from);
    } else if (slot->is_write) {
        client->refusers = 0;
        client->reading_refuser = PEER_NONE;
    } else if (is_ok && peer_in(client->refusers, reply->from)) {
        client->reading_refuser = reply->from;
    } else if (reply->from == client->reading_refuser) {
        client->reading_refuser = PEER_NONE;
    }
}

/* Without reports, only the words of an error tell a leader's refusal from a follower's. */
static void track_sender(struct client *client, const struct slot *slot, uint64_t now_ns)
{
    const struct frame *reply = &client->packet.frame;
    if (reply->from > PEER_MAX) return;

    struct own_error *last = &client->errors_by_peer[reply->from];
    if (reply->client.status == REPLY_OK) {
        if (slot->is_write || !last->is_of_write) last->error.count = 0;
        return;
    }

    struct peer_error error = decode_error(client, slot);
    struct peer_error old = client_last_refusal(client, reply->from, now_ns).error;
    if (peer_error_equals(&old, &error)) error.count += old.count;
    *last = (struct own_error){ error, now_ns, slot->is_write };
}

/* Update the last error from a reply, even if no operation waits for it. */
static void track_errors(struct client *client, const struct slot *slot, uint64_t now_ns)
{
    const struct frame *frame = &client->packet.frame;
    bool is_change = frame->kind == MESSAGE_CHANGE_REPLY;
    if (!is_change && frame->kind != MESSAGE_CLIENT_REPLY) return;
    if (!is_change && !program_has(client->config.program, SERVES_SESSIONS)) {
        track_refusers(client, slot, frame);
        track_sender(client, slot, now_ns);
    }

    if (is_change ? frame->client.index == CHANGE_DONE : frame->client.status == REPLY_OK) {
        /* a read says nothing about the refusal of a write */
        bool is_unrelated = client->is_error_of_write && !slot->is_write;
        if (is_change == (client->error.outcome != CHANGE_PENDING) && !is_unrelated)
            client->error.count = 0;
        return;
    }

    /* the followers' rejections must not hide what the leader says */
    struct peer_error last = client_last_error(client, now_ns);
    bool is_routine = frame->client.status == REPLY_NOT_LEADER &&
                      frame->client.leader != frame->from && frame->from != client->reading_refuser;
    bool is_operation = !is_change && slot->generation == frame->client.request >> 32;
    struct peer_error *kept = &client->operation_errors.of[slot->op];
    if (is_operation && (!is_routine || kept->count == 0)) {
        *kept = decode_error(client, slot);
        /* a server has only one kind of refusal, whatever its reason is */
        kept->is_redirection = is_routine && !program_has(client->config.program, USES_SCRIPT);
    }

    bool knows_more = last.count > 0 && !client->is_error_routine;
    if (is_routine && (knows_more || program_has(client->config.program, SERVES_SESSIONS))) return;

    struct peer_error error = decode_error(client, slot);
    if (knows_more && is_needless(&error) && !is_needless(&last)) return;

    client->error = error;
    client->error.is_redirection = is_routine && !program_has(client->config.program, USES_SCRIPT);
    client->error_ns = now_ns;
    client->is_error_routine = is_routine;
    client->is_error_of_write = is_operation && slot->is_write && !is_routine;
    if (last.count == 0 || !peer_error_equals(&last, &client->error)) return;

    client->error.count += last.count;
    client->error.peers |= last.peers;
}

static bool poll_replies(struct client *client, uint64_t now_ns, struct client_result *result)
{
    const struct net *net = &client->config.net;
    const struct frame *frame = &client->packet.frame;
    while (net->receive(net->state, &client->packet)) {
        uint32_t index = (uint32_t)frame->client.request;
        if (message_is_raft(frame->kind) || index >= client->slot_count) continue;
        struct slot *slot = &client->slots[index];
        track_errors(client, slot, now_ns);

        /* ignore replies to operations that have already completed */
        if (!slot->is_used || slot->generation != frame->client.request >> 32) continue;
        if (is_retried(client, slot, frame, now_ns)) {
            update_deadline(client, slot);
            continue;
        }
        finish_operation(client, slot, result);
        return true;
    }
    return false;
}

/* ---- deadlines ---- */

/* Return true if a command may have been executed, but will get no reply and cannot be retried
 * (CL6). */
static bool is_lost(const struct slot *slot)
{
    return slot->send_once && slot->uncertain_sends > 0 && slot->awaited == 0;
}

/* A write cannot be retried (CL6), but the next operations can avoid its silent peer. */
static void keep_waiting(struct client *client, struct slot *slot, uint64_t now_ns)
{
    if (peer_in(slot->tried & slot->awaited, client->leader))
        client->leader = next_peer(client, client->leader);
    slot->tried = 0; /* move on only once */
    slot->retry_at_ns = now_ns + client_patience_ns(client, client->config.retry_ns);
}

/* Retry or abandon an operation whose deadline has passed. Return true if it was abandoned; *result
 * then describes it. */
static bool check_slot(struct client *client, struct slot *slot, uint64_t now_ns,
                       struct client_result *result)
{
    if (now_ns >= slot->give_up_ns || is_lost(slot)) {
        *result = (struct client_result){ .tag = slot->tag,
                                          .unanswered = true,
                                          .reply = slot->last_reply,
                                          .session = slot->session,
                                          .sequence = slot->sequence };
        result->status = may_take_effect(client, slot, 0) ? RESULT_UNKNOWN : RESULT_FAIL;
        result->is_each_copy_refused = is_each_copy_refused(client, slot);
        if (slot->is_command && slot->send_once && result->status == RESULT_UNKNOWN)
            result->lone_receiver = slot->last_receiver;
        free_slot(client, slot);
        return true;
    }

    if (now_ns >= slot->retry_at_ns && is_retry_needless(client, slot, now_ns))
        slot->retry_at_ns = now_ns + client_patience_ns(client, REJECTED_DELAY_NS);
    if (now_ns >= slot->retry_at_ns && slot->send_once && slot->uncertain_sends > 0)
        keep_waiting(client, slot, now_ns);
    else if (now_ns >= slot->retry_at_ns) send_to_next_peer(client, slot, now_ns);
    update_deadline(client, slot);
    return false;
}

static bool poll_deadlines(struct client *client, uint64_t now_ns, struct client_result *result)
{
    if (!client->is_checking) {
        if (now_ns < client_deadline(client)) return false;
        client->is_checking = true;
        client->next_to_check = 0;
        client->checked_ns = now_ns;
        client->next_deadline_ns = TIME_NEVER; /* check_slot() finds the next deadline */
    }
    while (client->next_to_check < client->slot_count) {
        struct slot *slot = &client->slots[client->next_to_check++];
        if (slot->is_used && check_slot(client, slot, now_ns, result)) return true;
    }
    client->is_checking = false;
    return false;
}

uint64_t client_deadline(const struct client *client)
{
    if (client->is_checking) return client->checked_ns;
    if (client->outstanding == 0) return TIME_NEVER;
    return MAX_OF(client->next_deadline_ns, client->checked_ns + CHECK_INTERVAL_NS);
}

bool client_poll(struct client *client, uint64_t now_ns, struct client_result *result)
{
    if (poll_replies(client, now_ns, result) || poll_deadlines(client, now_ns, result)) return true;
    client->config.net.flush(client->config.net.state);
    return false;
}

uint32_t client_outstanding(const struct client *client)
{
    return client->outstanding;
}

bool client_result_is_refusal(const struct client_result *result)
{
    return result->status == RESULT_FAIL && result->reply != REPLY_OK;
}

const char *client_result_reason(const struct client_result *result)
{
    bool is_unknown = result->status == RESULT_UNKNOWN;
    if (result->unanswered && result->packet != NULL) /* the peer rejected the command */
        return is_unknown
                   ? "the peer is no longer the leader; the command may or may not take effect"
                   : "the peer is not the leader; the command had no effect";
    if (result->reply == REPLY_STALE)
        return "the session expired during a retry; the command may or may not have taken effect";
    if (result->reply == REPLY_OUTCOME_UNKNOWN)
        return "the node answered with an error; the command may or may not take effect";
    if (is_unknown) return "no answer in time; the command may or may not take effect";
    return result->unanswered ? "no leader accepted the command in time; it had no effect"
                              : reply_text(result->reply);
}
