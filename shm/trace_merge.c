/* shm/trace_merge.c - merges all traces in time order. It compares the next event of each trace.
 * There are few traces, so a linear scan is fast enough. */
#include "shm/trace_merge.h"

#include "base/events/message_event.h"

void trace_merge_open(struct trace_merge *trace_merge, const struct region *region,
                      bool with_messages)
{
    uint32_t peers = MIN_OF(region_config(region)->slots, PEER_MAX);
    *trace_merge =
        (struct trace_merge){ .peers = peers, .traces = (with_messages ? 2 * peers : peers) + 1 };
    for (uint32_t i = 0; i <= peers; i++)
        trace_reader_open(&trace_merge->reader[i], region_trace(region, i), true);
    for (uint32_t i = 1; i <= peers && with_messages; i++)
        trace_reader_open(&trace_merge->reader[peers + i], region_message_trace(region, i), true);
}

/* Return true if the next event of trace `a` precedes that of trace `b` (TE2). */
static bool precedes(const struct trace_merge *trace_merge, uint32_t a, uint32_t b)
{
    uint64_t a_ns = trace_merge->next[a].time_ns, b_ns = trace_merge->next[b].time_ns;
    if (a_ns != b_ns) return a_ns < b_ns;
    return trace_merge->reader[a].real_ns < trace_merge->reader[b].real_ns;
}

/* Read the next valid event of a trace (TE3). */
static bool read_event(struct trace_merge *trace_merge, uint32_t trace)
{
    struct trace_event *event = &trace_merge->next[trace];
    uint32_t self = trace <= trace_merge->peers ? trace : trace - trace_merge->peers;
    while (trace_read(&trace_merge->reader[trace], event))
        if (event->kind < TRACE_KIND_COUNT && event->self == self && event->other <= PEER_MAX)
            return true;
    return false;
}

/* Read ahead one event from each trace that has none buffered. Return true if any event was
 * read. */
static bool read_next_events(struct trace_merge *trace_merge)
{
    bool more = false;
    for (uint32_t i = 0; i < trace_merge->traces; i++) {
        if (trace_merge->has_next[i]) continue;
        trace_merge->has_next[i] = read_event(trace_merge, i);
        more = more || trace_merge->has_next[i];
    }
    return more;
}

bool trace_merge_next(struct trace_merge *trace_merge, struct trace_event *event)
{
    uint32_t first = trace_merge->traces;
    /* A cause is always written before its effect, so after reading new events, another pass picks
     * up all their causes. */
    while (read_next_events(trace_merge)) continue;
    for (uint32_t i = 0; i < trace_merge->traces; i++)
        if (trace_merge->has_next[i] &&
            (first == trace_merge->traces || precedes(trace_merge, i, first)))
            first = i;
    if (first == trace_merge->traces) return false;
    *event = trace_merge->next[first];
    trace_merge->has_next[first] = false;
    return true;
}

void trace_merge_last_of_kind(struct trace_merge *trace_merge, struct trace_event *event)
{
    uint32_t trace = event->self;
    const struct trace_event *next = &trace_merge->next[trace];
    CHECK(!trace_is_message(event->kind));
    while (!trace_merge->has_next[trace] && read_event(trace_merge, trace)) {
        trace_merge->has_next[trace] = next->kind != event->kind || next->time_ns != event->time_ns;
        if (!trace_merge->has_next[trace]) *event = *next;
    }
}

uint64_t trace_merge_skip_messages(struct trace_merge *trace_merge)
{
    uint64_t skipped = 0;
    for (uint32_t i = trace_merge->peers + 1; i < trace_merge->traces; i++) {
        skipped += trace_merge->has_next[i] + trace_skip(&trace_merge->reader[i]);
        trace_merge->has_next[i] = false;
    }
    return skipped;
}

uint64_t trace_merge_available(const struct trace_merge *trace_merge)
{
    uint64_t sum = 0;
    for (uint32_t i = 0; i < trace_merge->traces; i++)
        sum += trace_merge->has_next[i] + trace_available(&trace_merge->reader[i]);
    return sum;
}

uint64_t trace_merge_missed(const struct trace_merge *trace_merge)
{
    uint64_t sum = 0;
    for (uint32_t i = 0; i < trace_merge->traces; i++) sum += trace_merge->reader[i].missed;
    return sum;
}
