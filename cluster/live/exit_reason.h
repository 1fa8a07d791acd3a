/* cluster/live/exit_reason.h - explains why a peer has exited, using its last message, its signal
 * or its exit code. The peers' stderr goes to an unnamed file, because a dashboard may use the
 * terminal. */
#ifndef CLUSTER_LIVE_EXIT_REASON_H
#define CLUSTER_LIVE_EXIT_REASON_H

#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/* Write the reason to `text`. `stderr_fd` is the file with the peers' stderr, and `offset` is its
 * size when the peer was started. */
void exit_reason_describe(int stderr_fd, off_t offset, uint32_t peer, const siginfo_t *info,
                          char *text, size_t size);

/* Describe only the signal or exit code, without the peer's last message. */
void exit_status_describe(const siginfo_t *info, char *text, size_t size);

#endif
