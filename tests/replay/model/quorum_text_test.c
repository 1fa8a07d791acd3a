/* tests/replay/model/quorum_text_test.c - the dashboard counts voters, not slots. */
#include "tests/harness/cmocka.h"

#include "replay/model/summary/quorum_text.h"
#include "replay/model/summary/summary.h"
#include "viz/model/tie.h"

static struct cluster_state cluster;

static peer_set set(const char *digits)
{
    peer_set peers = 0;
    for (; *digits != '\0'; digits++) peers |= peer_bit((uint32_t)(*digits - '0'));
    return peers;
}

/* Start seven peers. Only the members know the configuration. */
static void start(const char *voters, const char *old_voters, const char *learners)
{
    struct configuration configuration = { set(voters), set(old_voters), set(learners), 4 };
    cluster = (struct cluster_state){ .slots = 7 };

    for (uint32_t id = 1; id <= cluster.slots; id++) {
        struct model_peer *peer = &cluster.peer[id];
        peer->published = true;
        peer->process.alive = 1;
        if (peer_in(configuration_members(&configuration), id))
            peer->page.configuration = configuration;
    }
}

static void partition(const char *side)
{
    for (uint32_t a = 1; a <= cluster.slots; a++)
        for (uint32_t b = 1; b <= cluster.slots; b++)
            cluster.link[a][b].rule.cut = peer_in(set(side), a) != peer_in(set(side), b);
}

static void learners_and_outsiders_do_not_count(void **state)
{
    UNUSED(state);
    start("123", "", "45");
    assert_string_equal(quorum_share(&cluster, 1, set("14567")).text, "1 of 3");
    assert_string_equal(quorum_needed(&cluster, 7).text, "2 of 3");

    struct tie tie;
    assert_null(tie_plan(&cluster, &tie));
    assert_int_equal(tie.candidates, set("123"));

    partition("12");
    assert_null(summary_cut_off(&cluster, 1));
    assert_non_null(summary_cut_off(&cluster, 3));

    for (uint32_t id = 3; id <= 7; id++) cluster.peer[id].page.term = 2;
    assert_false(state_is_outdated(&cluster, 1));
    cluster.peer[2].page.term = 2;
    assert_true(state_is_outdated(&cluster, 1));
}

static void joint_configuration_needs_both_majorities(void **state)
{
    UNUSED(state);
    start("345", "123", "");
    assert_string_equal(quorum_share(&cluster, 3, set("345")).text, "3 of 3 new and 1 of 3 old");
    assert_string_equal(quorum_short_share(&cluster, 3, set("345")).text, "3/3+1/3");

    partition("34567");
    assert_non_null(summary_cut_off(&cluster, 3));
    partition("234");
    assert_null(summary_cut_off(&cluster, 3));
}

static void each_peer_uses_its_own_configuration(void **state)
{
    UNUSED(state);
    start("123", "", "");
    cluster.peer[2].page.configuration =
        (struct configuration){ .voters = set("1234"), .index = 5 };
    assert_true(state_has_quorum(&cluster, 1, set("12")));
    assert_false(state_has_quorum(&cluster, 2, set("12")));

    assert_int_equal(state_voters(&cluster, PEER_NONE), set("1234"));
    cluster.leader = 1;
    assert_int_equal(state_voters(&cluster, PEER_NONE), set("123"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(learners_and_outsiders_do_not_count),
        cmocka_unit_test(joint_configuration_needs_both_majorities),
        cmocka_unit_test(each_peer_uses_its_own_configuration),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
