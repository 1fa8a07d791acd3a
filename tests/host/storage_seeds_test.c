/* tests/host/storage_seeds_test.c - random plans for storage bugs, from end to end. */
#include "base/events/state_member.h"
#include "base/exit_code.h"
#include "fault/random/random_plan.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/seccomp.h"
#include "tests/harness/sizes.h"

#include <stdlib.h>
#include <string.h>

#define DAMAGE "tests/host/programs/damage.py "
#define LATE_CRASHES "# an outdated peer catches up"
#define TORN_VALUES "# power cuts during writes"

static const struct row {
    const char *name, *node, *comment;
    int code;
} rows[] = {
    { "late crashes find a damaged state machine", DAMAGE "stale-marker", LATE_CRASHES,
      EXIT_UNSAFE },
    { "late crashes spare a correct node", DAMAGE "correct", LATE_CRASHES, EXIT_OK },
    { "large values find a short buffer", DAMAGE "short-records", TORN_VALUES, EXIT_UNSAFE },
    { "large values spare a correct node", DAMAGE "correct", TORN_VALUES, EXIT_OK },
};

/* Run the first plans that have the row's comment, until one fails. */
static void plans_get_their_verdict(void **state)
{
    const struct row *row = *state;
    const struct node_traits traits = { .is_virtual = true,
                                        .can_retry = true,
                                        .has_own_files = true,
                                        .value_bytes_max = 2000,
                                        .members = STATE_BIT(SYNCS) };
    skip_without_seccomp();

    uint32_t left = row->code == EXIT_OK ? 1 : 5;
    struct output output = { .code = EXIT_OK };
    for (uint64_t seed = 1; seed <= 200 && left > 0 && output.code == EXIT_OK; seed++) {
        char *plan = random_plan_of_size(seed, &traits, false, 3);
        if (strstr(plan, row->comment) != NULL) {
            output = RUN("sim", "--node", row->node, sandbox_file("plan", plan), "--no-shrink");
            left--;
        }
        free(plan);
    }

    assert_non_null(output.out);
    if (output.code != row->code) fail_msg("%s%s", output.out, output.err);
}

int main(void)
{
    GROUP_ROWS_WITH(rows, name, plans_get_their_verdict, sandbox_setup, sandbox_teardown_failed);

    TESTS_IN(LONG_RUN, "*");
    return group_run("storage_seeds");
}
