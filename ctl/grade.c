/* ctl/grade.c - `ringside grade`: run plans on a user's node, and print a row for each. */
#include "ctl/plan_files.h"
#include "ctl/run_plan.h"
#include "ctl/subcommands.h"

#include <jansson.h>
#include <limits.h>
#include <string.h>

struct grade {
    bool is_json;
    struct run_config run;
    struct run_outcome outcome;
    size_t passed;
    struct coverage coverage; /* what the nodes have reported in any plan */
};

static void print_row(const struct grade *grade, const char *path, bool has_passed)
{
    const struct run_outcome *outcome = &grade->outcome;
    const struct artifacts *artifacts = &outcome->artifacts;
    printf("%-6s %6.1f s  %s\n", has_passed ? "pass" : "FAIL", outcome->seconds, path);
    if (has_passed) return;
    printf("%17s%s\n", "", outcome->failure);
    if (artifacts->recording[0] != '\0') printf("%17sringside play %s\n", "", artifacts->recording);
    if (artifacts->logs[0] != '\0') printf("%17sstderr of the nodes: %s\n", "", artifacts->logs);
}

static void print_json(const struct grade *grade, const char *path, bool has_passed)
{
    const struct run_outcome *outcome = &grade->outcome;
    json_t *row = json_pack("{s:s, s:b, s:f}", "plan", path, "passed", has_passed, "seconds",
                            outcome->seconds);
    if (!has_passed)
        json_object_update_new(row, json_pack("{s:s, s:s, s:s}", "failure", outcome->failure,
                                              "recording", outcome->artifacts.recording, "stderr",
                                              outcome->artifacts.logs));
    coverage_to_json(outcome->coverage, row);
    json_dumpf(row, stdout, JSON_COMPACT | JSON_REAL_PRECISION(6));
    printf("\n");
    json_decref(row);
}

static void print_total(const struct grade *grade, size_t plans)
{
    char text[COVERAGE_TEXT];
    if (grade->coverage.has_nodes)
        printf("unchecked: %s\n", coverage_describe(grade->coverage, text));
    printf("%zu of %zu plans passed\n", grade->passed, plans);
}

/* Run the plans in order and stop at the first one that cannot be run. Return the worst exit
 * code. */
static int grade_plans(struct grade *grade, const struct plan_files *files, FILE *details)
{
    struct tap tap = { .file = details };
    int worst = EXIT_OK;
    for (size_t i = 0; i < files->count; i++) {
        int code;
        grade->outcome = (struct run_outcome){ 0 };
        bool can_continue = run_plan(&grade->run, files->paths[i], &files->plans[i], &tap, &code);
        worst = MAX_OF(worst, code);
        if (!can_continue) {
            subcommand_fail("grade");
            break;
        }
        coverage_merge(&grade->coverage, grade->outcome.coverage);
        grade->passed += code == EXIT_OK;
        (grade->is_json ? print_json : print_row)(grade, files->paths[i], code == EXIT_OK);
        fflush(stdout);
    }
    if (!grade->is_json) print_total(grade, files->count);
    return worst;
}

int grade_main(int argc, char **argv)
{
    static const struct syntax syntax = {
        "PLAN...",
        "Test your own Raft: run each plan on real processes, and print whether it passed. For "
        "example: ringside grade --node ./my-raft plans/course/*.plan\v"
        "If a plan fails, a recording and the stderr of all nodes are kept in "
        "$TMPDIR or /tmp." EXIT_CODES_HELP,
        1, INT_MAX
    };
    struct grade grade = { .run = { .shared.topics = TOPICS_DEFAULT } };
    grade.run.outcome = &grade.outcome;
    const struct option_row rows[] = {
        node_option_row(&grade.run.shared.node),
        { "json", 'j', NULL, "print one JSON object per line", .flag = &grade.is_json },
        { 0 },
    };
    int first = options_parse(&syntax, rows, argc, argv), code = EXIT_INPUT;
    if (first < 0) return EXIT_INPUT;
    if (grade.run.shared.node == NULL) {
        err_set(ERR_INPUT, "--node is missing, for example --node ./my-raft");
        return subcommand_fail("grade");
    }
    struct plan_files files = { .paths = argv + first, .count = (size_t)(argc - first) };
    FILE *details = fopen("/dev/null", "we"); /* discards the TAP output */
    if (details == NULL) perror("ringside grade: /dev/null");
    else if (plan_files_load(&files, NULL) != ERR_OK) subcommand_fail("grade");
    else code = grade_plans(&grade, &files, details);
    plan_files_free(&files);
    if (details != NULL) fclose(details);
    return code;
}
