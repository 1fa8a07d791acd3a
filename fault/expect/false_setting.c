/* fault/expect/false_setting.c - compares the messages and the reads with the settings. */
#include "fault/expect/false_setting.h"

#include "fault/expect/tallies.h"

#define REQUESTS(name) RPC_BIT(RPC_##name, PART_REQUEST)

/* A few entries can have other reasons, such as a new term or a client's session. */
enum { APPENDING_READS_MIN = 8 };

/* ---- reads ---- */

struct read_sample read_sample_take(const struct expect_view *view, uint64_t served,
                                    uint64_t time_ns)
{
    uint32_t leader = expect_view_leader(view, view->live);
    uint64_t heartbeat_ns = view->coverage.steering.heartbeat_ms * NS_PER_MS;
    if (leader == PEER_NONE) return (struct read_sample){ 0 };

    const struct peer_facts *peer = &view->peer[leader];
    return (struct read_sample){ .leader = leader,
                                 .term = peer->term,
                                 .last_index = peer->last_index,
                                 .served = served,
                                 .time_ns = time_ns,
                                 .heartbeat_ns = heartbeat_ns };
}

static bool has_same_leader(const struct read_sample *a, const struct read_sample *b)
{
    return a->leader != PEER_NONE && a->leader == b->leader && a->term == b->term;
}

void read_watch_answer(struct read_watch *watch, struct read_sample answer)
{
    const struct read_sample call = watch->call, previous = watch->answer;
    watch->answer = answer;
    bool is_alone = answer.served == call.served + 1;
    if (!has_same_leader(&call, &answer) || !is_alone) return;

    if (answer.last_index <= call.last_index) watch->is_refuted = true;
    if (!has_same_leader(&previous, &call)) return;

    bool has_other_entries = call.last_index > previous.last_index + call.served - previous.served;
    if (has_other_entries && call.served == previous.served) watch->is_refuted = true;

    /* a leader may append with each heartbeat, and let its reads wait for that */
    uint64_t interval_ns = answer.time_ns - previous.time_ns;
    bool follows_heartbeat =
        interval_ns > answer.heartbeat_ns * 3 / 4 && interval_ns < answer.heartbeat_ns * 5 / 4;
    if (!has_other_entries && !follows_heartbeat) watch->appending++;
}

/* ---- messages ---- */

static uint64_t count_passed(const struct expect_view *view, rpc_set rpcs, peer_set from,
                             peer_set to)
{
    static const struct tallies start;
    struct kinds_list kinds = { 1, { { .rpcs = rpcs } } };
    return tallies_count_messages(&start, view, &kinds, from, to);
}

static bool has_passed(const struct expect_view *view, rpc_set rpcs, peer_set from, peer_set to)
{
    return count_passed(view, rpcs, from, to) > 0;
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

/* Return one of these peers that has won an election with a single round of RequestVote, or
 * PEER_NONE. A pre-vote may look like a vote, but its grant changes no `voted_for`. */
static uint32_t find_hasty_winner(const struct expect_view *view, peer_set peers)
{
    const rpc_set grant = RPC_BIT(RPC_REQUEST_VOTE, PART_GRANTED);
    const rpc_set unread = RPC_BIT(RPC_REQUEST_VOTE, PART_REPLY);
    peer_set all = peers_up_to(view->slots);
    uint64_t votes = event_tally_sum(view->events, (enum tally)AWAITED_VOTE_GRANTED, all);
    if (count_passed(view, grant | unread, all, all) > votes) return PEER_NONE;

    for (uint32_t id = 1; id <= view->slots; id++) {
        if (!peer_in(peers, id) || !has_passed(view, grant, all, peer_bit(id))) continue;

        uint64_t rounds = 0;
        for (uint32_t to = 1; to <= view->slots; to++)
            rounds = MAX_OF(rounds,
                            count_passed(view, REQUESTS(REQUEST_VOTE), peer_bit(id), peer_bit(to)));
        if (rounds < 2 * view->events->of[AWAITED_BECAME_LEADER][id]) return id;
    }
    return PEER_NONE;
}

/* ---- the verdict ---- */

static bool blame(struct out *out, const char *setting, uint32_t peer, const char *deed)
{
    if (peer == PEER_NONE) return false;

    out_add(out, "the nodes confirm %s, but peer %u has %s", setting, peer, deed);
    return true;
}

bool false_setting_find(const struct expect_view *view, const struct settings *settings,
                        peer_set prompted, const struct read_watch *reads, struct out *out)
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

    if (promises_pre_votes && pre_candidate == PEER_NONE &&
        blame(out, "`pre-vote on`", find_hasty_winner(view, untold),
              "won an election without a round of pre-votes"))
        return true;

    bool promises_index = (confirmed & SETTING_BIT(READS)) && node->features.reads == READS_INDEX;
    if (promises_index && reads->appending >= APPENDING_READS_MIN && !reads->is_refuted) {
        out_add(out, "the nodes confirm `reads index`, but the leader's log grows with each `get`");
        return true;
    }

    if ((confirmed & SETTING_BIT(READS)) && node->features.reads == READS_LOG &&
        blame(out, "`reads log`", find_sender(view, REQUESTS(READ_INDEX), all), "sent ReadIndex"))
        return true;

    rpc_set campaigns = REQUESTS(PRE_VOTE) | REQUESTS(REQUEST_VOTE);
    return node->election_min_ms * NS_PER_MS >= STOPPED_TIMER_NS &&
           blame(out, "a stopped election timer", find_sender(view, campaigns, untold & ~prompted),
                 "stood for election without a `timeout`");
}
