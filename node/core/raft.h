/* node/core/raft.h - the Raft algorithm, as a deterministic state machine without side effects.
 * Owns   elections, replication and commitment for one peer: raft_step(raft, input, update).
 * Leaves clocks, disks, networks, payloads and state machines to the host, which executes the
 *        update. There is no I/O, clock, malloc or random number generator in this folder. Time and
 *        random bits come with each input.
 * Always, before and after every step (raft_check verifies all except the last one):
 *        (I1) log.first_index - 1 <= last_applied <= commit_index <= log.last_index
 *        (I2) durable_index <= log.last_index
 *        (I3) no entry has a term above current_term
 *        (I4) a leader or candidate has voted for itself
 *        (I5) a leader has match_index < next_index <= log.last_index + 1 for every follower
 *        (I6) a leader considers itself the leader; a candidate knows no leader
 *        (I7) current_term and commit_index never decrease, and a vote changes only with the term.
 * Source: Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm [R]; Ongaro's
 * thesis [T].
 *
 * In each turn, the host passes all inputs to raft_step, then INPUT_FLUSH. Then it executes the
 * update in the order of its fields (node/peer.c). Peers are numbered from 1. Times are in
 * nanoseconds on the host's clock. */
#ifndef NODE_CORE_RAFT_H
#define NODE_CORE_RAFT_H

#include "base/configuration.h"
#include "base/trace_event.h"
#include "node/core/message.h"

struct rules;

struct raft_config {
    uint32_t self;
    uint32_t slots;  /* peers 1..slots exist, whether or not they are members */
    uint32_t voters; /* peers 1..voters form the initial configuration; 0 selects all slots */
    /* each reset of the timer chooses a new random timeout [R §5.2] */
    uint64_t election_min_ns, election_max_ns;
    uint64_t heartbeat_ns;
    /* delay after which a leader announces a new commit index, unless an append request has already
     * carried it */
    uint64_t notify_ns;
    uint32_t window; /* maximum number of entries in flight to one follower */
    /* true if a new leader appends an empty entry [R §8]; false in the lab preset */
    bool noop_on_election;
    /* If this is not 0, a timeout depends only on this seed, the peer and the term. The same peer
     * then wins an election in every run, however many messages have reset the timers. */
    uint64_t timeout_seed;
    const struct rules *rules; /* NULL selects rules_raft */
};

struct follower {                     /* the leader's view of a follower */
    uint64_t next_index, match_index; /* nextIndex and matchIndex in the paper [R Fig.2] */
    uint64_t sent_commit_index;       /* the commit index in the latest message to this follower */
    /* true if the leader does not know where the logs match; it then sends one message at a time,
     * without entries */
    bool probing;
    bool waiting; /* true if a probe was sent and its reply has not arrived */
    bool heartbeat_due;
    uint64_t chunk_offset; /* offset of the chunk to send next, if the follower needs a snapshot */
    bool has_sent_chunk;   /* true if a chunk was sent since the last heartbeat */
};

struct incoming_snapshot { /* a snapshot being received from a leader */
    uint64_t term; /* term of the leader sending the snapshot, or 0 if there is no snapshot */
    struct entry_id last; /* the last entry that the snapshot includes */
    uint64_t offset;      /* offset of the next chunk to receive */
    bool storing; /* true while the host is storing a chunk; other chunks are ignored meanwhile */
};

/* Hosts can read this struct, but only node/core changes it. */
struct raft {
    struct raft_config config;
    /* persistent state [R Fig.2] */
    uint64_t current_term;
    uint32_t voted_for; /* the candidate that this peer voted for in the current term, or 0 */
    struct log log;
    struct configuration configuration;
    /* volatile state [R Fig.2] */
    enum role role;
    uint32_t leader; /* ID of the current leader, or 0 if it is unknown */
    uint64_t commit_index, last_applied;
    uint64_t durable_index; /* last index that is on disk, according to the host */
    struct incoming_snapshot incoming_snapshot;
    peer_set votes; /* the peers from which this peer has received votes in current_term */
    struct follower followers[PEER_MAX + 1];
    /* the time and the random bits of the latest input */
    uint64_t now_ns, random;
    /* the election deadline is TIME_NEVER for a leader */
    uint64_t timer_started_ns, election_deadline_ns;
    /* Both deadlines are TIME_NEVER if this peer is not the leader. */
    uint64_t heartbeat_deadline_ns, notify_deadline_ns;
    /* index of the first client entry since the last flush, or 0 if there is none */
    uint64_t proposed_from;
};

enum input_kind {
    INPUT_TICK,        /* time has passed */
    INPUT_MESSAGE,     /* a message has arrived */
    INPUT_PROPOSE,     /* append one entry for a client; the result is in update->proposed */
    INPUT_TIMEOUT_NOW, /* the user triggers an election timeout */
    INPUT_FLUSH,       /* no more inputs this turn: generate the messages to followers */
    INPUT_SENT_PARTLY, /* the host sent `message`, but only included the entries up to `index` */
    INPUT_STORED,      /* the update has been written to disk; the log is durable up to `index` */
    INPUT_APPLIED,     /* the host has applied the entries up to `index` */
    INPUT_COMPACT,     /* a snapshot now covers the applied entries up to `index` */
    /* The host has stored a chunk of a snapshot; `index` is the offset of the next one, or 0 to
     * start again. */
    INPUT_CHUNK_STORED,
    INPUT_INSTALLED /* the host has stored the last chunk and switched to the new snapshot */
};
struct input {
    enum input_kind kind;
    uint64_t now_ns; /* the current time, which must never decrease */
    uint64_t random; /* random bits, uniformly distributed, from which a new timeout is chosen */
    const struct message *message;
    uint64_t index;
};

#define UPDATE_BEFORE_WRITE_MAX (2 * PEER_MAX)
#define UPDATE_AFTER_WRITE_MAX 512
#define UPDATE_EVENTS_MAX 1024
#define APPEND_EVENTS_MAX 64 /* maximum number of events for one append request */
/* What the host must do after raft_step, in this order. Each step adds to the update, and
 * update_reset clears it. */
struct update {
    /* 1. Send these messages at once. A leader may send append requests before its own disk write
     *    [T §10.2.1]. If the host sends only some of the entries, it reports that with
     *    INPUT_SENT_PARTLY. */
    struct message before_write[UPDATE_BEFORE_WRITE_MAX];
    uint32_t before_write_count;
    /* 2. Write to disk, in one transaction: the term and vote if save_term_and_vote is set, and the
     *    log from save_log_from (if not 0) to its end, replacing what the disk has there. Then
     *    pass INPUT_STORED to raft_step. */
    bool save_term_and_vote;
    uint64_t save_log_from;
    /* 3. Send these messages after step 2, because they rely on the stored data: votes,
     * acknowledgments and vote requests. */
    struct message after_write[UPDATE_AFTER_WRITE_MAX];
    uint32_t after_write_count;
    /* 4. Apply entries last_applied + 1 .. apply_to, reply to clients, then pass INPUT_APPLIED. */
    uint64_t apply_to;
    /* Events for users and checkers. If the array is full, further events are lost. */
    struct trace_event trace[UPDATE_EVENTS_MAX];
    uint32_t trace_count;
    struct trace_event overflow; /* receives the events that do not fit into `trace` */
    /* The last message contained a chunk of a snapshot. The host must store it, and then pass
     * INPUT_CHUNK_STORED or, after the last chunk, INPUT_INSTALLED. */
    bool store_chunk;
    /* the result of the last INPUT_PROPOSE: the entry's position, or index 0 if this is not the
     * leader */
    struct entry_id proposed;
};

/* Start a peer with the term, vote and log from its disk. The host owns the memory for the runs of
 * `log`. */
void raft_init(struct raft *raft, const struct raft_config *config, uint64_t term,
               uint32_t voted_for, const struct log *log, uint64_t now_ns, uint64_t random);
/* Process one input. Never blocks and never fails. log_free_runs(&raft->log) must be at least 1 +
 * the number of entries in the message. */
void raft_step(struct raft *raft, const struct input *input, struct update *update);
/* Return the time at which the next INPUT_TICK is due, or TIME_NEVER. */
uint64_t raft_deadline(const struct raft *raft);
/* Return true if the update has room for the worst-case output of one more step. */
bool update_has_room(const struct update *update);
/* Add a trace event about this peer. The host also uses this for its own events. */
struct trace_event *raft_trace(const struct raft *raft, struct update *update, enum trace_kind kind,
                               uint32_t other);
/* Clear the update after the host has executed it. */
void update_reset(struct update *update);
/* Check the invariants I1..I6. */
void raft_check(const struct raft *raft);

#endif
