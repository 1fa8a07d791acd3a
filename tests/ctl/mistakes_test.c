/* tests/ctl/mistakes_test.c - the same mistake gets the same exit code and the same words from
 * `up`, `run`, `sim` and `grade`, and options mean the same in all commands. */
#include "base/exit_code.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

static const char setup[] =
    "mkdir -p 'my dir'; cp \"$S/examples/raft.py\" \"$S/examples/etcd-server/server.py\" .\n"
    "cp raft.py 'my dir'; cp raft.py plain.py; chmod -x plain.py; echo 'imprt json' >typo.py\n"
    "printf 'cluster 1\\nput x 1\\nget x\\n' >good.plan; printf 'cut 1 >\\n' >bad.plan\n";

/* Run a script in the sandbox's folder, where $R is Ringside. Return its exit code and output. */
static struct output shell(const char *script)
{
    static char text[1 << 16];
    if (strstr(script, "./") != NULL) skip_without_executable_sandbox();

    char *command;
    assert_true(asprintf(&command, "S=$PWD R='%s'; cd '%s'; exec 2>&1\n%s%s", program_word(),
                         sandbox_path(""), setup, script) > 0);

    FILE *pipe = popen(command, "r"); /* NOLINT(cert-env33-c) */
    assert_non_null(pipe);
    text[fread(text, 1, sizeof(text) - 1, pipe)] = '\0';
    int status = pclose(pipe);
    free(command);
    return (struct output){ WEXITSTATUS(status), text, text };
}

static const char *const commands[] = { "up --headless --for 1s", "run", "sim",
                                        "grade --no-sandbox" };

static const struct mistake {
    const char *name, *words;
    const char *problem, *repair; /* parts of the message */
} mistakes[] = {
    { "forgotten ./", "--node raft.py good.plan", "exited with code 127", "write ./raft.py" },
    { "not executable", "--node ./plain.py good.plan", "exited with code 126",
      "chmod +x ./plain.py" },
    { "mistyped script", "--node 'python3 rafft.py' good.plan", "can't open file",
      "did you mean 'raft.py'?" },
    { "syntax error", "--node 'python3 typo.py' good.plan", "the node exited", "SyntaxError" },
    { "no quotes", "--node python3 raft.py good.plan", "raft.py is not a plan",
      "--node 'python3 raft.py'" },
    { "server as a node", "--node ./server.py good.plan", "No module named", "run --server" },
    { "mistyped plan", "--node ./raft.py good", "No such file", "did you mean 'good.plan'?" },
    { "wrong arguments of a verb", "--node ./raft.py bad.plan", "bad.plan:1:", "usage: cut " },
    { "mistyped option", "--ndoe ./raft.py", "unknown option '--ndoe'", "did you mean --node?" },
    { "option with capitals", "--Node ./raft.py", "unknown option", "did you mean --node?" },
    { "option without dashes", "node=x", "is not a plan", "did you mean --node=x?" },
    { "single dash", "-node ./raft.py", "unknown option '-node'", "did you mean --node?" },
    { "option of another command", "--at 1s", "unknown option", "ringside play" },
    { "--json as a flag", "--json --node ./raft.py", "lacks its value", "expected FILE" },
    { "--json before a plan", "--node ./raft.py --json good.plan", "would replace", "good.plan" },
    { "--json before a folder", "--json 'my dir'", "Is a directory", "my dir" },
};

static void all_commands_say_the_same(void **state)
{
    const struct mistake *row = *state;
    char script[256], first[2048] = "";
    for (size_t i = 0; i < COUNT(commands); i++) {
        snprintf(script, sizeof(script), "$R %s %s >/dev/null", commands[i], row->words);
        struct output output = shell(script);
        assert_int_equal(output.code, EXIT_INPUT);
        assert_int_equal(count_matches(output.err, "\n"), 1);
        assert_contains(output.err, row->problem);
        assert_contains(output.err, row->repair);

        /* only real time keeps the whole of a long error, in a folder with a random name */
        char *logs = strstr(output.err, "; stderr of the nodes: ");
        char *words = strchr(output.err, ':');
        *(logs != NULL ? logs : strchr(words, '\n')) = '\0';
        if (i == 0) snprintf(first, sizeof(first), "%s", words);
        assert_string_equal(words, first);
    }
    shell("rm -rf \"$TMPDIR\"/ringside-*");
}

static void path_with_a_space_works_and_json_has_the_verdict(void **state)
{
    UNUSED(state);
    char script[256];
    for (size_t i = 0; i < COUNT(commands); i++) {
        snprintf(script, sizeof(script),
                 "$R %s --node './my dir/raft.py' --json r.json good.plan && cat r.json",
                 commands[i]);
        struct output output = shell(script);
        assert_contains(output.out, "\"verdict\":\"passed\"");
        assert_int_equal(output.code, EXIT_OK);
    }
}

#define OPERATION(members) "{" members ",\"key\":\"k\",\"status\":\"ok\"}"
#define PUT OPERATION("\"op\":\"put\",\"value\":1,\"call\":1,\"return\":2")
#define GET(output) OPERATION("\"op\":\"get\",\"output\":" output ",\"call\":3,\"return\":4")
#define CHECK_LINES(lines) "echo '" lines "' | $R check --json - -"

static const struct use {
    const char *name, *script;
    int code;
    const char *says;
} uses[] = {
    { "--seed repeats a random plan", "$R sim --seed 3", EXIT_OK, "ok   seeds 3..3" },
    { "plan may look like a script",
      "(echo '#!/bin/false'; cat good.plan) >p.py; chmod +x p.py; $R sim p.py", EXIT_OK,
      "ok   p.py" },
    { "--seed with a range", "$R sim --seed 1..100", EXIT_INPUT, "--seeds 1..100" },
    { "-n sets the size of each random plan",
      "$R sim -n 4 --seeds 1..30 --show | grep -c '^cluster 4 '", EXIT_OK, "30\n" },
    { "-n is in the command that repeats a seed",
      "$R sim -j 1 -n 3 --seeds 1..200 --bug commit-by-counting --no-shrink", EXIT_UNSAFE,
      " -n 3 --seeds " },
    { "-n with a plan", "$R run -n 3 good.plan", EXIT_INPUT, "`cluster` line" },
    { "--ignore hides no failed start", "$R sim --node false --ignore crash --seeds 1..2",
      EXIT_INPUT, "exited with code 1" },
    { "--json follows no broken link in grade",
      "ln -s victim two; ! $R grade --course one --json two && test ! -e victim", EXIT_OK,
      "--json two: a broken link" },
    { "value that is not UTF-8",
      "printf 'cluster 1\\nput x \"\\\\xff\"\\n' | $R sim --no-shrink --node ./raft.py -",
      EXIT_UNMET, "in UTF-8" },
    { "renamed program keeps its failure's ID",
      "printf '#!/bin/sh\\nhead -n 1 | \"%s\" 2>/dev/null\\necho \"$0: broken\" >&2\\n' ./raft.py "
      ">one\n"
      "chmod +x one; cp one two\n"
      "id() { $R sim --node $1 --no-shrink good.plan --json - | grep -o 'crash/[0-9a-f]*' | head "
      "-n 1; }\n"
      "test \"$(id ./one)\" = \"$(id ./two)\" && id ./one",
      EXIT_OK, "crash/" },
    { "check passes a read of a write", CHECK_LINES(PUT "\n" GET("1")), EXIT_OK,
      "\"verdict\":\"passed\"" },
    { "check fails a lost write", CHECK_LINES(PUT "\n" GET("null")), EXIT_UNSAFE,
      "\"verdict\":\"failed\"" },
    { "check needs a read", CHECK_LINES(PUT), EXIT_UNMET, "\"verdict\":\"nothing tested\"" },
    { "check needs a write", CHECK_LINES(GET("null")), EXIT_UNMET, "no successful write" },
};

static void command_gives_its_result(void **state)
{
    const struct use *row = *state;
    struct output output = shell(row->script);
    assert_contains(output.out, row->says);
    assert_int_equal(output.code, row->code);
}

#define RECORD "$R sim good.plan --record r --history h >/dev/null; "
#define MAKE_LAB "mkdir -p lab/raft; printf 'package raft\\nfunc Make() {}\\n' >lab/raft/node.go; "

/* No file has the usual suffix, because only its contents may count. */
static const struct repair {
    const char *name, *script, *ending;
} repairs[] = {
    { "recording as a plan", RECORD "$R sim r", "not a plan; to watch it: ringside play r" },
    { "recording as a history", RECORD "$R check r", "ringside play r" },
    { "recording as a cluster", RECORD "mv r r.x; $R watch r.x", "ringside play r.x" },
    { "history as a plan", RECORD "$R run h", "to check it: ringside check h" },
    { "compressed history as a recording", RECORD "gzip h; $R play h.gz", "ringside check h.gz" },
    { "Jepsen's history as a plan", "echo '{:type :invoke}' >h; $R up h", "ringside check h" },
    { "plan as a history", "cp good.plan p; $R check p", "to run it: ringside sim p" },
    { "plan as a node", "cat good.plan >p; $R run --node p",
      "not a node; to run it: ringside run p" },
    { "plan as a command", "$R good.plan", "ringside sim good.plan" },
    { "plan after an option", "$R sim --plan good.plan", "no option: ringside sim good.plan" },
    { "node as a plan", "cp raft.py n; $R up n", "ringside up --node ./n" },
    { "node that is not executable", "$R sim plain.py",
      "--node 'python3 plain.py' --seeds 1..100" },
    { "node as a lab", "cp raft.py n; $R grade --course n", "ringside grade --node ./n" },
    { "server as a plan", "cp server.py s; $R sim s", "ringside run --server ./s --seeds 1..3" },
    { "lab as a plan", MAKE_LAB "$R up lab", "ringside up --course lab" },
    { "lab without --course in grade", MAKE_LAB "$R grade lab", "ringside grade --course lab" },
    { "lab's file as its folder", MAKE_LAB "$R up --course lab/raft/node.go", "--course lab/raft" },
    { "number of peers", "$R up 3", "write -n 3" },
    { "number of seeds", "$R sim 100", "write --seeds 1..100" },
    { "range of seeds", "$R run 1..5", "did you mean --seeds 1..5?" },
    { "time", "$R up 10s", "did you mean --for 10s?" },
    { "bug", "$R sim stale-vote-reply", "did you mean --bug stale-vote-reply?" },
    { "another tool's option", "$R sim --timeout 1s", "did you mean --for?" },
    { "option with an underscore", "$R sim --no_shrink", "did you mean --no-shrink?" },
    { "file with capitals", "cp good.plan My_Test.plan; $R sim my-tset.plan", "'My_Test.plan'?" },
};

static void error_ends_with_the_repair(void **state)
{
    const struct repair *row = *state;
    struct output output = shell(row->script);
    char ending[128];
    snprintf(ending, sizeof(ending), "%s\n", row->ending);

    assert_contains(output.err, ending);
    assert_int_equal(count_matches(output.err, "\n"), 1);
    assert_int_equal(output.code, EXIT_INPUT);
}

int main(void)
{
    const struct CMUnitTest tests[] = { IN_SANDBOX(
        path_with_a_space_works_and_json_has_the_verdict) };
    GROUP_ROWS_WITH(mistakes, name, all_commands_say_the_same, sandbox_setup, sandbox_teardown);
    GROUP_ROWS_WITH(uses, name, command_gives_its_result, sandbox_setup, sandbox_teardown_failed);
    GROUP_ROWS_WITH(repairs, name, error_ends_with_the_repair, sandbox_setup, sandbox_teardown);
    GROUP_TESTS(tests);

    TESTS_IN(MEDIUM_RUN, "path_with_a_space_*", "mistyped script", "syntax error",
             "server as a node", "renamed *");
    TESTS_IN(SHORT_RUN, "*");
    return group_run("mistakes");
}
