/* host/preload/polls.h - waits for descriptors in virtual time.
 * Owns   poll(), select() and epoll_wait(), with their variants.
 * Leaves reading to host/preload/transfers.h. */
#ifndef HOST_PRELOAD_POLLS_H
#define HOST_PRELOAD_POLLS_H

/* Wait until a read would not block. Return false and set errno if a signal ends the wait. The
 * caller must have the turn. */
bool polls_await_input(int fd);

#endif
