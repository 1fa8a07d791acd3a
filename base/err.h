/* base/err.h - errors that are not bugs in Ringside. Functions return them, and callers add
 * context.
 * Always - a function that returns err_t has either succeeded (ERR_OK) or had no effect, unless
 *          its header says otherwise
 *        - each thread has one context: a message for the user about the thread's last error.
 *          It contains no control characters. */
#ifndef BASE_ERR_H
#define BASE_ERR_H

#include <errno.h>

/* the errno value for stored data that fails verification; ext4 and XFS use the same one */
#define EDAMAGED EUCLEAN

typedef enum {
    ERR_OK,
    ERR_EMPTY, /* nothing is available */
    ERR_FULL,
    ERR_CORRUPT, /* invalid data */
    ERR_TOO_LARGE,
    ERR_INPUT,   /* invalid input from the user */
    ERR_SYSTEM,  /* a system call failed */
    ERR_STORAGE, /* stored data is damaged or cannot be written */
    ERR_VERSION, /* the shared memory is from a different build */
    ERR_TIMEOUT,
    ERR_DOWN, /* the peer is dead or has not started yet */
} err_t;

/* Add a prefix to this thread's context ("path: ...: reason"). Return `err`. */
err_t err_prefix(err_t err, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Replace this thread's context. Call this where the error occurs. Return `err`. */
err_t err_set(err_t err, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Return this thread's context, outermost part first, or "" if there is none. */
const char *err_context(void);
/* Return the context without its prefixes. */
const char *err_cause(void);

#endif
