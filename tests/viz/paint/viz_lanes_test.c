/* tests/viz/paint/viz_lanes_test.c - which rows the lanes pane shows for messages, and their
 * colors. */
#include <stdlib.h>
#include <string.h>

#include "tests/harness/group.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"

#include "base/words/trace_text.h"
#include "tests/harness/event_lines.h"
#include "tests/harness/viz/stories.h"
#include "tests/harness/wording.h"
#include "viz/paint/panes/space_time_cells.h"

/* An event of an append request from leader 2. The request that is sent after n ms has entry n. */
struct step {
    uint32_t event, to, sent_ms, ms;
};
#define SENT(to, ms) { TRACE_SENT, to, ms, ms }
#define CUT(to, ms) { TRACE_LOST_CUT, to, ms, ms }
#define ARRIVED(to, sent_ms, ms) { TRACE_RECEIVED, to, sent_ms, ms }

static const struct message_row {
    const char *name;
    struct step steps[10];
    const char *lines[4]; /* the beginning of each row, after the time */
} message_rows[] = {
    { "a prompt message has one row",
      { SENT(1, 1), ARRIVED(1, 1, 11) },
      { "<---o   |   |   |  2 > 1 append 1, term 4                  10.0 ms" } },
    { "the sending of a broadcast lists the messages in flight",
      { SENT(1, 1), SENT(3, 1), ARRIVED(1, 1, 11) },
      { "|   o   |   |   |  2 > 3 append 1", "<---o   |   |   |  2 > 1 append 1" } },
    { "a delayed message has two rows",
      { SENT(1, 1), ARRIVED(1, 1, 51) },
      { "|   o   |", "<---o   |   |   |  2 > 1 append 1, term 4                  50.0 ms" } },
    { "an overtaken message has two rows",
      { SENT(1, 1), SENT(1, 2), ARRIVED(1, 2, 3), ARRIVED(1, 1, 4) },
      { "|   o   |   |   |  2 > 1 append 1", "<---o   |   |   |  2 > 1 append 2",
        "<---o   |   |   |  2 > 1 append 1" } },
    { "broadcasts on cut links share a row",
      { SENT(1, 1), SENT(3, 1), SENT(5, 1), CUT(1, 1), CUT(3, 1), CUT(5, 1), SENT(1, 2),
        CUT(1, 2) },
      { "|X--o--X+---+--X|  2 > 1,3,5 append 2, term 4: the link is cut x2" } },
};

static struct model *empty_lanes(void)
{
    struct model *model = scene_steady();
    state_derive(&model->cluster);
    model->space_time.rows = 0;
    model->cluster.peer[2].page.term_run_count = 1; /* all entries are of the leader's term */
    model->cluster.peer[2].page.term_runs[0].term = 4;
    return model;
}

static void add_step(struct model *model, struct step step)
{
    struct trace_event event;
    struct message_event message = { .time_ns = step.ms * NS_PER_MS,
                                     .event = step.event,
                                     .from = 2,
                                     .to = (uint8_t)step.to,
                                     .kind = MESSAGE_APPEND_REQUEST,
                                     .count = 1,
                                     .sequence = step.sent_ms,
                                     .term = 4,
                                     .prev_index = step.sent_ms - 1,
                                     .detail =
                                         step.event == TRACE_SENT ? 0 : step.sent_ms * NS_PER_MS };
    message_event_encode(&message, &event);
    model_event(model, &event, &model->cluster, 0);
}

static void assert_rows(const struct model *model, const char *const *lines)
{
    enum { FIRST_LANE = 13 };
    struct view *view = new_view(model, true);
    type_keys(view, model, "\xf7");
    char *frame = frame_text(model, view, 80, 24);
    const char *line = strchr(strstr(frame, " arrived "), '\n') + 1;
    for (; *lines != NULL; lines++, line = strchr(line, '\n') + 1)
        if (strncmp(line + FIRST_LANE, *lines, strlen(*lines)) != 0)
            fail_msg("no '%s' in\n%s", *lines, frame);
    if (*line != '\n') fail_msg("too many rows in\n%s", frame);
    free(frame);
    free(view);
}

static void messages_have_their_rows(void **state)
{
    const struct message_row *row = *state;
    struct model *model = empty_lanes();
    for (const struct step *step = row->steps; step->to != 0; step++) add_step(model, *step);
    assert_rows(model, row->lines);
    free(model);
}

static void message_that_outlives_its_sender_has_two_rows(void **state)
{
    UNUSED(state);
    struct model *model = empty_lanes();
    add_step(model, (struct step)SENT(1, 1));
    model->cluster.peer[2].process.alive = false;
    add_step(model, (struct step)ARRIVED(1, 1, 2));
    assert_rows(model, (const char *[]){ "|   o   |", "<---o   |", NULL });
    free(model);
}

static void loss_that_causes_a_rejection_outlasts_routine_rows(void **state)
{
    UNUSED(state);
    struct model *model = empty_lanes();
    struct view *view = new_view(model, true);
    struct trace_event rejection = { .time_ns = 9 * NS_PER_MS,
                                     .kind = TRACE_APPEND_REJECTED_SHORT,
                                     .self = 1,
                                     .other = 2,
                                     .term = 4,
                                     .prev_index = 8,
                                     .last_index = 6 };
    for (uint32_t ms = 7; ms <= 8; ms++)
        add_step(model, (struct step){ TRACE_LOST_LOSS, 1, ms, ms });
    struct trace_event back_off = { rejection.time_ns, TRACE_BACKED_OFF, 2, 1, .term = 4,
                                    .old_index = 99,   .new_index = 7 };
    for (; rejection.prev_index < 28; rejection.prev_index++) {
        model_event(model, &rejection, &model->cluster, 0);
        if (rejection.prev_index == 8) model_event(model, &back_off, &model->cluster, 0);
    }
    model->commits_per_s = 200;
    for (uint32_t ms = 10; ms < 10 + SPACE_TIME_ROWS; ms++)
        add_step(model, (struct step)ARRIVED(3, ms, ms));
    type_keys(view, model, "\xf7");
    char *frame = frame_text(model, view, 80, 24);
    assert_non_null(strstr(frame, "2 > 1 append 7, term 4: lost"));
    assert_null(strstr(frame, "2 > 1 append 8"));
    /* the folded rejections stay above their effect */
    assert_phrases(frame, (const char *[]){ "<<APPEND_REJECTED_SHORT prev_index=8>> x20",
                                            "<<BACKED_OFF old_index=99 new_index=7>>", NULL });
    free(frame);
    free(view);
    free(model);
}

static void lost_write_and_its_causes_outlast_a_load(void **state)
{
    UNUSED(state);
    struct model *model = empty_lanes();
    struct view *view = new_view(model, true);
    struct trace_event call = { .kind = TRACE_CALLED };
    for (int i = 0; i < 20; i++) {
        event_set_line(&call, i < 19 ? "put k1 \"c1-1;\"" : "put a 1");
        model_event(model, &call, &model->cluster, 0);
    }
    for (uint32_t ms = 1; ms < 10 + SPACE_TIME_ROWS; ms++) {
        struct trace_event effect = { ms * NS_PER_MS, TRACE_STEPPED_DOWN, 1, 2, .term = 4 };
        add_step(model, (struct step)ARRIVED(1, ms, ms));
        if (ms != 5) continue;
        model_event(model, &effect, &model->cluster, 0);
        effect.kind = TRACE_TRUNCATED;
        effect.first_index = effect.last_index = 4;
        model_event(model, &effect, &model->cluster, 0);
    }
    model->commits_per_s = 200;
    type_keys(view, model, "\xf7");
    char *frame = frame_text(model, view, 120, 40);
    assert_non_null(find_worded(frame, "<<CALLED operation='put a 1'>>"));
    assert_null(strstr(frame, "calls put k1"));
    assert_non_null(strstr(frame, "2 > 1 append 1,"));
    assert_null(strstr(frame, "2 > 1 append 5,"));
    assert_non_null(strstr(frame, "2 > 1 append 4,"));
    free(frame);
    free(view);
    free(model);
}

static void routine_loss_has_the_colors_of_an_arrival(void **state)
{
    UNUSED(state);
    static const struct step steps[] = { CUT(5, 1), ARRIVED(5, 1, 1) };
    char *colors[COUNT(steps)];
    for (size_t i = 0; i < COUNT(steps); i++) {
        struct model *model = empty_lanes();
        struct view *view = new_view(model, true);
        view->theme = theme_choose(VIZ_256, true);
        add_step(model, steps[i]);
        type_keys(view, model, "\xf7");
        colors[i] = frame_colors(model, view, 80, 24);
        free(view);
        free(model);
    }
    assert_memory_equal(colors[0] + 11 * 81, colors[1] + 11 * 81, 40); /* the first row */
    free(colors[0]);
    free(colors[1]);
}

static void stale_leader_has_its_own_color(void **state)
{
    UNUSED(state);
    struct lane_cell cells[5];
    struct model *model = empty_lanes();
    add_step(model, (struct step)ARRIVED(1, 1, 1));
    model->cluster.peer[5].page.role = LEADER;
    model->cluster.peer[5].page.term = 3;
    add_step(model, (struct step)ARRIVED(1, 2, 2));
    space_time_cells(space_time_row_at(&model->space_time, 0), 5, 1, INK_PLAIN, cells);
    assert_int_equal(cells[4].ink, INK_STALE_LEADER);
    free(model);
}

static void add_message(struct model *model, struct message_event message)
{
    struct trace_event event;
    message.term = 4;
    message_event_encode(&message, &event);
    model_event(model, &event, &model->cluster, 0);
}

/* Return the number of acks in the lanes. Each one must follow its request. */
static int count_round_trips(const struct model *model)
{
    struct view *view = new_view(model, true);
    type_keys(view, model, "\xf7");
    char *frame = frame_text(model, view, 116, 41), request[32];
    int count = 0;
    for (const char *ack = frame; (ack = strstr(ack + 1, "ack up to ")) != NULL; count++) {
        snprintf(request, sizeof(request), "append %d,", atoi(ack + strlen("ack up to ")));
        assert_non_null(memmem(frame, (size_t)(ack - frame), request, strlen(request)));
    }
    assert_null(find_worded(frame, "<<APPLIED>>"));
    free(frame);
    free(view);
    return count;
}

static void round_trips_get_half_of_a_stopped_or_old_pane(void **state)
{
    UNUSED(state);
    struct model *model = empty_lanes();
    struct trace_event event = { .kind = TRACE_BECAME_LEADER, .self = 2, .term = 4 };
    model_event(model, &event, &model->cluster, 0);
    event.kind = TRACE_APPLIED;
    for (uint32_t ms = 1; ms < 50; ms++) {
        add_step(model, (struct step)ARRIVED(1, ms, ms));
        add_message(model, (struct message_event){ ms * NS_PER_MS, TRACE_RECEIVED, 1, 2,
                                                   MESSAGE_APPEND_REPLY, true, .count = 1,
                                                   .prev_index = ms - 1, .detail = ms });
        for (int i = 0; i < 3; i++) model_event(model, &event, &model->cluster, 0);
    }
    add_step(model, (struct step)ARRIVED(1, 50, 50));
    model->commits_per_s = 200;
    model->cluster.time_ns = NS_PER_S;
    assert_int_equal(count_round_trips(model), 3);
    model->cluster.time_ns = 20 * NS_PER_S;
    assert_int_equal(count_round_trips(model), 5);
    model->cluster.time_ns = NS_PER_S;
    model->commits_per_s = 0;
    model->cluster.clock.rate_ppm = 0;
    model->cluster.page.load_on = 1;
    assert_int_equal(count_round_trips(model), 5);
    free(model);
}

static void probe_is_not_called_a_heartbeat(void **state)
{
    UNUSED(state);
    struct model *model = empty_lanes();
    struct trace_event event = { 5, TRACE_BACKED_OFF, 2, 1, .term = 4 };
    event.old_index = 9;
    event.new_index = 4;
    model_event(model, &event, &model->cluster, 0);
    struct message_event empty = {
        6, TRACE_RECEIVED, 2, 1, MESSAGE_APPEND_REQUEST, .prev_index = 3
    };
    for (empty.detail = 4; empty.detail <= 5; empty.detail++) add_message(model, empty);
    empty.prev_index = 8;
    add_message(model, empty);
    assert_rows(model, (const char *[]){ "|   *", "<---o   |   |   |  2 > 1 heartbeat",
                                         "<---o   |   |   |  2 > 1 probe, term 4\n",
                                         "|   H   |   |   |    (prevLogIndex 3, prevLogTerm 0)",
                                         "<---o   |   |   |  2 > 1 heartbeat", NULL });
    free(model);
}

static void assert_lanes_contain(const struct model *model, const char *keys, const char *text)
{
    struct view *view = new_view(model, true);
    type_keys(view, model, keys);
    char *frame = frame_text(model, view, 120, 40);
    if (find_worded(frame, text) == NULL) fail_msg("no '%s' in\n%s", text, frame);
    free(frame);
    free(view);
}

static void request_names_the_terms_of_older_entries(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    char exported[128];
    state_derive(&model->cluster);
    add_step(model, (struct step)SENT(1, 4));
    assert_lanes_contain(model, "\xf7", "2 > 1 append 4 of term 2, in term 4");
    space_time_text(space_time_row_at(&model->space_time, 0), exported, sizeof(exported));
    assert_string_equal(exported, "2 > 1 append 4, term 4");
    add_message(model, (struct message_event){ .event = TRACE_SENT,
                                               .from = 2,
                                               .to = 3,
                                               .kind = MESSAGE_APPEND_REQUEST,
                                               .prev_index = 7,
                                               .count = 2 });
    assert_lanes_contain(model, "\xf7", "2 > 3 append 8..9 of terms 2..4, in term 4");
    model->cluster.peer[2].page.term = 5; /* the log may have changed since the request */
    add_step(model, (struct step)ARRIVED(3, 5, 6));
    assert_lanes_contain(model, "\xf7", "2 > 3 append 5, term 4");
    free(model);
}

static void zoom_keeps_the_format_of_flight_times(void **state)
{
    UNUSED(state);
    struct model *model = empty_lanes();
    add_message(model, (struct message_event){ .event = TRACE_RECEIVED,
                                               .from = 2,
                                               .to = 3,
                                               .kind = MESSAGE_APPEND_REQUEST,
                                               .time_ns = 61 * NS_PER_US });
    assert_lanes_contain(model, "\xf7", "  61 us");
    assert_lanes_contain(model, "\xf7z", "term 4, 61 us");
    free(model);
}

static void call_is_marked_until_its_answer_arrives(void **state)
{
    UNUSED(state);
    struct model *model = empty_lanes();
    struct trace_event event = {
        .time_ns = model->cluster.time_ns, .kind = TRACE_CALLED, .other = 1, .extra = 1
    };
    model->commits_per_s = 0;
    event_set_line(&event, "put x old");
    model_event(model, &event, &model->cluster, 0);
    numbers_event(&model->numbers, &event, &model->cluster);
    assert_lanes_contain(model, "\xf7", "<<CALLED operation='put x old' operation_number=1>>  ");
    assert_lanes_contain(model, "\xf7", "o---->  ");
    model->cluster.time_ns += NS_PER_S;
    assert_lanes_contain(model, "\xf7",
                         "<<CALLED operation='put x old' operation_number=1>>: no answer");
    event.kind = TRACE_ANSWERED;
    numbers_event(&model->numbers, &event, &model->cluster);
    assert_lanes_contain(model, "\xf7", "<<CALLED operation='put x old' operation_number=1>>  ");
    free(model);
}

static void lost_write_has_the_same_name_in_every_pane(void **state)
{
    UNUSED(state);
    struct model *model = empty_lanes();
    struct view *view = new_view(model, true);
    struct trace_event call = { .time_ns = model->cluster.time_ns, .kind = TRACE_CALLED };
    model->commits_per_s = 0;
    for (call.extra = 1; call.extra <= 2; call.extra++) {
        event_set_line(&call, call.extra == 1 ? "put x 1" : "put x 2");
        model_observe(model, &call);
        model_event(model, &call, &model->cluster, 0);
        numbers_event(&model->numbers, &call, &model->cluster);
    }
    struct trace_event replaced =
        operation_entry_encode(2, (struct operation_entry){ FATE_REPLACED, { 1, 3 }, 1 });
    model->cluster.time_ns += NS_PER_S;
    model_observe(model, &replaced);
    static const char *const rows[][2] = {
        { "\xf7", "<<CALLED operation='put x 1' operation_number=1>>: no answer" },
        { "\xf7", "put x 2: lost" },
        { "z",
          "<<CALLED operation='put x 2' operation_number=2>>: lost (the client got no answer)" },
        { "\xf8", "unanswered calls         2  including 1 lost write" },
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        type_keys(view, model, rows[i][0]);
        char *frame = frame_text(model, view, 200, 50);
        if (find_worded(frame, rows[i][1]) == NULL) fail_msg("no '%s' in\n%s", rows[i][1], frame);
        free(frame);
    }
    free(view);
    model_free(model);
}

/* Each effect follows the first of three messages. A load then fills the lanes. */
static void message_that_changes_a_role_or_term_is_always_shown(void **state)
{
    UNUSED(state);
    static const struct {
        uint16_t effect;
        uint8_t kind;
        const char *shown; /* the start of the effect's row */
    } rows[] = { { TRACE_TERM_SEEN, MESSAGE_APPEND_REQUEST, "1 <<TERM_SEEN>>" },
                 { TRACE_BECAME_FOLLOWER, MESSAGE_APPEND_REQUEST, "1 <<BECAME_FOLLOWER>>" },
                 { TRACE_STEPPED_DOWN, MESSAGE_APPEND_REPLY, "1 <<STEPPED_DOWN>>" } };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct model *model = empty_lanes();
        struct view *view = new_view(model, true);
        struct trace_event effect = { NS_PER_MS, rows[i].effect, 1, 2, .term = 4 };
        for (uint32_t ms = 1; ms <= 3; ms++) {
            add_message(model, (struct message_event){ ms * NS_PER_MS, TRACE_RECEIVED, 2, 1,
                                                       rows[i].kind, .sequence = ms });
            if (ms == 1) model_event(model, &effect, &model->cluster, 0);
        }
        for (uint32_t ms = 10; ms < 10 + SPACE_TIME_ROWS; ms++)
            add_step(model, (struct step)ARRIVED(3, ms, ms));
        model->commits_per_s = 200;
        type_keys(view, model, "\xf7");
        char *frame = frame_text(model, view, 120, 40), *cause = strstr(frame, " 2 > 1 ");
        if (cause == NULL || find_worded(cause, rows[i].shown) == NULL)
            fail_msg("no message before '%s' in\n%s", rows[i].shown, frame);
        free(frame);
        free(view);
        free(model);
    }
}

static void filter_finds_an_election_after_many_repairs(void **state)
{
    UNUSED(state);
    struct model *model = empty_lanes();
    struct trace_event rejection = { 0, TRACE_APPEND_REJECTED_SHORT, 1, 2, .term = 4 };
    add_message(model, (struct message_event){ NS_PER_MS, TRACE_RECEIVED, 2, 1,
                                               .kind = MESSAGE_VOTE_REQUEST });
    for (uint64_t ms = 1; ms <= 5000; ms++) {
        rejection.time_ns = ms * NS_PER_MS;
        model_event(model, &rejection, &model->cluster, 0);
    }
    assert_lanes_contain(model, "\xf7/vote\n", "2 > 1 vote? term 4");
    assert_lanes_contain(model, "\xf7/kill\n", "no event since 00:04.745 matches the filter");
    assert_lanes_contain(model, "\xf7/kill\n", "no election or fault since 00:00.001");
    assert_lanes_contain(model, "\xf7/kill\n", "go back with < (election) or { (fault)");
    free(model);
}

static void vote_requests_leave_in_one_row(void **state)
{
    UNUSED(state);
    struct model *model = empty_lanes();
    struct message_event request = { .from = 2, .kind = MESSAGE_VOTE_REQUEST };
    for (int i = 0; i < 4; i++) {
        request.event = i < 2 ? TRACE_SENT : TRACE_RECEIVED;
        request.to = i % 2 == 0 ? 1 : 3;
        add_message(model, request);
    }
    assert_rows(model, (const char *[]){ "|   o   |   |   |  2 > 1,3 at once: vote? term 4",
                                         "<---H   |   |   |  2 > 1 vote? term 4",
                                         "|   H--->   |   |  2 > 3 vote? term 4", NULL });
    free(model);
}

int main(void)
{
    GROUP_ROWS(message_rows, name, messages_have_their_rows);
    GROUP_TEST(message_that_outlives_its_sender_has_two_rows);
    GROUP_TEST(routine_loss_has_the_colors_of_an_arrival);
    GROUP_TEST(loss_that_causes_a_rejection_outlasts_routine_rows);
    GROUP_TEST(stale_leader_has_its_own_color);
    GROUP_TEST(lost_write_and_its_causes_outlast_a_load);
    GROUP_TEST(round_trips_get_half_of_a_stopped_or_old_pane);
    GROUP_TEST(probe_is_not_called_a_heartbeat);
    GROUP_TEST(request_names_the_terms_of_older_entries);
    GROUP_TEST(zoom_keeps_the_format_of_flight_times);
    GROUP_TEST(call_is_marked_until_its_answer_arrives);
    GROUP_TEST(lost_write_has_the_same_name_in_every_pane);
    GROUP_TEST(message_that_changes_a_role_or_term_is_always_shown);
    GROUP_TEST(filter_finds_an_election_after_many_repairs);
    GROUP_TEST(vote_requests_leave_in_one_row);
    frames_open();
    int failed = group_run("lanes");
    frames_close();
    return failed;
}
