/* tests/compatibility/compatibility_test.c - files of each version still work
 * (docs/install.md). If a test fails, fix the program; never change a sample. */
#include "ctl/client/control_client.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define SAMPLES "tests/compatibility/1.0/"
#define SAMPLES_1_1 "tests/compatibility/1.1/"
#define SAMPLES_1_4 "tests/compatibility/1.4/"

/* The exit codes are numbers here, because the numbers must not change. */
static const struct row {
    const char *name, *words[8];
    int code;
    const char *output;
    struct fact fact;
} rows[] = {
    /* its line 13 cuts a link that only some seeds have not cut before */
    { "a plan passes",
      { "sim", "--seeds=1..10", SAMPLES "faults.plan" },
      .code = 0,
      "",
      { "runs", .number = 10 } },
    { "bad input gives 1", { "sim", SAMPLES "status.json" }, .code = 1, "" },
    { "an unmet expectation gives 2", { "sim", SAMPLES "unmet.plan" }, .code = 2, "FAIL " },
    { "a stale read gives 3", { "check", SAMPLES "stale-read.jsonl" }, .code = 3, "" },
    { "a node runs in virtual time",
      { "sim", "--node", SAMPLES "node.py", SAMPLES "node.plan" },
      .code = 0,
      "ok   " },
    { "a node runs in real time",
      { "run", "--node", SAMPLES "node.py", SAMPLES "node.plan" },
      .code = 0,
      "ok   " },
    { "a node reports its followers' indexes",
      { "sim", "--node", SAMPLES_1_1 "indexes.py", SAMPLES_1_1 "probe.plan" },
      .code = 0,
      "ok   " },
    { "a match index that decreases gives 3",
      { "sim", "--node", SAMPLES_1_1 "indexes.py", SAMPLES_1_1 "decrease.plan", "--no-shrink" },
      .code = 3,
      "",
      { "failures.0.invariant", .text = "match-index" } },
    { "a plan has given logs", { "sim", SAMPLES_1_1 "logs.plan" }, .code = 0, "ok   " },
    { "merged results keep their situations",
      { "sim", "--merge", SAMPLES_1_1 "result.json" },
      .code = 0,
      "",
      { "reached.truncation", .number = 2 } },
    { "a warning is counted",
      { "run", "--node", SAMPLES_1_1 "counted.py", SAMPLES_1_1 "counted.plan" },
      .code = 0,
      "warning: lost: a (1 time)" },
    { "a note is counted up to its colon",
      { "run", "--node", SAMPLES_1_1 "counted.py", SAMPLES_1_1 "counted.plan", "-v" },
      .code = 0,
      "note: slow: a (2 times)" },
    { "a race in idle gives 3",
      { "sim", "--node", SAMPLES_1_4 "race.py", SAMPLES_1_4 "race.plan" },
      .code = 3,
      "",
      { "failures.0.invariant", .text = "data-race" } },
    { "a kill does not excuse it",
      { "sim", "--node", SAMPLES_1_4 "race.py", SAMPLES_1_4 "race-after-kill.plan" },
      .code = 3,
      "",
      { "failures.0.invariant", .text = "data-race" } },
    { "a disk error does not excuse it",
      { "sim", "--node", SAMPLES_1_4 "race.py", SAMPLES_1_4 "race-after-disk-error.plan" },
      .code = 3,
      "",
      { "failures.0.invariant", .text = "data-race" } },
    { "shards can be merged",
      { "sim", "--merge", SAMPLES "shard-1.json", SAMPLES "shard-2.json" },
      .code = 2,
      "",
      { "distinct_failures.0.count", .number = 2 } },
};

static void command_has_the_same_result(void **state)
{
    const struct row *row = *state;
    struct output output =
        row->fact.path != NULL ? result_run(row->words) : program_run(row->words);
    if (output.code != row->code)
        fail_msg("exit code %d: %s%s", output.code, output.out, output.err);
    assert_contains(output.out, row->output);
    assert_fact(row->fact);
}

/* Each member of `old` must exist in `now`, with the same type or null. */
static void assert_extends(const char *name, json_t *old, json_t *now)
{
    if (now == NULL) fail_msg("%s is missing", name);
    if (json_is_null(old) || json_is_null(now)) return;

    bool is_alike = (json_is_boolean(old) && json_is_boolean(now)) ||
                    (json_is_number(old) && json_is_number(now));
    if (!is_alike && json_typeof(old) != json_typeof(now)) fail_msg("%s has another type", name);

    const char *key;
    json_t *member;
    json_object_foreach (old, key, member) {
        bool is_peer_id = atoi(key) > 0;
        bool is_undocumented = strcmp(key, "seeds") == 0 || strcmp(key, "tested") == 0;
        if (!is_peer_id && !is_undocumented) assert_extends(key, member, json_object_get(now, key));
    }
    if (json_array_size(old) > 0 && json_array_size(now) > 0)
        assert_extends(name, json_array_get(old, 0), json_array_get(now, 0));
}

/* Compare each JSON object in the sample with the one at the same position in `text`. */
static void assert_extends_sample(const char *path, char *text)
{
    assert_contains(text, "{");
    text = strchr(text, '{');
    FILE *sample = fopen(path, "r"), *output = fmemopen(text, strlen(text), "r");
    assert_non_null(sample);

    size_t count = 0;
    for (json_t *old; (old = json_loadf(sample, JSON_DISABLE_EOF_CHECK, NULL)) != NULL; count++) {
        json_t *now = json_loadf(output, JSON_DISABLE_EOF_CHECK, NULL);
        assert_extends(path, old, now);
        json_decref(old);
        json_decref(now);
    }
    assert_true(count > 0 && feof(sample));

    fclose(sample);
    fclose(output);
}

static void results_keep_their_members(void **state)
{
    UNUSED(state);
    assert_extends_sample(
        SAMPLES "shard-1.json",
        RUN("sim", SAMPLES "unmet.plan", "--seeds", "1..2", "--no-shrink", "--json", "-").out);
    assert_extends_sample(
        SAMPLES_1_1 "result.json",
        RUN("sim", SAMPLES_1_1 "logs.plan", "--seeds", "1..2", "--json", "-").out);
    assert_extends_sample(SAMPLES "grade.json", RUN("grade", "--json=-", "--no-sandbox", "--node",
                                                    SAMPLES "node.py", SAMPLES "node.plan")
                                                    .out);
}

static void nodes_replicate_and_histories_keep_their_members(void **state)
{
    UNUSED(state);
    struct output output = RUN("sim", "--node", SAMPLES "raft.py", SAMPLES "raft.plan", "--history",
                               sandbox_path("history"));
    assert_int_equal(output.code, 0);

    char *history = file_read_text(sandbox_path("history"));
    assert_extends_sample(SAMPLES "history.jsonl", history);
    free(history);
}

/* control.jsonl has one reply for each line of control.txt. */
static void assert_replies_keep_their_members(void)
{
    char *commands = file_read_text(SAMPLES "control.txt"), *replies;
    size_t size;
    FILE *file = open_memstream(&replies, &size);
    struct control_client client;
    assert_int_equal(control_client_open(&client, "main"), ERR_OK);

    for (char *line = strtok(commands, "\n"); line != NULL; line = strtok(NULL, "\n")) {
        json_t *reply;
        assert_int_equal(control_client_request(&client, line, &reply), ERR_OK);
        json_dumpf(reply, file, 0);
        json_decref(reply);
    }
    control_client_close(&client);
    fclose(file);

    assert_extends_sample(SAMPLES "control.jsonl", replies);
    free(replies);
    free(commands);
}

static void data_directory_keeps_its_values_and_replies_their_members(void **state)
{
    UNUSED(state);
    struct program cluster;
    setenv("D", sandbox_path(""), 1);
    assert_int_equal(system("tar -xzof " SAMPLES "data.tar.gz -C $D"), 0);
    program_start(&cluster, (const char *const[]){ "up", "--headless", "--preset", "fast", "--data",
                                                   sandbox_path("data"), NULL });
    WAIT_UNTIL(RUN("status").code == 0 || program_ended(&cluster));

    assert_string_equal(RUN("get", "old").out, "1\n"); /* from a snapshot */
    assert_string_equal(RUN("get", "new").out, "2\n"); /* from a log */
    assert_extends_sample(SAMPLES "status.json", RUN("status", "--json").out);
    assert_replies_keep_their_members();

    assert_int_equal(RUN("down").code, 0);
    assert_int_equal(program_finish(&cluster).code, 0);
}

static void server_changes_members_and_takes_a_burst(void **state)
{
    UNUSED(state);
    skip_without_namespaces();

    setenv("D", sandbox_path(""), 1);
    struct output output = RUN("run", "--server", "python3 tests/compatibility/1.1/server.py $D",
                               "tests/compatibility/1.1/server.plan");
    if (output.code != 0) fail_msg("%s%s", output.out, output.err);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX_FAILED(results_keep_their_members),
        IN_SANDBOX(nodes_replicate_and_histories_keep_their_members),
        IN_SANDBOX(data_directory_keeps_its_values_and_replies_their_members),
        IN_SANDBOX(server_changes_members_and_takes_a_burst),
    };
    GROUP_ROWS_WITH(rows, name, command_has_the_same_result, sandbox_setup,
                    sandbox_teardown_failed);
    GROUP_TESTS(tests);

    TESTS_IN(MEDIUM_RUN, "server_*");
    TESTS_IN(SHORT_RUN, "*");
    return group_run("compatibility");
}
