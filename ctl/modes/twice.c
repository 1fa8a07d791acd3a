/* ctl/modes/twice.c - checks that a simulation is deterministic. It compares the hashes of two
 * runs, and the messages of a user's nodes. */
#include "ctl/modes/twice.h"

#include <stdlib.h>
#include <string.h>

enum {
    SHOWN_CHARS_MAX = 200
}; /* number of characters to show from each line of the nodes' messages */

/* Run the plan. Return the nodes' messages, one per line, or an empty string if the peers are
 * Ringside's own. */
static char *run_logged(const struct runner_config *config, const struct plan *plan,
                        struct tap *steps, struct run_result *outcome)
{
    char *text = NULL;
    size_t bytes;
    FILE *log = open_memstream(&text, &bytes);
    CHECK_ALLOCATED(log);
    if (config->nodes != NULL) virtual_nodes_log(config->nodes, log, false);
    runner_run(config, plan, steps, outcome);
    if (config->nodes != NULL) virtual_nodes_log(config->nodes, NULL, false);
    CHECK(fclose(log) == 0);
    return text;
}

/* Describe the first line at which the two logs differ. If the line is long, omit the common
 * prefix. */
static void describe_difference(const char *first_log, const char *second_log, char *text,
                                size_t size)
{
    size_t line = 0, at = 0;
    for (; first_log[at] == second_log[at] && first_log[at] != '\0'; at++)
        if (first_log[at] == '\n') line = at + 1;
    if (first_log[at] == second_log[at]) return;
    size_t shared = at - line > SHOWN_CHARS_MAX / 2 ? at - SHOWN_CHARS_MAX / 4 : line;
    const char *gap = shared > line ? "... " : "";
    /* the first line that differs, such as "at 12 ms, n1 writes {...}" */
    const char *start = first_log + line;
    int head = shared > line ? (int)strcspn(start, "{") : 0;
    int rest[] = { (int)strcspn(first_log + shared, "\n"),
                   (int)strcspn(second_log + shared, "\n") };
    snprintf(text, size, "%.*s%s%.*s, but in the second run %s%.*s", head, start, gap,
             MIN_OF(rest[0], SHOWN_CHARS_MAX), first_log + shared, gap,
             MIN_OF(rest[1], SHOWN_CHARS_MAX), second_log + shared);
}

void sim_twice(const struct runner_config *config, const struct plan *plan, struct tap *steps,
               struct run_result *outcome)
{
    struct runner_config unmeasured = *config;
    unmeasured.times = NULL;

    struct run_result first;
    char difference[sizeof(outcome->failure) - 64] = "";
    char *first_log = run_logged(&unmeasured, plan, steps, &first),
         *second_log = run_logged(config, plan, steps, outcome);
    if (first.hash != outcome->hash)
        snprintf(difference, sizeof(difference), "their hashes are %016llx and %016llx",
                 (unsigned long long)first.hash, (unsigned long long)outcome->hash);
    describe_difference(first_log, second_log, difference, sizeof(difference));
    free(first_log);
    free(second_log);
    if (difference[0] == '\0') return;

    struct violation violation = { .reason = VIOLATION_RUNS_DIFFER };
    run_result_set_unsafe(outcome, violation_set_detail(&violation, difference));
}
