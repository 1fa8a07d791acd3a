/* cluster/live/slow_motion.c - follows an election and a write, and sets the clock's rate. */
#include "cluster/live/slow_motion.h"

#include <stdlib.h>

/* These are real times. */
#define TRIP_NS (600 * NS_PER_MS)     /* the fastest message in flight takes this long */
#define SHOWN_MAX_NS (7 * NS_PER_S)   /* (SM2) */
#define PATIENCE_NS NS_PER_S          /* give up if no message of interest travels for this long */
#define EPILOGUE_NS (150 * NS_PER_MS) /* the last message has arrived, and a frame shows that */
#define POLL_GAP_NS (20 * NS_PER_MS)  /* the clock can run for this long without a poll */

/* These are cluster times. */
#define TIMER_LEAD_NS (40 * NS_PER_MS) /* begin this long before an election timer runs out */
#define TIMER_LAG_NS (5 * NS_PER_MS)   /* the peer may notice that so much later */
#define ADVANCE_MIN_NS NS_PER_MS       /* the clock may always advance this far between polls */
#define BROADCAST_NS NS_PER_MS         /* messages that are sent within this time belong together */

enum { IDLE_PPM = PPM / 10, SLOWEST_PPM = PPM / 1000 };

/* The progress of something that is being shown, in real time. A stopped clock does not count. */
struct showing {
    uint64_t total_ns;
    uint64_t quiet_ns; /* since the last of its messages was in flight */
};

struct election {
    peer_set candidates; /* empty if no election is being shown */
    uint32_t winner;     /* PEER_NONE until a candidate has won */
    uint64_t won_ns;
    uint64_t announced_ns; /* when the winner sent its first heartbeats, or TIME_NEVER */
    struct showing showing;
};

struct write {
    bool is_shown;
    uint32_t leader; /* the peer that has appended the entry, or PEER_NONE so far */
    uint64_t index;
    struct showing showing;
};

struct slow_motion {
    struct cluster *cluster;
    const struct slow_motion_wishes *wishes;
    unsigned writes_seen;
    struct election election;
    struct write write;
    /* for each peer, its elections that were shown and had no winner, since it last had a leader */
    uint32_t failures[PEER_MAX + 1];
    bool has_clock;     /* this module has set the clock's rate and stop, and not yet undone that */
    bool is_suspended;  /* the user has stopped the clock since then */
    bool has_slowed;    /* something is being shown, so that rate is a slow one */
    uint64_t began_ns;  /* cluster time at which the clock was slowed */
    uint64_t polled_ns; /* real time of the last poll */
};

struct slow_motion *slow_motion_open(struct cluster *cluster,
                                     const struct slow_motion_wishes *wishes)
{
    struct slow_motion *slow = xcalloc(1, sizeof(*slow));
    slow->cluster = cluster;
    slow->wishes = wishes;
    slow->polled_ns = real_now_ns();
    return slow;
}

void slow_motion_close(struct slow_motion *slow)
{
    free(slow);
}

/* ---- peers ---- */

/* Return false if the peer is dead, paused or still starting. */
static bool read_running(const struct cluster *cluster, uint32_t id, struct status_page *page)
{
    return cluster_peer_has_started(cluster, id) && !cluster->children[id].paused &&
           cluster_read_status(cluster, id, page);
}

/* Return the running peers that can exchange messages with peer `id`, including itself. */
static peer_set reachable_from(const struct cluster *cluster, uint32_t id)
{
    peer_set reachable = peer_bit(id);
    for (uint32_t other = 1; other <= cluster->peers; other++) {
        bool is_running = cluster_peer_is_alive(cluster, other) && !cluster->children[other].paused;
        bool is_linked = !link_rule_blocks(&cluster->links.rule[id][other]) &&
                         !link_rule_blocks(&cluster->links.rule[other][id]);
        if (is_running && is_linked) reachable |= peer_bit(other);
    }
    return reachable;
}

static bool reaches_quorum(const struct cluster *cluster, uint32_t id)
{
    struct status_page page;
    return read_running(cluster, id, &page) &&
           configuration_has_quorum(&page.configuration, reachable_from(cluster, id));
}

/* ---- elections ---- */

/* A peer that cannot reach a quorum campaigns forever, so only its first attempt is shown. Any
 * other peer gets a second one, which is usually the election after a split vote. */
static bool is_worth_showing(const struct slow_motion *slow, uint32_t candidate)
{
    return slow->failures[candidate] < (reaches_quorum(slow->cluster, candidate) ? 2 : 1);
}

/* Return the cluster time at which the next election timer runs out, or TIME_NEVER. Users' nodes
 * publish no timers, so their elections are shown from the candidacy on. */
static uint64_t next_timeout_ns(const struct slow_motion *slow, uint64_t now_ns)
{
    uint64_t next_ns = TIME_NEVER;
    struct status_page page;
    for (uint32_t id = 1; id <= slow->cluster->peers; id++) {
        if (!read_running(slow->cluster, id, &page)) continue;

        uint64_t due_ns = page.timer_deadline_ns;
        bool is_ahead = due_ns < next_ns && now_ns <= due_ns + TIMER_LAG_NS;
        bool is_voter = peer_in(configuration_voters(&page.configuration), id);
        if (is_ahead && is_voter && is_worth_showing(slow, id)) next_ns = due_ns;
    }
    return next_ns;
}

static void see_candidacy(struct slow_motion *slow, uint32_t candidate)
{
    struct election *election = &slow->election;
    if (!is_worth_showing(slow, candidate)) return;

    election->candidates |= peer_bit(candidate);
    election->winner = PEER_NONE;
    election->announced_ns = TIME_NEVER;
    election->showing.quiet_ns = 0;
}

/* Return true if a message in flight is part of the election: until a peer has won, any message of
 * a candidate, and afterwards only the winner's first heartbeats. */
static bool belongs_to_election(struct election *election, const struct held_message *message)
{
    if (election->winner == PEER_NONE)
        return peer_in(election->candidates, message->from) ||
               peer_in(election->candidates, message->to);
    if (message->from != election->winner || message->sent_at_ns < election->won_ns) return false;

    election->announced_ns = MIN_OF(election->announced_ns, message->sent_at_ns);
    return message->sent_at_ns <= election->announced_ns + BROADCAST_NS;
}

static bool is_election_over(const struct election *election)
{
    uint64_t wait_ns = election->announced_ns != TIME_NEVER ? EPILOGUE_NS : PATIENCE_NS;
    return election->showing.quiet_ns >= wait_ns || election->showing.total_ns >= SHOWN_MAX_NS;
}

static void end_election(struct slow_motion *slow)
{
    const struct cluster *cluster = slow->cluster;
    for (uint32_t id = 1; id <= cluster->peers && slow->election.winner == PEER_NONE; id++) {
        if (!peer_in(slow->election.candidates, id)) continue;

        /* the other peers of a minority would only repeat what was just shown */
        peer_set minority = reaches_quorum(cluster, id) ? 0 : reachable_from(cluster, id);
        slow->failures[id]++;
        for (uint32_t other = 1; other <= cluster->peers; other++)
            if (peer_in(minority, other)) slow->failures[other] = 1;
    }
    slow->election = (struct election){ 0 };
}

/* ---- writes ---- */

/* Return true if each peer that the leader reaches knows that the entry is committed. */
static bool is_commit_known(const struct cluster *cluster, const struct write *write)
{
    struct status_page page;
    if (!read_running(cluster, write->leader, &page)) return false;

    peer_set members = configuration_members(&page.configuration);
    peer_set followers = reachable_from(cluster, write->leader) & members;
    for (uint32_t id = 1; id <= cluster->peers; id++)
        if (peer_in(followers, id) && read_running(cluster, id, &page) &&
            page.commit_index < write->index)
            return false;
    return true;
}

static bool is_write_over(const struct cluster *cluster, const struct write *write)
{
    bool can_commit = write->leader != PEER_NONE && reaches_quorum(cluster, write->leader);
    if (!can_commit) return write->showing.total_ns >= PATIENCE_NS + TRIP_NS;
    return is_commit_known(cluster, write) || write->showing.total_ns >= SHOWN_MAX_NS;
}

/* ---- events ---- */

void slow_motion_see(struct slow_motion *slow, const struct trace_event *event)
{
    uint32_t peer = event->self;
    if (peer == PEER_NONE || peer > slow->cluster->peers) return;

    switch (event->kind) {
    case TRACE_BECAME_PRE_CANDIDATE:
    case TRACE_BECAME_CANDIDATE: see_candidacy(slow, peer); break;
    case TRACE_BECAME_LEADER:
        slow->election.winner = peer;
        slow->election.won_ns = event->time_ns;
        slow->election.showing.quiet_ns = 0;

        /* not all users' nodes report their leader, so count every peer that this one reaches */
        for (uint32_t id = 1; id <= slow->cluster->peers; id++)
            if (peer_in(reachable_from(slow->cluster, peer), id)) slow->failures[id] = 0;
        break;
    case TRACE_LEADER_KNOWN: slow->failures[peer] = 0; break;
    case TRACE_PROPOSED:
        if (slow->write.leader != PEER_NONE) break;
        slow->write.leader = peer;
        slow->write.index = event->last_index;
        break;
    default: break;
    }
}

/* ---- the clock ---- */

struct traffic {
    uint64_t shortest_ns; /* the shortest trip of a message in flight, or TIME_NEVER */
    bool is_of_election;  /* one of the messages is part of the election */
};

/* Look at the messages in flight. Each receiver holds them until their delay has passed. */
static struct traffic read_traffic(struct slow_motion *slow)
{
    const struct cluster *cluster = slow->cluster;
    struct traffic traffic = { .shortest_ns = TIME_NEVER };
    struct status_page page;
    struct held_message message;

    for (uint32_t id = 1; id <= cluster->peers; id++) {
        if (!read_running(cluster, id, &page)) continue;

        for (uint32_t slot = 0; slot < HELD_SLOTS; slot++) {
            const struct latch *latch = region_held_message(cluster->region, id, slot);
            if (!latch_read(latch, &message, HELD_MESSAGE_WORDS, NULL)) continue;

            /* the viewer has missed the part of a trip before the clock was slowed */
            uint64_t start_ns = MAX_OF(message.sent_at_ns, slow->began_ns);
            bool is_in_flight =
                message.deliver_at_ns > start_ns && message.deliver_at_ns != TIME_NEVER;
            if (!is_in_flight || message.from > PEER_MAX) continue;

            bool is_of_election = belongs_to_election(&slow->election, &message);
            if (!is_of_election && message.sent_at_ns < slow->began_ns) continue;

            traffic.shortest_ns = MIN_OF(traffic.shortest_ns, message.deliver_at_ns - start_ns);
            traffic.is_of_election |= is_of_election;
        }
    }
    return traffic;
}

static void slow_down(struct slow_motion *slow, struct traffic traffic, uint64_t now_ns)
{
    uint64_t rate_ppm = IDLE_PPM, advance_ns = ADVANCE_MIN_NS;
    if (traffic.shortest_ns != TIME_NEVER) {
        rate_ppm = MAX_OF(MIN_OF(traffic.shortest_ns, TRIP_NS) * PPM / TRIP_NS, SLOWEST_PPM);
        advance_ns = MAX_OF(POLL_GAP_NS * rate_ppm / PPM, ADVANCE_MIN_NS);
    }

    clock_slow_down(region_clock(slow->cluster->region), real_now_ns(), rate_ppm,
                    now_ns + advance_ns);
    cluster_wake_all(slow->cluster);
    slow->has_clock = slow->has_slowed = true;
}

/* Run at full speed, but only until slow motion must begin for the timer that runs out at
 * `timeout_ns`. On a busy machine, the next poll could otherwise come after the whole election. */
static void run_until(struct slow_motion *slow, uint64_t timeout_ns,
                      const struct clock_state *clock)
{
    uint64_t stop_ns = timeout_ns == TIME_NEVER ? 0 : timeout_ns - TIMER_LEAD_NS;
    clock_slow_down(region_clock(slow->cluster->region), real_now_ns(), PPM, stop_ns);

    /* a peer does not wake up by itself for a deadline that was beyond the old stop */
    if (stop_ns != clock->stop_ns || clock->rate_ppm != PPM) cluster_wake_all(slow->cluster);
    slow->has_clock = true;
    slow->has_slowed = false;
}

/* Forget what is being shown, and let the clock run at the user's own rate. */
static void end_slow_motion(struct slow_motion *slow, const struct clock_state *clock)
{
    slow->election = (struct election){ 0 };
    slow->write = (struct write){ 0 };
    if (!slow->has_clock) return;

    struct cluster *cluster = slow->cluster;
    slow->has_clock = slow->has_slowed = false;
    clock_stop_at(region_clock(cluster->region), real_now_ns(), 0);
    cluster_set_clock_rate(cluster, clock_chosen_rate(clock));
}

/* Add the time since the last poll to what is being shown, and end what is over. */
static void follow(struct slow_motion *slow, struct traffic traffic, uint64_t passed_ns)
{
    struct election *election = &slow->election;
    if (election->candidates != 0) {
        election->showing.total_ns += passed_ns;
        election->showing.quiet_ns += passed_ns;
        if (traffic.is_of_election) election->showing.quiet_ns = 0;
        if (is_election_over(election)) end_election(slow);
    }

    struct write *write = &slow->write;
    if (write->is_shown) {
        write->showing.total_ns += passed_ns;
        if (is_write_over(slow->cluster, write)) *write = (struct write){ 0 };
    }
}

void slow_motion_poll(struct slow_motion *slow)
{
    const struct cluster *cluster = slow->cluster;
    uint64_t real_ns = real_now_ns();
    uint64_t passed_ns = MIN_OF(real_ns - slow->polled_ns, 5 * POLL_GAP_NS);
    struct clock_state clock;
    CHECK(clock_read(region_clock(cluster->region), &clock));
    slow->polled_ns = real_ns;

    unsigned writes = atomic_load(&slow->wishes->writes);
    if (writes != slow->writes_seen) slow->write = (struct write){ .is_shown = true };
    slow->writes_seen = writes;

    /* A stopped clock only suspends slow motion. Any other rate that the user sets ends it. */
    uint64_t chosen_ppm = clock_chosen_rate(&clock);
    bool is_overruled =
        slow->has_slowed && !slow->is_suspended && clock.chosen_ppm == 0 && chosen_ppm != 0;
    bool is_allowed = atomic_load(&slow->wishes->is_on) && cluster->page.load_on == 0 &&
                      cluster->page.holding == 0 && (chosen_ppm == PPM || chosen_ppm == 0);
    slow->is_suspended = chosen_ppm == 0;
    if (is_overruled || !is_allowed) { /* (SM1) */
        end_slow_motion(slow, &clock);
        return;
    }
    if (slow->is_suspended) return;

    uint64_t now_ns = clock_time_at(&clock, real_ns);
    uint64_t timeout_ns = next_timeout_ns(slow, now_ns);
    bool is_due = timeout_ns <= now_ns + TIMER_LEAD_NS;
    if (!slow->has_slowed) slow->began_ns = now_ns;
    if (!is_due && slow->election.candidates == 0 && !slow->write.is_shown) {
        run_until(slow, timeout_ns, &clock);
        return;
    }

    struct traffic traffic = read_traffic(slow);
    slow_down(slow, traffic, now_ns);
    follow(slow, traffic, passed_ns);
}
