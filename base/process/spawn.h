/* base/process/spawn.h - starts child processes and reads the state of any process.
 * Always (PO1) a child is killed if its parent exits for any reason. */
#ifndef BASE_PROCESS_SPAWN_H
#define BASE_PROCESS_SPAWN_H

#include "base/err.h"
#include <limits.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/* Fork. The child has default signal handlers and its own process group, because Ctrl-C in the
 * terminal is meant only for its parent. Return 0 in the child, and the child's pid in the parent.
 * If fork() fails, return -1 and set errno. */
pid_t process_fork(void);
/* Look for a program in the PATH, as a shell does. Return false if there is none. */
bool process_find_program(const char *name, char path[PATH_MAX]);
/* Close all inherited descriptors except stdio and those in `keep`. */
void process_close_other_fds(const int *keep, size_t count);
/* Start a process that calls run(context) and exits with its result. `name` is the process name
 * that ps shows. If no process can be created, set *pid to 0 and return ERR_SYSTEM. */
err_t process_start(const char *name, int (*run)(void *context), void *context, pid_t *pid);
/* Kill the process, wait until it has exited, and set *pid to 0. If *pid is already 0, do
 * nothing. */
void process_kill(pid_t *pid);
/* Return ERR_SYSTEM if the wait status says that another process has killed the one that `name`
 * describes, as the kernel does if memory is short. Return ERR_OK if it has exited or crashed. */
err_t process_check_killer(const char *name, int status);
/* Return a descriptor that becomes readable when the process exits, or -1 and set errno. */
int process_open(pid_t pid);
/* Return the state that ps shows: T or t if the process is stopped, D if it is waiting for a disk,
 * or 0 if the state is unknown. */
char process_state(pid_t pid);
/* Return the CPU time of a process in ns, or 0 if it has exited. */
uint64_t process_cpu_ns(pid_t pid);

#endif
