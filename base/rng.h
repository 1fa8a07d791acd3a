/* base/rng.h - seeded pseudorandom numbers (splitmix64). The same seed gives the same run on every
 * machine. Don't use them for secrets. A generator is a single number, so each link can have its
 * own. */
#ifndef BASE_RNG_H
#define BASE_RNG_H

#include "base/base.h"

struct rng {
    uint64_t state;
};

/* Initialize a generator. Each combination of (seed, a, b), such as (seed, from, to), yields a
 * different sequence. */
void rng_seed(struct rng *rng, uint64_t seed, uint64_t a, uint64_t b);
uint64_t rng_next(struct rng *rng);
/* Return a uniformly distributed number between `low` and `high`, inclusive. */
uint64_t rng_range(struct rng *rng, uint64_t low, uint64_t high);
/* Return true with a probability of `ppm` parts per million. */
bool rng_chance(struct rng *rng, uint32_t ppm);
/* Map random bits to a uniformly distributed number between `low` and `high`, inclusive. */
uint64_t rng_scale(uint64_t bits, uint64_t low, uint64_t high);

#endif
