/* host/process/debugger.h - attaches a debugger to a program that waits for Ringside (--debug).
 * Owns   the debugger's process, which gets the terminal.
 * Leaves lifting time limits to the callers.
 * Always (DU1) while the debugger runs, Ctrl-C interrupts only the debugger, and not Ringside. */
#ifndef HOST_PROCESS_DEBUGGER_H
#define HOST_PROCESS_DEBUGGER_H

#include "base/base.h"
#include "base/err.h"

#include <sys/types.h>

struct debugger {
    bool is_wanted;
    uint32_t peer;    /* the node to stop, or 0 if all peers share a process */
    uint64_t time_ns; /* the cluster time from which on it is stopped */
    bool is_for_go;   /* selects delve instead of gdb */

    pid_t pid;        /* 0 until debugger_attach() */
    bool is_attached; /* it has taken control, and may have ended since */
    bool has_killed;  /* the user has let it end the program, so the run has no result */
};

/* Return ERR_SYSTEM if the debugger is not installed. */
err_t debugger_check(const struct debugger *debugger);
/* Return true if the process runs a well-known interpreter or virtual machine, such as Python or
 * Java. gdb would show only that program's own code, and not the user's. */
bool debugger_sees_interpreter(pid_t program);
/* Let Ringside's debugger attach to the calling process, also after exec. */
void debugger_allow(void);
/* Start the debugger, and block until it controls all threads of `program`, or has ended. */
void debugger_attach(struct debugger *debugger, pid_t program);
/* Take the signal that has ended the program, or 0. */
void debugger_note_end(struct debugger *debugger, int signal_number);
/* Block until the user has quit the debugger. Return an error if it was never attached. */
err_t debugger_finish(struct debugger *debugger);

#endif
