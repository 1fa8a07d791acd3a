/* ctl/play/edit_words.c - compares the verdicts and the leaders of two runs. */
#include "ctl/play/edit_words.h"

#include "ctl/branch/branch.h"
#include "viz/view/past.h"

#include <string.h>

/* An edit can move the lines of a plan, so a step is known by its statement. */
static bool is_same_failure(const struct violation *a, const struct violation *b)
{
    bool is_step = a->reason == VIOLATION_STEP_FAILED;
    return violation_kind(a) == violation_kind(b) &&
           (!is_step || strcmp(a->headline, b->headline) == 0);
}

static void add_failure(struct out *out, const struct recording *before,
                        const struct recording *now)
{
    const struct violation *violation = recording_violation(now);
    struct trace_event event;
    CHECK(recording_event(now, past_initial_position(now), &event));

    uint64_t ms = event.time_ns / NS_PER_MS;
    out_add(out, "the run %s fails at %llu.%03llus",
            is_same_failure(recording_violation(before), violation) ? "still" : "now", U(ms / 1000),
            U(ms % 1000));
    if (violation->reason == VIOLATION_STEP_FAILED)
        out_add(out, ", in line %u: %s", violation->line, violation->headline);
    else out_add(out, ": %s", failure_title(violation_kind(violation)));
}

void edit_words_add_verdict(struct out *out, const struct recording *before,
                            const struct recording *now)
{
    struct run_verdict verdict = recording_run_verdict(now);
    enum judged earlier = recording_run_verdict(before).kind;
    bool had_failed = earlier == JUDGED_FAILED || earlier == JUDGED_IDLE;

    if (verdict.reason[0] != '\0')
        out_add(out, "%s%s", verdict.kind == JUDGED_IDLE ? "the plan fails: " : "", verdict.reason);
    else if (verdict.kind == JUDGED_FAILED) add_failure(out, before, now);
    else if (had_failed) out_add(out, "the run no longer fails");
    else out_add(out, "the run passes");
}

void edit_words_add_leaders(struct out *out, const struct recording *real,
                            const struct recording *simulated)
{
    struct branch_election election;
    if (!branch_find_other_leader(real, simulated, &election)) return;

    if (election.new_leader == PEER_NONE)
        out_add(out, ", in which peer %u does not win term %llu", election.old_leader,
                U(election.old_term));
    else if (election.old_leader == PEER_NONE)
        out_add(out, ", in which peer %u also wins an election", election.new_leader);
    else
        out_add(out, ", with other leaders: peer %u wins term %llu in place of peer %u",
                election.new_leader, U(election.new_term), election.old_leader);
}
