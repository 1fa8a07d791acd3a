/* cluster/live/session_numbers.h - numbers for new clients, which differ from those of all earlier
 * starts. Stored data remembers clients, and takes a write of a known client for a repeat. A stored
 * counter could be lost or restored from a backup, so the numbers come from the wall clock.
 * Only the supervisor may ask for one; otherwise, two processes could get the same number. */
#ifndef CLUSTER_LIVE_SESSION_NUMBERS_H
#define CLUSTER_LIVE_SESSION_NUMBERS_H

#include <stdint.h>

/* Return a session for Ringside's own Raft. The numbers rise, as node/kv.h requires. */
uint64_t session_number_for_raft(void);
/* Return a session above `last` for users' nodes. It has at most 41 bits, so that a client's name
 * is exact as a JSON number. This may sleep for 1 ms. */
uint64_t session_number_for_nodes(uint64_t last);

#endif
