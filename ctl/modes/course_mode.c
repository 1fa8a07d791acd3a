/* ctl/modes/course_mode.c - builds a program for each package with selected tests, and starts it
 * once for each test and seed. */
#include "ctl/modes/course_mode.h"

#include "base/control_character.h"
#include "base/process/interrupt.h"
#include "base/process/spawn.h"
#include "ctl/modes/failure_search.h"
#include "ctl/subcommands.h"
#include "host/process/panic_scanner.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>
#include <xxhash.h>

enum { LOG_BYTES_MAX = 256 << 20, STOP_POLL_MS = 100 };

struct course {
    json_t *list; /* from go_list_tests(); it owns the names */
    size_t count;
    struct test *tests;
    char (*programs)[PATH_MAX]; /* for each test */
};

/* ---- one run ---- */

struct test_run {
    const char *program, *name;
    uint64_t seed;
    FILE *log;                     /* for the output, or NULL */
    struct node_trial *trial;      /* or NULL */
    struct warning_list *warnings; /* or NULL */
    bool (*stopped)(void);         /* ends the process early */

    /* The rest is set by run_test(). */
    struct violation violation; /* its reason is VIOLATION_NONE if the test has passed */
    uint64_t hash, virtual_ms;
    bool is_skipped;
};

static struct test_run test_run_of(const struct suite *suite, const struct test *test,
                                   uint64_t seed)
{
    const struct course *course = suite->context;
    return (struct test_run){ course->programs[test - course->tests], test->name, seed,
                              .stopped = interrupt_has_arrived };
}

_Noreturn static void exec_test(const struct test_run *run, int result_fd, int output_fd)
{
    json_t *request = json_pack("{ss,sI,sb}", "test", basename(run->name), "seed",
                                (json_int_t)run->seed, "keeps_files", run->log != NULL);
    struct trial_share share = node_trial_start(run->trial);
    if (run->trial != NULL)
        json_object_set_new(request, "trial",
                            json_pack("{sI,sI,sI}", "Preemptions", (json_int_t)share.preemptions,
                                      "Order", (json_int_t)share.order, "OrderAt",
                                      (json_int_t)share.order_ns));

    setenv("RINGSIDE_TEST", json_dumps(request, JSON_COMPACT), 1);
    setenv("GOMAXPROCS", "1", 1);

    dup2(result_fd, STDOUT_FILENO);
    dup2(output_fd, STDERR_FILENO);
    if (freopen("/dev/null", "r", stdin) != NULL) execl(run->program, run->program, NULL);
    perror(run->program);
    _exit(EXIT_FAILURE);
}

/* Return 0 at the end of the output, or if the run is stopped. */
static ssize_t read_or_stop(const struct test_run *run, int fd, char *text, size_t size)
{
    while (!run->stopped())
        if (poll(&(struct pollfd){ fd, .events = POLLIN }, 1, STOP_POLL_MS) > 0)
            return read(fd, text, size);
    return 0;
}

static void read_output(const struct test_run *run, int fd, struct panic_scanner *scanner)
{
    FILE *log = run->log;
    char text[1 << 16];
    size_t total = 0;
    for (ssize_t length; (length = read_or_stop(run, fd, text, sizeof(text))) > 0;) {
        panic_scanner_add(scanner, text, (size_t)length);
        total += (size_t)length;
        if (log != NULL && total <= LOG_BYTES_MAX) fwrite(text, 1, (size_t)length, log);
    }

    if (log != NULL && total > LOG_BYTES_MAX) fputs("\nringside: the rest is omitted\n", log);
}

/* `place` and `deadlock` may be "". They don't affect the failure's ID (FI1). */
static void set_failure(struct test_run *run, const char *place, const char *message,
                        const char *deadlock)
{
    struct violation *violation = &run->violation;
    uint64_t signature = XXH64(run->name, strlen(run->name), panic_signature(message, ""));
    *violation = VIOLATION(TEST_FAILED, .signature = signature);
    snprintf(violation->subject, sizeof(violation->subject), "%s", run->name);

    struct out out = { violation->detail, sizeof(violation->detail), 0 };
    if (place[0] != '\0') out_add(&out, "%s: ", place);
    out_add(&out, "%.400s", message);
    if (deadlock[0] != '\0') out_add(&out, "; the cause may be a %s", deadlock);
    violation_sanitize(violation);
}

static void unpack_preemptions(struct node_trial *trial, json_t *list)
{
    struct node_note note = { NOTE_PREEMPTION, .start = node_trial_start(trial).start };
    size_t i;
    json_t *pair;
    json_array_foreach (list, i, pair) {
        const char *place;
        json_int_t time_ns;
        if (json_unpack(pair, "[sI]", &place, &time_ns) != 0) continue;

        note.time_ns = (uint64_t)time_ns;
        snprintf(note.place, sizeof(note.place), "%s", place);
        text_replace_controls(note.place);
        node_trial_add(trial, &note);
    }
}

/* Return false if `result` is NULL or invalid. host/go/testing/main.go defines it. */
static bool unpack_result(struct test_run *run, json_t *result)
{
    const char *failure, *place, *deadlock;
    json_int_t hash, virtual_ms;
    int is_skipped;
    if (json_unpack(result, "{ss,ss,ss,sb,sI,sI}", "failure", &failure, "place", &place, "deadlock",
                    &deadlock, "skipped", &is_skipped, "hash", &hash, "virtual_ms",
                    &virtual_ms) != 0)
        return false;

    run->hash = (uint64_t)hash;
    run->virtual_ms = (uint64_t)virtual_ms;
    run->is_skipped = is_skipped;
    if (run->trial != NULL) unpack_preemptions(run->trial, json_object_get(result, "preemptions"));
    if (failure[0] != '\0') set_failure(run, place, failure, deadlock);

    size_t i;
    json_t *warnings = json_object_get(result, "warnings"), *warning;
    json_array_foreach (warnings, i, warning)
        if (json_is_string(warning) && run->warnings != NULL)
            warning_list_quote(run->warnings, false, json_string_value(warning));
    return true;
}

/* json_loadfd() would read single bytes. */
static size_t read_block(void *buffer, size_t size, void *fd)
{
    return (size_t)read(*(int *)fd, buffer, size);
}

static err_t run_process(struct test_run *run, int result_fd)
{
    int output[2], status = 0;
    if (pipe2(output, O_CLOEXEC) != 0) return err_set(ERR_SYSTEM, "pipe: %s", strerror(errno));
    pid_t pid = process_fork();
    if (pid == 0) exec_test(run, result_fd, output[1]);
    err_t err = pid > 0 ? ERR_OK : err_set(ERR_SYSTEM, "fork: %s", strerror(errno));

    struct panic_scanner scanner = { 0 };
    close(output[1]);
    read_output(run, output[0], &scanner);
    close(output[0]);
    if (err != ERR_OK) return err;

    if (run->stopped()) {
        process_kill(&pid);
        return interrupt_has_arrived() ? interrupt_check() : err_set(ERR_TIMEOUT, "out of time");
    }
    TEMP_FAILURE_RETRY(waitpid(pid, &status, 0));
    if (process_check_killer(run->name, status) != ERR_OK) return ERR_SYSTEM;

    lseek(result_fd, 0, SEEK_SET);
    json_t *result = json_load_callback(read_block, &result_fd, JSON_ALLOW_NUL, NULL);
    if (!unpack_result(run, result))
        set_failure(run, "the process ended early",
                    WIFSIGNALED(status) ? strsignal(WTERMSIG(status)) : scanner.reason, "");
    json_decref(result);
    return ERR_OK;
}

/* Each run has its own process (OT1). */
static err_t run_test(struct test_run *run)
{
    int result_fd = memfd_create("result", MFD_CLOEXEC);
    if (result_fd < 0) return err_set(ERR_SYSTEM, "memfd_create: %s", strerror(errno));

    err_t err = run_process(run, result_fd);
    close(result_fd);
    return err;
}

static err_t run_test_twice(struct test_run *run)
{
    struct test_run first = *run;
    err_t err = run_test(&first);
    if (err == ERR_OK) err = run_test(run);
    if (err != ERR_OK || first.hash == run->hash) return err;

    run->violation = (struct violation){ .reason = VIOLATION_RUNS_DIFFER };
    snprintf(run->violation.detail, sizeof(run->violation.detail),
             "%s has the hashes %016llx and %016llx", run->name, U(first.hash), U(run->hash));
    return ERR_OK;
}

/* ---- the mode ---- */

static err_t run_job(const struct suite *suite, const struct job *job, struct tap *steps,
                     struct job_outcome *outcome)
{
    UNUSED(steps);
    struct test_run run = test_run_of(suite, job->test, job->seed);
    run.warnings = &outcome->warnings;
    err_t err = suite->options->runs_twice ? run_test_twice(&run) : run_test(&run);
    if (err != ERR_OK) return err;

    struct run_result *result = &outcome->result;
    *result = (struct run_result){ .end = PLAN_DONE,
                                   .hash = run.hash,
                                   .ignored = suite->options->shared.ignored };
    result->counts[COUNT_VIRTUAL_MS] = run.virtual_ms;
    outcome->is_skipped = run.is_skipped;
    if (run.violation.reason != VIOLATION_NONE) run_result_set_unsafe(result, &run.violation);

    /* the tester does not say whether a failure concerns safety */
    if (result->violation.reason == VIOLATION_TEST_FAILED) result->end = PLAN_UNMET;
    return ERR_OK;
}

/* Run a failed test again, to keep its output. */
static void save_log(struct test_run *run, const struct failed_seed *failure, struct tap *tap)
{
    char path[ARTIFACT_PATH_MAX];
    run->log = artifact_open("test", ".log", path);
    err_t err = run_test(run);
    bool has_failed = run->violation.reason != VIOLATION_NONE;
    if (run->log != NULL) {
        if (has_failed) fprintf(run->log, "FAIL: %s\n", violation_describe(&run->violation).text);
        artifact_close(run->log, path);
    }

    bool repeats = failure_id_equals(failure_id_of(&run->violation), failure->id.text);
    if (err == ERR_OK && !repeats && failure->kind == FAILURE_TEST_FAILED)
        tap_comment(tap, "the test %s when it runs again, so it is not deterministic",
                    has_failed ? "fails differently" : "passes");
    tap_comment(tap, "output: %s", err == ERR_OK ? path : err_context());
}

static bool test_fails(void *context, struct node_trial *trial)
{
    const struct test_run *failed = context;
    struct test_run run = { failed->program, failed->name, failed->seed, .trial = trial,
                            .stopped = failed->stopped };
    if (run_test(&run) != ERR_OK || run.violation.reason == VIOLATION_NONE) return false;
    return failure_id_equals(failure_id_of(&run.violation), failure_id_of(&failed->violation).text);
}

static err_t explain(const struct suite *suite, const struct failure_case *failure, struct tap *tap)
{
    const struct failed_seed *failed = failure->failed;
    struct test_run run = test_run_of(suite, failure->test, failed->seed);
    failed_seed_print(failed, tap);
    if (failed->kind != FAILURE_SIMULATOR_HUNG && !interrupt_has_arrived())
        save_log(&run, failed, tap);

    if (run.violation.reason != VIOLATION_NONE && !suite->options->skips_blame) {
        run.stopped = search_begin_blame(suite->until_ns, tap);
        struct blame blame = blame_find(
            &(struct failed_run){ &run.violation, test_fails, &run, .stopped = run.stopped });
        search_end_blame(&blame, tap);
    }

    tap_labeled(tap, TAP_BOLD, "to run it again", "%s", failure->command);
    return ERR_OK;
}

/* ---- building ---- */

static err_t build_tests(struct course *course, const char *directory, const char *pattern)
{
    err_t err = go_list_tests(directory, pattern, &course->list);
    if (err != ERR_OK) return err;

    course->count = json_array_size(course->list);
    course->tests = xcalloc(course->count, sizeof(*course->tests));
    course->programs = xcalloc(course->count, sizeof(*course->programs));

    const char *built = "";
    for (size_t i = 0; i < course->count && err == ERR_OK; i++) {
        struct go_source source = { .kind = "tests" };
        CHECK(json_unpack(json_array_get(course->list, i), "{ss,ss}", "name",
                          &course->tests[i].name, "folder", &source.directory) == 0);

        if (strcmp(source.directory, built) != 0) err = go_build(&source, course->programs[i]);
        else memcpy(course->programs[i], course->programs[i - 1], PATH_MAX);
        built = source.directory;
    }
    return err;
}

int course_mode_run(const struct test_options *options, const char *pattern)
{
    static const struct test_mode mode = { .is_foreign = true, .run = run_job, .explain = explain };
    struct course course = { 0 };
    struct suite suite = { "sim", options, &mode, .context = &course };
    const char *directory = options->shared.subject.source;

    err_t err = build_tests(&course, directory, pattern);
    if (err != ERR_OK) err_prefix(err, "--course %s", directory);
    int code =
        err == ERR_OK ? suite_run(&suite, course.tests, course.count) : subcommand_fail("sim");

    json_decref(course.list);
    free(course.tests);
    free(course.programs);
    return code;
}
