/* ctl/subcommands.c - the table of subcommands. */
#include "ctl/subcommands.h"

#include "base/base.h"
#include "base/err.h"

#include <errno.h>
#include <stdio.h>

const struct subcommand subcommands[] = {
    { "up", "[-n N] [OPTIONS]", "start a cluster and open the dashboard", up_main,
      "Watch and learn" },
    { "watch", "[NAME]", "open the dashboard on a running cluster", watch_main, NULL },
    { "play", "FILE [--at WHEN]", "open the dashboard on a recording", play_main, NULL },
    { "learn", "[N]", "take a guided lesson on a real cluster", learn_main, NULL },
    { "bugs", "[NAME] [--json]", "list published Raft bugs, or explain one", bugs_main, NULL },

    { "status", "[NAME] [--json]", "show each peer's role, term, vote and log", status_main,
      "Control a running cluster" },
    { "do", "VERB...", "inject a fault: ringside do kill leader", do_main, NULL },
    { "put", "KEY VALUE", "write a value", key_main, NULL },
    { "get", "KEY", "read a value", key_main, NULL },
    { "del", "KEY", "delete a key", key_main, NULL },
    { "append", "KEY VALUE", "append to a value", key_main, NULL },
    { "cas", "KEY EXPECTED VALUE", "replace a value if it equals EXPECTED", key_main, NULL },
    { "history", "[NAME]", "print the operations of load clients", history_main, NULL },
    { "down", "[NAME]", "stop a running cluster", down_main, NULL },

    { "run", "PLAN... | --seeds A..B", "run plans or random faults on real processes", run_main,
      "Test" },
    { "sim", "PLAN... | --seeds A..B", "run plans or random faults in virtual time", sim_main,
      NULL },
    { "grade", "[OPTIONS] [PLAN...]", "grade your own Raft in a sandbox", grade_main, NULL },
    { "check", "HISTORY.jsonl", "check whether a history is linearizable", check_main, NULL },

    { "completion", "bash|zsh|fish", "print a completion script for a shell", completion_main,
      "Other commands" },
    { "help", "[verbs|plans|NAME]", "describe a command, the verbs or plans", help_main, NULL },
};
const size_t subcommand_count = COUNT(subcommands);

const char *subcommand_title(const char *name)
{
    static char title[64];
    if (name == NULL) return program_invocation_short_name;

    snprintf(title, sizeof(title), "ringside %s", name);
    return title;
}

int subcommand_fail(const char *name)
{
    fprintf(stderr, "%s: %s\n", subcommand_title(name), err_context());
    return EXIT_INPUT;
}
