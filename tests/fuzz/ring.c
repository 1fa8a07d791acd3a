/* tests/fuzz/ring.c - a producer writes random values to a ring. The consumer never reads beyond
 * the buffer, always terminates, and accepts no record that is too large for the ring (R1 and
 * R4 of shm/ring.h). */
#include "shm/ring.h"
#include "node/network/wire.h"
#include "tests/fuzz/fuzz.h"

#include <stdlib.h>

enum { CAPACITY = 1024, FROM = 2, TO = 1 };

static void read_all(struct ring_reader *reader, struct wire_scratch *scratch)
{
    struct packet packet;
    for (int reads = 0; reads <= CAPACITY; reads++) {
        size_t length = 0;
        _Alignas(8) uint8_t record[CAPACITY / 2];
        err_t err = ring_read(reader, record, sizeof(record), &length);
        if (err == ERR_EMPTY) return;
        if (err == ERR_CORRUPT) continue;
        CHECK(err == ERR_OK);
        CHECK(length > 0);
        CHECK(length <= RING_RECORD_MAX(CAPACITY));
        if (wire_decode(record, length, FROM, TO, scratch, &packet) == ERR_OK)
            CHECK(packet.frame.to == TO);
    }
    CHECK(false); /* the reader has returned more records than the ring can hold */
}

void fuzz_ring(const uint8_t *bytes, size_t length)
{
    static struct wire_scratch scratch;
    struct fuzz_input input = { bytes, length };
    struct ring_producer producer = { 0 };
    struct ring_consumer consumer = { 0 };
    struct ring_reader reader;
    struct ring_writer writer;
    /* an exact-size buffer, so that AddressSanitizer detects reads past its end */
    uint8_t *data = calloc(1, RING_DATA_BYTES(CAPACITY));
    CHECK(data != NULL);
    struct ring ring = { &producer, &consumer, data, CAPACITY };
    ring_reader_open(&reader, &ring);
    ring_writer_open(&writer, &ring);
    while (input.left > 0) {
        size_t count;
        void *record;
        const uint8_t *from;
        uint8_t what = input_byte(&input);
        switch (what % 7) {
        case 0: /* write a valid record */
            from = input_bytes(&input, &count);
            count = MIN_OF(count, CAPACITY / 2);
            if (count > 0 && ring_claim(&writer, count, &record) == ERR_OK) {
                memcpy(record, from, count);
                ring_commit(&writer);
            }
            break;
        case 1: input_take(&input, &producer.tail, sizeof(producer.tail)); break;
        case 2: producer.tail += (uint64_t)8 * input_byte(&input); break;
        case 3: data[input_short(&input) % RING_DATA_BYTES(CAPACITY)] = input_byte(&input); break;
        case 4: input_take(&input, &consumer.head, sizeof(consumer.head)); break;
        case 5: read_all(&reader, &scratch); break;
        case 6: input_take(&input, &producer.origin, sizeof(producer.origin)); break;
        }
        CHECK(ring_depth(&ring) <= CAPACITY);
    }
    read_all(&reader, &scratch);
    free(data);
}
