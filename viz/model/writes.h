/* viz/model/writes.h - tracks the operations that the user sends until they are committed or lost.
 * Most are answered immediately, but if too few peers can store an operation, its client gives
 * up, and the entry is committed or lost later.
 * Owns   the newest WRITES outstanding operations, their log entries and their status texts.
 * Leaves sending them to viz/input/commands.h, and drawing them to viz/paint/write_list.c.
 * Always (WR1) an operation is reported as lost only if its client sent it to a single peer, as for
 *              "put color red on 1", and a conflicting entry has been committed [R §5.4.3]. Other
 *              operations may have reached several leaders
 *        (WR2) a lost operation is reported only when the peer has deleted its entry. So the status
 *              agrees with the logs on the screen, and the user can see the loss coming. */
#ifndef VIZ_MODEL_WRITES_H
#define VIZ_MODEL_WRITES_H

#include "base/spans.h"
#include "replay/model/model.h"
#include "viz/model/reply.h"

enum { WRITES = 8 };
enum write_state { WRITE_WAITING, WRITE_UNANSWERED, WRITE_DONE, WRITE_FAILED };
enum write_fate { FATE_UNKNOWN, FATE_COMMITTED, FATE_LOST };
struct tracked_write {
    char line[48];    /* the command, such as "put color red on 1"; "" if the slot is free */
    char command[48]; /* the same without "on 1", as logs show it */
    /* WRITE_UNANSWERED: the client has given up, but a peer may still store the write */
    enum write_state state;
    /* what has happened to the write so far, such as "waiting: entry 4 is on 2 of 5 peers, but
     * needs 3". A reply can be long, because it lists the peers that do not answer. */
    struct spans status;
    bool is_lost; /* a new leader has replaced its entry */
    bool visible; /* false: the write was answered so quickly that it is not shown */
    /* real time at which the write was sent, or at which its state last changed */
    uint64_t changed_ns;
    bool answered;                /* the client has received a reply, or has given up */
    peer_set peers;               /* peers to which the client may send the write */
    uint64_t after[PEER_MAX + 1]; /* the last index of each log when the write was sent */
    uint32_t operation;           /* its number in the events; 0 until the supervisor replies */
    uint32_t peer;                /* a peer that has stored the write in its log */
    /* index and term of the write's entry in that log; `index` is 0 until the entry is found */
    uint64_t index, term;
};
struct writes {
    uint32_t next; /* index of the oldest write, which is overwritten next */
    struct tracked_write write[WRITES];
    peer_set written; /* the peers that operations were sent to during the current partition */
    peer_set sides[PEER_MAX]; /* the sides of that partition */
    /* the fates of the newest writes that got no answer, which outlast their rows in `write` */
    uint32_t fates;
    struct known_fate {
        uint32_t operation;
        enum write_fate fate;
        uint64_t known_ns; /* cluster time */
    } fate[WRITES];
};

/* Remember an operation that was sent to `peer`, or to the leader if `peer` is 0. */
void writes_add(struct writes *writes, const struct model *model, const char *line, uint32_t peer);
/* Return true if the status row has a write to show. */
bool writes_are_visible(const struct writes *writes);
/* Remove the writes that are committed or lost, unless another write is still waiting. */
void writes_dismiss(struct writes *writes);
/* Update all writes. Call it once per frame. Return true if a visible write has just been
 * committed or lost. */
bool writes_update(struct writes *writes, const struct model *model);
/* Return what had become of an operation's entry by cluster time `time_ns`. That is known only if
 * the user has sent the operation, and its client has given up. */
enum write_fate writes_fate(const struct writes *writes, uint32_t operation, uint64_t time_ns);
/* Write "put x 1 on 3" as "x=1 to peer 3", because the logs say "x=1". Copy other commands. */
void writes_spell(const char *line, struct out *out);
/* Handle the reply to an operation. Return true if the write is visible, so the reply needs no
 * message. */
bool writes_reply(struct writes *writes, const struct model *model,
                  const struct command_reply *reply);

#endif
