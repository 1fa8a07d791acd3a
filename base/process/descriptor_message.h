/* base/process/descriptor_message.h - passes a file descriptor through a Unix socket. */
#ifndef BASE_PROCESS_DESCRIPTOR_MESSAGE_H
#define BASE_PROCESS_DESCRIPTOR_MESSAGE_H

#include "base/base.h"

/* Send `fd` with a note of at least one byte. Return false and set errno after an error. */
bool descriptor_send(int socket, int fd, void *note, size_t note_bytes);
/* Wait for a message. Return its descriptor, which is closed at exec, or -1 if there is none. */
int descriptor_receive(int socket, void *note, size_t note_bytes);

#endif
