/* ctl/grade/grade_report.c - the rows and the totals of `ringside grade`. */
#include "ctl/grade/grade_report.h"

#include "base/character.h"
#include "base/control_character.h"
#include "base/exit_code.h"
#include "base/json_text.h"
#include "ctl/runner/races.h"
#include "ctl/runner/report.h"
#include "ctl/runner/result_print.h"
#include "ctl/runner/steps_output.h"
#include "ctl/runner/summary_json.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

enum { REMARKS_SIZE = CAVEATS_MAX * (CAVEAT_TEXT_SIZE + 16) };

static const char PROVISIONAL[] = "the score is provisional, because Ringside could not read "
                                  "Raft's log or its commit index";

static const char *const verdict_names[] = { [GRADE_PASSED] = "passed",
                                             [GRADE_NOT_CHECKED] = "not checked",
                                             [GRADE_FAILED] = "failed" };

/* Print and free the object. */
static void print_json(const struct grade_report *report, json_t *object)
{
    json_dumpf(object, report->json, JSON_COMPACT | JSON_ENSURE_ASCII | JSON_REAL_PRECISION(6));
    fputc('\n', report->json);
    fflush(report->json);
    json_decref(object);
}

/* Also shorten runs of spaces, which could push text to the start of a wrapped line (GP1). */
static void clean_text(char *text)
{
    char *to = text;
    text_replace_controls(text);
    text_make_printable(text);
    for (const char *from = text, *end = strchr(text, '\0'); from < end;) {
        size_t space = utf8_space_length(from, (size_t)(end - from));
        if (space == 0) *to++ = *from;
        else if (to == text || to[-1] != ' ') *to++ = ' ';
        from += MAX_OF(space, 1u);
    }
    *to = '\0';
}

/* Students may have chosen the names of their folders (GP1). */
static void print_path(const char *before, const char *path)
{
    char text[PATH_MAX];
    snprintf(text, sizeof(text), "%s", path);
    clean_text(text);
    printf("%s%s", before, text);
}

static void print_folder(const char *before, const struct grade_submission *submission)
{
    bool is_resolved =
        submission->folder[0] != '\0' && strcmp(submission->folder, submission->name) != 0;
    print_path(before, submission->name);
    if (is_resolved) print_path(" -> ", submission->folder);
    printf("\n");
}

void grade_report_select(struct grade_report *report, const char *name)
{
    struct grade_submission *submission = &report->submission;
    *submission = (struct grade_submission){ .name = name };
    if (realpath(name, submission->folder) == NULL) submission->folder[0] = '\0';
}

/* ---- rows ---- */

/* Return the label of a warning or a note, or NULL. The row itself has any worse caveat. */
static const char *remark_label(const struct caveat *caveat)
{
    return caveat->consequence <= CONSEQUENCE_WARNING ? caveat_label(caveat) : NULL;
}

static void print_remark(struct tap *tap, const char *label, const struct caveat *caveat)
{
    char text[CAVEAT_TEXT_SIZE];
    snprintf(text, sizeof(text), "%s", caveat->text);
    clean_text(text);
    tap_comment(tap, "%s: %s", label, text);
}

/* A warning about the program as a whole is printed only below the first test that has it. */
static void print_remarks(struct grade_report *report, const struct caveat_list *caveats)
{
    struct caveat_list *shown = &report->submission.warnings;
    for (size_t i = 0; i < caveats->count; i++) {
        const struct caveat *caveat = &caveats->items[i];
        const char *label = remark_label(caveat);
        if (label == NULL) continue;

        bool is_note = caveat->consequence == CONSEQUENCE_NOTE;
        bool is_repeated = caveat->runs == 0 && caveat_list_has_id(shown, caveat->id);
        if (is_note ? report->is_verbose : !is_repeated) print_remark(&report->tap, label, caveat);
        if (!is_note) caveat_list_add(shown, caveat);
    }
}

static void print_command(const char *command)
{
    if (command[0] == '\0') return;

    char *text = xstrdup(command);
    clean_text(text); /* it has the name of a student's folder (GP1) */
    printf("     to run it again, without the sandbox:\n       %s\n", text);
    free(text);
}

static void print_row(struct grade_report *report, const struct grade_test *test,
                      const struct grade_result *result)
{
    struct tap *tap = &report->tap;
    char text[REMARKS_SIZE] = "";
    struct out out = { text, sizeof(text), 0 };
    if (result->failed != NULL) {
        if (test->first_seed != 0)
            out_add(&out, ", seed %llu", U(result->totals->failures.seeds->seed));
        out_add(&out, ": ");
        result_add_cause(&out, result->failed);
    } else if (result->verdict == GRADE_PASSED) {
        report_add_work(&out, result->totals);
    } else {
        out_add(&out, ": %s", result->reason);
    }

    clean_text(text);
    if (result->verdict == GRADE_NOT_CHECKED) tap_skip(tap, test->name, result->reason);
    else tap_point(tap, result->verdict == GRADE_PASSED, "%s%s", test->name, text);
    if (result->failed != NULL) result_print_evidence(result->failed, tap);
    if (result->verdict == GRADE_PASSED) tap_comment(tap, "%s", result->reason);

    print_remarks(report, &result->totals->caveats);
    if (report->is_verbose) tap_comment(tap, "time: %.1f s", result->totals->seconds);
    result_print_logs(&result->artifacts, tap);
    result_print_recording(&result->artifacts, tap);
    print_command(result->command);
}

static void set_text(json_t *object, const char *key, const char *text)
{
    if (text[0] != '\0') json_object_set_new(object, key, json_any_text(text));
}

/* Join the warnings and notes of a test into one clean line. */
static void join_remarks(const struct caveat_list *caveats, char text[REMARKS_SIZE])
{
    struct out out = { text, REMARKS_SIZE, 0 };
    text[0] = '\0';
    for (size_t i = 0; i < caveats->count; i++) {
        const char *label = remark_label(&caveats->items[i]);
        if (label != NULL)
            out_add(&out, "%s%s: %s", out.length > 0 ? " " : "", label, caveats->items[i].text);
    }
    clean_text(text);
}

static json_t *row_json(const struct grade_test *test, const struct grade_result *result)
{
    const struct failure_list *failures = &result->totals->failures;
    char remarks[REMARKS_SIZE];
    join_remarks(&result->totals->caveats, remarks);

    json_t *row = json_object();
    set_text(row, "plan", test->name);
    set_text(row, "part", (char[]){ test->part, '\0' });
    set_text(row, "verdict", verdict_names[result->verdict]);
    json_object_set_new(row, "passed", json_boolean(result->verdict == GRADE_PASSED));
    json_object_set_new(row, "seconds", json_real(result->totals->seconds));

    set_text(row, result->verdict == GRADE_FAILED ? "failure" : "reason", result->reason);
    if (failures->seed_count > 0) set_text(row, "failure_id", failures->seeds->id.text);
    json_t *steps = result->failed != NULL ? steps_to_json(&result->failed->steps) : NULL;
    if (steps != NULL) json_object_set_new(row, "last_steps", steps);
    races_to_json(&failures->races, row);
    set_text(row, "warnings", remarks);
    set_text(row, "command", result->command);
    set_text(row, "recording", result->artifacts.recording);
    set_text(row, "stderr", result->artifacts.logs);
    coverage_to_json(result->totals->coverage, row);

    const struct caveat_list *list = &result->totals->caveats;
    json_t *caveats = json_array();
    for (size_t i = 0; i < list->count; i++)
        json_array_append_new(caveats, summary_caveat_json(&list->items[i]));
    json_object_set_new(row, "caveats", caveats);
    return row;
}

static void keep_row(struct grade_submission *submission, json_t *row)
{
    if (submission->rows == NULL) submission->rows = json_array();
    json_array_append_new(submission->rows, row);
}

/* `result` must have a clean reason. */
static void keep_if_worst(struct grade_report *report, const struct grade_test *test,
                          const struct grade_result *result)
{
    struct grade_submission *submission = &report->submission;
    report->code = MAX_OF(report->code, result->code);

    bool is_first_unsafe = result->is_unsafe && !submission->is_unsafe;
    if (result->verdict <= submission->worst && !is_first_unsafe) return;

    submission->worst = result->verdict;
    submission->is_unsafe = result->is_unsafe;
    snprintf(submission->reason, sizeof(submission->reason), "%s: %s", test->name, result->reason);
    memcpy(submission->command, result->command, sizeof(submission->command));
}

/* Such a test passes (GR2), although the rules that find most bugs were not checked. */
static bool lacks_log(struct coverage coverage)
{
    bool should_have_log = program_has(coverage.program, IS_INSPECTED) && !coverage.only_elects;
    return should_have_log && !coverage_has(coverage, STATE_BIT(ENTRIES) | STATE_BIT(COMMIT));
}

void grade_report_add(struct grade_report *report, const struct grade_test *test,
                      const struct grade_result *result)
{
    struct grade_submission *submission = &report->submission;
    submission->counts[test->part - 'A'][result->verdict]++;
    coverage_merge(&submission->coverage, result->totals->coverage);
    if (result->verdict == GRADE_PASSED && lacks_log(result->totals->coverage))
        submission->is_provisional = true;

    struct grade_result shown = *result;
    clean_text(shown.reason);
    keep_if_worst(report, test, &shown);

    if (!report->is_summary) print_row(report, test, &shown);
    if (report->json != NULL && report->is_summary) keep_row(submission, row_json(test, &shown));
    else if (report->json != NULL) print_json(report, row_json(test, &shown));
    fflush(stdout);
}

/* ---- extra seeds ---- */

void grade_report_add_extra(struct grade_report *report, const struct grade_test *test,
                            const struct grade_result *result)
{
    struct grade_submission *submission = &report->submission;

    /* warnings count only in the tests, which have already shown theirs */
    struct totals *totals = xmalloc(sizeof(*totals));
    *totals = *result->totals;
    totals->caveats.count = 0;

    struct grade_result shown = *result;
    shown.totals = totals;
    clean_text(shown.reason);
    keep_if_worst(report, test, &shown);

    if (report->json != NULL) submission->extra_row = row_json(test, &shown);
    if (!report->is_summary) print_row(report, test, &shown);

    fflush(stdout);
    free(totals);
}

/* ---- totals ---- */

/* Return the name of the worst verdict that occurs, or NULL if there are no tests. */
static const char *worst_verdict(const int *counts)
{
    for (int verdict = GRADE_FAILED; verdict >= GRADE_PASSED; verdict--)
        if (counts[verdict] > 0) return verdict_names[verdict];
    return NULL;
}

/* Return the submission's verdict in JSON, where "unsafe" is a member of its own. */
static const char *overall_verdict(const struct grade_submission *submission)
{
    return submission->obstacle != NULL ? submission->obstacle : verdict_names[submission->worst];
}

/* A lab that deletes committed entries may still get most points, so its row must stand out. */
static const char *shown_verdict(const struct grade_submission *submission)
{
    return submission->is_unsafe ? "unsafe" : overall_verdict(submission);
}

static void print_counts(const char *label, const int *counts, const char *verdict)
{
    if (worst_verdict(counts) == NULL) return;
    printf("%-5s %7d %7d %12d  %s\n", label, counts[GRADE_PASSED], counts[GRADE_FAILED],
           counts[GRADE_NOT_CHECKED], verdict);
}

static void print_closing_remarks(struct grade_report *report, const struct summary *summary,
                                  const int *total)
{
    bool has_failed = total[GRADE_FAILED] > 0;
    if (!has_failed && summary->stop == STOP_NONE)
        report_unchecked(report->submission.coverage, &report->tap);

    bool may_lack_files =
        report->sandbox != NULL && !program_has(report->program->kind, RUNS_IN_OUR_PROGRAM);
    if (has_failed && total[GRADE_PASSED] == 0 && may_lack_files)
        printf("\nthe nodes run in a sandbox; if they need more files, add --allow\n");

    if (report->submission.name != NULL) print_folder("\nfolder: ", &report->submission);
}

static void print_races(struct grade_report *report, const struct summary *summary)
{
    struct totals *total = summary_total(summary);
    races_print(&total->failures.races, &report->tap);
    totals_delete(total);
}

static void print_totals(struct grade_report *report, const struct summary *summary,
                         const int *total)
{
    bool counts_from_zero = program_has(report->program->kind, COUNTS_FROM_ZERO);
    bool has_failed = report->submission.worst == GRADE_FAILED;
    if (counts_from_zero && has_failed) printf("\n%s\n", COURSE_NUMBERS);

    print_races(report, summary);
    print_closing_remarks(report, summary, total);

    printf("\npart   passed  failed  not checked  verdict\n");
    for (int part = 0; part < GRADE_PARTS; part++) {
        const int *counts = report->submission.counts[part];
        print_counts((char[]){ (char)('A' + part), '\0' }, counts, worst_verdict(counts));
    }
    print_counts("total", total, shown_verdict(&report->submission));
    if (report->submission.is_provisional) printf("\n%s\n", PROVISIONAL);
}

static void print_share(const char *label, const int *counts)
{
    int all = counts[GRADE_PASSED] + counts[GRADE_NOT_CHECKED] + counts[GRADE_FAILED];
    if (all > 0) printf("  %s %*d/%d", label, all < 10 ? 1 : 2, counts[GRADE_PASSED], all);
}

static void print_summary(struct grade_report *report, const int *total)
{
    const struct grade_submission *submission = &report->submission;
    printf("%-11s", shown_verdict(submission));
    for (int part = 0; part < GRADE_PARTS; part++)
        print_share((char[]){ (char)('A' + part), '\0' }, submission->counts[part]);
    print_share("total", total);
    print_folder("  ", submission);
    tap_comment(&report->tap, "%s", submission->reason);
    print_command(submission->command);
    if (submission->is_provisional) tap_comment(&report->tap, "%s", PROVISIONAL);
}

static json_t *counts_json(const int *counts)
{
    return json_pack("{s:s, s:i, s:i, s:i}", "verdict", worst_verdict(counts), "passed",
                     counts[GRADE_PASSED], "failed", counts[GRADE_FAILED], "not_checked",
                     counts[GRADE_NOT_CHECKED]);
}

static json_t *totals_json(const struct grade_report *report, const struct summary *summary,
                           const int *total)
{
    const struct grade_submission *submission = &report->submission;
    json_t *parts = json_object();
    for (int part = 0; part < GRADE_PARTS; part++) {
        const int *counts = submission->counts[part];
        char name[] = { (char)('A' + part), '\0' };
        if (worst_verdict(counts) != NULL) json_object_set_new(parts, name, counts_json(counts));
    }

    json_t *totals = json_object();
    if (submission->name != NULL) set_text(totals, "submission", submission->name);
    set_text(totals, "folder", submission->folder);
    set_text(totals, "verdict", overall_verdict(submission));
    if (submission->obstacle != NULL) set_text(totals, "failure", submission->reason);
    json_object_set_new(totals, "unsafe", json_boolean(submission->is_unsafe));

    json_object_set_new(totals, "parts", parts);
    json_object_set_new(totals, "total", counts_json(total));
    json_object_set_new(totals, "sandbox", json_boolean(report->has_sandbox));
    json_object_set_new(totals, "complete", json_boolean(summary->stop == STOP_NONE));
    json_object_set_new(totals, "provisional", json_boolean(submission->is_provisional));
    if (submission->extra_row != NULL)
        json_object_set(totals, "extra_seeds", submission->extra_row);
    if (submission->rows != NULL) json_object_set(totals, "tests", submission->rows);
    return totals;
}

void grade_report_end(struct grade_report *report, const struct summary *summary)
{
    struct grade_submission *submission = &report->submission;
    int total[GRADE_VERDICT_COUNT] = { 0 };
    for (int part = 0; part < GRADE_PARTS; part++)
        for (int verdict = 0; verdict < GRADE_VERDICT_COUNT; verdict++)
            total[verdict] += submission->counts[part][verdict];

    if (report->json != NULL) print_json(report, totals_json(report, summary, total));
    if (!report->is_summary && submission->obstacle == NULL) print_totals(report, summary, total);
    else if (submission->name != NULL) print_summary(report, total);
    fflush(stdout);

    json_decref(submission->rows);
    json_decref(submission->extra_row);
    submission->rows = submission->extra_row = NULL;
}

void grade_report_not_run(struct grade_report *report, const struct grade_suite *suite,
                          const struct summary *summary, const char *obstacle, const char *reason)
{
    struct grade_submission *submission = &report->submission;
    submission->obstacle = obstacle;
    snprintf(submission->reason, sizeof(submission->reason), "%s", reason);
    clean_text(submission->reason);

    for (size_t i = 0; i < suite->count; i++)
        submission->counts[suite->tests[i].part - 'A'][GRADE_FAILED]++;
    report->code = MAX_OF(report->code, EXIT_INPUT);
    grade_report_end(report, summary);
}
