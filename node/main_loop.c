/* node/main_loop.c - the main loop of a live peer. Each iteration reads the control page, takes a
 * turn, publishes the state and sleeps. */
#include "node/main_loop.h"

#include "base/exit_code.h"
#include "base/last_error.h"
#include "base/rng.h"
#include "node/network/ring_net.h"
#include "node/preview.h"
#include "node/storage/snapshot_store.h"

#include <malloc.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

/* a busy peer publishes its state at this interval, and always before it sleeps */
static const uint64_t PUBLISH_NS = NS_PER_MS;
/* Without a sync, several small batches let the client, the leader and the followers work at the
 * same time. Each batch costs a message to every follower, so its size grows with the cluster. */
enum { UNSYNCED_PACKETS_PER_PROCESS = 64 };

struct main_loop {
    const struct main_loop_config *config;
    struct region *region;
    struct ring_net *net;
    struct disk journal;
    struct peer peer;
    struct control_page control_page;
    uint64_t control_page_version;
    bool has_run_commands;
    struct clock_view clock; /* converts real time to cluster time */
    struct clock_state skew; /* converts cluster time to the peer's own time */
    uint64_t peer_ns;        /* the latest reading of the peer's own time */
    uint64_t lead_ns;        /* how far `skew` is ahead of the control page's clock */
    uint64_t published_ns;
    uint64_t turn_ns;          /* cluster time at which the current turn began */
    uint32_t events_published; /* number of events published in the current turn */
    struct status_page page;
    struct read_progress progress;
    uint64_t start_bytes; /* number of bytes read from disk during startup */
    /* errno that fail-disk makes disk writes return, or 0 if they succeed */
    _Atomic int disk_errno;
    struct previewer previewer;
};

/* ---- time ---- */

static uint64_t peer_time(struct main_loop *loop, uint64_t cluster_ns)
{
    loop->peer_ns = clock_time_at(&loop->skew, cluster_ns);
    return loop->peer_ns;
}

/* The peer may have read its clock at the old rate after the change. Its time must not go back. */
static void set_skew(struct main_loop *loop, struct clock_state skew, uint64_t cluster_ns)
{
    if (skew.rate_ppm > CLOCK_RATE_MAX) return;

    uint64_t page_ns = clock_time_at(&skew, cluster_ns);
    if (page_ns + loop->lead_ns < loop->peer_ns) loop->lead_ns = loop->peer_ns - page_ns;

    loop->skew = skew;
    loop->skew.base_ns += loop->lead_ns;
}

static uint64_t read_clock(void *context)
{
    struct main_loop *loop = context;
    return peer_time(loop, clock_now(&loop->clock, real_now_ns()));
}

/* Convert the end of a lease to cluster time; 0 stands for no lease. */
static uint64_t lease_cluster_time(const struct main_loop *loop, uint64_t end_ns)
{
    return end_ns == 0 ? 0 : clock_when(&loop->skew, end_ns);
}

/* Return true if the page has changed since the last call. */
static bool read_control_page(struct main_loop *loop, uint64_t cluster_ns)
{
    const struct latch *latch = region_control_page(loop->region, loop->config->self);
    if (latch_version(latch) == loop->control_page_version) return false;
    struct control_page control_page;
    if (!latch_read(latch, &control_page, CONTROL_PAGE_WORDS, &loop->control_page_version))
        return false;

    set_skew(loop, control_page_clock(&control_page), cluster_ns);
    loop->control_page = control_page;
    loop->disk_errno = (int)control_page.fail_disk;
    return true;
}

/* ---- publishing ---- */

static void publish_log(struct status_page *page, const struct raft *raft)
{
    status_page_set_runs(page, raft->log.runs, raft->log.count);
    memset(page->followers, 0, sizeof(page->followers));
    for (uint32_t id = 1; id <= raft->config.slots && raft->role == LEADER; id++)
        page->followers[id] = (struct follower_progress){ raft->followers[id].next_index,
                                                          raft->followers[id].match_index };
}

/* Publish the peer's state. Return the real time at which the next call is due, even if the peer
 * stays idle. */
static uint64_t publish(struct main_loop *loop, uint64_t real_ns)
{
    const struct peer *peer = &loop->peer;
    const struct raft *raft = &peer->raft;
    struct status_page *page = &loop->page;
    struct entry_id last = log_last(&raft->log);
    loop->published_ns = real_ns;
    page->published_ns = real_ns;
    page->cluster_ns = loop->turn_ns;
    page->incarnation = loop->config->incarnation;
    page->start_bytes = 0;
    page->role = raft->role;
    page->term = raft->current_term;
    page->voted_for = raft->voted_for;
    page->leader = raft->leader;
    page->votes = raft->votes;
    page->configuration = raft->configuration;
    page->first_index = raft->log.first_index;
    page->base_term = raft->log.base_term;
    page->last_index = last.index;
    page->last_term = last.term;
    page->durable_index = raft->durable_index;
    page->commit_index = raft->commit_index;
    page->last_applied = raft->last_applied;
    page->state_hash = peer->applied_sum.hash;
    page->log_bytes = peer_log_bytes(peer);
    page->timer_started_ns = clock_when(&loop->skew, raft->timer_started_ns);
    page->timer_deadline_ns = clock_when(&loop->skew, raft->election_deadline_ns);
    page->disk_errno = (uint32_t)peer->disk_errno;
    page->snapshot_errno = (uint32_t)peer->snapshot_errno;
    page->disk_writes = peer->disk_writes;
    page->disk_ns = peer->disk_ns;
    page->proposals = peer->proposals;
    page->answers = peer->answers;
    page->heartbeat_deadline_ns = clock_when(&loop->skew, raft->heartbeat_deadline_ns);
    page->lease_end_ns = lease_cluster_time(loop, raft_lease_end(raft));
    page->transfer_target = raft->transfer.target;
    page->held = ring_net_held_count(loop->net);
    page->manual_done = ring_net_commands_done(loop->net);
    publish_log(page, raft);
    latch_write(region_status_page(loop->region, loop->config->self), page, STATUS_PAGE_WORDS);
    return preview_publish(&loop->previewer, peer,
                           region_preview_page(loop->region, loop->config->self), real_ns);
}

/* Publish the current turn's events that have not been published yet (see U4 in node/peer.h). */
static void publish_events(struct main_loop *loop)
{
    const struct update *update = &loop->peer.update;
    if (loop->events_published < update->trace_count && peer_has_unsaved_state(&loop->peer))
        ring_net_trace(loop->net, peer_writing_event(&loop->peer));
    for (; loop->events_published < update->trace_count; loop->events_published++) {
        struct trace_event traced = update->trace[loop->events_published];
        if (traced.kind == TRACE_STARTED) traced.incarnation = (uint32_t)loop->config->incarnation;
        if (traced.kind == TRACE_TIMER_RESET) {
            traced.deadline_ns = clock_when(&loop->skew, traced.deadline_ns);
            traced.reset_ns = clock_when(&loop->skew, traced.reset_ns);
        }
        if (traced.kind == TRACE_LEASE)
            traced.deadline_ns = lease_cluster_time(loop, traced.deadline_ns);
        ring_net_trace(loop->net, traced);
    }
}

/* Publish how much data the peer has read during startup. Until startup is complete, the page still
 * shows the previous incarnation's log. */
static void publish_startup_progress(void *context, uint64_t bytes)
{
    struct main_loop *loop = context;
    struct status_page *page = &loop->page;
    struct latch *latch = region_status_page(loop->region, loop->config->self);
    if (loop->published_ns != 0) return; /* startup is already complete */
    if (loop->start_bytes == 0) latch_read(latch, page, STATUS_PAGE_WORDS, NULL);
    page->start_bytes = loop->start_bytes += bytes;
    page->role = FOLLOWER;
    page->leader = PEER_NONE;
    page->votes = 0;
    latch_write(latch, page, STATUS_PAGE_WORDS);
}

/* Report what the journal holds. The peer cannot report this itself, because an injected bug may
 * alter its writes. */
static void report_disk(struct main_loop *loop, uint64_t term, uint32_t vote)
{
    loop->page.has_disk_state = 1;
    loop->page.disk_term = term;
    loop->page.disk_vote = vote;
    ring_net_trace(loop->net, (struct trace_event){ .kind = TRACE_ON_DISK,
                                                    .self = (uint8_t)loop->config->self,
                                                    .other = (uint8_t)vote,
                                                    .term = term });
}

/* Write to the journal. Inject a delay or an error if the control page asks for one. */
static err_t write_to_disk(void *state, const struct disk_save *save, int *error)
{
    struct main_loop *loop = state;
    uint64_t start_ns = real_now_ns();
    if (loop->control_page.slow_disk_ns > 0) {
        /* publish the events now, because a slow write delays the end of the turn */
        publish_events(loop);
        publish(loop, start_ns);
        struct timespec wait = { (time_t)(loop->control_page.slow_disk_ns / NS_PER_S),
                                 (long)(loop->control_page.slow_disk_ns % NS_PER_S) };
        nanosleep(&wait, NULL);
    }
    *error = loop->disk_errno;
    if (*error != 0) {
        return err_set(ERR_STORAGE, "disk write failed because of fail-disk (errno %d)", *error);
    }
    err_t err = loop->journal.write(loop->journal.state, save, error);
    loop->peer.disk_ns += real_now_ns() - start_ns;
    if (err == ERR_OK && save->has_term_and_vote) report_disk(loop, save->term, save->voted_for);
    return err;
}

/* Wake the peer. The snapshot thread calls this when it has finished a job. */
static void wake_peer(void *context)
{
    const struct main_loop *loop = context;
    doorbell_ring(region_doorbell(loop->region, loop->config->self), -1);
}

static bool reach_crash_point(void *context, enum crash_point point)
{
    struct main_loop *loop = context;
    struct control_page latest;
    if (loop->control_page.crash_point != (uint64_t)point) return false;
    /* `kill ... off` may have canceled the kill during this turn, because a write can be slow */
    if (latch_read(region_control_page(loop->region, loop->config->self), &latest,
                   CONTROL_PAGE_WORDS, NULL) &&
        latest.crash_point != (uint64_t)point)
        return false;

    /* as in the simulator, publish this turn's events if the state they report is on disk */
    if (point == CRASH_AFTER_WRITE || !peer_has_unsaved_state(&loop->peer)) publish_events(loop);
    raise(SIGKILL);
    return true;
}

/* ---- startup and shutdown ---- */

/* Print the error, which the supervisor shows as the reason for the peer's death. */
static int exit_code_for(const struct main_loop *loop, err_t err)
{
    last_error_report(loop->config->self, "%s", err_context());
    return err == ERR_STORAGE || err == ERR_CORRUPT ? PEER_EXIT_DAMAGED : MAIN_LOOP_FAILED;
}

static void stop_for_damage(void *context)
{
    _exit(exit_code_for(context, ERR_STORAGE));
}

/* Write an empty transaction, so that all earlier copies of the log are below the mark that the
 * supervisor saves at the start. A peer with a full disk must still start. */
static void outdate_copies(const struct disk *journal)
{
    static const struct entry none;
    int error;
    if (journal->write(journal->state, &(struct disk_save){ .entries = &none }, &error) != ERR_OK)
        fprintf(stderr, "ringside: %s\n", err_context());
}

static err_t main_loop_open(struct main_loop *loop)
{
    const struct main_loop_config *config = loop->config;
    struct store_config store = config->store;
    loop->progress = (struct read_progress){ publish_startup_progress, loop };
    store.progress = &loop->progress;
    store.snapshot_errno = &loop->disk_errno;
    loop->region = config->region;
    loop->clock.latch = region_clock(config->region);
    loop->skew = (struct clock_state){ .rate_ppm = PPM };
    err_t err = region_protect(config->region, config->self);
    if (err != ERR_OK) return err;
    if ((err = journal_open(&store, &loop->journal)) != ERR_OK) return err;
    loop->net = ring_net_open(config->region, config->self, config->supervisor_eventfd);
    struct disk disk = loop->journal;
    disk.write = write_to_disk;
    disk.write_state = loop;
    struct net net = ring_net_interface(loop->net);
    struct peer_config peer = config->peer;
    if (!store.durable) peer.turn_packets = UNSYNCED_PACKETS_PER_PROCESS * (peer.raft.slots + 1);
    peer.on_damage = (struct damage_handler){ stop_for_damage, loop };
    err = snapshot_store_open(&store, wake_peer, loop, &peer.snapshots);
    if (err != ERR_OK) return err;
    if (config->wrap != NULL) config->wrap(config->wrap_context, &loop->peer, &disk, &net, &peer);
    uint64_t now_ns = loop->turn_ns = clock_now(&loop->clock, real_now_ns());
    read_control_page(loop, now_ns);
    ring_net_begin_turn(loop->net, now_ns);
    err = peer_open(&loop->peer, &peer, &disk, &net, peer_time(loop, now_ns), config->random);
    if (err != ERR_OK) return err;
    if (store.mark != NULL) outdate_copies(&loop->journal);
    loop->peer.on_crash_point = reach_crash_point;
    loop->peer.read_clock = read_clock;
    loop->peer.context = loop;
    preview_open(&loop->previewer, &loop->peer);
    publish_events(loop);
    report_disk(loop, loop->peer.disk_term, loop->peer.disk_vote);
    publish(loop, real_now_ns());
    return ERR_OK;
}

/* Return true while disk writes fail. In this state the peer receives nothing, and only waits for
 * the next attempt (see U3 in node/peer.h). */
static bool is_disk_failing(const struct main_loop *loop)
{
    return loop->peer.disk_errno != 0;
}

/* Return the real time at which the next turn is due: when the peer's own clock reaches `due_ns`,
 * or when a held message is due. */
static uint64_t next_wake_time(const struct main_loop *loop, uint64_t due_ns)
{
    uint64_t cluster_ns = clock_when(&loop->skew, due_ns);
    if (!is_disk_failing(loop)) cluster_ns = MIN_OF(cluster_ns, ring_net_deadline(loop->net));
    return clock_when(&loop->clock.state, cluster_ns);
}

int main_loop_run(const struct main_loop_config *config)
{
    malloc_trim(0); /* release memory that the supervisor had freed before the fork */
    struct main_loop *loop = xcalloc(1, sizeof(*loop));
    loop->config = config;
    err_t err = main_loop_open(loop);
    if (err != ERR_OK) return exit_code_for(loop, err);

    struct rng rng = { config->random };
    for (;;) {
        ring_net_listen(loop->net);
        uint64_t now_ns;
        /* the turn's events must not have an earlier time than a command that affects them */
        do now_ns = loop->turn_ns = clock_now(&loop->clock, real_now_ns());
        while (read_control_page(loop, now_ns));
        ring_net_begin_turn(loop->net, now_ns);
        ring_net_execute_commands(loop->net, &loop->control_page, !loop->has_run_commands);
        loop->has_run_commands = true;
        loop->events_published = 0;
        uint64_t due_ns = peer_turn(&loop->peer, peer_time(loop, now_ns), rng_next(&rng));
        publish_events(loop);
        uint64_t real_ns = real_now_ns(),
                 wake_ns = due_ns == 0 ? real_ns : next_wake_time(loop, due_ns);
        if (wake_ns > real_ns || real_ns - loop->published_ns > PUBLISH_NS)
            wake_ns = MIN_OF(wake_ns, publish(loop, real_ns));
        if (wake_ns <= real_ns) continue;
        ring_net_sleep(loop->net, wake_ns);
    }
}
