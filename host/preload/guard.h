/* host/preload/guard.h - ends a node that gets around the library.
 *
 * The library sees only calls to libc. A program that sleeps or reads the clock with a system call
 * of its own would mix real and virtual time, and could fail a test through no fault of its own.
 * The library never makes these system calls itself, so a seccomp filter can trap them all.
 *
 * Owns   that filter, and the functions that start other processes.
 * Leaves a call that blocks for ever to Ringside, which notices that the turn does not end. */
#ifndef HOST_PRELOAD_GUARD_H
#define HOST_PRELOAD_GUARD_H

/* Call this before each read of the node's stdin. Until then, the process may be a wrapper, which
 * is free to start other programs. */
void guard_claim(void);
/* Return true if this process has not read that stdin, and has a child. */
bool guard_may_be_wrapper(void);

#endif
