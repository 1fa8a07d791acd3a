/* ctl/runner/sim_run.h - runs plans and ranges of seeds in virtual time and prints the verdicts.
 * Owns   the printed result, the smallest plan, and the files that are kept after a failure.
 * Leaves the command line to ctl/sim.c, and the worker processes to ctl/runner/seed_range.h. */
#ifndef CTL_RUNNER_SIM_RUN_H
#define CTL_RUNNER_SIM_RUN_H

#include "cluster/temporary_files.h"
#include "ctl/options/shared_options.h"
#include "ctl/runner/seed_range.h"

struct sim_options {
    struct sim_range range; /* `from` and `to` are valid if `has_seeds` is true */
    bool has_seeds;
    bool shows_plans;      /* instead of running them */
    const char *shard;     /* value of --shard, or NULL */
    const char *json_path; /* file for the results as JSON, or NULL */
    struct shared_options shared;
    bool shrink;                    /* shrink a plan that fails */
    bool no_shrink;                 /* print the plan of a failing seed without shrinking it */
    const struct plan *shrunk_from; /* the original plan, while its smallest plan runs; or NULL */
    const char *harm_path; /* the recording of the harm, which other recordings name; or NULL */
};

/* The functions below print the next test point of `tap` and set *code to an exit code. They return
 * false if nothing was run or a file could not be written. err_context() then says why, and *code
 * is EXIT_INPUT or a worse verdict. */
/* Run `plan` once, with its own seed. */
bool sim_run_plan(const struct sim_options *options, const char *title, const struct plan *plan,
                  struct tap *tap, int *code);
/* Run `plan` with each seed of the range. If `plan` is NULL, run a random plan for each seed. */
bool sim_run_seeds(const struct sim_options *options, const char *title, const struct plan *plan,
                   struct tap *tap, int *code);

/* Run the plan of a bug that has one, up to the harm if there is any. Save the recording in a
 * temporary file, and write its name to `path`. */
err_t sim_record_bug(const struct bug *bug, char path[ARTIFACT_PATH_MAX]);

/* Repeat a plan that a user's nodes have failed, to save its recording and the nodes' log. */
void sim_record_nodes(struct virtual_nodes *nodes, const struct shared_options *node,
                      const struct plan *plan, struct artifacts *artifacts);

#endif
