/* base/exit_code.h - the exit codes of `ringside` and all its subcommands. */
#ifndef BASE_EXIT_CODE_H
#define BASE_EXIT_CODE_H

enum exit_code {
    EXIT_OK = 0,     /* success */
    EXIT_INPUT = 1,  /* bad input or environment; one line on stderr says what is wrong */
    EXIT_UNMET = 2,  /* an expectation was not met */
    EXIT_UNSAFE = 3, /* safety was violated, or a history is not linearizable */
};

/* the exit code of a peer's process whose stored data is damaged, missing, outdated or
 * unreadable */
#define PEER_EXIT_DAMAGED 12

#endif
