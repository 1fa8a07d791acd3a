/* sim/node_recovery.h - tells the oracle what a user's node has found on its disk after a restart.
 * A node that is killed between a write and its state report has stored more than the oracle knows.
 * Owns   finding the unreported write.
 * Leaves checking it to sim/oracle.h, and a lost term or vote to check/safety.h. */
#ifndef SIM_NODE_RECOVERY_H
#define SIM_NODE_RECOVERY_H

#include "node/external/recovered_state.h"

/* The function of a struct recovery_handler, whose context is a struct world. */
void node_recovery_update_oracle(void *context, const struct recovered_state *state);

#endif
