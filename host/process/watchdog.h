/* host/process/watchdog.h - limits the memory and the threads of all processes of a node together.
 * Resource limits apply to single processes, and an ordinary user may be unable to create cgroups.
 * Leaves ending the watchdog, and the rest of a killed node, to host/process/reaper.h. */
#ifndef HOST_PROCESS_WATCHDOG_H
#define HOST_PROCESS_WATCHDOG_H

#include "base/base.h"

enum { WATCHDOG_THREADS = 512 };

/* Start a process that measures the caller's process group, except for its leader, twice a second.
 * If a limit is exceeded, it writes the reason to stderr and kills the caller. Return false and set
 * errno if no process can be started. */
bool watchdog_start(uint64_t memory_bytes);

#endif
