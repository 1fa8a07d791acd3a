/* fault/node_restrictions.h - refuses the commands and settings that cannot work with a user's
 * nodes or servers. */
#ifndef FAULT_NODE_RESTRICTIONS_H
#define FAULT_NODE_RESTRICTIONS_H

#include "base/raft/preset.h"
#include "check/coverage.h"
#include "fault/command.h"

/* The operations that nodes support. A load omits all others. */
#define NODE_LOAD_OPS (LOAD_PUT | LOAD_GET | LOAD_CAS)
/* Return ERR_INPUT if the command does not work with the peers that `coverage` describes, in
 * virtual or real time. The context says why, and what to do instead. */
err_t node_restrictions_check(const struct command *command, struct coverage coverage,
                              bool is_virtual);
/* Return ERR_INPUT if no message of this kind of program can have one of these kinds. */
err_t node_restrictions_check_kinds(const struct kinds_list *list, enum program_kind program);
/* Return ERR_INPUT if the nodes do not obey a setting that is required (base/raft/steering.h). */
err_t node_restrictions_check_settings(const struct settings *settings, struct coverage coverage);

#endif
