/* tests/viz/paint/viz_faults_test.c - the dashboard shows where a fault is, and what it causes. */
#include <stdlib.h>
#include <string.h>

#include "replay/model/entries.h"
#include "replay/model/replay.h"
#include "tests/harness/group.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"
#include "tests/harness/viz/stories.h"

static void lag_behind(struct model *model)
{
    model->commits_per_s = 100;
    for (uint32_t id = 1; id <= model->cluster.slots; id++) {
        struct status_page *page = &model->cluster.peer[id].page;
        page->last_index = page->durable_index = page->commit_index = id == 4 ? 944 : 1000;
    }
}

static void lag_at_full_speed(struct model *model)
{
    lag_behind(model);
    model->cluster.clock.rate_ppm = PPM;
}

/* The last 44 entries of peer 4 are from a term that the others do not have. */
static void diverge(struct model *model)
{
    struct status_page *page = &model->cluster.peer[4].page;
    lag_at_full_speed(model);
    page->commit_index = 900;
    page->term_runs[page->term_run_count].first_index = 901;
    page->term_runs[page->term_run_count++].term = 5;
}

static void delay_one_link(struct model *model)
{
    model->cluster.link[4][1].rule.delay_max_ns = 600 * NS_PER_MS;
}

static void cut_three_links(struct model *model)
{
    model->cluster.link[4][1].rule.cut = model->cluster.link[4][2].rule.cut = 1;
    model->cluster.link[5][3].rule.cut = 1;
}

static void delay_by_a_range(struct model *model)
{
    model->cluster.link[1][2].rule.delay_min_ns = 100 * NS_PER_MS;
    model->cluster.link[1][2].rule.delay_max_ns = 200 * NS_PER_MS;
}

static void commit_steadily(struct model *model)
{
    model->numbers.cell = NUMBER_CELLS;
    for (int i = 0; i < NUMBER_CELLS; i++)
        model->numbers.cells[i] = (struct number_cell){ .wait_us = 21000, .lag = 30 };
}

static void wait_for_a_leader(struct model *model)
{
    model->cluster.time_ns = 10 * NS_PER_S;
    model->cluster.page.load = (struct load_report){ .samples = 1, .latency_us = { 2300000 } };
    numbers_clear(&model->numbers);
    numbers_add_load(&model->numbers, &model->cluster);
    model->cluster.time_ns += NS_PER_S / 2;
    model->cluster.page.load.oldest_call_ns = model->cluster.time_ns;
    numbers_add_load(&model->numbers, &model->cluster);
}

static void lose_replies(struct model *model)
{
    for (uint64_t i = 0; i < 28; i++) {
        struct trace_event event;
        struct message_event message = { .time_ns = i * NS_PER_S,
                                         .event = TRACE_LOST_CUT,
                                         .from = 4 + i % 2,
                                         .to = 3,
                                         .kind = MESSAGE_APPEND_REPLY,
                                         .granted = true,
                                         .sequence = i,
                                         .term = 2,
                                         .prev_index = 2 };
        message_event_encode(&message, &event);
        model_event(model, &event, &model->cluster, i);
    }
}

static void repair_often(struct model *model)
{
    for (uint64_t i = 0; i < 12; i++) {
        struct trace_event event = { 3 * NS_PER_S + i * 100 * NS_PER_MS,
                                     TRACE_APPEND_REJECTED_SHORT,
                                     5,
                                     2,
                                     0,
                                     4,
                                     i + 1,
                                     i,
                                     0,
                                     0 };
        model_event(model, &event, &model->cluster, i);
    }
}

static void slow_down_disk(struct model *model)
{
    model->cluster.peer[4].control_page.slow_disk_ns = NS_PER_S;
}

static void spread_latencies(struct model *model)
{
    for (int i = 0; i < 10; i++) model->numbers.delivery_buckets[1][2][i] = 1 + 10 * (i == 9);
}

static void deliver_slowly(struct model *model)
{
    model->numbers.delivery_buckets[1][2][NUMBER_BUCKETS - 2] = 1;
    model->numbers.delivery_buckets[1][2][NUMBER_BUCKETS - 1] = 1;
}

static void stop_commits(struct model *model)
{
    model->commits_per_s = 0;
}

static void add_keys(struct model *model)
{
    static struct entry_texts texts = {
        .version[1] = 1,
        .state[1] = { 3, { { .text = "k2=a" }, { .text = "k10=b" }, { .text = "k1=c" } } }
    };
    model->texts = &texts;
}

static void kill_leader(struct model *model)
{
    model->cluster.peer[2].process.alive = 0;
}

static void send_to_dead_peer(struct model *model)
{
    struct trace_event event = { 0 };
    struct message_event message = {
        .event = TRACE_SENT, .kind = MESSAGE_APPEND_REQUEST, .from = 2, .to = 4, .term = 4
    };
    model->cluster.peer[4].process.alive = 0;
    message_event_encode(&message, &event);
    event.time_ns = model->cluster.time_ns;
    model->cluster.link[2][4].dropped = 0;
    numbers_event(&model->numbers, &event, &model->cluster);
}

static const struct fault_row {
    const char *name;
    void (*change)(struct model *model);
    const char *keys, *shown[3];
} fault_rows[] = {
    { "a follower that lags under load says how far", lag_behind, "", { " 56 behind", "1000" } },
    { "a conflict has its range of indexes", diverge, "", { " 901..944 conflict", "" } },
    { "the graphs say that they omit dead peers",
      kill_leader,
      "\xf8",
      { "only running peers", "" } },
    { "the graphs have labeled y-axes", commit_steadily, "\xf8", { "__+ 0  ", "+ 1 ms" } },
    { "the graphs name the key for a load",
      stop_commits,
      "\xf8",
      { "W starts a client load", " W load " } },
    { "the lanes explain their words",
      lose_replies,
      "\xf7z",
      { "vote? = RequestVote", "append, heartbeat, probe = AppendEntries", "ack = success" } },
    { "the peer pane sorts its keys", add_keys, "1\xf6jjj", { "3  k1=c  k2=a  k10=b", "" } },
    { "a dead leader has lost its volatile state",
      kill_leader,
      "2\xf6",
      { "dead, was leader", "lost; was commitIndex" } },
    { "messages to a dead peer are lost",
      send_to_dead_peer,
      "\xf4"
      "2ooo",
      { "last 2 s: 100% lost", "" } },
    { "the slowest bucket begins where the one before ends",
      deliver_slowly,
      "\xf4"
      "1o",
      { "< 1.048s", "> 1.048s" } },
    { "a slider names the only faulty link", delay_one_link, "\xfa", { " 600ms ", "only 4 > 1" } },
    { "under load, the log is one band per term",
      lag_at_full_speed,
      "",
      { " 56 behind", " term 4  " } },
    { "the sliders say which links the keys change",
      delay_one_link,
      "\xfa",
      { "keys ( and ) change drop rate on all links", "" } },
    { "the matrix shows a range of delays", delay_by_a_range, "\xf4", { " 100-200ms", "" } },
    { "graphs show the current value and a scale",
      commit_steadily,
      "\xf8",
      { "slowest commit  21.0 ms  ", "+ 25.0 ms", "peak            21.0 ms" } },
    { "a graph shows how long clients wait",
      wait_for_a_leader,
      "\xf8",
      { "slowest answer    2.3 s  ", " + 2.5 s", "call to answer" } },
    { "follower lag has a graph",
      commit_steadily,
      "\xf8",
      { "entries behind  ", "peak                 30" } },
    { "the lanes count repeated losses",
      lose_replies,
      "\xf7",
      { "4 > 3 ack up to 2, term 2: the link is cut x14",
        "5 > 3 ack up to 2, term 2: the link is cut x14" } },
    { "the events count recurring repairs",
      repair_often,
      "\xf2",
      { " 5 needs 12 log repairs in 1.1 s", "" } },
    { "the faults pane lists cut links", cut_three_links, "\xfa", { "cut links  4 > 1,2  5 > 3" } },
    { "the first line names a slow disk", slow_down_disk, "", { "Peer 4 has a slow disk.", "" } },
    { "link details keep all counters and the slowest messages",
      spread_latencies,
      "\xf4"
      "1o",
      { "in flight 0", "55.0%" } },
};

static void fault_is_shown_at_every_size(void **state)
{
    static const int sizes[][2] = { { 80, 24 }, { 120, 40 }, { 160, 50 }, { 200, 60 } };
    const struct fault_row *row = *state;
    struct model *model = scene_steady();
    row->change(model);
    state_derive(&model->cluster);
    struct view *view = new_view(model, true);
    type_keys(view, model, row->keys);
    for (size_t i = 0; i < COUNT(sizes); i++) {
        char *text = frame_text(model, view, sizes[i][0], sizes[i][1]);
        for (size_t j = 0; j < COUNT(row->shown) && row->shown[j] != NULL; j++)
            if (strstr(text, row->shown[j]) == NULL)
                fail_msg("no '%s' in\n%s", row->shown[j], text);
        free(text);
    }
    free(view);
    free(model);
}

static void active_links_come_first_and_the_rest_are_counted(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    for (uint32_t from = 1; from <= 5; from++)
        for (uint32_t to = 1; to <= 5; to++)
            model->cluster.link[from][to] = (struct model_link){ .sent = 9, .dropped = 1 };
    model->cluster.link[5][4].held = 1;
    type_keys(view, model, "\xf4");
    char *text = frame_text(model, view, 80, 24);
    const char *active = strstr(text, " 5 > 4 "), *idle = strstr(text, " 1 > 2 ");
    assert_true(active != NULL && idle != NULL && active < idle);
    assert_non_null(strstr(idle, " 17 more links (z zoom)"));
    free(text);
    free(view);
    free(model);
}

static void small_panes_count_the_rows_that_they_omit(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    type_keys(view, model, "2\xf6");
    char *text = frame_text(model, view, 80, 24);
    assert_non_null(strstr(text, " more rows (j scrolls down)"));
    free(text);
    for (uint32_t from = 1; from <= 4; from++)
        model->cluster.link[from][5] = (struct model_link){ .rule.cut = true, .dropped = 1 };
    model->cluster.link[4][5].held = 1;
    type_keys(view, model, "\xf4");
    model->cluster.link[5][1].rule.cut = true;
    text = frame_text(model, view, 80, 24);
    assert_non_null(strstr(text, " with faults (z zoom)"));
    assert_non_null(strstr(text, " 4 > 5 ")); /* idle links don't displace an active one */
    free(text);
    free(view);
    free(model);
}

static void load_key_starts_and_stops_the_load(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    for (int is_on = 0; is_on <= 1; is_on++) {
        model->cluster.page.load_on = is_on;
        keys_handle(view, model, false, 'W');
        assert_string_equal(view->outgoing, is_on ? "load off" : "load 50/s");
    }
    free(view);
    free(model);
}

static void numbers_name_the_longest_election(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    model->numbers.max_rounds = 3;
    type_keys(view, model, "\xf8");
    char *text = frame_text(model, view, 160, 50);
    assert_non_null(strstr(text, "the longest took 3 terms"));
    free(text);
    free(view);
    free(model);
}

static void header_shows_no_rate_while_the_clock_is_stopped(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    model->cluster.page.load_on = 1;
    for (uint32_t is_running = 0; is_running <= 1; is_running++) {
        model->cluster.clock.rate_ppm = is_running * PPM;
        char *text = frame_text(model, view, 200, 60);
        assert_int_equal(strstr(text, " commits/s") != NULL, is_running);
        free(text);
    }
    free(view);
    free(model);
}

static void numbers_add_up_the_counters_of_links_and_clients(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    wait_for_a_leader(model);
    model->cluster.page.load.failures = 7;
    model->numbers.load_samples = model->numbers.calls = 1;
    memset(model->cluster.link, 0, sizeof(model->cluster.link));
    model->cluster.link[2][1].dropped = 80;
    model->cluster.link[3][1].dropped = 9;
    type_keys(view, model, "\xf8");
    char *text = frame_text(model, view, 120, 40);
    assert_non_null(strstr(text, "messages lost           89"));
    assert_non_null(strstr(text, "calls that failed        7"));
    assert_non_null(strstr(text, "unanswered calls         1"));
    free(text);
    free(view);
    free(model);
}

static void shared_faults_are_stated_once(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    for (uint32_t from = 1; from <= 5; from++)
        for (uint32_t to = 1; to <= 5; to++)
            model->cluster.link[from][to].rule =
                (struct link_rule){ 10 * NS_PER_MS, 80 * NS_PER_MS, .loss_ppm = PPM / 4 };
    model->cluster.link[1][2].rule.dup_ppm = PPM / 10;
    state_derive(&model->cluster);
    for (int i = 0; i < 2; i++) {
        type_keys(view, model, i == 0 ? "1\xf4z" : "\xf6");
        char *text = frame_text(model, view, 160, 50);
        const char *shared = strstr(text, ": drop 25% delay 10ms..80ms");
        assert_non_null(shared);
        assert_ptr_equal(strstr(text, "drop 25%"), shared + 2);
        assert_null(strstr(shared + 3, "drop 25%"));
        assert_non_null(strstr(text, "  dup 10%"));
        free(text);
    }
    free(view);
    free(model);
}

static void one_way_cut_stays_marked_while_a_message_passes(void **state)
{
    UNUSED(state);
    struct replay replay =
        replay_open(record_faults("at 1s cut rest > 5\ntimeout 5\nwait 500us\n"));
    recording_show(replay.recording, recording_end(replay.recording) - 1, replay.model);
    char *text = frame_text(replay.model, replay.view, 120, 40);
    assert_non_null(strstr(text, "vote?"));
    assert_non_null(strstr(text, " cannot receive "));
    assert_non_null(strstr(text, "X one-way cut"));
    free(text);
    replay_close(&replay);
}

static void one_way_cut_of_a_labeled_peer_shows_its_direction(void **state)
{
    UNUSED(state);
    struct replay replay = replay_open(record_faults("at 1s cut rest > 5\nwait 1ms\n"));
    recording_show(replay.recording, recording_end(replay.recording) - 1, replay.model);
    char *text = frame_text(replay.model, replay.view, 120, 40);
    assert_non_null(strstr(text, " cannot receive "));
    assert_non_null(strstr(text, "-X<-"));
    free(text);
    replay_close(&replay);
}

int main(void)
{
    GROUP_TEST(one_way_cut_of_a_labeled_peer_shows_its_direction);
    GROUP_ROWS(fault_rows, name, fault_is_shown_at_every_size);
    GROUP_TEST(active_links_come_first_and_the_rest_are_counted);
    GROUP_TEST(small_panes_count_the_rows_that_they_omit);
    GROUP_TEST(load_key_starts_and_stops_the_load);
    GROUP_TEST(numbers_name_the_longest_election);
    GROUP_TEST(header_shows_no_rate_while_the_clock_is_stopped);
    GROUP_TEST(numbers_add_up_the_counters_of_links_and_clients);
    GROUP_TEST(shared_faults_are_stated_once);
    GROUP_TEST(one_way_cut_stays_marked_while_a_message_passes);
    frames_open();
    int failed = group_run("faults");
    frames_close();
    return failed;
}
