/* tests/viz/input/viz_past_test.c - the dashboard shows the past: keys that move through time, keys
 * that need a live cluster, and the timeline. */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/words/trace_text.h"
#include "ctl/save/saved_plan.h"
#include "replay/model/entries.h"
#include "replay/model/replay.h"
#include "tests/harness/event_lines.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/sample_recording.h"
#include "tests/harness/viz/scenes.h"
#include "tests/harness/wording.h"
#include "viz/input/commands.h"
#include "viz/page_saver.h"
#include "viz/view/past.h"

static void keys_move_to_the_past(void **state)
{
    UNUSED(state);
    struct recording *recording = sample_recording(0, 0);
    struct viz_options options = { 0 };
    struct model *live = recording_model(recording);
    struct trace_event event;
    live->recording = recording;
    recording_show(recording, UINT64_MAX, live);
    struct view *view = new_view(live, true);
    keys_handle(view, live, true, KEY_LEFT);
    assert_true(view->past);
    /* it is the last event that is no message */
    for (uint64_t at = view->at; recording_event(recording, at, &event); at++)
        assert_int_equal(trace_is_message(event.kind), at != view->at);
    type_keys(view, live, "<");
    assert_true(recording_event(recording, view->at, &event));
    assert_int_equal(event.kind, TRACE_BECAME_LEADER);
    uint64_t there = view->at;
    type_keys(view, live, "<>");
    assert_int_equal(view->at, there);
    type_keys(view, live, "{");
    assert_true(recording_event(recording, view->at, &event));
    assert_int_equal(trace_topic(event.kind), TOPIC_FAULT);
    type_keys(view, live, "3k");
    /* no command is sent; options.send is NULL, so calling it would crash */
    commands_send(view, live, &options);
    assert_true(view->message_is_error);
    keys_handle(view, live, true, KEY_HOME);
    assert_int_equal(view->at, 0);
    keys_handle(view, live, true, KEY_LEFT);
    assert_int_equal(view->at, 0);
    char *frame = frame_text(live, view, 80, 24);
    assert_non_null(strstr(frame, "PAST"));
    free(frame);
    keys_handle(view, live, true, KEY_END);
    assert_false(view->past);
    type_keys(view, live, "<:live\n");
    assert_false(view->past);

    static const char commands[] = "cluster 5 seed 3\nat 3s kill 1\n";
    recording_set_reproducer(recording, REPRODUCER_LOG, commands, strlen(commands));
    char line[512];
    snprintf(line, sizeof(line), ":save %s\n", sandbox_path("b.rec"));
    type_keys(view, live, line);
    commands_send(view, live, &(struct viz_options){ .write_plan = saved_plan_write });
    assert_int_equal(access(sandbox_path("b.plan"), R_OK), 0);
    assert_false(view->message_is_error);
    assert_int_equal(access(sandbox_path("b.rec"), R_OK), 0);
    free(view);
    model_free(live);
    recording_free(recording);
}

/* Type a command that saves a web page, and wait for its result. */
static void save_page(struct view *view, struct model *model, const char *name)
{
    char line[512];
    snprintf(line, sizeof(line), ":save %s\n", sandbox_path(name));
    type_keys(view, model, line);
    commands_send(view, model, &(struct viz_options){ 0 });
    page_saver_step(view, model->recording);
    assert_int_equal(wcsncmp(view->message, L"writing ", 8), 0); /* the call has not waited */
    WAIT_UNTIL((page_saver_step(view, model->recording), wcsncmp(view->message, L"writing ", 8)));
}

static void web_page_is_saved_in_the_background(void **state)
{
    UNUSED(state);
    struct recording *recording = sample_recording(0, 0);
    struct model *live = recording_model(recording);
    struct stat file;
    live->recording = recording;
    struct view *view = new_view(live, true);
    save_page(view, live, "a.html");
    assert_false(view->message_is_error);
    assert_int_equal(stat(sandbox_path("a.html"), &file), 0);
    assert_true(file.st_size > 50000);
    save_page(view, live, "missing/a.html");
    assert_true(view->message_is_error);
    assert_non_null(wcsstr(view->message, L"No such file"));
    /* no existing file is replaced */
    const char *refused[] = { sandbox_file("notes", "x"), sandbox_file("c.html", "x"),
                              sandbox_file("a.plan", "x") };
    for (size_t i = 0; i < COUNT(refused); i++) {
        snprintf(view->outgoing, sizeof(view->outgoing), "save %s", refused[i]);
        commands_send(view, live, &(struct viz_options){ 0 });
        assert_true(view->message_is_error);
        assert_true(stat(refused[i], &file) != 0 || file.st_size == 1);
    }
    /* quitting right after the command does not lose the page */
    snprintf(view->page_to_save, sizeof(view->page_to_save), "%s", sandbox_path("b.html"));
    char errors[1024] = "";
    FILE *stream = fmemopen(errors, sizeof(errors), "w");
    page_saver_finish(view, recording, stream);
    assert_int_equal(stat(sandbox_path("b.html"), &file), 0);
    assert_int_equal(ftell(stream), 0);
    /* nor does it hide an error */
    snprintf(view->page_to_save, sizeof(view->page_to_save), "%s", sandbox_path("missing/b.html"));
    page_saver_finish(view, recording, stream);
    fclose(stream);
    assert_non_null(strstr(errors, "No such file"));
    free(view);
    model_free(live);
    recording_free(recording);
}

/* Esc clears the selection, but the dashboard still shows the same moment. */
static void escape_does_not_move_in_time(void **state)
{
    UNUSED(state);
    struct recording *recording = sample_recording(0, 0);
    struct model *live = recording_model(recording);
    live->recording = recording;
    recording_show(recording, UINT64_MAX, live);
    struct view *view = new_view(live, true);
    type_keys(view, live, "2o<z");
    uint64_t there = view->at;
    assert_true(view->past);
    type_keys(view, live, "\033");
    assert_true(view->past);
    assert_int_equal(view->at, there);
    assert_int_equal(view->link_to, 0);
    assert_false(view->zoom);
    free(view);
    model_free(live);
    recording_free(recording);
}

static void jump_scrolls_to_the_current_event(void **state)
{
    UNUSED(state);
    static const char *const jumps[] = { "<", ">", "{", "}" };
    struct recording *recording = sample_recording(0, 0);
    struct model *model = recording_model(recording);
    model->recording = recording;
    recording_show(recording, UINT64_MAX, model);
    struct view *view = new_view(model, true);
    view->replay = true;
    for (size_t i = 0; i < COUNT(jumps); i++) {
        past_show(view, recording, recording_end(recording) / 2);
        view_show_pane(view, PANE_EVENTS);
        view->scroll_offset = 10;
        type_keys(view, model, jumps[i]);
        assert_int_equal(view->scroll_offset, 0);
        view_show_pane(view, PANE_PEER); /* this pane does not list events */
        view->scroll_offset = 10;
        type_keys(view, model, jumps[i]);
        assert_int_equal(view->scroll_offset, 10);
    }
    free(view);
    model_free(model);
    recording_free(recording);
}

/* A key that needs a live cluster shows an error immediately. It neither opens a prompt nor
 * prepares a command. */
static void recording_refuses_commands(void **state)
{
    UNUSED(state);
    static const char keys[] = "KrcZITHXPDLwmS\r()phx";
    struct recording *recording = sample_recording(0, 0);
    struct model *model = recording_model(recording);
    model->recording = recording;
    recording_show(recording, UINT64_MAX, model);
    struct view *view = new_view(model, true);
    view->replay = true;
    past_show(view, recording, 1000);
    for (const char *key = keys; *key != '\0'; key++) {
        keys_handle(view, model, false, (wint_t)*key);
        assert_true(view->message_is_error);
        assert_int_equal(wcsncmp(view->message, L"commands need a live cluster", 28), 0);
        assert_false(view->prompt.open);
        assert_string_equal(view->outgoing, "");
        view->message_is_error = false;
    }
    assert_int_equal(view->at, 1000);
    free(view);
    model_free(model);
    recording_free(recording);
}

static void exclamation_mark_shows_the_failure(void **state)
{
    UNUSED(state);
    struct recording *recording = sample_recording(0, 0);
    struct model *model = recording_model(recording);
    struct trace_event event = { .time_ns = recording_end_state(recording)->time_ns };
    model->recording = recording;
    recording_show(recording, 0, model);
    struct view *view = new_view(model, true);
    view->replay = true;
    past_show(view, recording, 1000);
    type_keys(view, model, "!");
    assert_int_equal(view->at, 1000); /* there is no failure yet */
    uint64_t failed = recording_end(recording);
    event.kind = TRACE_PLAN_FAILED;
    recording_add(recording, &event, 0);
    event.kind = TRACE_PAUSED;
    recording_add(recording, &event, 0);
    assert_int_equal(past_initial_position(recording), failed);
    type_keys(view, model, "!");
    assert_int_equal(view->at, failed);
    free(view);
    model_free(model);
    recording_free(recording);
}

/* Reads and frequent events do not push a write out of the event list. */
static void reads_do_not_push_out_a_write(void **state)
{
    UNUSED(state);
    enum { LATER = 10000 };
    struct recording_header head = { .slots = 3, .name = "writes" };
    struct recording *recording = recording_new(&head, 0, 0);
    for (uint64_t index = 1; index < LATER; index++) {
        struct preview_entry entry = { .index = index, .term = 1 };
        struct trace_event event = { .time_ns = index * NS_PER_MS, .kind = TRACE_PROPOSED };
        strcpy(entry.text, index == 1 ? "put early b" : "get early");
        add_entry_line(recording_texts(recording), 1, &entry);
        event.self = 1;
        event.term = 1;
        event.first_index = event.last_index = index;
        recording_add(recording, &event, 0);
    }
    struct model *model = recording_model(recording);
    model->recording = recording;
    model->texts = recording_texts(recording);
    recording_show(recording, UINT64_MAX, model);
    struct view *view = new_view(model, true);
    type_keys(view, model, "\xf2/put");
    char *frame = frame_text(model, view, 100, 30);
    assert_non_null(strstr(frame, "put early b"));
    past_show(view, recording, UINT64_MAX);
    type_keys(view, model, "\nf"); /* hide routine events, which include reads */
    keys_handle(view, model, true, KEY_LEFT);
    assert_int_equal(view->at, 0);
    free(frame);
    free(view);
    model_free(model);
    recording_free(recording);
}

static void candidates_do_not_push_out_a_fault(void **state)
{
    UNUSED(state);
    struct recording_header head = { .slots = 3, .name = "candidates" };
    struct recording *recording = recording_new(&head, 0, 0);
    struct trace_event event = { .time_ns = 1, .kind = TRACE_PAUSED, .other = 1 };
    recording_add(recording, &event, 0);
    for (uint64_t term = 1; term <= 100; term++) {
        event = (struct trace_event){
            .time_ns = term * NS_PER_S, .kind = TRACE_BECAME_CANDIDATE, .self = 2, .term = term
        };
        recording_add(recording, &event, 0);
    }
    struct model *model = recording_model(recording);
    model->recording = recording;
    recording_show(recording, UINT64_MAX, model);
    struct view *view = new_view(model, true);
    view_show_pane(view, PANE_EVENTS);
    char *frame = frame_text(model, view, 100, 30);
    assert_non_null(strstr(frame, "pause 1"));
    assert_non_null(find_worded(frame, "<<BECAME_CANDIDATE term=99>>"));
    assert_non_null(find_worded(frame, "<<BECAME_CANDIDATE term=100>>"));
    free(frame);
    free(view);
    model_free(model);
    recording_free(recording);
}

/* A split vote has a line in the event list, even if it is not in the newest blocks. */
static void split_vote_stays_in_the_event_list(void **state)
{
    UNUSED(state);
    enum { LATER = 10000 };
    static const struct {
        enum trace_kind kind;
        uint8_t self, other;
    } votes[] = { { TRACE_STARTED, 1, 0 },
                  { TRACE_STARTED, 2, 0 },
                  { TRACE_STARTED, 3, 0 },
                  { TRACE_STARTED, 4, 0 },
                  { TRACE_BECAME_CANDIDATE, 1, 0 },
                  { TRACE_BECAME_CANDIDATE, 2, 0 },
                  { TRACE_VOTE_REJECTION_RECEIVED, 1, 2 },
                  { TRACE_VOTE_REJECTION_RECEIVED, 2, 1 },
                  { TRACE_VOTE_REJECTION_RECEIVED, 1, 3 },
                  { TRACE_VOTE_REJECTION_RECEIVED, 2, 4 } };
    struct recording_header head = { .slots = 4, .name = "votes" };
    struct recording *recording = recording_new(&head, 0, 0);
    for (uint64_t i = 0; i < LATER; i++) {
        struct trace_event event = { .time_ns = i * NS_PER_MS, .kind = TRACE_APPLIED, .self = 1 };
        if (i < COUNT(votes)) {
            event.kind = (uint16_t)votes[i].kind;
            event.self = votes[i].self;
            event.other = votes[i].other;
        }
        event.term = 1;
        recording_add(recording, &event, 0);
    }
    struct model *model = recording_model(recording);
    model->recording = recording;
    recording_show(recording, UINT64_MAX, model);
    struct view *view = new_view(model, true);
    type_keys(view, model, "\xf2/split");
    char *frame = frame_text(model, view, 100, 30);
    assert_non_null(
        strstr(frame, "1,2 split the vote in term 1: none of them can get 3 of 4 votes"));
    free(frame);
    free(view);
    model_free(model);
    recording_free(recording);
}

static void dashboard_moves_to_a_typed_time(void **state)
{
    UNUSED(state);
    struct recording *recording = sample_recording(0, 0);
    struct model *model = recording_model(recording);
    struct trace_event event;
    model->recording = recording;
    recording_show(recording, 0, model);
    struct view *view = new_view(model, true);
    view->replay = true;
    past_show(view, recording, 0);
    type_keys(view, model, ":1.5s\n");
    assert_true(recording_event(recording, view->at + 1, &event));
    assert_true(event.time_ns > 3 * NS_PER_S / 2);
    assert_true(recording_event(recording, view->at, &event));
    assert_true(event.time_ns < 3 * NS_PER_S / 2 + NS_PER_MS);
    assert_string_equal(view->outgoing, "");
    free(view);
    model_free(model);
    recording_free(recording);
}

static void timeline_marks_neither_writes_nor_reads(void **state)
{
    UNUSED(state);
    static const char *const commands[] = { "put a b", "get a", "get a" };
    struct recording_header head = { .slots = 3, .name = "reads" };
    struct recording *recording = recording_new(&head, 0, 0);
    struct timeline timeline;
    for (uint64_t i = 0; i < COUNT(commands); i++) {
        struct preview_entry entry = { .index = i + 1, .term = 1 };
        strcpy(entry.text, commands[i]);
        add_entry_line(recording_texts(recording), 1, &entry);
        struct trace_event event = { .time_ns = i * NS_PER_S, .kind = TRACE_PROPOSED, .self = 1 };
        event.term = 1;
        event.first_index = event.last_index = entry.index;
        recording_add(recording, &event, 0);
    }
    past_timeline(recording, NS_PER_S, &timeline);
    assert_int_equal(timeline.count, COUNT(commands));
    for (size_t i = 0; i < COUNT(commands); i++)
        assert_int_equal(timeline.cells[i].faults.count, 0);
    recording_free(recording);
}

/* An isolated candidate starts new terms, but the timeline keeps showing the leader's. */
static void timeline_shows_the_term_of_the_leader(void **state)
{
    UNUSED(state);
    static struct timeline timeline;
    struct recording *recording = recording_new(&(struct recording_header){ .slots = 3 }, 0, 0);
    for (uint64_t term = 1; term <= 3; term++) {
        struct trace_event event = { .time_ns = term * NS_PER_S,
                                     .kind =
                                         term == 1 ? TRACE_BECAME_LEADER : TRACE_BECAME_CANDIDATE,
                                     .self = term == 1 ? 1 : 2,
                                     .term = term };
        recording_add(recording, &event, 0);
    }
    past_timeline(recording, NS_PER_S, &timeline);
    assert_true(timeline.cells[2].has_leader);
    assert_int_equal(timeline.cells[2].term, 1);
    recording_free(recording);
}

/* Peer 1 has an entry that can no longer be committed. But its client may send the write again, and
 * a recording does not say whether it will. */
static void past_does_not_report_writes_as_lost(void **state)
{
    UNUSED(state);
    static const struct preview_entry entries[] = {
        [1] = { .index = 16, .term = 4, .text = "put a b" },
        [3] = { .index = 16, .term = 5, .text = "noop" }
    };
    struct recording *recording = sample_recording(0, 0);
    struct model *model = scene_steady();
    model->recording = recording;
    for (uint32_t id = 1; id <= 3; id += 2) {
        struct status_page *page = &model->cluster.peer[id].page;
        page->last_index = 16;
        page->term_runs[page->term_run_count++] = (struct term_run){ 16, entries[id].term };
        add_entry_line(model->texts, id, &entries[id]);
    }
    model->cluster.peer[3].page.commit_index = 16;
    state_derive(&model->cluster);
    struct view *view = new_view(model, true);
    view->past = true;
    view->pane = PANE_LOG;
    char *frame = frame_text(model, view, 120, 40);
    assert_non_null(strstr(frame, "put a b")); /* the entry is still listed */
    assert_null(strstr(frame, "lost"));
    free(frame);
    free(view);
    free(model);
    recording_free(recording);
}

static void key_that_explains_an_election_is_shown(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    char *small = frame_text(model, view, 80, 24), *large = frame_text(model, view, 120, 40);
    assert_non_null(strstr(small, "v explain"));
    assert_non_null(strstr(large, "v explain"));
    free(small);
    free(large);
    free(view);
    free(model);
}

static void shortened_plan_step_keeps_its_command(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    struct trace_event event = { .time_ns = model->cluster.time_ns,
                                 .kind = TRACE_PLAN_STEP,
                                 .extra = 769 };
    event_set_line(&event, "delay 1116ms..3041ms on leader > rest");
    feed_add(&model->feed, &event);
    char *frame = frame_text(model, view, 120, 40);
    assert_non_null(find_worded(frame, "plan <<PLAN_STEP line=769 command='delay'>>"));
    free(frame);
    free(view);
    free(model);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(keys_move_to_the_past),
        IN_SANDBOX(web_page_is_saved_in_the_background),
        cmocka_unit_test(escape_does_not_move_in_time),
        cmocka_unit_test(jump_scrolls_to_the_current_event),
        cmocka_unit_test(recording_refuses_commands),
        cmocka_unit_test(exclamation_mark_shows_the_failure),
        cmocka_unit_test(reads_do_not_push_out_a_write),
        cmocka_unit_test(candidates_do_not_push_out_a_fault),
        cmocka_unit_test(split_vote_stays_in_the_event_list),
        cmocka_unit_test(dashboard_moves_to_a_typed_time),
        cmocka_unit_test(timeline_marks_neither_writes_nor_reads),
        cmocka_unit_test(past_does_not_report_writes_as_lost),
        cmocka_unit_test(timeline_shows_the_term_of_the_leader),
        cmocka_unit_test(shortened_plan_step_keeps_its_command),
        cmocka_unit_test(key_that_explains_an_election_is_shown),
    };
    GROUP_TESTS(tests);

    TESTS_IN(MEDIUM_RUN, "*");
    frames_open();
    int failed = group_run("viz_past");
    frames_close();
    return failed;
}
