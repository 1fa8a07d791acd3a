/* tests/harness/storage/test_snapshots.h - a real snapshot store with blocking calls, and snapshots
 * whose records depend only on their index. Functions that return int return 0 or an errno
 * value. */
#ifndef TESTS_HARNESS_STORAGE_TEST_SNAPSHOTS_H
#define TESTS_HARNESS_STORAGE_TEST_SNAPSHOTS_H

#include "node/storage/snapshot_store.h"

#include <semaphore.h>

struct test_snapshots {
    struct snapshots store; /* `state` is NULL if the store is closed */
    struct snapshot_id id;  /* the current snapshot */
    sem_t ready;
};

/* Open and load the store. Close it even after an error. */
err_t test_snapshots_open(struct test_snapshots *snapshots, const struct store_config *config);
void test_snapshots_close(struct test_snapshots *snapshots);
int test_snapshots_write(struct test_snapshots *snapshots, struct entry_id last);
/* Send at most `chunks` chunks of the current snapshot. Return -1 if the sender finds damage. */
int test_snapshots_send(struct test_snapshots *from, struct test_snapshots *to, uint32_t chunks);
/* Look up and list all records. Fail the test if a result is wrong. Return false if any call has
 * reported damage. */
bool test_snapshots_check(struct test_snapshots *snapshots);

#endif
