/* tests/bench/bench_live_check.c - measures what it costs to check the clients' answers while the
 * cluster runs, as `ringside up` does. The load is that of the verb `load`, without a rate. */
#include "tests/bench/bench_cluster.h"

#include "cluster/live/control/live_execute.h"
#include "fault/syntax/command_syntax.h"

#include <unistd.h>

enum { PAIRS = 6 };
#define HISTORY_BYTES (32u << 20) /* as in `ringside up` */

static void supervise_for(struct supervisor *supervisor, uint64_t duration_ns)
{
    uint64_t end_ns = real_now_ns() + duration_ns;
    while (real_now_ns() < end_ns) supervisor_poll(supervisor, end_ns);
}

/* Run one cluster, and set `ops_per_s` and `rss_kib`. */
static err_t run_cluster(const struct bench *bench, bool is_checked, struct figures *figures)
{
    struct supervisor_config config = { .cluster = { .name = "bench",
                                                     .slots = bench->peers,
                                                     .clients = LOAD_PROCESSES,
                                                     .history_bytes = HISTORY_BYTES,
                                                     .seed = real_now_ns(),
                                                     .settings = preset_settings("fast") },
                                        .is_watched = is_checked };
    struct supervisor supervisor;
    err_t err = supervisor_open(&config, &supervisor);
    if (err != ERR_OK) return err;

    char line[] = "load put+get";
    struct command load;
    struct parse_error error;
    struct command_effect effect;
    uint32_t leader;
    CHECK(command_parse_line(line, bench->peers, &load, &error) == ERR_OK);
    err = bench_wait_for_leader(&supervisor, &leader);
    if (err == ERR_OK) err = live_execute(&supervisor, &load, &effect);

    const struct cluster_page *page = &supervisor.cluster->page;
    supervise_for(&supervisor, WARM_UP_NS);
    uint64_t before = page->operations;
    supervise_for(&supervisor, MEASURED_NS);
    figures->ops_per_s = (double)(page->operations - before) * NS_PER_S / MEASURED_NS;
    figures->rss_kib = (double)process_rss_kib(getpid());

    bool is_valid = !supervisor.violated && page->reads != READS_SKIPPED && !supervisor.stop;
    if (err == ERR_OK && !is_valid)
        err = err_set(ERR_SYSTEM, "the check has failed, has skipped reads, or was interrupted");
    supervisor_close(&supervisor);
    supervisor_release_signals();
    return err;
}

err_t bench_live_check(const struct bench *bench, struct figures *figures)
{
    double ratios[PAIRS];
    for (int pair = 0; pair < PAIRS; pair++) {
        /* alternate the order, so that a drift in the machine's speed cancels out */
        struct figures of[2] = { 0 };
        for (int half = 0; half < 2; half++) {
            bool is_checked = (pair + half) % 2 == 1;
            err_t err = run_cluster(bench, is_checked, &of[is_checked]);
            if (err != ERR_OK) return err;
        }

        ratios[pair] = of[true].ops_per_s / of[false].ops_per_s;
        *figures = of[true];
    }

    figures->ratio = bench_median(ratios, PAIRS);
    return ERR_OK;
}
