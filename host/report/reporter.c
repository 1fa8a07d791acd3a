/* host/report/reporter.c - turns a node's state reports into trace events by comparing each
 * report with the previous one (RT1). */
#include "host/report/reporter.h"

#include "base/events/node_problem.h"
#include "base/events/state_member.h"
#include "node/entry_text.h"

#include <string.h>

void reporter_open(struct reporter *reporter, const struct reporter_config *config)
{
    *reporter = (struct reporter){ .config = *config,
                                   .now.configuration = configuration_initial(config->voters) };
    node_log_open(&reporter->log, config->hashes);
}

void reporter_close(struct reporter *reporter)
{
    node_log_close(&reporter->log);
}

err_t reporter_declare(struct reporter *reporter, state_set declarations)
{
    const struct reporter_config *config = &reporter->config;
    reporter->members |= declarations;
    if (config->voters == config->peers || (declarations & STATE_ANY_CHANGES)) return ERR_OK;

    const char *reason = config->is_polled
                             ? "serve() has no `add_member` (docs/servers.md)"
                             : "its init_ok declares no membership changes (docs/node-protocol.md)";
    return err_set(ERR_INPUT, "does not support `voters %u`: %s", config->voters, reason);
}

static bool knows_any(const struct reporter *reporter, state_set members)
{
    return (reporter->members & members) != 0;
}

bool reporter_has_log(const struct reporter *reporter)
{
    state_set runs = STATE_BIT(LOG) | STATE_BIT(LAST);
    return knows_any(reporter, STATE_BIT(ENTRIES)) || (reporter->members & runs) == runs;
}

enum doubt_change reporter_update_doubt(struct reporter *reporter)
{
    if (reporter->has_lost_track) return DOUBT_RAISED;

    struct stale_tail tail = reporter->log.doubtful;
    bool is_new = tail.term != 0 && reporter_has_log(reporter) && reporter->doubted_index == 0;
    bool has_ended = reporter->has_ended_doubt;
    if (is_new) reporter->doubted_index = tail.snapshot.index;
    reporter->has_ended_doubt = false;

    if (is_new == has_ended) return DOUBT_UNCHANGED;
    return is_new ? DOUBT_RAISED : DOUBT_ENDED;
}

state_set reporter_members(const struct reporter *reporter)
{
    if (!reporter->has_state) return reporter->members & STATE_DECLARATIONS;
    if (!reporter_has_log(reporter)) return reporter->members & ~STATE_ANY_LOG;

    /* Events mark a node by its unreported members, so one must remain. `entries` implies `log`. */
    bool has_all = (uint32_t)reporter->members == UINT32_MAX;
    return has_all ? reporter->members & ~STATE_BIT(LOG) : reporter->members;
}

static void emit(struct reporter *reporter, struct trace_event event)
{
    event.self = (uint8_t)reporter->config.self;
    event.term = reporter->now.term;
    reporter->config.emit(reporter->config.context, &event);
}

/* A pre-candidate has changed neither its term nor its vote [T §9.6]. */
static bool has_campaigned(const struct node_state *state)
{
    return state->role == CANDIDATE || state->role == LEADER;
}

/* ---- configurations ---- */

/* A node that has not joined may know no voters, but events use 0 for Ringside's own peers. */
static uint32_t count_voters(const struct node_state *state)
{
    return MAX_OF(peer_count(configuration_voters(&state->configuration)), 1u);
}

/* The members of a configuration count only together with `voters`. */
static void copy_configuration(struct node_state *now, const struct state_report *report)
{
    if (!state_has(report, STATE_VOTERS)) return;

    now->configuration = (struct configuration){ report->voters, report->old_voters,
                                                 report->learners, report->configuration.index };
    now->configuration_term = report->configuration.term;
}

static bool has_same_configuration(const struct node_state *a, const struct node_state *b)
{
    return configuration_has_same_sets(&a->configuration, &b->configuration) &&
           a->configuration.index == b->configuration.index &&
           a->configuration_term == b->configuration_term;
}

static void emit_configuration(struct reporter *reporter, struct trace_event event)
{
    trace_set_configuration(&event, &reporter->now.configuration);
    emit(reporter, event);
}

static void emit_configured(struct reporter *reporter, const struct node_state *before)
{
    const struct node_state *now = &reporter->now;
    uint64_t index = now->configuration.index;
    struct trace_event event = { .kind = TRACE_CONFIGURED, .extra = CONFIGURATION_RECEIVED };

    bool is_own = now->role == LEADER && now->configuration_term == now->term;
    if (now->role == LEADER) event.extra = CONFIGURATION_ADOPTED;
    if (is_own && index > before->end.index) event.extra = CONFIGURATION_PROPOSED;
    if (index < before->configuration.index) event.extra = CONFIGURATION_RESTORED;
    emit_configuration(reporter, event);
}

/* ---- contradictions ---- */

static void emit_violation(struct reporter *reporter, const struct violation *violation)
{
    if (reporter->has_emitted[violation->reason]) return;

    reporter->has_emitted[violation->reason] = true;
    emit(reporter, violation_to_illegal_state(violation));
}
#define EMIT_VIOLATION(reporter, ...) emit_violation(reporter, &VIOLATION(__VA_ARGS__))

/* Check that the log continues where the snapshot ends. */
static void check_gap(struct reporter *reporter)
{
    const struct node_log *log = &reporter->log;
    uint64_t index = reporter->now.snapshot;
    if (index > 0 && index < log->base && node_log_term(log, log->base) == 0)
        EMIT_VIOLATION(reporter, GAP_AFTER_SNAPSHOT, .index = index, .other_index = log->base + 1);
}

/* Check the members that a change of the log can make wrong, whether or not the last report has
 * repeated them (RT7). */
static void check_lasting_members(struct reporter *reporter)
{
    const struct node_state *now = &reporter->now;
    uint64_t last = now->end.index;
    if (!reporter_has_log(reporter)) return;

    /* `first` may stand in for a newer snapshot whose term the node does not know */
    if (now->first <= reporter->log.base) check_gap(reporter);
    if (now->written > last)
        EMIT_VIOLATION(reporter, DURABLE_PAST_END, .index = now->written, .other_index = last);
}

/* Check that the parts of the log fit together. Call this before the report's other events, in
 * which the safety checker would find only the symptoms. */
static void check_log_parts(struct reporter *reporter, const struct state_report *report,
                            const struct node_state *before, const struct report_effect *effect)
{
    const struct node_log *log = &reporter->log;
    struct stale_tail kept = effect->log.kept;
    if (kept.term != 0) {
        EMIT_VIOLATION(reporter, KEEPS_CONFLICTING_TAIL, .index = kept.snapshot.index,
                       .term = kept.snapshot.term, .other_index = kept.snapshot.index + 1,
                       .other_term = kept.term);
        return;
    }

    bool is_new_snapshot = effect->is_new_log || reporter->now.snapshot != before->snapshot;
    if (is_new_snapshot) check_gap(reporter);
    if (reporter_has_log(reporter) && report->last > log->last && report->entry_count == 0)
        EMIT_VIOLATION(reporter, ENTRIES_UNREPORTED, .index = report->last,
                       .other_index = log->last);

    uint64_t from = effect->is_new_log ? 1 : effect->log.added_from;
    if (from == 0) return;

    /* the node may have replaced and compacted earlier entries without reporting them */
    if (log->first > log->base + 1) from = MAX_OF(from, log->first + 1);
    for (size_t i = log->run_count; i > 1 && log->runs[i - 1].first_index >= from; i--) {
        const struct term_run *run = &log->runs[i - 1];
        if (run->term < run[-1].term)
            EMIT_VIOLATION(reporter, ENTRY_TERMS_DECREASE, .index = run->first_index,
                           .term = run->term, .other_term = run[-1].term);
    }
}

/* Check that nothing refers to an index that the log cannot have. */
static void check_log_end(struct reporter *reporter, const struct state_report *report)
{
    const struct node_state *now = &reporter->now;
    uint64_t last = now->end.index;
    if (!reporter_has_log(reporter)) return;

    uint64_t last_run = report->run_count > 0 ? report->runs[report->run_count - 1].first_index : 0;
    if (now->commit > last)
        EMIT_VIOLATION(reporter, COMMITS_PAST_END, .index = now->commit, .other_index = last);
    if (now->first > last + 1)
        EMIT_VIOLATION(reporter, COMPACTS_PAST_END, .index = now->first, .other_index = last);
    if (last_run > last + 1)
        EMIT_VIOLATION(reporter, RUN_PAST_END, .index = last_run, .other_index = last);
}

static void check_role(struct reporter *reporter, const struct node_state *before)
{
    const struct node_state *now = &reporter->now;
    uint32_t self = reporter->config.self;

    if (now->role == LEADER && now->leader != PEER_NONE && now->leader != self)
        EMIT_VIOLATION(reporter, LEADER_FOLLOWS, .term = now->term, .other = now->leader);
    if (now->role == FOLLOWER && now->leader == self && knows_any(reporter, STATE_BIT(ROLE)))
        EMIT_VIOLATION(reporter, FOLLOWS_ITSELF, .term = now->term);

    if (has_campaigned(now) && now->voted_for != PEER_NONE && now->voted_for != self)
        EMIT_VIOLATION(reporter, CAMPAIGNS_AFTER_VOTE, .term = now->term, .vote = now->voted_for);
    if (now->term == before->term && before->voted_for != PEER_NONE && now->voted_for == PEER_NONE)
        EMIT_VIOLATION(reporter, VOTE_ERASED, .term = now->term, .vote = before->voted_for);
}

/* Check what the report's events cannot show to the safety checker. */
static void check_state(struct reporter *reporter, const struct state_report *report,
                        const struct node_state *before)
{
    const struct node_state *now = &reporter->now;
    check_log_end(reporter, report);
    if (now->applied > now->commit)
        EMIT_VIOLATION(reporter, APPLIES_UNCOMMITTED, .index = now->applied,
                       .other_index = now->commit);
    check_role(reporter, before);

    peer_set in_both = now->configuration.voters & now->configuration.learners;
    if (in_both != 0)
        EMIT_VIOLATION(reporter, VOTER_IS_LEARNER, .other = (uint32_t)__builtin_ctzll(in_both));
    if ((report->old_voters | report->learners) != 0 && !state_has(report, STATE_VOTERS))
        EMIT_VIOLATION(reporter, VOTERS_UNREPORTED, .term = now->term);
}

/* ---- start ---- */

static void emit_start(struct reporter *reporter, bool is_reported)
{
    const struct node_log *log = &reporter->log;
    uint64_t last = reporter->now.durable;
    reporter->has_started = true;
    reporter->loaded_term = reporter->now.end.term;
    emit(reporter,
         (struct trace_event){ .kind = TRACE_STARTED,
                               .other = (uint8_t)reporter->now.voted_for,
                               .incarnation = (uint32_t)reporter->config.incarnation,
                               .unreported = (uint32_t)~reporter_members(reporter),
                               .last_index = last,
                               .last_term = node_log_term(log, last),
                               .log_hash = is_reported ? node_log_hash(log, last) : UNREPORTED });
    for (size_t i = log->run_count - MIN_OF(log->run_count, TERM_RUNS_MAX); i < log->run_count;
         i++) {
        uint64_t end = i + 1 < log->run_count ? log->runs[i + 1].first_index - 1 : log->last;
        emit(reporter, (struct trace_event){ .kind = TRACE_LOADED,
                                             .first_index = log->runs[i].first_index,
                                             .last_index = end,
                                             .entry_term = log->runs[i].term });
    }
    if (knows_any(reporter, STATE_BEYOND_PAPER))
        emit_configuration(reporter, (struct trace_event){ .kind = TRACE_CONFIGURATION_LOADED });
}

void reporter_trace_timeout(struct reporter *reporter)
{
    emit(reporter, (struct trace_event){ .kind = TRACE_TIMEOUT_FORCED });
}

void reporter_start(struct reporter *reporter)
{
    if (reporter->has_started) return;

    reporter->has_started = true; /* stop waiting for the log */
    if (!reporter_has_log(reporter))
        reporter_process(reporter, &(struct state_report){ 0 }, PEER_NONE);
    if (!reporter->has_state) emit_start(reporter, false);
}

/* ---- term, role and vote ---- */

/* Emit what has allowed the node to start an election. It happened in the previous term. */
static void emit_permission(struct reporter *reporter, const struct state_report *report,
                            const struct node_state *before)
{
    const struct reporter_config *config = &reporter->config;
    struct trace_event event = { .self = (uint8_t)config->self, .term = before->term };
    if (report->timeout_now != PEER_NONE) {
        event.kind = TRACE_TIMEOUT_NOW_OBEYED;
        event.other = (uint8_t)report->timeout_now;
        config->emit(config->context, &event);
        return;
    }
    if (!knows_any(reporter, STATE_BIT(PRE_VOTE))) return;

    event.kind = TRACE_PRE_VOTE_COUNTED;
    event.votes_needed = configuration_majority(reporter->now.configuration.voters);
    event.other = (uint8_t)config->self; /* a node has its own pre-vote before any other */
    event.votes = 1;
    config->emit(config->context, &event);

    for (uint32_t id = 1; id <= config->peers; id++) {
        if (id == config->self || !peer_in(report->pre_votes, id)) continue;

        event.other = (uint8_t)id;
        event.votes++;
        config->emit(config->context, &event);
    }
}

static void emit_candidacy(struct reporter *reporter, const struct node_state *before)
{
    emit(reporter, (struct trace_event){ .kind = TRACE_BECAME_CANDIDATE,
                                         .candidate_last_term = before->end.term,
                                         .candidate_last_index = before->end.index });
}

/* Emit BECAME_LEADER. The event describes the log at the time of the election, so it excludes
 * entries of the leader's own term, and includes those that they have wrongly replaced. */
static void emit_leadership(struct reporter *reporter, const struct node_state *before)
{
    const struct node_log *log = &reporter->log;
    uint64_t last = log->last;
    if (log->run_count > 0 && log->runs[log->run_count - 1].term == reporter->now.term)
        last = log->runs[log->run_count - 1].first_index - 1;

    struct entry_id end = { .index = last, .term = node_log_term(log, last) };
    bool was_candidate = before->role == CANDIDATE && before->term == reporter->now.term;
    if (was_candidate && before->end.index > last && before->end.term < before->term)
        end = before->end;
    emit(reporter, (struct trace_event){ .kind = TRACE_BECAME_LEADER,
                                         .voters = count_voters(&reporter->now),
                                         .leader_last_index = end.index,
                                         .leader_last_term = end.term });
}

static void emit_roles(struct reporter *reporter, const struct state_report *report,
                       const struct node_state *before, uint32_t cause)
{
    const struct node_state *now = &reporter->now;
    uint32_t self = reporter->config.self;
    bool is_new_term = now->term != before->term;
    bool is_new_role = now->role != before->role;
    bool is_new_vote = is_new_term || now->voted_for != before->voted_for;
    bool begins_campaign = !has_campaigned(before) && has_campaigned(now);
    /* a node that forgets to clear its vote in another peer's term has not voted again */
    bool is_follower = now->role == FOLLOWER && knows_any(reporter, STATE_BIT(ROLE));
    bool keeps_old_vote = is_follower && cause != PEER_NONE && before->voted_for == self;
    bool is_new_candidate =
        now->voted_for == self && (is_new_vote || begins_campaign) && !keeps_old_vote;

    if (is_new_candidate) emit_permission(reporter, report, before);
    if (before->role == LEADER && now->role != LEADER)
        emit(reporter, (struct trace_event){ .kind = TRACE_STEPPED_DOWN,
                                             .other = (uint8_t)(is_new_term ? cause : PEER_NONE),
                                             .old_term = before->term });
    if (is_new_candidate) emit_candidacy(reporter, before);
    else if (now->term > before->term)
        emit(reporter, (struct trace_event){ .kind = TRACE_TERM_SEEN,
                                             .other = (uint8_t)cause,
                                             .extra = now->role == CANDIDATE,
                                             .old_term = before->term });

    if (now->role == FOLLOWER && (is_new_role || now->term < before->term))
        emit(reporter, (struct trace_event){ .kind = TRACE_BECAME_FOLLOWER });
    if (now->role == PRE_CANDIDATE && (is_new_role || is_new_term))
        emit(reporter, (struct trace_event){ .kind = TRACE_BECAME_PRE_CANDIDATE,
                                             .candidate_last_term = now->end.term,
                                             .candidate_last_index = now->end.index });
    if (now->role == LEADER && (is_new_role || is_new_term)) emit_leadership(reporter, before);

    bool votes_for_other = now->voted_for != PEER_NONE && now->voted_for != self;
    if (votes_for_other && is_new_vote)
        emit(reporter,
             (struct trace_event){ .kind = TRACE_VOTE_GRANTED, .other = (uint8_t)now->voted_for });

    bool follows_other = now->leader != PEER_NONE && now->leader != self;
    bool is_new_leader = is_new_term || now->leader != before->leader;
    if (follows_other && is_new_leader)
        emit(reporter,
             (struct trace_event){ .kind = TRACE_LEADER_KNOWN, .other = (uint8_t)now->leader });
}

/* ---- log ---- */

static void emit_log(struct reporter *reporter, const struct node_log_change *change,
                     uint32_t cause)
{
    /* A node that accepts a stale request gets its entries from another peer than its leader. But a
     * node that writes in the background may also report them after any message. */
    bool is_doubtful =
        cause != PEER_NONE && cause != reporter->now.leader && reporter->now.role != LEADER;
    uint8_t source = (uint8_t)(is_doubtful ? PEER_NONE : reporter->now.leader);

    const struct node_log *log = &reporter->log;
    if (change->snapshot.index != 0)
        emit(reporter, (struct trace_event){ .kind = TRACE_SNAPSHOT_INSTALLED,
                                             .snapshot_index = change->snapshot.index,
                                             .snapshot_term = change->snapshot.term });
    if (change->deleted_from != 0)
        emit(reporter, (struct trace_event){ .kind = TRACE_TRUNCATED,
                                             .other = source,
                                             .extra = change->added_from == 0,
                                             .first_index = change->deleted_from,
                                             .last_index = change->deleted_to });
    for (size_t i = 0; i < log->run_count && change->added_from != 0; i++) {
        const struct term_run *run = &log->runs[i];
        uint64_t first = MAX_OF(run->first_index, change->added_from);
        uint64_t last = i + 1 < log->run_count ? run[1].first_index - 1 : log->last;
        bool is_own = reporter->now.role == LEADER && run->term == reporter->now.term;
        if (last < first) continue;
        emit(reporter, (struct trace_event){ .kind = is_own ? TRACE_PROPOSED : TRACE_APPENDED,
                                             .other = is_own ? PEER_NONE : source,
                                             .extra = is_own ? PROPOSAL_UNKNOWN : 0,
                                             .first_index = first,
                                             .last_index = last,
                                             .entry_term = run->term });
    }
}

static void emit_stored(struct reporter *reporter, const struct node_state *before,
                        const struct node_log_change *change)
{
    const struct node_log *log = &reporter->log;
    const struct node_state *now = &reporter->now;
    if (reporter->config.is_polled) return; /* a server's status says nothing about its disk */

    uint64_t first = MAX_OF(before->durable, log->base) + 1;
    if (change->added_from != 0) first = MIN_OF(first, change->added_from);
    bool has_same_vote = now->term == before->term && now->voted_for == before->voted_for;
    bool has_same_log =
        now->durable == before->durable && first > now->durable && change->snapshot.index == 0;
    if (has_same_vote && (has_same_log || now->is_installing)) return;

    emit(reporter, (struct trace_event){ .kind = TRACE_STORED,
                                         .other = (uint8_t)now->voted_for,
                                         .first_index = first <= now->durable ? first : 0,
                                         .last_index = now->disk_end.index,
                                         .last_term = now->disk_end.term,
                                         .log_hash = now->disk_hash });
}

/* Return true if the node has found its commit index by counting replicas. A new leader may have
 * learned that of an older term as a follower, and a single node needs no count [R §5.4.2]. */
static bool has_counted(const struct reporter *reporter, const struct node_state *before)
{
    const struct node_state *now = &reporter->now;
    if (now->role != LEADER) return false;
    if (node_log_term(&reporter->log, now->commit) == now->term) return true;

    bool was_leader = before->role == LEADER && before->term == now->term;
    if (!was_leader) return false;

    uint32_t alone_max = knows_any(reporter, STATE_BIT(HALF_COMMITS)) ? 2 : 1;
    bool is_alone = MIN_OF(count_voters(before), count_voters(now)) <= alone_max;
    if (is_alone) return false;

    return now->commit > reporter->log.base && knows_any(reporter, STATE_BIT(COMMIT));
}

static void emit_progress(struct reporter *reporter, const struct node_state *before)
{
    const struct node_log *log = &reporter->log;
    bool is_leader = has_counted(reporter, before);
    if (!reporter_has_log(reporter))
        return; /* the safety checker needs the log to check these events */
    if (reporter->now.commit > log->last) return; /* this is reported as a contradiction */

    if (reporter->now.commit != before->commit)
        emit(reporter,
             (struct trace_event){
                 .kind = is_leader ? TRACE_COMMITTED : TRACE_COMMIT_LEARNED,
                 .extra = reporter->now.commit > reporter->now.durable ? COMMIT_NOT_DURABLE : 0,
                 .index = reporter->now.commit,
                 .index_term = node_log_term(log, reporter->now.commit),
                 .peers = count_voters(&reporter->now) });
    if (reporter->now.applied != before->applied)
        emit(reporter,
             (struct trace_event){ .kind = TRACE_APPLIED,
                                   .applied_index = reporter->now.applied,
                                   .state_hash = node_log_hash(log, reporter->now.applied) });
}

/* A newer snapshot counts as the node's own, unless it has replaced the log. If it covers entries
 * that a follower had not applied before, it may also be the leader's. */
static void emit_snapshot(struct reporter *reporter, const struct node_state *before,
                          const struct node_log_change *change)
{
    uint64_t index = reporter->now.snapshot;
    if (index <= before->snapshot || change->snapshot.index != 0) return;

    uint64_t applied = knows_any(reporter, STATE_BIT(APPLIED)) ? before->applied : before->commit;
    emit(reporter, (struct trace_event){ .kind = TRACE_SNAPSHOT_TAKEN,
                                         .extra = reporter->now.role != LEADER && index > applied,
                                         .snapshot_index = index,
                                         .snapshot_term = node_log_term(&reporter->log, index) });
}

/* A hash may come before the report that completes the node's first state. */
static void copy_state_hash(struct reporter *reporter, const struct state_report *report)
{
    if (!state_has(report, STATE_STATE_HASH)) return;

    reporter->has_new_hash = true;
    reporter->hashed_index = report->hashed_index;
    reporter->state_hash = report->state_hash;
}

static void emit_state_hash(struct reporter *reporter, const struct report_effect *effect)
{
    if (effect->is_new_log || effect->log.snapshot.index != 0)
        reporter->restored_index = reporter_has_log(reporter) ? reporter->now.snapshot : 0;
    if (!reporter->has_new_hash) return;
    reporter->has_new_hash = false;

    /* the state machine may get the snapshot some time after the log has */
    bool is_restored =
        reporter->restored_index != 0 && reporter->hashed_index >= reporter->restored_index;
    if (is_restored) reporter->restored_index = 0;

    emit(reporter, (struct trace_event){ .kind = TRACE_STATE_HASHED,
                                         .extra = is_restored,
                                         .applied_index = reporter->hashed_index,
                                         .state_hash = reporter->state_hash });
}

/* ---- a leader's view of its followers ---- */

static void copy_followers(struct reporter *reporter, const struct state_report *report,
                           const struct node_state *before)
{
    struct node_followers *followers = &reporter->followers;
    const struct node_state *now = &reporter->now;
    if (!knows_any(reporter, STATE_FOLLOWER_INDEXES)) return;

    if (now->term != before->term)
        followers->match = followers->next = (struct reported_indexes){ 0 };
    if (state_has(report, STATE_MATCH_INDEX)) followers->match = report->match;
    if (state_has(report, STATE_NEXT_INDEX)) followers->next = report->next;

    /* one change of the configuration can remove a follower and add it again (RT6) */
    bool has_same_role = now->term == before->term && now->role == before->role;
    if (!has_same_role) memset(followers->settled, 0, sizeof(followers->settled));
    if (!has_same_role || !has_same_configuration(before, now)) followers->comparable = 0;
    followers->comparable &= followers->match.named;
    followers->is_settled = false;
}

static void emit_if_lower(struct reporter *reporter, enum trace_kind kind, uint32_t id,
                          uint64_t old_index, uint64_t new_index)
{
    if (new_index >= old_index) return;

    emit(reporter, (struct trace_event){ .kind = (uint16_t)kind,
                                         .other = (uint8_t)id,
                                         .old_index = old_index,
                                         .new_index = new_index });
}

static void settle_follower(struct reporter *reporter, uint32_t id, struct follower_progress now)
{
    struct follower_progress before = reporter->followers.settled[id];
    if (now.match_index == before.match_index && now.next_index == before.next_index) return;

    reporter->followers.settled[id] = now;
    if (peer_in(reporter->followers.comparable, id)) {
        emit_if_lower(reporter, TRACE_MATCH_BACK, id, before.match_index, now.match_index);
        if (now.next_index != 0)
            emit_if_lower(reporter, TRACE_BACKED_OFF, id, before.next_index, now.next_index);
    }
    emit(reporter, (struct trace_event){ .kind = TRACE_FOLLOWER_INDEXES,
                                         .other = (uint8_t)id,
                                         .extra = peer_in(reporter->followers.next.named, id),
                                         .next_index = now.next_index,
                                         .match_index = now.match_index });
}

void reporter_check_term(struct reporter *reporter)
{
    const struct node_state *now = &reporter->now;
    bool is_behind = now->end.term > now->term && now->term > 0;
    bool is_due_to_crash = now->end.term <= reporter->loaded_term && now->role != LEADER;
    if (reporter->has_state && is_behind && !is_due_to_crash)
        EMIT_VIOLATION(reporter, TERM_BEHIND_LOG, .index = now->end.index, .term = now->term,
                       .other_term = now->end.term);
}

void reporter_settle(struct reporter *reporter)
{
    struct node_followers *followers = &reporter->followers;
    if (!reporter->has_state) return;

    check_lasting_members(reporter);
    if (reporter->now.role == LEADER) reporter_check_term(reporter);
    if (followers->is_settled || reporter->now.role != LEADER) return;

    /* an array may have slots for the leader and for nodes that are not members */
    peer_set others =
        configuration_members(&reporter->now.configuration) & ~peer_bit(reporter->config.self);
    for (uint32_t id = 1; id <= reporter->config.peers; id++) {
        struct follower_progress now = { followers->next.of[id], followers->match.of[id] };
        settle_follower(reporter, id, peer_in(others, id) ? now : (struct follower_progress){ 0 });
    }

    followers->comparable = others & followers->match.named;
    followers->is_settled = true;
}

/* ---- reports ---- */

static void store_entry_texts(struct reporter *reporter, const struct state_report *report)
{
    size_t first = report->entry_count - MIN_OF(report->entry_count, PREVIEW_ENTRIES);
    for (size_t i = first; i < report->entry_count; i++) {
        const struct state_entry *entry = &report->entries[i];
        const struct entry text = { .term = entry->term,
                                    .kind = ENTRY_TEXT,
                                    .bytes = (uint32_t)entry->bytes,
                                    .data = (const uint8_t *)entry->text };
        reporter->preview.entries[entry->index % PREVIEW_ENTRIES] =
            entry_preview(entry->index, &text);
    }
}

static void copy_members(struct reporter *reporter, const struct state_report *report)
{
    if (state_has(report, STATE_TERM)) {
        if (report->term != reporter->now.term)
            reporter->now.voted_for = reporter->now.leader = PEER_NONE;
        reporter->now.term = report->term;
    }
    if (state_has(report, STATE_ROLE)) reporter->now.role = report->role;
    if (state_has(report, STATE_VOTED_FOR)) reporter->now.voted_for = report->voted_for;
    if (state_has(report, STATE_LEADER)) reporter->now.leader = report->leader;
    if (state_has(report, STATE_FIRST)) reporter->now.first = report->first;
    if (state_has(report, STATE_COMMIT)) reporter->now.commit = report->commit;
    if (state_has(report, STATE_APPLIED)) reporter->now.applied = report->applied;
    if (!knows_any(reporter, STATE_BIT(COMMIT))) reporter->now.commit = reporter->now.applied;

    /* a snapshot claims that its entries are committed */
    reporter->now.snapshot = MAX_OF(reporter->now.snapshot, report->snapshot.index);
    reporter->now.commit = MAX_OF(reporter->now.commit, reporter->now.snapshot);
}

/* Return true if the node may have installed a snapshot without saying so: it discards entries that
 * it did not know to be committed. */
static bool may_hide_snapshot(const struct reporter *reporter, const struct state_report *report)
{
    return !knows_any(reporter, STATE_BIT(SNAPSHOT)) &&
           report->first > MAX_OF(reporter->now.first, reporter->now.commit + 1);
}

/* Return true if nothing shows whether such a snapshot has also replaced the rest of the log. That
 * needs a conflict, which an entry of the current term rules out. */
static bool hides_log_end(const struct reporter *reporter, const struct state_report *report)
{
    const struct node_state *now = &reporter->now;
    bool shows_end = knows_any(reporter, STATE_BIT(LAST)) || report->entry_count > 0;
    bool may_conflict =
        report->first <= now->end.index && now->end.term < MAX_OF(now->term, report->term);
    return reporter_has_log(reporter) && may_hide_snapshot(reporter, report) && may_conflict &&
           !shows_end;
}

/* Return true if such a snapshot can be assumed, because the report has all entries that remain. */
static bool hides_snapshot(const struct reporter *reporter, const struct state_report *report)
{
    const struct node_state *now = &reporter->now;
    if (!may_hide_snapshot(reporter, report)) return false;
    if (report->entry_count > 0) return report->first == report->entries[0].index;
    if (state_has(report, STATE_LAST)) return report->first == report->last + 1;

    /* if the node never reports `last`, only `first` shows how far the log has jumped */
    if (!knows_any(reporter, STATE_BIT(LAST))) return report->first > now->end.index;
    return report->first == now->end.index + 1;
}

static struct node_log_change copy_log(struct reporter *reporter, const struct state_report *report)
{
    struct node_state *now = &reporter->now;
    struct node_log *log = &reporter->log;
    struct state_report completed = *report;
    if (hides_snapshot(reporter, report)) completed.snapshot.index = report->first - 1;
    if (hides_log_end(reporter, report)) {
        reporter->has_lost_track = true;
        reporter_withdraw_log(reporter);
    }

    /* if `log` has not changed, a higher `last` extends its last run */
    struct term_run run = { log->last + 1, now->end.term };
    bool has_terms = state_has(report, STATE_LOG) || report->entry_count > 0;
    if (knows_any(reporter, STATE_BIT(LOG)) && !has_terms && report->last > log->last) {
        completed.runs = &run;
        completed.run_count = 1;
    }

    /* `log` does not say where its last run ends, so an omitted `last` has not changed */
    uint64_t last_run = report->run_count > 0 ? report->runs[report->run_count - 1].first_index : 0;
    bool has_end = state_has(report, STATE_LAST) || report->entry_count > 0;
    if (!has_end && last_run > report->snapshot.index) {
        completed.members |= STATE_BIT(LAST);
        completed.last = MAX_OF(log->last, last_run);
    }

    struct node_log_change change = node_log_apply_report(log, &completed);
    now->end = (struct entry_id){ node_log_term(log, log->last), log->last };
    return change;
}

/* Only a log that still ends with its snapshot shows that the stale tail was deleted. New entries
 * or a newer snapshot would also have replaced a tail that the node had kept. */
static void follow_doubt(struct reporter *reporter, const struct state_report *report)
{
    const struct node_log *log = &reporter->log;
    uint64_t index = reporter->doubted_index;
    bool is_still_open = log->doubtful.term != 0 && log->doubtful.snapshot.index == index;
    if (index == 0 || is_still_open) return;

    reporter->has_ended_doubt = state_has(report, STATE_LAST) && report->last == index;
    reporter->doubted_index = 0;
}

/* Find out what is on the disk. `installs` is true if a snapshot has just replaced a known log. */
static void copy_disk(struct reporter *reporter, const struct state_report *report, bool installs)
{
    struct node_state *now = &reporter->now;
    const struct node_log *log = &reporter->log;

    /* the entries after a conflicting snapshot count as deleted until a report shows them (NL4) */
    if (log->doubtful.term != 0) now->written = MIN_OF(now->written, log->last);
    if (state_has(report, STATE_DURABLE)) now->written = report->durable;
    if (!knows_any(reporter, STATE_BIT(DURABLE))) now->written = log->last;

    if (state_has(report, STATE_STORING_SNAPSHOT))
        now->is_storing_snapshot = report->is_storing_snapshot;
    now->is_installing = now->is_storing_snapshot && (now->is_installing || installs);
    /* the disk still has the old log, so neither the snapshot nor later entries are stored (RT4) */
    if (now->is_installing) {
        now->durable = MIN_OF(now->durable, log->base - 1);
        return;
    }

    bool lacks_end = knows_any(reporter, STATE_BIT(LOG)) && !reporter_has_log(reporter);
    now->durable = lacks_end ? 0 : MIN_OF(MAX_OF(now->written, log->base), log->last);
    now->disk_end = (struct entry_id){ node_log_term(log, now->durable), now->durable };
    now->disk_hash = node_log_hash(log, now->durable);
}

/* Return true if the state with which the node has started may continue in its next report. */
static bool expects_more(const struct reporter *reporter, const struct state_report *report)
{
    state_set start = STATE_BIT(TERM) | (reporter->config.is_polled ? STATE_BIT(ROLE) : 0);
    if (!knows_any(reporter, start)) return true;
    if (reporter_has_log(reporter))
        return report->entry_count > 0 && report->last > reporter->log.last;
    return !reporter->has_started && reporter->config.incarnation != 1;
}

/* The node has started as a follower with the term, vote and log in its report. */
static void emit_first_report(struct reporter *reporter, const struct state_report *report,
                              uint32_t cause)
{
    struct node_state before = reporter->now;
    before.role = FOLLOWER;
    before.leader = PEER_NONE;
    before.commit = before.applied = 0;

    emit_start(reporter, true);
    emit_roles(reporter, report, &before, cause);
    emit_progress(reporter, &before);
}

/* A deleted configuration must be replaced before the write. Any other change may depend on the
 * commit, and so follows it (RT3). */
static void emit_later_report(struct reporter *reporter, const struct state_report *report,
                              const struct node_state *before, const struct node_log_change *change,
                              uint32_t cause)
{
    bool switches = !has_same_configuration(before, &reporter->now);
    bool has_deleted = change->deleted_from != 0;
    if (switches) emit_configuration(reporter, (struct trace_event){ .kind = TRACE_CONFIGURING });

    emit_roles(reporter, report, before, cause);
    emit_log(reporter, change, cause);
    if (switches && has_deleted) emit_configured(reporter, before);

    emit_stored(reporter, before, change);
    emit_progress(reporter, before);
    if (switches && !has_deleted) emit_configured(reporter, before);
}

struct report_effect reporter_process(struct reporter *reporter, const struct state_report *report,
                                      uint32_t cause)
{
    struct node_state before = reporter->now;
    state_set known = reporter_members(reporter);
    bool is_first = !reporter->has_state;
    struct report_effect effect = { .is_new_log = is_first || !reporter_has_log(reporter) };
    if (effect.is_new_log) before.commit = before.applied = 0; /* neither was emitted yet */

    reporter->members |= report->members;
    effect.log = copy_log(reporter, report);
    follow_doubt(reporter, report);
    copy_disk(reporter, report, !effect.is_new_log && effect.log.snapshot.index != 0);
    copy_members(reporter, report);
    copy_configuration(&reporter->now, report);
    copy_followers(reporter, report, &before);
    copy_state_hash(reporter, report);
    store_entry_texts(reporter, report);

    if (is_first && expects_more(reporter, report)) return effect;

    reporter->has_state = true;
    effect.has_counted = !is_first && has_counted(reporter, &before);
    check_log_parts(reporter, report, &before, &effect);
    if (is_first) emit_first_report(reporter, report, cause);
    else emit_later_report(reporter, report, &before, &effect.log, cause);

    if (!effect.is_new_log) emit_snapshot(reporter, &before, &effect.log);

    state_set members = reporter_members(reporter);
    if (is_first) known = (uint32_t)members; /* STARTED has room only for these */
    if (members != known)
        emit(reporter, (struct trace_event){ .kind = TRACE_REPORTS_MORE,
                                             .unreported = (uint32_t)~members,
                                             .reported = members });
    if (effect.log.kept.term == 0) check_state(reporter, report, &before);
    emit_state_hash(reporter, &effect);
    return effect;
}

void reporter_trace_seen(struct reporter *reporter, const struct trace_event *event)
{
    reporter_start(reporter);
    if (event->kind == TRACE_LAST_SEEN)
        reporter->seen = (struct last_seen){ event->term, event->extra };
    reporter->config.emit(reporter->config.context, event);
}

struct last_seen reporter_last_seen(const struct reporter *reporter)
{
    bool reports_role = (reporter_members(reporter) & STATE_BIT(ROLE)) != 0;
    return reports_role ? (struct last_seen){ 0 } : reporter->seen;
}

void reporter_withdraw_log(struct reporter *reporter)
{
    emit(reporter,
         (struct trace_event){ .kind = TRACE_NODE_PROBLEM, .extra = PROBLEM_LOG_WITHDRAWN });
}

void reporter_fill_page(const struct reporter *reporter, struct status_page *page)
{
    const struct node_state *now = &reporter->now;
    const struct node_log *log = &reporter->log;
    page->first_index = log->first;
    page->configuration = now->configuration;
    page->node_members = reporter_members(reporter);
    page->seen = reporter_last_seen(reporter);
    if (!reporter->has_state) return;

    page->role = now->role;
    page->term = now->term;
    page->voted_for = now->voted_for;
    page->leader = now->leader;
    page->base_term = node_log_term(log, log->first - 1);
    page->last_index = now->end.index;
    page->durable_index = now->durable;
    page->last_term = now->end.term;
    page->commit_index = now->commit;
    page->last_applied = now->applied;
    page->state_hash = node_log_hash(log, now->applied);
    status_page_set_runs(page, log->runs, log->run_count);
    memcpy(page->followers, reporter->followers.settled, sizeof(page->followers));
}
