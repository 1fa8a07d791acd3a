/* cluster/live/live_facts.c - reads the facts from the peers' pages and the supervisor's tables. */
#include "cluster/live/live_facts.h"

#include "base/raft/time_scale.h"
#include "host/shared/node_warnings.h"

struct coverage status_coverage(const struct cluster *cluster)
{
    struct coverage coverage = { .program = cluster->config.program.kind,
                                 .only_elects = cluster->config.program.part == 'A',
                                 .problems = (uint32_t)cluster->page.node_problems };
    struct status_page page;
    for (uint32_t id = 1; id <= cluster->peers && !program_has(coverage.program, SHOWS_ALL_STATE);
         id++) {
        if (!cluster_read_status(cluster, id, &page)) continue;

        coverage.reported |= page.node_members;
        coverage.follows_clock |= cluster->config.offers_clock && page.node_traits.is_virtual;
        steering_merge(&coverage.steering, &page.node_traits.steering);
        if (page.node_traits.election_ms <= ELECTION_MS_MAX)
            coverage.election_ms = MAX_OF(coverage.election_ms, page.node_traits.election_ms);
    }
    return coverage;
}

struct node_traits status_traits(const struct cluster *cluster, struct coverage coverage)
{
    struct status_page page;
    struct node_traits traits = { 0 };
    if (cluster_read_status(cluster, 1, &page)) traits = page.node_traits;

    traits.peers_min = MIN_OF(traits.peers_min, (uint32_t)PEER_MAX);
    traits.election_ms = coverage.election_ms;
    traits.members = coverage.reported;
    traits.is_polled = !program_has(coverage.program, REPORTS_EACH_CHANGE);
    return traits;
}

struct peer_facts live_peer_facts(const struct cluster *cluster, uint32_t id)
{
    const struct child *child = &cluster->children[id];
    const struct control_page *faults = &cluster->control_page[id];
    struct status_page page = { 0 };
    bool is_current =
        cluster_read_status(cluster, id, &page) && page.published_ns >= child->started_ns;
    bool is_polled = !program_has(cluster->config.program.kind, REPORTS_EACH_CHANGE);
    bool is_failing_node =
        !program_has(cluster->config.program.kind, USES_STORE) && faults->fail_disk != 0;

    struct peer_facts facts = { .is_dead = !cluster_peer_is_alive(cluster, id),
                                .is_paused = child->paused,
                                .is_starting = !is_current,
                                .has_failed_disk = page.disk_errno != 0 || is_failing_node,
                                .has_failed_snapshot = page.snapshot_errno != 0,
                                .awaits_disk = page.disk_errno != 0,
                                .slow_disk_ns = faults->slow_disk_ns,
                                .clock_rate_ppm = faults->skew_ppm,
                                .role = (enum role)page.role,
                                .leader = (uint32_t)page.leader,
                                .voted_for = (uint32_t)page.voted_for,
                                .term = page.term,
                                .first_index = page.first_index,
                                .last_index = page.last_index,
                                .last_term = page.last_term,
                                .durable_index = page.durable_index,
                                .commit_index = page.commit_index,
                                .last_applied = page.last_applied,
                                .state_hash = page.state_hash,
                                .claimed_ns = is_polled ? page.claimed_ns : 0,
                                .configuration = page.configuration,
                                .transfer_target = page.transfer_target };
    facts_set_runs(&facts, page.term_runs, MIN_OF(page.term_run_count, COUNT(page.term_runs)));
    return facts;
}

/* The cluster's page does not say whether a `hold` has a message at the moment. */
static enum holding find_holding(const struct cluster *cluster)
{
    if (cluster->page.holding != HOLDING_SOME) return (enum holding)cluster->page.holding;

    bool has_messages = false;
    for (uint32_t from = 1; from <= cluster->peers; from++)
        for (uint32_t to = 1; to <= cluster->peers; to++)
            has_messages |= from != to && region_link_counts(cluster->region, from, to)->held != 0;
    return hold_rules_holding(region_hold_rules(cluster->region), has_messages);
}

struct cluster_facts live_facts(const struct supervisor *supervisor)
{
    const struct cluster *cluster = supervisor->cluster;
    struct cluster_facts facts = { .slots = cluster->peers,
                                   .now_ns = cluster_now_ns(cluster),
                                   .settings = cluster->config.settings,
                                   .coverage = status_coverage(cluster),
                                   .rule = link_table_rule,
                                   .links = &cluster->links,
                                   .holding = find_holding(cluster),
                                   .evidence = supervisor->monitor != NULL
                                                   ? trace_monitor_evidence(supervisor->monitor)
                                                   : NULL,
                                   .error = live_client_last_error(supervisor->client) };

    for (uint32_t id = 1; id <= cluster->peers; id++) {
        facts.peer[id] = live_peer_facts(cluster, id);
        facts.peer[id].has_hanging_disk = cluster_peer_is_blocked_on_disk(cluster, id);
        facts.refusals[id] = live_client_last_refusal(supervisor->client, id);
    }
    return facts;
}

/* A server's script repeats an open change on its own, so no client gets the errors. */
static void quote_open_change(const struct cluster *cluster, struct peer_error *error)
{
    struct cluster_view view;
    cluster_get_view(cluster, &view);
    if (view.leader == PEER_NONE || !configuration_is_joint(&view.configuration)) return;

    char text[NODE_WARNING_SIZE];
    peer_set changing = view.configuration.voters ^ view.configuration.old_voters;
    bool adds = (changing & view.configuration.voters) != 0;
    const char *function = adds ? "add_member" : "remove_member";
    if (!node_warnings_read_error(cluster->node_files.warnings, function, text)) return;

    *error =
        (struct peer_error){ .count = 1,
                             .peers = peer_bit(view.leader),
                             .outcome = CHANGE_UNCONFIRMED,
                             .change = { adds ? CHANGE_ADD : CHANGE_REMOVE, .peers = changing } };
    out_add(&(struct out){ error->text, sizeof(error->text), 0 }, "%s", text);
}

void live_diagnose(const struct supervisor *supervisor, struct question question,
                   struct diagnosis *diagnosis)
{
    *diagnosis = (struct diagnosis){ .facts = live_facts(supervisor), .question = question };
    bool awaits_change = question.promotes || question.knows_outcome;
    if (awaits_change && program_has(diagnosis->facts.coverage.program, USES_SCRIPT))
        quote_open_change(supervisor->cluster, &diagnosis->facts.error);

    diagnose(diagnosis);
}
