/* tests/ctl/help_test.c - the help of every subcommand, and suggestions for mistyped words. */
#include "base/results/caveat.h"
#include "base/results/failure.h"
#include "ctl/subcommands.h"
#include "fault/plan/plan.h"
#include "fault/random/situation.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/control.h"

#include <stdio.h>
#include <stdlib.h>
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

static void assert_fits_columns(const char *text)
{
    for (const char *line = text; *line != '\0'; line = strchr(line, '\n') + 1)
        if (strcspn(line, "\n") > 80) fail_msg("this line is too wide: %.200s", line);
}

static void every_help_has_groups_and_examples(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < subcommand_count; i++) {
        const char *name = subcommands[i].name;
        struct output brief = RUN(name, "-h"), help = RUN(name, "--help");
        assert_int_equal(brief.code, 0);
        assert_fits_columns(brief.out);
        assert_in_range(count_matches(brief.out, "\n"), 1, 23); /* the prompt needs a line */
        assert_contains(brief.out, "\nExamples:\n");
        check_examples(name, help.out);

        /* a heading comes directly before the first option */
        const char *option = strstr(help.out, ":\n  -"), *other = strstr(help.out, ":\n      --");
        assert_true(option != NULL || other != NULL);
        assert_null(strstr(help.out, "\n\n      --"));
    }
}

static void complete_help_begins_with_what_to_test(void **state)
{
    UNUSED(state);
    static const char *const names[] = { "up", "run", "sim", "grade" };
    for (size_t i = 0; i < COUNT(names); i++) {
        const char *help = RUN(names[i], "--help").out;
        assert_ptr_equal(strstr(help, "\n\nWhat to test:\n      --node"), strstr(help, "\n\n"));
    }
}

/* Check the line of a word in the `list` of its kind, and its own help. `context` is a complete
 * plan with the example. */
static void check_word(const char *list, const char *word, const char *example, const char *context)
{
    char line[128];
    assert_true(text_begins_with_word(example, word));
    snprintf(line, sizeof(line), "\n  %s ", example);
    assert_contains(list, line);

    const char *help = RUN("help", word).out;
    snprintf(line, sizeof(line), "example: %s\n", example);
    assert_contains(help, line);
    assert_fits_columns(help);

    struct plan plan;
    struct parse_error error;
    if (plan_parse(context, strlen(context), &plan, &error) != ERR_OK)
        fail_msg("%s: %s", example, error.text);
    plan_free(&plan);
}

static void every_verb_has_a_line_and_a_valid_example(void **state)
{
    UNUSED(state);
    char *list = xstrdup(RUN("help", "verbs").out);
    assert_fits_columns(list);
    for (const struct verb_row *row = verb_rows; row < verb_rows + VERB_COUNT; row++)
        check_word(list, row->word, row->example, row->example);
    free(list);
}

static void every_statement_has_a_line_and_a_valid_example(void **state)
{
    UNUSED(state);
    char *list = xstrdup(RUN("help", "plans").out), plan[128];
    assert_fits_columns(list);
    for (enum step_kind kind = 0; kind < STATEMENT_COUNT; kind++) {
        const struct statement_row *row = &statement_rows[kind];
        snprintf(plan, sizeof(plan), "%s%s%s", kind == STEP_END ? "repeat 2\n" : "", row->example,
                 kind == STEP_REPEAT ? "\nend" : "");
        check_word(list, row->word, row->example, plan);
    }
    free(list);
}

static void names_in_results_are_explained(void **state)
{
    UNUSED(state);
    char *failures = xstrdup(RUN("help", "failures").out);
    char *caveats = xstrdup(RUN("help", "caveats").out);
    const char *coverage = RUN("help", "coverage").out;

    for (enum failure_kind kind = FAILURE_NONE + 1; kind < FAILURE_KIND_COUNT; kind++)
        assert_contains(failures, failure_name(kind));
    for (size_t i = 0; i < CAVEAT_KIND_COUNT; i++) assert_contains(caveats, caveat_rows[i].id);
    for (enum situation point = REACHED_NOTHING + 1; point < SITUATION_END; point++)
        assert_contains(coverage, situation_name(point));
    assert_contains(caveats, "\nslow-catch-up (warning)\n    a step needed more time");

    assert_fits_columns(failures);
    assert_fits_columns(caveats);
    assert_fits_columns(coverage);
    free(failures);
    free(caveats);
}

static void value_of_an_option_is_not_a_request_for_help(void **state)
{
    UNUSED(state);
    assert_contains(RUN("sim", "--bug", "-h").err, "unknown bug '-h'");
}

static void mistyped_words_get_a_suggestion(void **state)
{
    UNUSED(state);
    assert_contains(RUN("statsu").err, "; did you mean 'status'? (");
    assert_contains(RUN("kill", "1").err, "; did you mean 'do kill'? (");
    assert_contains(RUN("help", "partiton").err, "; did you mean 'partition'? (");
    assert_contains(RUN("up", "--preset", "fats").err, "; did you mean 'fast'?\n");
    assert_contains(RUN("up", "--colors", "drak").err, "; did you mean 'dark'?\n");
    assert_contains(RUN("sim", "--topics", "defualt").err, "; did you mean 'default'? (");
    assert_contains(RUN("bugs", "stale-vote-repyl").err, "; did you mean 'stale-vote-reply'? (");
    assert_contains(RUN("completion", "bahs").err, "; did you mean 'bash'?\n");
    assert_contains(RUN("watch", "--dump=clsuter").err, "; did you mean 'cluster'?\n");
    assert_contains(RUN("play", "x", "--lanes", "-", "--format", "chrom").err, "mean 'chrome'?\n");
    assert_contains(RUN("sim", "--ignore", "commit-qourum").err, "mean 'commit-quorum'? (");
    assert_null(strstr(RUN("xylophone").err, "did you mean"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(every_help_has_groups_and_examples),
        IN_SANDBOX(complete_help_begins_with_what_to_test),
        IN_SANDBOX(every_verb_has_a_line_and_a_valid_example),
        IN_SANDBOX(every_statement_has_a_line_and_a_valid_example),
        IN_SANDBOX(names_in_results_are_explained),
        IN_SANDBOX(value_of_an_option_is_not_a_request_for_help),
        IN_SANDBOX(mistyped_words_get_a_suggestion),
    };
    return cmocka_run_group_tests_name("help", tests, NULL, NULL);
}
