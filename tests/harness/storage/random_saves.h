/* tests/harness/storage/random_saves.h - an endless, repeatable sequence of saves, and the expected
 * content of the disk.
 * Owns   a model of one peer's disk, and the random saves that change it: appends, truncations,
 *        terms and votes, entries from 0 bytes to 64 KiB.
 * Leaves the disk itself to the test.
 * Always the same seed and step give the same save in every process. */
#ifndef TESTS_HARNESS_STORAGE_RANDOM_SAVES_H
#define TESTS_HARNESS_STORAGE_RANDOM_SAVES_H

#include "node/storage/disk.h"

struct model_entry;
struct random_saves {
    uint64_t seed, step;
    uint64_t term;
    uint32_t voted_for;
    struct model_entry *log; /* the entry with index i is log[i - 1] */
    uint64_t count, capacity;
    uint64_t released;     /* entries up to this index are not compared; the test may set it */
    struct disk_save next; /* the result of random_saves_next; owns its data and entries */
    struct entry *entries;
    struct model_entry *additions;
    uint8_t *data;
};

void random_saves_open(struct random_saves *saves, uint64_t seed);
void random_saves_close(struct random_saves *saves);
/* Return the next save. Until random_saves_advance is called, this function returns the same save
 * again. */
const struct disk_save *random_saves_next(struct random_saves *saves);
/* Return the id of a snapshot that contains all entries up to `released`. */
struct snapshot_id random_saves_base(const struct random_saves *saves);
/* Apply the next save to the model. */
void random_saves_advance(struct random_saves *saves);
/* Compare the log on disk, including its end, with the model. Return a description of the
 * difference, or NULL. */
const char *random_saves_compare(const struct random_saves *saves, const struct disk *disk);
/* Like random_saves_compare, but also compare the result of `load`. */
const char *random_saves_compare_opened(const struct random_saves *saves, const struct disk *disk,
                                        const struct restart_state *found);

#endif
