/* ctl/modes/course_mode.c - builds a program for each package with selected tests, and starts it
 * once for each test and seed. */
#include "ctl/modes/course_mode.h"

#include "base/control_character.h"
#include "base/process/interrupt.h"
#include "base/process/spawn.h"
#include "base/raft/preset.h"
#include "base/words/violation_text.h"
#include "ctl/modes/course_feed.h"
#include "ctl/modes/debug_run.h"
#include "ctl/modes/failure_search.h"
#include "ctl/options/usage.h"
#include "ctl/runner/printer.h"
#include "ctl/runner/races.h"
#include "ctl/runner/result_print.h"
#include "ctl/runner/steps_output.h"
#include "replay/explain/last_steps/step_search.h"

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

enum { STOP_POLL_MS = 100, MESSAGE_BYTES_MAX = 400, WAITS_MAX = 8 };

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
    const struct ignore_list *ignored;
    bool (*stopped)(void); /* ends the process early */

    /* Each of these may be NULL. */
    FILE *log;                 /* for the timeline */
    struct recorder *recorder; /* zeroed; it is opened when a peer starts */
    const struct export_options *exports;
    struct node_trial *trial;
    const struct course_findings *suspect; /* the trial only follows the peers of its broken rule */
    struct caveat_list *caveats;
    struct race_list *races;
    struct debugger *debugger;

    /* The rest is set by run_test(). */
    pid_t pid;
    int resume_fd; /* the test waits for the debugger until this is closed */
    err_t recorder_err;
    struct violation violation; /* its reason is VIOLATION_NONE if the test has passed */
    struct course_findings findings;
    uint64_t hash, virtual_ms;
    bool is_skipped, has_panicked;
    bool only_elects;           /* see struct coverage */
    bool may_have_stalled;      /* the tester has complained, and no deadlock explains that */
    char waits[WAITS_MAX][256]; /* each says where some goroutines wait; the rest are "" */
};

static struct test_run test_run_of(const struct suite *suite, const struct test *test,
                                   uint64_t seed)
{
    const struct course *course = suite->context;
    return (struct test_run){ course->programs[test - course->tests], test->name, seed,
                              &suite->options->shared.ignored, .stopped = interrupt_has_arrived };
}

/* host/go/testing/main.go defines the request. */
static json_t *request_of(const struct test_run *run)
{
    json_t *request = json_pack("{ss,sI,sb}", "test", basename(run->name), "seed",
                                (json_int_t)run->seed, "keeps_files", run->log != NULL);
    struct trial_share share = node_trial_start(run->trial);
    if (run->suspect != NULL) {
        json_object_set_new(request, "has_witnesses", json_true());
        json_object_set_new(request, "until_ns", json_integer((json_int_t)run->suspect->broken_ns));
    } else if (run->trial != NULL) {
        json_object_set_new(request, "trial",
                            json_pack("{sI,sI,sI}", "Preemptions", (json_int_t)share.preemptions,
                                      "Order", (json_int_t)share.order, "OrderAt",
                                      (json_int_t)share.order_ns));
    }

    if (run->debugger != NULL)
        json_object_set_new(request, "debug_ns", json_integer((json_int_t)run->debugger->time_ns));
    return request;
}

[[noreturn]] static void exec_test(const struct test_run *run, const int fds[3])
{
    setenv("RINGSIDE_TEST", json_dumps(request_of(run), JSON_COMPACT), 1);
    setenv("GOMAXPROCS", "1", 1);
    if (run->debugger != NULL) debugger_allow();

    for (int i = 0; i < 3; i++) dup2(fds[i], i);
    execl(run->program, run->program, NULL);
    perror(run->program);
    _exit(EXIT_FAILURE);
}

static struct recorder *open_recorder(void *context, uint32_t peers)
{
    struct test_run *run = context;
    struct recording_header header = { .slots = peers,
                                       .is_simulated = true,
                                       .program = PROGRAM_COURSE,
                                       .seed = run->seed,
                                       .settings = preset_settings("lab") };
    header.settings.voters = peers;
    snprintf(header.name, sizeof(header.name), "%s", run->name);
    if (run->recorder == NULL) return NULL;

    run->recorder_err = recorder_open(run->recorder, &header, run->exports);
    return run->recorder_err == ERR_OK ? run->recorder : NULL;
}

static void resume(struct test_run *run)
{
    if (run->resume_fd >= 0) close(run->resume_fd);
    run->resume_fd = -1;
}

static void attach_debugger(void *context)
{
    struct test_run *run = context;
    if (run->debugger != NULL && run->debugger->pid == 0) debugger_attach(run->debugger, run->pid);
    resume(run);
}

/* Return 0 at the end of the output, or if the run is stopped. */
static ssize_t read_or_stop(const struct test_run *run, int fd, char *text, size_t size)
{
    while (!run->stopped())
        if (poll(&(struct pollfd){ fd, .events = POLLIN }, 1, STOP_POLL_MS) > 0)
            return read(fd, text, size);
    return 0;
}

static void read_output(const struct test_run *run, int fd, struct course_feed *feed)
{
    char text[1 << 16];
    for (ssize_t length; (length = read_or_stop(run, fd, text, sizeof(text))) > 0;)
        course_feed_add(feed, text, (size_t)length);
}

/* `place` and `deadlock` may be "". They don't affect the failure's ID (FI1). */
static void set_failure(struct test_run *run, const char *place, const char *message,
                        const char *deadlock)
{
    struct violation *violation = &run->violation;
    uint64_t signature = XXH64(run->name, strlen(run->name), panic_signature(message, ""));
    *violation = VIOLATION(TEST_FAILED, .signature = signature);
    snprintf(violation->headline, sizeof(violation->headline), "%s", run->name);

    struct out out = { violation->detail, sizeof(violation->detail), 0 };
    if (place[0] != '\0') out_add(&out, "%s: ", place);
    course_feed_add_excerpt(&out, message, MESSAGE_BYTES_MAX);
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

static void unpack_warnings(const struct test_run *run, json_t *list, enum caveat_kind kind)
{
    size_t i;
    json_t *text;
    json_array_foreach (list, i, text)
        if (json_is_string(text) && run->caveats != NULL)
            caveat_quote(run->caveats, kind, json_string_value(text));
}

static void unpack_waits(struct test_run *run, const json_t *list)
{
    for (size_t i = 0; i < WAITS_MAX; i++) {
        const char *text = json_string_value(json_array_get(list, i));
        snprintf(run->waits[i], sizeof(run->waits[i]), "%s", text != NULL ? text : "");
        text_replace_controls(run->waits[i]);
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
    run->has_panicked = json_is_true(json_object_get(result, "panicked"));
    run->only_elects = json_is_true(json_object_get(result, "only_elects"));
    if (run->trial != NULL && run->suspect == NULL)
        unpack_preemptions(run->trial, json_object_get(result, "preemptions"));

    if (run->races != NULL && !race_list_add_json(run->races, json_object_get(result, "races")))
        return false;

    if (failure[0] != '\0') set_failure(run, place, failure, deadlock);
    run->may_have_stalled = failure[0] != '\0' && place[0] != '\0' && deadlock[0] == '\0';

    unpack_waits(run, json_object_get(result, "waits"));
    unpack_warnings(run, json_object_get(result, "warnings"), CAVEAT_PROGRAM_WARNING);
    unpack_warnings(run, json_object_get(result, "notes"), CAVEAT_PROGRAM_NOTE);
    return true;
}

/* json_loadfd() would read single bytes. */
static size_t read_block(void *buffer, size_t size, void *fd)
{
    return (size_t)read(*(int *)fd, buffer, size);
}

static err_t run_process(struct test_run *run, int result_fd, struct course_feed *feed)
{
    int input[2], output[2], status = 0;
    if (pipe2(input, O_CLOEXEC) != 0 || pipe2(output, O_CLOEXEC) != 0)
        return err_set(ERR_SYSTEM, "pipe: %s", strerror(errno));
    run->pid = process_fork();
    if (run->pid == 0) exec_test(run, (int[3]){ input[0], result_fd, output[1] });
    err_t err = run->pid > 0 ? ERR_OK : err_set(ERR_SYSTEM, "fork: %s", strerror(errno));

    close(input[0]);
    close(output[1]);
    run->resume_fd = input[1];
    if (run->debugger == NULL) resume(run);
    read_output(run, output[0], feed);
    close(output[0]);
    resume(run);
    run->findings = *course_feed_finish(feed);
    if (err != ERR_OK) return err;

    if (run->stopped()) {
        process_kill(&run->pid);
        return interrupt_has_arrived() ? interrupt_check() : err_set(ERR_TIMEOUT, "out of time");
    }
    TEMP_FAILURE_RETRY(waitpid(run->pid, &status, 0));
    if (run->debugger == NULL && process_check_killer(run->name, status) != ERR_OK)
        return ERR_SYSTEM;
    if (run->debugger != NULL && WIFSIGNALED(status))
        debugger_note_end(run->debugger, WTERMSIG(status));
    if (run->debugger != NULL && run->debugger->has_killed) return ERR_OK;

    lseek(result_fd, 0, SEEK_SET);
    json_t *result = json_load_callback(read_block, &result_fd, JSON_ALLOW_NUL, NULL);
    if (!unpack_result(run, result))
        set_failure(
            run, "the process ended early",
            WIFSIGNALED(status) ? strsignal(WTERMSIG(status)) : run->findings.scanner.reason, "");
    json_decref(result);
    return ERR_OK;
}

/* Each run has its own process (OT1). */
static err_t run_test(struct test_run *run)
{
    int result_fd = memfd_create("result", MFD_CLOEXEC);
    if (result_fd < 0) return err_set(ERR_SYSTEM, "memfd_create: %s", strerror(errno));

    struct course_feed *feed = course_feed_open(&(struct course_feed_config){
        run->log, run->ignored, open_recorder, attach_debugger, run });
    err_t err = run_process(run, result_fd, feed);

    /* only a run with a timeline shows its messages and its links */
    if (run->may_have_stalled && run->log != NULL) course_feed_diagnose(feed, &run->violation);
    course_feed_close(feed, &run->violation);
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

static bool has_broken_rule(const struct test_run *run)
{
    return run->findings.broken.reason != VIOLATION_NONE;
}

static void add_broken_rule(struct out *out, const struct course_findings *findings)
{
    out_add(out, "at ");
    out_decimal(out, findings->broken_ns / NS_PER_MS, 1000);
    out_add(out, " s, %s: %s", failure_name(violation_kind(&findings->broken)),
            violation_describe(&findings->broken).text);
}

/* A broken rule fails a test, even if the tester is satisfied. */
static void fail_at_broken_rule(struct test_run *run)
{
    if (run->violation.reason != VIOLATION_NONE || !has_broken_rule(run)) return;

    set_failure(run, failure_title(violation_kind(&run->findings.broken)),
                "the tester is satisfied, but a safety rule is broken", "");
}

/* Record what a test that has passed does not show. */
static void add_caveats(const struct test_run *run)
{
    const struct course_findings *findings = &run->findings;
    if (run->is_skipped) caveat_add(run->caveats, CAVEAT_SKIPPED, NULL, "a test skipped itself");
    if (findings->has_missed_state) caveat_add(run->caveats, CAVEAT_MISSED_STATE, NULL, NULL);
    if (findings->has_ignored_rule) caveat_add(run->caveats, CAVEAT_IGNORED, NULL, NULL);
}

static struct run_result result_of(const struct test_run *run)
{
    struct run_result result = { .end = PLAN_DONE,
                                 .hash = run->hash,
                                 .coverage = run->findings.coverage,
                                 .reach = run->findings.reach,
                                 .ignored = *run->ignored };
    result.coverage.only_elects = run->only_elects;
    result.counts[COUNT_VIRTUAL_MS] = run->virtual_ms;
    if (run->violation.reason != VIOLATION_NONE) run_result_set_unsafe(&result, &run->violation);

    /* the tester does not say whether a failure concerns safety */
    if (result.violation.reason == VIOLATION_TEST_FAILED && !has_broken_rule(run))
        result.end = PLAN_UNMET;
    return result;
}

static err_t run_job(const struct suite *suite, const struct job *job, struct tap *steps,
                     struct job_outcome *outcome)
{
    UNUSED(steps);
    struct test_run run = test_run_of(suite, job->test, job->seed);
    struct caveat_list caveats = { 0 };
    struct race_list races = { 0 };
    run.caveats = &caveats;
    run.races = &races;
    err_t err = suite->options->runs_twice ? run_test_twice(&run) : run_test(&run);
    if (err != ERR_OK) return err;

    fail_at_broken_rule(&run);
    if (run.violation.reason == VIOLATION_NONE) add_caveats(&run);
    outcome->result = result_of(&run);
    outcome->result.caveats = caveats;
    races_judge(&races, outcome);
    return ERR_OK;
}

/* Save the recording, and the files that the user has named. Return an error for the latter. */
static err_t save_recording(const struct test_run *run, const struct failure_case *failure,
                            const char *chosen, struct artifacts *files)
{
    if (run->recorder->recording == NULL) return run->recorder_err;

    recording_set_reproducer(run->recorder->recording, REPRODUCER_COMMAND, failure->command,
                             strlen(failure->command));
    recorder_save(run->recorder, chosen, files->recording);
    return recorder_close(run->recorder, chosen);
}

/* If the repeated run has a stuck peer, the tester's complaint is only evidence. */
static void print_cause(struct failed_seed failed, const struct test_run *run, struct tap *tap)
{
    struct run_result result = result_of(run);
    bool is_stuck =
        run->violation.peer != PEER_NONE && failure_id_equals(result.id, failed.id.text);
    if (is_stuck) snprintf(failed.failure, sizeof(failed.failure), "%s", result.failure);

    result_print_failed_seed(&failed, tap);
    if (is_stuck) result_print_evidence(&result, tap);
    for (size_t i = 0; i < WAITS_MAX && run->waits[i][0] != '\0'; i++)
        tap_comment(tap, "%s", run->waits[i]);
}

/* Run a failed test again, to keep its timeline and its recording. run->recorder is zeroed. */
static err_t repeat(const struct suite *suite, const struct failure_case *failure,
                    struct test_run *run, struct artifacts *files, struct tap *tap)
{
    const struct shared_options *options = &suite->options->shared;
    const char *chosen = failure->is_first ? options->record_path : NULL;
    run->log = artifact_open_beside(options->record_path, "test", ".log", files->logs);
    run->exports = failure->is_first ? &options->exports : NULL;

    err_t err = run_test(run);
    if (run->log != NULL) artifact_close(run->log, files->logs);

    print_cause(*failure->failed, run, tap);
    if (err != ERR_OK) {
        recording_free(recorder_take_recording(run->recorder));
        tap_comment(tap, "the output is incomplete: %s", err_context());
        return ERR_OK;
    }

    fail_at_broken_rule(run);
    bool repeats = failure_id_equals(failure_id_of(&run->violation), failure->failed->id.text);
    if (!repeats && failure->failed->kind == FAILURE_TEST_FAILED)
        tap_comment(tap, "the test %s when it runs again, so it is not deterministic",
                    run->violation.reason != VIOLATION_NONE ? "fails differently" : "passes");
    if (run->findings.peers == 0 && failure->is_first && single_plan_option(options) != NULL)
        tap_comment(tap, "%s: nothing was recorded, because no Raft was followed",
                    single_plan_option(options));

    return save_recording(run, failure, chosen, files);
}

static bool is_same_failure(const struct violation *a, const struct violation *b)
{
    return a->reason != VIOLATION_NONE &&
           failure_id_equals(failure_id_of(a), failure_id_of(b).text);
}

static struct test_run trial_of(const struct test_run *failed, struct node_trial *trial)
{
    return (struct test_run){ failed->program, failed->name,    failed->seed,
                              failed->ignored, failed->stopped, .trial = trial };
}

static bool test_fails(void *context, struct node_trial *trial)
{
    const struct test_run *failed = context;
    struct test_run run = trial_of(failed, trial);
    return run_test(&run) == ERR_OK && is_same_failure(&run.violation, &failed->violation);
}

/* Run the test again up to its broken rule. The peers then note their lines. */
static void print_steps(const struct suite *suite, const struct failure_case *failure,
                        const struct test_run *failed, struct tap *tap)
{
    struct node_trial trial = { 0 };
    struct recorder recorder = { 0 };
    struct test_run run = trial_of(failed, &trial);
    run.suspect = &failed->findings;
    run.recorder = &recorder;
    run.stopped = search_begin_blame(suite->until_ns, tap);

    struct last_steps steps = { 0 };
    bool repeats =
        run_test(&run) == ERR_OK && is_same_failure(&run.findings.broken, &failed->findings.broken);
    if (repeats && recorder.recording != NULL)
        step_search(recorder.recording, &run.findings.broken, &steps);
    recording_free(recorder_take_recording(&recorder));
    node_trial_free(&trial);

    tap_progress(tap, NULL);
    steps_print(&steps, tap);
    failure_list_set_steps(failure->distinct, &steps);
}

/* Name the preemption that the test's failure needs, if there is one. */
static void print_blame(const struct suite *suite, struct test_run *run, struct tap *tap)
{
    run->stopped = search_begin_blame(suite->until_ns, tap);
    struct blame blame = blame_find(&(struct failed_run){ test_fails, run, run->stopped });
    search_end_blame(&blame, tap);
}

/* Offer to stop before a broken rule or a panic. A stall has no such moment. */
static void print_debug_command(const struct suite *suite, const struct failure_case *failure,
                                const struct test_run *run, struct tap *tap)
{
    if (!has_broken_rule(run) && !run->has_panicked) return;

    uint64_t stop_ns = has_broken_rule(run) ? run->findings.broken_ns : run->virtual_ms * NS_PER_MS;
    debug_print_command(suite->options, failure->command, PEER_NONE, stop_ns, tap);
}

static err_t explain(const struct suite *suite, const struct failure_case *failure, struct tap *tap)
{
    const struct failed_seed *failed = failure->failed;
    struct test_run run = test_run_of(suite, failure->test, failed->seed);
    struct artifacts files = { 0 };
    struct recorder recorder = { 0 };
    run.recorder = &recorder;

    err_t err = ERR_OK;
    bool is_repeated = failed->kind != FAILURE_SIMULATOR_HUNG && failed->kind != FAILURE_DATA_RACE;
    if (is_repeated && !interrupt_has_arrived()) err = repeat(suite, failure, &run, &files, tap);
    else result_print_failed_seed(failed, tap);
    if (err != ERR_OK) return err;

    if (has_broken_rule(&run)) {
        char text[2 * VIOLATION_TEXT];
        add_broken_rule(&(struct out){ text, sizeof(text), 0 }, &run.findings);
        tap_labeled(tap, TAP_RED, "first broken rule", "%s", text);
        if (!suite->options->skips_blame) print_steps(suite, failure, &run, tap);
    }
    if (run.violation.reason != VIOLATION_NONE && !suite->options->skips_blame)
        print_blame(suite, &run, tap);

    printer_remarks(failure->point, tap);
    if (files.logs[0] != '\0') tap_comment(tap, "output: %s", files.logs);
    tap_command(tap, "to run it again", "%s", failure->command);
    print_debug_command(suite, failure, &run, tap);
    result_print_recording(&files, tap);
    return ERR_OK;
}

/* The timeline goes to the terminal while the test runs. */
static int debug(const struct suite *suite)
{
    const struct course *course = suite->context;
    if (course->count > 1) {
        err_set(ERR_INPUT, "--debug requires a single test, such as %s", course->tests->name);
        return subcommand_fail("sim");
    }

    struct debugger debugger = suite->options->debugger;
    struct test_run run = test_run_of(suite, course->tests, suite->options->from);
    struct race_list races = { 0 };
    run.races = &races;
    run.debugger = &debugger;
    run.log = stderr;
    if (run_test(&run) != ERR_OK) return subcommand_fail("sim");

    fail_at_broken_rule(&run);
    struct job_outcome outcome = { .result = result_of(&run) };
    races_judge(&races, &outcome);
    return debug_end(&debugger, &outcome);
}

/* ---- building ---- */

static err_t build_tests(struct course *course, const struct shared_options *options,
                         const char *pattern)
{
    err_t err = go_list_tests(options->program.source, pattern, &course->list);
    if (err != ERR_OK) return err;

    course->count = json_array_size(course->list);
    course->tests = xcalloc(course->count, sizeof(*course->tests));
    course->programs = xcalloc(course->count, sizeof(*course->programs));

    const char *built = "";
    for (size_t i = 0; i < course->count && err == ERR_OK; i++) {
        struct go_source source = shared_options_go_source(options);
        source.kind = "tests";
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
    const char *directory = options->shared.program.source;

    err_t err = build_tests(&course, &options->shared, pattern);
    if (err != ERR_OK) err_prefix(err, "--course %s", directory);

    int code;
    if (err != ERR_OK) code = suite_fail("sim", options, NULL);
    else if (options->debugger.is_wanted) code = debug(&suite);
    else code = suite_run(&suite, course.tests, course.count);

    json_decref(course.list);
    free(course.tests);
    free(course.programs);
    return code;
}
