/* shm/trace.c - a stream of events from one process. The writer marks a slot as empty, fills it,
 * sets its number and then updates `last`. Words are stored with release ordering and loaded with
 * acquire ordering, as in shm/latch.c. If a reader sees a word of a later event, it also sees that
 * the slot's number has changed. */
#include "shm/trace.h"

#include <string.h>

enum { EVENT_WORDS = 7, SLOT_WORDS = EVENT_WORDS + 1 };
static_assert(sizeof(struct trace_event) == EVENT_WORDS * sizeof(uint64_t),
              "one slot must have room for one event");
#define LAST_MAX (UINT64_MAX / 2) /* a higher event number means that the memory is corrupted */

static uint64_t newest_number(const struct trace *trace)
{
    uint64_t last = atomic_load_explicit(&trace->last, memory_order_acquire);
    return last <= LAST_MAX ? last : 0;
}

/* Return the oldest event that is not at risk of being overwritten right now. */
static uint64_t oldest_number(uint64_t last)
{
    return last < TRACE_EVENTS ? 1 : last - TRACE_EVENTS + 2;
}

void trace_write(struct trace *trace, const struct trace_event *event)
{
    trace_write_at(trace, event, real_now_ns());
}

void trace_write_at(struct trace *trace, const struct trace_event *event, uint64_t real_ns)
{
    /* there is only one writer (T1), and the numbering continues after a restart (T3) */
    uint64_t next = newest_number(trace) + 1;
    struct trace_slot *slot = &trace->events[next % TRACE_EVENTS];
    uint64_t words[SLOT_WORDS];
    memcpy(words, event, sizeof(*event));
    words[EVENT_WORDS] = real_ns;

    atomic_store_explicit(&slot->sequence, 0, memory_order_relaxed);
    for (size_t i = 0; i < SLOT_WORDS; i++)
        atomic_store_explicit(&slot->words[i], words[i], memory_order_release);
    atomic_store_explicit(&slot->sequence, next, memory_order_release);
    /* publish the event only after it is complete (T2) */
    atomic_store_explicit(&trace->last, next, memory_order_release);
}

void trace_reader_open(struct trace_reader *reader, const struct trace *trace, bool from_start)
{
    uint64_t last = newest_number(trace);
    reader->trace = trace;
    reader->next = from_start ? oldest_number(last) : last + 1;
    reader->last = last;
    reader->missed = 0;
}

static bool copy_event(struct trace_reader *reader, struct trace_event *event)
{
    uint64_t wanted = reader->next;
    const struct trace_slot *slot = &reader->trace->events[wanted % TRACE_EVENTS];
    uint64_t words[SLOT_WORDS];
    if (atomic_load_explicit(&slot->sequence, memory_order_acquire) != wanted) return false;
    for (size_t i = 0; i < SLOT_WORDS; i++)
        words[i] = atomic_load_explicit(&slot->words[i], memory_order_acquire);
    if (atomic_load_explicit(&slot->sequence, memory_order_relaxed) != wanted) return false;

    memcpy(event, words, sizeof(*event));
    reader->real_ns = words[EVENT_WORDS];
    return true;
}

bool trace_read(struct trace_reader *reader, struct trace_event *event)
{
    for (;;) {
        /* Read `last` only if necessary: the writer dirties that cache line with every event. */
        if (reader->next > reader->last) reader->last = newest_number(reader->trace);
        if (reader->next > reader->last) break;
        if (copy_event(reader, event)) {
            reader->next++;
            return true;
        }
        reader->last =
            newest_number(reader->trace); /* the event was overwritten while it was being read */
        uint64_t next = MAX_OF(reader->next + 1, oldest_number(reader->last));
        reader->missed += next - reader->next;
        reader->next = next;
    }
    /* resynchronize, in case memory corruption had made `last` too high */
    reader->next = reader->last + 1;
    return false;
}

uint64_t trace_available(const struct trace_reader *reader)
{
    uint64_t last = newest_number(reader->trace);
    return reader->next <= last ? MIN_OF(last - reader->next + 1, TRACE_EVENTS) : 0;
}

uint64_t trace_skip(struct trace_reader *reader)
{
    uint64_t skipped = trace_available(reader);
    reader->last = newest_number(reader->trace);
    reader->next = reader->last + 1;
    return skipped;
}
