/* tests/harness/viz/terminal.h - runs `ringside` on a pseudo-terminal, and controls its cluster. */
#ifndef TESTS_HARNESS_VIZ_TERMINAL_H
#define TESTS_HARNESS_VIZ_TERMINAL_H

#include "tests/harness/control.h"

struct terminal {
    const char *name; /* the cluster's name */
    int master;
    pid_t pid;
    struct control control;
    size_t length;
    char output[1 << 18];
};
/* Run `ringside WORDS...` in a new terminal. */
void terminal_open(struct terminal *terminal, int columns, int rows, const char *const *words);
/* Add new output to terminal->output. If the buffer overflows, keep only the most recent output. */
void terminal_read(struct terminal *terminal);
/* Discard the output so far, type `keys`, and wait until the new output contains `text`. */
void terminal_type(struct terminal *terminal, const char *keys, const char *text);
/* Send a command to the cluster and return the reply, or NULL if there is none. */
json_t *terminal_ask(struct terminal *terminal, const char *line);
/* Wait until the program exits. Return its exit code, or the negated signal number. */
int terminal_close(struct terminal *terminal);

#endif
