/* fault/random/random_server.c - generates safety phases for unmodified servers. Their plans are
 * few and slow, and Ringside sees none of their events. So each of these phases creates one
 * situation on purpose, and the seeds take turns instead of leaving them to chance. */
#include "fault/random/plan_generator.h"

#include "base/events/state_member.h"

enum { USUAL_COMPACTION_WRITES = 2000, SMALL_BYTES = 16 };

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
    if (has(plan, SNAPSHOTS) && chance(plan, 50)) emit(plan, "snapshot all\nwait 200ms");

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

/* The first request may be refused or lost, so ask until the change is confirmed. */
static void print_change(struct plan_generator *plan, uint32_t id, peer_set *voters)
{
    bool is_removal = peer_in(*voters, id);
    const char *verb = is_removal ? "remove" : "add";
    generator_expect_progress(plan);
    if (is_removal && has(plan, TRANSFERS) && chance(plan, 30))
        emit(plan, "transfer %u nowait", id);
    emit_wait(plan, 300, 1200); /* some servers accept changes only from a stable cluster */

    emit(plan, "%s %u nowait", verb, id);
    interrupt(plan, id, is_removal ? 10 : 200);

    *voters ^= peer_bit(id);
    emit(plan, "repeat 1\nevery 300ms %s %u", verb, id);
    generator_expect_progress(plan);
    emit_peers(plan, "wait voters", *voters, " within 30s\nend");
}

/* Peers leave and return under load. The liveness phase finds them all as voters again. */
static void print_changes(struct plan_generator *plan, const struct node_traits *server)
{
    peer_set all = peers_up_to(plan->peers), voters = all;
    plan->load_keys = 20;
    emit(plan, "load put+get 60/s keys %u clients 12", plan->load_keys);

    do print_change(plan, generator_choose_peer(plan, voters), &voters);
    while (peer_count(voters) > fewest_voters(server) && chance(plan, 40));
    rely_on(plan, voters, generator_choose_peer(plan, voters), 20);

    while (voters != all) {
        uint32_t id = generator_choose_peer(plan, all & ~voters);
        print_change(plan, id, &voters);
        rely_on(plan, voters, id, 20);
    }
    emit(plan, "load off");
}

/* ---- the choice ---- */

struct server_phase generator_choose_server_phase(const struct plan_generator *plan, uint64_t seed,
                                                  const struct node_traits *server)
{
    struct server_phase ordinary = { plan->peers, NULL };
    if (!server->is_polled || !has(plan, CLIENTS | RESTARTS)) return ordinary;

    uint32_t with_spare = MAX_OF(plan->peers, 3u);
    struct server_phase changes = { MAX_OF(plan->peers, fewest_voters(server) + 1), print_changes };
    bool can_change = has(plan, ROLES) && (server->members & STATE_BIT(SINGLE_CHANGES)) != 0;

    switch (seed % 10) {
    case 2:
        return (struct server_phase){ MAX_OF(server->peers_min, 1u), print_early_acknowledgments };
    case 3:
    case 8: return can_change && changes.peers <= PEER_MAX ? changes : ordinary;
    case 4: return (struct server_phase){ with_spare, print_many_writes };
    case 6: return (struct server_phase){ plan->peers, print_early_acknowledgments };
    case 9: return (struct server_phase){ with_spare, print_large_writes };
    default: return ordinary;
    }
}
