/* fault/random/random_plan.c - chooses a plan's traits and settings, and generates its safety
 * phase.
 *
 * No kind of random plan replaces the others. Scripted elections need control of the clocks, so
 * leases and `grade` cannot have them. Swarms find bugs in sessions sooner, but their next
 * snapshot or election ends many stalls before a plan expects progress. Old messages cannot
 * occur on ordered links.
 *
 * A scenario stays only if some known bug is found sooner with it. To find out, compare the
 * seeds that contain it with the others. */
#include "fault/random/random_plan.h"

#include "base/memory_check.h"
#include "base/raft/settings.h"
#include "base/raft/time_scale.h"
#include "fault/plan/plan.h"
#include "fault/random/plan_generator.h"

#include <stdlib.h>
#include <string.h>

/* Ringside's Raft has every trait, except that its disk has one speed for all work. */
static const trait_set OWN_TRAITS =
    ~(trait_set)(SLOW_WRITES | SLOW_APPLIES | SLOW_SNAPSHOTS | REAL_TIME);

struct plan_kind {
    uint32_t simulated_percent, real_percent;   /* of the seeds, in virtual and in real time */
    void (*print)(struct plan_generator *plan); /* the safety phase */
    trait_set needs;                            /* without these traits, the plan has mixed moves */
    enum prelude prelude;
    bool chooses_leaders;
    /* only if the program has files */
    enum { NO_CRASHES, CRASH_POINTS, CRASH_TOUR, LATE_CRASHES } crashes;
};

static unsigned crashes_of(const struct plan_generator *plan, const struct plan_kind *kind)
{
    if (kind->crashes == LATE_CRASHES && !has(plan, LATE_CRASHES_NEED)) return NO_CRASHES;
    return plan->has_own_files && has(plan, RESTARTS) ? kind->crashes : NO_CRASHES;
}

/* ---- settings ---- */

static uint32_t choose_size(struct plan_generator *plan, uint64_t seed,
                            const struct plan_kind *kind)
{
    static const uint32_t usual[] = { 3, 3, 3, 3, 3, 4, 5, 5, 5 }, large[] = { 4, 5, 6, 7, 8, 9 };
    if (seed % 13 == 12) return random_between(plan, 1, 2);  /* under a tenth of the seeds (RP3) */
    if (kind->chooses_leaders && chance(plan, 50)) return 5; /* a minority can have a follower */

    return program_has(plan->kind, HAS_CHEAP_TURNS) && chance(plan, 40) ? PICK(plan, large)
                                                                        : PICK(plan, usual);
}

/* Choose how Ringside's Raft works. Alternate between the paper and the thesis every ten seeds. */
static void choose_features(struct plan_generator *plan, uint64_t seed, struct out *settings)
{
    if (chance(plan, 60)) plan->log_limit = random_between(plan, 100, 7000);
    if (plan->log_limit != 0) out_add(settings, " log-limit %u", plan->log_limit);
    if (seed / 10 % 2 == 0) {
        set_traits(plan, ALL_CHANGES | TRANSFERS | PRE_VOTE | CHECK_QUORUM, false);
        return;
    }

    uint32_t reads = random_between(plan, 0, READ_MODE_COUNT - 1);
    bool has_both = chance(plan, 40), pre_vote = has_both || chance(plan, 50);
    bool check_quorum = has_both || reads == READS_LEASE || chance(plan, 30);
    set_traits(plan, PRE_VOTE, pre_vote);
    set_traits(plan, CHECK_QUORUM, check_quorum);
    set_traits(plan, ANY_TIMING, reads != READS_LEASE);
    out_add(settings, " pre-vote %s check-quorum %s reads %s", pre_vote ? "on" : "off",
            check_quorum ? "on" : "off", read_mode_names[reads]);

    uint32_t min_ms = random_between(plan, 150, 300);
    if (chance(plan, 20))
        out_add(settings, " election %ums..{%u..%u}ms heartbeat {%u..%u}ms", min_ms, min_ms + 100,
                min_ms + 300, min_ms / 6, min_ms / 3);
}

static void print_cluster(struct plan_generator *plan, uint64_t seed, const struct plan_kind *kind,
                          const struct node_traits *node)
{
    char text[320];
    struct out settings = { text, sizeof(text), 0 };
    out_add(&settings, "preset %s",
            program_has(plan->kind, OBEYS_SETTINGS) && chance(plan, 30) ? "lab" : "fast");
    if (program_has(plan->kind, OBEYS_SETTINGS)) choose_features(plan, seed, &settings);

    unsigned crashes = crashes_of(plan, kind);
    bool is_scripted = kind->chooses_leaders || crashes == CRASH_TOUR || crashes == LATE_CRASHES;
    bool needs_all_voters = kind->prelude != NO_PRELUDE || is_scripted;
    if (chance(plan, 30)) set_traits(plan, ALL_CHANGES, false);
    if (has(plan, CHANGES | TWO_VOTERS) && !needs_all_voters && chance(plan, 30))
        out_add(&settings, " voters {1..%u}", plan->peers - 1);

    out_add(&settings, " faults optional");
    bool must_be_fast =
        program_has(plan->kind, OBEYS_SETTINGS) || node->must_be_fast || node->is_graded;
    if (!must_be_fast && !node->is_polled) out_add(&settings, " deadlines renewed");
    emit(plan, "cluster %u seed %llu %s", plan->peers, U(seed), text);
}

/* If removed peers cannot return, keep some peers for the liveness phase. */
static peer_set choose_removable(struct plan_generator *plan)
{
    peer_set all = peers_up_to(plan->peers);
    if (has(plan, REJOINS)) return all;

    peer_set removable = generator_choose_peers(plan, 50);
    return removable != all ? removable : all & ~peer_bit(generator_choose_peer(plan, all));
}

static void print_load(struct plan_generator *plan)
{
    static const uint32_t rates[] = { 10, 30, 80, 200 };
    if (!program_has(plan->kind, SERVES_SESSIONS)) {
        /* without retries, a lost request blocks its client for a long time */
        emit(plan, "load put+get%s {10..40}/s keys {1..3} clients %u",
             plan->lacks_cas ? "" : "+cas", has(plan, RETRIES) ? 4u : 12u);
    } else if (chance(plan, 3)) { /* these entries span several frames */
        plan->load_rate = 20;
        emit(plan, "load put+get %u/s keys 2 clients 8 bytes {60000..150000}", plan->load_rate);
    } else {
        plan->load_rate = PICK(plan, rates);
        emit(plan,
             "load {put+get,put+get+append,get+append,put+get+del+append+cas,put+get+cas} %u/s "
             "keys {1..4} clients {4,8}",
             plan->load_rate);
    }
}

/* ---- the safety phase ---- */

/* Choose the times of the phase, and return the average time between two moves. */
static uint32_t choose_pace(struct plan_generator *plan)
{
    static const uint32_t gaps_ms[] = { 20, 60, 150, 400, 1200 };
    static const uint32_t stable_times_ms[] = { 0, 300, 1000, 4000 };
    if (!program_has(plan->kind, HAS_CHEAP_TURNS)) {
        if (chance(plan, 75)) plan->at_ms = 600; /* leave time for the first election */
        plan->end_ms = random_between(plan, 3000, 5000);
        plan->stable_ms = random_between(plan, 0, 500);
        return gaps_ms[random_between(plan, 1, 2)];
    }

    bool is_dense = has(plan, TRANSFERS); /* plans for the thesis have more kinds of moves */
    if (chance(plan, 25)) plan->at_ms = is_dense ? 500 : random_between(plan, 1000, 5000);
    plan->end_ms = plan->at_ms + random_between(plan, 3000, is_dense ? 11000 : 20000);
    plan->stable_ms = stable_times_ms[random_between(plan, 0, is_dense ? 2 : 3)];
    return gaps_ms[random_between(plan, 0, is_dense ? 3 : 4)];
}

/* Requested snapshots keep no entries. If a follower's delay also keeps changing, they race with
 * the append requests that are still in flight. */
static void print_snapshot_races(struct plan_generator *plan)
{
    uint32_t id = random_between(plan, 1, plan->peers);
    emit(plan, "every {20..200}ms until %ums snapshot leader", plan->end_ms);
    emit(plan, "every {200..600}ms until %ums delay {100..400}ms on all > %u", plan->end_ms, id);
    emit(plan, "every {200..600}ms until %ums delay 0ms on all > %u", plan->end_ms, id);
}

static void end_timed_lines(struct plan_generator *plan)
{
    plan->is_timed = false;
    emit(plan, "at %ums", plan->at_ms);
}

/* Most events need a cluster that works. */
static void print_recovery(struct plan_generator *plan)
{
    generator_print_repair(plan);
    generator_print_network(plan);
    if (plan->is_idle) {
        emit_await_writing(plan, "commit");
        emit(plan, "wait 50ms");
    } else {
        emit(plan, has(plan, LOGS) ? "await commit within 1s" : "wait 300ms");
    }
    plan->at_ms += 200;

    if (!has(plan, ANY_TIMING) && chance(plan, 50)) /* the worst clocks that leases allow */
        emit(plan, "skew +%u%%\nskew -%u%% on leader", LEASE_DRIFT_PERCENT, LEASE_DRIFT_PERCENT);
}

static void print_mixed_moves(struct plan_generator *plan)
{
    static const uint32_t shares[] = { 0, 15, 40, 80 };
    bool has_requests = has(plan, CHANGES) || has(plan, TRANSFERS);
    bool has_scenarios = has(plan, ROLES) && (has_requests || chance(plan, 60));
    uint32_t scenarios = has_scenarios ? PICK(plan, shares) : 0;
    if (plan->is_idle) scenarios = MAX_OF(scenarios, 40u);
    uint32_t requests = has_requests ? random_between(plan, 0, 60) : 0;
    uint32_t gap_ms = choose_pace(plan);

    if (has(plan, CLIENTS) && !plan->is_idle) print_load(plan);
    if (has(plan, SNAPSHOTS | ROLES) && chance(plan, 20)) print_snapshot_races(plan);
    plan->is_timed = true;
    generator_print_network(plan);

    while ((plan->at_ms += random_between(plan, 1, 2 * gap_ms)) < plan->end_ms) {
        plan->is_timed = true;
        plan->target = "leader";
        if (chance(plan, scenarios)) {
            end_timed_lines(plan);
            if (chance(plan, plan->is_idle ? 90 : 60)) print_recovery(plan);
            generator_print_scenario(plan);
        } else if (chance(plan, requests)) {
            generator_print_requests(plan);
        } else if (plan->is_idle && chance(plan, 25)) {
            emit_timed_write(plan);
        } else {
            generator_print_action(plan);
        }
    }

    end_timed_lines(plan);
    if (has(plan, RESTARTS) && chance(plan, 15)) emit(plan, "{kill,power-cut} all");
}

/* A load hides some bugs: each new entry commits the old ones, and outdates a candidate's log. */
static void print_idle_moves(struct plan_generator *plan)
{
    plan->is_idle = true;
    print_mixed_moves(plan);
}

/* Return true if only a stale answer can show that the program confirms its reads wrongly. The
 * checkers see how our Raft does it, and a lab's reads go through its log. */
static bool has_own_reads(const struct plan_generator *plan)
{
    return program_has(plan->kind, DECLARES_TRAITS) && has(plan, ROLES | VIRTUAL_CLOCK);
}

/* Replace the leader while the clients only read. Many programs queue their reads behind a pending
 * write, so a single write to the old leader would hide its stale reads. If possible, that leader
 * keeps a follower, whose replies must not be enough to confirm a read [T §6.4]. */
static void print_deposition_under_reads(struct plan_generator *plan)
{
    emit(plan, "wait 1s\nload get 40/s keys 1 clients 24\nwait 200ms");
    if (has(plan, ANY_TIMING))
        emit(plan, "skew +0%%\nskew -40%% on leader"); /* it steps down late */
    emit(plan, plan->peers >= 5 ? "partition leader follower | rest" : "isolate leader");

    emit(plan, "await election within 2s");
    emit(plan, "repeat 1\nevery 100ms put 1 1 on actor\nwait 300ms\nend");
    emit(plan, "heal\nload off");
}

/* Replace the leader a few times while many clients use one key. This exposes stale reads. */
static void print_depositions(struct plan_generator *plan)
{
    bool has_network_faults = chance(plan, 40);
    plan->target = has(plan, ROLES) ? "leader" : "random";
    emit(plan, "load put+get 100/s keys 1 clients 24");

    plan->is_timed = true;
    plan->at_ms = 400;
    if (has(plan, VIRTUAL_CLOCK) && chance(plan, 50)) generator_print_skew(plan);
    for (int round = 0; round < 3; round++) {
        if (has_network_faults) generator_print_network(plan);
        emit_wait(plan, 300, 600);
        emit(plan, "{isolate,isolate,isolate,pause} @");
        emit_wait(plan, 500, 1200);
        emit(plan, "resume all\nheal");
    }

    emit_wait(plan, 1, 100);
    emit(plan, "load off");
    plan->is_timed = false;

    if (has_own_reads(plan)) print_deposition_under_reads(plan);
}

/* The replies to a leader's last heartbeats arrive only after its successor has committed a write.
 * They must not confirm a read that has arrived since [T §6.4]. The old leader gets no write,
 * because many programs queue their reads behind it. It gets one early read, whose round of
 * heartbeats is then still open, and its clock is so slow that it starts no other round. */
static void print_late_replies_under_reads(struct plan_generator *plan)
{
    emit(plan, "heal\nwait %ums", plan->longest_delay_ms); /* the late messages have arrived */
    emit_await_writing(plan, "commit");
    emit(plan, "wait 200ms\nname leader as old");

    emit(plan, "delay %ums on followers > old", plan->longest_delay_ms);
    emit(plan, "repeat 1\nevery 1s get 1 on old\nwait 150ms\nend");
    if (has(plan, ANY_TIMING)) emit(plan, "skew -99%% on old");
    emit(plan, "isolate old\nawait election within 2s");

    emit(plan, "repeat 1\nevery 100ms put 1 1 on actor\nwait 150ms\nend");
    emit(plan, "repeat 1\nevery 200ms get 1 on old\nwait %ums\nend", plan->longest_delay_ms);
}

/* Late copies of old messages keep reaching a leader after it has been replaced. They must not
 * confirm its reads. Many clients are needed, because most of them wait for the old leader. */
static void print_late_confirmations(struct plan_generator *plan)
{
    plan->longest_delay_ms = random_between(plan, 1000, 2500);
    emit(plan, "await election within 2s\nload put+get 100/s keys 1 clients 48");
    emit(plan, "delay 0ms..%ums dup {20..60}%%$ reorder on followers > leader",
         plan->longest_delay_ms);
    emit_wait(plan, 400, 1000);

    emit(plan, "isolate leader\nwait %ums\nload off", plan->longest_delay_ms);
    if (has_own_reads(plan)) print_late_replies_under_reads(plan);
}

/* Send one write to the leader, and run these lines without waiting for its answer. */
static void print_write_during(struct plan_generator *plan, const char *lines)
{
    emit(plan, "repeat 1\nevery 1s put %u 1 on leader\n%s\nend", generator_new_key(plan), lines);
}

/* Two entries are overtaken, so a follower rejects the third, and is sent a snapshot with the
 * first. Before that arrives, it acknowledges both, and the leader needs it to commit the
 * second. */
static void print_overtaken_entries(struct plan_generator *plan)
{
    print_write_during(plan, "await append within 300ms\nwait 10ms");
    emit(plan, "delay 20ms on followers > leader\ndelay 110ms on actor > leader");
    emit(plan, "delay 140ms on leader > actor");
    print_write_during(plan, "wait 5ms\npause followers\nresume actor");
    print_write_during(plan, "wait 5ms\ndelay 0ms on leader > actor");
    print_write_during(plan, "wait 15ms\ndelay 160ms on leader > actor");
    emit(plan, "snapshot leader nowait\nwait 320ms\nresume all\nheal\nwait 100ms");
}

/* Snapshots arrive after the entries that they contain, some of which still look uncommitted. */
static void print_late_snapshots(struct plan_generator *plan)
{
    emit(plan, "await election within 2s\nwait 50ms");
    print_overtaken_entries(plan);

    emit(plan, "load put+get 60/s keys 4 clients 16");
    emit(plan, "delay {30..90}ms on followers > leader");
    emit(plan, "dup {0..50}%%$ reorder delay 0ms..{150..300}ms on leader > follower");
    emit(plan, "repeat 1\nevery {30..80}ms snapshot {leader,all}\nwait {2000..3000}ms\nend");
    emit(plan, "load off");
}

/* Crash most peers at once. With so many keys, few lost writes are hidden by later ones. This
 * matters in real time, where few plans can run and the answers are often the only evidence. */
static void print_outages(struct plan_generator *plan)
{
    generator_print_torn_values(plan);

    plan->load_keys = 40;
    emit(plan, "load put+get 60/s keys %u clients 12", plan->load_keys);

    for (uint32_t rounds = random_between(plan, 1, 3); rounds > 0; rounds--) {
        generator_expect_progress(plan);
        if (chance(plan, 50)) emit(plan, "slow-disk {5..60}ms on {all,all,majority}");
        if (chance(plan, 30)) emit(plan, "isolate minority");
        emit_wait(plan, 300, 1000);

        emit(plan, "{power-cut,power-cut,kill} {all,all,majority}");
        generator_print_repair(plan);
    }
    emit(plan, "load off");
}

/* ---- the plan ---- */

static const struct plan_kind plan_kinds[] = {
    { 2, 2, print_late_confirmations, .needs = THREE_VOTERS | CLIENTS | ROLES | DISORDER },
    { 4, 0, print_mixed_moves, .prelude = LONE_WRITE },
    { 4, 10, print_mixed_moves, .prelude = QUIET_STRETCH },
    { 2, 0, print_mixed_moves, .prelude = FIRST_ENTRY_CONFLICT },
    { 5, 13, print_depositions, .needs = THREE_VOTERS | CLIENTS },
    { 3, 4, print_late_snapshots, .needs = THREE_VOTERS | INSTALLS | SNAPSHOTS | DISORDER },
    { 10, 11, print_idle_moves, .needs = THREE_VOTERS | LOGS },
    { 12, 45, print_mixed_moves, .needs = 0 },
    /* each crash costs a new process, so most plans have no crash points */
    { 7, 0, print_mixed_moves, .crashes = LATE_CRASHES },
    { 5, 0, print_mixed_moves, .crashes = CRASH_POINTS },
    { 14, 0, print_mixed_moves, .crashes = CRASH_TOUR },
    { 17, 0, generator_print_swarm, .needs = SWARM_NEEDS },
    { 15, 0, generator_print_rounds, .needs = ROUNDS_NEED, .chooses_leaders = true },
    { 0, 15, print_outages, .needs = CLIENTS | RESTARTS },
};

/* Many users run only twenty seeds, and a random draw would often leave out a kind. The multiples
 * of an irrational number, modulo 1, spread evenly over any range of seeds (Weyl 1916). */
static const struct plan_kind *kind_of_seed(const struct plan_generator *plan, uint64_t seed)
{
    const uint32_t step = 0x6a09e667; /* the fraction of the square root of 2, in 32 bits */
    uint64_t percent = (uint64_t)(uint32_t)(seed * step) * 100 >> 32, sum = 0;

    const struct plan_kind *chosen = NULL;
    for (const struct plan_kind *kind = plan_kinds; kind < plan_kinds + COUNT(plan_kinds); kind++) {
        if (sum <= percent) chosen = kind;
        sum += has(plan, REAL_TIME) ? kind->real_percent : kind->simulated_percent;
    }
    CHECK(sum == 100);
    return chosen;
}

/* The seeds of a rare kind can all fall on scripted ones, so it then takes the next seed. */
static const struct plan_kind *choose_kind(const struct plan_generator *plan, uint64_t seed)
{
    enum { RARE_PERCENT = 3 };
    const struct plan_kind *previous = kind_of_seed(plan, seed - 1);
    bool is_displaced = generator_find_classics(plan, seed - 1) != NULL && seed > 0;
    return is_displaced && previous->simulated_percent <= RARE_PERCENT ? previous
                                                                       : kind_of_seed(plan, seed);
}

static void print_safety_phase(struct plan_generator *plan, const struct plan_kind *kind,
                               const struct node_traits *node)
{
    /* the phase is then a round of its own, so that its times count from the end of the prelude */
    if (kind->prelude != NO_PRELUDE) {
        generator_print_prelude(plan, kind->prelude, node);
        plan->at_ms = 0;
        emit(plan, "repeat 1");
    }

    unsigned crashes = crashes_of(plan, kind);
    if (crashes == LATE_CRASHES) {
        generator_print_late_crashes(plan);
        return;
    }
    if (crashes == CRASH_TOUR && has(plan, THREE_VOTERS)) {
        generator_print_crash_tour(plan);
        return;
    }

    if (node->has_holdups) emit(plan, "holdups long");
    if (crashes != NO_CRASHES) emit(plan, "crash-points on");
    if (has(plan, kind->needs)) kind->print(plan);
    else print_mixed_moves(plan);
    if (crashes != NO_CRASHES) emit(plan, "crash-points off");
    if (kind->prelude != NO_PRELUDE) emit(plan, "end");

    plan->is_timed = false;
    if (node->has_holdups) emit(plan, "holdups short");
}

static char *generate(uint64_t seed, enum program_kind program, trait_set traits,
                      const struct node_traits *node, uint32_t peers)
{
    char *text = NULL;
    size_t bytes;
    struct plan_generator plan = { .kind = program,
                                   .traits = traits,
                                   .file = open_memstream(&text, &bytes) };
    CHECK_ALLOCATED(plan.file);
    rng_seed(&plan.rng, seed, 7, 0);

    if (has(&plan, REAL_TIME)) set_traits(&plan, OLD_MESSAGES, false); /* only `sim` keeps them */

    static const struct plan_kind scripted = { .chooses_leaders = true };
    bool is_too_small = peers == 1 || peers == 2;
    const struct classic_seed *classics =
        is_too_small ? NULL : generator_find_classics(&plan, seed);
    const struct plan_kind *kind = classics != NULL ? &scripted : choose_kind(&plan, seed);
    plan.load_keys = 4;
    plan.peers =
        classics != NULL ? generator_classics_size(classics) : choose_size(&plan, seed, kind);
    plan.peers = peers != 0 ? peers : MAX_OF(plan.peers, node->peers_min);
    struct server_phase phase = generator_choose_server_phase(&plan, seed, node);
    if (peers != 0 && peers < phase.peers) phase = (struct server_phase){ 0 }; /* it needs more */
    plan.peers = peers != 0 ? peers : phase.peers;
    plan.is_graded = node->is_graded;
    plan.lacks_cas = node->lacks_cas;
    plan.has_own_files = node->has_own_files;
    plan.value_bytes_max = node->is_polled ? 0 : node->value_bytes_max; /* see random_server.c */
    if (plan.peers > 1) plan.traits |= plan_traits_of_messages(node);   /* a sole node sends none */
    plan.lacks_syncs = program_has(program, RUNS_PROGRAM) ? !(node->members & STATE_BIT(SYNCS))
                                                          : has(&plan, REAL_TIME);
    if (plan.is_graded && plan.peers % 2 == 0 && plan.peers < PEER_MAX) plan.peers++;
    generator_count_voters(&plan, plan.peers);
    plan.removable = choose_removable(&plan);
    plan.action_swarm = rng_next(&plan.rng);
    plan.strike_swarm = rng_next(&plan.rng);
    generator_choose_network(&plan);

    print_cluster(&plan, seed, kind, node);
    if (classics != NULL) generator_print_classics(&plan, classics);
    else if (phase.print != NULL) phase.print(&plan, node);
    else print_safety_phase(&plan, kind, node);

    if (classics == NULL && !phase.is_whole_plan) generator_print_liveness_phase(&plan);
    generator_print_agreement(&plan, classics != NULL);

    CHECK_ALLOCATING(fclose(plan.file) == 0);
    return text;
}

static char *generate_for_nodes(uint64_t seed, const struct node_traits *traits, trait_set extra,
                                uint32_t peers)
{
    char *text = generate(seed, PROGRAM_NODE, plan_traits_of(traits) | extra, traits, peers);
    if (traits->election_ms == 0) return text;

    struct plan plan;
    struct parse_error error;
    CHECK_ALLOCATING(plan_parse(text, strlen(text), &plan, &error) == ERR_OK);
    free(text);

    plan.settings.restated = 0; /* no user has asked for them */
    plan_scale(&plan, USUAL_ELECTION_MS, traits->election_ms);
    text = plan_print(&plan);
    CHECK_ALLOCATED(text);
    plan_free(&plan);
    return text;
}

char *random_plan_of_size(uint64_t seed, const struct node_traits *traits, bool is_real_time,
                          uint32_t peers)
{
    trait_set extra = is_real_time ? REAL_TIME : 0;
    if (traits == NULL)
        return generate(seed, PROGRAM_OWN, OWN_TRAITS | extra, &(struct node_traits){ 0 }, peers);

    struct node_traits usable = *traits;
    usable.is_virtual &= !is_real_time;
    return generate_for_nodes(seed, &usable, extra, peers);
}

char *random_plan_for_program(uint64_t seed, enum program_kind program, struct node_traits traits,
                              bool is_real_time, uint32_t peers)
{
    traits.replies_once = program_has(program, REPLIES_ONCE);
    traits.must_be_fast = program_has(program, MEETS_COURSE_LIMITS);

    bool has_traits = program_has(program, RUNS_PROGRAM);
    return random_plan_of_size(seed, has_traits ? &traits : NULL, is_real_time, peers);
}

char *random_plan(uint64_t seed)
{
    return random_plan_of_size(seed, NULL, false, 0);
}

char *random_plan_for_nodes(uint64_t seed, const struct node_traits *traits)
{
    return random_plan_of_size(seed, traits, false, 0);
}
