/* fault/electable.h - which peers could win an election, judged by their logs [R §5.4.1].
 * Owns   the answer to the verb `electable`, and its wording. The answer ignores links, current
 *        terms and timers, because they only decide when a peer gets to ask for votes. All
 *        functions are pure. */
#ifndef FAULT_ELECTABLE_H
#define FAULT_ELECTABLE_H

#include "base/raft/configuration.h"

struct candidacy { /* what a running peer would enter an election with */
    struct entry_id last;
    uint64_t commit_index;
    struct configuration configuration;
};
struct prospects {
    peer_set winners, losers;
    peer_set dead, outsiders;      /* the peers that are not running, and that are not voters */
    peer_set paused;               /* they are judged as if they ran */
    peer_set newer[PEER_MAX + 1];  /* for each loser, its running voters that have newer logs */
    uint8_t missing[PEER_MAX + 1]; /* and how many votes it lacks */
};

/* Judge the peers 1..slots. `candidacies` is indexed by ID, and is read only for `running`. */
struct prospects electable_judge(const struct candidacy *candidacies, uint32_t slots,
                                 peer_set running);
/* Append one line that names the winners, and then why each other peer cannot win. */
void electable_describe(struct out *out, const struct prospects *prospects);

#endif
