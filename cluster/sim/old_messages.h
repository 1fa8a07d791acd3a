/* cluster/sim/old_messages.h - the messages that a link remembers for `dup PERCENT old`.
 *
 * Raft must survive any message that was ever sent, at any later time [R §2]. A long delay rarely
 * tests that: a reply from term 2 matters only in the round trip after its receiver has won term 4.
 * So a link keeps copies, and the network delivers them again at such moments.
 *
 * A sample of all messages would consist of heartbeats. So a link keeps two messages of each type:
 * the latest, and a random one. A granted vote and a refusal are different types, and so are
 * appends with and without entries.
 *
 * A message that is no RPC of Raft may be a forwarded write. Each copy of that causes an entry, and
 * so more messages and more copies. To end that chain, it is repeated only a few times.
 *
 * Owns   the copies of one link, and the choice among them.
 * Leaves the decision when to deliver one to cluster/sim/network.h. */
#ifndef CLUSTER_SIM_OLD_MESSAGES_H
#define CLUSTER_SIM_OLD_MESSAGES_H

#include "base/rng.h"
#include "cluster/sim/encoded_packet.h"

enum { OLD_TYPES_MAX = 16 }; /* a link forgets messages of further types */

struct old_messages { /* a zeroed struct is empty */
    uint32_t count;
    struct old_type {
        uint64_t key;
        uint64_t sent;   /* the number of messages of this type */
        uint64_t term;   /* of `latest` */
        uint32_t copies; /* how often this type was chosen since `latest` was sent */
        struct encoded_packet *latest, *sample;
    } types[OLD_TYPES_MAX];
};

/* Remember a packet, which the caller keeps. Return true if it is the first of its type in its
 * term. Abort if out of memory. */
bool old_messages_add(struct old_messages *old, const struct encoded_packet *encoded,
                      struct rng *rng);
/* Return a message of a random type, or NULL. It lasts until the next is added. */
const struct encoded_packet *old_messages_choose(struct old_messages *old, struct rng *rng);
/* Free the copies, and `old` itself, which may be NULL. */
void old_messages_free(struct old_messages *old);

#endif
