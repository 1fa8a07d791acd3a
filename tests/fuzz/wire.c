/* tests/fuzz/wire.c - random frames arrive at peer 1 of 3, which runs its turns with a disk in
 * memory. Each frame that arrives is decoded or refused, and each frame that the peer sends can be
 * decoded (WI1 to WI3 of node/network/wire.h). A sender of valid frames can also lie: for example,
 * it can claim to lead a term that has another leader. Raft does not tolerate this, so the CHECKs
 * of node/core/raft.h (I1 to I6) may stop the peer. This does not count as a bug, but sanitizer
 * errors and failed CHECKs outside the core do. */
#include "node/peer.h"
#include "tests/fuzz/fuzz.h"

#include <setjmp.h>
#include <stdlib.h>
#include <xxhash.h>

enum { SELF = 1, PEERS = 3, ENDPOINTS = 5, QUEUE_MAX = 64, LOG_MAX = 512 };
/* Each frame in the input is preceded by a byte with these flags. */
enum { SEALED = 1, TURN = 2, LATE = 4, DISK_FAILS = 8, READ_FAILS = 16 };

/* a frame in flight; `bytes` is an exact-size buffer, so that a sanitizer detects reads past its
 * end */
struct frame_at {
    uint8_t *bytes;
    size_t length;
    uint32_t from;
};
struct fake_peer {
    struct peer peer;
    struct frame_at queue[QUEUE_MAX];
    size_t count, taken;
    uint64_t now_ns, term;
    uint32_t voted_for;
    struct entry log[LOG_MAX];
    uint64_t last_index;
    bool disk_fails, read_fails;
    struct wire_scratch scratch, sent;
};
static struct fake_peer fake;
static jmp_buf failed_check;

static void on_check(const struct failed_check *check)
{
    if (strncmp(check->file, "node/core/", 10) == 0) longjmp(failed_check, 1);
}

/* ---- the disk ---- */

static err_t disk_load(void *state, const struct snapshot_id *base, struct restart_state *found)
{
    UNUSED(state), UNUSED(base);
    *found = (struct restart_state){ fake.term, fake.voted_for, 1, fake.last_index };
    return ERR_OK;
}

static void forget_from(uint64_t index)
{
    for (; fake.last_index >= index; fake.last_index--)
        free((void *)(uintptr_t)fake.log[fake.last_index - 1].data);
}

static err_t disk_write(void *state, const struct disk_save *save, int *why)
{
    UNUSED(state);
    *why = 5;
    if (fake.disk_fails) return ERR_STORAGE;
    uint64_t keep = save->truncate_from != 0 ? save->truncate_from - 1 : fake.last_index;
    /* the disk is full after LOG_MAX entries */
    if (save->count > LOG_MAX || keep > LOG_MAX - save->count) return ERR_STORAGE;
    if (save->has_term_and_vote) {
        fake.term = save->term;
        fake.voted_for = save->voted_for;
    }
    if (save->truncate_from != 0) forget_from(save->truncate_from);
    for (uint32_t i = 0; i < save->count; i++) {
        struct entry entry = save->entries[i];
        CHECK(save->first_index + i == fake.last_index + 1);
        uint8_t *data = malloc(entry.bytes + 1u);
        CHECK(data != NULL);
        if (entry.bytes > 0) memcpy(data, entry.data, entry.bytes);
        entry.data = data;
        fake.log[fake.last_index++] = entry;
    }
    return ERR_OK;
}

static err_t disk_read(void *state, uint64_t first, uint64_t last,
                       bool (*each)(void *context, uint64_t index, const struct entry *entry),
                       void *context)
{
    UNUSED(state);
    if (fake.read_fails) return ERR_STORAGE;
    CHECK(first >= 1);
    CHECK(last <= fake.last_index);
    for (uint64_t index = first; index <= last; index++)
        if (!each(context, index, &fake.log[index - 1])) break;
    return ERR_OK;
}

static void disk_release(void *state, uint64_t index)
{
    UNUSED(state), UNUSED(index);
}

/* ---- the network ---- */

static void net_send(void *state, struct packet *packet)
{
    struct packet back;
    UNUSED(state);
    size_t length = wire_bytes(packet);
    uint8_t *bytes = malloc(length);
    CHECK(bytes != NULL);
    wire_encode(packet, bytes);
    CHECK(packet->frame.from == SELF);
    CHECK(wire_decode(bytes, length, SELF, packet->frame.to, &fake.sent, &back) ==
          ERR_OK); /* every encoded packet can be decoded (WI1) */
    CHECK(back.frame.count == packet->frame.count);
    CHECK(back.frame.term == packet->frame.term);
    for (uint32_t i = 0; i < back.frame.count; i++) {
        CHECK(back.entries[i].term == packet->entries[i].term);
        CHECK(back.entries[i].bytes == packet->entries[i].bytes);
    }
    free(bytes);
}

static bool net_receive(void *state, struct packet *packet)
{
    UNUSED(state);
    while (fake.taken < fake.count) {
        const struct frame_at *frame = &fake.queue[fake.taken++];
        err_t err =
            wire_decode(frame->bytes, frame->length, frame->from, SELF, &fake.scratch, packet);
        if (err == ERR_OK) {
            struct packet copy = *packet;
            CHECK(wire_bytes(&copy) == frame->length); /* the frame has no unused bytes */
            CHECK(packet->frame.kind < MESSAGE_KIND_COUNT);
            for (uint32_t i = 0; packet->entries != NULL && i < packet->frame.count; i++)
                CHECK(packet->entries[i].term - 1 < packet->frame.term); /* 1..term */
            return true;
        }
        CHECK(err == ERR_CORRUPT);
    }
    return false;
}

static void net_flush(void *state)
{
    UNUSED(state);
}

/* ---- frames ---- */

/* Fill in the fields that a real sender always gets right. Otherwise, the peer would reject nearly
 * all frames. */
static void seal(struct frame_at *at)
{
    struct frame frame;
    if (at->length < sizeof(frame)) return;
    memcpy(&frame, at->bytes, sizeof(frame));
    frame.magic = 0x52494e47;
    frame.body_bytes = (uint32_t)(at->length - sizeof(frame));
    frame.from = (uint8_t)at->from;
    frame.to = SELF;
    memcpy(at->bytes, &frame, sizeof(frame));
    frame.checksum = XXH3_64bits(at->bytes + 8, at->length - 8);
    memcpy(at->bytes, &frame.checksum, sizeof(frame.checksum));
}

static void queue_frame(struct fuzz_input *input, bool sealed)
{
    struct frame_at at = { .from = input_byte(input) % ENDPOINTS };
    const uint8_t *bytes = input_bytes(input, &at.length);
    if (at.from == SELF) at.from = 2;
    at.bytes = malloc(MAX_OF(at.length, 1));
    CHECK(at.bytes != NULL);
    if (at.length > 0) memcpy(at.bytes, bytes, at.length);
    if (sealed) seal(&at);
    fake.queue[fake.count++] = at;
}

static void turn(void)
{
    uint64_t before = fake.peer.raft.commit_index;
    peer_turn(&fake.peer, fake.now_ns, fake.now_ns * 0x9e3779b97f4a7c15u);
    CHECK(fake.peer.raft.commit_index >= before); /* the commit index never decreases (I7) */
    for (size_t i = 0; i < fake.count; i++) free(fake.queue[i].bytes);
    fake.count = fake.taken = 0;
}

static void run_input(struct fuzz_input *input)
{
    while (input->left > 0) {
        uint8_t what = input_byte(input);
        fake.now_ns += what & LATE ? NS_PER_S : NS_PER_MS;
        fake.disk_fails = what & DISK_FAILS;
        fake.read_fails = what & READ_FAILS;
        queue_frame(input, what & SEALED);
        if (what & TURN || fake.count == QUEUE_MAX) turn();
    }
    turn();
}

/* Run until the input ends or a CHECK stops the peer. */
static void run_until_check_fails(struct fuzz_input *input)
{
    check_set_handler(on_check);
    if (setjmp(failed_check) == 0) run_input(input);
    check_set_handler(NULL);
}

void fuzz_wire(const uint8_t *bytes, size_t length)
{
    static const struct peer_config config = {
        .raft = { .self = SELF,
                  .slots = PEERS,
                  .election_min_ns = 150 * NS_PER_MS,
                  .election_max_ns = 300 * NS_PER_MS,
                  .heartbeat_ns = 50 * NS_PER_MS,
                  .notify_ns = NS_PER_MS,
                  .window = 64,
                  .noop_on_election = true },
        .retry_ns = NS_PER_MS,
        .cache_bytes = 64, /* a small cache, to force the peer to read old entries from disk */
    };
    static const struct disk disk = {
        .load = disk_load, .write = disk_write, .read = disk_read, .release = disk_release
    };
    static const struct net net = { NULL, net_send, net_receive, net_flush };
    struct fuzz_input input = { bytes, length };
    fake.count = fake.taken = 0;
    fake.now_ns = fake.term = fake.voted_for = 0;
    fake.disk_fails = fake.read_fails = false;
    CHECK(peer_open(&fake.peer, &config, &disk, &net, 0, 1) == ERR_OK);
    run_until_check_fails(&input);
    for (size_t i = 0; i < fake.count; i++) free(fake.queue[i].bytes);
    peer_close(&fake.peer);
    forget_from(1);
}
