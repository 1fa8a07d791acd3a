/* node/turn_rules.c - the correct functions for struct turn_rules, which node/peer.h describes. */
#include "node/peer.h"

/* A frame contains consecutive entries. Stop at the first one that does not fit, but always send at
 * least one. */
static enum packing pack(uint32_t count, size_t bytes, const struct entry *next)
{
    if (count == WIRE_ENTRIES_MAX) return PACK_STOP;
    return count > 0 && bytes + next->bytes > WIRE_BYTES_SOFT ? PACK_STOP : PACK_TAKE;
}

/* [R §5.3] Every peer applies every committed entry. [R §8] Sessions make retries harmless. */
static err_t apply(struct peer *peer, const struct entry *entry, struct kv_answer *answer)
{
    return kv_apply(peer->kv, entry->data, entry->bytes, answer);
}

/* The next leader may still commit the entry, so the command has not necessarily failed. */
static enum reply_status deposed_reply(const struct peer *peer)
{
    UNUSED(peer);
    return REPLY_LEADERSHIP_LOST;
}

/* A follower discards its incomplete snapshot if the leader names a different one. So name the
 * snapshot that is being sent, even if the leader has taken a newer one. */
static struct snapshot_id heartbeat_snapshot(const struct peer *peer, uint32_t follower)
{
    const struct transfer *transfer = &peer->transfers[follower];
    return transfer->is_sending ? transfer->snapshot : peer->snapshot;
}

const struct turn_rules turn_rules_raft = { .pack = pack,
                                            .apply = apply,
                                            .deposed_reply = deposed_reply,
                                            .heartbeat_snapshot = heartbeat_snapshot };
