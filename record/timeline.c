/* record/timeline.c - extends the timeline as time passes and marks events on it. */
#include "record/timeline.h"

#include "base/text.h"
#include "base/trace_text.h"

#include <stdio.h>
#include <string.h>

void timeline_step(struct timeline *timeline, uint64_t now_ns, bool stopped,
                   const struct timeline_cell *now)
{
    bool first = timeline->count == 0;
    if (!first && !stopped && now_ns > timeline->seen_ns)
        /* count only time in which the clock runs (TL1) */
        timeline->ran_ns += now_ns - timeline->seen_ns;
    timeline->seen_ns = now_ns;
    timeline->end_ns = now->begin_ns;
    uint64_t wanted = timeline->ran_ns / TIMELINE_CELL_NS + 1;
    struct timeline_cell *cell =
        &timeline->cells[(timeline->count + TIMELINE_CELLS - 1) % TIMELINE_CELLS];
    if (timeline->count == wanted) {
        cell->term = now->term;
        cell->has_leader = now->has_leader;
    }
    if (wanted > timeline->count + TIMELINE_CELLS) timeline->count = wanted - TIMELINE_CELLS;
    while (timeline->count < wanted) timeline->cells[timeline->count++ % TIMELINE_CELLS] = *now;
}

void timeline_set_leader(struct timeline_cell *cell, const struct cluster_state *state)
{
    const struct model_peer *leader = &state->peer[state->leader];
    cell->has_leader =
        state->leader != 0 && !leader->process.paused && leader->page.disk_errno == 0;
    cell->term = cell->has_leader ? leader->page.term : state->term;
}

void timeline_add_faults(struct timeline_faults *faults, const struct timeline_faults *later)
{
    const uint32_t named = COUNT(faults->named);
    for (uint32_t i = 0; i < MIN_OF(later->count, named); i++) {
        const struct timeline_fault *fault = &later->named[i];
        struct timeline_fault *last = &faults->named[(faults->count - 1) % named];
        if (faults->count > 0 && faults->count <= named && (last->peers | fault->peers) == 0 &&
            strcmp(last->verb, fault->verb) == 0)
            continue; /* the steps of a slider have the same label */
        if (faults->count <= named && last->peers != 0 && fault->peers != 0 &&
            (last->peers & fault->peers) == 0 && strcmp(last->verb, fault->verb) == 0 &&
            !fault->is_split_vote)
            last->peers |= fault->peers;
        else if (faults->count++ < named) faults->named[faults->count - 1] = *fault;
    }
    faults->count += later->count - MIN_OF(later->count, named);
}

/* Return the verb of an event that concerns one peer, or "" if the event is no such fault. */
static const char *verb_of(const struct trace_event *event)
{
    switch (event->kind) {
    case TRACE_KILLED: return event->is_power_cut ? "power-cut" : "kill";
    case TRACE_DIED: return "crash";
    case TRACE_PAUSED: return "pause";
    case TRACE_RESUMED: return "resume";
    case TRACE_RESTARTED: return "restart";
    case TRACE_TIMEOUT_FORCED: return "timeout";
    case TRACE_SLOW_DISK: return event->a > 0 ? "slow-disk" : "normal disk";
    case TRACE_SKEWED: return event->a != PPM ? "skew" : "no skew";
    default: return "";
    }
}

struct timeline_fault timeline_fault_of(const struct trace_event *event)
{
    struct timeline_fault fault = { 0 };
    bool is_own = event->kind == TRACE_TIMEOUT_FORCED && event->self <= PEER_MAX;
    fault.peers = (is_own ? peer_bit(event->self) : trace_others(event)) & ~peer_bit(0);
    char text[128] = "";
    if (event->kind == TRACE_LINKS_CHANGED || event->kind == TRACE_INJECTED)
        trace_event_text(event, text, sizeof(text));
    if (event->kind == TRACE_LINKS_CHANGED || text_begins_with_word(text, "load")) {
        /* the label ends with the peer's number, and "delay 5" would look like a time */
        char *on = fault.peers != 0 ? strstr(text, " on ") : NULL;
        if (on != NULL) on[strlen(" on")] = '\0';
        bool is_whole = strlen(text) < sizeof(fault.verb) && (fault.peers == 0 || on != NULL);
        if (!is_whole) text[strcspn(text, " ")] = '\0';
        snprintf(fault.verb, sizeof(fault.verb), "%.*s", (int)sizeof(fault.verb) - 1, text);
    } else if (text_begins_with_word(text, "fail-disk"))
        snprintf(fault.verb, sizeof(fault.verb), strstr(text, " off") ? "disk works" : "fail-disk");
    else snprintf(fault.verb, sizeof(fault.verb), "%s", verb_of(event));
    return fault;
}

void timeline_set_split_vote(struct timeline *timeline, bool is_split)
{
    struct timeline_faults *faults =
        &timeline->cells[timeline->forced_cell % TIMELINE_CELLS].faults;
    for (size_t i = COUNT(faults->named); peer_count(timeline->forced) > 1 && i-- > 0;) {
        if (strcmp(faults->named[i].verb, "timeout") != 0) continue;
        faults->named[i].is_split_vote = is_split;
        return;
    }
}

/* A command has split the vote if it forces several timeouts, and another timer expires before
 * any peer wins. */
static void track_split_vote(struct timeline *timeline, const struct trace_event *event)
{
    bool is_retry = event->kind == TRACE_BECAME_CANDIDATE && event->waited_ns > 0;
    if (is_retry || event->kind == TRACE_BECAME_LEADER) {
        timeline_set_split_vote(timeline, is_retry);
        timeline->forced = 0;
    }
    if (event->kind != TRACE_TIMEOUT_FORCED || event->self > PEER_MAX) return;
    if (timeline->forced == 0) timeline->forced_cell = timeline->count - 1;
    timeline->forced |= peer_bit(event->self);
}

void timeline_event(struct timeline *timeline, const struct trace_event *event)
{
    if (timeline->count == 0 || trace_confirms_kill(event)) return;
    struct timeline_cell *cell = &timeline->cells[(timeline->count - 1) % TIMELINE_CELLS];
    struct timeline_fault fault = timeline_fault_of(event);
    /* omit a command that changes no link, and the pause of all peers after a violation */
    bool is_omitted = (event->kind == TRACE_LINKS_CHANGED && !timeline->has_new_rule) ||
                      (event->kind == TRACE_PAUSED && cell->failure == TIMELINE_UNSAFE);
    if (event->kind == TRACE_RULE || event->kind == TRACE_LINKS_CHANGED)
        timeline->has_new_rule = event->kind == TRACE_RULE;
    if (event->kind == TRACE_UNSAFE) cell->failure = TIMELINE_UNSAFE;
    if (event->kind == TRACE_PLAN_FAILED)
        cell->failure = MAX_OF(cell->failure, TIMELINE_PLAN_FAILED);
    if (fault.verb[0] != '\0' && !is_omitted)
        timeline_add_faults(&cell->faults, &(struct timeline_faults){ 1, { fault } });
    /* a dashboard that attaches later reads old events into its first cell */
    bool is_old = timeline->count == 1 && event->time_ns < cell->begin_ns;
    if (event->kind == TRACE_BECAME_LEADER && !is_old) cell->won |= 1ULL << event->term % 64;
    track_split_vote(timeline, event);
}
