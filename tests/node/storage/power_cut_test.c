/* tests/node/storage/power_cut_test.c - interrupts the real journal and snapshot files at each file
 * operation of a workload, and loses or tears what was not synced, including the names of files.
 * Afterwards, the store must have all completed steps, and at most one more (S1, S2, P1). */
#include "base/text.h"
#include "cluster/sim/volatile_files.h"
#include "node/storage/journal.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/storage/test_snapshots.h"

#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { ENTRIES_MAX = 128, ENTRY_BYTES = 700, BATCH_MAX = 8 };

/* ---- a machine that stops at a given file operation ---- */

/* Each name comes before the name of its directory. */
static const char *const names[] = {
    "d/p/log", "d/p/snapshot-1", "d/p/snapshot-2", "d/p/snapshot-3", "d/p/snapshot-4", "d/p", "d"
};
static char paths[COUNT(names)][PATH_MAX];

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER; /* snapshots have their own thread */
static struct machine {
    struct volatile_files files;
    struct file_layer disk;
    struct rng rng;
    _Atomic int operations_left; /* this reaches 0 during the interrupted operation */
    bool is_name_synced[COUNT(names)];
} machine;

static int begin_operation(void)
{
    pthread_mutex_lock(&mutex);
    return --machine.operations_left;
}

static int end_operation(void)
{
    int error = machine.operations_left > 0 ? 0 : EIO;
    pthread_mutex_unlock(&mutex);
    return error;
}

static int cut_write(void *state, int fd, const struct file_write *write)
{
    struct file_write actual = *write;
    int left = begin_operation();
    actual.sync &= left > 0;
    if (left >= 0) CHECK(machine.disk.write(state, fd, &actual) == 0);
    return end_operation();
}

static int cut_truncate(void *state, int fd, uint64_t length)
{
    if (begin_operation() >= 0) CHECK(machine.disk.truncate(state, fd, length) == 0);
    return end_operation();
}

static int cut_sync(void *state, int fd)
{
    if (begin_operation() > 0) CHECK(machine.disk.sync(state, fd) == 0);
    return end_operation();
}

static int cut_sync_directory(void *state, const char *path)
{
    UNUSED(state);
    bool has_power = begin_operation() > 0;
    for (size_t i = 0; has_power && i < COUNT(names); i++) {
        bool is_inside = strrchr(paths[i], '/') == paths[i] + strlen(path);
        machine.is_name_synced[i] |= is_inside && access(paths[i], F_OK) == 0;
    }
    return end_operation();
}

static const struct file_layer layer = { &machine.files, cut_write, cut_truncate, cut_sync,
                                         cut_sync_directory };

static void remove_tree(const char *path)
{
    for (size_t i = 0; i < COUNT(names); i++) {
        if (strncmp(paths[i], path, strlen(path)) != 0) continue;
        remove(paths[i]);
        machine.is_name_synced[i] = false;
    }
}

static void cut_power(void)
{
    volatile_files_cut_power(&machine.files, &machine.rng);
    for (size_t i = 0; i < COUNT(names); i++)
        if (!machine.is_name_synced[i] && rng_chance(&machine.rng, PPM / 2)) remove_tree(paths[i]);
}

/* ---- a store, and what it may contain ---- */

struct contents {
    uint64_t term, voted_for, snapshot, last;
    uint64_t terms[ENTRIES_MAX]; /* by index; an entry's data depends on its index and term */
};
static struct store {
    bool is_created;
    struct disk disk;
    struct test_snapshots snapshots;
    struct contents allowed[4]; /* the last durable contents, followed by all later ones */
    size_t allowed_count;
} store;
static struct test_snapshots leader;
static char circumstances[64];

static struct contents *begin_change(void)
{
    CHECK(store.allowed_count < COUNT(store.allowed));
    store.allowed[store.allowed_count] = store.allowed[store.allowed_count - 1];
    return &store.allowed[store.allowed_count++];
}

static void require(const struct contents *contents)
{
    store.allowed[0] = *contents;
    store.allowed_count = 1;
}

static bool read_entry(void *context, uint64_t index, const struct entry *entry)
{
    uint8_t data[ENTRY_BYTES];
    memset(data, (int)(index * 7 + entry->term), sizeof(data));
    assert_int_equal(entry->bytes, sizeof(data));
    assert_true(memcmp(entry->data, data, sizeof(data)) == 0);
    ((struct contents *)context)->terms[index] = entry->term;
    return true;
}

static bool is_allowed(const struct contents *found)
{
    size_t bytes = (found->last - found->snapshot) * sizeof(found->terms[0]);
    for (const struct contents *other = store.allowed; other < store.allowed + store.allowed_count;
         other++)
        if (memcmp(found, other, offsetof(struct contents, terms)) == 0 &&
            memcmp(&found->terms[found->snapshot + 1], &other->terms[found->snapshot + 1], bytes) ==
                0)
            return true;
    return false;
}

static void close_store(void)
{
    test_snapshots_close(&store.snapshots);
    if (store.disk.state != NULL) store.disk.close(store.disk.state);
    store.disk.state = NULL;
}

/* Open the store as a peer does. What it finds must survive from now on. */
static bool recover(void)
{
    const struct store_config config = { .directory = paths[COUNT(names) - 2],
                                         .durable = true,
                                         .peer = 1,
                                         .peers = 3,
                                         .cluster = 77,
                                         .segment_bytes = 4096,
                                         .layer = &layer };
    struct restart_state state;
    close_store();
    store.is_created = store.is_created || journal_create(&config) == ERR_OK;
    if (!store.is_created || journal_open(&config, &store.disk) != ERR_OK) return false;
    if (test_snapshots_open(&store.snapshots, &config) != ERR_OK) return false;
    if (store.disk.load(store.disk.state, &store.snapshots.id, &state) != ERR_OK) return false;

    struct contents found = {
        state.term, state.voted_for, state.first_index - 1, state.last_index, { 0 }
    };
    if (store.disk.read(store.disk.state, state.first_index, found.last, read_entry, &found) !=
        ERR_OK)
        return false;
    if (!is_allowed(&found))
        fail_msg("%s: found term %llu, snapshot %llu, last index %llu", circumstances,
                 U(found.term), U(found.snapshot), U(found.last));
    require(&found);
    return test_snapshots_check(&store.snapshots);
}

/* ---- the workload; each step returns false if it is interrupted ---- */

/* In a new term, replace up to `deleted` entries with `count` new ones. */
static bool save(uint64_t deleted, uint32_t count, bool skip_sync)
{
    static uint8_t data[BATCH_MAX][ENTRY_BYTES];
    struct entry entries[BATCH_MAX];
    struct contents *next = begin_change();
    next->voted_for = ++next->term % 4;
    next->last -= MIN_OF(deleted, next->last - next->snapshot);
    const struct disk_save write = { .has_term_and_vote = true,
                                     .skip_sync = skip_sync,
                                     .term = next->term,
                                     .voted_for = (uint32_t)next->voted_for,
                                     .truncate_from = next->last + 1,
                                     .first_index = next->last + 1,
                                     .entries = entries,
                                     .count = count };
    for (uint32_t i = 0; i < count; i++) {
        next->terms[++next->last] = next->term;
        memset(data[i], (int)(next->last * 7 + next->term), ENTRY_BYTES);
        entries[i] = (struct entry){ next->term, ENTRY_OPAQUE, ENTRY_BYTES, data[i] };
    }

    int error;
    if (store.disk.write(store.disk.write_state, &write, &error) != ERR_OK) return false;
    if (!skip_sync) require(next);
    return true;
}

static bool take_snapshot(void)
{
    if (!save(0, 3, false)) return false;
    struct contents *next = begin_change();
    next->snapshot = next->last - 1;
    if (test_snapshots_write(&store.snapshots, (struct entry_id){ next->term, next->snapshot }) !=
        0)
        return false;

    store.disk.release(store.disk.state, next->snapshot);
    require(next);
    return true;
}

/* Install a snapshot of a new term, which ends `distance` entries after the log. */
static bool install_snapshot(int distance)
{
    if (!save(0, 2, false) || !save(0, 0, false)) return false;
    struct contents *next = begin_change();
    next->snapshot = next->last += distance;
    assert_int_equal(test_snapshots_write(&leader, (struct entry_id){ next->term, next->last }), 0);
    if (test_snapshots_send(&leader, &store.snapshots, UINT32_MAX) != 0) return false;

    store.disk.release(store.disk.state, next->snapshot);
    require(next);
    return true;
}

static const char workload[] = "RaAtuSAaRICaRSAta";

static bool run_step(char step)
{
    switch (step) {
    case 'a': return save(0, 1, false);
    case 'A': return save(0, BATCH_MAX, false); /* this spans two segments */
    case 't': return save(5, 1, false);
    case 'u': return save(1, 1, true) && save(0, 0, false);
    case 'S': return take_snapshot();
    case 'I': return install_snapshot(3);
    case 'C': return install_snapshot(-1); /* this conflicts with the log */
    default: return recover();
    }
}

static void restart(bool loses_power)
{
    machine.operations_left = 0;
    close_store();
    if (loses_power) cut_power();
    machine.operations_left = INT_MAX;
    if (!recover()) fail_msg("%s: %s", circumstances, err_context());
}

/* Return false if the workload has fewer operations. */
static bool interrupt_at(int operation, uint32_t seed, bool is_killed_first)
{
    snprintf(circumstances, sizeof(circumstances), "operation %d, seed %u", operation, seed);
    machine = (struct machine){ .disk = volatile_files_layer(&machine.files),
                                .operations_left = operation };
    rng_seed(&machine.rng, seed, (uint64_t)operation, 0);
    store = (struct store){ .allowed_count = 1 };

    const char *step = workload;
    while (*step != '\0' && run_step(*step)) step++;
    if (*step != '\0' && machine.operations_left > 0)
        fail_msg("%s: %s", circumstances, err_context());
    if (is_killed_first) restart(false);
    restart(true);

    /* the remains of the interrupted step must not disturb later ones */
    assert_true(run_step('a') && run_step(*step));
    restart(true);

    close_store();
    volatile_files_free(&machine.files);
    remove_tree(paths[COUNT(names) - 1]);
    return *step != '\0';
}

static const struct failure {
    const char *name;
    bool is_killed_first;
} failures[] = { { "the power fails at each operation", false },
                 { "the process is killed at each operation, and the power fails after recovery",
                   true } };

static void store_survives(void **state)
{
    const struct failure *failure = *state;
    for (size_t i = 0; i < COUNT(names); i++)
        snprintf(paths[i], PATH_MAX, "%s", sandbox_path(names[i]));
    const struct store_config config = { .directory = sandbox_path("leader"), .cluster = 77 };
    assert_int_equal(test_snapshots_open(&leader, &config), ERR_OK);

    for (uint32_t seed = 1; seed <= SHORT_OR_LONG(1, 6); seed++) {
        int operation = 1;
        while (interrupt_at(operation, seed, failure->is_killed_first)) operation++;
        assert_true(operation > 50);
    }
    test_snapshots_close(&leader);
}

int main(void)
{
    GROUP_ROWS_WITH(failures, name, store_survives, sandbox_setup, sandbox_teardown);
    return group_run("power cuts");
}
