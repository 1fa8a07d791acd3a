/* viz/model/writes.h - the operations that the user has sent, as the status row shows them. Most
 * are answered at once, but if too few peers can store an operation, its client gives up, and the
 * entry is committed or lost later.
 * Owns   the newest WRITES rows, when each is shown, and their texts.
 * Leaves answers and entries to replay/model/client_operations.h, sending to viz/input/commands.h,
 *        and drawing to viz/paint/write_list.c.
 * Always (WR1) an unanswered operation is called lost only if its client sent it to a single peer,
 *              as for "put color red on 1". Others may have reached several leaders
 *        (WR2) a row says "committed" only if the operation's entry is, and "ok" only if the client
 *              has heard that. */
#ifndef VIZ_MODEL_WRITES_H
#define VIZ_MODEL_WRITES_H

#include "base/spans.h"
#include "replay/model/model.h"
#include "viz/model/reply.h"

enum { WRITES = 8 };
enum write_state { WRITE_WAITING, WRITE_UNANSWERED, WRITE_DONE, WRITE_FAILED };
struct tracked_write {
    char line[48]; /* the command, such as "put color red on 1"; "" if the slot is free */
    uint32_t peer; /* the only peer that the client asks, or 0 */
    struct operation_event request; /* what its CALLED event contains */
    uint32_t previous_operation;    /* the number of the last operation before this one was sent */
    uint32_t operation; /* its own number in the events, or 0 if that is not known yet */

    bool has_reply; /* the client has an answer, or has given up */
    struct command_reply reply;
    uint64_t replied_ns; /* real time */

    /* WRITE_UNANSWERED: the client has given up, but a peer may still store the write */
    enum write_state state;
    /* what has happened to the write so far, such as "waiting: entry 4 is on 2 of 5 peers, but
     * needs 3". A reply can be long, because it lists the peers that do not answer. */
    struct spans status;
    bool is_lost;          /* a new leader has replaced its entry */
    uint64_t doomed_index; /* of an unanswered write's entry that will be replaced, or 0 */
    bool visible;          /* false: the write was answered so quickly that it is not shown */
    /* real time at which the write was sent, or at which its state last changed */
    uint64_t changed_ns;
};
struct writes {
    uint32_t next; /* index of the oldest write, which is overwritten next */
    struct tracked_write write[WRITES];
    peer_set written; /* the peers that operations were sent to during the current partition */
    peer_set sides[PEER_MAX]; /* the sides of that partition */
};

/* Remember an operation that was sent to `peer`, or to the leader if `peer` is 0. */
void writes_add(struct writes *writes, const struct model *model, const char *line, uint32_t peer);
/* Return true if the status row has a write to show. */
bool writes_are_visible(const struct writes *writes);
/* Remove the writes that are committed or lost, unless another write is still waiting. */
void writes_dismiss(struct writes *writes);
/* Update all writes. Call it once per frame. Return true if a visible write has just been
 * committed or lost, or if the logs contradict its reply. */
bool writes_update(struct writes *writes, const struct model *model);
/* Set a write's `state`, `status`, `is_lost` and `doomed_index` from its other members and from
 * its operation, which is NULL if it has not been called yet. */
void writes_describe(struct tracked_write *write, const struct client_operation *operation,
                     const struct model *model);
/* Write "put x 1 on 3" as "x=1 to peer 3", because the logs say "x=1". Copy other commands. */
void writes_spell(const char *line, struct out *out);
/* Handle the reply to an operation. Return true if the write is visible, so the reply needs no
 * message. */
bool writes_reply(struct writes *writes, const struct model *model,
                  const struct command_reply *reply);

#endif
