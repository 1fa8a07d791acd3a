/* ctl/grade.c - `ringside grade`: parse the command line, and run each test in its own process. */
#include "base/spawn.h"
#include "ctl/grade/grade_report.h"
#include "ctl/options/shared_options.h"
#include "ctl/subcommands.h"
#include "host/process/child.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum { TEST_SECONDS_MAX = 600, JOBS_MAX = 1024, MEMORY_BYTES = 1 << 30 };

struct path_list {
    const char **paths; /* has room for all arguments */
    size_t count;
};
struct grade {
    struct shared_options shared;
    struct path_list labs, adapters; /* the submissions; at most one list is used */
    struct path_list plans;
    bool no_sandbox;
    uint32_t jobs;
    struct jail jail;            /* what all submissions may read */
    char *commands[GRADE_PARTS]; /* the current submission's command for each part */
    struct grade_suite suite;
    struct grade_report report;
};
/* The process of one test. This struct is in shared memory. */
struct worker {
    const struct grade *grade;
    const struct grade_test *test;
    pid_t pid; /* 0 unless the test is running */
    uint64_t started_ns;
    struct grade_result result;
};

/* ---- running ---- */

static int run_worker(void *context)
{
    struct worker *worker = context;
    const struct grade *grade = worker->grade;
    bool names_no_files = grade->report.is_summary && !grade->report.is_json;
    struct grade_subject subject = { grade->shared, grade->report.jail, names_no_files };
    subject.options.subject.part = worker->test->part;
    subject.options.subject.command = grade->commands[worker->test->part - 'A'];

    /* A cluster copies the last words of its nodes to stderr. The row quotes them safely. */
    int nowhere = open("/dev/null", O_WRONLY | O_CLOEXEC);
    if (nowhere < 0 || dup2(nowhere, STDERR_FILENO) < 0) return EXIT_INPUT;

    alarm(TEST_SECONDS_MAX);
    grade_run(worker->test, &subject, &worker->result);
    return EXIT_OK;
}

static err_t start_worker(const struct grade *grade, size_t index, struct worker *worker)
{
    pid_t pid; /* private, because the child also stores the result of fork() */
    *worker = (struct worker){ grade, &grade->suite.tests[index], .started_ns = real_now_ns() };
    err_t err = process_start("ringside-grade", run_worker, worker, &pid);
    worker->pid = pid;
    return err;
}

static void finish_worker(struct worker *worker, int status)
{
    worker->pid = 0;
    worker->result.seconds = (double)(real_now_ns() - worker->started_ns) / NS_PER_S;
    if (status == 0) return;

    bool is_late = WIFSIGNALED(status) && WTERMSIG(status) == SIGALRM;
    grade_result_fail(&worker->result, is_late ? "the test did not finish within 10 minutes"
                                               : "Ringside's process for this test died");
}

static void wait_for_worker(struct worker *workers, size_t count)
{
    for (;;) {
        int status;
        pid_t pid = (pid_t)TEMP_FAILURE_RETRY(wait(&status));
        CHECK(pid > 0);

        for (size_t i = 0; i < count; i++) {
            if (workers[i].pid != pid) continue;
            finish_worker(&workers[i], status);
            return;
        }
    }
}

/* Keep `jobs` tests running, and print their rows in order. */
static err_t run_workers(struct grade *grade, struct worker *workers)
{
    size_t count = grade->suite.count, started = 0, printed = 0;
    for (size_t finished = 0; finished < count; finished++) {
        for (; started < MIN_OF(count, finished + grade->jobs); started++) {
            err_t err = start_worker(grade, started, &workers[started]);
            if (err != ERR_OK) return err;
        }

        wait_for_worker(workers, started);
        for (; printed < started && workers[printed].pid == 0; printed++)
            grade_report_add(&grade->report, workers[printed].test, &workers[printed].result);
    }
    return ERR_OK;
}

static err_t run_suite(struct grade *grade)
{
    size_t bytes = grade->suite.count * sizeof(struct worker);
    void *workers = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (workers == MAP_FAILED) return err_set(ERR_SYSTEM, "mmap: %s", strerror(errno));

    grade_report_begin(&grade->report);
    err_t err = run_workers(grade, workers);
    if (err == ERR_OK) grade_report_end(&grade->report);

    munmap(workers, bytes);
    return err;
}

/* ---- submissions ---- */

/* Run the suite with `commands`, and free them. */
static err_t run_commands(struct grade *grade)
{
    struct jail jail = grade->jail; /* a copy, so that no submission can read another's program */
    for (size_t i = 0; i < jail.readable_count; i++) jail.readable[i] = xstrdup(jail.readable[i]);
    grade->report.jail = grade->no_sandbox ? NULL : &jail;

    err_t err = grade->no_sandbox ? ERR_OK : jail_allow_command(&jail, grade->commands[0]);
    if (err == ERR_OK) err = run_suite(grade);

    grade->report.jail = NULL;
    jail_free(&jail);
    for (int i = 0; i < GRADE_PARTS; i++) free(grade->commands[i]);
    return err;
}

static err_t grade_node(struct grade *grade)
{
    err_t err = child_check_path(grade->shared.subject.command);
    if (err != ERR_OK) return err;

    for (int i = 0; i < GRADE_PARTS; i++)
        grade->commands[i] = xstrdup(grade->shared.subject.command);
    return run_commands(grade);
}

/* A submission that does not build gets a result. Only problems of this machine are errors. */
static err_t grade_folder(struct grade *grade)
{
    struct shared_options options = grade->shared;
    struct go_source source = shared_options_go_source(&options);
    source.is_untrusted = !grade->no_sandbox;
    grade_report_select(&grade->report, source.directory);

    char program[PATH_MAX];
    err_t err = go_build(&source, program);
    if (err == ERR_INPUT) {
        grade_report_not_built(&grade->report, &grade->suite, err_context());
        return ERR_OK;
    }
    if (err != ERR_OK) return err;

    for (int i = 0; i < GRADE_PARTS; i++) {
        options.subject.part = (char)('A' + i);
        grade->commands[i] = shared_options_go_command(&options, program);
    }
    return run_commands(grade);
}

static err_t grade_folders(struct grade *grade, const struct path_list *folders)
{
    err_t err = ERR_OK;
    grade->report.is_summary = folders->count > 1;
    for (size_t i = 0; i < folders->count && err == ERR_OK; i++) {
        grade->shared.subject.source = folders->paths[i];
        err = grade_folder(grade);
    }
    return err;
}

static err_t grade_submissions(struct grade *grade)
{
    signal(SIGCHLD, SIG_DFL); /* wait() fails if the caller has ignored this signal */
    grade->report.has_sandbox = !grade->no_sandbox;
    if (!grade->no_sandbox &&
        child_check_jail(&(struct jail){ .memory_bytes = MEMORY_BYTES }) != ERR_OK)
        return err_prefix(ERR_SYSTEM,
                          "the sandbox is unavailable (if you trust the node, add --no-sandbox)");

    if (grade->labs.count > 0) return grade_folders(grade, &grade->labs);
    if (grade->adapters.count > 0) return grade_folders(grade, &grade->adapters);
    return grade_node(grade);
}

/* ---- the command line ---- */

static err_t parse_allow(const char *path, void *jail)
{
    return jail_allow(jail, path);
}

static err_t add_path(const char *path, void *context)
{
    struct path_list *list = context;
    list->paths[list->count++] = path;
    return ERR_OK;
}

/* Return the options that select a node, changed so that --course and --go can be repeated. */
static struct option_rows submission_option_rows(struct grade *grade)
{
    struct option_rows rows = node_option_rows(&grade->shared);
    for (struct option_row *row = rows.row; row < rows.row + COUNT(rows.row); row++) {
        if (row->name == NULL) break;
        bool is_lab = strcmp(row->name, "course") == 0;
        if (!is_lab && strcmp(row->name, "go") != 0) continue;

        row->context = is_lab ? &grade->labs : &grade->adapters;
        row->parse = add_path;
    }
    return rows;
}

/* A broken link counts as a folder, because one student's mistake must not end the grading. */
static bool is_folder(const char *path)
{
    struct stat status;
    return stat(path, &status) == 0 ? S_ISDIR(status.st_mode) : lstat(path, &status) == 0;
}

static err_t take_arguments(struct grade *grade, char **arguments, size_t count)
{
    struct shared_options *shared = &grade->shared;
    if (grade->labs.count > 0) shared_options_choose(shared, SUBJECT_COURSE, grade->labs.paths[0]);
    if (grade->adapters.count > 0)
        shared_options_choose(shared, SUBJECT_GO, grade->adapters.paths[0]);
    if (shared->chosen_kinds == 0)
        return err_set(ERR_INPUT, "expected --course DIR, --go DIR or --node COMMAND");

    struct path_list *folders = grade->labs.count > 0 ? &grade->labs : &grade->adapters;
    for (size_t i = 0; i < count; i++) {
        bool is_submission = folders->count > 0 && is_folder(arguments[i]);
        add_path(arguments[i], is_submission ? folders : &grade->plans);
    }
    return shared_options_check_node(shared);
}

static err_t choose_tests(struct grade *grade)
{
    const struct path_list *plans = &grade->plans;
    char part = (char)(grade->shared.subject.part != 0 ? grade->shared.subject.part : 'D');
    if (plans->count > 0) return grade_suite_load(plans->paths, plans->count, part, &grade->suite);

    grade->suite = grade_suite_built_in(part);
    return ERR_OK;
}

static int run(struct grade *grade, char **arguments, size_t count)
{
    err_t err = take_arguments(grade, arguments, count);
    if (err == ERR_OK) err = choose_tests(grade);
    if (err == ERR_OK) err = grade_submissions(grade);

    grade_suite_free(&grade->suite);
    return err == ERR_OK ? grade->report.code : subcommand_fail("grade");
}

int grade_main(int argc, char **argv)
{
    static const struct syntax syntax = {
        "[DIR...] [PLAN...]",
        "Grade a Raft implementation in a sandbox: elections (part A), the log (B), persistence "
        "(C) and snapshots (D). PLAN replaces the built-in plans and seeds.\v"
        "With --course or --go, each further DIR is another submission, and each submission gets "
        "one row. "
        "A test is \"not checked\" if the node does not report the state that the test needs. The "
        "exit code is 0 only if all tests pass. If a test fails, a recording and the stderr of all "
        "nodes are kept in $TMPDIR or /tmp." EXIT_CODES_HELP,
        0, INT_MAX,
        .examples = { "ringside grade --node ./my-raft.py",
                      "ringside grade --course src/raft --part B",
                      "ringside grade --json --course submissions/*" }
    };
    long cpus = sysconf(_SC_NPROCESSORS_ONLN);
    struct grade grade = { .jobs = (uint32_t)MAX_OF(cpus, 1), .jail.memory_bytes = MEMORY_BYTES };
    struct path_list *lists[] = { &grade.labs, &grade.adapters, &grade.plans };
    for (size_t i = 0; i < COUNT(lists); i++)
        lists[i]->paths = xcalloc((size_t)argc, sizeof(char *));

    const struct option_rows node = submission_option_rows(&grade);
    const struct option_row rows[] = {
        { .heading = "What to test" },
        { .table = node.row },
        { .heading = "Output" },
        { "json", 'j', NULL, "print one JSON object per line", .flag = &grade.report.is_json },
        { .heading = "Other options" },
        { "jobs", 0, "N", "number of tests that run at once (default: one for each CPU)",
          .number32 = &grade.jobs, .low = 1, .high = JOBS_MAX },
        { .heading = "Sandbox" },
        { "allow", 0, "PATH",
          "let nodes read PATH, besides the files that COMMAND names; repeatable",
          .parse = parse_allow, .context = &grade.jail },
        { "memory", 0, "SIZE", "memory limit for each node in the sandbox (default: 1G)",
          .bytes = &grade.jail.memory_bytes },
        { "no-sandbox", 0, NULL,
          "run the compiler and the nodes with all your permissions, and without limits",
          .flag = &grade.no_sandbox },
        { 0 },
    };

    int first = options_parse(&syntax, rows, argc, argv);
    int code = first < 0 ? EXIT_INPUT : run(&grade, argv + first, (size_t)(argc - first));
    for (size_t i = 0; i < COUNT(lists); i++) free(lists[i]->paths);
    jail_free(&grade.jail);
    return code;
}
