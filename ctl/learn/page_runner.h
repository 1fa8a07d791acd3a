/* ctl/learn/page_runner.h - runs a plan under the dashboard, for `ringside learn` and for
 * `ringside up PLAN`. Each `say` becomes a page, which stops the clock until the reader continues.
 * Owns   the plan's interpreter, the page in the region (shm/lesson_page.h), and the clock's pace.
 * Leaves the cluster and its event loop to the caller, replaying a built-in lesson to
 *        ctl/learn/lesson_run.h, and drawing to viz/. */
#ifndef CTL_LEARN_PAGE_RUNNER_H
#define CTL_LEARN_PAGE_RUNNER_H

#include "cluster/live/control/live_backend.h"
#include "fault/interpreter/interpreter.h"

struct page_runner {
    /* This must be the first member, because the backend's callbacks receive a pointer to it. */
    struct live_backend live;
    struct backend plain; /* the backend's own functions, some of which this module wraps */
    const struct plan *plan;
    struct interpreter *interpreter;
    struct tap silent_tap; /* only with a writer does the interpreter find the idle lines */
    struct lesson_page page;
    struct lesson_reader reader;

    /* The caller may set these after page_runner_open(). */
    uint64_t first_page; /* the plan hurries up to this page */
    bool skips_pages;    /* there is no reader */
    /* The last `say` of a built-in lesson, which the caller shows itself. Such a lesson is staged:
     * it has the clock to itself, so that each page shows an exact moment, and it goes on after a
     * violation. NULL for a user's plan, which shares the clock with the user and slow motion. */
    const struct step *closing;

    bool has_reached_closing;
    /* The last value of reader.continued that was handled. If reader.continued is higher while the
     * plan is running, the reader has asked to skip ahead to the next page. */
    uint64_t continued;
    const struct step *step;
    uint64_t plan_rate_ppm; /* the clock rate when no page is shown and nothing is skipped */
    char prospects[400];    /* the answer to `electable` that the next page shows, or "" */
};

/* Prepare to run `plan`. `first` has the title and the numbers of the pages. `runner` must not
 * move, and `supervisor` and `plan` must outlive it. This sets supervisor->each_event. */
void page_runner_open(struct page_runner *runner, struct supervisor *supervisor,
                      const struct plan *plan, const struct lesson_page *first);
/* Run the steps that are due. Return false if the plan is over. Otherwise, set *until_ns to the
 * real time of the next call. Call supervisor_poll between the calls. */
bool page_runner_poll(struct page_runner *runner, uint64_t *until_ns);
/* Call this once when a user's plan is over. It completes the interpreter's result. If the plan
 * does not pass, or still owes the reader an answer, show a last page. */
void page_runner_finish(struct page_runner *runner);
/* Show runner->page. `enter` is the label of the Enter key. */
void page_runner_show(struct page_runner *runner, enum lesson_state state, const char *enter);
/* Return true if the reader has turned the page. If so, let the cluster run on. */
bool page_runner_try_continue(struct page_runner *runner);
/* Stop the clock for a page. The reader may start it again. */
void page_runner_stop_clock(struct page_runner *runner);
/* Return true if the plan is on its way back to the page on which the reader left it. */
bool page_runner_is_returning(const struct page_runner *runner);
/* Call this after supervisor_close. */
void page_runner_close(struct page_runner *runner);

#endif
