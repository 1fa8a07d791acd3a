/* ctl/runner/job_loop.h - the one loop that runs the jobs of `run`, `sim` and `grade`.
 *
 * A job is one test with one seed, and a command may have a million of them. The program under test
 * can crash or hang in any job, so jobs usually run in worker processes. The loop gives each idle
 * worker the next job, and replaces a worker that has died.
 *
 * Giving each worker a fixed share of the seeds would be simpler. But the failure that stops the
 * command would then depend on the number of workers and on their speed. Here, seeds start in
 * ascending order, and running jobs may finish after a failure. So if seeds 17 and 19 both fail,
 * the result is seed 17, even if seed 19 ends first.
 *
 * Owns   the order of the jobs, the worker processes, the progress line, and every reason to stop:
 *        a failure, the time limit, a signal or an error.
 * Leaves running one job to its caller, and counting the outcomes to ctl/runner/summary.h.
 * Always -     the result of a job does not depend on the worker that runs it
 *        (SR2) workers never outlive the loop
 *        (SR3) a test's seeds start in ascending order, so the first failure is always the same
 *        (SR4) a job that crashes or hangs its worker has failed. A worker that is killed from
 *              outside ends the loop with an error, and its job is not counted.
 *        (SR5) of repeatable jobs, only those count that a single worker would have run. Otherwise,
 *              the speed of the workers would decide whether seed 19 changes the exit code. */
#ifndef CTL_RUNNER_JOB_LOOP_H
#define CTL_RUNNER_JOB_LOOP_H

#include "ctl/runner/summary.h"

enum job_order {
    ORDER_BY_TEST,      /* all workers share the seeds of one test, and then go on to the next */
    ORDER_BY_SEED,      /* all tests advance together, so that an early stop leaves none out */
    ORDER_SIDE_BY_SIDE, /* one worker runs all seeds of a test */
};
enum after_failure { FAILURE_ENDS_TEST, FAILURE_ENDS_LOOP, FAILURE_ENDS_NOTHING };

struct job_loop {
    const struct test *tests; /* as many as the summary has */
    enum job_order order;
    enum after_failure after_failure;
    uint32_t workers;      /* number of processes, or 0 to run the jobs in this one */
    uint64_t until_ns;     /* or TIME_NEVER; later, no job starts except for the first one */
    bool starts_each_test; /* the first job of each test also starts after that time */
    uint64_t hang_ns;      /* a job that takes longer in a worker has hung */
    bool counts_cpu;  /* hang_ns is the worker's CPU time, which a busy machine does not inflate */
    const char *name; /* begins the progress line on stderr; NULL for no progress */
    /* A seed can be run again, so its outcome may be discarded (SR5). False in real time. */
    bool is_repeatable;
    /* Gets what jobs write to their own `output`, or is NULL. Workers would mix their lines, so
     * their text is held back until just before end_test(). */
    FILE *output;

    /* Run a job, and fill the zeroed `outcome`. An error ends the loop. */
    err_t (*run)(void *context, const struct job *job, struct job_outcome *outcome);
    /* Called in each worker after its last job. May be NULL. */
    void (*leave)(void *context);
    /* Called in this process for each test, in order, when no more of its jobs will run. `worst` is
     * the outcome that stands for the test: of its first failure, or else of a skipped job, or
     * else of any. It is NULL if no job has ended. An error ends the loop. May be NULL. */
    err_t (*end_test)(void *context, size_t index, const struct job_outcome *worst);
    void *context;
};

/* Run the jobs, and add their outcomes to `summary`, which also says why the loop has stopped.
 * Return the first error, or that of interrupt_check() if a signal has prevented a job. */
err_t job_loop_run(const struct job_loop *loop, struct summary *summary);

#endif
