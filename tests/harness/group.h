/* tests/harness/group.h - builds a cmocka group at run time, for example with one test for each row
 * of a table. */
#ifndef TESTS_HARNESS_GROUP_H
#define TESTS_HARNESS_GROUP_H

#include "base/base.h"
#include "tests/harness/cmocka.h"

void group_add_test(const struct CMUnitTest *test);
/* Add a test for each row of a table. Each test is named after its row's `name` member. */
#define GROUP_ROWS(rows, name, test) GROUP_ROWS_WITH(rows, name, test, NULL, NULL)
#define GROUP_ROWS_WITH(rows, name, test, setup, teardown)                                         \
    for (size_t row = 0; row < COUNT(rows); row++)                                                 \
    group_add_test(&(struct CMUnitTest){ (rows)[row].name, test, setup, teardown,                  \
                                         (void *)(uintptr_t)&(rows)[row] })
/* Add a single test, or an array of tests. */
#define GROUP_TEST(test) group_add_test(&(struct CMUnitTest)cmocka_unit_test(test))
#define GROUP_TESTS(tests)                                                                         \
    for (size_t row = 0; row < COUNT(tests); row++) group_add_test(&(tests)[row])
/* Add a test that receives `state`. `name` and `state` must stay valid until group_run returns. */
void group_add(const char *name, void (*test)(void **), void *state);
/* Add the test once for each mode in test_store_modes (tests/harness/storage/test_store.h). */
void group_add_in_modes(const char *name, void (*test)(void **));
/* Run all tests that were added. Return the exit code for main. */
int group_run(const char *title);
int group_run_with(const char *title, int (*setup)(void **), int (*teardown)(void **));

#endif
