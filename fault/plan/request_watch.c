/* fault/plan/request_watch.c - looks for the effects of requests in the state of the peers. */
#include "fault/plan/request_watch.h"

#include "base/raft/time_scale.h"
#include "fault/change_order.h"

#include <stdlib.h>

#define REACTION_NS (100 * NS_PER_MS) /* a correct peer may need this long to act on a request */

static bool is_made_in(const struct configuration *configuration, enum change_kind kind,
                       peer_set peers)
{
    switch (kind) {
    case CHANGE_ADD_LEARNERS: return (peers & ~configuration_members(configuration)) == 0;
    case CHANGE_REMOVE:
    case CHANGE_DEMOTE: return (peers & configuration->voters) == 0;
    case CHANGE_VOTERS: return peers == configuration->voters;
    default: return (peers & ~configuration->voters) == 0;
    }
}

bool request_change_is_shown(const struct expect_view *view, enum change_kind kind, peer_set peers)
{
    bool must_leave = kind == CHANGE_REMOVE || kind == CHANGE_DEMOTE;
    for (uint32_t id = 1; id <= view->slots; id++) {
        const struct peer_facts *peer = &view->peer[id];
        if (!peer_in(view->live, id) || peer->configuration.voters == 0) continue;

        /* a peer outside the cluster may only be assumed to have these voters */
        if (!must_leave && peer->term == 0 && view->counts.term > 0) continue;
        if (is_made_in(&peer->configuration, kind, peers)) return true;
    }
    return false;
}

static bool is_snapshot(const struct watched_request *request)
{
    return request->step->command->verb == VERB_SNAPSHOT;
}

static struct watched_request *find_or_add(struct request_watch *watch, const struct step *step,
                                           peer_set peers)
{
    for (size_t i = 0; i < watch->count; i++)
        if (watch->requests[i].step == step && watch->requests[i].peers == peers)
            return &watch->requests[i];

    watch->requests = xreallocarray(watch->requests, watch->count + 1, sizeof(*watch->requests));
    watch->requests[watch->count] =
        (struct watched_request){ .step = step, .peers = peers, .first_ns = watch->now_ns };
    return &watch->requests[watch->count++];
}

void request_watch_add(struct request_watch *watch, const struct step *step, peer_set peers)
{
    enum verb verb = step->command->verb;
    if (verb != VERB_SNAPSHOT && (!verb_is_change(verb) || verb == VERB_TRANSFER)) return;
    if (verb == VERB_SNAPSHOT && (peers & ~watch->doomed) == 0) return; /* (RW3) */

    struct watched_request *request = find_or_add(watch, step, peers);
    request->count++;
    if (!is_snapshot(request) || request->has_worked) return;

    request->snapshots = watch->snapshots;
    request->due_ns = watch->now_ns + watch->period_ns;
}

uint64_t request_watch_due_ns(const struct request_watch *watch)
{
    uint64_t due_ns = TIME_NEVER;
    for (size_t i = 0; i < watch->count; i++)
        if (watch->requests[i].due_ns != 0) due_ns = MIN_OF(due_ns, watch->requests[i].due_ns);
    return due_ns;
}

/* Return the peers that run, but that a fault keeps from taking a snapshot promptly. */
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

/* (RW2) */
static void look_for_snapshot(const struct request_watch *watch, struct watched_request *request,
                              const struct expect_view *view)
{
    if (request->due_ns == 0) return;

    request->has_worked = view->counts.snapshots > request->snapshots;
    if ((request->peers & delayed_peers(view)) != 0)
        request->due_ns = watch->now_ns + watch->period_ns;
    if (request->has_worked || watch->now_ns >= request->due_ns) request->due_ns = 0;
}

static bool shows_change(const struct watched_request *request, const struct expect_view *view)
{
    /* a new voter may begin as a learner [T §4.2.1] */
    enum change_kind kind = change_order_kind(request->step->command);
    return request_change_is_shown(view, kind == CHANGE_ADD ? CHANGE_ADD_LEARNERS : kind,
                                   request->peers);
}

void request_watch_observe(struct request_watch *watch, const struct expect_view *view,
                           uint64_t now_ns)
{
    watch->now_ns = now_ns;
    watch->period_ns = time_scale_wait(SNAPSHOT_DUE_NS, view->coverage.election_ms);
    watch->snapshots = view->counts.snapshots;
    watch->doomed = view->kill_pending;
    for (uint32_t id = 1; id <= view->slots; id++)
        if (peer_in(view->live, id) && view->peer[id].has_failed_disk)
            watch->doomed |= peer_bit(id);

    for (size_t i = 0; i < watch->count; i++) {
        struct watched_request *request = &watch->requests[i];
        if (is_snapshot(request)) look_for_snapshot(watch, request, view);
        else request->has_worked = request->has_worked || shows_change(request, view);
    }
}

/* Return true if a node has discarded entries, but has not reported a snapshot. */
static bool hides_snapshots(const struct expect_view *view)
{
    if (coverage_has(view->coverage, STATE_BIT(SNAPSHOT))) return false;

    for (uint32_t id = 1; id <= view->slots; id++)
        if (peer_in(view->live, id) && view->peer[id].first_index > 1) return true;
    return false;
}

/* Return true if Ringside would have seen the effect of the request (RW1). */
static bool is_visible(const struct watched_request *request, const struct expect_view *view)
{
    struct coverage coverage = view->coverage;
    if (!program_has(coverage.program, REPORTS_EACH_CHANGE)) return false;

    if (is_snapshot(request))
        return coverage_has(coverage, STATE_BIT(LOG)) && view->counts.missed == 0 &&
               !hides_snapshots(view);

    bool adds_learner = request->step->command->as_learner;
    return coverage_has(coverage, STATE_BIT(VOTERS) | (adds_learner ? STATE_BIT(LEARNERS) : 0));
}

void request_watch_finish(struct request_watch *watch, const struct expect_view *view,
                          uint64_t now_ns, struct attempt_list *attempts)
{
    request_watch_observe(watch, view, now_ns);

    /* a fault, or the end of the run, can overtake any single request */
    struct attempts snapshots = { "snapshot", .is_disturbed = true };
    struct attempts changes = { "changes", .is_disturbed = true };
    for (size_t i = 0; i < watch->count; i++) {
        struct watched_request *request = &watch->requests[i];
        if (!request->has_worked && !is_visible(request, view)) request->count = 0;

        struct attempts *sum = is_snapshot(request) ? &snapshots : &changes;
        sum->tried += request->count;
        sum->worked += request->has_worked;
    }

    attempt_list_add(attempts, &snapshots);
    attempt_list_add(attempts, &changes);
    watch->is_finished = true;
}

const char *request_watch_lack(const struct request_watch *watch, const struct step *step)
{
    const char *lack = NULL;
    for (size_t i = 0; i < watch->count && watch->is_finished; i++) {
        const struct watched_request *request = &watch->requests[i];
        if (request->step != step) continue;
        if (request->has_worked || request->count == 0) return NULL;

        lack = is_snapshot(request) ? "no peer has reported a new snapshot soon afterwards"
                                    : "no peer has reported such members";
        if (watch->now_ns < request->first_ns + REACTION_NS)
            lack = "the plan ends before the peers can react; add a `wait`";
    }
    return lack;
}

void request_watch_free(struct request_watch *watch)
{
    free(watch->requests);
    *watch = (struct request_watch){ 0 };
}
