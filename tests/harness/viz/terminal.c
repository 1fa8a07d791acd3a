/* tests/harness/viz/terminal.c - runs `ringside` on a pseudo-terminal. */
#include <poll.h>
#include <pty.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/harness/cmocka.h"
#include "tests/harness/viz/terminal.h"

void terminal_open(struct terminal *terminal, int columns, int rows, const char *const *words)
{
    struct winsize size = { .ws_row = (unsigned short)rows, .ws_col = (unsigned short)columns };
    const char *all[WORDS_MAX] = { "ringside" };
    for (size_t i = 0; words[i] != NULL; i++) all[i + 1] = words[i];
    terminal->length = 0;
    terminal->pid = forkpty(&terminal->master, NULL, NULL, &size);
    assert_true(terminal->pid >= 0);
    if (terminal->pid > 0) return;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    setenv("TERM", "xterm-256color", 1);
    execv(program_path(), (char *const *)(uintptr_t)all);
    _exit(127);
}

void terminal_read(struct terminal *terminal)
{
    struct pollfd fd = { terminal->master, POLLIN, 0 };
    while (poll(&fd, 1, 5) > 0) {
        if (terminal->length + 1 == sizeof(terminal->output)) terminal->length = 0;
        ssize_t got = read(terminal->master, terminal->output + terminal->length,
                           sizeof(terminal->output) - 1 - terminal->length);
        if (got <= 0) break;
        terminal->length += (size_t)got;
    }
    terminal->output[terminal->length] = '\0';
}

/* Open a new connection for each request, because each part of a lesson has its own cluster and
 * socket. */
void terminal_type(struct terminal *terminal, const char *keys, const char *text)
{
    terminal->output[terminal->length = 0] = '\0';
    assert_int_equal(write(terminal->master, keys, strlen(keys)), (ssize_t)strlen(keys));
    WAIT_UNTIL((terminal_read(terminal), strstr(terminal->output, text) != NULL));
}

json_t *terminal_ask(struct terminal *terminal, const char *line)
{
    json_t *answer = NULL;
    terminal_read(terminal);
    if (!control_open(&terminal->control, terminal->name)) return NULL;
    if (control_send(&terminal->control, line, strlen(line)))
        answer = control_receive(&terminal->control);
    control_close(&terminal->control);
    return answer;
}

int terminal_close(struct terminal *terminal)
{
    int status = 0;
    WAIT_UNTIL(
        (terminal_read(terminal), waitpid(terminal->pid, &status, WNOHANG) == terminal->pid));
    terminal_read(terminal);
    close(terminal->master);
    return WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status);
}
