/* tests/harness/heal_world.h - removes all faults from a simulated cluster, and checks that its
 * peers recover. */
#ifndef TESTS_HARNESS_HEAL_WORLD_H
#define TESTS_HARNESS_HEAL_WORLD_H

#include "cluster/sim/world.h"

/* Remove all faults from links and disks, and resume or restart all peers. Clock rates do not
 * change. */
void heal_world(struct world *world);
/* Remove the faults from all links. */
void heal_links(struct world *world);
/* Return true if all peers follow one leader, and all logs are equal, stored, committed and
 * applied. */
bool world_has_converged(const struct world *world);

#endif
