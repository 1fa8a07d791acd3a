/* replay/migration/old_commands.h - makes the plan and the commands of an old recording valid.
 * Owns   the spellings that plans no longer accept, and the log of commands for a recording of 1.0
 *        to 1.4, which has only events. */
#ifndef REPLAY_MIGRATION_OLD_COMMANDS_H
#define REPLAY_MIGRATION_OLD_COMMANDS_H

#include "replay/record/recording.h"

/* Return a recorded plan in today's spellings. Each line keeps its number. The caller frees it. */
char *old_commands_respell(const char *plan);

/* Return true if the event may stand for a command that a user has typed. */
bool old_commands_is_typed(const struct trace_event *event);
/* Return a text like that of struct command_log for these events. It lacks long commands, changes
 * of the members, and the peer after a write's `on`. The caller frees it. */
char *old_commands_rebuild_log(const struct recording_header *header,
                               const struct trace_event *events, size_t count);

#endif
