/* ctl/check.c - `ringside check`: check whether a recorded history is linearizable. */
#include "check/history/verdict.h"
#include "ctl/runner/suite.h"
#include "ctl/subcommands.h"

#include <stdlib.h>

static const char description[] =
    "Check whether a history is linearizable: whether all results can be explained by executing "
    "the operations one after another, each at some time between its call and its return.\n"
    "\v"
    "HISTORY.jsonl contains one operation per line, in any order. If its name is -, the history is "
    "read from standard input.\n\n"
    "  {\"op\":\"put\",\"key\":\"k\",\"value\":\"v\",\"call\":100,\"return\":250,"
    "\"status\":\"ok\"}\n\n"
    "\"op\" is put, get, del, append or cas. \"call\" and \"return\" are times in nanoseconds. A "
    "cas also has \"expect\": a string, or null if the key must not exist. \"output\" is the "
    "result of a successful operation: a string or null for get, true or false for cas and del "
    "(optional for del). \"status\" is ok, fail (had no effect) or unknown (may take effect at any "
    "later time, or never; \"return\" is null or missing). \"client\", a number, is optional. Keys "
    "and values are strings or whole numbers.\n\n"
    "The file can also be a history of Jepsen or Maelstrom, as EDN or JSON, for a register or "
    "lin-kv workload. Porcupine's key-value histories are also accepted. Any file can be "
    "compressed with gzip.\n\n"
    "If the history is not linearizable, the contradicting operations are printed with their line "
    "numbers, and drawn as bars. Times are relative to the first call.\n\nExit codes: 0 "
    "linearizable, 1 bad input, 2 "
    "undecided (a limit was reached, or no read or no write succeeded), 3 not linearizable.";

struct command_line {
    struct linearizable_limits limits;
    struct test_options results; /* only for --json */
};

static const struct option_row option_rows[] = {
    { "memory", 0, "SIZE",
      "memory limit for the history and, separately, for the search (default: 1G)",
      SETS_BYTES(command_line, limits.memory_bytes) },
    { "timeout", 0, "TIME", "CPU time limit for the search (default: 60s)",
      SETS_TIME(command_line, limits.timeout_ns) },
    { INCLUDES(command_line, results, test_options, json_option_rows) },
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
    .reads = FILE_HISTORY,
};

/* Describe the check as a run of servers, which are also known only by their answers. */
static void fill_result(const struct history *history, enum linearizable_verdict verdict,
                        const struct violation *violation, struct run_result *result)
{
    static const enum run_count counts[HISTORY_STATUS_COUNT] = {
        [HISTORY_OK] = COUNT_OPERATIONS_OK,
        [HISTORY_FAIL] = COUNT_OPERATIONS_FAIL,
        [HISTORY_UNKNOWN] = COUNT_OPERATIONS_UNKNOWN,
    };
    result->end = PLAN_DONE;
    result->coverage.program = PROGRAM_SERVER;
    for (size_t i = 0; i < history->count; i++)
        result->counts[counts[history->operations[i].status]]++;

    struct attempts proof = { "history", .is_required = true, .tried = 1,
                              .worked = verdict != LINEARIZABLE_EMPTY };
    attempt_list_add(&result->attempts, &proof);
    if (verdict == LINEARIZABLE_NO) run_result_set_unsafe(result, violation);
    if (verdict == LINEARIZABLE_UNDECIDED)
        caveat_add(&result->caveats, CAVEAT_UNDECIDED_HISTORY, NULL, "a limit was reached");
}

static int check(const struct command_line *line, const char *path, struct history *history)
{
    err_t err = history_load(history, path);
    if (err != ERR_OK && err != ERR_TOO_LARGE) return subcommand_fail("check");

    struct violation violation = { 0 };
    enum linearizable_verdict verdict = LINEARIZABLE_UNDECIDED;
    if (err == ERR_OK) verdict = verdict_write_alone(stdout, history, &line->limits, &violation);
    else printf("undecided: %s; to raise the limit, use --memory\n", err_context());

    struct run_result *result = xcalloc(1, sizeof(*result));
    fill_result(history, verdict, &violation, result);
    int code = suite_judge_run("check", &line->results, &(struct test){ path, .job_count = 1 },
                               result, STOP_NONE);
    free(result);
    return verdict == LINEARIZABLE_UNDECIDED ? EXIT_UNMET : code;
}

int check_main(int argc, char **argv)
{
    struct command_line line = { { LINEARIZABLE_MEMORY_BYTES, LINEARIZABLE_TIMEOUT_NS },
                                 test_options_default() };

    int first = options_parse(&check_syntax, &line, argc, argv);
    if (first < 0) return suite_refuse(&line.results);
    if (suite_begin(&line.results) != ERR_OK) return subcommand_fail("check");

    struct history history;
    history_init(&history);
    history.bytes_max = line.limits.memory_bytes;
    int code = check(&line, argv[first], &history);
    history_free(&history);
    return code;
}
