/* tests/harness/core/test_log.h - a log for tests: each entry has an identity, and each prefix has
 * a hash.
 * Owns   struct test_log, a growing array. The entry with index i is entries[i - 1]. The core's own
 *        log contains only terms.
 * Leaves the rules for logs to tests/harness/core/core_checker.h. */
#ifndef TESTS_HARNESS_CORE_TEST_LOG_H
#define TESTS_HARNESS_CORE_TEST_LOG_H

#include "base/base.h"

struct test_entry {
    uint64_t term;
    /* a stand-in for the entry's content; unique to each entry a leader creates */
    uint64_t id;
    uint64_t prefix_hash; /* hash of this entry and all entries before it */
};
struct test_log {
    struct test_entry *entries;
    uint64_t count, capacity;
};

void test_log_free(struct test_log *log);
void test_log_append(struct test_log *log, uint64_t term, uint64_t id);
/* Remove all entries from index `from` on. `from` may be past the end. */
void test_log_truncate(struct test_log *log, uint64_t from);
/* Copy the entries of `source` to `to`, starting with index `from`. The earlier entries must
 * already be equal. */
void test_log_copy(struct test_log *to, const struct test_log *source, uint64_t from);
/* Return true if both logs have an entry at `index` and are equal up to that entry. */
bool test_log_matches(const struct test_log *a, const struct test_log *b, uint64_t index);

#endif
