/* fault/plan/run_summary.c - computes latencies, and prints the summary of a run. */
#include "fault/plan/run_summary.h"

#include <stdlib.h>
#include <string.h>

static const char *const labels[] = { RUN_COUNT_LIST(ROW_VALUE) };
static const enum run_count main_counts[] = { COUNT_COMMITS, COUNT_ELECTIONS, COUNT_KILLS,
                                              COUNT_LINK_CHANGES };

static int compare_latencies(const void *left, const void *right)
{
    uint64_t a = *(const uint64_t *)left, b = *(const uint64_t *)right;
    return (a > b) - (a < b);
}

void run_summary_latency(struct run_summary *summary, const struct history *history)
{
    uint64_t *times_ns = xcalloc(history->count + 1, sizeof(*times_ns)), count = 0;
    for (size_t i = 0; i < history->count; i++) {
        const struct operation *operation = &history->operations[i];
        if (operation->status == HISTORY_OK)
            times_ns[count++] = operation->return_ns - operation->call_ns;
    }
    qsort(times_ns, count, sizeof(*times_ns), compare_latencies);
    summary->answered = count;
    if (count > 0) {
        summary->p50_ns = times_ns[(count - 1) * 50 / 100];
        summary->p99_ns = times_ns[(count - 1) * 99 / 100];
        summary->max_ns = times_ns[count - 1];
    }
    free(times_ns);
}

static void write_latency(const struct run_summary *summary, const char *key, uint64_t latency_ns,
                          struct tap *tap)
{
    if (summary->answered == 0) tap_yaml_null(tap, key);
    else tap_yaml_number(tap, key, latency_ns / NS_PER_US);
}

enum run_count count_of_operation(enum operation_kind op, enum history_status status)
{
    return (enum run_count)(COUNT_PUT_OK + op * HISTORY_STATUS_COUNT + status);
}

void count_events(uint64_t *counts, enum trace_kind kind, uint64_t times)
{
    /* the counter for each kind of event; 0 if events of this kind are not counted */
    static const enum run_count counters[TRACE_KIND_COUNT] = {
        [TRACE_BECAME_LEADER] = COUNT_ELECTIONS,
        [TRACE_BECAME_CANDIDATE] = COUNT_CANDIDACIES,
        [TRACE_STEPPED_DOWN] = COUNT_STEPPED_DOWN,
        [TRACE_TRUNCATED] = COUNT_TRUNCATIONS,
        [TRACE_SNAPSHOT_TAKEN] = COUNT_SNAPSHOTS_TAKEN,
        [TRACE_SNAPSHOT_INSTALLED] = COUNT_SNAPSHOTS_INSTALLED,
        [TRACE_LINKS_CHANGED] = COUNT_LINK_CHANGES,
        [TRACE_RESTARTED] = COUNT_RESTARTS,
        [TRACE_PAUSED] = COUNT_PAUSES,
        [TRACE_RESUMED] = COUNT_RESUMES,
        [TRACE_TIMEOUT_FORCED] = COUNT_FORCED,
        [TRACE_SKEWED] = COUNT_SKEWED,
        [TRACE_CLOCK_RATE] = COUNT_RATE_CHANGES,
        [TRACE_SLOW_DISK] = COUNT_DISKS_SLOWED,
        [TRACE_DISK_FAILED] = COUNT_DISK_FAILURES,
    };
    _Static_assert(COUNT_COMMITS == 0, "0 stands for `not counted`, so no event can use counter 0");
    if (counters[kind] != 0) counts[counters[kind]] += times;
}

static void write_text(const char *key, const char *text, struct tap *tap)
{
    if (text != NULL && text[0] != '\0') tap_yaml_text(tap, key, text);
}

bool run_summary_shows(uint32_t counter, uint64_t value)
{
    for (size_t i = 0; i < COUNT(main_counts); i++)
        if (counter == main_counts[i]) return true;
    return value != 0;
}

bool run_summary_knows(uint32_t counter, struct coverage coverage)
{
    static const uint32_t needs[] = {
        [COUNT_COMMITS] = STATE_BIT(COMMIT),
        [COUNT_ELECTIONS] = STATE_BIT(ROLE),
        [COUNT_CANDIDACIES] = STATE_BIT(VOTED_FOR),
        [COUNT_STEPPED_DOWN] = STATE_BIT(ROLE),
        [COUNT_TRUNCATIONS] = STATE_BIT(LOG),
        [COUNT_SNAPSHOTS_TAKEN] = STATE_BIT(SNAPSHOT) | STATE_BIT(LOG),
        [COUNT_SNAPSHOTS_INSTALLED] = STATE_BIT(SNAPSHOT) | STATE_BIT(LOG),
    };
    return counter >= COUNT(needs) || coverage_has(coverage, needs[counter]);
}

static void write_count(const uint64_t *counts, uint32_t counter, struct coverage coverage,
                        struct tap *tap)
{
    if (!run_summary_knows(counter, coverage)) tap_yaml_null(tap, labels[counter]);
    else if (run_summary_shows(counter, counts[counter]))
        tap_yaml_number(tap, labels[counter], counts[counter]);
}

void run_summary_counts(const uint64_t *counts, struct coverage coverage, struct tap *tap)
{
    for (uint32_t i = 0; i < RUN_COUNT_COUNT; i++) write_count(counts, i, coverage, tap);
}

void run_summary_main_counts(const uint64_t *counts, struct coverage coverage, struct tap *tap)
{
    for (size_t i = 0; i < COUNT(main_counts); i++)
        write_count(counts, main_counts[i], coverage, tap);
    tap_yaml_text(tap, "more_counters", "pipe the output, for example to less");
}

const char *run_summary_safe(struct coverage coverage)
{
    return coverage_is_partial(coverage) ? "no violation found, but some rules were not checked"
                                         : "yes";
}

void run_summary_unchecked(struct coverage coverage, struct tap *tap)
{
    char text[COVERAGE_TEXT];
    write_text("unchecked", coverage_describe(coverage, text), tap);
}

void run_summary_comment_unchecked(struct coverage coverage, struct tap *tap)
{
    char text[COVERAGE_TEXT];
    if (coverage.has_nodes) tap_comment(tap, "unchecked: %s", coverage_describe(coverage, text));
}

void run_summary_comment_gaps(uint8_t disk_gaps, struct tap *tap)
{
    for (unsigned gap = 0; gap < GAP_NONE; gap++)
        if (disk_gaps >> gap & 1) tap_comment(tap, "not checked: %s", disk_gap_rows[gap].text);
}

bool run_summary_yaml(const struct run_fields *fields, struct tap *tap)
{
    const struct run_summary *summary = fields->summary;
    write_text("failure", fields->failure, tap);
    write_text("trace", fields->trace, tap);
    write_text("recording", fields->recording, tap);
    write_text("bug", fields->bug, tap);
    tap_yaml_number(tap, "seed", fields->plan->seed);
    tap_yaml_text(tap, "preset", fields->plan->settings.preset);
    tap_yaml_number(tap, "peers", fields->plan->peers);
    tap_yaml_number(tap, "duration_ms", fields->duration_ms);
    tap_yaml_text(tap, "safe", fields->safe);
    run_summary_unchecked(summary->coverage, tap);
    tap_yaml_text(tap, "linearizable", fields->linearizable);
    if (tap_is_terminal(tap)) {
        run_summary_main_counts(fields->counts, summary->coverage, tap);
        return false;
    }
    run_summary_counts(fields->counts, summary->coverage, tap);
    write_latency(summary, "latency_p50_us", summary->p50_ns, tap);
    write_latency(summary, "latency_p99_us", summary->p99_ns, tap);
    write_latency(summary, "latency_max_us", summary->max_ns, tap);
    if (!coverage_has(summary->coverage, STATE_BIT(ROLE)))
        tap_yaml_null(tap, "longest_leaderless_ms");
    else tap_yaml_number(tap, "longest_leaderless_ms", summary->leaderless_ns / NS_PER_MS);
    tap_yaml_lines(tap, "lines_without_effect", summary->no_effect);
    return true;
}

void run_summary_comment(const struct run_summary *summary, struct tap *tap)
{
    const char *line = summary->no_effect;
    for (size_t length; *line != '\0'; line += length + (line[length] != '\0')) {
        length = strcspn(line, "\n");
        tap_comment(tap, "no effect: %.*s", (int)length, line);
    }
}
