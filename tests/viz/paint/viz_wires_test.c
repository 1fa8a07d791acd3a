/* tests/viz/paint/viz_wires_test.c - what the wires of the cluster diagram say: which wires are
 * drawn, their colors, and their marks and labels. */
#include <stdlib.h>
#include <string.h>

#include "tests/harness/cmocka.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"

enum { ROWS_MAX = 40, COLUMNS_MAX = 120 };

/* The cluster pane, with the character and the style of each cell. */
static struct picture {
    wchar_t text[ROWS_MAX * (COLUMNS_MAX + 1) + 1];
    attr_t style[ROWS_MAX * (COLUMNS_MAX + 1)];
} picture;

/* The size of the pane in a lesson, on screens of 80x24 and 120x40. */
static const struct size {
    int rows, columns;
} sizes[] = { { 15, 56 }, { 29, 57 } };

static void draw(struct model *model, struct size size)
{
    static const struct theme theme = { .scheme = VIZ_256 };
    struct area area = { newpad(size.rows, size.columns), &theme, .rows = size.rows,
                         .columns = size.columns };
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    paint_cluster(&area, model, view);
    picture = (struct picture){ 0 };
    for (int y = 0, i = 0; y < size.rows; y++, picture.text[i++] = L'\n')
        for (int x = 0; x < size.columns; x++, i++) {
            cchar_t cell;
            short pair;
            mvwin_wch(area.window, y, x, &cell);
            getcchar(&cell, &picture.text[i], &picture.style[i], &pair, NULL);
        }
    delwin(area.window);
    free(view);
}

static void assert_count(const wchar_t *text, int wanted)
{
    int count = 0;
    for (const wchar_t *at = picture.text; (at = wcsstr(at, text)) != NULL; at++) count++;
    if (count == wanted) return;
    fprintf(stderr, "%ls", picture.text); /* cmocka would truncate it */
    fail_msg("found '%ls' %d times instead of %d", text, count, wanted);
}

static attr_t style_of(const wchar_t *text)
{
    assert_count(text, 1);
    return picture.style[wcsstr(picture.text, text) - picture.text];
}

static struct model *stopped_cluster(uint32_t leader, uint32_t peers)
{
    struct model *model = scene_led_by(leader, peers);
    model->cluster.clock.rate_ppm = 0;
    return model;
}

/* Add a message that has completed half of its way. */
static void send_message(struct model *model, uint8_t from, uint8_t to, uint8_t kind)
{
    struct in_flight *in_flight = &model->cluster.in_flight;
    uint64_t now_ns = model->cluster.time_ns;
    in_flight->transit[in_flight->count++] = (struct transit){
        .sent = { .time_ns = now_ns - 5 * NS_PER_MS, .from = from, .to = to, .kind = kind },
        .deliver_at_ns = now_ns + 5 * NS_PER_MS,
    };
}

/* Peer 2 is on the right, and peer 5 is on the left. */
static void arrow_points_in_the_direction_that_is_cut(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < COUNT(sizes); i++)
        for (int cuts = 1; cuts <= 3; cuts++) {
            struct model *model = stopped_cluster(2, 5);
            model->cluster.link[2][5].rule.cut = (cuts & 1) != 0;
            model->cluster.link[5][2].rule.cut = (cuts & 2) != 0;
            draw(model, sizes[i]);
            assert_count(L"─✕←─", cuts == 1);
            assert_count(L"─→✕─", cuts == 2);
            assert_count(L"→✕ one-way cut", cuts != 3);
            assert_count(L"✕ cut link", cuts == 3);
            free(model);
        }
}

static void peer_that_cannot_receive_or_send_shows_all_its_cuts(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < 2 * COUNT(sizes); i++) {
        struct model *model = stopped_cluster(1, 5);
        for (uint32_t id = 1; id <= 4; id++)
            model->cluster.link[i % 2 ? id : 5][i % 2 ? 5 : id].rule.cut = true;
        draw(model, sizes[i / 2]);
        int arrows = 0;
        for (const wchar_t *c = picture.text; *c != L'\0'; c++)
            arrows += wcschr(L"←↑→↓", *c) != NULL;
        assert_count(L"✕", 4 + 1); /* one is in the legend */
        assert_int_equal(arrows, 4 + 1);
        free(model);
    }
}

/* A cut's wire is red throughout, so a gray wire in front of the arrowhead is another one. */
static void passing_message_has_another_wire_than_the_cut(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < COUNT(sizes); i++) {
        struct model *model = stopped_cluster(2, 5);
        model->cluster.peer[2].page.role = FOLLOWER;
        model->cluster.link[2][5].rule.cut = true;
        draw(model, sizes[i]);
        attr_t red = style_of(L"─✕←");

        send_message(model, 5, 2, MESSAGE_VOTE_REQUEST);
        draw(model, sizes[i]);
        assert_int_equal(style_of(L"─✕←"), red);
        assert_count(L"▶─", 1);

        ptrdiff_t head = wcsstr(picture.text, L"▶─") - picture.text;
        ptrdiff_t mark = wcsstr(picture.text, L"✕←") - picture.text;
        assert_int_not_equal(picture.style[head + 1], red);
        assert_int_not_equal(head / (sizes[i].columns + 1), mark / (sizes[i].columns + 1));
        free(model);
    }
}

/* As in lesson 3, candidate 2 waits for peer 1, and has not asked peer 3. */
static void blocked_candidate_has_a_wire_only_to_the_peer_that_it_calls(void **state)
{
    UNUSED(state);
    for (int has_bug = 0; has_bug < 2; has_bug++) {
        struct model *model = stopped_cluster(2, 3);
        model->cluster.peer[1].process.paused = true;
        model->cluster.peer[2].page.role = CANDIDATE;
        model->cluster.peer[2].page.term++;
        model->cluster.peer[2].page.votes = peer_bit(2);
        model->cluster.peer[2].requests =
            (struct vote_requests){ .term = model->cluster.peer[2].page.term,
                                    .asked = has_bug ? peer_bit(1) : peers_up_to(3) };
        send_message(model, 2, 1, MESSAGE_VOTE_REQUEST);
        draw(model, sizes[0]);
        assert_count(L"vote?", 1);
        assert_count(L"waits for 1", has_bug);
        assert_count(L"  ──────────────────  ", !has_bug);
        free(model);
    }
}

static int count_wire_cells(void)
{
    int count = 0;
    for (const wchar_t *c = picture.text; *c != L'\0'; c++)
        count += wcschr(L"─│╭╮╰╯━┃┏┓┗┛◀▶▲▼", *c) != NULL;
    return count;
}

/* As on page 8 of lesson 1, some heartbeats have no room for a label. */
static void labels_of_a_broadcast_cover_no_wire(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < COUNT(sizes); i++) {
        struct model *model = stopped_cluster(2, 5);
        draw(model, sizes[i]);
        int cells = count_wire_cells();
        for (uint8_t to = 1; to <= 5; to++)
            if (to != 2) send_message(model, 2, to, MESSAGE_APPEND_REQUEST);
        draw(model, sizes[i]);
        assert_int_equal(count_wire_cells(), cells);
        assert_non_null(wcsstr(picture.text, L"heartbeat"));
        free(model);
    }
}

static void old_vote_request_does_not_label_a_backlog(void **state)
{
    UNUSED(state);
    struct model *model = stopped_cluster(2, 3);
    model->cluster.peer[1].process.paused = true;
    send_message(model, 2, 1, MESSAGE_VOTE_REQUEST);
    send_message(model, 2, 1, MESSAGE_APPEND_REQUEST);
    draw(model, sizes[0]);
    assert_count(L"vote?", 1);
    model->cluster.time_ns += NS_PER_S;
    draw(model, sizes[0]);
    assert_count(L"vote?", 0);
    assert_count(L"2 unread", 1);
    free(model);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(arrow_points_in_the_direction_that_is_cut),
        cmocka_unit_test(peer_that_cannot_receive_or_send_shows_all_its_cuts),
        cmocka_unit_test(passing_message_has_another_wire_than_the_cut),
        cmocka_unit_test(blocked_candidate_has_a_wire_only_to_the_peer_that_it_calls),
        cmocka_unit_test(labels_of_a_broadcast_cover_no_wire),
        cmocka_unit_test(old_vote_request_does_not_label_a_backlog),
    };
    frames_open();
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    frames_close();
    return failed;
}
