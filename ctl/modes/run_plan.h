/* ctl/modes/run_plan.h - runs a plan on real processes, without a dashboard.
 * Owns   the cluster, the trace and the files of one run.
 * Leaves the plan's steps to fault/interpreter/interpreter.h, and the operations on the cluster to
 *        cluster/live/control/live_backend.h. */
#ifndef CTL_MODES_RUN_PLAN_H
#define CTL_MODES_RUN_PLAN_H

#include "cluster/live/control/supervisor.h"
#include "ctl/options/shared_options.h"
#include "ctl/runner/job.h"

#define RUN_RECORDING_FILE "failed.rec"

/* What remains of a run that fails. */
enum run_keeps {
    KEEPS_FILES,    /* the trace, the recording and the nodes' directories */
    KEEPS_EVIDENCE, /* the same, unless the run is inconclusive */
    KEEPS_FOLDER,   /* one folder with the trace, the recording, the history and the nodes' logs */
    KEEPS_NOTHING,
};

struct run_config {
    const char *name; /* name of the cluster, or NULL to run without a control socket */
    /* Without a recording path, a recording is saved only if the plan fails. */
    struct shared_options shared;
    const struct sandbox *sandbox; /* for users' nodes, or NULL */
    int expected_code;             /* as in struct test */
    enum run_keeps keeps;
    bool checks_machine;          /* if a step fails, take a second to measure starvation */
    bool hides_stderr;            /* see struct cluster_config */
    struct run_times *times;      /* the run adds its samples; may be NULL */
    const struct job *job;        /* for the progress line; may be NULL */
    struct node_storage *storage; /* receives what the nodes do with files; may be NULL */
    struct node_traits *traits;   /* receives those of the program; may be NULL */
};

/* Run `plan`, which came from the file `path`, write its steps to `steps`, and fill `outcome`.
 * Return an error if the run has no result, because no cluster could be started or because it was
 * interrupted before anything had failed. outcome->result.end is then PLAN_RUNNING. An interrupted
 * run still checks its history, and keeps a folder if it was waiting for the cluster. */
err_t run_plan(const struct run_config *config, const char *path, const struct plan *plan,
               struct tap *steps, struct job_outcome *outcome);
/* Name the folder with the nodes' own files, if there is one. */
void run_plan_print_own_files(const struct artifacts *artifacts, struct tap *tap);

#endif
