/* tests/harness/viz/lesson_pages.h - makes pages of lessons for tests. */
#ifndef TESTS_HARNESS_VIZ_LESSON_PAGES_H
#define TESTS_HARNESS_VIZ_LESSON_PAGES_H

#include "ctl/learn/lessons.h"

#include <string.h>

/* Fill a page. The last line of `source` is its text, and earlier lines are `with` statements. */
static inline void set_page(struct lesson_page *page, const char *source)
{
    const char *newline = strrchr(source, '\n');
    lesson_set_text(page, newline != NULL ? newline + 1 : source);
    if (newline == NULL) return;

    struct plan plan;
    struct parse_error error;
    CHECK(plan_parse(source, (size_t)(newline - source), &plan, &error) == ERR_OK);
    lesson_apply_directions(page, &plan, plan.steps);
    plan_free(&plan);
}

#endif
