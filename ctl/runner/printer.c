/* ctl/runner/printer.c - prints each test's verdict, and what to do next. */
#include "ctl/runner/printer.h"

#include "ctl/runner/result_print.h"
#include "fault/result/known_failure.h"

/* The seeds are enough to name random plans. */
static void add_title(struct out *out, const struct test_point *point)
{
    bool has_random_plans = point->test != NULL && point->test->plan == NULL;
    if (!has_random_plans) report_add_title(out, point);
}

/* The course's tests count nothing but their time. */
static void add_foreign_work(struct out *out, const struct totals *totals)
{
    out_add(out, ": %llu run%s, ", U(totals->runs), totals->runs == 1 ? "" : "s");
    if (totals->skipped > 0) out_add(out, "%llu skipped, ", U(totals->skipped));
    out_add(out, "%.1f s of virtual time", (double)totals->counts[COUNT_VIRTUAL_MS] / 1000);
}

static void print_other_failure(const struct test_point *point, struct tap *tap)
{
    if (point->outcome == NULL || point->test->plan == NULL) return;

    char text[CAVEAT_TEXT_SIZE];
    struct out out = { text, sizeof(text), 0 };
    if (known_failure_describe_other(&out, point->test->plan, &point->outcome->result))
        tap_comment(tap, "%s", text);
}

void printer_remarks(const struct test_point *point, struct tap *tap)
{
    if (point == NULL) return;

    enum test_verdict verdict = summary_verdict(point->summary, point->totals);
    if (verdict == TEST_FAILED) print_other_failure(point, tap);

    bool steps_have_answers = report_is_single_run(point) && tap_shows_details(tap);
    if (!steps_have_answers) report_answers(point, tap);
    if (report_is_single_run(point))
        result_print_limits(&point->outcome->result, point->test->plan, tap);

    if (verdict == TEST_PASSED) {
        struct coverage rest = report_untested(point, tap);
        report_unchecked(rest, tap);
    }

    report_warnings(point, tap);
    report_last_remarks(point, tap);
}

/* The name is the same whatever the verdict, so that a harness can compare its runs. */
static void print_fields(const struct test_point *point, const char *reason, struct tap *tap)
{
    enum test_verdict verdict = summary_verdict(point->summary, point->totals);
    char name[REPORT_LINE_SIZE];
    struct out out = { name, sizeof(name), 0 };
    report_add_title(&out, point);
    report_add_seeds(&out, point);

    bool is_known = summary_known_failure(point->summary, point->totals) != NULL;
    bool is_expected = report_has_expected_failure(point);
    if (is_known && !is_expected) tap_todo(tap, name, reason);
    else tap_test(tap, verdict == TEST_PASSED, name);
    report_fields(point, verdict == TEST_FAILED || is_expected ? "" : reason, tap);
}

void printer_test(const struct test_point *point, struct tap *tap)
{
    enum test_verdict verdict = summary_verdict(point->summary, point->totals);
    char reason[REPORT_LINE_SIZE] = "";
    summary_add_reason(&(struct out){ reason, sizeof(reason), 0 }, point->summary, point->totals);
    if (report_skip(point, reason, tap)) return;

    print_fields(point, reason, tap_detail(tap));
    bool is_explained_soon = verdict == TEST_FAILED && !point->summary->is_merged;
    if (is_explained_soon) return;

    char line[REPORT_LINE_SIZE] = "";
    struct out out = { line, sizeof(line), 0 };
    add_title(&out, point);
    report_add_seeds(&out, point);
    if (reason[0] != '\0') out_add(&out, ": %s", reason);
    else if (point->summary->is_foreign) add_foreign_work(&out, point->totals);
    else report_add_work(&out, point->totals);

    tap_verdict(tap, verdict == TEST_PASSED, line);
    printer_remarks(point, tap);
}

/* The name waits for the cause, so that they share a line. */
void printer_begin_failure(const struct test_point *point, size_t index, struct tap *tap)
{
    const struct distinct_failure *failure = &point->totals->failures.distinct[index];
    struct out name = { tap->unexplained, sizeof(tap->unexplained), 0 };
    if (!point->summary->is_foreign) add_title(&name, point); /* the cause names a test */
    if (point->summary->has_seeds) out_add(&name, "seed %llu", U(failure->first.seed));
}

void printer_end(const char *subcommand, const struct test_point *total, const char *error,
                 struct tap *tap)
{
    const struct summary *summary = total->summary;
    if (summary->is_merged || test_options_explain_all(total->options))
        report_distinct_failures(&total->totals->failures, summary->is_merged, tap);
    if (error != NULL) report_error(subcommand, error, tap);

    bool needs_total = summary->test_count > 1 || total->totals->skipped > 0;
    bool is_shown = needs_total && !summary->is_foreign;
    report_tally(summary, total->totals, error != NULL, is_shown ? tap : tap_detail(tap));
}
