/* fault/expect/false_setting.c - compares the kinds of the messages with the settings. */
#include "fault/expect/false_setting.h"

#include "fault/expect/tallies.h"

#define REQUESTS(name) RPC_BIT(RPC_##name, PART_REQUEST)

static bool has_passed(const struct expect_view *view, rpc_set rpcs, peer_set from, peer_set to)
{
    static const struct tallies start;
    struct kinds_list kinds = { 1, { { .rpcs = rpcs } } };
    return tallies_count_messages(&start, view, &kinds, from, to) > 0;
}

/* Return the first of these peers that has sent such a message, or PEER_NONE. */
static uint32_t find_sender(const struct expect_view *view, rpc_set rpcs, peer_set peers)
{
    for (uint32_t id = 1; id <= view->slots; id++)
        if (has_passed(view, rpcs, peers & peer_bit(id), peers_up_to(view->slots))) return id;
    return PEER_NONE;
}

/* Return the peers that certainly have not been told to stand by a leader [T §3.10]. */
static peer_set find_untold(const struct expect_view *view)
{
    bool may_hide_rpcs =
        !view->coverage.steering.states_kinds && tallies_find_seen(view, false).type_count > 0;
    peer_set all = peers_up_to(view->slots), untold = 0;

    for (uint32_t id = 1; id <= view->slots && !may_hide_rpcs; id++)
        if (!has_passed(view, REQUESTS(TIMEOUT_NOW), all, peer_bit(id))) untold |= peer_bit(id);
    return untold;
}

static bool blame(struct out *out, const char *setting, uint32_t peer, const char *deed)
{
    if (peer == PEER_NONE) return false;

    out_add(out, "the nodes confirm %s, but peer %u has %s", setting, peer, deed);
    return true;
}

bool false_setting_find(const struct expect_view *view, const struct settings *settings,
                        peer_set prompted, struct out *out)
{
    const struct steering *node = &view->coverage.steering;
    if (!program_has(view->coverage.program, DECLARES_TRAITS)) return false;

    /* a node that says nothing has also accepted what the plan requires */
    unsigned confirmed = node->confirmed | steering_required(settings);
    peer_set all = peers_up_to(view->slots), untold = find_untold(view);

    uint32_t pre_candidate = find_sender(view, REQUESTS(PRE_VOTE), all);
    if ((confirmed & SETTING_BIT(PRE_VOTE)) && !node->features.pre_vote &&
        blame(out, "`pre-vote off`", pre_candidate, "sent PreVote"))
        return true;

    /* without stated kinds, a pre-vote may look like a vote */
    bool lacks_pre_votes = node->states_kinds && pre_candidate == PEER_NONE;
    bool promises_pre_votes = (confirmed & SETTING_BIT(PRE_VOTE)) && node->features.pre_vote;
    if (promises_pre_votes && lacks_pre_votes &&
        blame(out, "`pre-vote on`", find_sender(view, REQUESTS(REQUEST_VOTE), untold),
              "sent RequestVote, and no peer has sent PreVote"))
        return true;

    if ((confirmed & SETTING_BIT(READS)) && node->features.reads == READS_LOG &&
        blame(out, "`reads log`", find_sender(view, REQUESTS(READ_INDEX), all), "sent ReadIndex"))
        return true;

    rpc_set campaigns = REQUESTS(PRE_VOTE) | REQUESTS(REQUEST_VOTE);
    return node->election_min_ms * NS_PER_MS >= STOPPED_TIMER_NS &&
           blame(out, "a stopped election timer", find_sender(view, campaigns, untold & ~prompted),
                 "stood for election without a `timeout`");
}
