/* fault/expect/expect_view.c - builds the view of a cluster, and finds its leader. */
#include "fault/expect/expect_view.h"

#include "check/stall/support.h"

bool expect_view_leads(const struct expect_view *view, uint32_t id)
{
    return peer_in(view->live, id) && view->peer[id].role == LEADER;
}

void expect_view_add(struct expect_view *view, uint32_t id, const struct peer_facts *peer)
{
    if (peer->is_dead) view->dead |= peer_bit(id);
    if (peer->is_dead || peer->is_paused) return;
    if (peer->is_starting) {
        view->starting |= peer_bit(id);
        return;
    }

    view->live |= peer_bit(id);
    if (peer->awaits_disk) view->failed_disks |= peer_bit(id);
    view->peer[id] = *peer;
}

void expect_view_connect(struct expect_view *view, const struct link_table *links)
{
    view->links = links;
    for (uint32_t a = 1; a <= view->slots; a++) {
        view->reaches[a] = 0;
        for (uint32_t b = 1; b <= view->slots; b++) {
            if (!peer_in(view->live, a) || !peer_in(view->live, b)) continue;

            bool sends = a == b || !link_rule_blocks(&links->rule[a][b]);
            bool receives = a == b || !link_rule_blocks(&links->rule[b][a]);
            if (sends && receives) view->reaches[a] |= peer_bit(b);
        }
    }
}

void expect_view_get_facts(const struct expect_view *view, struct cluster_facts *facts)
{
    facts->slots = view->slots;
    facts->coverage = view->coverage;
    facts->rule = link_table_rule;
    facts->links = view->links;
    facts->holding = view->holding;

    for (uint32_t id = 1; id <= view->slots; id++) {
        if (peer_in(view->live, id)) facts->peer[id] = view->peer[id];
        else facts->peer[id].is_dead = true;
    }
}

/* Return the live leader with the highest term and then the latest claim, or 0 if there is none. */
uint32_t expect_view_leader(const struct expect_view *view, peer_set among)
{
    uint32_t newest = 0;
    for (uint32_t id = 1; id <= view->slots; id++) {
        const struct peer_facts *peer = &view->peer[id], *best = &view->peer[newest];
        if (!peer_in(among, id) || !expect_view_leads(view, id)) continue;

        bool is_newer = peer->term != best->term ? peer->term > best->term
                                                 : peer->claimed_ns > best->claimed_ns;
        bool is_newest_leader = newest == 0 || is_newer;
        if (is_newest_leader) newest = id;
    }
    return newest;
}

static uint32_t leader_of_term(const struct expect_view *view, uint64_t term)
{
    peer_set in_term = 0;
    for (uint32_t id = 1; id <= view->slots; id++)
        if (view->peer[id].term == term) in_term |= peer_bit(id);
    return expect_view_leader(view, in_term);
}

bool expect_view_shows_only_applies(const struct expect_view *view)
{
    return program_has(view->coverage.program, IS_INSPECTED) &&
           !coverage_has(view->coverage, STATE_BIT(LOG) | STATE_BIT(COMMIT));
}

static void infer_from_applies(struct expect_view *view, struct peer_facts *peer)
{
    peer->commit_index = peer->last_applied;
    view->counts.commits = MAX_OF(view->counts.commits, peer->last_applied);
    if (coverage_has(view->coverage, STATE_BIT(LOG))) return;

    peer->last_index = peer->last_applied;
    peer->last_term = peer->state_hash = 0;
}

void expect_view_infer(struct expect_view *view)
{
    bool has_role = coverage_has(view->coverage, STATE_BIT(ROLE));
    bool has_leader = coverage_has(view->coverage, STATE_BIT(LEADER));
    bool has_applied = coverage_has(view->coverage, STATE_BIT(APPLIED));
    bool is_polled = !program_has(view->coverage.program, REPORTS_EACH_CHANGE);
    for (uint32_t id = 1; id <= view->slots; id++) {
        struct peer_facts *peer = &view->peer[id];
        if (!peer_in(view->live, id)) continue;

        if (is_polled && peer->role == FOLLOWER && peer->term == 0)
            peer->term = view->peer[expect_view_leader(view, view->live)].term;
        if (!has_leader && peer->role == FOLLOWER) peer->leader = leader_of_term(view, peer->term);
        if (!has_applied) {
            peer->last_applied = peer->commit_index;
            peer->state_hash = 0;
        }
        if (expect_view_shows_only_applies(view)) infer_from_applies(view, peer);
        if (!has_role) view->counts.elections = MAX_OF(view->counts.elections, peer->term);
    }
}

struct configuration expect_view_configuration(const struct expect_view *view)
{
    uint32_t leader = expect_view_leader(view, view->live);
    if (leader != PEER_NONE) return view->peer[leader].configuration;

    struct configuration newest = { 0 };
    for (uint32_t id = 1; id <= view->slots; id++)
        if (peer_in(view->live, id))
            configuration_keep_newer(&newest, &view->peer[id].configuration);
    return newest.voters != 0 ? newest : configuration_initial(view->slots);
}
