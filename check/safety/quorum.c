/* check/safety/quorum.c - decides for the checkers whether some peers are a quorum. */
#include "check/safety/quorum.h"

static bool suffices(peer_set set, peer_set voters, bool wins_ties)
{
    uint32_t inside = peer_count(voters & set), outside = peer_count(voters & ~set);
    return inside > outside || (wins_ties && inside == outside && inside > 0);
}

bool quorum_can_commit(const struct configuration *configuration, peer_set set, bool half_commits)
{
    if (!suffices(set, configuration->voters, half_commits)) return false;
    return configuration->old_voters == 0 || suffices(set, configuration->old_voters, half_commits);
}

bool quorum_is_met(const struct configuration *configuration, peer_set set)
{
    return quorum_can_commit(configuration, set, false);
}

bool quorum_is_unchanged(const struct configuration *from, const struct configuration *to)
{
    return from->voters == to->voters && from->old_voters == to->old_voters;
}

struct violation *quorum_explain(struct violation *violation,
                                 const struct configuration *configuration, peer_set set)
{
    return quorum_explain_commit(violation, configuration, set, false);
}

struct violation *quorum_explain_commit(struct violation *violation,
                                        const struct configuration *configuration, peer_set set,
                                        bool half_commits)
{
    peer_set voters = configuration->voters;
    if (suffices(set, voters, half_commits)) voters = configuration->old_voters;

    violation->configuration = *configuration;
    violation->peers = set & voters;
    violation->count = peer_count(set & voters);
    violation->total = peer_count(voters);
    violation->needed = half_commits ? (violation->total + 1) / 2 : violation->total / 2 + 1;
    return violation;
}
