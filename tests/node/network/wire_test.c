/* tests/node/network/wire_test.c - encoding and decoding messages: messages survive a round trip,
 * and invalid bytes are rejected without reading past the end (WI1..WI3 of node/network/wire.h). */
#include "node/network/wire.h"
#include "tests/harness/group.h"

#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

enum { FROM = 2, TO = 3 };

static struct wire_scratch scratch;

/* Encode a message into an exact-size buffer, so that a sanitizer detects reads past its end. */
static uint8_t *encoded(struct packet *packet, size_t *length)
{
    *length = wire_bytes(packet);
    uint8_t *bytes = malloc(*length);
    assert_non_null(bytes);
    wire_encode(packet, bytes);
    return bytes;
}

static void seal(uint8_t *bytes, size_t length)
{
    uint64_t sum = XXH3_64bits(bytes + sizeof(sum), length - sizeof(sum));
    memcpy(bytes, &sum, sizeof(sum));
}

static struct packet append(struct entry *entries, uint32_t count)
{
    return (struct packet){
        .frame = { .kind = MESSAGE_APPEND_REQUEST,
                   .from = FROM,
                   .to = TO,
                   .count = count,
                   .sequence = 9,
                   .sent_ns = 11,
                   .term = 7,
                   .raft = { .prev = { 3, 40 }, .commit_index = 38 } },
        .entries = entries,
    };
}

static void encoded_entries_decode_to_themselves(void **state)
{
    UNUSED(state);
    static uint8_t large[ENTRY_BYTES_MAX];
    struct entry entries[] = {
        { 3, ENTRY_COMMAND, 1, (const uint8_t *)"a" },
        { 5, ENTRY_NOOP, 0, NULL },
        { 5, ENTRY_OPAQUE, 8, (const uint8_t *)"12345678" },
        { 7, ENTRY_COMMAND, sizeof(large), large },
    };
    struct packet packet = append(entries, COUNT(entries)), back;
    struct message message;
    size_t length;
    memset(large, 'x', sizeof(large));
    uint8_t *bytes = encoded(&packet, &length);
    assert_int_equal(wire_decode(bytes, length, FROM, TO, &scratch, &back), ERR_OK);
    for (size_t i = 0; i < COUNT(entries); i++) {
        assert_int_equal(back.entries[i].term, entries[i].term);
        assert_int_equal(back.terms[i], entries[i].term);
        assert_int_equal(back.entries[i].kind, entries[i].kind);
        assert_int_equal(back.entries[i].bytes, entries[i].bytes);
        if (entries[i].bytes > 0)
            assert_memory_equal(back.entries[i].data, entries[i].data, entries[i].bytes);
    }
    message_from_packet(&back, &message);
    assert_int_equal(message.prev.index, 40);
    assert_int_equal(message.prev.term, 3);
    assert_int_equal(message.commit_index, 38);
    assert_int_equal(message.count, COUNT(entries));
    free(bytes);
}

static void every_kind_of_message_decodes_to_itself(void **state)
{
    UNUSED(state);
    for (uint8_t kind = 0; message_is_raft(kind); kind++) {
        bool is_snapshot = kind == MESSAGE_SNAPSHOT_REQUEST || kind == MESSAGE_SNAPSHOT_REPLY;
        struct message sent = { .kind = kind,
                                .from = FROM,
                                .to = TO,
                                .granted = true,
                                .term = 7,
                                .last = { 3, 40 },
                                .commit_index = is_snapshot ? 0 : 38,
                                .round = { UINT64_MAX - 1, 12 } };
        struct message received;
        struct packet packet, back;
        size_t length;

        packet_from_message(&sent, &packet);
        uint8_t *bytes = encoded(&packet, &length);
        assert_int_equal(wire_decode(bytes, length, FROM, TO, &scratch, &back), ERR_OK);
        message_from_packet(&back, &received);

        assert_int_equal(received.kind, kind);
        assert_true(received.granted);
        assert_int_equal(received.term, sent.term);
        assert_int_equal(received.commit_index, sent.commit_index);
        assert_memory_equal(&received.last, &sent.last, sizeof(sent.last));
        assert_memory_equal(&received.round, &sent.round, sizeof(sent.round));

        memset(bytes + offsetof(struct frame, term), 0xff, sizeof(sent.term));
        seal(bytes, length);
        assert_int_equal(wire_decode(bytes, length, FROM, TO, &scratch, &back), ERR_CORRUPT);
        free(bytes);
    }
}

static const struct configuration_row {
    const char *name;
    struct configuration configuration; /* bit N of each set stands for peer N */
    err_t result;
} configuration_rows[] = {
    { "a joint configuration that demotes a voter", { 0x06, 0x0e, 0x08, 0 }, ERR_OK },
    { "a configuration without voters", { .learners = 0x02 }, ERR_CORRUPT },
    { "a voter that is also a learner", { .voters = 0x06, .learners = 0x02 }, ERR_CORRUPT },
    { "a configuration with peer 0", { .voters = 0x03 }, ERR_CORRUPT },
};

static void configuration_is_validated(void **state)
{
    const struct configuration_row *row = *state;
    struct entry entry = configuration_to_entry(&row->configuration, 5);
    struct packet packet = append(&entry, 1), back;
    size_t length;

    uint8_t *bytes = encoded(&packet, &length);
    assert_int_equal(wire_decode(bytes, length, FROM, TO, &scratch, &back), row->result);
    free(bytes);
}

static void every_flipped_bit_is_detected(void **state)
{
    UNUSED(state);
    struct entry entry = { 5, ENTRY_COMMAND, 5, (const uint8_t *)"hello" };
    struct packet packet = append(&entry, 1), back;
    size_t length;
    uint8_t *bytes = encoded(&packet, &length);
    for (size_t bit = 0; bit < length * 8; bit++) {
        bytes[bit / 8] ^= (uint8_t)(1u << (bit % 8));
        assert_int_equal(wire_decode(bytes, length, FROM, TO, &scratch, &back), ERR_CORRUPT);
        bytes[bit / 8] ^= (uint8_t)(1u << (bit % 8));
    }
    for (size_t cut = 0; cut < length; cut++) /* every truncated message is rejected */
        assert_int_equal(wire_decode(bytes, cut, FROM, TO, &scratch, &back), ERR_CORRUPT);
    free(bytes);
}

/* A message with one invalid field. Its checksum is correct, as if the sender had a bug. */
static const struct invalid_row {
    const char *name;
    size_t offset, bytes;
    uint64_t value;
} invalid_rows[] = {
    { "a different sender", offsetof(struct frame, from), 1, 1 },
    { "a different receiver", offsetof(struct frame, to), 1, 1 },
    { "unknown kind", offsetof(struct frame, kind), 1, MESSAGE_KIND_COUNT },
    { "wrong magic number", offsetof(struct frame, magic), 4, 0 },
    { "the message contains fewer entries than it claims", offsetof(struct frame, count), 4, 2 },
    { "the message contains more entries than it claims", offsetof(struct frame, count), 4, 0 },
    { "the message claims to contain 2^32 - 1 entries", offsetof(struct frame, count), 4,
      UINT32_MAX },
    { "a body that is too long", offsetof(struct frame, body_bytes), 4, 4096 },
    { "term 0", offsetof(struct frame, term), 8, 0 },
    { "a message whose entry has a later term", offsetof(struct frame, term), 8, 4 },
    { "the maximum 64-bit term", offsetof(struct frame, term), 8, UINT64_MAX },
    { "the maximum 64-bit index", offsetof(struct frame, raft.prev.index), 8, UINT64_MAX },
    { "a previous entry from a later term", offsetof(struct frame, raft.prev.term), 8, 8 },
    { "an entry with an earlier term than the previous one", sizeof(struct frame), 8, 2 },
    { "an entry with term 0", sizeof(struct frame), 8, 0 },
    { "an entry longer than the message", sizeof(struct frame) + 8, 4, UINT32_MAX },
    { "an entry of an unknown kind", sizeof(struct frame) + 12, 4, ENTRY_KIND_COUNT },
    { "a configuration of the wrong size", sizeof(struct frame) + 12, 4, ENTRY_CONFIGURATION },
    { "a pre-vote request with entries", offsetof(struct frame, kind), 1,
      MESSAGE_PRE_VOTE_REQUEST },
};

static void invalid_message_is_refused(void **state)
{
    const struct invalid_row *row = *state;
    struct entry entry = { 5, ENTRY_COMMAND, 5, (const uint8_t *)"hello" };
    struct packet packet = append(&entry, 1), back;
    size_t length;
    uint8_t *bytes = encoded(&packet, &length);
    memcpy(bytes + row->offset, &row->value, row->bytes);
    seal(bytes, length);
    assert_int_equal(wire_decode(bytes, length, FROM, TO, &scratch, &back), ERR_CORRUPT);
    free(bytes);
}

int main(void)
{
    GROUP_TEST(encoded_entries_decode_to_themselves);
    GROUP_TEST(every_kind_of_message_decodes_to_itself);
    GROUP_ROWS(configuration_rows, name, configuration_is_validated);
    GROUP_TEST(every_flipped_bit_is_detected);
    GROUP_ROWS(invalid_rows, name, invalid_message_is_refused);
    return group_run("wire");
}
