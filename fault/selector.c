/* fault/selector.c - finds the peers that a selector matches. */
#include "fault/selector.h"

/* Return a random member of `set`, if possible a preferred one. An empty set stays empty. */
static peer_set random_peer(peer_set set, peer_set preferred, struct rng *rng)
{
    if (set == 0) return 0;
    if ((set & preferred) != 0) set &= preferred;

    uint64_t skip = rng_range(rng, 0, peer_count(set) - 1);
    for (; skip > 0; skip--) set &= set - 1;
    return set & -set;
}

/* Return `wanted` random peers of `left`. Every combination is equally likely. */
static peer_set draw_peers(peer_set left, uint32_t wanted, struct rng *rng)
{
    peer_set set = 0;
    for (; left != 0; left &= left - 1) {
        if (rng_range(rng, 1, peer_count(left)) > wanted) continue;
        set |= left & -left;
        wanted--;
    }
    return set;
}

/* The same, but take other peers only if the preferred ones are too few. */
static peer_set random_peers(peer_set set, peer_set preferred, uint32_t wanted, struct rng *rng)
{
    uint32_t count = peer_count(set & preferred);
    if (count >= wanted) return draw_peers(set & preferred, wanted, rng);
    return (set & preferred) | draw_peers(set & ~preferred, wanted - count, rng);
}

void cluster_view_add_seen(struct cluster_view *view, uint32_t id, struct last_seen seen,
                           uint64_t *leader_term)
{
    if (last_seen_is(seen, CANDIDATE)) view->candidates |= peer_bit(id);
    if (!last_seen_is(seen, LEADER)) return;

    view->leaders |= peer_bit(id);
    if (seen.term <= *leader_term) return;

    view->leader = id;
    *leader_term = seen.term;
}

peer_set selector_resolve_among(const struct selector *selector, const struct cluster_view *view,
                                peer_set named, peer_set preferred, struct rng *rng)
{
    uint32_t n = view->slots;
    CHECK(n <= PEER_MAX);
    peer_set all = peers_up_to(n), set = selector->peers;
    set |= named_peers_resolve(&view->named, selector->names);
    peer_set leader = view->leader == PEER_NONE ? 0 : peer_bit(view->leader);
    if (selector->words & SELECT_BIT(LEADER)) set |= leader;
    if (selector->words & SELECT_BIT(ACTOR)) set |= peer_bit(view->actor);
    peer_set voting =
        view->configuration.voters != 0 ? configuration_voters(&view->configuration) : all;
    peer_set followers = voting & view->alive & ~view->candidates & ~view->leaders & ~leader;
    if (selector->words & SELECT_BIT(FOLLOWER)) set |= random_peer(followers, preferred, rng);
    if (selector->words & SELECT_BIT(FOLLOWERS)) set |= followers;
    if (selector->words & SELECT_BIT(CANDIDATE))
        set |= random_peer(all & view->alive & view->candidates & ~leader, preferred, rng);
    if (selector->words & SELECT_BIT(RANDOM)) set |= random_peer(all, preferred, rng);

    peer_set voters = view->configuration.voters != 0 ? view->configuration.voters : all;
    uint32_t majority = configuration_majority(voters);
    if (selector->words & SELECT_BIT(MINORITY))
        set |= random_peers(voters, preferred, peer_count(voters) - majority, rng);
    if (selector->words & SELECT_BIT(MAJORITY))
        set |= random_peers(voters, preferred, majority, rng);

    if (selector->words & SELECT_BIT(ALL)) set |= all;
    if (selector->words & SELECT_BIT(REST)) set |= all & ~named;
    return set & all;
}

peer_set selector_resolve(const struct selector *selector, const struct cluster_view *view,
                          peer_set named, struct rng *rng)
{
    return selector_resolve_among(selector, view, named, cluster_view_active(view), rng);
}

uint32_t selector_choose_for_name(const struct selector *selector, uint32_t index,
                                  const struct cluster_view *view, struct rng *rng)
{
    peer_set possible;
    if (selector->words == SELECT_BIT(FOLLOWER))
        possible =
            selector_resolve(&(struct selector){ .words = SELECT_BIT(FOLLOWERS) }, view, 0, rng);
    else if (selector->words == SELECT_BIT(CANDIDATE)) possible = view->candidates & view->alive;
    else if (selector->words == SELECT_BIT(RANDOM)) possible = peers_up_to(view->slots);
    else possible = selector_resolve(selector, view, 0, rng);
    if (possible == 0) return PEER_NONE;

    peer_set unnamed = possible & ~named_peers_resolve(&view->named, ~name_bit(index));
    peer_set chosen = unnamed != 0 ? unnamed : possible;
    if (peer_count(chosen) > 1) chosen = random_peer(chosen, cluster_view_active(view), rng);
    return (uint32_t)__builtin_ctzll(chosen);
}

/* Return the peers that the groups name without any chance, except with words for several peers. */
static peer_set find_certain_peers(const struct selector *groups, uint32_t count,
                                   const struct cluster_view *view)
{
    peer_set certain = 0;
    for (uint32_t i = 0; i < count; i++) {
        struct selector group = groups[i];
        group.words &= SELECT_ONE_PEER & ~SELECT_BY_CHANCE;
        certain |= selector_resolve(&group, view, 0, NULL);
    }
    return certain;
}

void selector_resolve_groups(const struct selector *groups, uint32_t count,
                             const struct cluster_view *view, struct rng *rng, peer_set *sets)
{
    bool starts_with_rest = count > 0 && (groups[0].words & SELECT_BIT(REST)) != 0;
    peer_set certain = count > 1 ? find_certain_peers(groups, count, view) : 0, named = 0;

    for (uint32_t i = 0; i < count; i++) {
        uint32_t at = starts_with_rest ? count - 1 - i : i;
        peer_set unused = view->alive & ~certain & ~named;
        sets[at] = selector_resolve_among(&groups[at], view, named, unused, rng);
        named |= sets[at];
    }
}
