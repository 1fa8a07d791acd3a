/* fault/execute.h - executes commands from plans and users on a live or simulated cluster.
 * Owns   the meaning of each verb: which peers and links a command affects, and its effect.
 * Leaves the actual changes to a driver, which is a table of functions. The driver for real
 *        processes is in cluster/live/control/live_execute.c, and the one for the simulator in
 *        cluster/sim/sim_backend.c. Signals are sent by cluster/live/peer_processes.c. put, get,
 *        del, append and cas are client operations, so they are handled in
 *        fault/interpreter/backend.h. */
#ifndef FAULT_EXECUTE_H
#define FAULT_EXECUTE_H

#include "base/raft/raft_types.h"
#include "fault/change_order.h"

enum process_change {
    PROCESS_KILL,
    PROCESS_POWER_CUT,
    PROCESS_POWER_CUT_WITH_ZEROS,
    PROCESS_RESTART,
    PROCESS_PAUSE,
    PROCESS_RESUME
};
/* A fault that affects one peer. Each comment describes the value that set_fault() takes. */
enum peer_fault {
    FAULT_CRASH_POINT,   /* where the peer is killed (enum crash_point) */
    FAULT_SLOW_DISK,     /* time in ns added to every write */
    FAULT_SLOW_WORK,     /* the enum disk_work to which FAULT_SLOW_DISK applies */
    FAULT_FAIL_DISK,     /* errno value with which every write fails, or 0 */
    FAULT_SPARED_WRITES, /* number of writes and syncs that succeed before FAULT_FAIL_DISK begins */
    FAULT_CLOCK_RATE     /* speed of the peer's clock in ppm */
};

enum disk_damage { DAMAGE_LOG, DAMAGE_SNAPSHOT, DAMAGE_WIPE };

/* Functions that return bool return false if nothing changed. Functions that return err_t leave a
 * message in err_context() if they fail. */
struct cluster_driver {
    void (*view)(void *state, struct cluster_view *view);
    /* Return false if the peer is dead. A peer that is starting has the state of its disk. */
    bool (*get_candidacy)(void *state, uint32_t peer, struct candidacy *candidacy);
    /* Set the event's time and add the event to the trace. */
    void (*trace)(void *state, struct trace_event *event);

    err_t (*change_process)(void *state, enum process_change change, uint32_t peer);
    /* Start `count` peers with the next IDs and empty disks. Return ERR_INPUT if there are too few
     * spare slots. */
    err_t (*add_peers)(void *state, uint32_t count);
    /* true if a power cut also makes dead peers lose writes that were not synced */
    bool loses_writes;
    bool (*set_fault)(void *state, enum peer_fault fault, uint32_t peer, uint64_t value);
    /* Apply `crash-points` to one peer. It is NULL in real time, which refuses that verb. */
    bool (*set_file_crash_points)(void *state, const struct command *command, uint32_t peer);
    /* Return ERR_EMPTY if there is no snapshot to damage. Only dead peers are wiped. */
    err_t (*damage_disk)(void *state, enum disk_damage damage, uint32_t peer);
    /* Send a request to one peer: TIMEOUT_NOW, HEARTBEAT_NOW, TAKE_SNAPSHOT_REQUEST, or
     * START_REQUEST with a value. */
    err_t (*send)(void *state, enum message_kind kind, uint32_t peer, const char *value);
    /* Ask one peer for a change, and ignore its reply. */
    err_t (*send_change)(void *state, uint32_t peer, const struct change_request *request);

    /* Copy the link table to the network. */
    void (*publish_links)(void *state);
    bool (*set_rate)(void *state, uint64_t rate_ppm);
    /* Advance the clock by `time_ns`, or to the next event if `time_ns` is 0. Return false if there
     * is no next event. */
    bool (*step)(void *state, uint64_t time_ns, uint64_t *moved_ns);
    err_t (*load)(void *state, const struct command *command, bool *changed);
    /* `hold` starts or stops holding all messages, and `decide_message` decides what happens to one
     * of them. The simulator has no `hold`, and can only drop a message. */
    bool (*hold)(void *state, bool on);
    err_t (*decide_message)(void *state, const struct command *command, uint32_t from, uint32_t to);
};

struct execute_target {
    const struct cluster_driver *driver;
    void *state;
    struct link_table *links;
    struct rng *rng; /* source of random numbers for selectors such as `random` */
};

/* Execute any command except put, get, del, append and cas. A change is only sent. On failure,
 * `effect->peers` lists the peers that were changed before the error. */
err_t execute_command(const struct execute_target *target, const struct command *command,
                      struct command_effect *effect);
/* Start the new peers that a change names, and fill `order`. The errors are those of
 * command_count_new_peers, add_peers and change_order_prepare. */
err_t execute_prepare_change(const struct execute_target *target, const struct command *command,
                             struct change_order *order);

#endif
