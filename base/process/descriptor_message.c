/* base/process/descriptor_message.c - sends and receives SCM_RIGHTS. */
#include "base/process/descriptor_message.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

struct fd_message {
    struct msghdr header;
    struct iovec data;
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))];
};

/* Initialize a message for one descriptor, and return the place of the descriptor. */
static void *init_message(struct fd_message *message, void *note, size_t note_bytes)
{
    *message = (struct fd_message){ .header = { .msg_iov = &message->data,
                                                .msg_iovlen = 1,
                                                .msg_control = message->control,
                                                .msg_controllen = sizeof(message->control) },
                                    .data = { note, note_bytes } };
    struct cmsghdr rights = { .cmsg_len = CMSG_LEN(sizeof(int)),
                              .cmsg_level = SOL_SOCKET,
                              .cmsg_type = SCM_RIGHTS };
    memcpy(message->control, &rights, sizeof(rights));
    return message->control + CMSG_LEN(0);
}

bool descriptor_send(int socket, int fd, void *note, size_t note_bytes)
{
    struct fd_message message;
    memcpy(init_message(&message, note, note_bytes), &fd, sizeof(fd));
    return TEMP_FAILURE_RETRY(sendmsg(socket, &message.header, MSG_NOSIGNAL)) > 0;
}

int descriptor_receive(int socket, void *note, size_t note_bytes)
{
    struct fd_message message;
    const void *place = init_message(&message, note, note_bytes);
    ssize_t bytes = TEMP_FAILURE_RETRY(recvmsg(socket, &message.header, MSG_CMSG_CLOEXEC));

    int fd = -1;
    if (bytes > 0 && message.header.msg_controllen > 0) memcpy(&fd, place, sizeof(fd));
    return fd;
}
