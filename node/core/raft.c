/* node/core/raft.c - processes inputs, changes roles and handles timeouts. raft_check verifies
 * I1..I6 before and after each step, and become_follower checks the term (I7). */
#include "node/core/internal.h"

#include "base/results/violation.h"
#include "base/words/violation_text.h"

#include <string.h>

/* ---- small helpers ---- */

struct trace_event *raft_trace(const struct raft *raft, struct update *update, enum trace_kind kind,
                               uint32_t other)
{
    struct trace_event *event = &update->overflow;
    if (update->trace_count < UPDATE_EVENTS_MAX) event = &update->trace[update->trace_count++];
    *event = (struct trace_event){
        .time_ns = raft->now_ns,
        .kind = (uint16_t)kind,
        .self = (uint8_t)raft->config.self,
        .other = (uint8_t)other,
        .term = raft->current_term,
    };
    return event;
}

static struct message *init_message(const struct raft *raft, enum message_kind kind, uint32_t to,
                                    struct message *message)
{
    *message = (struct message){ .kind = (uint8_t)kind,
                                 .from = (uint8_t)raft->config.self,
                                 .to = (uint8_t)to,
                                 .term = raft->current_term };
    return message;
}

struct message *send_before_write(const struct raft *raft, struct update *update,
                                  enum message_kind kind, uint32_t to)
{
    CHECK(update->before_write_count < UPDATE_BEFORE_WRITE_MAX);
    return init_message(raft, kind, to, &update->before_write[update->before_write_count++]);
}

struct message *send_after_write(const struct raft *raft, struct update *update,
                                 enum message_kind kind, uint32_t to)
{
    CHECK(update->after_write_count < UPDATE_AFTER_WRITE_MAX);
    return init_message(raft, kind, to, &update->after_write[update->after_write_count++]);
}

/* [R §5.2] Each reset picks a new timeout "randomly from a fixed interval". */
void reset_election_timer(struct raft *raft)
{
    struct rng rng = { raft->random };
    if (raft->config.timeout_seed != 0)
        rng_seed(&rng, raft->config.timeout_seed, raft->config.self, raft->current_term);
    uint64_t bits = rng_next(&rng);
    raft->random = rng.state;

    raft->timer_started_ns = raft->now_ns;
    raft->election_deadline_ns =
        raft->now_ns + raft->config.rules->election_timeout(&raft->config, bits);
}

void append_entry(struct raft *raft, struct update *update, uint64_t term)
{
    log_append(&raft->log, term);
    if (update->save_log_from == 0 || update->save_log_from > raft->log.last_index)
        update->save_log_from = raft->log.last_index;
}

void truncate_log(struct raft *raft, struct update *update, uint64_t from, uint32_t caused_by)
{
    struct log *log = &raft->log;
    struct trace_event *event = raft_trace(raft, update, TRACE_TRUNCATED, caused_by);
    event->first_index = from;
    event->last_index = log->last_index;
    event->entry_term = log_term(log, from);

    log_truncate(log, from);
    truncate_configuration(raft, from, update);
    /* deleted entries no longer count as durable (I2) */
    raft->durable_index = MIN_OF(raft->durable_index, from - 1);
    if (update->save_log_from == 0 || update->save_log_from > from) update->save_log_from = from;
}

/* ---- the roles ---- */

static void stop_leading(struct raft *raft, struct update *update, uint64_t led_term,
                         uint32_t caused_by)
{
    raft_trace(raft, update, TRACE_STEPPED_DOWN, caused_by)->old_term = led_term;
    raft->leader = PEER_NONE;
    raft->heartbeat_deadline_ns = raft->notify_deadline_ns = TIME_NEVER;
    reset_election_timer(raft);
    abandon_change(raft, led_term, update);
    await_successor(raft);

    uint64_t kept = raft->config.rules->last_kept_index(raft);
    if (kept < raft->log.last_index) truncate_log(raft, update, kept + 1, raft->config.self);
}

void become_follower(struct raft *raft, struct update *update, uint64_t term, uint32_t caused_by)
{
    CHECK(term >= raft->current_term); /* the term never decreases (I7) */
    uint64_t old_term = raft->current_term;
    trace_proposed(raft, update); /* the event for pending proposals must carry the old term */

    raft->voted_for = raft->config.rules->vote_in_new_term(raft, term);
    if (term > old_term) {
        raft->current_term = term;
        raft->leader = PEER_NONE;
        update->save_term_and_vote = true;
        raft_trace(raft, update, TRACE_TERM_SEEN, caused_by)->old_term = old_term;
    }

    if (raft->role == LEADER) stop_leading(raft, update, old_term, caused_by);
    if (raft->role != FOLLOWER) raft_trace(raft, update, TRACE_BECAME_FOLLOWER, caused_by);
    raft->role = FOLLOWER;
    raft->votes = 0;
}

void follow_leader(struct raft *raft, struct update *update, const struct message *request)
{
    become_follower(raft, update, raft->current_term, request->from);
    note_contact(raft, request, false);
    raft->heard_round = request->round;
    if (raft->leader == request->from) return;

    raft->leader = request->from;
    raft->reads.asked_ns = TIME_NEVER; /* the previous leader will not answer */
    raft_trace(raft, update, TRACE_LEADER_KNOWN, raft->leader);
    end_transfer(raft, update);
}

/* Do what is the same for candidates and pre-candidates. */
static void begin_campaign(struct raft *raft, struct update *update, enum role role,
                           struct campaign campaign)
{
    CHECK(raft->role != LEADER);
    enum trace_kind kind = role == CANDIDATE ? TRACE_BECAME_CANDIDATE : TRACE_BECAME_PRE_CANDIDATE;
    struct entry_id last = log_last(&raft->log);
    struct trace_event *event = raft_trace(raft, update, kind, 0);
    event->candidate_last_term = last.term;
    event->candidate_last_index = last.index;
    event->waited_ns = campaign.waited_ns;
    event->extra = raft->role == CANDIDATE || raft->role == role;

    raft->role = role;
    raft->leader = PEER_NONE;
    raft->votes = 0;
    reset_election_timer(raft);
}

/* [T §9.6] A pre-candidate asks whether it could win the next term, without starting that term. */
void become_pre_candidate(struct raft *raft, struct update *update, struct campaign campaign)
{
    raft->voted_for = raft->config.rules->vote_of_pre_candidate(raft);
    begin_campaign(raft, update, PRE_CANDIDATE, campaign);

    request_votes(raft, MESSAGE_PRE_VOTE_REQUEST, raft->current_term + 1, false, update);
    count_pre_vote(raft, raft->config.self, update);
}

/* [R §5.2] A candidate "increments its current term and transitions to candidate state. It then
 * votes for itself and issues RequestVote RPCs in parallel". It sends all requests without waiting
 * for replies. Its own vote counts after INPUT_STORED, when it is on disk. */
void become_candidate(struct raft *raft, struct update *update, struct campaign campaign)
{
    raft->current_term++;
    raft->voted_for = raft->config.self;
    update->save_term_and_vote = true;
    begin_campaign(raft, update, CANDIDATE, campaign);

    request_votes(raft, MESSAGE_VOTE_REQUEST, raft->current_term, campaign.is_transfer, update);
}

void become_leader(struct raft *raft, struct update *update)
{
    CHECK(raft->role != LEADER);
    CHECK(raft->voted_for == raft->config.self);
    raft->role = LEADER;
    raft->leader = raft->config.self;
    raft->election_deadline_ns = TIME_NEVER;
    raft->heartbeat_deadline_ns = raft->now_ns + raft->config.heartbeat_ns;
    raft->quorum_check_ns = raft->now_ns + raft->config.election_max_ns;
    raft->has_sent_timeout_now = false;

    struct trace_event *event = raft_trace(raft, update, TRACE_BECAME_LEADER, 0);
    event->votes = peer_count(raft->votes & raft->configuration.voters);
    event->voters = peer_count(raft->configuration.voters);
    event->leader_last_index = raft->log.last_index;
    event->leader_last_term = log_last(&raft->log).term;
    event->extra = raft->config.noop_on_election;
    end_transfer(raft, update);

    /* forget the followers of earlier terms, including those that are no longer members */
    add_recipients(raft, peers_up_to(raft->config.slots));
    /* a removed peer that still campaigns has yet to learn of its removal (I10) */
    raft->recipients &= configuration_members(&raft->configuration) | raft->disruptors;
    raft->disruptors = 0;

    /* a no-op entry lets the new leader commit entries from earlier terms [R §8] */
    if (raft->config.noop_on_election) append_entry(raft, update, raft->current_term);
    /* an unfinished change must not wait for a heartbeat */
    if (!is_membership_settled(raft)) raft->notify_deadline_ns = raft->now_ns;
}

/* ---- inputs ---- */

static void on_election_timeout(struct raft *raft, uint64_t waited_ns, struct update *update)
{
    struct campaign campaign = { .waited_ns = waited_ns };
    if (may_campaign(raft)) {
        if (raft->config.features.pre_vote) become_pre_candidate(raft, update, campaign);
        else become_candidate(raft, update, campaign);
        return;
    }

    become_follower(raft, update, raft->current_term, PEER_NONE);
    if (raft->leader != PEER_NONE) raft_trace(raft, update, TRACE_LEADER_LOST, raft->leader);
    raft->leader = PEER_NONE;
    reset_election_timer(raft);
}

/* The user's timeout acts like a jump of the clock, so it also ends the peer's promise. */
static void on_forced_timeout(struct raft *raft, struct update *update)
{
    if (raft->role == LEADER) return; /* a leader has no election timer */

    raft->promise_end_ns = 0;
    if (may_campaign(raft)) raft_trace(raft, update, TRACE_TIMEOUT_FORCED, 0);
    on_election_timeout(raft, 0, update);
}

static void on_heartbeat_timeout(struct raft *raft)
{
    if (raft->role != LEADER) return;

    raft->heartbeat_deadline_ns = raft->now_ns + raft->config.heartbeat_ns;
    schedule_heartbeats(raft, raft->recipients);
}

static void on_tick(struct raft *raft, struct update *update)
{
    if (raft->now_ns >= raft->transfer.deadline_ns) end_transfer(raft, update);
    if (raft->role == LEADER && raft->config.features.check_quorum) check_quorum(raft, update);
    if (raft->now_ns >= raft->heartbeat_deadline_ns) on_heartbeat_timeout(raft);
    if (raft->now_ns >= raft->election_deadline_ns)
        on_election_timeout(raft, raft->now_ns - raft->timer_started_ns, update);
}

/* A leader that hands over keeps its log as it is, so that its successor can win [T §3.10]. */
bool raft_accepts_proposals(const struct raft *raft)
{
    bool is_leaving = !peer_in(configuration_voters(&raft->configuration), raft->config.self);
    return raft->role == LEADER && raft->transfer.target == PEER_NONE && !is_leaving;
}

static void on_propose(struct raft *raft, struct update *update)
{
    update->proposed = (struct entry_id){ 0, 0 };
    if (!raft_accepts_proposals(raft)) return;

    append_entry(raft, update, raft->current_term);
    update->proposed = (struct entry_id){ raft->current_term, raft->log.last_index };
    if (raft->proposed_from == 0) raft->proposed_from = update->proposed.index;
}

static void on_message(struct raft *raft, const struct message *message, struct update *update)
{
    CHECK(message->to == raft->config.self); /* the host drops messages for other peers */
    CHECK(message->from != raft->config.self);

    /* after this, only votes and pre-votes can have a newer term */
    if (message->term > raft->current_term && raft->config.rules->adopts_term(raft, message))
        become_follower(raft, update, message->term, message->from);

    switch (message->kind) {
    case MESSAGE_VOTE_REQUEST: on_vote_request(raft, message, update); return;
    case MESSAGE_VOTE_REPLY: on_vote_reply(raft, message, update); return;
    case MESSAGE_APPEND_REQUEST: on_append_request(raft, message, update); return;
    case MESSAGE_APPEND_REPLY: on_append_reply(raft, message, update); return;
    case MESSAGE_SNAPSHOT_REQUEST: on_snapshot_request(raft, message, update); return;
    case MESSAGE_SNAPSHOT_REPLY: on_snapshot_reply(raft, message, update); return;
    case MESSAGE_TIMEOUT_NOW: on_timeout_now(raft, message, update); return;
    case MESSAGE_PRE_VOTE_REQUEST: on_pre_vote_request(raft, message, update); return;
    case MESSAGE_PRE_VOTE_REPLY: on_pre_vote_reply(raft, message, update); return;
    case MESSAGE_READ_INDEX_REQUEST: on_read_index_request(raft, message); return;
    case MESSAGE_READ_INDEX_REPLY: on_read_index_reply(raft, message, update); return;
    case MESSAGE_NODE:
    case MESSAGE_CLIENT_REQUEST:
    case MESSAGE_CLIENT_REPLY:
    case MESSAGE_START_REQUEST:
    case MESSAGE_START_REPLY:
    case MESSAGE_APPLIED_QUERY:
    case MESSAGE_APPLIED_REPLY:
    case MESSAGE_TAKE_SNAPSHOT_REQUEST:
    case MESSAGE_TAKE_SNAPSHOT_REPLY:
    case MESSAGE_CHANGE_REQUEST:
    case MESSAGE_CHANGE_REPLY:
    case MESSAGE_HEARTBEAT_NOW:
    case MESSAGE_KIND_COUNT: break;
    }
    CHECK(false); /* the host passes only messages between Raft cores */
}

static void on_flush(struct raft *raft, struct update *update)
{
    if (raft->role == LEADER && !is_membership_settled(raft)) advance_membership(raft, update);
    if (raft->reads.wanted > raft->reads.confirmed) advance_reads(raft, update);
    if (raft->role != LEADER) return;

    if (raft->transfer.target != PEER_NONE) advance_transfer(raft, update);
    flush_appends(raft, update);
}

static void on_stored(struct raft *raft, uint64_t index, struct update *update)
{
    CHECK(index <= raft->log.last_index);
    raft->durable_index = index;

    if (raft->role == CANDIDATE) count_vote(raft, raft->config.self, raft->current_term, update);
    if (raft->role == LEADER) advance_leader_commit(raft, update);
}

static void on_applied(struct raft *raft, uint64_t index)
{
    CHECK(index >= raft->last_applied);
    raft->last_applied = index;
}

void raft_step(struct raft *raft, const struct input *input, struct update *update)
{
    raft_check(raft);
    CHECK(input->now_ns >= raft->now_ns);
    raft->now_ns = input->now_ns;
    raft->random ^= input->random;

    switch (input->kind) {
    case INPUT_TICK: on_tick(raft, update); break;
    case INPUT_MESSAGE: on_message(raft, input->message, update); break;
    case INPUT_PROPOSE: on_propose(raft, update); break;
    case INPUT_TIMEOUT_NOW: on_forced_timeout(raft, update); break;
    case INPUT_HEARTBEAT_NOW: on_heartbeat_timeout(raft); break;
    case INPUT_CHANGE: on_change(raft, input->change, update); break;
    case INPUT_READ: raft->reads.wanted = raft_read_ticket(raft); break;
    case INPUT_FLUSH: on_flush(raft, update); break;
    case INPUT_SENT_PARTLY: on_sent_partly(raft, input->message, input->index); break;
    case INPUT_STORED: on_stored(raft, input->index, update); break;
    case INPUT_APPLIED: on_applied(raft, input->index); break;
    case INPUT_COMPACT: on_compact(raft, input->index, update); break;
    case INPUT_CHUNK_STORED: on_chunk_stored(raft, input->index, update); break;
    case INPUT_EARLY_CHUNK: on_early_chunk(raft, input->message, update); break;
    case INPUT_INSTALLED: on_installed(raft, input->configuration, update); break;
    }

    uint64_t limit = raft->config.rules->apply_limit(raft);
    update->apply_to = limit > raft->last_applied ? limit : 0;
    raft_check(raft);
}

/* ---- setup and teardown ---- */

void raft_init(struct raft *raft, const struct raft_config *config, uint64_t term,
               uint32_t voted_for, const struct log *log, uint64_t now_ns, uint64_t random)
{
    CHECK(config->self >= 1);
    CHECK(config->self <= config->slots);
    CHECK(config->slots <= PEER_MAX);
    CHECK(config->election_min_ns <= config->election_max_ns);
    CHECK(config->window >= 1);
    CHECK(config->voters <= config->slots);
    if (config->features.reads == READS_LEASE) CHECK(config->features.check_quorum);

    memset(raft, 0, sizeof(*raft));
    raft->config = *config;
    if (raft->config.rules == NULL) raft->config.rules = &rules_raft;

    raft->current_term = term;
    raft->voted_for = voted_for;
    raft->log = *log;
    raft->configuration = raft->previous_configuration = initial_configuration(raft);
    raft->durable_index = log->last_index;
    raft->commit_index = raft->last_applied = log->first_index - 1;

    raft->now_ns = now_ns;
    raft->random = random;
    raft->heartbeat_deadline_ns = raft->notify_deadline_ns = TIME_NEVER;
    raft->change.deadline_ns = raft->transfer.deadline_ns = TIME_NEVER;
    raft->promise_end_ns = raft->config.rules->promise_after_restart(raft);
    /* a reply to a request from before the restart must not match a new request */
    raft->reads.started = raft->reads.confirmed = random / 2 + 1;
    raft->reads.asked_ns = TIME_NEVER;
    reset_election_timer(raft);
    raft_check(raft);
}

uint64_t raft_deadline(const struct raft *raft)
{
    uint64_t request_ns = MIN_OF(raft->change.deadline_ns, raft->transfer.deadline_ns);
    if (raft->role != LEADER) return MIN_OF(request_ns, raft->election_deadline_ns);

    uint64_t due_ns = MIN_OF(raft->heartbeat_deadline_ns, raft->notify_deadline_ns);
    if (raft->config.features.check_quorum) due_ns = MIN_OF(due_ns, raft->quorum_check_ns);
    return MIN_OF(due_ns, request_ns);
}

/* With timeouts of ten minutes or more, the user starts the elections. Requests must still end. */
uint64_t raft_patience_ns(const struct raft *raft)
{
    bool are_timers_off = raft->config.election_max_ns >= 600 * NS_PER_S;
    return are_timers_off ? 2 * NS_PER_S : raft->config.election_max_ns;
}

bool update_has_room(const struct update *update)
{
    return update->after_write_count + 3 * PEER_MAX <= UPDATE_AFTER_WRITE_MAX &&
           update->trace_count + 32 + APPEND_EVENTS_MAX <= UPDATE_EVENTS_MAX;
}

void update_reset(struct update *update)
{
    update->before_write_count = update->after_write_count = update->trace_count = 0;
    update->save_term_and_vote = update->store_chunk = false;
    update->save_log_from = update->apply_to = 0;
    update->change_started = update->change_ended = CHANGE_PENDING;
    update->proposed = (struct entry_id){ 0, 0 };
}

void raft_check(const struct raft *raft)
{
    const struct log *log = &raft->log;
    /* only applied entries are compacted, and only committed ones are applied (I1) */
    CHECK_RAFT(log->first_index - 1 <= raft->last_applied, COMPACTED_UNAPPLIED);
    CHECK_RAFT(raft->last_applied <= raft->commit_index, APPLIED_PAST_COMMIT);
    CHECK_RAFT(raft->commit_index <= log->last_index, COMMIT_PAST_LOG);

    /* the disk is not ahead of the log (I2), and no entry is ahead of the term (I3) */
    CHECK_RAFT(raft->durable_index <= log->last_index, DISK_PAST_LOG);
    CHECK_RAFT(log_last(log).term <= raft->current_term, ENTRY_FROM_FUTURE);
    if (raft->role == FOLLOWER) return;

    /* a leader or a candidate has voted for itself (I4) */
    if (raft->role != PRE_CANDIDATE) CHECK_RAFT(raft->voted_for == raft->config.self, NO_OWN_VOTE);
    uint32_t leader = raft->role == LEADER ? raft->config.self : PEER_NONE;
    /* a leader follows itself, and a candidate knows no leader (I6) */
    CHECK_RAFT(raft->leader == leader, FOLLOWS_RIVAL);
    if (raft->role != LEADER) return;

    /* each follower's indexes are in range (I5) */
    for (uint32_t id = 1; id <= raft->config.slots; id++) {
        const struct follower *follower = &raft->followers[id];
        CHECK_RAFT(follower->match_index < follower->next_index, NEXT_BEFORE_MATCH);
        CHECK_RAFT(follower->next_index <= log->last_index + 1, NEXT_PAST_LOG);
    }
}
