/* cluster/sim/investigate/shrink.c - shrinks a failing plan. It removes lines by delta debugging
 * (Zeller and Hildebrandt 2002), and then tries small changes one by one.
 *
 * A stall is shrunk with deadlines of two seconds. The run applies them, and the plan keeps its
 * true deadlines. So nothing has to be restored, and limits that no plan names, such as the
 * client's, also get shorter. If the result does not stall with the true deadlines, the search
 * begins again with them. */
#include "cluster/sim/investigate/shrink.h"

#include "base/memory_check.h"
#include "base/raft/preset.h"
#include "cluster/sim/investigate/blame.h"
#include "cluster/sim/investigate/fairness.h"
#include "cluster/sim/investigate/plan_edit.h"
#include "cluster/sim/optional_faults.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

/* If at most PAIR_LINES lines remain, also try removing pairs of lines. */
enum { FEW_LINES = 10, PAIR_LINES = 16 };
/* How many seeds to try. A user's nodes are slow, so a plan that already has FEW_LINES lines gets
 * only FEW_SEEDS with them. */
enum { SEEDS_TRIED = 20, FEW_SEEDS = 6 };
/* A long plan of a node with threads is divided into at most so many parts, and each gets these. */
enum { PARTS_MAX = 8, PART_SEEDS = 3 };
/* After so many turns of a user's nodes, a short plan is tried neither with other seeds nor without
 * pairs of lines. */
enum { THOROUGH_TURNS = 150000, SHORT_LINES = 15 };
/* A longer plan must lose a tenth of its lines within so many turns, or else so many runs. */
enum { PROGRESS_TURNS = 150000, PROGRESS_RUNS = 100 };
/* A node that is stuck within one turn takes seconds to recognize, which no budget of turns counts.
 * So stop after so many such runs. */
enum { STUCK_TURNS_MAX = 4 };
/* An `every` stays if the failure needs more of its executions. */
enum { FEW_EXECUTIONS = 4 };
/* How many visits to a crash point are tried as the only crash. */
enum { VISITS_TRIED = 12 };
/* A candidate may take half as many turns again as the smallest plan so far, and these. */
enum { SPARE_TURNS = 1000 };

/* How the run of a plan has ended. */
struct ending {
    struct run_result result;
    size_t step; /* the index of the step that was running, or the number of steps if none was */
};

/* The work until the plan had so few lines. */
struct milestone {
    size_t lines;
    uint64_t turns;
    uint32_t runs;
};

struct shrink {
    struct runner_config config;
    struct fairness fairness;
    const struct run_result *failed;
    struct shrink_budget *budget;
    uint32_t stuck_turns;
    bool has_better_failure; /* the smallest plan breaks a safety rule, instead of stalling */
    /* number of seeds to try for each candidate plan, beginning with the plan's own seed */
    uint32_t seeds;
    bool has_crashed;     /* true if the latest candidate has reached a crash point */
    bool is_thorough;     /* true while other seeds or pairs of lines are tried */
    char *text;           /* the smallest plan so far */
    struct ending ending; /* of the run that `text` produces */
    struct milestone milestone;

    /* Most passes are repeated, and would run many of their candidates again. */
    uint64_t *tried; /* a hash of each candidate so far, with its seed */
    size_t tried_count;
};

static bool parse_plan(const char *text, struct plan *plan)
{
    struct parse_error error;
    return plan_parse(text, strlen(text), plan, &error) == ERR_OK;
}

static char *print_plan(const struct plan *plan)
{
    char *text = plan_print(plan);
    CHECK_ALLOCATED(text);
    return text;
}

bool shrink_budget_is_spent(const struct shrink_budget *budget)
{
    if (budget->runs >= budget->runs_max || budget->has_stagnated) return true;
    return budget->turns_max != 0 && budget->turns >= budget->turns_max;
}

bool shrink_prefers(const struct run_result *outcome, const struct run_result *failed)
{
    return failed->end == PLAN_UNMET && outcome->end == PLAN_UNSAFE &&
           failure_is_rule(violation_kind(&outcome->violation));
}

/* Without its faults, a candidate may serve its whole load, and spend the budget on passing. But a
 * stall takes few turns, so it says nothing about how many a candidate needs to reach it. */
static uint64_t candidate_turns_max(const struct shrink *shrink)
{
    bool has_cheap_turns = program_has(runner_program(&shrink->config), HAS_CHEAP_TURNS);
    if (has_cheap_turns || shrink->failed->end != PLAN_UNSAFE) return 0;

    uint64_t turns = shrink->ending.result.counts[COUNT_TURNS];
    return turns + turns / 2 + SPARE_TURNS;
}

/* Run a plan on the program that has failed. */
static void run_program(struct shrink *shrink, const struct plan *plan, struct run_result *outcome)
{
    struct runner_config config = shrink->config;
    config.turns_max = candidate_turns_max(shrink);
    runner_run(&config, plan, NULL, outcome);
    shrink->budget->turns += outcome->counts[COUNT_TURNS];

    bool has_endless_work = outcome->violation.reason == VIOLATION_WITHIN_NODE;
    shrink->stuck_turns += has_endless_work || run_result_is_hang(outcome);
}

static bool same_failure(const struct run_result *a, const struct run_result *b)
{
    bool has_same_step = a->end != PLAN_UNMET || strcmp(a->statement, b->statement) == 0;
    return failure_id_equals(a->id, b->id.text) && has_same_step;
}

static struct ending ending_of(const struct plan *plan, const struct run_result *outcome)
{
    size_t step = 0;
    while (step < plan->count && plan->steps[step].line != outcome->violation.line) step++;
    return (struct ending){ *outcome, step };
}

/* Casting away const is safe, because the plan owns its commands. */
static struct command *command_of(struct step *step)
{
    return (struct command *)(uintptr_t)step->command;
}

/* ---- candidates ---- */

static bool fails_like_original(struct shrink *shrink, const struct plan *plan,
                                struct ending *ending)
{
    struct run_result outcome;
    if (plan_is_empty(plan)) return false; /* `ringside sim` rejects an empty plan */
    shrink->budget->runs++;
    run_program(shrink, plan, &outcome);

    shrink->has_crashed = outcome.crashes.count > 0;
    *ending = ending_of(plan, &outcome);

    /* a plan that fails long after its last line would be shorter, but harder to understand */
    if (outcome.has_outlasted_plan && !shrink->failed->has_outlasted_plan) return false;

    if (shrink->fairness.correct != NULL && shrink_prefers(&outcome, shrink->failed)) {
        /* the repaired program must be able to pass the plan (SH2) */
        shrink->has_better_failure = fairness_correct_raft_passes(&shrink->fairness, plan, 1);
        return shrink->has_better_failure;
    }
    if (!same_failure(&outcome, shrink->failed)) return false;

    shrink->budget->runs += shrink->fairness.correct != NULL;
    return fairness_is_real_failure(&shrink->fairness, plan, &outcome, &shrink->ending.result);
}

/* Remember a candidate. Return true if it is new. */
static bool add_tried(struct shrink *shrink, const char *text, uint64_t seed)
{
    uint64_t hash = XXH3_64bits_withSeed(text, strlen(text), seed);
    for (size_t i = 0; i < shrink->tried_count; i++)
        if (shrink->tried[i] == hash) return false;

    shrink->tried = xreallocarray(shrink->tried, shrink->tried_count + 1, sizeof(*shrink->tried));
    shrink->tried[shrink->tried_count++] = hash;
    return true;
}

/* Return true if a few more lines are not worth the time that a user's nodes would need. */
static bool is_good_enough(const struct shrink *shrink)
{
    if (program_has(runner_program(&shrink->config), HAS_CHEAP_TURNS)) return false;
    return shrink->budget->turns > THOROUGH_TURNS && text_count_lines(shrink->text) <= SHORT_LINES;
}

static void note_progress(struct shrink *shrink)
{
    struct shrink_budget *budget = shrink->budget;
    struct milestone *last = &shrink->milestone;
    size_t lines = text_count_lines(shrink->text);
    if (last->lines == 0 || 10 * lines <= 9 * last->lines)
        *last = (struct milestone){ lines, budget->turns, budget->runs };

    bool has_cheap_turns = program_has(runner_program(&shrink->config), HAS_CHEAP_TURNS);
    if (has_cheap_turns || budget->turns_max == 0 || lines <= SHORT_LINES) return;

    budget->has_stagnated =
        budget->turns > last->turns + PROGRESS_TURNS && budget->runs > last->runs + PROGRESS_RUNS;
}

static bool has_reached_limit(const struct shrink *shrink)
{
    if (shrink->has_better_failure || shrink->stuck_turns >= STUCK_TURNS_MAX) return true;
    if (shrink_budget_is_spent(shrink->budget)) return true;

    if (shrink->is_thorough && is_good_enough(shrink)) return true;
    return shrink->config.stopped != NULL && shrink->config.stopped();
}

/* Run the plan `text`, and keep it if it fails like the original. Takes ownership of `text`.
 * Removing a line changes all later random choices, so the failure may reappear with another seed
 * even if the plan's own seed passes. */
static bool try_plan(struct shrink *shrink, char *text)
{
    struct plan plan;
    struct ending ending = { 0 };
    bool same = false;
    note_progress(shrink);

    if (strcmp(text, shrink->text) != 0 && parse_plan(text, &plan)) {
        uint64_t seed = plan.seed;
        for (uint32_t i = 0; !same && i < shrink->seeds && !has_reached_limit(shrink); i++) {
            plan.seed = seed + i;
            same =
                add_tried(shrink, text, plan.seed) && fails_like_original(shrink, &plan, &ending);
        }
        if (same && plan.seed != seed) {
            free(text);
            text = print_plan(&plan);
        }
        plan_free(&plan);
    }
    free(same ? shrink->text : text);
    if (!same) return false;
    shrink->text = text;
    shrink->ending = ending;
    if (shrink->budget->show_lines != NULL) shrink->budget->show_lines(text_count_lines(text));
    return true;
}

/* Replace the smallest plan with `text`, which only lacks something that seems to have no effect.
 * Even a line that never runs can have one: each later `crash-points on` reserves some crashes. So
 * run it (SH3), also if the search is over. Takes ownership of `text`. */
static void tidy_up(struct shrink *shrink, char *text)
{
    struct plan plan;
    if (strcmp(text, shrink->text) == 0 || !parse_plan(text, &plan)) {
        free(text);
        return;
    }

    struct run_result outcome;
    struct runner_config config = shrink->config;
    config.stopped = shrink->budget->is_overdue;
    runner_run(&config, &plan, NULL, &outcome);
    shrink->budget->turns += outcome.counts[COUNT_TURNS];

    bool is_same = same_failure(&outcome, &shrink->ending.result);
    free(is_same ? shrink->text : text);
    if (is_same) {
        shrink->text = text;
        shrink->ending = ending_of(&plan, &outcome);
    }
    plan_free(&plan);
}

/* ---- lines ---- */

/* Return `text` with `count` lines removed, starting at line `from`. Lines are numbered from 0. */
static char *text_without(const char *text, size_t from, size_t count)
{
    char *rest = xmalloc(strlen(text) + 1), *to = rest;
    for (size_t line = 0; *text != '\0'; line++) {
        size_t length = strcspn(text, "\n");
        length += text[length] == '\n';
        if (line < from || line >= from + count) to = mempcpy(to, text, length);
        text += length;
    }
    *to = '\0';
    return rest;
}

static bool try_without_both(struct shrink *shrink, size_t first, size_t second)
{
    char *one = text_without(shrink->text, second, 1), *both = text_without(one, first, 1);
    free(one);
    return try_plan(shrink, both);
}

/* Try to remove `chunk` lines at a time, starting at the end. The first line is always kept. */
static bool remove_chunks(struct shrink *shrink, size_t chunk)
{
    bool removed = false;
    size_t lines = text_count_lines(shrink->text);
    for (size_t from = lines; from > 1 && !has_reached_limit(shrink);) {
        size_t count = MIN_OF(chunk, from - 1);
        from -= count;
        removed |= try_plan(shrink, text_without(shrink->text, from, count));
    }
    return removed;
}

/* Try to remove pairs of lines, because a fault and the command that ends it often have to be
 * removed together. */
static bool remove_pairs(struct shrink *shrink)
{
    bool removed = false;
    if (text_count_lines(shrink->text) > PAIR_LINES) return false;
    for (size_t second = text_count_lines(shrink->text); second-- > 2;)
        for (size_t first = second; first-- > 1 && !has_reached_limit(shrink);) {
            if (!try_without_both(shrink, first, second)) continue;
            removed = true;
            second--;
            break;
        }
    return removed;
}

static void remove_lines(struct shrink *shrink)
{
    for (size_t chunk = text_count_lines(shrink->text) / 2; chunk > 1; chunk /= 2)
        remove_chunks(shrink, chunk);
    while (remove_chunks(shrink, 1)) continue;
}

/* Replace "at 2s heal" with "at 2s" if only the time matters. */
static void remove_commands(struct shrink *shrink)
{
    size_t lines = text_count_lines(shrink->text);
    for (size_t number = 1; number < lines && !has_reached_limit(shrink); number++) {
        char *text = xstrdup(shrink->text), *line = text;
        for (size_t i = 0; i < number; i++) line = strchr(line, '\n') + 1;
        line += strspn(line, " ");
        size_t length = strcspn(line, "\n");
        char *command = strncmp(line, "at ", 3) == 0 ? memchr(line + 3, ' ', length - 3) : NULL;
        if (command != NULL) memmove(command, line + length, strlen(line + length) + 1);
        try_plan(shrink, text);
    }
}

/* Try to remove each `repeat 1` together with its `end`. Neither can go alone. */
static void remove_single_rounds(struct shrink *shrink)
{
    struct plan plan;
    for (size_t index = 0; !has_reached_limit(shrink) && parse_plan(shrink->text, &plan); index++) {
        const struct step *step = index < plan.count ? &plan.steps[index] : NULL;
        if (step != NULL && step->kind == STEP_REPEAT && step->number == 1)
            index -= try_without_both(shrink, step->line - 1, plan.steps[step->match].line - 1);

        plan_free(&plan);
        if (step == NULL) return;
    }
}

/* ---- recurring faults ---- */

/* Try to do without `count` executions, starting at number `from`. */
static void try_fewer_executions(struct shrink *shrink, const struct plan *plan, size_t index,
                                 struct executions *kept, size_t from, size_t count)
{
    struct executions fewer = { 0 };
    for (size_t i = 0; i < kept->count; i++)
        if (i < from || i >= from + count) fewer.time_ns[fewer.count++] = kept->time_ns[i];

    if (try_plan(shrink, plan_edit_unroll(plan, index, &fewer))) *kept = fewer;
}

/* Replace the `every` at `index` with the executions that the failure needs, if those are few. */
static void unroll_step(struct shrink *shrink, const struct plan *plan, size_t index)
{
    char *before = xstrdup(shrink->text);
    struct ending ending_before = shrink->ending;
    struct executions kept;
    plan_edit_list_executions(plan, index, &kept);
    if (kept.count <= FEW_EXECUTIONS && kept.count > 0)
        try_plan(shrink, plan_edit_unroll(plan, index, &kept));

    for (size_t chunk = kept.count; chunk > 1 && kept.count <= FEW_EXECUTIONS * chunk;) {
        chunk = (chunk + 1) / 2;
        for (size_t from = kept.count; from > 0;) {
            size_t count = MIN_OF(chunk, from);
            from -= count;
            try_fewer_executions(shrink, plan, index, &kept, from, count);
        }
    }

    if (kept.count > FEW_EXECUTIONS && !shrink->has_better_failure) {
        free(shrink->text);
        shrink->text = xstrdup(before);
        shrink->ending = ending_before;
    }
    free(before);
}

/* Return true if the command means the same without `every`. An operation or a change would then
 * have to succeed, and a correct program may need it to be repeated. */
static bool can_unroll(const struct step *step)
{
    if (step->kind != STEP_EVERY) return false;
    return !verb_is_operation(step->command->verb) && !verb_is_change(step->command->verb);
}

/* Go backward, because unrolling a step changes only the indexes of the later ones. */
static void unroll_steps(struct shrink *shrink)
{
    struct plan plan;
    for (size_t index = SIZE_MAX; index > 0 && parse_plan(shrink->text, &plan);) {
        index = MIN_OF(index, plan.count);
        if (index > 0 && can_unroll(&plan.steps[--index])) unroll_step(shrink, &plan, index);
        plan_free(&plan);
    }
}

static bool has_recurring_faults(const char *text)
{
    struct plan plan;
    if (!parse_plan(text, &plan)) return false;

    bool is_found = false;
    for (size_t i = 0; i < plan.count; i++) is_found |= can_unroll(&plan.steps[i]);
    plan_free(&plan);
    return is_found;
}

/* ---- changes within a line ---- */

/* Make one small change to a command. Return false if the change number is out of range. */
static bool weaken_command(struct command *command, uint32_t change)
{
    uint32_t bit = 1u << change;
    if (verb_is_link_fault(command->verb)) {
        uint32_t fields = command->rule_fields;
        for (uint32_t verb = VERB_DROP; verb <= VERB_UNRELIABLE; verb++) {
            if ((fields & RULE_FIELD(verb)) == 0 || change-- > 0) continue;
            command->rule_fields &= ~RULE_FIELD(verb);
            return command->rule_fields != 0;
        }
        return false;
    }
    /* `heal cuts 1` can make both `heal cuts 1 > 2` and `heal cuts 2 > 1` needless */
    if (command->verb == VERB_HEAL && command->groups == 2 && change < 2) {
        command->group[0] = command->group[change];
        command->groups = 1;
        return true;
    }
    if (command->skips > 0 && change < 2) {
        command->skips = change == 0 ? 0 : command->skips - 1;
        return true;
    }
    if (command->verb != VERB_LOAD || command->load.ops == 0) return false;
    if (bit <= LOAD_CAS) {
        command->load.ops &= ~bit;
        if (command->load.ops == 0) command->load.ops = LOAD_PUT;
        return true;
    }
    switch (change) {
    case 5: command->load.clients = 1; return true;
    case 6: command->load.keys = 1; return true;
    case 7: command->load.bytes = LOAD_BYTES; return true;
    case 8: command->load.per_second = MAX_OF(command->load.per_second / 4, 1); return true;
    default: return false;
    }
}

/* Halve the gap before step `index`, so that this step and all later ones run earlier. */
static bool move_earlier(struct plan *plan, size_t index)
{
    uint64_t before_ns = 0;
    if (plan->steps[index].kind != STEP_AT) return false;
    for (size_t i = 0; i < index; i++)
        if (plan->steps[i].kind == STEP_AT) before_ns = plan->steps[i].time_ns;
    uint64_t gap_ms =
        (plan->steps[index].time_ns - MIN_OF(before_ns, plan->steps[index].time_ns)) / NS_PER_MS;
    if (gap_ms < 2) return false;
    for (size_t i = index; i < plan->count; i++)
        if (plan->steps[i].kind == STEP_AT) plan->steps[i].time_ns -= gap_ms / 2 * NS_PER_MS;
    return true;
}

/* Join the `wait` at `index` to a `wait` or an `at` directly before it. */
static bool join_wait(struct plan *plan, size_t index)
{
    struct step *step = &plan->steps[index];
    if (index == 0 || step->kind != STEP_WAIT || step->time_ns == 0) return false;

    struct step *previous = step - 1;
    bool is_timed =
        previous->kind == STEP_AT || (previous->kind == STEP_WAIT && previous->time_ns > 0);
    if (!is_timed) return false;

    previous->time_ns += step->time_ns;
    memmove(step, step + 1, (--plan->count - index) * sizeof(*step));
    return true;
}

static bool weaken_step(struct plan *plan, size_t index, uint32_t change)
{
    struct step *step = &plan->steps[index];
    if (step->command != NULL) return weaken_command(command_of(step), change);
    if (change > 0) return false;
    if (join_wait(plan, index)) return true;
    if (step->kind == STEP_AT) return move_earlier(plan, index);
    if (step->kind == STEP_WAIT && step->time_ns >= 2 * NS_PER_MS) {
        step->time_ns = step->time_ns / NS_PER_MS / 2 * NS_PER_MS;
        return true;
    }
    if (step->kind != STEP_REPEAT || step->number == 1) return false;
    step->number /= 2;
    return true;
}

/* Try to weaken step `index`; `change` selects how. Set *improved if the plan still fails. Return
 * false if there is no such change. */
static bool weaken(struct shrink *shrink, size_t index, uint32_t change, bool *improved)
{
    struct plan plan;
    *improved = false;
    if (!parse_plan(shrink->text, &plan)) return false;
    bool changed = index < plan.count && weaken_step(&plan, index, change);
    if (changed) *improved = try_plan(shrink, print_plan(&plan));
    plan_free(&plan);
    return changed;
}

static void weaken_lines(struct shrink *shrink, bool only_link_faults)
{
    struct plan plan;
    if (!parse_plan(shrink->text, &plan)) return;
    for (size_t index = 0; index < plan.count && !has_reached_limit(shrink); index++) {
        const struct command *command = plan.steps[index].command;
        bool improved;
        if (only_link_faults && (command == NULL || !verb_is_link_fault(command->verb))) continue;
        for (uint32_t change = 0;
             !has_reached_limit(shrink) && weaken(shrink, index, change, &improved);)
            /* after a successful change, the same number selects the next candidate, so don't
             * advance */
            change += !improved;
    }
    plan_free(&plan);
}

static peer_set set_without(peer_set set, uint32_t first, uint32_t count)
{
    return (set & peers_up_to(first - 1)) | ((set & ~peers_up_to(first + count - 1)) >> count);
}

/* Remove `count` peers, starting at peer `first`, and renumber the peers after them. */
static void remove_peers(struct plan *plan, uint32_t first, uint32_t count)
{
    plan->peers -= count;
    plan->settings.voters =
        peer_count(set_without(peers_up_to(plan->settings.voters), first, count));

    for (size_t i = 0; i < plan->count; i++) {
        struct command *command = command_of(&plan->steps[i]);
        plan->steps[i].peers = set_without(plan->steps[i].peers, first, count);
        if (plan->steps[i].comparison != NULL) {
            struct selector *other =
                &plan->comparisons[plan->steps[i].comparison - plan->comparisons].other;
            other->peers = set_without(other->peers, first, count);
        }
        plan->steps[i].on.peers = set_without(plan->steps[i].on.peers, first, count);
        plan->steps[i].chosen.peers = set_without(plan->steps[i].chosen.peers, first, count);
        for (uint32_t group = 0; command != NULL && group < command->groups; group++)
            command->group[group].peers = set_without(command->group[group].peers, first, count);
    }
}

static uint32_t fewest_peers(const struct shrink *shrink)
{
    const struct virtual_nodes *nodes = shrink->config.nodes;
    return nodes != NULL ? MAX_OF(virtual_nodes_traits(nodes)->peers_min, 1) : 1;
}

/* Return true if the plan still fails after `count` adjacent peers were removed. */
static bool try_fewer_peers(struct shrink *shrink, uint32_t count)
{
    struct plan plan;
    bool improved = false, has_more = true;
    char *last = xstrdup(""); /* removing different peers often gives the same plan */
    for (uint32_t after = 0; has_more && !improved && parse_plan(shrink->text, &plan); after++) {
        has_more = plan.peers >= count + fewest_peers(shrink) && plan.peers >= count + after;
        if (has_more) {
            remove_peers(&plan, plan.peers - count - after + 1, count);
            char *text = print_plan(&plan);
            improved = strcmp(text, last) != 0 && try_plan(shrink, xstrdup(text));
            free(last);
            last = text;
        }
        plan_free(&plan);
    }
    free(last);
    return improved;
}

/* Give one setting its default. Return false if the number is out of range. */
static bool reset_setting(struct plan *plan, uint32_t number)
{
    struct settings *settings = &plan->settings, preset = preset_settings(settings->preset);
    switch (number) {
    case 0: plan->log_limit = 0; return true;
    case 1: settings->features.reads = preset.features.reads; return true;
    case 2: settings->features.pre_vote = preset.features.pre_vote; return true;
    case 3: settings->features.check_quorum = preset.features.check_quorum; return true;
    case 4: settings->voters = 0; return true;
    case 5:
        settings->election_min_ns = preset.election_min_ns;
        settings->election_max_ns = preset.election_max_ns;
        settings->heartbeat_ns = preset.heartbeat_ns;
        return true;
    default: return false;
    }
}

static bool switches_on(const struct features *old, const struct features *now)
{
    bool has_other_reads = now->reads != old->reads && now->reads != READS_LOG;
    bool adds_pre_vote = now->pre_vote && !old->pre_vote;
    bool adds_check_quorum = now->check_quorum && !old->check_quorum;
    return has_other_reads || adds_pre_vote || adds_check_quorum;
}

/* Try fewer peers and default settings. */
static void simplify_cluster(struct shrink *shrink)
{
    /* some bugs need an odd or an even number of peers, so also remove two at once */
    while (try_fewer_peers(shrink, 2) || try_fewer_peers(shrink, 1)) continue;

    struct plan plan;
    bool has_more = true;
    for (uint32_t number = 0; has_more && parse_plan(shrink->text, &plan); number++) {
        struct features old = plan.settings.features;
        has_more = reset_setting(&plan, number);

        /* nodes would refuse a plan whose preset requires a feature that they lack */
        bool can_run = program_has(runner_program(&shrink->config), OBEYS_SETTINGS) ||
                       !switches_on(&old, &plan.settings.features);
        if (has_more && can_run) try_plan(shrink, print_plan(&plan));
        plan_free(&plan);
    }
}

/* ---- crash points ---- */

static bool crashes_everywhere(const struct step *step)
{
    const struct command *command = step->command;
    return command != NULL && command->verb == VERB_CRASH_POINTS && command->is_on &&
           command->key == NULL;
}

/* Let `command`, which belongs to `plan`, crash only once at `point`. Try its first visits. */
static bool try_single_crash(struct shrink *shrink, const struct plan *plan,
                             struct command *command, const struct file_crash_point *point)
{
    command->is_on = true;
    command->key = point->after;
    command->value = point->before;
    for (command->skips = 0; command->skips < VISITS_TRIED; command->skips++) {
        shrink->has_crashed = false;
        if (try_plan(shrink, print_plan(plan))) return true;
        if (!shrink->has_crashed) break; /* the run has no more visits */
    }

    command->is_on = false;
    command->key = command->value = NULL;
    return false;
}

/* Replace all crashes with one of them. The last ones are the most likely causes. */
static void keep_one_crash(struct shrink *shrink, size_t points_tried)
{
    struct plan plan;
    if (has_reached_limit(shrink) || !parse_plan(shrink->text, &plan)) return;

    struct command **lines = xcalloc(plan.count + 1, sizeof(struct command *));
    size_t count = 0;
    for (size_t i = 0; i < plan.count; i++)
        if (crashes_everywhere(&plan.steps[i])) lines[count++] = command_of(&plan.steps[i]);

    struct run_result outcome = { 0 };
    if (count > 0) run_program(shrink, &plan, &outcome);
    for (size_t i = 0; i < count; i++) lines[i]->is_on = false;

    bool is_done = false;
    const struct crash_list *crashes = &outcome.crashes;
    for (size_t back = 1; back <= MIN_OF(crashes->count, points_tried) && !is_done; back++)
        for (size_t i = count; i-- > 0 && !is_done;)
            is_done = try_single_crash(shrink, &plan, lines[i],
                                       &crashes->items[crashes->count - back].point);
    free(lines);
    plan_free(&plan);
}

/* ---- the end of the plan ---- */

/* Remove the lines after the failure. */
static void cut_after_failure(struct shrink *shrink)
{
    struct plan whole, cut;
    if (!parse_plan(shrink->text, &whole)) return;
    if (shrink->ending.step + 1 >= whole.count) {
        plan_free(&whole);
        return;
    }

    char *text = plan_edit_cut_after(&whole, whole.steps[shrink->ending.step].line);
    bool is_fair = parse_plan(text, &cut) && fairness_allows_cut(&shrink->fairness, &whole, &cut);
    plan_free(&cut);
    plan_free(&whole);

    if (is_fair) tidy_up(shrink, text);
    else free(text);
}

/* Replace the last line with `line`. Return true if the plan still fails. */
static bool try_last_line(struct shrink *shrink, const char *line)
{
    char *start = text_without(shrink->text, text_count_lines(shrink->text) - 1, 1), *text;
    CHECK_ALLOCATING(asprintf(&text, "%s%s\n", start, line) >= 0);
    free(start);
    struct plan plan;
    bool is_valid = parse_plan(text, &plan);
    free(text);
    if (!is_valid) return false;
    text = print_plan(&plan); /* write the time like those in the other lines */
    plan_free(&plan);
    return try_plan(shrink, text);
}

/* Make the plan end at its failure. A last line such as "at 5s heal" may only be there because it
 * keeps the run going, or because a plan must not be empty. */
static void trim_end(struct shrink *shrink)
{
    struct plan plan;
    char line[32];
    if (!parse_plan(shrink->text, &plan)) return;
    const struct step *last = plan.count > 0 ? &plan.steps[plan.count - 1] : NULL;
    bool only_waits = last != NULL && last->kind == STEP_AT && last->command == NULL;
    uint64_t ms = only_waits ? last->time_ns / NS_PER_MS : 0;
    plan_free(&plan);
    if (shrink->failed->end == PLAN_UNSAFE && text_count_lines(shrink->text) == 2)
        try_last_line(shrink, "wait leader");
    for (uint64_t less = ms / 2; less > 0 && !has_reached_limit(shrink);) {
        snprintf(line, sizeof(line), "at %llums", U(ms - less));
        if (less < ms && try_last_line(shrink, line)) ms -= less;
        else less /= 2;
    }
}

/* A run without any election does not pass. So if a node breaks a rule before the first one, let
 * the plan go on until the repaired node has a leader. */
static void add_first_election(struct shrink *shrink)
{
    struct plan plan;
    bool is_unsafe_node = shrink->config.nodes != NULL && shrink->failed->end == PLAN_UNSAFE;
    if (!is_unsafe_node || has_reached_limit(shrink) || !parse_plan(shrink->text, &plan)) return;

    struct run_result outcome;
    run_program(shrink, &plan, &outcome);
    bool shows_elections = coverage_has(outcome.coverage, STATE_BIT(TERM) | STATE_BIT(ROLE));
    if (shows_elections && outcome.counts[COUNT_ELECTIONS] == 0 &&
        !fairness_waits_for_leader(&plan)) {
        char ending[96], *text;
        struct out out = { ending, sizeof(ending), 0 };

        /* a load can keep a run going after its last step, and the faults must last until then */
        if (ending_of(&plan, &outcome).step == plan.count)
            out_add(&out, "at %llums\n", U(outcome.counts[COUNT_VIRTUAL_MS] + 1));
        fairness_add_recovery(&out, &plan);
        CHECK_ALLOCATING(asprintf(&text, "%s%s", shrink->text, ending) >= 0);
        try_plan(shrink, text);
    }
    plan_free(&plan);
}

/* Return `text` with a load as its first step. Takes ownership of `text`. */
static char *text_with_load(char *text)
{
    int head = (int)strcspn(text, "\n") + 1;
    char *loaded;
    CHECK_ALLOCATING(asprintf(&loaded, "%.*sload put 50/s\n%s", head, text, text + head) >= 0);
    free(text);
    return loaded;
}

/* Return true if the plan still fails without one of `parts` equal parts. */
static bool remove_any_part(struct shrink *shrink, size_t parts, bool adds_load)
{
    size_t lines = text_count_lines(shrink->text) - 1;
    for (size_t part = parts; part-- > 0;) {
        size_t from = lines * part / parts, to = lines * (part + 1) / parts;
        char *text = text_without(shrink->text, from + 1, to - from);
        if (try_plan(shrink, adds_load ? text_with_load(text) : text)) return true;
    }
    return false;
}

/* A race needs a rival at a certain moment, and removing any line that has an effect moves that
 * moment. So only lines without an effect could go, at the cost of one long run each. A load brings
 * rivals all the time, so that the same race comes up in a much shorter plan, with most seeds. */
static void remove_parts_of_race(struct shrink *shrink)
{
    if (shrink->failed->end != PLAN_UNSAFE || !blame_is_possible(shrink->config.nodes)) return;

    bool has_load = false;
    for (size_t parts = 2; parts <= PARTS_MAX && text_count_lines(shrink->text) > PAIR_LINES;) {
        bool is_smaller = remove_any_part(shrink, parts, false);
        while (!is_smaller && shrink->seeds++ < PART_SEEDS) {
            is_smaller = remove_any_part(shrink, parts, !has_load);
            has_load |= is_smaller;
        }

        shrink->seeds = 1;
        if (is_smaller) cut_after_failure(shrink);
        parts = is_smaller ? MAX_OF(parts / 2, 2) : 2 * parts;
    }
}

/* A peer or a fault often remains only because the seed's schedule depends on it. */
static void shrink_with_other_seeds(struct shrink *shrink)
{
    bool is_short = text_count_lines(shrink->text) <= FEW_LINES;
    shrink->seeds = is_short && !program_has(runner_program(&shrink->config), HAS_CHEAP_TURNS)
                        ? FEW_SEEDS
                        : SEEDS_TRIED;
    remove_lines(shrink);
    simplify_cluster(shrink);
    remove_chunks(shrink, 1);
    weaken_lines(shrink, true);
    shrink->seeds = 1;
}

/* If a failure needs a certain old message, removing any line changes the dice that bring it back.
 * With more old messages, it depends less on luck, so more lines can go. */
static void raise_old_messages(struct shrink *shrink)
{
    struct plan plan;
    if (!parse_plan(shrink->text, &plan)) return;

    bool has_old = false;
    for (size_t i = 0; i < plan.count; i++) {
        struct command *command = command_of(&plan.steps[i]);
        if (command == NULL || !command->rule.dups_old) continue;

        command->rule.dup_ppm = PPM;
        has_old = true;
    }

    if (has_old) try_plan(shrink, print_plan(&plan));
    plan_free(&plan);
}

static void shrink_all(struct shrink *shrink)
{
    raise_old_messages(shrink);

    /* first remove the faults but keep their delays, because correct Raft may need that time to
     * make progress */
    if (shrink->fairness.correct == NULL) remove_commands(shrink);
    remove_parts_of_race(shrink);
    remove_lines(shrink);
    simplify_cluster(shrink);
    keep_one_crash(shrink, 1); /* this also saves the later candidates their restarts */
    remove_single_rounds(shrink);
    weaken_lines(shrink, false);
    remove_lines(shrink);

    if (has_recurring_faults(shrink->text)) {
        trim_end(shrink);
        unroll_steps(shrink);
        remove_lines(shrink);
    }

    shrink->is_thorough = true;
    shrink_with_other_seeds(shrink);
    while (remove_pairs(shrink)) remove_lines(shrink);
    shrink->is_thorough = false;

    keep_one_crash(shrink, CRASHES_MAX);
    remove_single_rounds(shrink);
    remove_commands(shrink);
    simplify_cluster(shrink);
    remove_lines(shrink); /* with fewer peers, the failure may come earlier */
    /* a search that has stopped early has not tried to remove these lines */
    if (has_reached_limit(shrink)) cut_after_failure(shrink);
    trim_end(shrink);
    add_first_election(shrink);
}

static void calibrate_fairness(struct shrink *shrink)
{
    struct plan plan;
    CHECK_ALLOCATING(parse_plan(shrink->text, &plan));
    fairness_calibrate(&shrink->fairness, &plan);
    plan_free(&plan);
}

/* The plan of a stall stays patient, so that a slow but correct program passes it. */
static void fix_deadlines(struct shrink *shrink)
{
    struct plan plan;
    if (shrink->failed->end == PLAN_UNMET || !parse_plan(shrink->text, &plan)) return;

    if (plan.renews_deadlines) {
        plan.renews_deadlines = false;
        try_plan(shrink, print_plan(&plan));
    }
    plan_free(&plan);
}

/* The last passes can leave such lines, and so can a search that stops early. */
static void drop_idle_times(struct shrink *shrink)
{
    struct plan plan;
    if (!parse_plan(shrink->text, &plan)) return;

    tidy_up(shrink, plan_edit_drop_idle_times(&plan));
    plan_free(&plan);
}

char *shrink_plan(const struct runner_config *config, const struct runner_config *correct,
                  const char *text, const struct run_result *failed, struct shrink_budget *budget,
                  struct run_result *smallest)
{
    struct shrink shrink = { .config = { .bug = config->bug,
                                         .nodes = config->nodes,
                                         .is_hasty = config->is_hasty,
                                         .ignored = config->ignored,
                                         .stopped = config->stopped },
                             .fairness.correct = correct,
                             .failed = failed,
                             .budget = budget,
                             .seeds = 1,
                             .text = strdup(text) };
    CHECK_ALLOCATED(shrink.text);

    struct plan original;
    CHECK_ALLOCATING(parse_plan(text, &original));
    shrink.fairness.config = &shrink.config;
    fairness_open(&shrink.fairness, &original, failed);
    shrink.ending = ending_of(&original, failed);

    cut_after_failure(&shrink);
    calibrate_fairness(&shrink);
    fix_deadlines(&shrink);
    shrink_all(&shrink);
    drop_idle_times(&shrink);

    bool has_repaired_program = config->nodes == NULL && shrink.fairness.correct != NULL;
    bool has_changed = strcmp(shrink.text, text) != 0;
    if (has_changed) shrink.text = optional_faults_choose(shrink.text, has_repaired_program);
    if (smallest != NULL) *smallest = shrink.ending.result;

    free(shrink.tried);
    fairness_close(&shrink.fairness);
    plan_free(&original);
    return shrink.text;
}
