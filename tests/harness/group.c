/* tests/harness/group.c - the list of tests in this program. */
#include "tests/harness/group.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/storage/test_store.h"

#include <stdio.h>

static struct CMUnitTest tests[512];
static size_t test_count;
static char names[64][100];
static size_t name_count;

void group_add_test(const struct CMUnitTest *test)
{
    CHECK(test_count < COUNT(tests));
    tests[test_count++] = *test;
}

void group_add(const char *name, void (*test)(void **), void *state)
{
    group_add_test(&(struct CMUnitTest){ name, test, NULL, NULL, state });
}

void group_add_in_modes(const char *name, void (*test)(void **))
{
    for (size_t i = 0; i < TEST_STORE_MODES; i++) {
        CHECK(name_count < COUNT(names));
        char *full = names[name_count++];
        snprintf(full, sizeof(names[0]), "%s (%s)", name, test_store_modes[i].name);
        group_add(full, test, &test_store_modes[i]);
    }
}

int group_run(const char *title)
{
    return group_run_with(title, NULL, NULL);
}

int group_run_with(const char *title, int (*setup)(void **), int (*teardown)(void **))
{
    return _cmocka_run_group_tests(title, tests, test_count, setup, teardown);
}
