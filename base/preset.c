/* base/preset.c - the table of presets. */
#include "base/preset.h"

#include "base/err.h"
#include <string.h>

const struct preset presets[PRESET_COUNT] = {
#define PRESET_ROW(id, name, low, high, heartbeat, notify, from, to, noop, help)                   \
    { name,                                                                                        \
      help,                                                                                        \
      (low)*NS_PER_MS,                                                                             \
      (high)*NS_PER_MS,                                                                            \
      (heartbeat)*NS_PER_MS,                                                                       \
      (notify)*NS_PER_MS,                                                                          \
      (from)*NS_PER_MS,                                                                            \
      (to)*NS_PER_MS,                                                                              \
      noop,                                                                                        \
      0 },
    PRESET_LIST(PRESET_ROW)
#undef PRESET_ROW
};

const struct preset *preset_find(const char *name)
{
    for (size_t i = 0; i < COUNT(presets); i++)
        if (strcmp(presets[i].name, name) == 0) return &presets[i];
#define PRESET_WORD(id, name, ...) " " name
    err_set(ERR_INPUT, "unknown preset '%s' (expected one of:" PRESET_LIST(PRESET_WORD) ")", name);
#undef PRESET_WORD
    return NULL;
}
