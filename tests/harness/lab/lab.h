/* tests/harness/lab/lab.h - the tester of the MIT 6.824 Raft lab (config.go), for any kind of
 * cluster.
 * Owns   the set of connected servers, the entries that each server has applied, the lab's checks,
 *        and the interface to the cluster (struct lab_backend).
 * Leaves the tests to tests/harness/lab/lab_tests.h, real processes to lab_live.h, and virtual time
 *        to lab_sim.h.
 * Always (AB1) all servers apply the same entry at an index, without gaps. Otherwise the test fails
 *        -     a test takes at most 120 s of virtual time
 *        -     time, faults and replies come only from the backend, so a test does the same work on
 *              each backend.
 * Servers are numbered from 0, as in the lab, but Ringside's peers are numbered from 1. Commands
 * are strings. */
#ifndef TESTS_HARNESS_LAB_LAB_H
#define TESTS_HARNESS_LAB_LAB_H

#include "base/rng.h"
#include "node/network/link_faults.h"

#include <setjmp.h>

/* the lab's RaftElectionTimeout; its tests sleep for multiples of this time */
#define ELECTION_TIMEOUT_MS 1000u
#define ANY_TERM (-1)

struct lab;
struct started { /* the result of Start, the lab's function that submits a command */
    long long index, term;
    bool is_leader;
};
/* An entry that a server reports. The command is null-terminated. An entry of kind "snapshot"
 * replaces all entries up to its index. */
struct lab_entry {
    uint64_t index, term;
    const char *kind, *command;
};
/* The entries that servers have applied. Each is stored as reported by the first server to apply
 * it. */
struct lab_log {
    struct lab_entry *entries;
    uint64_t count, capacity;
};

/* The operations that a backend provides. If an operation fails, it aborts the test, for example
 * with lab_fail. */
struct lab_backend {
    /* The factor by which the lab's time limits are multiplied: 1 in virtual time, more for real
     * processes, which are slow on a busy machine. */
    uint32_t timeout_factor;
    uint64_t (*now)(struct lab *lab); /* current time in ns */
    void (*sleep)(struct lab *lab, uint64_t ns);
    /* Cut all of the server's links in both directions, or restore its links to the connected
     * servers. */
    void (*disconnect)(struct lab *lab, uint32_t server);
    void (*connect)(struct lab *lab, uint32_t server);
    void (*kill)(struct lab *lab, uint32_t server);
    void (*restart)(struct lab *lab, uint32_t server);
    /* Apply lab->unreliable to all links that are not cut. */
    void (*set_unreliable)(struct lab *lab);
    /* Call Start for `count` commands, and store the replies in *results. One client sends all
     * commands in this order. With `at_once`, each command has its own client. */
    void (*start)(struct lab *lab, uint32_t server, const char *const *commands, size_t count,
                  bool at_once, struct started *results);
    /* Return true if the server is the leader. */
    bool (*get_state)(struct lab *lab, uint32_t server, long long *term);
    /* Call lab_add_applied for each newly applied entry of a live server. lab->applied counts the
     * entries already seen. */
    void (*read_applied)(struct lab *lab);
    /* Call Snapshot: `data` replaces the server's log up to and including `index`. Return false if
     * the server is too busy. */
    bool (*snapshot)(struct lab *lab, uint32_t server, uint64_t index, const char *data);
    /* Return the size of the server's log, excluding its snapshot. */
    long long (*log_bytes)(struct lab *lab, uint32_t server);
    long long (*rpcs)(struct lab *lab);
    long long (*bytes)(struct lab *lab);
    /* Return the violation that the cluster's own checker has found, or NULL. */
    const char *(*get_violation)(struct lab *lab);
};

struct lab {
    const struct lab_backend *backend;
    void *cluster; /* the backend's own data */
    const char *name;
    uint32_t servers;
    bool connected[PEER_MAX], dead[PEER_MAX];
    enum unreliable_mode unreliable; /* the network faults of all links */
    struct lab_log agreed;
    uint64_t applied[PEER_MAX]; /* number of entries that each server has reported */
    /* true if the test calls Snapshot for every tenth applied entry */
    bool takes_snapshots;
    uint64_t compacted[PEER_MAX]; /* last index for which Snapshot was called */
    struct rng rng;
    uint64_t started_ns;
    char value[32];     /* the last result of lab_random */
    jmp_buf on_failure; /* lab_fail jumps to this point */
    char failure[600];
    char remark[96]; /* a remark for the test's result, or "" if there is none */
};

struct lab_test { /* one of the lab's tests */
    const char *name;
    uint32_t servers;
    void (*run)(struct lab *lab);
};
/* Create a lab in which all servers are running and connected. The caller then sets
 * lab->cluster. */
void lab_open(struct lab *lab, const struct lab_test *test, const struct lab_backend *backend,
              uint64_t seed);
void lab_close(struct lab *lab);
/* Run a test. Return NULL if it passed, or the reason for the failure, which is stored in `lab`. */
const char *lab_run(struct lab *lab, const struct lab_test *test);
/* Fail and abort the test. Call this only within lab_run. */
[[noreturn]] __attribute__((format(printf, 2, 3))) void lab_fail(struct lab *lab,
                                                                 const char *format, ...);

/* Add a remark, which is printed with the test's result. */
__attribute__((format(printf, 2, 3))) void lab_remark(struct lab *lab, const char *format, ...);

uint64_t lab_now(struct lab *lab);
void lab_sleep(struct lab *lab, uint32_t ms);
void lab_sleep_until(struct lab *lab, uint64_t ns);
/* Disconnect the server in both directions, or connect it to all connected servers. */
void lab_disconnect(struct lab *lab, uint32_t server);
void lab_connect(struct lab *lab, uint32_t server);
/* lab_crash kills a server and cuts its links. lab_restart starts it again from its disk, but does
 * not connect it. If the server is still running, lab_restart kills it first. */
void lab_crash(struct lab *lab, uint32_t server);
void lab_restart(struct lab *lab, uint32_t server);
/* Restart a server and connect it. */
void lab_restart_connected(struct lab *lab, uint32_t server);
void lab_set_unreliable(struct lab *lab, enum unreliable_mode unreliable);

struct started lab_start(struct lab *lab, uint32_t server, const char *command);
/* Call Start several times back to back. *results has `count` elements. */
void lab_start_all(struct lab *lab, uint32_t server, const char *const *commands, size_t count,
                   struct started *results);
/* Like lab_start_all, but each command has its own client, so the commands can arrive in any
 * order. */
void lab_start_at_once(struct lab *lab, uint32_t server, const char *const *commands, size_t count,
                       struct started *results);
long long lab_term(struct lab *lab, uint32_t server);

/* What a server reports about itself. The lab_*_error functions below check such reports. They
 * return NULL if the reports are correct, and otherwise an error that is valid until the next
 * call. */
struct lab_claim {
    uint32_t server;
    long long term;
    bool is_leader;
};
/* Check that no term has two leaders. Set *leader to the index of the leader with the highest term,
 * or to `count` if there is none. */
const char *lab_leaders_error(const struct lab_claim *claims, size_t count, size_t *leader);
const char *lab_terms_error(const struct lab_claim *claims, size_t count);
/* Check the next entry applied by `server`, which has applied *applied entries so far, and add it
 * to `agreed`. */
const char *lab_entry_error(struct lab_log *agreed, uint64_t *applied, uint32_t server,
                            const struct lab_entry *entry);
void lab_log_clear(struct lab_log *log);
/* Call lab_entry_error for the logs in `lab`. Only backends use this function. */
const char *lab_add_applied(struct lab *lab, uint32_t server, const struct lab_entry *entry);

/* Each of these functions checks the running cluster, and fails the test if it finds an error. */
uint32_t lab_check_one_leader(struct lab *lab);
long long lab_check_terms(struct lab *lab);
void lab_check_no_leader(struct lab *lab);
void lab_check_no_agreement(struct lab *lab, uint64_t index);
/* Forget all applied entries, so that the next check starts at index 1 of every server. */
void lab_forget_applied(struct lab *lab);
/* Read new entries from all servers. */
void lab_read_applied(struct lab *lab);
/* Return the number of servers that had applied `index` when lab_read_applied was last called. */
uint32_t lab_applied_count(const struct lab *lab, uint64_t index);
/* Call lab_read_applied, and then lab_applied_count. */
uint32_t lab_committed(struct lab *lab, uint64_t index);
/* Return the command at `index`, which at least one server has applied. */
const char *lab_command(struct lab *lab, uint64_t index);
/* Wait until at least `servers` servers agree on `command`. Return its index. */
uint64_t lab_one(struct lab *lab, const char *command, uint32_t servers, bool retry);
/* Wait until `servers` servers have applied `index`. Return false if a server has a higher term
 * than `term`. */
bool lab_wait(struct lab *lab, uint64_t index, uint32_t servers, long long term);
/* lab_rpcs returns the number of RPCs that servers received, and lab_bytes the total size of all
 * RPCs that were sent. */
long long lab_rpcs(struct lab *lab);
long long lab_bytes(struct lab *lab);
/* Return the size of the largest log on a live server, without snapshots. */
long long lab_log_bytes(struct lab *lab);
/* Return a random number as a string. It is valid until the next call. */
const char *lab_random(struct lab *lab);
uint32_t lab_random_server(struct lab *lab);

#endif
