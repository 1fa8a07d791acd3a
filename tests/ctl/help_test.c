/* tests/ctl/help_test.c - the help of every subcommand, and suggestions for mistyped words. */
#include "ctl/subcommands.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/control.h"

#include <stdio.h>
#include <string.h>

/* Check that the help has two or three examples, and that it lists each option in them. */
static void check_examples(const char *name, const char *help)
{
    char copy[1024], command[64], *save = NULL;
    assert_contains(help, "\nExamples:\n");
    const char *examples = strstr(help, "\nExamples:\n");
    snprintf(copy, sizeof(copy), "%s", examples);
    snprintf(command, sizeof(command), "ringside %s", name);

    int count = 0;
    for (const char *at = examples; (at = strstr(at + 1, command)) != NULL;) count++;
    assert_in_range(count, 2, 3);

    for (char *word = strtok_r(copy, " \n", &save); word; word = strtok_r(NULL, " \n", &save))
        if (strncmp(word, "--", 2) == 0) assert_true(strstr(help, word) < examples);
}

static void every_help_has_groups_and_examples(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < subcommand_count; i++) {
        const char *name = subcommands[i].name;
        struct output brief = RUN(name, "-h"), help = RUN(name, "--help");
        assert_int_equal(brief.code, 0);
        assert_string_equal(brief.out, help.out);
        check_examples(name, help.out);

        /* a heading comes directly before the first option */
        const char *option = strstr(help.out, ":\n  -"), *other = strstr(help.out, ":\n      --");
        assert_true(option != NULL || other != NULL);
        assert_null(strstr(help.out, "\n\n      --"));
    }
}

static void value_of_an_option_is_not_a_request_for_help(void **state)
{
    UNUSED(state);
    assert_contains(RUN("sim", "--bug", "-h").err, "unknown bug '-h'");
}

static void mistyped_words_get_a_suggestion(void **state)
{
    UNUSED(state);
    assert_contains(RUN("statsu").err, "; did you mean 'status'?\n");
    assert_contains(RUN("kill", "1").err, "; did you mean 'do kill'?\n");
    assert_contains(RUN("help", "partiton").err, "; did you mean 'partition'?\n");
    assert_contains(RUN("up", "--preset", "fats").err, "; did you mean 'fast'?\n");
    assert_contains(RUN("up", "--colors", "drak").err, "; did you mean 'dark'?\n");
    assert_contains(RUN("sim", "--topics", "defualt").err, "; did you mean 'default'?\n");
    assert_contains(RUN("bugs", "stale-vote-repyl").err, "; did you mean 'stale-vote-reply'?\n");
    assert_contains(RUN("completion", "bahs").err, "; did you mean 'bash'?\n");
    assert_contains(RUN("watch", "--dump=clsuter").err, "; did you mean 'cluster'?\n");
    assert_contains(RUN("play", "x", "--lanes", "-", "--format", "chrom").err, "mean 'chrome'?\n");
    assert_contains(RUN("sim", "--ignore", "commit-qourum").err, "mean 'commit-quorum'?\n");
    assert_null(strstr(RUN("xylophone").err, "did you mean"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(every_help_has_groups_and_examples),
        IN_SANDBOX(value_of_an_option_is_not_a_request_for_help),
        IN_SANDBOX(mistyped_words_get_a_suggestion),
    };
    return cmocka_run_group_tests_name("help", tests, NULL, NULL);
}
