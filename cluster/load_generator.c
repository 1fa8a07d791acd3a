/* cluster/load_generator.c - forks load clients, stops them, and turns their records into a
 * history. */
#include "cluster/load_generator.h"

#include "cluster/live_client.h"
#include "cluster/load_process.h"
#include "cluster/temporary_files.h"
#include "fault/node_restrictions.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

/* Clients that are still running this long after load_finish() are killed. */
static const uint64_t KILL_AFTER_NS = 3 * NS_PER_S;

/* The part of an endpoint's file that one process wrote. Only the last record can be incomplete. */
struct section {
    uint32_t process, first_client;
    bool has_numeric_keys; /* keys are 1, 2, ... instead of k1, k2, ... */
    uint64_t offset;
};

struct load {
    struct cluster *cluster;
    /* Counters for each client endpoint, summed over all loads. Load processes update them in
     * shared memory. */
    struct load_counts *counts;
    /* each client endpoint's file, or -1 if the endpoint was never used */
    int record_fds[CLIENT_MAX];
    struct section *sections;
    size_t section_count;
    uint32_t client_count; /* number of clients in the history so far */
    uint32_t start_count;  /* number of loads so far */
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
    for (size_t i = 0; i < CLIENT_MAX; i++) load->record_fds[i] = -1;
    load->counts = mmap(NULL, CLIENT_MAX * sizeof(*load->counts), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    CHECK(load->counts != MAP_FAILED);
    return load;
}

/* Return the size of a load process's file. The process must have exited. */
static err_t record_file_size(const struct load *load, uint32_t index, uint64_t *end)
{
    struct stat info;
    if (fstat(load->record_fds[index], &info) != 0)
        return err_set(ERR_SYSTEM, "cannot read a load client's records: %s", strerror(errno));
    *end = (uint64_t)info.st_size;
    return ERR_OK;
}

/* Start load process `index` of `process_count`. The clients and the rate are divided evenly among
 * the processes. */
static err_t start_process(struct load *load, uint32_t index, uint32_t process_count,
                           const struct command *command)
{
    uint32_t client_count = (command->load.clients + process_count - 1 - index) / process_count;
    struct section section = { .process = index,
                               .first_client = load->client_count + 1,
                               .has_numeric_keys = load->cluster->config.node_command != NULL };
    if (load->record_fds[index] < 0) load->record_fds[index] = unnamed_file_open(NULL, O_APPEND);
    if (load->record_fds[index] < 0)
        return err_set(ERR_SYSTEM, "cannot create a file for a load client: %s", strerror(errno));
    err_t err = record_file_size(load, index, &section.offset);
    if (err != ERR_OK) return err;
    load->sections =
        xreallocarray(load->sections, load->section_count + 1, sizeof(*load->sections));
    load->sections[load->section_count++] = section;
    load->client_count += client_count;
    load->counts[index].oldest_call_ns = 0; /* an earlier process may have left a call pending */
    struct load_process_config config = {
        .region = load->cluster->region,
        .endpoint = cluster_client_endpoint(load->cluster, index),
        .first_client = section.first_client,
        .client_count = client_count,
        .index = index,
        .process_count = process_count,
        .seed = load->cluster->config.seed,
        .record_fd = load->record_fds[index],
        .session = live_client_new_session(),
        .ops = load->cluster->config.node_command != NULL ? command->load.ops & NODE_LOAD_OPS
                                                          : command->load.ops,
        .per_second = command->load.per_second,
        .keys = command->load.keys,
        .bytes = command->load.bytes,
        .counts = &load->counts[index],
    };
    return cluster_fork_client(load->cluster, index, load_process_run, &config, &config.record_fd,
                               1);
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
    if (memcmp(page, &before, sizeof(before)) != 0) cluster_publish_page(load->cluster);
}

/* ---- the history ---- */

struct pending_call { /* a client's pending operation */
    bool is_pending;
    struct load_record record;
    const char *texts; /* the operation's strings, in the mapped file */
};

/* Add an operation to the history. `end` is its return record, or NULL if it never returned. */
static err_t add_operation(struct history *history, const struct section *section,
                           const struct pending_call *call, const struct load_record *end,
                           const char *output)
{
    char key[16];
    const struct load_record *record = &call->record;
    bool ok = end != NULL && end->status == HISTORY_OK;
    bool writes = record->op == OPERATION_PUT || record->op == OPERATION_APPEND ||
                  record->op == OPERATION_CAS;
    load_key_name(record->key, section->has_numeric_keys, key);
    struct operation operation = {
        .client = section->first_client + record->client,
        .call_ns = record->time_ns,
        .return_ns = end != NULL ? end->time_ns : TIME_NEVER,
        .op = record->op,
        .status = end != NULL ? (enum history_status)end->status : HISTORY_UNKNOWN,
        .key = key,
        .value = writes ? call->texts : NULL,
        .expect = record->op == OPERATION_CAS ? call->texts + record->value_bytes + 1 : NULL,
        .output = ok && record->op == OPERATION_GET && end->found ? output : NULL,
        .peer = ok ? end->peer : 0,
        .done = ok && end->found,
        .done_known = ok && record->op == OPERATION_DEL,
    };
    return history_add(history, &operation);
}

/* Get the next complete record between `from` and `end`. Return false at the end, or if the
 * rest is incomplete. */
static bool next_record(const char **from, const char *end, struct load_record *record,
                        const char **texts)
{
    if ((size_t)(end - *from) < sizeof(*record)) return false;
    memcpy(record, *from, sizeof(*record));
    uint64_t bytes = (uint64_t)record->value_bytes + 1 + record->expected_bytes + 1;
    if ((uint64_t)(end - *from) - sizeof(*record) < bytes) return false;
    *texts = *from + sizeof(*record);
    *from = *texts + bytes;
    return record->client < LOAD_CLIENTS_MAX && record->op <= OPERATION_CAS &&
           record->status <= HISTORY_UNKNOWN;
}

static err_t read_section(const struct section *section, const char *from, const char *end,
                          struct history *history)
{
    struct pending_call calls[LOAD_CLIENTS_MAX] = { 0 };
    struct load_record record;
    const char *texts;
    err_t err = ERR_OK;
    while (err == ERR_OK && next_record(&from, end, &record, &texts)) {
        struct pending_call *call = &calls[record.client];
        if (record.kind == LOAD_CALL) {
            *call = (struct pending_call){ true, record, texts };
        } else if (call->is_pending) {
            call->is_pending = false;
            err = add_operation(history, section, call, &record, texts);
        }
    }
    for (size_t i = 0; err == ERR_OK && i < LOAD_CLIENTS_MAX; i++)
        if (calls[i].is_pending) err = add_operation(history, section, &calls[i], NULL, "");
    return err;
}

/* Read all operations that were recorded for one endpoint. */
static err_t read_process_records(const struct load *load, uint32_t index, struct history *history)
{
    uint64_t bytes = 0;
    err_t err = record_file_size(load, index, &bytes);
    if (err != ERR_OK || bytes == 0) return err;
    char *text = mmap(NULL, bytes, PROT_READ, MAP_PRIVATE, load->record_fds[index], 0);
    if (text == MAP_FAILED)
        return err_set(ERR_SYSTEM, "cannot read a load client's records: %s", strerror(errno));
    /* Sections are read in reverse order. `end` is the end of the current one. */
    uint64_t end = bytes;
    for (size_t i = load->section_count; err == ERR_OK && i-- > 0;) {
        const struct section *section = &load->sections[i];
        if (section->process != index) continue;
        err = read_section(section, text + section->offset, text + end, history);
        end = section->offset;
    }
    munmap(text, bytes);
    return err;
}

err_t load_read_history(struct load *load, struct history *history)
{
    CHECK(!load_is_running(load));
    for (uint32_t index = 0; index < CLIENT_MAX; index++) {
        if (load->record_fds[index] < 0) continue;
        int error = (int)atomic_load(&load->counts[index].record_errno);
        if (error != 0)
            return err_set(ERR_STORAGE, "load process %u could not write its records: %s",
                           index + 1, strerror(error));
        const char *death_reason = load->cluster->clients[index].death_reason;
        if (death_reason[0] != '\0')
            return err_set(ERR_SYSTEM, "load process %u died: %s", index + 1, death_reason);
        err_t err = read_process_records(load, index, history);
        if (err != ERR_OK) return err;
    }
    return ERR_OK;
}

void load_close(struct load *load)
{
    kill_processes(load);
    for (size_t i = 0; i < CLIENT_MAX; i++)
        if (load->record_fds[i] >= 0) close(load->record_fds[i]);
    munmap(load->counts, CLIENT_MAX * sizeof(*load->counts));
    free(load->sections);
    free(load);
}
