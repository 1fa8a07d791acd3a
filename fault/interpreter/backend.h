/* fault/interpreter/backend.h - the interface between a plan and the cluster that it runs on.
 * Owns   the table of functions that every backend provides, and the types that these functions
 *        use.
 * Leaves the implementations to cluster/live/control/live_backend.c (real processes) and
 *        cluster/sim/sim_backend.c (simulated peers), the steps of the plan to
 *        fault/interpreter/interpreter.h, and expectations to fault/expect/expect.h.
 * Always - no function blocks; if an action takes time, the function only starts it, and the
 *          caller polls until it is done
 *        - when safety is violated, all peers stop immediately
 *        - if a function fails, err_context() contains a message. */
#ifndef FAULT_INTERPRETER_BACKEND_H
#define FAULT_INTERPRETER_BACKEND_H

#include "base/results/last_words.h"
#include "check/history/linearizable.h"
#include "check/safety/safety.h"
#include "check/stall/diagnosis.h"
#include "fault/command.h"
#include "fault/execute.h"
#include "fault/expect/expect.h"
#include "fault/plan/plan.h"

/* An operation that a plan has started. It belongs to the backend and is valid until the backend is
 * closed. */
struct pending_operation;

struct answer {
    enum history_status status;
    bool found;         /* true if a get or del found the key, or if a cas replaced the value */
    const char *output; /* the value that a get found; valid until the backend is closed */
    bool unanswered;    /* true if the operation failed because no leader answered */
    bool is_refused;    /* true if a peer has refused the operation, and it has had no effect */
    /* why the operation did not succeed, such as "no answer in time"; only set if status is not
     * OK */
    const char *reason;
    uint32_t lone_receiver; /* see struct client_result */
    uint32_t asked_peer;    /* that the command has selected, or 0 if that is unknown */
    /* A change has only these two members. */
    enum change_outcome outcome; /* CHANGE_PENDING if the peer did not answer */
    peer_set peers; /* that the request has named, after resolving `leader` and so on */
};
struct verdict {
    err_t err; /* ERR_OK, or the reason why there is no verdict; the other members are then empty */
    enum linearizable_verdict linearizable;
    /* a description of the verdict, which the caller must free; can be NULL if the history is
     * linearizable */
    char *report;
    struct violation violation; /* valid if the history is not linearizable */
};

struct served { /* the operations that have succeeded so far, including those of the load */
    uint64_t operations;
    uint64_t writes; /* a cas counts only if it has replaced the value */
};

struct backend {
    void *state;
    struct event_watch *watch;   /* the backend passes all events to it */
    struct ignore_list *ignored; /* shared with the checkers; may be NULL */
    bool is_virtual;             /* the clients also run on the cluster clock */
    bool ends_livelocks; /* turns are counted, and so slow that a livelock must end a wait */
    bool is_hasty;       /* see struct runner_config */
    /* Return the time on the plan's clock, in ns. It is monotonic, and keeps running while the
     * cluster clock is stopped. Otherwise, `wait 1s` after `rate 0` would never finish. */
    uint64_t (*now)(void *state);
    /* Execute any command except put, get, del, append and cas. On failure, some of its changes may
     * already have been made. */
    err_t (*execute)(void *state, const struct command *command, struct command_effect *effect);
    /* Return the result of selector_choose_for_name() for the cluster as it is now. */
    uint32_t (*choose_peer)(void *state, const struct selector *selector, uint32_t name);
    /* Return the result of selector_resolve() for the cluster as it is now. */
    peer_set (*select_peers)(void *state, const struct selector *selector, peer_set named);
    /* Start a change, or start a put, get, del, append or cas and add it to the history. The
     * command is copied, but its strings are not. ERR_FULL means that the caller should try again
     * later. */
    err_t (*submit)(void *state, const struct command *command,
                    struct pending_operation **operation);
    /* Return false if the operation has no result yet. Every operation gets one eventually, because
     * its client gives up after a timeout. */
    bool (*get_answer)(void *state, const struct pending_operation *operation,
                       struct answer *answer);
    /* The function pointer is NULL if a user may disturb the cluster. An outage then means nothing,
     * and there is no closing check. */
    struct served (*count_served)(void *state);
    /* Add all finished operations to `history`. Call this only after a check of the history. */
    err_t (*read_history)(void *state, struct history *history);
    /* Return true if a user's program stores nothing, so that it must not be restarted. */
    bool (*is_volatile)(void *state);
    /* Return the result of safety_has_uncompared_state(). */
    bool (*has_uncompared_state)(void *state);
    /* Read the state of all peers. */
    void (*observe)(void *state, struct expect_view *view);
    struct hold_rules *(*hold_rules)(void *state);
    /* As in struct cluster_driver. It is only called while messages are held. */
    void (*list_messages)(void *state, struct message_list *list);
    /* Return true if the running peers have received and handled all messages that are not held.
     * Delayed messages from before the cluster time `since_ns` do not count. In real time, this
     * waits for a turn of each peer. */
    bool (*is_settled)(void *state, uint64_t since_ns);
    /* Return true if a command is still waiting for this message to be sent. NULL in real time. */
    bool (*awaits_message)(void *state, uint64_t sequence);
    /* Stop the load, wait for its outstanding operations, and check the history of all operations
     * so far. Return false until the check is done. The next call then starts another check. */
    bool (*check_history)(void *state, struct expected_failures expected, struct verdict *verdict);
    /* Return the first violation of a safety rule, or NULL.  The interpreter calls this on every
     * poll. */
    const struct violation *(*get_violation)(void *state);
    /* Return VIOLATION_PEER_DIED for the first peer that died without being killed, or NULL. The
     * interpreter calls this on every poll. The function pointer is NULL if peers cannot die this
     * way. */
    const struct violation *(*get_crash)(void *state);
    /* Append the protocol errors and panics of a user's nodes to a failure message, and fill the
     * zeroed `words`. The function pointer may be NULL. */
    void (*add_node_problems)(void *state, struct out *out, struct last_words *words);
    /* Return the summary of all events and messages so far. */
    const struct evidence *(*evidence)(void *state);
    /* Explain why the cluster makes no progress. The function pointer may be NULL. */
    void (*diagnose)(void *state, struct question question, struct diagnosis *diagnosis);
    /* Show a `say` statement to the user. Return false until the user has read it. The
     * function pointer is NULL if there is no user. */
    bool (*say)(void *state, const struct step *step);
    /* Return the time on the cluster clock, in ns, as events and recordings show it. */
    uint64_t (*cluster_now)(void *state);
    /* Return the time on the history's clock. The function pointer is NULL without a history. */
    uint64_t (*history_now)(void *state);
    /* Set the time of an event for a step of the plan, and add the event to the trace. The function
     * pointer is NULL if the plan is hidden from the user. */
    void (*trace_step)(void *state, struct trace_event *event);
    /* Add an event for a failure, so that the recording opens at this event.  Return the time of
     * the event. */
    uint64_t (*record_failure)(void *state, const struct violation *violation);
};

#endif
