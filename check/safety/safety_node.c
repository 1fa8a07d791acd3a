/* check/safety/safety_node.c - fills in details missing from the events of a user's node, using
 * other nodes' reports (Y6). */
#include "check/safety/safety_internal.h"

#include "base/events/state_member.h"
#include "check/coverage.h"

#include <string.h>

void adopt_declared_rules(struct safety *safety, const struct trace_event *event)
{
    safety->node_problems |= node_problem_bit(event);

    bool lists_members = event->kind == TRACE_STARTED || event->kind == TRACE_REPORTS_MORE;
    if (!lists_members || event->unreported == 0) return;

    struct coverage coverage = { .program = PROGRAM_NODE, .reported = ~event->unreported };
    safety->program = coverage.program;
    safety->reported |= coverage.reported;
    safety->has_half_commits |= coverage_has_half_commits(coverage);
    safety->rules.has_thesis_membership |= coverage_has(coverage, COVERAGE_CONFIGURATION);
    safety->rules.features.pre_vote |= coverage_has(coverage, COVERAGE_PRE_VOTE);
}

void remember_timely_reports(struct safety *safety, const struct trace_event *event)
{
    if (event->kind != TRACE_KILLED || event->other > PEER_MAX) return;

    peer_set killed = peer_bit(event->other);
    bool is_on_time = event->extra != 0;
    safety->reports_on_time = (safety->reports_on_time & ~killed) | (is_on_time ? killed : 0);
}

uint32_t safety_node_problems(const struct safety *safety)
{
    return safety->node_problems;
}

bool safety_tolerates(const struct safety *safety, const struct violation *violation)
{
    struct coverage coverage = { .problems = safety->node_problems };
    if (coverage_tolerates(coverage, violation_kind(violation))) return true;

    return ignore_list_apply(safety->ignored, violation, failure_id_of(violation), RUN_CONTINUES);
}

bool safety_has_half_commits(const struct safety *safety)
{
    return safety->has_half_commits;
}

/* ---- declarations that make a behavior legal ---- */

static void add_remark(struct violation *violation, const char *text)
{
    size_t length = strlen(violation->detail);
    struct out out = { violation->detail, sizeof(violation->detail), length };
    out_add(&out, "%s%s", length > 0 ? "; " : "", text);
}

static void explain_small_quorum(const struct safety *safety, struct violation *violation)
{
    bool is_commit = violation_kind(violation) == FAILURE_COMMIT_QUORUM;
    if (is_commit && !safety->has_half_commits &&
        quorum_can_commit(&violation->configuration, violation->peers, true))
        add_remark(violation, "if half of the voters may commit, declare `half_commits`");

    if ((safety->reported & STATE_ANY_CHANGES) && !(safety->reported & STATE_BIT(VOTERS)))
        add_remark(violation, "if the voters have changed, report `voters`");
}

static void explain_shorter_log(const struct safety *safety, struct violation *violation)
{
    if (peer_in(safety->reports_on_time, violation->peer)) return;

    if (!(safety->reported & STATE_BIT(DURABLE)))
        add_remark(violation,
                   "if the node reports entries before they are on disk, report `durable`");

    if ((safety->reported & STATE_BIT(SNAPSHOT)) &&
        !(safety->reported & STATE_BIT(STORING_SNAPSHOT)))
        add_remark(violation,
                   "if it reports a snapshot before it is on disk, report `storing_snapshot`");
}

void safety_name_declaration(const struct safety *safety, struct violation *violation)
{
    if (program_has(safety->program, SHOWS_ALL_STATE) || safety->rules.are_fixed) return;

    switch (violation->reason) {
    case VIOLATION_TOO_FEW_VOTES:
    case VIOLATION_TOO_FEW_HOLDERS:
    case VIOLATION_TOO_FEW_HEARD:
    case VIOLATION_TOO_FEW_DISKS: explain_small_quorum(safety, violation); break;
    case VIOLATION_LOG_NOT_RESTORED:
    case VIOLATION_COMMIT_NOT_ON_DISK:
    case VIOLATION_FORGETS_HELD_ENTRY: explain_shorter_log(safety, violation); break;
    case VIOLATION_LEADER_DELETES:
        if (safety_has_stepped_down(safety, violation->peer))
            explain_shorter_log(safety, violation);
        break;
    case VIOLATION_TOO_FEW_PRE_VOTES:
        if (!(safety->reported & (STATE_BIT(PRE_VOTES) | STATE_BIT(TIMEOUT_NOW))))
            add_remark(violation,
                       "a node that declares `pre_vote` must report `pre_votes` or `timeout_now`");
        else if (!(safety->reported & STATE_BIT(TIMEOUT_NOW)))
            add_remark(violation, "if a leader has told it to take over, report `timeout_now`");
        break;
    case VIOLATION_NEXT_NOT_ABOVE_MATCH:
        add_remark(violation,
                   "if leaders may send entries that are known to match, omit `next_index`");
        break;
    case VIOLATION_LEADER_YIELDS:
    case VIOLATION_SUPPORTS_RIVAL:
        add_remark(violation, "this rule applies because the node declares `check_quorum`");
        break;
    case VIOLATION_VOTERS_DIFFER:
    case VIOLATION_USES_DELETED_CONFIGURATION:
    case VIOLATION_NON_VOTER_CAMPAIGNS:
        add_remark(violation, "this rule applies because the node declares `thesis_membership`");
        break;
    default: break;
    }
}

/* ---- inferred votes and copies ---- */

static const struct vote *find_vote(const struct safety *safety, uint32_t id, uint64_t term)
{
    struct vote *vote = NULL;
    struct vote_key key = { term, id };
    HASH_FIND(hh, safety->votes, &key, sizeof(key), vote);
    return vote;
}

/* Return true if peer `id` has voted for `candidate`, or may have done so in a missed event. A node
 * that handles messages in batches need not report a vote whose term ends in the same batch. */
static bool has_voted_for(const struct safety *safety, uint32_t id, uint64_t term,
                          uint32_t candidate)
{
    const struct vote *vote = find_vote(safety, id, term);
    const struct observed_peer *peer = &safety->peers[id];
    if (vote == NULL)
        return peer->is_term_known && (!peer->has_all_events || peer->term.term > term);
    return vote->event.kind == TRACE_BECAME_CANDIDATE ? id == candidate
                                                      : vote->event.other == candidate;
}

/* Return true if the log of peer `id` can contain an entry with this index and term. */
static bool may_have_entry(const struct safety *safety, uint32_t id, uint64_t index, uint64_t term)
{
    const struct observed_disk *disk = &safety->disks[id];
    /* some events of this peer were missed */
    if (!disk->known) return safety->peers[id].is_term_known;
    return disk->event.last_index >= index &&
           (disk->event.last_term >= term || disk->event.last_term == 0);
}

/* Return the voters of a node, which has `count` of them unless it reports configurations. */
static peer_set voters_of(const struct safety *safety, uint32_t id, uint64_t count)
{
    struct configuration configuration = configuration_of(safety, id, count);
    return configuration_voters(&configuration) | configuration_voters(&safety->quorums[id].next);
}

/* Return true if only the votes of other peers can decide an election of peer `id`, or none do. */
static bool needs_no_own_vote(const struct configuration *configuration, uint32_t id)
{
    if (configuration->voters == 0) return false; /* there is no such configuration */
    return !peer_in(configuration_voters(configuration), id) ||
           quorum_is_met(configuration, peer_bit(id));
}

bool lacks_own_vote(const struct safety *safety, const struct trace_event *event)
{
    uint32_t id = event->self;
    /* a vote may have been among the missed events (Y5) */
    bool shows_votes =
        (safety->reported & STATE_BIT(VOTED_FOR)) != 0 && safety->peers[id].has_all_events;
    if (!shows_votes || find_vote(safety, id, event->term) != NULL) return false;

    struct configuration configuration = configuration_of(safety, id, event->voters);
    return !needs_no_own_vote(&configuration, id) &&
           !needs_no_own_vote(&safety->quorums[id].next, id);
}

peer_set infer_votes(const struct safety *safety, const struct trace_event *event)
{
    if (is_configuration_outdated(safety, event->self)) return peers_up_to(PEER_MAX);

    peer_set voters = voters_of(safety, event->self, event->voters);
    bool has_vote = find_vote(safety, event->self, event->term) != NULL;
    if (!has_vote && !(safety->reported & STATE_BIT(VOTED_FOR))) return voters;

    peer_set votes = has_vote ? 0 : peer_bit(event->self); /* lacks_own_vote() judges that */
    for (uint32_t id = 1; id <= PEER_MAX; id++)
        if (peer_in(voters, id) && has_voted_for(safety, id, event->term, event->self))
            votes |= peer_bit(id);
    return votes;
}

bool is_known_commit(const struct safety *safety, const struct trace_event *event)
{
    if (!(event->extra & COMMIT_HOLDERS_GUESSED) || event->index > safety->highest_commit)
        return false;

    /* a later leader may have committed another entry at this index */
    for (const struct leadership *later = safety->newest;
         later != NULL && later->term > event->term; later = later->older)
        if (later->first_new_commit != 0 && later->first_new_commit <= event->index) return false;
    return true;
}

/* Return true if each voter may have told the leader that it has the entry. It then also has the
 * leader's term, so no older leader can still replace the entry. */
static bool may_be_on_all_voters(const struct safety *safety, const struct trace_event *event)
{
    peer_set voters = voters_of(safety, event->self, event->peers), holders = 0;
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        const struct observed_disk *disk = &safety->disks[id];
        if (!disk->known || disk->event.term >= event->term) holders |= peer_bit(id);
    }
    return (voters & ~(holders & event->holders)) == 0;
}

/* Return true if a quorum may have a later entry of the leader's own term. The leader may then
 * raise its commit index in steps, through entries of older terms. */
static bool is_step_of_commit(const struct safety *safety, const struct trace_event *event)
{
    peer_set holders = 0;
    for (uint32_t id = 1; id <= PEER_MAX; id++)
        if (may_have_entry(safety, id, event->index + 1, event->term)) holders |= peer_bit(id);

    struct configuration configuration = configuration_of(safety, event->self, event->peers);
    return quorum_can_commit(&configuration, holders, safety->has_half_commits) ||
           quorum_can_commit(&safety->quorums[event->self].next, holders, safety->has_half_commits);
}

bool may_commit_old_entry(const struct safety *safety, const struct trace_event *event)
{
    if (!(event->extra & COMMIT_HOLDERS_GUESSED)) return false;
    return is_step_of_commit(safety, event) || may_be_on_all_voters(safety, event);
}

static void complete_commit(const struct safety *safety, struct trace_event *event)
{
    event->extra |= COMMIT_HOLDERS_GUESSED;
    for (uint32_t id = 1; id <= PEER_MAX; id++)
        if (may_have_entry(safety, id, event->index, event->index_term))
            event->holders |= peer_bit(id);

    /* any of these peers may be the only voter by now */
    if (is_configuration_outdated(safety, event->self)) event->peers = 1;
}

void complete_event(struct safety *safety, struct trace_event *event)
{
    if (event->kind == TRACE_COMMITTED && event->holders == 0) complete_commit(safety, event);
}

/* Remember which nodes certainly have the entry that a leader has just committed. */
static void remember_holders(struct safety *safety, const struct trace_event *commit)
{
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        const struct observed_disk *disk = &safety->disks[id];
        if (peer_in(commit->holders, id) && disk->known && disk->event.last_term == commit->term &&
            commit->index > safety->held[id].index)
            safety->held[id] = *commit;
    }
}

bool check_node_keeps_commits(struct safety *safety, const struct trace_event *event)
{
    if (event->kind == TRACE_COMMITTED && (event->extra & COMMIT_HOLDERS_GUESSED))
        remember_holders(safety, event);
    if (event->kind != TRACE_TRUNCATED && event->kind != TRACE_STARTED) return false;

    struct trace_event commit = safety->held[event->self];
    bool has_restarted = event->kind == TRACE_STARTED;
    if (commit.index <= (has_restarted ? event->last_index : event->first_index - 1)) return false;

    safety->held[event->self].index = 0; /* report this violation only once (Y2) */
    struct violation violation = VIOLATION(DELETES_HELD_ENTRY, .peer = event->self,
                                           .index = commit.index, .term = commit.term);
    if (has_restarted) violation.reason = VIOLATION_FORGETS_HELD_ENTRY;
    return report_violation(safety, &commit, &violation);
}

/* Return true if a leader of a later term has committed an own entry at or before this index. */
static bool is_superseded(const struct leadership *later, const struct trace_event *commit)
{
    if (later == NULL || later->leader.self == 0) return false;

    bool has_committed_own_entry = later->commit.index_term == later->term;
    bool is_from_earlier_term = commit->index_term != 0 && commit->index_term < later->term;
    bool is_beyond_leaders_log = commit->index > later->leader.leader_last_index;
    return has_committed_own_entry && is_from_earlier_term && is_beyond_leaders_log;
}

/* Remember an index that no peer has reported as committed before. */
static void remember_new_commit(struct safety *safety, const struct trace_event *event)
{
    uint64_t first = safety->highest_commit + 1;
    safety->highest_commit = event->index;
    if (safety->newest == NULL) return; /* bootstrap entries precede all leaders */

    struct leadership *leadership = find_or_add_leadership(safety, event->term);
    if (leadership->first_new_commit == 0) leadership->first_new_commit = first;
}

bool check_learned_commit(struct safety *safety, const struct trace_event *event)
{
    if (event->kind != TRACE_COMMITTED && event->kind != TRACE_COMMIT_LEARNED) return false;

    bool is_new = event->index > safety->highest_commit;
    if (is_new) remember_new_commit(safety, event);
    /* only nodes set `peers`, and their bootstrap entries need no quorum */
    if (event->kind == TRACE_COMMITTED || event->peers == 0 || safety->newest == NULL) return false;

    if (is_superseded(safety->committing, event))
        return REPORT(safety, &safety->committing->commit, COMMITS_SUPERSEDED, .peer = event->self,
                      .index = event->index, .term = event->index_term,
                      .other_term = safety->committing->term);

    if (!is_new) return false;

    peer_set holders = 0;
    for (uint32_t id = 1; id <= PEER_MAX; id++)
        if (!safety->disks[id].known || may_have_entry(safety, id, event->index, event->index_term))
            holders |= peer_bit(id);

    /* the leader's configuration has decided, and this node may not have it yet */
    uint32_t leader = find_or_add_leadership(safety, event->term)->leader.self;
    struct configuration leaders = configuration_of(safety, leader, event->peers);
    if (is_configuration_outdated(safety, leader)) return false;
    if (quorum_can_commit(&leaders, holders, safety->has_half_commits)) return false;

    /* the node may have died between saving a commit and reporting it */
    if (quorum_can_commit(&safety->quorums[event->self].before_restart, holders,
                          safety->has_half_commits))
        return false;

    return check_is_quorum(safety, event, VIOLATION_TOO_FEW_HOLDERS, holders, event->peers);
}

/* Return the last index that a node has applied since its own last hash, and for which any node
 * has reported one, also before a restart. Return 0 if there is none. */
static uint64_t find_unhashed_index(const struct safety *safety, uint32_t id)
{
    uint64_t index = MIN_OF(safety->peers[id].applied.applied_index, safety->highest_hashed_index);
    for (unsigned i = 0; i < SAFETY_STORED_MAX && index > safety->hashed_index[id]; i++, index--)
        if (safety->hashed[index % SAFETY_STORED_MAX].applied_index == index) return index;
    return 0;
}

bool safety_has_uncompared_state(const struct safety *safety)
{
    uint64_t newest = 0;
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        if (find_unhashed_index(safety, id) != 0) return true;
        newest = MAX_OF(newest, safety->hashed_index[id]);
    }
    return newest < safety->highest_hashed_index;
}

/* Only hashes of one index are compared. So a follower that raises `applied` but executes nothing
 * would pass in silence. It may also just hash rarely or late, so it is not blamed. */
void safety_note_uncompared_state(const struct safety *safety, struct caveat_list *caveats)
{
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        uint64_t index = find_unhashed_index(safety, id);
        if (index == 0 || !safety->peers[id].has_all_events) continue;

        caveat_add_formatted(caveats, CAVEAT_UNCOMPARED_STATE, NULL,
                             "not checked: the state machine of peer %u, which has applied index "
                             "%llu without a `state_hash`",
                             id, U(index));
        return;
    }
}

/* Equal applied indexes mean equal states [R §5.4.3]. Otherwise, each of the two nodes can become
 * the leader, and they answer the same read differently, or only one recognizes a retry. */
bool check_node_state(struct safety *safety, const struct trace_event *event)
{
    if (event->kind == TRACE_STARTED) safety->hashed_index[event->self] = 0;
    if (event->kind != TRACE_STATE_HASHED) return false;
    safety->hashed_index[event->self] = event->applied_index;
    safety->highest_hashed_index = MAX_OF(safety->highest_hashed_index, event->applied_index);

    struct trace_event *slot = &safety->hashed[event->applied_index % SAFETY_STORED_MAX];
    if (slot->self == PEER_NONE || slot->applied_index < event->applied_index) *slot = *event;
    if (slot->applied_index != event->applied_index || slot->state_hash == event->state_hash)
        return false;

    struct violation violation = VIOLATION(STATES_DIFFER, .peer = event->self, .other = slot->self,
                                           .index = event->applied_index, .hash = event->state_hash,
                                           .other_hash = slot->state_hash);
    if (slot->self == event->self) violation.reason = VIOLATION_OWN_STATE_DIFFERS;
    if (event->extra != 0) violation.reason = VIOLATION_RESTORED_STATE_DIFFERS;

    struct trace_event first = *slot;
    /* compare later events with the newer one, so that this violation is reported once (Y2) */
    *slot = *event;
    return report_violation(safety, &first, &violation);
}

bool check_node_report(struct safety *safety, const struct trace_event *event)
{
    if (event->kind != TRACE_ILLEGAL_STATE) return false;

    struct violation violation = violation_from_illegal_state(event);
    return violation.reason != VIOLATION_NONE && report_violation(safety, event, &violation);
}
