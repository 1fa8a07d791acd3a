/* cluster/live/trace_monitor.c - passes each trace event to the safety checker, the log and
 * subscribers. */
#include "cluster/live/trace_monitor.h"

#include "base/events/message_event.h"
#include "base/events/node_problem.h"
#include "fault/random/situation_watch.h"
#include "shm/trace_merge.h"

#include <stdlib.h>
#include <string.h>

enum { EVENTS_PER_POLL = 131072 };

struct trace_monitor {
    struct cluster *cluster;
    struct trace_monitor_config config;
    struct safety *safety;
    struct trace_merge traces;
    /* for each peer, the number of events overwritten before they were read */
    uint64_t missed[PEER_MAX + 1];
    struct trace_columns columns;
    uint64_t counts[TRACE_KIND_COUNT];
    bool logs_messages;
    struct situation_watch situations;
    struct evidence *evidence;
    struct trace_reader messages[PEER_MAX + 1]; /* for the evidence */
};

struct trace_monitor *trace_monitor_open(struct cluster *cluster,
                                         const struct trace_monitor_config *config)
{
    struct trace_monitor *monitor = xcalloc(1, sizeof(*monitor));
    monitor->cluster = cluster;
    monitor->config = *config;
    monitor->columns.peers = cluster->peers;
    monitor->safety = safety_new();
    CHECK_ALLOCATED(monitor->safety);
    safety_ignore(monitor->safety, config->ignored);
    if (program_has(cluster->config.program.kind, HAS_FIXED_FEATURES))
        safety_set_rules(monitor->safety, (struct safety_rules){ .are_fixed = true });
    if (program_has(cluster->config.program.kind, OBEYS_SETTINGS))
        safety_set_rules(monitor->safety, (struct safety_rules){ cluster->config.settings.features,
                                                                 .has_thesis_membership = true });

    uint32_t slots = region_config(cluster->region)->slots; /* includes peers that come later */
    monitor->evidence = evidence_new(slots);
    for (uint32_t id = 1; id <= slots; id++)
        trace_reader_open(&monitor->messages[id], region_message_trace(cluster->region, id), true);

    monitor->logs_messages = config->log != NULL && (config->topics >> TOPIC_MESSAGE) & 1;
    trace_merge_open(&monitor->traces, cluster->region, monitor->logs_messages);
    return monitor;
}

void trace_monitor_close(struct trace_monitor *monitor)
{
    safety_free(monitor->safety);
    evidence_free(monitor->evidence);
    free(monitor);
}

uint64_t trace_monitor_count(const struct trace_monitor *monitor, enum trace_kind kind)
{
    return monitor->counts[kind];
}

uint64_t trace_monitor_position(const struct trace_monitor *monitor, uint32_t peer)
{
    return monitor->traces.reader[peer].next;
}

situation_set trace_monitor_reached(const struct trace_monitor *monitor)
{
    return monitor->situations.reached;
}

const struct safety *trace_monitor_safety(const struct trace_monitor *monitor)
{
    return monitor->safety;
}

const struct evidence *trace_monitor_evidence(struct trace_monitor *monitor)
{
    struct trace_event event;
    struct message_event message;
    for (uint32_t id = 1; id <= monitor->cluster->peers; id++) {
        struct trace_reader *reader = &monitor->messages[id];
        for (uint64_t left = trace_available(reader); left > 0 && trace_read(reader, &event);
             left--)
            if (message_event_decode(&event, &message))
                evidence_add_message(monitor->evidence, &message);
    }
    return monitor->evidence;
}

/* Write the event to the log, the trace file, or both. */
static void write_event(struct trace_monitor *monitor, const struct trace_event *event)
{
    char line[TRACE_LINE_MAX];
    const struct trace_monitor_config *config = &monitor->config;
    if (config->log != NULL && (config->topics >> trace_topic(event->kind)) & 1)
        event_log_write(config->log, line, trace_line_format(&monitor->columns, event, line));
    if (config->trace != NULL && !trace_is_message(event->kind))
        fwrite(event, sizeof(*event), 1, config->trace);
}

void trace_monitor_print(FILE *trace, uint32_t peers, FILE *file)
{
    struct trace_columns columns = { .peers = peers };
    struct trace_event event;
    char line[TRACE_LINE_MAX];
    rewind(trace);
    while (fread(&event, sizeof(event), 1, trace) == 1) {
        trace_columns_update(&columns, &event);
        fwrite(line, 1, trace_line_format(&columns, &event, line), file);
    }
}

/* Tell the safety checker if events of this peer were overwritten before they were read. */
static void report_missed_events(struct trace_monitor *monitor, uint32_t peer)
{
    uint64_t missed = monitor->traces.reader[peer].missed;
    if (missed == monitor->missed[peer]) return;
    monitor->cluster->page.missed += missed - monitor->missed[peer];
    monitor->missed[peer] = missed;
    safety_events_missed(monitor->safety, peer);
}

static void handle_event(struct trace_monitor *monitor, const struct trace_event *event)
{
    struct violation violation;
    report_missed_events(monitor, event->self);
    monitor->counts[event->kind] += trace_weight(event);
    monitor->cluster->page.checked++;
    monitor->cluster->page.node_problems |= node_problem_bit(event);

    /* the messages are read only when they matter: a new term is judged by the last heartbeats */
    if (event->kind == TRACE_BECAME_CANDIDATE || event->kind == TRACE_TERM_SEEN)
        trace_monitor_evidence(monitor);
    evidence_add(monitor->evidence, event);
    trace_columns_update(&monitor->columns, event);
    write_event(monitor, event);
    if (monitor->config.on_event != NULL) monitor->config.on_event(monitor->config.context, event);
    if (!program_has(monitor->cluster->config.program.kind, REPORTS_EACH_CHANGE))
        return; /* a polled status proves nothing */

    situation_watch_see(&monitor->situations, event);
    if (!safety_check_event(monitor->safety, event, &violation)) return;
    if (monitor->config.on_violation != NULL)
        monitor->config.on_violation(monitor->config.context, &violation);
}

void trace_monitor_poll(struct trace_monitor *monitor)
{
    struct cluster_page before = monitor->cluster->page;
    struct trace_event event;
    for (int i = 0; i < EVENTS_PER_POLL && trace_merge_next(&monitor->traces, &event); i++) {
        if (trace_names_operation(event.kind)) continue; /* only the screens show these */
        if (!trace_is_message(event.kind)) handle_event(monitor, &event);
        else if (monitor->logs_messages) write_event(monitor, &event);
    }
    if (monitor->config.log != NULL) event_log_flush(monitor->config.log);
    if (memcmp(&before, &monitor->cluster->page, CLUSTER_PAGE_COUNTER_BYTES) != 0)
        cluster_publish_page(monitor->cluster);
}
