/* tests/host/stopped_shrinking_test.c - wherever shrinking stops, the plan that Ringside prints
 * fails with the printed ID, and a deterministic node is not accused of being nondeterministic. */
#include "base/exit_code.h"
#include "base/text.h"
#include "host/shared/node_files.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"

#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define STALLS "--node=tests/host/programs/stalls.py "
#define COUNTS_CRASHES "--node=tests/host/programs/counts_crashes.py "
#define LATER_LINES "heal\nwait 1s\n"
/* These lines never run, but they reserve crashes, and so decide where the earlier ones end. */
#define PHASE "crash-points on\nwait 100ms\ncrash-points off\n"
#define LATER_PHASES PHASE PHASE PHASE PHASE PHASE PHASE PHASE

static const struct row {
    const char *name, *node, *plan;
    bool counts_crashes; /* the node needs their number; its plan shrinks only with enough time */
} rows[] = {
    { "a failure at a crash point", COUNTS_CRASHES,
      "cluster 1\ncrash-points on\nwait 2500ms\ncrash-points off\n" LATER_PHASES,
      .counts_crashes = true },
    { "a stall", STALLS "deaf",
      .plan = "cluster 3\nisolate 3\nput x 1\nwait 100ms\nkill 3\nrestart 3\nheal\n"
              "expect logs equal within 5s\n" LATER_LINES },
    { "a broken rule", STALLS "forgetful",
      .plan =
          "cluster 3\nput x 1\nwait 1s\nisolate 2\nkill all\nrestart all\nwait 1s\n" LATER_LINES },
};

static const char *const limits[] = { "--for=1ns", "--for=1s", "--for=2s" };

/* Append the number of crashes after which the node is to fail. */
static void add_crash_count(struct out *node, const char *plan)
{
    const char *out = RUN("sim", COUNTS_CRASHES "report", "--no-shrink", plan).out;
    if (strstr(out, "no seccomp listener") != NULL) skip_for_feature("seccomp user notification");
    out_add(node, "%d", atoi(value_after(out, "incomplete pairs: ")));
}

/* This node's data looks like logs, which each failure keeps. */
static void delete_kept_files(void)
{
    glob_t kept;
    assert_int_equal(glob(sandbox_path("tmp/ringside-seed-*"), 0, NULL, &kept), 0);
    for (size_t i = 0; i < kept.gl_pathc; i++) node_files_delete(kept.gl_pathv[i]);
    globfree(&kept);
}

static void printed_plan_repeats_the_failure(void **state)
{
    const struct row *row = *state;
    char node[256], plan[PATH_MAX], id[256];
    struct out out = { node, sizeof(node), 0 };
    snprintf(plan, sizeof(plan), "%s", sandbox_file("a.plan", row->plan));
    out_add(&out, "%s", row->node);
    if (row->counts_crashes) add_crash_count(&out, plan);

    for (size_t i = 0; i < COUNT(limits); i++) {
        struct output output =
            RUN_WITH_RESULT("sim", node, limits[i], "--record", sandbox_path("f.rec"), plan);
        snprintf(id, sizeof(id), "%s", result_text("failures.0.id"));
        assert_null(strstr(output.out, "deterministic"));

        bool has_plan = strstr(output.out, "the smallest plan:") != NULL;
        assert_null(strstr(output.out, "this plan breaks a safety rule"));
        assert_true(has_plan || row->counts_crashes);
        assert_int_equal(access(sandbox_path("f-smallest.plan"), F_OK) == 0, has_plan);
        if (!has_plan) continue;

        RUN_WITH_RESULT("sim", node, "--no-shrink", sandbox_path("f-smallest.plan"));
        assert_string_equal(result_text("failures.0.id"), id);
        assert_int_equal(unlink(sandbox_path("f-smallest.plan")), 0);
    }
    if (row->counts_crashes) delete_kept_files();
}

int main(void)
{
    GROUP_ROWS_WITH(rows, name, printed_plan_repeats_the_failure, sandbox_setup,
                    sandbox_teardown_failed);

    TESTS_IN(LONG_RUN, "a failure at a crash point", "a stall");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("stopped_shrinking");
}
