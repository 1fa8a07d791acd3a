/* cluster/sim/investigate/fairness.c - runs a plan on correct Raft, and compares its repairs and
 * waits with those of the original. */
#include "cluster/sim/investigate/fairness.h"

#include "base/memory_check.h"
#include "cluster/sim/investigate/plan_edit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { CORRECT_RUNS = 20 }; /* of Ringside's Raft, to show that a plan allows progress */

/* Return true if the run has met its plan, and no caveat casts doubt on that. This is no verdict: a
 * run without a `struct tap` does not know its lines without an effect. */
static bool has_met_plan(const struct run_result *result)
{
    const struct attempt_list *list = &result->attempts;
    for (const struct attempts *item = list->items; item < list->items + list->count; item++)
        if (attempts_are_in_vain(item) && !item->is_request) return false;

    const struct caveat *worst = caveat_list_worst(&result->caveats);
    return result->end == PLAN_DONE && (worst == NULL || worst->consequence == CONSEQUENCE_WARNING);
}

bool fairness_correct_raft_passes(const struct fairness *fairness, const struct plan *plan,
                                  int seeds)
{
    struct plan translated = { 0 };
    const struct virtual_nodes *nodes = fairness->config->nodes;
    if (nodes != NULL &&
        plan_edit_for_own_raft(plan, virtual_nodes_traits(nodes), &translated) != ERR_OK)
        return false;

    struct plan copy = nodes != NULL ? translated : *plan; /* it shares the steps */
    bool has_passed = true;
    for (int i = 0; i < seeds && has_passed; i++, copy.seed++) {
        /* without it, a correct Raft may leave its last entries uncommitted [R §5.4.2] */
        if (fairness->needs_no_noop && i == seeds / 2) copy.settings.noop_on_election = false;

        struct run_result outcome;
        runner_run(fairness->correct, &copy, NULL, &outcome);
        has_passed = has_met_plan(&outcome);
    }

    plan_free(&translated);
    return has_passed;
}

/* Return all steps before line `end` that are not faults, as text. The caller frees it. */
static char *print_non_faults(const struct plan *plan, uint32_t end)
{
    char line[512], *text = NULL;
    size_t bytes;
    FILE *file = open_memstream(&text, &bytes);
    CHECK_ALLOCATED(file);
    for (size_t i = 0; i < plan->count && plan->steps[i].line < end; i++) {
        const struct step *step = &plan->steps[i];
        if (step->kind == STEP_COMMAND && command_is_fault(step->command)) continue;
        step_print(step, line, sizeof(line));
        fprintf(file, "%s\n", line);
    }
    CHECK_ALLOCATING(fclose(file) == 0);
    return text;
}

/* Return true if `step` waits for a leader, a commit or an answer. Removing faults can only make
 * such a step easier to pass. `step` is NULL if the run has failed outside of any step. */
static bool needs_progress(const struct step *step)
{
    if (step == NULL) return true;
    if (step->no_answer || step->ending != ENDING_USUAL || step->for_ns > 0) return false;
    if (step->kind == STEP_COMMAND) return verb_is_operation(step->command->verb);

    switch (step->expect) {
    case EXPECT_LEADER: /* faults may decide which peer wins */
        return step->number == 0 && step->names.number == 0;
    case EXPECT_ONE_LEADER:
    case EXPECT_COMMIT:
    case EXPECT_VALUE:
    case EXPECT_VOTERS:
    case EXPECT_LOGS_EQUAL:
    case EXPECT_CAUGHT_UP: return true;
    case EXPECT_COMPARISON: return comparison_needs_growth(step_comparison(step));
    case EXPECT_NO_LEADER:
    case EXPECT_CANDIDATE:
    case EXPECT_DEAD:
    case EXPECT_SETTLED:
    case EXPECT_TERM:
    case EXPECT_LINEARIZABLE:
    case EXPECT_COUNT: break;
    }
    return false;
}

bool fairness_waits_for_leader(const struct plan *plan)
{
    for (size_t i = 0; i < plan->count; i++) {
        const struct step *step = &plan->steps[i];
        bool waits = step->kind == STEP_EXPECT || (step->kind == STEP_WAIT && step->time_ns == 0);
        if (waits && step->expect == EXPECT_LEADER) return true;
    }
    return false;
}

/* Return the next repair or power cut with this verb after step `index` and before line `end`, or
 * 0 if there is none. */
static size_t find_next(const struct plan *plan, size_t index, uint32_t end, enum verb verb)
{
    for (size_t i = index + 1; i < plan->count && plan->steps[i].line < end; i++) {
        const struct command *command = plan->steps[i].command;
        if (command == NULL || command->verb != verb) continue;
        if (!command_is_fault(command) || verb == VERB_POWER_CUT) return i;
    }
    return 0;
}

static bool is_followed_by(const struct plan *plan, size_t index, uint32_t end, enum verb verb)
{
    return find_next(plan, index, end, verb) != 0;
}

/* A kill that waits for its moment can strike after a restart, unless this verb has ended it. */
static bool restarts_after(const struct plan *plan, size_t index, uint32_t end, enum verb verb)
{
    size_t next = find_next(plan, index, end, verb);
    return next != 0 && is_followed_by(plan, next, end, VERB_RESTART);
}

static bool is_repaired(const struct plan *plan, size_t index, uint32_t end)
{
    const struct command *fault = plan->steps[index].command;
    if (command_kills_later(fault))
        return restarts_after(plan, index, end, VERB_KILL) ||
               restarts_after(plan, index, end, VERB_POWER_CUT);

    switch (verb_rows[fault->verb].repaired) {
    case REPAIRED_NO_FAULT:
    case REPAIRED_BY_ITSELF: return true;
    case REPAIRED_BY_RESTART: return is_followed_by(plan, index, end, VERB_RESTART);
    case REPAIRED_BY_RESUME: return is_followed_by(plan, index, end, VERB_RESUME);
    case REPAIRED_BY_HEAL: return is_followed_by(plan, index, end, VERB_HEAL);
    case REPAIRED_BY_OFF: return is_followed_by(plan, index, end, fault->verb);
    case REPAIRED_BY_OFF_AND_POWER_CUT:
        return is_followed_by(plan, index, end, fault->verb) &&
               is_followed_by(plan, index, end, VERB_POWER_CUT);
    case REPAIRED_BY_NOTHING: break;
    }
    return false;
}

/* Count the faults with this verb that last until line `end`. */
static uint32_t count_lasting_faults(const struct plan *plan, uint32_t end, enum verb verb)
{
    uint32_t count = 0;
    for (size_t i = 0; i < plan->count && plan->steps[i].line < end; i++) {
        const struct command *command = plan->steps[i].command;
        count += command != NULL && command->verb == verb && command_is_fault(command) &&
                 !is_repaired(plan, i, end);
    }
    return count;
}

/* Return true if a `hold` before line `end` has no `hold off` after it. */
static bool has_lasting_hold(const struct plan *plan, uint32_t end)
{
    bool is_on = false;
    for (size_t i = 0; i < plan->count && plan->steps[i].line < end; i++) {
        const struct command *command = plan->steps[i].command;
        if (command != NULL && command->verb == VERB_HOLD) is_on = command->is_on;
    }
    return is_on;
}

/* Return true if more faults last until line `end` than until the original plan's failure. */
static bool has_lost_repair(const struct fairness *fairness, const struct plan *plan, uint32_t end)
{
    if (has_lasting_hold(plan, end) &&
        !has_lasting_hold(fairness->original, fairness->failed->line))
        return true;

    for (enum verb verb = 0; verb < VERB_COUNT; verb++)
        if (count_lasting_faults(plan, end, verb) >
            count_lasting_faults(fairness->original, fairness->failed->line, verb))
            return true;
    return false;
}

/* What lets a cluster settle after the last fault or repair. */
struct settling {
    uint32_t operations, expectations;
    uint64_t wait_ns;
};

static struct settling measure_settling(const struct plan *plan, uint32_t end)
{
    struct settling settling = { 0 };
    for (size_t i = 0; i < plan->count && plan->steps[i].line < end; i++) {
        const struct step *step = &plan->steps[i];
        const struct command *command = step->command;
        bool is_pause = step->kind == STEP_WAIT && step->time_ns > 0;

        if (is_pause) settling.wait_ns += step->time_ns;
        else if (command == NULL)
            settling.expectations += step->kind == STEP_EXPECT || step->kind == STEP_WAIT;
        else if (verb_is_operation(command->verb)) settling.operations++;
        else if (command->verb != VERB_LOAD) settling = (struct settling){ 0 };
    }
    return settling;
}

static bool settles_as_well(struct settling candidate, struct settling original)
{
    return candidate.operations >= original.operations &&
           candidate.expectations >= original.expectations && candidate.wait_ns >= original.wait_ns;
}

/* Return true if any correct Raft should make progress in `plan`, which has failed in line `end`.
 * One run of Ringside's own Raft does not show that, because a user's node elects other leaders
 * and has other timeouts. */
static bool allows_progress(const struct fairness *fairness, const struct plan *plan, uint32_t end)
{
    const struct step *failed = fairness->failed_step;
    bool needs_commit =
        failed != NULL && (failed->command != NULL || failed->expect != EXPECT_LEADER);
    if (needs_commit && !settles_as_well(measure_settling(plan, end),
                                         measure_settling(fairness->original, failed->line)))
        return false;

    return !has_lost_repair(fairness, plan, end) &&
           fairness_correct_raft_passes(fairness, plan, CORRECT_RUNS);
}

/* Return true if both plans have the settings that decide which faults Raft can tolerate. */
static bool has_same_tolerance(const struct settings *a, const struct settings *b)
{
    return a->features.pre_vote == b->features.pre_vote &&
           a->features.check_quorum == b->features.check_quorum;
}

bool fairness_is_real_failure(const struct fairness *fairness, const struct plan *plan,
                              const struct run_result *outcome, const struct run_result *smallest)
{
    /* with other settings, correct Raft could pass by mere luck */
    if (outcome->end == PLAN_UNMET &&
        !has_same_tolerance(&plan->settings, &fairness->original->settings))
        return false;

    if (fairness->correct != NULL) {
        if (!program_has(runner_program(fairness->config), OBEYS_SETTINGS) &&
            violation_kind(&outcome->violation) == FAILURE_UNMET_EXPECTATION)
            return allows_progress(fairness, plan, outcome->line);

        return fairness_correct_raft_passes(fairness, plan, 1);
    }
    /* The run is unchanged, so the removed lines had no effect. But correct Raft may need a repair
     * that this run did not, for example because `kill all before-write` hits it later. */
    if (outcome->hash == smallest->hash)
        return outcome->end != PLAN_UNMET || !has_lost_repair(fairness, plan, outcome->line);
    /* Correct Raft never violates safety, but it can still fail a plan that never elects a leader.
     * So if the original plan waits for a leader, the candidate plan must either elect one or wait
     * for one too. */
    if (outcome->end == PLAN_UNSAFE)
        return outcome->counts[COUNT_ELECTIONS] > 0 || fairness_waits_for_leader(plan) ||
               !fairness_waits_for_leader(fairness->original);
    /* removing faults never makes correct Raft fail a step that waits for progress, so only the
     * other steps matter */
    if (!needs_progress(fairness->failed_step)) return false;
    if (plan->settings.voters != fairness->original->settings.voters) return false;

    char *non_faults = print_non_faults(plan, outcome->line);
    bool same = strcmp(non_faults, fairness->non_faults) == 0;
    free(non_faults);
    return same;
}

bool fairness_allows_cut(const struct fairness *fairness, const struct plan *whole,
                         const struct plan *cut)
{
    if (plan_is_empty(cut)) return false;
    if (fairness->correct == NULL) return true;

    /* a plan that ends before the first election fails with any Raft (SH2) */
    return fairness_correct_raft_passes(fairness, cut, 1) ||
           !fairness_correct_raft_passes(fairness, whole, 1);
}

void fairness_add_recovery(struct out *out, const struct plan *plan)
{
    bool heals = false, restarts = false, resumes = false;
    for (size_t i = 0; i < plan->count; i++) {
        const struct command *command = plan->steps[i].command;
        if (command == NULL || !command_is_fault(command) || is_repaired(plan, i, UINT32_MAX))
            continue;

        enum repaired repaired = verb_rows[command->verb].repaired;
        heals |= repaired == REPAIRED_BY_HEAL;
        resumes |= repaired == REPAIRED_BY_RESUME;
        restarts |= repaired == REPAIRED_BY_RESTART;
    }

    if (heals) out_add(out, "heal\n");
    if (resumes) out_add(out, "resume all\n");
    if (restarts) out_add(out, "restart all\n");
    out_add(out, "wait leader\n");
}

void fairness_open(struct fairness *fairness, const struct plan *original,
                   const struct run_result *failed)
{
    fairness->original = original;
    fairness->failed = failed;
    for (size_t i = 0; i < original->count; i++)
        if (original->steps[i].line == failed->line) fairness->failed_step = &original->steps[i];
    fairness->non_faults = print_non_faults(original, failed->line);
}

void fairness_calibrate(struct fairness *fairness, const struct plan *plan)
{
    if (fairness->correct == NULL) return;
    if (!fairness_correct_raft_passes(fairness, plan, 1)) fairness->correct = NULL;

    fairness->needs_no_noop = fairness->correct != NULL && fairness->config->nodes != NULL &&
                              fairness->failed->end == PLAN_UNMET;
    if (fairness->needs_no_noop)
        fairness->needs_no_noop = fairness_correct_raft_passes(fairness, plan, 2);
}

void fairness_close(struct fairness *fairness)
{
    free(fairness->non_faults);
}
