/* cluster/live/control/control_socket.h - the directory of a named cluster, which contains its
 * control socket.
 * Owns   the directory $XDG_RUNTIME_DIR/ringside/NAME, /tmp/ringside-UID/NAME or ~/.ringside/NAME,
 *        with mode 0700, and the janitor: a small process that removes the directory if the
 *        supervisor is killed.
 * Always (CC1) a name belongs to at most one running cluster, because the cluster and its janitor
 *              lock the directory (flock)
 *        (CC2) a new cluster can take over the directory of a dead one
 *        (CC3) other users can neither impersonate a cluster nor block its name. Any user can
 *              create /tmp/ringside-UID first. Therefore, every command checks who owns the
 *              directories and the listening process, and ~/.ringside is used if /tmp/ringside-UID
 *              belongs to another user. */
#ifndef CLUSTER_LIVE_CONTROL_CONTROL_SOCKET_H
#define CLUSTER_LIVE_CONTROL_CONTROL_SOCKET_H

#include "base/err.h"
#include "base/process/janitor.h"
#include <stddef.h>
#include <sys/types.h>

#define NAME_DEFAULT "main"
#define NAME_LENGTH_MAX 32

/* Return ERR_INPUT unless `name` consists of 1 to NAME_LENGTH_MAX letters, digits, - or _. */
err_t cluster_name_check(const char *name);
struct control_socket {
    int listen_fd, lock_fd;
    struct janitor janitor;
};
/* Create the directory and listen on the socket. Return ERR_INPUT if a cluster with that name is
 * already running. This may wait a few seconds for the janitor of a cluster that has just died. */
err_t control_socket_listen(const char *name, struct control_socket *control);
/* Reserve a name until this process and its children have exited. Return false if another process
 * has reserved it. A reservation is advisory: it does not affect control_socket_listen (CC3). */
bool control_socket_reserve(const char *name);
/* Remove the socket and the directory and stop the janitor. */
void control_socket_close(const char *name, struct control_socket *control);
/* Call `visit` for each of this user's running clusters. */
void control_socket_each(void (*visit)(const char *name, void *context), void *context);
/* Connect to one of this user's running clusters. Return ERR_INPUT if none has that name;
 * err_context() then lists the running clusters. Return ERR_SYSTEM if the directory or the process
 * belongs to another user. */
err_t control_socket_connect(const char *name, int *fd);

#endif
