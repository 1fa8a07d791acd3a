/* tests/viz/paint/viz_diagram_test.c - the geometry of the cluster diagram at every size: cards
 * don't touch, walls pass between them, and faults are drawn where they are. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "tests/harness/group.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"
#include "viz/paint/diagram/placement.h"

static void separate(struct model *model, peer_set side)
{
    for (uint32_t a = 1; a <= model->cluster.slots; a++)
        for (uint32_t b = 1; b <= model->cluster.slots; b++)
            model->cluster.link[a][b].rule.cut = peer_in(side, a) != peer_in(side, b);
}

/* Separate the peers 1 to `size` from the others. */
static void partition(struct model *model, uint32_t size)
{
    separate(model, peers_up_to(size));
}

static const struct theme unicode = { .scheme = VIZ_256 };

static bool place(const struct model *model, int rows, int columns, bool is_big,
                  struct placement *placement)
{
    struct area area = { .theme = &unicode, .rows = rows, .columns = columns, .is_big = is_big };
    return placement_choose(&model->cluster, &area, placement);
}

/* Return the peer whose card covers a cell, or 0. Fail if there are several. */
static uint32_t peer_at(const struct placement *placement, uint32_t peers, struct point cell)
{
    uint32_t found = 0;
    for (uint32_t id = 1; id <= peers; id++) {
        struct rectangle box = placement->card[id];
        if (cell.y < box.y || cell.y >= box.y + box.rows || cell.x < box.x ||
            cell.x >= box.x + box.columns)
            continue;
        assert_int_equal(found, 0);
        found = id;
    }
    return found;
}

static void assert_separate(const struct placement *placement, uint32_t peers, int rows,
                            int columns)
{
    for (uint32_t id = 1; id <= peers; id++) {
        struct rectangle a = placement->card[id];
        assert_true(a.y >= 0 && a.y + a.rows <= rows);
        assert_true(a.x >= 0 && a.x + a.columns <= columns);
        for (int cell = 0; cell < a.rows * a.columns; cell++)
            peer_at(placement, peers,
                    (struct point){ a.y + cell / a.columns, a.x + cell % a.columns });
    }
}

/* Check where the cards are placed (PM1). */
static void cards_are_separate_and_inside_the_area(void **state)
{
    UNUSED(state);
    int placed = 0;
    for (uint32_t peers = 1; peers <= PLACED_MAX; peers++) {
        struct model *model = scene_led_by(1, peers);
        struct placement placement;
        for (int rows = 0; rows < 60; rows++)
            for (int i = 0; i < 60; i++) {
                int columns = i / 2 * 7;
                if (!place(model, rows, columns, i % 2, &placement)) continue;
                assert_separate(&placement, peers, rows, columns);
                placed++;
            }
        free(model);
    }
    assert_true(placed > 10000);
}

/* Assert that the frame contains `text` if and only if `is_expected` is true. */
static void assert_shows(struct model *model, const char *text, bool is_expected)
{
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    char *frame = frame_text(model, view, 80, 24);
    if ((strstr(frame, text) != NULL) != is_expected) {
        fputs(frame, stderr); /* cmocka would truncate it */
        fail_msg("the frame %s '%s'", is_expected ? "lacks" : "contains", text);
    }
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
    model->cluster.link[2][5].rule.dup_ppm = PPM / 10;
    assert_shows(model, " 2>5 dup 10% ", true);
    assert_shows(model, "all links: drop 25%", true);
    model->cluster.link[2][5].rule = (struct link_rule){ .loss_ppm = PPM / 2 };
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
    assert_shows(model, "5>1", false);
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
        for (int i = peers > 5; i < 3; i++) { /* the smallest screen has cards for five peers */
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

/* The sizes of the diagram on screens of 80x24 (also in a lesson), 120x40, 160x50 and 200x60. */
static const struct {
    int rows, columns, card_rows;
} usual_areas[] = {
    { 15, 54, 3 }, { 14, 58, 3 }, { 30, 58, 6 }, { 40, 90, 7 }, { 50, 110, 7 },
};

static void five_peers_form_a_symmetric_circle(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(1, 5);
    for (size_t i = 0; i < COUNT(usual_areas); i++) {
        struct placement placement;
        const struct rectangle *card = placement.card;
        assert_true(place(model, usual_areas[i].rows, usual_areas[i].columns, false, &placement));
        assert_int_equal(card[1].rows, usual_areas[i].card_rows);
        assert_true(card[1].y < card[2].y && card[2].y < card[3].y);
        for (uint32_t id = 2; id <= 3; id++) {
            assert_true(card[id].x > card[1].x);
            assert_int_equal(card[id].y, card[7 - id].y);
            assert_int_equal(card[id].x - card[1].x, card[1].x - card[7 - id].x);
        }
    }
    free(model);
}

enum { ROWS_MAX = 50, COLUMNS_MAX = 110, WALL = 0xff };

/* Give the number `side` to all cells that can be reached from `start` without crossing a wall. */
static void flood(uint8_t cells[ROWS_MAX][COLUMNS_MAX], int rows, int columns, struct point start,
                  uint8_t side)
{
    static struct point stack[4 * ROWS_MAX * COLUMNS_MAX];
    size_t count = 0;
    for (stack[count++] = start; count > 0;) {
        struct point p = stack[--count];
        if (p.y < 0 || p.y >= rows || p.x < 1 || p.x >= columns - 1 || cells[p.y][p.x] != 0)
            continue;
        cells[p.y][p.x] = side;
        for (int i = -1; i <= 1; i += 2) {
            stack[count++] = (struct point){ p.y + i, p.x };
            stack[count++] = (struct point){ p.y, p.x + i };
        }
    }
}

/* Assert that the walls cross no card, and enclose exactly the peers of each side. */
static void assert_walls(const struct placement *placement, uint32_t peers, int rows, int columns)
{
    uint8_t cells[ROWS_MAX][COLUMNS_MAX] = { 0 };
    for (const struct route *wall = placement->wall; wall < placement->wall + placement->sides;
         wall++)
        for (int step = 0; step <= route_length(wall) + 1; step++) {
            struct point p = route_cell(wall, step);
            if (peer_at(placement, peers, p) != 0)
                fail_msg("%dx%d, %u peers: a wall crosses a card", columns, rows, peers);
            cells[p.y][p.x] = WALL;
        }
    for (uint32_t id = 1; id <= peers; id++) {
        struct point p = { placement->card[id].y, placement->card[id].x + 1 };
        int first = __builtin_ctzll(placement_side_of(placement, id));
        if (first == (int)id) flood(cells, rows, columns, p, (uint8_t)id);
        if (cells[p.y][p.x] != first)
            fail_msg("%dx%d, %u peers: peer %u is on the wrong side", columns, rows, peers, id);
    }
}

/* The peers on one side of a partition must be next to each other (PM2). */
static void wall_separates_the_sides_and_moves_no_neighbors(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < 10 * COUNT(usual_areas); i++) {
        int rows = usual_areas[i / 10].rows, columns = usual_areas[i / 10].columns;
        uint32_t first = 1 + (uint32_t)i % 5, distance = 1 + (uint32_t)i / 5 % 2;
        peer_set side = peer_bit(first) | peer_bit(1 + (first - 1 + distance) % 5);
        struct model *model = scene_led_by(1, 5);
        struct placement before, after;
        assert_true(place(model, rows, columns, false, &before));
        separate(model, side);
        assert_true(place(model, rows, columns, false, &after));
        assert_int_equal(after.sides, 2);
        assert_separate(&after, 5, rows, columns);
        if (distance == 1) assert_memory_equal(before.card, after.card, sizeof(before.card));
        assert_walls(&after, 5, rows, columns);
        free(model);
    }
}

static void walls_separate_every_partition(void **state)
{
    UNUSED(state);
    for (uint32_t peers = 4; peers <= 7; peers++) {
        struct model *model = scene_led_by(1, peers);
        /* in base 3, each digit of `sides` is the side of a peer */
        uint32_t partitions = (uint32_t)lround(pow(3, MIN_OF(peers, 6u)));
        for (uint32_t sides = 0; sides < partitions; sides++) {
            uint32_t side[PLACED_MAX + 1];
            for (uint32_t id = 1, rest = sides; id <= peers; id++, rest /= 3) side[id] = rest % 3;
            for (uint32_t a = 1; a <= peers; a++)
                for (uint32_t b = 1; b <= peers; b++)
                    model->cluster.link[a][b].rule.cut = side[a] != side[b];
            for (size_t i = 0; i < 2 * COUNT(usual_areas); i++) {
                int rows = usual_areas[i / 2].rows,
                    columns = MAX_OF(usual_areas[i / 2].columns, cluster_columns(peers));
                if (peers > 5) rows = MAX_OF(rows, 18); /* otherwise, they get the table */

                struct placement placement;
                assert_true(place(model, rows, columns, i % 2, &placement));
                if (placement.sides > 1) assert_walls(&placement, peers, rows, columns);
            }
        }
        free(model);
    }
}

static void wall_says_whether_a_majority_is_running(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(4, 5);
    partition(model, 1);
    assert_shows(model, " isolated ", true);
    assert_shows(model, " minority ", false);
    partition(model, 2);
    assert_shows(model, " minority ", true);
    assert_shows(model, "═ partition ═", true);
    assert_shows(model, "no side has a majority", false);
    model->cluster.peer[5].process.alive = 0;
    assert_shows(model, " minority ", false);
    assert_shows(model, "no side has a majority", true);
    free(model);
}

static void table_shows_the_sides_of_a_partition(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 7);
    assert_shows(model, "side", false);

    for (uint32_t a = 1; a <= 4; a++)
        for (uint32_t b = 5; b <= 7; b++)
            model->cluster.link[a][b].rule.cut = model->cluster.link[b][a].rule.cut = 1;
    assert_shows(model, " 4 A     follower", true);
    assert_shows(model, " 5 B     follower", true);
    free(model);
}

static void small_screen_lists_the_logs_next_to_the_diagram(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    model->cluster.peer[4].process.alive = 0;
    assert_shows(model, " peer 4 ─┴── dead ", true);
    assert_shows(model, "│ 4   t1 ", true);
    assert_shows(model, "1-5 select  g leader", true);
    assert_shows(model, "timeout or votes", false);
    assert_shows(model, "commit 2  vote: 2", true);
    assert_shows(model, "●", false);
    free(model);
    model = scene_led_by(2, 7);
    assert_shows(model, "timeout or votes", true); /* the sidebar has no room for seven peers */
    free(model);
}

static void send_vote_request(struct model *model, uint32_t from)
{
    struct trace_event event;
    struct message_event message = {
        .event = TRACE_SENT, .from = (uint8_t)from, .to = 3, .kind = MESSAGE_VOTE_REQUEST
    };
    message_event_encode(&message, &event);
    model_event(model, &event, &model->cluster, 0);
}

static void many_candidates_show_the_messages_of_one(void **state)
{
    UNUSED(state);
    struct model *model = scene_split_vote();
    send_vote_request(model, 1);
    assert_shows(model, "only peer 1's requests", true);
    model->cluster.peer[3].process.alive = 0; /* the only request cannot arrive */
    assert_shows(model, "'s requests", false);
    model->cluster.peer[3].process.alive = 1;
    model->cluster.peer[1].page.role = FOLLOWER;
    assert_shows(model, "'s requests", false);
    free(model);
    model = scene_led_by(1, 3);
    for (uint32_t id = 1; id <= 3; id++) model->cluster.peer[id].page.role = CANDIDATE;
    send_vote_request(model, 1);
    assert_shows(model, "only peer 1's requests", true); /* six labels would be unreadable */
    free(model);
}

static void stale_leader_is_not_taken_for_a_candidate(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(1, 5);
    for (uint32_t id = 2; id <= 5; id++) model->cluster.peer[id].page.role = CANDIDATE;
    send_vote_request(model, 2);
    assert_shows(model, "only peer 2's requests", true);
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
    send_vote_request(model, 4);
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

static void idle_link_shows_one_heartbeat_at_a_time(void **state)
{
    UNUSED(state);
    for (uint64_t age_ms = 0; age_ms < 300; age_ms += 50) { /* the default heartbeat interval */
        struct model *model = scene_led_by(2, 5);
        model->view_ns = 8200 * NS_PER_MS;
        for (uint64_t i = 0; i < 2; i++) {
            end_message(model, TRACE_RECEIVED, false, age_ms + 300 * i);
            model->cluster.in_flight.ended[i].sent.count = 0;
        }
        assert_int_equal(count_shown(model, "◀"), 1);
        free(model);
    }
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
    model->cluster.link[2][1].rule.cut = model->cluster.link[1][2].rule.cut = true;
    assert_shows(model, "✕ cut or lost", true);
    model->cluster.in_flight.ended_count = 0;
    assert_shows(model, "✕ cut link", true);
    free(model);
}

static void votes_leave_the_cards_soon_after_an_election(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 3);
    model->cluster.peer[2].page.votes = peer_bit(1) | peer_bit(2);
    assert_shows(model, "elected", false); /* it has already replicated a command */
    model->cluster.peer[2].page.last_index = 1;
    assert_shows(model, " 1 2 3      ", true);
    assert_shows(model, "│ ● ● ○     elected", true);
    model->cluster.peer[3].page.voted_for = PEER_NONE;
    assert_shows(model, "● vote  ○ no vote", true);
    model->cluster.time_ns += 5 * NS_PER_S;
    assert_shows(model, "elected", false);
    assert_shows(model, "●", false); /* they would look like its supporters */
    assert_shows(model, "voted for 2", true);
    assert_shows(model, "has not voted", true);
    free(model);
}

static void outline_has_the_name_and_the_role_on_its_edge(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    struct view *view = new_view(model, true);
    char *frame = frame_text(model, view, 80, 24);
    assert_non_null(strstr(frame, "+>peer 1  follower +"));
    free(frame);
    free(view);
    free(model);
}

static void legend_says_when_peers_have_moved(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    separate(model, peer_bit(5) | peer_bit(1));
    assert_shows(model, "peers moved", false);
    separate(model, peer_bit(1) | peer_bit(3));
    assert_shows(model, "peers moved", true);
    free(model);
}

static void svg_draws_blocks_as_shapes(void **state)
{
    UNUSED(state);
    struct area area = { newpad(1, 4), &unicode, .rows = 1, .columns = 4 };
    char *svg;
    size_t size;
    FILE *file = open_memstream(&svg, &size);
    put_wide(&area, 0, 0, INK_PLAIN, L"▂▎a");
    frame_svg(area.window, file);
    fclose(file);
    assert_non_null(strstr(svg, "d=\"M8 20h8v4h-8zM16 8h2v16h-2z\""));
    assert_non_null(strstr(svg, ">  a"));
    free(svg);
    delwin(area.window);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(cards_are_separate_and_inside_the_area),
        cmocka_unit_test(faulty_link_shows_its_direction_and_rate),
        cmocka_unit_test(faults_on_all_links_of_a_peer_become_one_label),
        cmocka_unit_test(long_faults_of_a_peer_are_named_once),
        cmocka_unit_test(walls_separate_every_partition),
        cmocka_unit_test(svg_draws_blocks_as_shapes),
        cmocka_unit_test(legend_says_when_peers_have_moved),
        cmocka_unit_test(stale_leader_is_not_taken_for_a_candidate),
        cmocka_unit_test(five_peers_form_a_symmetric_circle),
        cmocka_unit_test(idle_link_shows_one_heartbeat_at_a_time),
        cmocka_unit_test(busy_link_has_one_arrowhead_and_one_loss_mark),
        cmocka_unit_test(legend_names_lost_messages_and_cut_links),
        cmocka_unit_test(votes_leave_the_cards_soon_after_an_election),
        cmocka_unit_test(outline_has_the_name_and_the_role_on_its_edge),
        cmocka_unit_test(wall_separates_the_sides_and_moves_no_neighbors),
        cmocka_unit_test(small_screen_lists_the_logs_next_to_the_diagram),
        cmocka_unit_test(table_shows_the_sides_of_a_partition),
        cmocka_unit_test(wall_says_whether_a_majority_is_running),
        cmocka_unit_test(replay_shows_the_candidate_that_it_explains),
        cmocka_unit_test(split_vote_shows_the_deciding_vote),
        cmocka_unit_test(many_candidates_show_the_messages_of_one),
    };
    GROUP_TESTS(tests);

    TESTS_IN(MEDIUM_RUN, "*");
    frames_open();
    int failed = group_run("viz_diagram");
    frames_close();
    return failed;
}
