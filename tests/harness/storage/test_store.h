/* tests/harness/storage/test_store.h - creates a store for a test, and runs code in child processes
 * that may crash.
 * Owns   a temporary directory or an unnamed file. test_store_close removes it and its contents. */
#ifndef TESTS_HARNESS_STORAGE_TEST_STORE_H
#define TESTS_HARNESS_STORAGE_TEST_STORE_H

#include "node/storage/journal.h"

#include <sys/types.h>

struct test_store_mode {
    const char *name;
    bool unnamed, durable;
};
#define TEST_STORE_MODES 4
extern struct test_store_mode test_store_modes[TEST_STORE_MODES];

struct test_store {
    char directory[64];
    struct store_config config; /* the store's configuration: it belongs to peer 1 of 3 */
};
void test_store_open(struct test_store *store, const struct test_store_mode *mode);
void test_store_close(struct test_store *store);
/* Open and load the store. Abort with a message on failure. */
struct disk test_store_disk(const struct test_store *store, struct restart_state *found);
/* Write `save` to the disk. Abort with a message on failure. */
void test_store_save(const struct disk *disk, const struct disk_save *save);
/* Save a vote for peer 2 and entries first..last of `term`, each `bytes` bytes long. */
void test_store_fill(const struct disk *disk, uint64_t first, uint64_t last, uint64_t term,
                     uint32_t bytes);

/* An assertion for functions that run in a child process, where cmocka's assertions do not work. If
 * the condition is false, the function returns it as a string. */
#define TRY(condition)                                                                             \
    do {                                                                                           \
        if (!(condition)) return #condition;                                                       \
    } while (0)
/* Run `body` in a child process. Return NULL, the failed condition, or how the child died. */
const char *child_run(const char *(*body)(void *context), void *context);
/* Start `body` in a child process and return immediately. Stop the child with child_kill(). */
pid_t child_begin(const char *(*body)(void *context), void *context);
/* Send SIGKILL and wait for the child. Return false if it was already dead. */
bool child_kill(pid_t pid);
/* Functions for child_run return this string if they cannot run on this machine. */
extern const char *const child_skip;

#endif
