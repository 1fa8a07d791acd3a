/* tests/ctl/runner/failure_list_test.c - the order and the groups of failed seeds. */
#include "ctl/runner/failure_list.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"

enum { SEEDS = 20000 };

static const struct row {
    const char *name;
    uint64_t ids;
} rows[] = {
    { "all seeds fail alike", 1 },
    { "a few failures take turns", 5 },
    { "each seed has its own failure", SEEDS },
};

/* Read a shard that has every other seed, in descending order. */
static void read_shard(struct failure_list *list, uint64_t last, uint64_t ids)
{
    json_t *seeds = json_array();
    for (int seed = (int)last; seed > 0; seed -= 2)
        json_array_append_new(seeds, json_pack("{si,sb,ss,so,ss}", "seed", seed, "safety", false,
                                               "invariant", "crash", "id",
                                               json_sprintf("crash/%llx", U((uint64_t)seed % ids)),
                                               "failure", "text"));

    json_t *shard = json_pack("{ss,so}", "command", "sim", "failures", seeds);
    assert_true(failure_list_from_json(list, shard, true));
    json_decref(shard);
}

/* With quadratic work, the last row would not end before its test is killed. */
static void large_shards_are_merged_in_order(void **state)
{
    const struct row *row = *state;
    struct failure_list even = { 0 }, odd = { 0 };
    read_shard(&even, SEEDS, row->ids);
    read_shard(&odd, SEEDS - 1, row->ids);
    failure_list_merge(&even, &odd);

    assert_int_equal(even.seeds->seed, 1);
    assert_string_equal(even.distinct->command, "sim --seeds 1");
    assert_int_equal(even.distinct_count, row->ids);
    for (size_t i = 0; i < even.distinct_count; i++) {
        assert_int_equal(even.distinct[i].first.seed, i + 1);
        assert_int_equal(even.distinct[i].count, SEEDS / row->ids);
    }

    json_t *sum = json_object();
    failure_list_to_json(&even, sum);
    for (size_t i = 0; i < SEEDS; i++) {
        const json_t *failed = json_array_get(json_object_get(sum, "failures"), i);
        assert_int_equal(json_integer_value(json_object_get(failed, "seed")), i + 1);
    }

    json_decref(sum);
    failure_list_free(&even);
    failure_list_free(&odd);
}

int main(void)
{
    GROUP_ROWS(rows, name, large_shards_are_merged_in_order);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("failure_list");
}
