/* viz/model/quorum_text.c - counts the new and the old voters separately. */
#include "viz/model/quorum_text.h"

static struct quorum_text describe(const struct configuration *configuration, uint32_t of_new,
                                   uint32_t of_old, bool is_fraction)
{
    struct quorum_text result;
    struct out out = { result.text, sizeof(result.text), 0 };

    out_add(&out, is_fraction ? "%u/%u" : "%u of %u", of_new, peer_count(configuration->voters));
    if (configuration_is_joint(configuration))
        out_add(&out, is_fraction ? "+%u/%u" : " new and %u of %u old", of_old,
                peer_count(configuration->old_voters));
    return result;
}

static struct quorum_text describe_set(const struct configuration *configuration, peer_set set,
                                       bool is_fraction)
{
    return describe(configuration, peer_count(set & configuration->voters),
                    peer_count(set & configuration->old_voters), is_fraction);
}

struct quorum_text quorum_share(const struct cluster_state *state, uint32_t id, peer_set set)
{
    struct configuration configuration = state_configuration(state, id);
    return describe_set(&configuration, set, false);
}

struct quorum_text quorum_needed(const struct cluster_state *state, uint32_t id)
{
    struct configuration configuration = state_configuration(state, id);
    return describe(&configuration, configuration_majority(configuration.voters),
                    configuration_majority(configuration.old_voters), false);
}

struct quorum_text quorum_fraction(const struct cluster_state *state, uint32_t id, peer_set set)
{
    struct configuration configuration = state_configuration(state, id);
    return describe_set(&configuration, set, true);
}

struct quorum_text quorum_short_share(const struct cluster_state *state, uint32_t id, peer_set set)
{
    struct configuration configuration = state_configuration(state, id);
    return describe_set(&configuration, set, configuration_is_joint(&configuration));
}
