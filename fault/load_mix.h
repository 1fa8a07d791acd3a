/* fault/load_mix.h - chooses the random operations of a load, for real processes and for the
 * simulator.
 * Owns   the choice of the next operation and its key, the values to write, which are unique, and
 *        the value that a cas expects.
 * Leaves scheduling and recording operations to cluster/live/load/load_process.h and
 *        cluster/sim/workload.h.
 * Always (LI1) every kind of operation in the load can be chosen. A cas needs a value to expect. If
 *              no value of the key is known, a put replaces the cas. */
#ifndef FAULT_LOAD_MIX_H
#define FAULT_LOAD_MIX_H

#include "base/rng.h"
#include "fault/command.h"

struct load_mix {
    uint32_t ops; /* bit mask of enum load_op */
    uint32_t keys;
    bool has_numbers; /* true if keys and short values are numbers, which many nodes need */
    /* for each key, the last value read or written, or NULL if it is unknown or absent */
    char **last_values;
};

void load_mix_open(struct load_mix *mix, uint32_t ops, uint32_t keys);
void load_mix_close(struct load_mix *mix);
/* Choose a random key. Keys are numbered from 1. */
uint32_t load_mix_draw_key(const struct load_mix *mix, struct rng *rng);
/* Choose a random operation for a key. */
enum operation_kind load_mix_draw(const struct load_mix *mix, struct rng *rng, uint32_t key);
/* Return a new value, padded to `bytes` bytes unless it is a number. The client number and the
 * operation number make it unique. The caller frees it. */
char *load_mix_value(const struct load_mix *mix, uint32_t client, uint64_t operation, size_t bytes);
/* Remove the padding from all values in `text`. Appends can leave several values in one string.
 * This keeps the history small even when values are large, and equal values remain equal. Long
 * padding leaves its length, so that a truncated value remains different. */
void load_mix_shorten(char *text);
/* Return the value that a cas on the key expects. */
const char *load_mix_expected(const struct load_mix *mix, uint32_t key);
/* Remember the result of an operation that succeeded. `found` is true if a get or del found the
 * key, or if a cas replaced the value. `value` is the value that was read or written. It is not
 * null-terminated. */
void load_mix_record_result(struct load_mix *mix, enum operation_kind operation, uint32_t key,
                            bool found, const char *value, size_t bytes);

#endif
