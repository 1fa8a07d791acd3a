/* base/process/interrupt.h - turns SIGINT, SIGTERM and SIGHUP into a request to stop, so that a
 * command can report what it knows so far.
 * Owns   the handlers, and the number of the first signal.
 * Leaves stopping to each loop that can take long.
 * Always (IR1) a process that is still running 8 s after the signal is killed by that signal
 *        (IR2) a signal that the process has inherited as ignored stays ignored, as with nohup. */
#ifndef BASE_PROCESS_INTERRUPT_H
#define BASE_PROCESS_INTERRUPT_H

#include "base/err.h"

#include <signal.h>

/* Install the handlers. System calls are restarted, except for those that wait, such as poll(). */
void interrupt_catch(void);
/* Return those of the three signals that are not ignored (IR2). */
sigset_t interrupt_signals(void);
/* Return true if a handler has run. This is cheap. */
bool interrupt_has_arrived(void);
/* Also return true for a signal that is blocked, as in a supervisor. */
bool interrupt_is_pending(void);
/* Return true if two seconds have passed since the signal: even a report must now end. */
bool interrupt_is_overdue(void);
/* Return ERR_OK before a signal. After it, return ERR_INPUT with "interrupted by SIGINT". */
err_t interrupt_check(void);
/* If a signal has arrived, end the process by it. A shell stops a loop only if its child has ended
 * that way, and takes any exit code as a sign that the child has dealt with the signal. */
void interrupt_pass_on(void);

#endif
