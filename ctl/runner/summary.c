/* ctl/runner/summary.c - adds up jobs, turns their results into warnings, and judges the sums. */
#include "ctl/runner/summary.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#define STOP_ROW(name, ...) { __VA_ARGS__ },
const struct stop_row stop_rows[STOP_REASON_COUNT] = { STOP_LIST(STOP_ROW) };

void summary_add_tests(struct summary *summary, const struct test *tests, size_t count,
                       const struct ignore_list *ignored)
{
    summary->tests = xcalloc(count, sizeof(*summary->tests));
    summary->test_count = count;
    for (size_t i = 0; i < count; i++) {
        struct totals *totals = &summary->tests[i];
        totals->name = xstrdup(tests[i].name);
        totals->planned = tests[i].job_count;
        if (ignored != NULL) totals->ignored = *ignored;
    }
}

static void free_members(struct totals *totals)
{
    free(totals->name);
    failure_list_free(&totals->failures);
}

void totals_delete(struct totals *totals)
{
    free_members(totals);
    free(totals);
}

void summary_free(struct summary *summary)
{
    for (size_t i = 0; i < summary->test_count; i++) free_members(&summary->tests[i]);
    free(summary->tests);
    *summary = (struct summary){ 0 };
}

/* ---- one job ---- */

enum severity { WARNING, NOTE };

__attribute__((format(printf, 5, 6))) static void warn(struct totals *totals, uint64_t seed,
                                                       enum severity severity, const char *id,
                                                       const char *format, ...)
{
    struct warning warning = { .is_note = severity == NOTE, .runs = 1, .first_seed = seed };
    snprintf(warning.id, sizeof(warning.id), "%s", id);

    va_list arguments;
    va_start(arguments, format);
    vsnprintf(warning.text, sizeof(warning.text), format, arguments);
    va_end(arguments);
    warning_list_add(&totals->warnings, &warning);
}

/* Only the author of a plan can repair a line that has no effect. */
static void warn_of_idle_faults(struct totals *totals, const struct job *job,
                                const struct run_result *result)
{
    for (size_t i = 0; i < result->idle_count && job->test->plan != NULL; i++) {
        const struct idle_line *idle = &result->idle_lines[i];
        char id[WARNING_ID_SIZE];
        snprintf(id, sizeof(id), "no-effect/%u", idle->line);
        if (idle->is_warning) warn(totals, job->seed, WARNING, id, "no effect: %s", idle->text);
    }
}

static void add_warnings(struct totals *totals, const struct job *job,
                         const struct job_outcome *outcome)
{
    const struct run_result *result = &outcome->result;
    warning_list_merge(&totals->warnings, &outcome->warnings);
    if (result->end == PLAN_DONE) warn_of_idle_faults(totals, job, result);

    if (result->catch_up_line != 0)
        warn(totals, job->seed, WARNING, "slow-catch-up",
             "the plan has ended early in line %u, because a follower was still catching up; let "
             "your leader go back, and send, more than one entry for each heartbeat",
             result->catch_up_line);
    else if (result->comeback.lacks_success)
        warn(totals, job->seed, WARNING, WARNING_UNRECOVERED,
             "no operation has succeeded since all peers came back in line %u (%llu started)",
             result->comeback.line, U(result->comeback.started));
    else if (result->comeback.outage_ns > 0)
        warn(totals, job->seed, WARNING, "outage",
             "no operation has succeeded in the load's last %llu s, although a majority could work",
             U(result->comeback.outage_ns / NS_PER_S));
    if (result->missed_transfer_line != 0)
        warn(totals, job->seed, WARNING, "missed-transfer",
             "the transfer in line %u has not worked, although the cluster was healthy and its "
             "target had caught up",
             result->missed_transfer_line);
    if (result->end == PLAN_DONE && result->unchecked_history[0] != '\0')
        warn(totals, job->seed, WARNING, "unchecked-history", "%s", result->unchecked_history);
    if (result->end == PLAN_DONE && outcome->folder[0] != '\0')
        warn(totals, job->seed, NOTE, WARNING_LOGS, "a warning has kept the logs: %s",
             outcome->folder);
    if (result->events_missed > 0)
        warn(totals, job->seed, NOTE, WARNING_MISSED_EVENTS,
             "the safety checker missed %llu events; the verdict does not cover them",
             U(result->events_missed));
}

/* Return true if the run has done some of Raft's work, or has failed (TV1). */
static bool has_tested(const struct job_outcome *outcome)
{
    const struct run_result *result = &outcome->result;
    const uint64_t *counts = result->counts;
    if (outcome->is_skipped || outcome->is_inconclusive) return false;
    if (result->end != PLAN_DONE || counts[COUNT_OPERATIONS_OK] > 0) return true;
    if (ignore_list_total(&result->ignored).runs == 0) return !result->needs_answer;

    bool is_judged = program_has(result->coverage.program, REPORTS_EACH_CHANGE);
    bool has_worked = is_judged && counts[COUNT_ELECTIONS] + counts[COUNT_COMMITS] > 0;
    return has_worked && !result->expects_answers;
}

/* These warnings concern the sum of a test's runs, so a later run or shard can take them back. */
static void update_warnings(struct totals *totals)
{
    const struct attempt_list *list = &totals->attempts;
    bool has_worse_news = totals->failures.seed_count > 0 || attempt_list_find_lack(list) != NULL;

    for (const struct attempts *item = list->items; item < list->items + list->count; item++) {
        struct warning warning = { 0 };
        out_add(&(struct out){ warning.id, sizeof(warning.id), 0 }, "in-vain/%s", item->name);
        warning_list_remove(&totals->warnings, warning.id);
        if (has_worse_news || !attempts_are_in_vain(item)) continue;

        attempts_describe(&(struct out){ warning.text, sizeof(warning.text), 0 }, item);
        warning_list_add(&totals->warnings, &warning);
    }
}

static void add_failure(const struct summary *summary, struct totals *totals, const struct job *job,
                        const struct job_outcome *outcome)
{
    struct failed_seed failed = failed_seed_of(job->seed, &outcome->result);
    out_add(&(struct out){ failed.files, sizeof(failed.files), 0 }, "%s", outcome->folder);
    if (summary->is_foreign) snprintf(failed.test, sizeof(failed.test), "%s", totals->name);
    failure_list_add(&totals->failures, &failed);
}

void summary_add_job(struct summary *summary, const struct job *job,
                     const struct job_outcome *outcome, double seconds)
{
    const struct run_result *result = &outcome->result;
    struct totals *totals = &summary->tests[job->index];
    totals->runs++;
    totals->skipped += outcome->is_skipped;
    totals->seconds = seconds;

    totals->hash += result->hash;
    for (uint32_t i = 0; i < COUNT_PRINTED; i++) totals->counts[i] += result->counts[i];
    coverage_merge(&totals->coverage, result->coverage);
    reach_tally_add(&totals->reach, result->reach);
    ignore_list_merge(&totals->ignored, &result->ignored);
    run_times_merge(&totals->times, job->times);
    add_warnings(totals, job, outcome);

    if (job_has_failed(outcome)) add_failure(summary, totals, job, outcome);
    if (result->end == PLAN_DONE) attempt_list_merge(&totals->attempts, &result->attempts);

    struct attempts run = { ATTEMPT_RUN, true, .tried = 1, .worked = has_tested(outcome) };
    attempt_list_add(&totals->attempts, &run);
    update_warnings(totals);
}

/* ---- sums ---- */

static uint64_t add_up_to_max(uint64_t a, uint64_t b)
{
    return a + MIN_OF(b, UINT64_MAX - a);
}

void totals_add(struct totals *sum, const struct totals *part)
{
    sum->planned = add_up_to_max(sum->planned, part->planned);
    sum->runs += part->runs;
    sum->skipped += part->skipped;
    sum->has_idle_shard |= part->has_idle_shard;
    sum->seconds = MAX_OF(sum->seconds, part->seconds);

    sum->hash += part->hash;
    for (uint32_t i = 0; i < COUNT_PRINTED; i++) sum->counts[i] += part->counts[i];
    coverage_merge(&sum->coverage, part->coverage);
    reach_tally_merge(&sum->reach, &part->reach);
    ignore_list_merge(&sum->ignored, &part->ignored);
    run_times_merge(&sum->times, &part->times);
    warning_list_merge(&sum->warnings, &part->warnings);
    failure_list_merge(&sum->failures, &part->failures);
    attempt_list_merge(&sum->attempts, &part->attempts);

    bool is_one_test = sum->name != NULL;
    if (is_one_test) update_warnings(sum);
}

uint64_t summary_planned(const struct summary *summary)
{
    uint64_t planned = 0;
    for (size_t i = 0; i < summary->test_count; i++)
        planned = add_up_to_max(planned, summary->tests[i].planned);
    return planned;
}

struct totals *summary_total(const struct summary *summary)
{
    struct totals *total = xcalloc(1, sizeof(*total));
    for (size_t i = 0; i < summary->test_count; i++) totals_add(total, &summary->tests[i]);
    total->seconds = summary->seconds;
    return total;
}

uint64_t totals_inconclusive(const struct totals *totals)
{
    const struct warning *warning = warning_list_find(&totals->warnings, WARNING_INCONCLUSIVE);
    return warning != NULL ? warning->runs : 0;
}

/* ---- verdicts ---- */

#define VERDICT_ROW(name, word, code) { word, code },
static const struct {
    const char *name;
    int code;
} verdicts[] = { TEST_VERDICT_LIST(VERDICT_ROW) };

const char *test_verdict_name(enum test_verdict verdict)
{
    return verdicts[verdict].name;
}

static enum test_verdict judge(const struct summary *summary, const struct totals *totals)
{
    bool is_total = totals->name == NULL;
    bool is_cut_short =
        stop_rows[summary->stop].is_abrupt && (is_total || totals->runs < totals->planned);
    /* Among the course's tests, one may skip itself or have a known failure. */
    bool must_test = !summary->is_foreign || is_total;
    bool is_due = totals->planned > 0 && !stop_rows[summary->stop].skips_the_rest;

    if (totals->failures.seed_count > 0) return TEST_FAILED;
    if (is_cut_short) return TEST_INCOMPLETE; /* (TV2) */
    if (totals->has_idle_shard) return TEST_UNTESTED;
    if (totals->runs == 0) return is_due ? TEST_UNTESTED : TEST_NOT_RUN;
    if (totals_inconclusive(totals) == totals->runs) return TEST_INCONCLUSIVE;
    if (attempt_list_find_lack(&totals->attempts) != NULL) /* (TV1) */
        return must_test ? TEST_UNTESTED : TEST_NOT_RUN;
    if (summary->is_strict && warning_list_first(&totals->warnings) != NULL) return TEST_WARNED;
    return TEST_PASSED;
}

/* Return the test whose verdict is that of `totals`. No test hides in the sum of all. */
static const struct totals *deciding_totals(const struct summary *summary,
                                            const struct totals *totals)
{
    const struct totals *deciding = totals;
    for (size_t i = 0; i < summary->test_count && totals->name == NULL; i++) {
        enum test_verdict verdict = judge(summary, &summary->tests[i]);
        if (verdict != TEST_NOT_RUN && verdict < judge(summary, deciding))
            deciding = &summary->tests[i];
    }
    return deciding;
}

enum test_verdict summary_verdict(const struct summary *summary, const struct totals *totals)
{
    return judge(summary, deciding_totals(summary, totals));
}

int summary_exit_code(const struct summary *summary, const struct totals *totals)
{
    int code = verdicts[summary_verdict(summary, totals)].code;
    return MAX_OF(code, failure_list_exit_code(&totals->failures));
}

static void add_lack(struct out *out, const struct totals *totals, const struct attempts *lack)
{
    bool has_operations =
        totals->counts[COUNT_OPERATIONS_FAIL] + totals->counts[COUNT_OPERATIONS_UNKNOWN] > 0;

    attempts_describe(out, lack);
    if (attempts_are_runs(lack) && !has_operations) out_add(out, "; add a `load`");
}

static void add_untested_reason(struct out *out, const struct totals *totals)
{
    const struct attempts *lack = attempt_list_find_lack(&totals->attempts);
    bool has_tested_run = attempt_list_worked(&totals->attempts, ATTEMPT_RUN) > 0;
    bool is_cut_short = !has_tested_run && ignore_list_total(&totals->ignored).runs > 0;

    out_add(out, "nothing was tested: ");
    if (totals->runs == 0) out_add(out, "the test never ran");
    else if (totals->skipped == totals->runs) out_add(out, "every run was skipped");
    else if (is_cut_short) out_add(out, "no run got past an ignored failure");
    else if (lack != NULL) add_lack(out, totals, lack);
    else out_add(out, "one of the shards has no run that counts");
}

void summary_add_reason(struct out *out, const struct summary *summary, const struct totals *totals)
{
    totals = deciding_totals(summary, totals);
    switch (judge(summary, totals)) {
    case TEST_FAILED: failed_seed_describe(out, totals->failures.seeds, summary->has_seeds); break;
    case TEST_INCOMPLETE:
        out_add(out, "incomplete: %s after %llu of %llu runs", stop_rows[summary->stop].text,
                U(totals->runs), U(totals->planned));
        break;
    case TEST_NOT_RUN:
        if (totals->planned == 0) out_add(out, "it belongs to another shard");
        else if (totals->runs > 0) add_untested_reason(out, totals);
        else out_add(out, "%s before its turn", stop_rows[summary->stop].text);
        break;
    case TEST_INCONCLUSIVE:
        out_add(out, "no verdict: in each run, a step failed while the machine was too busy");
        break;
    case TEST_UNTESTED: add_untested_reason(out, totals); break;
    case TEST_WARNED:
        out_add(out, "--strict allows no warning: %s", warning_list_first(&totals->warnings)->text);
        break;
    default: break;
    }
}
