/* ctl/client/control_client.c - sends lines to a cluster's control socket and receives its JSON
 * replies. */
#include "ctl/client/control_client.h"

#include "base/base.h"
#include "base/process/spawn.h"
#include "cluster/live/control/control_socket.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* The cluster replies to every command except `history` and changes within 8 s. */
enum { READ_BYTES = 65536, REPLY_TIMEOUT_S = 15 };

err_t control_client_open(struct control_client *client, const char *name)
{
    *client = (struct control_client){ .fd = -1 };
    return control_socket_connect(name, &client->fd);
}

static pid_t supervisor_pid(const struct control_client *client)
{
    struct ucred peer = { 0 };
    socklen_t size = sizeof(peer);
    getsockopt(client->fd, SOL_SOCKET, SO_PEERCRED, &peer, &size);
    return peer.pid;
}

err_t control_client_check(const struct control_client *client)
{
    pid_t pid = supervisor_pid(client);
    char state = process_state(pid);
    if (state != 'T' && state != 't') return ERR_OK;
    return err_set(ERR_TIMEOUT,
                   "the cluster's supervisor is stopped; it will execute the command after: kill "
                   "-CONT %d",
                   (int)pid);
}

err_t control_client_wait(const struct control_client *client, short events)
{
    for (int second = 0; second < REPLY_TIMEOUT_S || client->waits_forever; second++) {
        struct pollfd ready = { .fd = client->fd, .events = events };
        if (poll(&ready, 1, 1000) > 0) return ERR_OK;
        err_t err = control_client_check(client);
        if (err != ERR_OK) return err;
    }
    pid_t pid = supervisor_pid(client);
    bool is_blocked_on_disk = process_state(pid) == 'D';
    return err_set(ERR_TIMEOUT,
                   "the cluster's supervisor (pid %d) has not replied for %d s%s; it may still "
                   "execute the command",
                   (int)pid, REPLY_TIMEOUT_S,
                   is_blocked_on_disk ? ": it is waiting for a disk" : "");
}

static err_t send_all(const struct control_client *client, const char *text, size_t length)
{
    while (length > 0) {
        ssize_t sent = send(client->fd, text, length, MSG_NOSIGNAL | MSG_DONTWAIT);
        if (sent < 0 && errno == EINTR) continue;
        if (sent < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) {
            err_t err = control_client_wait(client, POLLOUT);
            if (err != ERR_OK) return err;
            continue;
        }
        if (sent <= 0) return err_set(ERR_SYSTEM, "the cluster has stopped");
        text += sent;
        length -= (size_t)sent;
    }
    return ERR_OK;
}

err_t control_client_send(struct control_client *client, const char *line)
{
    err_t err = send_all(client, line, strlen(line));
    return err == ERR_OK ? send_all(client, "\n", 1) : err;
}

err_t control_client_receive(struct control_client *client, bool wait, json_t **reply)
{
    char *end;
    *reply = NULL;
    while (client->used == 0 || (end = memchr(client->buffer, '\n', client->used)) == NULL) {
        if (client->size - client->used < READ_BYTES) {
            client->size += 2 * READ_BYTES;
            client->buffer = xrealloc(client->buffer, client->size);
        }
        ssize_t received =
            recv(client->fd, client->buffer + client->used, READ_BYTES, MSG_DONTWAIT);
        if (received < 0 && errno == EINTR) continue;
        if (received < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) {
            err_t err = wait ? control_client_wait(client, POLLIN) : ERR_OK;
            if (!wait || err != ERR_OK) return err;
            continue;
        }
        if (received <= 0) return err_set(ERR_SYSTEM, "the cluster stopped before it replied");
        client->used += (size_t)received;
    }
    *reply = json_loadb(client->buffer, (size_t)(end - client->buffer), JSON_ALLOW_NUL, NULL);
    size_t consumed = (size_t)(end + 1 - client->buffer);
    memmove(client->buffer, end + 1, client->used - consumed);
    client->used -= consumed;
    return *reply != NULL ? ERR_OK : err_set(ERR_CORRUPT, "the reply is not JSON");
}

err_t control_client_request(struct control_client *client, const char *line, json_t **reply)
{
    err_t err = control_client_send(client, line);
    /* read the reply even if sending fails, because a cluster that refuses a connection says why
     * before it closes the connection */
    if (err == ERR_OK || err == ERR_SYSTEM) err = control_client_receive(client, true, reply);
    return err;
}

void control_client_close(struct control_client *client)
{
    if (client->fd >= 0) close(client->fd);
    free(client->buffer);
    *client = (struct control_client){ .fd = -1 };
}

bool reply_is_ok(json_t *reply, const char **error)
{
    if (json_is_true(json_object_get(reply, "ok"))) return true;
    *error = json_string_value(json_object_get(reply, "error"));
    if (*error == NULL) *error = "the cluster reported an error without a message";
    return false;
}
