/* ctl/grade/grade_report.h - prints the results of `ringside grade`, as text and as JSON lines.
 * Always (GP1) text from a submission is printed without control characters, in an indented
 *              line or in a JSON string, so it cannot forge a row. */
#ifndef CTL_GRADE_GRADE_REPORT_H
#define CTL_GRADE_GRADE_REPORT_H

#include "ctl/grade/grade_run.h"

/* The results of one submission so far. */
struct grade_submission {
    const char *name;      /* the folder as it was given, or NULL for --node */
    char folder[PATH_MAX]; /* its real path, or "" if it does not exist */
    const char *obstacle;  /* its verdict if no test could run, such as "not built"; or NULL */
    bool is_provisional;   /* a lab has passed a test in which Ringside could not read its log */
    int counts[GRADE_PARTS][GRADE_VERDICT_COUNT];
    struct coverage coverage;
    struct caveat_list warnings; /* that the rows have shown */
    enum grade_verdict worst;    /* of the tests and the extra seeds */
    bool is_unsafe;              /* one of them has broken a safety rule */
    char reason[2048]; /* for the first one that is unsafe, or else has the worst verdict */
    char command[4 * PATH_MAX]; /* repeats that failure, or is "" */
    struct json_t *extra_row;   /* the extra seeds in JSON, or NULL */
    struct json_t *rows;        /* for a summary in JSON; NULL before the first test */
};
struct grade_report {
    FILE *json;      /* of --json, or NULL */
    bool is_summary; /* each submission has one row, instead of one for each test */
    bool is_verbose; /* each row also has its time and its notes */
    bool has_sandbox;
    const struct program_under_test *program;
    struct tap tap;                /* the rows look like those of `run` and `sim` */
    const struct sandbox *sandbox; /* that of the running tests, or NULL */
    struct grade_submission submission;
    int code; /* the worst exit code so far */
};

/* Go on to the submission in the folder `name`, which must outlive the report. */
void grade_report_select(struct grade_report *report, const char *name);
/* Print the whole result of a submission that cannot run. `obstacle` is its verdict, and must
 * outlive the report. All its tests count as failed, and the exit code is that of bad input. */
void grade_report_not_run(struct grade_report *report, const struct grade_suite *suite,
                          const struct summary *summary, const char *obstacle, const char *reason);

/* Count a result and print its row. */
void grade_report_add(struct grade_report *report, const struct grade_test *test,
                      const struct grade_result *result);
/* Print the result of the extra seeds, which changes the submission's verdict, but not its points.
 */
void grade_report_add_extra(struct grade_report *report, const struct grade_test *test,
                            const struct grade_result *result);
/* Print what was not checked, and the totals of each part. */
void grade_report_end(struct grade_report *report, const struct summary *summary);

#endif
