/* tests/viz_diagram_test.c - the geometry of the cluster diagram at every size: badges don't touch,
 * wires go around them, and faults are drawn where they are. */
#include <stdlib.h>
#include <string.h>

#include "tests/harness/cmocka.h"
#include "tests/harness/frames.h"
#include "tests/harness/scenes.h"
#include "viz/paint/placement.h"

static bool contains(struct rectangle box, struct point p)
{
    return p.y >= box.y && p.y < box.y + box.rows && p.x >= box.x && p.x < box.x + box.columns;
}

static void separate(struct model *model, peer_set side)
{
    for (uint32_t a = 1; a <= model->cluster.peers; a++)
        for (uint32_t b = 1; b <= model->cluster.peers; b++)
            model->cluster.link[a][b].rule.cut = peer_in(side, a) != peer_in(side, b);
}

/* Separate the peers 1 to `size` from the others. */
static void partition(struct model *model, uint32_t size)
{
    separate(model, peers_up_to(size));
}

static void assert_separate(const struct placement *placement, uint32_t peers, int rows,
                            int columns)
{
    for (uint32_t i = 1; i <= peers; i++) {
        struct rectangle a = placement->badge[i];
        assert_in_range(a.y, 0, rows - a.rows);
        assert_in_range(a.x, 0, columns - a.columns);
        for (uint32_t j = 1; j < i; j++) {
            struct rectangle b = placement->badge[j];
            assert_true(abs(a.y - b.y) > a.rows || abs(a.x - b.x) > a.columns);
        }
        for (int cell = 0; placement->has_fence && cell < a.rows * a.columns; cell++)
            assert_false(placement_is_wall(
                placement, (struct point){ a.y + cell / a.columns, a.x + cell % a.columns }));
        for (uint32_t side = 0, is_below = true;
             !placement->has_fence && side + 1 < placement->sides; side++) {
            is_below = is_below && !peer_in(placement->side[side], i);
            int wall_y = placement->wall_y[side];
            assert_true(is_below ? a.y > wall_y : a.y + a.rows <= wall_y);
        }
    }
}

/* PM1 */
static void badges_are_separate_and_on_their_side(void **state)
{
    UNUSED(state);
    int placed = 0;
    for (uint32_t peers = 1; peers <= PLACED_MAX; peers++)
        for (uint32_t size = 0; size < peers; size++) {
            struct model *model = scene_led_by(1, peers);
            struct placement placement;
            partition(model, size);
            for (int rows = 0; rows < 50; rows++)
                for (int i = 0; i < 60; i++) {
                    int columns = i / 2 * 7;
                    if (!placement_choose(&model->cluster, rows, columns, i % 2, &placement))
                        continue;
                    assert_separate(&placement, peers, rows, columns);
                    placed++;
                }
            free(model);
        }
    assert_true(placed > 10000);
}

static struct fan fan_of(const struct placement *placement, uint32_t leader, uint32_t peers)
{
    struct fan fan = { .from = placement->badge[leader] };
    for (uint32_t to = 1; to <= peers; to++)
        if (to != leader)
            fan.target[fan.count++] =
                (struct wire_target){ .box = placement->badge[to],
                                      .ends = peer_bit(leader) | peer_bit(to) };
    return fan;
}

static void assert_wires_of(const struct placement *placement, uint32_t leader, uint32_t peers,
                            const struct area *area)
{
    struct wires *wires = wires_new(area);
    for (uint32_t id = 1; id <= peers; id++) wires_avoid(wires, placement->badge[id]);
    struct fan fan = fan_of(placement, leader, peers);
    wires_add(wires, &fan);
    for (uint32_t to = 1; to <= peers; to++) {
        if (to == leader) continue;
        struct wire wire = fan.target[to - 1 - (to > leader)].wire;
        int length = wire_length(&wire);
        assert_true(contains(placement->badge[leader], wire_cell(&wire, 0)));
        assert_true(contains(placement->badge[to], wire_cell(&wire, length + 1)));
        for (int step = 1; step <= length; step++) {
            struct point p = wire_cell(&wire, step), before = wire_cell(&wire, step - 1);
            assert_int_equal(abs(p.y - before.y) + abs(p.x - before.x), 1);
            for (uint32_t id = 1; id <= peers; id++)
                if (contains(placement->badge[id], p))
                    fail_msg("%dx%d, %u peers: wire %u > %u passes under %u", area->columns,
                             area->rows, peers, leader, to, id);
        }
    }
    wires_free(wires);
}

static void wires_connect_their_badges_and_avoid_all_others(void **state)
{
    UNUSED(state);
    for (uint32_t peers = 2; peers <= 7; peers++) {
        struct model *model = scene_led_by(1, peers);
        struct placement placement;
        for (struct area area = { .rows = 5 }; area.rows < 32; area.rows++)
            for (area.columns = cluster_columns(peers); area.columns < 130; area.columns += 11) {
                if (!placement_choose(&model->cluster, area.rows, area.columns, false, &placement))
                    continue;
                for (uint32_t leader = 1; leader <= peers; leader++)
                    assert_wires_of(&placement, leader, peers, &area);
            }
        free(model);
    }
}

/* Assert that the frame contains `text` if and only if `is_expected` is true. */
static void assert_shows(struct model *model, const char *text, bool is_expected)
{
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    char *frame = frame_text(model, view, 80, 24);
    if ((strstr(frame, text) != NULL) != is_expected) fail_msg("'%s' in:\n%s", text, frame);
    free(frame);
    free(view);
}

static void faulty_link_shows_its_direction_and_rate(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    model->cluster.link[2][5].rule.loss_ppm = PPM / 4;
    assert_shows(model, " 2>5 drop 25% ", true);
    for (uint32_t a = 1; a <= 5; a++)
        for (uint32_t b = 1; b <= 5; b++) model->cluster.link[a][b].rule.loss_ppm = PPM / 4;
    assert_shows(model, "2>5", false);
    assert_shows(model, "all links: drop 25%", true);
    model->cluster.link[2][5].rule.loss_ppm = PPM / 2;
    assert_shows(model, " 2>5 drop 50% ", true);
    assert_shows(model, "other links: drop 25%", true);
    assert_shows(model, "5>2", false);
    model->cluster.link[2][5].rule.delay_min_ns = 100 * NS_PER_MS;
    model->cluster.link[2][5].rule.delay_max_ns = 200 * NS_PER_MS;
    assert_shows(model, " 2>5 drop 50% delay 100ms..200ms ", true);
    model->cluster.link[2][5].rule = (struct link_rule){ 0 };
    assert_shows(model, " 2>5 faultless ", true);
    free(model);
}

static void faults_on_all_links_of_a_peer_become_one_label(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    for (uint32_t id = 1; id <= 4; id++) model->cluster.link[5][id].rule.cut = true;
    assert_shows(model, " cannot send ", true);
    assert_shows(model, "5>", false);
    for (uint32_t id = 2; id <= 5; id++) model->cluster.link[id][1].rule.loss_ppm = PPM / 4;
    assert_shows(model, " in: drop 25% ", true);
    assert_shows(model, ">1 drop", false);
    model->cluster.link[2][1].rule.loss_ppm = PPM / 2;
    assert_shows(model, " in: ", false);
    assert_shows(model, " 2>1 drop 50%", true);
    for (uint32_t id = 2; id <= 5; id++) model->cluster.link[id][1].rule.cut = true;
    assert_shows(model, " cannot receive ", true);
    /* the label replaces the marks on the wires, and allows for an exception */
    memset(model->cluster.link, 0, sizeof(model->cluster.link));
    static const struct link_rule rule = { .delay_min_ns = 200 * NS_PER_MS,
                                           .delay_max_ns = 400 * NS_PER_MS };
    for (uint32_t id = 1; id <= 5; id++)
        if (id != 2) model->cluster.link[2][id].rule = model->cluster.link[id][2].rule = rule;
    assert_shows(model, "%", false);
    model->cluster.link[2][3].rule.loss_ppm = PPM / 4;
    assert_shows(model, " in: ", false);
    assert_shows(model, "  delay 200ms..400ms  ", true);
    assert_shows(model, "2>3 drop 25%", true);
    free(model);
}

static void long_faults_of_a_peer_are_named_once(void **state)
{
    UNUSED(state);
    static const struct link_rule rule = { .loss_ppm = PPM / 4,
                                           .delay_min_ns = 100 * NS_PER_MS,
                                           .delay_max_ns = 300 * NS_PER_MS };
    for (uint32_t peers = 3; peers <= 7; peers++)
        for (int i = 0; i < 3; i++) {
            struct model *model = scene_led_by(2, peers);
            for (uint32_t id = 1; id <= peers; id++)
                if (id != 2)
                    model->cluster.link[2][id].rule = model->cluster.link[id][2].rule = rule;
            struct view *view = new_view(model, false);
            view_show_pane(view, PANE_CLUSTER);
            char *frame = frame_text(model, view, 80 + 40 * i, 24 + 14 * i);
            const char *label = strstr(frame, "delay 100ms..300ms");
            if (label == NULL || strstr(label + 1, "delay 1") != NULL ||
                strstr(frame, "peer 2: drop 25%") == NULL || strstr(frame, "other links") != NULL)
                fail_msg("expected one label in:\n%s", frame);
            free(frame);
            free(view);
            free(model);
        }
}

static void three_peers_stay_together_in_a_large_pane(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(1, 3);
    struct placement placement;
    assert_true(placement_choose(&model->cluster, 40, 158, false, &placement));
    struct rectangle top = placement.badge[1], right = placement.badge[2];
    struct rectangle left = placement.badge[3];
    assert_in_range(right.x - left.x - left.columns, 14, 24);
    assert_in_range(left.y - top.y - top.rows, 3, 5);
    assert_int_equal(left.x, 158 - right.x - right.columns);
    free(model);
}

/* The sizes of the diagram on screens of 80x24 (with and without the sidebar), 120x40, 160x50 and
 * 200x60. */
static const struct area usual_areas[] = {
    { .rows = 14, .columns = 54 }, { .rows = 9, .columns = 80 },   { .rows = 21, .columns = 58 },
    { .rows = 21, .columns = 59 }, { .rows = 21, .columns = 76 },  { .rows = 20, .columns = 76 },
    { .rows = 26, .columns = 96 }, { .rows = 10, .columns = 118 },
};

/* Route the wires of a leader, and assert that they neither cross nor touch. */
static struct fan separate_fan(const struct placement *placement, uint32_t leader, uint32_t peers,
                               const struct area *area)
{
    struct wires *wires = wires_new(area);
    struct fan fan = fan_of(placement, leader, peers);
    for (uint32_t id = 1; id <= peers; id++) wires_avoid(wires, placement->badge[id]);
    wires_add(wires, &fan);
    for (const struct wire_target *to = fan.target; to < fan.target + fan.count; to++)
        for (int step = 1; step <= wire_length(&to->wire); step++) {
            struct point p = wire_cell(&to->wire, step), right = { p.y, p.x + 1 };
            bool is_vertical = wire_cell(&to->wire, step - 1).x == wire_cell(&to->wire, step + 1).x;
            if (wires_count(wires, p) != 1 || (is_vertical && wires_count(wires, right) != 0))
                fail_msg("%dx%d, %u peers: the wires of %u meet", area->columns, area->rows, peers,
                         leader);
        }
    wires_free(wires);
    return fan;
}

/* Assert that the wires of `leader` are the mirror image of those of the opposite peer. */
static void assert_mirrored(const struct placement *placement, uint32_t leader, uint32_t peers,
                            const struct area *area)
{
    struct fan right = separate_fan(placement, leader, peers, area);
    struct fan left = separate_fan(placement, peers + 2 - leader, peers, area);
    int axis = 2 * placement->badge[1].x + placement->badge[1].columns - 1;
    for (uint32_t i = 0; i < right.count; i++) {
        const struct wire *wire = &right.target[i].wire;
        const struct wire *image = &left.target[i == 0 ? 0 : right.count - i].wire;
        for (size_t j = 0; j < COUNT(wire->point); j++)
            if (wire->point[j].y != image->point[j].y ||
                wire->point[j].x != axis - image->point[j].x)
                fail_msg("%dx%d, %u peers: the wires of %u have no mirror image", area->columns,
                         area->rows, peers, leader);
    }
}

static void wires_of_a_leader_are_separate_and_mirrored(void **state)
{
    UNUSED(state);
    static const uint32_t sizes[] = { 3, 4, 5, 7 };
    for (size_t i = 0; i < COUNT(sizes) * COUNT(usual_areas); i++) {
        const struct area *area = &usual_areas[i / COUNT(sizes)];
        uint32_t peers = sizes[i % COUNT(sizes)];
        if (area->columns < cluster_columns(peers) && peers > 5) continue;
        struct model *model = scene_led_by(1, peers);
        struct placement placement;
        assert_true(
            placement_choose(&model->cluster, area->rows, area->columns, false, &placement));
        for (uint32_t leader = 1; leader <= peers; leader++)
            if (leader > 1 && 2 * leader < peers + 2)
                assert_mirrored(&placement, leader, peers, area);
            else separate_fan(&placement, leader, peers, area);
        free(model);
    }
}

static void five_peers_stand_in_columns_above_an_empty_row(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(1, 5);
    for (const struct area *area = usual_areas; area < usual_areas + COUNT(usual_areas); area++) {
        struct placement placement;
        const struct rectangle *badge = placement.badge;
        if (area->rows < 14) continue;
        assert_true(
            placement_choose(&model->cluster, area->rows, area->columns, false, &placement));
        assert_int_equal(badge[2].x, badge[3].x);
        assert_int_equal(badge[4].x, badge[5].x);
        assert_true(badge[3].y + badge[3].rows < area->rows);
    }
    free(model);
}

static void assert_avoids_walls(const struct placement *placement, peer_set side, uint32_t leader,
                                const struct area *area)
{
    struct wires *wires = wires_new(area);
    struct fan fan = { .from = placement->badge[leader] };
    for (int i = 0; i < area->rows * area->columns; i++) {
        struct point p = { i / area->columns, i % area->columns };
        if (placement_is_wall(placement, p))
            wires_avoid(wires, (struct rectangle){ p.y, p.x, 1, 1 });
    }
    for (uint32_t id = 1; id <= 5; id++) {
        wires_avoid(wires, placement->badge[id]);
        if (id != leader && peer_in(side, id) == peer_in(side, leader))
            fan.target[fan.count++].box = placement->badge[id];
    }
    wires_add(wires, &fan);
    for (const struct wire_target *to = fan.target; to < fan.target + fan.count; to++)
        for (int step = 1; step <= wire_length(&to->wire); step++)
            assert_false(placement_is_wall(placement, wire_cell(&to->wire, step)));
    wires_free(wires);
}

static void partition_of_neighbors_moves_no_peer(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < 5 * COUNT(usual_areas); i++) {
        const struct area *area = &usual_areas[i / 5];
        struct model *model = scene_led_by(1, 5);
        struct placement before, after;
        peer_set side = peer_bit(1 + (uint32_t)i % 5) | peer_bit(1 + (uint32_t)(i + 1) % 5);
        assert_true(placement_choose(&model->cluster, area->rows, area->columns, false, &before));
        separate(model, side);
        assert_true(placement_choose(&model->cluster, area->rows, area->columns, false, &after));
        assert_true(after.has_fence);
        assert_memory_equal(before.badge, after.badge, sizeof(before.badge));
        for (uint32_t leader = 1; leader <= 5; leader++)
            assert_avoids_walls(&after, side, leader, area);
        free(model);
    }
}

static void marks_avoid_the_bends_of_a_wire(void **state)
{
    UNUSED(state);
    const struct wire wire = { { { 0, 0 }, { 0, 5 }, { 4, 5 }, { 4, 9 } } };
    for (int percent = 0; percent <= 100; percent++) {
        int step = wire_step_at(&wire, percent / 100.0);
        assert_true(step != 5 && step != 9);
    }
}

static void wall_says_whether_a_majority_is_running(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(4, 5);
    partition(model, 1);
    assert_shows(model, " isolated ", true);
    assert_shows(model, "═", false);
    partition(model, 2);
    assert_shows(model, "═ partition ═", true);
    assert_shows(model, " minority ", true);
    separate(model, peer_bit(1) | peer_bit(3));
    assert_shows(model, "═ ↑ majority ══ partition ══ ↓ minority ═", true);
    model->cluster.peer[5].process.alive = 0;
    assert_shows(model, "═ partition: no side has a majority ═", true);
    free(model);
}

static void box_names_the_end_of_a_log_that_is_behind(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(1, 5);
    model->cluster.peer[1].page.last_index = 12;
    model->cluster.peer[2].page.last_index = 0;
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    for (uint64_t last = 1; last <= 9; last++) {
        char expected[32];
        model->cluster.peer[3].page.last_index = last;
        snprintf(expected, sizeof(expected), "log … to %llu ", U(last));
        char *frame = frame_text(model, view, 120, 40);
        assert_non_null(strstr(frame, "log empty"));
        assert_non_null(strstr(frame, expected));
        free(frame);
    }
    free(view);
    free(model);
}

static void small_screen_lists_the_logs_next_to_the_diagram(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    model->cluster.peer[4].process.alive = 0;
    assert_shows(model, " 4 dead ", true);
    assert_shows(model, "│ peer 4  1  1 ", true);
    assert_shows(model, "1-5 select  g leader", true);
    assert_shows(model, "voted for", false);
    free(model);
    model = scene_led_by(2, 7);
    assert_shows(model, "voted for", true); /* the sidebar has no room for seven peers */
    free(model);
}

static void send_vote_request(struct model *model)
{
    struct trace_event event;
    struct message_event message = {
        .event = TRACE_SENT, .from = 1, .to = 2, .kind = MESSAGE_VOTE_REQUEST
    };
    message_event_encode(&message, &event);
    model_event(model, &event, &model->cluster, 0);
}

static void many_candidates_show_the_messages_of_one(void **state)
{
    UNUSED(state);
    struct model *model = scene_split_vote();
    send_vote_request(model);
    assert_shows(model, "only peer 1's requests", true);
    model->cluster.peer[1].page.role = FOLLOWER;
    assert_shows(model, "'s requests", false);
    free(model);
    model = scene_led_by(1, 3);
    for (uint32_t id = 1; id <= 3; id++) model->cluster.peer[id].page.role = CANDIDATE;
    send_vote_request(model);
    assert_shows(model, "'s requests", false);
    free(model);
}

static void split_vote_shows_the_deciding_vote(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    for (uint32_t id = 1; id <= 4; id++) model->cluster.peer[id].page.role = CANDIDATE;
    assert_shows(model, " voted for 2 ", true);
    model->cluster.peer[2].page.term++;
    assert_shows(model, " voted for 2 ", false);
    free(model);
}

static void replay_shows_the_candidate_that_it_explains(void **state)
{
    UNUSED(state);
    struct model *model = scene_split_vote();
    for (uint32_t id = 1; id <= 5; id++) model->cluster.peer[id].page.role = CANDIDATE;
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    send_vote_request(model);
    model->past = true;
    view->playback.explanation.count = 1;
    view->playback.explanation.step[0].candidate = 4;
    char *frame = frame_text(model, view, 80, 24);
    assert_non_null(strstr(frame, "only peer 4's requests"));
    free(frame);
    free(view);
    free(model);
}

/* Report a message between leader 2 and peer 5 that ended `age_ms` ago. */
static void end_message(struct model *model, uint32_t end, bool is_reply, uint64_t age_ms)
{
    struct in_flight *in_flight = &model->cluster.in_flight;
    uint64_t seen_ns = model->view_ns - age_ms * NS_PER_MS;
    in_flight->ended[in_flight->ended_count++] = (struct transit){
        .sent = { .from = is_reply ? 5 : 2,
                  .to = is_reply ? 2 : 5,
                  .kind = is_reply ? MESSAGE_APPEND_REPLY : MESSAGE_APPEND_REQUEST,
                  .count = !is_reply },
        .end = end,
        .begun_ns = seen_ns,
        .ended_ns = seen_ns,
    };
}

/* Return how often a frame of 80x24 contains `text`. */
static int count_shown(struct model *model, const char *text)
{
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    char *frame = frame_text(model, view, 80, 24);
    int count = 0;
    for (const char *at = frame; (at = strstr(at, text)) != NULL; at++) count++;
    free(frame);
    free(view);
    return count;
}

static void drop_on_all_links(struct model *model)
{
    for (uint32_t a = 1; a <= 5; a++)
        for (uint32_t b = 1; b <= 5; b++) model->cluster.link[a][b].rule.loss_ppm = PPM / 5;
}

static void busy_link_has_one_arrowhead_and_one_loss_mark(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    model->view_ns = 8200 * NS_PER_MS;
    drop_on_all_links(model);
    end_message(model, TRACE_RECEIVED, false, 10);
    end_message(model, TRACE_RECEIVED, false, 390);
    assert_int_equal(count_shown(model, "◀"), 2); /* a few messages stay separate */
    for (uint64_t age_ms = 50; age_ms < 400; age_ms += 70) {
        end_message(model, TRACE_RECEIVED, false, age_ms);
        end_message(model, TRACE_LOST_LOSS, false, age_ms);
        end_message(model, TRACE_RECEIVED, true, 400 + age_ms);
    }
    assert_int_equal(count_shown(model, "◀"), 1);
    assert_int_equal(count_shown(model, "▶"), 1); /* in the legend */
    assert_int_equal(count_shown(model, "✕"), 2); /* on the wire and in the legend */
    assert_int_equal(count_shown(model, "refused"), 0);
    model->cluster.clock.rate_ppm = 0;
    assert_true(count_shown(model, "◀") > 1);
    free(model);
}

static void legend_names_lost_messages_and_cut_links(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    model->view_ns = NS_PER_S;
    end_message(model, TRACE_LOST_LOSS, false, 300);
    assert_shows(model, "✕ lost", true);
    model->cluster.link[2][1].rule.cut = true;
    assert_shows(model, "✕ cut or lost", true);
    model->cluster.in_flight.ended_count = 0;
    assert_shows(model, "✕ cut link", true);
    free(model);
}

static void leader_shows_its_votes_and_later_its_followers(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 3);
    model->cluster.peer[2].page.votes = peer_bit(1) | peer_bit(2);
    assert_shows(model, "votes ●●○", true);
    assert_shows(model, "● vote  ○ no vote", true);
    model->cluster.time_ns += 5 * NS_PER_S;
    assert_shows(model, "●", false);
    assert_shows(model, "followers: 2", true);
    model->cluster.link[3][2].rule.cut = true;
    assert_shows(model, "followers: 1", true);
    model->cluster.peer[1].process.alive = 0;
    assert_shows(model, "followers: 0", true);
    free(model);
}

static void symbols_of_a_title_do_not_touch_the_border(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    assert_shows(model, "─ ▸1 follower ─", true);
    free(model);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(badges_are_separate_and_on_their_side),
        cmocka_unit_test(wires_connect_their_badges_and_avoid_all_others),
        cmocka_unit_test(faulty_link_shows_its_direction_and_rate),
        cmocka_unit_test(faults_on_all_links_of_a_peer_become_one_label),
        cmocka_unit_test(long_faults_of_a_peer_are_named_once),
        cmocka_unit_test(three_peers_stay_together_in_a_large_pane),
        cmocka_unit_test(wires_of_a_leader_are_separate_and_mirrored),
        cmocka_unit_test(five_peers_stand_in_columns_above_an_empty_row),
        cmocka_unit_test(busy_link_has_one_arrowhead_and_one_loss_mark),
        cmocka_unit_test(legend_names_lost_messages_and_cut_links),
        cmocka_unit_test(leader_shows_its_votes_and_later_its_followers),
        cmocka_unit_test(symbols_of_a_title_do_not_touch_the_border),
        cmocka_unit_test(partition_of_neighbors_moves_no_peer),
        cmocka_unit_test(box_names_the_end_of_a_log_that_is_behind),
        cmocka_unit_test(small_screen_lists_the_logs_next_to_the_diagram),
        cmocka_unit_test(marks_avoid_the_bends_of_a_wire),
        cmocka_unit_test(wall_says_whether_a_majority_is_running),
        cmocka_unit_test(replay_shows_the_candidate_that_it_explains),
        cmocka_unit_test(split_vote_shows_the_deciding_vote),
        cmocka_unit_test(many_candidates_show_the_messages_of_one),
    };
    frames_open();
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    frames_close();
    return failed;
}
