/* tests/shm/shm_ring_test.c - the ring: wrapping, a full ring, restarts, 64-bit overflow, and
 * invalid data from the other side. The data lies between inaccessible pages. */
#include "base/rng.h"
#include "shm/ring.h"
#include "tests/harness/group.h"
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

enum { PAGE = 1 << 16, GUARDED = 2 * PAGE, QUEUE = 8192 };

static struct ring_producer producer;
static struct ring_consumer consumer;
static uint8_t *data;  /* the ring's buffer; an inaccessible page follows it */
static uint8_t *inbox; /* the buffer for records that are read; an inaccessible page follows it */
static struct ring_writer writer;
static struct ring_reader reader;

/* Map GUARDED bytes between two inaccessible pages. */
static uint8_t *guarded(void)
{
    uint8_t *base =
        mmap(NULL, PAGE + GUARDED + PAGE, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    assert_true(base != MAP_FAILED);
    assert_int_equal(mprotect(base + PAGE, GUARDED, PROT_READ | PROT_WRITE), 0);
    return base + PAGE;
}

static int set_up(void **state)
{
    UNUSED(state);
    data = guarded();
    inbox = guarded();
    return 0;
}

static int tear_down(void **state)
{
    UNUSED(state);
    munmap(data - PAGE, PAGE + GUARDED + PAGE);
    munmap(inbox - PAGE, PAGE + GUARDED + PAGE);
    return 0;
}

/* Initialize a ring whose writer and reader start at `position`. */
static struct ring begin(uint64_t capacity, uint64_t position)
{
    size_t bytes = RING_DATA_BYTES(capacity);
    struct ring ring = { &producer, &consumer, data + GUARDED - bytes, capacity };
    memset(&producer, 0, sizeof(producer));
    memset(&consumer, 0, sizeof(consumer));
    memset(ring.data, 0, bytes);
    atomic_store(&producer.tail, position);
    atomic_store(&consumer.head, position);
    ring_writer_open(&writer, &ring);
    ring_reader_open(&reader, &ring);
    return ring;
}

static void fill(uint8_t *bytes, size_t length, uint64_t number)
{
    for (size_t i = 0; i < length; i++) bytes[i] = (uint8_t)(number * 31 + i * 7 + 1);
}

static err_t put(size_t length, uint64_t number)
{
    void *record;
    err_t err = ring_claim(&writer, length, &record);
    if (err != ERR_OK) return err;
    assert_int_equal((uintptr_t)record % 8, 0);
    fill(record, length, number);
    ring_commit(&writer);
    return ERR_OK;
}

/* Read a record into a buffer of exactly `room` bytes. A one-byte overrun would crash the test. */
static err_t get(size_t room, uint8_t **bytes, size_t *length)
{
    *bytes = inbox + GUARDED - room;
    return ring_read(&reader, *bytes, room, length);
}

static void expect_record(size_t length, uint64_t number)
{
    static uint8_t expected[PAGE];
    uint8_t *bytes;
    size_t got = 0;
    assert_int_equal(get(length, &bytes, &got), ERR_OK);
    assert_int_equal(got, length);
    fill(expected, length, number);
    assert_memory_equal(bytes, expected, length);
}

static void expect_read(err_t expected)
{
    uint8_t *bytes;
    size_t length;
    assert_int_equal(get(PAGE, &bytes, &length), expected);
}

static const uint64_t bases[] = { 0, (1ull << 32) - 128, UINT64_MAX - 255, UINT64_MAX - 511 };

static void ring_wraps_at_every_offset(void **state)
{
    UNUSED(state);
    for (size_t base = 0; base < COUNT(bases); base++) {
        for (uint64_t offset = 0; offset < 256; offset += 8) {
            for (size_t length = 1; length <= RING_RECORD_MAX(256); length++) {
                /* the largest record fits in an empty ring at any position */
                begin(256, bases[base] + offset);
                assert_int_equal(put(length, length), ERR_OK);
                expect_record(length, length);
                assert_int_equal(put(1, 2), ERR_OK);
                expect_record(1, 2);
                expect_read(ERR_EMPTY);
            }
        }
    }
}

static void largest_record_fits_an_empty_ring(void **state)
{
    static const size_t lengths[] = { 1, 16376, 16384, 20000, RING_RECORD_MAX(PAGE) };
    UNUSED(state);
    for (uint64_t offset = 0; offset < PAGE; offset += 248) {
        for (size_t i = 0; i < COUNT(lengths); i++) {
            begin(PAGE, UINT64_MAX - PAGE + 1 + offset);
            assert_int_equal(put(lengths[i], 1), ERR_OK);
            expect_record(lengths[i], 1);
        }
    }
}

struct sent {
    size_t length;
    uint64_t number;
};

static void behaves_like_a_queue(uint64_t capacity, uint64_t base, int steps)
{
    static struct sent queue[QUEUE];
    uint64_t first = 0, last = 0, full = 0;
    struct rng rng;
    rng_seed(&rng, 7, capacity, base);
    begin(capacity, base);
    for (int i = 0; i < steps; i++) {
        size_t length = rng_range(&rng, 1, RING_RECORD_MAX(capacity));
        if (rng_chance(&rng, PPM / 2)) length = length % 9 + 1;
        assert_int_equal(ring_pending(&reader), first != last);
        if (rng_chance(&rng, PPM * 45 / 100)) {
            if (first == last) expect_read(ERR_EMPTY);
            else expect_record(queue[first % QUEUE].length, queue[first % QUEUE].number);
            if (first != last) first++;
            continue;
        }
        uint64_t free_bytes = capacity - ring_depth(&writer.ring);
        err_t err = put(length, last);
        assert_int_equal(err, 8 + (length + 7) / 8 * 8 <= free_bytes ? ERR_OK : ERR_FULL);
        if (err != ERR_OK) full++;
        if (err == ERR_OK) queue[last % QUEUE] = (struct sent){ length, last };
        if (err == ERR_OK) last++;
        uint64_t used = atomic_load(&producer.tail) - atomic_load(&consumer.head);
        assert_true(used <= capacity); /* the ring never exceeds its capacity (R1) */
        assert_int_equal(used, ring_depth(&writer.ring));
    }
    assert_true(full > 0);
    assert_int_equal(atomic_load(&producer.refused), full);
    assert_int_equal(atomic_load(&producer.sent), last);
    assert_int_equal(atomic_load(&consumer.taken), first);
    assert_int_equal(atomic_load(&consumer.corrupt), 0);
}

static void records_are_read_in_order(void **state)
{
    UNUSED(state);
    behaves_like_a_queue(64, 0, 200000);
    behaves_like_a_queue(256, UINT64_MAX - 1023, 200000);
    behaves_like_a_queue(4096, UINT64_MAX - 8191, 200000);
    behaves_like_a_queue(PAGE, UINT64_MAX - 3 * PAGE + 1, 20000);
}

static void full_ring_refuses_new_records_and_keeps_old_ones(void **state)
{
    UNUSED(state);
    uint64_t n = 0;
    begin(256, 0);
    while (put(24, n) == ERR_OK) n++;
    assert_int_equal(n, 8);
    for (int i = 0; i < 10; i++) assert_int_equal(put(1, 0), ERR_FULL);
    assert_int_equal(atomic_load(&producer.refused), 11);
    assert_int_equal(ring_depth(&writer.ring), 256);
    expect_record(24, 0);
    /* a record's space is freed as soon as the record is read */
    assert_int_equal(put(24, n), ERR_OK);
    assert_int_equal(put(1, 0), ERR_FULL);
    for (uint64_t i = 1; i <= n; i++) expect_record(24, i);
    expect_read(ERR_EMPTY);
}

static void record_that_is_too_large_is_refused_but_not_counted(void **state)
{
    void *record;
    UNUSED(state);
    begin(256, 0);
    assert_int_equal(ring_claim(&writer, RING_RECORD_MAX(256) + 1, &record), ERR_TOO_LARGE);
    assert_int_equal(ring_claim(&writer, SIZE_MAX, &record), ERR_TOO_LARGE);
    assert_int_equal(atomic_load(&producer.refused), 0);
    expect_read(ERR_EMPTY);
}

static void record_is_invisible_before_its_commit(void **state)
{
    void *record;
    UNUSED(state);
    begin(256, 240);
    ring_commit(&writer);
    assert_int_equal(ring_claim(&writer, 100, &record), ERR_OK);
    expect_read(ERR_EMPTY);
    /* this record replaces the one that was claimed, but not committed */
    assert_int_equal(put(8, 5), ERR_OK);
    expect_record(8, 5);
    expect_read(ERR_EMPTY);
    ring_commit(&writer);
    expect_read(ERR_EMPTY);
    assert_int_equal(atomic_load(&producer.sent), 1);
    assert_int_equal(atomic_load(&producer.bytes), 8);
}

static void restarted_writer_continues(void **state)
{
    UNUSED(state);
    struct ring ring = begin(256, 1000);
    void *record;
    put(10, 1);
    /* the writer dies before it commits this record */
    assert_int_equal(ring_claim(&writer, 10, &record), ERR_OK);
    ring_writer_open(&writer, &ring);
    assert_int_equal(atomic_load(&producer.incarnation), 2);
    put(10, 2);
    expect_record(10, 1);
    put(10, 3);
    ring_reader_open(&reader, &ring);
    assert_int_equal(atomic_load(&consumer.incarnation), 2);
    expect_read(ERR_EMPTY); /* the restart lost the records in flight (R5) */
    put(10, 4);
    expect_record(10, 4);
    assert_int_equal(atomic_load(&consumer.corrupt), 0);
}

static void record_larger_than_the_free_space_is_refused(void **state)
{
    uint8_t *bytes;
    size_t length = 77;
    UNUSED(state);
    begin(256, 0);
    put(32, 1);
    put(8, 2);
    assert_int_equal(get(31, &bytes, &length), ERR_CORRUPT);
    assert_int_equal(length, 77);
    assert_int_equal(atomic_load(&consumer.corrupt), 1);
    expect_read(ERR_EMPTY); /* the reader skips all records in the ring (R4) */
}

static void idle_ring_uses_little_memory(void **state)
{
    enum { CAPACITY = 1 << 20, QUIET = 32 << 10, ALIGNMENT = 64 };
    UNUSED(state);
    uint8_t *large = aligned_alloc(ALIGNMENT, RING_DATA_BYTES(CAPACITY));
    assert_non_null(large);
    memset(&producer, 0, sizeof(producer));
    memset(&consumer, 0, sizeof(consumer));
    struct ring ring = { &producer, &consumer, large, CAPACITY };
    ring_writer_open(&writer, &ring);
    ring_reader_open(&reader, &ring);
    for (uint64_t i = 0; i < 3 * CAPACITY / 100; i++) {
        void *record;
        size_t length = 1 + i % 200;
        assert_int_equal(ring_claim(&writer, length, &record), ERR_OK);
        assert_true((uint8_t *)record + length <= large + QUIET);
        fill(record, length, i);
        ring_commit(&writer);
        expect_record(length, i);
    }
    while (put(1000, 1) == ERR_OK) continue; /* fill the ring */
    assert_true(ring_depth(&ring) > CAPACITY - 3000);
    free(large);
}

/* After the reader has read every record, the writer can use the whole ring again. */
static void empty_ring_has_its_full_capacity(void **state)
{
    enum { CAPACITY = 1 << 20, BYTES = 5000, RECORD = 8 + BYTES, LAPS = 3 };
    UNUSED(state);
    uint8_t *large = calloc(1, RING_DATA_BYTES(CAPACITY));
    assert_non_null(large);
    for (uint64_t before = 0; before < LAPS * CAPACITY / RECORD; before += 19) {
        struct ring ring = { &producer, &consumer, large, CAPACITY };
        memset(&producer, 0, sizeof(producer));
        memset(&consumer, 0, sizeof(consumer));
        ring_writer_open(&writer, &ring);
        ring_reader_open(&reader, &ring);
        for (uint64_t i = 0; i < before; i++) {
            assert_int_equal(put(BYTES, i), ERR_OK);
            expect_record(BYTES, i);
        }
        uint64_t fitted = 0;
        while (put(BYTES, fitted) == ERR_OK) fitted++;
        assert_int_equal(fitted, CAPACITY / RECORD);
        for (uint64_t i = 0; i < fitted; i++) expect_record(BYTES, i);
        expect_read(ERR_EMPTY);
    }
    free(large);
}

/* Impossible positions of the consumer's head. The tail is at 512, and the capacity is 256. */
static const struct position_row {
    const char *name;
    uint64_t position;
} head_rows[] = {
    { "head slightly too far behind the tail", 248 },
    { "head far behind the tail", 0 },
    { "head past the tail", 520 },
    { "head just past the tail", 513 },
    { "head at the end of the 64-bit range", UINT64_MAX - 7 },
    { "head in the middle of the 64-bit range", 1ull << 63 },
};

static void an_impossible_head_means_full(void **state)
{
    const struct position_row *row = *state;
    uint8_t before[256];
    begin(256, 512);
    memcpy(before, writer.ring.data, sizeof(before));
    atomic_store(&consumer.head, row->position);
    writer.cached_head = row->position;
    for (size_t length = 1; length <= RING_RECORD_MAX(256); length++)
        assert_int_equal(put(length, 1), ERR_FULL);
    assert_memory_equal(before, writer.ring.data, sizeof(before));
    assert_int_equal(atomic_load(&producer.tail), 512);
    atomic_store(&consumer.head, 512); /* the consumer restores the correct position */
    assert_int_equal(put(3, 9), ERR_OK);
    expect_record(3, 9);
}

/* Impossible positions of the tail. The head is at 512, with one record of 32 bytes, and the
 * capacity is 256. */
static const struct position_row tail_rows[] = {
    { "tail behind the head", 504 },
    { "tail slightly too far past the head", 512 + 264 },
    { "tail not aligned", 512 + 12 },
    { "tail at an odd position", 512 + 31 },
    { "tail at zero", 0 },
    { "tail at the end of the 64-bit range", UINT64_MAX },
    { "tail before the end of the record", 512 + 24 },
};

static void an_impossible_tail_empties_the_ring(void **state)
{
    const struct position_row *row = *state;
    begin(256, 512);
    put(24, 1);
    atomic_store(&producer.tail, row->position);
    expect_read(ERR_CORRUPT);
    assert_int_equal(atomic_load(&consumer.corrupt), 1);
    expect_read(ERR_EMPTY);
    assert_int_equal(atomic_load(&consumer.head), row->position);
    /* The same writer continues, and its next record makes the tail valid again. */
    uint64_t lost = 0;
    for (uint8_t *bytes; lost < 4; lost++) {
        size_t length;
        put(5, 2);
        if (get(5, &bytes, &length) == ERR_OK) break;
    }
    assert_true(lost < 4);
    put(6, 3);
    expect_record(6, 3);
    expect_read(ERR_EMPTY);
}

/* The reader checks a position before it reads. At these positions, an 8-byte header would extend
 * into the inaccessible page after the ring. */
static void invalid_position_causes_no_read_outside_the_ring(void **state)
{
    UNUSED(state);
    for (uint64_t tail = 513; tail < 768; tail++) {
        begin(256, 512);
        atomic_store(&producer.tail, tail);
        expect_read(ERR_CORRUPT);
        for (uint64_t ahead = 1; ahead <= 256; ahead += 5) {
            atomic_store(&producer.tail, atomic_load(&consumer.head) + ahead);
            expect_read(ERR_CORRUPT);
        }
    }
}

static void old_records_are_not_read_again(void **state)
{
    UNUSED(state);
    begin(256, 0);
    for (uint64_t i = 0; i < 8; i++) {
        put(24, i);
        expect_record(24, i);
    }
    atomic_store(&producer.tail, 256 + 32); /* the new tail is the end of an old, complete record */
    expect_read(ERR_CORRUPT);
}

static void restart_repairs_an_invalid_tail(void **state)
{
    UNUSED(state);
    struct ring ring = begin(256, 512);
    atomic_store(&producer.tail, 777);
    ring_writer_open(&writer, &ring);
    put(5, 1);
    expect_read(ERR_CORRUPT);
    put(5, 2);
    expect_record(5, 2);
}

/* Invalid headers for a 24-byte record at position 512. Each one differs from the correct header in
 * the bits set in `xor_with`. */
static const struct header_row {
    const char *name;
    uint64_t xor_with;
    uint64_t tail; /* the published tail */
} header_rows[] = {
    { "header: length 0", 24, 544 },
    { "header: the record is longer than the published data", 24 ^ 25, 544 },
    { "header: the record is longer than allowed", 24 ^ 121, 768 },
    { "header: the record is longer than the ring", 24 ^ 257, 768 },
    { "header: 4 GiB length", 24 ^ UINT32_MAX, 768 },
    { "header: one bit of the tag is wrong", 1ull << 40, 544 },
    { "header: left over from the previous pass through the ring", (uint64_t)(256 / 8) << 32, 544 },
    { "header: only half of the record is published", 0, 520 },
    { "header: a different tag", (uint64_t)(0x52494e47u ^ 0x50414444u) << 32 ^ 24, 544 },
    { "header: a different tag in a full ring", (uint64_t)(0x52494e47u ^ 0x50414444u) << 32 ^ 24,
      768 },
};

static void a_bad_header_empties_the_ring(void **state)
{
    const struct header_row *row = *state;
    uint64_t header;
    begin(256, 512);
    put(24, 1);
    memcpy(&header, writer.ring.data, sizeof(header));
    header ^= row->xor_with;
    memcpy(writer.ring.data, &header, sizeof(header));
    atomic_store(&producer.tail, row->tail);
    expect_read(ERR_CORRUPT);
    expect_read(ERR_EMPTY);
    assert_int_equal(atomic_load(&consumer.corrupt), 1);
}

int main(void)
{
    const struct CMUnitTest plain[] = {
        cmocka_unit_test(ring_wraps_at_every_offset),
        cmocka_unit_test(largest_record_fits_an_empty_ring),
        cmocka_unit_test(records_are_read_in_order),
        cmocka_unit_test(empty_ring_has_its_full_capacity),
        cmocka_unit_test(full_ring_refuses_new_records_and_keeps_old_ones),
        cmocka_unit_test(record_that_is_too_large_is_refused_but_not_counted),
        cmocka_unit_test(record_is_invisible_before_its_commit),
        cmocka_unit_test(restarted_writer_continues),
        cmocka_unit_test(record_larger_than_the_free_space_is_refused),
        cmocka_unit_test(idle_ring_uses_little_memory),
        cmocka_unit_test(invalid_position_causes_no_read_outside_the_ring),
        cmocka_unit_test(old_records_are_not_read_again),
        cmocka_unit_test(restart_repairs_an_invalid_tail),
    };
    GROUP_TESTS(plain);
    GROUP_ROWS(head_rows, name, an_impossible_head_means_full);
    GROUP_ROWS(tail_rows, name, an_impossible_tail_empties_the_ring);
    GROUP_ROWS(header_rows, name, a_bad_header_empties_the_ring);
    return group_run_with("shm ring", set_up, tear_down);
}
