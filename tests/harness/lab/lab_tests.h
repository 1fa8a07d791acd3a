/* tests/harness/lab/lab_tests.h - the official tests for MIT 6.824 labs 2A to 2D, with their
 * original names and limits. They run on any kind of cluster (tests/harness/lab/lab.h). */
#ifndef TESTS_HARNESS_LAB_LAB_TESTS_H
#define TESTS_HARNESS_LAB_LAB_TESTS_H

#include "tests/harness/lab/lab.h"

extern const struct lab_test lab_2a[3];  /* leader election */
extern const struct lab_test lab_2b[10]; /* log replication */
extern const struct lab_test lab_2c[8];  /* persistence */
extern const struct lab_test lab_2d[7];  /* log compaction */

#endif
