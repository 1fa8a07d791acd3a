/* viz/terminal_modes.h - switches the terminal between the dashboard and the shell.
 * Owns   bracketed paste, and job control. We cannot use the SIGTSTP handler of curses. It ignores
 *        the signal while a frame is drawn. It also races with the shell, which takes over the
 *        terminal as soon as our parent process stops.
 * Leaves crashes to viz/terminal_restore.h.
 * Always (TM1) Ctrl-Z arrives as a key. The job stops only after the terminal has been restored. */
#ifndef VIZ_TERMINAL_MODES_H
#define VIZ_TERMINAL_MODES_H

#include "base/base.h"

#include <wchar.h>

/* Take over SIGTSTP, or give it back. Call the first before newterm, so that curses leaves the
 * signal alone. */
void terminal_catch_suspend(void);
void terminal_release_suspend(void);

/* Enter or leave curses mode, unless the terminal is already there. */
void terminal_enter(void);
void terminal_leave(void);

/* If `key` is the user's suspend character, request that the job stops, and return true. */
bool terminal_take_suspend_key(wint_t key);
/* If that key or SIGTSTP has requested it, leave curses mode, and block until SIGCONT. */
void terminal_suspend_if_requested(void);

#endif
