/* ctl/sim_shrink.c - runs the search for a smaller plan and stops it at a time limit or a
 * signal. */
#include "ctl/sim_shrink.h"

#include "base/text.h"
#include "cluster/temporary_files.h"
#include "sim/shrink.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>

enum { RUNS_MAX = 10000, PRINTED_LINES_MAX = 40, HARM_SEEDS_MAX = 200 };

static volatile sig_atomic_t interrupted;
static uint64_t limit_ns; /* real time at which the search stops */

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

static char *search(const struct runner_config *original, const char *text,
                    const struct sim_outcome *failed, struct tap *tap)
{
    const struct runner_config config = { .bug = original->bug,
                                          .user_nodes = original->user_nodes,
                                          .stopped = should_stop };
    const struct runner_config correct = { .stopped = should_stop };
    struct sigaction old_sigint, old_sigterm;
    catch_signal(SIGINT, &old_sigint);
    catch_signal(SIGTERM, &old_sigterm);
    tap_progress(tap, "shrinking the plan; Ctrl-C prints the smallest plan found so far");
    bool is_own_bug = original->bug == NULL && original->user_nodes == NULL;
    char *smallest = shrink_plan(&config, is_own_bug ? NULL : &correct, text, failed, RUNS_MAX);
    tap_progress(tap, NULL);
    sigaction(SIGINT, &old_sigint, NULL);
    sigaction(SIGTERM, &old_sigterm, NULL);
    return smallest;
}

/* A last line such as "at 3s" looks cut off, so add a comment to it. Takes ownership of `plan`. */
static char *explain_last_line(char *plan)
{
    int length = (int)strlen(plan) - 1; /* without the last newline */
    const char *last = length > 0 ? memrchr(plan, '\n', (size_t)length) : NULL;
    if (last == NULL || !text_begins_with_word(last + 1, "at") ||
        strchr(last + strlen("\nat "), ' ') != NULL)
        return plan;
    char *explained;
    CHECK(asprintf(&explained, "%.*s  # run until this time\n", length, plan) >= 0);
    free(plan);
    return explained;
}

static void print_plan(const char *text, struct tap *tap)
{
    size_t lines = 0;
    for (const char *c = text; *c != '\0'; c++) lines += *c == '\n';
    if (lines > PRINTED_LINES_MAX) tap_comment(tap, "(%zu lines; see the file)", lines);
    else
        for (const char *line = text; lines-- > 0; line = strchr(line, '\n') + 1)
            tap_comment(tap, "%s%.*s", tap_is_terminal(tap) ? "    " : "", (int)strcspn(line, "\n"),
                        line);
}

char *sim_shrink(const struct runner_config *config, const char *text,
                 const struct sim_outcome *failed, uint64_t until_ns, const char *record_path,
                 char path[ARTIFACT_PATH_MAX], struct tap *tap)
{
    limit_ns = until_ns;
    char *smallest = explain_last_line(search(config, text, failed, tap));
    FILE *file = artifact_open_beside(record_path, "smallest", ".plan", path);
    if (file != NULL) {
        /* put the comment last, so that line numbers in the file match those in the recording */
        fprintf(file, "%s# before shrinking: %s\n", smallest, failed->failure);
        artifact_close(file, path);
    }
    if (should_stop())
        tap_comment(tap, "shrinking stopped %s: a longer search may find a smaller plan",
                    interrupted ? "by a signal" : "at the --for limit");
    return smallest;
}

void sim_shrink_print(const struct shared_options *options, const char *smallest, const char *path,
                      struct tap *tap)
{
    const struct bug *bug = options->bug;
    tap_comment(tap, "the smallest plan%s, for `ringside sim%s%s%s %s`:",
                tap_is_terminal(tap) ? "" : " that fails in the same way",
                bug != NULL ? " --bug " : "", bug != NULL ? bug->name : "",
                node_options_text(options), path);
    print_plan(smallest, tap);
}

/* Return the text of the plan for a seed of the range. The caller frees it. */
static char *plan_of_seed(const struct sim_range *range, uint64_t seed)
{
    if (range->plan == NULL) return sim_range_plan(range, seed);
    struct plan seeded = *range->plan;
    seeded.seed = seed;
    return plan_print(&seeded);
}

char *sim_shrink_to_harm(const struct sim_range *range, uint64_t until_ns, uint64_t *seed)
{
    const struct runner_config config = { .bug = range->bug,
                                          .reports_only_harm = true,
                                          .stopped = should_stop };
    const struct runner_config correct = { .stopped = should_stop };
    struct sigaction old_sigint, old_sigterm;
    struct parse_error error;
    char *smallest = NULL;
    limit_ns = until_ns;
    catch_signal(SIGINT, &old_sigint);
    catch_signal(SIGTERM, &old_sigterm);
    uint64_t first = *seed, last = MIN_OF(range->to - first, HARM_SEEDS_MAX - 1);
    for (uint64_t i = 0; smallest == NULL && i <= last && !should_stop(); i++) {
        struct sim_outcome harm;
        struct plan plan;
        *seed = first + i;
        char *text = plan_of_seed(range, *seed);
        CHECK_ALLOCATED(text);
        CHECK(plan_parse(text, strlen(text), &plan, &error) == ERR_OK);
        runner_run(&config, &plan, NULL, &harm);
        /* a run also stops at a broken rule or check if it cannot continue */
        if (harm.end == PLAN_UNSAFE && violation_kind(&harm.violation) != FAILURE_INTERNAL_ERROR &&
            violation_kind(&harm.violation) != FAILURE_COMMIT_QUORUM)
            smallest = shrink_plan(&config, &correct, text, &harm, RUNS_MAX);
        plan_free(&plan);
        free(text);
    }
    sigaction(SIGINT, &old_sigint, NULL);
    sigaction(SIGTERM, &old_sigterm, NULL);
    return smallest;
}
