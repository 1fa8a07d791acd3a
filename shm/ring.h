/* shm/ring.h - lock-free byte ring from one process to another (single producer, single consumer).
 * Owns   one buffer in shared memory. It contains no pointers, and using it needs no system calls.
 * Leaves waking the reader to shm/doorbell.h, and the meaning of the bytes to node/network/wire.h.
 * Always (R1) 0 <= tail - head <= capacity; both are 64-bit byte positions that only increase
 *        (R2) each side writes only to its own page and never resets the other side's position
 *        (R3) the consumer sees a record only after ring_commit, whose last instruction is the
 *             release store of `tail`. A producer that is killed or paused earlier has published
 *             nothing
 *        (R4) shared memory can contain anything. The consumer reads the record header once and
 *             uses only that copy. If bytes are invalid, it counts the error, empties the ring
 *             (head = tail) and continues
 *        (R5) a restarted consumer starts with head = tail: a restart loses the messages in flight
 *        -    a record fits if enough bytes are free, even if it crosses the end of the ring
 *        (R7) `origin` changes only while the ring is empty, and only in a commit. So the
 *             consumer reads it only together with a new tail. */
#ifndef SHM_RING_H
#define SHM_RING_H

#include "base/base.h"
#include "base/err.h"
#include <stdatomic.h>

#define CACHE_LINE 64
/* payload size of the largest record in bytes */
#define RING_RECORD_MAX(capacity) ((capacity) / 2 - 8)
/* Size of a ring's buffer. It is larger than the capacity, so that a record that starts near the
 * end never has to wrap around. */
#define RING_DATA_BYTES(capacity) ((capacity) + (capacity) / 2)

/* The part of a ring that the producer writes. The counters are for display. */
struct ring_producer {
    _Atomic uint64_t tail;        /* bytes published */
    _Atomic uint64_t incarnation; /* incarnation of the producer, starting at 1 */
    _Atomic uint64_t sent;        /* records published */
    _Atomic uint64_t bytes;       /* payload bytes published */
    /* number of records dropped because the ring was full */
    _Atomic uint64_t refused;
    /* the position that corresponds to the first byte of the buffer (R7) */
    _Atomic uint64_t origin;
    uint64_t unused[10];
};
/* The part of a ring that the consumer writes. */
struct ring_consumer {
    _Atomic uint64_t head; /* bytes consumed */
    _Atomic uint64_t incarnation;
    /* number of records that were read or skipped, before link rules are applied */
    _Atomic uint64_t taken;
    _Atomic uint64_t corrupt; /* how many times the ring was emptied because of invalid bytes */
    uint64_t unused[12];
};
static_assert(sizeof(struct ring_producer) == 2 * CACHE_LINE, "no false sharing");
static_assert(sizeof(struct ring_consumer) == 2 * CACHE_LINE, "no false sharing");
/* Read a counter that another process may be changing. */
static inline uint64_t counter_read(const _Atomic uint64_t *counter)
{
    return atomic_load_explicit(counter, memory_order_relaxed);
}
/* Add to a counter. Each counter has only one writer (R2), so the addition need not be atomic. */
static inline void counter_add(_Atomic uint64_t *counter, uint64_t n)
{
    atomic_store_explicit(counter, counter_read(counter) + n, memory_order_relaxed);
}

/* The three parts of a ring in this process's mapping. The capacity is a power of two, at least 64
 * bytes. */
struct ring {
    struct ring_producer *producer;
    struct ring_consumer *consumer;
    /* the buffer of RING_DATA_BYTES bytes, aligned to 8 bytes; it belongs to the producer */
    uint8_t *data;
    uint64_t capacity;
};
/* The private state of one side, with a cached copy of the other side's position. */
struct ring_writer {
    struct ring ring;
    uint64_t tail, origin, cached_head;
    uint64_t claimed, length; /* size of the claimed record in the ring, and size of its payload */
};
struct ring_reader {
    struct ring ring;
    uint64_t head, cached_tail, cached_origin;
};

/* Start a producer. It resumes from the published tail (R2). */
void ring_writer_open(struct ring_writer *writer, const struct ring *ring);
/* Return the number of the next record. Records are numbered from 1, and the numbering continues
 * across restarts. Records dropped because the ring was full also use up a number. */
uint64_t ring_next_number(const struct ring_writer *writer);
/* Reserve `length` bytes (1 .. RING_RECORD_MAX) for a record, and return where to write them,
 * aligned to 8 bytes. Only the producer may call this. Wait-free. A second claim before the commit
 * replaces the first one. Return ERR_FULL if the consumer is slow; the caller can then drop the
 * message, because Raft will send it again [R §5.1]. Return ERR_TOO_LARGE if the record can never
 * fit. */
err_t ring_claim(struct ring_writer *writer, size_t length, void **record);
/* Publish the claimed record with one release store. Does nothing if no record is claimed. */
void ring_commit(struct ring_writer *writer);

/* Start a consumer, and discard any records that are already in the ring (R5). */
void ring_reader_open(struct ring_reader *reader, const struct ring *ring);
/* Copy the next record to `to` and set *length. Only the consumer may call this. Wait-free. Return
 * ERR_EMPTY if there is no record. Return ERR_CORRUPT if a position or header is invalid, or the
 * record is larger than `size`; all records in the ring are then lost (R4). */
err_t ring_read(struct ring_reader *reader, void *to, size_t size, size_t *length);
/* Return true if the ring is not empty. */
bool ring_pending(struct ring_reader *reader);
/* Return the number of bytes in the ring, at most `capacity`. Any process can call this; it is for
 * display. */
uint64_t ring_depth(const struct ring *ring);

#endif
