/* record/reader.c - reads all pages first, and then the trace events that led to them. */
#include "record/reader.h"

#include "record/recording.h"
#include "viz/model/entries.h"

#include <stdlib.h>
#include <string.h>

/* Limits for RD3: the maximum number of events per read, and the number of routine events that are
 * always shown. */
enum { EVENTS_PER_READ = 1 << 19, ROUTINE_PER_READ = 8192 };
/* The events per second above which a cluster is busy, and above which messages are skipped.
 * Reading all of them would only slow down the peers. */
enum { BUSY_RATE = 8000, OVERLOAD_RATE = 40000 };
#define RATE_WINDOW_NS NS_PER_S
/* Short bursts of events, as in an election, do not count as a high rate. */
#define BURST_NS (NS_PER_S / 20)

struct reader *reader_new(const struct region *region)
{
    struct recording_header header = recording_header_of(region);
    struct reader *reader = calloc(1, sizeof(*reader));
    CHECK(reader != NULL);
    reader->region = region;
    reader->model = model_new(&header);
    reader->model->past = false;
    trace_merge_open(&reader->trace_merge, region, true);
    return reader;
}

void reader_free(struct reader *reader)
{
    if (reader != NULL) model_free(reader->model);
    free(reader);
}

/* ---- pages ---- */

static void read_peer(struct reader *reader, uint32_t id, uint64_t now_ns)
{
    const struct region *region = reader->region;
    struct model_peer *peer = &reader->model->cluster.peer[id];
    struct status_page page;
    struct process_page process;
    struct control_page control_page;
    if (latch_read(region_process_page(region, id), &process, PROCESS_PAGE_WORDS, NULL)) {
        process.death_reason[sizeof(process.death_reason) - 1] = '\0';
        peer->process = process;
    }
    if (latch_read(region_control_page(region, id), &control_page, CONTROL_PAGE_WORDS, NULL))
        peer->control_page = control_page;
    uint64_t version = latch_version(region_status_page(region, id));
    if (version != reader->page_version[id] &&
        /* if the read fails, keep the previous page (RD2) */
        latch_read(region_status_page(region, id), &page, STATUS_PAGE_WORDS, &version)) {
        peer->page = page;
        peer->page.term_run_count = MIN_OF(page.term_run_count, TERM_RUNS_MAX);
        peer->published = true;
        if (region_has_user_nodes(region)) peer->unreported = (uint16_t)~page.node_members;
        reader->page_version[id] = version;
    }
    uint64_t published_ns = peer->page.published_ns;
    peer->age_ns = peer->published && now_ns > published_ns ? now_ns - published_ns : 0;
}

static void read_link(struct reader *reader, uint32_t from, uint32_t to)
{
    const struct region *region = reader->region;
    struct model_link *link = &reader->model->cluster.link[from][to];
    const struct latch *latch = region_link_rule(region, from, to);
    uint64_t version = latch_version(latch);
    struct link_rule rule;
    if (version != reader->rule_version[from][to] &&
        latch_read(latch, &rule, LINK_RULE_WORDS, &version)) {
        link->rule = rule;
        reader->rule_version[from][to] = version;
    }
    struct ring ring = region_ring(region, from, to);
    const struct link_counts *counts = region_link_counts(region, from, to);
    link->queued_bytes = ring_depth(&ring);
    link->sent = counter_read(&ring.producer->sent);
    link->delivered = counter_read(&counts->delivered);
    link->lost[LOSS_DROP] = counter_read(&counts->lost);
    link->lost[LOSS_CUT] = counter_read(&counts->cut);
    link->lost[LOSS_CORRUPT] = counter_read(&counts->corrupted);
    link->lost[LOSS_FULL] = counter_read(&ring.producer->refused);
    link->dropped = 0; /* the region has no counter for LOSS_DOWN; count_event() counts it */
    for (enum loss_cause cause = 0; cause < LOSS_CAUSES; cause++)
        link->dropped += link->lost[cause];
    link->duplicated = counter_read(&counts->duplicated);
    link->held = counter_read(&counts->held);
}

static void read_peers(struct reader *reader, uint64_t now_ns)
{
    struct cluster_state *cluster = &reader->model->cluster;
    for (uint32_t to = 1; to <= cluster->peers; to++) {
        struct model_peer *peer = &cluster->peer[to];
        read_peer(reader, to, now_ns);
        node_output_read(reader->region, to, &reader->model->output[to]);
        peer->inbox_bytes = 0;
        for (uint32_t from = 1; from <= cluster->peers; from++) {
            if (from == to) continue;
            read_link(reader, from, to);
            struct model_link *link = &cluster->link[from][to];
            /* If the receiver has died, the messages that wait for it are lost. */
            if (!peer->process.alive) link->held = link->queued_bytes = 0;
            peer->inbox_bytes += link->queued_bytes;
        }
    }
}

/* ---- held messages ---- */

static void add_held(struct model *model, const struct held_message *message)
{
    uint32_t at = model->held_count;
    while (at > 0 && model->held[at - 1].deliver_at_ns > message->deliver_at_ns) at--;
    if (at == HELD_MAX) return;
    model->held_count = MIN_OF(model->held_count + 1, HELD_MAX);
    memmove(&model->held[at + 1], &model->held[at],
            (model->held_count - 1 - at) * sizeof(model->held[0]));
    model->held[at] = *message;
}

static void read_held(struct model *model, const struct region *region)
{
    model->held_count = 0;
    for (uint32_t id = 1; id <= model->cluster.peers; id++) {
        const struct model_peer *peer = &model->cluster.peer[id];
        if (peer->page.held == 0 || !peer->process.alive) continue;
        for (uint32_t slot = 0; slot < HELD_SLOTS; slot++) {
            struct held_message message;
            if (!latch_read(region_held_message(region, id, slot), &message, HELD_MESSAGE_WORDS,
                            NULL))
                continue;
            if (message.deliver_at_ns == 0 || message.to != id) continue;
            if (message.from == 0 || message.from > model->cluster.peers) continue;
            add_held(model, &message);
        }
    }
}

/* ---- trace events ---- */

/* Return true if events have arrived at more than `rate` per second since the last read. If they
 * did so before (`was_above`), half the rate is enough, so that the result does not flicker. */
static bool is_above_rate(const struct reader *reader, double rate, bool was_above)
{
    uint64_t now_ns = reader->model->now_ns, passed_ns = now_ns - MIN_OF(reader->read_ns, now_ns);
    double waiting = (double)trace_merge_available(&reader->trace_merge);
    double limit = (was_above ? rate / 2 : rate) * (double)MAX_OF(passed_ns, BURST_NS);
    return !reader->record_only && reader->read_ns != 0 && waiting * (double)NS_PER_S > limit;
}

static void skip_messages(struct reader *reader)
{
    struct model *model = reader->model;
    uint64_t skipped = trace_merge_skip_messages(&reader->trace_merge);
    model->skipped += skipped;
    model->numbers.skipped += skipped;
    model->cluster.in_flight.count = 0;
    if (model->recording != NULL) recording_skip_messages(model->recording, &model->cluster);
}

static void count_event(struct model *model, const struct trace_event *event)
{
    struct message_event message;
    const struct cluster_state *after =
        model->recording != NULL ? recording_end_state(model->recording) : &model->cluster;
    numbers_event(&model->numbers, event, after);
    if (message_event_decode(event, &message) && state_is_lost_silently(after, &message))
        state_count_loss(&model->cluster, &message, LOSS_DOWN);
}

static void show_event(struct model *model, const struct trace_event *event)
{
    const struct recording *recording = model->recording;
    if (recording == NULL) model_event(model, event, &model->cluster, 0);
    else model_event(model, event, recording_end_state(recording), recording_end(recording) - 1);
}

static void read_events(struct reader *reader)
{
    struct model *model = reader->model;
    struct trace_merge *merge = &reader->trace_merge;
    struct trace_event event;
    uint64_t missed = trace_merge_missed(merge);
    bool was_busy = reader->is_busy;
    reader->is_busy = is_above_rate(reader, BUSY_RATE, was_busy);
    /* One read cannot prove a high rate (RD4). If this process was stopped after it took the time,
     * the events of several seconds seem to have arrived within one frame. */
    bool is_under_load = was_busy && reader->is_busy;
    bool limits_routine = is_under_load || reader->read_ns == 0;
    reader->is_overloaded =
        is_under_load && is_above_rate(reader, OVERLOAD_RATE, reader->is_overloaded);
    if (reader->is_overloaded) skip_messages(reader);
    uint64_t waiting = trace_merge_available(merge);
    reader->read_ns = model->now_ns;
    for (uint64_t taken = 0; taken < EVENTS_PER_READ && trace_merge_next(merge, &event); taken++) {
        /* a peer that applies many entries reports its state often; only the last report matters */
        if (event.kind == TRACE_APPLIED) trace_merge_last_of_kind(merge, &event);
        if (event.kind == TRACE_ANSWERED) { /* the supervisor reports which peer has answered */
            event.self = event.other;
            event.other = 0;
        }
        if (model->recording != NULL) recording_add(model->recording, &event, model->now_ns);
        /* under load, show only the newest routine events (RD3) */
        bool skip =
            limits_routine && feed_is_routine(event.kind) && waiting > taken + ROUTINE_PER_READ;
        count_event(model, &event);
        model->skipped += skip;
        if (!skip && !reader->record_only) show_event(model, &event);
    }
    missed = trace_merge_missed(merge) - missed;
    model->skipped += missed;
    if (missed > 0 && model->recording != NULL)
        recording_resume(model->recording, &model->cluster, model->now_ns);
}

/* ---- reading everything ---- */

static double rate_of(struct rate *rate, uint64_t now_ns, uint64_t value)
{
    const uint32_t capacity = RATE_SAMPLES;
    uint32_t newest = (rate->next + capacity - 1) % capacity;
    if (rate->count > 0 && value < rate->value[newest]) rate->count = 0; /* the counter restarted */
    if (rate->count == 0 || now_ns - rate->time_ns[newest] >= RATE_WINDOW_NS / (capacity - 2)) {
        rate->time_ns[rate->next] = now_ns;
        rate->value[rate->next] = value;
        rate->next = (rate->next + 1) % capacity;
        rate->count = MIN_OF(rate->count + 1, capacity);
    }
    uint32_t oldest = (rate->next + capacity - rate->count) % capacity;
    while (rate->count > 1 && now_ns - rate->time_ns[oldest] > RATE_WINDOW_NS) {
        oldest = (oldest + 1) % capacity;
        rate->count--;
    }
    uint64_t span_ns = now_ns - rate->time_ns[oldest];
    if (span_ns < RATE_WINDOW_NS / 4) return 0;
    return (double)(value - rate->value[oldest]) * (double)NS_PER_S / (double)span_ns;
}

static void read_cluster_pages(struct reader *reader)
{
    struct model *model = reader->model;
    struct cluster_state *cluster = &model->cluster;
    struct cluster_page page;
    struct lesson_page lesson;
    clock_read(region_clock(reader->region), &cluster->clock);
    cluster->time_ns = clock_time_at(&cluster->clock, model->now_ns);
    if (latch_read(region_cluster_page(reader->region), &page, CLUSTER_PAGE_WORDS, NULL)) {
        page.first_violation[sizeof(page.first_violation) - 1] = '\0';
        cluster->page = page;
    }
    if (latch_read(region_lesson_page(reader->region), &lesson, LESSON_PAGE_WORDS, NULL))
        model->lesson = lesson;
}

/* Count from the event that ended the last leadership, so that the time does not depend on when
 * the dashboard attached or drew its frames. */
static void update_leaderless_time(struct model *model)
{
    struct cluster_state *cluster = &model->cluster;
    if (cluster->leader != 0) cluster->last_leader_ns = cluster->time_ns;
    else if (model->recording != NULL)
        cluster->last_leader_ns =
            MAX_OF(cluster->last_leader_ns, recording_end_state(model->recording)->last_leader_ns);
    cluster->leaderless_ns = cluster->time_ns - MIN_OF(cluster->last_leader_ns, cluster->time_ns);
}

/* Handle the first read of a cluster whose load has already run. One read cannot measure a rate, so
 * take the rate from the events. */
static void join_load(struct model *model)
{
    model->numbers.attached_ns = model->cluster.time_ns;
    phases_restart(&model->numbers.phases); /* the events of old commits may be overwritten */
    model->commits_per_s = (double)numbers_commits_per_s(&model->numbers) *
                           (double)model->cluster.clock.rate_ppm / PPM;
}

void reader_read(struct reader *reader, uint64_t now_ns)
{
    struct model *model = reader->model;
    struct cluster_state *cluster = &model->cluster;
    bool is_first = reader->read_ns == 0;
    model->now_ns = now_ns;
    read_cluster_pages(reader);
    model->highlights_changes = model->highlights_changes && cluster->clock.rate_ppm == 0;
    read_peers(reader, now_ns);
    read_held(model, reader->region);
    if (model->texts != NULL) entries_read(model->texts, reader->region, cluster->peers);
    state_derive(cluster);
    uint64_t position = model->recording != NULL ? recording_end(model->recording) : 0;
    struct timeline_cell cell = { .begin_ns = cluster->time_ns, .position = position };
    timeline_set_leader(&cell, cluster);
    timeline_step(&model->timeline, now_ns, cluster->clock.rate_ppm == 0, &cell);
    /* Messages that were lost before the first read are too old to be animated. */
    model->view_ns = is_first ? 0 : now_ns;
    read_events(reader);
    update_leaderless_time(model);
    led_terms_freeze(&cluster->led_terms); /* the next frame shows their colors */
    if (model->recording != NULL) recording_add_page(model->recording, &model->lesson);
    model->view_ns = now_ns;
    numbers_add_load(&model->numbers, cluster);
    /* start again after a stop, so that the rate neither decays nor includes the stopped time */
    if (cluster->clock.rate_ppm == 0) reader->commits.count = 0;
    model->commits_per_s = rate_of(&reader->commits, now_ns, cluster->commit_index);
    if (is_first && cluster->page.load.samples > 0) join_load(model);
}
