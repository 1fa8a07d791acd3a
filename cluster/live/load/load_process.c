/* cluster/live/load/load_process.c - sends operations at the given rate, and records calls and
 * returns. */
#include "cluster/live/load/load_process.h"

#include "check/history/history.h"
#include "cluster/live/live_client.h"
#include "fault/load_mix.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const uint64_t DRAIN_NS = NS_PER_S, SLOW_ANSWER_NS = LOAD_GIVE_UP_NS / 5;
static const uint64_t BRAKE_POLL_NS = NS_PER_MS;
enum { OPERATIONS_PER_BRAKE_CHECK = 32 };

struct load_client { /* one of the clients that this process simulates */
    bool is_pending;
    struct rng rng;
    uint64_t operations;
    uint64_t call_ns; /* cluster time at which the pending operation was called */
    enum operation_kind op;
    uint32_t key;
    bool keeps_key; /* true in a burst, until an operation on the key has succeeded */
    char *value;    /* the value that the pending operation writes */
};

struct load_process {
    const struct load_process_config *config;
    struct live_client *connection;
    struct clock_view clock;
    struct load_client clients[LOAD_CLIENTS_MAX];
    /* client that sends the next operation; at a low rate, clients take turns */
    uint32_t next_client;
    /* cluster time of the next operation; with a period of 0, operations are sent back to back */
    uint64_t next_ns, period_ns;
    struct load_mix mix;
    /* in a burst: this process's next key, and how many of its keys lack a success */
    uint32_t next_key, keys_left;
    uint32_t window;   /* how many operations may be pending: 1..client_count */
    uint32_t unbraked; /* how many operations may start before the next look at the brake */
};

static volatile sig_atomic_t stopping;

static void on_sigterm(int number)
{
    UNUSED(number);
    stopping = 1;
}

static uint32_t client_id(const struct load_process *process, const struct load_client *client)
{
    return process->config->first_client + (uint32_t)(client - process->clients);
}

static uint32_t key_number(const struct load_process *process, const struct load_client *client)
{
    return process->config->is_burst ? LOAD_KEYS_MAX + client->key : client->key;
}

/* ---- the record file ---- */

static bool write_record(struct load_process *process, const struct load_record *record,
                         const char *value, const char *expected)
{
    int error = load_records_append(process->config->records, record, value, expected);
    if (error != 0) atomic_store(&process->config->counts->record_errno, (uint64_t)error);
    return error == 0;
}

/* ---- starting operations ---- */

/* Choose the key of a client's next operation. Return false if a burst has none left. */
static bool choose_key(struct load_process *process, struct load_client *client)
{
    const struct load_process_config *config = process->config;
    if (!config->is_burst) {
        client->key = load_mix_draw_key(&process->mix, &client->rng);
    } else if (!client->keeps_key) {
        if (process->next_key > config->keys) return false;

        client->key = process->next_key;
        client->keeps_key = true;
        process->next_key += config->process_count;
    }
    return true;
}

static void choose_operation(struct load_process *process, struct load_client *client)
{
    uint32_t number = client_id(process, client);
    client->operations++;
    client->op = load_mix_draw(&process->mix, &client->rng, client->key);
    if (client->op == OPERATION_GET || client->op == OPERATION_DEL) return;
    client->value =
        load_mix_value(&process->mix, number, client->operations, process->config->bytes);
}

/* Record the start of a client's operation, and then send it (LE1 in
 * cluster/live/load/load_generator.h). */
static bool start_operation(struct load_process *process, struct load_client *client)
{
    char key[16];
    choose_operation(process, client);
    load_key_name(key_number(process, client), process->mix.has_numbers, key);
    const char *expected =
        client->op == OPERATION_CAS ? load_mix_expected(&process->mix, client->key) : NULL;
    struct kv_command command = kv_command_of(client->op, key, client->value, expected);
    command.is_load = true;
    struct load_record record = { .time_ns = real_now_ns(),
                                  .client = client_id(process, client),
                                  .key = key_number(process, client),
                                  .value_bytes = command.value_bytes,
                                  .expected_bytes = command.expected_bytes,
                                  .kind = LOAD_CALL,
                                  .op = (uint8_t)client->op };
    if (!write_record(process, &record, (const char *)command.value,
                      (const char *)command.expected))
        return false;
    bool sent = live_client_submit(process->connection,
                                   (struct client_request){ &command, 0, .tag = client });
    CHECK(sent); /* a live client's capacity exceeds LOAD_CLIENTS_MAX */
    client->is_pending = true;
    client->call_ns = clock_now(&process->clock, record.time_ns);
    return true;
}

/* ---- finishing operations ---- */

static void count_operation(struct load_counts *counts, bool is_ok, uint64_t latency_ns)
{
    uint64_t samples = counter_read(&counts->samples);
    counter_add(is_ok ? &counts->ok : &counts->failures, 1);
    atomic_store_explicit(&counts->latency_us[samples % LOAD_SAMPLES],
                          (uint32_t)MIN_OF(latency_ns / NS_PER_US, UINT32_MAX),
                          memory_order_relaxed);
    atomic_store_explicit(&counts->samples, samples + 1, memory_order_release);
}

/* Pause after a failure, so that quick errors do not flood the history. Send less after a slow
 * answer, or else a queue can grow until each answer arrives after its client has given up. */
static void advance_burst(struct load_process *process, struct load_client *client,
                          const struct client_result *result, uint64_t now_ns)
{
    client->keeps_key = result->status != RESULT_OK;
    if (client->keeps_key) process->next_ns = now_ns + LOAD_RETRY_NS;
    else process->keys_left--;

    if (now_ns > client->call_ns + SLOW_ANSWER_NS) process->window = (process->window + 1) / 2;
    else if (process->window < process->config->client_count) process->window++;
}

static bool finish_operation(struct load_process *process, struct load_client *client,
                             const struct client_result *result)
{
    struct load_record record = { .time_ns = real_now_ns(),
                                  .client = client_id(process, client),
                                  .key = key_number(process, client),
                                  .kind = LOAD_RETURN,
                                  .op = (uint8_t)client->op,
                                  .status = (uint8_t)result->status,
                                  .gave_up = client_gave_up(result) };
    const char *text = "";
    if (result->status == RESULT_OK) {
        record.peer = result->packet->frame.from;
        record.found = result->packet->frame.flag != 0;
        if (client->op == OPERATION_GET && record.found) {
            text = (const char *)result->packet->body;
            record.value_bytes = result->packet->frame.body_bytes;
        }
        const char *written = client->value;
        load_mix_record_result(&process->mix, client->op, client->key, record.found,
                               written != NULL ? written : text,
                               written != NULL ? strlen(written) : record.value_bytes);
    }
    free(client->value);
    client->value = NULL;
    client->is_pending = false;
    if (!write_record(process, &record, text, "")) return false;
    /* count the operation only after it is recorded, because this process can be killed at any
     * moment */
    uint64_t now_ns = clock_now(&process->clock, record.time_ns);
    count_operation(process->config->counts, result->status == RESULT_OK,
                    now_ns - MIN_OF(client->call_ns, now_ns));
    bool may_have_written =
        client->op == OPERATION_CAS ? record.found : client->op != OPERATION_GET;
    counter_add(&process->config->counts->writes, result->status == RESULT_OK && may_have_written);
    if (process->config->is_burst) advance_burst(process, client, result, now_ns);

    /* without a rate, a server's quick errors would leave too many open writes to check */
    bool fails_quickly = program_has(region_program(process->config->region), USES_SCRIPT);
    if (fails_quickly && process->period_ns == 0 && result->status == RESULT_UNKNOWN)
        process->next_ns = now_ns + LOAD_RETRY_NS;
    return true;
}

/* ---- the loop ---- */

static bool is_held_back(struct load_process *process)
{
    const struct load_process_config *config = process->config;
    if (process->unbraked == 0 && !load_brake_is_on(config->brake, config->region))
        process->unbraked = OPERATIONS_PER_BRAKE_CHECK;
    return process->unbraked == 0;
}

/* Start all operations that are due, and set *wake_ns to the real time at which the next one is
 * due. */
static bool start_due_operations(struct load_process *process, uint64_t now_ns, uint64_t *wake_ns)
{
    uint64_t cluster_ns = clock_now(&process->clock, now_ns);
    for (uint32_t i = 0; i < process->config->client_count; i++) {
        bool is_throttled = process->window < process->config->client_count;
        if (is_throttled && live_client_outstanding(process->connection) >= process->window) break;
        if (cluster_ns < process->next_ns) {
            *wake_ns = MIN_OF(*wake_ns, clock_when(&process->clock.state, process->next_ns));
            return true;
        }
        if (is_held_back(process)) {
            *wake_ns = MIN_OF(*wake_ns, now_ns + BRAKE_POLL_NS);
            break;
        }

        struct load_client *client = &process->clients[process->next_client];
        process->next_client = (process->next_client + 1) % process->config->client_count;
        if (client->is_pending || !choose_key(process, client)) continue;
        process->next_ns += process->period_ns;
        process->unbraked--;
        if (!start_operation(process, client)) return false;
    }
    /* skip operations that are overdue, instead of sending them all at once */
    process->next_ns = MAX_OF(process->next_ns, cluster_ns);
    return true;
}

static void publish_oldest_call(const struct load_process *process)
{
    uint64_t oldest_ns = 0;
    for (uint32_t i = 0; i < process->config->client_count; i++) {
        const struct load_client *client = &process->clients[i];
        if (client->is_pending && (oldest_ns == 0 || client->call_ns < oldest_ns))
            oldest_ns = client->call_ns;
    }
    atomic_store_explicit(&process->config->counts->oldest_call_ns, oldest_ns,
                          memory_order_relaxed);
}

static void publish_errors(const struct load_process *process)
{
    operation_errors_update(&process->config->counts->errors,
                            live_client_errors(process->connection));
}

/* Record that no client waits for an earlier call any longer. */
static bool abandon_calls(struct load_process *process)
{
    struct load_record record = { .time_ns = real_now_ns(),
                                  .kind = LOAD_BREAK,
                                  .status = HISTORY_UNKNOWN };
    return write_record(process, &record, "", "");
}

static int run_until_stopped(struct load_process *process)
{
    uint64_t drain_ns = TIME_NEVER;
    for (;;) {
        struct client_result result;
        while (live_client_poll(process->connection, &result))
            if (!finish_operation(process, result.tag, &result)) return 1;
        uint64_t now_ns = real_now_ns(), wake_ns = TIME_NEVER;
        if (stopping && drain_ns == TIME_NEVER) drain_ns = now_ns + DRAIN_NS;
        if (now_ns >= drain_ns) return abandon_calls(process) ? 0 : 1;
        if (process->config->is_burst && process->keys_left == 0) return 0;
        if (stopping && live_client_outstanding(process->connection) == 0) return 0;
        if (!stopping && !start_due_operations(process, now_ns, &wake_ns)) return 1;
        publish_oldest_call(process);
        publish_errors(process);
        live_client_sleep(process->connection, MIN_OF(wake_ns, drain_ns));
    }
}

int load_process_run(void *context)
{
    const struct load_process_config *config = context;
    struct load_process process = { .config = config,
                                    .clock = { .latch = region_clock(config->region) } };
    struct sigaction action = { .sa_handler = on_sigterm };
    sigaction(SIGTERM, &action, NULL);
    load_mix_open(&process.mix, config->ops, config->keys);
    process.mix.has_numbers = !program_has(region_program(config->region), SERVES_SESSIONS);
    process.window = config->is_burst ? 1 : config->client_count;
    process.next_key = config->index + 1;
    process.keys_left =
        (config->keys + config->process_count - process.next_key) / config->process_count;
    if (config->per_second > 0) {
        process.period_ns = NS_PER_S * config->process_count / config->per_second;
        process.next_ns = clock_now(&process.clock, real_now_ns()) +
                          process.period_ns * config->index / config->process_count;
    }
    for (uint32_t i = 0; i < config->client_count; i++)
        rng_seed(&process.clients[i].rng, config->seed, config->first_client + i, 1);

    struct client_timeouts timeouts = { .retry_ns = LOAD_RETRY_NS, .give_up_ns = LOAD_GIVE_UP_NS };
    process.connection =
        live_client_open(config->region, config->endpoint, config->session, &timeouts);
    int code = abandon_calls(&process) ? run_until_stopped(&process) : 1;
    publish_errors(&process);
    live_client_close(process.connection);
    load_mix_close(&process.mix);
    for (uint32_t i = 0; i < config->client_count; i++) free(process.clients[i].value);
    return code;
}
