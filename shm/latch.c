/* shm/latch.c - publishes a page that other processes read without locks. Each word is stored with
 * release ordering and loaded with acquire ordering. If a reader sees a word of a newer version, it
 * also sees that the version has changed, and tries again. This costs nothing on x86, and
 * ThreadSanitizer supports it, unlike fences. */
#include "shm/latch.h"

#include <string.h>

enum { READ_TRIES = 8 };

size_t latch_bytes(size_t words)
{
    return sizeof(struct latch) + 2 * words * sizeof(uint64_t);
}

void latch_write(struct latch *latch, const void *from, size_t words)
{
    /* a relaxed load is enough, because there is only one writer (L1) */
    uint64_t next = atomic_load_explicit(&latch->version, memory_order_relaxed) + 1;
    _Atomic uint64_t *copy = latch->copy + (next & 1) * words;
    for (size_t i = 0; i < words; i++) {
        uint64_t word;
        memcpy(&word, (const uint8_t *)from + i * sizeof(word), sizeof(word));
        atomic_store_explicit(&copy[i], word, memory_order_release);
    }
    /* publish the version only after its copy is complete (L2) */
    atomic_store_explicit(&latch->version, next, memory_order_release);
}

uint64_t latch_version(const struct latch *latch)
{
    return atomic_load_explicit(&latch->version, memory_order_acquire);
}

bool latch_read(const struct latch *latch, void *to, size_t words, uint64_t *version)
{
    for (int attempt = 0; attempt < READ_TRIES; attempt++) {
        uint64_t before = atomic_load_explicit(&latch->version, memory_order_acquire);
        const _Atomic uint64_t *copy = latch->copy + (before & 1) * words;
        for (size_t i = 0; i < words; i++) {
            uint64_t word = atomic_load_explicit(&copy[i], memory_order_acquire);
            memcpy((uint8_t *)to + i * sizeof(word), &word, sizeof(word));
        }
        uint64_t after = atomic_load_explicit(&latch->version, memory_order_relaxed);
        /* the writer may already have begun to overwrite this copy */
        if (before != after) continue;
        if (version != NULL) *version = before;
        return true;
    }
    return false;
}
