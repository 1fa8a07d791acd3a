/* replay/plan/role_drift.h - finds out when a plan that names roles may leave the recorded course.
 *
 * `follower` means a random follower, which is harmless while all followers are alike. But
 * `isolate follower` and `kill follower` may have hit one peer in the recording, and hit two in the
 * next run. Even a correct program may then lack a majority until the faults are repaired.
 *
 * Owns   this decision, which needs only the commands.
 * Leaves choosing the roles to cluster/live/command_logger.h. */
#ifndef REPLAY_PLAN_ROLE_DRIFT_H
#define REPLAY_PLAN_ROLE_DRIFT_H

#include "fault/command.h"

/* Set `lacks_roles` before the first command, and the other members to false. */
struct role_drift {
    bool lacks_roles; /* numbers stand for peers that no role has fitted */
    bool has_link_faults, has_pauses, has_disk_faults; /* these tell live peers apart */
    bool has_drifted; /* the current faults may differ from those of the recording */
};

/* Add the plan's next command. Return true if it may have another outcome than in the recording. */
bool role_drift_add(struct role_drift *drift, const struct command *command);

#endif
