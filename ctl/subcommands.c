/* ctl/subcommands.c - the table of subcommands. */
#include "ctl/subcommands.h"

#include "base/base.h"

#include <string.h>

const struct subcommand subcommands[] = {
    { "up", "[-n N] [OPTIONS]", "start a cluster and open the dashboard", up_main, &up_syntax,
      "Watch and learn" },
    { "watch", "[NAME]", "open the dashboard on a running cluster", watch_main, &watch_syntax,
      NULL },
    { "play", "FILE [--at WHEN]", "open the dashboard on a recording", play_main, &play_syntax,
      NULL },
    { "learn", "[N]", "take a guided lesson on a real cluster", learn_main, &learn_syntax, NULL },
    { "bugs", "[NAME] [--json]", "list published Raft bugs, or explain one", bugs_main,
      &bugs_syntax, NULL },

    { "status", "[NAME] [--json]", "show each peer's role, term, vote and log", status_main,
      &status_syntax, "Control a running cluster" },
    { "do", "VERB...", "inject a fault: ringside do kill leader", do_main, &do_syntax, NULL },
    { "put", "KEY VALUE", "write a value", key_main, &put_syntax, NULL },
    { "get", "KEY", "read a value", key_main, &get_syntax, NULL },
    { "del", "KEY", "delete a key", key_main, &del_syntax, NULL },
    { "append", "KEY VALUE", "append to a value", key_main, &append_syntax, NULL },
    { "cas", "KEY EXPECTED VALUE", "replace a value if it equals EXPECTED", key_main, &cas_syntax,
      NULL },
    { "history", "[NAME]", "print the operations of load clients", history_main, &history_syntax,
      NULL },
    { "down", "[NAME]", "stop a running cluster", down_main, &down_syntax, NULL },

    { "run", "PLAN... | --seeds A..B", "run plans or random faults on real processes", run_main,
      &run_syntax, "Test" },
    { "sim", "PLAN... | --seeds A..B", "run plans or random faults in virtual time", sim_main,
      &sim_syntax, NULL },
    { "grade", "[OPTIONS] [PLAN...]", "grade your own Raft in a sandbox", grade_main, &grade_syntax,
      NULL },
    { "check", "HISTORY.jsonl", "check whether a history is linearizable", check_main,
      &check_syntax, NULL },

    { "completion", "bash|zsh|fish", "print a completion script for a shell", completion_main,
      &completion_syntax, "Other commands" },
    { "help", "[verbs|plans|NAME]", "describe a command, the verbs or plans", help_main,
      &help_syntax, NULL },
};
const size_t subcommand_count = COUNT(subcommands);

const struct subcommand *subcommand_find(const char *name)
{
    for (size_t i = 0; i < subcommand_count; i++)
        if (strcmp(subcommands[i].name, name) == 0) return &subcommands[i];
    return NULL;
}
