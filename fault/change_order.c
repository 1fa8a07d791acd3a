/* fault/change_order.c - finds the peers that a change names, and the peer to ask. */
#include "fault/change_order.h"

enum change_kind change_order_kind(const struct command *command)
{
    switch (command->verb) {
    case VERB_ADD: return command->as_learner ? CHANGE_ADD_LEARNERS : CHANGE_ADD;
    case VERB_PROMOTE: return CHANGE_PROMOTE;
    case VERB_DEMOTE: return CHANGE_DEMOTE;
    case VERB_REMOVE: return CHANGE_REMOVE;
    case VERB_VOTERS: return CHANGE_VOTERS;
    default: CHECK(command->verb == VERB_TRANSFER); return CHANGE_TRANSFER;
    }
}

/* Return true if the leader is paused, or if a quorum is cut off from it. It would keep a request
 * that its successor could execute (CHO1). */
static bool is_leader_stranded(const struct cluster_view *view, const struct link_table *links)
{
    uint32_t leader = view->leader;
    if (peer_in(view->paused, leader)) return true;

    peer_set cut_off = 0;
    for (uint32_t id = 1; id <= view->slots; id++)
        if (link_rule_blocks(&links->rule[leader][id]) ||
            link_rule_blocks(&links->rule[id][leader]))
            cut_off |= peer_bit(id);
    return configuration_has_quorum(&view->configuration, cut_off & ~peer_bit(leader));
}

static err_t choose_receiver(const struct command *command, const struct cluster_view *view,
                             const struct link_table *links, struct rng *rng, uint32_t *peer)
{
    err_t err = command_target_peer(command, view, rng, peer);
    if (err != ERR_OK || *peer != PEER_NONE) return err;

    *peer = view->leader;
    if (*peer != PEER_NONE && (command->is_nowait || !is_leader_stranded(view, links)))
        return ERR_OK;
    return err_set(ERR_FULL, "no leader was found in time; the command had no effect");
}

/* Return the target of a transfer that names none. Ringside's leader chooses one itself, but the
 * request to a node always has a target. Without a follower, let the node refuse its own ID. */
static peer_set choose_successor(const struct cluster_view *view, uint32_t leader, struct rng *rng)
{
    if (!program_has(view->program, RUNS_PROGRAM)) return 0;

    struct cluster_view running = *view;
    running.alive &= ~view->paused;

    struct selector follower = { .words = SELECT_BIT(FOLLOWER) };
    peer_set chosen = selector_resolve(&follower, &running, 0, rng);
    return chosen != 0 ? chosen : peer_bit(leader);
}

/* Return the peers among which a word such as `random` chooses. */
static peer_set preferred_peers(enum verb verb, const struct cluster_view *view, uint32_t leader)
{
    const struct configuration *configuration = &view->configuration;
    peer_set active = cluster_view_active(view), all = peers_up_to(view->slots);
    peer_set voters = configuration->voters != 0 ? configuration_voters(configuration) : all;
    peer_set members = voters | configuration_members(configuration);

    if (verb == VERB_ADD) return active & ~members;
    if (verb == VERB_PROMOTE) return active & members & ~voters;
    if (verb == VERB_DEMOTE) return voters;
    if (verb == VERB_REMOVE) return members;
    return verb == VERB_TRANSFER ? active & voters & ~peer_bit(leader) : active;
}

err_t change_order_prepare(const struct command *command, const struct cluster_view *view,
                           const struct link_table *links, struct rng *rng,
                           struct change_order *order)
{
    err_t err = choose_receiver(command, view, links, rng, &order->peer);
    if (err != ERR_OK) return err;

    peer_set preferred = preferred_peers(command->verb, view, order->peer);
    peer_set peers = selector_resolve_among(&command->group[0], view, 0, preferred, rng);
    order->request =
        (struct change_request){ change_order_kind(command), peers, command->is_forced };
    if (selector_is_empty(&command->group[0])) {
        order->request.peers = choose_successor(view, order->peer, rng);
        return ERR_OK;
    }
    return order->request.peers != 0 ? ERR_OK : err_set(ERR_DOWN, "no peer matches");
}

bool change_order_is_retried(const struct command *command, enum change_outcome outcome,
                             bool may_wait)
{
    bool names_receiver = command->groups > 1;
    if (names_receiver || !may_wait) return false;
    return outcome == CHANGE_NOT_LEADER || outcome == CHANGE_NO_OWN_COMMIT ||
           outcome == CHANGE_DECLINED;
}

void change_order_describe(struct out *out, enum change_outcome outcome)
{
    if (outcome == CHANGE_DONE) out_add(out, "done");
    else if (outcome == CHANGE_PENDING)
        out_add(out, "the peer has not reported an outcome; the change may or may not take effect");
    else if (change_is_unknown(outcome)) out_add(out, "unknown: %s", change_outcome_text(outcome));
    else
        out_add(out, "%s: %s", change_is_refused(outcome) ? "refused" : "failed",
                change_outcome_text(outcome));
}

bool change_order_has_stalled(enum change_outcome outcome)
{
    if (change_is_refused(outcome))
        return outcome == CHANGE_BUSY || outcome == CHANGE_NO_QUORUM ||
               outcome == CHANGE_NO_OWN_COMMIT || outcome == CHANGE_DECLINED;
    return outcome != CHANGE_DONE;
}

struct question command_question(const struct command *command, uint64_t waited_ns)
{
    enum verb verb = command->verb;
    peer_set named = command->groups > 0 ? command->group[0].peers : 0;
    bool needs_others = verb == VERB_REMOVE || verb == VERB_DEMOTE;
    bool adds_voters = verb == VERB_ADD && !command->as_learner;

    struct question question = { .peers = needs_others ? ~named : named,
                                 .promotes =
                                     adds_voters || verb == VERB_PROMOTE || verb == VERB_VOTERS };
    question.has_failed = true;
    question.knows_outcome = verb_is_change(verb);
    if (waited_ns >= WAIT_PRECISION_NS)
        question.wait =
            (struct time_limit){ LIMIT_CLIENT, waited_ns - waited_ns % WAIT_PRECISION_NS };
    return question;
}
