/* host/process/sandbox.h - the sandbox for untrusted nodes, built with bubblewrap
 * (docs/grading.md).
 * Owns   the files that a node can see, its environment, and the system calls that it cannot use.
 * Leaves pipes to host/process/child.h, and the total use of memory to host/process/watchdog.h.
 * Always (SX1) a node reads only the system and `readable`, and writes only to its directory and to
 *              a private /tmp
 *        (SX2) it reaches no network, no terminal, and no process that it has not started
 *        (SX3) its processes stay in their process group, which Ringside pauses and measures
 *        (SX4) its directory has the same path inside and outside, and contains no symbolic links
 *              or special files, so host/disk/node_disk.h can work on it from outside. */
#ifndef HOST_PROCESS_SANDBOX_H
#define HOST_PROCESS_SANDBOX_H

#include "base/base.h"
#include "base/err.h"

enum { SANDBOX_PATHS_MAX = 32 };

struct sandbox {
    uint64_t memory_bytes;             /* limit for all processes of one node */
    char *readable[SANDBOX_PATHS_MAX]; /* real paths; sandbox_free() frees them */
    size_t readable_count;
};

/* Let nodes read a file or a directory. Return ERR_INPUT if it does not exist, or if it contains
 * the files or sockets of other clusters. */
err_t sandbox_allow(struct sandbox *sandbox, const char *path);
/* Allow each file and directory that is a word of `command`. Also return ERR_INPUT for a symbolic
 * link whose target is not readable yet, because a submission could point it anywhere. */
err_t sandbox_allow_command(struct sandbox *sandbox, const char *command);
void sandbox_free(struct sandbox *sandbox);

/* Ask bubblewrap for its version, which decides how sandbox_exec() calls it. Call this once, before
 * any process is forked for a sandbox. Return false if bubblewrap is not installed. */
bool sandbox_find_bubblewrap(void);
/* Replace this process with `sh -c SCRIPT` in a new sandbox. `directory` is the node's directory,
 * or NULL. After an error, write one line to stderr and exit. Call this after reaper_fork(). */
[[noreturn]] void sandbox_exec(const struct sandbox *sandbox, const char *directory,
                               const char *script);

#endif
