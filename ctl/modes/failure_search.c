/* ctl/modes/failure_search.c - runs the search for a smaller plan and stops it at a limit or a
 * signal. */
#include "ctl/modes/failure_search.h"

#include "base/process/interrupt.h"
#include "base/progress_line.h"

#include <stdio.h>

enum { BLAME_SECONDS_MAX = 120 };
/* Shrinking is limited by work and not by time, so that every machine gets the same plan. Either
 * number of turns takes a minute or two: the first with a node in Python, and the second with
 * Ringside's own Raft. */
enum { NODE_TURNS_MAX = 500000, OWN_TURNS_MAX = 10000000, RUNS_MAX = 10000 };

static uint64_t limit_ns; /* the real time at which the search stops */

static bool should_stop(void)
{
    progress_line_poll();
    return interrupt_has_arrived() || real_now_ns() >= limit_ns;
}

static search_stopped_fn *begin_search(uint64_t until_ns, const char *progress, struct tap *tap)
{
    limit_ns = until_ns;
    tap_progress(tap, progress);
    return should_stop;
}

static void show_lines(size_t lines)
{
    char text[80];
    snprintf(text, sizeof(text), "shrinking the plan: %zu lines left; Ctrl-C prints it as it is",
             lines);
    progress_line_show(text);
}

static const char *explain_stop(const struct shrink_budget *budget)
{
    if (interrupt_has_arrived()) return "by a signal";
    if (should_stop()) return "at its time limit";

    if (budget->has_stagnated) return "after little progress";

    bool lacks_turns = budget->turns_max != 0 && budget->turns >= budget->turns_max;
    return lacks_turns ? "at its limit" : NULL;
}

struct shrinking search_smallest(struct runner_config config, const struct plan_run *failed,
                                 uint64_t until_ns, struct plan_run *smallest, struct tap *tap)
{
    struct shrink_budget budget = { .runs_max = RUNS_MAX, .is_overdue = interrupt_is_overdue };
    if (until_ns == TIME_NEVER)
        budget.turns_max = config.nodes != NULL ? NODE_TURNS_MAX : OWN_TURNS_MAX;

    config.stopped = begin_search(
        until_ns, "shrinking the plan that has failed; Ctrl-C prints the smallest so far", tap);
    if (tap->style != TAP_PROTOCOL) budget.show_lines = show_lines;

    investigate_smallest(&config, failed, &budget, smallest);
    progress_line_end();
    return (struct shrinking){ budget.turns, explain_stop(&budget) };
}

search_stopped_fn *search_begin_blame(uint64_t until_ns, struct tap *tap)
{
    if (until_ns == TIME_NEVER) until_ns = real_now_ns() + BLAME_SECONDS_MAX * NS_PER_S;
    return begin_search(until_ns,
                        "testing whether a preemption matters; Ctrl-C or --no-blame skips it", tap);
}

void search_end_blame(const struct blame *blame, struct tap *tap)
{
    tap_progress(tap, NULL);
    blame_print(blame, tap);
    if (blame->is_stopped)
        tap_comment(tap, "the search for a preemption stopped %s",
                    interrupt_has_arrived() ? "by a signal"
                                            : "at its time limit, which --for sets");
}
