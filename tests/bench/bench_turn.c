/* tests/bench/bench_turn.c - measures what Ringside adds to a node's turn in virtual time:
 * encoding, decoding and system calls. The simulated network and the checkers are not included. */
#include "tests/bench/bench.h"

#include "base/words/violation_text.h"
#include "host/disk/crash_search.h"
#include "host/node/virtual_nodes.h"

enum { TURNS = 20000 };

#define INIT_OK                                                                                    \
    "{\"src\":\"n1\",\"dest\":\"c0\",\"body\":{\"type\":\"init_ok\",\"ringside\":{\"clock\":"      \
    "\"virtual\"}}}"

static bool receive_nothing(void *state, struct packet *packet)
{
    UNUSED(state);
    UNUSED(packet);
    return false;
}

static void ignore_event(void *context, const struct trace_event *event)
{
    UNUSED(context);
    UNUSED(event);
}

err_t bench_turn(const struct bench *bench, struct figures *figures)
{
    UNUSED(bench);
    struct virtual_nodes *nodes;
    struct virtual_program program = { .command = "echo '" INIT_OK "'; " BENCH_IDLE_NODE };
    err_t err = virtual_nodes_open(program, &nodes);
    if (err != ERR_OK) return err;

    static struct crash_search no_crashes;
    struct session_peer config = {
        .reported = { .self = 1, .slots = 1, .voters = 1, .observer.on_event = ignore_event },
        .net.receive = receive_nothing,
        .crash_search = &no_crashes
    };
    virtual_nodes_begin(nodes, true);
    err = virtual_nodes_start(nodes, &config, 0, 0);

    struct samples *samples = samples_new();
    uint64_t started_ns = real_now_ns(), due_ns = NS_PER_MS;
    for (int i = 0; i < TURNS && err == ERR_OK; i++) {
        uint64_t before_ns = real_now_ns();
        due_ns = virtual_nodes_turn(nodes, 1, due_ns, &(struct session_faults){ 0 });
        samples_add(samples, real_now_ns() - before_ns);

        const struct violation *problem = virtual_nodes_problem(nodes);
        if (problem != NULL) err = err_set(ERR_SYSTEM, "%s", violation_describe(problem).text);
    }

    figures->ops_per_s = (double)samples->count * NS_PER_S / (double)(real_now_ns() - started_ns);
    figures->p50_us = samples_percentile(samples, 50);
    figures->p99_us = samples_percentile(samples, 99);

    samples_free(samples);
    virtual_nodes_close(nodes);
    return err;
}
