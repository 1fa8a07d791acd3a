/* ctl/runner/junit.c - writes the elements that GitHub, GitLab and Jenkins have in common. */
#include "ctl/runner/junit.h"

#include "base/control_character.h"
#include "ctl/runner/races.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

static const char *const elements[] = {
    [JUNIT_FAILED] = "failure", [JUNIT_ERROR] = "error", [JUNIT_SKIPPED] = "skipped"
};

/* Return the length of the character that begins `text`, or 0 if XML cannot contain it (JU1). */
static size_t character_length(const char *text)
{
    unsigned char first = (unsigned char)text[0];
    size_t length = first < 0x80 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
    if (strnlen(text, length) < length || control_character_length(text, length) > 0) return 0;
    if (strncmp(text, "\xef\xbf\xbe", 3) == 0 || strncmp(text, "\xef\xbf\xbf", 3) == 0) return 0;

    json_t *string = json_stringn(text, length); /* returns NULL for invalid UTF-8 */
    if (string == NULL) return 0;

    json_decref(string);
    return length;
}

/* Write text for an attribute or an element. */
static void write_escaped(FILE *file, const char *text)
{
    while (*text != '\0') {
        size_t length = character_length(text);
        if (strchr("&<>\"\n", *text) != NULL) fprintf(file, "&#%d;", *text);
        else if (length == 0) fputc('?', file);
        else fwrite(text, 1, length, file);
        text += MAX_OF(length, 1u);
    }
}

static void write_attribute(FILE *file, const char *name, const char *value)
{
    fprintf(file, " %s=\"", name);
    write_escaped(file, value);
    fputc('"', file);
}

static void write_line(FILE *file, const char *label, const char *text)
{
    write_escaped(file, label);
    fputs(": ", file);
    write_escaped(file, text);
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
    };
    struct junit_case result = { .status = statuses[summary_verdict(summary, test)] };
    summary_add_reason(&(struct out){ result.message, sizeof(result.message), 0 }, summary, test);
    return result;
}

static void write_problem(FILE *file, const struct failure_list *failures,
                          const struct junit_case *result)
{
    fprintf(file, "<%s", elements[result->status]);
    write_attribute(file, "message", result->message);
    if (failures->distinct_count > 0)
        write_attribute(file, "type", failures->distinct->first.id.text);
    fputc('>', file);

    for (size_t i = 0; i < failures->distinct_count; i++) {
        const struct distinct_failure *failure = &failures->distinct[i];
        write_line(file, failure->first.id.text, failure->first.failure);
        if (failure->first.mistake[0] != '\0') write_line(file, "mistake", failure->first.mistake);
        if (failure->command != NULL) write_line(file, "to run it again", failure->command);
    }

    const struct race_list *races = &failures->races;
    for (const struct race *race = races->items; race < races->items + races->count; race++)
        write_line(file, race_id(race).text, race->text);
    fprintf(file, "</%s>\n", elements[result->status]);
}

static void write_caveats(FILE *file, const struct caveat_list *list, enum verdict_mode mode)
{
    size_t written = 0;
    for (const struct caveat *item = list->items; item < list->items + list->count; item++) {
        if (caveat_label(item, mode) == NULL) continue;

        if (written++ == 0) fputs("<system-out>", file);
        write_line(file, caveat_label(item, mode), item->text);
    }
    if (written > 0) fputs("</system-out>\n", file);
}

static void write_case(FILE *file, const char *suite, enum verdict_mode mode,
                       const struct totals *test, const struct junit_case *result)
{
    fputs("<testcase", file);
    write_attribute(file, "classname", suite);
    write_attribute(file, "name", test->name);
    fprintf(file, " time=\"%.3f\">\n", test->seconds);
    if (result->status != JUNIT_PASSED) write_problem(file, &test->failures, result);
    write_caveats(file, &test->caveats, mode);
    fputs("</testcase>\n", file);
}

void junit_write_suite(FILE *file, const char *name, const struct summary *summary,
                       const struct junit_case *cases)
{
    size_t counts[JUNIT_STATUS_COUNT] = { 0 }, total = 0;
    for (size_t i = 0; i < summary->test_count; i++) {
        if (summary->tests[i].planned == 0) continue; /* another shard reports it */
        counts[cases[i].status]++;
        total++;
    }

    fputs("<testsuite", file);
    write_attribute(file, "name", name);
    fprintf(file, " tests=\"%zu\" failures=\"%zu\" errors=\"%zu\" skipped=\"%zu\" time=\"%.3f\">\n",
            total, counts[JUNIT_FAILED], counts[JUNIT_ERROR], counts[JUNIT_SKIPPED],
            summary->seconds);
    for (size_t i = 0; i < summary->test_count; i++)
        if (summary->tests[i].planned > 0)
            write_case(file, name, summary_mode(summary), &summary->tests[i], &cases[i]);
    fputs("</testsuite>\n", file);
}

char *junit_document(const char *name, const struct summary *summary)
{
    struct junit_case *cases = xcalloc(summary->test_count, sizeof(*cases));
    bool has_any_run = false;
    for (size_t i = 0; i < summary->test_count; i++) {
        cases[i] = junit_case_of(summary, &summary->tests[i]);
        has_any_run |= cases[i].status != JUNIT_SKIPPED;
    }
    /* CI systems show a suite of skipped tests as green (TV1) */
    for (size_t i = 0; i < summary->test_count && !has_any_run; i++) cases[i].status = JUNIT_FAILED;

    char *text;
    size_t bytes;
    FILE *file = open_memstream(&text, &bytes);
    CHECK_ALLOCATED(file);
    fputs(JUNIT_BEGIN, file);
    junit_write_suite(file, name, summary, cases);
    if (stop_rows[summary->stop].is_abrupt) fputs(JUNIT_INCOMPLETE, file);
    fputs(JUNIT_END, file);
    CHECK(fclose(file) == 0);

    free(cases);
    return text;
}
