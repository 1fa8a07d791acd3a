/* tests/ctl/cli_test.c - the command line: output, errors and exit codes. */
#include "tests/harness/cmocka.h"
#include "tests/harness/control.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static struct ringside cluster;

#define PEERS                                                                                      \
    "(1..3, leader, follower, followers, candidate, random, minority, majority, all, rest)"
#define VIEWS                                                                                      \
    "(expected one of: events, cluster, links, pending, peer, lanes, numbers, log, faults)\n"
#define NO_CLUSTER "no cluster 'main' is running"
static const struct words_row {
    const char *words[9];
    int code;
    const char *out, *err; /* NAME stands for the running cluster's name */
} words_rows[] = {
    { { "put", "key", "some value", "--name", "NAME" }, 0, "ok\n", "" },
    { { "get", "key", "--name", "NAME" }, 0, "some value\n", "" },
    { { "get", "nothing", "--name", "NAME" }, 2, "", "ringside get: the key does not exist\n" },
    { { "get", "nothing", "on", "leader", "--name", "NAME" },
      2,
      "",
      "ringside get: the key does not exist\n" },
    { { "append", "key", "!", "--name", "NAME" }, 0, "ok\n", "" },
    { { "get", "key", "on", "leader", "--name", "NAME" }, 0, "some value!\n", "" },
    { { "get", "key", "on", "follower", "--name", "NAME" },
      2,
      "",
      "ringside get: the peer is not the leader; the command had no effect\n" },
    { { "cas", "key", "wrong", "x", "--name", "NAME" }, 2, "false\n", "" },
    { { "do", "cas", "key", "wrong", "x", "--name", "NAME" }, 2, "false\n", "" },
    { { "put", "x=a b", "on", "leader", "--name", "NAME" }, 0, "ok\n", "" },
    { { "do", "append", "x=c=d", "--name", "NAME" }, 0, "ok\n", "" },
    { { "do", "read", "x", "--name", "NAME" }, 0, "a bc=d\n", "" },
    { { "del", "nothing", "--name", "NAME" }, 0, "false\n", "" },
    { { "cas", "key", "some value!", "x", "--name", "NAME" }, 0, "true\n", "" },
    { { "del", "key", "--name", "NAME" }, 0, "true\n", "" },
    { { "put", "quo\"te", "back\\slash", "--name", "NAME" }, 0, "ok\n", "" },
    { { "get", "quo\"te", "--name", "NAME" }, 0, "back\\slash\n", "" },
    { { "put", "empty", "", "--name", "NAME" }, 0, "ok\n", "" },
    { { "get", "empty", "--name", "NAME" }, 0, "\n", "" },
    { { "put", "#", "# no comment", "--name", "NAME" }, 0, "ok\n", "" },
    { { "get", "#", "--name", "NAME" }, 0, "# no comment\n", "" },
    { { "put", "lines", "one\n\ttwo \u20ac", "--name", "NAME" }, 0, "ok\n", "" },
    { { "get", "lines", "--name", "NAME" }, 0, "one\n\ttwo \u20ac\n", "" },
    { { "put", "binary", "\x1b[31m\xff\\x41", "--name", "NAME" }, 0, "ok\n", "" },
    { { "get", "binary", "--name", "NAME" }, 0, "\"\\x1b[31m\\xff\\\\x41\"\n", "" },
    { { "get", "binary", "--raw", "--name", "NAME" }, 0, "\x1b[31m\xff\\x41", "" },
    { { "put", "binary", "\x01\xff-5", "--name", "NAME" }, 0, "ok\n", "" },
    { { "get", "binary", "--raw", "--name", "NAME" }, 0, "\x01\xff-5", "" },
    { { "put", "binary", "-5", "--name", "NAME" }, 0, "ok\n", "" },
    { { "get", "binary", "--name", "NAME" }, 0, "-5\n", "" },
    { { "put", "quoted", "\"\\xff\"", "--name", "NAME" }, 0, "ok\n", "" },
    { { "get", "quoted", "--name", "NAME" }, 0, "\"\\\"\\\\xff\\\"\"\n", "" },
    { { "do", "pause", "2", "--name", "NAME" }, 0, "pause 2\n", "" },
    { { "do", "resume", "all", "--name", "NAME" }, 0, "resume 2\n", "" },
    { { "do", "kill 3", "--name", "NAME" }, 0, "kill 3\n", "" },
    { { "do", "kill", "3", "--name", "NAME" }, 1, "", "ringside do: peer 3 is already dead\n" },
    { { "do", "restart", "all", "--name", "NAME" }, 0, "restart 3\n", "" },
    { { "do", "partition", "1", "|", "rest", "--name", "NAME" },
      0,
      "all links of peer 1 cut\n",
      "" },
    { { "do", "heal", "--name", "NAME" }, 0, "all links of peer 1 healed\n", "" },
    { { "do", "partition", "1", "|", "2", "--name", "NAME" },
      0,
      "2 one-way links cut; peer 3 still reaches both sides\n",
      "" },
    { { "do", "heal", "--name", "NAME" }, 0, "2 one-way links healed\n", "" },
    { { "do", "put", "a", "b c", "--name", "NAME" }, 0, "ok\n", "" },
    { { "do", "get", "a", "--name", "NAME" }, 0, "b c\n", "" },
    { { "do", "get", "b", "--name", "NAME" }, 2, "", "ringside do: the key does not exist\n" },
    { { "do", "status", "--name", "NAME" }, 0, NULL, "" },
    { { "do", "kill", "4", "--name", "NAME" },
      1,
      "",
      "ringside do: column 6: expected a peer " PEERS ", found '4'\n" },
    { { "up", "--headless", "-n", "0" },
      1,
      "",
      "ringside up: invalid --peers '0' (expected a whole number from 1 to 63)\n" },
    { { "up", "--headless", "-n", "64" },
      1,
      "",
      "ringside up: invalid --peers '64' (expected a whole number from 1 to 63)\n" },
    { { "up", "--headless", "-n", "3x" },
      1,
      "",
      "ringside up: invalid --peers '3x' (expected a whole number from 1 to 63)\n" },
    { { "help", "\x1b[31mred" },
      1,
      "",
      "ringside help: unknown topic ' [31mred' (expected verbs, plans, failures, caveats, "
      "coverage, a command or a word of a plan)\n" },
    { { "help", "partition" },
      0,
      "partition PEERS | PEERS [| PEERS...]\n    cut links between groups; cuts add up until heal\n"
      "    example: partition 1 2 | 3 4 5\n    key in the dashboard: P\n\nPEERS is one or more "
      "of: a number, leader, follower, followers, candidate,\nrandom, minority, majority, all, "
      "rest.\n",
      "" },
    { { "learn", "15" },
      1,
      "",
      "ringside learn: invalid lesson '15' (expected a whole number from 1 to 14)\n" },
    { { "learn", "1", "2" },
      1,
      "",
      "ringside learn: unexpected argument '2' (usage: ringside learn [N])\n" },
    { { "learn", "1" },
      1,
      "",
      "ringside learn: lessons need a terminal; without one, write a web page: "
      "`ringside learn 1 --headless --html lesson.html`\n" },
    { { "play" }, 1, "", "ringside play: usage: ringside play FILE\n" },
    { { "play", "/dev/null", "--lanes", "-" },
      1,
      "",
      "ringside play: /dev/null: this is not a Ringside recording\n" },
    { { "watch", "NAME", "--dump=nothing" },
      1,
      "",
      "ringside watch: unknown view 'nothing' " VIEWS },
    { { "watch", "faults", "--dump", "--name", "NAME" }, 0, NULL, "" },
    { { "watch", "NAME", "--dump", "faults" }, 0, NULL, "" },
    { { "watch", "--dump=faults", "--size", "80x9", "NAME" },
      1,
      "",
      "ringside watch: invalid --size '80x9' (expected COLUMNSxROWS from 40x10 to 1000x1000)\n" },
    { { "watch", "NAME", "other" }, 1, "", "ringside watch: unexpected argument 'other'\n" },
    { { "watch", "NAME", "--dump", "nothing" },
      1,
      "",
      "ringside watch: unknown view 'nothing' " VIEWS },
    { { "sim", "--seeds", "1..2", "--lanes", "-", "a", "b" },
      1,
      "",
      "ringside sim: --lanes requires a single plan\n" },
    { { "run", "a", "--format", "svg" }, 1, "", "ringside run: --format requires --lanes\n" },
    { { "up", "--headless", "--name", "other", "--lanes", "-", "--format", "gif" },
      1,
      "",
      "ringside up: unknown format 'gif' for --lanes (expected text, svg, shiviz or chrome)\n" },
    { { "do", "propose", "an entry", "on", "all", "--name", "NAME" }, 0, "propose 1 2 3\n", "" },
    { { "up", "-n" }, 1, "", "ringside up: --peers lacks its value (expected N)\n" },
    { { "up", "--bogus" },
      1,
      "",
      "ringside up: unknown option '--bogus'; for a list: ringside up --help\n" },
    { { "status", "--bogus", "x" },
      1,
      "",
      "ringside status: unknown option '--bogus'; for a list: ringside status --help\n" },
    { { "do", "skew", "-5%", "--name", "NAME", "on", "1" }, 0, NULL, "" },
    { { "put", "balance", "-5", "--name", "NAME" }, 0, "ok\n", "" },
    { { "get", "balance", "--name", "NAME" }, 0, "-5\n", "" },
    { { "up", "a.plan", "extra" },
      1,
      "",
      "ringside up: unexpected argument 'extra' (usage: ringside up [PLAN])\n" },
    { { "up", "--headless", "--name", "a/b" },
      1,
      "",
      "ringside up: invalid cluster name 'a/b' (expected 1 to 32 letters, digits, - or _)\n" },
    { { "up", "--headless", "--name", "" },
      1,
      "",
      "ringside up: invalid cluster name '' (expected 1 to 32 letters, digits, - or _)\n" },
    { { "up", "--headless", "--preset", "slow" },
      1,
      "",
      "ringside up: unknown preset 'slow' (expected one of: lab watch fast hand production)\n" },
    { { "up", "--headless", "--for", "soon" },
      1,
      "",
      "ringside up: invalid --for 'soon' (expected a time such as 300ms, 1.5s or 2m)\n" },
    { { "up", "--headless", "--seed", "-1" },
      1,
      "",
      "ringside up: invalid --seed '-1' (expected a whole number from 0 to "
      "18446744073709551615)\n" },
    { { "up", "--headless", "--data", "" },
      1,
      "",
      "ringside up: invalid --data '' (expected a directory)\n" },
    { { "run", "none.plan" }, 1, "", "ringside run: none.plan: No such file or directory\n" },
    { { "sim", "none.plan" }, 1, "", "ringside sim: none.plan: No such file or directory\n" },
    { { "grade", "none.plan" },
      1,
      "",
      "ringside grade: expected --course DIR, --go DIR or --node COMMAND\n" },
    { { "grade", "--node", "x", "none.plan" },
      1,
      "",
      "ringside grade: none.plan: No such file or directory\n" },
    { { "up", "--headless", "--data", "/proc/nowhere" },
      1,
      "",
      "ringside up: /proc/nowhere: cannot create the directory: No such file or directory\n" },
    { { "up", "--headless", "--data", "/proc/nowhere", "--node", "examples/raft.py" },
      1,
      "",
      "ringside up: /proc/nowhere: cannot create the directory: No such file or directory\n" },
    { { "up", "--headless", "--log", "/nowhere/log" },
      1,
      "",
      "ringside up: --log /nowhere/log: No such file or directory\n" },
    { { "up" },
      1,
      "",
      "ringside up: the dashboard needs a terminal; without one, use `up --headless` "
      "or `watch --dump`\n" },
    { { "status" }, 1, "", NULL },
    { { "down" }, 1, "", NULL },
    { { "down", "x y" },
      1,
      "",
      "ringside down: invalid cluster name 'x y' (expected 1 to 32 letters, digits, - or _)\n" },
    { { "do", "--name", "NAME" },
      1,
      "",
      "ringside do: expected a verb; to list the verbs: ringside do help\n" },
    { { "put", "key" }, 1, "", "ringside put: usage: ringside put KEY VALUE [on PEER]\n" },
    { { "get" }, 1, "", "ringside get: usage: ringside get KEY [on PEER]\n" },
    { { "cas", "a", "b" },
      1,
      "",
      "ringside cas: usage: ringside cas KEY EXPECTED VALUE [on PEER]\n" },
    { { "banana" }, 1, "", "ringside: unknown command 'banana' (for a list: ringside --help)" },
};

/* Run a row's command and compare its output. If row->err is NULL, the expected error lists the
 * running clusters. */
static void check_words(const struct words_row *row)
{
    const char *words[COUNT(row->words) + 1] = { NULL };
    char no_cluster[256];
    for (size_t i = 0; i < COUNT(row->words) && row->words[i] != NULL; i++)
        words[i] = strcmp(row->words[i], "NAME") == 0 ? cluster.name : row->words[i];
    snprintf(no_cluster, sizeof(no_cluster), "ringside %s: " NO_CLUSTER " (running clusters: %s)\n",
             words[0], cluster.name);
    const char *expected = row->err != NULL ? row->err : no_cluster;
    struct output output = program_run(words);
    const char *err = output.err;
    if (expected[0] == '\0' || strchr(expected, '\n') != NULL) assert_string_equal(err, expected);
    else assert_memory_equal(err, expected, strlen(expected)); /* compare only a prefix */
    if (row->out != NULL) assert_string_equal(output.out, row->out);
    assert_int_equal(output.code, row->code);
    size_t length = strlen(err); /* an error message is a single line */
    assert_true(length == 0 || strchr(err, '\n') == err + length - 1);
}

static void prints(const char *word, const char *peer, const char *begin)
{
    struct output output = RUN("do", word, peer, "--name", cluster.name);
    assert_int_equal(output.code, 0);
    if (strncmp(output.out, begin, strlen(begin)) != 0)
        fail_msg("do %s prints '%s'", word, output.out);
}

/* `do` accepts everything that the control socket accepts, not only verbs. */
static void do_prints_the_reply(void **unused)
{
    UNUSED(unused);
    control_do(&cluster.control, "put a b");
    WAIT_UNTIL(ringside_peer_number(&cluster, 2, "last_applied") > 0);
    prints("state", "2", "term ");
    prints("applied", "2", "index 1, term ");
    prints("load", "off", "load off\n");
    assert_int_equal(ringside_down(&cluster), 0);
}

/* A load on a cluster started with `up` is recorded just like a load in a plan. */
static void history_of_a_load_can_be_checked(void **unused)
{
    UNUSED(unused);
    /* the history must contain this write, because the load may read its value */
    control_do(&cluster.control, "put k1 mine");
    control_do(&cluster.control, "load get 1000/s");
    WAIT_UNTIL(ringside_peer_number(&cluster, 1, "last_applied") > 50);
    control_do(&cluster.control, "load off");
    struct output history = RUN("history", cluster.name);
    assert_int_equal(history.code, 0);
    struct output check = RUN("check", sandbox_file("history", history.out));
    assert_int_equal(check.code, 0);
    assert_true(strtol(check.out, NULL, 10) > 50);
    assert_contains(check.out, " keys are linearizable");
    assert_int_equal(ringside_down(&cluster), 0);
}

static void every_subcommand_answers(void **unused)
{
    UNUSED(unused);
    for (size_t i = 0; i < COUNT(words_rows); i++) check_words(&words_rows[i]);
    assert_int_equal(ringside_down(&cluster), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CLUSTER_TEST(every_subcommand_answers, cluster),
        CLUSTER_TEST(do_prints_the_reply, cluster),
        CLUSTER_TEST(history_of_a_load_can_be_checked, cluster),
    };
    return cmocka_run_group_tests_name("command line", tests, NULL, NULL);
}
