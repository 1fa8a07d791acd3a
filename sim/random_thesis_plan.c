/* sim/random_thesis_plan.c - generates plans with the features of Ongaro's thesis. After the safety
 * phase, the members are unknown. So the liveness phase first asks for certain voters, and then
 * runs trials in which lasting faults spare a quorum of them. */
#include "sim/plan_generator.h"

#include "base/settings.h"

static const char REPAIR[] =
    "heal\nkill all off\nfail-disk off\nslow-disk 0ms\nresume all\nrestart all\n";

/* Without either feature, a removed peer can depose every leader [T §4.2.3]. */
static bool tolerates_removed_peers(const struct plan_generator *plan)
{
    return plan->features.pre_vote || plan->features.check_quorum;
}

/* With both, a fully connected quorum makes progress whatever the other links do. */
static bool tolerates_partial_cuts(const struct plan_generator *plan)
{
    return plan->features.pre_vote && plan->features.check_quorum;
}

/* ---- settings ---- */

static void choose_features(struct plan_generator *plan)
{
    bool has_both = chance(plan, 40);
    plan->features.reads = (enum read_mode)random_between(plan, 0, READ_MODE_COUNT - 1);
    plan->features.pre_vote = has_both || chance(plan, 50);
    plan->features.check_quorum = has_both || has_leases(plan) || chance(plan, 30);
    plan->has_changes = chance(plan, 70);

    if (has_leases(plan)) plan->weight[ACTION_TIMEOUT] = plan->weight[ACTION_LATE_REPLIES] = 0;
}

static void print_timing(struct plan_generator *plan)
{
    uint32_t min_ms = random_between(plan, 150, 300),
             max_ms = min_ms + random_between(plan, 100, 300);
    fprintf(plan->file, " election %ums..%ums heartbeat %ums", min_ms, max_ms,
            min_ms / random_between(plan, 3, 6));
}

/* Print the first line, and return the initial voters. */
static peer_set print_cluster(struct plan_generator *plan, uint64_t seed)
{
    const struct features *features = &plan->features;
    fprintf(plan->file, "cluster %u seed %llu preset %s pre-vote %s check-quorum %s reads %s",
            plan->peers, U(seed), chance(plan, 70) ? "fast" : "lab",
            features->pre_vote ? "on" : "off", features->check_quorum ? "on" : "off",
            read_mode_names[features->reads]);
    if (chance(plan, 20)) print_timing(plan);

    uint32_t voters = plan->peers;
    if (plan->has_changes && chance(plan, 40)) voters = random_between(plan, 1, plan->peers);
    if (voters < plan->peers) fprintf(plan->file, " voters %u", voters);

    if (chance(plan, 60)) plan->log_limit = random_between(plan, 100, 5000);
    if (plan->log_limit != 0) fprintf(plan->file, " log-limit %u", plan->log_limit);
    fputc('\n', plan->file);
    return peers_up_to(voters);
}

/* ---- the safety phase ---- */

/* Most events need a cluster that works. */
static void print_recovery(struct plan_generator *plan)
{
    fputs(REPAIR, plan->file);
    generator_print_network(plan);
    fputs("await commit within 1s\n", plan->file);
    plan->at_ms += 200;

    if (has_leases(plan) && chance(plan, 50)) /* the worst clocks that are allowed */
        fprintf(plan->file, "skew +%u%%\nskew -%u%% on leader\n", LEASE_DRIFT_PERCENT,
                LEASE_DRIFT_PERCENT);
}

static void print_safety_phase(struct plan_generator *plan, uint64_t swarm)
{
    static const uint32_t shares[] = { 0, 15, 40, 80 };
    uint32_t episodes = PICK(plan, shares), requests = random_between(plan, 0, 60);

    generator_print_network(plan);

    while (generator_advance(plan)) {
        if (chance(plan, episodes)) {
            fprintf(plan->file, "at %ums\n", (unsigned)plan->at_ms);
            if (chance(plan, 60)) print_recovery(plan);
            generator_print_episode(plan, swarm);
        } else if (chance(plan, requests)) {
            fprintf(plan->file, "at %ums ", (unsigned)plan->at_ms);
            generator_print_request(plan, "leader");
        } else {
            generator_print_action(plan);
        }
    }
    fprintf(plan->file, "at %ums\n", (unsigned)plan->at_ms);
}

/* ---- the liveness phase ---- */

/* Repair everything, and require that all members learn of these voters. A leader refuses the
 * request until it has left a joint configuration on its own. */
static void print_settling(struct plan_generator *plan, peer_set voters)
{
    fprintf(plan->file, "%sskew +0%%\nrepeat 1\n", REPAIR);
    if (plan->has_changes) generator_print_peers(plan, "every 100ms voters", voters, "");

    fputs("wait 1500ms\n", plan->file); /* an earlier request may still be in progress */
    if (plan->has_changes) generator_print_peers(plan, "expect voters", voters, " within 20s");
    fputs("every 500ms put settled yes\nexpect caught up within 20s\nend\n", plan->file);
}

static void print_partial_cuts(struct plan_generator *plan, uint32_t id)
{
    for (uint32_t other = 1; other <= plan->peers; other++) {
        if (other != id && chance(plan, 50)) fprintf(plan->file, "cut %u > %u\n", id, other);
        if (other != id && chance(plan, 50)) fprintf(plan->file, "cut %u > %u\n", other, id);
    }
}

/* These two faults must not occur together. A follower that cannot store a snapshot still replies,
 * so check-quorum would keep a partly connected leader that cannot commit without it. */
struct lasting_faults {
    bool has_failed_disk, has_partial_cuts;
};

static void print_lasting_fault(struct plan_generator *plan, uint32_t id, bool may_lead,
                                struct lasting_faults *printed)
{
    static const char fail_disk[] = "fail-disk eio on";
    static const char *const faults[] = { "kill", "pause", "isolate", fail_disk };
    bool may_cut_partly = tolerates_partial_cuts(plan) && may_lead && !printed->has_failed_disk;

    if (tolerates_partial_cuts(plan) && chance(plan, 35)) {
        fprintf(plan->file, "cut all > %u\n", id);
        if (!has_leases(plan) && chance(plan, 60))
            fprintf(plan->file, "skew +%u%% on %u\n", random_between(plan, 50, 400), id);
    } else if (may_cut_partly && chance(plan, 50)) {
        print_partial_cuts(plan, id);
        printed->has_partial_cuts = true;
    } else if (chance(plan, 20)) {
        fprintf(plan->file, "cut %u > rest\n", id);
    } else {
        const char *fault = PICK(plan, faults);
        if (fault == fail_disk && printed->has_partial_cuts) fault = "kill";
        printed->has_failed_disk |= fault == fail_disk;
        fprintf(plan->file, "%s %u\n", fault, id);
    }
}

/* Replace all faults with lasting ones that spare a quorum, and require progress. The peers have no
 * time to catch up in between. */
static void print_trial(struct plan_generator *plan, const struct configuration *spared)
{
    fputs(REPAIR, plan->file);
    if (chance(plan, 40)) fprintf(plan->file, "delay %ums on all\n", random_between(plan, 1, 18));

    struct lasting_faults printed = { 0 };
    peer_set healthy = peers_up_to(plan->peers);
    uint32_t first = random_between(plan, 1, plan->peers);
    for (uint32_t i = 0; i < plan->peers; i++) {
        uint32_t id = (first + i) % plan->peers + 1;
        bool is_needed = !configuration_has_quorum(spared, healthy & ~peer_bit(id));
        if (is_needed || !chance(plan, peer_in(configuration_voters(spared), id) ? 85 : 25))
            continue;

        healthy &= ~peer_bit(id);
        print_lasting_fault(plan, id, !configuration_is_joint(spared), &printed);
    }

    uint32_t value = random_between(plan, 1, 999);
    fprintf(plan->file,
            "expect leader within 15s\nput trial %u\nexpect value trial %u within 10s\n", value,
            value);
}

/* Begin a change, make some peers miss one of its entries, and return the target. No other leader
 * gets a turn before the trial: if that one reached only a learner, the learner could block all
 * candidates, and Raft would not guarantee progress. */
static peer_set print_interrupted_change(struct plan_generator *plan, peer_set voters)
{
    uint32_t id = random_between(plan, 1, plan->peers);
    peer_set target = voters ^ peer_bit(id);
    if (target == 0 || chance(plan, 50)) {
        target = generator_choose_peers(plan, 70);
        generator_print_peers(plan, "voters", target, " nowait");
    } else if (peer_in(voters, id)) {
        fprintf(plan->file, "%s %u nowait\n", chance(plan, 50) ? "remove" : "demote", id);
    } else {
        fprintf(plan->file, "add %u nowait\npromote %u nowait\n", id, id);
    }

    for (uint32_t entries = random_between(plan, 1, 3); entries > 0; entries--)
        fputs("await configuration within 200ms\n", plan->file);
    generator_print_peers(plan, "power-cut", generator_choose_peers(plan, 40), "");
    fputs("wait 1ms\n", plan->file);
    return target;
}

static void print_transfer(struct plan_generator *plan, peer_set voters)
{
    uint32_t id = random_between(plan, 1, plan->peers);
    if (peer_in(voters, id))
        fprintf(plan->file, "repeat 1\nevery 200ms transfer %u\nexpect leader %u within 5s\nend\n",
                id, id);
}

static void print_liveness_phase(struct plan_generator *plan, peer_set voters, uint64_t swarm)
{
    bool may_remove = plan->has_changes && tolerates_removed_peers(plan);
    if (chance(plan, 70)) fputs("load off\n", plan->file); /* writes can hide a stalled leader */
    if (!plan->has_changes) print_trial(plan, &(struct configuration){ .voters = voters });

    voters = may_remove ? generator_choose_peers(plan, 70) : peers_up_to(plan->peers);
    print_settling(plan, voters);
    if (chance(plan, 30)) print_transfer(plan, voters);

    struct configuration spared = { .voters = voters };
    if (may_remove && chance(plan, 65)) {
        spared.old_voters = voters;
        spared.voters = print_interrupted_change(plan, voters);
    } else {
        plan->has_changes = false;
        generator_print_episode(plan, swarm);
    }
    print_trial(plan, &spared);

    fputs("load off\n", plan->file);
    print_settling(plan, spared.voters);
    fputs("put last word\nexpect logs equal within 20s\nexpect linearizable\n", plan->file);
}

void generator_print_thesis_plan(struct plan_generator *plan, uint64_t seed)
{
    generator_choose_settings(plan);
    choose_features(plan);
    plan->at_ms = MIN_OF(plan->at_ms, 500);
    plan->end_ms = random_between(plan, 3000, 10000);
    plan->gap_ms = MIN_OF(plan->gap_ms, 400);
    plan->stable_ms = MIN_OF(plan->stable_ms, 1000);
    uint64_t swarm = rng_next(&plan->rng);

    peer_set voters = print_cluster(plan, seed);
    generator_print_load(plan);
    generator_print_snapshot_races(*plan, seed);
    print_safety_phase(plan, swarm);
    print_liveness_phase(plan, voters, swarm);
}
