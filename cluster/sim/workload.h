/* cluster/sim/workload.h - the clients of a simulated cluster.
 * Owns   clients that send operations continuously, single operations from a plan, and the history
 *        of all operations.
 * Leaves finding the leader and retries to node/client/client.h, peers to cluster/sim/world.h, and
 *        checking the history to check/history/linearizable.h. */
#ifndef CLUSTER_SIM_WORKLOAD_H
#define CLUSTER_SIM_WORKLOAD_H

#include "check/history/history.h"
#include "cluster/sim/checks/leader_checks.h"
#include "cluster/sim/world.h"
#include "fault/command.h"
#include "fault/load_mix.h"
#include "node/client/client.h"

struct load_shape {   /* the parameters of a load */
    uint32_t clients; /* number of clients; each runs one operation at a time */
    /* number of sessions, which the clients share; each session has its own endpoint */
    uint32_t sessions;
    uint32_t keys, bytes;
    uint32_t ops; /* bit mask of enum load_op */
    /* time between two operations of a client, or 0 if there is no fixed period */
    uint64_t period_ns;
    uint64_t think_ns;       /* if there is no fixed period: the longest pause after an operation */
    uint64_t retry_ns;       /* how long a client waits for a reply before it asks another peer */
    uint64_t give_up_ns;     /* how long a client waits before it gives up */
    uint32_t no_timeout_ppm; /* fraction of operations that never time out */
    uint32_t large_ppm;      /* fraction of values that are close to a size limit */
};

struct sim_client { /* a simulated client, which executes one operation at a time */
    struct client_endpoint *endpoint;
    uint32_t number; /* number of the client in the history */
    uint64_t operations;
    bool is_pending; /* true if the operation has no result yet */
    bool unanswered;
    bool accepts_refusal; /* as in struct client_request */
    bool is_refused;      /* see client_result_is_refusal() */
    bool is_change;       /* true if it asks for a change, which is not part of the history */
    enum change_outcome outcome;
    peer_set changed_peers;     /* the peers that its change names */
    uint32_t lone_receiver;     /* see struct client_result */
    const char *failure_reason; /* why the last operation did not succeed */
    /* start of the client's next operation, or TIME_NEVER if none is scheduled */
    uint64_t due_ns;
    struct operation operation; /* the operation, whose strings belong to the history */
    struct read_start start;
    char *value; /* the padded value that the pending operation writes, or NULL */
    uint32_t key;
    uint64_t next_ns;    /* time of the next operation, if operations are periodic */
    uint32_t reads_left; /* keys to read before it stops; only the soak test asks for any */
};
struct client_endpoint { /* an endpoint that several clients share */
    struct workload *workload;
    struct client *client; /* NULL until the client is created */
    uint32_t id;
    const struct packet *arrived; /* a packet that the client has not read yet */
    /* for each peer, the last result of world_count_losses() */
    uint64_t losses[PEER_MAX + 1];
    uint32_t changing_peer;   /* the peer that owes the outcome of a change, or 0 */
    uint64_t changing_starts; /* how often that peer had been started when it was asked */
};
struct workload {
    struct world *world;
    struct rng rng;
    struct load_shape shape;
    /* the first endpoint is reserved for the plan's own operations */
    struct client_endpoint *endpoints;
    uint32_t endpoint_count;
    struct sim_client *clients; /* the clients that generate the load */
    uint32_t client_count;
    bool is_stopping;
    struct load_mix mix;
    /* one client for each operation in the plan, kept until the end */
    struct sim_client **submitted;
    size_t submitted_count;
    uint64_t sessions;       /* the last assigned session number */
    uint32_t numbers;        /* the last assigned client number */
    uint32_t followed_count; /* the operations that the clients' record has followed */
    struct history history;
    /* true if the history must contain the padding of values; set this before the first
     * operation */
    bool whole_values;
};

/* Open a workload without clients. It registers its callbacks in `world`. */
void workload_open(struct workload *workload, struct world *world, uint64_t seed);
void workload_close(struct workload *workload);

/* Replace the clients with new ones. The outcome of any pending operation becomes unknown. The
 * world must have an endpoint for each session. */
void workload_start(struct workload *workload, const struct load_shape *shape);
/* Stop starting new operations. Pending operations continue. */
void workload_stop(struct workload *workload);
/* Return true if all clients have finished after workload_stop(). */
bool workload_is_done(const struct workload *workload);

/* Start one put, get, del, append or cas in addition to the load. If `peer` is not 0, only that
 * peer is asked. The result is valid when the client is no longer pending. Return ERR_TOO_LARGE if
 * the command does not fit in a log entry, and ERR_FULL if too many operations are pending. */
err_t workload_submit(struct workload *workload, const struct command *command, uint32_t peer,
                      const struct sim_client **submitted);
/* Ask `peer` for a change, like workload_submit. If `submitted` is NULL, ignore the reply. */
err_t workload_submit_change(struct workload *workload, uint32_t peer,
                             const struct change_request *request,
                             const struct sim_client **submitted);
/* Add the pending operations to the history with an unknown outcome. They stay pending. */
void workload_add_pending(struct workload *workload);
/* Do the same at the end of a run, and count these operations. */
void workload_end(struct workload *workload);

#endif
