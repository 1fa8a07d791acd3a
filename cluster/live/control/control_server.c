/* cluster/live/control/control_server.c - the server behind the control socket. It serves the
 * connections in turn and sends replies in the order of the commands (CS1..CS7). */
#include "cluster/live/control/control_server.h"

#include "cluster/live/control/control_json.h"
#include "cluster/live/control/control_request.h"
#include "cluster/live/control/control_socket.h"
#include "cluster/output_buffer.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>
#include <utlist.h>

enum { READ_BYTES = 65536, KEEP_BYTES = 1 << 20, ACCEPTS_MAX = 64 };
/* Maximum number of requests from one connection that can be outstanding at once. All
 * connections share the supervisor's client, which has room for CLIENT_OUTSTANDING_MAX. */
enum { SENT_MAX = 64 };
/* Descriptors reserved for recordings, traces and refusing a connection. Each peer's pidfd and each
 * load client's file are counted separately. */
enum { SPARE_DESCRIPTORS = 16 };
static const uint64_t ACCEPT_RETRY_NS = 100 * NS_PER_MS;

struct connection {
    int fd;                /* -1 if the slot is free */
    uint32_t pollfd_index; /* the connection's index in the array that control_server_fds filled */
    pid_t pid;             /* of the client, or 0 if that is unknown */
    bool subscribed;
    bool input_ended; /* the client has shut down its sending side, but still gets replies (CS5) */
    bool hung_up;     /* the client has closed the connection and will not read any more data */
    bool must_close;  /* close the connection now (CS2) */
    /* input[input_start .. input_end) has not been executed yet, and contains no newline before
     * `searched` */
    char *input;
    size_t input_start, searched, input_end, input_size;
    struct output_buffer output;
    struct control_request *requests; /* pending requests, oldest first */
    uint32_t request_count;
    size_t request_bytes; /* memory used by the requests, as computed by send_requests */
};

struct control_server {
    struct supervisor *supervisor;
    char name[NAME_LENGTH_MAX + 1];
    struct control_socket socket;
    struct connection connections[CONTROL_CONNECTIONS_MAX];
    uint32_t connection_count, subscriber_count;
    /* requests from closed connections; freed when supervisor->client no longer uses them */
    struct control_request *discarded;
    uint32_t next_turn; /* index of the connection whose turn is next */
    bool is_busy;
    uint64_t accept_after_ns; /* don't poll the listening socket before this real time */
};

/* ---- replies ---- */

static ssize_t send_some(int fd, const char *bytes, size_t length)
{
    return send(fd, bytes, length, MSG_NOSIGNAL | MSG_DONTWAIT);
}

static void queue_output(struct connection *connection, const char *text, size_t length, size_t max)
{
    if (connection->hung_up) return;

    /* disconnect rather than buffer without limit (CS2) */
    bool is_queued = output_buffer_append(&connection->output, text, length, max) &&
                     output_buffer_append(&connection->output, "\n", 1, max + 1);
    if (!is_queued) connection->must_close = true;
}

/* Free each request as soon as supervisor->client no longer uses it. */
static void free_discarded(struct control_server *server, bool client_closed)
{
    struct control_request *request, *next;
    DL_FOREACH_SAFE(server->discarded, request, next)
    {
        bool is_in_use = request->sent && !client_closed;
        if (is_in_use) continue;

        DL_DELETE(server->discarded, request);
        control_request_free(request);
    }
}

/* Move finished replies from the front of the queue to the output buffer (CS1). */
static void move_replies(struct control_server *server, struct connection *connection)
{
    while (connection->requests != NULL && connection->requests->reply != NULL) {
        struct control_request *request = connection->requests;
        queue_output(connection, request->reply, request->reply_bytes, SIZE_MAX / 2);

        DL_DELETE(connection->requests, request);
        connection->request_count--;
        DL_APPEND(server->discarded, request);
    }
}

/* ---- requests ---- */

/* Send requests to the peers. A key-value operation waits for the one before it (CS4). Requests to
 * the same peer are sent in order. Nothing is sent while earlier replies are unread (CS2). */
static void send_requests(struct control_server *server, struct connection *connection)
{
    /* peers that have an earlier request still waiting; bit 0 stands for key-value operations */
    peer_set waiting = 0;
    size_t unread = output_buffer_pending(&connection->output);
    uint32_t sent = 0;
    connection->request_bytes = 0;

    for (struct control_request *request = connection->requests; request != NULL;
         request = request->next) {
        bool unanswered = request->reply == NULL;
        bool is_next = unanswered && !request->sent && !peer_in(waiting, request->peer);
        bool is_within_limits = unread < CONTROL_REPLIES_BYTES && sent < SENT_MAX;
        if (is_next && is_within_limits) {
            control_request_send(server->supervisor, request);
            /* supervisor->client sends the request during the next poll */
            server->is_busy |= request->sent;
        }

        bool blocks_later = unanswered && (request->peer == 0 || !request->sent);
        if (blocks_later) waiting |= peer_bit(request->peer);

        sent += request->sent;
        connection->request_bytes += control_request_bytes(request);
        unread += request->reply_bytes;
    }
}

static void check_waits(struct control_server *server, struct connection *connection)
{
    for (struct control_request *request = connection->requests; request != NULL;
         request = request->next)
        control_request_check_wait(server->supervisor, request);
}

static void add_request(struct connection *connection, struct control_request *request)
{
    DL_APPEND(connection->requests, request);
    connection->request_count++;
    connection->request_bytes += control_request_bytes(request);
}

/* ---- input ---- */

static bool has_room(const struct connection *connection)
{
    size_t used_bytes = connection->request_bytes + output_buffer_pending(&connection->output);
    return connection->request_count < CONTROL_REQUESTS_MAX && used_bytes < CONTROL_REPLIES_BYTES;
}

/* Return the end of the next line, or NULL if it has not arrived. */
static char *line_end(struct connection *connection)
{
    char *end = NULL;
    if (connection->searched < connection->input_end)
        end = memchr(connection->input + connection->searched, '\n',
                     connection->input_end - connection->searched);

    /* a long line arrives in many pieces, and each is searched only once */
    connection->searched = end != NULL ? (size_t)(end - connection->input) : connection->input_end;
    return end;
}

/* Execute the next line. Return false if there is no line or no room for its reply. */
static bool execute_next_line(struct control_server *server, struct connection *connection)
{
    if (connection->fd < 0 || !has_room(connection)) return false;

    char *end = line_end(connection);
    if (end == NULL) return false;

    char *start = connection->input + connection->input_start;
    size_t length = (size_t)(end - start);
    if (length > 0 && end[-1] == '\r') length--;
    struct control_request *request = control_request_new(server->supervisor, start, length);

    connection->input_start = (size_t)(end + 1 - connection->input);
    connection->searched = connection->input_start;

    bool is_new_subscriber = request->subscribes && !connection->subscribed;
    if (is_new_subscriber) {
        connection->subscribed = true;
        server->subscriber_count++;
    }

    add_request(connection, request);
    if (request->reply == NULL) send_requests(server, connection);
    move_replies(server, connection);
    return true;
}

/* Execute one line from each connection in turn, until no lines remain or time runs out (CS6). */
static void execute_lines(struct control_server *server)
{
    uint64_t end_ns = real_now_ns() + CONTROL_TURN_NS;
    for (uint32_t idle_connections = 0; idle_connections < CONTROL_CONNECTIONS_MAX;) {
        struct connection *connection = &server->connections[server->next_turn];
        server->next_turn = (server->next_turn + 1) % CONTROL_CONNECTIONS_MAX;

        bool has_executed = execute_next_line(server, connection);
        if (has_executed && real_now_ns() >= end_ns) return;
        idle_connections = has_executed ? 0 : idle_connections + 1;
    }
}

/* Make room for READ_BYTES more bytes of input. */
static void reserve_input(struct connection *connection)
{
    size_t left = connection->input_end - connection->input_start;
    if (connection->input_start > 0)
        memmove(connection->input, connection->input + connection->input_start, left);
    connection->searched -= connection->input_start;
    connection->input_start = 0;
    connection->input_end = left;

    /* the buffer doubles while a long line arrives, and shrinks again afterwards */
    bool is_too_large = connection->input_size > KEEP_BYTES && left < READ_BYTES;
    bool is_too_small = connection->input_size - left <= READ_BYTES;
    if (!is_too_large && !is_too_small) return;

    connection->input_size = left + 2 * READ_BYTES + (is_too_large ? 0 : left);
    connection->input = xrealloc(connection->input, connection->input_size);
}

/* If the last line has no newline, add one. If the client has closed the connection, ignore the
 * line instead: the client may have died mid-write. */
static void end_input(struct connection *connection)
{
    connection->input_ended = true;

    struct pollfd state = { .fd = connection->fd };
    bool is_closed = poll(&state, 1, 0) > 0 && (state.revents & (POLLHUP | POLLERR)) != 0;
    connection->hung_up |= is_closed;

    bool has_input = connection->input_start != connection->input_end;
    if (connection->hung_up || !has_input) return;

    if (connection->input[connection->input_end - 1] != '\n')
        connection->input[connection->input_end++] = '\n';
}

/* Call recv() only once, so that other connections get their turn (CS6). */
static void receive_input(struct connection *connection)
{
    reserve_input(connection);

    ssize_t received =
        recv(connection->fd, connection->input + connection->input_end, READ_BYTES, MSG_DONTWAIT);
    bool must_retry = received < 0 && (errno == EINTR || errno == EAGAIN || errno == EWOULDBLOCK);
    if (must_retry) return;

    if (received > 0) {
        connection->input_end += (size_t)received;
    } else if (received == 0) {
        end_input(connection);
    } else {
        connection->input_ended = true;
        connection->hung_up = true;
    }

    size_t waiting_bytes = connection->input_end - connection->input_start;
    bool is_too_long = waiting_bytes >= CONTROL_LINE_BYTES && line_end(connection) == NULL;
    if (!is_too_long) return;

    add_request(connection, control_request_new_error("the line is longer than 8 MiB"));
    connection->input_start = 0;
    connection->searched = 0;
    connection->input_end = 0;
    connection->input_ended = true;
}

/* ---- connections ---- */

static void close_connection(struct control_server *server, struct connection *connection)
{
    DL_CONCAT(server->discarded, connection->requests);
    close(connection->fd);
    free(connection->input);
    output_buffer_free(&connection->output);

    server->connection_count--;
    server->subscriber_count -= connection->subscribed;
    *connection = (struct connection){ .fd = -1 };
}

/* Return true if another connection would leave enough descriptors for the cluster (CS7). The
 * kernel assigns the lowest free number, so only the numbers above `fd` are free. */
static bool has_spare_descriptors(const struct control_server *server)
{
    int fd = fcntl(server->socket.listen_fd, F_DUPFD_CLOEXEC, 0);
    if (fd < 0) return false;
    close(fd);

    const struct cluster_config *cluster = &server->supervisor->config.cluster;
    uint32_t reserved = cluster->slots + cluster->spares + cluster->clients + SPARE_DESCRIPTORS;

    struct rlimit limit;
    bool knows_limit = getrlimit(RLIMIT_NOFILE, &limit) == 0;
    return !knows_limit || (rlim_t)fd + reserved < limit.rlim_cur;
}

static bool is_full(const struct control_server *server)
{
    if (server->connection_count == CONTROL_CONNECTIONS_MAX) return true;

    /* always allow one connection, or nobody could control the cluster */
    return server->connection_count > 0 && !has_spare_descriptors(server);
}

static void refuse_connection(const struct control_server *server, int fd)
{
    char line[160];
    bool is_descriptor_limit = server->connection_count < CONTROL_CONNECTIONS_MAX;
    int length = snprintf(
        line, sizeof(line),
        "{\"ok\":false,\"error\":\"too many connections: %u open%s; close some\"}\n",
        server->connection_count, is_descriptor_limit ? ", as many as ulimit -n allows" : "");

    send_some(fd, line, (size_t)length);
    close(fd);
}

/* Return the descriptor of the next waiting connection, or -1 if there is none. */
static int accept_connection(struct control_server *server)
{
    int fd = accept4(server->socket.listen_fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);

    /* if the process is out of descriptors, back off, because poll() would keep reporting the
     * listening socket as ready */
    if (fd < 0 && errno != EAGAIN) server->accept_after_ns = real_now_ns() + ACCEPT_RETRY_NS;
    return fd;
}

static void add_connection(struct control_server *server, int fd)
{
    struct connection *connection = server->connections;
    while (connection->fd >= 0) connection++;

    struct ucred client = { 0 };
    getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &client, &(socklen_t){ sizeof(client) });

    *connection = (struct connection){ .fd = fd, .pid = client.pid };
    server->connection_count++;
}

/* Refuse only the first waiting connection. The others may have arrived after poll(), from a client
 * that had just closed connections to make room. They wait for the next poll(). */
static void accept_connections(struct control_server *server)
{
    if (is_full(server)) {
        int fd = accept_connection(server);
        if (fd >= 0) refuse_connection(server, fd);
        return;
    }

    for (int i = 0; i < ACCEPTS_MAX && !is_full(server); i++) {
        int fd = accept_connection(server);
        if (fd < 0) return;
        add_connection(server, fd);
    }
}

err_t control_server_open(struct supervisor *supervisor, const char *name,
                          struct control_server **opened)
{
    struct control_server *server = xcalloc(1, sizeof(*server));
    server->supervisor = supervisor;
    snprintf(server->name, sizeof(server->name), "%s", name);
    for (size_t i = 0; i < CONTROL_CONNECTIONS_MAX; i++) server->connections[i].fd = -1;

    err_t err = control_socket_listen(name, &server->socket);
    if (err != ERR_OK) free(server);
    else *opened = server;
    return err;
}

void control_server_close(struct control_server *server)
{
    for (size_t i = 0; i < CONTROL_CONNECTIONS_MAX; i++) {
        struct connection *connection = &server->connections[i];
        if (connection->fd < 0) continue;

        output_buffer_flush(&connection->output, connection->fd, send_some);
        close_connection(server, connection);
    }

    free_discarded(server, true);
    control_socket_close(server->name, &server->socket);
    free(server);
}

/* ---- polling ---- */

static bool has_line(struct connection *connection)
{
    return has_room(connection) && line_end(connection) != NULL;
}

size_t control_server_fds(struct control_server *server, struct pollfd *fds, size_t max)
{
    if (max == 0) return 0;

    size_t count = 0;
    bool listens = real_now_ns() >= server->accept_after_ns;
    fds[count++] =
        (struct pollfd){ .fd = listens ? server->socket.listen_fd : -1, .events = POLLIN };

    for (size_t i = 0; i < CONTROL_CONNECTIONS_MAX && count < max; i++) {
        struct connection *connection = &server->connections[i];
        if (connection->fd < 0) continue;

        bool needs_input =
            !connection->input_ended && has_room(connection) && !has_line(connection);
        bool has_output = output_buffer_pending(&connection->output) > 0;
        short events = (short)((needs_input ? POLLIN : 0) | (has_output ? POLLOUT : 0));

        connection->pollfd_index = (uint32_t)count;
        fds[count++] = (struct pollfd){ .fd = connection->fd, .events = events };
    }
    return count;
}

/* Return true if the connection can be closed: nothing is left to execute or to send (CS5). */
static bool is_finished(struct connection *connection)
{
    if (connection->must_close) return true;

    if (connection->hung_up) {
        bool has_read_all = connection->input_ended && !has_line(connection);
        return has_read_all || !has_room(connection);
    }

    if (!connection->input_ended || connection->subscribed) return false;

    bool has_input = connection->input_start != connection->input_end;
    bool has_output = output_buffer_pending(&connection->output) > 0;
    return !has_input && !has_output && connection->requests == NULL;
}

static void send_output(struct control_server *server, struct connection *connection)
{
    move_replies(server, connection);
    if (!output_buffer_flush(&connection->output, connection->fd, send_some))
        connection->hung_up = true;

    bool is_too_large =
        output_buffer_pending(&connection->output) == 0 && connection->output.size > KEEP_BYTES;
    if (connection->hung_up || is_too_large) output_buffer_free(&connection->output);
}

static void handle_events(struct control_server *server, struct connection *connection, int events)
{
    check_waits(server, connection);
    if (events & (POLLHUP | POLLERR)) connection->hung_up = true;
    if (events & POLLIN) receive_input(connection);
}

void control_server_poll(struct control_server *server, const struct pollfd *fds, size_t count)
{
    server->is_busy = false;

    for (size_t i = 0; i < CONTROL_CONNECTIONS_MAX; i++) {
        struct connection *connection = &server->connections[i];
        if (connection->fd < 0) continue;

        bool polled =
            connection->pollfd_index < count && fds[connection->pollfd_index].fd == connection->fd;
        handle_events(server, connection, polled ? fds[connection->pollfd_index].revents : 0);
    }

    if (server->connection_count > 0) execute_lines(server);

    for (size_t i = 0; i < CONTROL_CONNECTIONS_MAX; i++) {
        struct connection *connection = &server->connections[i];
        if (connection->fd < 0) continue;

        send_requests(server, connection);
        send_output(server, connection);

        if (is_finished(connection)) close_connection(server, connection);
        else server->is_busy |= has_line(connection);
    }

    free_discarded(server, false);

    /* accept new connections last, so that they can use the slots that were just freed */
    bool has_new_connection = count > 0 && fds[0].revents != 0;
    if (has_new_connection) accept_connections(server);
}

bool control_server_has_waiting(const struct control_server *server, pid_t except)
{
    for (size_t i = 0; i < COUNT(server->connections); i++) {
        const struct connection *connection = &server->connections[i];
        bool has_request = connection->fd >= 0 && connection->requests != NULL;
        if (!has_request || connection->pid == except) continue;

        enum verb verb = connection->requests->command.verb;
        if (verb_is_operation(verb) || verb_is_change(verb)) return true;
    }
    return false;
}

bool control_server_is_busy(const struct control_server *server)
{
    return server->is_busy;
}

void control_server_send_event(struct control_server *server, const struct trace_event *event)
{
    if (server->subscriber_count == 0) return;

    char *line = event_json_line(event);
    if (line == NULL) return;

    size_t max = CONTROL_EVENTS_BYTES / server->subscriber_count;
    for (size_t i = 0; i < CONTROL_CONNECTIONS_MAX; i++) {
        struct connection *connection = &server->connections[i];
        if (connection->fd >= 0 && connection->subscribed)
            queue_output(connection, line, strlen(line), max);
    }
    free(line);
}
