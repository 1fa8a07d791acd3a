/* tests/harness/stall_plan.c - draws ingredients and a goal from tables. */
#include "tests/harness/stall_plan.h"

#include "base/rng.h"

#include <stdio.h>
#include <string.h>

/* In a text, (a,b) is a choice. P is one peer, S is some peers, R is the rest, and L is links. */
static const struct recipe {
    unsigned effects;
    enum { FAULT, OWN_FAULT, SETTING } kind; /* nodes get only the first kind */
    const char *severe, *mild;               /* `mild` can be NULL */
} recipes[] = {
    { KILLS, FAULT, "(kill,power-cut) S", "kill P" },
    { KILLS, OWN_FAULT, "kill P (after-raft-commit,before-write,after-send)\npropose y", NULL },
    { KILLS, OWN_FAULT, "wipe-disk S", NULL },
    { KILLS, FAULT, "every 900ms kill leader\nevery 900ms restart all", NULL },
    { PAUSES, FAULT, "pause S", "pause P" },
    { PAUSES, FAULT, "every 900ms pause leader\nwait 800ms\nevery 900ms resume all", NULL },
    { FAILS_DISK, OWN_FAULT, "fail-disk (eio,enospc) on S", "fail-disk eio on P" },
    { SLOWS_DISK, FAULT, "slow-disk (200ms,700ms,4s,20s) on S", "slow-disk (1ms,5ms) on S" },
    { SKEWS, FAULT, "skew (-99%,-90%,+900%) on S", "skew (-5%,+10%) on S" },
    { CUTS, FAULT, "isolate S", "isolate P" },
    { CUTS, FAULT, "partition S | R", NULL },
    { CUTS, FAULT, "cut S > all", "cut P > P" },
    { CUTS, FAULT, "cut all > S", NULL },
    { CUTS, FAULT, "(drop,corrupt) 100% on L", NULL },
    { CUTS, FAULT, "every 900ms isolate leader\nwait 800ms\nevery 900ms heal cuts", NULL },
    { LOSES, FAULT, "(drop,corrupt) (60%,80%,95%) on L", "(drop,corrupt) (1%,3%) on L" },
    { LOSES | DELAYS, FAULT, "unreliable long on L", NULL },
    { DELAYS, FAULT, "delay (120ms,400ms,100ms..2s,10s) on L", "delay (1ms,1ms..8ms) on L" },
    { NARROWS, FAULT, "bandwidth (50B/s,300B/s,1kB/s) on L", "bandwidth (10MB/s,1GB/s) on L" },
    { SHUFFLES, FAULT, "reorder on L", "(dup,reorder) 20% on L" },
    { HINDERS_CLIENTS, FAULT, "(drop 100%,delay 20s,bandwidth 5B/s) on clients",
      "(drop 2%,delay 5ms) on clients" },
    { NARROWS, OWN_FAULT, "bandwidth 20kB/s on P\nload put 20/s clients 2 bytes 4000", NULL },
    { TRANSFERS, OWN_FAULT, "transfer P nowait", NULL },
    { FORCES_TIMEOUT, OWN_FAULT, "every (200ms,700ms) timeout follower", NULL },
    { CHANGES_MEMBERS, OWN_FAULT, "(remove,demote) P force nowait\nwait 100ms", NULL },
    { TAKES_SNAPSHOT, OWN_FAULT, "propose z\nwait 50ms\nsnapshot all", "snapshot S" },
    { SETS_TIMERS, SETTING,
      "election (20s..30s heartbeat 3s,10s..11s heartbeat 1s,200ms..200ms heartbeat 50ms)", NULL },
    { SETS_FEATURE, SETTING, "(pre-vote,check-quorum) (on,off)", "reads (log,index)" },
    { CHANGES_MEMBERS, SETTING, "voters 2", NULL },
};

/* Without its preset, a plan uses `fast`. */
static const struct {
    const char *name;
    unsigned effects, patience_s;
} presets[] = {
    { "fast", 0, 2 },
    { "production", SETS_FEATURE, 2 },
    { "lab", SETS_TIMERS | OMITS_EMPTY_ENTRY, 3 },
    { "watch", SETS_TIMERS, 10 },
    { "hand", SETS_TIMERS | OMITS_EMPTY_ENTRY, 2 },
};

/* T is the preset's patience. */
static const char *const goals[] = {
    "put b 2",
    "expect value a 1 within T",
    "expect leader within T",
    "propose x\nexpect logs equal within T",
    "propose x\nwait T\nexpect caught up within T",
    "expect elections < 2 for T\nexpect elections < 2 for T",
    "expect leader within T\npropose x\npropose y\npropose z\nexpect commit 3 within T",
};

struct draw {
    struct rng rng;
    uint32_t peers, patience_s;
    peer_set named; /* by the text so far */
};

static uint32_t below(struct draw *draw, size_t limit)
{
    return (uint32_t)rng_range(&draw->rng, 0, limit - 1);
}

static void add_peers(struct out *out, struct draw *draw, uint32_t count)
{
    peer_set peers = 0;
    while (peer_count(peers) < count) peers |= peer_bit(1 + below(draw, draw->peers));
    out_peers(out, peers);
    draw->named |= peers;
}

/* Append one of the choices that begin at `open`, and return their end. */
static const char *add_choice(struct out *out, struct draw *draw, const char *open)
{
    const char *close = strchr(open, ')'), *choice = open + 1;
    uint32_t count = 1;
    for (const char *at = open; at < close; at++) count += *at == ',';

    for (uint32_t skip = below(draw, count); skip > 0; skip--) choice = strchr(choice, ',') + 1;
    out_add(out, "%.*s", (int)strcspn(choice, ",)"), choice);
    return close;
}

static void expand(struct out *out, struct draw *draw, const char *text)
{
    for (const char *at = text; *at != '\0'; at++) {
        bool is_word = at > text && at[-1] == ' ';
        if (*at == '(') at = add_choice(out, draw, at);
        else if (!is_word || strchr("PSLRT", *at) == NULL) out_add(out, "%c", *at);
        else if (*at == 'T') out_add(out, "%us", draw->patience_s);
        else if (*at == 'R') out_add(out, "rest");
        else if (*at == 'P') add_peers(out, draw, 1);
        else if (*at == 'L' && below(draw, 2) == 0) out_add(out, "all");
        else add_peers(out, draw, 1 + below(draw, draw->peers - 1));
    }
}

static bool fits(const struct stall_plan *plan, const struct recipe *recipe, bool is_severe)
{
    if (plan->is_for_nodes && recipe->kind != FAULT) return false;

    /* a setting may be given only once */
    for (unsigned i = 0; i < plan->count && recipe->kind == SETTING; i++)
        if (plan->ingredients[i].is_setting && plan->ingredients[i].effects == recipe->effects)
            return false;
    return is_severe || recipe->mild != NULL;
}

static void add_ingredient(struct stall_plan *plan, struct draw *draw, bool is_severe)
{
    const struct recipe *recipe = &recipes[below(draw, COUNT(recipes))];
    while (!fits(plan, recipe, is_severe)) recipe = &recipes[below(draw, COUNT(recipes))];

    struct ingredient *ingredient = &plan->ingredients[plan->count++];
    draw->named = 0;
    expand(&(struct out){ ingredient->text, sizeof(ingredient->text), 0 }, draw,
           is_severe ? recipe->severe : recipe->mild);

    ingredient->effects = recipe->effects;
    ingredient->is_setting = recipe->kind == SETTING;
    ingredient->peers = draw->named != 0 ? draw->named : peers_up_to(plan->peers);
}

struct stall_plan stall_plan_generate(uint64_t seed, bool is_for_nodes)
{
    static const uint32_t sizes[] = { 3, 3, 3, 4, 5, 5, 7 };
    struct draw draw = { .patience_s = 3 };
    rng_seed(&draw.rng, seed, is_for_nodes, 0);
    draw.peers = is_for_nodes ? 3 : sizes[below(&draw, COUNT(sizes))];
    struct stall_plan plan = { seed, draw.peers, .is_for_nodes = is_for_nodes };

    uint32_t preset = is_for_nodes ? 0 : below(&draw, COUNT(presets));
    if (!is_for_nodes) draw.patience_s = presets[preset].patience_s;
    if (preset > 0) {
        struct ingredient *first = &plan.ingredients[plan.count++];
        *first = (struct ingredient){ presets[preset].effects, peers_up_to(plan.peers),
                                      .is_setting = true };
        snprintf(first->text, sizeof(first->text), "preset %s", presets[preset].name);
    }

    /* the mild ones come first, so that they do not replace a severe fault of the same kind */
    for (uint32_t mild = below(&draw, 3); mild > 0; mild--) add_ingredient(&plan, &draw, false);
    for (uint32_t severe = 1 + below(&draw, 3); severe > 0; severe--)
        add_ingredient(&plan, &draw, true);

    plan.starts_with_leader = below(&draw, 5) > 0;
    expand(&(struct out){ plan.goal, sizeof(plan.goal), 0 }, &draw,
           goals[below(&draw, COUNT(goals))]);
    return plan;
}

static void add_ingredients(struct out *out, const struct stall_plan *plan, unsigned chosen,
                            bool are_settings)
{
    for (unsigned i = 0; i < plan->count; i++)
        if ((chosen >> i & 1) != 0 && plan->ingredients[i].is_setting == are_settings)
            out_add(out, "%s%s", are_settings ? " " : "\n", plan->ingredients[i].text);
}

void stall_plan_print(struct out *out, const struct stall_plan *plan, unsigned chosen,
                      unsigned variant)
{
    /* Odd seeds leave out the real journal. Nodes keep their seed, and so their first leader. */
    uint64_t seed = 4 * plan->seed + 1 + (plan->is_for_nodes ? 0 : 2 * variant);
    out_add(out, "cluster %u seed %llu", plan->peers, U(seed));
    add_ingredients(out, plan, chosen, true);

    if (plan->starts_with_leader)
        out_add(out, "%s\nwait leader\nput a 1", plan->is_for_nodes ? "" : "\ntimeout 1");
    out_add(out, "\nwait %ums", 60 + 37 * variant);
    add_ingredients(out, plan, chosen, false);
    out_add(out, "\nwait 100ms\n%s\n", plan->goal);
}
