/* replay/model/summary/quorum_text.c - counts the new and the old voters separately. */
#include "replay/model/summary/quorum_text.h"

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

bool quorum_is_known(const struct cluster_state *state)
{
    return !state_is_polled(state) || state_knows(state, STATE_VOTERS);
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

const char *quorum_noun(const struct cluster_state *state, uint32_t id)
{
    return state_voters(state, id) == peers_up_to(state->slots) ? "peers" : "voters";
}

static void describe_lease(struct out *out, uint64_t end_ns, const struct cluster_state *state)
{
    double left_ms = (double)(end_ns - MIN_OF(state->time_ns, end_ns)) / NS_PER_MS;
    if (end_ns <= state->time_ns) out_add(out, "no lease");
    else if (state->election_min_ns > NS_PER_S) out_add(out, "lease %.1f s", left_ms / 1000);
    else out_add(out, "lease %.0f ms", left_ms);
}

struct quorum_text quorum_authority(const struct cluster_state *state, uint32_t id, bool is_short)
{
    struct quorum_text result = { "" };
    struct out out = { result.text, sizeof(result.text), 0 };
    const struct model_peer *peer = &state->peer[id];
    if (!peer->process.alive || peer->page.role != LEADER) return result;

    struct configuration own = state_configuration(state, id);
    uint64_t term = state_term_at(state, id, own.index);
    if (configuration_is_joint(&own) && term != 0) {
        peer_set copies = state_holders(state, own.index, term);
        if (is_short) return describe_set(&own, copies, true);

        out_add(&out, "new %u/%u old %u/%u", peer_count(copies & own.voters),
                peer_count(own.voters), peer_count(copies & own.old_voters),
                peer_count(own.old_voters));
    } else if (state->features.reads == READS_LEASE) {
        describe_lease(&out, peer->page.lease_end_ns, state);
    }
    return result;
}
