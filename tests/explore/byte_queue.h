/* tests/explore/byte_queue.h - queues of bytes, in chunks from a common pool of limited size.
 * Owns   the memory for frontiers and traces. Chunks are reused after they have been read.
 * Leaves the meaning of the bytes to tests/explore/explore.c.
 * Always an item never spans two chunks. */
#ifndef TESTS_EXPLORE_BYTE_QUEUE_H
#define TESTS_EXPLORE_BYTE_QUEUE_H

#include "base/base.h"

enum { CHUNK_BYTES = 64 << 10 };
struct chunk {
    struct chunk *next;
    uint32_t used, items;
    uint32_t parents, children; /* counters reserved for the caller */
    uint8_t bytes[CHUNK_BYTES];
};
struct chunk_pool {
    struct chunk *unused;
    uint64_t bytes, bytes_max; /* bytes_max can be changed at any time */
};
struct byte_queue {
    struct chunk *first, *last;
    uint64_t items;
};

void chunk_pool_free(struct chunk_pool *pool);
void byte_queue_free(struct chunk_pool *pool, struct byte_queue *queue);
/* Reserve space for an item of up to `size` bytes; `size` must be less than CHUNK_BYTES. Return
 * NULL if the pool is full. */
uint8_t *byte_queue_reserve(struct chunk_pool *pool, struct byte_queue *queue, uint32_t size);
/* Add the item that the caller has written to the reserved space. `used` is its actual size. */
void byte_queue_add(struct byte_queue *queue, uint32_t used);
/* Return the first chunk to the pool after it has been read. */
void byte_queue_drop_chunk(struct chunk_pool *pool, struct byte_queue *queue);

#endif
