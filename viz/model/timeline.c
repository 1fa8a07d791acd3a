/* viz/model/timeline.c - extends the timeline as time passes and marks events on it. */
#include "viz/model/timeline.h"

#include "base/trace_text.h"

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

enum timeline_mark timeline_mark_of(uint32_t kind)
{
    switch (kind) {
    case TRACE_UNSAFE: return TIMELINE_UNSAFE;
    case TRACE_PLAN_FAILED: return TIMELINE_PLAN_FAILED;
    case TRACE_KILLED:
    case TRACE_DIED: return TIMELINE_KILL;
    case TRACE_PAUSED: return TIMELINE_PAUSE;
    case TRACE_RESTARTED:
    case TRACE_RESUMED: return TIMELINE_RESTART;
    case TRACE_RULE: return TIMELINE_LINKS;
    case TRACE_BECAME_CANDIDATE: return TIMELINE_ELECTION;
    case TRACE_CALLED:
    case TRACE_PROPOSED: return TIMELINE_WRITE;
    default: return TIMELINE_NO_MARK;
    }
}

void timeline_merge_mark(struct timeline_cell *cell, const struct timeline_cell *later)
{
    cell->won |= later->won;
    if (later->mark == cell->mark && later->event.kind == cell->event.kind)
        cell->peers |= later->peers;
    /* the command that has changed links follows their new rules */
    bool is_command = cell->event.kind == TRACE_RULE && later->event.kind == TRACE_LINKS_CHANGED;
    if (later->mark <= cell->mark && !is_command) return;
    cell->mark = later->mark;
    cell->event = later->event;
    cell->peers = later->peers;
}

/* A command has split the vote if it forces several timeouts, and another timer expires before
 * any peer wins. */
static void track_split_vote(struct timeline *timeline, const struct trace_event *event)
{
    bool is_retry = event->kind == TRACE_BECAME_CANDIDATE && event->waited_ns > 0;
    struct timeline_cell *cell = &timeline->cells[timeline->forced_cell % TIMELINE_CELLS];
    if (is_retry && peer_count(timeline->forced) > 1 && cell->mark == TIMELINE_TIMEOUT)
        cell->mark = TIMELINE_SPLIT_VOTE;
    if (is_retry || event->kind == TRACE_BECAME_LEADER) timeline->forced = 0;
    if (event->kind != TRACE_TIMEOUT_FORCED || event->self > PEER_MAX) return;
    if (timeline->forced == 0) timeline->forced_cell = timeline->count - 1;
    timeline->forced |= peer_bit(event->self);
}

void timeline_event(struct timeline *timeline, const struct trace_event *event)
{
    if (timeline->count == 0 || trace_confirms_kill(event)) return;
    struct timeline_cell *cell = &timeline->cells[(timeline->count - 1) % TIMELINE_CELLS];
    struct timeline_cell later = { .mark = timeline_mark_of(event->kind), .event = *event };
    if (event->other >= 1 && event->other <= PEER_MAX) later.peers = peer_bit(event->other);
    if (event->kind == TRACE_LINKS_CHANGED && cell->event.kind == TRACE_RULE) {
        char command[8];
        trace_event_text(event, command, sizeof(command));
        later.mark = strncmp(command, "heal", 4) == 0 ? TIMELINE_RESTART : TIMELINE_LINKS;
    }
    if (event->kind == TRACE_TIMEOUT_FORCED) later.mark = TIMELINE_TIMEOUT;
    /* a dashboard that attaches later reads old events into its first cell */
    bool is_old = timeline->count == 1 && event->time_ns < cell->begin_ns;
    if (event->kind == TRACE_BECAME_LEADER && !is_old) later.won = 1ULL << event->term % 64;
    timeline_merge_mark(cell, &later);
    track_split_vote(timeline, event);
}
