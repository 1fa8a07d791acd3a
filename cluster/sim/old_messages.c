/* cluster/sim/old_messages.c - keeps a reservoir sample of each type of message (Vitter 1985). */
#include "cluster/sim/old_messages.h"

#include "node/network/wire.h"

#include <stdlib.h>
#include <xxhash.h>

enum { WRITE_COPIES_MAX = 32 };

static uint64_t make_key(uint64_t kind, bool is_granted, bool has_entries)
{
    return kind << 2 | (uint64_t)is_granted << 1 | has_entries;
}

static uint64_t key_of(const struct frame *frame)
{
    const struct node_rpc *rpc = &frame->node;
    if (frame->kind != MESSAGE_NODE) return make_key(frame->kind, frame->flag, frame->count > 0);
    if (rpc->kind != MESSAGE_NODE) return make_key(rpc->kind, rpc->granted, rpc->count > 0);

    return XXH3_64bits(rpc->type, sizeof(rpc->type));
}

static void replace(struct encoded_packet **kept, const struct encoded_packet *encoded)
{
    free(*kept);
    *kept = packet_copy(encoded);
}

bool old_messages_add(struct old_messages *old, const struct encoded_packet *encoded,
                      struct rng *rng)
{
    const struct frame *frame = (const void *)encoded->bytes;
    uint64_t key = key_of(frame);
    uint32_t at = 0;
    while (at < old->count && old->types[at].key != key) at++;
    if (at == OLD_TYPES_MAX) return false;

    struct old_type *type = &old->types[at];
    bool is_first_in_term = frame->term > type->term;
    old->count = MAX_OF(old->count, at + 1);
    type->key = key;
    type->term = frame->term;
    type->sent++;
    type->copies = 0;

    replace(&type->latest, encoded);
    if (rng_range(rng, 1, type->sent) == 1) replace(&type->sample, encoded);
    return is_first_in_term;
}

const struct encoded_packet *old_messages_choose(struct old_messages *old, struct rng *rng)
{
    if (old->count == 0) return NULL;

    struct old_type *type = &old->types[rng_range(rng, 0, old->count - 1)];
    const struct frame *frame = (const void *)type->latest->bytes;
    bool may_be_write = frame->kind == MESSAGE_NODE && frame->node.rpc_kind == RPC_UNRECOGNIZED;
    if (may_be_write && type->copies++ >= WRITE_COPIES_MAX) return NULL;

    return rng_chance(rng, PPM / 2) ? type->latest : type->sample;
}

void old_messages_free(struct old_messages *old)
{
    for (uint32_t i = 0; old != NULL && i < old->count; i++) {
        free(old->types[i].latest);
        free(old->types[i].sample);
    }
    free(old);
}
