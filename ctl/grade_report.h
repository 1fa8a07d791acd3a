/* ctl/grade_report.h - prints the results of `ringside grade`, as a table or as JSON lines.
 * Always (GP1) text from a node is printed only as printable ASCII, in an indented line or in a
 *              JSON string, so it cannot forge a row. */
#ifndef CTL_GRADE_REPORT_H
#define CTL_GRADE_REPORT_H

#include "ctl/grade_run.h"

enum { GRADE_PARTS = 4 };

struct grade_report {
    bool is_json;
    const struct jail *jail; /* NULL without a sandbox */
    int counts[GRADE_PARTS][GRADE_VERDICT_COUNT];
    struct coverage coverage;
    char warnings[NODE_WARNINGS_TEXT]; /* the last ones that the table has shown */
    int code;                          /* the worst exit code so far */
};

void grade_report_begin(const struct grade_report *report);
/* Count a result and print its row. */
void grade_report_add(struct grade_report *report, const struct grade_test *test,
                      const struct grade_result *result);
/* Print what was not checked, and the totals of each part. */
void grade_report_end(const struct grade_report *report);

#endif
