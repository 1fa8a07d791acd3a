/* base/last_error.h - lets a peer's process leave its fatal error in shared memory, so that the
 * supervisor can say why the process has ended.
 * Owns   one text for each process, in memory that the supervisor provides.
 * Leaves that memory, and reading it after the exit, to cluster/live/exit_reason.h. */
#ifndef BASE_LAST_ERROR_H
#define BASE_LAST_ERROR_H

#include <stdint.h>

struct last_error {
    char text[1024]; /* one line, or "" */
};

/* Keep the errors of this process in `shared` from now on. */
void last_error_attach(struct last_error *shared);
/* Keep the first line of `text`. Do nothing before last_error_attach(). */
void last_error_keep(const char *text);
/* Keep an error, and print it on stderr after the name of the peer. */
void last_error_report(uint32_t peer, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#endif
