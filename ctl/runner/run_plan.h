/* ctl/runner/run_plan.h - runs a plan on real processes, without a dashboard, and prints the
 * verdict.
 * Owns   the cluster, the trace and the summary of one run.
 * Leaves the plan's steps to fault/plan/interpreter.h, and the operations on the cluster to
 *        cluster/live/live_backend.h. */
#ifndef CTL_RUNNER_RUN_PLAN_H
#define CTL_RUNNER_RUN_PLAN_H

#include "cluster/live/supervisor.h"
#include "cluster/temporary_files.h"
#include "ctl/options/shared_options.h"
#include "fault/plan/run_result.h"
#include "host/node/node_warnings.h"

#define RUN_RECORDING_FILE "failed.rec"

/* What remains of a run that fails. */
enum run_keeps {
    KEEPS_FILES,    /* the trace, the recording and the nodes' directories */
    KEEPS_EVIDENCE, /* the same, unless it fails only because the nodes do not report a member */
    KEEPS_FOLDER,   /* one folder with the trace, the recording, the history and the nodes' logs */
    KEEPS_NOTHING,
};

/* A run's result, and what else remains of its cluster. */
struct finished_run {
    struct run_result result;
    struct artifacts artifacts;
    char warnings[NODE_WARNINGS_TEXT];
    char folder[ARTIFACT_PATH_MAX]; /* see KEEPS_FOLDER; otherwise "" */
    struct node_traits traits;
    bool is_starved; /* a step has failed while the machine was too busy; see `checks_machine` */
};
struct run_config {
    const char *name; /* name of the cluster, or NULL to run without a control socket */
    /* Without a recording path, a recording is saved only if the plan fails. */
    struct shared_options shared;
    const struct jail *jail;       /* the sandbox for users' nodes, or NULL */
    struct finished_run *finished; /* if not NULL, receives each run */
    /* the expected exit code; a plan that demonstrates a bug is expected to fail */
    int expected_code;
    enum run_keeps keeps;
    bool checks_machine; /* if a step fails, take a second for cluster/live/starvation.h */
};
/* Run `plan` and print the result as the next test point of `tap`. Set *code to an exit code, which
 * is EXIT_OK if the result matches config->expected_code. Return false if no further plan can be
 * run, because the user interrupted the run or no cluster could be started. err_context() then says
 * why. */
bool run_plan(const struct run_config *config, const char *title, const struct plan *plan,
              struct tap *tap, int *code);

#endif
