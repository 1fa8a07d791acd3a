/* cluster/live/starvation.c - adds up the scheduler's statistics for all threads of the peers. */
#include "cluster/live/starvation.h"

#include "base/process/process_stat.h"
#include "base/raft/time_scale.h"

#include <glob.h>
#include <stdlib.h>

enum { SAMPLES = 20, PROCESSES_MAX = 1024 };
static const uint64_t WINDOW_NS = NS_PER_S, STANDSTILL_NS = 2 * NS_PER_S;
static const int64_t WATCH_INTERVAL_NS = 20 * NS_PER_MS;

struct sample {
    pid_t pids[PROCESSES_MAX];
    size_t count;
    int64_t running_ns, waiting_ns; /* on a CPU, and for one */
    bool is_blocked; /* a thread waits for the disk, or another program has stopped it */
};

/* Return the first line of a thread's file, or "" if the thread has exited. The next call
 * overwrites it. */
static char *read_line(const char *thread, const char *name)
{
    static char line[4096];
    char path[96];
    snprintf(path, sizeof(path), "%s/%s", thread, name);

    FILE *file = fopen(path, "re");
    if (file == NULL || fgets(line, sizeof(line), file) == NULL) line[0] = '\0';
    if (file != NULL) fclose(file);
    return line;
}

static void add_thread(struct sample *sample, const char *thread)
{
    struct process_stat stat;
    if (process_stat_read(thread, &stat))
        sample->is_blocked |= stat.state == 'D' || stat.state == 'T';

    char *rest = read_line(thread, "schedstat");
    sample->running_ns += strtoll(rest, &rest, 10);
    sample->waiting_ns += strtoll(rest, &rest, 10);

    rest = read_line(thread, "children");
    for (long pid; sample->count < PROCESSES_MAX && (pid = strtol(rest, &rest, 10)) > 0;)
        sample->pids[sample->count++] = (pid_t)pid;
}

static struct sample take_sample(const struct cluster *cluster)
{
    struct sample sample = { 0 };
    for (uint32_t id = 1; id <= cluster->peers; id++)
        if (cluster_peer_is_alive(cluster, id) && !cluster->children[id].paused)
            sample.pids[sample.count++] = cluster->children[id].pid;

    for (size_t i = 0; i < sample.count; i++) {
        char pattern[32];
        glob_t threads;
        snprintf(pattern, sizeof(pattern), "/proc/%d/task/*", (int)sample.pids[i]);
        if (glob(pattern, GLOB_NOSORT, NULL, &threads) != 0) continue;

        for (size_t t = 0; t < threads.gl_pathc; t++) add_thread(&sample, threads.gl_pathv[t]);
        globfree(&threads);
    }
    return sample;
}

bool starvation_measure(struct supervisor *supervisor)
{
    if (supervisor->longest_starvation_ns >= STANDSTILL_NS) return true;

    uint64_t start_ns = real_now_ns();
    struct sample previous = take_sample(supervisor->cluster);
    int64_t running_ns = 0, waiting_ns = 0;
    uint32_t blocked = 0;
    for (uint32_t i = 1; i <= SAMPLES; i++) {
        uint64_t until_ns = start_ns + i * WINDOW_NS / SAMPLES;
        while (!supervisor->stop && real_now_ns() < until_ns) supervisor_poll(supervisor, until_ns);

        /* the sums decrease when a thread exits */
        struct sample sample = take_sample(supervisor->cluster);
        running_ns += MAX_OF(sample.running_ns - previous.running_ns, 0);
        waiting_ns += MAX_OF(sample.waiting_ns - previous.waiting_ns, 0);
        blocked += sample.is_blocked;
        previous = sample;
    }

    int64_t elapsed_ns = (int64_t)(real_now_ns() - start_ns);
    bool lacks_cpu = waiting_ns > elapsed_ns / 2 && waiting_ns > 3 * running_ns;
    return lacks_cpu || blocked > SAMPLES / 2;
}

void starvation_watch_poll(struct starvation_watch *watch, const struct cluster *cluster)
{
    uint64_t now_ns = real_now_ns();
    int64_t elapsed_ns = (int64_t)(now_ns - watch->sampled_ns);
    if (elapsed_ns < WATCH_INTERVAL_NS) return;

    struct sample sample = take_sample(cluster);
    if (watch->sampled_ns != 0) {
        int64_t own_ns = elapsed_ns - WATCH_INTERVAL_NS;
        int64_t peers_ns = sample.waiting_ns - watch->waiting_ns;
        watch->blocked_ns = sample.is_blocked ? watch->blocked_ns + elapsed_ns : 0;
        watch->longest_ns = MAX_OF(watch->longest_ns, MAX_OF(own_ns, peers_ns));
        watch->longest_ns = MAX_OF(watch->longest_ns, watch->blocked_ns);
    }
    watch->sampled_ns = now_ns;
    watch->waiting_ns = sample.waiting_ns;
}

/* With heartbeats every 100 ms and timeouts of 150 to 300 ms, a sixth of the longest is enough. */
bool starvation_watch_explains_election(const struct starvation_watch *watch, uint32_t election_ms)
{
    int64_t timeout_ms = election_ms != 0 ? election_ms : USUAL_ELECTION_MS;
    return 6 * watch->longest_ns >= timeout_ms * (int64_t)NS_PER_MS;
}
