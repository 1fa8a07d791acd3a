/* cluster/sim/checks/command_outcomes.h - remembers which commands are committed, and which ones
 * were reported to clients as failed. Commands are identified by session and sequence number. */
#ifndef CLUSTER_SIM_CHECKS_COMMAND_OUTCOMES_H
#define CLUSTER_SIM_CHECKS_COMMAND_OUTCOMES_H

#include "base/raft/raft_types.h"
#include "node/kv.h"

struct command_outcome;
struct command_outcomes { /* a zero-initialized table is empty */
    struct command_outcome *table;
};

void command_outcomes_free(struct command_outcomes *outcomes);
/* Record that an entry is committed. Return false if a client was told that the command in this
 * entry had failed; `command` then contains the command. */
bool command_outcomes_commit(struct command_outcomes *outcomes, const struct entry *entry,
                             struct kv_command *command);
/* Record that a client was told that its command had failed. Return false if it is committed. */
bool command_outcomes_refuse(struct command_outcomes *outcomes, uint64_t session,
                             uint64_t sequence);
bool command_outcomes_is_committed(struct command_outcomes *outcomes, uint64_t session,
                                   uint64_t sequence);

#endif
