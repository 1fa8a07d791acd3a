/* cluster/live/control/supervisor.c - the event loop of a running cluster. A single poll() waits
 * for signals, pidfds, sockets and the eventfd of the peers' doorbells. */
#include "cluster/live/control/supervisor.h"

#include "base/process/interrupt.h"
#include "cluster/live/command_logger.h"
#include "cluster/live/control/control_server.h"
#include "cluster/live/control/live_execute.h"
#include "cluster/live/control/live_verdict.h"
#include "cluster/live/control/slow_motion.h"
#include "cluster/live/load/load_generator.h"
#include "cluster/live/log_conflict.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/signalfd.h>
#include <unistd.h>

enum { OWN_FDS = 3, FDS_MAX = OWN_FDS + PEER_MAX + 1 + CONTROL_CONNECTIONS_MAX };
static const uint64_t TRACE_INTERVAL_NS = 10 * NS_PER_MS; /* how often traces are read */
static const struct client_timeouts timeouts = { .retry_ns = COMMAND_RETRY_NS,
                                                 .give_up_ns = COMMAND_GIVE_UP_NS };

/* This descriptor receives the signals that stop a cluster. All clusters in this process share
 * it. */
static int signal_fd = -1;
static int received_signal; /* the last one that was read from it, or 0 */

static void on_violation(void *context, const struct violation *violation)
{
    struct supervisor *supervisor = context;
    supervisor->must_pause |= !supervisor->violated;
    live_verdict_fail(supervisor, violation);
}

static void on_trace_event(void *context, const struct trace_event *event)
{
    struct supervisor *supervisor = context;
    live_verdict_see(supervisor, event);
    live_record_see(&supervisor->clients, event);
    if (supervisor->control != NULL) control_server_send_event(supervisor->control, event);
    if (supervisor->slow_motion != NULL) slow_motion_see(supervisor->slow_motion, event);
    if (supervisor->each_event != NULL) supervisor->each_event(supervisor->context, event);
}

static err_t open_signal_fd(void)
{
    sigset_t set = interrupt_signals(); /* a signalfd would also receive the ignored ones */
    signal(SIGPIPE, SIG_IGN);
    if (signal_fd < 0) signal_fd = signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
    if (signal_fd < 0) return err_set(ERR_SYSTEM, "signalfd: %s", strerror(errno));
    sigprocmask(SIG_BLOCK, &set, NULL);
    return interrupt_check();
}

void supervisor_release_signals(void)
{
    sigset_t set = interrupt_signals();
    sigprocmask(SIG_UNBLOCK, &set, NULL);
    if (received_signal != 0) raise(received_signal);
    received_signal = 0;
}

err_t supervisor_open(const struct supervisor_config *config, struct supervisor *supervisor)
{
    memset(supervisor, 0, sizeof(*supervisor));
    supervisor->config = *config;
    supervisor->history.has_numeric_keys =
        !program_has(config->cluster.program.kind, SERVES_SESSIONS);
    err_t err = open_signal_fd();
    if (err == ERR_OK && config->listen)
        err = control_server_open(supervisor, config->cluster.name, &supervisor->control);
    if (err == ERR_OK) err = cluster_start(&config->cluster, &supervisor->cluster);
    if (err != ERR_OK) {
        if (supervisor->control != NULL) control_server_close(supervisor->control);
        return err;
    }
    supervisor->has_old_data = supervisor->cluster->directory.found.has_data;
    supervisor->history.has_old_values = supervisor->has_old_data;
    command_logger_begin(supervisor->cluster, config->options);

    struct trace_monitor_config monitor = { .log = config->log,
                                            .trace = config->trace,
                                            .topics = config->topics,
                                            .ignored = config->ignored,
                                            .on_event = on_trace_event,
                                            .on_violation = on_violation,
                                            .context = supervisor };
    live_record_open(&supervisor->clients, supervisor->cluster);
    supervisor->monitor = trace_monitor_open(supervisor->cluster, &monitor);
    supervisor->client = live_client_open(supervisor->cluster->region, SUPERVISOR,
                                          cluster_new_session(supervisor->cluster), &timeouts);
    live_client_watch_refusals(supervisor->client,
                               (struct refusal_watch){ live_record_refusal, supervisor });

    if (config->is_watched)
        supervisor->check = live_check_open(supervisor->has_old_data, supervisor->clients.record);
    supervisor->cluster->page.reads = config->is_watched ? READS_CHECKED : READS_AT_END;
    cluster_publish_page(supervisor->cluster);
    return ERR_OK;
}

static void deliver_results(struct supervisor *supervisor)
{
    struct client_result result;
    while (live_client_poll(supervisor->client, &result)) {
        struct peer_request *peer_request = result.tag;
        if (peer_request != NULL) peer_request->done(peer_request, &result);
    }
}

static void read_signals(struct supervisor *supervisor)
{
    struct signalfd_siginfo info;
    while (read(signal_fd, &info, sizeof(info)) == sizeof(info)) {
        supervisor->stop = true;
        received_signal = (int)info.ssi_signo;
    }
}

static nfds_t fill_poll_fds(struct supervisor *supervisor, struct pollfd *fds)
{
    /* control_server_poll expects the control socket's descriptors to come first */
    nfds_t count = 0;
    if (supervisor->control != NULL)
        count = (nfds_t)control_server_fds(supervisor->control, fds, FDS_MAX - PEER_MAX - OWN_FDS);
    fds[count++] = (struct pollfd){ .fd = signal_fd, .events = POLLIN };
    fds[count++] = (struct pollfd){ .fd = supervisor->cluster->eventfd, .events = POLLIN };
    fds[count++] = (struct pollfd){ .fd = event_log_fd(supervisor->config.log), .events = POLLOUT };
    for (uint32_t id = 1; id <= supervisor->cluster->peers; id++) {
        int pidfd = supervisor->cluster->children[id].pidfd;
        if (pidfd >= 0) fds[count++] = (struct pollfd){ .fd = pidfd, .events = POLLIN };
    }
    return count;
}

/* Pause all peers after a safety violation (SU2). */
static void pause_all_peers(struct supervisor *supervisor)
{
    supervisor->must_pause = false;
    cluster_halt(supervisor->cluster);
    log_conflict_describe(supervisor->cluster, &supervisor->cluster->page.first_violation);
    cluster_publish_page(supervisor->cluster);
    trace_monitor_poll(supervisor->monitor);
}

/* Measure how long this process was runnable but starved of CPU since the last wake-up. `sleep_ns`
 * is how long it intended to sleep. Time spent waiting for signals to take effect (SU1) does not
 * count. */
static void measure_starvation(struct supervisor *supervisor, uint64_t sleep_ns)
{
    uint64_t real_ns = real_now_ns(), cpu_ns = cpu_now_ns();
    uint64_t elapsed_ns = real_ns - supervisor->awake_real_ns;
    uint64_t waited_ns = supervisor->cluster->waited_ns;
    uint64_t expected_ns =
        sleep_ns + cpu_ns - supervisor->awake_cpu_ns + waited_ns - supervisor->awake_waited_ns;
    if (supervisor->awake_real_ns != 0 && elapsed_ns > expected_ns)
        supervisor->longest_starvation_ns =
            MAX_OF(supervisor->longest_starvation_ns, elapsed_ns - expected_ns);
    supervisor->awake_real_ns = real_ns;
    supervisor->awake_cpu_ns = cpu_ns;
    supervisor->awake_waited_ns = waited_ns;
}

static void watch_clock(struct supervisor *supervisor)
{
    uint64_t cluster_ns = cluster_now_ns(supervisor->cluster);
    if (cluster_ns != supervisor->clock_seen_ns) supervisor->clock_moved_ns = real_now_ns();
    supervisor->clock_seen_ns = cluster_ns;
}

static void update_brake(const struct supervisor *supervisor)
{
    struct load_brake *brake = load_get_brake(supervisor->load);
    for (uint32_t id = 1; id <= supervisor->cluster->peers; id++)
        load_brake_set_position(brake, id, trace_monitor_position(supervisor->monitor, id));

    const struct live_check *check = supervisor->check;
    load_brake_set_backlog(brake, check != NULL && live_check_has_backlog(check));
}

/* A typed write must find the clock slowed, and a command can suspend or end slow motion. So slow
 * motion is polled both before and after the commands. */
static void execute_commands(struct supervisor *supervisor, struct pollfd *fds, nfds_t count)
{
    if (supervisor->slow_motion != NULL) slow_motion_poll(supervisor->slow_motion);
    if (supervisor->control != NULL) control_server_poll(supervisor->control, fds, count);
    if (supervisor->slow_motion != NULL) slow_motion_poll(supervisor->slow_motion);
}

void supervisor_poll(struct supervisor *supervisor, uint64_t until_ns)
{
    struct pollfd fds[FDS_MAX];
    struct doorbell *doorbell = region_doorbell(supervisor->cluster->region, SUPERVISOR);
    nfds_t count = fill_poll_fds(supervisor, fds);
    uint64_t now_ns = real_now_ns();
    until_ns = MIN_OF(until_ns, now_ns + TRACE_INTERVAL_NS);
    until_ns = MIN_OF(until_ns, live_client_deadline(supervisor->client));
    bool can_sleep = doorbell_begin_sleep(doorbell, DOORBELL_POLLING);
    if (supervisor->control != NULL && control_server_is_busy(supervisor->control))
        can_sleep = false;
    uint64_t wait_ns = can_sleep && until_ns > now_ns ? until_ns - now_ns : 0;
    struct timespec timeout = { (time_t)(wait_ns / NS_PER_S), (long)(wait_ns % NS_PER_S) };
    int ready = ppoll(fds, count, &timeout, NULL);
    measure_starvation(supervisor, wait_ns);
    doorbell_end_sleep(doorbell);
    if (ready > 0) {
        uint64_t wakeups;
        ssize_t bytes = read(supervisor->cluster->eventfd, &wakeups, sizeof(wakeups));
        UNUSED(bytes); /* the read fails harmlessly if another descriptor woke us */
    }
    /* handle signals even after a failed poll, because they must always stop the cluster */
    read_signals(supervisor);
    watch_clock(supervisor);
    cluster_reap(supervisor->cluster);
    if (supervisor->load != NULL) load_poll(supervisor->load);
    deliver_results(supervisor);
    trace_monitor_poll(supervisor->monitor);
    live_verdict_poll(supervisor);
    if (supervisor->load != NULL) update_brake(supervisor);
    if (supervisor->load != NULL) history_file_trim(&supervisor->history, supervisor->load);
    if (supervisor->recorder.poll != NULL)
        supervisor->recorder.poll(supervisor->recorder.state, real_now_ns());
    if (supervisor->must_pause && !supervisor->config.runs_if_unsafe) pause_all_peers(supervisor);
    execute_commands(supervisor, fds, count);
}

void supervisor_close(struct supervisor *supervisor)
{
    if (supervisor->recorder.end != NULL) supervisor->recorder.end(supervisor->recorder.state);
    history_file_close(&supervisor->history);
    if (supervisor->check != NULL) live_check_close(supervisor->check);
    if (supervisor->load != NULL) load_close(supervisor->load);
    slow_motion_close(supervisor->slow_motion);
    live_client_close(supervisor->client);
    trace_monitor_close(supervisor->monitor);
    live_record_close(&supervisor->clients);
    cluster_stop(supervisor->cluster);
    if (supervisor->control != NULL) control_server_close(supervisor->control);
}
