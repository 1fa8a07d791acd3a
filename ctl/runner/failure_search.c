/* ctl/runner/failure_search.c - runs the search for a smaller plan and stops it at a time limit or
 * a signal. */
#include "ctl/runner/failure_search.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>

enum { PRINTED_LINES_MAX = 40, HARM_SEEDS_MAX = 200, BLAME_SECONDS_MAX = 120 };

static volatile sig_atomic_t interrupted;
static uint64_t limit_ns; /* real time at which the search stops */
static struct sigaction old_sigint, old_sigterm;

bool sim_shrink_was_interrupted(void)
{
    return interrupted != 0;
}

static void on_stop_signal(int number)
{
    UNUSED(number);
    interrupted = 1;
}

static bool should_stop(void)
{
    return interrupted != 0 || real_now_ns() >= limit_ns;
}

/* Stop the search at the first SIGINT or SIGTERM. A second one kills the program. Signals that
 * are ignored stay ignored. */
static void catch_signal(int number, struct sigaction *old_action)
{
    struct sigaction action = { .sa_handler = on_stop_signal, .sa_flags = (int)SA_RESETHAND };
    sigaction(number, NULL, old_action);
    if (old_action->sa_handler != SIG_IGN) sigaction(number, &action, NULL);
}

static struct runner_config begin_search(const struct sim_range *range, uint64_t until_ns,
                                         const char *progress, struct tap *tap)
{
    limit_ns = until_ns;
    catch_signal(SIGINT, &old_sigint);
    catch_signal(SIGTERM, &old_sigterm);
    tap_progress(tap, progress);

    struct runner_config config = sim_range_config(range);
    config.stopped = should_stop;
    return config;
}

static void end_search(struct tap *tap)
{
    tap_progress(tap, NULL);
    sigaction(SIGINT, &old_sigint, NULL);
    sigaction(SIGTERM, &old_sigterm, NULL);
}

void sim_shrink(const struct sim_range *range, const struct trial *failed, uint64_t until_ns,
                struct trial *smallest, struct tap *tap)
{
    struct runner_config config = begin_search(
        range, until_ns, "shrinking the plan; Ctrl-C prints the smallest plan found so far", tap);
    investigate_smallest(&config, failed, smallest);
    end_search(tap);

    if (should_stop())
        tap_comment(tap, "shrinking stopped %s: a longer search may find a smaller plan",
                    interrupted ? "by a signal" : "at the --for limit");
}

bool sim_shrink_to_harm(const struct sim_range *range, uint64_t until_ns, uint64_t *seed,
                        struct trial *smallest, struct tap *tap)
{
    struct runner_config config = begin_search(
        range, until_ns, "this plan does no harm; searching for a small plan that does", tap);
    bool is_found = false;
    uint64_t first = *seed, last = MIN_OF(range->to - first, HARM_SEEDS_MAX - 1);
    for (uint64_t i = 0; !is_found && i <= last && !should_stop(); i++) {
        *seed = first + i;
        is_found = investigate_smallest_harm(&config, sim_range_plan(range, *seed), smallest);
    }
    end_search(tap);
    return is_found;
}

struct runner_config sim_shrink_begin_blame(const struct sim_range *range, uint64_t until_ns,
                                            struct tap *tap)
{
    if (until_ns == TIME_NEVER) until_ns = real_now_ns() + BLAME_SECONDS_MAX * NS_PER_S;
    return begin_search(
        range, until_ns,
        "repeating the run to find the lines that matter; Ctrl-C or --no-blame skips it", tap);
}

void sim_shrink_end_blame(const struct blame *blame, struct tap *tap)
{
    end_search(tap);
    blame_print(blame, tap);
    if (blame->is_stopped)
        tap_comment(tap, "the search for the lines that matter stopped %s",
                    interrupted ? "by a signal" : "at its time limit, which --for sets");
}

void sim_shrink_print(const struct shared_options *options, const char *smallest, const char *path,
                      struct tap *tap)
{
    bool is_terminal = tap_is_terminal(tap);
    tap_comment(tap, "the smallest plan%s, for `ringside sim%s %s`:",
                is_terminal ? "" : " that fails in the same way", rerun_options_text(options),
                path);

    size_t lines = 0;
    for (const char *c = smallest; *c != '\0'; c++) lines += *c == '\n';
    if (lines > PRINTED_LINES_MAX) tap_comment(tap, "(%zu lines; see the file)", lines);
    else
        for (const char *line = smallest; lines-- > 0; line = strchr(line, '\n') + 1)
            tap_comment(tap, "%s%.*s", is_terminal ? "    " : "", (int)strcspn(line, "\n"), line);
}
