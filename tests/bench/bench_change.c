/* tests/bench/bench_change.c - measures how long transfers and membership changes interrupt a
 * client that writes without pause. Each change contributes one sample: its longest gap. */
#include "tests/bench/bench_cluster.h"

#include "cluster/live/control/live_execute.h"

enum { VOTERS = 3, TRANSFERS = 15 };
/* A gap can end after its change, so each measurement continues for this long. */
static const uint64_t SETTLE_NS = 100 * NS_PER_MS;

struct change_wait {
    struct peer_request request;
    bool has_ended;
    enum change_outcome outcome;
};

static void on_change_ended(struct peer_request *request, const struct client_result *result)
{
    struct change_wait *wait = request->context;
    wait->has_ended = true;
    wait->outcome = client_change_outcome(result);
}

static err_t change(struct bench_cluster *run, enum verb verb, uint32_t peer)
{
    struct command command = { .verb = verb, .group = { { .peers = peer_bit(peer) } } };
    struct change_wait wait = { .request = { .done = on_change_ended, .context = &wait } };
    err_t err = live_submit_change(&run->supervisor, &command, &wait.request);
    if (err != ERR_OK) return err;

    while (!wait.has_ended) supervisor_poll(&run->supervisor, real_now_ns() + NS_PER_MS);
    if (wait.outcome == CHANGE_DONE) return ERR_OK;
    return err_set(ERR_SYSTEM, "a change failed: %s", change_outcome_text(wait.outcome));
}

static err_t transfer_to_next(struct bench_cluster *run, uint32_t round)
{
    UNUSED(round);
    return change(run, VERB_TRANSFER, run->leader % VOTERS + 1);
}

static err_t replace_leader(struct bench_cluster *run, uint32_t round)
{
    err_t err = change(run, VERB_ADD, VOTERS + 1 + round);
    return err == ERR_OK ? change(run, VERB_REMOVE, run->leader) : err;
}

/* Wait for SETTLE_NS, and then for one more reply to the client, so that no gap is still open. */
static err_t settle(struct bench_cluster *run)
{
    uint64_t end_ns = real_now_ns() + SETTLE_NS;
    while (real_now_ns() < end_ns) supervisor_poll(&run->supervisor, end_ns);

    err_t err = ERR_OK;
    uint64_t replies = atomic_load(&run->load->success_count);
    while (err == ERR_OK && atomic_load(&run->load->success_count) == replies) {
        supervisor_poll(&run->supervisor, real_now_ns() + NS_PER_MS);
        err = bench_cluster_check(run);
        if (run->supervisor.cluster->clients[0].pid == 0)
            err = err_set(ERR_TIMEOUT, "the load has ended");
    }
    return err == ERR_OK ? bench_wait_for_leader(&run->supervisor, &run->leader) : err;
}

static err_t measure_gaps(const struct bench *bench, uint32_t rounds,
                          err_t (*disturb)(struct bench_cluster *run, uint32_t round),
                          struct figures *figures)
{
    struct bench_cluster run;
    struct bench_setup setup = { .settings = preset_settings("production"),
                                 .load_ns = 60 * NS_PER_S };
    setup.settings.voters = VOTERS;
    err_t err = bench_cluster_open(bench, setup, &run);
    if (err != ERR_OK) return err;

    struct samples *gaps = samples_new();
    err = settle(&run);
    for (uint32_t round = 0; round < rounds && err == ERR_OK; round++) {
        atomic_store(&run.load->longest_gap_ns, 0);
        err = disturb(&run, round);
        if (err == ERR_OK) err = settle(&run);
        samples_add(gaps, atomic_load(&run.load->longest_gap_ns));
    }

    figures->p50_us = samples_percentile(gaps, 50);
    figures->p99_us = samples_percentile(gaps, 99);
    samples_free(gaps);
    bench_cluster_close(&run);
    return err;
}

err_t bench_transfer(const struct bench *bench, struct figures *figures)
{
    return measure_gaps(bench, TRANSFERS, transfer_to_next, figures);
}

err_t bench_replace(const struct bench *bench, struct figures *figures)
{
    return measure_gaps(bench, bench->peers - VOTERS, replace_leader, figures);
}
