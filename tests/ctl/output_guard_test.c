/* tests/ctl/output_guard_test.c - an output replaces only an earlier output of the same kind. */
#include "tests/harness/control.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#define FOREIGN "not an earlier output"
#define TWICE(command) "cd $TMPDIR && " command " && " command
#define ENDS_OLD_PASS(mistake)                                                                     \
    "$R sim my.plan --json ../j && ! $R sim my.plan " mistake " --json ../j && ! grep passed ../j"
#define ALL_FILES                                                                                  \
    "--log a --record b --history c --html d --cast e --lanes f --phases g --json h --junit i"

static const struct row {
    const char *name, *command;
    const char *reason; /* NULL if the command is accepted */
} rows[] = {
    { "a plan after --json", "$R sim --seeds 1..2 --json my.plan", FOREIGN },
    { "a plan with a mistake", "$R sim --seeds 1..2 --json wrong.plan", FOREIGN },
    { "a plan without the suffix", "$R sim my.plan --history plan.txt", FOREIGN },
    { "the plan that runs", "$R run plan.txt --log ./plan.txt", "an input" },
    { "standard input", "$R sim - --lanes notes <notes", "an input" },
    { "a recording", "$R play notes --html notes", "an input" },
    { "a symbolic link", "$R play notes --cast soft", "an input" },
    { "a hard link", "$R play soft --phases hard", "an input" },
    { "a plan that a person wrote", "$R play notes --plan my.plan", FOREIGN },
    { "an earlier saved plan", TWICE("$R sim $D/my.plan --record r && $R play r --plan p"), NULL },
    { "a shard", "$R sim --merge notes --json notes", "an input" },
    { "a word of a command", "$R sim my.plan --node 'true && x notes' --log hard",
      "used by --node" },
    { "a quoted word", "$R run my.plan --server \"x 'a b'\" --log 'a b'", "used by --server" },
    { "a node's source", "$R sim my.plan --record raft.go", FOREIGN },
    { "a script", "$R learn 1 --headless --html script", FOREIGN },
    { "a peer's log", "$R up --headless --for 1ms --data d --log d/peer-1/log", "used by --data" },
    { "two new outputs", "$R sim my.plan --log new --html d/../new", "also the file of" },
    { "a link to a new output", "$R sim my.plan --log new --html dangling", "also the file of" },
    { "a file beside a recording", "$R sim my.plan --record a.rec --log a-trace.log",
      "also the file of" },
    { "any other file", "$R sim --seeds 1 --json notes", FOREIGN },
    { "another program's JSON", "$R sim --seeds 1 --json package.json", FOREIGN },
    { "another program's web page", "$R sim my.plan --html index.html", FOREIGN },
    { "a foreign file beside a recording", "$R sim my.plan --record my.rec", FOREIGN },
    { "an output of another kind", "$R sim my.plan --log ../h && $R sim my.plan --json ../h",
      FOREIGN },
    { "a refused command", "! $R sim --jobs 0 --json notes --junit script", NULL },
    { "an option in place of a file", "! $R sim --json --strict my.plan", NULL },
    { "a letter in place of a file", "! $R sim --json -v my.plan", NULL },
    { "a long option with one dash", "! $R sim -html new my.plan", NULL },
    { "an old pass beside a refused output", ENDS_OLD_PASS("--log notes"), NULL },
    { "an old pass after a missing value", ENDS_OLD_PASS("--log"), NULL },
    { "earlier outputs", TWICE("$R sim $D/load.plan " ALL_FILES), NULL },
    { "earlier outputs without a load", TWICE("$R sim $D/my.plan " ALL_FILES), NULL },
    { "earlier outputs in real time", TWICE("$R run $D/my.plan " ALL_FILES), NULL },
    { "earlier results of seeds", TWICE("$R sim --seeds 1..2 --json a"), NULL },
    { "earlier diagrams",
      "for f in text svg shiviz chrome text; do $R sim my.plan --lanes ../l --format $f || exit; "
      "done",
      NULL },
    { "earlier files beside a recording",
      TWICE("{ $R sim $D/fails.plan --no-shrink --node \"$NODE\" --record r.rec; [ $? = 2 ]; }"),
      NULL },
    { "a device for two outputs", "$R sim my.plan --log /dev/null --history /dev/null", NULL },
    { "a plan beside a recording",
      "mkdir ../o; S=\"$R sim --seeds 1..1 --record ../o/r.rec $PWD/stalls.plan\"; $S; "
      "P=$(ls ../o/*.plan | head -1); echo mine >$P; $S; grep -qx mine $P && ls ../o/*-2.plan",
      NULL },
};

static void files_are_unchanged(void **state)
{
    const struct row *row = *state;
    char node[PATH_MAX], script[2048];
    sandbox_open();
    assert_non_null(realpath("examples/raft.py", node));
    setenv("R", program_word(), 1);
    setenv("NODE", node, 1);
    setenv("D", sandbox_path("files"), 1);
    setenv("REASON", row->reason != NULL ? row->reason : "", 1);

    snprintf(script, sizeof(script),
             "mkdir -p $D/d/peer-1 && cd $D && export TMPDIR=$D.tmp && mkdir $TMPDIR;"
             "printf 'cluster 3\\nwait leader\\n' | tee my.plan >plan.txt;"
             "printf 'cluster 3\\nkill 1\\nexpect dead 2\\n' >fails.plan;"
             "printf 'cluster 3\\nkill 1 2\\nput x 1\\n' >stalls.plan;"
             "printf 'cluster 3\\nwait leader\\nload put 50/s\\nwait 200ms\\n' >load.plan;"
             "echo '{\"name\":\"a\"}' >package.json; echo '<!doctype html><p>' >index.html;"
             "echo text | tee my-trace.log notes wrong.plan raft.go 'a b' >d/peer-1/log; echo "
             "'#!/bin/sh' >script;"
             "ln -s notes soft; ln notes hard; ln -s new dangling; cp -a . $D.old;"
             "(%s) >$D.out 2>&1; code=$?; diff -r --no-dereference . $D.old && %s || ! cat $D.out",
             row->command,
             row->reason != NULL ? "[ $code = 1 ] && grep -q \"would replace.*$REASON\" $D.out"
                                 : "[ $code = 0 ]");
    int status = system(script);
    assert_int_equal(sandbox_close(), 0);
    assert_int_equal(status, 0);
}

int main(void)
{
    GROUP_ROWS(rows, name, files_are_unchanged);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("output guard");
}
