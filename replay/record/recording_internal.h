/* replay/record/recording_internal.h - data structures that replay/record/recording.c and
 * replay/record/recording_file.c share. No other file includes this header. */
#ifndef REPLAY_RECORD_RECORDING_INTERNAL_H
#define REPLAY_RECORD_RECORDING_INTERNAL_H

#include "replay/record/recording.h"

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

struct block {
    uint64_t first;   /* number of the block's first event */
    uint64_t real_ns; /* real time at which the block was started */
    uint32_t count;
    struct keyframe *keyframe;
    struct trace_event events[BLOCK_EVENTS];
};
static inline size_t block_bytes(const struct block *block)
{
    return sizeof(*block) + block->keyframe->bytes;
}

/* A page of a lesson, and the event after which it appeared. */
struct recorded_page {
    uint64_t position;
    struct lesson_page page;
};

struct recording {
    struct recording_header header;
    uint64_t max_bytes, max_ns, bytes;
    /* Event numbers range from `first` up to, but not including, `end`. */
    uint64_t first, end;
    struct block **blocks; /* oldest first */
    uint32_t count, capacity;
    struct cluster_state end_state; /* state of the cluster after the last event */
    struct led_terms led_terms;     /* of all events and keyframes */
    bool omits_noops;
    struct entry_texts *texts;
    struct recorded_page *pages; /* oldest first */
    uint32_t page_count;
    char *reproducer[REPRODUCER_PART_COUNT]; /* NUL-terminated, or NULL */
};

/* Start a block with a saved keyframe and take ownership of the keyframe. At least one event must
 * follow. */
void recording_restore_keyframe(struct recording *recording, struct keyframe *keyframe);
/* Append events to the last block. Return false if there is no block or not enough space. */
bool recording_restore_events(struct recording *recording, const struct trace_event *events,
                              uint32_t count);
/* Compute end_state from the last keyframe and the events after it. */
void recording_restore_end_state(struct recording *recording);

#endif
