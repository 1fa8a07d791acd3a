/* shm/ring.c - a lock-free byte ring between two processes. A record is an 8-byte header and its
 * payload, padded to 8 bytes. The header contains the record's position, so that bytes from an
 * earlier lap are never mistaken for a new record. */
#include "shm/ring.h"

#include <string.h>

#define HEADER_BYTES 8u
#define REWIND_BYTES 16384u
#define RECORD_TAG 0x52494e47u

static uint64_t record_bytes(uint64_t length)
{
    return HEADER_BYTES + ((length + 7) & ~(uint64_t)7);
}

static uint64_t record_header(uint64_t position, uint64_t length)
{
    return (uint64_t)(RECORD_TAG ^ (uint32_t)(position / 8)) << 32 | length;
}

/* Return the header at `offset`; the payload comes right after it. The header is atomic, so that
 * the compiler loads it only once (R4). */
static _Atomic uint64_t *header_at(const struct ring *ring, uint64_t offset)
{
    return (_Atomic uint64_t *)(void *)(ring->data + (offset & (ring->capacity - 1)));
}

static void ring_check(const struct ring *ring)
{
    CHECK(ring->capacity >= 64);
    CHECK(ring->capacity <= UINT32_MAX);
    CHECK((ring->capacity & (ring->capacity - 1)) == 0);
    CHECK((uintptr_t)ring->data % 8 == 0);
}

void ring_writer_open(struct ring_writer *writer, const struct ring *ring)
{
    ring_check(ring);
    memset(writer, 0, sizeof(*writer));
    writer->ring = *ring;
    writer->tail = atomic_load_explicit(&ring->producer->tail, memory_order_relaxed);
    writer->origin = atomic_load_explicit(&ring->producer->origin, memory_order_relaxed);
    /* positions are multiples of 8 unless memory was corrupted */
    writer->tail = (writer->tail + 7) & ~(uint64_t)7;
    writer->origin &= ~(uint64_t)7;
    writer->cached_head = atomic_load_explicit(&ring->consumer->head, memory_order_acquire);
    counter_add(&ring->producer->incarnation, 1);
}

uint64_t ring_next_number(const struct ring_writer *writer)
{
    const struct ring_producer *producer = writer->ring.producer;
    return atomic_load_explicit(&producer->sent, memory_order_relaxed) +
           atomic_load_explicit(&producer->refused, memory_order_relaxed) + 1;
}

/* Return true if `bytes` more bytes fit. If the consumer has written an invalid head, treat the
 * ring as full (R1). */
static bool has_room(const struct ring_writer *writer, uint64_t bytes)
{
    uint64_t used = writer->tail - writer->cached_head;
    return used <= writer->ring.capacity && bytes <= writer->ring.capacity - used;
}

static void refresh_head(struct ring_writer *writer)
{
    writer->cached_head = atomic_load_explicit(&writer->ring.consumer->head, memory_order_acquire);
}

/* Rewind to the start of the buffer if the ring is empty (R7). This is tried whenever the tail is
 * about to leave a block of REWIND_BYTES. If the reader keeps up, a link then touches only a few
 * pages of memory instead of the whole ring. */
static void rewind_if_empty(struct ring_writer *writer, uint64_t size)
{
    uint64_t capacity = writer->ring.capacity, block = MIN_OF(REWIND_BYTES, capacity / 4);
    uint64_t offset = (writer->tail - writer->origin) & (capacity - 1);
    if ((offset ^ (offset + size)) < block) return;
    refresh_head(writer);
    if (writer->cached_head == writer->tail) writer->origin = writer->tail;
}

err_t ring_claim(struct ring_writer *writer, size_t length, void **record)
{
    const struct ring *ring = &writer->ring;
    CHECK(length > 0);
    writer->claimed = 0;
    if (length > RING_RECORD_MAX(ring->capacity)) return ERR_TOO_LARGE;
    uint64_t size = record_bytes(length);
    rewind_if_empty(writer, size);
    if (!has_room(writer, size)) refresh_head(writer);
    if (!has_room(writer, size)) {
        counter_add(&ring->producer->refused, 1);
        /* If memory corruption changed the published tail, the consumer may have followed it.
         * Publish the correct tail again, so that the consumer recovers. */
        if (writer->tail - writer->cached_head > ring->capacity)
            atomic_store_explicit(&ring->producer->tail, writer->tail, memory_order_release);
        return ERR_FULL;
    }
    _Atomic uint64_t *header = header_at(ring, writer->tail - writer->origin);
    atomic_store_explicit(header, record_header(writer->tail, length), memory_order_relaxed);
    writer->claimed = size;
    writer->length = length;
    *record = header + 1;
    return ERR_OK;
}

void ring_commit(struct ring_writer *writer)
{
    struct ring_producer *producer = writer->ring.producer;
    if (writer->claimed == 0) return;
    writer->tail += writer->claimed;
    writer->claimed = 0;
    counter_add(&producer->sent, 1);
    counter_add(&producer->bytes, writer->length);
    atomic_store_explicit(&producer->origin, writer->origin, memory_order_relaxed);
    /* this store makes the record visible to the consumer (R3) */
    atomic_store_explicit(&producer->tail, writer->tail, memory_order_release);
}

/* Skip everything that has been published so far. The `taken` counter may then be one too high, if
 * the producer is in the middle of publishing a record. */
static void discard_all(struct ring_reader *reader)
{
    const struct ring *ring = &reader->ring;
    reader->cached_tail = atomic_load_explicit(&ring->producer->tail, memory_order_acquire);
    reader->head = reader->cached_tail;
    uint64_t sent = atomic_load_explicit(&ring->producer->sent, memory_order_relaxed);
    atomic_store_explicit(&ring->consumer->taken, sent, memory_order_relaxed);
    atomic_store_explicit(&ring->consumer->head, reader->head, memory_order_release);
}

void ring_reader_open(struct ring_reader *reader, const struct ring *ring)
{
    ring_check(ring);
    memset(reader, 0, sizeof(*reader));
    reader->ring = *ring;
    discard_all(reader); /* a restart loses the messages in flight (R5) */
    counter_add(&ring->consumer->incarnation, 1);
}

bool ring_pending(struct ring_reader *reader)
{
    const struct ring_producer *producer = reader->ring.producer;
    if (reader->head != reader->cached_tail) return true;
    reader->cached_tail = atomic_load_explicit(&producer->tail, memory_order_acquire);
    reader->cached_origin = atomic_load_explicit(&producer->origin, memory_order_relaxed);
    return reader->head != reader->cached_tail;
}

static err_t discard_corrupt_ring(struct ring_reader *reader)
{
    counter_add(&reader->ring.consumer->corrupt, 1);
    discard_all(reader); /* recover by emptying the ring (R4) */
    return ERR_CORRUPT;
}

err_t ring_read(struct ring_reader *reader, void *to, size_t size, size_t *length)
{
    const struct ring *ring = &reader->ring;
    if (!ring_pending(reader)) return ERR_EMPTY;
    uint64_t start = reader->head, left = reader->cached_tail - start;
    uint64_t origin = reader->cached_origin;
    if (left > ring->capacity) return discard_corrupt_ring(reader);
    if ((start | left | origin) % 8 != 0) return discard_corrupt_ring(reader);
    const _Atomic uint64_t *at = header_at(ring, start - origin);
    uint64_t header = atomic_load_explicit(at, memory_order_relaxed);
    uint64_t bytes = header & UINT32_MAX;
    if (header != record_header(start, bytes)) return discard_corrupt_ring(reader);
    if (bytes == 0) return discard_corrupt_ring(reader);
    if (bytes > RING_RECORD_MAX(ring->capacity)) return discard_corrupt_ring(reader);
    if (bytes > size) return discard_corrupt_ring(reader);
    if (record_bytes(bytes) > left) return discard_corrupt_ring(reader);
    memcpy(to, (const void *)(uintptr_t)(at + 1), bytes);
    *length = bytes;
    reader->head = start + record_bytes(bytes);
    counter_add(&ring->consumer->taken, 1);
    atomic_store_explicit(&ring->consumer->head, reader->head, memory_order_release);
    return ERR_OK;
}

uint64_t ring_depth(const struct ring *ring)
{
    uint64_t head = atomic_load_explicit(&ring->consumer->head, memory_order_acquire);
    uint64_t tail = atomic_load_explicit(&ring->producer->tail, memory_order_acquire);
    return MIN_OF(tail - head, ring->capacity);
}
