/* fault/change_order.h - turns a command such as `remove leader` into a request to one peer.
 * Owns   the choice of the peer that gets the request, and the decision to send it again.
 * Leaves sending it to node/client/client.h, and executing it to node/core/membership.c.
 * Always (CHO1) a request is repeated only after a refusal, so it takes effect at most once.
 *
 * A change has no session, so a second copy could undo a later change. */
#ifndef FAULT_CHANGE_ORDER_H
#define FAULT_CHANGE_ORDER_H

#include "check/stall/diagnosis.h"
#include "fault/command.h"

/* How long a change waits for a leader that accepts it, and then for its outcome. */
#define CHANGE_LEADER_WAIT_NS (8 * NS_PER_S)
#define CHANGE_OUTCOME_WAIT_NS (60 * NS_PER_S)

struct change_order {
    struct change_request request;
    uint32_t peer; /* the receiver */
};

/* Return the kind of request for one of the verbs of verb_is_change. */
enum change_kind change_order_kind(const struct command *command);
/* Fill `order` for one of the verbs of verb_is_change. Return ERR_FULL if there is no leader to ask
 * now, and ERR_DOWN if no peer matches or the peer after `on` is dead. */
err_t change_order_prepare(const struct command *command, const struct cluster_view *view,
                           const struct link_table *links, struct rng *rng,
                           struct change_order *order);
/* Return true if the outcome only says that the leader has changed or is not ready, so that the
 * command should be sent again. `may_wait` is false if it has waited long enough for a leader. */
bool change_order_is_retried(const struct command *command, enum change_outcome outcome,
                             bool may_wait);
/* Append "done", or "refused", "failed" or "unknown" with a reason. CHANGE_PENDING is no answer. */
void change_order_describe(struct out *out, enum change_outcome outcome);
/* Return true if the state of the cluster, not the request, is the reason for an outcome. */
bool change_order_has_stalled(enum change_outcome outcome);
/* Return what to ask about a change or an operation whose client has given up after `waited_ns`.
 * Pass 0 if the client has received an answer. */
struct question command_question(const struct command *command, uint64_t waited_ns);

#endif
