/* tests/cluster/live/fault_live_test.c - injects faults into real processes. Acknowledged writes
 * survive, commits continue while a majority is running, and all logs are equal at the end. */
#include "tests/harness/control.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { PUTS_MAX = 4096, ROUNDS = 6, FLOOD = 2000, LARGE = 1 << 20 };

struct scene {
    const struct row *row;
    struct ringside ringside;
    struct control *control; /* connection to the cluster */
    /* number of writes so far; each has its own key (own-0, own-1, ...), which the load never
     * touches */
    uint32_t puts;
    bool acknowledged[PUTS_MAX];
    bool has_missed_events; /* `up` must then end without a verdict */
};
struct row {
    const char *name;
    uint32_t peers;
    void (*run)(struct scene *scene);
    const char *peer, *point; /* NULL if the test does not use a crash point */
};

/* ---- writes, and checks that they are not lost ---- */

static bool put_one(struct scene *scene)
{
    assert_in_range(scene->puts, 0, PUTS_MAX - 1);
    uint32_t number = scene->puts++;
    json_t *answer = control_ask(scene->control, "put own-%u v%u", number, number);
    scene->acknowledged[number] = json_flag(answer, "ok");
    if (!scene->acknowledged[number])
        assert_non_null(json_object_get(answer, "status")); /* "fail" or "unknown" */
    json_decref(answer);
    return scene->acknowledged[number];
}

static void put_some(struct scene *scene, uint32_t count)
{
    for (uint32_t done = 0; done < count;) done += put_one(scene);
}

/* Return the first acknowledged write that is lost or has the wrong value, or `puts` if there is
 * none. */
static uint32_t first_lost(struct scene *scene)
{
    uint32_t number = 0;
    for (bool well = true; number < scene->puts; number++) {
        char value[16];
        snprintf(value, sizeof(value), "v%u", number);
        json_t *answer = control_ask_ok(scene->control, "get own-%u", number);
        json_t *output = json_object_get(answer, "output");
        if (json_is_string(output)) well = strcmp(json_string_value(output), value) == 0;
        else well = !scene->acknowledged[number];
        json_decref(answer);
        if (!well) break;
    }
    return number;
}

static void check_puts(struct scene *scene)
{
    uint32_t lost = first_lost(scene);
    if (lost < scene->puts)
        fail_msg("the write to key own-%u was acknowledged, but was lost", lost);
}

/* ---- after the faults: all logs are equal ---- */

/* Return true if all peers are running, follow one leader in one term, and have applied and stored
 * the same log. */
static bool settled(struct scene *scene)
{
    json_t *status = control_ask_ok(scene->control, "status"), *first = status_peer(status, 1);
    bool well = json_number(first, "leader") != 0;
    for (uint32_t id = 1; id <= scene->ringside.peers && well; id++) {
        json_t *peer = status_peer(status, id);
        long long last = json_number(first, "last_index");
        well = json_flag(peer, "alive") && !json_flag(peer, "paused");
        well = well && json_number(peer, "term") == json_number(first, "term");
        well = well && json_number(peer, "leader") == json_number(first, "leader");
        well = well && json_number(peer, "last_index") == last &&
               json_number(peer, "durable_index") == last;
        well = well && json_number(peer, "commit_index") == last &&
               json_number(peer, "last_applied") == last;
    }
    json_decref(status);
    return well;
}

/* Return the entries that peer `id` has applied, starting with index `from`. A single reply may not
 * contain them all. */
static json_t *applied(struct scene *scene, uint32_t id, size_t from)
{
    json_t *answer = control_ask_ok(scene->control, "applied %u %zu", id, from);
    json_t *list = json_incref(json_object_get(answer, "applied"));
    json_decref(answer);
    return list;
}

/* Return the position of the first entry that differs between two lists, or the length of the
 * shorter list. */
static size_t first_difference(json_t *ours, json_t *theirs)
{
    size_t both = MIN_OF(json_array_size(ours), json_array_size(theirs)), i = 0;
    while (i < both && json_equal(json_array_get(ours, i), json_array_get(theirs, i))) i++;
    return i < both ? i : json_array_size(ours);
}

/* Check that all peers have the same log. A long log arrives in several replies. */
static void check_logs_equal(struct scene *scene)
{
    for (size_t from = 1, count = 1; count > 0; from += count) {
        json_t *ours = applied(scene, 1, from);
        count = json_array_size(ours);
        for (uint32_t id = 2; id <= scene->ringside.peers; id++) {
            json_t *theirs = applied(scene, id, from);
            size_t differs = first_difference(ours, theirs);
            if (differs < count)
                fail_msg("the logs of peers 1 and %u differ at index %zu", id, from + differs);
            count = MIN_OF(count, json_array_size(theirs));
            assert_true(count > 0 || json_array_size(ours) == 0);
            json_decref(theirs);
        }
        json_decref(ours);
    }
}

/* Every test ends with this check. When a new entry is committed, so are all entries from earlier
 * terms [R §5.4.2]. */
static void check_recovery(struct scene *scene)
{
    put_some(scene, 1);
    check_puts(scene);
    WAIT_UNTIL(settled(scene));
    check_logs_equal(scene);
    json_t *status = control_ask_ok(scene->control, "status");
    assert_true(json_flag(status, "safe"));
    json_decref(status);
}

/* ---- reading the status ---- */

static uint32_t wait_leader(struct scene *scene, uint32_t not_this)
{
    uint32_t leader = 0;
    WAIT_UNTIL((leader = ringside_leader(&scene->ringside, not_this)) != 0);
    return leader;
}

static uint32_t other_than(uint32_t a, uint32_t b)
{
    uint32_t id = 1;
    while (id == a || id == b) id++;
    return id;
}

static bool role_is(struct scene *scene, uint32_t id, const char *role)
{
    json_t *status = control_ask_ok(scene->control, "status");
    bool is = strcmp(json_text(status_peer(status, id), "role"), role) == 0;
    json_decref(status);
    return is;
}

static long long dropped_full(struct scene *scene, uint32_t from, uint32_t to)
{
    return ringside_link_number(&scene->ringside, from, to, "dropped_full");
}

static bool alive(struct scene *scene, uint32_t id)
{
    return ringside_peer_flag(&scene->ringside, id, "alive");
}

/* ---- paused peers and full rings ---- */

/* Make peer `id` start elections until its vote requests fill the ring to a paused peer. `other`
 * does not receive messages from `id`. */
static void fill_by_votes(struct scene *scene, uint32_t id, uint32_t other, uint32_t stopped)
{
    char *lines = NULL;
    size_t size = 0;
    FILE *stream = open_memstream(&lines, &size);
    CHECK(stream != NULL);
    for (int i = 0; i < FLOOD; i++) fprintf(stream, "timeout %u\n", id);
    fclose(stream);
    /* make `other` the leader first, because a leader does not start elections */
    control_do(scene->control, "timeout %u", other);
    WAIT_UNTIL(role_is(scene, other, "leader"));
    control_do(scene->control, "partition %u | %u", id, other);
    for (int tries = 0; dropped_full(scene, id, stopped) == 0; tries++) {
        if (tries == 200) fail_msg("the ring of the paused peer did not fill up");
        assert_true(control_send(scene->control, lines, size));
        for (int i = 0; i < FLOOD; i++) json_decref(control_receive(scene->control));
    }
    control_do(scene->control, "heal");
    free(lines);
}

/* Make peer `id` start an election. Return true if more than `before` of its messages to the paused
 * peer have been dropped. Retry on false: `id` ignores the timeout while it still believes that it
 * is the leader. */
static bool election_fills_ring(struct scene *scene, uint32_t id, uint32_t stopped,
                                long long before)
{
    control_do(scene->control, "timeout %u", id);
    return dropped_full(scene, id, stopped) > before;
}

/* A candidate must not wait for a dead leader's reply, because that would repeatedly split the
 * vote. */
static void stopped_leader_with_full_rings(struct scene *scene)
{
    uint32_t old = wait_leader(scene, 0), one = other_than(old, old), two = other_than(old, one);
    put_some(scene, 10);
    control_do(scene->control, "pause %u", old);
    wait_leader(scene, old);
    put_some(scene, 10);
    fill_by_votes(scene, one, two, old);
    fill_by_votes(scene, two, one, old);

    for (int round = 0; round < ROUNDS; round++) {
        uint32_t next = round % 2 == 0 ? one : two;
        long long before = dropped_full(scene, next, old);
        WAIT_UNTIL(election_fills_ring(scene, next, old, before));
        wait_leader(scene, old);
        put_some(scene, 5);
    }
    control_do(scene->control, "resume %u", old);
    WAIT_UNTIL(role_is(scene, old, "follower"));
    check_recovery(scene);

    /* two full rings of requests cause more events than a trace holds, so the checker may lag */
    json_t *status = control_ask_ok(scene->control, "status");
    scene->has_missed_events = json_number(status, "events_missed") > 0;
    json_decref(status);
}

/* Four entries of 1 MiB fill a ring. The leader must resend dropped entries. */
static void stopped_follower_with_full_ring(struct scene *scene)
{
    put_some(scene, 3);
    control_do(scene->control, "rate 0.1"); /* a slow clock prevents elections on a busy machine */
    uint32_t leader = wait_leader(scene, 0), stopped = other_than(leader, leader);
    control_do(scene->control, "pause %u", stopped);
    char *large = malloc(LARGE + 1);
    CHECK(large != NULL);
    memset(large, 'x', LARGE);
    large[LARGE] = '\0';
    for (int i = 0; i < 8; i++) {
        json_t *answer = control_ask_ok(scene->control, "start %u %s", leader, large);
        assert_true(json_flag(answer, "isLeader"));
        json_decref(answer);
    }
    free(large);
    WAIT_UNTIL(dropped_full(scene, leader, stopped) > 0);
    put_some(scene, 20);
    assert_int_equal(wait_leader(scene, 0), leader);
    control_do(scene->control, "rate 1");
    control_do(scene->control, "resume %u", stopped);
    check_recovery(scene);
}

static void leader_paused_and_resumed(struct scene *scene)
{
    for (int round = 0; round < ROUNDS; round++) {
        put_some(scene, 10);
        uint32_t old = wait_leader(scene, 0);
        control_do(scene->control, "pause %u", old);
        assert_true(ringside_peer_flag(&scene->ringside, old, "paused"));
        /* these writes succeed only after the cluster has elected a new leader */
        put_some(scene, 10);
        control_do(scene->control, "resume %u", old);
        WAIT_UNTIL(role_is(scene, old, "follower"));
    }
    check_recovery(scene);
}

/* ---- killed peers ---- */

static void killed_under_load(struct scene *scene)
{
    control_do(scene->control, "load put+get+append+cas+del 400/s keys 8 clients 2");
    for (int round = 0; round < ROUNDS; round++) {
        put_some(scene, 20);
        uint32_t first = wait_leader(scene, 0), second = other_than(first, first);
        bool kills_two = round % 2 == 1 && first != 5;
        control_do(scene->control, kills_two ? "kill %u 5" : "kill %u", first);
        put_some(scene, 20);
        if (alive(scene, second)) /* at least two of the five peers are still running */
            control_do(scene->control, "kill %u", second);
        control_do(scene->control, "restart all");
        assert_true(alive(scene, first));
    }
    control_do(scene->control, "load off");
    check_recovery(scene);
}

/* The peer kills itself at a given point in its turn, and must keep all data that it has
 * acknowledged. */
static void killed_at_point(struct scene *scene)
{
    for (int round = 0; round < 3; round++) {
        put_some(scene, 5);
        uint32_t victim = wait_leader(scene, 0);
        if (strcmp(scene->row->peer, "follower") == 0) victim = other_than(victim, victim);
        control_do(scene->control, "kill %u %s", victim, scene->row->point);
        WAIT_UNTIL((put_one(scene), !alive(scene, victim)));
        put_some(scene, 5);
        control_do(scene->control, "restart %u", victim);
    }
    check_recovery(scene);
}

static void all_killed_at_once(struct scene *scene)
{
    for (int round = 0; round < ROUNDS; round++) {
        put_some(scene, 10);
        control_do(scene->control, "kill all");
        control_do(scene->control, "restart all");
    }
    check_recovery(scene);
}

/* ---- links ---- */

/* Keep writing until the given link counter, summed over all links, reaches `least`. */
static void put_until_counted(struct scene *scene, const char *counter, long long least)
{
    WAIT_UNTIL((put_one(scene), ringside_link_number(&scene->ringside, 0, 0, counter) >= least));
}

static void bad_network(struct scene *scene)
{
    control_do(scene->control, "drop 10%% delay 1ms..20ms dup 5%% reorder 50%% on all");
    put_some(scene, 100);
    put_until_counted(scene, "dropped_loss", 1);
    put_until_counted(scene, "duplicated", 1);
    put_until_counted(scene, "delayed", 1);
    control_do(scene->control, "heal");
    check_recovery(scene);
}

/* Replies arrive up to two seconds late, but the leader is not replaced, because its own messages
 * arrive in time. */
static void unreliable_network(struct scene *scene)
{
    control_do(scene->control, "unreliable long");
    json_t *status = control_ask_ok(scene->control, "status");
    assert_string_equal(json_text(status_link(status, 1, 2), "unreliable"), "long");
    json_decref(status);
    put_some(scene, 20);
    put_until_counted(scene, "dropped_loss", 1);
    put_until_counted(scene, "delayed", 1);
    control_do(scene->control, "unreliable off");
    status = control_ask_ok(scene->control, "status");
    assert_string_equal(json_text(status_link(status, 1, 2), "unreliable"), "off");
    json_decref(status);
    check_recovery(scene);
}

static void corrupted_messages(struct scene *scene)
{
    control_do(scene->control, "corrupt 10%% on all");
    put_some(scene, 100);
    put_until_counted(scene, "dropped_corrupt", 10);
    control_do(scene->control, "heal");
    check_recovery(scene);
}

/* The old leader can receive messages, but cannot send any. */
static void one_way_cuts(struct scene *scene)
{
    uint32_t old = wait_leader(scene, 0);
    put_some(scene, 5);
    control_do(scene->control, "cut %u > all", old);
    /* the other peers elect a leader, which the client must find */
    put_some(scene, 5);
    assert_int_not_equal(wait_leader(scene, old), 0);
    control_do(scene->control, "heal");
    WAIT_UNTIL(role_is(scene, old, "follower"));
    check_recovery(scene);
}

/* ---- disks ---- */

static void follower_disk_full(struct scene *scene)
{
    uint32_t leader = wait_leader(scene, 0), victim = other_than(leader, leader);
    put_some(scene, 5);
    control_do(scene->control, "fail-disk enospc on %u", victim);
    WAIT_UNTIL((put_one(scene), ringside_peer_number(&scene->ringside, victim, "disk_errno") != 0));
    long long durable = ringside_peer_number(&scene->ringside, victim, "durable_index");
    put_some(scene, 20);
    assert_int_equal(ringside_peer_number(&scene->ringside, victim, "durable_index"), durable);
    assert_true(alive(scene, victim));
    control_do(scene->control, "fail-disk off on %u", victim);
    WAIT_UNTIL(ringside_peer_number(&scene->ringside, victim, "disk_errno") == 0);
    check_recovery(scene);
}

static void leader_disk_full(struct scene *scene)
{
    uint32_t old = wait_leader(scene, 0);
    put_some(scene, 5);
    control_do(scene->control, "fail-disk enospc on %u", old);
    /* a leader that cannot write stops sending heartbeats, so another leader is elected */
    put_some(scene, 20);
    assert_int_not_equal(wait_leader(scene, old), 0);
    assert_true(alive(scene, old));
    control_do(scene->control, "fail-disk off on %u", old);
    WAIT_UNTIL(ringside_peer_number(&scene->ringside, old, "disk_errno") == 0);
    WAIT_UNTIL(role_is(scene, old, "follower"));
    check_recovery(scene);
}

static void slow_disks(struct scene *scene)
{
    uint32_t leader = wait_leader(scene, 0);
    control_do(scene->control, "slow-disk 60ms on %u", other_than(leader, leader));
    put_some(scene, 20); /* the leader and the fast follower are a majority */
    control_do(scene->control, "slow-disk 20ms on all");
    put_some(scene, 20);
    control_do(scene->control, "slow-disk 0ms on all");
    check_recovery(scene);
}

/* A leader with a slow disk still publishes the entries that its followers have already
 * received. */
static void slow_leader_shows_its_log(struct scene *scene)
{
    put_some(scene, 3);
    WAIT_UNTIL(settled(scene));
    uint32_t leader = wait_leader(scene, 0), follower = other_than(leader, leader);
    long long before = ringside_peer_number(&scene->ringside, leader, "last_index");
    control_do(scene->control, "slow-disk 1s on %u", leader);
    static const char line[] = "put own-0 again\n";
    struct control writer; /* a second connection, because the reply to this write arrives late */
    assert_true(control_open(&writer, scene->ringside.name));
    assert_true(control_send(&writer, line, sizeof(line) - 1));
    WAIT_UNTIL(ringside_peer_number(&scene->ringside, follower, "last_index") > before);
    assert_true(ringside_peer_number(&scene->ringside, leader, "last_index") > before);
    control_do(scene->control, "slow-disk 0ms on all");
    json_decref(control_receive(&writer));
    control_close(&writer);
    control_do(scene->control, "put own-0 v0");
    check_recovery(scene);
}

/* ---- clocks ---- */

static void skewed_clocks(struct scene *scene)
{
    put_some(scene, 5);
    uint32_t leader = wait_leader(scene, 0), fast = other_than(leader, leader);
    control_do(scene->control, "skew +20%% on %u", leader);
    control_do(scene->control, "skew -20%% on %u", other_than(leader, fast));
    put_some(scene, 20);
    long long term = ringside_peer_number(&scene->ringside, fast, "term");
    control_do(scene->control, "skew +900%% on %u",
               /* at this clock rate, a peer's election timer expires between two heartbeats */
               fast);
    WAIT_UNTIL(ringside_peer_number(&scene->ringside, fast, "term") > term);
    control_do(scene->control, "skew 0%% on all");
    check_recovery(scene);
}

/* ---- the checks ---- */

static void planted_losses_are_found(struct scene *scene)
{
    put_some(scene, 5);
    assert_int_equal(first_lost(scene), scene->puts);
    /* pretend that a write was acknowledged, although it was never sent */
    scene->acknowledged[scene->puts++] = true;
    assert_int_equal(first_lost(scene), scene->puts - 1);
    control_do(scene->control, "put own-2 different");
    assert_int_equal(first_lost(scene), 2);
    control_do(scene->control, "del own-1");
    assert_int_equal(first_lost(scene), 1);

    json_t *ours = json_pack("[s,s,s]", "a", "b", "c"), *shorter = json_pack("[s,s]", "a", "b");
    json_t *other = json_pack("[s,s,s]", "a", "x", "c");
    assert_int_equal(first_difference(ours, shorter), 3);
    assert_int_equal(first_difference(ours, other), 1);
    json_decref(ours);
    json_decref(shorter);
    json_decref(other);
    WAIT_UNTIL(settled(scene));
    uint32_t leader = wait_leader(scene, 0), follower = other_than(leader, leader);
    control_do(scene->control, "isolate %u", follower);
    put_some(scene, 1);
    assert_false(settled(scene));
    control_do(scene->control, "kill %u", follower);
    assert_false(settled(scene));
}

/* ---- the program ---- */

static const struct row rows[] = {
    { "the leader is paused and its rings are full", 3, stopped_leader_with_full_rings, NULL,
      NULL },
    { "a follower is paused and its ring is full", 3, stopped_follower_with_full_ring, NULL, NULL },
    { "a leader is paused and becomes a follower", 3, leader_paused_and_resumed, NULL, NULL },
    { "kill -9 under load", 5, killed_under_load, NULL, NULL },
    { "all peers are killed at once", 3, all_killed_at_once, NULL, NULL },
    { "the leader is killed at before-send", 3, killed_at_point, "leader", "before-send" },
    { "the leader is killed at before-write", 3, killed_at_point, "leader", "before-write" },
    { "the leader is killed at after-write", 3, killed_at_point, "leader", "after-write" },
    { "the leader is killed at after-send", 3, killed_at_point, "leader", "after-send" },
    { "the leader is killed at after-raft-commit", 3, killed_at_point, "leader",
      "after-raft-commit" },
    { "a follower is killed at after-raft-commit", 3, killed_at_point, "follower",
      "after-raft-commit" },
    { "a follower is killed at before-send", 3, killed_at_point, "follower", "before-send" },
    { "a follower is killed at before-write", 3, killed_at_point, "follower", "before-write" },
    { "a follower is killed at after-write", 3, killed_at_point, "follower", "after-write" },
    { "a follower is killed at after-send", 3, killed_at_point, "follower", "after-send" },
    { "messages are lost, delayed, duplicated and reordered", 5, bad_network, NULL, NULL },
    { "the lab's unreliable network", 5, unreliable_network, NULL, NULL },
    { "corrupted messages are dropped", 3, corrupted_messages, NULL, NULL },
    { "a leader whose messages are lost", 3, one_way_cuts, NULL, NULL },
    { "a follower's disk is full", 3, follower_disk_full, NULL, NULL },
    { "the leader's disk is full", 3, leader_disk_full, NULL, NULL },
    { "slow disks", 3, slow_disks, NULL, NULL },
    { "a leader with a slow disk still publishes its log", 3, slow_leader_shows_its_log, NULL,
      NULL },
    { "skewed clocks", 3, skewed_clocks, NULL, NULL },
    { "the test detects deliberately lost writes", 3, planted_losses_are_found, NULL, NULL },
};
static struct scene scene;

static int scene_open(void **state)
{
    static const char *const words[] = { "--preset", "lab", NULL };
    sandbox_open();
    memset(&scene, 0, sizeof(scene));
    scene.row = *state;
    scene.control = &scene.ringside.control;
    ringside_up(&scene.ringside, scene.row->peers, words);
    return 0;
}

static int scene_close(void **state)
{
    UNUSED(state);
    ringside_close(&scene.ringside);
    return sandbox_close();
}

static void cluster_survives_the_fault(void **state)
{
    UNUSED(state);
    scene.row->run(&scene);
    assert_int_equal(ringside_down(&scene.ringside), scene.has_missed_events ? 1 : 0);
}

int main(int argc, char **argv)
{
    if (argc > 1) cmocka_set_test_filter(argv[1]);
    GROUP_ROWS_WITH(rows, name, cluster_survives_the_fault, scene_open, scene_close);

    TESTS_IN(SHORT_RUN, "*killed at before-write");
    TESTS_IN(LONG_RUN, "*killed at *", "kill -9 under load", "the lab's unreliable network",
             "a leader is paused and *");
    TESTS_IN(SHORT_RUN, "messages are lost, *", "a follower's disk is full");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("fault live");
}
