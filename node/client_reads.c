/* node/client_reads.c - the part of a turn that answers reads without the log [T §6.4]. A read
 * waits until the core has confirmed its ticket (node/core/read_index.c), and then until this peer
 * has applied the read index. */
#include "node/core/rules.h"
#include "node/peer_internal.h"

#include <stdlib.h>
#include <string.h>

/* Further reads are rejected if the waiting ones take this much memory. */
static const uint64_t PENDING_BYTES_MAX = 8u << 20;
/* Clients work on the first replies of a large batch while the rest is being answered. */
enum { REPLIES_PER_WAKE_UP = 64 };

struct pending_read {
    struct pending_read *next;
    uint64_t ticket, index; /* the index is valid after the ticket is confirmed */
    uint64_t request;
    uint32_t client, command_bytes;
    uint8_t command[];
};

static struct pending_read *copy_read(const struct packet *packet)
{
    struct pending_read *read = xmalloc(sizeof(*read) + packet->frame.body_bytes);
    *read = (struct pending_read){ .request = packet->frame.client.request,
                                   .client = packet->frame.from,
                                   .command_bytes = packet->frame.body_bytes };
    memcpy(read->command, packet->body, read->command_bytes);
    return read;
}

/* Send the current value or a rejection, and free the read. */
static void finish_read(struct peer *peer, struct pending_read *read, enum reply_status status)
{
    struct packet reply =
        client_requests_reply(peer, MESSAGE_CLIENT_REPLY, read->client, read->request);
    struct kv_answer result = { 0 };
    if (status == REPLY_OK) {
        CHECK(kv_apply(peer->kv, read->command, read->command_bytes, &result) == ERR_OK);
        reply.frame.client.index = peer->raft.last_applied;
    }

    client_requests_send(peer, &reply, status, &result);
    free(read);
}

/* ---- the queue ---- */

static void enqueue(struct pending_reads *reads, struct pending_read *read)
{
    if (reads->first == NULL) reads->first = read;
    else reads->last->next = read;
    reads->last = read;

    if (reads->unconfirmed == NULL) reads->unconfirmed = read;
    reads->bytes += sizeof(*read) + read->command_bytes;
}

static struct pending_read *dequeue(struct pending_reads *reads)
{
    struct pending_read *read = reads->first;
    reads->first = read->next;

    if (reads->unconfirmed == read) reads->unconfirmed = read->next;
    reads->bytes -= sizeof(*read) + read->command_bytes;
    return read;
}

void client_reads_free(struct pending_reads *reads)
{
    while (reads->first != NULL) free(dequeue(reads));
}

/* ---- the turn ---- */

/* If the leader is gone, this peer may be cut off for a long time. Send the clients elsewhere. If
 * there is a new leader, the reads stay: any round or request that begins later confirms them. */
static void redirect_without_leader(struct peer *peer)
{
    struct pending_reads *reads = &peer->pending_reads;
    if (peer->raft.leader != PEER_NONE) return;

    while (reads->first != NULL) finish_read(peer, dequeue(reads), REPLY_NOT_LEADER);
}

bool client_reads_receive(struct peer *peer, const struct packet *packet, const struct input *input)
{
    struct raft *raft = &peer->raft;
    if (raft->config.rules->may_read_without_log(raft)) { /* only a bug allows this */
        finish_read(peer, copy_read(packet), REPLY_OK);
        return true;
    }
    bool is_member = peer_in(configuration_members(&raft->configuration), raft->config.self);
    bool can_confirm = raft->leader != PEER_NONE && is_member;
    if (raft->config.features.reads == READS_LOG || !can_confirm) return false;

    struct pending_read *read = copy_read(packet);
    if (peer->pending_reads.bytes > PENDING_BYTES_MAX) {
        finish_read(peer, read, REPLY_BUSY);
        return true;
    }

    read->ticket = raft_read_ticket(raft);
    if (read->ticket > raft->reads.wanted)
        raft_step(raft, &(struct input){ .kind = INPUT_READ, .now_ns = input->now_ns },
                  &peer->update);
    enqueue(&peer->pending_reads, read);
    peer->proposals++;
    return true;
}

void client_reads_answer(struct peer *peer)
{
    struct pending_reads *reads = &peer->pending_reads;
    const struct raft *raft = &peer->raft;
    if (reads->first == NULL) return;

    while (reads->unconfirmed != NULL && reads->unconfirmed->ticket <= raft->reads.confirmed) {
        reads->unconfirmed->index = raft->reads.index;
        reads->unconfirmed = reads->unconfirmed->next;
    }
    for (uint32_t count = 1; reads->first != NULL && reads->first != reads->unconfirmed; count++) {
        if (reads->first->index > raft->last_applied) break;
        finish_read(peer, dequeue(reads), REPLY_OK);
        if (count % REPLIES_PER_WAKE_UP == 0) peer->net.flush(peer->net.state);
    }

    redirect_without_leader(peer);
    peer->net.flush(peer->net.state);
}
