/* ringside.h - connects a Raft library in C or C++ to Ringside (examples/c/README.md).
 * Copy this file and ringside.c into your project, and link with -ljansson (2.13 or later).
 *
 * You fill in a struct rs_adapter and call rs_main. The kit then runs one event at a time: a
 * message, a timer or deferred work. After each event, it asks for the library's state, reports
 * what has changed, and only then sends the event's messages. So no callback may wait for another.
 *
 * Threads    Call the kit only from the thread that runs rs_main.
 * Ownership  Functions copy what they keep. Arguments of callbacks are valid until they return.
 * Errors     No function returns an error. Misuse, a failed disk or a lack of memory ends the
 *            process with one line on stderr. Ringside counts an exit after a disk fault as a kill.
 * Restarts   Each start of a node is a new process, so an adapter needs no cleanup. In `sim`, it
 *            may be a fork from inside rs_main, so open files and start threads in `start`.
 * Crashes    A segmentation fault prints a stack of functions, with lines if you compile with -g.
 * Output     stdin and stdout belong to the kit. After rs_main, printf writes to stderr, the
 *            node's log. */
#ifndef RINGSIDE_H
#define RINGSIDE_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Nodes have the IDs 1, 2, ..., and 0 means none. A set of nodes is a sum of RS_NODE(id). */
#define RS_NODES_MAX 63
#define RS_NODE(id) (INT64_C(1) << ((id) - 1))

/* ---- The adapter ---- */

/* The settings of a plan's `cluster` line (docs/node-protocol.md). */
enum rs_reads { RS_READS_LOG, RS_READS_INDEX, RS_READS_LEASE };
struct rs_settings {
    bool pre_vote, check_quorum;
    enum rs_reads reads;
    bool noop; /* a new leader appends an entry without a command */
    int64_t election_min_ms, election_max_ms, heartbeat_ms;
    int64_t log_limit; /* take a snapshot when the log has about so many bytes; 0 means never */
};

struct rs_config {
    int id, node_count; /* this node, and the highest ID. All nodes run from the start */
    int64_t voters;     /* the first configuration, also after a restart. Others wait to be added */
    const char *dir;    /* for the library's own files. It survives restarts, and stays valid */
    const struct rs_settings *settings; /* as `adopt` has left them, or NULL. They stay valid */
};

enum rs_role { RS_FOLLOWER, RS_PRE_CANDIDATE, RS_CANDIDATE, RS_LEADER };

/* The library's present state. Each member starts as RS_UNKNOWN, which turns off the rules that
 * need it. But a log that is compacted needs both members of the snapshot. docs/node-protocol.md
 * defines the members. The log starts at index 1. */
#define RS_UNKNOWN (-1)
struct rs_state {
    int64_t term, voted_for; /* as they are stored; no vote is 0, not -1 */
    int64_t role, leader;    /* an enum rs_role, and an ID or 0 */
    int64_t commit;
    int64_t applied;                       /* may include commands that still wait for rs_apply */
    int64_t last;                          /* the last index; without `entry`, it is ignored */
    int64_t snapshot_index, snapshot_term; /* of the last entry that the snapshot replaces, or 0 */

    /* Only with deferred work: */
    int64_t durable;          /* the last entry that is synced; lower it when you replace entries */
    int64_t storing_snapshot; /* 1 while the snapshot above is not synced, otherwise 0 */

    /* Only with changes of members: the sets in use, and the entry that they come from. If the
     * snapshot has replaced that entry, the kit names the snapshot. */
    int64_t voters, old_voters, learners, configuration_index;

    /* Only after the event in which the node votes for itself: the set that has granted pre-votes
     * (with the feature "pre_vote"), or the ID of the leader that has handed over. */
    int64_t pre_votes, timeout_now;

    int64_t match_index[RS_NODES_MAX + 1], next_index[RS_NODES_MAX + 1]; /* a leader's, by ID */
};

/* The strings must stay valid until the next callback. */
struct rs_entry {
    int64_t term;
    const char *command; /* a client's command, or NULL for an entry of the library's own */
    const char *text;    /* describes such an entry, equally on all nodes; NULL means "no-op" */
};

/* RS_ADD ends with a voter. RS_VOTERS replaces all voters, and RS_TRANSFER names the next
 * leader. */
enum rs_op { RS_ADD, RS_ADD_LEARNERS, RS_PROMOTE, RS_DEMOTE, RS_REMOVE, RS_VOTERS, RS_TRANSFER };

/* A request to change members. Copy it to answer it later. */
struct rs_change {
    enum rs_op op;
    int node;               /* the lowest ID in `nodes` */
    int64_t nodes;          /* a set; of one node, unless you declare "joint_changes" */
    int64_t client, msg_id; /* for rs_reply_change */
};

/* The members from `end_event` on may be NULL. */
struct rs_adapter {
    /* A JSON object with members of init_ok.ringside (docs/node-protocol.md), such as
     * "{\"syncs\": true}". The kit adds "clock" and "snapshots". */
    const char *features;

    /* Load what is stored, and start the library. This runs once, and only `adopt` precedes it. */
    void (*start)(const struct rs_config *config);

    /* Take the bytes that a peer has passed to rs_send. They are aligned for any type. */
    void (*receive)(int from, const void *data, size_t size);

    /* Give a client's command to the library, or refuse it with RS_NOT_LEADER. A command is a
     * string: store strlen + 1 bytes. Reads may go through the log like all other commands. */
    void (*request)(const char *command, bool is_read);

    /* Do what the library expects after each event, such as handling its pending output. */
    void (*end_event)(void);

    /* Fill in what the library can tell. Without this, only the clients' results are checked. */
    void (*state)(struct rs_state *state);

    /* Describe an entry; snapshot_index < index <= last. `entry` starts as zeros. The kit looks
     * for changes in the uncommitted entries, and before them up to the first unchanged entry. */
    void (*entry)(int64_t index, struct rs_entry *entry);

    /* Take a snapshot and compact the log, now or soon. */
    void (*snapshot)(void);

    /* Begin a change that `features` declares, and end it with rs_reply_change. If `state` shows
     * that the node does not lead, or that the request makes no sense, the kit refuses it. */
    void (*change)(const struct rs_change *change);

    /* If the plan has settings, this runs before `start`. Change those that the library cannot
     * obey to what it really does. Ringside then refuses a plan that requires them. */
    void (*adopt)(struct rs_settings *settings);

    /* Let the election timer or the leader's heartbeat timer expire now. With settings, `timeout`
     * and `heartbeat` call these. Otherwise, they move the node's clock from timer to timer. */
    void (*campaign)(void);
    void (*send_heartbeats)(void);
};

/* Run the node until its input ends. `argv` is not used. */
__attribute__((noreturn)) void rs_main(char **argv, const struct rs_adapter *adapter);

/* Fail the run, because the library has a bug. `sim` does not tolerate this even after a disk
 * error. So if the library only gives up after such an error, call exit instead. */
__attribute__((noreturn, format(printf, 1, 2))) void rs_fail(const char *format, ...);

/* Report now, and send the messages so far. Use this for a state that ends before its event does,
 * such as a configuration that a leader replaces at once, or after a message that must not precede
 * its sync. It calls `state` and `entry`. */
void rs_report(void);

/* ---- Time, random numbers and deferred work ---- */

/* Return the milliseconds since some point in the past. Time stands still during an event. */
int64_t rs_now_ms(void);

/* Return a number from min to max, inclusive. In `sim`, the seed decides, anew for each start. */
int64_t rs_random(int64_t min, int64_t max);

/* Call function(argument) once, as an event of its own, after delay_ms >= 0. Timers that are due
 * at the same time keep their order. Return a positive ID for rs_cancel. */
int64_t rs_after(int64_t delay_ms, void (*function)(void *), void *argument);

/* Stop a timer. Do nothing if it has fired, or if `timer` is 0. */
void rs_cancel(int64_t timer);

/* Call function(argument) as an event of its own: at once, or as late as `slow-disk` says. Do the
 * work there, because a kill in between must lose it. Work of one kind stays in order. Declare
 * "defers_writes", "defers_applies" or "defers_snapshots". */
enum rs_work { RS_WRITE, RS_APPLY, RS_SNAPSHOT };
void rs_defer(enum rs_work kind, void (*function)(void *), void *argument);

/* ---- Rare paths ----
 * A point names a rare path that the library's contract allows (docs/testing-a-library.md), in at
 * most 40 letters, digits, _ and inner -. Each seed of `sim` enables about a quarter of the points,
 * the same on all nodes. In real time, none is enabled. A failure names the points that have
 * returned true, so make these calls the last part of a condition. */

/* Return true now and then if the point is enabled, for example to fail one call. The chance is
 * 1/4 after each start, then 1/8, 1/12 and so on. It is 0 while the plan requires progress. */
bool rs_buggify(const char *point);

/* Return true whenever the point is enabled, to flip an option or to drop a workaround. */
bool rs_buggify_always(const char *point);

/* ---- Messages ---- */

/* Send at most 500,000 bytes to a node. They may be lost, and unless you declare "ordered_links",
 * also repeated or reordered. `type` and `term` appear in diagrams; `term` may be RS_UNKNOWN.
 * Pointers and uninitialized padding in the bytes make runs differ, which `sim --twice` shows. */
void rs_send(int to, const char *type, int64_t term, const void *data, size_t size);

/* Do the same, and state the message's kind as plans name it, such as "AppendEntries" or
 * "RequestVote-refused". It is NULL for a message that is no such RPC. Declare "states_kinds". */
void rs_send_kind(int to, const char *type, const char *kind, int64_t term, const void *data,
                  size_t size);

/* Do the same, and add a few words for people, such as "5..7, commit 4". They may be NULL. */
void rs_send_summary(int to, const char *type, const char *kind, const char *summary, int64_t term,
                     const void *data, size_t size);

/* Helps to encode messages and records. Start with zeros, and free `data` afterwards. */
struct rs_buffer {
    char *data;
    size_t size, capacity;
};
void rs_append(struct rs_buffer *buffer, const void *data, size_t size);

/* Answer the client that has sent `command`; any node may. This takes over the reference to
 * `reply`, and does nothing if that is NULL. A client that gets no answer tries again. */
void rs_reply(const char *command, json_t *reply);

/* Return a new reply. Use RS_NOT_LEADER only if the command can never take effect. */
enum rs_code { RS_NOT_LEADER = 11, RS_UNKNOWN_OUTCOME = 13 };
json_t *rs_error(enum rs_code code, const char *text);

/* Answer with NULL when the final configuration is committed or the new leader leads. Otherwise,
 * give a reason from docs/node-protocol.md: "not-leader" or "busy" if nothing has changed, and
 * "leadership-lost", "learner-slow", "transfer-failed" or "unconfirmed" afterwards. */
void rs_reply_change(const struct rs_change *change, const char *reason);

/* ---- The key-value store ----
 * It detects repeated requests and entries, so declare "retries" and "checks_applies". It is empty
 * after each start. With `state`, the kit reports its hash, which Ringside compares between nodes.
 * To use your own state machine instead, parse the command, which is the JSON
 * array [client, msg_id, "read" | "write" | "cas", key, values...], and make your own replies. */

/* Execute a committed entry, on every node. Return a new reply, or NULL if none is due. Pass it to
 * rs_reply on the node that got the request, and to json_decref on the others. The run fails if an
 * entry is applied twice or a command is skipped. For the library's own entries, pass NULL as the
 * command; if the adapter has `entry`, you may leave these calls out, at the risk of a warning if a
 * snapshot ends with such an entry. */
json_t *rs_apply(int64_t index, const char *command);

/* Execute a read that bypasses the log, and return a new reply, or NULL if none is due. */
json_t *rs_read(const char *command);

/* Return the store's contents as a string, which the caller frees. */
char *rs_snapshot(void);

/* Replace the store's contents with such a string, when the library loads or installs a snapshot.
 * `size` may include the final zero byte. If snapshot_index changes in the same event, the
 * contents must reach that index. If a snapshot bypasses both functions, the run fails at a later
 * entry. */
void rs_restore(const void *data, size_t size);

/* ---- The journal ----
 * It maps a name and a number, such as ("entry", 7), to bytes. After a kill or a power cut, it has
 * all changes up to the last rs_sync, so declare "syncs". It is the file `journal` in `dir`, and
 * only grows. A library with its own files needs none of this. */

/* Set a record, or delete it if `data` is NULL. The name is ASCII, of at most 40 characters. */
void rs_put(const char *name, int64_t number, const void *data, size_t size);

/* Return a record, synced or not, or NULL. It is aligned for any type, and valid until the next
 * rs_put of this record. `size` may be NULL. */
const void *rs_get(const char *name, int64_t number, size_t *size);

/* Write and sync all changes since the last call. A crash keeps all of them or none. */
void rs_sync(void);

#ifdef __cplusplus
}
#endif

#endif
