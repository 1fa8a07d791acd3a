/* cluster/live/cluster.h - starts, watches, kills, pauses, restarts and stops the processes of a
 * cluster.
 * Owns   the shared region, the peers' pids, pidfds and files, and the shared memory pages that the
 *        supervisor publishes.
 * Leaves verbs to fault/execute.c, and the event loop to cluster/live/control/supervisor.h.
 * Always (CU1) if the process that called cluster_start exits for any reason, all peers are killed
 *              (parent-death signal)
 *        (CU2) without a data directory, all files of a cluster are unnamed, so nothing is left
 *              behind
 *        (CU3) a peer is restarted only after its previous process was reaped, so that its files
 *              never have two writers. */
#ifndef CLUSTER_LIVE_CLUSTER_H
#define CLUSTER_LIVE_CLUSTER_H

#include "base/raft/preset.h"
#include "base/raft/program.h"
#include "base/rng.h"
#include "cluster/live/peer_stores.h"
#include "fault/command.h"
#include "fault/event_watch.h"
#include "host/shared/node_files.h"
#include "shm/region.h"
#include <sys/types.h>

/* The number of peers that a user can add in one run. Each turn of a peer loops over all slots. */
#define CLUSTER_SPARES 8u

struct bug;
struct given_state; /* see fault/plan/given_state.h */
struct cluster_config {
    const char *name;
    uint32_t slots, clients;
    uint32_t spares;  /* further slots for cluster_add_peers, as far as PEER_MAX allows */
    bool adopts_size; /* true if `slots` is only a default, for a new data directory */
    uint64_t seed;
    uint64_t ring_bytes; /* 0 selects RING_BYTES */
    /* directory for the peers' data, or NULL to use unnamed files */
    const char *data_dir;
    uint32_t survivor; /* if not 0, make this peer the only voter (cluster/live/forced_cluster.h) */
    bool accepts_data_loss; /* --accept-data-loss */
    bool is_interactive;    /* `up`, whose nodes may keep files of their own from start to start */
    /* a command of the cluster's plan that destroys stored data, or NULL */
    const struct command *planned_damage;
    bool durable; /* sync every write to disk; true if `data_dir` is set, and in some benchmarks */
    const char *scratch_dir; /* directory for unnamed files, or NULL for $TMPDIR or /tmp */
    struct settings settings;
    /* what cluster_start writes to the disks, or NULL; needs USES_STORE and no `data_dir` */
    const struct given_state *given;
    /* peers take a snapshot after this many bytes of entries; 0 selects the default */
    uint64_t log_limit;
    /* approximate limit for the files with the load's history, or 0 to keep all operations */
    uint64_t history_bytes;
    bool has_stopped_clock; /* start with the cluster clock stopped; see clock_stop_at */
    bool is_test;           /* users' nodes get their own current directories */
    bool offers_clock;      /* users' nodes may take their time from the cluster clock */
    /* print the peers' stderr only at the end, because a dashboard is using the terminal */
    bool defers_stderr;
    bool hides_stderr;     /* never print it, because the verdict quotes why a peer has ended */
    const struct bug *bug; /* the bug to inject into all peers (node/bugs/bug.h), or NULL */
    struct program_under_test program;
    const struct sandbox *sandbox; /* for users' nodes, or NULL */
};

struct child {
    pid_t pid; /* 0 if there is no process */
    int pidfd; /* -1 if there is no process */
    bool paused;
    bool killed;     /* killed by a command, though the process may still be blocked on disk I/O */
    bool is_damaged; /* see struct process_page */
    uint64_t incarnation;
    /* real time at which the process was started; a status page published earlier belongs to the
     * previous process */
    uint64_t started_ns;
    bool has_given_up;             /* a user's program has stopped after an injected disk error */
    char death_reason[DEATH_TEXT]; /* why the process died; see struct process_page */
};

/* Return true if the process has ended without SIGKILL, and not because its files are damaged. */
static inline bool child_has_crashed(const struct child *child)
{
    return child->death_reason[0] != '\0' && !child->is_damaged;
}

struct cluster {
    struct cluster_config config;
    uint32_t peers; /* peers 1..peers have been started; the other slots are spares */
    struct region *region;
    struct data_directory directory;
    /* files of users' nodes; not used with Ringside's own Raft */
    struct node_files node_files;
    struct child packet_switch; /* only for servers */
    int switch_socket;          /* for packet_switch_join(), or -1 */
    int eventfd;                /* wakes the supervisor */
    int stderr_fd;              /* unnamed file that receives the peers' stderr */
    off_t stderr_copied;
    struct last_error *last_errors; /* by peer ID; see cluster/live/exit_reason.h */
    struct child children[PEER_MAX + 1];
    struct peer_stores stores;        /* not used for users' nodes */
    peer_set damaged_on_purpose;      /* the peers that corrupt-disk or wipe-disk has hit */
    struct child clients[CLIENT_MAX]; /* processes that cluster_fork_client has started */
    struct event_watch watch;         /* used by plans */
    struct link_table links;
    struct control_page control_page[PEER_MAX + 1];
    struct cluster_page page;
    uint64_t last_session;     /* of a client of users' nodes, or 0 */
    struct rng rng;            /* random numbers for selectors such as `random` */
    uint64_t started_ns;       /* real time */
    uint64_t clock_started_ns; /* real time at which the cluster's clock started */
    uint64_t waited_ns;        /* total time spent waiting for signals to take effect */
};

/* Create the region, fork all peers, and wait until each has opened its log. Peers whose data
 * is unusable stay dead, which is an error only if no peer starts. On error, undo everything. */
err_t cluster_start(const struct cluster_config *config, struct cluster **cluster);
/* Start `count` peers with the next IDs, outside the configuration, and wait until they run. Return
 * ERR_INPUT if there are too few spare slots. */
err_t cluster_add_peers(struct cluster *cluster, uint32_t count);
/* Return ERR_INPUT if the command would destroy data that an earlier run has stored. */
err_t cluster_protect_data(const struct cluster *cluster, const struct command *command);
/* Return true for the commands that destroy stored data. */
bool cluster_is_damaged_by(const struct command *command);
/* Kill and reap all processes and free everything. */
void cluster_stop(struct cluster *cluster);

/* Send a signal to a peer, or restart it. Return ERR_DOWN if the peer is in the wrong state, with
 * the reason in err_context(). These functions wait up to two seconds for the signal to take
 * effect. A process that is blocked on disk I/O can take longer. `is_power_cut` changes only the
 * trace event. */
err_t cluster_kill_peer(struct cluster *cluster, uint32_t peer, bool is_power_cut);
err_t cluster_pause_peer(struct cluster *cluster, uint32_t peer);
err_t cluster_resume_peer(struct cluster *cluster, uint32_t peer);
err_t cluster_restart_peer(struct cluster *cluster, uint32_t peer);
/* Pause all running peers to preserve a failure. That is no fault, so it leaves no events until a
 * peer is resumed or started. */
void cluster_halt(struct cluster *cluster);
/* Handle children that have exited, stopped or continued. Call this regularly, or whenever a pidfd
 * becomes readable. */
void cluster_reap(struct cluster *cluster);

/* Fork a client process, which runs run(context) and exits with its result. It may write only to
 * the area of client endpoint `client`. It inherits stdio and the descriptors in `keep`. */
err_t cluster_fork_client(struct cluster *cluster, uint32_t client, int (*run)(void *context),
                          void *context, const int *keep, size_t keep_count);
void cluster_kill_client(struct cluster *cluster, uint32_t client);
/* Return a session that no client of this cluster's data has had. This may sleep for 1 ms. */
uint64_t cluster_new_session(struct cluster *cluster);
static inline uint32_t cluster_client_endpoint(const struct cluster *cluster, uint32_t client)
{
    return 1 + region_config(cluster->region)->slots + client;
}

/* Read the peer's status page. If the current process has not published one yet, report a follower
 * with the state that the previous process saved to disk. Return false if the peer has never
 * published anything. */
bool cluster_read_status(const struct cluster *cluster, uint32_t peer, struct status_page *page);
bool cluster_peer_is_alive(const struct cluster *cluster, uint32_t peer);
/* Return true if the peer is running and has published its status since it started. If so, its
 * rings are open. */
bool cluster_peer_has_started(const struct cluster *cluster, uint32_t peer);
/* Return true if the peer has published nothing for a second because it is waiting for its disk. */
bool cluster_peer_is_blocked_on_disk(const struct cluster *cluster, uint32_t peer);
/* Fill `view` with the peers' roles and process states, which selectors such as `leader` need. The
 * leader is the running leader with the highest term. */
void cluster_get_view(const struct cluster *cluster, struct cluster_view *view);
/* Open the log of a dead or paused peer for reading. The caller must close it. Return ERR_INPUT for
 * a user's node, which stores its log in its own format. */
err_t cluster_open_disk(const struct cluster *cluster, uint32_t peer, struct disk *disk);
uint64_t cluster_now_ns(const struct cluster *cluster);
/* Return the speed of the cluster's clock relative to real time, in parts per million, or 0 if the
 * clock is stopped. */
uint64_t cluster_clock_rate(const struct cluster *cluster);
void cluster_set_clock_rate(struct cluster *cluster, uint64_t rate_ppm);
/* Copy cluster->links, cluster->control_page or cluster->page to shared memory. Call the matching
 * function after each change. */
void cluster_publish_links(struct cluster *cluster);
void cluster_publish_control_page(struct cluster *cluster, uint32_t peer);
void cluster_publish_page(struct cluster *cluster);
/* Write an event to the supervisor's trace, at the current cluster time. Return that time. */
uint64_t cluster_add_event(struct cluster *cluster, struct trace_event event);
/* Wake all processes, for example because the clock has changed. */
void cluster_wake_all(struct cluster *cluster);

#endif
