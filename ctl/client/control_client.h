/* ctl/client/control_client.h - a client for a cluster's control socket: it sends commands and
 * receives JSON.
 * Always a function returns ERR_TIMEOUT if the cluster's supervisor is stopped by a signal.
 *        Unless `waits_forever` is set, it also does so if the supervisor has not replied for
 *        15 s. */
#ifndef CTL_CLIENT_CONTROL_CLIENT_H
#define CTL_CLIENT_CONTROL_CLIENT_H

#include "base/err.h"
#include <jansson.h>

struct control_client {
    int fd;
    bool waits_forever; /* wait for a reply without a time limit */
    char *buffer;
    size_t used, size;
};

/* Connect to the cluster `name`. Return ERR_INPUT if it is not running. */
err_t control_client_open(struct control_client *client, const char *name);
/* Send `line`. Replies arrive in the order the lines were sent. */
err_t control_client_send(struct control_client *client, const char *line);
/* Receive the next reply. If none has arrived yet, block if `wait` is true, and set *reply to NULL
 * otherwise. */
err_t control_client_receive(struct control_client *client, bool wait, json_t **reply);
/* Send `line` and receive its reply, which the caller must decref. Return ERR_SYSTEM if the cluster
 * has stopped. */
err_t control_client_request(struct control_client *client, const char *line, json_t **reply);
/* Wait until poll() reports `events` on the socket. */
err_t control_client_wait(const struct control_client *client, short events);
/* Return ERR_TIMEOUT if the supervisor process is stopped (SIGSTOP) and cannot reply. */
err_t control_client_check(const struct control_client *client);
void control_client_close(struct control_client *client);
/* Return true if `reply` is {"ok":true,...}. If not, set *error to its error message, which is
 * valid until `reply` is freed. */
bool reply_is_ok(json_t *reply, const char **error);

#endif
