/* ctl/grade/grade_suite.c - the table of built-in tests. */
#include "ctl/grade/grade_suite.h"

#include "base/memory_check.h"
#include "ctl/runner/plan_files.h"

#include <stdlib.h>
#include <string.h>

static const unsigned char embedded_plan_a1[] = {
#embed "plans/course/a1-first-election.plan" suffix(, 0)
};
static const unsigned char embedded_plan_a2[] = {
#embed "plans/course/a2-new-election.plan" suffix(, 0)
};
static const unsigned char embedded_plan_a3[] = {
#embed "plans/course/a3-many-elections.plan" suffix(, 0)
};
static const unsigned char embedded_plan_b1[] = {
#embed "plans/course/b1-agreement.plan" suffix(, 0)
};
static const unsigned char embedded_plan_b2[] = {
#embed "plans/course/b2-follower-fails.plan" suffix(, 0)
};
static const unsigned char embedded_plan_b3[] = {
#embed "plans/course/b3-no-majority.plan" suffix(, 0)
};
static const unsigned char embedded_plan_b4[] = {
#embed "plans/course/b4-concurrent-commands.plan" suffix(, 0)
};
static const unsigned char embedded_plan_b5[] = {
#embed "plans/course/b5-rejoin.plan" suffix(, 0)
};
static const unsigned char embedded_plan_b6[] = {
#embed "plans/course/b6-backup.plan" suffix(, 0)
};
static const unsigned char embedded_plan_b7[] = {
#embed "plans/course/b7-few-messages.plan" suffix(, 0)
};
static const unsigned char embedded_plan_b8[] = {
#embed "plans/course/b8-stale-reads.plan" suffix(, 0)
};
static const unsigned char embedded_plan_c1[] = {
#embed "plans/course/c1-restart.plan" suffix(, 0)
};
static const unsigned char embedded_plan_c2[] = {
#embed "plans/course/c2-rolling-restart.plan" suffix(, 0)
};
static const unsigned char embedded_plan_c3[] = {
#embed "plans/course/c3-figure-8.plan" suffix(, 0)
};
static const unsigned char embedded_plan_c4[] = {
#embed "plans/course/c4-unreliable.plan" suffix(, 0)
};
static const unsigned char embedded_plan_c5[] = {
#embed "plans/course/c5-churn.plan" suffix(, 0)
};
static const unsigned char embedded_plan_d1[] = {
#embed "plans/course/d1-catch-up.plan" suffix(, 0)
};
static const unsigned char embedded_plan_d2[] = {
#embed "plans/course/d2-catch-up-after-restart.plan" suffix(, 0)
};
static const unsigned char embedded_plan_d3[] = {
#embed "plans/course/d3-all-restart.plan" suffix(, 0)
};
static const unsigned char embedded_plan_d4[] = {
#embed "plans/course/d4-short-logs.plan" suffix(, 0)
};

static const struct test_row {
    const char *name;
    char part;
    const char *text; /* the plan, or NULL for seeds */
    uint64_t first_seed, last_seed;
    uint64_t file_bytes_max;
} rows[] = {
    { "a1-first-election", 'A', .text = (const char *)embedded_plan_a1 },
    { "a2-new-election", 'A', .text = (const char *)embedded_plan_a2 },
    { "a3-many-elections", 'A', .text = (const char *)embedded_plan_a3 },
    { "a-seeds-1..10", 'A', .first_seed = 1, .last_seed = 10 },
    { "b1-agreement", 'B', .text = (const char *)embedded_plan_b1 },
    { "b2-follower-fails", 'B', .text = (const char *)embedded_plan_b2 },
    { "b3-no-majority", 'B', .text = (const char *)embedded_plan_b3 },
    { "b4-concurrent-commands", 'B', .text = (const char *)embedded_plan_b4 },
    { "b5-rejoin", 'B', .text = (const char *)embedded_plan_b5 },
    { "b6-backup", 'B', .text = (const char *)embedded_plan_b6 },
    { "b7-few-messages", 'B', .text = (const char *)embedded_plan_b7 },
    { "b8-stale-reads", 'B', .text = (const char *)embedded_plan_b8 },
    { "b-seeds-11..25", 'B', .first_seed = 11, .last_seed = 25 },
    { "c1-restart", 'C', .text = (const char *)embedded_plan_c1 },
    { "c2-rolling-restart", 'C', .text = (const char *)embedded_plan_c2 },
    { "c3-figure-8", 'C', .text = (const char *)embedded_plan_c3 },
    { "c4-unreliable", 'C', .text = (const char *)embedded_plan_c4 },
    { "c5-churn", 'C', .text = (const char *)embedded_plan_c5 },
    { "c-seeds-26..50", 'C', .first_seed = 26, .last_seed = 50 },
    { "d1-catch-up", 'D', .text = (const char *)embedded_plan_d1 },
    { "d2-catch-up-after-restart", 'D', .text = (const char *)embedded_plan_d2 },
    { "d3-all-restart", 'D', .text = (const char *)embedded_plan_d3 },
    /* more than fileBytesMax in host/go/course/disk.go, but less than the plan's commands need */
    { "d4-short-logs", 'D', .text = (const char *)embedded_plan_d4, .file_bytes_max = 12 << 10 },
    { "d-seeds-51..60", 'D', .first_seed = 51, .last_seed = 60 },
};

struct grade_suite grade_suite_built_in(char last_part)
{
    struct grade_suite suite = { .tests = xcalloc(COUNT(rows), sizeof(*suite.tests)) };
    for (const struct test_row *row = rows; row < rows + COUNT(rows); row++) {
        if (row->part > last_part) break;

        struct parse_error error;
        struct plan plan = { 0 };
        if (row->text != NULL)
            CHECK_ALLOCATING(plan_parse(row->text, strlen(row->text), &plan, &error) == ERR_OK);
        suite.tests[suite.count++] = (struct grade_test){
            row->name,          row->part, row->first_seed,
            row->last_seed,     plan,      .file_bytes_max = row->file_bytes_max,
            .is_built_in = true
        };
    }
    return suite;
}

struct grade_test grade_extra_seeds(char part)
{
    return (struct grade_test){ "extra-seeds-1..100", part, .first_seed = 1, .last_seed = 100,
                                .is_extra = true };
}

/* A copy of a built-in plan has the same limit. Other plans may need larger snapshots. */
static uint64_t file_limit(const struct plan *plan)
{
    struct grade_suite built_in = grade_suite_built_in('D');
    struct plan copy = *plan;
    copy.has_optional_faults = true; /* as all built-in plans have */
    char *text = plan_print(&copy);
    CHECK_ALLOCATED(text);

    uint64_t bytes_max = 0;
    for (const struct grade_test *test = built_in.tests; test < built_in.tests + built_in.count;
         test++) {
        if (test->file_bytes_max == 0) continue;

        char *other = plan_print(&test->plan);
        CHECK_ALLOCATED(other);
        if (strcmp(text, other) == 0) bytes_max = test->file_bytes_max;
        free(other);
    }

    free(text);
    grade_suite_free(&built_in);
    return bytes_max;
}

err_t grade_suite_load(char *const *paths, size_t count, char part, struct grade_suite *suite)
{
    const struct coverage best = { .program = PROGRAM_NODE, .reported = STATE_DECLARATIONS };
    err_t err = ERR_OK;
    *suite = (struct grade_suite){ xcalloc(count, sizeof(*suite->tests)), .count = count };
    for (size_t i = 0; i < count && err == ERR_OK; i++) {
        struct parse_error error;
        suite->tests[i] = (struct grade_test){ .name = paths[i], .part = part };
        err = plan_load(paths[i], &suite->tests[i].plan, &error);
        if (err == ERR_OK) err = plan_check_support(paths[i], &suite->tests[i].plan, best, true);
        if (err == ERR_OK) suite->tests[i].file_bytes_max = file_limit(&suite->tests[i].plan);
    }
    return err;
}

void grade_suite_free(struct grade_suite *suite)
{
    for (size_t i = 0; i < suite->count; i++) plan_free(&suite->tests[i].plan);
    free(suite->tests);
}
