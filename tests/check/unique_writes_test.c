/* tests/check/unique_writes_test.c - the shortcut for unique writes agrees with the search. */
#include "base/rng.h"
#include "check/history/search/order_search.h"
#include "check/history/search/unique_writes.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"

enum { OPERATIONS = 7, ROUNDS = 50000 };

static const char *const values[OPERATIONS + 1] = { NULL, "a", "b", "c", "d", "e", "f", "g" };

/* Times are small, so that many of them are equal. */
static void draw_history(struct rng *rng, bool may_repeat, struct operation *operations)
{
    uint64_t now_ns = 0, puts = 0;
    for (size_t i = 0; i < OPERATIONS; i++) {
        struct operation *operation = &operations[i];
        now_ns += rng_range(rng, 0, 2);
        *operation = (struct operation){ .op = OPERATION_GET, .key = "k", .call_ns = now_ns };
        operation->return_ns = now_ns + rng_range(rng, 0, 5);

        uint64_t luck = rng_range(rng, 0, 9);
        operation->status = luck == 0 ? HISTORY_FAIL : luck == 1 ? HISTORY_UNKNOWN : HISTORY_OK;
        if (rng_chance(rng, PPM / 2)) {
            operation->op = OPERATION_PUT;
            puts++;
            operation->value = values[may_repeat ? rng_range(rng, 1, puts) : puts];
        } else {
            operation->output = values[rng_range(rng, 0, puts + 1)];
        }
    }
}

static void shortcut_agrees_with_the_search(void **state)
{
    UNUSED(state);
    struct operation operations[OPERATIONS];
    const struct operation *sorted[OPERATIONS];
    for (size_t i = 0; i < OPERATIONS; i++) sorted[i] = &operations[i];

    struct rng rng;
    rng_seed(&rng, 1, 0, 0);
    size_t orders = 0, failed;
    for (int round = 0; round < ROUNDS; round++) {
        bool may_repeat = round % 4 == 0;
        draw_history(&rng, may_repeat, operations);

        bool is_found = unique_writes_have_order(sorted, OPERATIONS, 1 << 30);
        struct search_budget plenty = { 1 << 30, TIME_NEVER, UINT64_MAX, 0 };
        bool exists = find_order(sorted, OPERATIONS, NULL, &plenty, &failed) == LINEARIZABLE_YES;
        if (is_found || !may_repeat) assert_int_equal(is_found, exists);
        orders += is_found;
    }
    assert_in_range(orders, ROUNDS / 10, ROUNDS - ROUNDS / 10);
}

/* A random plan with 48 clients has produced this history. The search needs far more memory. */
static void many_concurrent_clients_get_a_verdict(void **state)
{
    UNUSED(state);
    assert_int_equal(RUN("check", "--memory", "2M", "tests/seeds/many-clients.jsonl.gz").code, 0);
}

int main(void)
{
    GROUP_TEST(shortcut_agrees_with_the_search);
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(many_concurrent_clients_get_a_verdict));
    return group_run("unique_writes");
}
