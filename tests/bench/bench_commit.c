/* tests/bench/bench_commit.c - measures commits, reads, failover, and idle and large clusters. */
#include "tests/bench/bench_cluster.h"

#include "base/process/spawn.h"

#include <sys/mman.h>

static const uint64_t IDLE_NS = 5 * NS_PER_S;
enum { FAILOVERS = 21, DRAWS = 20001 };

static uint64_t peers_cpu_ns(const struct cluster *cluster)
{
    uint64_t sum = 0;
    for (uint32_t id = 1; id <= cluster->peers; id++)
        if (cluster->children[id].pid != 0) sum += process_cpu_ns(cluster->children[id].pid);
    return sum;
}

static uint64_t count_disk_writes(const struct cluster *cluster)
{
    uint64_t sum = 0;
    struct status_page page;
    for (uint32_t id = 1; id <= cluster->config.slots; id++)
        if (cluster_read_status(cluster, id, &page)) sum += page.disk_writes;
    return sum;
}

static err_t measure_load(const struct bench *bench, struct bench_setup setup,
                          struct figures *figures)
{
    struct bench_cluster run;
    setup.load_ns = WARM_UP_NS + MEASURED_NS;
    err_t err = bench_cluster_open(bench, setup, &run);
    if (err != ERR_OK) return err;

    struct supervisor *supervisor = &run.supervisor;
    uint64_t cpu_ns = peers_cpu_ns(supervisor->cluster), early_writes = 0;
    while (supervisor->cluster->clients[0].pid != 0 && !supervisor->stop) {
        bool is_warming_up = atomic_load(&run.load->measured_from_ns) == 0;
        supervisor_poll(supervisor, real_now_ns() + 10 * NS_PER_MS);
        if (is_warming_up) early_writes = count_disk_writes(supervisor->cluster);
    }

    figures->disk_writes = (double)(count_disk_writes(supervisor->cluster) - early_writes);
    uint64_t ns = atomic_load(&run.load->finished_ns) - atomic_load(&run.load->measured_from_ns);
    figures->cpu_s = (double)(peers_cpu_ns(supervisor->cluster) - cpu_ns) / 1e9;
    figures->ops_per_s = (double)atomic_load(&run.load->success_count) / ((double)ns / 1e9);
    figures->p50_us = samples_percentile(run.load->samples, 50);
    figures->p99_us = samples_percentile(run.load->samples, 99);
    figures->rss_kib = (double)process_rss_kib(supervisor->cluster->children[run.leader].pid);

    err = bench_cluster_check(&run);
    bench_cluster_close(&run);
    return err;
}

err_t bench_commit(const struct bench *bench, struct figures *figures)
{
    return measure_load(bench, (struct bench_setup){ .settings = preset_settings("fast") },
                        figures);
}

err_t bench_read_index(const struct bench *bench, struct figures *figures)
{
    struct bench_setup setup = { .settings = preset_settings("production"), .is_reading = true };
    return measure_load(bench, setup, figures);
}

err_t bench_lease(const struct bench *bench, struct figures *figures)
{
    struct bench_setup setup = { .settings = preset_settings("production"), .is_reading = true };
    setup.settings.features.reads = READS_LEASE;
    return measure_load(bench, setup, figures);
}

/* Measure the CPU time and memory of the busiest peer in an idle cluster. */
err_t bench_idle(const struct bench *bench, struct figures *figures)
{
    struct bench_cluster run;
    uint64_t before[PEER_MAX + 1], started_ns;
    struct bench_setup setup = { .settings = preset_settings("lab") };
    err_t err = bench_cluster_open(bench, setup, &run);
    if (err != ERR_OK) return err;
    const struct child *peers = run.supervisor.cluster->children;
    for (uint32_t id = 1; id <= bench->peers; id++) before[id] = process_cpu_ns(peers[id].pid);
    started_ns = real_now_ns();
    while (real_now_ns() - started_ns < IDLE_NS && !run.supervisor.stop)
        supervisor_poll(&run.supervisor, started_ns + IDLE_NS);
    double ns = (double)(real_now_ns() - started_ns);
    for (uint32_t id = 1; id <= bench->peers; id++) {
        double percent = (double)(process_cpu_ns(peers[id].pid) - before[id]) * 100 / ns;
        figures->cpu_percent = MAX_OF(figures->cpu_percent, percent);
        figures->rss_kib = MAX_OF(figures->rss_kib, (double)process_rss_kib(peers[id].pid));
    }
    bench_cluster_close(&run);
    return ERR_OK;
}

/* ---- failover ---- */

/* Return the expected time from a leader's crash to the first timeout of `survivors` peers [T
 * ch. 9]. The crash happens at a random time between two heartbeats. The median has no simple
 * formula, so it is simulated. Network delays and split votes are ignored. */
static double theory_us(const struct settings *settings, uint32_t survivors, struct rng *rng)
{
    struct samples *samples = samples_new();
    for (size_t i = 0; i < DRAWS; i++) {
        uint64_t first = UINT64_MAX;
        for (uint32_t s = 0; s < survivors; s++)
            first =
                MIN_OF(first, rng_range(rng, settings->election_min_ns, settings->election_max_ns));
        samples_add(samples, first - rng_range(rng, 0, settings->heartbeat_ns));
    }
    double median_us = samples_percentile(samples, 50);
    samples_free(samples);
    return median_us;
}

static err_t measure_failover(struct supervisor *supervisor, struct samples *samples)
{
    uint32_t leader, old_leader;
    err_t err = bench_wait_for_leader(supervisor, &old_leader);
    if (err != ERR_OK) return err;
    uint64_t until = real_now_ns() + rng_range(&supervisor->cluster->rng, 100, 300) * NS_PER_MS;
    while (real_now_ns() < until) supervisor_poll(supervisor, until);
    uint64_t killed_ns = real_now_ns();
    if ((err = cluster_kill_peer(supervisor->cluster, old_leader, false)) != ERR_OK) return err;
    for (leader = old_leader; leader == 0 || leader == old_leader;) {
        struct cluster_view view;
        if (real_now_ns() - killed_ns > 30 * NS_PER_S)
            return err_set(ERR_TIMEOUT, "no leader within 30 s");
        supervisor_poll(supervisor, real_now_ns() + 200 * NS_PER_US);
        cluster_get_view(supervisor->cluster, &view);
        leader = view.leader;
    }
    samples_add(samples, real_now_ns() - killed_ns);
    return cluster_restart_peer(supervisor->cluster, old_leader);
}

err_t bench_failover(const struct bench *bench, struct figures *figures)
{
    struct bench_cluster run;
    struct bench_setup setup = { .settings = preset_settings("fast") };
    err_t err = bench_cluster_open(bench, setup, &run);
    if (err != ERR_OK) return err;
    for (int i = 0; i < FAILOVERS && err == ERR_OK && !run.supervisor.stop; i++)
        err = measure_failover(&run.supervisor, run.load->samples);
    figures->p50_us = samples_percentile(run.load->samples, 50);
    figures->p99_us = samples_percentile(run.load->samples, 99);
    struct cluster *cluster = run.supervisor.cluster;
    double theory = theory_us(&cluster->config.settings, bench->peers - 1, &cluster->rng);
    figures->ratio = figures->p50_us / theory;
    bench_cluster_close(&run);
    return err;
}

/* Start 63 peers. p50_us is the time from the first fork to the first commit. */
err_t bench_many_peers(const struct bench *bench, struct figures *figures)
{
    struct bench_cluster run;
    uint64_t started_ns = real_now_ns();
    struct bench_setup setup = { .settings = preset_settings("lab") };
    err_t err = bench_cluster_open(bench, setup, &run);
    if (err != ERR_OK) return err;
    struct cluster *cluster = run.supervisor.cluster;
    struct kv_command command = kv_command_of(OPERATION_PUT, "k", "v", NULL);
    struct client_result result = { .status = RESULT_FAIL };
    struct client_timeouts timeouts = { .retry_ns = NS_PER_S, .give_up_ns = 20 * NS_PER_S };
    struct live_client *client =
        live_client_open(cluster->region, cluster_client_endpoint(cluster, 0), 1, &timeouts);
    live_client_submit(client, (struct client_request){ .command = &command });
    while (!live_client_poll(client, &result)) live_client_sleep(client, real_now_ns() + NS_PER_MS);
    if (result.status != RESULT_OK) err = err_set(ERR_TIMEOUT, "no commit");
    live_client_close(client);
    figures->p50_us = (double)(real_now_ns() - started_ns) / 1e3;
    figures->rss_kib = (double)process_rss_kib(cluster->children[run.leader].pid);
    bench_cluster_close(&run);
    return err;
}
