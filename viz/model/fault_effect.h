/* viz/model/fault_effect.h - what the newest faults of links and disks have done to the cluster.
 * Owns   the comparison with the time before those faults, and its text.
 * Leaves measuring to viz/model/numbers.h. */
#ifndef VIZ_MODEL_FAULT_EFFECT_H
#define VIZ_MODEL_FAULT_EFFECT_H

#include "viz/model/numbers.h"

struct fault_effect {
    char cause[160];   /* "since drop 30% on 2:", or "" if there is nothing to report */
    char changes[160]; /* "commits 100/s -> 12/s, 1 new leader" */
    bool is_harmful;   /* commits have become much rarer or slower */
};
/* Describe what has changed since the newest series of commands that changed links or disks.
 * Compare nothing across a change of the load. `load_changed_ns` is the time of the last one, or 0
 * if it is unknown, as in a recording. */
struct fault_effect fault_effect_describe(const struct numbers *numbers, uint64_t load_changed_ns);

#endif
