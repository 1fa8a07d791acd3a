/* cluster/live/control/supervisor_state.h - the state of a running cluster that commands read and
 * change.
 * Owns   struct supervisor, and the format of requests to peers.
 * Leaves the event loop to cluster/live/control/supervisor.h. */
#ifndef CLUSTER_LIVE_CONTROL_SUPERVISOR_STATE_H
#define CLUSTER_LIVE_CONTROL_SUPERVISOR_STATE_H

#include "cluster/live/cluster.h"
#include "cluster/live/command_logger.h"
#include "cluster/live/control/live_record.h"
#include "cluster/live/live_client.h"
#include "cluster/live/load/history_file.h"
#include "cluster/live/load/live_check.h"
#include "cluster/live/trace_monitor.h"
#include <signal.h>

struct control_server;
struct load;
struct slow_motion;

/* The requests that the user of a lesson has made with `next`, `lesson`, `page` and verbs. */
struct lesson_reader {
    uint64_t continued;       /* number of times that the reader has continued (`next`) */
    bool wants_previous_part; /* true after `next back` */
    bool has_changed_cluster; /* true after any verb except `rate` */
    uint32_t lesson_count;    /* the highest number that `lesson` accepts */
    uint32_t wanted_lesson;   /* N after `lesson N`, otherwise 0 */
    uint32_t wanted_page;     /* the page at which that lesson starts, from 1 */
    uint32_t lesson;          /* the number of the running lesson; 0 for a plan of `up` */
    uint32_t (*count_pages)(uint32_t lesson);
};

struct supervisor_config {
    struct cluster_config cluster;
    bool listen;           /* open a control socket under cluster.name */
    bool is_watched;       /* check reads at once, and publish a crash without a plan's help */
    bool runs_if_unsafe;   /* do not pause the peers after a violation (SU2) */
    struct event_log *log; /* log for the selected topics, or NULL */
    FILE *trace;           /* file for events of all topics, or NULL */
    uint32_t topics;
    struct ignore_list *ignored; /* counts the failures of --ignore; may be NULL */
    const char *options;         /* for a saved plan's command line (shm/command_log.h), or NULL */
};

struct supervisor {
    struct supervisor_config config;
    struct cluster *cluster;
    struct trace_monitor *monitor;
    struct live_client *client;     /* sends requests to peers from the supervisor's endpoint */
    struct control_server *control; /* the control socket, or NULL */
    struct load *load; /* the current or last load, or NULL if no load was ever started */
    struct slow_motion *slow_motion; /* NULL unless the caller opens one; closed with the rest */
    struct history_file history;
    struct live_record clients; /* follows the operations that the supervisor submits */
    uint32_t operation_count;   /* number of operations that the supervisor has submitted */
    bool has_old_data;          /* the data directory has data of an earlier run */
    struct live_check *check;   /* NULL unless config.is_watched */
    /* The first crash or invalid report; its reason is VIOLATION_NONE if there has been none. */
    struct node_failure peer_failure;
    bool violated;      /* cluster->page.first_violation is a failure with exit code 3 */
    uint64_t failed_ns; /* cluster time at which that member was set */
    bool must_pause;    /* a checker has just found it, and the peers are still running (SU2) */
    bool stop;          /* the cluster must stop */
    /* Called for each trace event, for example by a plan. May be NULL. */
    void (*each_event)(void *context, const struct trace_event *event);
    void *context;
    struct lesson_reader *lesson_reader; /* the running lesson, or NULL; not owned */
    /* Real time, CPU time and cluster->waited_ns when supervisor_poll last woke up, or 0 before the
     * first wake-up. */
    uint64_t awake_real_ns, awake_cpu_ns, awake_waited_ns;
    uint64_t longest_starvation_ns; /* longest time that the supervisor had to wait for a CPU */
    struct command_logger logger;
    /* The cluster time at the last poll, and the real time of the last poll that saw it advance. */
    uint64_t clock_seen_ns, clock_moved_ns;
    /* This process's recorder, if any (ctl/runner/recorder.h). The supervisor polls it, and
     * stops it before the region is unmapped. Both functions may be NULL. */
    struct {
        void *state;
        void (*poll)(void *state, uint64_t now_ns);
        void (*end)(void *state);
    } recorder;
};

/* A pending request to a peer. `done` is called once, during a later supervisor_poll. */
struct peer_request {
    void (*done)(struct peer_request *peer_request, const struct client_result *result);
    void *context;
    uint32_t operation_number;    /* counts key-value operations from 1; 0 for other requests */
    struct live_call call;        /* of such an operation */
    struct change_request change; /* what live_submit_change has asked for */
};

#endif
