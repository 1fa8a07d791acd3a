/* viz/record/state_facts.c - copies the facts from the pages of each peer. */
#include "viz/record/state_facts.h"

static const struct link_rule *rule_of(const void *state, uint32_t from, uint32_t to)
{
    return &((const struct cluster_state *)state)->link[from][to].rule;
}

struct peer_facts state_peer_facts(const struct cluster_state *state, uint32_t id)
{
    const struct model_peer *peer = &state->peer[id];
    const struct status_page *page = &peer->page;
    return (struct peer_facts){ .is_dead = !peer->process.alive,
                                .is_paused = peer->process.paused,
                                .has_failed_disk = page->disk_errno != 0,
                                .has_failed_snapshot = page->snapshot_errno != 0,
                                .awaits_disk = page->disk_errno != 0,
                                .slow_disk_ns = peer->control_page.slow_disk_ns,
                                .clock_rate_ppm = peer->control_page.skew_ppm,
                                .role = (enum role)page->role,
                                .leader = (uint32_t)page->leader,
                                .term = page->term,
                                .first_index = page->first_index,
                                .last_index = page->last_index,
                                .last_term = page->last_term,
                                .durable_index = page->durable_index,
                                .commit_index = page->commit_index,
                                .last_applied = page->last_applied,
                                .state_hash = page->state_hash,
                                .configuration = state_configuration(state, id),
                                .transfer_target = page->transfer_target };
}

struct cluster_facts state_facts(const struct cluster_state *state)
{
    struct cluster_facts facts = { .slots = state->slots,
                                   .now_ns = state->time_ns,
                                   .settings = { .voters = state->initial_voters,
                                                 .features = state->features,
                                                 .election_min_ns = state->election_min_ns,
                                                 .election_max_ns = state->election_max_ns },
                                   .coverage = state_coverage(state),
                                   .rule = rule_of,
                                   .links = state };

    for (uint32_t id = 1; id <= state->slots; id++) facts.peer[id] = state_peer_facts(state, id);
    return facts;
}
