/* tests/replay/record/apply_event_test.c - the state that the dashboard derives from trace events
 * equals the peers' state: in simulated clusters after every event, and in a live one whenever its
 * clock is stopped. */
#include <stdlib.h>
#include <string.h>

#include "base/rng.h"
#include "node/peer_config.h"
#include "replay/record/apply_event.h"
#include "replay/record/recording.h"
#include "tests/harness/group.h"
#include "tests/harness/heal_world.h"
#include "tests/harness/run_text.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "viz/model/live.h"

static uint64_t seen[TRACE_KIND_COUNT];

static void take(void *context, const struct trace_event *event)
{
    seen[event->kind]++;
    apply_event(context, event, 0);
}

static struct cluster_state *new_cluster(uint32_t peers)
{
    struct cluster_state *cluster = calloc(1, sizeof(*cluster));
    assert_non_null(cluster);
    cluster->slots = peers;
    return cluster;
}

#define SAME(what, derived, real)                                                                  \
    do {                                                                                           \
        if ((uint64_t)(derived) != (uint64_t)(real))                                               \
            fail_msg("%s: peer %u has %s %llu, but the value from its events is %llu", where, id,  \
                     what, (unsigned long long)(real), (unsigned long long)(derived));             \
    } while (0)

/* Compare a peer's log with its status page, which contains only the newest terms. */
static void same_log(const char *where, uint32_t id, const struct status_page *page,
                     const struct log *log)
{
    uint32_t runs = MIN_OF(MIN_OF(log->count, TERM_RUNS_MAX), (uint32_t)page->term_run_count);
    SAME("last index", page->last_index, log->last_index);
    SAME("first index", page->first_index, log->first_index);
    if (page->base_term != 0) SAME("base term", page->base_term, log->base_term);
    if (log->last_index >= log->first_index) assert_true(runs > 0);
    for (uint32_t i = 1; i <= runs; i++) {
        SAME("a run in term", page->term_runs[page->term_run_count - i].term,
             log->runs[log->count - i].term);
        SAME("a run from", page->term_runs[page->term_run_count - i].first_index,
             log->runs[log->count - i].first_index);
    }
}

static void same_peer(const char *where, uint32_t id, const struct model_peer *derived,
                      const struct raft *raft)
{
    const struct status_page *page = &derived->page;
    SAME("role", page->role, raft->role);
    SAME("term", page->term, raft->current_term);
    SAME("vote", page->voted_for, raft->voted_for);
    SAME("leader", page->leader, raft->leader);
    SAME("votes", page->votes, raft->votes);
    assert_memory_equal(&page->configuration, &raft->configuration, sizeof(raft->configuration));
    same_log(where, id, page, &raft->log);
    SAME("durable index", page->durable_index, raft->durable_index);
    SAME("commit index", page->commit_index, raft->commit_index);
    SAME("last applied", page->last_applied, raft->last_applied);
    for (uint32_t other = 1; raft->role == LEADER && other <= raft->config.slots; other++) {
        if (other == id) continue;
        SAME("match index", page->followers[other].match_index, raft->followers[other].match_index);
        SAME("next index", page->followers[other].next_index, raft->followers[other].next_index);
    }
}

static void same_counts(const char *where, uint32_t id, const struct status_page *page,
                        const struct peer *peer)
{
    SAME("disk commits", page->disk_writes, peer->disk_writes);
    SAME("proposals", page->proposals, peer->proposals);
}

/* Compare the time of a peer's next timeout, but only if the peer's clock runs at the normal rate.
 * Allow one nanosecond for rounding. */
static void same_timer(const char *where, uint32_t id, const struct status_page *page,
                       const struct machine *machine)
{
    const struct raft *raft = &machine->peer.raft;
    if (machine->rate_ppm != PPM || machine->clock_base_local_ns != machine->clock_base_world_ns)
        return;
    bool runs = raft->election_deadline_ns != TIME_NEVER;
    SAME("timer", page->timer_deadline_ns, raft->election_deadline_ns + runs);
    uint64_t started_ns = raft->timer_started_ns;
    if (runs) SAME("timer from", page->timer_started_ns, started_ns + (started_ns > 0));
}

/* Compare all peers, except those in the middle of a turn or a commit. */
static void same_world(const struct world *world, const struct cluster_state *cluster,
                       uint64_t seed)
{
    char where[64];
    snprintf(where, sizeof(where), "seed %llu, %.6f s", (unsigned long long)seed,
             (double)world->now_ns / (double)NS_PER_S);
    for (uint32_t id = 1; id <= world->slots; id++) {
        const struct peer *peer = world_peer(world, id);
        const struct model_peer *derived = &cluster->peer[id];
        SAME("alive", derived->process.alive, peer != NULL);
        if (peer == NULL || world->machines[id].write_done_ns != TIME_NEVER) continue;
        same_peer(where, id, derived, &peer->raft);
        same_counts(where, id, &derived->page, peer);
        same_timer(where, id, &derived->page, &world->machines[id]);
    }
}

static void propose(struct world *world, uint64_t request)
{
    static const uint8_t body[] = "x";
    struct packet packet = { .frame = { .kind = MESSAGE_START_REQUEST, .body_bytes = 1 },
                             .body = body };
    packet.frame.from = (uint8_t)(world->slots + 1);
    packet.frame.to = (uint8_t)world_leader(world);
    packet.frame.client.request = request;
    if (packet.frame.to != 0) world_send(world, &packet);
}

static void ignore_packet(void *state, const struct packet *packet)
{
    UNUSED(state);
    UNUSED(packet);
}

static void ignore_time(void *state)
{
    UNUSED(state);
}

static void do_something(struct world *world, struct rng *rng)
{
    uint32_t id = (uint32_t)rng_range(rng, 1, world->slots);
    uint32_t other = (uint32_t)rng_range(rng, 1, world->slots);
    switch (rng_range(rng, 0, 9)) {
    case 0: world_kill(world, id); break;
    case 1: world_power_cut(world, id, false); break;
    case 2:
    case 3: machine_start(&world->machines[id]); break;
    case 4:
        if (id != other) network_link(&world->network, id, other)->rule.cut ^= 1;
        break;
    case 5:
        if (id != other) network_link(&world->network, id, other)->rule.loss_ppm = PPM / 5;
        break;
    case 6:
        if (id == other) break;
        network_link(&world->network, id, other)->rule.delay_max_ns = 30 * NS_PER_MS;
        network_link(&world->network, id, other)->rule.dup_ppm = PPM / 5;
        break;
    case 7: world_timeout(world, id); break;
    case 8: world->machines[id].write_delay_ns = rng_range(rng, 0, 3) * NS_PER_MS; break;
    default: heal_world(world); break;
    }
}

static void one_world(uint64_t seed)
{
    struct peer_config config = { 0 };
    struct world world = { 0 };
    struct rng rng;
    uint32_t peers = 1 + (uint32_t)(seed % 7);
    rng_seed(&rng, seed, 1, 1);
    struct cluster_state *cluster = new_cluster(peers);
    peer_config_from_settings(&preset_find(seed % 2 == 0 ? "fast" : "lab")->settings, peers,
                              &config);
    config.raft.features.pre_vote = seed % 5 < 2;
    config.raft.features.check_quorum = seed % 5 == 1 || seed % 5 == 2;
    /* 0 stands for the default of 64 MiB, which this test never reaches */
    config.snapshot_bytes = seed % 3 == 0 ? 200 : 0;
    world_open(&world, &config, 1, 0, seed);
    world.observer.each_event = world.observer.each_message = take;
    world.observer.context = cluster;
    world.clients.receive = ignore_packet;
    world.clients.wake = ignore_time;
    world.clients.due_ns = TIME_NEVER;
    world_start(&world);
    for (int i = 0; i < 4000; i++) {
        uint64_t next_ns = world_next_ns(&world);
        if (next_ns == TIME_NEVER) heal_world(&world);
        else world_run(&world, next_ns);
        same_world(&world, cluster, seed);
        if (rng_chance(&rng, PPM / 100)) do_something(&world, &rng);
        if (rng_chance(&rng, PPM / 30)) propose(&world, (uint64_t)i);
    }
    world_close(&world);
    free(cluster);
}

static void applied_events_match_simulated_peers(void **state)
{
    UNUSED(state);
    memset(seen, 0, sizeof(seen));
    for (uint64_t seed = 1; seed <= 60; seed++) one_world(seed);
    static const uint32_t kinds[] = { TRACE_BECAME_LEADER, TRACE_TRUNCATED,
                                      TRACE_BACKED_OFF,    TRACE_STEPPED_DOWN,
                                      TRACE_VOTE_GRANTED,  TRACE_DIED,
                                      TRACE_COMMITTED,     TRACE_COMMIT_LEARNED,
                                      TRACE_QUORUM_LOST,   TRACE_PRE_VOTE_COUNTED };
    for (size_t i = 0; i < COUNT(kinds); i++)
        if (seen[kinds[i]] == 0) fail_msg("no %s event", trace_kind_name(kinds[i]));
}

/* ---- real processes ---- */

static void run_for(struct supervisor *supervisor, struct live_model *reader, uint64_t ms)
{
    for (uint64_t end_ns = real_now_ns() + ms * NS_PER_MS; real_now_ns() < end_ns;) {
        supervisor_poll(supervisor, real_now_ns() + 5 * NS_PER_MS);
        live_model_read(reader, real_now_ns());
    }
}

/* Compare a peer's status page with the state derived from its events. */
static bool same_page(const struct model_peer *real, const struct model_peer *derived)
{
    const struct status_page *a = &real->page, *b = &derived->page;
    bool same = real->process.alive == derived->process.alive &&
                real->process.paused == derived->process.paused;
    /* a dead peer's status page may be stale, because the peer may have died before it published
     * its last turn */
    if (!real->process.alive) return same;
    same = same && a->role == b->role && a->term == b->term && a->voted_for == b->voted_for;
    same = same && a->leader == b->leader && a->votes == b->votes;
    same = same && a->last_index == b->last_index && a->last_term == b->last_term;
    same = same && a->durable_index == b->durable_index && a->commit_index == b->commit_index;
    same = same && a->last_applied == b->last_applied;
    return same && memcmp(&a->term_runs[a->term_run_count - (a->term_run_count > 0)],
                          &b->term_runs[b->term_run_count - (b->term_run_count > 0)],
                          sizeof(a->term_runs[0])) == 0;
}

static bool same_link(const struct model_link *real, const struct model_link *derived)
{
    return real->sent == derived->sent && real->delivered == derived->delivered &&
           real->dropped == derived->dropped && real->lost[LOSS_DROP] == derived->lost[LOSS_DROP] &&
           real->lost[LOSS_CUT] == derived->lost[LOSS_CUT] &&
           real->duplicated == derived->duplicated &&
           memcmp(&real->rule, &derived->rule, sizeof(real->rule)) == 0;
}

/* Stop the clock, wait until all turns have finished, and compare the status pages with the derived
 * state. */
static void assert_same(struct supervisor *supervisor, struct live_model *reader, const char *after)
{
    const struct model *model = reader->model;
    const struct cluster_state *derived = recording_end_state(model->recording);
    uint64_t give_up_ns = real_now_ns() + PATIENCE_NS;
    bool same = false;
    execute_line(supervisor, "rate 0");
    while (!same) {
        run_for(supervisor, reader, 100);
        same = true;
        for (uint32_t id = 1; id <= 5; id++)
            same = same && same_page(&model->cluster.peer[id], &derived->peer[id]);
        for (uint32_t from = 1; from <= 5; from++)
            for (uint32_t to = 1; to <= 5; to++)
                same = same && same_link(&model->cluster.link[from][to], &derived->link[from][to]);
        if (real_now_ns() > give_up_ns)
            fail_msg("after '%s', the status pages differ from the recording", after);
    }
    execute_line(supervisor, "rate 1");
}

static void applied_events_match_live_status_pages(void **state)
{
    UNUSED(state);
    static const char *const actions[] = {
        "load put+get 100/s",
        "kill leader",
        "restart all",
        "pause leader",
        "resume all",
        "timeout 2",
        "drop 10% delay 1ms..9ms dup 10% on all",
        "partition leader 1 | rest",
        "kill follower",
        "heal",
        "restart all",
        "load off",
    };
    struct supervisor_config config = {
        .cluster = { .name = "derived",
                     .slots = 5,
                     .clients = 4,
                     .seed = 8,
                     .settings = preset_settings("fast") },
    };
    struct supervisor supervisor;
    assert_int_equal(supervisor_open(&config, &supervisor), ERR_OK);
    struct recording_header head = recording_header_of(supervisor.cluster->region);
    struct recording *recording = recording_new(&head, 0, 0);
    struct live_model *reader = live_model_new(supervisor.cluster->region);
    reader->model->recording = recording;
    for (size_t i = 0; i < COUNT(actions); i++) {
        run_for(&supervisor, reader, 400);
        execute_line(&supervisor, actions[i]);
        run_for(&supervisor, reader, 100);
        assert_same(&supervisor, reader, actions[i]);
    }
    assert_int_equal(reader->model->skipped, 0);
    assert_true(reader->model->cluster.commit_index > 50);
    live_model_free(reader);
    recording_free(recording);
    supervisor_close(&supervisor);
}

/* Events with any content are accepted in any order (O2). */
static void random_events_cause_no_crash(void **state)
{
    UNUSED(state);
    struct rng rng;
    rng_seed(&rng, 3, 1, 1);
    struct cluster_state *cluster = new_cluster(5);
    for (int i = 0; i < 2000000; i++) {
        struct trace_event event = { .time_ns = rng_next(&rng) >> 20,
                                     .kind = (uint16_t)rng_range(&rng, 0, TRACE_KIND_COUNT),
                                     .self = (uint8_t)rng_range(&rng, 0, 6),
                                     .other = (uint8_t)rng_range(&rng, 0, 6),
                                     .extra = (uint32_t)rng_next(&rng),
                                     .term = rng_next(&rng) >> rng_range(&rng, 0, 63),
                                     .a = rng_next(&rng) >> rng_range(&rng, 0, 63),
                                     .b = rng_next(&rng) >> rng_range(&rng, 0, 63),
                                     .c = rng_next(&rng) >> rng_range(&rng, 0, 63) };
        apply_event(cluster, &event, 0);
        assert_true(cluster->peer[1 + i % 5].page.term_run_count <= TERM_RUNS_MAX);
    }
    free(cluster);
}

/* A server's status has a role and a term, but no vote. */
static void candidate_without_a_reported_vote_is_no_follower(void **state)
{
    UNUSED(state);
    struct cluster_state *cluster = new_cluster(3);
    struct trace_event event = { .kind = TRACE_TERM_SEEN, .self = 2, .term = 3, .extra = 1 };
    apply_event(cluster, &event, 0);
    assert_int_equal(cluster->peer[2].page.role, CANDIDATE);

    event = (struct trace_event){ .kind = TRACE_TERM_SEEN, .self = 2, .term = 4 };
    apply_event(cluster, &event, 0);
    assert_int_equal(cluster->peer[2].page.role, FOLLOWER);
    free(cluster);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(applied_events_match_simulated_peers),
        cmocka_unit_test(applied_events_match_live_status_pages),
        cmocka_unit_test(candidate_without_a_reported_vote_is_no_follower),
        cmocka_unit_test(random_events_cause_no_crash),
    };
    GROUP_TESTS(tests);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("apply_event");
}
