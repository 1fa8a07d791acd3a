/* fault/random/random_ending.c - generates the liveness phase. If the members have changed, it
 * first asks for certain voters. Then it draws endings: lasting faults despite which every correct
 * Raft with the needed traits makes progress (RP2). At last, all peers must agree.
 *
 * A node that restarts its timer for every vote request fails. Some libraries do so for any
 * newer term. Without pre-vote, one stale node with a fast clock then blocks all elections. */
#include "fault/random/plan_generator.h"

/* ---- expectations ---- */

static void expect_leader(struct plan_generator *plan)
{
    if (has(plan, KNOWN_ROLES | TURNS)) emit(plan, "expect leader within 15s");
}

/* A write that is sent only once can be lost when the leader changes, and a failed disk or a busy
 * machine can make it fail. In these cases, keep writing until a read shows the value. */
void generator_expect_write(struct plan_generator *plan, uint32_t key)
{
    bool may_fail = !has(plan, RETRIES) || (plan->failed_disks != 0 && !has(plan, DISK_ERRORS));
    /* a client gives up sooner than the course's tester */
    if (plan->is_graded || has(plan, REAL_TIME) || may_fail)
        emit(plan, "repeat 1\nevery 700ms put %u 1\nexpect value %u 1 within 20s\nend", key, key);
    else emit(plan, "put %u 1\nexpect value %u 1 within 10s", key, key);
}

void generator_expect_progress(struct plan_generator *plan)
{
    expect_leader(plan);
    if (!has(plan, CLIENTS)) return;

    /* a write would help a new leader that needs an entry of its own term to read [R §8] */
    if (chance(plan, 30))
        emit(plan, "wait value %u within 20s",
             FIRST_KEY + random_between(plan, 0, plan->keys_used));

    generator_expect_write(plan, generator_new_key(plan));
}

/* Keep writing. After another election, only a new entry commits the old ones [R §5.4.2]. */
static void expect_logs(struct plan_generator *plan, const char *expectation)
{
    if (!has(plan, KNOWN_LOGS)) return;
    emit(plan, "repeat 1\nevery 3s put %u 1\nexpect %s within 20s\nend", generator_new_key(plan),
         expectation);
}

/* ---- known voters ---- */

/* Stop the peers that have left for good if they would disturb the others, as an operator would. */
static void print_retirement(struct plan_generator *plan)
{
    if (plan->voters != 0 && !has(plan, IGNORES_REMOVED))
        emit_peers(plan, "pause", plan->retired, "");
}

static void print_repair(struct plan_generator *plan)
{
    generator_print_repair(plan);
    print_retirement(plan);
}

/* Each request has its own pace, so that none always finds the leader busy with another. */
static void request_single_changes(struct plan_generator *plan, peer_set voters)
{
    for (uint32_t id = 1; id <= plan->peers; id++) {
        uint32_t period_ms = 400 + 20 * id;
        if (!peer_in(voters, id)) {
            emit(plan, "every %ums remove %u", period_ms, id);
            continue;
        }

        emit(plan, "every %ums add %u%s", period_ms, id,
             has(plan, SINGLE_CHANGES) ? "" : " as learner");
        if (has(plan, LEARNER_CHANGES)) emit(plan, "every %ums promote %u", period_ms + 10, id);
    }
}

/* Repair everything, and require that all members learn of these voters. A leader may refuse the
 * request until it has committed an entry, or has left a joint configuration. */
static void print_settling(struct plan_generator *plan, peer_set voters)
{
    uint32_t key = generator_new_key(plan);
    print_repair(plan);
    emit(plan, "repeat 1");
    if (has(plan, JOINT_CHANGES)) emit_peers(plan, "every 300ms voters", voters, "");
    else request_single_changes(plan, voters);

    /* Writes can hide a stalled leader, but only some leaders commit an entry on their own. */
    if (!program_has(plan->kind, SHOWS_ALL_STATE))
        emit(plan, "every 700ms put %u 1\nexpect value %u 1 within 20s", key, key);
    /* an earlier request may still be on its way or in progress */
    uint32_t travel_ms = plan->longest_delay_ms + plan->longest_queue_ms;
    emit(plan, "wait %ums",
         MAX_OF(travel_ms, program_has(plan->kind, OBEYS_SETTINGS) ? 1500u : 1000u));
    emit_peers(plan, "expect voters", voters, " within 20s");

    if (has(plan, KNOWN_LOGS)) expect_logs(plan, "caught up");
    else emit(plan, "wait 1s");
    emit(plan, "end");

    bool is_first = plan->voters == 0; /* otherwise, the repair has stopped the retired peers */
    plan->longest_delay_ms = plan->longest_queue_ms = 0;
    plan->voters = voters;
    plan->learners = 0;
    generator_count_voters(plan, peer_count(voters));
    if (is_first) print_retirement(plan);
}

/* A voter misses its own demotion or removal, and returns. As a learner, it must catch up. Some
 * leaders refuse to remove themselves, but this peer is isolated, so it does not lead. */
static void print_departure(struct plan_generator *plan)
{
    uint32_t id = generator_choose_peer(plan, plan->voters);
    bool is_demoted =
        has(plan, LEARNER_CHANGES) && (!has(plan, SINGLE_CHANGES) || chance(plan, 60));
    plan->voters &= ~peer_bit(id);
    generator_count_voters(plan, peer_count(plan->voters));

    emit(plan, "isolate %u", id);
    generator_expect_progress(plan);
    emit(plan, "repeat 1\nevery 300ms %s %u", is_demoted ? "demote" : "remove", id);
    emit(plan, "every 700ms put %u 1", generator_new_key(plan));
    emit_peers(plan, "expect voters", plan->voters, " within 20s\nend");
    if (has(plan, SNAPSHOTS) && chance(plan, 50)) emit(plan, "wait 200ms\nsnapshot all nowait");

    emit(plan, "wait {200..600}ms\nheal\nwait {300..900}ms");
    if (is_demoted) plan->learners |= peer_bit(id);
    else if (!has(plan, REJOINS | IGNORES_REMOVED)) plan->retired |= peer_bit(id);

    /* Its term may depose a leader once, and the program may then prefer another [T §4.2.3]. */
    if (has(plan, PRE_VOTE) || has(plan, CHECK_QUORUM)) {
        expect_logs(plan, "caught up");
        emit(plan, "expect elections < 3 for 3s");
    }
    print_repair(plan);
    expect_logs(plan, "caught up");
}

/* ---- lasting faults ---- */

static void print_partial_cuts(struct plan_generator *plan, uint32_t id)
{
    for (uint32_t other = 1; other <= plan->peers; other++) {
        if (other != id && chance(plan, 50)) emit(plan, "cut %u > %u", id, other);
        if (other != id && chance(plan, 50)) emit(plan, "cut %u > %u", other, id);
    }
}

static void print_lasting_fault(struct plan_generator *plan, uint32_t id, bool may_cut_partly)
{
    /* with both features, a fully connected quorum makes progress whatever the other links do */
    if (has(plan, PRE_VOTE | CHECK_QUORUM) && chance(plan, 35)) {
        emit(plan, "cut all > %u", id);
        if (has(plan, VIRTUAL_CLOCK | ANY_TIMING) && chance(plan, 60))
            emit(plan, "skew +{50..400}%% on %u", id);
    } else if (may_cut_partly && chance(plan, 70)) {
        print_partial_cuts(plan, id);
    } else if (has(plan, RESTARTS) && chance(plan, may_cut_partly ? 50 : 20)) {
        emit(plan, "fail-disk eio on %u", id);
        plan->failed_disks |= peer_bit(id);
    } else if (chance(plan, 20)) {
        emit(plan, "cut %u > rest", id);
    } else {
        emit(plan, "{pause,isolate%s} %u", has(plan, RESTARTS) ? ",kill" : "", id);
    }
}

/* Replace all faults with lasting ones that spare a quorum, and require progress. The peers have no
 * time to catch up in between. */
static void print_lasting_faults(struct plan_generator *plan, const struct configuration *spared)
{
    bool may_cut_partly =
        has(plan, PRE_VOTE | CHECK_QUORUM) && !configuration_is_joint(spared) && chance(plan, 70);
    print_repair(plan);
    /* a constant delay of up to an eighth of an election timeout is not a fault */
    if (chance(plan, 40)) emit(plan, "delay {1..18}ms on all");

    peer_set healthy = peers_up_to(plan->peers);
    uint32_t first = random_between(plan, 1, plan->peers);
    for (uint32_t i = 0; i < plan->peers; i++) {
        uint32_t id = (first + i) % plan->peers + 1;
        if (peer_in(plan->retired, id)) continue; /* it may be paused already */

        bool is_needed = !configuration_has_quorum(spared, healthy & ~peer_bit(id));
        if (is_needed || !chance(plan, peer_in(configuration_voters(spared), id) ? 85 : 25))
            continue;

        healthy &= ~peer_bit(id);
        print_lasting_fault(plan, id, may_cut_partly);
    }
    generator_expect_progress(plan);
}

static void print_bare_quorum(struct plan_generator *plan)
{
    print_lasting_faults(plan, &(struct configuration){ .voters = plan->voters });
}

/* ---- endings; each starts with known voters, a leader and no faults ---- */

static void print_scenario_and_lasting_faults(struct plan_generator *plan)
{
    trait_set traits = plan->traits;
    set_traits(plan, ALL_CHANGES, false);
    generator_print_scenario(plan);
    plan->traits = traits;

    print_bare_quorum(plan);
}

/* Require another election, although one voter is already of no help. */
static void replace_leader(struct plan_generator *plan)
{
    emit(plan, has(plan, FIVE_VOTERS) ? "pause leader" : "kill leader\nrestart all");
    expect_leader(plan);
}

/* A deposed leader hears nothing and keeps sending, while the others must replace its successor. It
 * is silent until they all know the new term, because they may be loyal to a leader that they hear.
 * If it steps down, it may disturb every later leader, so no write has to succeed. */
static void print_deaf_leader(struct plan_generator *plan)
{
    emit(plan, "cut all > leader\ndrop 100%% on leader > rest");
    expect_leader(plan);

    emit(plan, "wait 1s\ndrop 0%% on all");
    replace_leader(plan);
}

/* A peer that hears nothing asks for pre-votes all the time. The others must still time out. */
static void print_deaf_pre_candidate(struct plan_generator *plan)
{
    emit(plan, "load off");
    expect_logs(plan, "logs equal");

    emit(plan, "cut all > follower\nawait pre-candidacy within 1s\nskew +{150..400}%% on actor");
    replace_leader(plan);
}

/* One follower campaigns while the others get nothing but heartbeats. They must refuse it. */
static void print_neglected_follower(struct plan_generator *plan)
{
    emit(plan, "load off");
    generator_expect_progress(plan);
    emit(plan, "wait 300ms\ncut leader > follower\nwait 2s");
}

/* The peer that always times out first cannot win. It must not keep the others from trying. */
static void print_hasty_candidate(struct plan_generator *plan)
{
    uint32_t id = generator_choose_peer(plan, plan->voters);
    emit(plan, "isolate %u", id);
    generator_expect_progress(plan);

    emit(plan, "skew -40%%\nskew +40%% on %u\npause leader\nheal", id);
    expect_leader(plan);
}

/* One of the remaining peers has the longest log, and another has the latest term [R §5.4.1]. */
static void print_diverged_logs(struct plan_generator *plan)
{
    emit(plan, "load off\nisolate leader");
    emit_tail(plan, "leader");
    emit_wait(plan, 1, 20);

    if (has(plan, VOTES) && chance(plan, 40)) {
        emit(plan, "await vote within 1s\npause candidate\nheal");
    } else {
        generator_expect_progress(plan);
        /* a voter must then take its last term from its snapshot */
        if (has(plan, SNAPSHOTS) && chance(plan, 50))
            emit(plan, "wait 150ms\nsnapshot all nowait\nwait 30ms");
        emit(plan, "pause leader\nheal");
    }
    generator_expect_progress(plan);
}

/* A peer falls behind and returns over slow links. It must catch up, and no log may keep growing. A
 * log holds at most the limit, the cache, and what arrives while a snapshot is being written. */
static void print_slow_return(struct plan_generator *plan)
{
    enum { ENTRY_BYTES_MIN = 50, PENDING_MAX = 50 };
    uint32_t id = generator_choose_peer(plan, plan->voters);
    emit(plan, "kill %u\nwait {500..1500}ms\ndelay {20..60}ms on %u\nrestart %u", id, id, id);

    bool has_newer_snapshots = has(plan, SNAPSHOTS) && chance(plan, 50);
    if (has_newer_snapshots) emit(plan, "repeat 1\nevery {40..200}ms snapshot leader");
    expect_logs(plan, "caught up");
    if (has_newer_snapshots) emit(plan, "end");

    uint32_t entries = 2 * plan->log_limit / ENTRY_BYTES_MIN + plan->load_rate + PENDING_MAX;
    if (plan->log_limit != 0 && !has(plan, CHANGES))
        emit(plan, "expect length < %u within 20s", entries);
}

/* Without load, a follower misses only the last one or two entries of a snapshot. */
static void print_narrow_miss(struct plan_generator *plan)
{
    emit(plan, "load off");
    expect_logs(plan, "logs equal");

    emit(plan, "kill follower");
    emit(plan, "repeat {1,2}\nevery 1s put %u 1\nwait 100ms\nend", generator_new_key(plan));
    emit(plan, "snapshot all nowait\nwait 300ms\nrestart all");
    expect_logs(plan, "caught up");
}

/* A follower is still writing the entries of a snapshot when it misses a later one. So it gets that
 * snapshot, has nothing to install, and crashes after its reply. */
static void print_needless_snapshot(struct plan_generator *plan)
{
    emit_await_writing(plan, "append");
    emit(plan, "slow-disk 1s for writes on actor");
    emit_writes(plan, "leader", random_between(plan, 3, 20), 100);

    /* some programs take the snapshot when they apply the next entry */
    emit(plan, "snapshot leader nowait");
    emit_writes(plan, "leader", 1000, 50);
    emit(plan, "isolate actor");
    emit_writes(plan, "leader", 1000, 50);

    emit(plan, "heal cuts");
    emit_wait(plan, 150, 400);
    emit(plan, "power-cut actor\nslow-disk 0ms\nrestart all");
}

/* A follower that has acknowledged more than it has stored stays behind, until the next snapshot or
 * leader repairs that by chance. */
static void print_unstored_snapshot(struct plan_generator *plan)
{
    emit(plan, "load off");
    expect_logs(plan, "caught up");

    print_needless_snapshot(plan);
    expect_logs(plan, "caught up");
}

/* A transfer must work in the end. On a healthy cluster, the first request should suffice, but that
 * is only a warning (RW3). Under load, the target's log must also keep up [T §3.10]. */
static void print_transfer(struct plan_generator *plan)
{
    uint32_t id = generator_choose_peer(plan, plan->voters);
    bool is_healthy = has(plan, KNOWN_LOGS) && !has(plan, REAL_TIME) && chance(plan, 60);
    bool is_loaded = is_healthy && chance(plan, 50);
    if (is_healthy) emit(plan, "load off");

    generator_expect_progress(plan);
    if (is_healthy) emit(plan, "wait 3s");
    if (is_loaded) emit(plan, "load put 200/s keys %u clients 4\nwait {20..60}ms", plan->load_keys);
    if (is_healthy) emit(plan, "transfer %u nowait\nwait 200ms\nload off\nwait 800ms", id);
    emit(plan, "repeat 1\nevery 500ms transfer %u\nexpect leader %u within 15s\nend", id, id);
}

/* Make some peers miss one of the entries of the change that has just been requested. */
static void print_interruption(struct plan_generator *plan)
{
    for (uint32_t entries = random_between(plan, 1, 3); entries > 0; entries--)
        emit(plan, "await configuration within 200ms");

    /* `kill` would fail if it named a peer that has exited */
    if (plan->lacks_syncs) emit(plan, "kill {random,minority}\nwait 1ms");
    else emit_peers(plan, "power-cut", generator_choose_peers(plan, 40), "\nwait 1ms");
}

/* No other leader gets a turn before the lasting faults: if that one reached only a learner, the
 * learner could block all candidates, and Raft would not guarantee progress. */
static void print_interrupted_change(struct plan_generator *plan)
{
    uint32_t id = random_between(plan, 1, plan->peers);
    peer_set target = plan->voters ^ peer_bit(id);
    if (target == 0 || !has(plan, ALL_CHANGES) || chance(plan, 50)) {
        target = generator_choose_peers(plan, 70);
        emit_peers(plan, "voters", target, "{, force} nowait");
    } else if (peer_in(plan->voters, id)) {
        emit(plan, "{remove,demote} %u{, force} nowait", id);
    } else {
        emit(plan, "add %u nowait\npromote %u nowait", id, id);
    }

    print_interruption(plan);
    print_lasting_faults(plan,
                         &(struct configuration){ .voters = target, .old_voters = plan->voters });
    print_settling(plan, target);
}

/* One peer gains or loses its vote. It is a voter in the end, because it might refuse to leave. */
static void print_interrupted_single_change(struct plan_generator *plan)
{
    peer_set outside =
        has(plan, REJOINS) ? peers_up_to(plan->peers) & ~plan->voters : plan->learners;
    bool can_return = has(plan, REJOINS) || has(plan, LEARNER_CHANGES);
    if (outside == 0 && !(can_return && has(plan, THREE_VOTERS))) {
        print_bare_quorum(plan);
        return;
    }

    uint32_t id = generator_choose_peer(plan, outside != 0 ? outside : plan->voters);
    bool is_member = peer_in(plan->learners, id); /* both before and after the change */
    if (outside != 0) {
        plan->retired &= ~peer_bit(id);
        print_repair(plan);
        emit(plan, "%s %u nowait", is_member ? "promote" : "add", id);
    } else {
        is_member = has(plan, LEARNER_CHANGES) && (!has(plan, REJOINS) || chance(plan, 50));
        emit(plan, "%s %u nowait", is_member ? "demote" : "remove", id);
    }
    print_interruption(plan);

    /* If changes wait until they are applied, the only complete log may be a former voter's. */
    struct configuration both = { .voters = plan->voters ^ peer_bit(id),
                                  .old_voters = plan->voters };
    if (has(plan, THESIS_MEMBERSHIP) && (is_member || has(plan, IGNORES_REMOVED)))
        print_lasting_faults(plan, &both);
    else emit_wait(plan, 1, 900);
    print_settling(plan, configuration_voters(&both));
}

/* A joint phase can end only with the help of an outgoing voter, which needs a snapshot from inside
 * that phase. All incoming voters stay healthy. */
static void print_joint_snapshot(struct plan_generator *plan)
{
    peer_set healthy =
        generator_choose_several(plan, plan->voters, configuration_majority(plan->voters));
    uint32_t outgoing = generator_choose_peer(plan, healthy);
    peer_set target = healthy & ~peer_bit(outgoing);

    emit(plan, "isolate %u", outgoing);
    generator_expect_progress(plan);
    emit_peers(plan, "voters", target, " nowait\nawait configuration within 500ms");
    if (has(plan, THESIS_MEMBERSHIP)) emit(plan, "await commit within 200ms");

    emit_peers(plan, "pause", plan->voters & ~healthy, "\nsnapshot all nowait\nwait 50ms\nheal");
    generator_expect_progress(plan);
    print_settling(plan, target);
}

enum { FREE_CHANGES = JOINT_CHANGES | REJOINS | IGNORES_REMOVED };

static const struct move endings[] = {
    { 3, TWO_VOTERS, .print = print_bare_quorum },
    { 6, ROLES, .print = print_scenario_and_lasting_faults },
    { 2, THREE_VOTERS | KNOWN_ROLES | TURNS | RESTARTS, .print = print_deaf_leader },
    { 1, FIVE_VOTERS | KNOWN_ROLES | TURNS, .print = print_deaf_leader },
    { 1, THREE_VOTERS | KNOWN_ROLES | CLIENTS | VIRTUAL_CLOCK | ANY_TIMING,
      .print = print_hasty_candidate },
    { 1, THREE_VOTERS | KNOWN_LOGS | RESTARTS | PRE_VOTE | VIRTUAL_CLOCK | ANY_TIMING,
      .print = print_deaf_pre_candidate },
    { 3, THREE_VOTERS | KNOWN_LOGS | CHECK_QUORUM, .print = print_neglected_follower },
    { 2, THREE_VOTERS | ROLES | CLIENTS, .print = print_diverged_logs },
    { 3, THREE_VOTERS | KNOWN_LOGS | RESTARTS, .print = print_slow_return },
    { 2, THREE_VOTERS | KNOWN_LOGS | RESTARTS | SNAPSHOTS, .print = print_narrow_miss },
    { 3, TWO_VOTERS | TRANSFERS | TURNS, .print = print_transfer },
    { 14, FREE_CHANGES | THESIS_MEMBERSHIP | RESTARTS, .print = print_interrupted_change },
    { 6, SINGLE_CHANGES | TWO_VOTERS | RESTARTS, .print = print_interrupted_single_change },
    { 4, FREE_CHANGES | THREE_VOTERS | SNAPSHOTS | KNOWN_LOGS, .print = print_joint_snapshot },
    { 3, THREE_VOTERS | KNOWN_LOGS | RESTARTS | SNAPSHOTS | SLOW_WRITES,
      .print = print_unstored_snapshot },
};

/* ---- the phase ---- */

static void print_true_clocks(struct plan_generator *plan)
{
    if (has(plan, VIRTUAL_CLOCK)) emit(plan, "skew +0%%");
}

/* A peer gets its state from a snapshot, and then the first chance to lead. */
static void print_installed_state(struct plan_generator *plan)
{
    uint32_t id = generator_choose_peer(plan, plan->voters);
    emit(plan, "isolate %u", id);
    generator_expect_progress(plan);
    emit(plan, "wait 150ms\nsnapshot all nowait\nwait 50ms\nheal");
    expect_logs(plan, "caught up");

    emit(plan, "skew +200%% on %u\nisolate leader\nawait election within 1s", id);
    print_true_clocks(plan);
    print_repair(plan);
}

/* Peers restore their state from a snapshot. */
static void print_recovered_state(struct plan_generator *plan)
{
    emit(plan, "snapshot all nowait\nwait 100ms\n{kill random,power-cut all}");
    print_repair(plan);
}

/* A load compares only with values that exist. */
static void print_cas_of_absent_key(struct plan_generator *plan)
{
    if (!plan->lacks_cas) emit(plan, "cas %u 1 2 expect any result", generator_new_key(plan));
}

/* Of a user's state machine, Ringside sees only the answers. So some plans change it in an unusual
 * way, and then read all keys. */
static const struct move last_changes[] = {
    { 2, THREE_VOTERS | SNAPSHOTS | KNOWN_LOGS | ANY_TIMING, .print = print_installed_state },
    { 2, SNAPSHOTS | RESTARTS, .print = print_recovered_state },
    { 1, 0, .print = print_cas_of_absent_key },
};

/* A leader that removes itself must step down [T §4.2.2], unless it refuses the request. This
 * comes last, because the voters are unknown afterwards. */
static void print_last_removal(struct plan_generator *plan)
{
    trait_set needs = SINGLE_CHANGES | THREE_VOTERS | KNOWN_ROLES | TURNS;
    if (!has(plan, needs) || !chance(plan, 30)) return;

    emit(plan, "remove leader nowait\nwait 1s");
    expect_leader(plan);
}

void generator_print_agreement(struct plan_generator *plan, bool needs_tour)
{
    if (!has(plan, CLIENTS)) {
        expect_leader(plan);
        return;
    }

    /* With known timeouts, the returning peers have deposed the leader after two seconds, if they
     * ever do. The logs must then converge without further writes. */
    emit(plan, program_has(plan->kind, OBEYS_SETTINGS) ? "load off\nwait 2s" : "load off");
    generator_expect_progress(plan);
    if (program_has(plan->kind, SHOWS_ALL_STATE)) emit(plan, "expect logs equal within 20s");
    else expect_logs(plan, "logs equal");

    bool hides_state = !program_has(plan->kind, SHOWS_ALL_STATE) && !plan->is_graded;
    bool may_change = hides_state && has(plan, VIRTUAL_CLOCK) && !has(plan, REAL_TIME);
    if (may_change && !needs_tour && chance(plan, 25)) {
        emit_move(plan, last_changes, COUNT(last_changes), ALL_MOVES);
        generator_expect_progress(plan);
        needs_tour = true;
    }

    /* without reports of the logs, only the tour can show a follower's wrong entry */
    needs_tour |= may_change && !has(plan, KNOWN_LOGS);

    /* a burst reads its many keys much faster than the tour */
    if (plan->burst_keys > 0) emit(plan, "load get burst %u", plan->burst_keys);
    if (needs_tour || has(plan, REAL_TIME)) emit(plan, "tour");
    else if (hides_state) print_last_removal(plan);
    emit(plan, "expect linearizable");
}

void generator_print_liveness_phase(struct plan_generator *plan)
{
    print_true_clocks(plan);
    /* writes can hide a stalled leader, and the course asks for no throughput */
    uint32_t idle_percent = has(plan, CHANGES) ? 70 : 40;
    if (has(plan, CLIENTS) && chance(plan, plan->is_graded ? 100 : idle_percent))
        emit(plan, "load off");

    if (has(plan, FREE_CHANGES)) {
        print_settling(plan, generator_choose_peers(plan, 75));
    } else if (has(plan, CHANGES)) {
        print_settling(plan, peers_up_to(plan->peers) & ~plan->retired);
    } else {
        plan->voters = peers_up_to(plan->peers);
        print_bare_quorum(plan);
        print_true_clocks(plan);
        print_repair(plan);
    }

    bool can_depart = has(plan, SINGLE_CHANGES) || has(plan, LEARNER_CHANGES);
    if (can_depart && has(plan, THREE_VOTERS | KNOWN_LOGS) && !has(plan, REAL_TIME) &&
        chance(plan, 40))
        print_departure(plan);

    for (uint32_t count = program_has(plan->kind, HAS_CHEAP_TURNS) ? 2 : 1; count > 0; count--) {
        if (has(plan, KNOWN_ROLES | TURNS)) expect_leader(plan);
        else generator_expect_progress(plan);
        emit_move(plan, endings, COUNT(endings), ALL_MOVES);
        print_true_clocks(plan);
        print_repair(plan);
    }
}
