/* host/shared/request_set.c - a Bloom filter with one hash function, in shared memory (RQ1). */
#include "host/shared/request_set.h"

#include <stdatomic.h>
#include <sys/mman.h>
#include <xxhash.h>

enum { BITS = 1 << 20 };

struct request_set {
    atomic_bool has_client[UINT8_MAX + 1];
    _Atomic uint64_t words[BITS / 64];
};

struct request_set *request_set_new(void)
{
    void *memory = mmap(NULL, sizeof(struct request_set), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) check_out_of_memory();
    return memory;
}

void request_set_free(struct request_set *set)
{
    if (set != NULL) munmap(set, sizeof(*set));
}

static uint64_t bit_of(uint32_t client, uint64_t request)
{
    CHECK(client <= UINT8_MAX);
    return XXH3_64bits_withSeed(&request, sizeof(request), client) % BITS;
}

void request_set_add(struct request_set *set, uint32_t client, uint64_t request)
{
    uint64_t bit = bit_of(client, request);
    atomic_store(&set->has_client[client], true);
    atomic_fetch_or(&set->words[bit / 64], 1ull << bit % 64);
}

bool request_set_may_have(const struct request_set *set, uint32_t client, uint64_t request)
{
    uint64_t bit = bit_of(client, request);
    return atomic_load(&set->has_client[client]) &&
           (atomic_load(&set->words[bit / 64]) >> bit % 64 & 1);
}
