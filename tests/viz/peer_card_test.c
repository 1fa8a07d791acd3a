/* tests/viz/peer_card_test.c - what viz/model/peer_card.h decides about a peer, and that the
 * terminal has a place for all of it. */
#include "tests/harness/group.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"
#include "viz/model/peer_card.h"

#include <stdlib.h>
#include <string.h>

enum { LEADER_ID = 2, FOLLOWER_ID = 3 };

static struct model *led_cluster(void)
{
    struct model *model = scene_led_by(LEADER_ID, 3);
    state_derive(&model->cluster);
    return model;
}

static void large_card_has_every_field(void **state)
{
    UNUSED(state);
    struct model *model = led_cluster();
    struct view *view = new_view(model, false);
    char *frame = frame_text(model, view, 200, 70);

    for (enum card_field field = 0; field < CARD_FIELD_COUNT; field++) {
        struct card_text card = peer_card_field(&model->cluster, FOLLOWER_ID, field);
        assert_string_not_equal(card.text, "");
        if (strstr(frame, card.text) == NULL)
            fail_msg("viz/paint/diagram/card.c has no place for '%s':\n%s", card.text, frame);
    }

    free(frame);
    free(view);
    free(model);
}

static void votes_disappear_soon_after_the_election(void **state)
{
    UNUSED(state);
    struct model *model = scene_candidate();
    struct cluster_state *cluster = &model->cluster;
    uint32_t id = 1;
    while (cluster->peer[id].page.role != CANDIDATE) id++;
    struct model_peer *peer = &cluster->peer[id];
    assert_true(peer_card_has_votes(model, id));

    peer->page.role = LEADER;
    peer->page.timer_started_ns = cluster->time_ns;
    state_derive(cluster);
    assert_true(peer_card_has_votes(model, id));

    peer->process.paused = 1;
    assert_false(peer_card_has_votes(model, id));

    peer->process.paused = 0;
    cluster->time_ns += 5 * NS_PER_S;
    assert_false(peer_card_has_votes(model, id));
    free(model);
}

static void variables_have_the_names_of_figure_2(void **state)
{
    UNUSED(state);
    struct model *model = led_cluster();
    struct model_peer *peer = &model->cluster.peer[FOLLOWER_ID];
    peer->page.voted_for = 0;

    struct variable_text vote = peer_card_variable(peer, VARIABLE_VOTED_FOR);
    assert_string_equal(vote.name, "votedFor");
    assert_string_equal(vote.value, "none");
    assert_false(vote.is_volatile);
    assert_true(peer_card_variable(peer, VARIABLE_COMMIT_INDEX).is_volatile);
    assert_int_equal(peer_card_followers(&model->cluster, FOLLOWER_ID), 0);
    free(model);
}

int main(void)
{
    frames_open();
    GROUP_TEST(large_card_has_every_field);
    GROUP_TEST(votes_disappear_soon_after_the_election);
    GROUP_TEST(variables_have_the_names_of_figure_2);
    int result = group_run("peer card");
    frames_close();
    return result;
}
