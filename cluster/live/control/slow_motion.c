/* cluster/live/control/slow_motion.c - notes the last change and the budget, and sets the clock's
 * rate. */
#include "cluster/live/control/slow_motion.h"

#include "cluster/live/control/control_server.h"

#include <stdlib.h>
#include <sys/mman.h>

/* These are real times. The first two hold at the speed 1. */
#define SHOWN_TRIP_NS (750 * NS_PER_MS)
#define BUDGET_NS (10 * SHOWN_TRIP_NS)
#define POLL_GAP_NS (50 * NS_PER_MS) /* a slow clock waits for a poll that is later than this */

#define MARGIN_NS NS_PER_MS       /* cluster time before a timeout that is already slow */
enum { SLOWEST_PPM = PPM / 500 }; /* at this rate, a message already takes five seconds */

struct slow_motion {
    struct supervisor *supervisor;
    struct slow_motion_wishes *wishes;
    unsigned requests_seen;
    uint64_t spent_ns; /* of the budget */
    bool has_clock;    /* this module has set the clock's rate and stop, and not yet undone that */

    /* These are cluster times. */
    uint64_t changed_ns; /* of the change that is being shown, or 0 */
    uint64_t polled_ns;
};

struct slow_motion_wishes *slow_motion_open(struct supervisor *supervisor)
{
    struct slow_motion *slow = xcalloc(1, sizeof(*slow));
    slow->supervisor = supervisor;
    slow->wishes = mmap(NULL, sizeof(*slow->wishes), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    CHECK(slow->wishes != MAP_FAILED);

    supervisor->slow_motion = slow;
    return slow->wishes;
}

void slow_motion_close(struct slow_motion *slow)
{
    if (slow != NULL) munmap(slow->wishes, sizeof(*slow->wishes));
    free(slow);
}

void slow_motion_see(struct slow_motion *slow, const struct trace_event *event)
{
    if (trace_has(event->kind, IS_ACTION) || event->kind == TRACE_TIMEOUT_FORCED)
        slow->spent_ns = 0;

    if (slow_motion_shows(event)) slow->changed_ns = MAX_OF(slow->changed_ns, event->time_ns);
}

/* Return the longest trip of a message on the fastest link, in cluster time. */
static uint64_t find_trip_ns(const struct cluster *cluster)
{
    uint64_t usual_ns = cluster->config.settings.latency_max_ns, trip_ns = SHOWN_TRIP_NS;
    for (uint32_t from = 1; from <= cluster->peers; from++)
        for (uint32_t to = 1; to <= cluster->peers; to++)
            if (from != to)
                trip_ns =
                    MIN_OF(trip_ns, MAX_OF(cluster->links.rule[from][to].delay_max_ns, usual_ns));
    return MAX_OF(trip_ns, NS_PER_MS);
}

/* Return the cluster time at which the next election timer runs out, or TIME_NEVER. Users' nodes
 * publish no timers, so their elections are shown from the candidacy on. */
static uint64_t next_timeout_ns(const struct cluster *cluster, uint64_t since_ns)
{
    uint64_t next_ns = TIME_NEVER;
    struct status_page page;
    for (uint32_t id = 1; id <= cluster->peers; id++) {
        bool is_running = cluster_peer_has_started(cluster, id) && !cluster->children[id].paused;
        if (!is_running || !cluster_read_status(cluster, id, &page)) continue;

        bool is_voter = peer_in(configuration_voters(&page.configuration), id);
        if (is_voter && page.timer_deadline_ns > since_ns)
            next_ns = MIN_OF(next_ns, page.timer_deadline_ns);
    }
    return next_ns;
}

/* Slow the clock if something changes or is about to. Otherwise, let it run up to the next timeout.
 * On a busy machine, the next poll could come after the whole election. */
static void set_clock(struct slow_motion *slow, const struct clock_state *clock, uint64_t trip_ns)
{
    struct cluster *cluster = slow->supervisor->cluster;
    uint64_t now_ns = slow->polled_ns, rate_ppm = clock_chosen_rate(clock);
    uint64_t timeout_ns = next_timeout_ns(cluster, now_ns - MIN_OF(trip_ns, now_ns));
    uint64_t stop_ns = timeout_ns == TIME_NEVER ? 0 : timeout_ns - MARGIN_NS;

    if (slow->changed_ns != 0 || timeout_ns <= now_ns + MARGIN_NS) {
        /* the lower limit must not make a clock faster that is already slower (SM2) */
        rate_ppm = MAX_OF(rate_ppm * trip_ns / SHOWN_TRIP_NS, MIN_OF(rate_ppm, SLOWEST_PPM));
        stop_ns = now_ns + POLL_GAP_NS * rate_ppm / PPM;
    }
    clock_slow_down(region_clock(cluster->region), real_now_ns(), rate_ppm, stop_ns);
    slow->has_clock = true;

    /* a peer does not wake up by itself for a deadline that was beyond the old stop */
    if (stop_ns != clock->stop_ns || rate_ppm != clock->rate_ppm) cluster_wake_all(cluster);
}

static void release_clock(struct slow_motion *slow, const struct clock_state *clock)
{
    struct cluster *cluster = slow->supervisor->cluster;
    if (!slow->has_clock) return;

    slow->has_clock = false;
    clock_stop_at(region_clock(cluster->region), real_now_ns(), 0);
    cluster_set_clock_rate(cluster, clock_chosen_rate(clock));
}

void slow_motion_poll(struct slow_motion *slow)
{
    const struct cluster *cluster = slow->supervisor->cluster;
    struct clock_state clock;
    CHECK(clock_read(region_clock(cluster->region), &clock));

    uint64_t now_ns = clock_time_at(&clock, real_now_ns()), trip_ns = find_trip_ns(cluster);
    if (clock_is_slow_motion(&clock))
        slow->spent_ns += MIN_OF(now_ns - slow->polled_ns, trip_ns) * SHOWN_TRIP_NS / trip_ns;
    slow->polled_ns = now_ns;

    unsigned requests = atomic_load(&slow->wishes->requests);
    if (requests != slow->requests_seen) {
        slow->requests_seen = requests;
        slow->spent_ns = 0;
        slow->changed_ns = now_ns;
    }

    bool is_awaited = cluster->page.load_on != 0 ||
                      control_server_has_waiting(slow->supervisor->control,
                                                 atomic_load(&slow->wishes->dashboard));
    if (is_awaited || now_ns >= slow->changed_ns + 2 * trip_ns) slow->changed_ns = 0;

    /* slow motion must not delay a waiting program, or the manual delivery of messages (SM1) */
    bool is_free = !is_awaited && cluster->page.holding == 0 && clock_chosen_rate(&clock) != 0;
    if (is_free && atomic_load(&slow->wishes->is_on) && slow->spent_ns < BUDGET_NS)
        set_clock(slow, &clock, trip_ns);
    else release_clock(slow, &clock);
}
