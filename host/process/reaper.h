/* host/process/reaper.h - a small process between Ringside and a node's program. It kills
 * everything that the program has started.
 * Owns   the program's process and all its descendants.
 * Leaves the command and its pipes to host/process/child.c.
 * Always (RR1) if either the program or the reaper's parent exits for any reason, all descendants
 *              of the program are killed. They cannot escape by leaving the process group, because
 *              the kernel reparents orphans to the reaper
 *        -     the reaper exits after all of them, with the program's exit code or signal. */
#ifndef HOST_PROCESS_REAPER_H
#define HOST_PROCESS_REAPER_H

#include <sys/types.h>

/* Like fork(), but with a new reaper as the child's parent. Return 0 in the child, and the reaper's
 * process ID in the caller. SIGTERM terminates the reaper and the child. The child belongs to the
 * caller's process group if `joins_group` is true, and otherwise to the reaper's. The reaper keeps
 * the descriptors in `keep` open until it exits, and closes all others. */
pid_t reaper_fork(bool joins_group, const int keep[2]);
/* Stop or continue all processes below the reapers that `host` has forked. The reapers keep
 * running (RR1). */
void reaper_pause_programs(pid_t host, bool is_paused);

#endif
