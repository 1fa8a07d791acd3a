/* tests/shm/event_order_test.c - the effects of a message follow its arrival (TE2). */
#include "base/rng.h"
#include "node/network/ring_net.h"
#include "shm/trace_merge.h"
#include "tests/harness/control.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/stories.h"

#include <string.h>
#include <unistd.h>

static void message_from_a_later_turn_precedes_its_effects(void **state)
{
    UNUSED(state);
    struct region *region;
    assert_int_equal(
        region_create(&(struct region_config){ .slots = 2, .ring_bytes = 4096 }, &region), ERR_OK);
    clock_start(region_clock(region), real_now_ns(), 0);
    clock_step_to(region_clock(region), real_now_ns(), 300);
    struct ring_net *leader = ring_net_open(region, 1, -1),
                    *follower = ring_net_open(region, 2, -1);

    struct packet packet = { .frame = {
                                 .kind = MESSAGE_APPEND_REPLY, .from = 2, .to = 1, .term = 1 } };
    ring_net_begin_turn(leader, 100);
    ring_net_begin_turn(follower, 200);
    ring_net_interface(follower).send(follower, &packet);
    assert_true(ring_net_interface(leader).receive(leader, &packet));
    struct trace_event event = { .kind = TRACE_BACKED_OFF, .self = 1, .other = 2 };
    ring_net_trace(leader, event);

    static const enum trace_kind order[] = { TRACE_SENT, TRACE_RECEIVED, TRACE_BACKED_OFF };
    struct trace_merge merge;
    trace_merge_open(&merge, region, true);
    for (size_t i = 0; i < COUNT(order); i++) {
        assert_true(trace_merge_next(&merge, &event));
        assert_int_equal(event.kind, order[i]);
    }

    ring_net_close(leader);
    ring_net_close(follower);
    region_close(region);
}

/* ---- generated runs ---- */

enum { PEERS = 3, SEQUENCES = 1 << 16 };

/* What a recording has shown so far about one link. */
struct link_story {
    bool is_sent[SEQUENCES];
    uint64_t term[MESSAGE_NODE + 1];  /* the highest that has arrived, for each kind of message */
    uint64_t index[MESSAGE_NODE + 1]; /* the highest that was carried or acknowledged */
};
static struct link_story links[PEERS + 1][PEERS + 1];

static void follow_message(const struct message_event *message)
{
    struct link_story *link = &links[message->from][message->to];
    assert_in_range(message->sequence, 0, SEQUENCES - 1);
    if (message->event == TRACE_SENT) link->is_sent[message->sequence] = true;
    assert_true(link->is_sent[message->sequence]);
    if (message->event != TRACE_RECEIVED) return;

    uint64_t last_index = message_event_last_index(message);
    link->term[message->kind] = MAX_OF(link->term[message->kind], message->term);
    link->index[message->kind] = MAX_OF(link->index[message->kind], last_index);
}

static bool is_acknowledged(const struct trace_event *commit)
{
    for (uint32_t from = 1; from <= PEERS; from++)
        if (links[from][commit->self].index[MESSAGE_APPEND_REPLY] >= commit->index) return true;
    return false;
}

static bool has_cause(const struct trace_event *event)
{
    if (event->other > PEERS || event->other == event->self) return true;

    const struct link_story *link = &links[event->other][event->self];
    switch (event->kind) {
    case TRACE_VOTE_GRANTED: return link->term[MESSAGE_VOTE_REQUEST] >= event->term;
    case TRACE_VOTE_COUNTED: return link->term[MESSAGE_VOTE_REPLY] >= event->term;
    case TRACE_APPENDED: return link->index[MESSAGE_APPEND_REQUEST] >= event->last_index;
    case TRACE_COMMITTED: return is_acknowledged(event);
    default: return true;
    }
}

/* All panes and exports show events in the order of the recording. */
static void assert_causal_order(const char *path)
{
    struct recording *recording = load_recording(path);
    struct trace_event event;
    struct message_event message;
    uint32_t commits = 0;
    memset(links, 0, sizeof(links));

    for (uint64_t at = 0; recording_event(recording, at, &event); at++) {
        commits += event.kind == TRACE_COMMITTED;
        if (message_event_decode(&event, &message)) follow_message(&message);
        else if (!has_cause(&event))
            fail_msg("event %llu, %s, precedes its cause", U(at), trace_kind_name(event.kind));
    }
    assert_true(commits > 0);
    recording_free(recording);
}

static void causes_come_first_while_the_clock_stands(void **state)
{
    static const char *const lines[] = { "timeout random", "propose x", "propose y",
                                         "heartbeat all",  "hold on",   "hold off",
                                         "hold off",       "dup 30%",   "drop 20%",
                                         "heal",           "step 1ms" };
    UNUSED(state);

    for (uint64_t seed = 1; seed <= SHORT_OR_LONG(2u, 10u); seed++) {
        struct rng rng = { seed };
        struct ringside ringside;
        char *path = xstrdup(sandbox_path("run.rec"));
        ringside_up(&ringside, PEERS, (const char *[]){ "--preset=fast", "--record", path, NULL });
        control_do(&ringside.control, "put a 1");
        control_do(&ringside.control, "rate 0");
        for (int i = 0; i < 100; i++) {
            const char *line = lines[rng_range(&rng, 0, COUNT(lines) - 1)];
            json_decref(control_ask(&ringside.control, "%s", line)); /* there may be no leader */
            usleep(1000);
        }
        assert_int_equal(ringside_down(&ringside), 0);
        ringside_close(&ringside);
        assert_causal_order(path);
        free(path);
    }
}

static void causes_come_first_under_load(void **state)
{
    static const char plan[] = "cluster 3\nput a 1\nload put 200/s\ndrop 10%\ndup 10%\n"
                               "repeat 10\ntimeout random\nwait 100ms\nend\nheal\nput a 2\n";
    static const char *const subcommands[] = { "sim", "run" };
    UNUSED(state);

    for (size_t i = 0; i < COUNT(subcommands); i++) {
        const char *path = sandbox_path("run.rec");
        assert_int_equal(RUN(subcommands[i], "--record", path, sandbox_file("a.plan", plan)).code,
                         0);
        assert_causal_order(sandbox_path("run.rec"));
    }
}

int main(void)
{
    GROUP_TEST(message_from_a_later_turn_precedes_its_effects);
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(causes_come_first_while_the_clock_stands));
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(causes_come_first_under_load));
    return group_run("event order");
}
