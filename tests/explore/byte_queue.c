/* tests/explore/byte_queue.c - builds queues from chunks, and returns each chunk to the pool
 * after it has been read. */
#include "tests/explore/byte_queue.h"

#include <stdlib.h>

static void free_chunks(struct chunk *chunk)
{
    while (chunk != NULL) {
        struct chunk *next = chunk->next;
        free(chunk);
        chunk = next;
    }
}

void chunk_pool_free(struct chunk_pool *pool)
{
    free_chunks(pool->unused);
    *pool = (struct chunk_pool){ 0 };
}

void byte_queue_free(struct chunk_pool *pool, struct byte_queue *queue)
{
    while (queue->first != NULL) byte_queue_drop_chunk(pool, queue);
}

static struct chunk *allocate_chunk(struct chunk_pool *pool)
{
    struct chunk *chunk = pool->unused;
    if (chunk != NULL) {
        pool->unused = chunk->next;
    } else {
        if (pool->bytes + sizeof(*chunk) > pool->bytes_max) return NULL;
        chunk = malloc(sizeof(*chunk));
        if (chunk == NULL) return NULL;
        pool->bytes += sizeof(*chunk);
    }
    chunk->next = NULL;
    chunk->used = chunk->items = chunk->parents = chunk->children = 0;
    return chunk;
}

uint8_t *byte_queue_reserve(struct chunk_pool *pool, struct byte_queue *queue, uint32_t size)
{
    CHECK(size < CHUNK_BYTES);
    if (queue->last == NULL || queue->last->used + size > CHUNK_BYTES) {
        struct chunk *chunk = allocate_chunk(pool);
        if (chunk == NULL) return NULL;
        if (queue->last != NULL) queue->last->next = chunk;
        else queue->first = chunk;
        queue->last = chunk;
    }
    return queue->last->bytes + queue->last->used;
}

void byte_queue_add(struct byte_queue *queue, uint32_t used)
{
    queue->last->used += used;
    queue->last->items++;
    queue->items++;
}

void byte_queue_drop_chunk(struct chunk_pool *pool, struct byte_queue *queue)
{
    struct chunk *chunk = queue->first;
    queue->first = chunk->next;
    if (queue->first == NULL) queue->last = NULL;
    queue->items -= chunk->items;
    chunk->next = pool->unused;
    pool->unused = chunk;
}
