/* viz/model/live.c - reads all pages first, and then the trace events that led to them. */
#include "viz/model/live.h"

#include "replay/model/client.h"
#include "replay/record/entry_texts.h"

#include <stdlib.h>
#include <string.h>

/* the number of routine events that are always shown (RD3) */
enum { ROUTINE_PER_READ = 8192 };
/* The events per second above which a cluster is busy, and above which messages are skipped.
 * Reading all of them would only slow down the peers. */
enum { BUSY_RATE = 8000, OVERLOAD_RATE = 40000 };
#define RATE_WINDOW_NS NS_PER_S
/* Short bursts of events, as in an election, do not count as a high rate. */
#define BURST_NS (NS_PER_S / 20)

struct live_model *live_model_new(const struct region *region)
{
    struct recording_header header = recording_header_of(region);
    struct live_model *live = xcalloc(1, sizeof(*live));

    live->model = model_new(&header);
    live->model->past = false;
    reader_open(&live->reader, region, &live->model->cluster);
    return live;
}

void live_model_free(struct live_model *live)
{
    if (live != NULL) model_free(live->model);
    free(live);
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
    for (uint32_t id = 1; id <= model->cluster.slots; id++) {
        const struct model_peer *peer = &model->cluster.peer[id];
        if (peer->page.held == 0 || !peer->process.alive) continue;

        for (uint32_t slot = 0; slot < HELD_SLOTS; slot++) {
            struct held_message message;
            if (!latch_read(region_held_message(region, id, slot), &message, HELD_MESSAGE_WORDS,
                            NULL))
                continue;
            if (message.deliver_at_ns == 0 || message.to != id) continue;
            if (message.from == 0 || message.from > model->cluster.slots) continue;
            add_held(model, &message);
        }
    }
}

/* ---- trace events ---- */

/* Return true if events have arrived at more than `rate` per second since the last read. If they
 * did so before (`was_above`), half the rate is enough, so that the result does not flicker. */
static bool is_above_rate(const struct live_model *live, double rate, bool was_above)
{
    uint64_t now_ns = live->model->now_ns, passed_ns = now_ns - MIN_OF(live->read_ns, now_ns);
    double waiting = (double)trace_merge_available(&live->reader.trace_merge);
    double limit = (was_above ? rate / 2 : rate) * (double)MAX_OF(passed_ns, BURST_NS);
    return live->read_ns != 0 && waiting * (double)NS_PER_S > limit;
}

static void skip_messages(struct live_model *live)
{
    struct model *model = live->model;
    uint64_t skipped = trace_merge_skip_messages(&live->reader.trace_merge);
    model->skipped += skipped;
    model->numbers.skipped += skipped;
    model->cluster.in_flight.count = 0;
    if (model->recording != NULL) recording_skip_messages(model->recording, &model->cluster);
}

static void count_event(struct model *model, const struct trace_event *event)
{
    const struct cluster_state *after =
        model->recording != NULL ? recording_end_state(model->recording) : &model->cluster;
    numbers_event(&model->numbers, event, after);
    model_observe(model, event);
}

static void show_event(struct model *model, const struct trace_event *event)
{
    const struct recording *recording = model->recording;
    if (recording == NULL) model_event(model, event, &model->cluster, 0);
    else model_event(model, event, recording_end_state(recording), recording_end(recording) - 1);
}

static void read_events(struct live_model *live)
{
    struct model *model = live->model;
    struct trace_merge *merge = &live->reader.trace_merge;
    struct trace_event event;

    bool was_busy = live->is_busy;
    live->is_busy = is_above_rate(live, BUSY_RATE, was_busy);
    /* One read cannot prove a high rate (RD4). If this process was stopped after it took the time,
     * the events of several seconds seem to have arrived within one frame. */
    bool is_under_load = was_busy && live->is_busy;
    bool limits_routine = is_under_load || live->read_ns == 0;
    live->is_overloaded = is_under_load && is_above_rate(live, OVERLOAD_RATE, live->is_overloaded);
    if (live->is_overloaded) skip_messages(live);
    uint64_t waiting = trace_merge_available(merge);
    live->read_ns = model->now_ns;

    for (uint64_t taken = 0; reader_next_event(&live->reader, model->recording, &event); taken++) {
        /* under load, show only the newest routine events (RD3) */
        bool skip =
            limits_routine && trace_is_routine(event.kind) && waiting > taken + ROUTINE_PER_READ;
        count_event(model, &event);
        model->skipped += skip;

        if (event.kind == TRACE_UNSAFE && event.failure == FAILURE_LINEARIZABILITY) {
            live->verdict = event;
            live->holds_verdict = true;
        } else if (!skip) show_event(model, &event);
    }

    uint64_t missed = reader_finish(&live->reader, model->recording);
    model->skipped += missed;
    if (missed > 0 || live->is_overloaded) model_observe_gap(model);
}

/* ---- failures ---- */

/* Undo the halt in the model, because it would hide the state that has led to the failure (RD5). */
static void keep_last_picture(struct cluster_state *cluster)
{
    if (cluster->page.halted == 0) return;

    cluster->time_ns = cluster->page.halted_ns;
    for (uint32_t id = 1; id <= cluster->slots; id++)
        if (peer_in(cluster->page.halted, id)) cluster->peer[id].process.paused = 0;
}

static bool is_wrong_answer_on_its_way(const struct model *model)
{
    const struct client_operation *wrong = client_model_wrong_answer(model);
    struct client_trip trip;
    if (wrong == NULL || !client_model_trip(model, wrong, &trip)) return false;

    return !trip.is_answer || trip.progress < 1;
}

/* The checker is faster than the animation, so hide its verdict until that has ended (RD6). */
static void time_verdict(struct live_model *live)
{
    struct model *model = live->model;
    struct cluster_page *page = &model->cluster.page;
    live->page = *page;

    if (is_wrong_answer_on_its_way(model)) {
        page->violations = 0;
        page->first_violation = (struct violation){ 0 };
    }
    if (!live->holds_verdict || page->violations == 0) return;

    show_event(model, &live->verdict);
    live->holds_verdict = false;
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

void live_model_read(struct live_model *live, uint64_t now_ns)
{
    struct model *model = live->model;
    struct cluster_state *cluster = &model->cluster;
    bool is_first = live->read_ns == 0;
    model->now_ns = now_ns;

    reader_read_pages(&live->reader, now_ns);
    keep_last_picture(cluster);
    model->lesson = live->reader.lesson;
    model->highlights_changes = model->highlights_changes && cluster->clock.rate_ppm == 0;
    for (uint32_t id = 1; id <= cluster->slots; id++)
        node_output_read(live->reader.region, id, &model->output[id]);
    read_held(model, live->reader.region);
    if (model->texts != NULL) entries_read(model->texts, live->reader.region, cluster->slots);

    uint64_t position = model->recording != NULL ? recording_end(model->recording) : 0;
    struct timeline_cell cell = { .begin_ns = cluster->time_ns, .position = position };
    timeline_set_leader(&cell, cluster);
    bool stands_still = cluster->clock.rate_ppm == 0 || cluster->page.halted != 0;
    timeline_step(&model->timeline, now_ns, stands_still, &cell);

    /* Messages that were lost before the first read are too old to be animated. */
    model->view_ns = is_first ? 0 : now_ns;
    read_events(live);
    update_leaderless_time(model);
    led_terms_freeze(&cluster->led_terms); /* the next frame shows their colors */
    model->view_ns = now_ns;
    time_verdict(live);

    numbers_add_load(&model->numbers, cluster);
    /* start again after a stop, so that the rate neither decays nor includes the stopped time */
    if (cluster->clock.rate_ppm == 0) live->commits.count = 0;
    model->commits_per_s = rate_of(&live->commits, now_ns, cluster->commit_index);
    model->client.load_per_s =
        (uint64_t)rate_of(&live->load_operations, now_ns, cluster->page.operations);
    if (is_first && cluster->page.load.samples > 0) join_load(model);
}
