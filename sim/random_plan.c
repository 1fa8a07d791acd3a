/* sim/random_plan.c - generates a random plan from a seed. */
#include "sim/random_plan.h"

#include "sim/plan_generator.h"

#include <stdarg.h>
#include <stdio.h>

static const uint32_t weights[] = { ACTION_LIST(ROW_VALUE) };

/* ---- selectors ---- */

/* Return a random selector. It is never a peer's number, because that peer might be dead. */
static const char *random_selector(struct plan_generator *plan)
{
    static const char *const words[] = { "leader",    "leader", "follower", "follower",
                                         "candidate", "random", "random",   "minority" };
    return PICK(plan, words);
}

/* Write a selector for commands that also work on dead peers. */
static void random_target(struct plan_generator *plan, char *text, size_t size)
{
    if (chance(plan, 50)) snprintf(text, size, "%s", random_selector(plan));
    else snprintf(text, size, "%u", random_between(plan, 1, plan->peers));
}

/* ---- the network ---- */

static void choose_network(struct plan_generator *plan)
{
    static const uint32_t delays[] = { 0, 1, 5, 20, 60, 200, 1500 };
    plan->delay_ms = delays[random_between(plan, 0, chance(plan, 30) ? 6 : 3)];
    plan->loss = chance(plan, 40) ? random_between(plan, 1, 25) : 0;
    plan->dup = chance(plan, 40) ? random_between(plan, 1, 25) : 0;
    plan->reorder = chance(plan, 50) ? random_between(plan, 5, 60) : 0;
    plan->corrupt = chance(plan, 15) ? random_between(plan, 1, 5) : 0;
    if (plan->traits.needs_order) plan->dup = plan->reorder = 0;
}

__attribute__((format(printf, 2, 3))) static void print_line(struct plan_generator *plan,
                                                             const char *format, ...)
{
    va_list arguments;
    fprintf(plan->file, "at %ums ", (unsigned)plan->at_ms);
    va_start(arguments, format);
    vfprintf(plan->file, format, arguments);
    va_end(arguments);
    fputc('\n', plan->file);
}

/* Rank the peers at random. The lower a peer's rank, the longer messages to it are delayed. */
static void print_ranked_delays(struct plan_generator *plan)
{
    uint32_t order[PEER_MAX + 1];
    for (uint32_t i = 0; i < plan->peers; i++) order[i] = i + 1;
    for (uint32_t i = plan->peers; i > 1; i--) {
        uint32_t other = random_between(plan, 0, i - 1), last = order[i - 1];
        order[i - 1] = order[other];
        order[other] = last;
    }
    for (uint32_t rank = 0; rank < plan->peers; rank++) {
        uint32_t low = rank * random_between(plan, 1, 15), high = low + random_between(plan, 0, 20);
        print_line(plan, "delay %ums..%ums on all > %u", low, high, order[rank]);
    }
}

/* Apply the current network faults to the links that `links` selects. If there are no faults, reset
 * the delay to 0. */
static void print_link_rule(struct plan_generator *plan, const char *links)
{
    char text[128];
    struct out out = { text, sizeof(text), 0 };
    if (plan->loss > 0) out_add(&out, "drop %u%% ", plan->loss);
    if (plan->dup > 0) out_add(&out, "dup %u%% ", plan->dup);
    if (plan->reorder > 0) out_add(&out, "reorder %u%% ", plan->reorder);
    if (plan->corrupt > 0) out_add(&out, "corrupt %u%% ", plan->corrupt);
    if (plan->delay_ms > 0 || out.length == 0) out_add(&out, "delay 0ms..%ums ", plan->delay_ms);
    print_line(plan, "%son %s", text, links);
}

void generator_print_network(struct plan_generator *plan)
{
    if (plan->loss + plan->delay_ms + plan->dup + plan->reorder + plan->corrupt > 0)
        print_link_rule(plan, "all");
    if (plan->uses_ranks && plan->peers > 1) print_ranked_delays(plan);
}

/* Change the faults on the links of one peer. */
static void print_link_faults(struct plan_generator *plan)
{
    struct plan_generator other = *plan;
    char links[64], name[16];
    random_target(&other, name, sizeof(name));
    uint32_t direction = random_between(&other, 0, 2);
    snprintf(links, sizeof(links),
             direction == 0   ? "%s"
             : direction == 1 ? "%s > rest"
                              : "all > %s",
             name);
    choose_network(&other);
    print_link_rule(&other, links);
    plan->rng = other.rng;
}

/* Delay all messages to one peer for longer than two elections take, and make it start elections
 * repeatedly, so that votes and acknowledgments arrive after their term has ended. If the delay is
 * lifted before they arrive, later messages overtake them. */
static void print_late_replies(struct plan_generator *plan)
{
    uint32_t to = random_between(plan, 1, plan->peers), low_ms = random_between(plan, 300, 1200);
    char from[16] = "all";
    if (chance(plan, 30)) snprintf(from, sizeof(from), "%u", random_between(plan, 1, plan->peers));
    print_line(plan, "delay %ums..%ums on %s > %u", low_ms, low_ms + random_between(plan, 0, 2500),
               from, to);
    uint64_t until_ms = MIN_OF(plan->at_ms + random_between(plan, 500, 3000), plan->end_ms);
    print_line(plan, "every %ums until %ums timeout %u", random_between(plan, 200, 600),
               (unsigned)until_ms, to);
    if (chance(plan, 50)) plan->at_ms = until_ms;
    if (chance(plan, 50)) print_line(plan, "delay 0ms on %s > %u", from, to);
}

/* Make a peer start an election. Use `every`, which does not fail the plan if the peer is dead. */
static void print_election(struct plan_generator *plan, uint32_t id)
{
    print_line(plan, "every 1s until %ums timeout %u", (unsigned)plan->at_ms + 1, id);
}

/* Delay a follower's acknowledgments until its leader has been replaced and then elected again. By
 * then, the follower may have deleted the entries. The other peers must form a majority. */
static void print_late_acknowledgments(struct plan_generator *plan)
{
    uint32_t leader = random_between(plan, 1, plan->peers), follower = leader % plan->peers + 1;
    print_election(plan, leader);
    plan->at_ms += random_between(plan, 100, 400);
    print_line(plan, "delay %ums on %u > %u", random_between(plan, 800, 2500), follower, leader);
    print_line(plan, "partition %u %u | rest", leader, follower);
    plan->at_ms += random_between(plan, 300, 800);
    print_line(plan, "heal cuts");
    print_line(plan, "cut all > %u", follower);
    plan->at_ms += random_between(plan, 50, 300);
    print_election(plan, leader);
}

/* ---- actions ---- */

static void print_cut(struct plan_generator *plan)
{
    char from[16], to[16];
    random_target(plan, from, sizeof(from));
    random_target(plan, to, sizeof(to));
    if (chance(plan, 30)) print_line(plan, "cut %s > rest", from);
    else if (chance(plan, 40)) print_line(plan, "cut all > %s", to);
    else print_line(plan, "cut %s > %s", from, to);
}

static void print_kill_at(struct plan_generator *plan)
{
    static const char *const points[] = { "before-send", "before-write", "after-write",
                                          "after-send", "after-raft-commit" };
    const char *name = random_selector(plan);
    print_line(plan, "kill %s %s", name, PICK(plan, points));
}

static void print_partition(struct plan_generator *plan)
{
    char group[64];
    struct out out = { group, sizeof(group), 0 };
    peer_set all = peers_up_to(plan->peers), set = 0;
    if (plan->peers < 2) return;
    while (set == 0 || set == all) set = rng_next(&plan->rng) & all;
    out_peers(&out, set);
    print_line(plan, "partition %s | rest", group);
    plan->at_ms += random_between(plan, 0, (uint32_t)plan->stable_ms);
}

static void print_power_cut(struct plan_generator *plan)
{
    print_line(plan, "power-cut all");
    plan->at_ms += random_between(plan, 1, 300);
    print_line(plan, "restart all");
}

static void print_isolate(struct plan_generator *plan)
{
    char name[16];
    random_target(plan, name, sizeof(name));
    print_line(plan, "isolate %s", name);
    plan->at_ms += random_between(plan, 0, (uint32_t)plan->stable_ms);
}

static void print_disk_fault(struct plan_generator *plan, bool slow)
{
    char name[16];
    random_target(plan, name, sizeof(name));
    if (slow) print_line(plan, "slow-disk %ums on %s", random_between(plan, 1, 200), name);
    else print_line(plan, "fail-disk %s on %s", chance(plan, 50) ? "eio" : "enospc", name);
}

static void print_skew(struct plan_generator *plan)
{
    char name[16];
    random_target(plan, name, sizeof(name));
    uint32_t percent = random_between(plan, 1, has_leases(plan) ? LEASE_DRIFT_PERCENT : 40);
    print_line(plan, "skew %c%u%% on %s", chance(plan, 50) ? '+' : '-', percent, name);
}

static void print_action(struct plan_generator *plan, enum action action)
{
    switch (action) {
    case ACTION_KILL: print_line(plan, "kill %s", random_selector(plan)); break;
    case ACTION_KILL_AT: print_kill_at(plan); break;
    case ACTION_POWER_CUT: print_power_cut(plan); break;
    case ACTION_PAUSE: print_line(plan, "pause %s", random_selector(plan)); break;
    case ACTION_PARTITION: print_partition(plan); break;
    case ACTION_ISOLATE: print_isolate(plan); break;
    case ACTION_CUT: print_cut(plan); break;
    case ACTION_LINKS: print_link_faults(plan); break;
    case ACTION_LATE_REPLIES:
        if (plan->peers >= 5 && chance(plan, 40)) print_late_acknowledgments(plan);
        else print_late_replies(plan);
        break;
    case ACTION_TIMEOUT: print_line(plan, "timeout %s", random_selector(plan)); break;
    case ACTION_SLOW_DISK: print_disk_fault(plan, true); break;
    case ACTION_FAIL_DISK: print_disk_fault(plan, false); break;
    case ACTION_SKEW: print_skew(plan); break;
    case ACTION_RESTART: print_line(plan, "restart all"); break;
    case ACTION_RESUME: print_line(plan, "resume all"); break;
    case ACTION_REPAIR_DISKS:
        print_line(plan, "fail-disk off");
        print_line(plan, "slow-disk 0ms");
        break;
    default: print_line(plan, "heal"); generator_print_network(plan);
    }
}

/* ---- the plan ---- */

void generator_choose_settings(struct plan_generator *plan)
{
    static const uint32_t sizes[] = { 1, 2, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 6, 7, 8, 9 };
    static const uint32_t gaps_ms[] = { 20, 60, 150, 400, 1200 };
    static const uint32_t stable_times_ms[] = { 0, 300, 1000, 4000 };
    plan->peers = PICK(plan, sizes);
    plan->end_ms = random_between(plan, 3000, 20000);
    plan->gap_ms = PICK(plan, gaps_ms);
    plan->stable_ms = PICK(plan, stable_times_ms);
    if (chance(plan, 25)) plan->at_ms = random_between(plan, 1000, 5000); /* begin without faults */
    plan->end_ms += plan->at_ms;
    plan->uses_ranks = chance(plan, 33);
    choose_network(plan);
    for (uint32_t i = 0; i < ACTION_COUNT; i++) {
        bool is_repair = i >= ACTION_RESTART;
        plan->weight[i] =
            is_repair || chance(plan, 45) ? weights[i] * random_between(plan, 1, 3) : 0;
    }
}

void generator_print_load(struct plan_generator *plan)
{
    static const char *const ops[] = { "put+get", "put+get+append", "get+append",
                                       "put+get+del+append+cas", "put+get+cas" };
    static const uint32_t rates[] = { 10, 30, 80, 200 };
    if (chance(plan, 3)) { /* use values large enough that the entries span several frames */
        plan->load_rate = 20;
        fprintf(plan->file, "load put+get %u/s keys 2 clients 8 bytes %u\n", plan->load_rate,
                random_between(plan, 60000, 150000));
        return;
    }
    uint32_t clients = 4 * random_between(plan, 1, 2), keys = random_between(plan, 1, 4);
    plan->load_rate = PICK(plan, rates);
    fprintf(plan->file, "load %s %u/s keys %u clients %u\n", PICK(plan, ops), plan->load_rate, keys,
            clients);
}

void generator_print_action(struct plan_generator *plan)
{
    uint32_t sum = 0;
    for (uint32_t i = 0; i < ACTION_COUNT; i++) sum += plan->weight[i];

    uint32_t at = random_between(plan, 0, sum - 1), action = 0;
    while (at >= plan->weight[action]) at -= plan->weight[action++];
    print_action(plan, (enum action)action);
}

bool generator_advance(struct plan_generator *plan)
{
    plan->at_ms += random_between(plan, 1, 2 * (uint32_t)plan->gap_ms);
    return plan->at_ms < plan->end_ms;
}

static void print_faults(struct plan_generator *plan)
{
    generator_print_network(plan);
    while (generator_advance(plan)) generator_print_action(plan);
}

/* Disable some peers permanently, each in one of four ways. The remaining peers are a majority.
 * Return the number of disabled peers. */
static uint32_t print_permanent_faults(struct plan_generator *plan)
{
    static const char *const faults[] = { "kill", "pause", "isolate", "fail-disk eio on" };
    uint32_t disabled_max = plan->peers - configuration_majority(peers_up_to(plan->peers)),
             disabled = disabled_max == 0 ? 0 : random_between(plan, 0, disabled_max);
    uint64_t set = 0;
    while (peer_count(set) < disabled) set |= peer_bit(random_between(plan, 1, plan->peers));
    for (uint32_t id = 1; id <= plan->peers; id++)
        if (peer_in(set, id)) fprintf(plan->file, "%s %u\n", PICK(plan, faults), id);
    return disabled;
}

/* Cut off all messages to the leader, so that it is deposed but keeps sending. Then kill its
 * successor. The other peers are still a majority. */
static void print_unreachable_leader(struct plan_generator *plan)
{
    fputs("wait 1s\ncut all > leader\ntimeout follower\nwait 1s\nkill leader\n"
          "wait 500ms\nexpect leader within 15s\n",
          plan->file);
}

/* No log may keep growing. A log holds at most the limit, the
 * cache, and the entries that arrive while a snapshot is being written. */
static void print_log_bound(struct plan_generator *plan)
{
    enum { ENTRY_BYTES_MIN = 50, PENDING_MAX = 50 };
    uint32_t entries = 2 * plan->log_limit / ENTRY_BYTES_MIN + plan->load_rate + PENDING_MAX;
    fprintf(plan->file, "expect log < %u within 20s\n", entries);
}

/* While the load continues, a peer falls behind and returns over slow links. It must catch up. */
static void print_slow_return(struct plan_generator *plan)
{
    uint32_t id = random_between(plan, 1, plan->peers), delay_ms = random_between(plan, 20, 60);
    fprintf(plan->file, "kill %u\nwait %ums\ndelay %ums on %u\nrestart all\n", id,
            random_between(plan, 500, 1500), delay_ms, id);
    fputs("expect caught up within 20s\n", plan->file);
    print_log_bound(plan);
    fprintf(plan->file, "heal %u\n", id);
}

/* Without load, a follower misses only the last one or two entries of a snapshot. */
static void print_narrow_miss(struct plan_generator *plan)
{
    fputs("kill follower\n", plan->file);
    for (uint32_t i = random_between(plan, 1, 2); i > 0; i--)
        fprintf(plan->file, "put missed %u\n", i);
    fputs("snapshot all\nwait 500ms\nrestart all\nwait 1s\nput missed nothing\nexpect caught up "
          "within 20s\n",
          plan->file);
}

static void print_end(struct plan_generator *plan)
{
    fprintf(plan->file, "at %ums heal\n", (unsigned)MAX_OF(plan->at_ms, plan->end_ms));
    /* a constant delay of up to an eighth of an election timeout is not a fault */
    if (chance(plan, 40)) fprintf(plan->file, "delay %ums on all\n", random_between(plan, 1, 18));
    fputs("kill all off\nfail-disk off\nslow-disk 0ms\nresume all\nrestart all\n", plan->file);
    if (plan->log_limit != 0 && plan->peers >= 3 && chance(plan, 40)) print_slow_return(plan);
    uint32_t disabled = print_permanent_faults(plan);
    fputs("expect leader within 15s\n"
          "load off\n"
          "put last word\n"
          "expect value last word within 10s\n",
          plan->file);
    if (disabled == 0 && plan->peers >= 5 && chance(plan, 30)) print_unreachable_leader(plan);
    /* Write another value. A returning peer can depose the leader, and the next leader cannot
     * commit older entries until it commits one from its own term. */
    fputs("heal\nfail-disk off\nresume all\nrestart all\nwait 2s\n"
          "expect leader within 15s\n"
          "put last sentence\n"
          "expect logs equal within 20s\n",
          plan->file);
    if (plan->peers >= 3 && chance(plan, 15)) print_narrow_miss(plan);
    fputs("expect linearizable\n", plan->file);
}

/* Requested snapshots keep no entries. If a follower's delay also keeps changing, they race with
 * the append requests that are still in flight. This has its own stream of random numbers. */
void generator_print_snapshot_races(struct plan_generator plan, uint64_t seed)
{
    rng_seed(&plan.rng, seed, 7, 1);
    if (!chance(&plan, 12)) return;

    uint32_t id = random_between(&plan, 1, plan.peers), delay_ms = random_between(&plan, 100, 400);
    unsigned until_ms = (unsigned)plan.end_ms;
    fprintf(plan.file, "every %ums until %ums snapshot leader\n", random_between(&plan, 20, 200),
            until_ms);
    fprintf(plan.file, "every %ums until %ums delay %ums on all > %u\n",
            random_between(&plan, 200, 600), until_ms, delay_ms, id);
    fprintf(plan.file, "every %ums until %ums delay 0ms on all > %u\n",
            random_between(&plan, 200, 600), until_ms, id);
}

static void print_plan(struct plan_generator *plan, uint64_t seed)
{
    generator_choose_settings(plan);
    fprintf(plan->file, "cluster %u seed %llu preset %s", plan->peers, U(seed),
            chance(plan, 70) ? "fast" : "lab");
    if (chance(plan, 60)) plan->log_limit = random_between(plan, 100, 10000);
    if (plan->log_limit != 0) fprintf(plan->file, " log-limit %u", plan->log_limit);
    fputc('\n', plan->file);
    generator_print_load(plan);
    generator_print_snapshot_races(*plan, seed);
    print_faults(plan);
    print_end(plan);
}

/* ---- plans for users' nodes ---- */

static void choose_node_settings(struct plan_generator *plan)
{
    static const uint32_t sizes[] = { 1, 2, 3, 3, 3, 3, 4, 5, 5, 5 };
    static const uint32_t gaps_ms[] = { 60, 150, 400 };
    static const enum action actions[] = { ACTION_KILL,    ACTION_PAUSE, ACTION_PARTITION,
                                           ACTION_ISOLATE, ACTION_CUT,   ACTION_LINKS,
                                           ACTION_SKEW };
    plan->peers = PICK(plan, sizes);
    plan->peers = MAX_OF(plan->peers, plan->traits.peers_min);
    if (chance(plan, 75)) plan->at_ms = 600; /* leave time for the first election */
    plan->end_ms = random_between(plan, 2500, 4000);
    plan->gap_ms = PICK(plan, gaps_ms);
    plan->stable_ms = random_between(plan, 0, 500);
    choose_network(plan);
    for (size_t i = 0; i < COUNT(actions); i++)
        if (chance(plan, 50)) plan->weight[actions[i]] = weights[actions[i]];
    plan->weight[ACTION_RESTART] = plan->weight[ACTION_RESUME] = plan->weight[ACTION_HEAL] = 6;
    if (plan->traits.is_volatile) plan->weight[ACTION_KILL] = plan->weight[ACTION_RESTART] = 0;
}

static bool reports_all(const struct plan_generator *plan, uint32_t members)
{
    return (plan->traits.members & members) == members;
}

/* Require a write to succeed. A node without `retries` gets each write only once, and may lose it
 * when the leader changes, so keep writing until a read shows the value. */
static void print_node_write(struct plan_generator *plan, uint32_t value)
{
    if (reports_all(plan, STATE_BIT(ROLE) | STATE_BIT(LEADER)))
        fputs("expect leader within 10s\n", plan->file);
    if (plan->traits.only_elects) return;

    if (plan->traits.can_retry) fprintf(plan->file, "put 0 %u\n", value);
    else
        fprintf(plan->file, "repeat 1\nevery 700ms put 0 %u\nexpect value 0 %u within 20s\nend\n",
                value, value);
}

static void print_node_end(struct plan_generator *plan)
{
    static const char *const faults[] = { "kill", "pause", "isolate" };
    uint32_t disabled = random_between(plan, 1, plan->peers);
    fprintf(plan->file, "at %ums heal\nresume all\nrestart all\n",
            (unsigned)MAX_OF(plan->at_ms, plan->end_ms));
    if (plan->peers > 2) {
        uint32_t fault = random_between(plan, plan->traits.is_volatile ? 1 : 0, COUNT(faults) - 1);
        fprintf(plan->file, "%s %u\n", faults[fault], disabled);
    }
    print_node_write(plan, 1);
    fputs("load off\n", plan->file);

    fputs("heal\nresume all\nrestart all\nwait 2s\n", plan->file);
    print_node_write(plan, 2);
    if (plan->traits.only_elects) return;

    /* Keep writing. After another election, only a new entry commits the old ones [R §5.4.2]. */
    if (reports_all(plan, STATE_BIT(APPLIED)) && (plan->traits.members & STATE_ANY_LOG) != 0)
        fputs("repeat 1\nevery 3s put 0 2\nexpect logs equal within 10s\nend\n", plan->file);
    fputs("expect linearizable\n", plan->file);
}

/* Crash some nodes in the middle of their work, and restart them. */
static void print_node_crash(struct plan_generator *plan)
{
    static const char *const points[] = { "before-send", "after-write", "after-send",
                                          "after-raft-commit" };
    const char *name = chance(plan, 30) ? "all" : random_selector(plan);
    uint32_t kind = random_between(plan, 1, 100);

    if (kind <= 30) {
        print_line(plan, "power-cut %s", name);
    } else if (kind <= 50) {
        uint32_t id = random_between(plan, 1, plan->peers);
        print_line(plan, "fail-disk %s on %u", chance(plan, 50) ? "eio" : "enospc", id);
        plan->at_ms += random_between(plan, 50, 400);
        print_line(plan, "fail-disk off");
        /* a node may refuse to work until it restarts; `kill` would fail if it has exited */
        print_line(plan, "power-cut %u", id);
    } else {
        print_line(plan, "kill %s %s", name,
                   chance(plan, 60) ? "before-write" : PICK(plan, points));
        plan->at_ms += random_between(plan, 100, 500);
        if (chance(plan, 25)) print_line(plan, "power-cut all");
        else print_line(plan, "kill all off");
    }

    plan->at_ms += random_between(plan, 1, 200);
    print_line(plan, "restart all");
}

/* In half of the plans, add a phase with kill points, power cuts and disk errors. None of them
 * outlasts the phase. It has its own random numbers, so it only delays the later lines. */
static void print_node_disk_faults(struct plan_generator *whole, uint64_t seed)
{
    struct plan_generator plan = *whole;
    rng_seed(&plan.rng, seed, 7, 34);
    if (chance(&plan, 50)) return;

    plan.at_ms = MAX_OF(plan.at_ms, plan.end_ms);
    if (chance(&plan, 60)) print_line(&plan, "heal");
    print_line(&plan, "resume all");
    print_line(&plan, "restart all");

    for (uint32_t crashes = random_between(&plan, 1, 3); crashes > 0; crashes--) {
        plan.at_ms += random_between(&plan, 1, 700);
        print_node_crash(&plan);
    }
    whole->at_ms = plan.at_ms;
}

/* Replace the leader a few times while many clients use one key. This exposes stale reads. */
static void print_depositions(struct plan_generator *plan)
{
    const char *name = reports_all(plan, STATE_BIT(ROLE)) ? "leader" : "random";
    fputs("load put+get 100/s keys 1 clients 24\n", plan->file);
    if (chance(plan, 50)) print_skew(plan);

    for (int round = 0; round < 3; round++) {
        plan->at_ms += random_between(plan, 300, 600);
        print_line(plan, "%s %s", chance(plan, 75) ? "isolate" : "pause", name);
        plan->at_ms += random_between(plan, 500, 1200);
        print_line(plan, "resume all");
        print_line(plan, "heal");
    }
}

static void print_node_faults(struct plan_generator *plan)
{
    uint32_t keys = random_between(plan, 1, 3), rate = random_between(plan, 10, 40);
    fprintf(plan->file, "load put+get+cas %u/s keys %u clients %u\n", rate, keys,
            plan->traits.can_retry ? 4 : 12);
    print_faults(plan);
    if (chance(plan, 20) && !plan->traits.is_volatile) print_line(plan, "kill all");
}

/* Repeat some of the requests that the nodes accept, each at its own pace. */
static void print_node_requests(struct plan_generator *plan, uint64_t until_ms)
{
    static const struct {
        const char *text;
        uint32_t needs, percent;
    } requests[] = {
        { "add random", STATE_BIT(SINGLE_CHANGES), 90 },
        { "remove follower", STATE_BIT(SINGLE_CHANGES), 25 },
        { "remove random", STATE_BIT(SINGLE_CHANGES), 30 },
        { "add random as learner", STATE_BIT(LEARNER_CHANGES), 40 },
        { "promote random", STATE_BIT(LEARNER_CHANGES), 80 },
        { "demote random", STATE_BIT(LEARNER_CHANGES), 40 },
        { "voters all", STATE_BIT(JOINT_CHANGES), 70 },
        { "voters minority random", STATE_BIT(JOINT_CHANGES), 40 },
        { "voters followers random", STATE_BIT(JOINT_CHANGES), 30 },
        { "transfer follower", STATE_BIT(TRANSFERS), 60 },
    };
    for (size_t i = 0; i < COUNT(requests); i++)
        if (reports_all(plan, requests[i].needs) && chance(plan, requests[i].percent))
            fprintf(plan->file, "every %ums until %ums %s\n", random_between(plan, 100, 900),
                    (unsigned)until_ms, requests[i].text);
}

/* Make all nodes voters again, so that the end of the plan knows what a quorum is. The write and
 * the wait let earlier changes finish. */
static void print_node_settling(struct plan_generator *plan)
{
    print_line(plan, "heal");
    fputs("load off\nresume all\nrestart all\nrepeat 1\n", plan->file);
    bool is_joint = reports_all(plan, STATE_BIT(JOINT_CHANGES));
    if (is_joint) fputs("every 500ms voters all\n", plan->file);

    const char *as = reports_all(plan, STATE_BIT(SINGLE_CHANGES)) ? "" : " as learner";
    for (uint32_t id = 1; id <= plan->peers && !is_joint; id++) {
        fprintf(plan->file, "every %ums add %u%s\n", 400 + 20 * id, id, as);
        if (reports_all(plan, STATE_BIT(LEARNER_CHANGES)))
            fprintf(plan->file, "every %ums promote %u\n", 410 + 20 * id, id);
    }

    fputs("every 700ms put 0 3\nexpect value 0 3 within 20s\nwait 1s\nexpect voters", plan->file);
    for (uint32_t id = 1; id <= plan->peers; id++) fprintf(plan->file, " %u", id);
    fputs(" within 20s\nend\nwait 500ms\n", plan->file);
}

/* Decide whether this plan has requests, and drop the declarations that it does not use. A plan
 * must be able to see the outcome of changes, and these can leave any number of voters. */
static bool choose_node_requests(struct plan_generator *plan)
{
    struct node_traits *traits = &plan->traits;
    uint32_t requests = STATE_ANY_CHANGES | STATE_BIT(TRANSFERS);
    bool can_change = reports_all(plan, STATE_BIT(COMMIT) | STATE_BIT(VOTERS)) &&
                      traits->peers_min <= 1 && !traits->only_elects;
    if (!can_change) traits->members &= ~STATE_ANY_CHANGES;

    bool can_ask = (traits->members & requests) != 0 && reports_all(plan, STATE_BIT(ROLE));
    if (can_ask && plan->peers > 1 && chance(plan, 75)) return true;

    traits->members &= ~requests;
    return false;
}

static void print_node_plan(struct plan_generator *plan, uint64_t seed)
{
    choose_node_settings(plan);
    bool has_requests = choose_node_requests(plan);
    bool has_changes = (plan->traits.members & STATE_ANY_CHANGES) != 0;

    fprintf(plan->file, "cluster %u seed %llu preset fast", plan->peers, U(seed));
    if (has_changes && chance(plan, 30))
        fprintf(plan->file, " voters %u", random_between(plan, 1, plan->peers - 1));
    fputc('\n', plan->file);

    uint64_t requests_end_ms = has_requests ? plan->end_ms + 1200 : 0; /* outlast a crash or two */
    print_node_requests(plan, requests_end_ms);
    if (plan->traits.only_elects) print_faults(plan);
    else if (plan->peers >= 3 && chance(plan, 12)) print_depositions(plan);
    else print_node_faults(plan);
    if (!plan->traits.is_volatile) print_node_disk_faults(plan, seed);

    plan->at_ms = MAX_OF(plan->at_ms, requests_end_ms);
    if (has_changes) print_node_settling(plan);
    print_node_end(plan);
}

/* ---- both kinds of plans ---- */

static char *generate(uint64_t seed, const struct node_traits *traits,
                      void (*print)(struct plan_generator *plan, uint64_t seed))
{
    struct plan_generator plan = { .traits = *traits };
    char *text = NULL;
    size_t bytes;
    rng_seed(&plan.rng, seed, 7, 0);
    plan.file = open_memstream(&text, &bytes);
    CHECK_ALLOCATED(plan.file);
    print(&plan, seed);
    CHECK(fclose(plan.file) == 0);
    return text;
}

char *random_plan(uint64_t seed)
{
    bool is_paper = seed / 10 % 2 == 0;
    return generate(seed, &(struct node_traits){ 0 },
                    is_paper ? print_plan : generator_print_thesis_plan);
}

char *random_plan_for_user_nodes(uint64_t seed, const struct node_traits *traits)
{
    return generate(seed, traits, print_node_plan);
}
