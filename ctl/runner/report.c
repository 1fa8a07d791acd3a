/* ctl/runner/report.c - words the verdicts, the warnings and the tally. */
#include "ctl/runner/report.h"

#include "ctl/runner/result_print.h"
#include "ctl/subcommands.h"

#include <string.h>

enum { LINE_SIZE = 4 * VIOLATION_TEXT };

static const char *plural(uint64_t count)
{
    return count == 1 ? "" : "s";
}

/* Return how many runs of the totals make one seed. */
static uint64_t runs_per_seed(const struct test_point *point)
{
    bool is_total = point->totals->name == NULL;
    return is_total && point->summary->has_seeds ? point->summary->test_count : 1;
}

/* ---- the first line ---- */

static void add_seeds(struct out *out, const struct test_point *point)
{
    const struct summary *summary = point->summary;
    const struct totals *totals = point->totals;
    uint64_t judged = totals->runs - totals_inconclusive(totals);
    bool is_partial = totals->failures.seed_count == 0 && judged < totals->planned;

    out_add(out, ", ");
    if (is_partial) out_add(out, "%llu of the ", U(judged / runs_per_seed(point)));
    out_add(out, "seeds %llu..%llu", U(summary->from), U(summary->to));
    if (summary->shards > 1) out_add(out, ", shard %u of %u", summary->shard, summary->shards);
}

static void print_verdict(const struct test_point *point, enum test_verdict verdict,
                          struct tap *tap)
{
    char title[LINE_SIZE];
    struct out out = { title, sizeof(title), 0 };
    out_add(&out, "%s", point->title);
    if (point->summary->has_seeds) add_seeds(&out, point);

    bool is_ok = verdict == TEST_PASSED;
    if (is_ok && tap->is_brief && coverage_is_partial(point->totals->coverage))
        out_add(&out, " (some rules were not checked; -v lists them)");
    tap_point(tap, is_ok, "%s", title);
}

/* ---- fields ---- */

static void print_speed(const struct test_point *point, struct tap *tap)
{
    const struct totals *totals = point->totals;
    if (point->summary->is_real_time) {
        tap_yaml_text(tap, "reproducible", "no: a seed fixes the plan, but not the timing");
        tap_yaml_number(tap, "duration_ms", (uint64_t)(totals->seconds * 1000));
        return;
    }

    char text[128];
    snprintf(text, sizeof(text), "%016llx", U(totals->hash));
    tap_yaml_text(tap, "hash", text);
    if (totals->seconds <= 0) return;

    double virtual_s = (double)totals->counts[COUNT_VIRTUAL_MS] / 1000;
    double per_s = (double)totals->runs / totals->seconds;
    snprintf(text, sizeof(text), "%.1f s, %.*f %s/s, %.0f times real time", totals->seconds,
             per_s<10, per_s, runs_per_seed(point)> 1 ? "runs" : "seeds",
             virtual_s / totals->seconds);
    tap_yaml_text(tap, "speed", text);
}

static void print_counts(const struct test_point *point, struct tap *tap)
{
    const struct totals *totals = point->totals;
    if (point->summary->is_foreign) {
        tap_yaml_number(tap, count_label(COUNT_VIRTUAL_MS), totals->counts[COUNT_VIRTUAL_MS]);
        return;
    }

    run_summary_counts(totals->counts, totals->coverage, tap);
    if (!point->summary->is_real_time) run_summary_sim_counts(totals->counts, tap);
}

static void print_totals(const struct test_point *point, struct tap *tap)
{
    const struct summary *summary = point->summary;
    const struct totals *totals = point->totals;
    failure_list_print(&totals->failures, summary->has_seeds, tap);
    tap_yaml_optional(tap, "bug", summary->bug);
    tap_yaml_number(tap, "seeds", totals->runs / runs_per_seed(point));
    if (summary->is_foreign || runs_per_seed(point) > 1) tap_yaml_number(tap, "runs", totals->runs);
    if (totals->skipped > 0) tap_yaml_number(tap, "skipped", totals->skipped);
    tap_yaml_number(tap, "failed", totals->failures.seed_count);

    run_summary_unchecked(totals->coverage, tap);
    print_speed(point, tap);
    run_times_print(&totals->times, tap);
    print_counts(point, tap);
    reach_tally_print(&totals->reach, tap);
}

static void print_fields(const struct test_point *point, const char *reason, struct tap *tap)
{
    tap_yaml_begin(tap);
    tap_yaml_optional(tap, "failure", reason);
    if (point->outcome == NULL) print_totals(point, tap);
    else
        result_print_fields(&(struct result_report){ .plan = point->plan,
                                                     .bug = point->options->shared.bug,
                                                     .result = &point->outcome->result,
                                                     .artifacts = &point->outcome->artifacts },
                            tap);
    tap_yaml_end(tap);
}

/* ---- remarks ---- */

static void print_early_stop(const struct test_point *point, struct tap *tap)
{
    const struct totals *totals = point->totals;
    const char *rest =
        totals->runs < totals->planned ? "; --all also runs the remaining seeds" : "";
    bool has_failed = totals->failures.seed_count > 0 && !point->options->continues_after_failure;
    const char *cause = stop_rows[point->summary->stop].text;
    if (has_failed) cause = "a seed failed (--all continues)";

    if (has_failed && tap->is_brief)
        tap_comment(tap, "seed %llu failed%s", U(totals->failures.seeds->seed), rest);
    else if (totals->runs < totals->planned)
        tap_comment(tap, "stopped early, after %llu of %llu seeds: %s",
                    U(totals->runs / runs_per_seed(point)),
                    U(totals->planned / runs_per_seed(point)), cause);
}

static void print_range_remarks(const struct test_point *point, struct tap *tap)
{
    const char *file_option = output_option(&point->options->shared);
    bool has_failed = point->totals->failures.seed_count > 0;
    bool is_incomplete = summary_verdict(point->summary, point->totals) == TEST_INCOMPLETE;
    if (!is_incomplete) print_early_stop(point, tap);

    if (point->options->is_one_number && !has_failed)
        tap_comment(tap, "--seeds %llu runs only this one seed; for a range, write --seeds 1..%llu",
                    U(point->summary->from), U(point->summary->from));
    if (file_option != NULL && !has_failed)
        tap_comment(tap, "%s: nothing was recorded, because no seed failed", file_option);
}

void report_test(const struct test_point *point, struct tap *tap)
{
    const struct totals *totals = point->totals;
    enum test_verdict verdict = summary_verdict(point->summary, totals);
    char reason[LINE_SIZE] = "";
    if (verdict != TEST_FAILED)
        summary_add_reason(&(struct out){ reason, sizeof(reason), 0 }, point->summary, totals);

    if (verdict == TEST_NOT_RUN) tap_skip(tap, point->title, reason);
    if (totals->runs == 0 && verdict != TEST_UNTESTED) return; /* the end says why */

    print_verdict(point, verdict, tap);
    if (!tap->is_brief) print_fields(point, reason, tap);
    else if (verdict == TEST_FAILED) run_summary_comment_unchecked(totals->coverage, tap);

    if (point->outcome != NULL) result_print_limits(&point->outcome->result, point->plan, tap);
    run_summary_comment_gaps(totals->coverage.disk_gaps, tap);
    result_print_warnings(&totals->warnings, point->outcome != NULL ? 0 : totals->runs, tap);
    result_print_ignored(&totals->ignored, totals->runs, tap);
    if (point->summary->has_seeds && !point->summary->is_merged) print_range_remarks(point, tap);
    if (reason[0] != '\0') tap_comment(tap, "%s", reason);
    if (point->outcome != NULL) result_print_logs(&point->outcome->artifacts, tap);
}

void report_failure_heading(const struct failure_list *list, size_t index, struct tap *tap)
{
    const struct distinct_failure *failure = &list->distinct[index];
    tap_comment(tap, "---- failure %zu of %zu: %s, in %llu seed%s, first in seed %llu", index + 1,
                list->distinct_count, failure->first.id.text, U(failure->count),
                plural(failure->count), U(failure->first.seed));
}

/* ---- the end ---- */

static void print_distinct_failures(const struct failure_list *list, struct tap *tap)
{
    tap_heading(tap, "%zu distinct failure%s:", list->distinct_count, plural(list->distinct_count));
    for (size_t i = 0; i < list->distinct_count; i++) {
        const struct distinct_failure *failure = &list->distinct[i];
        tap_labeled(tap, TAP_RED, failure->first.id.text, "%llu run%s; to repeat one: %s",
                    U(failure->count), plural(failure->count), failure->command);
    }
}

static void add_count(struct out *out, uint64_t count, const char *words)
{
    if (count > 0) out_add(out, "%s%llu %s", out->length > 0 ? ", " : "", U(count), words);
}

static void print_tally(const struct summary *summary, const struct totals *total, bool has_error,
                        struct tap *tap)
{
    uint64_t tests[TEST_VERDICT_COUNT] = { 0 }, warnings = 0;
    for (const struct totals *test = summary->tests; test < summary->tests + summary->test_count;
         test++) {
        tests[summary_verdict(summary, test)]++;
        for (size_t i = 0; i < test->warnings.count; i++)
            warnings += !test->warnings.items[i].is_note;
    }

    char text[256] = "";
    struct out out = { text, sizeof(text), 0 };
    add_count(&out, tests[TEST_PASSED], "passed");
    add_count(&out, tests[TEST_FAILED] + tests[TEST_UNTESTED] + tests[TEST_WARNED], "failed");
    add_count(&out, tests[TEST_INCONCLUSIVE], "inconclusive");
    add_count(&out, tests[TEST_INCOMPLETE], "incomplete");
    add_count(&out, tests[TEST_NOT_RUN], "skipped");
    add_count(&out, warnings, warnings == 1 ? "warning" : "warnings");
    if (summary->has_seeds) out_add(&out, " (%llu run%s)", U(total->runs), plural(total->runs));

    bool has_passed = !has_error && summary_verdict(summary, total) == TEST_PASSED;
    tap_tally(tap, !has_passed ? TAP_RED : warnings > 0 ? TAP_YELLOW : TAP_GREEN, text);
}

void report_end(const char *subcommand, const struct summary *summary, const struct totals *total,
                const char *error, struct tap *tap)
{
    /* a terminal still shows the only explanation */
    const struct failure_list *failures = &total->failures;
    bool is_visible = tap->is_brief && failures->distinct_count == 1 && !summary->is_merged;
    if (failures->distinct_count > 0 && !is_visible) print_distinct_failures(failures, tap);

    /* a written plan is not meant to reach everything */
    bool is_written = summary->plan[0] != '\0' && !summary->is_foreign;
    if (tap->is_brief && summary->has_seeds && failures->distinct_count == 0)
        reach_tally_comment(&total->reach, !is_written, tap);

    if (error != NULL) {
        tap_bail_out(tap, error);
        err_set(ERR_INPUT, "%s", error);
        subcommand_fail(subcommand);
    }
    print_tally(summary, total, error != NULL, tap);
}
