/* replay/model/summary/stall_report.c - keeps quiet about states that end by themselves. */
#include "replay/model/summary/stall_report.h"

#include "base/character.h"

#include <stdio.h>

struct stall_report stall_report_of_verdict(const struct violation *violation)
{
    struct stall_report report = { .progress = PROGRESS_NORMAL };
    const char *details = violation->stall_details;
    if (details[0] == '\0') return report;

    report.progress = PROGRESS_STALLED;
    out_add(&(struct out){ report.cause, sizeof(report.cause), 0 }, "%s", violation->detail);
    snprintf(report.details, sizeof(report.details), "%s", details);
    return report;
}

static bool has_finding(const struct diagnosis *diagnosis, enum finding_kind kind)
{
    for (uint32_t i = 0; i < diagnosis->count; i++)
        if (diagnosis->findings[i].kind == kind) return true;
    return false;
}

/* Return true if the peers are starting, the user is stepping through their messages, or an
 * election is not overdue. */
static bool is_transient(const struct diagnosis *diagnosis, const struct cluster_state *state)
{
    bool is_step_mode = state->page.holding != 0 && state->clock.rate_ppm == 0;
    if (is_step_mode || has_finding(diagnosis, FINDING_STARTING)) return true;

    /* a held message may be all that the peers wait for */
    bool has_held = state->is_simulated && in_flight_count_held(&state->in_flight) > 0;
    if (has_held && !diagnosis->has_obstacle) return true;

    bool is_disrupted = has_finding(diagnosis, FINDING_DISRUPTS) ||
                        has_finding(diagnosis, FINDING_NO_LASTING_LEADER) ||
                        has_finding(diagnosis, FINDING_REMOVED_DISRUPTS);
    bool can_elect = diagnosis->leader == PEER_NONE && diagnosis->electable != 0;
    uint64_t patience_ns = state_has_timers(state) ? 2 * state->election_max_ns : NS_PER_S;
    return can_elect && !diagnosis->has_obstacle && !is_disrupted &&
           state->leaderless_ns < patience_ns;
}

/* The first finding is the effect if there is one, and otherwise the main cause. */
static void add_point(struct out *out, const struct diagnosis *diagnosis)
{
    if (diagnosis->source == SOURCE_FINDINGS)
        finding_add_clause(out, &diagnosis->findings[0], false);
}

static peer_set find_blocked(const struct diagnosis *diagnosis, uint32_t finding_count)
{
    peer_set blocked = 0;
    for (uint32_t i = 0; i < finding_count && diagnosis->source == SOURCE_FINDINGS; i++)
        if (finding_blocks(diagnosis->findings[i].kind)) blocked |= diagnosis->findings[i].peers;
    return blocked;
}

struct stall_report stall_report_of_facts(const struct cluster_facts *facts,
                                          const struct cluster_state *state)
{
    struct diagnosis diagnosis = { .facts = *facts };
    struct stall_report report = { .progress = progress_diagnose(&diagnosis) };
    if (report.progress == PROGRESS_NORMAL || is_transient(&diagnosis, state))
        return (struct stall_report){ .progress = PROGRESS_NORMAL };

    struct diagnosis_text text;
    diagnosis_put_in_words(&diagnosis, &text);
    snprintf(report.cause, sizeof(report.cause), "%s", text.cause);
    add_point(&(struct out){ report.point, sizeof(report.point), 0 }, &diagnosis);
    report.blocked = find_blocked(&diagnosis, diagnosis.cause_count);
    report.blocked_in_point = find_blocked(&diagnosis, 1);

    struct out details = { report.details, sizeof(report.details), 0 };
    for (uint32_t i = 0; i < text.detail_count; i++) out_add(&details, "%s\n", text.details[i]);
    return report;
}

void stall_report_fit(struct stall_report *report, int columns)
{
    if (report->progress != PROGRESS_STALLED || text_width(report->cause) <= columns) return;

    bool has_point = report->point[0] != '\0' && text_width(report->point) <= columns;
    snprintf(report->cause, sizeof(report->cause), "%s",
             has_point ? report->point : "progress has stalled");
    report->blocked = has_point ? report->blocked_in_point : 0;
    report->is_abridged = true;
}
