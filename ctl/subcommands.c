/* ctl/subcommands.c - the table of subcommands. */
#include "ctl/subcommands.h"

#include "base/base.h"
#include "base/err.h"

#include <stdio.h>

const struct subcommand subcommands[] = {
    { "up",
      "[-n N] [--name NAME] [--data DIR] [--preset NAME] [--headless] [--for TIME] "
      "[--seed S]",
      "start a cluster and open the dashboard", up_main },
    { "watch", "[NAME]", "open the dashboard on a running cluster", watch_main },
    { "play", "FILE [--at WHEN]", "open the dashboard on a recording", play_main },
    { "learn", "[N]", "take a guided lesson on a real cluster", learn_main },
    { "down", "[NAME]", "stop a running cluster", down_main },
    { "status", "[NAME] [--json]", "show each peer's role, term, vote and log", status_main },
    { "do", "VERB... [--name NAME]",
      "inject a fault or execute another verb, for example: ringside do kill leader", do_main },
    { "put", "KEY VALUE", "write a value", key_main },
    { "get", "KEY", "read a value", key_main },
    { "del", "KEY", "delete a key", key_main },
    { "append", "KEY VALUE", "append to a value", key_main },
    { "cas", "KEY EXPECTED VALUE", "replace a value if it equals EXPECTED", key_main },
    { "history", "[NAME]", "print the operations of load clients, for ringside check",
      history_main },
    { "run", "PLAN...", "run plans on real processes and print verdicts (TAP 14)", run_main },
    { "grade", "--node COMMAND [PLAN...]", "grade your own Raft in a sandbox, and print a table",
      grade_main },
    { "sim", "PLAN... | --seeds A..B",
      "run plans or random scenarios in virtual time and print verdicts (TAP 14)", sim_main },
    { "explore", "[OPTIONS]", "try every order of events in a small cluster, within bounds",
      explore_main },
    { "check", "HISTORY.jsonl", "check whether a history is linearizable", check_main },
    { "bugs", "[NAME] [--json]", "list published Raft bugs, or explain one", bugs_main },
    { "bench", "[NAME...] [--json]", "measure performance and compare it with the machine's limits",
      bench_main },
    { "completion", "bash|zsh|fish", "print a completion script for a shell", completion_main },
    { "help", "[verbs|plans|COMMAND|VERB]", "describe the commands, the verbs or the plan language",
      help_main },
};
const size_t subcommand_count = COUNT(subcommands);

int subcommand_fail(const char *name)
{
    fprintf(stderr, "ringside %s: %s\n", name, err_context());
    return EXIT_INPUT;
}

int subcommand_bail_out(const char *name, int worst)
{
    printf("Bail out! %s\n", err_context());
    fflush(stdout);
    int code = subcommand_fail(name); /* not inside MAX_OF(), which evaluates its arguments twice */
    return MAX_OF(worst, code);
}
