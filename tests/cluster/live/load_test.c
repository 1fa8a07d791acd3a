/* tests/cluster/live/load_test.c - load on a live cluster: the recorded history is correct, even if
 * clients are killed at any time. */
#include "base/words/trace_text.h"
#include "check/history/linearizable.h"
#include "cluster/live/control/live_execute.h"
#include "cluster/live/live_client.h"
#include "cluster/live/load/load_generator.h"
#include "cluster/live/load/load_process.h"
#include "cluster/live/session_numbers.h"
#include "tests/harness/group.h"
#include "tests/harness/run_text.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { CLIENTS = 4 };

static struct supervisor supervisor;
static struct history history;

static int open_cluster(void **state)
{
    UNUSED(state);
    struct supervisor_config config = { .cluster = { .name = "load",
                                                     .slots = 3,
                                                     .clients = CLIENTS,
                                                     .seed = 42,
                                                     .settings = preset_settings("fast") } };
    sandbox_open();
    history_init(&history);
    return supervisor_open(&config, &supervisor) == ERR_OK ? 0 : -1;
}

static int close_cluster(void **state)
{
    UNUSED(state);
    history_free(&history);
    supervisor_close(&supervisor);
    return sandbox_close();
}

static void poll_once(void)
{
    supervisor_poll(&supervisor, real_now_ns() + 5 * NS_PER_MS);
}
#define POLL_UNTIL(condition)                                                                      \
    for (struct patience patience = patience_begin(); poll_once(), !(condition);)                  \
    patience_wait(&patience, #condition, __FILE__, __LINE__)

static void end_load(void)
{
    execute_line(&supervisor, "load off");
    POLL_UNTIL(!load_is_running(supervisor.load));
    history_free(&history);
    assert_int_equal(load_read_history(supervisor.load, &history), ERR_OK);
}

static size_t count_status(enum history_status status)
{
    size_t count = 0;
    for (size_t i = 0; i < history.count; i++) count += history.operations[i].status == status;
    return count;
}

static enum linearizable_verdict verdict(void)
{
    static const struct linearizable_limits limits = { LINEARIZABLE_MEMORY_BYTES, TIME_NEVER };
    struct linearizable_result result;
    linearizable_check(&history, &limits, &result);
    free(result.counterexample);
    return result.verdict;
}

/* ---- the recorded history ---- */

static void history_contains_every_operation(void **state)
{
    UNUSED(state);
    execute_line(&supervisor, "load put+get+del+append+cas keys 5 clients 12");
    assert_int_equal(supervisor.cluster->page.load_on, 1);
    POLL_UNTIL(load_success_count(supervisor.load) >= 500);
    end_load();
    assert_int_equal(supervisor.cluster->page.load_on, 0);
    assert_int_equal(count_status(HISTORY_OK), load_success_count(supervisor.load));
    assert_int_equal(supervisor.cluster->page.operations, load_success_count(supervisor.load));
    assert_true(supervisor.cluster->page.load.samples >= LOAD_SAMPLES);
    assert_true(supervisor.cluster->page.load.latency_us[0] > 0);
    assert_int_equal(supervisor.cluster->page.load.oldest_call_ns, 0);
    size_t ops[5] = { 0 }, replaced = 0;
    for (size_t i = 0; i < history.count; i++) {
        const struct operation *operation = &history.operations[i];
        ops[operation->op]++;
        if (operation->op == OPERATION_CAS && operation->done) replaced++;
        assert_true(operation->call_ns <= operation->return_ns);
    }
    for (size_t op = 0; op < COUNT(ops); op++) assert_true(ops[op] > 0);
    assert_true(replaced > 0);
    assert_int_equal(verdict(), LINEARIZABLE_YES);
}

/* A start that fails shows the order without a race: "load on" has already been traced. */
static void load_is_traced_before_its_clients_start(void **state)
{
    UNUSED(state);
    struct trace_reader reader;
    struct trace_event event;
    struct command command = { .verb = VERB_LOAD, .load = { LOAD_GET, 0, 16, 16, 16, 0 } };
    char text[128];
    trace_reader_open(&reader, region_trace(supervisor.cluster->region, SUPERVISOR), false);
    supervisor.cluster->config.clients = 0;
    err_t err = live_execute(&supervisor, &command, &(struct command_effect){ 0 });
    supervisor.cluster->config.clients = CLIENTS;
    assert_int_equal(err, ERR_INPUT);
    for (int i = 0; i < 2; i++) {
        assert_true(trace_read(&reader, &event));
        assert_string_equal(trace_event_command(&event, text), i == 0 ? "load on" : "load off");
    }
}

/* If the result of one get in the history is changed, the checker must detect the error. */
static void wrong_answer_is_detected(void **state)
{
    UNUSED(state);
    execute_line(&supervisor, "load put+get keys 2 clients 8");
    POLL_UNTIL(load_success_count(supervisor.load) >= 200);
    end_load();
    assert_int_equal(verdict(), LINEARIZABLE_YES);
    for (size_t i = history.count; i-- > 0;) {
        struct operation *operation = &history.operations[i];
        if (operation->op != OPERATION_GET || operation->output == NULL) continue;
        operation->output = "never written";
        break;
    }
    assert_int_equal(verdict(), LINEARIZABLE_NO);
}

static void values_and_clients_are_unique(void **state)
{
    UNUSED(state);
    execute_line(&supervisor, "load put 2000/s keys 3 clients 8");
    POLL_UNTIL(load_success_count(supervisor.load) >= 100);
    /* a new load stops the previous one */
    execute_line(&supervisor, "load put 2000/s keys 3 clients 16 bytes 100");
    uint64_t short_ones = load_success_count(supervisor.load);
    POLL_UNTIL(load_success_count(supervisor.load) >= short_ones + 100);
    end_load();
    size_t long_ones = 0;
    for (size_t i = 0; i < history.count; i++) {
        const struct operation *a = &history.operations[i];
        uint64_t client;
        assert_int_equal(sscanf(a->value, "c%" SCNu64 "-", &client), 1);
        assert_int_equal(client, a->client);
        long_ones += strlen(a->value) == 100;
        /* the history interns strings, so equal strings have the same pointer */
        for (size_t j = i + 1; j < history.count; j++)
            assert_ptr_not_equal(a->value, history.operations[j].value);
    }
    assert_true(long_ones >= 50);
}

/* No client starts an operation before its previous one has completed. */
static void operations_of_a_client_do_not_overlap(void **state)
{
    UNUSED(state);
    execute_line(&supervisor, "load put+get keys 2 clients 8");
    POLL_UNTIL(load_success_count(supervisor.load) >= 200);
    end_load();
    for (size_t i = 0; i < history.count; i++)
        for (size_t j = 0; j < history.count; j++) {
            const struct operation *a = &history.operations[i], *b = &history.operations[j];
            if (i == j || a->client != b->client) continue;
            assert_true(a->return_ns <= b->call_ns || b->return_ns <= a->call_ns);
        }
}

/* ---- the same seed gives the same operations ---- */

static int by_client_and_call(const void *left, const void *right)
{
    const struct operation *a = left, *b = right;
    if (a->client != b->client) return a->client < b->client ? -1 : 1;
    return a->call_ns < b->call_ns ? -1 : a->call_ns > b->call_ns;
}

enum { WRITERS = 8, FIRST_OPS = 10 };
struct work { /* the first operations of each client, for example "put k2 c1-7" */
    char text[WRITERS + 1][FIRST_OPS][64];
};

static void do_work(struct work *work)
{
    size_t of_client = 0;
    execute_line(&supervisor, "load put+get+append keys 9 clients 8");
    POLL_UNTIL(load_success_count(supervisor.load) >= 400);
    end_load();
    qsort(history.operations, history.count, sizeof(*history.operations), by_client_and_call);
    for (size_t i = 0; i < history.count; i++) {
        const struct operation *operation = &history.operations[i];
        assert_in_range(operation->client, 1, WRITERS);
        if (i > 0 && operation->client != operation[-1].client) of_client = 0;
        if (of_client >= FIRST_OPS) continue;
        snprintf(work->text[operation->client][of_client++], sizeof(work->text[0][0]), "%s %s %s",
                 operation_name(operation->op), operation->key,
                 operation->value != NULL ? operation->value : "");
    }
}

static void operations_depend_only_on_the_seed(void **state)
{
    static struct work first, second;
    size_t compared = 0;
    do_work(&first);
    assert_int_equal(close_cluster(state), 0);
    assert_int_equal(open_cluster(state), 0);
    do_work(&second);
    /* compare only the first operations, because the total number depends on the machine's speed */
    for (size_t writer = 1; writer <= WRITERS; writer++)
        for (size_t i = 0; i < FIRST_OPS; i++) {
            if (first.text[writer][i][0] == '\0' || second.text[writer][i][0] == '\0') continue;
            assert_string_equal(first.text[writer][i], second.text[writer][i]);
            compared++;
        }
    assert_true(compared > 0);
}

/* ---- faults ---- */

static void killed_clients_lose_nothing(void **state)
{
    UNUSED(state);
    for (int round = 0; round < 10; round++) {
        uint64_t before = supervisor.load != NULL ? load_success_count(supervisor.load) : 0;
        execute_line(&supervisor, "load put+append+cas+get keys 3 clients 16");
        POLL_UNTIL(load_success_count(supervisor.load) >= before + 100);
        for (uint32_t i = 0; i < CLIENTS; i++) kill(supervisor.cluster->clients[i].pid, SIGKILL);
        POLL_UNTIL(!load_is_running(supervisor.load));
    }
    end_load();
    assert_true(count_status(HISTORY_OK) >= load_success_count(supervisor.load));
    /* some clients were killed before they received a reply */
    assert_true(count_status(HISTORY_UNKNOWN) > 0);
    /* the history contains these operations, because they may have taken effect */
    assert_int_equal(verdict(), LINEARIZABLE_YES);
}

/* If a load process crashes, its last results are missing from the history. One of them may be
 * wrong, so the load must report an error. */
static void crashed_client_is_reported(void **state)
{
    UNUSED(state);
    execute_line(&supervisor, "load put keys 1 clients 4");
    POLL_UNTIL(load_success_count(supervisor.load) >= 10);
    kill(supervisor.cluster->clients[0].pid, SIGUSR1);
    execute_line(&supervisor, "load off");
    POLL_UNTIL(!load_is_running(supervisor.load));
    assert_int_equal(load_read_history(supervisor.load, &history), ERR_SYSTEM);
    assert_contains(err_context(), "load process 1 died: signal ");
}

static void operations_stay_open_without_a_majority(void **state)
{
    UNUSED(state);
    execute_line(&supervisor, "load put keys 1 clients 4");
    POLL_UNTIL(load_success_count(supervisor.load) >= 10);
    execute_line(&supervisor, "kill majority");
    uint64_t done = 0;
    POLL_UNTIL(done == load_success_count(supervisor.load) ||
               (done = load_success_count(supervisor.load), 0));
    end_load(); /* the load stops in less than a second, although no peer replies */
    assert_true(count_status(HISTORY_UNKNOWN) + count_status(HISTORY_FAIL) > 0);
    assert_int_equal(verdict(), LINEARIZABLE_YES);
}

/* A load measures its timeouts in cluster time. At rate 100, its operations time out after 50 ms of
 * real time, and the load continues. */
static void timeouts_use_cluster_time(void **state)
{
    UNUSED(state);
    execute_line(&supervisor, "load put keys 1 clients 4");
    POLL_UNTIL(load_success_count(supervisor.load) >= 10);
    execute_line(&supervisor, "kill majority");
    execute_line(&supervisor, "rate 100");
    uint64_t end_ns = real_now_ns() + NS_PER_S;
    POLL_UNTIL(real_now_ns() >= end_ns);
    end_load();
    assert_true(count_status(HISTORY_UNKNOWN) + count_status(HISTORY_FAIL) > 4 * 4);
}

/* Return the number of messages that load process `place` has sent, including those of earlier
 * loads. */
static uint64_t sent_from(uint32_t place)
{
    uint64_t sum = 0;
    uint32_t endpoint = cluster_client_endpoint(supervisor.cluster, place);
    for (uint32_t peer = 1; peer <= supervisor.cluster->peers; peer++)
        sum += atomic_load(&region_ring(supervisor.cluster->region, endpoint, peer).producer->sent);
    return sum;
}

/* The load uses the requested number of clients, each with one operation at a time. */
static void load_starts_the_requested_number_of_clients(void **state)
{
    static const uint64_t counts[] = { 1, 2, 3, 5, 63, 64 };
    UNUSED(state);
    uint64_t first = 1; /* a new load assigns new client numbers */
    for (size_t i = 0; i < COUNT(counts); i++) {
        char line[64];
        bool seen[256] = { false };
        uint64_t before[CLIENTS];
        for (uint32_t place = 0; place < CLIENTS; place++) before[place] = sent_from(place);
        snprintf(line, sizeof(line), "load put+get clients %" PRIu64, counts[i]);
        execute_line(&supervisor, line);
        /* all clients of a process start at the same time */
        for (uint32_t place = 0; place < load_processes((uint32_t)counts[i]); place++)
            POLL_UNTIL(sent_from(place) > before[place]);
        end_load();
        size_t clients = 0;
        for (size_t n = 0; n < history.count; n++) {
            uint64_t client = history.operations[n].client;
            assert_in_range(client, 1, first + counts[i] - 1);
            if (client < first || seen[client]) continue;
            seen[client] = true;
            clients++;
        }
        assert_int_equal(clients, counts[i]);
        first += counts[i];
    }
}

/* The history of a load can be read even if another client always has a pending operation on one of
 * the load's keys. */
static void history_does_not_wait_for_other_clients(void **state)
{
    UNUSED(state);
    int fd;
    struct history_file *file = &supervisor.history;
    const struct operation put = { .return_ns = TIME_NEVER,
                                   .op = OPERATION_PUT,
                                   .status = HISTORY_UNKNOWN,
                                   .key = "k1",
                                   .value = "new" };
    execute_line(&supervisor, "load put keys 1 clients 4");
    POLL_UNTIL(load_success_count(supervisor.load) >= 10);
    end_load();
    uint64_t version = history_file_version(file, supervisor.load);
    POLL_UNTIL(history_file_add_call(file, &put) > 0 &&
               history_file_get(file, supervisor.load, version, &fd) == ERR_OK);
}

/* Each new session must have a higher number than all earlier ones, because the key-value store
 * recognizes expired sessions by their lower numbers. */
static void new_sessions_have_higher_numbers(void **state)
{
    UNUSED(state);
    uint64_t last = session_number_for_raft();
    for (int i = 0; i < 1000; i++) {
        uint64_t next = session_number_for_raft();
        assert_true(next > last);
        last = next;
    }
}

static void waiting_and_failed_calls_are_published(void **state)
{
    UNUSED(state);
    const struct load_report *report = &supervisor.cluster->page.load;
    execute_line(&supervisor, "kill all");
    execute_line(&supervisor, "load put");
    POLL_UNTIL(report->oldest_call_ns != 0);
    POLL_UNTIL(report->failures > 0);
    assert_true(report->latency_us[0] >= 4000000);
}

#define IN_CLUSTER(test) cmocka_unit_test_setup_teardown(test, open_cluster, close_cluster)

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(new_sessions_have_higher_numbers),
        IN_CLUSTER(history_contains_every_operation),
        IN_CLUSTER(load_is_traced_before_its_clients_start),
        IN_CLUSTER(wrong_answer_is_detected),
        IN_CLUSTER(values_and_clients_are_unique),
        IN_CLUSTER(operations_of_a_client_do_not_overlap),
        IN_CLUSTER(operations_depend_only_on_the_seed),
        IN_CLUSTER(killed_clients_lose_nothing),
        IN_CLUSTER(crashed_client_is_reported),
        IN_CLUSTER(operations_stay_open_without_a_majority),
        IN_CLUSTER(waiting_and_failed_calls_are_published),
        IN_CLUSTER(timeouts_use_cluster_time),
        IN_CLUSTER(load_starts_the_requested_number_of_clients),
        IN_CLUSTER(history_does_not_wait_for_other_clients),
    };
    GROUP_TESTS(tests);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("load");
}
