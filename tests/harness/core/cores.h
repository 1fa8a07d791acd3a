/* tests/harness/core/cores.h - a cluster of pure cores in one process, without sockets, files or
 * real time.
 * Owns   everything that a host provides to a core: turns, messages in flight, a disk in memory for
 *        each peer, virtual time, and one random number generator.
 * Leaves the order of events to the transcripts, and the verdict to core_checker.h.
 * Always - a message that must wait for the disk is sent after the save
 *        - a peer that crashes keeps only its disk
 *        - the same calls with the same seed give the same run. */
#ifndef TESTS_HARNESS_CORE_CORES_H
#define TESTS_HARNESS_CORE_CORES_H

#include "base/rng.h"
#include "node/core/raft.h"
#include "tests/harness/core/core_checker.h"

#define CORES_WINDOW_MAX 64

struct sent_message { /* a message in flight, with its entries */
    struct message message;
    struct test_entry entries[];
};
struct core {
    struct raft raft;
    struct update *update;
    struct term_run *runs;
    struct test_log log; /* the entries whose terms are in raft.log */
    bool is_running;
    /* true while disk writes are blocked, which holds back the messages that depend on them */
    bool disk_held;
    /* true if the peer crashes after its next save, before it sends messages */
    bool dies_after_save;
};
struct cores {
    struct raft_config config; /* the configuration of all peers, except for `self` */
    uint64_t now_ns, next_id;
    struct rng rng;
    struct core core[PEER_MAX + 1];
    struct core_disk disks[PEER_MAX + 1];
    /* cut[id] is the set of peers that receive no messages from peer `id` */
    peer_set cut[PEER_MAX + 1];
    struct sent_message **messages; /* messages in flight, in the order in which they were sent */
    size_t message_count, message_capacity;
    struct core_checker checker;
    /* optional callback for trace events */
    void (*on_trace_event)(void *context, const struct trace_event *event);
    void *context;
};

/* Start config->peers cores with empty disks. config->self is ignored. */
void cores_open(struct cores *cores, const struct raft_config *config, uint64_t seed);
void cores_close(struct cores *cores);
/* Restart peer `id` with the given term, vote and entries on its disk. Call this before any other
 * event. */
void cores_set_disk(struct cores *cores, uint32_t id, uint64_t term, uint32_t voted_for,
                    const uint64_t *terms, uint64_t count);

/* Send an event to a running peer. cores_turn ends the turn. */
void cores_input(struct cores *cores, uint32_t id, enum input_kind kind);
struct entry_id cores_propose(struct cores *cores, uint32_t id);
/* Deliver message `n`. Return false if it is lost because the link is cut or the receiver is
 * down. */
bool cores_deliver(struct cores *cores, size_t n);
void cores_turn(struct cores *cores, uint32_t id);

void cores_drop(struct cores *cores, size_t n);
/* Duplicate message `n`. The copy goes to the end of the in-flight list. */
void cores_duplicate(struct cores *cores, size_t n);
void cores_crash(struct cores *cores, uint32_t id);
void cores_restart(struct cores *cores, uint32_t id);
void cores_hold_disk(struct cores *cores, uint32_t id);
void cores_release_disk(struct cores *cores, uint32_t id);
/* Advance the time. Timers expire in order. */
void cores_advance(struct cores *cores, uint64_t ns);

#endif
