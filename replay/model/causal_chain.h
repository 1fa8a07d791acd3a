/* replay/model/causal_chain.h - the events of a recording that explain its failure: the votes of a
 * term with two leaders, the history of a lost entry, the operations that contradict each other, or
 * the faults and rejections before an expectation failed.
 * Owns   struct causal_chain.
 * Leaves filling it to replay/explain/causal_chain/chain_search.h, and drawing to
 *        viz/paint/panes/lanes_pane.c, viz/paint/panes/events_pane.c and viz/export/chart.h. */
#ifndef REPLAY_MODEL_CAUSAL_CHAIN_H
#define REPLAY_MODEL_CAUSAL_CHAIN_H

#include "base/results/violation.h"
#include "replay/model/space_time.h"

enum { CHAIN_MAX = 32 };
struct causal_chain {
    bool is_known;  /* the recording has been searched */
    uint64_t index; /* the log index that the violation names, or 0 */
    uint64_t end;   /* the position of the failure in the recording, or 0 */
    /* If the run continued past a broken rule to show the harm: that rule, and the position at
     * which it was broken. Otherwise, FAILURE_NONE and 0. */
    enum failure_kind ignored;
    uint64_t ignored_at;
    uint32_t count;
    struct space_time_row row[CHAIN_MAX]; /* one event in each row, oldest first */
    uint32_t plan_line[CHAIN_MAX]; /* for each fault, the line of the plan that injected it, or 0 */
    bool by_stale_leader[CHAIN_MAX]; /* a stale leader reported the event */
};

/* Return true if `event`, as reported by one of `peers`, is part of the causal chain. */
bool chain_contains(const struct causal_chain *chain, const struct trace_event *event,
                    peer_set peers);

#endif
