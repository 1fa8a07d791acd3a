/* tests/cluster/sim/snapshot_scenarios_test.c - log compaction in virtual time, in cases that
 * other implementations got wrong. The simulator's oracle also checks every turn. */
#include "base/words/violation_text.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/heal_world.h"

#include <errno.h>

enum { PEERS = 3, CLIENT = PEERS + 1, WRITES = 20 };
static const uint64_t PATIENCE_NS = 10 * NS_PER_S;
/* long enough for the cluster to elect a leader and commit many entries */
static const uint64_t SLOW_NS = NS_PER_S;

/* ---- a cluster with leader 1 ---- */

static struct world world;

static void ignore(void *state, const struct packet *packet)
{
    UNUSED(state), UNUSED(packet);
}

static const struct peer *peer(uint32_t id)
{
    return &world.machines[id].peer;
}

/* Run the simulation until `condition` is true for peer `id`. */
static void await(bool (*condition)(uint32_t id), uint32_t id, const char *text)
{
    uint64_t end_ns = world.now_ns + PATIENCE_NS;
    while (!condition(id)) {
        if (world.now_ns >= end_ns) fail_msg("timed out waiting for: %s", text);
        world_run(&world, world_next_ns(&world));
        if (world.oracle.violated) fail_msg("%s", violation_describe(&world.oracle.violation).text);
    }
}
#define AWAIT(condition, id) await(condition, id, #condition)

static bool agrees(uint32_t id)
{
    UNUSED(id);
    return world_has_converged(&world);
}

static bool leads(uint32_t id)
{
    return world_leader(&world) == id;
}

static bool has_other_leader(uint32_t id)
{
    uint32_t leader = world_leader(&world);
    return leader != 0 && leader != id;
}

/* Return true if the peer is storing a chunk of a snapshot. */
static bool is_storing(uint32_t id)
{
    return peer(id)->raft.incoming_snapshot.storing;
}

static bool has_snapshot(uint32_t id)
{
    return peer(id)->snapshot.last.index > 0;
}

static bool has_snapshot_of_all(uint32_t id)
{
    return peer(id)->snapshot.last.index == peer(id)->raft.log.last_index;
}

static bool has_applied_all(uint32_t id)
{
    return peer(id)->raft.last_applied == peer(id)->raft.log.last_index;
}

static bool has_committed_all(uint32_t id)
{
    return peer(id)->raft.commit_index == peer(id)->raft.log.last_index;
}

static bool has_compacted_all(uint32_t id)
{
    return peer(id)->raft.log.first_index > peer(id)->raft.log.last_index;
}

static void request(uint32_t id, uint32_t kind, const uint8_t *body, size_t bytes)
{
    struct packet packet = { .frame = { .kind = (uint8_t)kind,
                                        .from = CLIENT,
                                        .to = (uint8_t)id,
                                        .body_bytes = (uint32_t)bytes },
                             .body = body };
    world_send(&world, &packet);
}

/* Make leader `id` commit some new keys. */
static void commit(uint32_t id)
{
    static uint64_t sequence;
    uint64_t last = peer(id)->raft.log.last_index;
    for (int i = 0; i < WRITES; i++) {
        uint8_t bytes[128], value[32] = { 0 };
        sequence++;
        struct kv_command put = { .client = 1,
                                  .sequence = sequence,
                                  .op = OPERATION_PUT,
                                  .key = (const uint8_t *)&sequence,
                                  .key_bytes = sizeof(sequence),
                                  .value = value,
                                  .value_bytes = sizeof(value) };
        request(id, MESSAGE_CLIENT_REQUEST, bytes, kv_encode(&put, bytes, sizeof(bytes)));
    }
    world_run(&world, world.now_ns + 50 * NS_PER_MS);
    AWAIT(has_committed_all, id);
    assert_true(peer(id)->raft.commit_index >= last + WRITES);
}

static void compact(uint32_t id)
{
    request(id, MESSAGE_TAKE_SNAPSHOT_REQUEST, NULL, 0);
    AWAIT(has_compacted_all, id);
}

/* Configure a peer's snapshots: it takes `delay_ns` to store a snapshot or a chunk, and sends its
 * own snapshots in `chunks` chunks. */
static void set_snapshots(uint32_t id, uint64_t delay_ns, uint32_t chunks)
{
    struct machine *machine = &world.machines[id];
    snapshot_memory_open(machine->snapshots, &world.now_ns, &machine->has_crashed, delay_ns,
                         chunks);
}

static void isolate(uint32_t id)
{
    for (uint32_t other = 1; other <= PEERS; other++)
        network_link(&world.network, id, other)->rule.cut =
            network_link(&world.network, other, id)->rule.cut = 1;
}

static int open_world(void **state)
{
    const struct peer_config config = { .raft = { .slots = PEERS,
                                                  .election_min_ns = 150 * NS_PER_MS,
                                                  .election_max_ns = 300 * NS_PER_MS,
                                                  .heartbeat_ns = 50 * NS_PER_MS,
                                                  .window = 64,
                                                  .noop_on_election = true },
                                        .retry_ns = 10 * NS_PER_MS };
    UNUSED(state);
    world_open(&world, &config, 1, 0, 1);
    world.clients.receive = ignore;
    world_start(&world);
    for (uint32_t id = 1; id <= PEERS; id++) set_snapshots(id, NS_PER_MS, 1);
    world_timeout(&world, 1);
    AWAIT(leads, 1);
    commit(1);
    return 0;
}

static int close_world(void **state)
{
    UNUSED(state);
    world_close(&world);
    return 0;
}

/* Disconnect peer 3 until the other peers have deleted entries that it lacks. It then begins to
 * receive a snapshot in `chunks` chunks, taking SLOW_NS to store each one. */
static void begin_transfer(uint32_t chunks)
{
    isolate(3);
    commit(1);
    compact(1);
    compact(2);
    set_snapshots(1, NS_PER_MS, chunks);
    set_snapshots(3, SLOW_NS, 1);
    heal_links(&world);
    AWAIT(is_storing, 3);
}

static void all_agree(void)
{
    AWAIT(agrees, 0);
    commit(world_leader(&world));
    AWAIT(agrees, 0);
}

/* ---- scenarios ---- */

static void slow_follower_catches_up_with_a_snapshot(void **state)
{
    UNUSED(state);
    begin_transfer(1);
    all_agree();
    assert_int_equal(world.counts[COUNT_SNAPSHOTS_INSTALLED], 1);
}

/* If the leader compacts its log again while sending the previous snapshot, the follower can still
 * catch up from that snapshot. */
static void older_snapshot_resumes_replication(void **state)
{
    UNUSED(state);
    begin_transfer(3);
    uint64_t sent = peer(1)->snapshot.last.index;
    commit(1);
    request(1, MESSAGE_TAKE_SNAPSHOT_REQUEST, NULL, 0);
    AWAIT(has_snapshot_of_all, 1);
    AWAIT(has_snapshot, 3);
    assert_int_equal(peer(3)->snapshot.last.index, sent);
    all_agree();
    assert_int_equal(world.counts[COUNT_SNAPSHOTS_INSTALLED], 1);
}

static void entries_arrive_during_an_installation(void **state)
{
    UNUSED(state);
    begin_transfer(1);
    commit(1);
    assert_true(is_storing(3));
    all_agree();
    assert_int_equal(world.counts[COUNT_SNAPSHOTS_INSTALLED], 1);
}

/* Peer 3 cannot write its own snapshot, and then installs a newer one. It must not write the old
 * one afterwards. */
static void failed_snapshot_is_not_written_over_a_newer_one(void **state)
{
    UNUSED(state);
    /* peer 3 retries the failed write only after it has installed the newer snapshot */
    world.machines[3].peer.config.retry_ns = 3 * SLOW_NS;
    machine_fail_disk(&world.machines[3], ENOSPC);
    request(3, MESSAGE_TAKE_SNAPSHOT_REQUEST, NULL, 0);
    world_run(&world, world.now_ns + 50 * NS_PER_MS);
    assert_false(has_snapshot(3));
    assert_true(peer(3)->snapshot_retry_ns > world.now_ns);
    machine_fail_disk(&world.machines[3], 0);
    begin_transfer(1);
    all_agree();
    set_snapshots(3, NS_PER_MS, 1);
    compact(3);
    AWAIT(has_snapshot_of_all, 3);
    machine_kill(&world.machines[3]);
    machine_start(&world.machines[3]);
    all_agree();
}

static void new_term_begins_during_an_installation(void **state)
{
    UNUSED(state);
    begin_transfer(1);
    world_timeout(&world, 2);
    AWAIT(leads, 2);
    commit(2);
    assert_true(is_storing(3));
    all_agree();
    assert_int_equal(world.counts[COUNT_SNAPSHOTS_INSTALLED], 1);
}

static void new_term_begins_during_a_transfer(void **state)
{
    UNUSED(state);
    begin_transfer(3);
    world_timeout(&world, 2);
    AWAIT(leads, 2);
    all_agree();
    assert_int_equal(peer(3)->snapshot.last.index, peer(2)->snapshot.last.index);
}

static bool has_several_chunks(uint32_t id)
{
    return peer(id)->raft.incoming_snapshot.offset >= 1000;
}

static bool has_stored_a_chunk(uint32_t id)
{
    return peer(id)->raft.incoming_snapshot.offset > 0;
}

static bool stores_for_leader_2(uint32_t id)
{
    return is_storing(id) && peer(id)->raft.leader == 2;
}

static bool waits_for_a_chunk(uint32_t id)
{
    return !is_storing(id);
}

/* Both snapshots end at the same entry, but real files need not have the same bytes (I11). */
static void chunks_of_two_leaders_are_not_mixed(void **state)
{
    UNUSED(state);
    begin_transfer(10);
    set_snapshots(2, NS_PER_MS, 10);
    set_snapshots(3, 20 * NS_PER_MS, 1);
    assert_int_equal(peer(1)->snapshot.last.index, peer(2)->snapshot.last.index);
    AWAIT(has_stored_a_chunk, 3);
    isolate(1);
    AWAIT(waits_for_a_chunk, 3);
    assert_true(has_stored_a_chunk(3));

    world_timeout(&world, 2);
    AWAIT(stores_for_leader_2, 3);
    assert_int_equal(peer(3)->raft.incoming_snapshot.offset, 0);
    assert_int_equal(peer(3)->raft.incoming_snapshot.term, peer(2)->raft.current_term);
    heal_links(&world);
    all_agree();
}

/* If messages to and from peer 3 are lost for a few milliseconds, the snapshot transfer resumes
 * afterwards. */
static void transfer_resumes_after_message_loss(void **state)
{
    UNUSED(state);
    begin_transfer(10);
    set_snapshots(3, NS_PER_MS, 1);
    AWAIT(has_several_chunks, 3);
    uint64_t term = peer(3)->raft.current_term;
    isolate(3);
    world_run(&world, world.now_ns + 60 * NS_PER_MS);
    uint64_t received = peer(3)->raft.incoming_snapshot.offset;
    heal_links(&world);
    while (!has_snapshot(3)) { /* the transfer must not restart from the beginning */
        assert_true(peer(3)->raft.incoming_snapshot.offset >= received);
        world_run(&world, world_next_ns(&world));
    }
    assert_int_equal(peer(3)->raft.current_term, term);
    all_agree();
}

/* A snapshot is installed correctly even if each chunk arrives twice and the duplicates arrive
 * late. */
static void repeated_snapshot_messages_change_nothing(void **state)
{
    UNUSED(state);
    begin_transfer(5);
    set_snapshots(3, 2 * NS_PER_MS, 1);
    network_link(&world.network, 1, 3)->rule =
        (struct link_rule){ .dup_ppm = PPM, .delay_max_ns = 20 * NS_PER_MS };
    AWAIT(has_snapshot, 3);
    all_agree();
    assert_int_equal(world.counts[COUNT_SNAPSHOTS_INSTALLED], 1);
}

static void writing_a_snapshot_blocks_nothing(void **state)
{
    UNUSED(state);
    for (uint32_t id = 1; id <= PEERS; id++) {
        set_snapshots(id, SLOW_NS, 1);
        request(id, MESSAGE_TAKE_SNAPSHOT_REQUEST, NULL, 0);
    }
    commit(1);
    AWAIT(agrees, 0);
    for (uint32_t id = 1; id <= PEERS; id++) assert_true(peer(id)->snapshot_writing);
}

static void unreachable_follower_does_not_block_others(void **state)
{
    UNUSED(state);
    begin_transfer(3);
    isolate(3);
    for (int i = 0; i < 5; i++) {
        commit(1);
        AWAIT(has_applied_all, 2);
        world_run(&world, world.now_ns + NS_PER_S);
        compact(1); /* the leader compacts its log even if this follower still needs the entries */
    }
    heal_links(&world);
    all_agree();
}

static void all_peers_crash_twice_after_compaction(void **state)
{
    UNUSED(state);
    AWAIT(agrees, 0);
    uint64_t last = peer(1)->raft.log.last_index;
    for (uint32_t id = 1; id <= PEERS; id++) compact(id);
    for (int i = 0; i < 2; i++) {
        for (uint32_t id = 1; id <= PEERS; id++) world_kill(&world, id);
        world_start(&world);
        for (uint32_t id = 1; id <= PEERS; id++)
            assert_int_equal(peer(id)->raft.last_applied, last);
    }
    AWAIT(agrees, 0);
    all_agree();
}

static void leader_dies_after_the_others_have_compacted(void **state)
{
    UNUSED(state);
    AWAIT(agrees, 0);
    compact(2);
    compact(3);
    world_kill(&world, 1);
    AWAIT(has_other_leader, 1);
    commit(world_leader(&world));
    world_start(&world);
    all_agree();
}

int main(void)
{
#define SCENARIO(function) cmocka_unit_test_setup_teardown(function, open_world, close_world)
    const struct CMUnitTest tests[] = {
        SCENARIO(slow_follower_catches_up_with_a_snapshot),
        SCENARIO(older_snapshot_resumes_replication),
        SCENARIO(entries_arrive_during_an_installation),
        SCENARIO(new_term_begins_during_an_installation),
        SCENARIO(failed_snapshot_is_not_written_over_a_newer_one),
        SCENARIO(new_term_begins_during_a_transfer),
        SCENARIO(chunks_of_two_leaders_are_not_mixed),
        SCENARIO(transfer_resumes_after_message_loss),
        SCENARIO(repeated_snapshot_messages_change_nothing),
        SCENARIO(writing_a_snapshot_blocks_nothing),
        SCENARIO(unreachable_follower_does_not_block_others),
        SCENARIO(all_peers_crash_twice_after_compaction),
        SCENARIO(leader_dies_after_the_others_have_compacted),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
