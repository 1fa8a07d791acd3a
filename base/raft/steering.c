/* base/raft/steering.c - compares a plan's settings with those of a node. */
#include "base/raft/steering.h"

#include "base/raft/preset.h"

#include <string.h>

bool steering_is_wanted(const struct settings *settings)
{
    /* plans and `up` have these presets unless the user chooses another */
    const char *preset = settings->preset;
    bool is_default = strcmp(preset, "fast") == 0 || strcmp(preset, "watch") == 0;
    return !is_default || steering_required(settings) != 0;
}

unsigned steering_required(const struct settings *settings)
{
    /* a preset's features are its purpose, but its timers only suit Ringside's Raft */
    const struct features *features = &settings->features;
    unsigned switched_on = (features->pre_vote ? SETTING_BIT(PRE_VOTE) : 0) |
                           (features->check_quorum ? SETTING_BIT(CHECK_QUORUM) : 0) |
                           (features->reads != READS_LOG ? SETTING_BIT(READS) : 0);

    return (switched_on | preset_differences(settings) | settings->restated) & ~SETTING_BIT(VOTERS);
}

/* All stopped timers are alike, because none of them is meant to expire. */
static bool is_timer_within(uint32_t timer_ms, uint64_t min_ns, uint64_t max_ns)
{
    uint64_t timer_ns = timer_ms * NS_PER_MS;
    if (min_ns >= STOPPED_TIMER_NS) return timer_ns >= STOPPED_TIMER_NS;
    return timer_ns >= min_ns && timer_ns <= max_ns;
}

enum setting steering_find_unmet(const struct steering *node, const struct settings *settings)
{
    uint64_t min_ns = settings->election_min_ns, max_ns = settings->election_max_ns;
    const bool is_met[SETTING_COUNT] = {
        [SETTING_PRE_VOTE] = node->features.pre_vote == settings->features.pre_vote,
        [SETTING_CHECK_QUORUM] = node->features.check_quorum == settings->features.check_quorum,
        [SETTING_READS] = node->features.reads == settings->features.reads,
        [SETTING_ELECTION] = is_timer_within(node->election_min_ms, min_ns, max_ns) &&
                             is_timer_within(node->election_max_ms, min_ns, max_ns),
        [SETTING_HEARTBEAT] =
            is_timer_within(node->heartbeat_ms, settings->heartbeat_ns, settings->heartbeat_ns),
    };

    unsigned required = steering_required(settings);
    for (enum setting setting = 0; setting < SETTING_COUNT; setting++)
        if ((required >> setting & 1) && !is_met[setting]) return setting;
    return SETTING_COUNT;
}

static uint32_t to_ms(uint64_t ns)
{
    return (uint32_t)MIN_OF(ns / NS_PER_MS, INT32_MAX);
}

struct steering steering_ideal(const struct settings *settings)
{
    return (struct steering){ .features = settings->features,
                              .election_min_ms = to_ms(settings->election_min_ns),
                              .election_max_ms = to_ms(settings->election_max_ns),
                              .heartbeat_ms = to_ms(settings->heartbeat_ns),
                              .has_noop = settings->noop_on_election,
                              .takes_campaign = true,
                              .takes_heartbeats = true };
}

static bool is_set(const bool *flag)
{
    return *(const unsigned char *)flag != 0;
}

void steering_merge(struct steering *sum, const struct steering *node)
{
    sum->features.pre_vote |= is_set(&node->features.pre_vote);
    sum->features.check_quorum |= is_set(&node->features.check_quorum);
    if (node->features.reads < READ_MODE_COUNT)
        sum->features.reads = MAX_OF(sum->features.reads, node->features.reads);

    sum->election_min_ms = MAX_OF(sum->election_min_ms, node->election_min_ms);
    sum->election_max_ms = MAX_OF(sum->election_max_ms, node->election_max_ms);
    sum->heartbeat_ms = MAX_OF(sum->heartbeat_ms, node->heartbeat_ms);

    sum->has_noop |= is_set(&node->has_noop);
    sum->takes_campaign |= is_set(&node->takes_campaign);
    sum->takes_heartbeats |= is_set(&node->takes_heartbeats);
    sum->confirmed |= node->confirmed;
    sum->states_kinds |= is_set(&node->states_kinds);
}

struct settings steering_settings(const struct steering *node)
{
    return (struct settings){ .features = node->features,
                              .noop_on_election = node->has_noop,
                              .election_min_ns = node->election_min_ms * NS_PER_MS,
                              .election_max_ns = node->election_max_ms * NS_PER_MS,
                              .heartbeat_ns = node->heartbeat_ms * NS_PER_MS };
}
