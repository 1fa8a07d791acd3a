/* fault/random/random_server.c - generates safety phases for unmodified servers. Their plans are
 * few and slow, and Ringside sees none of their events. So each of these phases creates one
 * situation on purpose, and the seeds take turns instead of leaving them to chance.
 *
 * Fifteen consecutive seeds cover each kind of plan. By the seed modulo 15, these are:
 * - 1, 7, 10, 12, 14: kills, partitions, pauses, snapshots and changes together, under full load
 * - 2, 6: a power cut right after a write to slow disks
 * - 3, 13: peers leave and return
 * - 8: a leader that is cut off is asked to remove two peers, one after the other
 * - 4, 9: a peer misses many writes or large ones, and is then needed for a majority
 * - 0, 5, 11: mixed faults */
#include "fault/random/plan_generator.h"

#include "base/events/state_member.h"
#include "base/raft/time_scale.h"

enum { USUAL_COMPACTION_WRITES = 2000, SMALL_BYTES = 16 };
enum { STABLE_MS = 1200 }; /* some servers accept changes only after such a time without faults */

/* Stop as many voters as a quorum allows, except for `needed`, and require progress. */
static void rely_on(struct plan_generator *plan, peer_set voters, uint32_t needed,
                    uint32_t within_s)
{
    peer_set quorum = voters;
    while (peer_count(quorum) > configuration_majority(voters))
        quorum &= ~peer_bit(generator_choose_peer(plan, quorum & ~peer_bit(needed)));
    emit_peers(plan, "{kill,isolate,pause}", voters & ~quorum, "");

    uint32_t key = generator_new_key(plan);
    emit(plan, "repeat 1\nevery 700ms put %u 1\nexpect value %u 1 within %us\nend", key, key,
         within_s);
    generator_print_repair(plan);
}

/* Disturb what has just begun at a peer, and then repair everything. */
static void interrupt(struct plan_generator *plan, uint32_t id, uint32_t within_ms)
{
    if (chance(plan, 30)) return;

    emit_wait(plan, 0, within_ms);
    emit(plan, "{kill,power-cut,isolate,pause} {%u,%u,leader,leader,all}", id, id);
    emit_wait(plan, 50, 500);
    generator_print_repair(plan);
}

/* ---- an acknowledgment before the sync ---- */

/* In an idle cluster, no other write forces the sync. A slow disk may cost a server its leader. */
static void print_early_acknowledgments(struct plan_generator *plan,
                                        const struct node_traits *server)
{
    UNUSED(server);
    for (uint32_t rounds = random_between(plan, 2, 3); rounds > 0; rounds--) {
        generator_expect_progress(plan);
        emit_wait(plan, 100, 300);

        emit(plan, "slow-disk {40..%u}ms", plan->peers == 1 ? 300 : 100);
        emit(plan, "put %u 1 expect any result\npower-cut all", generator_new_key(plan));
        generator_print_repair(plan);
    }
}

/* ---- a peer that is far behind ---- */

/* A peer misses a burst, and must catch up in a time that grows with the burst's size. */
static void print_missed_burst(struct plan_generator *plan, uint32_t writes, uint32_t bytes)
{
    uint32_t id = random_between(plan, 1, plan->peers);
    generator_expect_progress(plan);
    emit(plan, "{kill,kill,power-cut,isolate} %u", id);
    generator_expect_progress(plan);

    plan->burst_keys = writes;
    emit(plan, "load put burst %u bytes %u", writes, bytes);
    if (has(plan, SNAPSHOTS) && chance(plan, 50)) emit(plan, "snapshot all nowait\nwait 200ms");

    emit(plan, "heal\nrestart all");
    interrupt(plan, id, 400);
    rely_on(plan, peers_up_to(plan->peers), id, 20 + writes / 100 + writes * bytes / 500000);
}

static void print_many_writes(struct plan_generator *plan, const struct node_traits *server)
{
    uint32_t least = server->compaction_writes;
    if (least == 0) least = USUAL_COMPACTION_WRITES;
    print_missed_burst(plan, random_between(plan, least, least + least / 10), SMALL_BYTES);
}

static void print_large_writes(struct plan_generator *plan, const struct node_traits *server)
{
    uint32_t bytes = random_between(plan, 10000, 100000);
    uint32_t writes = random_between(plan, 5000000, 20000000) / bytes;
    if (server->value_bytes_max != 0) bytes = MIN_OF(bytes, server->value_bytes_max);
    print_missed_burst(plan, writes, bytes);
}

/* ---- membership ---- */

/* If one of two voters leaves before the other learns of the commit, the other has no quorum. */
static uint32_t fewest_voters(const struct node_traits *server)
{
    return MAX_OF(server->peers_min, 2u);
}

static bool can_change(const struct plan_generator *plan, const struct node_traits *server)
{
    bool has_functions = (server->members & STATE_BIT(SINGLE_CHANGES)) != 0;
    return has(plan, ROLES) && has_functions && fewest_voters(server) + 2 <= PEER_MAX;
}

static peer_set choose_several(struct plan_generator *plan, uint32_t count)
{
    peer_set chosen = 0;
    while (peer_count(chosen) < count) chosen |= peer_bit(random_between(plan, 1, plan->peers));
    return chosen;
}

/* A server changes one member per request. */
static void emit_for_each(struct plan_generator *plan, const char *before, peer_set peers,
                          const char *after)
{
    for (uint32_t id = 1; id <= plan->peers; id++)
        emit_peers(plan, before, peers & peer_bit(id), after);
}

/* A request may be refused or lost, so ask until these peers have joined or left. Many leaders
 * refuse to remove themselves, so peers that are slow to leave are paused for most of the time. */
static void confirm_changes(struct plan_generator *plan, peer_set changed, peer_set *voters)
{
    peer_set leaving = changed & *voters;
    *voters ^= changed;

    emit(plan, "repeat 1");
    emit_for_each(plan, leaving != 0 ? "every {250..350}ms remove" : "every 300ms add", changed,
                  "");
    generator_expect_progress(plan);

    emit_peers(plan, "every 5s resume", leaving, "\nwait 1s");
    emit_peers(plan, "every 5s pause", leaving, "");
    emit_peers(plan, "wait voters", *voters, " within 30s\nend\nresume all");
}

static void print_change(struct plan_generator *plan, uint32_t id, peer_set *voters)
{
    bool is_removal = peer_in(*voters, id);
    generator_expect_progress(plan);
    if (is_removal && has(plan, TRANSFERS) && chance(plan, 30))
        emit(plan, "transfer %u nowait", id);
    emit_wait(plan, 300, STABLE_MS);

    emit(plan, "%s %u nowait", is_removal ? "remove" : "add", id);
    interrupt(plan, id, is_removal ? 10 : 200);
    confirm_changes(plan, peer_bit(id), voters);
}

static void print_light_load(struct plan_generator *plan)
{
    plan->load_keys = 20;
    emit(plan, "load put+get 60/s keys %u clients 12", plan->load_keys);
}

/* The liveness phase must find all peers as voters again. */
static void print_returns(struct plan_generator *plan, peer_set voters)
{
    peer_set all = peers_up_to(plan->peers);
    rely_on(plan, voters, generator_choose_peer(plan, voters), 20);

    while (voters != all) {
        uint32_t id = generator_choose_peer(plan, all & ~voters);
        print_change(plan, id, &voters);
        rely_on(plan, voters, id, 20);
    }
    emit(plan, "load off");
}

/* Peers leave and return under load. */
static void print_changes(struct plan_generator *plan, const struct node_traits *server)
{
    peer_set voters = peers_up_to(plan->peers);
    print_light_load(plan);

    do print_change(plan, generator_choose_peer(plan, voters), &voters);
    while (peer_count(voters) > fewest_voters(server) && chance(plan, 40));
    print_returns(plan, voters);
}

/* A leader and one follower are cut off, and the leader is asked to remove two of the other three.
 * If it begins the second change before the first is committed, both sides have a quorum
 * [T §4.1]. */
static void print_cut_off_changes(struct plan_generator *plan, const struct node_traits *server)
{
    UNUSED(server);
    peer_set voters = peers_up_to(plan->peers), leaving = choose_several(plan, 2);
    print_light_load(plan);

    /* neither `leader` nor `follower` selects a dead peer */
    emit_peers(plan, "kill", leaving, "");
    generator_expect_progress(plan);
    emit(plan, "wait 1s\npartition leader follower | rest\nrestart all");

    emit_for_each(plan, "remove", leaving, " nowait\nwait {5..30}ms");
    emit(plan, "wait {1500..2500}ms\nheal");
    confirm_changes(plan, leaving, &voters);
    print_returns(plan, voters);
}

/* ---- everything at once ---- */

/* Each fault begins before the previous one ends. */
static void print_dense_round(struct plan_generator *plan)
{
    emit_wait(plan, 300, chance(plan, 30) ? 2 * STABLE_MS : 700);
    emit(plan, "kill minority");
    emit_wait(plan, 50, 250);
    emit(plan, "partition {@ random,@ random,minority} | rest");
    emit_wait(plan, 150, 450);
    emit(plan, "restart all\npause random");
    emit_wait(plan, 150, 450);
    emit(plan, "heal\nkill {majority,majority,all,@ random}\nresume all");
    emit_wait(plan, 20, 120);
    emit(plan, "restart all");
}

/* All changes must close, and each voter must serve or redirect. A server that only ever refuses
 * seems to redirect, so each is also needed for a quorum once. */
static void print_recovery(struct plan_generator *plan, const struct node_traits *server)
{
    peer_set all = peers_up_to(plan->peers);
    emit(plan, "load off");
    generator_expect_progress(plan);

    if (can_change(plan, server)) { /* a leader may refuse to complete its own removal */
        emit(plan, "repeat 1\nevery 8s pause leader\nwait 1s\nevery 8s resume all");
        emit_peers(plan, "wait voters", all, " within 40s\nend\nresume all");
    }

    uint32_t majority = configuration_majority(all);
    peer_set minorities[] = { peers_up_to(plan->peers - majority), all & ~peers_up_to(majority) };
    for (size_t i = 0; i < COUNT(minorities); i++) {
        emit_peers(plan, "isolate", minorities[i], "");
        generator_expect_progress(plan);
        emit(plan, "heal");
    }

    if (server->answers_anywhere) emit_for_each(plan, "get " ABSENT_KEY " on", all, "");
}

/* The load has no rate, so each client sends as soon as it has an answer. No request has to
 * succeed until the faults are over. */
static void print_dense_faults(struct plan_generator *plan, const struct node_traits *server)
{
    peer_set changing = 0;
    if (can_change(plan, server))
        changing =
            choose_several(plan, random_between(plan, 2, plan->peers - fewest_voters(server)));

    plan->target = has(plan, ROLES) ? "leader" : "random";
    plan->load_keys = 8;
    emit(plan, "load put+get%s keys %u clients 20", plan->lacks_cas ? "" : "+cas", plan->load_keys);
    emit_for_each(plan, "every {100..250}ms add", changing, "");

    emit(plan, "repeat 1");
    if (has(plan, SNAPSHOTS)) emit(plan, "every {100..400}ms snapshot random");
    emit_for_each(plan, "wait {50..200}ms\nevery {300..900}ms remove", changing, "");

    /* about a minute of real time, but between 20 and 60 election timeouts */
    uint32_t minute_ms = 60000 * USUAL_ELECTION_MS / MAX_OF(server->election_ms, 1000u);
    while (plan->at_ms < MAX_OF(minute_ms, 20u * USUAL_ELECTION_MS)) print_dense_round(plan);
    emit(plan, "end\nwait %ums", STABLE_MS);
    print_recovery(plan, server);
}

/* ---- the choice ---- */

struct server_phase generator_choose_server_phase(const struct plan_generator *plan, uint64_t seed,
                                                  const struct node_traits *server)
{
    struct server_phase ordinary = { .peers = plan->peers };
    if (!server->is_polled || !has(plan, CLIENTS | RESTARTS)) return ordinary;

    bool changes = can_change(plan, server);
    uint32_t smallest = MAX_OF(server->peers_min, 1u), with_spare = MAX_OF(plan->peers, 3u);
    uint32_t shrinkable = MAX_OF(plan->peers, fewest_voters(server) + 1);
    uint32_t large = MAX_OF(changes ? fewest_voters(server) + 2 : smallest, 5u);

    struct server_phase dense = { large, print_dense_faults, .is_whole_plan = true };
    struct server_phase members = { shrinkable, .print = print_changes };
    struct server_phase cut_off = { large, .print = print_cut_off_changes };
    const struct server_phase turns[] = {
        [0] = ordinary,
        [1] = dense,
        [2] = { smallest, .print = print_early_acknowledgments },
        [3] = changes ? members : ordinary,
        [4] = { with_spare, .print = print_many_writes },
        [5] = ordinary,
        [6] = { plan->peers, .print = print_early_acknowledgments },
        [7] = dense,
        [8] = changes ? cut_off : ordinary,
        [9] = { with_spare, .print = print_large_writes },
        [10] = dense,
        [11] = ordinary,
        [12] = dense,
        [13] = changes ? members : ordinary,
        [14] = dense,
    };
    return turns[seed % COUNT(turns)];
}
