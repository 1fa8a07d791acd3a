/* viz/model/tie.c - chooses the candidates of a split vote, and divides the voters between them. */
#include "viz/model/tie.h"

/* Return the live voters that can exchange messages with voter `id`, including that peer. */
static peer_set reach_of(const struct cluster_state *state, uint32_t id)
{
    peer_set voters = state_voters(state, PEER_NONE) & state_alive(state);
    return peer_in(voters, id) ? voters & state_linked(state, id) : 0;
}

bool tie_is_supported(const struct cluster_state *state)
{
    return !state->features.pre_vote && !state->features.check_quorum;
}

/* Return the reason why these peers' votes cannot be controlled, or NULL. */
static const char *find_obstacle(const struct cluster_state *state, peer_set voters)
{
    struct configuration configuration = state_configuration(state, PEER_NONE);
    if (configuration_is_joint(&configuration))
        return "no split vote: the membership is changing; try again";
    if (!tie_is_supported(state))
        return "no split vote: V needs a cluster without pre-vote and check-quorum";
    if (peer_count(configuration.voters) == 1) return "no split vote: a single peer always wins";
    if (!configuration_has_quorum(&configuration, voters))
        return "no split vote: no candidate can reach a majority, so every election fails";

    for (uint32_t id = 1; id <= state->slots; id++) {
        if (!peer_in(voters, id)) continue;
        if (state->peer[id].process.paused)
            return "no split vote: a paused peer could break the tie later; c resumes it";
        if (state->peer[id].control_page.fail_disk != 0)
            return "no split vote: a peer cannot save its vote; type :fail-disk off";
        for (uint32_t to = 1; to <= state->slots; to++) {
            const struct link_rule *rule = &state->link[id][to].rule;
            bool is_lossy =
                rule->loss_ppm > 0 || rule->corrupt_ppm > 0 || rule->unreliable != UNRELIABLE_OFF;
            if (to != id && peer_in(voters, to) && is_lossy)
                return "no split vote: the links may lose votes; H heals them";
        }
    }
    return NULL;
}

/* Return true if the candidate's log is at least as up to date as the voter's [R §5.4.1]. */
static bool is_up_to_date(const struct cluster_state *state, uint32_t candidate, uint32_t voter)
{
    return !status_page_has_newer_log(&state->peer[voter].page, &state->peer[candidate].page);
}

/* Remove the peer with the best log from `peers` and return it. Return 0 if there is none. */
static uint32_t take_best(const struct cluster_state *state, peer_set *peers)
{
    uint32_t best = 0;
    for (uint32_t id = 1; id <= state->slots; id++)
        if (peer_in(*peers, id) && (best == 0 || !is_up_to_date(state, best, id))) best = id;
    *peers &= ~peer_bit(best);
    return best;
}

/* Give two of the `eligible` peers equally many votes. If the number of votes is odd, a third
 * candidate keeps its own. Return false if there are too few eligible peers. */
static bool divide_voters(const struct cluster_state *state, peer_set eligible, struct tie *tie)
{
    uint32_t first = take_best(state, &eligible), second = take_best(state, &eligible);
    peer_set open = 0, candidates = peer_bit(first) | peer_bit(second);
    if (second == 0) return false;
    /* a leader with new entries refuses every candidate */
    for (uint32_t id = 1; id <= state->slots; id++)
        if (peer_in(tie->voters & ~candidates, id) && is_up_to_date(state, first, id))
            open |= peer_bit(id);
    if (peer_count(open) % 2 != 0) {
        if (eligible == 0) return false;
        candidates |= peer_bit(take_best(state, &eligible));
        open &= ~candidates;
    }
    /* the voters with the best logs may refuse the second candidate, so they get the first one */
    for (uint32_t half = peer_count(open) / 2; open != 0;) {
        uint32_t candidate = peer_count(open) > half ? first : second;
        tie->choice[take_best(state, &open)] = (uint8_t)candidate;
    }
    tie->candidates = candidates;
    return true;
}

const char *tie_plan(const struct cluster_state *state, struct tie *tie)
{
    peer_set connected = 0, eligible = 0;
    *tie = (struct tie){ 0 };

    for (uint32_t id = 1; id <= state->slots; id++)
        if (peer_count(reach_of(state, id)) > peer_count(tie->voters))
            tie->voters = reach_of(state, id);
    const char *obstacle = find_obstacle(state, tie->voters);
    if (obstacle != NULL) return obstacle;

    for (uint32_t id = 1; id <= state->slots; id++)
        if (peer_in(tie->voters, id)) tie->term = MAX_OF(tie->term, state->peer[id].page.term + 1);
    for (uint32_t id = 1; id <= state->slots; id++) {
        const struct status_page *page = &state->peer[id].page;
        if (reach_of(state, id) != tie->voters) continue;
        connected |= peer_bit(id);
        /* a leader has no election timer */
        if (page->role != LEADER && page->term + 1 == tie->term) eligible |= peer_bit(id);
    }

    if (divide_voters(state, eligible, tie)) return NULL;
    if (peer_count(connected) < 2 + peer_count(tie->voters) % 2)
        return "no split vote: too few peers can reach all voters; H heals the links";
    if (eligible == 0) return "no split vote: the peers are in different terms; try again";
    tie->candidates = peer_bit(take_best(state, &eligible));
    return NULL;
}
