/* replay/record/state_facts.c - copies the facts from the pages of each peer. */
#include "replay/record/state_facts.h"

#include "base/raft/time_scale.h"

static const struct link_rule *rule_of(const void *state, uint32_t from, uint32_t to)
{
    return &((const struct cluster_state *)state)->link[from][to].rule;
}

struct peer_facts state_peer_facts(const struct cluster_state *state, uint32_t id)
{
    const struct model_peer *peer = &state->peer[id];
    const struct status_page *page = &peer->page;
    bool is_dead = !peer->process.alive && peer->process.starts > 0;
    bool is_failing_node = peer->unreported != 0 && peer->control_page.fail_disk != 0;

    struct peer_facts facts = { .is_dead = is_dead,
                                .is_starting = !is_dead && !peer->published,
                                .is_paused = peer->process.paused,
                                .has_failed_disk = page->disk_errno != 0 || is_failing_node,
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
                                .claimed_ns = state_is_polled(state) ? page->claimed_ns : 0,
                                .configuration = state_configuration(state, id),
                                .transfer_target = page->transfer_target };
    facts_set_runs(&facts, page->term_runs, MIN_OF(page->term_run_count, COUNT(page->term_runs)));
    return facts;
}

struct cluster_facts state_facts(const struct cluster_state *state)
{
    struct cluster_facts facts = { .slots = state->slots,
                                   .now_ns = state->time_ns,
                                   .settings = state->settings,
                                   .coverage = state_coverage(state),
                                   .rule = rule_of,
                                   .links = state,
                                   .holding =
                                       (enum holding)MIN_OF(state->page.holding, HOLDING_SOME) };

    for (uint32_t id = 1; id <= state->slots; id++) {
        uint32_t election_ms = state->peer[id].page.node_traits.election_ms;
        if (election_ms <= ELECTION_MS_MAX)
            facts.coverage.election_ms = MAX_OF(facts.coverage.election_ms, election_ms);

        steering_merge(&facts.coverage.steering, &state->peer[id].page.node_traits.steering);
        facts.peer[id] = state_peer_facts(state, id);
    }
    return facts;
}
