/* tests/ctl/runner/sim_agreement_test.c - `sim` and `run` give the same verdict and the same
 * summary. */
#include "base/exit_code.h"
#include "tests/harness/control.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"

#include <stdio.h>
#include <stdlib.h>

static const struct agreement_row {
    const char *name, *plan;
    int code;
    const char *output; /* with -v */
    struct fact fact;
} agreement_rows[] = {
    { "a crash point counts as a kill, and keeps the events of its turn",
      "cluster 1\nput a 1\nkill 1 after-snapshot\nsnapshot 1\nwait dead 1\nwait snapshots > 0\n",
      .code = 0,
      "",
      { "counts.kills", .number = 1 } },
    { "a slow write delays the commit",
      "cluster 1\nput a 1\nslow-disk 10s\nwait 200ms\npropose b\nexpect commit 3 within 100ms\n",
      .code = EXIT_UNMET, "the highest commit index is 2" },
    { "commits still count after a restart",
      "cluster 1\nput a 1\nkill 1\nfail-disk eio\nrestart 1\nwait candidate\n",
      .code = 0,
      "",
      { "counts.commits", .number = 2 } },
    { "a peer restarts on a failing disk",
      "cluster 3\nkill 1\nput a 1\nfail-disk enospc on 1\nrestart 1\nexpect logs equal within "
      "200ms\n",
      .code = EXIT_UNMET,
      "",
      { "counts.restarts", .number = 1 } },
    { "a link that drops everything reaches no peer",
      "cluster 3\nwait leader\ndrop 100%\nexpect no leader\n", .code = 0, "expect no leader" },
    { "a link that corrupts everything reaches no peer",
      "cluster 3\nwait leader\ncorrupt 100%\nexpect no leader\n", .code = 0, "expect no leader" },
};

static void sim_and_run_agree(void **state)
{
    static const char *const commands[] = { "sim", "run" };
    const struct agreement_row *row = *state;
    for (size_t i = 0; i < COUNT(commands); i++) {
        struct output output =
            RUN_WITH_RESULT(commands[i], "-v", sandbox_file("a.plan", row->plan));
        assert_contains(output.out, row->output);
        assert_fact(row->fact);
        assert_int_equal(output.code, row->code);
    }
    assert_int_equal(system("rm -f $TMPDIR/ringside-*"), 0);
}

static const struct power_row {
    const char *name, *plan;
} power_rows[] = {
    { "a power cut counts as a kill", "cluster 1\nput a 1\npower-cut 1\n" },
    { "a dead peer can lose power", "cluster 1\nput a 1\nkill 1\nwait dead 1\npower-cut 1\n" },
};

/* The kernel keeps what Ringside's own peers have written, so a real one would lose nothing. */
static void only_sim_cuts_their_power(void **state)
{
    const char *plan = sandbox_file("a.plan", ((const struct power_row *)*state)->plan);
    struct output simulated = RUN_WITH_RESULT("sim", plan);
    assert_int_equal(result_number("counts.kills"), 1);
    assert_int_equal(simulated.code, EXIT_OK);

    struct output real = RUN("run", plan);
    assert_contains(real.err, "power-cut: Ringside's own peers would lose no data");
    assert_int_equal(real.code, EXIT_INPUT);
}

int main(void)
{
    GROUP_ROWS_WITH(power_rows, name, only_sim_cuts_their_power, sandbox_setup, sandbox_teardown);
    GROUP_ROWS_WITH(agreement_rows, name, sim_and_run_agree, sandbox_setup, sandbox_teardown);
    return group_run("sim_agreement");
}
