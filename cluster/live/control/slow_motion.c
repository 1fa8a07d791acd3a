/* cluster/live/control/slow_motion.c - notes the last change and the budget, and sets the clock's
 * rate. */
#include "cluster/live/control/slow_motion.h"

#include "cluster/live/control/control_server.h"

#include <stdlib.h>
#include <sys/mman.h>

/* These are real times. The first one holds at the speed 1. */
#define SHOWN_TRIP_NS (750 * NS_PER_MS)
#define POLL_GAP_NS (50 * NS_PER_MS) /* a slow clock waits for a poll that is later than this */

#define MARGIN_NS NS_PER_MS       /* cluster time before a timeout that is already slow */
enum { SLOWEST_PPM = PPM / 500 }; /* at this rate, a message already takes five seconds */

/* The votes must get at least as much real time as the new leader's empty entry, which is shown
 * for three trips. The fastest votes return within two thirds of one trip. */
#define VOTE_TRIP_NS (2250 * NS_PER_MS)
#define EMPTY_ENTRY_TRIP_NS (500 * NS_PER_MS)
/* After a failed election, a candidate that cannot win shows nothing new. It is over within four
 * trips. */
#define REPEATED_VOTE_TRIP_NS (350 * NS_PER_MS)

/* The budget. Messages can cause each other forever, so a long change counts as several. */
enum { CHANGES_MAX = 5, CHANGE_TRIPS_MAX = 12 };

struct slow_motion {
    struct supervisor *supervisor;
    struct slow_motion_wishes *wishes;
    unsigned requests_seen;
    unsigned changes_shown; /* to their end, since the user's last action */
    uint64_t first_term;    /* of the first election since that action or the last leader; or 0 */
    bool has_clock; /* this module has set the clock's rate and stop, and not yet undone that */

    /* These are cluster times. */
    uint64_t begun_ns;   /* of the change that is being shown */
    uint64_t changed_ns; /* its last round trip begins then; 0 if there is no such change */
    uint64_t polled_ns;

    struct pace {
        uint64_t shown_trip_ns; /* replaces SHOWN_TRIP_NS during an election */
        uint64_t until_ns;      /* cluster time */
    } pace;
};

struct slow_motion_wishes *slow_motion_open(struct supervisor *supervisor)
{
    struct slow_motion *slow = xcalloc(1, sizeof(*slow));
    slow->supervisor = supervisor;
    slow->wishes = mmap(NULL, sizeof(*slow->wishes), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (slow->wishes == MAP_FAILED) check_out_of_memory();

    supervisor->slow_motion = slow;
    return slow->wishes;
}

void slow_motion_close(struct slow_motion *slow)
{
    if (slow != NULL) munmap(slow->wishes, sizeof(*slow->wishes));
    free(slow);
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

/* Return the running peers with which this one can exchange messages, and the peer itself. */
static peer_set reached_peers(const struct cluster *cluster, const struct cluster_view *view,
                              uint32_t peer)
{
    peer_set reached = view->alive & ~view->paused;
    for (uint32_t id = 1; id <= cluster->peers; id++) {
        bool is_cut_off = link_rule_blocks(&cluster->links.rule[peer][id]) ||
                          link_rule_blocks(&cluster->links.rule[id][peer]);
        if (id != peer && is_cut_off) reached &= ~peer_bit(id);
    }
    return reached;
}

static bool drops_all(const struct link_rule *rule, enum message_kind kind, bool is_granted)
{
    struct link_rule own =
        link_rule_for_message(rule, (struct message_label){ rpc_kind_of(kind, is_granted), "" });
    return link_rule_blocks(&own);
}

static bool can_get_vote(const struct cluster *cluster, uint32_t candidate, uint32_t voter)
{
    if (voter == candidate) return true;
    if (drops_all(&cluster->links.rule[candidate][voter], MESSAGE_VOTE_REQUEST, false))
        return false;
    if (drops_all(&cluster->links.rule[voter][candidate], MESSAGE_VOTE_REPLY, true)) return false;

    struct status_page own, other;
    bool knows_logs = cluster_read_status(cluster, candidate, &own) &&
                      cluster_read_status(cluster, voter, &other);
    return !knows_logs || !status_page_has_newer_log(&other, &own);
}

static void pace_election(struct slow_motion *slow, const struct trace_event *candidacy,
                          uint64_t trip_ns)
{
    const struct cluster *cluster = slow->supervisor->cluster;
    struct cluster_view view;
    cluster_get_view(cluster, &view);

    peer_set voters = reached_peers(cluster, &view, candidacy->self);
    if (!configuration_has_quorum(&view.configuration, voters)) return;
    if (slow->first_term == 0) slow->first_term = candidacy->term;

    for (uint32_t id = 1; id <= cluster->peers; id++)
        if (!can_get_vote(cluster, candidacy->self, id)) voters &= ~peer_bit(id);

    bool can_win = configuration_has_quorum(&view.configuration, voters);
    bool shows_votes =
        slow->pace.shown_trip_ns == VOTE_TRIP_NS && candidacy->time_ns < slow->pace.until_ns;
    if (can_win || candidacy->term == slow->first_term)
        slow->pace = (struct pace){ VOTE_TRIP_NS, candidacy->time_ns + 2 * trip_ns };
    else if (!shows_votes)
        slow->pace = (struct pace){ REPEATED_VOTE_TRIP_NS, candidacy->time_ns + 4 * trip_ns };
}

void slow_motion_see(struct slow_motion *slow, const struct trace_event *event)
{
    if (trace_has(event->kind, IS_ACTION) || event->kind == TRACE_TIMEOUT_FORCED) {
        slow->changes_shown = 0;
        slow->first_term = 0;
    }

    if (!slow_motion_shows(event)) return;

    /* A leader first probes a follower's log. Its entries arrive only after three trips. */
    const struct cluster *cluster = slow->supervisor->cluster;
    bool has_won = event->kind == TRACE_BECAME_LEADER;
    bool probes = has_won || event->kind == TRACE_BACKED_OFF;
    uint64_t trip_ns = find_trip_ns(cluster);
    slow->changed_ns = MAX_OF(slow->changed_ns, event->time_ns + (probes ? trip_ns : 0));

    if (has_won) {
        slow->pace = (struct pace){ EMPTY_ENTRY_TRIP_NS, event->time_ns + 3 * trip_ns };
        slow->first_term = 0;
    }
    if (event->kind == TRACE_BECAME_CANDIDATE) pace_election(slow, event, trip_ns);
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
        uint64_t shown_ns = now_ns < slow->pace.until_ns ? slow->pace.shown_trip_ns : SHOWN_TRIP_NS;

        /* the lower limit must not make a clock faster that is already slower (SM2) */
        rate_ppm = MAX_OF(rate_ppm * trip_ns / shown_ns, MIN_OF(rate_ppm, SLOWEST_PPM));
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

/* End the change if a round trip has passed without an event. Only then does it use up the budget,
 * so that the last change is also shown in full. */
static void follow_change(struct slow_motion *slow, uint64_t trip_ns)
{
    uint64_t now_ns = slow->polled_ns;
    bool has_ended = now_ns >= slow->changed_ns + 2 * trip_ns;
    bool is_long = now_ns >= slow->begun_ns + CHANGE_TRIPS_MAX * trip_ns;
    if (slow->changed_ns != 0 && !has_ended && !is_long) return;

    if (slow->changed_ns != 0 && slow->has_clock) slow->changes_shown++;
    slow->begun_ns = now_ns;
    if (has_ended) slow->changed_ns = 0;
}

void slow_motion_poll(struct slow_motion *slow)
{
    const struct cluster *cluster = slow->supervisor->cluster;
    struct clock_state clock;
    CHECK(clock_read(region_clock(cluster->region), &clock));

    uint64_t now_ns = clock_time_at(&clock, real_now_ns()), trip_ns = find_trip_ns(cluster);
    slow->polled_ns = now_ns;
    follow_change(slow, trip_ns);

    unsigned requests = atomic_load(&slow->wishes->requests);
    if (requests != slow->requests_seen) {
        slow->requests_seen = requests;
        slow->changes_shown = 0;
        slow->changed_ns = MAX_OF(slow->changed_ns, now_ns);
    }

    bool is_awaited = cluster->page.load_on != 0 ||
                      control_server_has_waiting(slow->supervisor->control,
                                                 atomic_load(&slow->wishes->dashboard));
    if (is_awaited) slow->changed_ns = 0;

    /* slow motion must not delay a waiting program, or the manual delivery of messages (SM1) */
    bool is_free = !is_awaited && cluster->page.holding == 0 && clock_chosen_rate(&clock) != 0;
    if (is_free && atomic_load(&slow->wishes->is_on) && slow->changes_shown < CHANGES_MAX)
        set_clock(slow, &clock, trip_ns);
    else release_clock(slow, &clock);
}
