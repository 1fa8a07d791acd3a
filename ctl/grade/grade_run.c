/* ctl/grade/grade_run.c - runs a plan or a range of seeds, and judges the outcome (GR1). */
#include "ctl/grade/grade_run.h"

#include "cluster/sim/investigate/blame.h"
#include "ctl/runner/result_print.h"
#include "ctl/runner/run_plan.h"
#include "ctl/runner/sim_run.h"
#include "fault/random/random_plan.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* ---- verdicts ---- */

static struct out set_verdict(struct grade_result *result, enum grade_verdict verdict, int code)
{
    result->verdict = verdict;
    result->code = code;
    return (struct out){ result->reason, sizeof(result->reason), 0 };
}

void grade_result_fail(struct grade_result *result, const char *reason)
{
    struct out out = set_verdict(result, GRADE_FAILED, EXIT_UNMET);
    out_add(&out, "%s", reason);
}

/* Withhold a pass if members are missing, for the part's rules or for an `expected` state. */
static void require_members(char part, uint32_t expected, struct grade_result *result)
{
    const uint32_t election = STATE_BIT(TERM) | STATE_BIT(ROLE) | STATE_BIT(VOTED_FOR);
    uint32_t missing = coverage_missing_for_all_rules(result->coverage);
    if (part == 'A') missing &= election;
    if (missing == 0) missing = expected;
    if (missing == 0 || result->verdict == GRADE_FAILED) return;

    struct out out = set_verdict(result, GRADE_NOT_CHECKED, EXIT_UNMET);
    out_add(&out, "no failure found, but ");
    expect_add_unreported(&out, missing);
}

/* Add one run of a test to its result. */
static void judge(const struct grade_test *test, uint64_t seed, const struct run_result *run,
                  struct grade_result *result)
{
    /* an expectation that cannot be evaluated says nothing about the node */
    bool has_failed = run->end == PLAN_UNSAFE || (run->end == PLAN_UNMET && run->unreported == 0);
    if (has_failed) {
        struct out out = set_verdict(result, GRADE_FAILED, interpreter_exit_code(run->end));
        if (test->first_seed != 0) out_add(&out, "seed %llu: ", U(seed));
        result_add_failure(&out, run, true);
    }

    coverage_merge(&result->coverage, run->coverage);
    require_members(test->part, run->unreported, result);
}

/* ---- real time ---- */

static void run_in_real_time(const struct grade_test *test, const struct grade_subject *subject,
                             struct grade_result *result)
{
    struct finished_run run = { 0 };
    struct run_config config = {
        .shared = subject->options, .jail = subject->jail, .keeps = KEEPS_EVIDENCE, .finished = &run
    };
    struct tap discarded = { .file = fopen("/dev/null", "we") };
    CHECK(discarded.file != NULL);

    int code;
    if (run_plan(&config, test->name, &test->plan, &discarded, &code))
        judge(test, test->plan.seed, &run.result, result);
    else grade_result_fail(result, err_context());
    fclose(discarded.file);

    result->artifacts = run.artifacts;
    memcpy(result->warnings, run.warnings, sizeof(result->warnings));
}

/* ---- virtual time ----
 * These functions return false if the nodes do not support it. */

/* Only the course's adapter has a known format. Other nodes may reserve space in their files. */
static bool limits_files(const struct grade_test *test, const struct grade_subject *subject)
{
    return test->file_bytes_max != 0 && subject_has(subject->options.subject.kind, HAS_PARTS);
}

/* Measure the files from outside, because a node can report a shorter log than it has. */
static void judge_files(const struct grade_test *test, const struct virtual_nodes *nodes,
                        struct grade_result *result)
{
    for (uint32_t id = 1; id <= PEER_MAX && result->verdict != GRADE_FAILED; id++) {
        uint64_t bytes = virtual_nodes_file_bytes(nodes, id);
        if (bytes <= test->file_bytes_max) continue;

        struct out out = set_verdict(result, GRADE_FAILED, EXIT_UNMET);
        out_add(&out,
                "Snapshot does not discard the log: the files of peer %u have %llu bytes (expected "
                "at most %llu)",
                id, U(bytes), U(test->file_bytes_max));
    }
}

static void add_blame(struct virtual_nodes *nodes, const struct plan *plan,
                      const struct run_result *outcome, struct grade_result *result)
{
    struct blame blame = blame_plan(&(struct runner_config){ .nodes = nodes }, plan, outcome, true);
    struct out out = { result->reason, sizeof(result->reason), strlen(result->reason) };
    for (size_t i = 0; i < blame.count; i++) {
        out_add(&out, "; ");
        blame_describe(&blame.notes[i], &out);
    }
}

static bool simulate(const struct grade_test *test, const struct grade_subject *subject,
                     const struct plan *plan, struct virtual_nodes *nodes,
                     struct grade_result *result)
{
    struct run_result outcome;
    runner_run(&(struct runner_config){ .nodes = nodes }, plan, NULL, &outcome);
    if (outcome.end_ns == 0 && !virtual_nodes_traits(nodes)->is_virtual) return false;

    judge(test, plan->seed, &outcome, result);
    if (outcome.end == PLAN_UNSAFE) add_blame(nodes, plan, &outcome, result);
    if (limits_files(test, subject)) judge_files(test, nodes, result);
    if (result->verdict == GRADE_FAILED && !subject->skips_evidence)
        sim_record_nodes(nodes, &subject->options, plan, &result->artifacts);
    result->coverage.disk_gaps = virtual_nodes_disk_gaps(nodes);
    return true;
}

static bool simulate_seeds(const struct grade_test *test, const struct grade_subject *subject,
                           struct virtual_nodes *nodes, struct grade_result *result)
{
    struct node_traits traits = runner_probe(nodes);
    traits.peers_min = MAX_OF(traits.peers_min, 3u); /* the course has no smaller clusters */
    traits.is_graded = true;
    /* the part decides, so that a node cannot ask for easier plans */
    traits.only_elects = test->part == 'A';
    traits.is_volatile = test->part <= 'B';
    traits.election_ms = 0;

    bool is_virtual = traits.is_virtual;
    for (uint64_t seed = test->first_seed; seed <= test->last_seed; seed++) {
        if (!is_virtual || result->verdict == GRADE_FAILED) break;

        struct plan plan;
        struct parse_error error;
        char *text = random_plan_for_nodes(seed, &traits);
        CHECK(plan_parse(text, strlen(text), &plan, &error) == ERR_OK);

        is_virtual = simulate(test, subject, &plan, nodes, result);
        plan_free(&plan);
        free(text);
    }
    return is_virtual;
}

void grade_run(const struct grade_test *test, const struct grade_subject *subject,
               struct grade_result *result)
{
    /* `reset` makes the seeds fast. The plans catch a node that uses it to keep its state. */
    bool has_seeds = test->first_seed != 0;
    struct virtual_program program = { .command = subject->options.subject.command,
                                       .jail = subject->jail,
                                       .ignores_reset = !has_seeds };
    struct virtual_nodes *nodes;
    if (virtual_nodes_open(program, &nodes) != ERR_OK) {
        grade_result_fail(result, err_context());
        return;
    }

    bool is_virtual = has_seeds ? simulate_seeds(test, subject, nodes, result)
                                : simulate(test, subject, &test->plan, nodes, result);
    virtual_nodes_warnings(nodes, result->warnings);
    virtual_nodes_close(nodes);

    if (!is_virtual && has_seeds) {
        struct out out = set_verdict(result, GRADE_NOT_CHECKED, EXIT_UNMET);
        out_add(&out, "seeds need virtual time (docs/node-protocol.md, level 3)");
    } else if (!is_virtual && limits_files(test, subject)) {
        grade_result_fail(result, "the node does not start in virtual time");
    } else if (!is_virtual) {
        run_in_real_time(test, subject, result);
    }
    unlink(result->artifacts.trace); /* the recording has the same events */
}
