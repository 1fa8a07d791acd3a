/* tests/viz/paint/viz_split_test.c - how rows or columns are divided among parts. */
#include "tests/harness/group.h"
#include "viz/paint/split.h"

static const struct split_row {
    const char *name;
    struct claim claims[2];
    int sizes[2]; /* of a total of 10; both are 0 if the claims do not fit */
} split_rows[] = {
    { "minimums must fit", { { .min = 6 }, { .min = 5 } }, { 0, 0 } },
    { "a minimum precedes a wish", { { .wanted = 9 }, { .min = 4 } }, { 6, 4 } },
    { "the earlier wish wins", { { .wanted = 7 }, { .wanted = 7 } }, { 7, 3 } },
    { "weights leave no remainder", { { .weight = 1 }, { .weight = 2 } }, { 3, 7 } },
    { "an optional part gets its minimum", { { 4, 0, 0, true }, { 6, .weight = 1 } }, { 4, 6 } },
    { "or else nothing", { { 5, 0, 1, true }, { 6, .weight = 1 } }, { 0, 10 } },
};

static void claims_get_their_sizes(void **state)
{
    const struct split_row *row = *state;
    int sizes[2];

    bool fits = split(10, row->claims, COUNT(sizes), sizes);
    assert_int_equal(fits, row->sizes[1] > 0);
    if (fits) assert_memory_equal(sizes, row->sizes, sizeof(sizes));
}

int main(void)
{
    GROUP_ROWS(split_rows, name, claims_get_their_sizes);
    return group_run("split");
}
