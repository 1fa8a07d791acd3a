/* tests/harness/history_gen.h - generates histories for a correct store, or for one that returns a
 * stale value once. Tests and the benchmark use them.
 * Owns   clients whose operations overlap. Each operation takes effect at a random time between its
 *        call and its return.
 * Leaves the verdict to check/history/linearizable.h.
 * Always - the same options produce the same history
 *        - a history is linearizable if and only if `stale` is false. */
#ifndef TESTS_HARNESS_HISTORY_GEN_H
#define TESTS_HARNESS_HISTORY_GEN_H

#include "check/history/linearizable.h"

struct history_options {
    const char *name;
    uint64_t seed, operations, clients, keys;
    uint64_t values; /* number of distinct values, or 0 if each write has a unique value */
    /* fraction of operations with an unknown outcome; half of those take effect */
    uint32_t unknown_ppm;
    uint32_t gets, puts, appends, cas, dels; /* relative frequencies */
    bool stale; /* make one of the last gets return an old value; `values` must then be 0 */
    enum linearizable_verdict verdict; /* the expected verdict */
};

/* Initialize `history` and fill it. Aborts if out of memory. */
void history_generate(const struct history_options *options, struct history *history);

#endif
