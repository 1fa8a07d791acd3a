/* ctl/runner/junit.h - writes a summary as JUnit XML, which CI systems display. Each test becomes a
 * test case. A test whose seeds have failed becomes one for each distinct failure instead, so that
 * CI can tell a new bug from a known one.
 * Always (JU1) the file is well formed, whatever a node has written. */
#ifndef CTL_RUNNER_JUNIT_H
#define CTL_RUNNER_JUNIT_H

#include "base/words/violation_text.h"
#include "ctl/runner/plan_files.h"
#include "ctl/runner/summary.h"

#define JUNIT_BEGIN "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"Ringside\">\n"
#define JUNIT_END "</testsuites>\n"
#define JUNIT_INCOMPLETE                                                                           \
    "<testsuite name=\"ringside\" tests=\"1\" failures=\"0\" errors=\"1\" skipped=\"0\">"          \
    "<testcase classname=\"ringside\" name=\"all tests\">"                                         \
    "<error message=\"incomplete: the command has not finished\"/></testcase></testsuite>\n"
/* What a file contains until its command has a result. */
#define JUNIT_PENDING JUNIT_BEGIN JUNIT_INCOMPLETE JUNIT_END

enum junit_status { JUNIT_PASSED, JUNIT_FAILED, JUNIT_ERROR, JUNIT_SKIPPED, JUNIT_STATUS_COUNT };
struct junit_case {
    enum junit_status status;
    char message[2 * VIOLATION_TEXT]; /* why it has not passed */
};

struct junit_case junit_case(enum junit_status status, const char *message);
/* Write one <testsuite>. `cases` has an element for each test. */
void junit_write_suite(FILE *file, const char *name, const struct summary *summary,
                       const struct junit_case *cases);
/* These return a whole document, which the caller frees. */
/* `error` says what has ended the command early, or is NULL. */
char *junit_document(const char *name, const struct summary *summary, const char *error);
/* No test has run, because of `error`. If that is about plans, each of them gets a test case.
 * `files` may be NULL. */
char *junit_refusal(const struct plan_files *files, const char *error);

#endif
