/* base/preset.h - named sets of timeouts and latencies. */
#ifndef BASE_PRESET_H
#define BASE_PRESET_H

#include "base/base.h"

#define PRESET_HOUR_MS 3600000
/* PRESET(id, name, election timeout from .. to, heartbeat interval, delay until an idle leader
 * announces a new commit index, message latency from .. to, no-op entry after an election, help).
 * Times are in ms.
 *   lab    For university labs such as MIT 6.824. There are at most ten heartbeats per second, and
 *          an election takes much less than 5 s. New leaders append no entry, so that log indexes
 *          match the course's tests.
 *   fast   The timeouts from the paper [R §9.3].
 *   watch  Slow enough to follow by eye. Messages take long enough to be visible in slow motion.
 *   hand   For schedules that a user or a plan controls. Nothing happens by itself for hours. */
#define PRESET_LIST(X)                                                                             \
    X(LAB, "lab", 300, 600, 100, 10, 0, 0, false,                                                  \
      "for university labs: 10 heartbeats a second, no empty entry after elections")               \
    X(WATCH, "watch", 1500, 3000, 300, 20, 5, 15, true,                                            \
      "slow enough to follow by eye; messages take 5 to 15 ms")                                    \
    X(FAST, "fast", 150, 300, 50, 5, 0, 0, true, "the paper's timeouts, 150 to 300 ms")            \
    X(HAND, "hand", PRESET_HOUR_MS, 2 * PRESET_HOUR_MS, PRESET_HOUR_MS, 20, 5, 15, false,          \
      "nothing happens by itself: no timeout, no heartbeat; messages take 5 to 15 ms")

struct preset {
    const char *name, *help;
    uint64_t election_min_ns, election_max_ns, heartbeat_ns, notify_ns;
    uint64_t latency_min_ns, latency_max_ns;
    bool noop_on_election;
    uint64_t timeout_seed; /* see struct raft_config; only lessons set it */
};
/* Look up a preset by name. Return NULL if there is none; err_context() then lists all presets. */
const struct preset *preset_find(const char *name);
#define PRESET_COUNT 4
extern const struct preset presets[PRESET_COUNT];

#endif
