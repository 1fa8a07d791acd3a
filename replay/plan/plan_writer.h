/* replay/plan/plan_writer.h - prints a recording's commands as a plan that ends in expectations.
 * Owns   the form of that plan. It uses no files, processes or clocks.
 * Leaves the choice of a style, and the comments at the top, to ctl/save/saved_plan.h. */
#ifndef REPLAY_PLAN_PLAN_WRITER_H
#define REPLAY_PLAN_PLAN_WRITER_H

#include "fault/plan/plan.h"
#include "replay/record/recording.h"

/* What to tell the user about a saved plan. Its comments say the same. */
struct saved_plan {
    char command[4096];      /* runs the plan, such as "ringside sim --bug two-terms a.plan" */
    char program[4096];      /* the options with which `play` can change the run, or "" */
    const char *caveats[16]; /* static clauses on what may not repeat; the gravest comes first */
    size_t caveat_count;
    bool repeats_failure; /* the run has failed, and the plan has been seen to break that rule */
    bool has_other_story; /* but its verdict is not that of the run */
};

struct plan_style {
    uint64_t grain_ns; /* times are rounded to multiples of this; at least 1 */
    uint64_t early_ns; /* all lines come so much earlier than in the recording */
    /* Expect this very leader and term, and not only some leader. */
    bool is_exact;
    /* Also expect the values that a failed write may have replaced. The caller must then check
     * that the plan passes. */
    bool guesses_values;
};

/* Return true if a log of commands names a message by its number, which no other run repeats. */
bool plan_writer_omits_holding(const struct plan *commands);
/* Return false for a command that is left out, because the simulator cannot repeat it. */
bool plan_writer_keeps(const struct command *command, bool omits_holding);
/* Return true if the run has failed in a way that every plan checks, such as a broken rule or a
 * crash. Its plan then ends at the failure and expects nothing, so that a repaired program passes.
 */
bool plan_writer_has_failed(const struct recording *recording);
/* Return the kind of that failure. */
enum failure_kind plan_writer_failure(const struct recording *recording);
/* Return the cluster time at which the run failed, or else at which the recording ends. */
uint64_t plan_writer_end_ns(const struct recording *recording);
/* Write only the expectations about the leader and the logs, which need no client. */
void plan_writer_expect_state(FILE *file, const struct cluster_state *state);
/* Return the plan's text, which the caller frees. `commands` is the recording's command log. */
char *plan_writer_print(const struct recording *recording, const struct plan *commands,
                        struct plan_style style);

#endif
