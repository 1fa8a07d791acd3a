/* check/safety/safety_quorum.c - follows the configuration of each peer, and checks elections and
 * changes against it. Each rule needs only one peer's events, which are in order (Y3). */
#include "check/safety/safety_internal.h"

#include "base/raft/change.h"

static peer_set first_peers(uint64_t count)
{
    return peers_up_to((uint32_t)MIN_OF(count, PEER_MAX));
}

struct configuration configuration_of(const struct safety *safety, uint32_t id, uint64_t voters)
{
    const struct trace_event *latest = &safety->quorums[id].latest;
    if (latest->self == PEER_NONE) return (struct configuration){ .voters = first_peers(voters) };
    return trace_configuration(latest);
}

bool is_configuration_outdated(const struct safety *safety, uint32_t id)
{
    return safety->quorums[id].latest.self != PEER_NONE && !safety->quorums[id].is_known;
}

static void name_old_vote(const struct observed_quorum *quorum, struct violation *violation)
{
    if (quorum->old_voter == PEER_NONE) return;

    out_add(&(struct out){ violation->detail, sizeof(violation->detail), 0 },
            "peer %u's vote is from term %llu", quorum->old_voter, U(quorum->old_vote_term));
}

bool check_is_quorum(struct safety *safety, const struct trace_event *first,
                     enum violation_reason reason, peer_set set, uint64_t voters)
{
    const struct trace_event *event = safety->event;
    struct configuration configuration = configuration_of(safety, event->self, voters);
    if (is_configuration_outdated(safety, event->self)) {
        configuration = (struct configuration){ .voters = first_peers(voters) };
        set = first_peers(peer_count(set));
    }

    bool is_commit = trace_topic(event->kind) == TOPIC_COMMIT;
    bool half_suffices = is_commit && safety->has_half_commits;
    if (quorum_can_commit(&configuration, set, half_suffices)) return false;
    if (quorum_can_commit(&safety->quorums[event->self].next, set, half_suffices)) return false;

    struct violation violation = { .reason = reason, .peer = event->self };
    if (is_commit) violation.index = event->index;
    else violation.term = event->term;
    /* a user's node does not name its quorum, so the checker has inferred it (Y6) */
    bool is_inferred =
        !program_has(safety->program, SHOWS_ALL_STATE) && reason != VIOLATION_TOO_FEW_PRE_VOTES;
    bool lacks_own_copy =
        event->kind == TRACE_COMMITTED && (event->extra & COMMIT_NOT_DURABLE) != 0;
    if (is_inferred && lacks_own_copy)
        violation_set_detail(&violation, "the leader has not persisted its own copy");
    else if (is_inferred && reason == VIOLATION_TOO_FEW_VOTES)
        violation_set_detail(&violation, "a vote counts only if the voter's state has it");
    else if (is_inferred) violation_set_detail(&violation, "an upper bound from the peers' states");
    else if (reason == VIOLATION_TOO_FEW_VOTES)
        name_old_vote(&safety->quorums[event->self], &violation);
    return report_violation(safety, first,
                            quorum_explain_commit(&violation, &configuration, set, half_suffices));
}

/* Check commit-quorum: until a configuration is committed, the previous one can elect a leader.
 * After a change of one voter, its majorities intersect all new majorities [T §4.1], but not all
 * halves. */
bool check_half_commit(struct safety *safety, const struct trace_event *event)
{
    const struct observed_quorum *quorum = &safety->quorums[event->self];
    if (event->kind != TRACE_COMMITTED || !safety->has_half_commits || !quorum->is_known)
        return false;

    struct configuration latest = trace_configuration(&quorum->latest);
    bool is_settled = quorum->voters_index <= safety->highest_commit;
    if (is_settled || is_known_commit(safety, event)) return false;
    if (quorum_is_met(&latest, event->holders)) return false;
    if (!quorum_is_met(&quorum->previous, ~event->holders)) return false;

    return REPORT(safety, &quorum->latest, QUORUMS_DISJOINT, .peer = event->self,
                  .index = event->index,
                  .peers = configuration_voters(&quorum->previous) & ~event->holders,
                  .configuration = latest, .other_configuration = quorum->previous);
}

/* Return the commit index of a peer, or less if its events were missed. */
static uint64_t commit_index_of(const struct safety *safety, uint32_t id)
{
    const struct observed_peer *peer = &safety->peers[id];
    return peer->is_commit_known ? peer->commit.index : safety->quorums[id].start_commit_index;
}

/* ---- elections ---- */

/* Check election-safety: a term has one winner, which has counted the votes of a quorum. */
bool check_election(struct safety *safety, const struct trace_event *event)
{
    if (event->kind != TRACE_BECAME_LEADER) return false;

    struct leadership *leadership = find_or_add_leadership(safety, event->term);
    /* a leader that resumes its term after a restart has not won another election (Y10) */
    if (leadership->leader.self == event->self) return false;

    if (leadership->leader.self == 0) leadership->leader = *event;
    if (leadership->leader.self != event->self)
        return REPORT(safety, &leadership->leader, TWO_WINNERS, .peer = leadership->leader.self,
                      .other = event->self, .term = event->term);

    if (event->votes == 0 && lacks_own_vote(safety, event))
        return REPORT(safety, event, WINS_WITHOUT_OWN_VOTE, .peer = event->self,
                      .term = event->term);

    const struct observed_quorum *quorum = &safety->quorums[event->self];
    peer_set votes = quorum->is_known ? quorum->votes : first_peers(event->votes);
    if (event->votes == 0) votes = infer_votes(safety, event);
    return check_is_quorum(safety, event, VIOLATION_TOO_FEW_VOTES, votes, event->voters);
}

/* [T §4.2.2] A removed voter may start elections until it knows that its removal is committed. */
static bool may_be_candidate(const struct safety *safety, uint32_t id)
{
    const struct observed_quorum *quorum = &safety->quorums[id];
    struct configuration latest = trace_configuration(&quorum->latest);
    if (peer_in(configuration_voters(&latest) | configuration_voters(&quorum->next), id))
        return true;

    /* a user's node reports only the latest configuration in its log */
    bool knows_previous =
        safety->peers[id].has_all_events && program_has(safety->program, SHOWS_ALL_STATE);
    if (!knows_previous) return latest.index > commit_index_of(safety, id);

    bool was_voter = peer_in(configuration_voters(&quorum->previous), id);
    return was_voter && quorum->voters_index > commit_index_of(safety, id);
}

/* Check election-safety and pre-vote: the peer is allowed to start this election. */
bool check_candidacy(struct safety *safety, const struct trace_event *event)
{
    const struct observed_quorum *quorum = &safety->quorums[event->self];
    if (event->kind != TRACE_BECAME_CANDIDATE || !quorum->is_known) return false;
    /* a candidate that resumes its term after a restart has not begun another election (Y10) */
    if (quorum->resumed_term != 0 && event->term == quorum->resumed_term) return false;

    if (safety->rules.has_thesis_membership && !may_be_candidate(safety, event->self))
        return REPORT(safety, &quorum->latest, NON_VOTER_CAMPAIGNS, .peer = event->self,
                      .term = event->term, .configuration = trace_configuration(&quorum->latest));

    if (!safety->rules.features.pre_vote || quorum->is_taking_over) return false;
    return check_is_quorum(safety, event, VIOLATION_TOO_FEW_PRE_VOTES, quorum->pre_votes, 0);
}

/* ---- configurations ---- */

/* [T §4.1, §4.3] Change one voter, or enter or leave a joint configuration. */
static bool is_safe_step(const struct configuration *from, const struct configuration *to)
{
    if (to->voters == 0) return false;
    if (from->old_voters != 0) return to->old_voters == 0 && to->voters == from->voters;
    if (to->old_voters != 0) return to->old_voters == from->voters;
    return peer_count(from->voters ^ to->voters) <= 1;
}

static enum violation_reason judge_change(const struct safety *safety,
                                          const struct trace_event *event,
                                          const struct configuration *from,
                                          const struct configuration *to)
{
    const struct observed_peer *peer = &safety->peers[event->self];
    if (quorum_is_unchanged(from, to)) return VIOLATION_NONE;
    if (!is_safe_step(from, to)) return VIOLATION_CHANGE_TOO_LARGE;
    /* the commit of the previous change may have been among the missed events (Y5) */
    if (!peer->is_commit_known && !peer->has_all_events) return VIOLATION_NONE;
    if (safety->quorums[event->self].voters_index > commit_index_of(safety, event->self))
        return VIOLATION_CHANGES_OVERLAP;

    /* a joint configuration has only one successor, so no other change can compete with it */
    bool has_own_commit = peer->is_commit_known && peer->commit.index_term == event->term;
    return has_own_commit || from->old_voters != 0 ? VIOLATION_NONE
                                                   : VIOLATION_CHANGES_BEFORE_OWN_COMMIT;
}

/* Check configuration: a leader makes one safe step at a time. */
bool check_change(struct safety *safety, const struct trace_event *event)
{
    const struct observed_quorum *quorum = &safety->quorums[event->self];
    bool is_proposed = event->kind == TRACE_CONFIGURED && event->extra == CONFIGURATION_PROPOSED;
    if (!is_proposed || !quorum->is_known || !safety->rules.has_thesis_membership) return false;

    struct configuration from = trace_configuration(&quorum->latest),
                         to = trace_configuration(event);
    enum violation_reason reason = judge_change(safety, event, &from, &to);
    if (reason == VIOLATION_NONE) return false;

    struct violation violation = { .reason = reason,
                                   .peer = event->self,
                                   .term = event->term,
                                   .index = to.index,
                                   .other_index = quorum->voters_index,
                                   .configuration = to,
                                   .other_configuration = from };
    return report_violation(safety, &quorum->latest, &violation);
}

/* Check configuration: a change succeeds only when its last entry is committed [T §4.1, §4.3]. */
bool check_change_outcome(struct safety *safety, const struct trace_event *event)
{
    const struct observed_quorum *quorum = &safety->quorums[event->self];
    bool is_done = event->kind == TRACE_CHANGE && event->extra == CHANGE_DONE &&
                   event->change_kind != CHANGE_TRANSFER;
    bool is_known = quorum->is_known && safety->peers[event->self].is_commit_known;
    if (!is_done || !is_known || !safety->rules.has_thesis_membership) return false;

    struct configuration latest = trace_configuration(&quorum->latest);
    uint64_t commit_index = commit_index_of(safety, event->self);
    bool is_final = latest.old_voters == 0 && latest.index <= commit_index;
    /* changes of learners may overlap, and the event does not say which one is done */
    bool may_be_earlier =
        quorum->pending_index < latest.index && quorum->pending_index <= commit_index;
    if (is_final || may_be_earlier) return false;

    return REPORT(safety, &quorum->latest, CHANGE_DONE_EARLY, .peer = event->self,
                  .term = event->term, .index = latest.index, .configuration = latest);
}

static bool deletes_index(const struct trace_event *event, uint64_t index)
{
    if (event->kind == TRACE_TRUNCATED) return event->first_index <= index;
    return event->kind == TRACE_SNAPSHOT_INSTALLED && event->extra && event->snapshot_index < index;
}

/* Check configuration: a peer that deletes its configuration has another one when it writes. */
bool check_configuration_in_log(struct safety *safety, const struct trace_event *event)
{
    struct observed_quorum *quorum = &safety->quorums[event->self];
    if (!quorum->is_known || !safety->rules.has_thesis_membership) return false;

    struct configuration latest = trace_configuration(&quorum->latest);
    if (deletes_index(event, latest.index)) quorum->deletion = *event;
    if (event->kind != TRACE_STORED || quorum->deletion.self == PEER_NONE) return false;

    REPORT(safety, &quorum->deletion, USES_DELETED_CONFIGURATION, .peer = event->self,
           .term = event->term, .index = latest.index, .configuration = latest);
    quorum->deletion.self = PEER_NONE; /* report this violation only once (Y2) */
    return true;
}

static void remember_configuration(struct safety *safety, const struct trace_event *event)
{
    struct observed_quorum *quorum = &safety->quorums[event->self];
    struct configuration from = { 0 }, to = trace_configuration(event);
    if (quorum->is_known) from = trace_configuration(&quorum->latest);

    bool is_successor = quorum->is_known && to.index > from.index;
    if (!is_successor || !quorum_is_unchanged(&from, &to)) {
        quorum->previous = from;
        quorum->voters_index = to.index;
    }

    bool is_proposed = event->kind == TRACE_CONFIGURED && event->extra == CONFIGURATION_PROPOSED;
    bool overlaps =
        is_successor && is_proposed && from.index > commit_index_of(safety, event->self);
    if (!overlaps) quorum->pending_index = to.index;

    quorum->is_known = true;
    quorum->latest = *event;
    quorum->next = (struct configuration){ 0 };
    quorum->deletion.self = PEER_NONE;
}

/* [R §5.2] Only votes for the same term make a majority. */
static void remember_vote(struct observed_quorum *quorum, const struct trace_event *event)
{
    if (event->vote_term >= event->term) {
        quorum->votes |= trace_others(event);
        return;
    }

    quorum->old_voter = event->other;
    quorum->old_vote_term = event->vote_term;
}

void remember_quorum(struct safety *safety, const struct trace_event *event)
{
    struct observed_quorum *quorum = &safety->quorums[event->self];
    switch (event->kind) {
    case TRACE_STARTED:
        *quorum = (struct observed_quorum){ .latest = quorum->latest,
                                            .before_restart = trace_configuration(&quorum->latest),
                                            .start_commit_index = event->extra };
        if (event->other == event->self && event->incarnation > 1)
            quorum->resumed_term = event->term;
        break;
    case TRACE_CONFIGURING: quorum->next = trace_configuration(event); break;
    case TRACE_CONFIGURATION_LOADED:
    case TRACE_CONFIGURED: remember_configuration(safety, event); break;
    case TRACE_BECAME_FOLLOWER: quorum->pre_votes = 0; break;
    case TRACE_BECAME_PRE_CANDIDATE:
    case TRACE_BECAME_CANDIDATE:
        quorum->votes = quorum->pre_votes = 0;
        quorum->old_voter = PEER_NONE;
        quorum->is_taking_over = false;
        break;
    case TRACE_VOTE_COUNTED: remember_vote(quorum, event); break;
    case TRACE_PRE_VOTE_COUNTED: quorum->pre_votes |= trace_others(event); break;
    case TRACE_TIMEOUT_NOW_OBEYED: quorum->is_taking_over = true; break;
    default: break;
    }
}
