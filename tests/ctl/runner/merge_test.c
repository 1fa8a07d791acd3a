/* tests/ctl/runner/merge_test.c - a merged verdict is about one program, and hides no gap. */
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <stdlib.h>

/* `shard I/N PLAN OPTION...` writes I.json. `merges CODE TEXT` checks the merge of all such
 * files. */
static const char functions[] =
    "shard() { $R sim --no-shrink --seeds 1..8 --jobs 1 --json ${1%/*}.json --shard \"$@\"; true; "
    "}\n"
    "node() { $R sim good good --json ${1%/*}.json --shard $1 --node \"$2\"; }\n"
    "merges() { $R sim --strict --merge ?.json --json sum >text 2>&1; code=$?; cat text sum; "
    "[ $code = $1 ] && grep -qe \"$2\" text sum; }\n";

#define BOTH_SHARDS "node 1/2 ./raft.py && node 2/2 ./raft.py && "
#define EDIT "echo '# new' >>raft.py && "
#define ADD(list)                                                                                  \
    "sed -i 's/\"" list "\":\\[\\]/\"" list                                                        \
    "\":[{\"id\":\"broken-rule\",\"text\":\"old\"}]/g' 1.json && "
#define AGE(file) "sed -i 's/\"fingerprint\"/\"x\"/' " file " && "

static const struct row {
    const char *name, *command;
} rows[] = {
    { "an unchanged node passes", BOTH_SHARDS "touch raft.py && merges 0 'the shards ran from 2'" },
    { "old and new code are refused",
      BOTH_SHARDS EDIT "node 1/2 ./raft.py && merges 1 'another version of ./raft.py'" },
    { "a script behind an interpreter counts",
      "node 1/2 'python3 raft.py' && " EDIT
      "node 2/2 'python3 raft.py' && merges 1 'another version of raft.py'" },
    { "a program in PATH counts", "PATH=$PWD:$PATH; node 1/2 raft.py && " EDIT
                                  "node 2/2 raft.py && merges 1 'another version'" },
    { "a log of the nodes does not count",
      "node 1/2 './raft.py 2>>log' && node 2/2 './raft.py 2>>log' && merges 0 passed" },
    { "only old results give no verdict", BOTH_SHARDS EDIT "merges 1 'raft.py has changed since'" },
    { "a change during a shard counts even if the merge cannot see it",
      "node 1/2 \"echo >>$PWD/raft.py; python3 raft.py\"; rm raft.py && "
      "merges 1 'raft.py has changed while'" },
    { "a changed plan gives no verdict",
      "shard 1/1 good && echo heal >>good && merges 1 'good has changed since'" },
    { "a changed plan hides no failure",
      "shard 1/1 bad && echo heal >>bad && merges 2 '\"verdict\":\"failed'" },
    { "another folder can merge",
      "shard 1/1 good && mkdir far && mv 1.json far && rm good && cd far && merges 0 passed" },
    { "two versions of Ringside are refused",
      "shard 1/2 good; shard 2/2 good; sed -i 's/\"version\":\"/&9/' 2.json && merges 1 'Ringside "
      "9'" },
    { "an older file gets a note",
      "shard 1/2 good; shard 2/2 good; " AGE("1.json") "merges 0 no-fingerprint" },
    { "an unknown note stays a note", "shard 1/1 good; " ADD("notes") "merges 0 passed" },
    { "an unknown warning gives no verdict",
      "shard 1/1 good; " ADD("warnings") "merges 1 'no verdict: old'" },
    { "a strict merge fails at the warning of a node",
      "node 1/1 \"$S/tests/host/programs/variant.py flawed sync=true\" && merges 2 'allows no "
      "warning'" },
    { "an older file hides no failure",
      "shard 1/1 bad; " AGE("1.json") "merges 2 '\"verdict\":\"failed'" },
    { "an older file hides no mixture",
      "shard 1/3 good; " AGE(
          "1.json") "shard 2/3 good; shard 3/3 good --node ./raft.py; merges 1 'another version'" },

    { "all gaps are listed",
      "shard 1/8 good; shard 3/8 good; shard 7/8 good; merges 1 '--array=2,4-6,8' && merges 1 '::: "
      "2 {4..6} 8' && merges 1 '\"missing_shards\":\"2,4-6,8\"'" },
    { "a gap hides no failure",
      "shard 2/2 bad; merges 2 'shard 1 of 2 is missing' && merges 2 '\"complete\":false'" },
    { "nor does a damaged file", "shard 2/2 bad; head -c 99 2.json >1.json; merges 2 '1.json:1'" },
    { "an unfinished shard is a gap",
      "shard 1/2 good; shard 2/2 good; sed -i 's/^{/&\"stopped_by\":\"signal\",/' 2.json; merges 1 "
      "--array=2" },
    { "a sum with gaps stays incomplete",
      "shard 1/2 good; merges 1 missing && mv sum 1.json && merges 1 incomplete" },
};

static void command_succeeds(void **state)
{
    const struct row *row = *state;
    skip_without_executable_sandbox();
    sandbox_file("good", "cluster 1\nput a 1\nget a\n");
    sandbox_file("bad", "cluster 1\nput a 1\nexpect value a 2\n");

    char line[4096];
    snprintf(line, sizeof(line),
             "%sR='%s' S=$PWD; cd '%s' && cp \"$S/examples/raft.py\" . && (%s) >out 2>&1 || { tail "
             "-n 60 out; false; }",
             functions, program_word(), sandbox_path(""), row->command);
    assert_int_equal(system(line), 0);
}

int main(void)
{
    GROUP_ROWS_WITH(rows, name, command_succeeds, sandbox_setup, sandbox_teardown_failed);

    TESTS_IN(SHORT_RUN, "old and new *", "a gap hides *");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("merge");
}
