/* tests/ctl/check_test.c - `ringside check`: exit codes and messages, and sizes such as "64k". */
#include "base/base.h"
#include "ctl/options/options.h"
#include "ctl/subcommands.h"
#include "tests/harness/capture.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

static const struct size_row {
    const char *text;
    uint64_t bytes; /* 0 if the size is invalid */
} size_rows[] = {
    { "1", 1 },
    { "1000000", 1000000 },
    { "64k", 64 << 10 },
    { "512M", 512 << 20 },
    { "4GiB", 4ull << 30 },
    { "2GB", 2ull << 30 },
    { "1t", 1ull << 40 },
    { "16777215T", 16777215ull << 40 },
    { "16777216T", 0 },
    { "99999999999999999999", 0 },
    { "0", 0 },
    { "", 0 },
    { "M", 0 },
    { "-1", 0 },
    { " 1", 0 },
    { "5X", 0 },
    { "5MM", 0 },
    { "5 M", 0 },
};

static void size_is_parsed(void **state)
{
    const struct size_row *row = *state;
    uint64_t bytes = 0;
    assert_int_equal(size_parse(row->text, &bytes), row->bytes != 0 ? ERR_OK : ERR_INPUT);
    assert_int_equal(bytes, row->bytes);
}

/* ---- the command ---- */

#define OP(op, more) "{\"key\":\"k\",\"op\":\"" op "\",\"status\":\"ok\"," more "}\n"
#define UNKNOWN_PUT                                                                                \
    "{\"key\":\"k\",\"op\":\"put\",\"status\":\"unknown\",\"value\":\"v\",\"call\":1}\n"
#define FAILED_PUT "{\"key\":\"k\",\"op\":\"put\",\"status\":\"fail\",\"value\":\"v\",\"call\":1}\n"
#define IDLE_CAS                                                                                   \
    OP("cas", "\"expect\":\"b\",\"value\":\"b\",\"output\":true,\"call\":5,\"return\":6")
#define STALE_GET OP("get", "\"output\":\"v\",\"call\":7,\"return\":8")
#define FAILED_GET                                                                                 \
    "{\"key\":\"k\",\"op\":\"get\",\"status\":\"fail\",\"error\":\"no table\",\"call\":1}\n"
#define EDN_READ "{:process 0 :type :invoke :f :read} {:process 0 :f :read :type "
#define PUT OP("put", "\"value\":\"v\",\"call\":1,\"return\":2")

#define STALE_READ                                                                                 \
    "{\"client\":1,\"op\":\"put\",\"key\":\"k\",\"value\":\"a\",\"call\":100,\"return\":250,"      \
    "\"status\":"                                                                                  \
    "\"ok\"}\n\n{\"client\":2,\"op\":\"put\",\"key\":\"k\",\"value\":\"b\",\"call\":300,"          \
    "\"return\":400,"                                                                              \
    "\"status\":\"ok\"}\n{\"client\":3,\"op\":\"get\",\"key\":\"k\",\"output\":\"a\",\"call\":"    \
    "500,"                                                                                         \
    "\"return\":600,\"status\":\"ok\"}\n"

static const struct check_row {
    const char *name, *history; /* history is NULL if the file does not exist */
    const char *option;         /* NULL if there is no option */
    int code;
    const char *says; /* expected part of stdout or stderr */
} check_rows[] = {
    { "linearizable", PUT OP("get", "\"output\":\"v\",\"call\":3,\"return\":4"), NULL, EXIT_OK,
      "2 operations on 1 key are linearizable" },
    { "an empty history cannot be checked", "", NULL, EXIT_UNMET,
      "nothing to check: the history contains no operations" },
    { "a history of blank lines cannot be checked", "\n \n", NULL, EXIT_UNMET,
      "contains no operations" },
    { "a history with no successful operations cannot be checked",
      UNKNOWN_PUT UNKNOWN_PUT FAILED_PUT, NULL, EXIT_UNMET,
      "0 of 3 operations succeeded (2 unknown, 1 failed)" },
    { "a history without a read proves nothing", UNKNOWN_PUT PUT, NULL, EXIT_UNMET,
      "nothing to check: the history has no successful read" },
    { "not linearizable", PUT OP("get", "\"output\":\"w\",\"call\":3,\"return\":4"), NULL,
      EXIT_UNSAFE, "not linearizable" },
    { "the report shows the reason and the input lines", STALE_READ, NULL, EXIT_UNSAFE,
      "not linearizable: get k (line 4) returned a after put k b (line 3) had succeeded\n"
      "  line 1  client 1        0ns ..    150ns  put k a\n"
      "  line 3  client 2      200ns ..    300ns  put k b\n"
      "  line 4  client 3      400ns ..    500ns  get k: a\n" },
    { "the order of two concurrent writes cannot change after a read",
      OP("put", "\"value\":\"a\",\"call\":1,\"return\":9")
          OP("put", "\"value\":\"b\",\"call\":1,\"return\":9")
              OP("get", "\"output\":\"a\",\"call\":11,\"return\":12")
                  OP("get", "\"output\":\"b\",\"call\":13,\"return\":14"),
      NULL, EXIT_UNSAFE, "get k (line 4) returned b after get k (line 3) had returned a\n" },
    { "a cas that changes nothing has replaced nothing",
      PUT OP("put", "\"value\":\"b\",\"call\":3,\"return\":4") IDLE_CAS STALE_GET, NULL,
      EXIT_UNSAFE, "get k (line 4) returned v after put k b (line 2) had succeeded\n" },
    { "a cas that changes nothing is a witness",
      PUT OP("put", "\"value\":\"b\",\"call\":3,\"return\":40") IDLE_CAS STALE_GET, NULL,
      EXIT_UNSAFE, "(line 4) returned v after cas k b b (line 3) had succeeded\n" },
    { "a value disappears",
      UNKNOWN_PUT OP("get", "\"output\":\"v\",\"call\":3,\"return\":4")
          OP("get", "\"output\":null,\"call\":5,\"return\":6"),
      NULL, EXIT_UNSAFE, "(line 3) returned no value after get k (line 2) had returned v\n" },
    { "writes do not make up for reads that all fail", PUT FAILED_GET, NULL, EXIT_UNMET,
      "0 of 1 reads succeeded; the last error of a read was no table" },
    { "one successful read is enough",
      PUT FAILED_GET OP("get", "\"output\":\"v\",\"call\":3,\"return\":4"), NULL, EXIT_OK,
      "3 operations" },
    { "failed reads do not hide a wrong cas",
      FAILED_GET OP("cas",
                    "\"expect\":\"a\",\"value\":\"b\",\"output\":true,\"call\":3,\"return\":4"),
      NULL, EXIT_UNSAFE, "not linearizable" },
    { "the error of a read in EDN is quoted", EDN_READ ":info :error [:down \"n1\"]}", NULL,
      EXIT_UNMET, "was :down \"n1\"" },
    { "a string from EDN is quoted once", EDN_READ ":ok :value \"x y\"}", NULL, EXIT_UNSAFE,
      "returned \"x y\", but" },
    { "a table may be a part of the key", OP("del", "\"table\":1,\"call\":1,\"return\":2"), NULL,
      EXIT_INPUT, "unknown field \"table\"" },
    { "a text log is named", "0\t:invoke\t:write\t1\n", NULL, EXIT_INPUT, "Jepsen's text log" },
    { "a log of the test is named", "INFO  jepsen.util - 0\t:invoke\t:read\tnil\n", NULL,
      EXIT_INPUT, "Jepsen's text log" },
    { "a log with a preamble is named",
      "\n[main] nodes n1,two,three\nstarting\nINFO  jepsen.util - 0\t:invoke\t:read\tnil\n", NULL,
      EXIT_INPUT, "Jepsen's text log" },
    { "other text is not called a log", "\nstarting\nthe test\n", NULL, EXIT_INPUT,
      ":2: column 8: not JSON" },
    { "an array is named", "[" PUT "]", NULL, EXIT_INPUT, "a JSON array" },
    { "CSV is named", "op,key,value\n", NULL, EXIT_INPUT, "CSV" },
    { "transactions are named", "{:process 0 :type :invoke :f :txn}", NULL, EXIT_INPUT, "Elle" },
    { "transactions are named after a set-up",
      "{:process :setup :type :info}\n{:process 0 :type :invoke :f :init}\n"
      "{:process 0 :type :invoke :f :txn}",
      NULL, EXIT_INPUT, ":3: this is a history of transactions" },
    { "transactions are named under any name",
      "{:process 0 :type :invoke :f :read :value [[:r 1 nil] [:r 2 nil]]}", NULL, EXIT_INPUT,
      "Elle" },
    { "transactions in JSON are named",
      "{\"process\":0,\"type\":\"invoke\",\"value\":[[\"append\",1,2]]}", NULL, EXIT_INPUT,
      "Elle" },
    { "without transactions, the first error counts",
      "{:process 0 :type :invoke :f :init}\n{:process :x}\n{", NULL, EXIT_INPUT, ":1: invalid :f" },
    { "undecided", PUT, "--memory=1", EXIT_UNMET, "undecided" },
    { "an invalid line", PUT "{}\n", NULL, EXIT_INPUT, ":2: \"op\" is missing" },
    { "no such file", NULL, NULL, EXIT_INPUT, "/nowhere: No such file or directory" },
    { "an invalid size", PUT, "--memory=much", EXIT_INPUT, "--memory: invalid size 'much'" },
    { "an invalid time", PUT, "--timeout=soon", EXIT_INPUT, "invalid --timeout 'soon'" },
    { "two histories", PUT, "another", EXIT_INPUT, "unexpected argument 'another'" },
};

static void check_gives_the_expected_result(void **state)
{
    const struct check_row *row = *state;
    char path[64] = "/nowhere", name[] = "check", option[32] = "", output[4096];
    int fd = -1;
    if (row->history != NULL) {
        fd = memfd_create("history", MFD_CLOEXEC);
        size_t length = strlen(row->history);
        assert_int_equal(write(fd, row->history, length), length);
        snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
    }
    if (row->option != NULL) snprintf(option, sizeof(option), "%s", row->option);
    char *argv[] = { name, path, row->option != NULL ? option : NULL, NULL };
    assert_int_equal(
        run_captured(check_main, row->option != NULL ? 3 : 2, argv, output, sizeof(output)),
        row->code);
    if (strstr(output, row->says) == NULL) assert_string_equal(output, row->says);
    if (fd >= 0) close(fd);
}

static void dash_is_standard_input(void **unused)
{
    char name[] = "check", dash[] = "-", *argv[] = { name, dash, NULL }, output[4096];
    int saved = stdin_replace(PUT "{}\n");
    assert_int_equal(run_captured(check_main, 2, argv, output, sizeof(output)), EXIT_INPUT);
    assert_string_equal(output, "ringside check: standard input:2: \"op\" is missing (expected "
                                "\"put\", \"get\", \"del\", \"append\" or \"cas\")\n");
    stdin_restore(saved);
    UNUSED(unused);
}

int main(void)
{
    GROUP_TEST(dash_is_standard_input);
    GROUP_ROWS(size_rows, text, size_is_parsed);
    GROUP_ROWS(check_rows, name, check_gives_the_expected_result);
    return group_run("check");
}
