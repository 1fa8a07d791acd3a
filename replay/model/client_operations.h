/* replay/model/client_operations.h - the clients' operations, as their events describe them. This
 * is how the screens, the pages, the explanations and saved plans read the clients' record
 * (check/history/client_record.h).
 * Owns   pairing each answer and each entry with its call, and the rate of a recorded load.
 * Leaves what a frame shows of them to replay/model/client.h. */
#ifndef REPLAY_MODEL_CLIENT_OPERATIONS_H
#define REPLAY_MODEL_CLIENT_OPERATIONS_H

#include "base/results/violation.h"
#include "base/words/operation_bar.h"
#include "replay/record/recording.h"

enum { CLIENT_OPERATIONS = 32 };

struct client_operation {
    struct operation_bar bar; /* bar.call.extra is the operation's number */
    struct operation_entry entry;
    /* the animation times at which the request and the answer were first seen */
    uint64_t called_ns, answered_ns;
    bool is_typed; /* the user has sent it from this dashboard, in slow motion */
};
/* Add an answer or an entry to its operation. Ignore all other events. */
void client_operation_apply(struct client_operation *operation, const struct trace_event *event,
                            uint64_t seen_ns);
/* Return true if the client has heard that the operation has succeeded. */
bool client_operation_is_acknowledged(const struct client_operation *operation);

struct client_operations {
    uint32_t count;
    /* The latest operations, oldest first. Those that the violation names are never removed. */
    struct client_operation operation[CLIENT_OPERATIONS];
    /* A request that the dashboard has not passed to the supervisor yet, if `is_typed` is set. */
    struct client_operation departure;

    uint64_t load_per_s; /* the operations of a load that succeed per second */
    /* For a recording: the cluster time of the load's latest event or 0, and its successes since
     * `window_ns`. */
    uint64_t load_ns, window_ns, window_count;
};

/* Apply an event of any kind. `seen_ns` is the current animation time, and `violation` is the
 * cluster's first one, or { 0 }. */
void client_operations_event(struct client_operations *client, const struct trace_event *event,
                             const struct violation *violation, uint64_t seen_ns);
/* Begin the trip of a request that has not been sent yet. `call` is the CALLED event that it will
 * cause, apart from the number. The next call continues this trip. */
void client_operations_depart(struct client_operations *client, const struct trace_event *call,
                              uint64_t seen_ns);
/* Return one of the latest operations, or NULL if none has this number. */
const struct client_operation *client_operations_find(const struct client_operations *client,
                                                      uint32_t number);

/* An operation of a recording, as it is at the end. */
struct recorded_operation {
    struct client_operation operation; /* it has no animation times */
    uint64_t call_at, answer_at; /* the events' positions; recording_end if there is no answer */
};
/* Return all operations of a recording in the order of their calls, and set *count. The caller
 * frees the array. */
struct recorded_operation *client_operations_list(const struct recording *recording, size_t *count);

#endif
