/* tests/harness/busy_machine.h - makes the machine busy, or allows for one that is. */
#ifndef TESTS_HARNESS_BUSY_MACHINE_H
#define TESTS_HARNESS_BUSY_MACHINE_H

#include "base/exit_code.h"
#include "tests/harness/sandbox.h"

#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

/* Return the exit code that the run would have had on an idle machine. Other tests can starve a
 * server, and a failed step is then inconclusive. */
static inline int idle_exit_code(struct output output)
{
    bool is_inconclusive = output.code == EXIT_INPUT && strstr(output.out, "too busy") != NULL;
    return is_inconclusive ? EXIT_UNMET : output.code;
}

/* Other programs that compete with a cluster for the first CPU. */
enum { BUSY_LOOPS = 8 };
struct busy_loops {
    pid_t pids[BUSY_LOOPS];
};

static inline void spin_on_first_cpu(void)
{
    cpu_set_t cpus;
    int first = 0;
    sched_getaffinity(0, sizeof(cpus), &cpus);
    while (!CPU_ISSET(first, &cpus)) first++;

    CPU_ZERO(&cpus);
    CPU_SET(first, &cpus);
    sched_setaffinity(0, sizeof(cpus), &cpus);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    for (;;) getppid();
}

static inline struct busy_loops busy_loops_start(void)
{
    struct busy_loops loops;
    for (int i = 0; i < BUSY_LOOPS; i++) {
        loops.pids[i] = fork();
        if (loops.pids[i] == 0) spin_on_first_cpu();
    }
    return loops;
}

static inline void busy_loops_stop(const struct busy_loops *loops)
{
    for (int i = 0; i < BUSY_LOOPS; i++)
        if (loops->pids[i] > 0 && kill(loops->pids[i], SIGKILL) == 0)
            waitpid(loops->pids[i], NULL, 0);
}

#endif
