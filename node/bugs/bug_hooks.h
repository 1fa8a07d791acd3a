/* node/bugs/bug_hooks.h - the disk and the network of a peer with a bug.
 * Owns   the wrappers around the peer's real disk and network. They call the wrong
 *        function of the bug, or forward the call if the bug has none. Also owns the state of the
 *        wrong functions.
 * Leaves the wrong functions to node/bugs/wrong_event_loop.h, and the table of bugs to
 *        node/bugs/bug.h. */
#ifndef NODE_BUGS_BUG_HOOKS_H
#define NODE_BUGS_BUG_HOOKS_H

#include "node/core/rules.h"
#include "node/peer.h"

struct bug_hooks;
/* Functions that replace those of the disk and the network. A NULL member keeps the original. */
struct wrong_hooks {
    err_t (*write)(struct bug_hooks *hooks, const struct disk_save *save, int *error);
    void (*send)(struct bug_hooks *hooks, struct packet *packet);
    bool (*receive)(struct bug_hooks *hooks, struct packet *packet);
    void (*flush)(struct bug_hooks *hooks);
};

enum { CALLS_MAX = 128 };
struct rpc_call { /* an encoded request, queued until earlier calls have returned */
    uint32_t to, kind;
    uint64_t term;
    size_t length;
    uint8_t *bytes;
};

struct bug_hooks {
    const struct wrong_hooks *wrong;
    const struct peer *peer;
    struct disk disk; /* `disk` and `net` are the real, unwrapped interfaces */
    struct net net;
    struct rules rules;
    struct turn_rules turn_rules;
    bool write_failed; /* true if a write has failed and the peer does not know it */
    /* a save that was reported as done, but is still pending, or NULL */
    struct disk_save *deferred;
    /* for each peer, the time of its oldest unanswered request, or 0 */
    uint64_t request_ns[PEER_MAX + 1];
    /* the peer at which this round of sends stopped, or 0 if it has not stopped */
    uint32_t stopped_at;
    /* pending synchronous calls, which are made one at a time */
    struct rpc_call calls[CALLS_MAX];
    uint32_t call_count;
    /* the peer that is being called (or 0), and the kind of reply that ends the call */
    uint32_t callee, reply_kind;
    uint64_t call_started_ns;
    struct wire_scratch *scratch;
};

/* Make the peer use `disk` and `net` through the functions in hooks->wrong. */
void bug_hooks_insert(struct bug_hooks *hooks, struct disk *disk, struct net *net);
/* Call the real disk and network, bypassing the bug. */
err_t correct_write(struct bug_hooks *hooks, const struct disk_save *save, int *error);
bool correct_receive(struct bug_hooks *hooks, struct packet *packet);

#endif
