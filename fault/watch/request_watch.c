/* fault/watch/request_watch.c - looks for the effects of requests in the state of the peers. */
#include "fault/watch/request_watch.h"

#include "base/raft/time_scale.h"
#include "fault/change_order.h"
#include "fault/expect/tallies.h"

#include <stdlib.h>

/* These times are for the usual election timeout. */
#define REACTION_NS (200 * NS_PER_MS) /* a correct peer may need this long to act on a request */
#define HEALTHY_TRANSFER_NS NS_PER_S
#define TIMER_NS (500 * NS_PER_MS)
#define SNAPSHOT_NS (2 * NS_PER_S)

enum effect_kind {
    EFFECT_TRANSFER,
    EFFECT_SNAPSHOT,
    EFFECT_CHANGE,
    EFFECT_DISK_ERROR,
    EFFECT_SLOW_WRITE,
    EFFECT_ELECTION,
    EFFECT_HEARTBEAT,
    EFFECT_NONE
};

/* All requests of one step for the same peers. Repetitions of an open request share its outcome. */
struct watched_request {
    const struct step *step;
    enum effect_kind kind;
    peer_set peers;
    uint64_t outcomes[REQUEST_OPEN + 1]; /* how many requests have each */
    bool has_missed_healthy; /* a transfer has failed on an idle cluster without faults (RW3) */
    const char *lack;        /* see request_watch_lack() */

    /* the open request */
    uint64_t term;              /* of the newest leader before it */
    peer_set witnesses;         /* the peers that were running before it */
    uint64_t due_ns, expiry_ns; /* (RW1) and (RW2); the second can be TIME_NEVER */
    bool is_overdue, is_claimed, is_healthy, is_faultless;
    uint64_t stored;               /* see sum_stored(), before it */
    uint64_t tallies[TALLY_COUNT]; /* of its peers, before it */
    uint64_t messages;             /* see count_timer_messages() */
};

static bool has_grown(const struct request_watch *watch, const struct watched_request *request,
                      enum tally tally)
{
    return event_tally_sum(&watch->events->tally, tally, request->peers) > request->tallies[tally];
}

/* ---- transfers ---- */

static bool can_transfer(const struct sent_command *sent)
{
    const struct expect_view *view = sent->before;
    uint32_t leader = sent->receiver;
    if (!peer_in(view->live, leader) || view->peer[leader].role != LEADER) return false;

    const struct configuration *configuration = &view->peer[leader].configuration;
    peer_set followers = 0;
    for (uint32_t id = 1; id <= view->slots; id++)
        if (peer_in(view->reaches[leader], id) && view->peer[id].leader == leader && id != leader)
            followers |= peer_bit(id);

    return (sent->peers & followers & configuration->voters) != 0 &&
           configuration_has_quorum(configuration, followers | peer_bit(leader));
}

/* Return true if the cluster has been left alone, and all members have the leader's log (RW3). */
static bool is_healthy(const struct request_watch *watch, const struct sent_command *sent)
{
    const struct expect_view *view = sent->before;
    uint64_t idle_ns = MAX_OF(sent->idle_ns, watch->command_ns);
    bool has_settled =
        idle_ns != TIME_NEVER &&
        sent->now_ns >= idle_ns + time_scale_wait(SETTLING_NS, view->coverage.election_ms);
    if (!has_settled || !coverage_has(view->coverage, READS_LOGS | STATE_BIT(COMMIT))) return false;

    const struct peer_facts *leader = &view->peer[sent->receiver];
    for (uint32_t id = 1; id <= view->slots; id++) {
        const struct peer_facts *peer = &view->peer[id];
        if (!peer_in(view->live, id)) continue;

        /* a removed peer that campaigns can depose any leader [T §4.2.3] */
        if (peer->term > leader->term) return false;
        bool has_caught_up =
            peer->leader == sent->receiver && peer->last_applied == leader->last_index;
        if (peer_in(configuration_members(&leader->configuration), id) && !has_caught_up)
            return false;
    }
    return leader->commit_index == leader->last_index && leader->last_term == leader->term;
}

static enum request_outcome look_for_transfer(const struct request_watch *watch,
                                              const struct watched_request *request,
                                              const struct expect_view *view)
{
    bool has_new_term = view->counts.term > request->term;
    for (uint32_t id = 1; id <= view->slots; id++) {
        const struct peer_facts *target = &view->peer[id];
        if (!peer_in(request->peers, id)) continue;
        if (watch->events->won_term[id] > request->term) return REQUEST_SEEN;
        if (!peer_in(view->live, id)) return REQUEST_DISTURBED;

        has_new_term |= target->term > request->term;
        if (target->role == LEADER) return REQUEST_SEEN;
        if (target->role == CANDIDATE && has_new_term && !request->is_healthy) return REQUEST_SEEN;
    }

    /* without faults, nothing but the transfer itself can have made another peer the leader */
    bool is_undisturbed = request->is_faultless && view->counts.missed == 0;
    return has_new_term && !is_undisturbed ? REQUEST_DISTURBED : REQUEST_OPEN;
}

/* ---- snapshots ---- */

/* A plan may request a snapshot only to make it fail. */
static bool can_take_snapshot(const struct sent_command *sent)
{
    const struct expect_view *view = sent->before;
    peer_set doomed = view->kill_pending;
    for (uint32_t id = 1; id <= view->slots; id++)
        if (peer_in(view->live, id) && view->peer[id].has_failed_disk) doomed |= peer_bit(id);
    return (sent->peers & ~doomed) != 0;
}

/* Return the peers that run, but that a fault keeps from acting promptly. */
static peer_set delayed_peers(const struct expect_view *view)
{
    peer_set delayed = peers_up_to(view->slots) & ~view->dead & ~view->live;
    for (uint32_t id = 1; id <= view->slots; id++) {
        if (!peer_in(view->live, id)) continue;

        const struct peer_facts *peer = &view->peer[id];
        bool is_slow = peer->slow_disk_ns > 0 || peer->slow_work_ns > 0 || peer->has_hanging_disk;
        if (is_slow) delayed |= peer_bit(id);
    }
    return delayed;
}

/* Return true if a snapshot may have gone unnoticed, as when a node discards entries without
 * one. */
static bool hides_snapshots(const struct expect_view *view)
{
    if (view->counts.missed > 0) return true;
    return !coverage_has(view->coverage, STATE_BIT(SNAPSHOT)) && expect_has_compacted_log(view);
}

uint64_t request_watch_snapshot_ns(const struct expect_view *view, peer_set peers)
{
    enum { WRITES_MAX = 8 }; /* for the snapshot, the shorter log, and the work before them */
    bool shows_logs = program_has(view->coverage.program, REPORTS_EACH_CHANGE) &&
                      coverage_has(view->coverage, STATE_BIT(LOG));
    if (!shows_logs || hides_snapshots(view)) return 0;

    uint64_t write_ns = 0;
    for (uint32_t id = 1; id <= view->slots; id++)
        if (peer_in(peers, id))
            write_ns = MAX_OF(write_ns, view->peer[id].slow_disk_ns + view->peer[id].slow_work_ns);
    return time_scale_wait(SNAPSHOT_NS, view->coverage.election_ms) + WRITES_MAX * write_ns;
}

static enum request_outcome look_for_snapshot(const struct request_watch *watch,
                                              const struct watched_request *request,
                                              const struct expect_view *view)
{
    UNUSED(view);
    return has_grown(watch, request, TALLY_SNAPSHOTS) ? REQUEST_SEEN : REQUEST_OPEN;
}

/* ---- changes of the members ---- */

static bool is_made_in(const struct configuration *configuration, enum change_kind kind,
                       peer_set peers)
{
    switch (kind) {
    case CHANGE_ADD_LEARNERS: return (peers & ~configuration_members(configuration)) == 0;
    case CHANGE_REMOVE:
    case CHANGE_DEMOTE: return (peers & configuration->voters) == 0;
    case CHANGE_VOTERS: return peers == configuration->voters;
    case CHANGE_ADD:
    case CHANGE_PROMOTE:
    case CHANGE_TRANSFER: return (peers & ~configuration->voters) == 0;
    case CHANGE_KIND_COUNT: break;
    }
    return false;
}

/* Return true if a change for which the plan has not waited may undo another at any time. */
static bool has_unawaited_change(const struct request_watch *watch)
{
    for (size_t i = 0; i < watch->count; i++)
        if (watch->requests[i].kind == EFFECT_CHANGE && !watch->requests[i].is_claimed) return true;
    return false;
}

static enum request_outcome look_for_change(const struct request_watch *watch,
                                            const struct watched_request *request,
                                            const struct expect_view *view)
{
    /* a new voter may begin as a learner [T §4.2.1] */
    enum change_kind kind = change_order_kind(request->step->command);
    if (kind == CHANGE_ADD && !request->is_claimed) kind = CHANGE_ADD_LEARNERS;

    bool must_leave = kind == CHANGE_REMOVE || kind == CHANGE_DEMOTE;
    for (uint32_t id = 1; id <= view->slots; id++) {
        const struct peer_facts *peer = &view->peer[id];
        if (!peer_in(view->live, id) || peer->configuration.voters == 0) continue;

        /* a peer outside the cluster may only be assumed to have these voters */
        if (!must_leave && peer->term == 0 && view->counts.term > 0) continue;
        if (is_made_in(&peer->configuration, kind, request->peers)) return REQUEST_SEEN;
    }

    /* the only peer that shows the change may be gone */
    bool may_be_hidden = (request->witnesses & ~view->live) != 0 || has_unawaited_change(watch);
    return request->is_claimed && may_be_hidden ? REQUEST_DISTURBED : REQUEST_OPEN;
}

/* ---- disk errors ---- */

static enum request_outcome look_for_disk_error(const struct request_watch *watch,
                                                const struct watched_request *request,
                                                const struct expect_view *view)
{
    /* a disk that is still failing has no new event */
    bool has_failed = (request->peers & watch->events->failing_disks & view->live) != 0 ||
                      has_grown(watch, request, TALLY_DISK_ERRORS);
    if (has_failed) return REQUEST_SEEN;
    return view->counts.missed > 0 ? REQUEST_INVISIBLE : REQUEST_OPEN;
}

/* ---- the timers of users' nodes ---- */

/* Return how many messages the peers have sent that an expired timer could have caused. */
static uint64_t count_timer_messages(const struct watched_request *request,
                                     const struct expect_view *view)
{
    static const struct tallies start;
    static const struct kinds_list pre_votes = {
        1, { { .rpcs = RPC_BIT(RPC_PRE_VOTE, PART_REQUEST) } }
    };
    const struct kinds_list *kinds = request->kind == EFFECT_ELECTION ? &pre_votes : NULL;
    return tallies_count_messages(&start, view, kinds, request->peers, peers_up_to(view->slots));
}

/* A peer without a vote need not stand, and a leader has no reason to. */
static bool can_stand(const struct sent_command *sent)
{
    const struct expect_view *view = sent->before;
    for (uint32_t id = 1; id <= view->slots; id++) {
        const struct peer_facts *peer = &view->peer[id];
        bool is_voter = peer_in(configuration_voters(&peer->configuration), id);
        if (peer_in(sent->peers, id) && is_voter && peer->role != LEADER) return true;
    }
    return false;
}

static enum request_outcome look_for_election(const struct request_watch *watch,
                                              const struct watched_request *request,
                                              const struct expect_view *view)
{
    bool has_stood = has_grown(watch, request, (enum tally)AWAITED_BECAME_PRE_CANDIDATE) ||
                     has_grown(watch, request, (enum tally)AWAITED_BECAME_CANDIDATE) ||
                     has_grown(watch, request, (enum tally)AWAITED_BECAME_LEADER) ||
                     count_timer_messages(request, view) > request->messages;
    if (has_stood) return REQUEST_SEEN;

    /* the reports do not show when a pre-candidate starts over */
    for (uint32_t id = 1; id <= view->slots && !view->coverage.steering.states_kinds; id++)
        if (peer_in(request->peers, id) && view->peer[id].role == PRE_CANDIDATE)
            return REQUEST_SEEN;

    bool is_disturbed = (request->peers & view->dead) != 0 || view->counts.missed > 0;
    return is_disturbed ? REQUEST_DISTURBED : REQUEST_OPEN;
}

static bool has_followers(const struct sent_command *sent)
{
    const struct expect_view *view = sent->before;
    for (uint32_t id = 1; id <= view->slots; id++) {
        peer_set others = configuration_members(&view->peer[id].configuration) & ~peer_bit(id);
        if (peer_in(sent->peers, id) && view->peer[id].role == LEADER && others != 0) return true;
    }
    return false;
}

static enum request_outcome look_for_heartbeat(const struct request_watch *watch,
                                               const struct watched_request *request,
                                               const struct expect_view *view)
{
    UNUSED(watch);
    if (count_timer_messages(request, view) > request->messages) return REQUEST_SEEN;
    return (request->peers & view->dead) != 0 ? REQUEST_DISTURBED : REQUEST_OPEN;
}

/* ---- slow disks ---- */

/* Return a number that changes if one of these peers stores a term, a vote, an entry or a
 * snapshot. */
static uint64_t sum_stored(const struct expect_view *view, peer_set peers)
{
    uint64_t sum = 0;
    for (uint32_t id = 1; id <= view->slots; id++) {
        if (!peer_in(peers & view->live, id)) continue;

        const struct peer_facts *peer = &view->peer[id];
        sum += peer->term + peer->voted_for + peer->first_index + peer->last_index +
               peer->durable_index;
    }
    return sum;
}

static enum request_outcome look_for_slow_write(const struct request_watch *watch,
                                                const struct watched_request *request,
                                                const struct expect_view *view)
{
    UNUSED(watch);
    if (program_has(view->coverage.program, RUNS_PROGRAM))
        return REQUEST_SEEN; /* host/disk/node_disk.h judges that */
    return sum_stored(view, request->peers) != request->stored ? REQUEST_SEEN : REQUEST_OPEN;
}

/* ---- all kinds ---- */

static const struct effect {
    const char *name; /* of its attempts */
    state_set reads;
    bool is_fleeting; /* so a state that is only polled may not show it */
    enum request_outcome (*look)(const struct request_watch *watch,
                                 const struct watched_request *request,
                                 const struct expect_view *view);
    bool (*can_work)(const struct sent_command *sent); /* NULL if it always can */
    uint64_t lifetime_ns; /* (RW2); 0 if the effect may come at any later time */
    const char *lack;     /* if no request of a line has worked */
} effects[EFFECT_NONE] = {
    [EFFECT_TRANSFER] = { "transfer", READS_ROLES, true, look_for_transfer,
                          .can_work = can_transfer,
                          .lack = "its target has not stood for election" },
    [EFFECT_SNAPSHOT] = { "snapshot", STATE_BIT(LOG), true, look_for_snapshot, can_take_snapshot,
                          SNAPSHOT_NS, "no peer has reported a new snapshot soon afterwards" },
    [EFFECT_CHANGE] = { "changes", STATE_BIT(VOTERS), false, look_for_change,
                        .lack = "no peer has reported such members" },
    [EFFECT_SLOW_WRITE] = { "slow-writes", 0, false, look_for_slow_write,
                            .lack = "no peer has written to such a disk; add a `put` or a `load` "
                                    "after this line" },
    [EFFECT_DISK_ERROR] = { "disk-errors", 0, false, look_for_disk_error,
                            .lack =
                                "no write has failed; add a `put` or a `load` after this line" },
    [EFFECT_ELECTION] = { "candidacies", READS_ROLES, true, look_for_election, can_stand, TIMER_NS,
                          "the node has not stood for election" },
    [EFFECT_HEARTBEAT] = { "heartbeats", READS_ROLES, true, look_for_heartbeat, has_followers,
                           TIMER_NS, "the node has sent no message" },
};

static bool is_about_timer(enum effect_kind kind)
{
    return kind == EFFECT_ELECTION || kind == EFFECT_HEARTBEAT;
}

static enum effect_kind effect_of(const struct command *command)
{
    switch (command->verb) {
    case VERB_TIMEOUT_NOW: return EFFECT_ELECTION;
    case VERB_HEARTBEAT: return EFFECT_HEARTBEAT;
    case VERB_TRANSFER: return EFFECT_TRANSFER;
    case VERB_SNAPSHOT: return EFFECT_SNAPSHOT;
    case VERB_SLOW_DISK: return command_is_fault(command) ? EFFECT_SLOW_WRITE : EFFECT_NONE;
    case VERB_FAIL_DISK: return command_is_fault(command) ? EFFECT_DISK_ERROR : EFFECT_NONE;
    default: return verb_is_change(command->verb) ? EFFECT_CHANGE : EFFECT_NONE;
    }
}

/* A request can count as missed only if the peers report what it would change (RW1). */
static bool is_visible(const struct watched_request *request, const struct expect_view *view)
{
    const struct effect *effect = &effects[request->kind];
    if (effect->is_fleeting && !program_has(view->coverage.program, REPORTS_EACH_CHANGE))
        return false;
    if (request->kind == EFFECT_SNAPSHOT && hides_snapshots(view)) return false;

    state_set learners = request->step->command->as_learner ? STATE_BIT(LEARNERS) : 0;
    return coverage_has(view->coverage, effect->reads | learners);
}

static bool needs_write(const struct watched_request *request)
{
    return request->kind == EFFECT_DISK_ERROR || request->kind == EFFECT_SLOW_WRITE;
}

/* Give the requests that have one outcome another. */
static void move(struct watched_request *request, enum request_outcome from,
                 enum request_outcome to)
{
    uint64_t count = request->outcomes[from];
    request->outcomes[from] = 0;
    request->outcomes[to] += count;
}

/* Stop looking for the effect (RW1). */
static void abandon(struct watched_request *request)
{
    move(request, REQUEST_OPEN, request->is_overdue ? REQUEST_MISSED : REQUEST_DISTURBED);
}

static void renew(struct watched_request *request, const struct expect_view *view, uint64_t now_ns)
{
    uint64_t lifetime_ns =
        request->is_healthy ? HEALTHY_TRANSFER_NS : effects[request->kind].lifetime_ns;
    request->expiry_ns = lifetime_ns == 0
                             ? TIME_NEVER
                             : now_ns + time_scale_wait(lifetime_ns, view->coverage.election_ms);
}

/* Apply a later command to an open request (RW2) (RW3). */
static void disturb(struct watched_request *request, const struct sent_command *sent)
{
    const struct command *command = sent->step->command;
    request->is_faultless &= !conditions_is_disturbance(command);
    if (request->is_claimed) return;

    if (request->kind == EFFECT_TRANSFER) {
        request->is_healthy = false;
        request->expiry_ns = TIME_NEVER;
        if (conditions_is_disturbance(command) || effect_of(command) == EFFECT_CHANGE)
            abandon(request);
    }

    bool is_replaced =
        command->verb == request->step->command->verb && (request->peers & ~sent->peers) == 0;
    if (needs_write(request) && is_replaced) move(request, REQUEST_OPEN, REQUEST_MISSED);
}

static struct watched_request *find_or_add(struct request_watch *watch,
                                           const struct sent_command *sent)
{
    for (size_t i = 0; i < watch->count; i++)
        if (watch->requests[i].step == sent->step && watch->requests[i].peers == sent->peers)
            return &watch->requests[i];

    watch->requests = xreallocarray(watch->requests, watch->count + 1, sizeof(*watch->requests));
    watch->requests[watch->count] =
        (struct watched_request){ sent->step, effect_of(sent->step->command), sent->peers,
                                  .is_claimed = sent->is_claimed };
    return &watch->requests[watch->count++];
}

static void open_request(struct request_watch *watch, const struct sent_command *sent)
{
    const struct expect_view *view = sent->before;
    struct watched_request *request = find_or_add(watch, sent);
    const struct effect *effect = &effects[request->kind];
    if (!sent->is_claimed && effect->can_work != NULL && !effect->can_work(sent)) {
        request->outcomes[REQUEST_DISTURBED]++;
        return;
    }

    if (request->outcomes[REQUEST_OPEN]++ == 0) {
        request->term = view->counts.term;
        request->stored = sum_stored(view, sent->peers);
        request->witnesses = view->live | view->starting;
        for (enum tally tally = 0; tally < TALLY_COUNT; tally++)
            request->tallies[tally] = event_tally_sum(&watch->events->tally, tally, sent->peers);
        if (is_about_timer(request->kind)) request->messages = count_timer_messages(request, view);
        request->due_ns = sent->now_ns + time_scale_wait(REACTION_NS, view->coverage.election_ms);
        request->is_overdue = false;
        request->is_healthy = request->kind == EFFECT_TRANSFER && is_healthy(watch, sent);
        request->is_faultless = request->is_healthy || sent->is_faultless;
    }
    renew(request, view, sent->now_ns);
}

static void note_leavers(struct request_watch *watch, const struct sent_command *sent)
{
    enum verb verb = sent->step->command->verb;
    if (sent->peers == 0) return;

    if (verb == VERB_REMOVE) watch->leavers |= sent->peers;
    if (verb == VERB_ADD) watch->leavers &= ~sent->peers;
    if (verb == VERB_VOTERS) watch->leavers = peers_up_to(sent->before->slots) & ~sent->peers;
}

void request_watch_add(struct request_watch *watch, const struct sent_command *sent)
{
    note_leavers(watch, sent);
    for (size_t i = 0; i < watch->count; i++) disturb(&watch->requests[i], sent);

    /* Ringside's own Raft always obeys these verbs */
    enum effect_kind kind = effect_of(sent->step->command);
    bool is_certain =
        is_about_timer(kind) && !program_has(sent->before->coverage.program, RUNS_PROGRAM);
    if (kind != EFFECT_NONE && !is_certain && sent->peers != 0) open_request(watch, sent);
    watch->command_ns = sent->now_ns;
}

uint64_t request_watch_due_ns(const struct request_watch *watch)
{
    uint64_t due_ns = TIME_NEVER;
    for (size_t i = 0; i < watch->count; i++)
        if (watch->requests[i].outcomes[REQUEST_OPEN] > 0)
            due_ns = MIN_OF(due_ns, watch->requests[i].expiry_ns);
    return due_ns;
}

static void follow(const struct request_watch *watch, struct watched_request *request,
                   const struct expect_view *view, uint64_t now_ns)
{
    enum request_outcome outcome = effects[request->kind].look(watch, request, view);

    /* a step is waiting for the outcome of a claim; others can wait for late reports */
    if (outcome == REQUEST_OPEN && request->is_claimed && !is_visible(request, view))
        outcome = REQUEST_INVISIBLE;
    move(request, REQUEST_OPEN, outcome);
    if (outcome != REQUEST_OPEN) return;

    request->is_overdue = now_ns >= request->due_ns;
    if ((request->peers & delayed_peers(view)) != 0) renew(request, view, now_ns);
    if (now_ns < request->expiry_ns) return;

    request->has_missed_healthy |= request->is_healthy;
    abandon(request);
}

void request_watch_observe(struct request_watch *watch, const struct expect_view *view,
                           uint64_t now_ns)
{
    for (size_t i = 0; i < watch->count; i++)
        if (watch->requests[i].outcomes[REQUEST_OPEN] > 0)
            follow(watch, &watch->requests[i], view, now_ns);
}

bool request_watch_is_open(const struct request_watch *watch, const struct step *step)
{
    for (size_t i = 0; i < watch->count; i++)
        if (watch->requests[i].step == step && watch->requests[i].outcomes[REQUEST_OPEN] > 0)
            return true;
    return false;
}

/* ---- the end of a run ---- */

static void close_request(struct watched_request *request, const struct expect_view *view)
{
    const char *lack = effects[request->kind].lack;
    bool is_cut_off = request->outcomes[REQUEST_OPEN] > 0 && !request->is_overdue;
    abandon(request);

    if (!is_visible(request, view)) {
        move(request, REQUEST_MISSED, REQUEST_INVISIBLE);
        move(request, REQUEST_DISTURBED, REQUEST_INVISIBLE);
    } else if (request->outcomes[REQUEST_MISSED] > 0) {
        request->lack = lack;
    } else if (is_cut_off) {
        bool needs_time = !needs_write(request);
        request->lack =
            needs_time ? "the plan ends before the peers can react; add a `wait`" : lack;
    }
}

static void add_to_result(const struct watched_request *request, struct run_result *result)
{
    const char *name = effects[request->kind].name;
    const uint64_t *outcomes = request->outcomes;
    if (is_about_timer(request->kind)) return; /* a node may refuse, so only the line is judged */

    bool is_fault = needs_write(request);
    struct attempts attempts = { .is_request = !is_fault,
                                 .is_disturbed = true,
                                 .tried = outcomes[REQUEST_SEEN] + outcomes[REQUEST_MISSED],
                                 .worked = outcomes[REQUEST_SEEN],
                                 .tolerated = is_fault ? outcomes[REQUEST_MISSED] : 0 };
    snprintf(attempts.name, sizeof(attempts.name), "%s", name);
    attempt_list_add(&result->attempts, &attempts);

    if (outcomes[REQUEST_INVISIBLE] > 0)
        caveat_add(&result->caveats, CAVEAT_INVISIBLE_REQUEST, name, NULL);
    if (outcomes[REQUEST_DISTURBED] > 0)
        caveat_add(&result->caveats, CAVEAT_DISTURBED_REQUEST, name, NULL);
    if (request->has_missed_healthy)
        caveat_add_formatted(&result->caveats, CAVEAT_IGNORED_TRANSFER, NULL,
                             "the transfer in line %u has not worked, although the cluster was "
                             "healthy and its target had caught up",
                             request->step->line);
}

void request_watch_finish(struct request_watch *watch, const struct expect_view *view,
                          uint64_t now_ns, struct run_result *result)
{
    request_watch_observe(watch, view, now_ns);
    for (size_t i = 0; i < watch->count; i++) {
        close_request(&watch->requests[i], view);
        add_to_result(&watch->requests[i], result);
    }
}

const char *request_watch_lack(const struct request_watch *watch, const struct step *step)
{
    const char *lack = NULL;
    for (size_t i = 0; i < watch->count; i++) {
        const struct watched_request *request = &watch->requests[i];
        if (request->step != step) continue;

        if (request->outcomes[REQUEST_SEEN] > 0) return NULL;
        if (request->lack != NULL) lack = request->lack;
    }
    return lack;
}

void request_watch_free(struct request_watch *watch)
{
    free(watch->requests);
    *watch = (struct request_watch){ 0 };
}
