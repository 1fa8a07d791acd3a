/* cluster/live/control/control_server.h - the control socket: it accepts one command per line, and
 * replies with one JSON object per line.
 * Owns   connections, their buffers, the order of replies, subscriptions and the limits below.
 * Leaves the execution of a line to cluster/live/control/control_request.h, and the socket's
 *        directory to cluster/live/control/control_socket.h.
 * Always (CS1) replies are sent in the order of the commands
 *        (CS2) a connection uses a bounded amount of memory: nothing is read from it while it has
 *              too many pending commands or unread replies, and a subscriber that does not read its
 *              events is disconnected
 *        (CS3) an invalid line changes nothing, and its reply contains the error
 *        (CS4) key-value operations on one connection are executed one after another, so a get sees
 *              the effect of the put before it
 *        (CS5) if a client shuts down its sending side, it still gets all replies and the events
 *              that it subscribed to; if it closes the connection, its remaining requests are not
 *              sent
 *        (CS6) no connection can monopolize the supervisor: connections take turns, one line each,
 *              and a poll ends after CONTROL_TURN_NS
 *        (CS7) connections leave enough file descriptors for the cluster. */
#ifndef CLUSTER_LIVE_CONTROL_CONTROL_SERVER_H
#define CLUSTER_LIVE_CONTROL_CONTROL_SERVER_H

#include "cluster/live/control/supervisor_state.h"
#include <poll.h>

/* docs/control-socket.md documents these limits. */
#define CONTROL_CONNECTIONS_MAX 512u
#define CONTROL_REQUESTS_MAX 1024u /* maximum number of pending commands from one connection */
/* per-connection size limits for pending commands and for unread replies */
#define CONTROL_REPLIES_BYTES (1u << 20)
/* maximum total size of unread events, divided equally among the subscribers */
#define CONTROL_EVENTS_BYTES (64u << 20)
#define CONTROL_LINE_BYTES (8u << 20) /* longest line */
#define CONTROL_TURN_NS (2 * NS_PER_MS)

err_t control_server_open(struct supervisor *supervisor, const char *name,
                          struct control_server **server);
/* Fill `fds` with the descriptors for poll(), at most `max` of them. */
size_t control_server_fds(struct control_server *server, struct pollfd *fds, size_t max);
/* Handle the results of poll() in `fds`, which control_server_fds filled. */
void control_server_poll(struct control_server *server, const struct pollfd *fds, size_t count);
/* Return true if control_server_poll has more work to do immediately, even if poll() reports
 * nothing. */
bool control_server_is_busy(const struct control_server *server);
/* Return true if a process other than `except` waits for the reply to an operation or a change. */
bool control_server_has_waiting(const struct control_server *server, pid_t except);
void control_server_send_event(struct control_server *server, const struct trace_event *event);
void control_server_close(struct control_server *server);

#endif
