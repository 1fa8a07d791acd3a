/* tests/node/peer_test.c - the order of a turn (U1..U3 of node/peer.h): a peer stores votes and
 * entries before it acknowledges them, but a leader sends new entries before it stores them. After
 * a failed commit, the peer sends nothing until a commit succeeds. The fake disk and network record
 * each call as a letter: a append request, r append reply, v vote request, g vote reply, c client
 * reply, D commit, F failed commit. */
#include "node/peer.h"
#include "tests/harness/cmocka.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

enum { LOG_MAX = 40000, INBOX_MAX = 32 };

struct world {
    char trace[256];
    int fail; /* errno for failing commits, or 0 if commits succeed */
    struct restart_state found;
    struct entry log[LOG_MAX]; /* indexed by log index */
    struct packet inbox[INBOX_MAX];
    size_t arrived, taken;
    /* number of replies to clients, and how many of them report an error */
    uint32_t replies, refused;
    struct peer peer;
};

static void trace(struct world *world, char letter)
{
    size_t length = strlen(world->trace);
    assert_in_range(length, 0, sizeof(world->trace) - 2);
    world->trace[length] = letter;
}

/* ---- the disk and the network ---- */

static err_t disk_load(void *state, const struct snapshot_id *base, struct restart_state *found)
{
    UNUSED(base);
    *found = ((struct world *)state)->found;
    return ERR_OK;
}

static err_t disk_write(void *state, const struct disk_save *save, int *why)
{
    struct world *world = state;
    trace(world, world->fail != 0 ? 'F' : 'D');
    *why = world->fail;
    if (world->fail != 0) return ERR_STORAGE;
    if (save->has_term_and_vote) world->found.term = save->term;
    if (save->has_term_and_vote) world->found.voted_for = save->voted_for;
    if (save->truncate_from != 0) world->found.last_index = save->truncate_from - 1;
    for (uint32_t i = 0; i < save->count; i++) {
        assert_int_equal(save->first_index + i, world->found.last_index + 1);
        world->log[++world->found.last_index] = (struct entry){ .term = save->entries[i].term };
    }
    return ERR_OK;
}

static err_t disk_read(void *state, uint64_t first, uint64_t last,
                       bool (*each)(void *, uint64_t, const struct entry *), void *context)
{
    struct world *world = state;
    for (uint64_t i = first; i <= last && each(context, i, &world->log[i]); i++) continue;
    return ERR_OK;
}

static void disk_release(void *state, uint64_t index)
{
    UNUSED(state), UNUSED(index);
}

static void disk_close(void *state)
{
    UNUSED(state);
}

static void net_send(void *state, struct packet *packet)
{
    static const char letters[MESSAGE_KIND_COUNT] = { [MESSAGE_VOTE_REQUEST] = 'v',
                                                      [MESSAGE_VOTE_REPLY] = 'g',
                                                      [MESSAGE_APPEND_REQUEST] = 'a',
                                                      [MESSAGE_APPEND_REPLY] = 'r',
                                                      [MESSAGE_CLIENT_REPLY] = 'c' };
    struct world *world = state;
    trace(world, letters[packet->frame.kind]);
    if (packet->frame.kind != MESSAGE_CLIENT_REPLY) return;
    world->replies++;
    if (packet->frame.client.status != REPLY_OK) world->refused++;
}

static bool net_receive(void *state, struct packet *packet)
{
    struct world *world = state;
    if (world->taken == world->arrived) return false;
    *packet = world->inbox[world->taken++];
    return true;
}

static void net_flush(void *state)
{
    UNUSED(state);
}

/* ---- peer 1 of 3, and its messages ---- */

/* Start peer 1. Its disk contains the data in world->found and world->log. */
static void start_peer(struct world *world)
{
    struct peer_config config = {
        .raft = { .self = 1,
                  .slots = 3,
                  .election_min_ns = 100,
                  .election_max_ns = 200,
                  .heartbeat_ns = 1000,
                  .notify_ns = 10,
                  .window = 16 },
        .retry_ns = 50,
    };
    struct disk disk = { world, disk_load, disk_write, disk_read, disk_release, disk_close, world };
    struct net net = { world, net_send, net_receive, net_flush };
    assert_int_equal(peer_open(&world->peer, &config, &disk, &net, 0, 1), ERR_OK);
}

/* Start peer 1 with the first `last_index` entries of world->log on its disk. */
static void open_peer(struct world *world, uint64_t term, uint64_t last_index)
{
    world->found = (struct restart_state){ term, 0, 1, last_index };
    for (uint64_t i = 1; i <= last_index; i++)
        world->log[i] = (struct entry){ term, ENTRY_NOOP, 0, NULL };
    start_peer(world);
}

static struct world *setup(void)
{
    struct world *world = calloc(1, sizeof(*world));
    assert_non_null(world);
    open_peer(world, 0, 0);
    return world;
}

static void teardown(struct world *world)
{
    peer_close(&world->peer);
    free(world);
}

static void arrives(struct world *world, const struct packet *packet)
{
    assert_in_range(world->arrived, 0, INBOX_MAX - 1);
    world->inbox[world->arrived++] = *packet;
}

static void message_arrives(struct world *world, uint32_t kind, uint64_t term, bool granted,
                            uint64_t match)
{
    struct packet packet = {
        .frame = { .kind = (uint8_t)kind,
                   .from = 2,
                   .to = 1,
                   .flag = granted,
                   .term = term,
                   .raft = { .match_index = match, .prev = { match > 0 ? 1 : 0, match } } },
    };
    arrives(world, &packet);
}

static void request_arrives(struct world *world, uint64_t sequence)
{
    static uint8_t bytes[INBOX_MAX][128];
    struct kv_command command = { .client = 5,
                                  .sequence = sequence,
                                  .op = OPERATION_PUT,
                                  .key_bytes = 1,
                                  .key = (const uint8_t *)"k" };
    uint8_t *to = bytes[sequence % INBOX_MAX];
    struct packet packet = {
        .frame = { .kind = MESSAGE_CLIENT_REQUEST,
                   .from = 4,
                   .to = 1,
                   .body_bytes = (uint32_t)kv_encode(&command, to, 128),
                   .client = { .request = sequence } },
        .body = to,
    };
    arrives(world, &packet);
}

/* Return an append request from peer 2. `terms` receives the terms of its entries. */
static struct packet append_request(struct entry_id prev, const struct entry *entries,
                                    uint64_t *terms, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) terms[i] = entries[i].term;
    return (struct packet){ .frame = { .kind = MESSAGE_APPEND_REQUEST,
                                       .from = 2,
                                       .to = 1,
                                       .count = count,
                                       .term = terms[count - 1],
                                       .raft = { .prev = prev } },
                            .entries = entries,
                            .terms = terms };
}

/* Run one turn at `now_ns` and compare the recorded calls with `expected`. Return the time of the
 * next turn. */
static uint64_t turn(struct world *world, uint64_t now_ns, const char *expected)
{
    memset(world->trace, 0, sizeof(world->trace));
    uint64_t due_ns = peer_turn(&world->peer, now_ns, 3);
    assert_string_equal(world->trace, expected);
    return due_ns;
}

/* Make peer 1 the leader of term 1, with the vote of peer 2. */
static void elect(struct world *world)
{
    turn(world, 500, "Dvv"); /* the candidate stores its own vote before it requests other votes */
    message_arrives(world, MESSAGE_VOTE_REPLY, 1, true, 0);
    turn(world, 501, "aa");
    assert_int_equal(world->peer.raft.role, LEADER);
    message_arrives(world, MESSAGE_APPEND_REPLY, 1, true, 0);
    turn(world, 502, "");
}

/* Return the n-th STORED, PROMISED or STARTED event of the last turn. */
static const struct trace_event *nth_event(struct world *world, size_t n)
{
    const struct update *update = &world->peer.update;
    for (uint32_t i = 0; i < update->trace_count; i++) {
        uint32_t kind = update->trace[i].kind;
        if (kind != TRACE_STORED && kind != TRACE_PROMISED && kind != TRACE_STARTED) continue;
        if (n-- == 0) return &update->trace[i];
    }
    return NULL;
}

/* ---- tests ---- */

static void vote_is_sent_after_it_is_stored(void **state)
{
    UNUSED(state);
    struct world *world = setup();
    message_arrives(world, MESSAGE_VOTE_REQUEST, 4, false, 0);
    turn(world, 1, "Dg");
    assert_int_equal(world->found.term, 4);
    assert_int_equal(world->found.voted_for, 2);
    /* a repeated vote request gets a reply, but nothing is written to disk */
    message_arrives(world, MESSAGE_VOTE_REQUEST, 4, false, 0);
    turn(world, 2, "g");
    teardown(world);
}

static void acknowledgment_is_sent_after_the_entries_are_stored(void **state)
{
    UNUSED(state);
    struct world *world = setup();
    struct entry entries[] = { { 1, ENTRY_OPAQUE, 1, (const uint8_t *)"x" },
                               { 1, ENTRY_OPAQUE, 1, (const uint8_t *)"y" } };
    uint64_t terms[2];
    struct packet packet = append_request((struct entry_id){ 0, 0 }, entries, terms, 2);
    arrives(world, &packet);
    /* two requests in one turn need one transaction and get two replies (U1) */
    arrives(world, &packet);
    turn(world, 1, "Drr");
    assert_int_equal(world->found.last_index, 2);
    teardown(world);
}

static void leader_sends_appends_before_its_own_write(void **state)
{
    UNUSED(state);
    struct world *world = setup();
    elect(world);
    request_arrives(world, 1);
    request_arrives(world, 2);
    /* Peer 2 receives both entries in one request. Peer 3 receives no request, because it has not
     * replied to the previous one. */
    turn(world, 503, "aD");
    message_arrives(world, MESSAGE_APPEND_REPLY, 1, true, 2);
    turn(world, 504, "cc");
    assert_int_equal(world->refused, 0);
    teardown(world);
}

static void requests_beyond_the_limit_wait_for_the_next_turn(void **state)
{
    UNUSED(state);
    struct world *world = setup();
    elect(world);
    world->peer.config.turn_packets = 2;
    for (uint64_t sequence = 1; sequence <= 3; sequence++) request_arrives(world, sequence);

    assert_int_equal(turn(world, 503, "aD"), 0); /* the next turn is due at once */
    assert_int_equal(world->found.last_index, 2);
    turn(world, 504, "aD");
    assert_int_equal(world->found.last_index, 3);
    teardown(world);
}

static void peer_sends_nothing_after_a_failed_commit(void **state)
{
    UNUSED(state);
    struct world *world = setup();
    world->fail = ENOSPC;
    message_arrives(world, MESSAGE_VOTE_REQUEST, 4, false, 0);
    assert_int_equal(turn(world, 1, "F"), 51);
    message_arrives(world, MESSAGE_VOTE_REQUEST, 5, false, 0);
    /* After a failed commit, the peer accepts no messages. It retries the commit (U3), sleeping
     * between attempts. */
    assert_int_equal(turn(world, 60, "F"), 110);
    assert_int_equal(turn(world, 70, ""), 110); /* a new message wakes the peer, but it must wait */
    assert_int_equal(world->taken, 1);
    assert_int_equal(world->peer.disk_errno, ENOSPC);
    world->fail = 0;
    turn(world, 120, "Dg"); /* the vote in term 4 is now stored */
    assert_int_equal(world->found.term, 4);
    assert_int_equal(world->peer.disk_errno, 0);
    /* the peer then processes the messages that have arrived in the meantime */
    turn(world, 121, "Dg");
    assert_int_equal(world->found.term, 5);
    teardown(world);
}

static void deposed_leader_replies_to_its_clients(void **state)
{
    UNUSED(state);
    struct world *world = setup();
    elect(world);
    request_arrives(world, 1);
    turn(world, 503, "aD");
    message_arrives(world, MESSAGE_APPEND_REPLY, 9, false, 0); /* peer 2 is already in term 9 */
    turn(world, 504, "Dc");
    assert_int_equal(world->refused, 1);
    request_arrives(world, 2);
    turn(world, 505, "c"); /* peer 1 rejects the command, because it is no longer the leader */
    assert_int_equal(world->refused, 2);
    teardown(world);
}

static void deposed_leader_with_a_full_disk_replies_later(void **state)
{
    UNUSED(state);
    struct world *world = setup();
    elect(world);
    request_arrives(world, 1);
    turn(world, 503, "aD");
    world->fail = ENOSPC;
    message_arrives(world, MESSAGE_APPEND_REPLY, 9, false, 0);
    turn(world, 504, "F");
    world->fail = 0;
    turn(world, 554, "Dc");
    assert_int_equal(world->refused, 1);
    teardown(world);
}

/* A follower receives an entry that conflicts with the end of its log. The old entries are only on
 * disk, because the follower's cache does not contain them. */
static void conflict_below_the_cache_replaces_entries_on_disk(void **state)
{
    UNUSED(state);
    struct world *world = setup();
    peer_close(&world->peer);
    open_peer(world, 2, 3);
    struct entry entry = { 3, ENTRY_OPAQUE, 1, (const uint8_t *)"z" };
    uint64_t term;
    struct packet packet = append_request((struct entry_id){ 2, 1 }, &entry, &term, 1);
    arrives(world, &packet);
    turn(world, 1, "Dr");
    assert_int_equal(world->found.last_index, 2);
    assert_int_equal(world->log[2].term, 3);
    teardown(world);
}

static void vote_is_reported_as_stored_before_it_is_sent(void **state)
{
    UNUSED(state);
    struct world *world = setup();
    message_arrives(world, MESSAGE_VOTE_REQUEST, 4, false, 0);
    turn(world, 1, "Dg");
    assert_int_equal(nth_event(world, 0)->kind, TRACE_STORED);
    assert_int_equal(nth_event(world, 0)->term, 4);
    assert_int_equal(nth_event(world, 0)->other, 2);
    assert_int_equal(nth_event(world, 1)->kind, TRACE_PROMISED);
    assert_int_equal(nth_event(world, 1)->term, 4);
    assert_int_equal(nth_event(world, 1)->other, 2);
    assert_null(nth_event(world, 2));
    message_arrives(world, MESSAGE_APPEND_REQUEST, 4, false, 0);
    turn(world, 2, "r"); /* the follower acknowledges stored entries without a new PROMISED event */
    assert_null(nth_event(world, 0));
    teardown(world);
}

/* Equal logs have the same hash, regardless of how they were written. */
static void log_hash_matches_the_log(void **state)
{
    UNUSED(state);
    struct world *world = setup();
    peer_close(&world->peer);
    open_peer(world, 2, 3);
    uint64_t whole = nth_event(world, 0)->log_hash;
    assert_int_not_equal(whole, 0);
    struct entry entries[] = { { 3, ENTRY_NOOP, 0, NULL }, { 3, ENTRY_NOOP, 0, NULL } };
    uint64_t terms[2];
    struct packet packet = append_request((struct entry_id){ 2, 2 }, entries, terms, 2);
    arrives(world, &packet); /* this request replaces entry 3 and appends entry 4 */
    turn(world, 1, "Dr");
    struct trace_event stored = *nth_event(world, 0);
    assert_int_equal(stored.first_index, 3);
    assert_int_equal(stored.last_index, 4);
    assert_int_equal(stored.c, 3);
    assert_int_not_equal(stored.log_hash, whole);
    peer_close(&world->peer);
    start_peer(world); /* the restarted peer reads its whole log */
    assert_int_equal(nth_event(world, 0)->kind, TRACE_STARTED);
    assert_int_equal(nth_event(world, 0)->log_hash, stored.log_hash);
    entries[0].term = 4;
    packet = append_request((struct entry_id){ 0, 0 }, entries, terms, 1);
    arrives(world, &packet); /* this request replaces the whole log */
    turn(world, 2, "Dr");
    stored = *nth_event(world, 0);
    assert_int_equal(stored.last_index, 1);
    peer_close(&world->peer);
    start_peer(world);
    assert_int_equal(nth_event(world, 0)->log_hash, stored.log_hash);
    teardown(world);
}

/* After a restart, a leader does not know which entries are committed. Unless leaders append empty
 * entries, it can only find out by committing a client's command. It must therefore accept one
 * command, even if its log is long. */
static void leader_with_a_long_log_accepts_the_first_command(void **state)
{
    UNUSED(state);
    struct world *world = setup();
    peer_close(&world->peer);
    open_peer(world, 1, LOG_MAX - 8);
    turn(world, 500, "Dvv");
    message_arrives(world, MESSAGE_VOTE_REPLY, 2, true, 0);
    turn(world, 501, "aa");
    request_arrives(world, 1);
    /* the command is accepted, but the followers have not replied to the probes yet */
    turn(world, 502, "D");
    request_arrives(world, 2);
    /* the second command must wait, because there are too many uncommitted entries */
    turn(world, 503, "c");
    assert_int_equal(world->refused, 1);
    teardown(world);
}

/* A leader sends large amounts of data over several turns. If it sent everything at once, it would
 * be silent for so long that the followers would elect another leader. */
static void lagging_follower_catches_up_over_several_turns(void **state)
{
    UNUSED(state);
    static uint8_t large[1u << 20];
    struct world *world = setup();
    peer_close(&world->peer);
    open_peer(world, 1, 5);
    for (int i = 1; i <= 5; i++)
        world->log[i] = (struct entry){ 1, ENTRY_OPAQUE, sizeof(large), large };
    turn(world, 500, "Dvv");
    message_arrives(world, MESSAGE_VOTE_REPLY, 2, true, 0);
    turn(world, 501, "aa");
    message_arrives(world, MESSAGE_APPEND_REPLY, 2, true, 0);
    turn(world, 502, "aa");
    message_arrives(world, MESSAGE_APPEND_REPLY, 2, true, 2);
    turn(world, 503, "aa");
    message_arrives(world, MESSAGE_APPEND_REPLY, 2, true, 4);
    turn(world, 504, "a");
    message_arrives(world, MESSAGE_APPEND_REPLY, 2, true, 5);
    turn(world, 505, "");
    teardown(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(vote_is_sent_after_it_is_stored),
        cmocka_unit_test(acknowledgment_is_sent_after_the_entries_are_stored),
        cmocka_unit_test(leader_sends_appends_before_its_own_write),
        cmocka_unit_test(requests_beyond_the_limit_wait_for_the_next_turn),
        cmocka_unit_test(peer_sends_nothing_after_a_failed_commit),
        cmocka_unit_test(deposed_leader_replies_to_its_clients),
        cmocka_unit_test(deposed_leader_with_a_full_disk_replies_later),
        cmocka_unit_test(conflict_below_the_cache_replaces_entries_on_disk),
        cmocka_unit_test(vote_is_reported_as_stored_before_it_is_sent),
        cmocka_unit_test(log_hash_matches_the_log),
        cmocka_unit_test(leader_with_a_long_log_accepts_the_first_command),
        cmocka_unit_test(lagging_follower_catches_up_over_several_turns),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
