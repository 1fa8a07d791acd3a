/* check/quorum.c - decides for the checkers whether some peers are a quorum. */
#include "check/quorum.h"

static bool outnumbers(peer_set set, peer_set voters)
{
    return peer_count(voters & set) > peer_count(voters & ~set);
}

bool quorum_is_met(const struct configuration *configuration, peer_set set)
{
    if (!outnumbers(set, configuration->voters)) return false;
    return configuration->old_voters == 0 || outnumbers(set, configuration->old_voters);
}

struct violation *quorum_explain(struct violation *violation,
                                 const struct configuration *configuration, peer_set set)
{
    peer_set voters = configuration->voters;
    if (outnumbers(set, voters)) voters = configuration->old_voters;

    violation->configuration = *configuration;
    violation->peers = set & voters;
    violation->count = peer_count(set & voters);
    violation->total = peer_count(voters);
    violation->needed = violation->total / 2 + 1;
    return violation;
}
