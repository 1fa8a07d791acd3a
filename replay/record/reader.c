/* replay/record/reader.c - reads all pages first, and then the trace events that led to them.
 *
 * Real time breaks ties. While the cluster clock stands, whole conversations share one
 * timestamp, and no ranking of their kinds of events can order them. */
#include "replay/record/reader.h"

#include "replay/record/apply_event.h"
#include "replay/record/entry_texts.h"

enum { EVENTS_PER_READ = 1 << 19 };

void reader_open(struct reader *reader, const struct region *region, struct cluster_state *state)
{
    *reader = (struct reader){ .region = region, .state = state };
    trace_merge_open(&reader->trace_merge, region, true);
    reader->missed = trace_merge_missed(&reader->trace_merge);
}

/* ---- pages ---- */

static void read_peer(struct reader *reader, uint32_t id, uint64_t now_ns)
{
    const struct region *region = reader->region;
    struct model_peer *peer = &reader->state->peer[id];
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
        if (!program_has(region_program(region), SHOWS_ALL_STATE))
            peer->unreported = (uint32_t)~page.node_members;
        reader->page_version[id] = version;
    }

    /* Until a restarted peer publishes, the page is that of its old process, which may have led. */
    if (peer->process.alive && peer->page.incarnation < peer->process.starts)
        apply_become_follower(peer);

    uint64_t published_ns = peer->page.published_ns;
    peer->age_ns = peer->published && now_ns > published_ns ? now_ns - published_ns : 0;
}

static void read_rule(struct reader *reader, uint32_t from, uint32_t to)
{
    const struct region *region = reader->region;
    struct model_link *link = &reader->state->link[from][to];
    const struct latch *latch = region_link_rule(region, from, to);
    uint64_t version = latch_version(latch);
    struct link_rule rule;
    if (version != reader->rule_version[from][to] &&
        latch_read(latch, &rule, LINK_RULE_WORDS, &version)) {
        link->rule = rule;
        reader->rule_version[from][to] = version;
    }
}

static void read_link(struct reader *reader, uint32_t from, uint32_t to)
{
    const struct region *region = reader->region;
    struct model_link *link = &reader->state->link[from][to];
    read_rule(reader, from, to);

    struct ring ring = region_ring(region, from, to);
    const struct link_counts *counts = region_link_counts(region, from, to);
    link->queued_bytes = ring_depth(&ring);
    link->delivered = counter_read(&counts->delivered);
    link->lost[LOSS_DROP] = counter_read(&counts->lost);
    link->lost[LOSS_CUT] = counter_read(&counts->cut);
    link->lost[LOSS_CORRUPT] = counter_read(&counts->corrupted);
    link->lost[LOSS_FULL] = counter_read(&ring.producer->refused);
    link->dropped = 0; /* the region has no counter for LOSS_DOWN; its events are counted */
    for (enum loss_cause cause = 0; cause < LOSS_CAUSES; cause++)
        link->dropped += link->lost[cause];
    link->duplicated = counter_read(&counts->duplicated);
    link->held = counter_read(&counts->held);

    /* this is read last, so that it includes every message that has been counted as lost */
    link->sent = counter_read(&ring.producer->sent) + link->lost[LOSS_FULL] + link->duplicated;
}

static void read_peers(struct reader *reader, uint64_t now_ns)
{
    struct cluster_state *cluster = reader->state;
    cluster->slots = region_used_slots(reader->region);
    for (uint32_t to = 1; to <= cluster->slots; to++) {
        struct model_peer *peer = &cluster->peer[to];
        read_peer(reader, to, now_ns);
        read_rule(reader, LINK_CLIENTS, to);
        read_rule(reader, to, LINK_CLIENTS);
        peer->inbox_bytes = 0;

        for (uint32_t from = 1; from <= cluster->slots; from++) {
            if (from == to) continue;
            read_link(reader, from, to);
            struct model_link *link = &cluster->link[from][to];
            /* If the receiver has died, the messages that wait for it are lost. */
            if (!peer->process.alive) link->held = link->queued_bytes = 0;
            peer->inbox_bytes += link->queued_bytes;
        }
    }
}

void reader_read_pages(struct reader *reader, uint64_t now_ns)
{
    struct cluster_state *cluster = reader->state;
    reader->now_ns = now_ns;
    reader->taken = 0;

    clock_read(region_clock(reader->region), &cluster->clock);
    cluster->time_ns = clock_time_at(&cluster->clock, now_ns);

    struct cluster_page page;
    if (latch_read(region_cluster_page(reader->region), &page, CLUSTER_PAGE_WORDS, NULL)) {
        violation_sanitize(&page.first_violation);
        cluster->page = page;
    }

    const struct latch *lesson = region_lesson_page(reader->region);
    uint64_t version = latch_version(lesson);
    if (version != reader->lesson_version && lesson_page_read(lesson, &reader->lesson))
        reader->lesson_version = version;

    read_peers(reader, now_ns);
    state_derive(cluster);
}

/* ---- trace events ---- */

bool reader_next_event(struct reader *reader, struct recording *recording,
                       struct trace_event *event)
{
    if (reader->taken == EVENTS_PER_READ || !trace_merge_next(&reader->trace_merge, event))
        return false;
    reader->taken++;
    if (event->kind == TRACE_STARTED) /* a peer may have been added since the pages were read */
        reader->state->slots = region_used_slots(reader->region);

    /* a peer that applies many entries reports its state often; only the last report matters */
    if (event->kind == TRACE_APPLIED) trace_merge_last_of_kind(&reader->trace_merge, event);
    if (event->kind == TRACE_ANSWERED) { /* the supervisor reports which peer has answered */
        event->self = event->other;
        event->other = 0;
    }
    if (recording != NULL) recording_add(recording, event, reader->now_ns);

    struct message_event message;
    const struct cluster_state *after =
        recording != NULL ? recording_end_state(recording) : reader->state;
    if (message_event_decode(event, &message) && state_is_lost_silently(after, &message))
        state_count_loss(reader->state, &message, LOSS_DOWN);
    return true;
}

uint64_t reader_finish(struct reader *reader, struct recording *recording)
{
    uint64_t missed = trace_merge_missed(&reader->trace_merge) - reader->missed;
    reader->missed += missed;
    if (recording == NULL) return missed;

    if (missed > 0) recording_resume(recording, reader->state, reader->now_ns);
    recording_read_commands(recording, region_command_log(reader->region));
    recording_add_page(recording, &reader->lesson);
    return missed;
}

void reader_record(struct reader *reader, struct recording *recording, uint64_t now_ns)
{
    reader_read_pages(reader, now_ns);
    entries_read(recording_texts(recording), reader->region, reader->state->slots);

    struct trace_event event;
    while (reader_next_event(reader, recording, &event)) continue;
    reader_finish(reader, recording);
}
