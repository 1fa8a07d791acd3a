/* tests/ctl/completion_test.c - runs the completion scripts in all installed shells. */
#include "tests/harness/cmocka.h"
#include "tests/harness/control.h"
#include "tests/harness/skip.h"

#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct ringside cluster;

/* Put the program's directory first in PATH, because the scripts call `ringside`. */
static int open_cluster(void **state)
{
    char path[8192], program[4096];
    UNUSED(state);
    sandbox_open();
    snprintf(program, sizeof(program), "%s", program_path());
    char *folder = realpath(dirname(program), NULL);
    snprintf(path, sizeof(path), "%s:%s", folder, getenv("PATH"));
    setenv("PATH", path, 1);
    free(folder);
    ringside_up(&cluster, 1, NULL);
    return 0;
}

static int close_cluster(void **state)
{
    UNUSED(state);
    ringside_down(&cluster);
    ringside_close(&cluster);
    return sandbox_close();
}

/* Run `command` and return its output. */
static const char *run_shell(const char *command)
{
    static char output[65536];
    FILE *pipe = popen(command, "r");
    assert_non_null(pipe);
    size_t length = fread(output, 1, sizeof(output) - 1, pipe);
    output[length] = '\0';
    pclose(pipe);
    return output;
}

static void skip_without(const char *shell)
{
    char command[64];
    snprintf(command, sizeof(command), "command -v %s >/dev/null", shell);
    if (system(command) != 0) skip_for_package(shell);
}

/* `expected` lists the completions alphabetically. NAME stands for the running cluster's name. */
static const struct {
    const char *line, *expected;
} lines[] = {
    { "ringside wat", "watch" },
    { "ringside do resta", "restart" },
    { "ringside do kill cand", "candidate" },
    { "ringside do kill leader after-", "after-raft-commit after-send after-snapshot after-write" },
    { "ringside do subs", "subscribe" },
    { "ringside do fail-disk e", "eio enospc" },
    { "ringside up --head", "--headless" },
    { "ringside --head", "--headless" },
    { "ringside up --preset ", "fast hand lab production watch" },
    { "ringside up --reads ", "index lease log" },
    { "ringside up -n 3 --preset f", "fast" },
    { "ringside run --bug stale-v", "stale-vote-reply" },
    { "ringside run --topics vo", "vote" },
    { "ringside bugs sync-", "sync-rpc" },
    { "ringside watch ", "NAME" },
    { "ringside do pause 1 --name ", "NAME" },
    { "ringside watch --dump clus", "cluster" },
    { "ringside help pla", "plans play" },
    { "ringside completion ", "bash fish zsh" },
    { "ringside put k", "" },
};

/* Run `command` with the test inputs in the LINES environment variable, one per line. The command
 * must print one line of completions for each input. */
static void check_lines(const char *command)
{
    char text[4096] = "", expected[4096] = "";
    for (size_t i = 0; i < COUNT(lines); i++) {
        bool is_name = strcmp(lines[i].expected, "NAME") == 0;
        snprintf(text + strlen(text), sizeof(text) - strlen(text), "%s%s", i > 0 ? "\n" : "",
                 lines[i].line);
        snprintf(expected + strlen(expected), sizeof(expected) - strlen(expected), "%s\n",
                 is_name ? cluster.name : lines[i].expected);
    }
    setenv("LINES", text, 1);
    assert_string_equal(run_shell(command), expected);
}

static void bash_completes_each_line(void **state)
{
    UNUSED(state);
    skip_without("bash");
    check_lines(
        "bash --norc -c 'source <(ringside completion bash); while IFS= read -r line; do"
        " read -ra COMP_WORDS <<<\"$line\"; [ \"${line% }\" = \"$line\" ] || COMP_WORDS+=(\"\");"
        " COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _ringside ringside;"
        " printf \"%s\\n\" \"${COMPREPLY[@]}\" | LC_ALL=C sort | paste -sd \" \";"
        " done <<<\"$LINES\"'");
}

static void fish_completes_each_line(void **state)
{
    UNUSED(state);
    skip_without("fish");
    check_lines(
        "fish --no-config -c 'ringside completion fish | source;"
        " for line in (string split \\n -- $LINES);"
        " begin; complete -C $line; or echo; end | cut -f 1 | LC_ALL=C sort | paste -sd \" \";"
        " end'");
    const char *output = run_shell("fish --no-config -c 'ringside completion fish | source;"
                                   " complete -C \"ringside sim --log=/dev/nul\"'");
    assert_non_null(strstr(output, "--log=/dev/null"));
}

/* In an interactive zsh, Tab completes a command, which can then be run. */
static void zsh_completes_a_line_at_the_terminal(void **state)
{
    UNUSED(state);
    skip_without("zsh");
    const char *output = run_shell(
        "TERM=xterm zsh -f -c 'zmodload zsh/zpty; zpty shell zsh -f -i;"
        "zpty -w shell \"autoload -U compinit; compinit -u -D; source <(ringside completion zsh);"
        " PS1=REA\\\"\\\"DY\"; zpty -r shell text \"*READY*\";"
        "zpty -n -w shell \"ringside help ver\"$'\\''\\t\\n'\\'';"
        "zpty -w shell exit; while zpty -r shell text; do print -r -- \"$text\"; done'");
    assert_non_null(strstr(output, "power-cut PEERS"));
}

static void options_accept_an_equals_sign(void **state)
{
    UNUSED(state);
    assert_non_null(
        strstr(run_shell("ringside completion words up --preset=f"), "--preset=fast\t"));
    assert_non_null(strstr(run_shell("ringside completion words up --preset = f"), "fast\t"));
}

static void shell_completes_file_names(void **state)
{
    UNUSED(state);
    assert_string_equal(run_shell("ringside completion words run pl"), "FILE\n");
    assert_string_equal(run_shell("ringside completion words up --data d"), "FILE\n");
    assert_string_equal(run_shell("ringside completion words up --seed 1"), "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(bash_completes_each_line),
        cmocka_unit_test(fish_completes_each_line),
        cmocka_unit_test(zsh_completes_a_line_at_the_terminal),
        cmocka_unit_test(options_accept_an_equals_sign),
        cmocka_unit_test(shell_completes_file_names),
    };
    return cmocka_run_group_tests_name("completion", tests, open_cluster, close_cluster);
}
