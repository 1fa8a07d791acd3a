/* cluster/live/trace_monitor.h - reads the traces of a cluster, and passes each event to the safety
 * checker, the log and subscribers.
 * Owns   the merged trace, and a count of each kind of event.
 * Leaves the invariants to check/safety/safety.h, and the reaction to a violation to its caller.
 * Always the monitor only reads the region, so peers never wait for it. If it is too slow, it
 *        counts the events that it missed. */
#ifndef CLUSTER_LIVE_TRACE_MONITOR_H
#define CLUSTER_LIVE_TRACE_MONITOR_H

#include "base/words/trace_line.h"
#include "check/safety/safety.h"
#include "check/stall/evidence.h"
#include "cluster/event_log.h"
#include "cluster/live/cluster.h"
#include "fault/random/situation.h"
#include <stdio.h>

struct trace_monitor;
struct trace_monitor_config {
    /* log for the selected topics, with one line for each event; may be NULL */
    struct event_log *log;
    uint32_t topics; /* topics to log, one bit per enum topic */
    /* The file for events of all topics, or NULL. It is binary, because formatting each event would
     * make the monitor slower than a busy cluster. */
    FILE *trace;
    struct ignore_list *ignored; /* see safety_ignore(); may be NULL */
    /* Called for each event, in time order. May be NULL. */
    void (*on_event)(void *context, const struct trace_event *event);
    void (*on_violation)(void *context, const struct violation *violation);
    void *context;
};
struct trace_monitor *trace_monitor_open(struct cluster *cluster,
                                         const struct trace_monitor_config *config);
/* Handle all events since the last call. Publish cluster->page if it has changed. */
void trace_monitor_poll(struct trace_monitor *monitor);
void trace_monitor_close(struct trace_monitor *monitor);
/* Return how many events of this kind have been seen, each with its trace_weight(). */
uint64_t trace_monitor_count(const struct trace_monitor *monitor, enum trace_kind kind);
/* Return the number of the next event that will be read from this peer's trace. */
uint64_t trace_monitor_position(const struct trace_monitor *monitor, uint32_t peer);
situation_set trace_monitor_reached(const struct trace_monitor *monitor);
/* Return the checker, which the monitor owns. */
const struct safety *trace_monitor_safety(const struct trace_monitor *monitor);
/* Add the newest messages to the evidence, which the monitor owns, and return it. Messages are read
 * only on request, because there are so many. */
const struct evidence *trace_monitor_evidence(struct trace_monitor *monitor);
/* Print a binary trace file as text, one event per line. `peers` is the size of the cluster. */
void trace_monitor_print(FILE *trace, uint32_t peers, FILE *file);

#endif
