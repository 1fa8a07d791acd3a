/* replay/record/recording_internal.h - data structures that recording.c, recording_load.c and
 * recording_save.c share. No other file includes this header. */
#ifndef REPLAY_RECORD_RECORDING_INTERNAL_H
#define REPLAY_RECORD_RECORDING_INTERNAL_H

#include "replay/format/recording_format.h"
#include "replay/record/keyframe.h"
#include "replay/record/recording.h"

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
    struct plan *plan;           /* empty until recording_plan() has parsed it */
    struct recorded_page *pages; /* oldest first */
    uint32_t page_count;
    char *reproducer[REPRODUCER_PART_COUNT]; /* NUL-terminated, or NULL */
};

/* The section of a file that has each part. */
extern const enum section_kind reproducer_sections[REPRODUCER_PART_COUNT];

/* Start a block with a saved keyframe and take ownership of the keyframe. At least one event must
 * follow. */
void recording_restore_keyframe(struct recording *recording, struct keyframe *keyframe);
/* Append events to the last block. Return false if there is no block or not enough space. */
bool recording_restore_events(struct recording *recording, const struct trace_event *events,
                              uint32_t count);
/* Compute end_state from the last keyframe and the events after it. */
void recording_restore_end_state(struct recording *recording);

#endif
