/* ctl/grade/grade_suite.h - the tests of `ringside grade`: plans/course, and fixed seeds.
 *
 * `grade` gives no points for its extra seeds. That would change students' scores, and fail slow
 * labs that the course accepts. They are the seeds of `sim`, so that `sim` repeats a failure
 * from its seed alone. */
#ifndef CTL_GRADE_GRADE_SUITE_H
#define CTL_GRADE_GRADE_SUITE_H

#include "fault/plan/plan.h"

struct grade_test {
    const char *name;
    char part;                      /* 'A' to 'D' */
    uint64_t first_seed, last_seed; /* seeds of random plans, or 0 to run `plan` */
    struct plan plan;
    uint64_t file_bytes_max; /* for each peer of a student's lab at the end, or 0 for no limit */
    bool is_built_in;        /* otherwise, the user has written `plan` */
    bool is_extra;           /* see grade_extra_seeds() */
};
struct grade_suite {
    struct grade_test *tests; /* sorted by part */
    size_t count;
};

/* Return the built-in tests from part A up to `last_part`. */
struct grade_suite grade_suite_built_in(char last_part);
/* Return the test that follows if all built-in tests have passed. The others are as mild as the
 * course: they never skew a clock, and so lack scripted elections and swarms. This one has the
 * seeds of `sim`. It gives no point, and only a broken safety rule fails it, because the course
 * does not ask for progress under such faults. */
struct grade_test grade_extra_seeds(char part);
/* Make a test of `part` from each plan file. `paths` must outlive the suite. Return the errors of
 * plan_load(). Call grade_suite_free() in either case. */
err_t grade_suite_load(char *const *paths, size_t count, char part, struct grade_suite *suite);
void grade_suite_free(struct grade_suite *suite);

#endif
