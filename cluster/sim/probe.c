/* cluster/sim/probe.c - runs short plans of its own on a user's nodes. */
#include "cluster/sim/probe.h"

#include "base/memory_check.h"
#include "cluster/sim/checks/calm_run.h"

#include <stdio.h>
#include <string.h>

enum { USUAL_PEERS = 3 };

static void run_probe(struct virtual_nodes *nodes, const struct plan *plan, struct calm_run *calm,
                      struct run_result *result)
{
    struct runner_config config = { .nodes = nodes, .is_probe = true };
    if (calm != NULL)
        config.observer = (struct world_observer){ .each_packet = calm_run_add, .context = calm };

    do runner_run(&config, plan, NULL, result);
    while (virtual_nodes_must_repeat(nodes));
}

bool runner_probe_start(struct virtual_nodes *nodes, const struct plan *plan,
                        struct coverage *coverage)
{
    struct step wait = { .kind = STEP_WAIT, .time_ns = NS_PER_MS };
    struct plan start = *plan;
    start.steps = &wait;
    start.count = 1;
    start.settings.voters = 0; /* nodes that cannot change their members would not start */

    struct run_result result;
    run_probe(nodes, &start, NULL, &result);
    *coverage = result.coverage;
    return result.end != PLAN_UNSAFE;
}

/* `calm` gets the messages, unless it is NULL. */
static void probe_text(struct virtual_nodes *nodes, const char *text, struct calm_run *calm,
                       struct run_result *result)
{
    struct plan plan;
    struct parse_error error;
    CHECK_ALLOCATING(plan_parse(text, strlen(text), &plan, &error) == ERR_OK);

    run_probe(nodes, &plan, calm, result);
    plan_free(&plan);
}

static void write_once(struct virtual_nodes *nodes, uint32_t peers, const char *ending,
                       struct run_result *outcome)
{
    char text[160];
    snprintf(text, sizeof(text), "cluster %u preset fast\nwait 1s\nput 0 0%s\n", peers, ending);
    probe_text(nodes, text, NULL, outcome);
}

static struct node_traits probe_cluster(struct virtual_nodes *nodes, uint32_t peers,
                                        struct run_result *outcome)
{
    write_once(nodes, peers, "", outcome);

    uint64_t file_bytes = 0;
    for (uint32_t id = 1; id <= peers; id++) file_bytes += virtual_nodes_file_bytes(nodes, id);

    struct node_traits traits = *virtual_nodes_traits(nodes);
    for (uint32_t id = 1; id <= peers; id++)
        traits.shows_leader |= last_seen_is(virtual_nodes_status(nodes, id).seen, LEADER);
    traits.has_own_files =
        file_bytes > 0 && !program_has(virtual_nodes_program(nodes), RUNS_IN_OUR_PROGRAM);

    struct node_storage storage = virtual_nodes_storage(nodes, peers);
    if (node_traits_need_restart(&traits, storage)) {
        write_once(nodes, peers, " expect any result\n" PROBE_RESTART, &(struct run_result){ 0 });
        storage.keeps_state = virtual_nodes_storage(nodes, peers).keeps_state;
    }
    node_traits_infer_volatile(&traits, storage);
    return traits;
}

/* Return an election timeout that is long enough, even for Maelstrom's tutorial. */
static uint32_t calm_unit_ms(struct coverage coverage)
{
    return MAX_OF(coverage.election_ms, 4000u);
}

/* The only fault forces an election while all logs are equal. */
static void learn_dialect(struct virtual_nodes *nodes, uint32_t peers, struct coverage coverage)
{
    uint32_t unit_ms = calm_unit_ms(coverage);
    char text[256];
    snprintf(
        text, sizeof(text),
        "cluster %u preset fast\nput 0 0 expect any result\nput 0 1 expect any result\nwait %ums\n"
        "cut all > all\nwait %ums\nheal\nwait %ums\nput 0 2 expect any result\nwait %ums\n",
        peers, unit_ms * 3 / 4, unit_ms * 2, unit_ms * 3 / 2, unit_ms * 3 / 4);

    struct calm_run calm = { 0 };
    struct run_result result;
    probe_text(nodes, text, &calm, &result);

    coverage_merge(&coverage, result.coverage);
    calm_run_learn(&calm, peers, coverage, virtual_nodes_dialect(nodes));
    calm_run_clear(&calm);
}

static bool wants_dialect(const struct run_result *result)
{
    bool shows_messages = result->end != PLAN_UNSAFE && result->counts[COUNT_RPCS] > 0;
    return shows_messages && coverage_wants_message_rules(result->coverage) != 0;
}

void runner_probe_dialect(struct virtual_nodes *nodes, const struct plan *plan)
{
    if (!program_has(virtual_nodes_program(nodes), DECLARES_TRAITS)) return;

    /* a node that sends nothing, or reports enough, need not get any request */
    struct coverage coverage;
    if (runner_probe_start(nodes, plan, &coverage) && coverage_wants_message_rules(coverage) != 0) {
        uint32_t peers = MAX_OF(virtual_nodes_traits(nodes)->peers_min, (uint8_t)USUAL_PEERS);
        char text[64];
        snprintf(text, sizeof(text), "cluster %u preset fast\nwait %ums\n", peers,
                 calm_unit_ms(coverage) * 5 / 4);

        struct run_result result;
        probe_text(nodes, text, NULL, &result);
        if (wants_dialect(&result)) learn_dialect(nodes, peers, result.coverage);
    }
    virtual_nodes_begin(nodes, true); /* the first plan gets new processes */
}

struct node_traits runner_probe(struct virtual_nodes *nodes)
{
    uint32_t peers = USUAL_PEERS;
    struct run_result result;
    *virtual_nodes_dialect(nodes) = (struct rpc_dialect){ 0 };
    struct node_traits traits = probe_cluster(nodes, peers, &result);
    if (traits.peers_min > peers) {
        peers = traits.peers_min;
        traits = probe_cluster(nodes, peers, &result);
    }

    if (wants_dialect(&result)) learn_dialect(nodes, peers, result.coverage);
    return traits;
}
