/* tests/viz/input/viz_pending_test.c - step mode: the pending events are listed in order, keys
 * execute them, and a real cluster elects a leader and commits an entry step by step. */
#include "tests/harness/group.h"
#include "tests/harness/run_text.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"
#include "viz/model/live.h"
#include "viz/model/pending.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* ---- the list ---- */

static void held_messages_come_before_timers(void **state)
{
    UNUSED(state);
    struct pending list[PENDING_MAX];
    struct model *model = scene_manual();
    model->held[1].deliver_at_ns = model->cluster.time_ns + 150 * NS_PER_MS;
    model->cluster.peer[3].process.paused = 1;
    model->cluster.peer[1].process.alive = 0;
    uint32_t count = pending_list(model, list);
    assert_int_equal(count, 6);
    assert_int_equal(list[0].message->sequence, 40);
    /* the message with the lower number was sent later */
    assert_int_equal(list[1].message->sequence, 7);
    assert_true(list[2].message == NULL && list[2].peer == 5);
    assert_true(list[3].message == NULL && list[3].peer == 4);
    assert_int_equal(list[4].message->sequence, 41);
    assert_true(list[5].message == NULL && list[5].peer == 2);
    model->cluster.peer[2].page.disk_errno = EIO; /* its timer no longer fires */
    assert_int_equal(pending_list(model, list), 5);
    free(model);
}

static void pane_lists_every_timer_or_counts_the_omitted_rows(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    state_derive(&model->cluster);
    struct view *view = new_view(model, true);
    type_keys(view, model, "\xf5");
    for (uint32_t id = 6; id <= 30; id++) model->cluster.peer[id] = model->cluster.peer[1];
    for (model->cluster.slots = 5; model->cluster.slots <= 30; model->cluster.slots++) {
        char *frame = frame_text(model, view, 80, 24), hint[40];
        int omitted = (int)model->cluster.slots - (strstr(frame, "next heartbeat") != NULL);
        for (char *at = frame; (at = strstr(at, "ms  election timeout")) != NULL; at++) omitted--;
        snprintf(hint, sizeof(hint), " %d more (j and k scroll)", omitted);
        assert_int_equal(strstr(frame, hint) != NULL, omitted > 0);
        free(frame);
    }
    free(view);
    free(model);
}

static const struct key_case {
    const char *name, *keys, *sent;
} key_cases[] = {
    { "Enter delivers", "\r", "deliver 2 > 3 message 41" },
    { "D drops", "jD", "drop 2 > 5 message 40" },
    { "U duplicates", "jU", "dup 2 > 5 message 40" },
    { "h holds", "jjh", "keep 1 > 2 message 7" },
    { "C corrupts", "jjC", "corrupt 1 > 2 message 7" },
    { "Enter on the next timer steps the clock", "jjj\r", "step" },
    { "Enter on a timer that is not next forces a timeout", "jjjjj\r", "timeout 3" },
    { "the selection stops at the first row", "kkk\r", "deliver 2 > 3 message 41" },
    { "a timer cannot be dropped", "jjjD", "" },
    { "digits select peers", "3K", "kill 3" },
    { "S leaves step mode", "S", "hold off" },
};

static void key_sends_its_command(void **state)
{
    const struct key_case *row = *state;
    struct model *model = scene_manual();
    state_derive(&model->cluster);
    struct view *view = new_view(model, true);
    type_keys(view, model, "\xf5");
    type_keys(view, model, row->keys);
    assert_string_equal(view->outgoing, row->sent);
    free(view);
    free(model);
}

static void manual_mode_stops_and_restarts_the_clock(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    state_derive(&model->cluster);
    struct view *view = new_view(model, true);
    model->cluster.clock.rate_ppm = PPM / 50;
    type_keys(view, model, "S");
    assert_string_equal(view->outgoing, "hold on");
    assert_string_equal(view->next_command, "rate 0");
    assert_int_equal(view->pane, PANE_PENDING);
    model->cluster.clock.rate_ppm = 0;
    model->cluster.page.holding = 1;
    type_keys(view, model, "S");
    assert_string_equal(view->outgoing, "hold off");
    assert_string_equal(view->next_command, "rate 0.02");
    free(view);
    free(model);
}

/* ---- real processes ---- */

enum { PEERS = 3 };
struct dashboard {
    struct supervisor supervisor;
    struct live_model *reader;
    struct model *model; /* the reader's model */
    struct view *view;
};

static void update_model(struct dashboard *dashboard)
{
    supervisor_poll(&dashboard->supervisor, real_now_ns() + 2 * NS_PER_MS);
    live_model_read(dashboard->reader, real_now_ns());
}

/* Wait until a message of this kind is pending, and return its row. If `to` is 0, return the row
 * for peer `from`'s election timer. */
static uint32_t row_of(struct dashboard *dashboard, uint32_t from, uint32_t to, uint32_t kind)
{
    struct pending list[PENDING_MAX];
    for (uint64_t end_ns = real_now_ns() + PATIENCE_NS; real_now_ns() < end_ns;) {
        update_model(dashboard);
        for (uint32_t i = pending_list(dashboard->model, list); i > 0; i--) {
            const struct held_message *m = list[i - 1].message;
            if (m == NULL && to == 0 && list[i - 1].peer == from) return i - 1;
            if (m != NULL && to != 0 && m->from == from && m->to == to && m->kind == kind)
                return i - 1;
        }
    }
    fail_msg("not pending: %u > %u %s", from, to, message_kind_name(kind));
    return 0;
}

/* Update the model until the condition is true. */
#define AWAIT(dashboard, condition)                                                                \
    for (uint64_t end_ns = real_now_ns() + PATIENCE_NS; !(condition); update_model(dashboard))     \
        if (real_now_ns() > end_ns) fail_msg("timed out waiting for: %s", #condition)

static bool manual_commands_are_done(const struct dashboard *dashboard)
{
    bool all = true;
    for (uint32_t id = 1; id <= PEERS; id++)
        all = all && dashboard->model->cluster.peer[id].page.manual_done ==
                         dashboard->model->cluster.peer[id].control_page.manual_count;
    return all;
}

/* Select a row, press a key, and wait for the command's result. */
static void press(struct dashboard *dashboard, uint32_t row, const char *key)
{
    dashboard->view->pending_row = row;
    type_keys(dashboard->view, dashboard->model, key);
    assert_string_not_equal(dashboard->view->outgoing, "");
    execute_line(&dashboard->supervisor, dashboard->view->outgoing);
    dashboard->view->outgoing[0] = '\0';
    update_model(dashboard);
    AWAIT(dashboard, manual_commands_are_done(dashboard));
}

static bool leads(const struct dashboard *dashboard, uint32_t id)
{
    return dashboard->model->cluster.peer[id].page.role == LEADER;
}

/* Return true if all peers follow one leader and have applied its whole log. */
static bool settled(const struct dashboard *dashboard)
{
    const struct model *model = dashboard->model;
    const struct status_page *leader = &model->cluster.peer[model->cluster.leader].page;
    bool all = model->cluster.leader != 0 && leader->last_index > 0;
    for (uint32_t id = 1; id <= PEERS; id++) {
        const struct status_page *page = &model->cluster.peer[id].page;
        all = all && page->leader == model->cluster.leader && page->term == leader->term &&
              page->last_applied == leader->last_index;
    }
    return all;
}

static void open_dashboard(struct dashboard *dashboard)
{
    struct supervisor_config config = {
        .cluster = { .name = "manual",
                     .slots = PEERS,
                     .seed = 5,
                     .settings = preset_settings("fast") },
    };
    assert_int_equal(supervisor_open(&config, &dashboard->supervisor), ERR_OK);
    dashboard->reader = live_model_new(dashboard->supervisor.cluster->region);
    dashboard->model = dashboard->reader->model;
    dashboard->view = new_view(dashboard->model, true);
    AWAIT(dashboard, settled(dashboard));
    type_keys(dashboard->view, dashboard->model, "S");
    execute_line(&dashboard->supervisor, dashboard->view->outgoing);
    execute_line(&dashboard->supervisor, dashboard->view->next_command);
    AWAIT(dashboard, dashboard->model->cluster.clock.rate_ppm == 0 &&
                         dashboard->model->cluster.page.holding == 1);
    dashboard->view->outgoing[0] = dashboard->view->next_command[0] = '\0';
}

static void election_and_commit_work_step_by_step(void **state)
{
    UNUSED(state);
    struct dashboard dashboard;
    open_dashboard(&dashboard);
    const struct model_peer *peer = dashboard.model->cluster.peer;
    uint32_t old = dashboard.model->cluster.leader, one = old % PEERS + 1, two = one % PEERS + 1;
    uint64_t term = dashboard.model->cluster.term;
    /* make this peer's election timer expire */
    press(&dashboard, row_of(&dashboard, one, 0, 0), "\r");
    AWAIT(&dashboard, peer[one].page.role == CANDIDATE);
    assert_int_equal(peer[one].page.term, term + 1);
    row_of(&dashboard, one, two, MESSAGE_VOTE_REQUEST);
    /* drop the message */
    press(&dashboard, row_of(&dashboard, one, old, MESSAGE_VOTE_REQUEST), "D");
    press(&dashboard, row_of(&dashboard, one, two, MESSAGE_VOTE_REQUEST), "\r");
    row_of(&dashboard, two, one, MESSAGE_VOTE_REPLY);
    /* wait for the status page, which the peer publishes after it has sent its vote */
    AWAIT(&dashboard, peer[two].page.voted_for == one);
    /* the candidate has not received the vote yet */
    assert_int_equal(peer[one].page.votes, peer_bit(one));
    press(&dashboard, row_of(&dashboard, two, one, MESSAGE_VOTE_REPLY), "\r");
    AWAIT(&dashboard, leads(&dashboard, one));
    assert_true(leads(&dashboard, old)); /* the old leader has not received the new term yet */
    assert_int_equal(peer[old].page.term, term);
    uint64_t before = peer[one].page.commit_index;
    /* send the entry twice; the duplicate must have no effect */
    press(&dashboard, row_of(&dashboard, one, two, MESSAGE_APPEND_REQUEST), "U");
    for (int i = 0; i < 2; i++)
        press(&dashboard, row_of(&dashboard, one, two, MESSAGE_APPEND_REQUEST), "\r");
    row_of(&dashboard, two, one, MESSAGE_APPEND_REPLY);
    assert_int_equal(peer[one].page.commit_index, before);
    /* the reply tells the leader how far the logs match */
    press(&dashboard, row_of(&dashboard, two, one, MESSAGE_APPEND_REPLY), "\r");
    /* deliver the entry */
    press(&dashboard, row_of(&dashboard, one, two, MESSAGE_APPEND_REQUEST), "\r");
    while (peer[one].page.commit_index == before)
        press(&dashboard, row_of(&dashboard, two, one, MESSAGE_APPEND_REPLY), "\r");

    assert_int_equal(dashboard.model->cluster.page.violations, 0);
    /* the next message contains the commit index */
    press(&dashboard, row_of(&dashboard, one, old, MESSAGE_APPEND_REQUEST), "\r");
    AWAIT(&dashboard, !leads(&dashboard, old));
    free(dashboard.view);
    live_model_free(dashboard.reader);
    supervisor_close(&dashboard.supervisor);
}

int main(void)
{
    GROUP_ROWS(key_cases, name, key_sends_its_command);
    GROUP_TEST(held_messages_come_before_timers);
    GROUP_TEST(manual_mode_stops_and_restarts_the_clock);
    GROUP_TEST(election_and_commit_work_step_by_step);
    GROUP_TEST(pane_lists_every_timer_or_counts_the_omitted_rows);
    frames_open();
    int failed = group_run("pending");
    frames_close();
    return failed;
}
