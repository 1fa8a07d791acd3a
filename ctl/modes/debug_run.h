/* ctl/modes/debug_run.h - the parts of --debug that all modes share: parsing the option, printing
 * the command that debugs a failure, and ending a run under a debugger.
 * Leaves the debugger itself to host/process/debugger.h. */
#ifndef CTL_MODES_DEBUG_RUN_H
#define CTL_MODES_DEBUG_RUN_H

#include "ctl/runner/test_options.h"

/* Parse [PEER@]TIME into a struct debugger. Return ERR_INPUT if it is invalid. */
err_t debug_parse(const char *text, void *debugger);
/* Print `command` with the option that stops `peer`, or the whole test if that is 0, at the last
 * whole millisecond up to `time_ns`. Print nothing if `options` do not allow --debug. */
void debug_print_command(const struct test_options *options, const char *command, uint32_t peer,
                         uint64_t time_ns, struct tap *tap);
/* Wait for the debugger, and print how the run has ended. Return the exit code. End the programs
 * first. */
int debug_end(struct debugger *debugger, const struct job_outcome *outcome);

#endif
