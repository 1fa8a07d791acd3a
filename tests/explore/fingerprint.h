/* tests/explore/fingerprint.h - computes fingerprints that are equal for all states that differ
 * only in peer ids.
 * Owns   the permutations of peers, and their effect on the words of tests/explore/state.h.
 * Leaves storing the fingerprints to tests/explore/visited.h.
 * Always -     a state has the same fingerprint after its peers are renamed. Peers are first sorted
 *              by properties that do not depend on ids. Of all permutations that keep this order,
 *              the one with the lowest hash gives the fingerprint
 *        (FN2) two different states have the same fingerprint with a probability of 2^-64. The
 *              probability that this happens anywhere among n states is n * n / 2^65, or 0.03% for
 *              10^8 states. */
#ifndef TESTS_EXPLORE_FINGERPRINT_H
#define TESTS_EXPLORE_FINGERPRINT_H

#include "tests/explore/state.h"

enum { PERMUTATIONS_MAX = 120 }; /* the number of permutations of STATE_PEERS peers */
struct symmetry {
    uint32_t peers, permutations; /* number of permutations; if it is 1, peers are not renamed */
    /* the old index of each peer, for each permutation */
    uint8_t old_index[PERMUTATIONS_MAX][STATE_PEERS];
    /* for each permutation: maps three packed 3-bit ids to their new values */
    uint16_t ids[PERMUTATIONS_MAX][512];
    uint8_t sets[PERMUTATIONS_MAX][32]; /* for each permutation: renames a set of peers */
    /* for each permutation: maps the sender and the receiver of a message to their new ids */
    uint8_t ends[PERMUTATIONS_MAX][64];
    /* for each peer: maps three packed ids to a code that says whether each id is 0, this peer or
     * another peer */
    uint8_t relation[STATE_PEERS][512];
};
/* Prepare the permutations. If `use_symmetry` is false, peers are not renamed. */
void symmetry_init(struct symmetry *symmetry, uint32_t peers, bool use_symmetry);
uint64_t state_fingerprint(const struct symmetry *symmetry, const struct state *state);

#endif
