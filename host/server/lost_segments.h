/* host/server/lost_segments.h - remembers the last TCP segments that a link has not delivered.
 * TCP doubles its timeout after each loss, up to two minutes. If these segments are sent again when
 * the link heals, each connection continues at once. To TCP, they look like delayed packets.
 * Always (LZ1) at most two segments are kept for each connection: one that is only an
 *              acknowledgment, and one of any other kind
 *        (LZ2) other protocols are ignored, because they would not discard a duplicate. */
#ifndef HOST_SERVER_LOST_SEGMENTS_H
#define HOST_SERVER_LOST_SEGMENTS_H

#include "base/base.h"
#include "base/hash_table.h"

/* A table is a pointer to its oldest segment, or NULL. Free it with HASH_FREE. */
struct lost_segment {
    uint64_t key;
    UT_hash_handle hh;
    size_t bytes;
    uint8_t packet[];
};

/* Call these functions when an IPv4 packet enters and leaves the link. It may contain any bytes. */
void lost_segments_add(struct lost_segment **table, const uint8_t *packet, size_t bytes);
void lost_segments_remove(struct lost_segment **table, const uint8_t *packet, size_t bytes);
/* Call this if the receiver restarts. It would answer with resets, and close idle connections. */
void lost_segments_remove_bare_acks(struct lost_segment **table);

#endif
