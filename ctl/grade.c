/* ctl/grade.c - `ringside grade`: parse the command line, and run the tests of each submission. */
#include "base/memory_check.h"
#include "base/process/interrupt.h"
#include "ctl/grade/grade_report.h"
#include "ctl/runner/junit.h"
#include "ctl/runner/result_print.h"
#include "ctl/runner/suite.h"
#include "ctl/subcommands.h"
#include "host/process/child.h"
#include "host/process/user_namespace.h"

#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { JOB_SECONDS_MAX = 600, MEMORY_BYTES = 1 << 30 };

struct path_list {
    const char **paths; /* has room for all arguments */
    size_t count;
};
struct grade {
    struct test_options options;
    struct path_list labs, adapters; /* the submissions; at most one list is used */
    struct plan_files plans;
    bool no_sandbox, no_extra_seeds;
    struct sandbox sandbox; /* what all submissions may read */

    struct grade_suite suite;
    struct test *tests; /* the same, for the loop */
    struct grade_report report;
    FILE *junit;            /* in memory */
    bool has_machine_error; /* the grades are incomplete, which decides the exit code */
};
/* The tests of one submission. */
struct grading {
    struct grade *grade;
    struct grade_runner runner;
    struct summary summary;
    struct junit_case *cases;
};

/* ---- the loop ---- */

static err_t run_job(void *context, const struct job *job, struct job_outcome *outcome)
{
    /* A cluster copies the last words of its nodes to stderr. The row quotes them safely. */
    int nowhere = open("/dev/null", O_WRONLY | O_CLOEXEC);
    CHECK(nowhere >= 0 && dup2(nowhere, STDERR_FILENO) >= 0);
    close(nowhere);

    struct grading *grading = context;
    return grade_run_job(&grading->runner, job, outcome);
}

static void leave(void *context)
{
    struct grading *grading = context;
    grade_runner_close(&grading->runner);
}

/* Keep the steps and the files of a failure for JUnit. */
static void keep_verdict(const struct grade_result *result, struct failure_list *failures)
{
    if (result->failed == NULL || failures->distinct_count == 0) return;

    size_t bytes;
    FILE *file = open_memstream(&failures->distinct->verdict, &bytes);
    CHECK_ALLOCATED(file);

    struct tap tap = tap_plain_text(file);
    result_print_failure(result->failed->id.text, result->failed, &tap);
    result_print_logs(&result->artifacts, &tap);
    result_print_recording(&result->artifacts, &tap);
    if (result->command[0] != '\0') tap_command(&tap, "to run it again", "%s", result->command);
    CHECK_ALLOCATING(fclose(file) == 0);
}

/* Keep what the exit code and JUnit need. */
static void keep_result(struct grading *grading, size_t index, const struct grade_result *result)
{
    grading->grade->has_machine_error |=
        caveat_list_find(&result->totals->caveats, CAVEAT_FAILED_STORAGE) != NULL;

    keep_verdict(result, &summary_test(&grading->summary, index)->failures);

    /* a test that was not checked earns no pass, so it must not look skipped */
    enum junit_status problem = result->verdict == GRADE_FAILED ? JUNIT_FAILED : JUNIT_ERROR;
    grading->cases[index] =
        junit_case(result->verdict == GRADE_PASSED ? JUNIT_PASSED : problem, result->reason);
}

static err_t end_test(void *context, size_t index, const struct job_outcome *worst)
{
    struct grading *grading = context;
    struct grade *grade = grading->grade;
    grade_demand_evidence(summary_test(&grading->summary, index));

    struct grade_result result = grade_result_of(&grade->suite, &grading->summary, index, worst);
    grade_name_command(&grading->runner, &grade->suite.tests[index], &result);
    grade_report_add(&grade->report, &grade->suite.tests[index], &result);
    keep_result(grading, index, &result);
    return ERR_OK;
}

static struct test test_of(const struct grade_test *test)
{
    bool only_elects = test->part == 'A';
    if (test->first_seed == 0)
        return (struct test){ test->name, .plan = &test->plan, .only_elects = only_elects,
                              .is_generated = test->is_built_in };

    return (struct test){ test->name,
                          .first_seed = test->first_seed,
                          .seed_step = 1,
                          .job_count = test->last_seed - test->first_seed + 1,
                          .only_elects = only_elects,
                          .is_generated = true };
}

static struct job_loop loop_of(struct grading *grading, const struct test *tests)
{
    struct job_loop loop = test_options_loop(&grading->grade->options, tests);
    loop.hang_ns = JOB_SECONDS_MAX * NS_PER_S;
    loop.name = "grade";
    loop.run = run_job;
    loop.leave = leave;
    loop.context = grading;
    return loop;
}

static err_t end_extra_seeds(void *context, size_t index, const struct job_outcome *worst)
{
    struct grading *extra = context;
    struct grade *grade = extra->grade;
    const struct grade_test *test = &extra->runner.suite->tests[index];

    struct grade_result result = grade_result_of_extra(extra->runner.suite, &extra->summary, worst);
    grade_name_command(&extra->runner, test, &result);
    grade_report_add_extra(&grade->report, test, &result);
    keep_result(extra, index, &result);

    /* they give no point, so CI counts them only if they keep the submission from passing */
    if (result.verdict != GRADE_PASSED)
        junit_write_suite(grade->junit, grade->options.shared.program.source, &extra->summary,
                          extra->cases);
    return ERR_OK;
}

static err_t run_extra_seeds(struct grading *grading)
{
    struct grade *grade = grading->grade;
    struct grade_test seeds = grade_extra_seeds(grade->suite.tests[grade->suite.count - 1].part);
    struct grade_suite suite = { &seeds, 1 };
    struct test test = test_of(&seeds);

    struct junit_case junit;
    struct grading extra = { grade, grading->runner,
                             test_options_summary(&grade->options, &test, 1), &junit };
    extra.runner.suite = &suite;

    struct job_loop loop = loop_of(&extra, &test);
    loop.order = ORDER_BY_TEST;
    loop.is_repeatable = true;
    loop.end_test = end_extra_seeds;
    err_t err = job_loop_run(&loop, &extra.summary);

    grading->summary.stop = extra.summary.stop;
    summary_free(&extra.summary);
    return err;
}

static err_t run_jobs(struct grading *grading)
{
    struct grade *grade = grading->grade;
    struct job_loop loop = loop_of(grading, grade->tests);
    loop.order = ORDER_SIDE_BY_SIDE;
    loop.end_test = end_test;

    err_t err = job_loop_run(&loop, &grading->summary);

    bool has_full_marks = err == ERR_OK && grade->report.submission.worst == GRADE_PASSED;
    bool wants_extra_seeds = grade->plans.count == 0 && !grade->no_extra_seeds;
    if (has_full_marks && wants_extra_seeds) err = run_extra_seeds(grading);

    grade_report_end(&grade->report, &grading->summary);
    return err;
}

/* ---- submissions ---- */

static struct grading begin_grading(struct grade *grade)
{
    size_t count = grade->suite.count;
    struct grading grading = { grade,
                               { &grade->suite, .skips_evidence = grade->report.is_summary &&
                                                                  grade->report.json == NULL },
                               test_options_summary(&grade->options, grade->tests, count),
                               xcalloc(count, sizeof(*grading.cases)) };
    for (int i = 0; i < GRADE_PARTS; i++) {
        grading.runner.parts[i] = grade->options.shared;
        grading.runner.parts[i].program.part = (char)('A' + i);
    }
    return grading;
}

static void end_grading(struct grading *grading)
{
    struct grade *grade = grading->grade;
    junit_write_suite(grade->junit, grade->options.shared.program.source, &grading->summary,
                      grading->cases);
    summary_free(&grading->summary);
    free(grading->cases);
}

/* Fail all tests for the reason in err_context(). */
static void fail_submission(struct grading *grading, const char *obstacle)
{
    struct grade *grade = grading->grade;
    for (size_t i = 0; i < grade->suite.count; i++)
        grading->cases[i] = junit_case(JUNIT_FAILED, err_context());
    grade_report_not_run(&grade->report, &grade->suite, &grading->summary, obstacle, err_context());
}

/* Allow the paths that the user has named. A lab's whole command would also have the letter of its
 * part, and a folder `A` may be another student's. */
static err_t allow_program(struct sandbox *sandbox, const struct shared_options *options,
                           const char *executable)
{
    if (!program_has(options->program.kind, RUNS_IN_OUR_PROGRAM))
        return sandbox_allow_command(sandbox, options->program.command);
    return sandbox_allow(sandbox, executable);
}

/* Run the tests with the given program, or with the command of --node if that is NULL. */
static err_t grade_program(struct grade *grade, const char *executable)
{
    struct grading grading = begin_grading(grade);
    struct shared_options *parts = grading.runner.parts;
    char *commands[GRADE_PARTS] = { 0 };
    for (int i = 0; i < GRADE_PARTS && executable != NULL; i++) {
        struct shared_options graded = parts[i]; /* printed commands must not have the argument */
        if (program_has(graded.program.kind, HAS_PARTS)) graded.program.arguments = "graded";
        parts[i].program.command = commands[i] = shared_options_go_command(&graded, executable);
    }

    struct sandbox sandbox =
        grade->sandbox; /* a copy, so that no submission can read another's program */
    for (size_t i = 0; i < sandbox.readable_count; i++)
        sandbox.readable[i] = xstrdup(sandbox.readable[i]);
    grade->report.sandbox = grading.runner.sandbox = grade->no_sandbox ? NULL : &sandbox;

    err_t err = grade->no_sandbox ? ERR_OK : allow_program(&sandbox, parts, executable);
    if (err == ERR_OK && grade_check_start(&grading.runner) != ERR_OK)
        fail_submission(&grading, "not started");
    else if (err == ERR_OK) err = run_jobs(&grading);

    grade->report.sandbox = NULL;
    sandbox_free(&sandbox);
    for (int i = 0; i < GRADE_PARTS; i++) free(commands[i]);
    end_grading(&grading);
    return err;
}

/* A command has no row that could say why it does not start. */
static err_t grade_node(struct grade *grade)
{
    const struct grade_submission *submission = &grade->report.submission;
    err_t err = grade_program(grade, NULL);
    return submission->obstacle != NULL ? err_set(ERR_DOWN, "%s", submission->reason) : err;
}

/* A submission that does not build gets a result. Only problems of this machine are errors. */
static err_t grade_folder(struct grade *grade)
{
    struct go_source source = shared_options_go_source(&grade->options.shared);
    source.is_untrusted = !grade->no_sandbox;
    grade_report_select(&grade->report, source.directory);

    char executable[PATH_MAX];
    err_t err = go_build(&source, executable);
    if (err != ERR_INPUT) return err == ERR_OK ? grade_program(grade, executable) : err;

    struct grading grading = begin_grading(grade);
    fail_submission(&grading, "not built");
    end_grading(&grading);
    return ERR_OK;
}

static err_t grade_folders(struct grade *grade, const struct path_list *folders)
{
    err_t err = ERR_OK;
    grade->report.is_summary = folders->count > 1;
    for (size_t i = 0; i < folders->count && err == ERR_OK; i++) {
        grade->options.shared.program.source = folders->paths[i];
        err = grade_folder(grade);
    }
    return err;
}

static err_t check_sandbox(void)
{
    static const char problem[] =
        "the sandbox is unavailable (if you trust the node, add --no-sandbox)";
    bool is_installed = sandbox_find_bubblewrap();
    if (child_check_sandbox(&(struct sandbox){ .memory_bytes = MEMORY_BYTES }) == ERR_OK)
        return ERR_OK;
    if (!is_installed) return err_prefix(ERR_SYSTEM, "%s", problem);

    char reason[512];
    snprintf(reason, sizeof(reason), "%s", err_context());
    return err_set(ERR_SYSTEM, "%s: %s; %s", problem, reason, user_namespace_repair());
}

static err_t grade_submissions(struct grade *grade)
{
    grade->report.program = &grade->options.shared.program;
    grade->report.tap = test_options_tap(&grade->options);
    grade->report.tap.style = TAP_BRIEF_TEXT; /* the totals are no TAP, even under prove(1) */
    grade->report.is_verbose = grade->options.is_verbose;
    grade->report.has_sandbox = !grade->no_sandbox;
    if (!grade->no_sandbox && check_sandbox() != ERR_OK) return ERR_SYSTEM;

    if (grade->labs.count > 0) return grade_folders(grade, &grade->labs);
    if (grade->adapters.count > 0) return grade_folders(grade, &grade->adapters);
    return grade_node(grade);
}

static err_t grade_with_json(struct grade *grade)
{
    const char *path = grade->options.json_path;
    if (path == NULL) return grade_submissions(grade);

    grade->report.json = output_open(path);
    err_t err = grade->report.json != NULL ? grade_submissions(grade) : ERR_OK;
    return output_close("--json", path, grade->report.json) == ERR_OK ? err : ERR_SYSTEM;
}

/* ---- the command line ---- */

static err_t parse_allow(const char *path, void *sandbox)
{
    return sandbox_allow(sandbox, path);
}

static err_t add_path(const char *path, void *context)
{
    struct path_list *list = context;
    list->paths[list->count++] = path;
    return ERR_OK;
}

/* A broken link counts as a folder, because one student's mistake must not end the grading. */
static bool is_folder(const char *path)
{
    struct stat status;
    return stat(path, &status) == 0 ? S_ISDIR(status.st_mode) : lstat(path, &status) == 0;
}

static err_t take_arguments(struct grade *grade, char **arguments, size_t count)
{
    struct shared_options *shared = &grade->options.shared;
    if (grade->labs.count > 0) shared_options_choose(shared, PROGRAM_COURSE, grade->labs.paths[0]);
    if (grade->adapters.count > 0)
        shared_options_choose(shared, PROGRAM_GO, grade->adapters.paths[0]);
    if (shared->chosen_kinds == 0 && count > 0 && file_kind_of(arguments[0]) == FILE_LAB)
        return file_kind_refuse(arguments[0], FILE_LAB, "a folder of plans", "grade");
    if (shared->chosen_kinds == 0)
        return err_set(ERR_INPUT, "expected --course DIR, --go DIR or --node COMMAND");

    struct path_list *folders = grade->labs.count > 0 ? &grade->labs : &grade->adapters;
    for (size_t i = 0; i < count; i++) {
        if (folders->count > 0 && is_folder(arguments[i])) add_path(arguments[i], folders);
        else if (plan_files_add(&grade->plans, &arguments[i], 1) != ERR_OK) return ERR_INPUT;
    }
    return shared_options_check_node(shared);
}

static err_t choose_tests(struct grade *grade)
{
    const struct plan_files *plans = &grade->plans;
    struct grade_suite *suite = &grade->suite;
    char part = grade->options.shared.program.part;
    if (part == 0) part = 'D';

    err_t err = ERR_OK;
    if (plans->count > 0) err = grade_suite_load(plans->paths, plans->count, part, suite);
    else *suite = grade_suite_built_in(part);
    if (err != ERR_OK) return err;

    grade->tests = xcalloc(suite->count, sizeof(*grade->tests));
    for (size_t i = 0; i < suite->count; i++) grade->tests[i] = test_of(&suite->tests[i]);
    test_options_select_jobs(&grade->options, grade->tests, suite->count);
    return ERR_OK;
}

static int grade_all(struct grade *grade)
{
    char *xml;
    size_t bytes;
    grade->junit = open_memstream(&xml, &bytes);
    CHECK_ALLOCATED(grade->junit);

    interrupt_catch();
    fputs(JUNIT_BEGIN, grade->junit);
    int code = grade_with_json(grade) == ERR_OK ? EXIT_OK : subcommand_fail("grade");
    fputs(code == EXIT_OK ? JUNIT_END : JUNIT_INCOMPLETE JUNIT_END, grade->junit);
    CHECK_ALLOCATING(fclose(grade->junit) == 0);

    const char *path = grade->options.junit_path;
    if (path != NULL && output_write("--junit", path, xml) != ERR_OK)
        code = subcommand_fail("grade");
    free(xml);
    return grade->has_machine_error ? EXIT_INPUT : MAX_OF(code, grade->report.code);
}

static int run(struct grade *grade, char **arguments, size_t count)
{
    err_t err = suite_begin(&grade->options);
    if (err == ERR_OK) err = take_arguments(grade, arguments, count);
    if (err == ERR_OK) err = choose_tests(grade);
    int code = err == ERR_OK ? grade_all(grade) : suite_fail("grade", &grade->options, NULL);

    free(grade->tests);
    grade_suite_free(&grade->suite);
    plan_files_free(&grade->plans);
    return code;
}

static const struct option_row option_rows[] = {
    { .heading = "What to test" },
    { INCLUDES(grade, options.shared, shared_options, node_option_rows) },
    /* here, these two can be repeated */
    { "course", PARSES(grade, labs, add_path) },
    { "go", PARSES(grade, adapters, add_path) },
    { INCLUDES(grade, options.shared, shared_options, race_option_rows) },
    { .heading = "Which runs" },
    { JOBS_OPTION(grade, options.workers,
                  "number of tests that run at once (default: one per allowed CPU)") },
    { "no-extra-seeds", 0, NULL,
      "do not search for a broken safety rule or a crash with 100 more seeds after all tests have "
      "passed",
      .brief = "skip the search that follows if all tests pass", SETS_FLAG(grade, no_extra_seeds) },
    { INCLUDES(grade, options, test_options, test_option_rows) },
    { "verbose", 'v', NULL, "also print the time and all notes of each test",
      SETS_FLAG(grade, options.is_verbose) },
    { .heading = "Sandbox" },
    { "allow", 0, "PATH",
      "let nodes read PATH, besides the files that COMMAND names; can be repeated",
      PARSES(grade, sandbox, parse_allow) },
    { "memory", 0, "SIZE", "memory limit for each node in the sandbox (default: 1G)",
      SETS_BYTES(grade, sandbox.memory_bytes) },
    { "no-sandbox", 0, NULL,
      "run the compiler and the nodes with all your permissions, and without limits",
      .brief = "trust the program, and run it without a sandbox", SETS_FLAG(grade, no_sandbox) },
    { 0 },
};

const struct syntax grade_syntax = {
    "[DIR...] [PLAN...]",
    "Grade a Raft implementation in a sandbox: elections (part A), the log (B), persistence "
    "(C) and snapshots (D).\v"
    "With --course or --go, each further DIR is another submission, and each submission gets one "
    "row. If you name plans, they replace the built-in plans and seeds. With --node, PLAN can also "
    "be a folder of plans.\n\n"
    "A test is \"not checked\" if the node does not report the state that the test needs. The exit "
    "code is 0 only if all tests pass, and no extra seed breaks a safety rule. If a test fails, "
    "Ringside saves a recording and the stderr "
    "of all nodes in $TMPDIR or /tmp." EXIT_CODES_HELP,
    0,
    INT_MAX,
    .examples = { "ringside grade --node ./my-raft.py", "ringside grade --course src/raft --part B",
                  "ringside grade --json scores.json --course submissions/*" },
    .options = option_rows,
    .offer = OFFER_FILES,
    .reads = FILE_PLAN,
};

/* If the value of --json was forgotten, a submission takes its place. If that is a broken link, the
 * student must not get to choose which file Ringside creates. */
static bool check_json_path(struct test_options *options, bool is_first_mistake)
{
    const char *path = options->json_path;
    if (path == NULL || strcmp(path, "-") == 0 || !is_folder(path)) return true;

    options->json_path = NULL;
    err_set(ERR_INPUT, "--json %.512s: a broken link (expected a file to write)", path);
    if (is_first_mistake) subcommand_fail("grade");
    return false;
}

int grade_main(int argc, char **argv)
{
    struct grade grade = { test_options_default(), .sandbox.memory_bytes = MEMORY_BYTES };
    grade.options.keeps_tests_open = true; /* each result points to its totals */
    struct path_list *lists[] = { &grade.labs, &grade.adapters };
    for (size_t i = 0; i < COUNT(lists); i++)
        lists[i]->paths = xcalloc((size_t)argc, sizeof(char *));

    int first = options_parse(&grade_syntax, &grade, argc, argv);
    if (!check_json_path(&grade.options, first >= 0)) first = -1;
    int code = first < 0 ? suite_refuse(&grade.options)
                         : run(&grade, argv + first, (size_t)(argc - first));
    for (size_t i = 0; i < COUNT(lists); i++) free(lists[i]->paths);
    sandbox_free(&grade.sandbox);
    return code;
}
