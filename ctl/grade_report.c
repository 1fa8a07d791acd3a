/* ctl/grade_report.c - the rows and the totals of `ringside grade`. */
#include "ctl/grade_report.h"

#include "base/control_character.h"

#include <jansson.h>
#include <string.h>

static const char *const verdict_names[] = {
    [GRADE_PASSED] = "passed", [GRADE_NOT_CHECKED] = "not checked", [GRADE_FAILED] = "failed"
};

/* Print and free the object. */
static void print_json(json_t *object)
{
    json_dumpf(object, stdout, JSON_COMPACT | JSON_REAL_PRECISION(6));
    printf("\n");
    json_decref(object);
}

void grade_report_begin(const struct grade_report *report)
{
    if (report->is_json || report->jail == NULL) return;

    printf("sandbox: nodes can read the system");
    for (size_t i = 0; i < report->jail->readable_count; i++) {
        char path[ARTIFACT_PATH_MAX];
        snprintf(path, sizeof(path), "%s", report->jail->readable[i]);
        text_make_printable(path);
        printf(", %s", path);
    }
    printf(" (--allow adds more)\n\n");
}

/* ---- rows ---- */

static void print_row(const struct grade_test *test, const struct grade_result *result)
{
    const struct artifacts *files = &result->artifacts;
    printf("%-11s %6.1f s  %s\n", verdict_names[result->verdict], result->seconds, test->name);
    if (result->reason[0] != '\0') printf("    %s\n", result->reason);
    if (result->warnings[0] != '\0') printf("    %s\n", result->warnings);
    if (files->recording[0] != '\0') printf("    ringside play %s\n", files->recording);
    if (files->logs[0] != '\0') printf("    stderr of the nodes: %s\n", files->logs);
}

static void set_text(json_t *object, const char *key, const char *text)
{
    if (text[0] != '\0') json_object_set_new(object, key, json_string(text));
}

static json_t *row_json(const struct grade_test *test, const struct grade_result *result)
{
    json_t *row = json_object();
    set_text(row, "plan", test->name);
    set_text(row, "part", (char[]){ test->part, '\0' });
    set_text(row, "verdict", verdict_names[result->verdict]);
    json_object_set_new(row, "passed", json_boolean(result->verdict == GRADE_PASSED));
    json_object_set_new(row, "seconds", json_real(result->seconds));

    set_text(row, result->verdict == GRADE_FAILED ? "failure" : "reason", result->reason);
    set_text(row, "warnings", result->warnings);
    set_text(row, "recording", result->artifacts.recording);
    set_text(row, "stderr", result->artifacts.logs);
    coverage_to_json(result->coverage, row);
    return row;
}

/* Also shorten runs of spaces, which could push text to the start of a wrapped line (GP1). */
static void clean_text(char *text)
{
    char *to = text;
    text_replace_controls(text);
    text_make_printable(text);
    for (const char *from = text; *from != '\0'; from++)
        if (from[0] != ' ' || from[1] != ' ') *to++ = *from;
    *to = '\0';
}

void grade_report_add(struct grade_report *report, const struct grade_test *test,
                      const struct grade_result *result)
{
    report->counts[test->part - 'A'][result->verdict]++;
    report->code = MAX_OF(report->code, result->code);
    coverage_merge(&report->coverage, result->coverage);

    struct grade_result shown = *result;
    clean_text(shown.reason);
    clean_text(shown.warnings);
    bool is_repeated = !report->is_json && strcmp(shown.warnings, report->warnings) == 0;
    if (is_repeated) shown.warnings[0] = '\0';
    else if (shown.warnings[0] != '\0')
        memcpy(report->warnings, shown.warnings, sizeof(shown.warnings));

    if (report->is_json) print_json(row_json(test, &shown));
    else print_row(test, &shown);
    fflush(stdout);
}

/* ---- totals ---- */

/* Return the name of the worst verdict that occurs, or NULL if there are no tests. */
static const char *worst_verdict(const int *counts)
{
    for (int verdict = GRADE_FAILED; verdict >= GRADE_PASSED; verdict--)
        if (counts[verdict] > 0) return verdict_names[verdict];
    return NULL;
}

static void print_counts(const char *label, const int *counts)
{
    if (worst_verdict(counts) == NULL) return;
    printf("%-5s %7d %7d %12d  %s\n", label, counts[GRADE_PASSED], counts[GRADE_FAILED],
           counts[GRADE_NOT_CHECKED], worst_verdict(counts));
}

static void print_totals(const struct grade_report *report, const int *total)
{
    char text[COVERAGE_TEXT];
    if (report->coverage.has_nodes)
        printf("\nunchecked: %s\n", coverage_describe(report->coverage, text));
    for (unsigned gap = 0; gap < GAP_NONE; gap++)
        if (report->coverage.disk_gaps >> gap & 1)
            printf("unchecked: %s\n", disk_gap_rows[gap].text);

    printf("\npart   passed  failed  not checked  verdict\n");
    for (int part = 0; part < GRADE_PARTS; part++)
        print_counts((char[]){ (char)('A' + part), '\0' }, report->counts[part]);
    print_counts("total", total);
}

static json_t *counts_json(const int *counts)
{
    return json_pack("{s:s, s:i, s:i, s:i}", "verdict", worst_verdict(counts), "passed",
                     counts[GRADE_PASSED], "failed", counts[GRADE_FAILED], "not_checked",
                     counts[GRADE_NOT_CHECKED]);
}

static json_t *totals_json(const struct grade_report *report, const int *total)
{
    json_t *parts = json_object();
    for (int part = 0; part < GRADE_PARTS; part++) {
        const int *counts = report->counts[part];
        char name[] = { (char)('A' + part), '\0' };
        if (worst_verdict(counts) != NULL) json_object_set_new(parts, name, counts_json(counts));
    }
    return json_pack("{s:o, s:o, s:b}", "parts", parts, "total", counts_json(total), "sandbox",
                     report->jail != NULL);
}

void grade_report_end(const struct grade_report *report)
{
    int total[GRADE_VERDICT_COUNT] = { 0 };
    for (int part = 0; part < GRADE_PARTS; part++)
        for (int verdict = 0; verdict < GRADE_VERDICT_COUNT; verdict++)
            total[verdict] += report->counts[part][verdict];

    if (report->is_json) print_json(totals_json(report, total));
    else print_totals(report, total);
}
