/* node/network/wire.c - encodes messages in place, and validates received ones (WI1..WI3). */
#include "node/network/wire.h"

#include <string.h>
#include <xxhash.h>

enum { FRAME_MAGIC = 0x52494e47 }; /* "RING" */

struct entry_header {
    uint64_t term;
    uint32_t bytes, kind;
};

const char *reply_text(uint32_t status)
{
    static const char *const texts[] = { REPLY_LIST(ROW_VALUE) };
    return status < COUNT(texts) ? texts[status] : "?";
}

static size_t align_up(size_t bytes)
{
    return (bytes + 7) & ~(size_t)7;
}

static bool has_entries(uint32_t kind)
{
    return kind == MESSAGE_APPEND_REQUEST || kind == MESSAGE_APPLIED_REPLY;
}

static bool is_snapshot(uint32_t kind)
{
    return kind == MESSAGE_SNAPSHOT_REQUEST || kind == MESSAGE_SNAPSHOT_REPLY;
}

size_t wire_bytes(struct packet *packet)
{
    if (has_entries(packet->frame.kind)) {
        size_t bytes = 0;
        for (uint32_t i = 0; i < packet->frame.count; i++)
            bytes += sizeof(struct entry_header) + align_up(packet->entries[i].bytes);
        packet->frame.body_bytes = (uint32_t)bytes;
    }
    return sizeof(struct frame) + packet->frame.body_bytes;
}

void wire_encode(const struct packet *packet, uint8_t *to)
{
    struct frame frame = packet->frame;
    CHECK(frame.kind < MESSAGE_KIND_COUNT); /* wire_decode() rejects unknown kinds */
    CHECK(frame.count <= WIRE_ENTRIES_MAX);
    if (message_is_raft(frame.kind)) {
        CHECK(frame.term > 0);
        CHECK(frame.raft.prev.term <= frame.term);
    }
    frame.magic = FRAME_MAGIC;
    uint64_t term = frame.kind == MESSAGE_APPEND_REQUEST ? frame.raft.prev.term : 0;
    uint8_t *at = to + sizeof(frame);
    if (has_entries(frame.kind)) {
        for (uint32_t i = 0; i < frame.count; i++) {
            const struct entry *entry = &packet->entries[i];
            CHECK(entry->bytes <= ENTRY_BYTES_MAX);
            CHECK(entry->kind < ENTRY_KIND_COUNT);
            CHECK(entry->term > 0);
            CHECK(entry->term >= term); /* terms never decrease [R §5.3] */
            CHECK(entry->term <= frame.term);
            term = entry->term;
            struct entry_header header = { entry->term, entry->bytes, entry->kind };
            memcpy(at, &header, sizeof(header));
            at += sizeof(header);
            if (entry->bytes > 0) memcpy(at, entry->data, entry->bytes);
            memset(at + entry->bytes, 0, align_up(entry->bytes) - entry->bytes);
            at += align_up(entry->bytes);
        }
    } else if (frame.body_bytes > 0) {
        memcpy(at, packet->body, frame.body_bytes);
    }
    memcpy(to, &frame, sizeof(frame));
    size_t skip = sizeof(frame.checksum);
    frame.checksum = XXH3_64bits(to + skip, sizeof(frame) + frame.body_bytes - skip);
    memcpy(to, &frame.checksum, sizeof(frame.checksum));
}

static bool is_valid_entry(const struct entry *entry)
{
    struct configuration ignored;
    return entry->kind != ENTRY_CONFIGURATION || configuration_from_entry(entry, 0, &ignored);
}

/* Decode the entries of a packet. Check every length against the remaining bytes, and reject terms
 * that decrease [R §5.3]. */
static err_t decode_entries(const uint8_t *at, size_t left, struct wire_scratch *scratch,
                            struct packet *packet)
{
    uint64_t term = packet->frame.kind == MESSAGE_APPEND_REQUEST ? packet->frame.raft.prev.term : 0;
    for (uint32_t i = 0; i < packet->frame.count; i++) {
        struct entry_header header;
        if (left < sizeof(header)) return ERR_CORRUPT;
        memcpy(&header, at, sizeof(header));
        at += sizeof(header);
        left -= sizeof(header);
        if (header.bytes > ENTRY_BYTES_MAX || align_up(header.bytes) > left) return ERR_CORRUPT;
        if (header.kind >= ENTRY_KIND_COUNT || header.term < term || header.term == 0)
            return ERR_CORRUPT;
        if (header.term > packet->frame.term) return ERR_CORRUPT;
        term = header.term;
        scratch->entries[i] = (struct entry){ header.term, header.kind, header.bytes, at };
        scratch->terms[i] = header.term;
        if (!is_valid_entry(&scratch->entries[i])) return ERR_CORRUPT;
        at += align_up(header.bytes);
        left -= align_up(header.bytes);
    }
    if (left != 0) return ERR_CORRUPT;
    packet->entries = scratch->entries;
    packet->terms = scratch->terms;
    return ERR_OK;
}

err_t wire_decode(const uint8_t *bytes, size_t length, uint32_t from, uint32_t to,
                  struct wire_scratch *scratch, struct packet *packet)
{
    struct frame *frame = &packet->frame;
    if (length < sizeof(*frame)) return ERR_CORRUPT;
    memcpy(frame, bytes, sizeof(*frame));
    if (frame->magic != FRAME_MAGIC) return ERR_CORRUPT;
    if (frame->body_bytes != length - sizeof(*frame)) return ERR_CORRUPT;
    size_t skip = sizeof(frame->checksum);
    if (frame->checksum != XXH3_64bits(bytes + skip, length - skip)) return ERR_CORRUPT;
    if (frame->kind >= MESSAGE_KIND_COUNT || frame->from != from || frame->to != to)
        return ERR_CORRUPT;
    if (frame->count > WIRE_ENTRIES_MAX) return ERR_CORRUPT;
    packet->entries = NULL;
    packet->terms = NULL;
    packet->body = bytes + sizeof(*frame);
    /* reject terms and indexes that no correct peer would send */
    if (message_is_raft(frame->kind)) {
        if (frame->term > UINT64_MAX / 2 || frame->raft.prev.index > UINT64_MAX / 2)
            return ERR_CORRUPT;
        if (frame->term == 0 || frame->raft.prev.term > frame->term) return ERR_CORRUPT;
    }
    if (has_entries(frame->kind))
        return decode_entries(packet->body, frame->body_bytes, scratch, packet);
    return frame->count <= is_snapshot(frame->kind) ? ERR_OK : ERR_CORRUPT;
}

void message_from_packet(const struct packet *packet, struct message *message)
{
    const struct frame *frame = &packet->frame;
    *message = (struct message){
        .kind = frame->kind,
        .from = frame->from,
        .to = frame->to,
        .granted = frame->flag != 0,
        .count = frame->count,
        .term = frame->term,
        .prev = frame->raft.prev,
        .commit_index = frame->raft.commit_index,
        .match_index = frame->raft.match_index,
        .conflict = frame->raft.conflict,
        .terms = packet->terms,
        .entries = packet->entries,
        .round = frame->round,
    };
    if (!is_snapshot(frame->kind)) return;
    message->commit_index = 0;
    message->conflict = (struct entry_id){ 0, 0 };
    message->offset = frame->snapshot.offset;
}

void packet_from_message(const struct message *message, struct packet *packet)
{
    *packet = (struct packet){
        .frame = {
            .kind = message->kind,
            .from = message->from,
            .to = message->to,
            .flag = message->granted,
            .count = message->count,
            .term = message->term,
            .round = message->round,
            .raft = {
                .prev = message->prev,
                .conflict = message->conflict,
                .commit_index = message->commit_index,
                .match_index = message->match_index,
            },
        },
    };
    if (is_snapshot(message->kind)) packet->frame.snapshot.offset = message->offset;
}

bool frame_is_request(const struct frame *frame)
{
    return message_is_request(frame->kind, frame->kind == MESSAGE_NODE && frame->node.is_reply);
}

struct message_label frame_label(const struct frame *frame)
{
    if (frame->kind == MESSAGE_NODE)
        return (struct message_label){ frame->node.rpc_kind, frame->node.type };
    return (struct message_label){ rpc_kind_of(frame->kind, frame->flag != 0), "" };
}

static void set_node_rpc(struct message_event *message_event, const struct node_rpc *rpc)
{
    message_event->is_from_node = true;
    message_event->kind = (uint8_t)MIN_OF(rpc->kind, MESSAGE_NODE);
    message_event->granted = rpc->granted != 0;
    message_event->count = (uint16_t)MIN_OF(rpc->count, UINT16_MAX);
    if (message_event->event == TRACE_SENT) message_event->detail = rpc->commit_index;
    if (message_event->kind != MESSAGE_NODE) {
        message_event->prev_index = rpc->prev.index;
        message_event->prev_term = rpc->prev.term;
        return;
    }

    static_assert(MESSAGE_SUMMARY_MAX == TRACE_TYPE_MAX, "one takes the place of the other");
    bool is_recognized = rpc->rpc_kind < RPC_UNRECOGNIZED;
    message_event->known_kind = is_recognized ? rpc->rpc_kind + 1 : 0;
    message_event->has_summary = is_recognized && rpc->summary[0] != '\0';
    message_event->is_reply = rpc->is_reply != 0;
    message_event->asks_pre_vote = rpc->rpc_kind == RPC_KIND(RPC_PRE_VOTE, PART_REQUEST);
    memcpy(message_event->type, message_event->has_summary ? rpc->summary : rpc->type,
           TRACE_TYPE_MAX);
}

void message_event_set_frame(struct message_event *message_event, const struct frame *frame)
{
    message_event->sequence = frame->sequence;
    message_event->term = frame->term;
    if (frame->kind == MESSAGE_NODE) {
        set_node_rpc(message_event, &frame->node);
        return;
    }
    bool reply = frame->kind == MESSAGE_APPEND_REPLY;
    bool rejected = reply && frame->flag == 0;
    uint64_t detail = rejected ? frame->raft.conflict.index : frame->raft.commit_index;
    if (is_snapshot(frame->kind)) detail = frame->snapshot.offset;
    uint64_t stored =
        frame->raft.match_index - MIN_OF(frame->raft.prev.index, frame->raft.match_index);
    message_event->kind = frame->kind;
    message_event->granted = frame->flag != 0;
    message_event->count = (uint16_t)MIN_OF(reply ? stored : frame->count, UINT16_MAX);
    message_event->prev_index = frame->raft.prev.index;
    message_event->prev_term = rejected ? frame->raft.conflict.term : frame->raft.prev.term;
    if (rejected && frame->raft.conflict.index == 0) message_event->prev_term = PREV_TERM_UNCHECKED;
    if (message_event->event == TRACE_SENT) message_event->detail = detail;
}
