/* node/core/membership.c - how a leader changes the members of the cluster [T §4].
 *
 *   poll the voters that stay -> add learners -> let them catch up -> append the target
 *
 * If the target differs by one voter, its quorums overlap those of the current configuration, so
 * the leader appends it directly [T §4.1]. Any other change goes through a joint configuration
 * [T §4.3]. Each entry must be committed before the next one is appended. */
#include "node/core/internal.h"

/* A request waits for a new leader's first commit for an election timeout, but at most so long. */
static const uint64_t OWN_COMMIT_WAIT_NS = NS_PER_S;

/* [T §4.1] Only one change may be in progress. A new leader must first commit an entry of its own
 * term, because another log may contain a competing change from an earlier term (Ongaro's
 * correction of the thesis, raft-dev, July 2015). */
enum change_outcome change_obstacle(const struct raft *raft, const struct change_request *request)
{
    UNUSED(request);
    if (configuration_is_joint(&raft->configuration)) return CHANGE_BUSY;
    if (!has_own_commit(raft)) return CHANGE_NO_OWN_COMMIT;
    return is_configuration_committed(raft) ? CHANGE_PENDING : CHANGE_BUSY;
}

/* [T §4.3] Until the joint entry is committed, the old voters can still decide on their own. */
bool may_leave_joint(const struct raft *raft)
{
    return is_configuration_committed(raft);
}

/* ---- outcomes ---- */

static void trace_request(struct raft *raft, const struct change_request *request,
                          enum change_outcome outcome, struct update *update)
{
    struct trace_event *event = raft_trace(raft, update, TRACE_CHANGE, 0);
    event->change_kind = request->kind;
    event->change_peers = request->peers;
    event->extra = outcome;
}

void report_outcome(struct raft *raft, const struct change_request *request,
                    enum change_outcome outcome, struct update *update)
{
    update->change_ended = outcome;
    trace_request(raft, request, outcome, update);
}

static void end_change(struct raft *raft, enum change_outcome outcome, struct update *update)
{
    if (raft->change.stage == STAGE_IDLE) return;

    report_outcome(raft, &raft->change.request, outcome, update);
    raft->change = (struct membership_change){ .deadline_ns = TIME_NEVER };
}

void abandon_change(struct raft *raft, uint64_t led_term, struct update *update)
{
    /* before the end of its poll, a change has appended nothing */
    enum change_outcome refusal =
        led_term == raft->current_term ? CHANGE_NO_QUORUM : CHANGE_NOT_LEADER;
    end_change(raft, raft->change.needs_poll ? refusal : CHANGE_LEADERSHIP_LOST, update);
}

void finish_change(struct raft *raft, struct update *update)
{
    bool has_target = configuration_has_same_sets(&raft->configuration, &raft->change.target);
    if (has_target && is_configuration_committed(raft)) end_change(raft, CHANGE_DONE, update);
}

/* ---- steps ---- */

static void append_target(struct raft *raft, struct update *update)
{
    struct configuration next = raft->change.target;
    peer_set voters = raft->configuration.voters;
    bool is_single = peer_count(voters ^ next.voters) <= 1;
    if (!is_single || raft->change.request.kind == CHANGE_VOTERS) next.old_voters = voters;

    raft->change.stage = STAGE_COMMITTING;
    append_configuration(raft, next, update);
}

static bool is_preparing(const struct raft *raft)
{
    return raft->change.stage == STAGE_PREPARING || raft->change.stage == STAGE_CATCHING_UP;
}

/* Return true if a step of the preparation is done. End the change if the step has failed. */
static bool has_passed(struct raft *raft, enum change_outcome step, struct update *update)
{
    if (step == CHANGE_PENDING) hasten_heartbeats(raft);
    else if (step != CHANGE_DONE) end_change(raft, step, update);
    return step == CHANGE_DONE;
}

static void advance_request(struct raft *raft, struct update *update)
{
    struct membership_change *change = &raft->change;
    enum change_outcome obstacle = raft->config.rules->change_obstacle(raft, &change->request);
    if (obstacle != CHANGE_PENDING) {
        ensure_own_entry(raft, update);
        if (raft->now_ns >= change->deadline_ns) end_change(raft, obstacle, update);
        return;
    }

    /* if the new voters were unreachable, the cluster could not even undo the change (I8) */
    if (change->needs_poll && !has_passed(raft, poll_voters(raft), update)) return;
    change->needs_poll = false;
    change->deadline_ns = TIME_NEVER;

    finish_change(raft, update); /* the request may name the current voters */
    if (change->stage == STAGE_IDLE) return;

    struct configuration next = raft->configuration;
    peer_set newcomers = configuration_members(&change->target) & ~configuration_members(&next);
    if (newcomers != 0) {
        next.learners |= newcomers;
        append_configuration(raft, next, update);
        return;
    }

    enum change_outcome outcome = catch_up(raft, change->target.voters & ~next.voters);
    if (has_passed(raft, outcome, update)) append_target(raft, update);
}

static peer_set leaving_peers(const struct raft *raft)
{
    return raft->recipients & ~configuration_members(&raft->configuration);
}

/* A removed peer starts elections until it knows that its removal is committed [T §4.2.3]. So the
 * leader keeps sending to it until it confirms that, unless it does not reply (I10). */
static void release_silent_peers(struct raft *raft)
{
    for (uint32_t id = 1; id <= raft->config.slots; id++) {
        const struct follower *follower = &raft->followers[id];
        if (!peer_in(leaving_peers(raft), id)) continue;

        bool is_silent = raft->now_ns - follower->replied_ns >= raft->config.election_max_ns;
        if (is_silent) raft->recipients &= ~peer_bit(id);
    }
}

bool is_membership_settled(const struct raft *raft)
{
    const struct configuration *configuration = &raft->configuration;
    if (raft->change.stage != STAGE_IDLE) return false;
    if (configuration->index == 0) return true;

    bool is_final = is_configuration_committed(raft) && !configuration_is_joint(configuration);
    return is_final && is_voter(raft, raft->config.self) && leaving_peers(raft) == 0;
}

/* A new leader also finishes what its predecessor has left in the log, without any request. */
void advance_membership(struct raft *raft, struct update *update)
{
    release_silent_peers(raft);
    if (!is_configuration_committed(raft)) ensure_own_entry(raft, update);

    if (configuration_is_joint(&raft->configuration)) {
        struct configuration final = raft->configuration;
        final.old_voters = 0;
        if (raft->config.rules->may_leave_joint(raft)) append_configuration(raft, final, update);
    } else if (!is_voter(raft, raft->config.self)) {
        /* [T §4.2.2] a leader that has removed itself leads until that is committed */
        if (!is_configuration_committed(raft)) return;

        announce_commit(raft, leaving_peers(raft), update); /* the successor will not tell them */
        hand_over(raft, update);
    } else if (is_preparing(raft)) {
        advance_request(raft, update);
    }
}

/* ---- requests ---- */

/* Return why a request does not apply to its peers, or CHANGE_PENDING if it does. */
static enum change_outcome check_peers(const struct configuration *current,
                                       const struct change_request *request)
{
    peer_set peers = request->peers, members = configuration_members(current);
    switch ((enum change_kind)request->kind) {
    case CHANGE_ADD:
    case CHANGE_ADD_LEARNERS: return (peers & members) != 0 ? CHANGE_IS_MEMBER : CHANGE_PENDING;
    case CHANGE_PROMOTE:
        return (peers & ~current->learners) != 0 ? CHANGE_NOT_LEARNER : CHANGE_PENDING;
    case CHANGE_DEMOTE: return (peers & ~current->voters) != 0 ? CHANGE_NOT_VOTER : CHANGE_PENDING;
    case CHANGE_REMOVE: return (peers & ~members) != 0 ? CHANGE_NOT_MEMBER : CHANGE_PENDING;
    case CHANGE_VOTERS:
    case CHANGE_TRANSFER:
    case CHANGE_KIND_COUNT: break;
    }
    return CHANGE_PENDING;
}

static struct configuration target_of(const struct configuration *current,
                                      const struct change_request *request)
{
    peer_set peers = request->peers;
    struct configuration target = { .voters = current->voters & ~peers,
                                    .learners = current->learners & ~peers };

    switch ((enum change_kind)request->kind) {
    case CHANGE_ADD:
    case CHANGE_PROMOTE: target.voters |= peers; break;
    case CHANGE_ADD_LEARNERS:
    case CHANGE_DEMOTE: target.learners |= peers; break;
    case CHANGE_VOTERS: target.voters = peers; break;
    case CHANGE_REMOVE:
    case CHANGE_TRANSFER:
    case CHANGE_KIND_COUNT: break;
    }
    return target;
}

static enum change_outcome begin_change(struct raft *raft, const struct change_request *request)
{
    if (raft->config.rules->change_obstacle(raft, request) == CHANGE_BUSY) return CHANGE_BUSY;

    enum change_outcome refusal = check_peers(&raft->configuration, request);
    struct configuration target = target_of(&raft->configuration, request);
    if (refusal != CHANGE_PENDING) return refusal;
    if (target.voters == 0) return CHANGE_LAST_VOTER;

    bool takes_votes = (raft->configuration.voters & ~target.voters) != 0;
    uint64_t wait_ns = MIN_OF(raft->config.election_min_ns, OWN_COMMIT_WAIT_NS);
    raft->change = (struct membership_change){ .stage = STAGE_PREPARING,
                                               .request = *request,
                                               .target = target,
                                               .needs_poll = takes_votes && !request->is_forced,
                                               .deadline_ns = raft->now_ns + wait_ns };
    return CHANGE_PENDING;
}

static enum change_outcome begin_request(struct raft *raft, const struct change_request *request)
{
    bool lacks_peers = request->peers == 0 && request->kind != CHANGE_TRANSFER;
    bool has_strangers = (request->peers & ~peers_up_to(raft->config.slots)) != 0;
    if (request->kind >= CHANGE_KIND_COUNT || lacks_peers || has_strangers) return CHANGE_INVALID;
    if (raft->role != LEADER) return CHANGE_NOT_LEADER;
    if (is_preparing(raft) || !raft_accepts_proposals(raft)) return CHANGE_BUSY;

    if (request->kind == CHANGE_TRANSFER) return begin_transfer(raft, request->peers);
    return begin_change(raft, request);
}

void on_change(struct raft *raft, const struct change_request *request, struct update *update)
{
    update->change_started = begin_request(raft, request);
    trace_request(raft, request, update->change_started, update);

    if (update->change_started == CHANGE_PENDING && is_preparing(raft))
        advance_request(raft, update);
}
