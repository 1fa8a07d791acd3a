/* tests/viz/export/redaction_test.c - exports have neither the user's command nor their folders. */
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "viz/export/redaction.h"

#include <stdlib.h>
#include <string.h>

static struct recording *recording_of(const char *option, const char *value)
{
    char command[1024];
    struct out out = { command, sizeof(command), 0 };
    out_add(&out, "ringside sim %s ", option);
    out_shell_command(&out, value);
    out_add(&out, " a.plan");

    struct recording_header header = { .slots = 3, .program = PROGRAM_NODE };
    struct recording *recording = recording_new(&header, 0, 0);
    recording_set_reproducer(recording, REPRODUCER_COMMAND, command, strlen(command));
    return recording;
}

static const struct command_row {
    const char *value, *option, *shown;
} commands[] = {
    { "./raft.py", "--node", "./raft.py" },
    { "python3 -u src/raft.py", "--node", "'python3 -u src/raft.py'" },
    { "TOKEN=x python3 -u /home/me/raft.py --key y.py", "--node",
      "'... python3 -u DIR/raft.py ...'" },
    { "A='x y' B=\"z ./w\" C=a\\ b ./node", "--node", "'... ./node'" },
    { "A=$(cat /x/key; echo ') z') B=`cat y` ./mine", "--node", "'... ./mine'" },
    { "cd /home/me && make && exec bin/raft secret.py 2>>log | tee x", "--node",
      "'... bin/raft ...'" },
    { "cd x || exit 1; export A=b; env C=d ./raft; echo secret", "--node", "'... ./raft ...'" },
    { "2>/home/me/log '/home/me/my code/my raft'", "--node", "'... DIR/'\\''my raft'\\'''" },
    { "../me/raft", "--node", "DIR/raft" },
    { "java -Dkey=x -jar /x/raft.jar", "--server", "'java ... -jar DIR/raft.jar'" },
    { "python3 -m raft secret.py", "--node", "'python3 ...'" },
    { "sh -c 'A=b ./raft.sh'", "--node", "'sh ...'" },
    { "env -u SECRET ./raft", "--node", "'env ...'" },
    { "./raft # ; secret", "--node", "./raft" },
    { "\"$SECRET\" x", "--node", "PROGRAM" },
    { "A='unfinished secret", "--node", "PROGRAM" },
    { "src/lab", "--course", "src/lab" },
    { "/home/me/lab", "--course", "DIR" },
    { "/home/me/library", "--go", "DIR" },
    { "-key secret", "--go-args", "WORDS" },
};

static void command_names_only_the_file(void **state)
{
    const struct command_row *row = *state;
    struct recording *recording = recording_of(row->option, row->value);
    struct redaction *redaction = redaction_new(recording);

    char expected[256];
    snprintf(expected, sizeof(expected), "ringside sim %s %s a.plan", row->option, row->shown);
    assert_string_equal(redaction_command(redaction), expected);

    redaction_free(redaction);
    recording_free(recording);
}

static const struct text_row {
    const char *text, *shown;
} texts[] = {
    { "panic (at /opt/private/lib.py:12)", "panic (at .../lib.py:12)" },
    { "File \"/home/me/my code/raft.py\", line 3", "File \".../raft.py\", line 3" },
    { "cannot cd to /opt/private", "cannot cd to ..." },
    { "bad token made-up-secret, bad key hunter22", "bad token ..., bad key ..." },
    { "a cut line: made-up-sec", "a cut line: ..." },
    { "peer 3 has 2/3 votes, and/or 50/s", "peer 3 has 2/3 votes, and/or 50/s" },
};

static void text_loses_secrets_and_folders(void **state)
{
    const struct text_row *row = *state;
    struct recording *recording = recording_of(
        "--node", "TOKEN=made-up-secret '/home/me/my code/raft.py' --key=hunter22 -n 3");
    struct redaction *redaction = redaction_new(recording);

    char *text = xstrdup(row->text);
    redact_text(redaction, text);
    assert_string_equal(text, row->shown);

    free(text);
    redaction_free(redaction);
    recording_free(recording);
}

/* This is the template, but its third sync prints the secret, and then crashes with it. */
static const char node[] = "import os, sys\n"
                           "calls = []\n"
                           "def sync(fd):\n"
                           "    calls.append(fd)\n"
                           "    if len(calls) < 3: return\n"
                           "    print(os.environ['TOKEN'], __file__, file=sys.stderr)\n"
                           "    raise ValueError(os.environ['TOKEN'] + ' ' + __file__)\n"
                           "os.fsync = sync\n"
                           "exec(open('examples/raft.py').read())\n";

/* A page's frames are compressed. */
static const char script[] =
    "cd $D && $R play a.rec --html a.html --cast a.cast --lanes a.svg --phases a.phases && "
    "for f in txt json shiviz; do $R play a.rec --lanes a.$f || exit; done && "
    "for k in G 'G!' 'G!e'; do $R play a.rec --svg events --size 200x60 --keys $k; done >a.frame "
    "&& "
    "python3 -c 'import base64, re, sys, zlib; print(zlib.decompress(base64.b64decode("
    "re.search(\"id=.frames.>([^<]*)\", sys.stdin.read())[1])))' <a.html >a.frames && "
    "grep -q ValueError a.html && grep -q ValueError a.frames && grep -q 'DIR/n.py' a.svg && "
    "grep -q made-up-secret a.rec && rm a.rec && ! grep -l -e made-up -e private a.*";

static const struct mode_row {
    const char *name, *subcommand;
} modes[] = { { "exports of a simulated crash", "sim" }, { "exports of a real crash", "run" } };

static void exports_of_a_crash_have_no_secrets(void **state)
{
    const struct mode_row *mode = *state;
    setenv("D", sandbox_path(""), 1);
    setenv("R", program_word(), 1);
    assert_int_equal(system("mkdir $D/private"), 0);

    char command[1024];
    snprintf(command, sizeof(command), "TOKEN=made-up-secret python3 %s",
             sandbox_file("private/n.py", node));
    struct output output =
        RUN(mode->subcommand, "--node", command, "--record", sandbox_path("a.rec"),
            sandbox_file("plan", "cluster 3\nput 1 1\nput 1 2\n"), unshrunk(mode->subcommand));
    assert_int_equal(output.code, 3);
    assert_contains(output.out, "made-up-secret");
    if (unshrunk(mode->subcommand) == NULL) sandbox_delete_node_logs();

    assert_int_equal(system(script), 0);
}

int main(void)
{
    GROUP_ROWS(commands, value, command_names_only_the_file);
    GROUP_ROWS(texts, text, text_loses_secrets_and_folders);
    GROUP_ROWS_WITH(modes, name, exports_of_a_crash_have_no_secrets, sandbox_setup,
                    sandbox_teardown_failed);

    TESTS_IN(MEDIUM_RUN, "exports of *");
    TESTS_IN(SHORT_RUN, "*");
    return group_run("redaction");
}
