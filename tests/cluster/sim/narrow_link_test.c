/* tests/cluster/sim/narrow_link_test.c - a snapshot arrives over a link on which a large chunk
 * would outlast the election timeout. */
#include "base/exit_code.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <stdio.h>

/* The snapshot has about 8 kB for each key. The limits are virtual time, except with `run`. */
static const struct row {
    const char *name, *subcommand, *settings, *link;
    unsigned keys;
    const char *limit;
    bool is_tiny; /* the link is so narrow that each leader may lose its first attempt */
} rows[] = {
    { "200 kB/s are used well", "sim", "preset fast", "bandwidth 200kB/s", 50, "3s", false },
    { "10 kB/s are enough", "sim", "preset fast", "bandwidth 10kB/s", 10, "40s", true },
    { "preset lab", "sim", "preset lab", "bandwidth 50kB/s", 20, "6s", false },
    { "preset watch", "sim", "preset watch", "bandwidth 10kB/s", 10, "40s", true },
    { "preset production", "sim", "preset production", "bandwidth 50kB/s", 20, "6s", false },
    { "short timeouts", "sim", "election 30ms..60ms heartbeat 10ms", "bandwidth 200kB/s", 50, "4s",
      false },
    { "delays vary", "sim", "preset fast", "bandwidth 100kB/s delay 1ms..40ms", 30, "6s", false },
    { "a fast link stays fast", "sim", "preset fast", "bandwidth 1GB/s", 100, "700ms", false },
    { "real processes", "run", "election 1s..2s", "bandwidth 40kB/s", 10, "60s", false },
};

static void snapshot_arrives(void **state)
{
    const struct row *row = *state;
    char plan[512];
    snprintf(plan, sizeof(plan),
             "cluster 3 %s\ntimeout 1\nwait leader 1\nkill 3\n"
             "load put %u/s keys %u bytes 8000\nwait 1s\nload off\nexpect linearizable\n"
             "wait caught up\nsnapshot all\nwait length < 2\n%s on 3\nrestart 3\n"
             "expect caught up within %s\nexpect snapshots > 1\nexpect installs > 0\nexpect "
             "elections < %d\n",
             row->settings, 3 * row->keys, row->keys, row->link, row->limit, row->is_tiny ? 5 : 2);

    const char *path = sandbox_file("a.plan", plan);
    bool is_real = row == &rows[COUNT(rows) - 1];
    struct output output =
        is_real ? RUN(row->subcommand, path)
                : RUN(row->subcommand, "--seeds", SHORT_OR_LONG("1..3", "1..10"), path);
    if (output.code != EXIT_OK) fail_msg("%s%s", output.out, output.err);
}

int main(void)
{
    GROUP_ROWS_WITH(rows, name, snapshot_arrives, sandbox_setup, sandbox_teardown);
    TESTS_IN(LONG_RUN, "real processes");
    return group_run("narrow_link");
}
