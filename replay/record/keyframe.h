/* replay/record/keyframe.h - a keyframe in memory.
 * Leaves taking and restoring one to replay/record/recording.c, and its form in a file to
 *        replay/format/recording_format.h. */
#ifndef REPLAY_RECORD_KEYFRAME_H
#define REPLAY_RECORD_KEYFRAME_H

#include "replay/record/state.h"

/* The state of the whole cluster at one point in a recording, followed in memory by its peers,
 * messages in flight and used links. */
struct keyframe {
    uint64_t bytes;
    uint64_t cluster_ns, last_leader_ns, rate_ppm, violations;
    uint32_t slots, links, transits;
    /* 1 if events are missing before this keyframe; the keyframe still reflects their effects */
    uint32_t gap;
};
struct keyframe_link {
    uint32_t from, to;
    struct model_link link;
};

static inline size_t keyframe_bytes(uint32_t peers, uint32_t links, uint32_t transits)
{
    return sizeof(struct keyframe) + peers * sizeof(struct model_peer) +
           transits * sizeof(struct transit) + links * sizeof(struct keyframe_link);
}
static inline struct model_peer *keyframe_peers(struct keyframe *keyframe)
{
    return (struct model_peer *)(keyframe + 1);
}
static inline struct transit *keyframe_transits(struct keyframe *keyframe)
{
    return (struct transit *)(keyframe_peers(keyframe) + keyframe->slots);
}
static inline struct keyframe_link *keyframe_links(struct keyframe *keyframe)
{
    return (struct keyframe_link *)(keyframe_transits(keyframe) + keyframe->transits);
}

#endif
