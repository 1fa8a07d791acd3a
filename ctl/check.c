/* ctl/check.c - `ringside check`: check whether a recorded history is linearizable. */
#include "check/history/verdict.h"
#include "ctl/options/options.h"
#include "ctl/subcommands.h"

static const char description[] =
    "Check whether a history is linearizable: whether all results can be explained by executing "
    "the operations one after another, each at some time between its call and its return.\n"
    "\v"
    "HISTORY.jsonl contains one operation per line, in any order. - is standard input.\n\n"
    "  {\"op\":\"put\",\"key\":\"k\",\"value\":\"v\",\"call\":100,\"return\":250,"
    "\"status\":\"ok\"}\n\n"
    "\"op\" is put, get, del, append or cas. \"call\" and \"return\" are times in nanoseconds. A "
    "cas also has \"expect\": a string, or null if the key must not exist. \"output\" is the "
    "result of a successful operation: a string or null for get, true or false for cas and del "
    "(optional for del). \"status\" is ok, fail (had no effect) or unknown (may take effect at any "
    "later time, or never; \"return\" is null or missing). \"client\", a number, is optional. Keys "
    "and values are strings or whole numbers.\n\n"
    "The file can also be a history.edn or its JSON form from Jepsen or Maelstrom, for a register "
    "or lin-kv "
    "workload, or one of Porcupine's key-value histories. Any file can be compressed with gzip.\n\n"
    "If the history is not linearizable, the contradicting operations are printed with their line "
    "numbers, and drawn as bars. Times are relative to the first call.\n\nExit codes: 0 "
    "linearizable, 1 bad input, 2 "
    "undecided (a limit was reached, or no read or no write succeeded), 3 not linearizable.";

static const struct option_row option_rows[] = {
    { "memory", 0, "SIZE",
      "memory limit for the history and, separately, for the search (default: 1G)",
      SETS_BYTES(linearizable_limits, memory_bytes) },
    { "timeout", 0, "TIME", "CPU time limit for the search (default: 60s)",
      SETS_TIME(linearizable_limits, timeout_ns) },
    { 0 },
};

const struct syntax check_syntax = {
    "HISTORY.jsonl",
    description,
    1,
    1,
    .examples = { "ringside check history.jsonl",
                  "ringside check --timeout 5m --memory 4G history.edn" },
    .options = option_rows,
    .offer = OFFER_FILES,
};

int check_main(int argc, char **argv)
{
    static const int codes[] = { [LINEARIZABLE_YES] = EXIT_OK,
                                 [LINEARIZABLE_NO] = EXIT_UNSAFE,
                                 [LINEARIZABLE_EMPTY] = EXIT_UNMET,
                                 [LINEARIZABLE_UNDECIDED] = EXIT_UNMET };
    struct linearizable_limits limits = { LINEARIZABLE_MEMORY_BYTES, LINEARIZABLE_TIMEOUT_NS };
    int first = options_parse(&check_syntax, &limits, argc, argv);
    if (first < 0) return EXIT_INPUT;
    struct history history;
    int code = EXIT_INPUT;
    history_init(&history);
    history.bytes_max = limits.memory_bytes;
    err_t err = history_load(&history, argv[first]);
    if (err == ERR_TOO_LARGE) {
        printf("undecided: %s; to raise the limit, use --memory\n", err_context());
        code = EXIT_UNMET;
    } else if (err != ERR_OK) subcommand_fail("check");
    else code = codes[verdict_write(stdout, &history, &limits, NULL)];
    history_free(&history);
    return code;
}
