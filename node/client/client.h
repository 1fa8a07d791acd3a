/* node/client/client.h - a client of the cluster. It finds the leader and retries requests. Live
 * and simulated clients use the same code.
 *
 * If a write gets no answer, the client cannot know whether it has taken effect: the leader may
 * have committed it, and died before it replied. Sending it again as a new command could apply it
 * twice. So each command carries the client's ID and a sequence number, and a retry keeps both. If
 * the next leader finds that command 7 of this client has been applied, it only repeats the answer.
 * If the client has to give up, it reports the result as unknown, because a checker would conclude
 * from "failed" that no read may ever see the write.
 *
 * Owns   one session (client ID and sequence numbers), the outstanding operations, and when and
 *        where each one is retried.
 * Leaves transport to struct net, the clock to its caller (cluster/live/live_client.h,
 *        cluster/sim/workload.h), and the meaning of commands to node/kv.h.
 * Always -     a command always has the same sequence number, so it is applied at most once [R §8]
 *        (CL2) an operation has the result FAIL only if it had no effect. If it times out and a
 *              peer may have received the command, the result is UNKNOWN. The result is also
 *              UNKNOWN after a rejection, if another copy of the command may still be executed
 *        (CL3) a command is not sent again to a peer that may still answer. So each write becomes
 *              only one entry in a leader's log, even if disks, messages or the clock are slow
 *        (CL4) an operation is sent to all other peers before it is sent to the same peer again. A
 *              leader hint in a reply only affects the order
 *        (CL5) an operation for one particular peer is not sent to any other. It fails at once if
 *              that peer follows a different leader
 *        (CL6) most users' nodes cannot deduplicate commands. A write is retried only after a
 *              rejection, and its result is UNKNOWN if the peer that received it restarts. Other
 *              operations are retried after a second, despite CL3: a node that has lost and
 *              regained its leadership may never answer. A late rejection does not shorten that
 *              second, because more copies would overload nodes that are already slow
 *        -     the caller provides the time, so the same calls send the same packets
 *        (CL8) if its session has expired, the client opens a new one. A command moves to the new
 *              session only if no copy of it can have been applied in the old one [T §6.3]
 *        (CL9) under load, every second read is first sent to the next peer in rotation, and not to
 *              the presumed leader. This exposes followers and deposed leaders that answer with a
 *              stale value. It is not done if reads are known to go through the log
 *        (CL10) if the caller knows the peers' roles, and all peers have rejected an operation
 *               while none of them leads, the client waits for an election timeout before it asks
 *               them again. It stops waiting as soon as a role or a term changes. */
#ifndef NODE_CLIENT_CLIENT_H
#define NODE_CLIENT_CLIENT_H

#include "base/raft/peer_error.h"
#include "base/raft/program.h"
#include "base/raft/settings.h"
#include "base/raft/time_scale.h"
#include "node/kv.h"
#include "node/network/net.h"

#define CLIENT_OUTSTANDING_MAX 2048u
#define CLIENT_CALLS_MAX ((1u << 29) - 1) /* of one slot; another slot then replaces it */

/* When clients ask another peer and when they give up, in real and in virtual time: the clients of
 * a load, and the client that executes commands such as `put`. */
#define LOAD_RETRY_NS (100 * NS_PER_MS)
#define LOAD_GIVE_UP_NS (5 * NS_PER_S)
#define COMMAND_RETRY_NS (300 * NS_PER_MS)

#define RESULT_ENUM(name, text) RESULT_##name,
enum result_status { OUTCOME_LIST(RESULT_ENUM) };
#undef RESULT_ENUM
struct client_result {
    void *tag; /* the `tag` that the caller passed with the request */
    enum result_status status;
    enum reply_status reply; /* status of the reply; for FAIL, the reason */
    /* number of the command in the client's session; 0 for requests sent by client_send_query() */
    uint64_t sequence;
    uint64_t session;
    /* true if no leader answered in time, or if the requested peer follows a different leader */
    bool unanswered;
    /* true if the peers have refused a write as often as they got it. A node's retried write still
     * has the result UNKNOWN, because its refusals don't say which copy they mean */
    bool is_each_copy_refused;
    /* the silent peer that got a write which must not be repeated (CL6), or 0 */
    uint32_t lone_receiver;
    /* the reply; NULL if the operation timed out. Valid until the next client_poll */
    const struct packet *packet;
};

struct client;
struct client_config {
    struct net net;
    uint32_t self; /* the client's own endpoint */
    uint32_t peers;
    /* client ID; must exceed that of every earlier client of this cluster's data */
    uint64_t session;
    uint64_t (*new_session)(void *net_state); /* return another such ID (CL8) */
    /* return how many of this endpoint's requests and replies the links have duplicated (CL2) */
    uint64_t (*count_duplicates)(void *net_state);
    uint64_t retry_ns;         /* how long to wait for a reply before trying another peer */
    enum program_kind program; /* what the peers run (CL6) */
    struct features features;  /* those of Ringside's own Raft (CL9) */
    /* true if the user's nodes deduplicate commands; see client_allow_repeats() */
    bool can_repeat;
    uint32_t election_ms; /* see client_allow_election_time() */
};
struct client *client_open(const struct client_config *config);
void client_close(struct client *client);

struct client_request {
    /* the command; client_submit() sets its session and sequence number */
    const struct kv_command *command;
    uint32_t peer;       /* the peer that must receive the command, or 0 to send it to the leader */
    uint64_t give_up_ns; /* time at which the operation times out */
    void *tag;
    /* End at the first refusal by `peer`. Otherwise, a peer that knows no leader is asked again. */
    bool accepts_refusal;
};
/* Send a command. Return false if too many operations are outstanding, in which case call
 * client_poll and retry. */
bool client_submit(struct client *client, const struct client_request *request, uint64_t now_ns);
/* Return the sequence number of the newest command, or 0 before the first one. */
uint64_t client_last_sequence(const struct client *client);
/* A request's number has a slot in its lower half, and that slot's generation in its upper half.
 * Return the generation before a slot's first request. It is a hash of the session, so that late
 * replies to a previous client on the same endpoint match no request. */
uint32_t client_first_generation(uint64_t session);
/* Return the session that new commands get. */
uint64_t client_session(const struct client *client);

/* Send new commands to `leader` first. Otherwise, the client first tries the last leader that it
 * knows of, which may have been deposed. A deposed leader would append the command, but could never
 * commit it. */
void client_set_leader(struct client *client, uint32_t leader);

/* Name the peers at which the client does not look for the leader, such as those that are neither
 * running nor members. */
void client_set_retired(struct client *client, peer_set retired);

/* Name the peers that no request can reach now. A write with one attempt avoids them (CL6). */
void client_set_unreachable(struct client *client, peer_set unreachable);

struct client_roles {
    peer_set leaders;
    uint64_t hash; /* differs after any change of a role or a term; 0 if they are unknown */
};
/* Tell the client what the running peers are now (CL10). */
void client_set_roles(struct client *client, struct client_roles roles);

struct client_query { /* a request that is not a command, such as `start` or `applied` */
    uint32_t peer;
    enum message_kind kind;
    const uint8_t *body;
    uint32_t bytes;
    uint64_t index;
    /* when the request times out, or 0 if no reply (and so no result) is expected */
    uint64_t give_up_ns;
    void *tag;
    bool ends_if_lost; /* true to give up soon after client_messages_lost() */
};
/* Send a request to one peer, once. If it does not answer, the result is FAIL and `unanswered` is
 * set. Return false if too many operations are outstanding. */
bool client_send_query(struct client *client, const struct client_query *query);

/* Return the query that asks `peer` for a change. It points to `request`. */
struct client_query client_change_query(uint32_t peer, const struct change_request *request,
                                        uint64_t give_up_ns, void *tag);
/* Return the outcome of such a query, or CHANGE_PENDING if the peer did not answer. */
enum change_outcome client_change_outcome(const struct client_result *result);

/* Call this if messages to or from `peer` may have been lost, or if the peer has restarted.
 * Unanswered operations can then be resent to that peer (CL3). */
void client_messages_lost(struct client *client, uint32_t peer);
/* Allow the client to resend writes. Call this once the user's nodes have reported that they
 * deduplicate commands. */
void client_allow_repeats(struct client *client);
/* A result does not show the refusals that the client has answered with a retry. So `note` gets
 * each reply to a command that promises no effect, with the request's tag, before any result. It
 * gets none while the peer may still have another copy. */
struct refusal_watch {
    void (*note)(void *context, void *tag, uint32_t peer);
    void *context;
};
void client_watch_refusals(struct client *client, struct refusal_watch watch);
/* Retry more slowly if a user's node has declared a long election timeout
 * (base/raft/time_scale.h). */
void client_allow_election_time(struct client *client, uint32_t election_ms);
/* Return how long to wait for these peers, if `usual_ns` suits the usual election timeout. */
uint64_t client_patience_ns(const struct client *client, uint64_t usual_ns);

/* Process replies and retry requests as needed. Return true if *result holds a completed operation,
 * in which case call this again. */
bool client_poll(struct client *client, uint64_t now_ns, struct client_result *result);
/* Return the time at which client_poll must be called even if nothing arrives, or TIME_NEVER. */
uint64_t client_deadline(const struct client *client);
uint32_t client_outstanding(const struct client *client);
/* Return a description of why a result is not OK. */
const char *client_result_reason(const struct client_result *result);
/* Return true if the operation has had no effect, and the last answer to it was a refusal. */
bool client_result_is_refusal(const struct client_result *result);
/* Return the last error, unless it is old or a request of its kind has succeeded since. */
struct peer_error client_last_error(const struct client *client, uint64_t now_ns);
/* The same for the operations that peer `id`, 1 .. PEER_MAX, has answered. Ringside's own peers
 * have no words of their own, so the result is empty for them. */
struct last_refusal client_last_refusal(const struct client *client, uint32_t id, uint64_t now_ns);
/* Return the last errors of operations, however old they are. A redirection to the leader does not
 * replace another error. */
const struct operation_errors *client_operation_errors(const struct client *client);
/* Return true if the operation has timed out, or has ended with an unknown outcome. */
bool client_gave_up(const struct client_result *result);

#endif
