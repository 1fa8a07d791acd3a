/* tests/bench/bench_cluster.c - starts a complete cluster: forked peers, logs, the supervisor with
 * its safety checker, and one client process that keeps `outstanding` proposals in flight. */
#include "tests/bench/bench_cluster.h"
#include "base/words/violation_text.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>

enum { KEYS = 1000 };

/* ---- the client ---- */

static int run_load(void *context)
{
    struct bench_load *load = context;
    const struct bench *bench = load->bench;
    char value[1024] = "";
    uint64_t sent_ns[CLIENT_OUTSTANDING_MAX], slots[CLIENT_OUTSTANDING_MAX], sequence = 0;
    uint32_t free_slots = 0;
    uint64_t keys = load->setup.is_reading ? MIN_OF(KEYS, bench->outstanding) : KEYS;
    struct client_timeouts timeouts = { .retry_ns = NS_PER_S / 2, .give_up_ns = 5 * NS_PER_S };
    struct live_client *client =
        live_client_open(load->cluster->region, cluster_client_endpoint(load->cluster, 0),
                         real_now_ns() | 1, &timeouts);
    memset(value, 'v', MIN_OF(bench->bytes, sizeof(value) - 1));
    for (uint32_t i = 0; i < bench->outstanding; i++) slots[free_slots++] = i;
    uint64_t start_ns = real_now_ns(), end_ns = start_ns + load->setup.load_ns,
             replied_ns = start_ns;

    for (uint64_t round_ns = start_ns; round_ns < end_ns; round_ns = real_now_ns()) {
        struct client_result result;
        while (free_slots > 0) {
            char key[16];
            snprintf(key, sizeof(key), "k%llu", U(++sequence % keys));
            bool is_read = load->setup.is_reading && sequence > keys;
            struct kv_command command = is_read ? kv_command_of(OPERATION_GET, key, NULL, NULL)
                                                : kv_command_of(OPERATION_PUT, key, value, NULL);
            uint64_t slot = slots[free_slots - 1];
            sent_ns[slot] = round_ns;
            struct client_request request = { &command, .tag = (void *)(uintptr_t)(slot + 1) };
            if (!live_client_submit(client, request)) break;
            free_slots--;
        }
        while (live_client_poll(client, &result)) {
            uint64_t slot = (uint64_t)(uintptr_t)result.tag - 1, now_ns = real_now_ns();
            slots[free_slots++] = slot;
            if (now_ns - replied_ns > load->longest_gap_ns)
                load->longest_gap_ns = now_ns - replied_ns;
            replied_ns = now_ns;

            if (now_ns - start_ns < WARM_UP_NS) continue;
            if (atomic_load(&load->measured_from_ns) == 0)
                atomic_store(&load->measured_from_ns, now_ns);
            if (result.status != RESULT_OK) {
                atomic_fetch_add(&load->failure_count, 1);
                continue;
            }
            atomic_fetch_add_explicit(&load->success_count, 1, memory_order_relaxed);
            samples_add(load->samples, now_ns - sent_ns[slot]);
        }
        if (free_slots == 0) live_client_sleep(client, end_ns);
    }
    atomic_store(&load->finished_ns, real_now_ns());
    live_client_close(client);
    return 0;
}

/* ---- clusters for benchmarks ---- */

err_t bench_wait_for_leader(struct supervisor *supervisor, uint32_t *leader)
{
    uint64_t end_ns = real_now_ns() + 30 * NS_PER_S;
    while (real_now_ns() < end_ns) {
        struct cluster_view view;
        uint32_t following = 0;
        supervisor_poll(supervisor, real_now_ns() + NS_PER_MS);
        cluster_get_view(supervisor->cluster, &view);
        for (uint32_t id = 1; id <= view.slots && view.leader != 0; id++) {
            struct status_page page;
            if (cluster_read_status(supervisor->cluster, id, &page) && page.leader == view.leader)
                following++;
        }
        *leader = view.leader;
        peer_set members = view.alive & configuration_members(&view.configuration);
        if (view.leader != 0 && following >= peer_count(members)) return ERR_OK;
    }
    return err_set(ERR_TIMEOUT, "no leader within 30 s");
}

/* Let signals terminate this process and the cluster immediately. The supervisor normally blocks
 * them so that it can shut down cleanly. */
static void unblock_signals(void)
{
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
}

err_t bench_cluster_open(const struct bench *bench, struct bench_setup setup,
                         struct bench_cluster *cluster)
{
    bool disk = bench->durability == SURVIVES_POWER_CUT;
    bool is_node = strcmp(bench->name, "node") == 0;
    struct supervisor_config config = {
        .cluster = { .name = "bench",
                     .slots = bench->peers,
                     .clients = 1,
                     .seed = real_now_ns(),
                     .program = { is_node ? PROGRAM_NODE : PROGRAM_OWN, .command = BENCH_NODE },
                     .durable = disk,
                     .scratch_dir = disk ? "." : NULL,
                     .settings = setup.settings },
    };
    err_t err = supervisor_open(&config, &cluster->supervisor);
    if (err != ERR_OK) return err;
    unblock_signals();
    cluster->load = bench_alloc_shared(sizeof(*cluster->load));
    cluster->load->cluster = cluster->supervisor.cluster;
    cluster->load->bench = bench;
    cluster->load->setup = setup;
    cluster->load->samples = samples_new();
    err = bench_wait_for_leader(&cluster->supervisor, &cluster->leader);
    if (err == ERR_OK && setup.load_ns > 0)
        err = cluster_fork_client(cluster->supervisor.cluster, 0, run_load, cluster->load, NULL, 0);
    if (err != ERR_OK) bench_cluster_close(cluster);
    return err;
}

err_t bench_cluster_check(const struct bench_cluster *cluster)
{
    const struct supervisor *supervisor = &cluster->supervisor;
    if (supervisor->violated)
        return err_set(ERR_SYSTEM, "safety was violated: %s",
                       violation_describe(&supervisor->cluster->page.first_violation).text);
    if (atomic_load(&cluster->load->failure_count) > 0 || supervisor->stop)
        return err_set(ERR_SYSTEM, "operations failed, or the run was interrupted");
    return ERR_OK;
}

void bench_cluster_close(struct bench_cluster *cluster)
{
    supervisor_close(&cluster->supervisor);
    samples_free(cluster->load->samples);
    munmap(cluster->load, sizeof(*cluster->load));
}
