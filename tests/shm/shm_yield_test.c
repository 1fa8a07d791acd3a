/* tests/shm/shm_yield_test.c - when a doorbell's owner yields instead of sleeping (B4). The clock
 * and the waits are given, so nothing here depends on the machine. */
#include "shm/doorbell.h"
#include "tests/harness/group.h"

enum { WORK_NS = 5 * NS_PER_US }; /* between two waits */

struct owner {
    struct wait_history history;
    uint64_t now_ns;
};
/* The owner's waits repeat in rounds: `calls` short ones, and then a pause. */
struct workload {
    uint32_t calls;
    uint64_t wait_ns, pause_ns;
    uint64_t rival_ns; /* how long another program keeps the CPU after a yield */
};
struct usage {
    uint64_t waits, yields, yielded_ns;
};

static void wait_once(struct owner *owner, uint64_t wait_ns, uint64_t rival_ns, struct usage *usage)
{
    struct measured_wait wait = { .began_ns = owner->now_ns + WORK_NS };
    if (wait_history_favors_yield(&owner->history))
        wait.yielded_ns = MAX_OF(MIN_OF(wait_ns, DOORBELL_YIELD_NS), rival_ns);
    wait.ended_ns = owner->now_ns = wait.began_ns + MAX_OF(wait_ns, wait.yielded_ns);
    wait_history_add(&owner->history, wait);

    usage->waits++;
    usage->yields += wait.yielded_ns > 0;
    usage->yielded_ns += wait.yielded_ns;
}

static struct usage run_for(struct owner *owner, struct workload load, uint64_t time_ns)
{
    struct usage usage = { 0 };
    for (uint64_t end_ns = owner->now_ns + time_ns; owner->now_ns < end_ns;) {
        for (uint32_t i = 0; i < load.calls; i++)
            wait_once(owner, load.wait_ns, load.rival_ns, &usage);
        if (load.pause_ns > 0) wait_once(owner, load.pause_ns, load.rival_ns, &usage);
    }
    return usage;
}

enum habit { NEVER, RARELY, ALMOST_ALWAYS };
static const struct row {
    const char *name;
    struct workload load;
    enum habit yields;
} rows[] = {
    { "an idle peer never yields", { 2, 50 * NS_PER_US, 50 * NS_PER_MS, 0 }, NEVER },
    { "a frozen clock causes no yield", { 0, 0, NS_PER_S, 0 }, NEVER },
    { "a light load on many peers causes no yield",
      { 16, 50 * NS_PER_US, 9 * NS_PER_MS, 0 },
      NEVER },
    { "a busy peer yields", { 1, 10 * NS_PER_US, 0, 0 }, ALMOST_ALWAYS },
    { "a peer yields during a sync", { 1, 200 * NS_PER_US, 0, 0 }, ALMOST_ALWAYS },
    { "a rare pause does not matter", { 10000, 10 * NS_PER_US, 2 * NS_PER_MS, 0 }, ALMOST_ALWAYS },
    { "calls that come too late end the yields", { 1, 500 * NS_PER_US, 0, 0 }, RARELY },
    { "a rival for the CPU ends the yields", { 1, 50 * NS_PER_US, 0, 4 * NS_PER_MS }, RARELY },
};

static void owner_yields_only_if_that_pays(void **state)
{
    const struct row *row = *state;
    const uint64_t time_ns = 10 * NS_PER_S;
    struct owner owner = { .now_ns = 1000 * NS_PER_S };
    struct usage usage = run_for(&owner, row->load, time_ns);

    if (row->yields == NEVER) assert_int_equal(usage.yields, 0);
    if (row->yields == RARELY) assert_in_range(usage.yielded_ns, 1, time_ns / 100);
    if (row->yields == ALMOST_ALWAYS) assert_true(usage.yields > usage.waits / 10 * 9);
}

static void yields_return_after_the_owner_was_stopped(void **state)
{
    UNUSED(state);
    const struct workload busy = { 1, .wait_ns = 10 * NS_PER_US };
    struct owner owner = { 0 };
    struct usage usage = run_for(&owner, busy, NS_PER_S);

    wait_once(&owner, busy.wait_ns, 3600 * NS_PER_S, &usage);
    run_for(&owner, busy, 3 * NS_PER_S);
    assert_true(wait_history_favors_yield(&owner.history));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(yields_return_after_the_owner_was_stopped),
    };
    GROUP_ROWS(rows, name, owner_yields_only_if_that_pays);
    GROUP_TESTS(tests);
    return group_run("shm yield");
}
