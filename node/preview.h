/* node/preview.h - publishes the newest entries and keys of a peer as text, for the dashboard.
 * Owns   deciding when the page (shm/preview_page.h) is written.
 * Leaves describing entries and keys to node/entry_text.h. The status page says which entries the
 *        log still contains.
 * Always (PV1) each preview has the index and the term of its entry, so it is never shown for a
 *              different entry
 *        (PV2) the page is written only after a change, and once per PREVIEW_NS on average.
 *              The last change is always written
 *        (PV3) the disk is read once, when the peer starts. */
#ifndef NODE_PREVIEW_H
#define NODE_PREVIEW_H

#include "node/peer.h"
#include "node/recent_writes.h"
#include "shm/latch.h"
#include "shm/preview_page.h"

#define PREVIEW_NS (50 * NS_PER_MS) /* the dashboard reads the page at this interval */
/* After a quiet period, this many extra updates can be published without delay. Without this burst,
 * the recording of a failed run would lack its last commands. */
#define PREVIEW_BURST 15

struct previewer {
    struct preview_page page;
    struct recent_writes writes;
    /* the last log entry and the last applied index when the page was last written */
    struct entry_id last;
    uint64_t applied;
    /* state of the rate limiter: a real time that advances by PREVIEW_NS with each write */
    uint64_t used_ns;
};

/* Read the newest entries from disk. `previewer` must be all zero, and `peer` must be open. */
void preview_open(struct previewer *previewer, const struct peer *peer);
/* Write the page if something has changed and the rate limit allows it. Return the real time at
 * which to call this again, or TIME_NEVER if no call is needed until the next change. */
uint64_t preview_publish(struct previewer *previewer, const struct peer *peer, struct latch *latch,
                         uint64_t real_ns);

#endif
