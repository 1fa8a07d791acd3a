/* fault/random/random_storage.c - generates faults that damage a disk, and reads that show it.
 *
 * Each crash point strikes only once in a run. If the crashes begin early, they hit peers that have
 * little to lose. Here they begin when one peer has an old snapshot, a conflict and much to catch
 * up on. Its logs may then look right although its state machine is wrong, and the next snapshot
 * or write would hide that. So each peer leads at once, and answers a read of every key. */
#include "fault/random/plan_generator.h"

#include "fault/command.h"

enum { SECTOR_BYTES = 512, PAGE_BYTES = 4096 };
enum { SILENCE_MS = 400 }; /* some peers vote only after they have forgotten the last leader */

/* Return the size of a value that spans sectors or pages, as far as the program allows. */
static uint32_t choose_large_bytes(struct plan_generator *plan)
{
    CHECK(plan->value_bytes_max != 0);
    uint32_t unit = chance(plan, 65) ? PAGE_BYTES : SECTOR_BYTES;
    uint32_t bytes = random_between(plan, unit + 1, 2 * unit);
    return MIN_OF(bytes, plan->value_bytes_max);
}

/* Start writing unique values. Large ones are few, so that a whole log still fits in a message. */
static void print_load(struct plan_generator *plan, bool is_large)
{
    emit(plan, "load put %u/s keys %u clients 4 bytes %u", is_large ? 30 : 100, plan->load_keys,
         is_large ? choose_large_bytes(plan) : (uint32_t)LOAD_BYTES);
}

static void print_writes(struct plan_generator *plan, bool is_large, uint32_t ms)
{
    print_load(plan, is_large);
    emit(plan, "wait %ums\nload off", ms);
}

/* Let only `leader` time out, and stop the others' clocks. This needs no reports, and expects
 * nothing. `absent` stays isolated. */
static void print_election(struct plan_generator *plan, uint32_t leader, peer_set absent)
{
    CHECK(!peer_in(absent, leader));
    emit(plan, "cut all > all\nskew +0%%\nwait %ums", SILENCE_MS);
    emit(plan, "skew -95%%\nskew +300%% on %u\nheal cuts", leader);
    emit_peers(plan, "isolate", absent, "");
    emit(plan, "wait 250ms\nskew +0%% on %u", leader);
}

static void print_reads_on_each_peer(struct plan_generator *plan, uint32_t first)
{
    uint32_t key_count = plan->keys_used, spare_key = generator_new_key(plan);
    for (uint32_t i = 0; i < plan->peers; i++) {
        uint32_t id = (first - 1 + i) % plan->peers + 1;
        print_election(plan, id, 0);

        /* a new leader may need an entry of its own term before it can read [R §8] */
        emit(plan, "put %u 1 on %u nowait\nwait 60ms", spare_key, id);
        for (uint32_t key = 1; key <= plan->load_keys; key++)
            emit(plan, "get %u on %u nowait", key, id);
        for (uint32_t k = 0; k < key_count; k++)
            emit(plan, "get %u on %u nowait", FIRST_KEY + k, id);
        emit(plan, "wait 150ms");
    }
    emit(plan, "skew +0%%");
}

void generator_print_torn_values(struct plan_generator *plan)
{
    if (plan->value_bytes_max == 0 || !has(plan, CLIENTS | RESTARTS)) return;

    fputs("# power cuts during writes of large values\n", plan->file);
    for (uint32_t rounds = random_between(plan, 2, 3); rounds > 0; rounds--) {
        generator_expect_progress(plan);
        if (chance(plan, 60)) emit(plan, "slow-disk {10..30}ms"); /* the cut falls into a sync */
        print_load(plan, true);
        emit_wait(plan, 100, 300);
        emit(plan, "power-cut {all,all,majority}\nslow-disk 0ms\nrestart all\nload off");
    }

    /* an append after a torn record may be lost only at the next start */
    generator_expect_progress(plan);
    emit(plan, "kill all\nrestart all");
    generator_expect_progress(plan);
}

/* The peer misses some terms. It may first lead, and append entries that no other peer gets. */
static void print_absence(struct plan_generator *plan, uint32_t absent, bool is_large)
{
    char name[12];
    snprintf(name, sizeof(name), "%u", absent);
    if (chance(plan, 75)) {
        print_election(plan, absent, 0);
        emit(plan, "isolate %u", absent);
        emit_tail(plan, name);
    }

    peer_set others = peers_up_to(plan->peers) & ~peer_bit(absent);
    for (uint32_t terms = random_between(plan, 1, 2); terms > 0; terms--) {
        uint32_t leader = generator_choose_peer(plan, others);
        print_election(plan, leader, peer_bit(absent));

        /* a node that takes no requests for snapshots may take one after enough writes */
        bool is_long = !has(plan, SNAPSHOTS) && chance(plan, 60);
        emit(plan, "put %u 1 on %u nowait", generator_new_key(plan), leader);
        print_writes(plan, is_large, random_between(plan, 20, is_long ? 900 : 150));
    }
}

void generator_print_late_crashes(struct plan_generator *plan)
{
    CHECK(has(plan, LATE_CRASHES_NEED));
    uint32_t behind = random_between(plan, 1, plan->peers);
    bool is_large = plan->value_bytes_max != 0 && chance(plan, 50);
    bool installs = has(plan, SNAPSHOTS) && chance(plan, 70);

    fputs("# an outdated peer catches up under crash points\n", plan->file);
    generator_expect_progress(plan);
    print_writes(plan, is_large, random_between(plan, 50, 250));
    if (has(plan, SNAPSHOTS) && chance(plan, 50)) emit(plan, "wait 100ms\nsnapshot all nowait");

    print_absence(plan, behind, is_large);
    if (installs) emit(plan, "wait 100ms\nsnapshot all nowait\nwait 100ms");
    emit(plan, "skew +0%%\ncrash-points on %u\nheal\nwait 2500ms", behind);

    /* no peer repeats a request for a snapshot, so the plan must */
    if (has(plan, SNAPSHOTS) && !installs)
        emit(plan, "repeat 1\nevery 100ms snapshot %u\nwait 1500ms\nend", behind);
    emit(plan, "crash-points off");
    generator_expect_progress(plan);
    if (chance(plan, 60))
        emit(plan, "wait 100ms\n{kill,power-cut} %u\nrestart all\nwait 300ms", behind);

    fputs("# each peer leads, and answers a read of every key\n", plan->file);
    print_reads_on_each_peer(plan, behind);
    generator_expect_progress(plan);
}
