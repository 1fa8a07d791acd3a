/* base/configuration.c - quorum arithmetic. */
#include "base/configuration.h"

uint32_t configuration_majority(peer_set voters)
{
    return peer_count(voters) / 2 + 1;
}

static uint32_t shortfall(peer_set voters, peer_set set)
{
    uint32_t needed = configuration_majority(voters), present = peer_count(voters & set);
    return present >= needed ? 0 : needed - present;
}

bool configuration_has_quorum(const struct configuration *configuration, peer_set set)
{
    if (shortfall(configuration->voters, set) > 0) return false;
    return !configuration_is_joint(configuration) || shortfall(configuration->old_voters, set) == 0;
}

uint32_t configuration_shortfall(const struct configuration *configuration, peer_set set)
{
    uint32_t of_new = shortfall(configuration->voters, set);
    if (!configuration_is_joint(configuration)) return of_new;

    /* A peer that is in both sets helps both majorities. */
    uint32_t of_old = shortfall(configuration->old_voters, set);
    uint32_t in_both = peer_count(configuration->voters & configuration->old_voters & ~set);
    return of_new + of_old - MIN_OF(in_both, MIN_OF(of_new, of_old));
}
