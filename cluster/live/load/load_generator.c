/* cluster/live/load/load_generator.c - forks load clients, stops them, and turns their records into
 * a history. */
#include "cluster/live/load/load_generator.h"

#include "cluster/live/live_client.h"
#include "cluster/live/load/load_process.h"
#include "fault/node_restrictions.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* Clients that are still running this long after load_finish() are killed. */
static const uint64_t KILL_AFTER_NS = 3 * NS_PER_S;

struct load {
    struct cluster *cluster;
    /* Counters for each client endpoint, summed over all loads. Load processes update them in
     * shared memory. */
    struct load_counts *counts;
    struct load_brake *brake;
    struct load_records records[CLIENT_MAX];
    uint32_t client_count; /* number of clients in the history so far */
    uint32_t start_count;  /* number of loads so far */
    uint64_t burst_end;    /* the number of successes with which the latest burst ends */
    /* Real time at which the clients will be killed, or TIME_NEVER if load_finish was not
     * called. */
    uint64_t kill_at_ns;
    uint64_t samples_read[CLIENT_MAX]; /* number of each process's samples already published */
};

/* ---- starting ---- */

static struct load *load_new(struct cluster *cluster)
{
    struct load *load = xcalloc(1, sizeof(*load));
    load->cluster = cluster;
    load->kill_at_ns = TIME_NEVER;
    load->counts = mmap(NULL, CLIENT_MAX * sizeof(*load->counts), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (load->counts == MAP_FAILED) check_out_of_memory();
    load->brake = load_brake_new();
    return load;
}

/* Start load process `index` of `process_count`. The clients and the rate are divided evenly among
 * the processes. */
static err_t start_process(struct load *load, uint32_t index, uint32_t process_count,
                           const struct command *command)
{
    uint32_t client_count = (command->load.clients + process_count - 1 - index) / process_count;
    struct load_records *records = &load->records[index];
    bool has_numbers = !program_has(load->cluster->config.program.kind, SERVES_SESSIONS);
    err_t err = records->shared == NULL ? load_records_open(records, has_numbers) : ERR_OK;
    if (err != ERR_OK) return err;

    uint32_t first_client = load->client_count + 1;
    load->client_count += client_count;
    load->counts[index].oldest_call_ns = 0; /* an earlier process may have left a call pending */
    struct load_process_config config = {
        .region = load->cluster->region,
        .endpoint = cluster_client_endpoint(load->cluster, index),
        .first_client = first_client,
        .client_count = client_count,
        .index = index,
        .process_count = process_count,
        .seed = load->cluster->config.seed,
        .records = records,
        .session = cluster_new_session(load->cluster),
        .ops = has_numbers ? command->load.ops & NODE_LOAD_OPS : command->load.ops,
        .per_second = command->load.per_second,
        .keys = command->load.burst > 0 ? command->load.burst : command->load.keys,
        .is_burst = command->load.burst > 0,
        .bytes = command->load.bytes,
        .counts = &load->counts[index],
        .brake = load->brake,
    };
    return cluster_fork_client(load->cluster, index, load_process_run, &config, records->fds,
                               COUNT(records->fds));
}

static void kill_processes(struct load *load)
{
    for (uint32_t i = 0; i < load->cluster->config.clients; i++)
        cluster_kill_client(load->cluster, i);
}

err_t load_start(struct cluster *cluster, const struct command *command, struct load **load)
{
    uint32_t process_count = MIN_OF(load_processes(command->load.clients), cluster->config.clients);
    if (process_count == 0)
        return err_set(ERR_INPUT, "this cluster was started without load clients");
    if (*load == NULL) *load = load_new(cluster);
    kill_processes(*load);
    (*load)->kill_at_ns = TIME_NEVER;
    (*load)->start_count++;
    (*load)->burst_end = load_success_count(*load) + command->load.burst;
    for (uint32_t index = 0; index < process_count; index++) {
        err_t err = start_process(*load, index, process_count, command);
        if (err == ERR_OK) continue;
        kill_processes(*load);
        return err_prefix(err, "load process %u", index + 1);
    }
    load_poll(*load);
    return ERR_OK;
}

/* ---- a running load ---- */

void load_finish(struct load *load)
{
    if (load->kill_at_ns != TIME_NEVER) return;
    load->kill_at_ns = real_now_ns() + KILL_AFTER_NS;
    for (uint32_t i = 0; i < load->cluster->config.clients; i++) {
        if (load->cluster->clients[i].pid == 0) continue;
        kill(load->cluster->clients[i].pid, SIGTERM);
        /* wake the process, because it may be about to sleep */
        uint32_t endpoint = cluster_client_endpoint(load->cluster, i);
        doorbell_ring(region_doorbell(load->cluster->region, endpoint), -1);
    }
}

bool load_is_running(const struct load *load)
{
    for (uint32_t i = 0; i < load->cluster->config.clients; i++)
        if (load->cluster->clients[i].pid != 0) return true;
    return false;
}

bool load_is_finishing(const struct load *load)
{
    return load->kill_at_ns != TIME_NEVER;
}

struct load_brake *load_get_brake(const struct load *load)
{
    return load->brake;
}

uint32_t load_start_count(const struct load *load)
{
    return load->start_count;
}

uint64_t load_success_count(const struct load *load)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < CLIENT_MAX; i++) sum += counter_read(&load->counts[i].ok);
    return sum;
}

uint64_t load_write_count(const struct load *load)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < CLIENT_MAX; i++) sum += counter_read(&load->counts[i].writes);
    return sum;
}

uint64_t load_burst_left(const struct load *load)
{
    uint64_t successes = load_success_count(load);
    return load->burst_end - MIN_OF(load->burst_end, successes);
}

/* Add the measurements of one process to the report. At high rates, keep only the newest. */
static void report_process(struct load *load, uint32_t index, struct load_report *report)
{
    const struct load_counts *counts = &load->counts[index];
    uint64_t end = atomic_load_explicit(&counts->samples, memory_order_acquire);
    uint64_t call_ns = counter_read(&counts->oldest_call_ns);
    for (uint64_t i = end - MIN_OF(end - load->samples_read[index], LOAD_SAMPLES); i < end; i++)
        report->latency_us[report->samples++ % LOAD_SAMPLES] =
            atomic_load_explicit(&counts->latency_us[i % LOAD_SAMPLES], memory_order_relaxed);
    load->samples_read[index] = end;
    report->failures += counter_read(&counts->failures);
    if (load->cluster->clients[index].pid == 0 || call_ns == 0) return;
    if (report->oldest_call_ns == 0 || call_ns < report->oldest_call_ns)
        report->oldest_call_ns = call_ns;
}

void load_poll(struct load *load)
{
    struct cluster_page *page = &load->cluster->page, before = *page;
    page->operations = load_success_count(load);
    page->load_on = load_is_running(load);
    page->load.failures = page->load.oldest_call_ns = 0;
    for (uint32_t i = 0; i < load->cluster->config.clients; i++)
        report_process(load, i, &page->load);
    if (real_now_ns() >= load->kill_at_ns) kill_processes(load);
    if (memcmp(page, &before, CLUSTER_PAGE_COUNTER_BYTES) != 0) cluster_publish_page(load->cluster);
}

/* ---- the history ---- */

uint64_t load_lost_until_ns(const struct load *load)
{
    uint64_t until_ns = 0;
    for (size_t i = 0; i < CLIENT_MAX; i++)
        until_ns = MAX_OF(until_ns, load->records[i].lost_until_ns);
    return until_ns;
}

void load_trim_history(struct load *load)
{
    const struct cluster_config *config = &load->cluster->config;
    for (uint32_t i = 0; config->history_bytes != 0 && i < config->clients; i++)
        load_records_trim(&load->records[i], config->history_bytes / config->clients);
}

err_t load_read_history(struct load *load, struct history *history)
{
    CHECK(!load_is_running(load));
    for (uint32_t index = 0; index < CLIENT_MAX; index++) {
        if (load->records[index].shared == NULL) continue;
        int error = (int)atomic_load(&load->counts[index].record_errno);
        if (error != 0)
            return err_set(ERR_STORAGE, "load process %u could not write its records: %s",
                           index + 1, strerror(error));
        const char *death_reason = load->cluster->clients[index].death_reason;
        if (death_reason[0] != '\0')
            return err_set(ERR_SYSTEM, "load process %u died: %s", index + 1, death_reason);
        err_t err = load_records_read(&load->records[index], history);
        if (err != ERR_OK) return err;

        struct operation_errors *errors = &load->counts[index].errors;
        for (size_t op = 0; op < OPERATION_COUNT; op++)
            text_sanitize(errors->of[op].text, sizeof(errors->of[op].text));
        operation_errors_update(&history->errors, errors);
    }
    return ERR_OK;
}

err_t load_follow_history(struct load *load, struct history *history)
{
    /* A call is recorded before it is sent (LE1). So if an answer has arrived before this moment,
     * all the writes that it can show are already in their files, whichever file is read first. */
    uint64_t now_ns = real_now_ns();

    err_t err = ERR_OK;
    for (uint32_t index = 0; err == ERR_OK && index < CLIENT_MAX; index++) {
        struct load_records *records = &load->records[index];
        bool has_exited = load->cluster->clients[index].pid == 0;
        if (records->shared != NULL)
            err = load_records_follow(records, now_ns, has_exited, history);
    }
    return err;
}

err_t load_add_open_calls(const struct load *load, struct history *history)
{
    err_t err = ERR_OK;
    for (uint32_t index = 0; err == ERR_OK && index < CLIENT_MAX; index++)
        if (load->records[index].shared != NULL)
            err = load_records_add_open(&load->records[index], history);
    return err;
}

void load_close(struct load *load)
{
    kill_processes(load);
    for (size_t i = 0; i < CLIENT_MAX; i++) load_records_close(&load->records[i]);
    munmap(load->counts, CLIENT_MAX * sizeof(*load->counts));
    load_brake_free(load->brake);
    free(load);
}
