/* tests/replay/record/reader_test.c - reads a real region as the dashboard does. */
#include <stdlib.h>
#include <string.h>

#include "base/words/trace_text.h"
#include "check/history/history_event.h"
#include "replay/model/replay.h"
#include "replay/record/recording.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/event_lines.h"
#include "tests/harness/viz/frames.h"
#include "viz/model/live.h"

static struct region *new_region(uint32_t peers, const char *name)
{
    struct region_config config = { .slots = peers, .ring_bytes = 4096, .seed = 1 };
    struct region *region;
    snprintf(config.name, sizeof(config.name), "%s", name);
    assert_int_equal(region_create(&config, &region), ERR_OK);
    return region;
}

static void frame_shows_the_content_of_a_region(void **state)
{
    UNUSED(state);
    struct region *region = new_region(3, "real");
    struct status_page page = { .incarnation = 1,
                                .role = LEADER,
                                .term = 7,
                                .voted_for = 1,
                                .first_index = 1,
                                .last_index = 2,
                                .durable_index = 2,
                                .commit_index = 2,
                                .term_run_count = UINT64_MAX,
                                .timer_deadline_ns = TIME_NEVER,
                                .term_runs = { { 1, 6 }, { 2, 7 } } };
    struct process_page shown_process = { .pid = 1234, .alive = 1, .paused = 0, .starts = 1 };
    struct link_rule rule = { .cut = 1 };
    struct cluster_page shown_cluster = { .violations = 2, .load_on = 1 };
    struct trace_event load = { .kind = TRACE_INJECTED };
    event_set_line(&load, "load put");
    trace_write(region_trace(region, SUPERVISOR), &load);
    page.published_ns = real_now_ns();
    latch_write(region_status_page(region, 1), &page, STATUS_PAGE_WORDS);
    latch_write(region_process_page(region, 1), &shown_process, PROCESS_PAGE_WORDS);
    latch_write(region_link_rule(region, 1, 2), &rule, LINK_RULE_WORDS);
    latch_write(region_cluster_page(region), &shown_cluster, CLUSTER_PAGE_WORDS);
    clock_start(region_clock(region), page.published_ns, PPM / 2);
    struct live_model *reader = live_model_new(region);
    struct model *model = reader->model;
    live_model_read(reader, page.published_ns + 2 * NS_PER_S);
    assert_int_equal(model->cluster.leader, 1);
    assert_int_equal(model->cluster.term, 7);
    assert_int_equal(model->cluster.peer[1].page.term_run_count, TERM_RUNS_MAX); /* invalid value */
    assert_int_equal(model->cluster.peer[1].process.pid, 1234);
    assert_int_equal(model->cluster.peer[1].age_ns, 2 * NS_PER_S);
    assert_false(model->cluster.peer[2].published);
    assert_int_equal(model->cluster.time_ns, NS_PER_S);
    assert_int_equal(model->cluster.link[1][2].rule.cut, 1);
    assert_int_equal(model->cluster.page.violations, 2);
    assert_string_equal(model->timeline.cells[0].faults.named[0].label, "load on");
    assert_int_equal(model->feed.lines[0].event.kind, TRACE_INJECTED);
    page.term_run_count = 2; /* half a second later, ten more entries are committed */
    page.commit_index = page.last_index = 12;
    latch_write(region_status_page(region, 1), &page, STATUS_PAGE_WORDS);
    live_model_read(reader, page.published_ns + 2 * NS_PER_S + NS_PER_S / 2);
    assert_float_equal(model->commits_per_s, 20, 0.001);
    clock_start(region_clock(region), page.published_ns, 0); /* the rate must not decay slowly */
    live_model_read(reader, page.published_ns + 2 * NS_PER_S + NS_PER_S * 3 / 4);
    assert_float_equal(model->commits_per_s, 0, 0.001);
    uint64_t term;
    assert_int_equal(state_entry(&model->cluster, 1, 1, &term), ENTRY_PRESENT);
    assert_int_equal(term, 6);
    assert_int_equal(state_entry(&model->cluster, 1, 13, &term), ENTRY_PAST_END);
    assert_int_equal(state_entry(&model->cluster, 2, 12, &term), ENTRY_MISSING);
    live_model_free(reader);
    region_close(region);
}

static void restarted_leader_does_not_lead_before_it_publishes(void **state)
{
    UNUSED(state);
    struct region *region = new_region(3, "restart");
    struct status_page page = { .incarnation = 1, .role = LEADER, .term = 7, .votes = 3 };
    struct process_page process = { .pid = 1234, .alive = 1, .starts = 2 };
    latch_write(region_status_page(region, 1), &page, STATUS_PAGE_WORDS);
    latch_write(region_process_page(region, 1), &process, PROCESS_PAGE_WORDS);

    struct live_model *reader = live_model_new(region);
    const struct cluster_state *cluster = &reader->model->cluster;
    live_model_read(reader, real_now_ns());
    assert_int_equal(cluster->leader, PEER_NONE);
    assert_int_equal(cluster->peer[1].page.role, FOLLOWER);
    assert_int_equal(cluster->peer[1].page.votes, 0);
    assert_int_equal(cluster->peer[1].page.term, 7);

    live_model_free(reader);
    region_close(region);
}

/* If there are too many routine events, the dashboard counts them, but does not show all of them.
 * It still shows rare events that happen between them. */
static void many_events_do_not_hide_rare_ones(void **state)
{
    enum { EVENTS = 3 * TRACE_EVENTS, RARE = EVENTS - 10000 };
    UNUSED(state);
    struct region *region = new_region(1, "flood");
    struct live_model *reader = live_model_new(region);
    struct model *model = reader->model;
    for (uint64_t i = 0; i < EVENTS; i++) {
        struct trace_event one = { i,         TRACE_APPENDED,   .self = 1,
                                   .term = 7, .first_index = i, .last_index = i };
        if (i == RARE) one.kind = TRACE_BECAME_LEADER;
        trace_write(region_trace(region, 1), &one);
    }
    live_model_read(reader, real_now_ns());
    assert_int_equal(model->feed.count, 2);
    assert_int_equal(model->feed.lines[0].event.kind, TRACE_BECAME_LEADER);
    assert_int_equal(model->feed.lines[1].event.last_index, EVENTS - 1);
    assert_int_equal(model->skipped + 1 + model->feed.lines[1].count, EVENTS);
    live_model_free(reader);
    region_close(region);
}

static void headless_reader_records_every_message(void **state)
{
    enum { MANY = 20000 };
    UNUSED(state);
    static struct cluster_state cluster;
    static struct reader reader;
    struct region *region = new_region(2, "flood");
    struct recording_header header = recording_header_of(region);
    struct recording *recording = recording_new(&header, 0, 0);
    recording_header_init_state(&header, &cluster);
    reader_open(&reader, region, &cluster);

    struct message_event message = { .event = TRACE_SENT, .from = 1, .to = 2 };
    for (uint64_t round = 1; round <= 3; round++) {
        for (; message.sequence < round * MANY; message.sequence++) {
            struct trace_event event;
            message_event_encode(&message, &event);
            trace_write(region_message_trace(region, 1), &event);
        }
        reader_record(&reader, recording, round * 10 * NS_PER_MS);
        assert_int_equal(recording_end(recording), round * MANY);
    }

    recording_free(recording);
    region_close(region);
}

/* When the dashboard's reader starts, it returns all earlier events. Later, if it finds too many
 * events twice in a row, it skips and counts message events, but never skips other events.  */
static void too_many_messages_are_omitted(void **state)
{
    enum { MANY = 20000 };
    UNUSED(state);
    struct region *region = new_region(2, "flood");
    struct live_model *reader = live_model_new(region);
    struct model *model = reader->model;
    for (uint64_t round = 0, now_ns = NS_PER_S; round < 4; round++, now_ns += 10 * NS_PER_MS) {
        uint64_t sent = model->numbers.sent[MESSAGE_VOTE_REQUEST];
        for (uint64_t i = 0; i < (round == 3 ? 100 : MANY); i++) {
            struct message_event message_event = { .time_ns = round * MANY + i,
                                                   .event = TRACE_SENT,
                                                   .from = 1,
                                                   .to = 2,
                                                   .kind = MESSAGE_VOTE_REQUEST,
                                                   .sequence = round * MANY + i };
            struct trace_event event;
            message_event_encode(&message_event, &event);
            trace_write(region_message_trace(region, 1), &event);
        }
        struct trace_event led = {
            round * MANY, TRACE_BECAME_LEADER, 1, 0, 0, round + 1, 0, 0, 0, 0
        };
        trace_write(region_trace(region, 1), &led);
        live_model_read(reader, now_ns);
        assert_int_equal(model->numbers.elections, round + 1);
        assert_int_equal(model->numbers.skipped, round < 2 ? 0 : MANY);
        assert_int_equal(model->numbers.sent[MESSAGE_VOTE_REQUEST] - sent, round == 2   ? 0
                                                                           : round == 3 ? 100
                                                                                        : MANY);
    }
    live_model_free(reader);
    region_close(region);
}

/* A cluster under full load writes about 20,000 events per second. The dashboard then draws fewer
 * frames, but still reads every message. */
static void full_load_is_busy_but_not_overloaded(void **state)
{
    static const struct {
        uint64_t events_per_s;
        bool is_busy;
    } rounds[] = { { 0, false }, { 5000, false }, { 20000, true }, { 5000, true }, { 500, false } };
    UNUSED(state);
    struct region *region = new_region(2, "busy");
    struct live_model *reader = live_model_new(region);
    struct message_event sent = { .event = TRACE_SENT, .from = 1, .to = 2 };
    sent.kind = MESSAGE_APPEND_REQUEST;
    for (size_t round = 0; round < COUNT(rounds); round++) {
        for (uint64_t i = 0; i < rounds[round].events_per_s / 5; i++) {
            struct trace_event event;
            sent.time_ns = ++sent.sequence;
            message_event_encode(&sent, &event);
            trace_write(region_message_trace(region, 1), &event);
        }
        live_model_read(reader, NS_PER_S + round * NS_PER_S / 5);
        assert_int_equal(reader->is_busy, rounds[round].is_busy);
        assert_int_equal(reader->model->skipped, 0);
    }
    live_model_free(reader);
    region_close(region);
}

/* The dashboard is stopped for ten seconds, during a read or between two reads. In the first case,
 * the events seem to have arrived within one frame. */
static void stalled_reader_skips_nothing(void **state)
{
    static const uint64_t passed_ns[] = { 50 * NS_PER_MS, 10 * NS_PER_S };
    UNUSED(state);
    for (size_t i = 0; i < COUNT(passed_ns); i++) {
        struct region *region = new_region(2, "stalled");
        struct live_model *reader = live_model_new(region);
        struct message_event sent = { .event = TRACE_SENT, .from = 1, .to = 2 };
        sent.kind = MESSAGE_APPEND_REQUEST;
        live_model_read(reader, NS_PER_S);
        while (sent.sequence < 7500) {
            struct trace_event event;
            sent.time_ns = ++sent.sequence;
            message_event_encode(&sent, &event);
            trace_write(region_message_trace(region, 1), &event);
            event =
                (struct trace_event){ sent.time_ns, TRACE_COMMITTED, 1, .index = sent.sequence };
            trace_write(region_trace(region, 1), &event);
        }
        live_model_read(reader, NS_PER_S + passed_ns[i]);
        assert_int_equal(reader->model->skipped, 0);
        live_model_free(reader);
        region_close(region);
    }
}

/* A peer that applies many entries at once publishes its state after every 64 of them. A recording
 * contains only the last state of each turn. */
static void repeated_reports_of_a_turn_are_omitted(void **state)
{
    static const struct trace_event events[] = {
        { 5, TRACE_APPLIED, .self = 1, .term = 1, .applied_index = 64 },
        { 5, TRACE_APPLIED, .self = 1, .term = 1, .applied_index = 128 },
        { 5, TRACE_APPLIED, .self = 1, .term = 1, .applied_index = 130 },
        { 9, TRACE_APPLIED, .self = 1, .term = 1, .applied_index = 131 }, /* the next turn */
        { 9, TRACE_BECAME_CANDIDATE, .self = 1, .term = 2 },
        { 9, TRACE_APPLIED, .self = 1, .term = 1, .applied_index = 132 },
    };
    static const size_t kept[] = { 2, 3, 4, 5 };
    UNUSED(state);
    struct region *region = new_region(2, "turns");
    struct trace_event event;
    struct recording_header head = recording_header_of(region);
    struct live_model *reader = live_model_new(region);
    struct recording *recording = recording_new(&head, 1 << 20, NS_PER_S);
    reader->model->recording = recording;
    for (size_t i = 0; i < COUNT(events); i++) trace_write(region_trace(region, 1), &events[i]);
    live_model_read(reader, NS_PER_S);
    assert_int_equal(recording_end(recording), COUNT(kept));
    for (size_t i = 0; i < COUNT(kept); i++) {
        assert_true(recording_event(recording, i, &event));
        assert_memory_equal(&event, &events[kept[i]], sizeof(event));
    }
    live_model_free(reader);
    recording_free(recording);
    region_close(region);
}

static void held_messages_are_sorted(void **state)
{
    UNUSED(state);
    struct region *region = new_region(3, "held");
    struct status_page page = { .held = 4 };
    struct process_page shown_process = { .pid = 1234, .alive = 1, .paused = 0, .starts = 1 };
    static const struct held_message held[] = {
        { 30, 1, 1, 1, 10, 1, 2, MESSAGE_APPEND_REQUEST, .flags = 0 },
        { 10, 1, 2, 1, 10, 3, 2, MESSAGE_APPEND_REQUEST, .flags = 0 },
        /* this message has an invalid sender */
        { 20, 1, 3, 1, 10, 200, 2, MESSAGE_APPEND_REQUEST, .flags = 0 },
        /* this message is for another peer */
        { 20, 1, 4, 1, 10, 1, 3, MESSAGE_APPEND_REQUEST, .flags = 0 },
        { 0, 1, 5, 1, 10, 1, 2, MESSAGE_APPEND_REQUEST, .flags = 0 }, /* a free slot */
    };
    latch_write(region_status_page(region, 2), &page, STATUS_PAGE_WORDS);
    latch_write(region_process_page(region, 2), &shown_process, PROCESS_PAGE_WORDS);
    for (uint32_t i = 0; i < COUNT(held); i++)
        latch_write(region_held_message(region, 2, i), &held[i], HELD_MESSAGE_WORDS);
    struct live_model *reader = live_model_new(region);
    struct model *model = reader->model;
    live_model_read(reader, real_now_ns());
    assert_int_equal(model->held_count, 2);
    assert_int_equal(model->held[0].sequence, 2);
    assert_int_equal(model->held[1].sequence, 1);
    live_model_free(reader);
    region_close(region);
}

static void dump_works_without_a_terminal(void **state)
{
    UNUSED(state);
    struct viz_options options = { .region = new_region(2, "dumped") };
    struct viz_dump dump = { .columns = 100, .rows = 30 };
    char *text = NULL;
    size_t size;
    FILE *file = open_memstream(&text, &size);
    assert_int_equal(viz_dump(&options, &dump, file), ERR_OK);
    fclose(file);
    assert_non_null(strstr(text, "dumped"));
    assert_non_null(strstr(text, "not started"));
    free(text);
    region_close(options.region);
}

/* The reader attaches after the leader is gone. The recording has several keyframes since then. */
static void leaderless_time_is_the_same_for_late_readers_and_replays(void **state)
{
    UNUSED(state);
    const struct trace_event events[] = {
        { 0, TRACE_STARTED, .self = 1 },
        { 200 * NS_PER_MS, TRACE_BECAME_LEADER, .self = 1, .term = 1 },
        { 1300 * NS_PER_MS, TRACE_BECAME_FOLLOWER, .self = 1, .term = 2 },
    };
    const struct trace_event later = { 2 * NS_PER_S, TRACE_TIMER_RESET, .self = 1, .term = 2 };
    struct region *region = new_region(3, "gap");
    struct recording_header header = recording_header_of(region);
    struct recording *recording = recording_new(&header, 0, 0);
    clock_start(region_clock(region), NS_PER_S, PPM);
    for (size_t i = 0; i < COUNT(events); i++) trace_write(region_trace(region, 1), &events[i]);
    struct live_model *reader = live_model_new(region);
    reader->model->recording = recording;
    live_model_read(reader, 3 * NS_PER_S);
    assert_int_equal(reader->model->cluster.leaderless_ns, 700 * NS_PER_MS);
    for (int i = 0; i < 100000; i++) recording_add(recording, &later, 0);
    struct model *past = recording_model(recording);
    recording_show(recording, recording_end(recording) - 1, past);
    assert_int_equal(past->cluster.leaderless_ns, 700 * NS_PER_MS);
    model_free(past);
    live_model_free(reader);
    recording_free(recording);
    region_close(region);
}

static void late_reader_has_a_commit_rate_and_marks_unknown_calls(void **state)
{
    UNUSED(state);
    struct region *region = new_region(3, "late");
    struct cluster_page page = { .load_on = 1, .load.samples = 100 };
    latch_write(region_cluster_page(region), &page, CLUSTER_PAGE_WORDS);
    clock_start(region_clock(region), NS_PER_S, PPM);
    for (uint64_t i = 1; i <= 100; i++) {
        struct trace_event commit = { i * 20 * NS_PER_MS, TRACE_COMMITTED, .self = 1, .index = i };
        trace_write(region_trace(region, 1), &commit);
    }
    struct live_model *reader = live_model_new(region);
    live_model_read(reader, 3 * NS_PER_S);
    assert_float_equal(reader->model->commits_per_s, 50, 0.001);
    struct view *view = new_view(reader->model, true);
    view_show_pane(view, PANE_NUMBERS);
    char *frame = frame_text(reader->model, view, 120, 40);
    assert_non_null(strstr(frame, "incomplete before 00:02"));
    free(frame);
    free(view);
    live_model_free(reader);
    region_close(region);
}

static bool shows_failure(struct live_model *reader, uint64_t now_ns)
{
    live_model_read(reader, now_ns);
    struct view *view = new_view(reader->model, true);
    char *frame = frame_text(reader->model, view, 80, 24);
    bool is_shown = strstr(frame, "UNSAFE") != NULL;

    assert_int_equal(strstr(frame, "not linearizable") != NULL, is_shown);
    assert_int_equal(strstr(frame, "! unsafe") != NULL, is_shown);
    free(frame);
    free(view);
    return is_shown;
}

static void verdict_waits_until_the_wrong_answer_has_arrived(void **state)
{
    UNUSED(state);
    struct region *region = new_region(3, "wrong");
    struct live_model *reader = live_model_new(region);
    uint64_t start_ns = real_now_ns();
    clock_start(region_clock(region), start_ns, PPM);
    assert_false(shows_failure(reader, start_ns));

    struct operation get = { .op = OPERATION_GET, .key = "x", .output = "old" };
    struct cluster_page page = { .violations = 1,
                                 .first_violation = VIOLATION(WRONG_ANSWER, .operations = { 1 }) };
    struct trace_event events[] = { history_event(&get, TRACE_CALLED, 1),
                                    history_event(&get, TRACE_ANSWERED, 1),
                                    violation_event(&page.first_violation) };
    latch_write(region_cluster_page(region), &page, CLUSTER_PAGE_WORDS);
    for (size_t i = 0; i < COUNT(events); i++) {
        events[i].time_ns = i + 1;
        trace_write(region_trace(region, SUPERVISOR), &events[i]);
    }

    /* the request and the answer each take one flight */
    uint64_t called_ns = start_ns + NS_PER_S;
    assert_false(shows_failure(reader, called_ns));
    assert_false(shows_failure(reader, called_ns + 2 * FLIGHT_NS - 1));
    assert_true(shows_failure(reader, called_ns + 2 * FLIGHT_NS));

    live_model_free(reader);
    region_close(region);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(frame_shows_the_content_of_a_region),
        cmocka_unit_test(restarted_leader_does_not_lead_before_it_publishes),
        cmocka_unit_test(many_events_do_not_hide_rare_ones),
        cmocka_unit_test(too_many_messages_are_omitted),
        cmocka_unit_test(headless_reader_records_every_message),
        cmocka_unit_test(full_load_is_busy_but_not_overloaded),
        cmocka_unit_test(stalled_reader_skips_nothing),
        cmocka_unit_test(repeated_reports_of_a_turn_are_omitted),
        cmocka_unit_test(leaderless_time_is_the_same_for_late_readers_and_replays),
        cmocka_unit_test(late_reader_has_a_commit_rate_and_marks_unknown_calls),
        cmocka_unit_test(verdict_waits_until_the_wrong_answer_has_arrived),
        cmocka_unit_test(held_messages_are_sorted)
    };
    const struct CMUnitTest last[] = { cmocka_unit_test(dump_works_without_a_terminal) };
    frames_open();
    int failed = cmocka_run_group_tests_name("regions", tests, NULL, NULL);
    frames_close();
    return failed + cmocka_run_group_tests_name("without a terminal", last, NULL, NULL);
}
