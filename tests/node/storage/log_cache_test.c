/* tests/node/storage/log_cache_test.c - the log cache keeps each entry's data intact while entries
 * are appended, truncated and trimmed. */
#include "base/rng.h"
#include "node/storage/log_cache.h"
#include "tests/harness/group.h"

#include <string.h>

enum { STEPS = 5000, LARGE_BYTES = 40000 };

/* Each entry gets a term of its own, which determines its size and contents. The sizes include 0,
 * and more than one block of the cache can hold. */
static struct entry entry_of_term(uint64_t term)
{
    static uint8_t data[LARGE_BYTES];
    static const uint32_t sizes[] = { 100, 0, 1, 3000, LARGE_BYTES, 0, 9000, 20000, 7 };
    uint32_t bytes = sizes[term % COUNT(sizes)];
    memset(data, (uint8_t)term, bytes);
    return (struct entry){ term, ENTRY_OPAQUE, bytes, data };
}

static void assert_entries(const struct log_cache *cache, const uint64_t *terms)
{
    for (uint64_t index = cache->first_index; index <= cache->last_index; index++) {
        const struct entry *cached = log_cache_get(cache, index);
        struct entry expected = entry_of_term(terms[index]);
        assert_int_equal(cached->term, expected.term);
        assert_int_equal(cached->bytes, expected.bytes);
        assert_int_equal(memcmp(cached->data, expected.data, expected.bytes), 0);
    }
}

static void entries_survive_changes_at_both_ends(void **state)
{
    static uint64_t terms[STEPS + 1]; /* by index */
    struct log_cache cache;
    struct rng rng;
    UNUSED(state);
    rng_seed(&rng, 1, 0, 0);
    log_cache_init(&cache, 0);

    for (uint64_t step = 1; step <= STEPS; step++) {
        uint64_t choice = rng_range(&rng, 0, 9);
        uint64_t behind = rng_range(&rng, 0, MIN_OF(cache.last_index, 5));
        if (choice == 0) {
            log_cache_truncate(&cache, cache.last_index + 1 - behind);
        } else if (choice == 1) {
            log_cache_trim(&cache, cache.last_index - behind, rng_range(&rng, 0, 1) * LARGE_BYTES);
        } else {
            struct entry entry = entry_of_term(step);
            log_cache_append(&cache, &entry);
            terms[cache.last_index] = step;
        }
        assert_entries(&cache, terms);
    }
    log_cache_free(&cache); /* this checks that no block is left */
}

int main(void)
{
    GROUP_TEST(entries_survive_changes_at_both_ends);
    return group_run("log_cache");
}
