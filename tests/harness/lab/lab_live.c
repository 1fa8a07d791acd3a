/* tests/harness/lab/lab_live.c - translates the lab's calls to commands for the control socket. */
#include "tests/harness/lab/lab_live.h"
#include "tests/harness/control.h"
#include "tests/harness/group.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <time.h>

enum { LOG_PRINTED = 16384, CLIENTS_MAX = 8 };

struct live { /* the state of one test on a live cluster */
    struct lab lab;
    struct ringside ringside;
    const struct lab_test *test;
};

static struct ringside *ringside(struct lab *lab)
{
    return &((struct live *)lab->cluster)->ringside;
}

static struct control *control(struct lab *lab)
{
    return &ringside(lab)->control;
}

/* ---- time ---- */

static uint64_t now(struct lab *lab)
{
    UNUSED(lab);
    return real_now_ns();
}

static void sleep_real(struct lab *lab, uint64_t ns)
{
    UNUSED(lab);
    struct timespec time = { (time_t)(ns / NS_PER_S), (long)(ns % NS_PER_S) };
    nanosleep(&time, NULL);
}

/* ---- links, crashes and restarts ---- */

static void isolate(struct lab *lab, uint32_t server)
{
    control_do(control(lab), "isolate %u", server + 1);
}

static const char *const modes[UNRELIABLE_COUNT] = { [UNRELIABLE_OFF] = "unreliable off",
                                                     [UNRELIABLE_ON] = "unreliable",
                                                     [UNRELIABLE_LONG] = "unreliable long" };

/* Heal the links between this server and all connected servers. Other link faults remain. */
static void heal(struct lab *lab, uint32_t server)
{
    control_do(control(lab), "heal cuts %u", server + 1);
}

static void set_unreliable(struct lab *lab)
{
    control_do(control(lab), "%s", modes[lab->unreliable]);
}

static void kill_server(struct lab *lab, uint32_t server)
{
    control_do(control(lab), "kill %u", server + 1);
}

static void restart(struct lab *lab, uint32_t server)
{
    control_do(control(lab), "restart %u", server + 1);
}

/* ---- Start, GetState ---- */

static struct started receive_started(struct control *client)
{
    json_t *answer = control_receive(client);
    if (!json_flag(answer, "ok")) fail_msg("Start: %s", json_text(answer, "error"));
    struct started started = { json_number(answer, "index"), json_number(answer, "term"),
                               json_flag(answer, "isLeader") };
    json_decref(answer);
    return started;
}

/* Send all commands with one call to write(), so that they arrive in this order. */
static void start_in_order(struct control *client, uint32_t server, const char *const *commands,
                           size_t count, struct started *results)
{
    char *lines = NULL;
    size_t size = 0;
    FILE *stream = open_memstream(&lines, &size);
    CHECK(stream != NULL);
    for (size_t i = 0; i < count; i++) fprintf(stream, "start %u %s\n", server + 1, commands[i]);
    fclose(stream);
    bool sent = control_send(client, lines, size);
    free(lines);
    assert_true(sent);
    for (size_t i = 0; results != NULL && i < count; i++) results[i] = receive_started(client);
}

/* With `at_once`, each client sends its command on its own connection, and the replies are read
 * afterwards. */
static void start(struct lab *lab, uint32_t server, const char *const *commands, size_t count,
                  bool at_once, struct started *results)
{
    struct control clients[CLIENTS_MAX];
    if (!at_once) {
        start_in_order(control(lab), server, commands, count, results);
        return;
    }
    assert_true(count <= CLIENTS_MAX);
    for (size_t i = 0; i < count; i++) assert_true(control_open(&clients[i], ringside(lab)->name));
    for (size_t i = 0; i < count; i++) start_in_order(&clients[i], server, &commands[i], 1, NULL);
    for (size_t i = 0; i < count; i++) {
        results[i] = receive_started(&clients[i]);
        control_close(&clients[i]);
    }
}

static bool get_state(struct lab *lab, uint32_t server, long long *term)
{
    json_t *answer = control_ask_ok(control(lab), "state %u", server + 1);
    bool leader = json_flag(answer, "isLeader");
    *term = json_number(answer, "term");
    json_decref(answer);
    return leader;
}

/* ---- applied entries ---- */

/* Ask every server for new entries. Return true if there were any. */
static bool read_applied_once(struct lab *lab)
{
    char lines[64 * PEER_MAX];
    size_t used = 0, index;
    bool has_new_entries = false;
    for (uint32_t server = 0; server < lab->servers; server++) {
        if (lab->dead[server]) continue;
        used += (size_t)snprintf(lines + used, sizeof(lines) - used, "applied %u %llu\n",
                                 server + 1, (unsigned long long)lab->applied[server] + 1);
    }
    assert_true(control_send(control(lab), lines, used));
    for (uint32_t server = 0; server < lab->servers; server++) {
        if (lab->dead[server]) continue;
        json_t *item, *answer = control_receive(control(lab));
        if (!json_flag(answer, "ok")) fail_msg("applied: %s", json_text(answer, "error"));
        json_array_foreach (json_object_get(answer, "applied"), index, item) {
            struct lab_entry entry = { (uint64_t)json_number(item, "index"),
                                       (uint64_t)json_number(item, "term"), json_text(item, "kind"),
                                       json_text(item, "command") };
            const char *error = lab_add_applied(lab, server, &entry);
            if (error != NULL) lab_fail(lab, "%s", error);
            has_new_entries = true;
        }
        json_decref(answer);
    }
    return has_new_entries;
}

static void read_applied(struct lab *lab)
{
    while (read_applied_once(lab)) continue;
}

static bool snapshot(struct lab *lab, uint32_t server, uint64_t index, const char *data)
{
    json_t *answer = control_ask(control(lab), "compact %u %llu %s", server + 1,
                                 (unsigned long long)index, data);
    bool taken = json_flag(answer, "ok");
    json_decref(answer);
    return taken;
}

static long long log_bytes(struct lab *lab, uint32_t server)
{
    json_t *answer = control_ask_ok(control(lab), "state %u", server + 1);
    long long bytes = json_number(answer, "logBytes");
    json_decref(answer);
    return bytes;
}

/* ---- counters ---- */

static long long rpcs(struct lab *lab)
{
    return ringside_link_number(ringside(lab), 0, 0, "requests");
}

static long long bytes(struct lab *lab)
{
    return ringside_link_number(ringside(lab), 0, 0, "sent_bytes");
}

static const char *get_violation(struct lab *lab)
{
    json_t *status = control_ask_ok(control(lab), "status");
    bool safe = json_flag(status, "safe");
    json_decref(status);
    return safe ? NULL : "safety was violated";
}

static const struct lab_backend backend = { .timeout_factor = 6,
                                            .now = now,
                                            .sleep = sleep_real,
                                            .disconnect = isolate,
                                            .connect = heal,
                                            .kill = kill_server,
                                            .restart = restart,
                                            .set_unreliable = set_unreliable,
                                            .start = start,
                                            .get_state = get_state,
                                            .read_applied = read_applied,
                                            .snapshot = snapshot,
                                            .log_bytes = log_bytes,
                                            .rpcs = rpcs,
                                            .bytes = bytes,
                                            .get_violation = get_violation };

/* ---- one test ---- */

static int open_live(void **state)
{
    const struct lab_test *test = *state;
    struct live *live = calloc(1, sizeof(*live));
    uint64_t seed;
    CHECK(live != NULL);
    if (getrandom(&seed, sizeof(seed), 0) != sizeof(seed)) seed = real_now_ns();
    sandbox_open();
    lab_open(&live->lab, test, &backend, seed);
    live->lab.cluster = live;
    live->test = test;
    *state = live;
    const char *const words[] = { "--preset", "lab", "--log", sandbox_path("log"), NULL };
    ringside_up(&live->ringside, test->servers, words);
    return 0;
}

static void run_live(void **state)
{
    struct live *live = *state;
    struct lab *lab = &live->lab;
    const char *failure = lab_run(lab, live->test);
    if (failure != NULL) fail_msg("%s", failure);
    if (lab->remark[0] != '\0') print_message("  %s\n", lab->remark);
    print_message("  ... Passed --  %4.1f  %u %5lld %8lld %4llu\n",
                  (double)(real_now_ns() - lab->started_ns) / NS_PER_S, lab->servers, rpcs(lab),
                  bytes(lab), (unsigned long long)lab->agreed.count);
    assert_int_equal(ringside_down(&live->ringside), 0);
}

/* Print the state of all servers after a failure. */
static void print_state(struct lab *lab)
{
    size_t index;
    json_t *peer, *status = control_ask_ok(control(lab), "status");
    json_array_foreach (json_object_get(status, "peers"), index, peer)
        print_error("server %zu: %s%s of term %lld, log ends at %lld (term %lld), committed %lld\n",
                    index, lab->connected[index] ? "" : "disconnected ", json_text(peer, "role"),
                    json_number(peer, "term"), json_number(peer, "last_index"),
                    json_number(peer, "last_term"), json_number(peer, "commit_index"));
    json_decref(status);
    char line[512];
    FILE *log = fopen(sandbox_path("log"), "re");
    if (log == NULL) return;
    if (fseek(log, -LOG_PRINTED, SEEK_END) == 0 && fgets(line, sizeof(line), log) == NULL)
        rewind(log);
    while (fgets(line, sizeof(line), log) != NULL) print_error("%s", line);
    fclose(log);
}

static int close_live(void **state)
{
    struct live *live = *state;
    if (live->ringside.control.fd > 0 && !program_ended(&live->ringside.program))
        print_state(&live->lab);
    ringside_close(&live->ringside);
    lab_close(&live->lab);
    free(live);
    return sandbox_close();
}

static double seconds(struct timeval time)
{
    return (double)time.tv_sec + (double)time.tv_usec / 1e6;
}

int lab_main(const char *group, const struct lab_test *tests, size_t count, int argc, char **argv)
{
    struct rusage usage;
    uint64_t started_ns = real_now_ns();
    for (size_t i = 0; i < count; i++)
        group_add_test(&(struct CMUnitTest){ .name = tests[i].name,
                                             .test_func = run_live,
                                             .setup_func = open_live,
                                             .teardown_func = close_live,
                                             .initial_state = (void *)(uintptr_t)&tests[i] });
    if (argc > 1) cmocka_set_test_filter(argv[1]); /* for example TestBackup2B or *2B */
    int failed = group_run(group);
    /* CPU time of all supervisors and peers; they have all exited by now */
    getrusage(RUSAGE_CHILDREN, &usage);
    print_message("%s: real %.1f s, user %.2f s, sys %.2f s (all processes of all clusters)\n",
                  group, (double)(real_now_ns() - started_ns) / NS_PER_S, seconds(usage.ru_utime),
                  seconds(usage.ru_stime));
    return failed;
}
