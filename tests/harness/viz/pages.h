/* tests/harness/viz/pages.h - checks exported web pages in a browser that all tests of a program
 * share. */
#ifndef TESTS_HARNESS_VIZ_PAGES_H
#define TESTS_HARNESS_VIZ_PAGES_H

#include "tests/harness/viz/browser.h"

extern struct browser *browser; /* NULL if Chromium is not installed */

/* Open and close the sandbox and the browser. Pass these to cmocka_run_group_tests. */
int pages_setup(void **state);
int pages_teardown(void **state);
/* Open a page of the sandbox on a phone, and check the value of a JavaScript expression. */
void assert_page_has(const char *name, const char *expression, const char *wanted);

#endif
