/* fault/watch/request_watch.h - follows each request of a plan until it is known what became of it:
 * a transfer, a snapshot, a change of the members, an error for the next write to a disk, or the
 * expiry of a node's timer.
 *
 * Sending a request always succeeds, and a node can answer that it is done without doing anything.
 * If a node ignored `snapshot`, a plan that is meant to test a restart from a snapshot would pass
 * without any snapshot. So we look for the effect in the state of the peers.
 *
 * Owns   the table of effects, and the outcome of each request. Times are on the cluster clock.
 * Leaves the consequences to base/results/caveat_kind.h.
 * Always (RW1) a request is missed only if the peers report what it would have changed, and had
 *              time to act before anything disturbed them
 *        (RW2) an effect counts only while nothing else is likely to cause it. A much later
 *              snapshot is the node's own, and after a fault, any peer can win an election
 *        (RW3) a leader may abort a transfer [T §3.10], so usually only the sum of all transfers is
 *              judged. But on an idle cluster without faults, the first request must suffice. */
#ifndef FAULT_WATCH_REQUEST_WATCH_H
#define FAULT_WATCH_REQUEST_WATCH_H

#include "fault/expect/expect.h"
#include "fault/result/run_result.h"

/* With the usual election timeout, no old message or request is under way after this time. */
#define SETTLING_NS (3 * NS_PER_S)

enum request_outcome {
    REQUEST_SEEN,
    REQUEST_MISSED,
    REQUEST_DISTURBED, /* by a fault, by another request or by the end of the run */
    REQUEST_INVISIBLE, /* the peers do not report its effect */
    REQUEST_OPEN,
};

/* A command that has been executed, or answered. */
struct sent_command {
    const struct step *step;          /* must outlive the watch */
    const struct expect_view *before; /* the cluster just before it was sent */
    peer_set peers;                   /* that it names, or 0 if it was refused */
    uint32_t receiver;                /* of a transfer */
    uint64_t now_ns;
    uint64_t idle_ns;  /* since when there has been no fault and no load, or TIME_NEVER */
    bool is_claimed;   /* a peer has answered that it is done */
    bool is_faultless; /* for such a claim: there is no fault, and there was none recently */
};

struct watched_request;
/* At the start of a run, only `events` is set. */
struct request_watch {
    const struct event_watch *events;
    struct watched_request *requests;
    size_t count;
    uint64_t command_ns; /* of the last command */
    peer_set leavers;    /* the peers whose last change has asked to remove them */
};

/* Call this for each command that has had an effect, because any can disturb earlier requests. */
void request_watch_add(struct request_watch *watch, const struct sent_command *sent);
/* Return the time at which the watch next needs a view, or TIME_NEVER. */
uint64_t request_watch_due_ns(const struct request_watch *watch);
/* Call this before each command, and at that time. */
void request_watch_observe(struct request_watch *watch, const struct expect_view *view,
                           uint64_t now_ns);
/* Return true if the outcome of one of the step's requests is not known yet. */
bool request_watch_is_open(const struct request_watch *watch, const struct step *step);
/* Return for how long a plan should wait for the snapshots of these live peers. That is 0 if their
 * reports would not show a snapshot. */
uint64_t request_watch_snapshot_ns(const struct expect_view *view, peer_set peers);
/* End all requests of a run that has passed, and add their attempts and caveats to its result. */
void request_watch_finish(struct request_watch *watch, const struct expect_view *view,
                          uint64_t now_ns, struct run_result *result);
/* Then return what is missing if no request of the step has worked, or else NULL. */
const char *request_watch_lack(const struct request_watch *watch, const struct step *step);
void request_watch_free(struct request_watch *watch);

#endif
