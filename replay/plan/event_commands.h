/* replay/plan/event_commands.h - rebuilds the command log of a recording that has none, such as one
 * from version 1.4. The events lack long commands, changes, and the peer after a write's `on`. */
#ifndef REPLAY_PLAN_EVENT_COMMANDS_H
#define REPLAY_PLAN_EVENT_COMMANDS_H

#include "replay/record/recording.h"

/* Return a text like that of struct command_log. The caller frees it. */
char *event_commands_print(const struct recording *recording);

#endif
