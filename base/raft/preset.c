/* base/raft/preset.c - the table of presets. */
#include "base/raft/preset.h"

#include "base/suggestion.h"

#include <stdio.h>
#include <string.h>

#define TIMERS_MS(election_min, election_max, heartbeat, notify)                                   \
    .election_min_ns = (election_min) * NS_PER_MS, .election_max_ns = (election_max) * NS_PER_MS,  \
    .heartbeat_ns = (heartbeat) * NS_PER_MS, .notify_ns = (notify) * NS_PER_MS
/* Messages take long enough to be visible in slow motion. */
#define VISIBLE_LATENCY .latency_min_ns = 5 * NS_PER_MS, .latency_max_ns = 15 * NS_PER_MS
#define PAPER_TIMERS TIMERS_MS(150, 300, 50, 5) /* [R §9.3] */

const struct preset presets[PRESET_COUNT] = {
    /* New leaders append no entry, so that log indexes match the tests of MIT 6.824. */
    { "lab", "for university labs: 10 heartbeats a second, no empty entry after elections",
      .settings = { TIMERS_MS(300, 600, 100, 10) } },
    { "watch", "slow enough to follow by eye; messages take 5 to 15 ms",
      .settings = { TIMERS_MS(1500, 3000, 300, 20), VISIBLE_LATENCY, .noop_on_election = true },
      .seeds_timeouts = true },
    { "fast", "the paper's timeouts, 150 to 300 ms",
      .settings = { PAPER_TIMERS, .noop_on_election = true } },
    { "hand", "nothing happens by itself: no timeout, no heartbeat; messages take 5 to 15 ms",
      .settings = { TIMERS_MS(PRESET_HOUR_MS, 2 * PRESET_HOUR_MS, PRESET_HOUR_MS, 20),
                    VISIBLE_LATENCY } },
    { "production", "the timeouts of fast, with pre-vote, check-quorum and ReadIndex",
      .settings = { PAPER_TIMERS, .noop_on_election = true,
                    .features = { .pre_vote = true,
                                  .check_quorum = true,
                                  .reads = READS_INDEX } } },
};

static const struct preset *look_up(const char *name)
{
    for (size_t i = 0; i < COUNT(presets); i++)
        if (strcmp(presets[i].name, name) == 0) return &presets[i];
    return NULL;
}

const struct preset *preset_find(const char *name)
{
    const struct preset *preset = look_up(name);
    if (preset != NULL) return preset;

    char names[128];
    struct out out = { names, sizeof(names), 0 };
    struct suggestion suggestion = suggestion_for(name);
    for (size_t i = 0; i < COUNT(presets); i++) {
        out_add(&out, " %s", presets[i].name);
        suggestion_consider(&suggestion, presets[i].name);
    }
    err_set(ERR_INPUT, "unknown preset '%s' (expected one of:%s)%s", name, names, suggestion.text);
    return NULL;
}

struct settings preset_settings(const char *name)
{
    const struct preset *preset = preset_find(name);
    CHECK(preset != NULL);

    struct settings settings = preset->settings;
    snprintf(settings.preset, sizeof(settings.preset), "%s", preset->name);
    return settings;
}

unsigned preset_differences(const struct settings *settings)
{
    const struct preset *found = look_up(settings->preset);
    if (found == NULL) return 0;

    const struct settings *preset = &found->settings;
    const bool differs[SETTING_COUNT] = {
        [SETTING_VOTERS] = settings->voters != 0,
        [SETTING_PRE_VOTE] = settings->features.pre_vote != preset->features.pre_vote,
        [SETTING_CHECK_QUORUM] = settings->features.check_quorum != preset->features.check_quorum,
        [SETTING_READS] = settings->features.reads != preset->features.reads,
        [SETTING_ELECTION] = settings->election_min_ns != preset->election_min_ns ||
                             settings->election_max_ns != preset->election_max_ns,
        [SETTING_HEARTBEAT] = settings->heartbeat_ns != preset->heartbeat_ns,
    };

    unsigned bits = 0;
    for (enum setting setting = 0; setting < SETTING_COUNT; setting++)
        bits |= (unsigned)differs[setting] << setting;
    return bits;
}

void preset_apply_seed(struct settings *settings, uint64_t seed)
{
    const struct preset *preset = look_up(settings->preset);
    if (preset == NULL || !preset->seeds_timeouts) return;

    /* a timeout_seed of 0 would select random timeouts */
    settings->timeout_seed = seed != 0 ? seed : UINT64_MAX;
}

bool preset_repeats_elections(const struct settings *settings)
{
    return settings->timeout_seed != 0 || settings->election_min_ns >= PRESET_HOUR_MS * NS_PER_MS;
}
