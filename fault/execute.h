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

struct waiting_message {
    uint64_t number; /* on its link; copies have the same */
    uint64_t sent_ns;
    uint32_t from, to;
    uint8_t rpc_kind; /* this and `type` are as in struct message_label */
    char type[MESSAGE_TYPE_SIZE];
    char summary[MESSAGE_SUMMARY_MAX + 1]; /* of a node's message, or "" */
    bool is_held;                          /* it waits for a command, and not for a time */
    bool is_kept;                          /* it also outlasts `hold off` */
    bool keeps_order;  /* its link does, because the nodes declare `ordered_links` */
    bool is_overtaken; /* such a link has let a later message pass */
};
struct message_list { /* a zeroed list is empty */
    struct waiting_message *at;
    uint64_t count, capacity;
    peer_set hiding; /* the receivers with more messages than the driver can see */

    /* If `missing` is not 0, a command needs only so many more held messages that it can choose. */
    uint64_t missing;
    enum verb verb;
    const struct message_filter *filter;
};
/* Return false if this was the last missing message. A driver that lists held messages last, and
 * oldest first, may then stop. */
bool message_list_add(struct message_list *list, const struct waiting_message *message);
void message_list_sort(struct message_list *list); /* oldest first */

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

    struct hold_rules *(*hold_rules)(void *state);
    /* Deliver the messages that the ended rules have caught, except kept ones. Lose those that are
     * overtaken. */
    void (*release_messages)(void *state);
    /* Add all held and delayed messages between peers, in any order. */
    void (*list_messages)(void *state, struct message_list *list);
    /* Apply the command's verb to the message with its number. Return ERR_EMPTY if there is
     * none. */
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

/* ---- execute_messages.c ---- */

/* `effect` must be zeroed for both functions. */
err_t execute_hold(const struct execute_target *target, const struct command *command,
                   struct command_effect *effect);
/* Return ERR_EMPTY, and change nothing, if the chosen messages are not there yet. */
err_t execute_on_messages(const struct execute_target *target, const struct command *command,
                          struct command_effect *effect);

/* The number of a message differs from run to run. Translate a command with such a number into
 * commands that choose the same message by its kind and its place on the link. Call this before the
 * command is executed. Return how many there are, or 0 if the message is unknown. */
enum { REPEATING_COMMANDS_MAX = 3 };
size_t execute_translate_number(const struct execute_target *target, const struct command *command,
                                struct command repeating[REPEATING_COMMANDS_MAX]);

#endif
