/* cluster/live/exit_reason.c - explains why a peer exited. */
#include "cluster/live/exit_reason.h"

#include "base/base.h"
#include "host/shared/node_text.h"

#include <stdio.h>
#include <string.h>
#include <sys/mman.h>

enum { ERRORS_BYTES = (PEER_MAX + 1) * sizeof(struct last_error) };

struct last_error *exit_errors_new(void)
{
    void *memory =
        mmap(NULL, ERRORS_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) check_out_of_memory();
    return memory;
}

void exit_errors_free(struct last_error *errors)
{
    munmap(errors, ERRORS_BYTES);
}

void exit_status_describe(const siginfo_t *info, char *text, size_t size)
{
    if (info->si_code == CLD_EXITED) snprintf(text, size, "exit code %d", info->si_status);
    else snprintf(text, size, "signal %d (%s)", info->si_status, strsignal(info->si_status));
}

void exit_reason_describe(const struct last_error *error, const siginfo_t *info, char *text,
                          size_t size)
{
    if (error->text[0] == '\0') exit_status_describe(info, text, size);
    else snprintf(text, size, "%.*s", (int)sizeof(error->text), error->text);
    node_text_clean(text); /* the text may come from a user's node */
}
