/* tests/harness/group.c - the list of tests in this program. */
#include "tests/harness/group.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/sizes.h"
#include "tests/harness/storage/test_store.h"

#include <fnmatch.h>
#include <stdio.h>

static struct CMUnitTest tests[512];
static size_t test_count;
static char names[64][100];
static size_t name_count;
static struct assignment {
    const char *pattern;
    unsigned runs; /* a set of enum test_runs */
} assignments[COUNT(tests)];
static size_t assignment_count;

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

void group_assign(unsigned runs, const char *const *patterns)
{
    for (; *patterns != NULL; patterns++) {
        CHECK(assignment_count < COUNT(assignments));
        assignments[assignment_count++] = (struct assignment){ *patterns, runs };
    }
}

static unsigned runs_of(const char *name)
{
    for (size_t i = 0; i < assignment_count; i++)
        if (fnmatch(assignments[i].pattern, name, 0) == 0) return assignments[i].runs;
    return SHORT_RUN | LONG_RUN;
}

static unsigned current_runs(void)
{
    if (is_long_run()) return LONG_RUN;
    if (getenv("MEDIUM") != NULL) return MEDIUM_RUN;
    return getenv("SHORT") != NULL ? SHORT_RUN : SHORT_RUN | MEDIUM_RUN;
}

bool is_in_this_run(const char *name)
{
    const char *only = getenv("ONLY_TEST"); /* set by `make test TESTS=PROGRAM:TEST` */
    if (only != NULL) return fnmatch(only, name, 0) == 0;

    return (runs_of(name) & current_runs()) != 0;
}

static bool matches_a_test(const char *pattern)
{
    for (size_t i = 0; i < test_count; i++)
        if (fnmatch(pattern, tests[i].name, 0) == 0) return true;
    return false;
}

/* scripts/run_tests.py compares this line with what it has read in the source. */
static void print_sizes(void)
{
    unsigned runs = 0;
    for (size_t i = 0; i < test_count; i++) runs |= runs_of(tests[i].name);

    print_message("# sizes:%s%s%s\n", runs & SHORT_RUN ? " SHORT_RUN" : "",
                  runs & MEDIUM_RUN ? " MEDIUM_RUN" : "", runs & LONG_RUN ? " LONG_RUN" : "");
}

int group_run(const char *title)
{
    return group_run_with(title, NULL, NULL);
}

int group_run_with(const char *title, int (*setup)(void **), int (*teardown)(void **))
{
    for (size_t i = 0; i < assignment_count; i++) {
        if (matches_a_test(assignments[i].pattern)) continue;
        print_error("no test matches the pattern '%s'\n", assignments[i].pattern);
        return 1;
    }

    if (assignment_count > 0) print_sizes();

    size_t chosen = 0, left = 0;
    for (size_t i = 0; i < test_count; i++) {
        if (is_in_this_run(tests[i].name)) tests[chosen++] = tests[i];
        else if (runs_of(tests[i].name) & MEDIUM_RUN) left++;
    }
    /* scripts/run_tests.py adds up these lines. */
    if (left > 0) print_message("# medium tests left out: %zu\n", left);
    return _cmocka_run_group_tests(title, tests, chosen, setup, teardown);
}
