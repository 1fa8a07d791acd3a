/* shm/region.h - the shared memory of a cluster. All processes communicate through it, and the
 * dashboard reads it.
 * Owns   the layout, and creating, attaching, sealing and protecting the region.
 * Leaves the parts to their own modules (rings, doorbells, latches, pages, traces and the clock),
 *        and the meaning of link rules to base/events/link_rule.h.
 * Always (G1) each endpoint writes only to its own area. Doorbells are the exception: every process
 *             can ring them, so they are on separate pages. With --server, the packet switch
 *             (host/server/packet_switch.h) writes the rings between the peers on their behalf
 *        (G2) the magic number, version and layout are checked before anything else is used
 *        -    the region has no name in a file system, so the memory is freed when the last process
 *             exits.
 * Endpoint 0 is the supervisor, 1..slots are the peers, and the clients follow. */
#ifndef SHM_REGION_H
#define SHM_REGION_H

#include "base/err.h"
#include "base/events/hold_rules.h"
#include "base/events/message_tally.h"
#include "base/raft/program.h"
#include "base/raft/settings.h"
#include "shm/clock.h"
#include "shm/cluster_page.h"
#include "shm/command_log.h"
#include "shm/control_page.h"
#include "shm/doorbell.h"
#include "shm/held_message.h"
#include "shm/lesson_page.h"
#include "shm/preview_page.h"
#include "shm/process_page.h"
#include "shm/ring.h"
#include "shm/status_page.h"
#include "shm/trace.h"

#define CLIENT_MAX 16
#define ENDPOINT_MAX (1 + PEER_MAX + CLIENT_MAX)
#define SUPERVISOR 0
#define RING_BYTES (4u << 20) /* size of a ring, which has room for two messages of 1 MiB */
#define LINK_RULE_WORDS 29    /* size of struct link_rule in words (base/events/link_rule.h) */

struct region_config {
    uint32_t slots;      /* number of peers, including those that are not members: 1 .. PEER_MAX */
    uint32_t spares;     /* the last so many slots are unused until a peer is added */
    uint32_t clients;    /* 0 .. CLIENT_MAX */
    uint64_t ring_bytes; /* size of each ring: a power of two, at least 4096 */
    uint64_t seed;
    char name[64];
    struct settings settings;
    char bug[32]; /* the bug switched on for all peers, or "" if there is none */
    /* directory for the files of a user's nodes, such as peer-2/log, which contains peer 2's
     * stderr. Empty if the peers are Ringside's own */
    char node_files[256];
    enum program_kind program; /* read it with region_program() */
};
struct region; /* a process's own mapping of the shared memory */

/* Create a region, map it for reading and writing, and seal it: its size cannot change, and no
 * other process can map it for writing. */
err_t region_create(const struct region_config *config, struct region **region);
/* Map another process's region for reading, by path (/proc/PID/fd/N). Return ERR_VERSION for a
 * wrong magic number, version, layout or size; err_context() says which. */
err_t region_attach(const char *path, struct region **region);
/* Call this after fork: the process can then write only to the area of `endpoint` and to doorbells
 * (G1). */
err_t region_protect(struct region *region, uint32_t endpoint);
void region_close(struct region *region);
int region_fd(const struct region *region);

const struct region_config *region_config(const struct region *region);
/* Return what the peers run. An adapter counts as PROGRAM_NODE. */
enum program_kind region_program(const struct region *region);
/* Return the number of slots, without the spares that are still unused. */
uint32_t region_used_slots(const struct region *region);
uint32_t region_endpoint_count(const struct region *region);
/* Return true if there is a ring between these endpoints: they differ, and at least one is a
 * peer. */
bool region_has_ring(const struct region *region, uint32_t from, uint32_t to);

/* Return the parts of the region. Invalid IDs fail a CHECK. The sender and the receiver each write
 * their side of a ring. Each endpoint writes its own trace. Peers write their status page, preview,
 * held messages and link counters. The supervisor writes everything else. */
struct ring region_ring(const struct region *region, uint32_t from, uint32_t to);
struct doorbell *region_doorbell(const struct region *region, uint32_t endpoint);
/* Return an endpoint's trace. Only the supervisor and the peers have one. */
struct trace *region_trace(const struct region *region, uint32_t endpoint);
/* Return the trace of all messages that a peer sends, holds, receives or loses
 * (base/events/message_event.h). */
struct trace *region_message_trace(const struct region *region, uint32_t peer);
struct latch *region_status_page(const struct region *region, uint32_t peer);
struct latch *region_preview_page(const struct region *region, uint32_t peer);
struct latch *region_held_message(const struct region *region, uint32_t peer, uint32_t slot);
struct link_counts *region_link_counts(const struct region *region, uint32_t from, uint32_t to);
struct message_tally *region_message_tally(const struct region *region, uint32_t peer);
struct latch *region_clock(const struct region *region);
/* each end is a peer, or 0 for all clients */
struct latch *region_link_rule(const struct region *region, uint32_t from, uint32_t to);
struct latch *region_process_page(const struct region *region, uint32_t peer);
struct latch *region_control_page(const struct region *region, uint32_t peer);
struct latch *region_cluster_page(const struct region *region);
struct latch *region_lesson_page(const struct region *region);
struct command_log *region_command_log(const struct region *region);
/* The supervisor writes the rules, and the receivers count the messages that they catch. */
struct hold_rules *region_hold_rules(const struct region *region);

/* Message counters for the link between two peers. The receiver `to` writes these counters. */
struct link_counts {
    _Atomic uint64_t delivered, lost, cut, corrupted, duplicated, delayed, held, delay_ns;
    /* number of delivered vote and append requests, which is the number of RPCs */
    _Atomic uint64_t requests;
    /* the newest message that was not held, if the link keeps its order; otherwise 0 */
    _Atomic uint64_t passed_sequence;
};

#endif
