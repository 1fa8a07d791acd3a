/* ctl/runner/junit.c - writes the elements that GitHub, GitLab and Jenkins have in common. */
#include "ctl/runner/junit.h"

#include "base/memory_check.h"
#include "base/xml_text.h"
#include "ctl/runner/races.h"

#include <stdlib.h>
#include <string.h>

static const char *const elements[] = { [JUNIT_FAILED] = "failure",
                                        [JUNIT_ERROR] = "error",
                                        [JUNIT_SKIPPED] = "skipped" };

static void write_attribute(FILE *file, const char *name, const char *value)
{
    fprintf(file, " %s=\"", name);
    xml_put_text(file, value);
    fputc('"', file);
}

static void write_line(FILE *file, const char *label, const char *text)
{
    xml_put_text(file, label);
    fputs(": ", file);
    xml_put_text(file, text);
    fputc('\n', file);
}

struct junit_case junit_case(enum junit_status status, const char *message)
{
    struct junit_case result = { .status = status };
    snprintf(result.message, sizeof(result.message), "%s", message);
    return result;
}

static struct junit_case junit_case_of(const struct summary *summary, const struct totals *test)
{
    static const enum junit_status statuses[TEST_VERDICT_COUNT] = {
        [TEST_FAILED] = JUNIT_FAILED,    [TEST_UNTESTED] = JUNIT_FAILED,
        [TEST_WARNED] = JUNIT_FAILED,    [TEST_INCONCLUSIVE] = JUNIT_ERROR,
        [TEST_INCOMPLETE] = JUNIT_ERROR, [TEST_NOT_RUN] = JUNIT_SKIPPED,
        [TEST_IDLE] = JUNIT_FAILED,
    };
    struct junit_case result = { .status = statuses[summary_verdict(summary, test)] };
    if (summary_known_failure(summary, test) != NULL)
        result.status = JUNIT_SKIPPED; /* as pytest's */
    summary_add_reason(&(struct out){ result.message, sizeof(result.message), 0 }, summary, test);
    return result;
}

/* Write the lines of an element's content. */
static void write_text(FILE *file, const char *text)
{
    char *lines = xstrdup(text), *save = NULL;
    for (char *line = strtok_r(lines, "\n", &save); line != NULL;
         line = strtok_r(NULL, "\n", &save)) {
        xml_put_text(file, line);
        fputc('\n', file);
    }
    free(lines);
}

/* A failure has no verdict if it was merged from shards, or if another one was explained first. */
static void write_failure(FILE *file, const struct distinct_failure *failure)
{
    if (failure->verdict != NULL) {
        write_text(file, failure->verdict);
        return;
    }

    const struct failed_seed *first = &failure->first;
    write_line(file, first->id.text, first->failure);
    if (first->mistake[0] != '\0') write_line(file, "mistake", first->mistake);
    if (first->files[0] != '\0') write_line(file, "its steps, history and logs", first->files);
    if (failure->command != NULL) write_line(file, "to run it again", failure->command);
}

static void write_problem(FILE *file, const struct failure_list *failures,
                          const struct junit_case *result)
{
    fprintf(file, "<%s", elements[result->status]);
    write_attribute(file, "message", result->message);
    if (failures->distinct_count > 0)
        write_attribute(file, "type", failures->distinct->first.id.text);
    fputc('>', file);

    /* some CI systems show only the content */
    if (failures->distinct_count == 0) write_text(file, result->message);
    for (size_t i = 0; i < failures->distinct_count; i++)
        write_failure(file, &failures->distinct[i]);

    const struct race_list *races = &failures->races;
    for (const struct race *race = races->items; race < races->items + races->count; race++)
        write_line(file, race_id(race).text, race->text);
    fprintf(file, "</%s>\n", elements[result->status]);
}

static void write_caveats(FILE *file, const struct caveat_list *list)
{
    size_t written = 0;
    for (const struct caveat *item = list->items; item < list->items + list->count; item++) {
        if (caveat_label(item) == NULL) continue;

        if (written++ == 0) fputs("<system-out>", file);
        write_line(file, caveat_label(item), item->text);
    }
    if (written > 0) fputs("</system-out>\n", file);
}

/* A CI system follows a test by its name, so the name does not depend on the result. */
static void write_test(FILE *file, const char *suite, const struct totals *test,
                       const struct junit_case *result)
{
    fputs("<testcase", file);
    write_attribute(file, "classname", suite);
    write_attribute(file, "name", test->name);
    fprintf(file, " time=\"%.3f\">\n", test->seconds);
    if (result->status != JUNIT_PASSED) write_problem(file, &test->failures, result);
    write_caveats(file, &test->caveats);
    fputs("</testcase>\n", file);
}

/* `counts` has the number of cases with each status. */
static void begin_suite(FILE *file, const char *name, const size_t *counts, double seconds)
{
    size_t total = 0;
    for (size_t i = 0; i < JUNIT_STATUS_COUNT; i++) total += counts[i];

    fputs("<testsuite", file);
    write_attribute(file, "name", name);
    fprintf(file, " tests=\"%zu\" failures=\"%zu\" errors=\"%zu\" skipped=\"%zu\" time=\"%.3f\">\n",
            total, counts[JUNIT_FAILED], counts[JUNIT_ERROR], counts[JUNIT_SKIPPED], seconds);
}

void junit_write_suite(FILE *file, const char *name, const struct summary *summary,
                       const struct junit_case *cases)
{
    /* another shard reports a test that has no job here */
    size_t counts[JUNIT_STATUS_COUNT] = { 0 };
    for (size_t i = 0; i < summary->test_count; i++)
        counts[cases[i].status] += summary_test(summary, i)->planned > 0;

    begin_suite(file, name, counts, summary->seconds);
    for (size_t i = 0; i < summary->test_count; i++)
        if (summary_test(summary, i)->planned > 0)
            write_test(file, name, summary_test(summary, i), &cases[i]);
    fputs("</testsuite>\n", file);
}

/* ---- errors ---- */

/* End a <testcase> whose attributes have been written. */
static void end_case_without_run(FILE *file, enum junit_status status, const char *message)
{
    fprintf(file, "><%s", elements[status]);
    write_attribute(file, "message", message);
    fputc('>', file);
    write_text(file, message);
    fprintf(file, "</%s></testcase>\n", elements[status]);
}

/* Write a suite for an error that belongs to no test. */
static void write_incomplete(FILE *file, const char *error)
{
    char *message;
    CHECK_ALLOCATING(asprintf(&message, "incomplete: %s", error) >= 0);

    begin_suite(file, "ringside", (size_t[JUNIT_STATUS_COUNT]){ [JUNIT_ERROR] = 1 }, 0);
    fputs("<testcase classname=\"ringside\" name=\"all tests\"", file);
    end_case_without_run(file, JUNIT_ERROR, message);
    fputs("</testsuite>\n", file);
    free(message);
}

static size_t count_bad_plans(const struct plan_files *files)
{
    if (files == NULL || files->errors == NULL) return 0;

    size_t count = 0;
    for (size_t i = 0; i < files->count; i++) count += files->errors[i].text != NULL;
    return count;
}

static void write_bad_plans(FILE *file, const struct plan_files *files)
{
    size_t counts[JUNIT_STATUS_COUNT] = { [JUNIT_ERROR] = count_bad_plans(files) };
    counts[JUNIT_SKIPPED] = files->count - counts[JUNIT_ERROR];
    begin_suite(file, "ringside", counts, 0);

    for (size_t i = 0; i < files->count; i++) {
        const struct plan_error *error = &files->errors[i];
        fputs("<testcase classname=\"ringside\"", file);
        write_attribute(file, "name", files->paths[i]);
        write_attribute(file, "file", files->paths[i]);
        if (error->line != 0) fprintf(file, " line=\"%u\"", error->line);

        if (error->text != NULL) end_case_without_run(file, JUNIT_ERROR, error->text);
        else end_case_without_run(file, JUNIT_SKIPPED, "another plan has an error");
    }
    fputs("</testsuite>\n", file);
}

/* ---- documents ---- */

char *junit_refusal(const struct plan_files *files, const char *error)
{
    char *text;
    size_t bytes;
    FILE *file = open_memstream(&text, &bytes);
    CHECK_ALLOCATED(file);

    fputs(JUNIT_BEGIN, file);
    if (count_bad_plans(files) > 0) write_bad_plans(file, files);
    else write_incomplete(file, error);
    fputs(JUNIT_END, file);
    CHECK_ALLOCATING(fclose(file) == 0);
    return text;
}

char *junit_document(const char *name, const struct summary *summary, const char *error)
{
    struct junit_case *cases = xcalloc(summary->test_count, sizeof(*cases));
    bool has_any_run = summary->shards > 1; /* another shard may have one */
    for (size_t i = 0; i < summary->test_count; i++) {
        cases[i] = junit_case_of(summary, summary_test(summary, i));
        has_any_run |= summary_verdict(summary, summary_test(summary, i)) != TEST_NOT_RUN;
    }
    /* CI systems show a suite of skipped tests as green (TV1) */
    for (size_t i = 0; i < summary->test_count && !has_any_run; i++) cases[i].status = JUNIT_FAILED;

    char *text;
    size_t bytes;
    FILE *file = open_memstream(&text, &bytes);
    CHECK_ALLOCATED(file);
    fputs(JUNIT_BEGIN, file);
    junit_write_suite(file, name, summary, cases);
    if (stop_rows[summary->stop].is_abrupt)
        write_incomplete(file, error != NULL ? error : "the command has not finished");
    fputs(JUNIT_END, file);
    CHECK_ALLOCATING(fclose(file) == 0);

    free(cases);
    return text;
}
