/* node/peer.h - a peer, and one iteration (turn) of its event loop. Live peers and simulated peers
 * run the same code.
 *
 *   receive messages and pass them to the core (many steps, one update) -> send messages that may
 *   precede the disk write -> write to disk in one transaction -> send messages that rely on it ->
 *   apply entries -> reply to clients. Then the host publishes the peer's state and sleeps.
 *
 * Owns   the order of these steps, the newest entries in memory, and the replies that clients wait
 *        for.
 * Leaves Raft's decisions to node/core, encoding to node/network/wire.h, storage to struct disk,
 *        transport to struct net, and time to the host.
 * Always (U1) a turn writes to disk in at most one transaction, and everything in
 *             update.after_write is sent after it
 *        (U2) no call waits for another process, so dead, paused and slow peers do not delay this
 *             one
 *        (U3) after a failed disk write, the peer receives nothing, sends nothing and retries the
 *             write
 *        (U4) the decisions of a turn are durable once its STORED event has been written. If the
 *             peer is killed before that, all of them may be lost, but no message that relies on
 *             them has been sent. A host that publishes the turn's events before then must precede
 *             them with a WRITING event
 *        (U5) if stored data is damaged or unreadable, the peer stops before it uses that data. */
#ifndef NODE_PEER_H
#define NODE_PEER_H

#include "node/core/raft.h"
#include "node/kv.h"
#include "node/log_sum.h"
#include "node/network/net.h"
#include "node/peer_status.h"
#include "node/storage/disk.h"
#include "node/storage/log_cache.h"
#include "shm/control_page.h"

struct pending_reply { /* a client's command whose reply is sent when the entry is applied */
    uint64_t index, term, request;
    uint32_t client; /* the client's endpoint; if `index` is 0, this slot is free */
};
struct pending_replies { /* the reply for entry `index` is in slots[index & (capacity - 1)] */
    struct pending_reply *slots;
    uint32_t capacity, count;
};

struct pending_read;
struct pending_reads { /* reads that bypass the log, oldest first (node/client_reads.c) */
    struct pending_read *first, *last, *unconfirmed;
    uint64_t bytes;
};

struct log_mark { /* an index, and log_sum.bytes of the entries up to it */
    uint64_t index, bytes;
};
enum { CHUNKS_IN_FLIGHT = 32 }; /* counted at their current size; earlier ones may be smaller */
struct early_chunk;             /* a chunk that has arrived before the previous one was stored */
struct chunk_window {           /* the chunks that are on their way to a follower */
    uint64_t start;             /* the offset at which sending began, or resumed after a loss */
    uint64_t stored, sent;      /* the bytes between these offsets are in flight */
    uint64_t sent_ns;           /* when the latest chunk was sent */
    bool has_sent_last;
};
struct chunk_pace { /* the size of chunks that a link is known to carry in time */
    uint32_t chunk_bytes;
    uint64_t from, since_ns; /* the bytes after offset `from` were sent after `since_ns` */
};
struct transfer {    /* a follower's way from a snapshot back to the log (node/peer_transfers.c) */
    bool is_sending; /* true until the follower has `snapshot` */
    bool keeps_entries; /* true while the entries after `kept` must stay in the log */
    struct snapshot_id snapshot;
    struct log_mark kept, next_kept; /* `kept` advances when the follower reaches `next_kept` */
    uint64_t offset, match_index;    /* how far the follower has come */
    uint64_t progress_ns;            /* when it last advanced */
    struct chunk_window window;
    struct chunk_pace pace;
};

struct peer;
/* Whether to add an entry to a frame, end the frame, or skip the entry (only a bug does that). */
enum packing { PACK_TAKE, PACK_STOP, PACK_SKIP };

/* Decisions in the event loop that some Raft implementations got wrong. node/turn_rules.c has the
 * correct versions. For decisions in the core, see struct rules. */
struct turn_rules {
    /* decide whether to add `next` to a frame that already holds `count` entries totaling `bytes`
     * bytes */
    enum packing (*pack)(uint32_t count, size_t bytes, const struct entry *next);
    /* apply a committed command; errors are those of kv_apply */
    err_t (*apply)(struct peer *peer, const struct entry *entry, struct kv_answer *answer);
    /* return the reply for a client whose command was in the log when its leader was deposed */
    enum reply_status (*deposed_reply)(const struct peer *peer);
    /* return the snapshot that a heartbeat names if a follower needs a snapshot */
    struct snapshot_id (*heartbeat_snapshot)(const struct peer *peer, uint32_t follower);
};
extern const struct turn_rules turn_rules_raft;

struct peer_config {
    struct raft_config raft;
    const struct turn_rules *turn_rules; /* NULL selects turn_rules_raft */
    uint64_t retry_ns;                   /* delay before a failed disk write is retried */
    struct damage_handler on_damage;     /* stops the peer (U5) */
    /* size of the cache for applied entries, which slow followers may need; 0 selects 4 MiB */
    uint64_t cache_bytes;
    uint32_t turn_packets; /* the most that one turn receives; 0 selects 4096 */
    /* The storage for snapshots. If `snapshots.state` is NULL, the log is never compacted. */
    struct snapshots snapshots;
    /* take a snapshot after applying this many bytes of entries; 0 means 64 MiB, or half the size
     * of the last snapshot if that is more */
    uint64_t snapshot_bytes;
};

struct peer {
    struct peer_config config;
    struct disk disk;
    struct net net;
    /* Called at each crash point. Can be NULL. If a live peer is killed, the function does not
     * return. In the simulator, it returns true if the peer was killed, and the rest of the turn
     * then has no effect. */
    bool (*on_crash_point)(void *context, enum crash_point point);
    /* Return the time on the peer's clock. It can be NULL if no time passes during a turn. */
    uint64_t (*read_clock)(void *context);
    void *context;

    struct raft raft;
    struct update update;
    struct log_cache log_cache;
    struct kv *kv;
    /* the term, vote and log that are known to be on disk */
    uint64_t disk_term, disk_last_index; /* the term and the last log index on disk */
    uint32_t disk_vote;
    struct log_sum disk_sum;
    struct log_sum applied_sum; /* log_sum of the applied entries */
    /* errno value of the last disk write, or 0 if it succeeded (U3) */
    int disk_errno;
    uint64_t failed_ns;   /* time at which disk writes began to fail */
    uint64_t retry_at_ns; /* when to retry the failed write */
    /* number and total duration of disk writes; the host updates disk_ns */
    uint64_t disk_writes, disk_ns;
    uint64_t proposals, answers;
    uint64_t timer_traced_ns; /* the election deadline in the last TIMER_RESET event */
    uint64_t lease_traced_ns; /* the end of the lease in the last LEASE event */
    struct pending_replies pending_replies;
    struct pending_reads pending_reads;
    struct pending_reply change_client; /* the sender of the accepted change or transfer */
    /* ---- snapshots (node/peer_snapshots.c) ---- */
    struct snapshot_id snapshot; /* the current snapshot */
    uint64_t loaded_index;       /* the last index of the log at the start */
    struct log_sum snapshot_sum; /* log_sum of the entries in the current snapshot */
    /* size of the entries kept in the log even though the snapshot covers them */
    uint64_t kept_bytes;
    bool snapshot_writing;              /* true while the next snapshot is being written */
    struct snapshot_changes changes;    /* the changes that the next snapshot contains */
    struct snapshot_id snapshot_failed; /* position of a failed snapshot to retry */
    /* when to retry that snapshot, or 0 if none has failed */
    uint64_t snapshot_retry_ns;
    bool compact_fully;         /* true if the next snapshot also discards cached entries */
    struct log_sum writing_sum; /* log_sum of the snapshot that is being written */
    uint64_t compact_to; /* the log is compacted up to this index, as far as transfers allow */
    int snapshot_errno;  /* errno value of the last write to a snapshot, or 0 if it succeeded */
    struct transfer transfers[PEER_MAX + 1];
    struct early_chunk *early_chunks[2 * CHUNKS_IN_FLIGHT]; /* in any order; free slots are NULL */
    /* progress of the incoming snapshot at the last trace event, in tenths */
    uint64_t received_tenths;
    bool snapshot_wanted;    /* true if a user has requested an immediate snapshot */
    bool snapshot_requested; /* true if snapshot_client is waiting for the snapshot */
    struct pending_reply snapshot_client;
    /* buffer for entries that are read from disk or collected for a message */
    struct wire_scratch *scratch;
    uint8_t *entry_data; /* the data of the entries in `scratch` */
};

/* Read the peer's state from disk and start as a follower. Entries are applied later, when the
 * commit index is known. Call peer_close() when done. No cleanup is needed on error. */
err_t peer_open(struct peer *peer, const struct peer_config *config, const struct disk *disk,
                const struct net *net, uint64_t now_ns, uint64_t random);
/* Run one turn at `now_ns` on the peer's clock. Return the deadline for the next turn, or 0 if more
 * work is pending. The update's events remain until the next turn, so that the host can publish
 * them. */
uint64_t peer_turn(struct peer *peer, uint64_t now_ns, uint64_t random);
/* Return true if this turn has made changes that are not yet on disk (U4). */
bool peer_has_unsaved_state(const struct peer *peer);
/* Return the WRITING event that announces those changes. */
struct trace_event peer_writing_event(const struct peer *peer);
void peer_close(struct peer *peer);
/* Return the size of this peer's stored log, excluding its snapshot. */
uint64_t peer_log_bytes(const struct peer *peer);
/* Return the end of the peer's lease on its own clock, or 0 if it has none. peer_status omits it,
 * because it takes time to compute. */
uint64_t peer_lease_end(const struct peer *peer);

static inline struct peer_status peer_status(const struct peer *peer)
{
    const struct raft *raft = &peer->raft;
    return (struct peer_status){ .self = raft->config.self,
                                 .role = raft->role,
                                 .leader = raft->leader,
                                 .term = raft->current_term,
                                 .voted_for = raft->voted_for,
                                 .log = raft->log,
                                 .durable_index = raft->durable_index,
                                 .commit_index = raft->commit_index,
                                 .last_applied = raft->last_applied,
                                 .state_hash = peer->applied_sum.hash,
                                 .configuration = raft->configuration,
                                 .transfer_target = raft->transfer.target,
                                 .followers = raft->followers };
}

#endif
