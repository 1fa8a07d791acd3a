/* node/storage/fault_guard.h - survives invalid memory accesses in code that reads a mapped file.
 * LMDB follows the offsets in a damaged page wherever they point, and a file can shrink or become
 * unreadable while it is mapped.
 * Owns   the handlers for SIGSEGV, SIGBUS and SIGFPE. Other faults go to the previous handlers. */
#ifndef NODE_STORAGE_FAULT_GUARD_H
#define NODE_STORAGE_FAULT_GUARD_H

#include "base/base.h"

/* Install the handlers, unless they are installed. Call this before starting other threads. */
void fault_guard_install(void);
/* Return body(context), or `failure` if the body causes a fault or calls fault_guard_fail(). In
 * that case, the body's resources are not released. Any thread may call this. */
int fault_guard_run(int (*body)(void *context), void *context, int failure);
/* Leave the body that this thread is running. Return if there is none. */
void fault_guard_fail(void);

#endif
