/* tests/viz/viz_writes_test.c - the dashboard shows the outcome of the user's writes. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "check/history/history_event.h"
#include "tests/harness/group.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"
#include "viz/model/writes.h"

#define REPLY(outcome, line, answer) REPLY_TO(0, outcome, line, answer)
#define REPLY_TO(number, outcome, line, answer)                                                    \
    (&(struct command_reply){ COMMAND_##outcome, .operation = line, .operation_number = (number),  \
                              .text = answer })

#define TEXT_OF(spans) spans_text(&(spans), SPAN_ALL, (char[SPANS_BYTES]){ 0 }, SPANS_BYTES)

/* Append an entry of this term to the log of peer `id`. */
static void append(struct model *model, uint32_t id, uint64_t term)
{
    struct status_page *page = &model->cluster.peer[id].page;
    page->term_runs[page->term_run_count++] = (struct term_run){ ++page->last_index, term };
}

/* Undo that, as a new leader does when it reaches the peer. */
static void delete_last_entry(struct model *model, uint32_t id)
{
    struct status_page *page = &model->cluster.peer[id].page;
    page->term_run_count--;
    page->last_index--;
}

/* Type "put a b" for `peer`, or for the leader if that is 0. Its operation gets `number`. */
static void send_put(struct writes *writes, struct model *model, uint32_t number, uint8_t peer)
{
    char line[32] = "put a b";
    if (peer != 0) snprintf(line, sizeof(line), "put a b on %u", peer);
    writes_add(writes, model, line, peer);

    struct operation put = { .op = OPERATION_PUT, .key = "a", .value = "b" };
    struct trace_event call = history_event(&put, TRACE_CALLED, number);
    call.time_ns = model->cluster.time_ns;
    call.other = peer;
    model_observe(model, &call);
}

/* Let the clients' record say what the logs show of an operation. */
static void publish(struct model *model, uint32_t number, struct operation_entry entry)
{
    struct trace_event event = operation_entry_encode(number, entry);
    event.time_ns = model->cluster.time_ns;
    model_observe(model, &event);
}

/* Entry 16 of term 4, which peer 1 has appended. */
#define ENTRY(fate) ((struct operation_entry){ FATE_##fate, { .term = 4, .index = 16 }, 1 })

static const char *status_now(struct writes *writes, const struct model *model)
{
    static char text[SPANS_BYTES];
    writes_update(writes, model);
    return spans_text(&writes->write[0].status, SPAN_ALL, text, sizeof(text));
}

/* In each row, the user sends a write, and only peer 1 appends it. Then its fate becomes known. */
static const struct writes_row {
    const char *name;
    uint8_t peer; /* the peer that receives the write, or 0 if the client chooses it */
    enum entry_fate fate;
    const char *status;
} outcome_rows[] = {
    { "a replaced entry is lost", 1, FATE_REPLACED,
      "lost: a new leader replaced its uncommitted entry 16" },
    { "a committed entry is reported", 1, FATE_COMMITTED, "committed as entry 16" },
    { "an entry waits until it is committed", 1, FATE_OPEN,
      "waiting: entry 16 is on 1 of 5 peers, but needs 3" },
    { "another leader may get the write", 0, FATE_REPLACED,
      "waiting for a retry: entry 16 was replaced" },
};

static void outcome_of_write_is_shown(void **state)
{
    const struct writes_row *row = *state;
    struct model *model = scene_steady();
    struct writes writes = { 0 };
    const struct tracked_write *write = &writes.write[0];
    state_derive(&model->cluster);
    send_put(&writes, model, 1, row->peer);
    append(model, 1, 4);
    publish(model, 1, ENTRY(OPEN));
    writes_update(&writes, model);
    assert_false(write->visible); /* most writes are committed immediately */

    model->now_ns += NS_PER_S;
    assert_string_equal(status_now(&writes, model),
                        "waiting: entry 16 is on 1 of 5 peers, but needs 3");
    assert_true(write->visible);

    struct operation_entry entry = ENTRY(OPEN);
    entry.fate = row->fate;
    publish(model, 1, entry);
    if (row->fate == FATE_REPLACED) {
        assert_string_equal(status_now(&writes, model),
                            "entry 16 will be replaced: a new leader has committed without it");
        delete_last_entry(model, 1);
    }
    assert_string_equal(status_now(&writes, model), row->status);
    assert_true(write->visible);

    model->now_ns += 60 * NS_PER_S;
    writes_update(&writes, model);
    assert_int_equal(write->visible, strncmp(row->status, "waiting", 7) == 0);
    model_free(model);
}

static void wait_for_a_majority_ends_when_another_entry_takes_the_index(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct writes writes = { 0 };
    send_put(&writes, model, 1, 1);
    publish(model, 1, ENTRY(OPEN));
    append(model, 1, 5);
    assert_string_equal(status_now(&writes, model), "overwritten: peer 1 has another entry 16");
    model_free(model);
}

/* A beginner's node answers as soon as it has appended the entry. */
static void ok_is_not_called_committed(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct writes writes = { 0 };
    state_derive(&model->cluster);
    send_put(&writes, model, 1, 1);
    append(model, 1, 4);
    publish(model, 1, ENTRY(OPEN));
    writes_reply(&writes, model, REPLY_TO(1, DONE, "put a b on 1", "ok"));
    assert_string_equal(status_now(&writes, model), "ok");

    model->now_ns += NS_PER_S;
    assert_string_equal(status_now(&writes, model),
                        "ok, but not committed: entry 16 is on 1 of 5 peers, but needs 3");
    assert_true(writes.write[0].visible);

    publish(model, 1, ENTRY(REPLACED));
    assert_string_equal(status_now(&writes, model), "ok, but its entry 16 will be replaced");
    delete_last_entry(model, 1);
    assert_string_equal(status_now(&writes, model), "ok, but its entry 16 was replaced");
    assert_true(writes.write[0].is_lost);
    model_free(model);
}

/* The client gives up after a few seconds, although the entry may still be committed. */
static void write_stays_visible_when_its_client_gives_up(void **state)
{
    const struct command_reply *reply = REPLY_TO(1, FAILED, "put a b on 1", "no answer in time");
    UNUSED(state);
    struct model *model = scene_steady();
    struct writes writes = { 0 };
    send_put(&writes, model, 1, 1);
    append(model, 1, 4);
    publish(model, 1, ENTRY(OPEN));
    model->now_ns += NS_PER_S;
    writes_update(&writes, model);
    assert_true(writes_reply(&writes, model, reply));
    assert_string_equal(status_now(&writes, model),
                        "waiting: entry 16 is on 1 of 5 peers, but needs 3");
    assert_false(writes_reply(&writes, model, reply)); /* the reply to another write */

    for (uint32_t id = 2; id <= 3; id++) append(model, id, 4);
    assert_string_equal(status_now(&writes, model),
                        "waiting for a leader: entry 16 is on 3 of 5 peers");
    model->cluster.leader = 1;
    assert_string_equal(status_now(&writes, model),
                        "waiting for replies: entry 16 is on 3 of 5 peers");
    for (uint32_t id = 4; id <= 5; id++) append(model, id, 4);
    assert_string_equal(status_now(&writes, model),
                        "waiting for the commit: entry 16 is on 5 of 5 peers");
    publish(model, 1, ENTRY(COMMITTED));
    assert_string_equal(status_now(&writes, model), "no answer in time, but committed as entry 16");
    model_free(model);
}

/* The first leader has lost the entry, but the client has also sent the write to the next
 * leader. */
static void write_is_not_lost_if_another_leader_has_it(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct writes writes = { 0 };
    send_put(&writes, model, 1, 0);
    append(model, 1, 4);
    publish(model, 1, ENTRY(OPEN));
    model->now_ns += NS_PER_S;
    writes_update(&writes, model);
    assert_true(writes_reply(&writes, model, REPLY_TO(1, FAILED, "put a b", "no answer in time")));

    publish(model, 1, ENTRY(REPLACED));
    delete_last_entry(model, 1);
    assert_string_equal(status_now(&writes, model),
                        "no answer in time; the command may or may not take effect");
    assert_int_equal(writes.write[0].state, WRITE_UNANSWERED);

    struct operation_entry retry = { FATE_OPEN, { .term = 5, .index = 17 }, 3 };
    append(model, 3, 5);
    append(model, 3, 5);
    publish(model, 1, retry);
    assert_string_equal(status_now(&writes, model),
                        "waiting: entry 17 is on 1 of 5 peers, but needs 3");
    retry.fate = FATE_COMMITTED;
    publish(model, 1, retry);
    assert_string_equal(status_now(&writes, model), "no answer in time, but committed as entry 17");
    model_free(model);
}

/* The user sends the same write twice to a paused leader, which later commits only the second. */
static void write_can_be_committed_after_its_client_gives_up(void **state)
{
    static const char unanswered[] = "no answer in time; the command may or may not take effect";
    UNUSED(state);
    struct model *model = scene_steady();
    struct writes writes = { 0 };
    for (uint32_t i = 0; i <= 1; i++) {
        struct command_reply *reply = REPLY_TO(i + 1, FAILED, "put a b", "");
        snprintf(reply->text, sizeof(reply->text), "%s", unanswered);
        send_put(&writes, model, i + 1, 0);
        model->now_ns += NS_PER_S;
        writes_update(&writes, model);
        assert_true(writes_reply(&writes, model, reply));
        assert_int_equal(writes.write[i].state, WRITE_UNANSWERED);
    }

    publish(model, 2, ENTRY(COMMITTED));
    assert_string_equal(status_now(&writes, model), unanswered);
    assert_int_equal(writes.write[1].state, WRITE_DONE);
    assert_string_equal(TEXT_OF(writes.write[1].status),
                        "no answer in time, but committed as entry 16");
    model_free(model);
}

static void finished_writes_do_not_hide_a_coming_loss(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    struct writes *writes = &view->writes;
    send_put(writes, model, 1, 1);
    append(model, 1, 4);
    publish(model, 1, ENTRY(OPEN));
    model->now_ns += NS_PER_S;
    writes_update(writes, model);
    for (int i = 0; i < 4; i++) {
        model->now_ns += NS_PER_S;
        writes_add(writes, model, "put a e", 0);
        assert_true(writes_reply(writes, model, REPLY(DONE, "put a e", "ok")));
        writes_update(writes, model);
    }
    char *frame = frame_text(model, view, 120, 40);
    assert_non_null(strstr(frame, "a=e: ok"));
    free(frame);

    model->now_ns += NS_PER_S;
    publish(model, 1, ENTRY(REPLACED));
    delete_last_entry(model, 1);
    writes_update(writes, model);
    frame = frame_text(model, view, 120, 40);
    assert_non_null(strstr(frame, "a=b to peer 1: lost"));
    free(frame);
    free(view);
    model_free(model);
}

static void paused_leader_is_named(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct writes writes = { 0 };
    state_derive(&model->cluster);
    model->cluster.peer[2].process.paused = 1;
    writes_add(&writes, model, "put a b", 0);
    writes_update(&writes, model);
    assert_string_equal(TEXT_OF(writes.write[0].status), "waiting: leader 2 is paused");
    model_free(model);
}

static void reply_is_shown_in_the_row_of_its_write(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct writes writes = { 0 };
    for (int slow = 0; slow <= 1; slow++) {
        writes_add(&writes, model, "put a b", 0);
        model->now_ns += slow * NS_PER_S;
        writes_update(&writes, model);
        assert_int_equal(
            writes_reply(&writes, model, REPLY(FAILED, "put a b", "no leader was found in time")),
            slow);
    }
    assert_string_equal(TEXT_OF(writes.write[1].status), "no leader was found in time");
    model_free(model);
}

static void follower_names_its_leader(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct writes writes = { 0 };
    writes_add(&writes, model, "put a b on 1", 1);
    assert_true(writes_reply(&writes, model,
                             REPLY(NOT_LEADER, "put a b on 1", "the peer is not the leader")));
    assert_non_null(strstr(TEXT_OF(writes.write[0].status), "try \"on 2\""));
    model_free(model);
}

static void fast_write_is_shown_next_to_a_waiting_one(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct writes writes = { 0 };
    writes_add(&writes, model, "put a b on 1", 1);
    model->now_ns += NS_PER_S;
    writes_update(&writes, model);
    writes_add(&writes, model, "put a c on 2", 2);
    assert_true(writes_reply(&writes, model, REPLY(DONE, "put a c on 2", "ok")));
    model_free(model);
}

/* The status row has room for two writes. After a partition, the oldest write is lost last. */
static void write_that_changed_last_is_shown(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    view->writes =
        (struct writes){ .next = 3,
                         .write = { { .line = "put a lost", .visible = true, .changed_ns = 9 },
                                    { .line = "put a old", .visible = true, .changed_ns = 2 },
                                    { .line = "put a kept", .visible = true, .changed_ns = 5 } } };
    char *text = frame_text(model, view, 80, 24);
    assert_non_null(strstr(text, "\n a=lost:\n ? help"));
    free(text);
    free(view);
    model_free(model);
}

static void status_that_does_not_fit_ends_with_an_ellipsis(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    const char *status = "waiting: peer 4 is not the leader";
    view->writes.write[0] = (struct tracked_write){ .line = "get x on 4", .visible = true };
    spans_either(&view->writes.write[0].status, SPAN_WHY, status, status);

    char *text = frame_text(model, view, 40, 24);
    assert_non_null(strstr(text, " get x on 4: waiting: peer 4 is not th>\n"));
    free(text);
    free(view);
    model_free(model);
}

static void loss_wins_a_tie_and_offers_v(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    struct tracked_write *write = view->writes.write;
    write[0] = (struct tracked_write){ .line = "put a 1 on 1", .visible = true, .is_lost = true };
    write[1] =
        (struct tracked_write){ .line = "put a 2 on 3", .visible = true, .state = WRITE_DONE };
    spans_either(&write[0].status, SPAN_WHY, "lost for a long reason", "lost");
    spans_either(&write[1].status, SPAN_WHY, "committed as entry 5", "committed");

    char *text = frame_text(model, view, 80, 24);
    assert_non_null(strstr(text, "\n a=1 to peer 1: lost for a long reason  "));
    assert_non_null(strstr(text, " v explain\n"));
    free(text);
    free(view);
    model_free(model);
}

static void outcome_of_a_write_replaces_the_message(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    send_put(&view->writes, model, 1, 1);
    append(model, 1, 4);
    publish(model, 1, ENTRY(OPEN));
    model->now_ns += NS_PER_S;
    view_show_message(view, true, "All links work again.");
    commands_track_writes(view, model);
    assert_int_not_equal(view->message[0], L'\0');
    publish(model, 1, ENTRY(COMMITTED));
    commands_track_writes(view, model);
    assert_int_equal(view->message[0], L'\0');
    free(view);
    model_free(model);
}

static bool reply_ok(void *context, struct command_reply *reply)
{
    UNUSED(context);
    *reply = (struct command_reply){ COMMAND_DONE, .operation = "put a b", .text = "ok" };
    return true;
}

static bool accept_command(void *context, const char *line, char *answer, size_t size)
{
    UNUSED(context);
    snprintf(answer, size, "%s", line);
    return true;
}

static bool reply_stopped(void *context, struct command_reply *reply)
{
    UNUSED(context);
    *reply = (struct command_reply){ COMMAND_EXECUTED, VERB_RATE, .text = "clock stopped" };
    return true;
}

static void clock_keys_keep_the_result_of_a_write(void **state)
{
    const struct viz_options clock = { .send = accept_command, .receive = reply_stopped };
    UNUSED(state);
    for (int slow = 0; slow <= 1; slow++) {
        struct model *model = scene_steady();
        struct view *view = new_view(model, true);
        writes_add(&view->writes, model, "put a b", 0);
        view->writes.write[0].visible = slow;
        view->replies_pending = 1;
        commands_show_replies(view, model, &(struct viz_options){ .receive = reply_ok });
        type_keys(view, model, " ");
        assert_string_equal(view->outgoing, "rate 0");
        commands_send(view, model, &clock);
        commands_show_replies(view, model, &clock);
        char *frame = frame_text(model, view, 80, 24);
        assert_non_null(strstr(frame, "a=b: ok"));
        free(frame);
        free(view);
        free(model);
    }
}

/* A fast write has a message instead of a row in the list of writes. */
static void fast_and_slow_writes_look_alike(void **state)
{
    char *frames[2];
    UNUSED(state);
    for (int slow = 0; slow <= 1; slow++) {
        struct model *model = scene_steady();
        struct view *view = new_view(model, true);
        view->theme.scheme = VIZ_256;
        writes_add(&view->writes, model, "put a b", 0);
        view->writes.write[0].visible = slow;
        view->replies_pending = 1;
        commands_show_replies(view, model, &(struct viz_options){ .receive = reply_ok });
        assert_int_equal(view->message[0] == L'\0', slow);
        frames[slow] = frame_colors(model, view, 80, 24);
        free(view);
        free(model);
    }
    assert_string_equal(frames[0], frames[1]);
    free(frames[0]);
    free(frames[1]);
}

static void settled_writes_are_dismissed_unless_one_waits(void **state)
{
    UNUSED(state);
    struct writes writes = { .write = { { .line = "put a 1", .visible = true },
                                        { .line = "put a 2", .visible = true } } };
    writes.write[1].state = WRITE_DONE;
    writes_dismiss(&writes);
    assert_true(writes.write[0].visible && writes.write[1].visible);
    writes.write[0].state = WRITE_FAILED;
    writes_dismiss(&writes);
    assert_false(writes.write[0].visible || writes.write[1].visible);
}

static void write_waits_for_a_failed_disk(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct writes writes = { 0 };
    state_derive(&model->cluster);
    send_put(&writes, model, 1, 2);
    for (uint32_t id = 1; id <= 3; id++) append(model, id, 4);
    publish(model, 1, (struct operation_entry){ FATE_OPEN, { .term = 4, .index = 16 }, 2 });
    model->cluster.peer[2].page.disk_errno = EIO;
    model->now_ns += NS_PER_S;
    writes_update(&writes, model);
    assert_string_equal(TEXT_OF(writes.write[0].status),
                        "waiting for a disk: entry 16 is on 2 of 5 peers, but needs 3");
    model->cluster.peer[3].control_page.slow_disk_ns = NS_PER_S;
    writes_update(&writes, model);
    assert_string_equal(TEXT_OF(writes.write[0].status),
                        "waiting for a disk: entry 16 is on 1 of 5 peers, but needs 3");
    model->cluster.peer[3].page.durable_index = 16;
    model->cluster.peer[2].process.alive = false;
    writes_update(&writes, model);
    assert_string_equal(TEXT_OF(writes.write[0].status),
                        "waiting: entry 16 is on 2 of 5 peers, but needs 3");
    model_free(model);
}

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(write_stays_visible_when_its_client_gives_up),
        cmocka_unit_test(write_is_not_lost_if_another_leader_has_it),
        cmocka_unit_test(write_can_be_committed_after_its_client_gives_up),
        cmocka_unit_test(wait_for_a_majority_ends_when_another_entry_takes_the_index),
        cmocka_unit_test(ok_is_not_called_committed),
        cmocka_unit_test(follower_names_its_leader),
        cmocka_unit_test(fast_write_is_shown_next_to_a_waiting_one),
        cmocka_unit_test(status_that_does_not_fit_ends_with_an_ellipsis),
        cmocka_unit_test(loss_wins_a_tie_and_offers_v),
        cmocka_unit_test(outcome_of_a_write_replaces_the_message),
        cmocka_unit_test(paused_leader_is_named),
        cmocka_unit_test(clock_keys_keep_the_result_of_a_write),
        cmocka_unit_test(finished_writes_do_not_hide_a_coming_loss),
        cmocka_unit_test(fast_and_slow_writes_look_alike),
        cmocka_unit_test(settled_writes_are_dismissed_unless_one_waits),
        cmocka_unit_test(write_that_changed_last_is_shown),
        cmocka_unit_test(reply_is_shown_in_the_row_of_its_write),
        cmocka_unit_test(write_waits_for_a_failed_disk),
    };
    GROUP_ROWS(outcome_rows, name, outcome_of_write_is_shown);
    GROUP_TESTS(others);
    frames_open();
    int failed = group_run("writes");
    frames_close();
    return failed;
}
