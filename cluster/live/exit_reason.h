/* cluster/live/exit_reason.h - explains why a peer has exited, using its last message, its signal
 * or its exit code. */
#ifndef CLUSTER_LIVE_EXIT_REASON_H
#define CLUSTER_LIVE_EXIT_REASON_H

#include "base/last_error.h"

#include <signal.h>
#include <stddef.h>

/* Return an empty error for each peer ID, in memory that forked processes share. Aborts if out of
 * memory. */
struct last_error *exit_errors_new(void);
void exit_errors_free(struct last_error *errors);

/* Write the reason to `text`. The process that was attached to `error` must have exited. */
void exit_reason_describe(const struct last_error *error, const siginfo_t *info, char *text,
                          size_t size);

/* Describe only the signal or exit code, without the peer's last message. */
void exit_status_describe(const siginfo_t *info, char *text, size_t size);

#endif
