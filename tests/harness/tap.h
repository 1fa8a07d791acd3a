/* tests/harness/tap.h - a strict parser for TAP 13. */
#ifndef TESTS_HARNESS_TAP_H
#define TESTS_HARNESS_TAP_H

#include <stddef.h>

/* Check that `text` contains only a version, a plan, test points numbered from 1, comments, YAML
 * blocks and one level of subtests. A failed subtest must be followed by a failed test point.
 * Return false and set `problem` if it is invalid. */
bool tap_check(const char *text, char *problem, size_t size);
/* Fail the test if `text` is not valid TAP. */
void assert_tap(const char *text);

#endif
