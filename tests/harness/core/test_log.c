/* tests/harness/core/test_log.c - an array of entries, each with a hash of all entries up to it. */
#include "tests/harness/core/test_log.h"
#include "base/rng.h"

#include <stdlib.h>

void test_log_free(struct test_log *log)
{
    free(log->entries);
    *log = (struct test_log){ 0 };
}

void test_log_append(struct test_log *log, uint64_t term, uint64_t id)
{
    if (log->count == log->capacity) {
        log->capacity = log->capacity == 0 ? 32 : 2 * log->capacity;
        log->entries = realloc(log->entries, log->capacity * sizeof(*log->entries));
        CHECK(log->entries != NULL);
    }
    uint64_t before = log->count == 0 ? 0 : log->entries[log->count - 1].prefix_hash;
    struct rng rng;
    rng_seed(&rng, before, term, id);
    log->entries[log->count++] =
        (struct test_entry){ .term = term, .id = id, .prefix_hash = rng.state };
}

void test_log_truncate(struct test_log *log, uint64_t from)
{
    CHECK(from >= 1);
    if (from <= log->count) log->count = from - 1;
}

void test_log_copy(struct test_log *to, const struct test_log *source, uint64_t from)
{
    test_log_truncate(to, from);
    while (to->count < source->count)
        test_log_append(to, source->entries[to->count].term, source->entries[to->count].id);
}

bool test_log_matches(const struct test_log *a, const struct test_log *b, uint64_t index)
{
    if (index == 0) return true;
    if (index > a->count || index > b->count) return false;
    return a->entries[index - 1].prefix_hash == b->entries[index - 1].prefix_hash;
}
