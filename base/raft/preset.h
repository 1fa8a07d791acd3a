/* base/raft/preset.h - named settings for a cluster. */
#ifndef BASE_RAFT_PRESET_H
#define BASE_RAFT_PRESET_H

#include "base/raft/settings.h"

struct preset {
    const char *name, *help;
    struct settings settings; /* without the name; see preset_settings */
    bool seeds_timeouts;      /* see preset_apply_seed */
};
#define PRESET_COUNT 5
extern const struct preset presets[PRESET_COUNT];

/* Look up a preset by name. Return NULL if there is none; err_context() then lists all presets. */
const struct preset *preset_find(const char *name);
/* Return the settings of a preset, which must exist. */
struct settings preset_settings(const char *name);
/* Return the SETTING_BITs whose values differ from those of the preset. */
unsigned preset_differences(const struct settings *settings);
/* If the preset has `seeds_timeouts`, derive the election timeouts from `seed`, so that real and
 * simulated clusters elect the same peers. The other presets are for tests, which need variety. */
void preset_apply_seed(struct settings *settings, uint64_t seed);
/* Return true if each run of Ringside's Raft with these settings and one seed elects the same
 * peers, because the timeouts either follow the seed or never happen. */
bool preset_repeats_elections(const struct settings *settings);

#endif
