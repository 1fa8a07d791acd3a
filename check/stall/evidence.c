/* check/stall/evidence.c - counts refused votes and deposed leaders. */
#include "check/stall/evidence.h"

#include <stdlib.h>

struct evidence *evidence_new(uint32_t slots)
{
    size_t pairs = (size_t)(slots + 1) * (slots + 1);
    struct evidence *evidence = xcalloc(1, sizeof(*evidence) + pairs * sizeof(struct refusal));
    evidence->slots = slots;
    evidence->exchanges = exchanges_new(slots);
    return evidence;
}

void evidence_free(struct evidence *evidence)
{
    if (evidence != NULL) free(evidence->exchanges);
    free(evidence);
}

static size_t pair_of(const struct evidence *evidence, uint32_t voter, uint32_t candidate)
{
    return (size_t)voter * (evidence->slots + 1) + candidate;
}

struct refusal evidence_refusal(const struct evidence *evidence, uint32_t voter, uint32_t candidate)
{
    struct refusal refusal = evidence->refusals[pair_of(evidence, voter, candidate)];
    if (refusal.times.last_ns < evidence->leadership_ns) refusal.times.count = 0;
    return refusal;
}

/* `reason` is FINDING_NONE if the vote was granted. */
static void add_vote(struct evidence *evidence, const struct trace_event *vote,
                     enum finding_kind reason)
{
    struct refusal last = evidence_refusal(evidence, vote->self, vote->other);
    uint32_t count = last.reason == reason ? last.times.count + 1 : 1;
    evidence->refusals[pair_of(evidence, vote->self, vote->other)] =
        (struct refusal){ reason, { count, vote->time_ns } };
}

static enum finding_kind pre_vote_reason(uint32_t decision)
{
    if (decision == PRE_VOTE_STALE_TERM) return FINDING_REFUSES_TERM;
    return decision == PRE_VOTE_LIVE_LEADER ? FINDING_REFUSES_LEADER : FINDING_REFUSES_LOG;
}

static void add_candidacy(struct evidence *evidence, const struct trace_event *event)
{
    struct peer_evidence *peer = &evidence->peer[event->self];
    bool is_first = true;
    for (uint32_t id = 1; id <= evidence->slots; id++)
        is_first &= evidence->peer[id].candidate_term != event->term;

    if (is_first && !peer->is_prompted) peer->candidate_term = event->term;
    peer->campaign_ns = event->time_ns;
    peer->is_prompted = false;
}

/* Count only what has happened under the current faults. */
static void repeat(const struct evidence *evidence, struct repetition *times, uint64_t now_ns)
{
    times->count = times->last_ns < evidence->fault_ns ? 1 : times->count + 1;
    times->last_ns = now_ns;
}

static void add_step_down(struct evidence *evidence, const struct trace_event *event)
{
    evidence->leadership_ns = event->time_ns;
    for (uint32_t id = 1; id <= evidence->slots; id++) {
        struct repetition *depositions = &evidence->peer[id].depositions;
        if (id == event->self || evidence->peer[id].candidate_term != event->term) continue;

        repeat(evidence, depositions, event->time_ns);
    }
}

void evidence_add(struct evidence *evidence, const struct trace_event *event)
{
    if (event->self > evidence->slots || event->other > evidence->slots) return;

    struct peer_evidence *peer = &evidence->peer[event->self];
    switch (event->kind) {
    case TRACE_STARTED:
    case TRACE_KILLED:
    case TRACE_DIED:
    case TRACE_PAUSED:
    case TRACE_RESUMED:
    case TRACE_LINKS_CHANGED:
    case TRACE_SLOW_DISK:
    case TRACE_SKEWED:
    case TRACE_DISK_FAILED:
    case TRACE_DISK_RESUMED: evidence->fault_ns = event->time_ns; break;

    case TRACE_TIMEOUT_FORCED:
    case TRACE_TIMEOUT_NOW_OBEYED: peer->is_prompted = true; break;
    case TRACE_BECAME_PRE_CANDIDATE: peer->campaign_ns = event->time_ns; break;
    case TRACE_BECAME_CANDIDATE: add_candidacy(evidence, event); break;
    case TRACE_BECAME_LEADER:
        evidence->leadership_ns = event->time_ns;
        exchanges_add_victory(evidence->exchanges, event->self, event->term, event->time_ns);
        break;
    case TRACE_STEPPED_DOWN: add_step_down(evidence, event); break;

    case TRACE_VOTE_GRANTED: add_vote(evidence, event, FINDING_NONE); break;
    case TRACE_VOTE_REJECTED_TERM: add_vote(evidence, event, FINDING_REFUSES_TERM); break;
    case TRACE_VOTE_REJECTED_VOTED: add_vote(evidence, event, FINDING_REFUSES_VOTED); break;
    case TRACE_VOTE_REJECTED_LOG: add_vote(evidence, event, FINDING_REFUSES_LOG); break;
    case TRACE_VOTE_REJECTED_LEADER: add_vote(evidence, event, FINDING_REFUSES_LEADER); break;
    case TRACE_PRE_VOTE_REJECTED: add_vote(evidence, event, pre_vote_reason(event->extra)); break;

    case TRACE_SNAPSHOT_SENDING:
        repeat(evidence, &evidence->peer[event->other].snapshots, event->time_ns);
        break;
    case TRACE_SNAPSHOT_INSTALLED: peer->snapshot_percent = peer->snapshots.count = 0; break;
    case TRACE_SNAPSHOT_RECEIVED: peer->snapshot_percent = (uint32_t)event->percent; break;

    case TRACE_CONFIGURED: {
        struct configuration configuration = trace_configuration(event);
        configuration_keep_newer(&evidence->configuration, &configuration);
        evidence->configured_ns = event->time_ns;
        break;
    }
    default: break;
    }
}
