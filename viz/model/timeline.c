/* viz/model/timeline.c - extends the timeline as time passes and marks events on it. */
#include "viz/model/timeline.h"

#include "base/trace_event.h"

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
    case TRACE_PROPOSED: return TIMELINE_WRITE;
    default: return TIMELINE_NO_MARK;
    }
}

void timeline_event(struct timeline *timeline, uint32_t kind)
{
    enum timeline_mark mark = timeline_mark_of(kind);
    if (timeline->count == 0) return;
    struct timeline_cell *cell = &timeline->cells[(timeline->count - 1) % TIMELINE_CELLS];
    cell->mark = MAX_OF(cell->mark, mark); /* keep the most important mark (TL2) */
}
