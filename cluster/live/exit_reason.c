/* cluster/live/exit_reason.c - explains why a peer exited. It finds the last line of stderr that
 * begins with the peer's name. */
#include "cluster/live/exit_reason.h"

#include "base/base.h"
#include "host/node/protocol.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { TAIL_BYTES = 16384 };

/* Copy the peer's last message to `text`. Return false if there is none. */
static bool last_message(int fd, off_t offset, uint32_t peer, char *text, size_t size)
{
    char tail[TAIL_BYTES + 1], name[32];
    off_t end = lseek(fd, 0, SEEK_END);
    offset = MAX_OF(offset, end - TAIL_BYTES);
    ssize_t length = pread(fd, tail, TAIL_BYTES, offset);
    tail[MAX_OF(length, 0)] = '\0';
    snprintf(name, sizeof(name), "ringside: peer %u: ", peer);
    const char *last = NULL;
    for (const char *at = tail; (at = strstr(at, name)) != NULL; at += strlen(name)) last = at;
    if (last == NULL) return false;
    last += strlen(name);
    snprintf(text, size, "%.*s", (int)strcspn(last, "\n"), last);
    return true;
}

void exit_status_describe(const siginfo_t *info, char *text, size_t size)
{
    if (info->si_code == CLD_EXITED) snprintf(text, size, "exit code %d", info->si_status);
    else snprintf(text, size, "signal %d (%s)", info->si_status, strsignal(info->si_status));
}

void exit_reason_describe(int stderr_fd, off_t offset, uint32_t peer, const siginfo_t *info,
                          char *text, size_t size)
{
    if (!last_message(stderr_fd, offset, peer, text, size)) exit_status_describe(info, text, size);
    protocol_clean_text(text); /* the text may come from a user's node */
}
