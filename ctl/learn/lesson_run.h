/* ctl/learn/lesson_run.h - shows one part of a lesson on a real cluster in the dashboard.
 * Owns   the cluster, the dashboard and the last page, on which the clock runs, so that you can try
 *        things out. If you change the cluster on an earlier page, the lesson is put on hold. When
 *        you continue, it replays the plan on a new cluster up to your page.
 * Leaves running the plan to ctl/learn/page_runner.h, and the list of lessons to
 *        ctl/learn/lessons.h. */
#ifndef CTL_LEARN_LESSON_RUN_H
#define CTL_LEARN_LESSON_RUN_H

#include "ctl/client/dashboard.h"
#include "ctl/learn/lessons.h"

struct lesson_config {
    struct dashboard_options dashboard;
    uint32_t number; /* lesson number, starting at 1 */
    const struct lesson_part *part;
    bool is_headless;        /* skip the dashboard, and continue as soon as a page is recorded */
    const char *enter_label; /* what the Enter key does at the end, such as "next lesson" */
    uint64_t first_page;     /* pages with lower numbers are turned automatically */
};
/* How a part of a lesson ended. */
enum lesson_end {
    LESSON_END_NEXT,   /* the reader wants the next part */
    LESSON_END_REPEAT, /* the reader wants to return to page config->first_page */
    LESSON_END_BACK,   /* the reader wants the previous part */
    LESSON_END_JUMP,   /* the reader wants config->first_page of lesson config->number */
    LESSON_END_QUIT,   /* the dashboard has exited with *code, and has printed any error */
    LESSON_END_FAILED, /* the cluster could not be started; see err_context() */
};
/* Run one part of a lesson. Store its recording in *recording, which the caller frees. If the
 * cluster cannot be started, *recording is left unchanged. */
enum lesson_end lesson_run(struct lesson_config *config, int *code, struct recording **recording);

#endif
