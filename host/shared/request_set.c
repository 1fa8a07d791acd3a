/* host/shared/request_set.c - a Bloom filter with one hash function, in shared memory (RQ1). */
#include "host/shared/request_set.h"

#include <stdatomic.h>
#include <sys/mman.h>
#include <xxhash.h>

enum { BITS = 1 << 20 };

struct request_set {
    bool expects_earlier;
    _Atomic uint64_t oldest, newest;          /* of all sessions, or 0 */
    _Atomic uint64_t sessions[UINT8_MAX + 1]; /* the newest of each endpoint, or 0 */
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

void request_set_expect_earlier(struct request_set *set)
{
    set->expects_earlier = true;
}

static uint64_t bit_of(uint64_t session, uint64_t request)
{
    return XXH3_64bits_withSeed(&request, sizeof(request), session) % BITS;
}

/* A delayed request can arrive after one of a newer client, and nodes add them at the same time. */
static void keep_newest(_Atomic uint64_t *kept, uint64_t session)
{
    uint64_t old = atomic_load(kept);
    while (old < session && !atomic_compare_exchange_weak(kept, &old, session)) continue;
}

static void keep_oldest(_Atomic uint64_t *kept, uint64_t session)
{
    uint64_t old = atomic_load(kept);
    while ((old == 0 || old > session) && !atomic_compare_exchange_weak(kept, &old, session))
        continue;
}

void request_set_add(struct request_set *set, uint32_t endpoint, uint64_t session, uint64_t request)
{
    CHECK(endpoint < COUNT(set->sessions));
    CHECK(session != 0);

    uint64_t bit = bit_of(session, request);
    atomic_fetch_or(&set->words[bit / 64], 1ull << bit % 64);
    keep_newest(&set->sessions[endpoint], session);
    keep_newest(&set->newest, session);
    keep_oldest(&set->oldest, session);
}

enum request_origin request_set_find(const struct request_set *set, uint64_t session,
                                     uint64_t request, uint32_t *endpoint)
{
    /* an earlier start has higher sessions if the machine's clock has gone back */
    bool is_of_this_start = session != 0 && session >= atomic_load(&set->oldest) &&
                            session <= atomic_load(&set->newest);
    if (!is_of_this_start)
        return set->expects_earlier ? REQUEST_OF_FORMER_CLIENT : REQUEST_NEVER_SENT;

    uint64_t bit = bit_of(session, request);
    if ((atomic_load(&set->words[bit / 64]) >> bit % 64 & 1) == 0) return REQUEST_NEVER_SENT;

    for (*endpoint = 0; *endpoint < COUNT(set->sessions); ++*endpoint)
        if (atomic_load(&set->sessions[*endpoint]) == session) return REQUEST_OF_CLIENT;
    return REQUEST_OF_FORMER_CLIENT;
}
