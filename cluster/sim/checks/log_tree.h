/* cluster/sim/checks/log_tree.h - the terms in all logs, as far as AppendEntries have shown them.
 *
 * Two logs with the same entry agree up to that entry [R §5.3], so all logs form one tree. If we
 * know where each term begins and which term precedes it, the last entry of a log says what all
 * others are.
 *
 * Always (LT1) an answer is either certain, or TERM_UNKNOWN. */
#ifndef CLUSTER_SIM_CHECKS_LOG_TREE_H
#define CLUSTER_SIM_CHECKS_LOG_TREE_H

#include "base/events/rpc_facts.h"

enum { TERM_UNKNOWN = -1 };

struct log_tree { /* starts zeroed */
    struct branch *branches;
    int64_t first_index; /* the lowest of any entry; valid if there are branches */
};

void log_tree_free(struct log_tree *tree);
/* Add an entry, whose term is positive. `term_before` is that of the entry before it, or
 * TERM_UNKNOWN. Return false if this contradicts an earlier call. */
[[nodiscard]] bool log_tree_add(struct log_tree *tree, struct log_place entry, int64_t term_before);
/* Return the term at `index` in the log that ends with `end`, 0 if it has no such entry, or
 * TERM_UNKNOWN (LT1). */
int64_t log_tree_term_at(const struct log_tree *tree, struct log_place end, int64_t index);
/* Return the entry before the first one of `term`. Its term can be 0 or TERM_UNKNOWN. */
struct log_place log_tree_previous_term(const struct log_tree *tree, int64_t term);
/* Return the last entry that both logs are known to have. Its term is 0 if there is none. */
struct log_place log_tree_shared(const struct log_tree *tree, struct log_place a,
                                 struct log_place b);

#endif
