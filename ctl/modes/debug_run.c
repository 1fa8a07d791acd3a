/* ctl/modes/debug_run.c - reads and writes the value of --debug. */
#include "ctl/modes/debug_run.h"

#include "base/text.h"
#include "ctl/options/usage.h"
#include "ctl/runner/races.h"

#include <stdlib.h>
#include <string.h>

err_t debug_parse(const char *text, void *context)
{
    struct debugger *debugger = context;
    const char *at = strchr(text, '@');
    uint64_t peer = 0;
    bool has_peer =
        at != NULL && decimal_parse(text, (size_t)(at - text), 1, PEER_MAX, &peer) && peer > 0;

    debugger->peer = (uint32_t)peer;
    debugger->is_wanted = true;
    if (time_parse(has_peer ? at + 1 : text, &debugger->time_ns) == ERR_OK) return ERR_OK;
    return err_set(ERR_INPUT, "invalid --debug '%.64s' (expected [PEER@]TIME, such as 2@1.5s)",
                   text);
}

void debug_print_command(const struct test_options *options, const char *command, uint32_t peer,
                         uint64_t time_ns, struct tap *tap)
{
    if (options->runs_twice) return; /* `command` has --twice */

    char value[64];
    struct out out = { value, sizeof(value), 0 };
    if (peer != PEER_NONE) out_add(&out, "%u@", peer);
    out_decimal(&out, time_ns / NS_PER_MS, 1000);
    tap_command(tap, "to debug", "%s --debug %ss", command, value);
}

int debug_end(struct debugger *debugger, const struct job_outcome *outcome)
{
    const struct run_result *result = &outcome->result;
    if (debugger_finish(debugger) != ERR_OK) return subcommand_fail("sim");
    if (debugger->has_killed) {
        puts("\nringside: the debugger has ended the run");
        return EXIT_FAILURE;
    }

    if (result->end == PLAN_DONE && attempt_list_find_lack(&result->attempts) != NULL) {
        puts("\nringside: the run has tested nothing");
        return EXIT_UNMET;
    }

    bool has_passed = result->end == PLAN_DONE;
    printf("\nringside: the run has %s%s\n",
           has_passed ? "passed" : "failed: ", has_passed ? "" : result->failure);

    struct tap tap = { .file = stdout };
    races_print(&outcome->races, &tap);
    return outcome->races.count > 0 ? EXIT_UNSAFE : interpreter_exit_code(result->end);
}
