/* ctl/grade/grade_run.h - runs one test of `ringside grade`, in virtual time if the node supports
 * it.
 * Owns   the decision between "passed", "failed" and "not checked".
 * Always (GR1) a test passes only if the nodes report all state that the rules of its part need,
 *              so hiding state never turns a failure into a pass. */
#ifndef CTL_GRADE_GRADE_RUN_H
#define CTL_GRADE_GRADE_RUN_H

#include "check/coverage.h"
#include "cluster/temporary_files.h"
#include "ctl/grade/grade_suite.h"
#include "ctl/options/shared_options.h"
#include "host/node/node_warnings.h"
#include "host/process/jail.h"

/* Later verdicts are worse. */
enum grade_verdict { GRADE_PASSED, GRADE_NOT_CHECKED, GRADE_FAILED, GRADE_VERDICT_COUNT };

struct grade_subject {
    struct shared_options options; /* selects the node */
    const struct jail *jail;       /* NULL without a sandbox */
    bool skips_evidence;           /* a simulated failure is not recorded */
};
struct grade_result {
    enum grade_verdict verdict;
    int code;          /* exit code; EXIT_OK only if the test has passed */
    char reason[1100]; /* why the test has not passed. It can quote a node, so it is untrusted */
    double seconds;    /* real time */
    struct coverage coverage;
    char warnings[NODE_WARNINGS_TEXT]; /* lines from the nodes; also untrusted */
    struct artifacts artifacts;        /* only after GRADE_FAILED */
};

/* Run the test, and fill the zeroed `result`, except for `seconds`. A node that does not start
 * fails the test. */
void grade_run(const struct grade_test *test, const struct grade_subject *subject,
               struct grade_result *result);
/* Mark a test that could not be run to its end as failed. */
void grade_result_fail(struct grade_result *result, const char *reason);

#endif
