/* tests/harness/lab/lab_2d.c - MIT 6.824 lab 2D, log compaction. */
#include "tests/harness/lab/lab_tests.h"

#include "base/text.h"

/* The maximum size of a server's log after each round, without the snapshot (the lab's
 * MAXLOGSIZE). */
#define LOG_BYTES_MAX 2000
#define ROUNDS 30

enum fault { FAULT_NONE, FAULT_DISCONNECT, FAULT_CRASH };

static void begin_fault(struct lab *lab, enum fault fault, uint32_t victim)
{
    if (fault == FAULT_NONE) return;
    if (fault == FAULT_DISCONNECT) lab_disconnect(lab, victim);
    else lab_crash(lab, victim);
    lab_one(lab, lab_random(lab), lab->servers - 1, true);
}

static void end_fault(struct lab *lab, enum fault fault, uint32_t victim)
{
    if (fault == FAULT_NONE) return;
    if (fault == FAULT_DISCONNECT) lab_connect(lab, victim);
    else lab_restart_connected(lab, victim);
    lab_one(lab, lab_random(lab), lab->servers, true);
}

/* Start between 5 and 14 commands, about as many as a server applies between two snapshots. */
static void start_some(struct lab *lab, uint32_t server)
{
    int count = (int)rng_range(&lab->rng, 5, 14);
    for (int i = 0; i < count; i++) lab_start(lab, server, lab_random(lab));
}

static void check_log_bytes(struct lab *lab)
{
    long long bytes = lab_log_bytes(lab);
    if (bytes >= LOG_BYTES_MAX)
        lab_fail(lab, "a server's log has %lld bytes; the limit is %d", bytes, LOG_BYTES_MAX);
}

/* Repeatedly make one server fail while the others commit and compact entries that it lacks. */
static void compact(struct lab *lab, enum fault fault, enum unreliable_mode unreliable)
{
    lab->takes_snapshots = true;
    lab_set_unreliable(lab, unreliable);
    lab_one(lab, lab_random(lab), lab->servers, true);
    uint32_t leader = lab_check_one_leader(lab);
    for (int round = 0; round < ROUNDS; round++) {
        uint32_t next = (leader + 1) % lab->servers;
        bool leader_fails = round % 3 == 1;
        uint32_t victim = leader_fails ? leader : next;
        begin_fault(lab, fault, victim);
        start_some(lab, leader_fails ? next : leader);
        /* without faults, wait for all servers, so that the leader never sends a snapshot */
        lab_one(lab, lab_random(lab), lab->servers - (fault != FAULT_NONE), true);
        check_log_bytes(lab);
        end_fault(lab, fault, victim);
        if (fault != FAULT_NONE) leader = lab_check_one_leader(lab);
    }
}

static void basic(struct lab *lab)
{
    compact(lab, FAULT_NONE, UNRELIABLE_OFF);
}

static void install(struct lab *lab)
{
    compact(lab, FAULT_DISCONNECT, UNRELIABLE_OFF);
}

static void install_unreliable(struct lab *lab)
{
    compact(lab, FAULT_DISCONNECT, UNRELIABLE_ON);
}

static void install_crash(struct lab *lab)
{
    compact(lab, FAULT_CRASH, UNRELIABLE_OFF);
}

static void install_unreliable_crash(struct lab *lab)
{
    compact(lab, FAULT_CRASH, UNRELIABLE_ON);
}

static void restart_all(struct lab *lab)
{
    for (uint32_t server = 0; server < lab->servers; server++) lab_crash(lab, server);
    for (uint32_t server = 0; server < lab->servers; server++) lab_restart_connected(lab, server);
}

static void all_crash(struct lab *lab)
{
    lab->takes_snapshots = true;
    lab_one(lab, lab_random(lab), 3, true);
    for (int round = 0; round < 5; round++) {
        int count = (int)rng_range(&lab->rng, 5, 14);
        for (int i = 0; i < count; i++) lab_one(lab, lab_random(lab), 3, true);
        uint64_t before = lab_one(lab, lab_random(lab), 3, true);
        restart_all(lab);
        uint64_t after = lab_one(lab, lab_random(lab), 3, true);
        if (after <= before)
            lab_fail(lab,
                     "after the restart, the next command got index %llu (expected more than %llu)",
                     U(after), U(before));
    }
}

/* A server that starts from a snapshot and then saves its state must not lose the snapshot. */
static void init(struct lab *lab)
{
    lab->takes_snapshots = true;
    for (int i = 0; i < 12; i++) lab_one(lab, lab_random(lab), 3, true);
    restart_all(lab);
    lab_one(lab, lab_random(lab), 3, true);
    restart_all(lab);
    lab_one(lab, lab_random(lab), 3, true);
}

const struct lab_test lab_2d[] = {
    { "TestSnapshotBasic2D", 3, basic },
    { "TestSnapshotInstall2D", 3, install },
    { "TestSnapshotInstallUnreliable2D", 3, install_unreliable },
    { "TestSnapshotInstallCrash2D", 3, install_crash },
    { "TestSnapshotInstallUnCrash2D", 3, install_unreliable_crash },
    { "TestSnapshotAllCrash2D", 3, all_crash },
    { "TestSnapshotInit2D", 3, init },
};
