/* host/server/lost_segments.c - a hash table of segments, by their ports. */
#include "host/server/lost_segments.h"

#include <netinet/ip.h>
#include <netinet/tcp.h>

enum { SEGMENTS_MAX = 4096, WORD_BYTES = 4 };
static const uint64_t KEY_BARE_ACK = 1ull << 32;

/* Return false if the packet is not a TCP segment (LZ2). */
static bool read_key(const uint8_t *packet, size_t bytes, uint64_t *key)
{
    struct iphdr ip;
    if (bytes < sizeof(ip)) return false;
    memcpy(&ip, packet, sizeof(ip));

    struct tcphdr tcp;
    size_t offset = (size_t)ip.ihl * WORD_BYTES;
    if (ip.protocol != IPPROTO_TCP || bytes < offset + sizeof(tcp)) return false;
    memcpy(&tcp, packet + offset, sizeof(tcp));

    bool has_data = bytes > offset + (size_t)tcp.doff * WORD_BYTES;
    bool is_bare_ack = !has_data && !tcp.syn && !tcp.fin && !tcp.rst;
    /* a bare acknowledgment gets its own key, so that it never replaces another segment (LZ1) */
    *key = (is_bare_ack ? KEY_BARE_ACK : 0) | (uint64_t)tcp.source << 16 | tcp.dest;
    return true;
}

static void forget(struct lost_segment **table, struct lost_segment *segment)
{
    HASH_DEL(*table, segment);
    free(segment);
}

void lost_segments_add(struct lost_segment **table, const uint8_t *packet, size_t bytes)
{
    uint64_t key;
    if (!read_key(packet, bytes, &key)) return;

    struct lost_segment *segment = xmalloc(sizeof(*segment) + bytes), *older;
    *segment = (struct lost_segment){ .key = key, .bytes = bytes };
    memcpy(segment->packet, packet, bytes);

    HASH_REPLACE(hh, *table, key, sizeof(key), segment, older);
    free(older);
    if (HASH_COUNT(*table) > SEGMENTS_MAX) forget(table, *table);
}

void lost_segments_remove(struct lost_segment **table, const uint8_t *packet, size_t bytes)
{
    uint64_t key;
    if (!read_key(packet, bytes, &key)) return;

    struct lost_segment *segment;
    HASH_FIND(hh, *table, &key, sizeof(key), segment);
    if (segment != NULL && segment->bytes == bytes && memcmp(segment->packet, packet, bytes) == 0)
        forget(table, segment);
}

void lost_segments_remove_bare_acks(struct lost_segment **table)
{
    struct lost_segment *segment, *next;
    HASH_ITER(hh, *table, segment, next)
    {
        if (segment->key & KEY_BARE_ACK) forget(table, segment);
    }
}
