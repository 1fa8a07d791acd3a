/* sim/random_episode.c - generates episodes: provoke a rare event, await it, strike at once, and
 * repeat. Many states last for only one round trip, so faults at random times hardly ever hit them,
 * let alone several in a row. */
#include "sim/plan_generator.h"

#include "fault/event_watch.h"

peer_set generator_choose_peers(struct plan_generator *plan, uint32_t percent)
{
    peer_set peers = 0;
    for (uint32_t id = 1; id <= plan->peers; id++)
        if (chance(plan, percent)) peers |= peer_bit(id);

    return peers != 0 ? peers : peer_bit(random_between(plan, 1, plan->peers));
}

void generator_print_peers(struct plan_generator *plan, const char *before, peer_set peers,
                           const char *after)
{
    char text[3 * PEER_MAX];
    out_peers(&(struct out){ text, sizeof(text), 0 }, peers);
    fprintf(plan->file, "%s %s%s\n", before, text, after);
}

static void print_wait(struct plan_generator *plan, uint32_t max_ms)
{
    uint32_t ms = random_between(plan, 1, max_ms);
    fprintf(plan->file, "wait %ums\n", ms);
    plan->at_ms += ms;
}

/* ---- requests ---- */

static void print_change(struct plan_generator *plan, const char *receiver)
{
    static const char *const verbs[] = { "add", "add", "promote", "demote", "remove" };
    char end[48];
    uint32_t kind = random_between(plan, 1, 100);
    snprintf(end, sizeof(end), "%s on %s nowait", kind <= 8 ? " as learner" : "", receiver);

    if (kind <= 8) {
        generator_print_peers(plan, "add", generator_choose_peers(plan, 0), end);
    } else if (kind <= 20) {
        fprintf(plan->file, "%s %s%s\n", chance(plan, 50) ? "remove" : "demote", receiver, end);
    } else if (kind <= 50) {
        generator_print_peers(plan, "voters", generator_choose_peers(plan, 70), end);
    } else {
        const char *verb = PICK(plan, verbs);
        generator_print_peers(plan, verb, generator_choose_peers(plan, 15), end);
    }
}

void generator_print_request(struct plan_generator *plan, const char *receiver)
{
    do {
        if (plan->has_changes && chance(plan, 80)) print_change(plan, receiver);
        else fprintf(plan->file, "transfer follower on %s nowait\n", receiver);
    } while (chance(plan, 40));
}

/* ---- strikes ---- */

enum strike {
    STRIKE_ISOLATE,
    STRIKE_PARTITION,
    STRIKE_ONE_LINK,
    STRIKE_DEAFEN,
    STRIKE_MUTE,
    STRIKE_DELAY,
    STRIKE_DELAY_ALL,
    STRIKE_STRAGGLERS,
    STRIKE_PAUSE,
    STRIKE_KILL,
    STRIKE_BOUNCE,
    STRIKE_BOUNCE_OTHERS,
    STRIKE_SLOW_DISK,
    STRIKE_TIMEOUT,
    STRIKE_SNAPSHOT,
    STRIKE_REQUEST,
    STRIKE_COUNT
};

/* Briefly delay what a peer sends, so that these messages arrive in another situation. */
static void print_stragglers(struct plan_generator *plan, const char *peer)
{
    fprintf(plan->file, "delay %ums on %s > rest\n", random_between(plan, 100, 1000), peer);
    if (chance(plan, 50)) generator_print_request(plan, peer);

    print_wait(plan, 100);
    fprintf(plan->file, "delay 0ms on %s > rest\n", peer);
}

static void print_strike(struct plan_generator *plan, uint64_t swarm, const char *peer)
{
    FILE *file = plan->file;
    uint32_t strike = random_between(plan, 0, STRIKE_COUNT - 1);
    while (strike != STRIKE_REQUEST && (swarm >> strike & 1) == 0)
        strike = random_between(plan, 0, STRIKE_COUNT - 1);

    switch (strike) {
    case STRIKE_ISOLATE: fprintf(file, "isolate %s\n", peer); break;
    case STRIKE_PARTITION:
        fputs("partition ", file);
        generator_print_peers(plan, peer, generator_choose_peers(plan, 30), " | rest");
        break;
    case STRIKE_ONE_LINK: fprintf(file, "partition %s | random\n", peer); break;
    case STRIKE_DEAFEN: fprintf(file, "cut all > %s\n", peer); break;
    case STRIKE_MUTE: fprintf(file, "cut %s > rest\n", peer); break;
    case STRIKE_DELAY:
        fprintf(file, "delay %ums on all > %s\n", random_between(plan, 10, 600), peer);
        break;
    case STRIKE_DELAY_ALL:
        fprintf(file, "delay %ums on %s\n", random_between(plan, 10, 140), peer);
        break;
    case STRIKE_STRAGGLERS: print_stragglers(plan, peer); break;
    case STRIKE_PAUSE: fprintf(file, "pause %s\n", peer); break;
    case STRIKE_KILL: fprintf(file, "kill %s\n", peer); break;
    case STRIKE_BOUNCE: fprintf(file, "power-cut %s\nrestart %s\n", peer, peer); break;
    case STRIKE_BOUNCE_OTHERS: fputs("power-cut majority\nrestart all\n", file); break;
    case STRIKE_SLOW_DISK:
        fprintf(file, "slow-disk %ums on %s\n", random_between(plan, 1, 200), peer);
        break;
    case STRIKE_TIMEOUT:
        if (!has_leases(plan)) fprintf(file, "timeout %s\n", chance(plan, 50) ? peer : "followers");
        break;
    case STRIKE_SNAPSHOT: fputs("snapshot all\n", file); break;
    default: generator_print_request(plan, peer);
    }
}

/* ---- events ---- */

/* Make an event likely, and return how many milliseconds it may take. */
static uint32_t provoke(struct plan_generator *plan, enum awaited event)
{
    static const char *const depositions[] = { "isolate leader", "pause leader",
                                               "kill leader\nrestart all",
                                               "partition leader random | rest" };
    switch (event) {
    case AWAITED_COMMITTED: return 200;
    case AWAITED_CONFIGURED: generator_print_request(plan, "leader"); return 200;
    case AWAITED_TIMEOUT_NOW_SENT: fputs("transfer follower nowait\n", plan->file); return 200;
    case AWAITED_SNAPSHOT_TAKEN: fputs("snapshot all\n", plan->file); return 100;
    case AWAITED_SNAPSHOT_INSTALLED:
    case AWAITED_TRUNCATED:
        print_wait(plan, 700); /* let the logs diverge */
        if (event == AWAITED_SNAPSHOT_INSTALLED) fputs("snapshot all\nwait 30ms\n", plan->file);
        fputs("heal cuts\nresume all\nrestart all\n", plan->file);
        return 300;
    default:
        if (chance(plan, 60)) fprintf(plan->file, "%s\n", PICK(plan, depositions));
        return 700;
    }
}

static enum awaited choose_event(struct plan_generator *plan)
{
    if (plan->has_changes && chance(plan, 30)) return AWAITED_CONFIGURED;
    if (chance(plan, 25)) return AWAITED_BECAME_LEADER;

    enum awaited event = (enum awaited)random_between(plan, 0, AWAITED_COUNT - 1);
    if (event == AWAITED_CONFIGURED && !plan->has_changes) return AWAITED_TIMEOUT_NOW_SENT;
    if (event == AWAITED_BECAME_PRE_CANDIDATE && !plan->features.pre_vote)
        return AWAITED_BECAME_CANDIDATE;
    return event;
}

void generator_print_episode(struct plan_generator *plan, uint64_t swarm)
{
    /* after an earlier strike, the first event is known to only a part of the cluster */
    if (chance(plan, 40)) print_strike(plan, swarm, "leader");

    for (uint32_t links = random_between(plan, 1, 4); links > 0; links--) {
        enum awaited event = choose_event(plan);
        uint32_t within_ms = provoke(plan, event);
        do {
            fprintf(plan->file, "await %s within %ums\n", awaited_words[event], within_ms);
            plan->at_ms += within_ms / 2;
        } while (chance(plan, 20));

        if (chance(plan, 20)) print_wait(plan, 2 * MIN_OF(plan->delay_ms, 50) + 2);
        if (chance(plan, 20)) fputs("heal cuts\n", plan->file);
        do print_strike(plan, swarm, chance(plan, 80) ? "actor" : "follower");
        while (chance(plan, 40));
    }
}
