/* viz/export/web/chapters.h - the table of contents of a web page: its elections, faults and
 * writes.
 * Owns   the decision which frames belong to the same chapter, and the titles of elections.
 * Leaves marking and describing single frames to viz/export/frames.h. */
#ifndef VIZ_EXPORT_WEB_CHAPTERS_H
#define VIZ_EXPORT_WEB_CHAPTERS_H

#include "viz/export/frames.h"

struct chapter {
    uint64_t frame, time_ns;
    enum frame_mark mark;
    char text[384];
    bool is_timeout; /* a command makes a peer time out */

    /* only if a peer becomes candidate */
    uint64_t term;
    peer_set candidates;
    bool is_forced;
};

/* A zeroed struct is empty. */
struct chapters {
    struct chapter *chapter;
    uint64_t count, capacity;
    struct split_frame *splits;
    uint64_t split_count, split_capacity;
};

/* Call this for every frame, in order. `text` describes frame `number`, if it has a mark. */
void chapters_add(struct chapters *chapters, uint64_t number, const struct export_frame *frame,
                  const char *text);
/* Merge the chapters after the last frame. Simultaneous candidates share one with the commands that
 * made them time out, and a lost write has one for all peers that delete it. */
void chapters_finish(struct chapters *chapters);
void chapters_free(struct chapters *chapters);

#endif
