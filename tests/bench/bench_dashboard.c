/* tests/bench/bench_dashboard.c - measures the cost of the dashboard. A real dashboard on a 120x40
 * pseudo-terminal runs next to a cluster under full load. It is repeatedly stopped and resumed
 * (SIGSTOP, SIGCONT), so that both figures come from the same run. */
#include "tests/bench/bench.h"

#include "base/process/spawn.h"
#include "replay/record/recording.h"
#include "tests/bench/bench_cluster.h"
#include "viz/viz.h"

#include <errno.h>
#include <fcntl.h>
#include <math.h>
#include <pty.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

enum { SCREEN_COLUMNS = 120, SCREEN_ROWS = 40, PAIRS = 40, FPS = 20 };
static const uint64_t PHASE_NS = NS_PER_S / 4;

static pid_t fork_dashboard(const struct supervisor *supervisor, int *terminal)
{
    struct winsize size = { .ws_row = SCREEN_ROWS, .ws_col = SCREEN_COLUMNS };
    pid_t parent = getpid(), pid = forkpty(terminal, NULL, NULL, &size);
    if (pid != 0) return pid;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    setenv("TERM", "xterm-256color", 1);
    struct viz_options options = {
        .region = supervisor->cluster->region,
        .frames_per_second = FPS,
        .recording_minutes = RECORDING_MINUTES,
        .recording_mib = RECORDING_MIB,
        .reply_fd = -1,
    };
    _exit(getppid() == parent && viz_run(&options) == ERR_OK ? 0 : 1);
}

/* Read the dashboard's output, as a terminal would, and return its length. */
static uint64_t drain(int terminal)
{
    char bytes[65536];
    uint64_t sum = 0;
    for (ssize_t got; (got = read(terminal, bytes, sizeof(bytes))) > 0;) sum += (uint64_t)got;
    return sum;
}

struct bench_phases {
    uint64_t commits[2], ns[2]; /* [0] is without the dashboard, [1] is with it */
    uint64_t cpu_ns, bytes, frames;
    double ratio[PAIRS]; /* ratio of the commit rates in two consecutive phases */
};

/* Run one phase and return the commits per second. */
static double run_phase(struct supervisor *supervisor, uint32_t leader, int terminal,
                        pid_t dashboard, bool with, struct bench_phases *phases)
{
    struct status_page before = { 0 }, after = { 0 };
    kill(dashboard, with ? SIGCONT : SIGSTOP);
    cluster_read_status(supervisor->cluster, leader, &before);
    uint64_t started_ns = real_now_ns(), cpu_ns = process_cpu_ns(dashboard);
    while (real_now_ns() - started_ns < PHASE_NS) {
        supervisor_poll(supervisor, real_now_ns() + 10 * NS_PER_MS);
        uint64_t bytes = drain(terminal); /* at most one frame, because they are 50 ms apart */
        phases->bytes += bytes;
        phases->frames += bytes > 0;
    }
    cluster_read_status(supervisor->cluster, leader, &after);
    uint64_t commits = after.commit_index - before.commit_index, ns = real_now_ns() - started_ns;
    phases->commits[with] += commits;
    phases->ns[with] += ns;
    phases->cpu_ns += process_cpu_ns(dashboard) - cpu_ns;
    return (double)commits * 1e9 / (double)ns;
}

/* Alternate the order within pairs, so that drift in the machine's speed cancels out. */
static void run_pairs(struct supervisor *supervisor, uint32_t leader, int terminal, pid_t dashboard,
                      struct bench_phases *phases)
{
    for (int i = 0; i < PAIRS; i++) {
        double speed[2];
        for (int half = 0; half < 2; half++) {
            bool with = (i + half) % 2 == 1;
            speed[with] = run_phase(supervisor, leader, terminal, dashboard, with, phases);
        }
        /* the commit rate can be 0, because the cluster sometimes stalls while the kernel writes
         * back dirty pages */
        phases->ratio[i] = speed[0] > 0 ? speed[1] / speed[0] : HUGE_VAL;
    }
}

/* Measure the dashboard's cost. `ratio` is the commit rate with a dashboard divided by the rate
 * without one (median of all pairs). `cpu_percent` is the dashboard's CPU use. */
err_t bench_dashboard(const struct bench *bench, struct figures *figures)
{
    struct bench_cluster cluster;
    struct bench_phases phases = { 0 };
    int terminal = -1;
    struct bench_setup setup = { .settings = preset_settings("fast"),
                                 .load_ns = 2 * PAIRS * PHASE_NS + 4 * NS_PER_S };
    err_t err = bench_cluster_open(bench, setup, &cluster);
    if (err != ERR_OK) return err;
    pid_t dashboard = fork_dashboard(&cluster.supervisor, &terminal);
    if (dashboard <= 0) {
        err = err_set(ERR_SYSTEM, "cannot open a pseudo-terminal: %s", strerror(errno));
    } else {
        fcntl(terminal, F_SETFL, O_NONBLOCK);
        uint64_t warm_ns = real_now_ns() + NS_PER_S;
        while (real_now_ns() < warm_ns) {
            supervisor_poll(&cluster.supervisor, warm_ns);
            drain(terminal);
        }
        run_pairs(&cluster.supervisor, cluster.leader, terminal, dashboard, &phases);
        process_kill(&dashboard);
        close(terminal);
    }
    double with = (double)phases.commits[1] / (double)phases.ns[1];
    figures->ops_per_s = with * 1e9;
    figures->ratio = bench_median(phases.ratio, PAIRS);
    figures->cpu_percent = (double)phases.cpu_ns * 100 / (double)phases.ns[1];
    figures->bytes_per_frame = (double)phases.bytes / (double)MAX_OF(phases.frames, 1);
    bench_cluster_close(&cluster);
    return err;
}
