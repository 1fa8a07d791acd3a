/* cluster/sim/checks/knowledge.h - what each of a user's nodes can know about the others' logs.
 * Owns   a vector clock for each node (Mattern 1989), which counts reports of new entries. A node
 *        can know of another's entry only if a chain of messages leads to it from that report.
 *        The contents of the messages do not matter, so acknowledgments may be relayed.
 * Leaves counting quorums to cluster/sim/checks/oracle.h.
 * Always (KN1) it errs toward knowledge: an entry counts from its first report, even if it is not
 *              durable yet, and a restart forgets nothing
 *        (KN2) once a follower has sent a message between its input and its report of new entries,
 *              acknowledgments may precede reports. From then on, all nodes may know everything. */
#ifndef CLUSTER_SIM_CHECKS_KNOWLEDGE_H
#define CLUSTER_SIM_CHECKS_KNOWLEDGE_H

#include "cluster/sim/network.h"
#include "node/storage/disk.h"

enum entry_source {
    ENTRIES_CREATED,  /* by a leader, which may send them before it reports them [T §10.2.1] */
    ENTRIES_RECEIVED, /* from another node */
    ENTRIES_LOADED,   /* at a start; they may have been stored at any earlier time */
};

struct knowledge;

/* Abort if out of memory. */
struct knowledge *knowledge_new(uint32_t slots);
/* `knowledge` may be NULL. */
void knowledge_free(struct knowledge *knowledge);

/* Record that node `id` has reported the entries of `save`. */
void knowledge_add_entries(struct knowledge *knowledge, uint32_t id, const struct disk_save *save,
                           enum entry_source source);
/* Attach the sender's clock to a packet for another node. Return the packet, which may move. */
struct encoded_packet *knowledge_send(struct knowledge *knowledge, struct encoded_packet *encoded);
/* Record that the receiver reads this packet. */
void knowledge_receive(struct knowledge *knowledge, const struct encoded_packet *encoded);

/* Return node `id`, and the nodes of which it can know that they have stored the entry. */
peer_set knowledge_holders(const struct knowledge *knowledge, uint32_t id, struct entry_id entry);

#endif
