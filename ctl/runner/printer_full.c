/* ctl/runner/printer_full.c - the results with all fields and notes, for TAP and for -v. */
#include "ctl/runner/printer.h"

#include "base/words/violation_text.h"
#include "ctl/runner/report.h"
#include "ctl/runner/result_print.h"

static void print_remarks(const struct test_point *point, bool has_passed, struct tap *tap)
{
    /* the steps of a single run have shown its answers */
    if (report_is_single_run(point))
        result_print_limits(&point->outcome->result, point->test->plan, tap);
    else report_answers(point, tap);

    struct coverage rest = has_passed ? report_untested(point, tap) : point->totals->coverage;
    report_disk_gaps(rest, tap);
    report_warnings(point, tap);
    report_last_remarks(point, tap);
}

static void print_test(const struct test_point *point, struct tap *tap)
{
    enum test_verdict verdict = summary_verdict(point->summary, point->totals);
    char reason[REPORT_LINE_SIZE] = "";
    if (verdict != TEST_FAILED)
        summary_add_reason(&(struct out){ reason, sizeof(reason), 0 }, point->summary,
                           point->totals);
    if (report_skip(point, reason, tap)) return;

    char line[REPORT_LINE_SIZE];
    struct out out = { line, sizeof(line), 0 };
    report_add_title(&out, point);
    report_add_seeds(&out, point);

    tap_point(tap, verdict == TEST_PASSED, "%s", line);
    report_fields(point, reason, tap);
    print_remarks(point, verdict == TEST_PASSED, tap);
    tap_comment(tap, "%s", reason);
}

static void begin_failure(const struct test_point *point, size_t index, struct tap *tap)
{
    if (!test_options_explain_all(point->options)) return;

    const struct failure_list *list = &point->totals->failures;
    const struct distinct_failure *failure = &list->distinct[index];
    tap_comment(tap, "---- failure %zu of %zu: %s, in %llu seed%s, first in seed %llu", index + 1,
                list->distinct_count, failure->first.id.text, U(failure->count),
                failure->count == 1 ? "" : "s", U(failure->first.seed));
}

static void print_cause(const char *label, const char *mistake, const char *cause, struct tap *tap)
{
    if (mistake[0] != '\0') tap_cause(tap, "mistake", mistake);
    tap_cause(tap, label, cause);
}

static void print_failed_seed(const struct failed_seed *failed, struct tap *tap)
{
    struct seed_cause cause = failed_seed_cause(failed, !failure_is_found_by_plan(failed->kind));
    print_cause(cause.label, failed->mistake, cause.text, tap);
}

static void print_failed_run(const char *label, const struct run_result *result, struct tap *tap)
{
    enum failure_kind kind = violation_kind(&result->violation);
    if (failure_is_rule(kind))
        tap_comment(tap, "%s requires that %s", failure_name(kind), failure_text(kind));

    char cause[2 * VIOLATION_TEXT];
    result_add_cause(&(struct out){ cause, sizeof(cause), 0 }, result, true);
    print_cause(label, result->mistake.text, cause, tap);
}

static void print_end(const char *subcommand, const struct test_point *total, const char *error,
                      struct tap *tap)
{
    report_distinct_failures(&total->totals->failures, true, tap);
    if (error != NULL) report_error(subcommand, error, tap);
    report_tally(total->summary, total->totals, error != NULL, tap);
}

/* The output is long, so the cause comes near its end. */
static const enum failure_section protocol_sections[] = {
    SECTION_PLAN,          SECTION_FILES,         SECTION_HARM,         SECTION_CAUSE,
    SECTION_RERUN_COMMAND, SECTION_DEBUG_COMMAND, SECTION_PLAY_COMMAND, SECTION_END,
};
static const enum failure_section verbose_sections[] = {
    SECTION_PLAN,          SECTION_FILES,         SECTION_HARM,         SECTION_CAUSE,
    SECTION_RERUN_COMMAND, SECTION_DEBUG_COMMAND, SECTION_PLAY_COMMAND, SECTION_END,
};

const struct printer protocol_printer = {
    .shows_steps = true,
    .heads_plan_with_command = true,
    .ends_with_commands = true,
    .play_label = "recording",
    .evidence_indent = "  ",
    .sections = protocol_sections,
    .test = print_test,
    .begin_failure = begin_failure,
    .failed_seed = print_failed_seed,
    .failed_run = print_failed_run,
    .end = print_end,
};

const struct printer verbose_printer = {
    .shows_steps = true,
    .play_label = "to see why",
    .evidence_indent = "",
    .sections = verbose_sections,
    .test = print_test,
    .begin_failure = begin_failure,
    .failed_seed = print_failed_seed,
    .failed_run = print_failed_run,
    .end = print_end,
};
