/* tests/harness/lab/lab.c - the lab's tester, with its original limits. */
#include "tests/harness/lab/lab.h"

#include "base/text.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { LEADER_ROUNDS = 10, WAIT_ROUNDS = 30, SNAPSHOT_EVERY = 10 };
static const uint64_t ONE_TIMEOUT_NS = 10 * NS_PER_S, AGREE_TIMEOUT_NS = 2 * NS_PER_S,
                      TEST_TIMEOUT_NS = 120 * NS_PER_S;

void lab_fail(struct lab *lab, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(lab->failure, sizeof(lab->failure), format, arguments);
    va_end(arguments);
    longjmp(lab->on_failure, 1);
}

void lab_remark(struct lab *lab, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(lab->remark, sizeof(lab->remark), format, arguments);
    va_end(arguments);
}

uint64_t lab_now(struct lab *lab)
{
    return lab->backend->now(lab);
}

void lab_sleep(struct lab *lab, uint32_t ms)
{
    lab->backend->sleep(lab, ms * NS_PER_MS);
}

void lab_sleep_until(struct lab *lab, uint64_t ns)
{
    uint64_t now_ns = lab_now(lab);
    if (ns > now_ns) lab->backend->sleep(lab, ns - now_ns);
}

const char *lab_random(struct lab *lab)
{
    snprintf(lab->value, sizeof(lab->value), "%llu", U(rng_next(&lab->rng)) >> 1);
    return lab->value;
}

uint32_t lab_random_server(struct lab *lab)
{
    return (uint32_t)rng_range(&lab->rng, 0, lab->servers - 1);
}

/* ---- links, crashes and restarts ---- */

void lab_disconnect(struct lab *lab, uint32_t server)
{
    lab->connected[server] = false;
    lab->backend->disconnect(lab, server);
}

void lab_connect(struct lab *lab, uint32_t server)
{
    lab->connected[server] = true;
    lab->backend->connect(lab, server);
}

void lab_set_unreliable(struct lab *lab, enum unreliable_mode unreliable)
{
    lab->unreliable = unreliable;
    lab->backend->set_unreliable(lab);
}

void lab_crash(struct lab *lab, uint32_t server)
{
    lab_disconnect(lab, server);
    lab->backend->kill(lab, server);
    lab->dead[server] = true;
}

/* A restarted server applies its log from the beginning, so all its entries are checked again. */
void lab_restart(struct lab *lab, uint32_t server)
{
    if (!lab->dead[server]) lab_crash(lab, server);
    lab->backend->restart(lab, server);
    lab->dead[server] = false;
    lab->applied[server] = 0;
}

void lab_restart_connected(struct lab *lab, uint32_t server)
{
    lab_restart(lab, server);
    lab_connect(lab, server);
}

/* ---- Start, GetState ---- */

void lab_start_all(struct lab *lab, uint32_t server, const char *const *commands, size_t count,
                   struct started *results)
{
    lab->backend->start(lab, server, commands, count, false, results);
}

void lab_start_at_once(struct lab *lab, uint32_t server, const char *const *commands, size_t count,
                       struct started *results)
{
    lab->backend->start(lab, server, commands, count, true, results);
}

struct started lab_start(struct lab *lab, uint32_t server, const char *command)
{
    struct started started;
    lab_start_all(lab, server, &command, 1, &started);
    return started;
}

long long lab_term(struct lab *lab, uint32_t server)
{
    long long term;
    lab->backend->get_state(lab, server, &term);
    return term;
}

/* ---- leaders and terms ---- */

static char error[300];

const char *lab_leaders_error(const struct lab_claim *claims, size_t count, size_t *leader)
{
    *leader = count;
    for (size_t i = 0; i < count; i++) {
        if (!claims[i].is_leader) continue;
        if (*leader == count || claims[i].term > claims[*leader].term) *leader = i;
        for (size_t j = 0; j < i; j++) {
            if (!claims[j].is_leader || claims[j].term != claims[i].term) continue;
            snprintf(error, sizeof(error), "term %lld has two leaders: %u and %u", claims[i].term,
                     claims[j].server, claims[i].server);
            return error;
        }
    }
    return NULL;
}

const char *lab_terms_error(const struct lab_claim *claims, size_t count)
{
    for (size_t i = 1; i < count; i++) {
        if (claims[i].term == claims[0].term) continue;
        snprintf(error, sizeof(error),
                 "servers disagree on the term: server %u has %lld, server %u has %lld",
                 claims[0].server, claims[0].term, claims[i].server, claims[i].term);
        return error;
    }
    return NULL;
}

/* Ask each connected server for its term, and whether it is the leader. */
static size_t ask_connected(struct lab *lab, struct lab_claim *claims)
{
    size_t count = 0;
    for (uint32_t server = 0; server < lab->servers; server++) {
        if (!lab->connected[server]) continue;
        claims[count].server = server;
        claims[count].is_leader = lab->backend->get_state(lab, server, &claims[count].term);
        count++;
    }
    return count;
}

uint32_t lab_check_one_leader(struct lab *lab)
{
    struct lab_claim claims[PEER_MAX] = { 0 };
    size_t leader;
    for (int round = 0; round < LEADER_ROUNDS; round++) {
        lab_sleep(lab, (uint32_t)rng_range(&lab->rng, 450, 549));
        size_t count = ask_connected(lab, claims);
        if (lab_leaders_error(claims, count, &leader) != NULL) lab_fail(lab, "%s", error);
        if (leader < count) return claims[leader].server;
    }
    lab_fail(lab, "expected one leader, got none");
}

long long lab_check_terms(struct lab *lab)
{
    struct lab_claim claims[PEER_MAX] = { 0 };
    size_t count = ask_connected(lab, claims);
    if (lab_terms_error(claims, count) != NULL) lab_fail(lab, "%s", error);
    return claims[0].term;
}

void lab_check_no_leader(struct lab *lab)
{
    struct lab_claim claims[PEER_MAX] = { 0 };
    size_t leader, count = ask_connected(lab, claims);
    if (lab_leaders_error(claims, count, &leader) != NULL) lab_fail(lab, "%s", error);
    if (leader < count)
        lab_fail(lab, "server %u is the leader, but there should be none", claims[leader].server);
}

/* ---- applied entries (AB1) ---- */

static bool is_same_entry(const struct lab_entry *a, const struct lab_entry *b)
{
    return a->index == b->index && a->term == b->term && strcmp(a->kind, b->kind) == 0 &&
           strcmp(a->command, b->command) == 0;
}

static void add_entry(struct lab_log *log, const struct lab_entry *entry)
{
    if (log->count == log->capacity) {
        log->capacity = MAX_OF(2 * log->capacity, 64);
        log->entries = reallocarray(log->entries, log->capacity, sizeof(*log->entries));
        CHECK(log->entries != NULL);
    }
    struct lab_entry *copy = &log->entries[log->count++];
    *copy = *entry;
    copy->kind = strdup(entry->kind);
    copy->command = strdup(entry->command);
    CHECK(copy->kind != NULL);
    CHECK(copy->command != NULL);
}

void lab_log_clear(struct lab_log *log)
{
    for (uint64_t i = 0; i < log->count; i++) {
        free((char *)(uintptr_t)log->entries[i].kind);
        free((char *)(uintptr_t)log->entries[i].command);
    }
    free(log->entries);
    *log = (struct lab_log){ 0 };
}

/* Return the data of the snapshot up to `index`: all commands, as in the lab. The caller frees
 * it. */
static char *snapshot_data(const struct lab_log *agreed, uint64_t index)
{
    char *data = NULL;
    size_t size;
    FILE *text = open_memstream(&data, &size);
    CHECK(text != NULL);
    CHECK(index <= agreed->count);
    for (uint64_t i = 0; i < index; i++) fprintf(text, "%s,", agreed->entries[i].command);
    CHECK(fclose(text) == 0);
    return data;
}

static const char *snapshot_error(const struct lab_log *agreed, uint64_t *applied, uint32_t server,
                                  const struct lab_entry *snapshot)
{
    if (snapshot->index <= *applied || snapshot->index > agreed->count) {
        snprintf(error, sizeof(error),
                 "server %u has a snapshot up to index %llu, after %llu applied entries; %llu were "
                 "committed",
                 server, U(snapshot->index), U(*applied), U(agreed->count));
        return error;
    }
    *applied = snapshot->index;
    char *data = snapshot_data(agreed, snapshot->index);
    bool matches = strcmp(data, snapshot->command) == 0;
    free(data);
    if (matches) return NULL;
    snprintf(error, sizeof(error), "server %u has a wrong snapshot up to index %llu: '%.40s...'",
             server, U(snapshot->index), snapshot->command);
    return error;
}

const char *lab_entry_error(struct lab_log *agreed, uint64_t *applied, uint32_t server,
                            const struct lab_entry *entry)
{
    if (strcmp(entry->kind, "snapshot") == 0) return snapshot_error(agreed, applied, server, entry);
    uint64_t index = *applied + 1;
    if (entry->index != index) {
        snprintf(error, sizeof(error), "server %u applied index %llu after index %llu", server,
                 U(entry->index), U(*applied));
        return error;
    }
    *applied = index;
    if (index > agreed->count) {
        add_entry(agreed, entry);
        return NULL;
    }
    const struct lab_entry *known = &agreed->entries[index - 1];
    if (is_same_entry(known, entry)) return NULL;
    snprintf(
        error, sizeof(error),
        "index %llu: server %u applied '%.40s' (term %llu), but another server applied '%.40s' "
        "(term %llu)",
        U(index), server, entry->command, U(entry->term), known->command, U(known->term));
    return error;
}

const char *lab_add_applied(struct lab *lab, uint32_t server, const struct lab_entry *entry)
{
    return lab_entry_error(&lab->agreed, &lab->applied[server], server, entry);
}

void lab_forget_applied(struct lab *lab)
{
    memset(lab->applied, 0, sizeof(lab->applied));
    lab_log_clear(&lab->agreed);
}

/* Call Snapshot for every tenth entry that the server has applied, as the lab's tester does. */
static void take_snapshots(struct lab *lab, uint32_t server)
{
    for (uint64_t index = lab->compacted[server] + SNAPSHOT_EVERY; index <= lab->applied[server];
         index += SNAPSHOT_EVERY) {
        char *data = snapshot_data(&lab->agreed, index);
        bool taken = lab->backend->snapshot(lab, server, index, data);
        free(data);
        if (!taken) return; /* the server is busy, so the next call tries again */
        lab->compacted[server] = index;
    }
}

void lab_read_applied(struct lab *lab)
{
    lab->backend->read_applied(lab);
    for (uint32_t server = 0; lab->takes_snapshots && server < lab->servers; server++)
        if (!lab->dead[server]) take_snapshots(lab, server);
}

uint32_t lab_applied_count(const struct lab *lab, uint64_t index)
{
    uint32_t count = 0;
    for (uint32_t server = 0; server < lab->servers; server++)
        count += lab->applied[server] >= index;
    return count;
}

uint32_t lab_committed(struct lab *lab, uint64_t index)
{
    lab_read_applied(lab);
    return lab_applied_count(lab, index);
}

const char *lab_command(struct lab *lab, uint64_t index)
{
    return index >= 1 && index <= lab->agreed.count ? lab->agreed.entries[index - 1].command : "";
}

void lab_check_no_agreement(struct lab *lab, uint64_t index)
{
    uint32_t count = lab_committed(lab, index);
    if (count > 0)
        lab_fail(lab, "%u servers applied index %llu, but it should not be committed", count,
                 U(index));
}

/* ---- agreement ---- */

/* Send the command to the next connected server that is a leader. Return the command's index, or 0
 * if there is no leader. */
static uint64_t start_on_any_leader(struct lab *lab, const char *command, uint32_t *next)
{
    for (uint32_t i = 0; i < lab->servers; i++) {
        *next = (*next + 1) % lab->servers;
        if (!lab->connected[*next]) continue;
        struct started started = lab_start(lab, *next, command);
        if (started.is_leader) return (uint64_t)started.index;
    }
    return 0;
}

static bool wait_for_agreement(struct lab *lab, uint64_t index, const char *command,
                               uint32_t servers, uint64_t within_ns)
{
    uint64_t end_ns = lab_now(lab) + within_ns;
    while (lab_now(lab) < end_ns) {
        uint32_t count = lab_committed(lab, index);
        if (count > 0 && count >= servers && strcmp(lab_command(lab, index), command) == 0)
            return true;
        lab_sleep(lab, 20);
    }
    return false;
}

uint64_t lab_one(struct lab *lab, const char *command, uint32_t servers, bool retry)
{
    uint32_t next = 0, timeout_factor = lab->backend->timeout_factor;
    uint64_t end_ns = lab_now(lab) + ONE_TIMEOUT_NS * timeout_factor;
    uint64_t agree_ns = retry ? AGREE_TIMEOUT_NS : AGREE_TIMEOUT_NS * timeout_factor;
    while (lab_now(lab) < end_ns) {
        uint64_t index = start_on_any_leader(lab, command, &next);
        if (index == 0) {
            lab_sleep(lab, 50);
            continue;
        }
        if (wait_for_agreement(lab, index, command, servers, agree_ns)) return index;
        if (!retry) break;
    }
    lab_fail(lab, "one(%.40s) failed to reach agreement", command);
}

bool lab_wait(struct lab *lab, uint64_t index, uint32_t servers, long long term)
{
    uint32_t pause_ms = 10;
    for (int round = 0; round < WAIT_ROUNDS && lab_committed(lab, index) < servers; round++) {
        lab_sleep(lab, pause_ms);
        if (pause_ms < 1000) pause_ms *= 2;
        if (term == ANY_TERM) continue;
        for (uint32_t server = 0; server < lab->servers; server++)
            if (!lab->dead[server] && lab_term(lab, server) > term) return false;
    }
    uint32_t count = lab_committed(lab, index);
    if (count < servers)
        lab_fail(lab, "only %u servers applied index %llu (expected %u)", count, U(index), servers);
    return true;
}

long long lab_rpcs(struct lab *lab)
{
    return lab->backend->rpcs(lab);
}

long long lab_bytes(struct lab *lab)
{
    return lab->backend->bytes(lab);
}

long long lab_log_bytes(struct lab *lab)
{
    long long largest = 0;
    lab_read_applied(lab);
    for (uint32_t server = 0; server < lab->servers; server++)
        if (!lab->dead[server]) largest = MAX_OF(largest, lab->backend->log_bytes(lab, server));
    return largest;
}

/* ---- one test ---- */

void lab_open(struct lab *lab, const struct lab_test *test, const struct lab_backend *backend,
              uint64_t seed)
{
    *lab = (struct lab){ .backend = backend, .name = test->name, .servers = test->servers };
    for (uint32_t server = 0; server < lab->servers; server++) lab->connected[server] = true;
    rng_seed(&lab->rng, seed, 0, 0);
}

void lab_close(struct lab *lab)
{
    lab_log_clear(&lab->agreed);
}

/* At the end of a test, compare the complete logs of all servers again (AB1), because applied
 * entries must never change. */
static void check_end(struct lab *lab)
{
    memset(lab->applied, 0, sizeof(lab->applied));
    lab_read_applied(lab);
    const char *violation = lab->backend->get_violation(lab);
    if (violation != NULL) lab_fail(lab, "%s", violation);
    if (lab_now(lab) - lab->started_ns > TEST_TIMEOUT_NS * lab->backend->timeout_factor)
        lab_fail(lab, "test took longer than 120 seconds");
}

const char *lab_run(struct lab *lab, const struct lab_test *test)
{
    if (setjmp(lab->on_failure) != 0) return lab->failure;
    lab->started_ns = lab_now(lab);
    test->run(lab);
    check_end(lab);
    return NULL;
}
