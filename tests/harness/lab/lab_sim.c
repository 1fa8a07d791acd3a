/* tests/harness/lab/lab_sim.c - translates lab calls into simulator calls, and requests
 * to packets. */
#include "tests/harness/lab/lab_sim.h"

#include "base/words/violation_text.h"
#include "cluster/sim/runner.h"
#include "node/peer_config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Ranges for the parameters that the lab leaves unspecified. Values are drawn from the seed: how
 * long turns and disk writes take, and how fast the clocks run. */
enum { LAG_MIN_US = 50, LAG_MAX_US = 500, DISK_MAX_US = 2000, SKEW_PPM = PPM / 100 };
static const uint64_t REPLY_TIMEOUT_NS = 2 * NS_PER_S;

static struct lab_sim *sim_of(struct lab *lab)
{
    return lab->cluster;
}

/* ---- time ---- */

/* Fail the test if the simulator has found a safety violation (LS2). */
static void check_safety(struct lab_sim *sim)
{
    const struct oracle *oracle = &sim->world.oracle;
    if (sim->error[0] != '\0') lab_fail(&sim->lab, "%s", sim->error);
    if (oracle->violated)
        lab_fail(&sim->lab, "%s: %s", failure_name(violation_kind(&oracle->violation)),
                 violation_describe(&oracle->violation).text);
}

static uint64_t now(struct lab *lab)
{
    return sim_of(lab)->world.now_ns;
}

static void sleep_virtual(struct lab *lab, uint64_t ns)
{
    struct world *world = &sim_of(lab)->world;
    world_run(world, world->now_ns + ns);
    check_safety(sim_of(lab));
}

/* ---- links, crashes and restarts ---- */

/* Set the faults of each link between two servers. */
static void set_links(struct lab *lab)
{
    struct network *network = &sim_of(lab)->world.network;
    for (uint32_t a = 0; a < lab->servers; a++)
        for (uint32_t b = 0; b < lab->servers; b++) {
            if (a == b) continue;
            struct link_rule *rule = &network_link(network, a + 1, b + 1)->rule;
            rule->cut = !lab->connected[a] || !lab->connected[b];
            rule->unreliable = (uint16_t)lab->unreliable;
        }
}

static void set_links_of(struct lab *lab, uint32_t server)
{
    UNUSED(server);
    set_links(lab);
}

static void kill_server(struct lab *lab, uint32_t server)
{
    world_kill(&sim_of(lab)->world, server + 1);
}

static void restart(struct lab *lab, uint32_t server)
{
    machine_start(&sim_of(lab)->world.machines[server + 1]);
}

/* ---- requests ---- */

/* Store the reply to a request. This function must not abort the test with lab_fail, because the
 * simulator calls it. */
static void receive_reply(void *context, const struct packet *packet)
{
    struct lab_sim *sim = context;
    const struct frame *frame = &packet->frame;
    uint64_t index = frame->client.request - sim->first_request;
    if (index >= sim->request_count) return;
    sim->answered++;
    if (frame->kind == MESSAGE_START_REPLY && sim->results != NULL) {
        sim->results[index] = (struct started){ (long long)frame->client.index,
                                                (long long)frame->term, frame->flag != 0 };
        return;
    }
    if (frame->kind == MESSAGE_TAKE_SNAPSHOT_REPLY) {
        sim->busy = frame->client.status == REPLY_BUSY;
        if (!sim->busy && frame->client.status != REPLY_OK)
            snprintf(sim->error, sizeof(sim->error), "a server rejected a snapshot request");
        return;
    }
    oracle_check_applied(&sim->world.oracle, frame->from, frame->client.index, packet->entries,
                         frame->count);
    for (uint32_t i = 0; i < frame->count && sim->error[0] == '\0'; i++) {
        const struct entry *source = &packet->entries[i];
        char *text = strndup((const char *)source->data, source->bytes);
        CHECK(text != NULL);
        struct lab_entry entry = { frame->client.index + i, source->term,
                                   entry_kind_name(source->kind), text };
        const char *error = lab_add_applied(&sim->lab, frame->from - 1u, &entry);
        if (error != NULL) snprintf(sim->error, sizeof(sim->error), "%s", error);
        free(text);
        sim->has_new_entries = true;
    }
}

static void begin_requests(struct lab_sim *sim, struct started *results)
{
    sim->first_request += sim->request_count;
    sim->request_count = sim->answered = 0;
    sim->results = results;
    sim->has_new_entries = false;
}

/* Send a request from client `client`, without waiting for the reply. */
static void send_request(struct lab_sim *sim, uint32_t client, uint32_t server, uint32_t index,
                         struct packet *packet)
{
    packet->frame.from = (uint8_t)(sim->lab.servers + 1 + client);
    packet->frame.to = (uint8_t)(server + 1);
    packet->frame.client.request = sim->first_request + index;
    sim->request_count++;
    world_send(&sim->world, packet);
}

static void await_answers(struct lab_sim *sim)
{
    struct world *world = &sim->world;
    uint64_t end_ns = world->now_ns + REPLY_TIMEOUT_NS;
    while (sim->answered < sim->request_count) {
        uint64_t next_ns = world_next_ns(world);
        if (next_ns > end_ns) lab_fail(&sim->lab, "a server did not reply in time");
        world_run(world, next_ns);
        check_safety(sim);
    }
}

static void start(struct lab *lab, uint32_t server, const char *const *commands, size_t count,
                  bool at_once, struct started *results)
{
    struct lab_sim *sim = sim_of(lab);
    uint32_t order[LAB_CLIENTS];
    begin_requests(sim, results);
    /* let the clients send their commands in random order */
    for (uint32_t i = 0; at_once && i < count; i++) {
        CHECK(count <= LAB_CLIENTS);
        uint32_t other = (uint32_t)rng_range(&lab->rng, 0, i);
        order[i] = order[other];
        order[other] = i;
    }
    for (uint32_t i = 0; i < count; i++) {
        uint32_t index = at_once ? order[i] : i;
        struct packet packet = {
            .frame = { .kind = MESSAGE_START_REQUEST,
                       .body_bytes = (uint32_t)strlen(commands[index]) },
            .body = (const uint8_t *)commands[index],
        };
        send_request(sim, at_once ? index : 0, server, index, &packet);
    }
    await_answers(sim);
}

static bool get_state(struct lab *lab, uint32_t server, long long *term)
{
    const struct peer *peer = world_peer(&sim_of(lab)->world, server + 1);
    if (peer == NULL) lab_fail(lab, "server %u is dead", server);
    *term = (long long)peer->raft.current_term;
    return peer->raft.role == LEADER;
}

/* Read the new entries of each server. Servers with no new entries are not queried. */
static void read_applied(struct lab *lab)
{
    struct lab_sim *sim = sim_of(lab);
    do {
        begin_requests(sim, NULL);
        for (uint32_t server = 0; server < lab->servers; server++) {
            const struct peer *peer = world_peer(&sim->world, server + 1);
            if (peer == NULL || peer->raft.last_applied <= lab->applied[server]) continue;
            struct packet packet = {
                .frame = { .kind = MESSAGE_APPLIED_QUERY,
                           .client = { .index = lab->applied[server] + 1 } },
            };
            send_request(sim, 0, server, (uint32_t)sim->request_count, &packet);
        }
        await_answers(sim);
    } while (sim->has_new_entries);
}

static bool snapshot(struct lab *lab, uint32_t server, uint64_t index, const char *data)
{
    struct lab_sim *sim = sim_of(lab);
    struct packet packet = {
        .frame = { .kind = MESSAGE_TAKE_SNAPSHOT_REQUEST,
                   .client = { .index = index },
                   .body_bytes = (uint32_t)strlen(data) },
        .body = (const uint8_t *)data,
    };
    begin_requests(sim, NULL);
    send_request(sim, 0, server, 0, &packet);
    await_answers(sim);
    return !sim->busy;
}

static long long log_bytes(struct lab *lab, uint32_t server)
{
    const struct peer *peer = world_peer(&sim_of(lab)->world, server + 1);
    return peer == NULL ? 0 : (long long)peer_log_bytes(peer);
}

/* ---- counters ---- */

static long long rpcs(struct lab *lab)
{
    return (long long)sim_of(lab)->world.counts[COUNT_RPCS];
}

static long long bytes(struct lab *lab)
{
    uint64_t sum = 0;
    for (uint32_t from = 1; from <= lab->servers; from++)
        for (uint32_t to = 1; to <= lab->servers; to++)
            sum += network_link(&sim_of(lab)->world.network, from, to)->sent_bytes;
    return (long long)sum;
}

static const char *get_violation(struct lab *lab)
{
    check_safety(sim_of(lab));
    return NULL;
}

static const struct lab_backend backend = { .timeout_factor = 1,
                                            .now = now,
                                            .sleep = sleep_virtual,
                                            .disconnect = set_links_of,
                                            .connect = set_links_of,
                                            .kill = kill_server,
                                            .restart = restart,
                                            .set_unreliable = set_links,
                                            .start = start,
                                            .get_state = get_state,
                                            .read_applied = read_applied,
                                            .snapshot = snapshot,
                                            .log_bytes = log_bytes,
                                            .rpcs = rpcs,
                                            .bytes = bytes,
                                            .get_violation = get_violation };

/* ---- one test ---- */

static struct lab *running; /* the test to abort if a CHECK fails */

static void on_failed_check(const struct failed_check *check)
{
    /* a second failed CHECK means that the test itself is wrong, so let it abort */
    check_set_handler(NULL);
    lab_fail(running, "%s:%d: CHECK failed: %s", check->file, check->line, check->condition);
}

static void open_world(struct lab_sim *sim, const struct lab_test *test, uint64_t seed,
                       const struct bug *bug)
{
    struct world *world = &sim->world;
    struct peer_config config = { 0 };
    struct rng rng;
    rng_seed(&rng, seed, 6, 0);
    peer_config_from_settings(&preset_find("lab")->settings, test->servers, &config);
    world_open(world, &config, LAB_CLIENTS, SKEW_PPM, seed);
    world->bug = bug;
    world->lag_ns = rng_range(&rng, LAG_MIN_US, LAG_MAX_US) * NS_PER_US;
    world->clients =
        (struct world_clients){ .due_ns = TIME_NEVER, .receive = receive_reply, .state = sim };
    bool slow = rng_chance(&rng, PPM / 2);
    for (uint32_t id = 1; id <= world->slots && slow; id++)
        world->machines[id].write_delay_ns = rng_range(&rng, 0, DISK_MAX_US) * NS_PER_US;
    world_start(world);
}

void lab_sim_run(struct lab_sim *sim, const struct lab_test *test, uint64_t seed,
                 const struct bug *bug)
{
    memset(sim, 0, sizeof(*sim));
    lab_open(&sim->lab, test, &backend, seed);
    sim->lab.cluster = sim;
    open_world(sim, test, seed, bug);
    running = &sim->lab;
    check_set_handler(on_failed_check);
    sim->failure = lab_run(&sim->lab, test);
    check_set_handler(NULL);
}

void lab_sim_close(struct lab_sim *sim)
{
    world_close(&sim->world);
    lab_close(&sim->lab);
}
