/* ctl/lessons.h - the table of guided lessons. Each lesson consists of up to three plans in
 * plans/lessons, which are built into the program.
 * Owns   the order and titles of lessons, and the bug and the expected exit code of each part. All
 *        other text is in the plans. The last `say` in a plan is shown when the plan ends, even if
 *        it has failed. The clock then runs only if that page is an exercise.
 *        A comment such as "# letters: -ab" labels peers 2 and 3 as (a) and (b).
 *        "# watch: 3" highlights only peer 3's next_index. "# label: TEXT" appears in the header.
 *        "# logs: hidden" gives the room of the logs to the diagram, on slides and small screens.
 *        "# commit index: shown" adds each peer's commit index to its card on all slides.
 * Leaves running a lesson to ctl/lesson_run.h. */
#ifndef CTL_LESSONS_H
#define CTL_LESSONS_H

#include "bugs/bug.h"
#include "fault/plan/plan.h"
#include "shm/lesson_page.h"

enum { LESSON_PARTS = 3 };
struct lesson_part {
    /* the plan's file name in plans/lessons and its text; NULL if the part does not exist */
    const char *file, *plan;
    const char *bug; /* a bug that all peers have, or NULL */
    /* expected exit code of the plan; a plan that switches on a Raft bug must fail */
    int expected_code;
};
struct lesson {
    const char *title, *summary; /* the title must fit next to the keys on a small screen */
    struct lesson_part parts[LESSON_PARTS];
};
extern const struct lesson lessons[];
extern const uint32_t lesson_count;
/* Return the number of pages in the first `parts` parts of a lesson. Lessons start at 1. */
uint32_t lesson_pages_before(uint32_t number, uint32_t parts);
/* Return the number of pages in all parts of a lesson. */
uint32_t lesson_count_pages(uint32_t number);
/* Parse the part's plan. On ERR_INPUT, err_context() gives the line number. */
err_t lesson_parse(const struct lesson_part *part, struct plan *plan);
/* Store the text of a `say` statement in a page. The text may end with the choices of a prediction,
 * of which a star marks the right one: "Who wins? | peer 1 | *no candidate". Or the answer to an
 * exercise may follow after " => ", and then a text for web pages after " || ".
 * A headline may come first, before " :: ". */
void lesson_set_text(struct lesson_page *page, const char *text);

#endif
