/* node/core/raft.h - the Raft algorithm, as a deterministic state machine without side effects.
 * Owns   all of Raft's decisions for one peer: raft_step(raft, input, update).
 * Leaves clocks, disks, networks, payloads and state machines to the host, which executes the
 *        update. There is no I/O, clock, malloc or random number generator in this folder. Time and
 *        random bits come with each input.
 * Always, before and after every step (raft_check verifies all except the last one):
 *        (I1) log.first_index - 1 <= last_applied <= commit_index <= log.last_index
 *        (I2) durable_index <= log.last_index
 *        (I3) no entry has a term above current_term
 *        (I4) a leader or candidate has voted for itself
 *        (I5) a leader has match_index < next_index <= log.last_index + 1 for every follower
 *        (I6) a leader considers itself the leader; a (pre-)candidate knows no leader
 *        (I7) current_term and commit_index never decrease, and a vote changes only with the term.
 * To stay available:
 *        (I8) unless a change is forced, the leader removes or demotes a voter only after a quorum
 *             of the new voters has answered requests that were sent after the change began. A
 *             configuration takes effect as soon as its entry is appended [T §4.1]. If the new
 *             voters were unreachable, the cluster could not even commit an entry that undoes the
 *             change
 *        (I9) a follower that replies but cannot write to its disk is treated as if it did not
 *             reply, because it cannot help to commit [T §6.2]
 *        (I10) a leader keeps sending to a removed peer until that peer confirms its removal or
 *              stops replying [T §4.2.3].
 * For snapshots:
 *        (I11) the stored chunks are consecutive, and come from one snapshot of one leader. Two
 *             peers' snapshots of the same entries need not have the same bytes [T §5.1].
 * Source: Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm [R]; Ongaro's
 * thesis [T].
 *
 * In each turn, the host passes all inputs to raft_step, then INPUT_FLUSH. Then it executes the
 * update in the order of its fields (node/peer.c). Peers are numbered from 1. Times are in
 * nanoseconds on the host's clock. */
#ifndef NODE_CORE_RAFT_H
#define NODE_CORE_RAFT_H

#include "base/events/trace_event.h"
#include "base/raft/change.h"
#include "base/raft/configuration.h"
#include "base/raft/features.h"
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
    struct features features;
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
    uint64_t chunk_offset; /* how much of a snapshot the follower has stored */
    bool has_sent_chunk;   /* true if a chunk was sent since the last heartbeat */
    uint64_t replied_ns;   /* time of its last reply (I9), or when the leader began to send to it */
    struct round echoed;   /* the latest round that it has echoed in this term */
    /* its ReadIndex request and the round that will confirm it; the round is 0 if there is none */
    uint64_t read_id, read_round;
};

/* A leader's rounds and a follower's ReadIndex requests are numbered by one counter, because each
 * confirms all reads that arrived before it started (node/core/read_index.c). */
struct reads {
    uint64_t started; /* number of the latest round or request */
    uint64_t wanted;  /* the number that the newest read is waiting for */
    /* Reads with tickets up to `confirmed` can be answered when entry `index` is applied. */
    uint64_t confirmed, index;
    uint64_t asked_ns; /* when a follower last sent its unanswered request, or TIME_NEVER */
};

enum change_stage {
    STAGE_IDLE,
    STAGE_PREPARING,   /* the leader waits until it may append, or is adding learners */
    STAGE_CATCHING_UP, /* the future voters are receiving the log [T §4.2.1] */
    STAGE_COMMITTING   /* the log contains the target, or the joint entry that leads to it */
};
struct catch_up {
    uint32_t rounds;
    uint64_t started_ns, index;     /* when this round began, and the leader's last index then */
    peer_set replied;               /* the peers that have replied in this round */
    uint64_t progress, progress_ns; /* how much the learners have received, and since when */
};
struct membership_change { /* a request that the leader is executing (node/core/membership.c) */
    enum change_stage stage;
    struct change_request request;
    struct configuration target;
    uint64_t deadline_ns; /* end of the wait for a first commit or a poll, or TIME_NEVER */
    bool needs_poll;      /* true until enough of the new voters have replied (I8) */
    uint64_t poll_round;  /* the round that they must echo, or 0 if it has not begun */
    struct catch_up catch_up;
};

struct leadership_transfer { /* node/core/transfer.c */
    uint32_t target;         /* 0 if no transfer is in progress */
    bool has_told_target;    /* true if TimeoutNow was sent for this transfer */
    uint64_t deadline_ns;
};

struct incoming_snapshot { /* a snapshot being received from a leader */
    uint64_t term; /* term of the leader sending the snapshot, or 0 if there is no snapshot */
    struct entry_id last; /* the last entry that the snapshot includes */
    uint64_t offset;      /* offset of the next chunk to receive */
    bool storing; /* true while the host is storing a chunk; other chunks are ignored meanwhile */
    uint64_t failed_until; /* after an error, the peer cannot store until it reaches this offset */
};

/* Hosts can read this struct, but only node/core changes it. */
struct raft {
    struct raft_config config;
    /* persistent state [R Fig.2] */
    uint64_t current_term;
    uint32_t voted_for; /* the candidate that this peer voted for in the current term, or 0 */
    struct log log;
    /* The latest configuration in the log, and the one before it. A leader appends one only after
     * the previous one is committed, so no older one can come back into use [T §4.1]. */
    struct configuration configuration, previous_configuration;
    /* volatile state [R Fig.2] */
    enum role role;
    uint32_t leader; /* ID of the current leader, or 0 if it is unknown */
    uint64_t commit_index, last_applied;
    uint64_t durable_index; /* last index that is on disk, according to the host */
    struct incoming_snapshot incoming_snapshot;
    peer_set votes; /* the votes received in current_term, or a pre-candidate's pre-votes */
    /* the peers to which a leader sends entries: the other members, and those that are leaving */
    peer_set recipients;
    peer_set disruptors; /* non-members that have asked for a vote, until a leader is told */
    struct follower followers[PEER_MAX + 1];
    /* the time and the random bits of the latest input */
    uint64_t now_ns, random;
    /* the election deadline is TIME_NEVER for a leader */
    uint64_t timer_started_ns, election_deadline_ns;
    /* Both deadlines are TIME_NEVER if this peer is not the leader. */
    uint64_t heartbeat_deadline_ns, notify_deadline_ns;
    /* index of the first client entry since the last flush, or 0 if there is none */
    uint64_t proposed_from;

    /* Until this time, the peer assumes that the leader is alive [T §4.2.3]. */
    uint64_t promise_end_ns;
    uint64_t quorum_check_ns;  /* when a leader checks its quorum next, if it does so at all */
    struct round heard_round;  /* the round of the leader's latest request */
    bool has_sent_timeout_now; /* true if this leader has done so in its term */
    struct reads reads;
    struct membership_change change;
    struct leadership_transfer transfer;
};

enum input_kind {
    INPUT_TICK,          /* time has passed */
    INPUT_MESSAGE,       /* a message has arrived */
    INPUT_PROPOSE,       /* append one entry for a client; the result is in update->proposed */
    INPUT_TIMEOUT_NOW,   /* the user triggers an election timeout */
    INPUT_HEARTBEAT_NOW, /* the user makes a leader send heartbeats */
    INPUT_CHANGE,        /* start to execute `change`; the result is in update->change_started */
    /* Reads with the ticket raft_read_ticket() have arrived. With leases, the host must read its
     * clock after it has received them, and after it has received each message. */
    INPUT_READ,
    INPUT_FLUSH,       /* no more inputs this turn: generate the messages to followers */
    INPUT_SENT_PARTLY, /* the host sent `message`, but only included the entries up to `index` */
    INPUT_STORED,      /* the update has been written to disk; the log is durable up to `index` */
    INPUT_APPLIED,     /* the host has applied the entries up to `index` */
    INPUT_COMPACT,     /* a snapshot now covers the applied entries up to `index` */
    /* The host has stored a chunk of a snapshot; `index` is the offset of the next one, or 0 to
     * start again. */
    INPUT_CHUNK_STORED,
    INPUT_EARLY_CHUNK, /* the host offers `message` again, whose chunk had arrived too early */
    INPUT_INSTALLED    /* the host has stored the last chunk and switched to the new snapshot */
};
struct input {
    enum input_kind kind;
    uint64_t now_ns; /* the current time, which must never decrease */
    uint64_t random; /* random bits, uniformly distributed, from which a new timeout is chosen */
    union {
        const struct message *message;
        const struct change_request *change;
        /* INPUT_INSTALLED: the snapshot's configuration, or NULL for the initial one */
        const struct configuration *configuration;
    };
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
    /* the result of the last INPUT_PROPOSE: the entry's position, or index 0 if it was refused */
    struct entry_id proposed;
    /* the result of the last INPUT_CHANGE: a refusal, or CHANGE_PENDING if it was accepted */
    enum change_outcome change_started;
    /* the outcome of the accepted request if it has ended, and CHANGE_PENDING otherwise */
    enum change_outcome change_ended;
};

/* Start a peer with the term, vote and log from its disk. The host owns the memory for the runs of
 * `log`. */
void raft_init(struct raft *raft, const struct raft_config *config, uint64_t term,
               uint32_t voted_for, const struct log *log, uint64_t now_ns, uint64_t random);
/* After raft_init, pass the configurations from the snapshot and the log, oldest first. The last
 * two are enough. */
void raft_load_configuration(struct raft *raft, const struct configuration *configuration);
/* Process one input. Never blocks and never fails. log_free_runs(&raft->log) must be at least 1 +
 * the number of entries in the message. */
void raft_step(struct raft *raft, const struct input *input, struct update *update);
/* Return the time at which the next INPUT_TICK is due, or TIME_NEVER. */
uint64_t raft_deadline(const struct raft *raft);
/* Return how long a leader waits for a peer: an election timeout, unless the timers are off. */
uint64_t raft_patience_ns(const struct raft *raft);
/* Return true if a snapshot request belongs to the snapshot that this peer is receiving (I11). */
bool raft_is_receiving(const struct raft *raft, const struct message *request);
/* Return true if INPUT_PROPOSE would append an entry: this peer leads, and is not about to hand
 * over to another. */
bool raft_accepts_proposals(const struct raft *raft);
/* Return an entry that the last step has appended on its own: a configuration or an empty entry.
 * It is valid until the next step. */
struct entry raft_own_entry(const struct raft *raft, uint64_t index);
/* Return the ticket for a read that arrives now (see struct reads). */
uint64_t raft_read_ticket(const struct raft *raft);
/* Return the time at which this peer's lease ends or has ended, or 0 if it has none. */
uint64_t raft_lease_end(const struct raft *raft);
/* Return true if the update has room for the worst-case output of one more step. */
bool update_has_room(const struct update *update);
/* Add a trace event about this peer. The host also uses this for its own events. */
struct trace_event *raft_trace(const struct raft *raft, struct update *update, enum trace_kind kind,
                               uint32_t other);
/* Add a CONFIGURED or CONFIGURATION_LOADED event. */
struct trace_event *raft_trace_configuration(const struct raft *raft, struct update *update,
                                             enum trace_kind kind,
                                             const struct configuration *configuration);
/* Clear the update after the host has executed it. */
void update_reset(struct update *update);
/* Check the invariants I1..I6. */
void raft_check(const struct raft *raft);

#endif
