/* shm/trace.h - a stream of events from one process. Any other process can read it.
 * Owns   a ring buffer of events. The writer never waits: it overwrites the oldest event. A slow
 *        reader learns how many events it has missed.
 * Leaves the meaning of the events to base/events/trace_event.h.
 * Always (T1) each trace has one writer
 *        (T2) an event is complete or missing, even if the writer is killed
 *        (T3) events are numbered from 1, and the numbering continues across restarts. */
#ifndef SHM_TRACE_H
#define SHM_TRACE_H

#include "base/events/trace_event.h"
#include <stdatomic.h>

/* number of events, a power of two; the memory (2.25 MiB) is allocated on first use */
#define TRACE_EVENTS 32768u

struct trace_slot {
    _Atomic uint64_t sequence; /* number of the event; 0 while the event is being written */
    _Atomic uint64_t words[8]; /* a struct trace_event, and its real time */
};
struct trace {
    _Atomic uint64_t last; /* number of the newest complete event */
    uint64_t unused[15];
    struct trace_slot events[TRACE_EVENTS];
};
/* A reader's position in a trace. It is not in shared memory. */
struct trace_reader {
    const struct trace *trace;
    uint64_t next;    /* number of the next event */
    uint64_t last;    /* number of the newest event that the reader knows about */
    uint64_t missed;  /* number of events overwritten before they were read */
    uint64_t real_ns; /* when the event that was read last has happened (CLOCK_MONOTONIC) */
};

/* Append an event that happens now. Only the writer may call this. Wait-free. */
void trace_write(struct trace *trace, const struct trace_event *event);
/* Do the same for an event that has happened at `real_ns` (CLOCK_MONOTONIC). That time orders
 * events while the cluster clock stands (TE2). */
void trace_write_at(struct trace *trace, const struct trace_event *event, uint64_t real_ns);
/* Start reading at the oldest available event (from_start) or at the next new one. */
void trace_reader_open(struct trace_reader *reader, const struct trace *trace, bool from_start);
/* Return roughly how many events are available. The number may already have changed. */
uint64_t trace_available(const struct trace_reader *reader);
/* Skip all available events and return how many were skipped. */
uint64_t trace_skip(struct trace_reader *reader);
/* Read the next event. Return false if there is none. If events were overwritten, count them in
 * `missed` and continue with the oldest one. */
bool trace_read(struct trace_reader *reader, struct trace_event *event);

#endif
