/* tests/cluster/sim/old_messages_test.c - what a link with `dup ... old` delivers. */
#include "base/exit_code.h"
#include "cluster/sim/counts.h"
#include "cluster/sim/network.h"
#include "replay/record/recording.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"

#include <stdlib.h>

static struct network network;
static uint64_t counts[COUNT_ALL];

/* Send a message, and return how many granted votes of earlier terms arrive with it. */
static uint32_t send_frame(struct frame frame)
{
    network_send(&network, encode_packet(&network, &(struct packet){ .frame = frame }, 0), 0);

    uint32_t old_votes = 0;
    while (network.queue.count > 0) {
        struct encoded_packet *encoded = network_take(&network);
        const struct frame *arrived = (const void *)encoded->bytes;
        old_votes += arrived->kind == MESSAGE_VOTE_REPLY && arrived->term < frame.term;
        free(encoded);
    }
    return old_votes;
}

static const struct row {
    const char *name;
    struct link_rule rule; /* of the link 2 > 1, after it has lost the vote */
    bool returns;
} rows[] = {
    { "a lost vote returns when a term begins", { .dup_ppm = 1, .dups_old = 1 }, true },
    { "a cut link delivers nothing", { .dup_ppm = PPM, .dups_old = 1, .cut = 1 }, false },
    { "a plain dup copies only new messages", { .dup_ppm = PPM }, false },
};

static void old_vote_returns(void **state)
{
    const struct row *row = *state;
    network_open(&network, 2, 0, 1);
    network.counts = counts;
    network_link(&network, 2, 1)->rule =
        (struct link_rule){ .dup_ppm = 1, .dups_old = 1, .cut = 1 };
    send_frame(
        (struct frame){ .kind = MESSAGE_VOTE_REPLY, .from = 2, .to = 1, .flag = 1, .term = 1 });

    network_link(&network, 2, 1)->rule = row->rule;
    uint32_t old_votes = 0;
    for (uint64_t term = 2; term < 100; term++) {
        old_votes += send_frame(
            (struct frame){ .kind = MESSAGE_VOTE_REQUEST, .from = 1, .to = 2, .term = term });
        send_frame(
            (struct frame){ .kind = MESSAGE_APPEND_REPLY, .from = 2, .to = 1, .term = term });
    }
    network_close(&network);

    if (row->returns) assert_in_range(old_votes, 10, 60);
    else assert_int_equal(old_votes, 0);
}

static void only_simulated_links_between_peers_accept_old(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", "cluster 3\ndup 20% old\nput x 1\n");
    assert_int_equal(RUN("sim", "--twice", "--seeds", "1..3", plan).code, EXIT_OK);
    assert_contains(RUN("run", plan).err, "omit `old`");

    plan = sandbox_file("b.plan", "cluster 3\ndup 20% old on clients\nput x 1\n");
    assert_contains(RUN("sim", plan).err, "omit `old`");
}

static struct recording *record(const char *plan)
{
    struct recording *recording;
    bool is_truncated;
    const char *path = sandbox_path("a.rec");
    assert_int_equal(RUN("sim", "--record", path, sandbox_file("a.plan", plan)).code, EXIT_OK);
    assert_int_equal(recording_load(sandbox_path("a.rec"), &recording, &is_truncated), ERR_OK);
    return recording;
}

static void message_from_a_dead_peer_is_shown_as_old(void **state)
{
    UNUSED(state);
    recording_free(record("cluster 3\ndup 80% old\ntimeout 1\nput x 1\n"
                          "repeat 5\nkill leader\nwait leader\nwait 1s\nrestart all\nend\n"));

    const char *path = sandbox_path("a.rec");
    const char *events = RUN("play", path, "--dump", "events", "--size", "140x200").out;
    assert_contains(events, " old messages from ");
    assert_contains(events, " (after an old message)");
    assert_contains(RUN("play", path, "--dump", "lanes", "--size", "140x80").out, " old ");
}

static void link_loses_no_more_than_it_has_sent(void **state)
{
    static const char *const plans[] = {
        "cluster 3\ndup 100%\ntimeout 1\nwait leader\nkill 2\nwait 2s\n",
        "cluster 3\ndup 100% old\ntimeout 1\nwait leader\nkill 2\nwait 2s\n",
    };
    UNUSED(state);

    for (size_t i = 0; i < COUNT(plans); i++) {
        struct recording *recording = record(plans[i]);
        const struct model_link *link = &recording_end_state(recording)->link[1][2];
        assert_in_range(link->dropped, link->duplicated + 1, link->sent);
        recording_free(recording);
    }
}

int main(void)
{
    static const struct CMUnitTest fixed[] = {
        IN_SANDBOX(only_simulated_links_between_peers_accept_old),
        IN_SANDBOX(message_from_a_dead_peer_is_shown_as_old),
        IN_SANDBOX(link_loses_no_more_than_it_has_sent),
    };
    GROUP_TESTS(fixed);
    GROUP_ROWS(rows, name, old_vote_returns);
    return group_run("old_messages");
}
