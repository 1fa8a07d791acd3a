/* base/raft/features.h - the parts of Ongaro's thesis that a cluster can switch on. If all members
 * are 0, the peers run the Raft of the paper. All peers of a cluster must have the same
 * features. */
#ifndef BASE_RAFT_FEATURES_H
#define BASE_RAFT_FEATURES_H

#include "base/base.h"

/* How a peer answers a read: through the log [R §8], with ReadIndex [T §6.4], or with a lease
 * [T §6.4.1]. */
#define READ_MODE_LIST(X) X(LOG, 0, "log") X(INDEX, 1, "index") X(LEASE, 2, "lease")
#define READ_MODE_ENUM(name, number, ...) READS_##name = (number),
enum read_mode { READ_MODE_LIST(READ_MODE_ENUM) READ_MODE_COUNT = ROW_COUNT(READ_MODE_LIST) };
#undef READ_MODE_ENUM

/* Leases are safe only if the rate of every clock is within this bound of true time. */
#define LEASE_DRIFT_PERCENT 5u

struct features {
    bool pre_vote; /* [T §9.6] */
    /* A leader that does not hear from a quorum steps down [T §6.2]. In return, peers that hear
     * from a leader vote for no other candidate [T §4.2.3]. Leases need this. */
    bool check_quorum;
    enum read_mode reads;
};

#endif
