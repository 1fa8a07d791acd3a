/* tests/bench/bench_core.c - measures the Raft core alone: three cores in one process exchange
 * messages through function calls. */
#include "tests/bench/bench.h"

#include "node/core/raft.h"

#include <stdlib.h>
#include <string.h>

enum { PEERS_MAX = 9, ROUND = 64, RUNS = 64 };
static const uint64_t RUN_NS = NS_PER_S / 2;

struct core_world {
    uint32_t peers;
    struct raft raft[PEERS_MAX + 1];
    struct update update[PEERS_MAX + 1];
    struct term_run runs[PEERS_MAX + 1][RUNS];
    uint64_t terms[ROUND * 4];
    uint64_t now_ns;
};

static void step(struct core_world *world, uint32_t id, enum input_kind kind,
                 const struct message *message)
{
    struct input input = {
        .kind = kind, .now_ns = world->now_ns, .random = 7 * id + 1, .message = message
    };
    input.index =
        kind == INPUT_STORED ? world->raft[id].log.last_index : world->update[id].apply_to;
    raft_step(&world->raft[id], &input, &world->update[id]);
}

static void deliver(struct core_world *world, struct message *messages, uint32_t *count)
{
    uint32_t taken = *count;
    *count = 0;
    for (uint32_t i = 0; i < taken; i++) {
        /* copy the message, because a reply may be added to this array during the loop */
        struct message message = messages[i];
        for (uint32_t e = 0; e < message.count; e++) world->terms[e] = message.term;
        message.terms = world->terms;
        step(world, message.to, INPUT_MESSAGE, &message);
    }
}

/* Run one turn of each peer, in the same order as a real peer: flush, send early messages,
 * store, send late messages, apply. */
static void turn(struct core_world *world)
{
    for (uint32_t id = 1; id <= world->peers; id++) {
        struct update *update = &world->update[id];
        step(world, id, INPUT_FLUSH, NULL);
        deliver(world, update->before_write, &update->before_write_count);
        if (update->save_term_and_vote || update->save_log_from != 0) {
            update->save_term_and_vote = false;
            update->save_log_from = 0;
            step(world, id, INPUT_STORED, NULL);
        }
        deliver(world, update->after_write, &update->after_write_count);
        if (update->apply_to != 0) step(world, id, INPUT_APPLIED, NULL);
        update->trace_count = 0;
    }
}

err_t bench_core(const struct bench *bench, struct figures *figures)
{
    struct core_world *world = xcalloc(1, sizeof(*world));
    world->peers = MIN_OF(bench->peers, PEERS_MAX);
    for (uint32_t id = 1; id <= world->peers; id++) {
        struct log log;
        struct raft_config config = { .self = id,
                                      .slots = world->peers,
                                      .election_min_ns = NS_PER_S,
                                      .election_max_ns = 2 * NS_PER_S,
                                      .heartbeat_ns = NS_PER_S / 10,
                                      .notify_ns = NS_PER_MS,
                                      .window = ROUND * 4 };
        log_init(&log, world->runs[id], RUNS);
        raft_init(&world->raft[id], &config, 0, 0, &log, 0, id);
    }
    step(world, 1, INPUT_TIMEOUT_NOW, NULL);
    for (int i = 0; i < 8; i++) turn(world);
    uint64_t started_ns = real_now_ns(), before = world->raft[1].commit_index;
    while (real_now_ns() - started_ns < RUN_NS) {
        world->now_ns += NS_PER_US;
        for (int i = 0; i < ROUND; i++) step(world, 1, INPUT_PROPOSE, NULL);
        turn(world);
    }
    double seconds = (double)(real_now_ns() - started_ns) / 1e9;
    bool is_leader = world->raft[1].role == LEADER;
    figures->ops_per_s = (double)(world->raft[1].commit_index - before) / seconds;
    free(world);
    return is_leader ? ERR_OK : err_set(ERR_SYSTEM, "the leader was deposed");
}
