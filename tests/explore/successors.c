/* tests/explore/successors.c - applies one event to a copy of the state. take_turn() implements
 * (A1), and crash_peer() implements (A2). */
#include "tests/explore/successors.h"

#include "tests/explore/members.h"
#include "tests/explore/quorum_invariants.h"

#include <stdio.h>
#include <string.h>

err_t bounds_check(const struct bounds *bounds)
{
    if (bounds->voters > bounds->peers)
        return err_set(ERR_INPUT, "too many voters: %u (expected at most the number of peers, %u)",
                       bounds->voters, bounds->peers);

    uint32_t entries = bounds->budgets[BUDGET_PROPOSALS];
    if (bounds->noop) entries += bounds->budgets[BUDGET_TIMEOUTS];
    if (entries <= STATE_LOG_SIZE) return ERR_OK;
    return err_set(ERR_INPUT, "the search can create %u entries (%s), but a state holds at most %d",
                   entries,
                   bounds->noop ? "one for each proposal and timeout" : "one for each proposal",
                   STATE_LOG_SIZE);
}

void bounds_first_state(const struct bounds *bounds, struct state *state)
{
    uint32_t voters = bounds->voters != 0 ? bounds->voters : bounds->peers;
    state_init(state, bounds->peers, bounds->budgets);
    if (voters < bounds->peers || bounds->budgets[BUDGET_CHANGES] > 0)
        members_init(state, bounds->peers, voters);
}

void executor_init(struct executor *exec, const struct bounds *bounds, const struct rules *rules)
{
    memset(exec, 0, sizeof(*exec));
    exec->bounds = *bounds;
    exec->rules = *rules;

    struct raft_config config = {
        .self = 1,
        .slots = bounds->peers,
        .voters = bounds->voters,
        .features = { .pre_vote = bounds->pre_vote },
        .election_min_ns = NS_PER_S,
        .election_max_ns = NS_PER_S,
        .heartbeat_ns = NS_PER_S,
        .notify_ns = NS_PER_S, /* this timer never expires during a turn (A4) */
        .window = STATE_LOG_SIZE,
        .noop_on_election = bounds->noop,
        .rules = &exec->rules,
    };
    struct log log;
    log_init(&log, exec->runs, COUNT(exec->runs));
    raft_init(&exec->raft, &config, 0, PEER_NONE, &log, 0, 0);
}

/* ---- possible events ---- */

static void add_action(struct action *actions, uint32_t *n, enum action_kind kind, uint32_t target,
                       bool torn)
{
    CHECK(*n < ACTIONS_MAX);
    actions[(*n)++] = (struct action){ .kind = kind & 15, .target = target & 15, .torn = torn };
}

bool action_is_variant(struct action action)
{
    bool is_request = action.kind >= ACTION_ADD && action.kind <= ACTION_REMOVE;
    return !is_request && action.other != PEER_NONE;
}

struct change_request action_request(struct action action)
{
    static const enum change_kind kinds[ACTION_KINDS] = {
        [ACTION_ADD] = CHANGE_ADD,
        [ACTION_PROMOTE] = CHANGE_PROMOTE,
        [ACTION_REMOVE] = CHANGE_REMOVE,
    };
    enum change_kind kind = kinds[action.kind];

    /* a poll can only delay or refuse a change, so forced changes reach all the logs that it can */
    bool is_forced = kind == CHANGE_REMOVE || kind == CHANGE_DEMOTE;
    return (struct change_request){ kind, peer_bit(action.other), is_forced };
}

static void add_request(struct action *actions, uint32_t *n, enum action_kind kind, uint32_t leader,
                        uint32_t other, bool torn)
{
    add_action(actions, n, kind, leader, torn);
    actions[*n - 1].other = other & 7;
}

/* Add a leader's membership events. The core decides whether the time is right for a request. */
static void add_changes(const struct executor *exec, const struct state *state, uint32_t leader,
                        bool torn, struct action *actions, uint32_t *n)
{
    if (FIELD_GET(state->members.peer[leader - 1], TURN_DUE))
        add_action(actions, n, ACTION_CONTINUE, leader, torn);
    if (budget_left(state, BUDGET_CHANGES) == 0) return;

    struct configuration used = members_in_use(state, leader);
    for (uint32_t id = 1; id <= exec->bounds.peers; id++) {
        bool is_member = peer_in(configuration_members(&used), id);
        add_request(actions, n, is_member ? ACTION_REMOVE : ACTION_ADD, leader, id, torn);
        if (peer_in(used.learners, id)) add_request(actions, n, ACTION_PROMOTE, leader, id, torn);
    }
}

uint32_t add_variants(const struct executor *exec, struct action executed,
                      struct action actions[ACTIONS_MAX], uint32_t count)
{
    for (peer_set rest = exec->other_successors; rest != 0; rest &= rest - 1) {
        CHECK(count < ACTIONS_MAX);
        executed.other = (uint32_t)__builtin_ctzll(rest) & 7;
        actions[count++] = executed;
    }
    return count;
}

uint32_t possible_actions(const struct executor *exec, const struct state *state,
                          struct action actions[ACTIONS_MAX])
{
    uint32_t n = 0;
    bool crashes = budget_left(state, BUDGET_CRASHES) > 0, torn = crashes && exec->bounds.torn;
    for (uint32_t i = 0; i < state->count; i++) {
        uint64_t message = state->messages[i];
        if (i > 0 && state->messages[i - 1] == message) continue;
        bool up = FIELD_GET(state->peer[FIELD_GET(message, TO) - 1], UP);
        if (up) add_action(actions, &n, ACTION_DELIVER, i, false);
        if (up && torn) add_action(actions, &n, ACTION_DELIVER, i, true);
        if (budget_left(state, BUDGET_DROPS) > 0) add_action(actions, &n, ACTION_DROP, i, false);
        if (budget_left(state, BUDGET_DUPLICATES) > 0)
            add_action(actions, &n, ACTION_DUPLICATE, i, false);
    }
    for (uint32_t id = 1; id <= exec->bounds.peers; id++) {
        uint64_t word = state->peer[id - 1];
        if (!FIELD_GET(word, UP)) {
            add_action(actions, &n, ACTION_RESTART, id, false);
            continue;
        }
        if (crashes) add_action(actions, &n, ACTION_CRASH, id, false);
        if (budget_left(state, BUDGET_SNAPSHOTS) > 0 &&
            FIELD_GET(word, APPLIED) > snapshot_end(state, id))
            add_action(actions, &n, ACTION_SNAPSHOT, id, false);
        /* A crash during a turn is tried only for leaders. The other peers send nothing before the
         * save, so for them it has the same result as a crash before the turn. */
        if (FIELD_GET(word, ROLE) != LEADER) {
            if (budget_left(state, BUDGET_TIMEOUTS) > 0)
                add_action(actions, &n, ACTION_TIMEOUT, id, false);
            continue;
        }
        add_changes(exec, state, id, false, actions, &n);
        if (torn) add_changes(exec, state, id, true, actions, &n);
        if (budget_left(state, BUDGET_HEARTBEATS) > 0)
            add_action(actions, &n, ACTION_HEARTBEAT, id, false);
        if (budget_left(state, BUDGET_PROPOSALS) == 0) continue;
        add_action(actions, &n, ACTION_PROPOSE, id, false);
        if (torn) add_action(actions, &n, ACTION_PROPOSE, id, true);
    }
    return n;
}

/* ---- execution of events ---- */

/* Crash a peer. Only the state on its disk and the history for the invariants survive. */
static void crash_peer(const struct state *before, uint32_t id, struct state *after)
{
    uint64_t kept_fields = FIELD_MASK(VOTED) << VOTED_AT | FIELD_MASK(PROMISED) << PROMISED_AT |
                           FIELD_MASK(TERM) << TERM_AT | FIELD_MASK(KNOWN) << KNOWN_AT |
                           FIELD_MASK(LOG) << LOG_AT;
    after->peer[id - 1] = before->peer[id - 1] & kept_fields;
    after->leadership[id - 1] = before->leadership[id - 1] & FIELD_MASK(BASE) << BASE_AT;
    after->members.peer[id - 1] = 0;
    budget_spend(after, BUDGET_CRASHES);
}

/* Pass the configuration of the snapshot to the core, and then those in the log. */
static void load_configurations(const struct state *state, uint32_t id, struct raft *raft)
{
    uint64_t log = FIELD_GET(state->peer[id - 1], LOG);
    for (uint64_t index = snapshot_end(state, id); index <= log_word_length(log); index++) {
        struct configuration stored = members_in_log(state, log & log_word_mask(index));
        if (stored.index > raft->configuration.index) raft_load_configuration(raft, &stored);
    }
}

static enum executed restart_peer(struct executor *exec, const struct state *before, uint32_t id,
                                  struct state *after)
{
    struct raft *raft = &exec->raft;
    state_load(before, id, raft);
    struct raft_config config = raft->config;
    struct log log = raft->log;

    raft_init(raft, &config, raft->current_term, raft->voted_for, &log, 0, 0);
    state_store(after, id, raft);
    if (!state_has_members(before)) return EXECUTED;

    load_configurations(before, id, raft);
    members_store(after, id, raft);
    return check_members(before, after, id, &exec->finding) ? EXECUTED : EXECUTED_VIOLATION;
}

static void step_raft(struct executor *exec, struct input *input, enum input_kind kind)
{
    input->kind = kind;
    raft_step(&exec->raft, input, &exec->update);
}

static void save_changes(struct executor *exec, struct input *input)
{
    struct update *update = &exec->update;
    /* INPUT_STORED may cause another save */
    while (update->save_term_and_vote || update->save_log_from != 0) {
        update->save_term_and_vote = false;
        update->save_log_from = 0;
        input->index = exec->raft.log.last_index;
        step_raft(exec, input, INPUT_STORED);
    }
}

/* Install the snapshot that the peer has just received (A6). */
static void install_snapshot(struct executor *exec, const struct input *input, uint64_t snapshot,
                             uint32_t id, struct state *after)
{
    if (!exec->update.store_chunk) return;

    struct configuration configuration = members_in_log(after, snapshot);
    struct input installed = *input;
    installed.configuration = configuration.index != 0 ? &configuration : NULL;
    step_raft(exec, &installed, INPUT_INSTALLED);
    after->peer[id - 1] = FIELD_CLEAR(after->peer[id - 1], LOG) | snapshot << LOG_AT;
}

/* Check and record the configurations that a leader has appended in this turn. */
static enum executed record_changes(struct executor *exec, struct state *after)
{
    const struct raft *raft = &exec->raft;
    uint64_t from = exec->update.save_log_from;
    if (!state_has_members(after) || raft->role != LEADER || from == 0) return EXECUTED;

    for (uint64_t index = from; index <= raft->log.last_index; index++) {
        struct entry entry = raft_own_entry(raft, index);
        struct configuration next;
        if (!configuration_from_entry(&entry, index, &next)) continue;

        struct leader_status leader = { .self = raft->config.self,
                                        .term = raft->current_term,
                                        .commit_index = raft->commit_index,
                                        .commit_term = log_term(&raft->log, raft->commit_index) };
        if (!check_new_configuration(exec->before, &leader, &next, &exec->finding))
            return EXECUTED_VIOLATION;
        if (!members_add_entry(after, &next, entry.term)) return EXECUTED_TOO_LARGE;
    }
    return EXECUTED;
}

/* (A9) Redirect a TimeoutNow as the action says, or else note where it could go instead. */
static void vary_successor(struct executor *exec, struct action action, struct message *message)
{
    const struct raft *raft = &exec->raft;
    if (action_is_variant(action)) {
        message->to = action.other;
        return;
    }

    for (uint32_t id = 1; id <= exec->bounds.peers; id++)
        if (raft->followers[id].match_index == raft->followers[message->to].match_index)
            exec->other_successors |= peer_bit(id);
    exec->other_successors &= raft->configuration.voters & ~peer_bit(message->to);
}

/* Execute a turn up to the save. */
static enum executed begin_turn(struct executor *exec, struct action action, uint32_t id,
                                struct input *input, struct state *after)
{
    const struct state *before = exec->before;
    struct raft *raft = &exec->raft;
    struct update *update = &exec->update;
    state_load(before, id, raft);
    if (state_has_members(before)) members_load(before, id, raft);
    update_reset(update);

    step_raft(exec, input, input->kind);
    if (change_is_refused(update->change_started)) return EXECUTED_NOTHING;
    if (action.kind == ACTION_DELIVER)
        install_snapshot(exec, input, before->messages[action.target] >> SENT_LOG_AT, id, after);

    step_raft(exec, input, INPUT_FLUSH);
    if (action.torn && update->before_write_count == 0) return EXECUTED_NOTHING;
    if (!state_can_hold(raft)) return EXECUTED_TOO_LARGE;

    for (uint32_t i = 0; i < update->before_write_count; i++)
        state_add_message(
            after, message_encode(&update->before_write[i], whole_log(after, id, &raft->log)));
    return record_changes(exec, after);
}

static enum executed finish_turn(struct executor *exec, struct action action, uint32_t id,
                                 struct input *input, struct state *after)
{
    struct raft *raft = &exec->raft;
    struct update *update = &exec->update;
    save_changes(exec, input);
    if (update->apply_to != 0) {
        input->index = update->apply_to;
        step_raft(exec, input, INPUT_APPLIED);
    }
    if (!state_can_hold(raft)) return EXECUTED_TOO_LARGE;

    if (raft->current_term != FIELD_GET(exec->before->peer[id - 1], TERM))
        after->peer[id - 1] = FIELD_CLEAR(after->peer[id - 1], PROMISED);
    state_store(after, id, raft);
    if (state_has_members(after)) members_store(after, id, raft);

    for (uint32_t i = 0; i < update->after_write_count; i++) {
        struct message *message = &update->after_write[i];
        if (message->kind == MESSAGE_TIMEOUT_NOW) vary_successor(exec, action, message);

        uint64_t word = message_encode(message, after->peer[id - 1] >> LOG_AT);
        state_add_message(after, word);
        if (!check_send(after, word, &exec->finding)) return EXECUTED_VIOLATION;
    }
    return EXECUTED;
}

static bool is_valid_turn(struct executor *exec, uint32_t id, const struct message *received,
                          struct state *after)
{
    const struct state *before = exec->before;
    struct violation *finding = &exec->finding;
    uint32_t peers = exec->bounds.peers;

    if (!check_turn(before, after, peers, id, finding)) return false;
    if (state_has_members(after) && !check_members(before, after, id, finding)) return false;
    return !exec->bounds.pre_vote || check_pre_vote(before, after, peers, id, received, finding);
}

static enum executed take_turn(struct executor *exec, const struct state *before,
                               struct action action, uint32_t id, struct input *input,
                               struct state *after)
{
    const struct raft *raft = &exec->raft;
    const struct message *received = input->kind == INPUT_MESSAGE ? input->message : NULL;
    exec->before = before;

    enum executed executed = begin_turn(exec, action, id, input, after);
    if (executed != EXECUTED) return executed;

    if (action.torn) {
        crash_peer(before, id, after);
        if (raft->role != LEADER) return EXECUTED;
        return check_one_leader(after, id, (uint32_t)raft->current_term, &exec->finding)
                   ? EXECUTED
                   : EXECUTED_VIOLATION;
    }

    executed = finish_turn(exec, action, id, input, after);
    if (executed != EXECUTED) return executed;
    return is_valid_turn(exec, id, received, after) ? EXECUTED : EXECUTED_VIOLATION;
}

static enum executed deliver(struct executor *exec, const struct state *before,
                             struct action action, struct state *after)
{
    uint64_t terms[STATE_LOG_SIZE];
    struct message message;
    struct sent_entries entries;
    message_decode(before->messages[action.target], &message, terms);
    if (state_has_members(before) && message.kind == MESSAGE_APPEND_REQUEST)
        members_attach_entries(before, &message, &entries);

    state_remove_message(after, action.target);
    struct input input = { .kind = INPUT_MESSAGE, .message = &message };
    return take_turn(exec, before, action, message.to, &input, after);
}

enum executed execute_action(struct executor *exec, const struct state *before,
                             struct action action, struct state *after)
{
    struct input input = { .kind = INPUT_TIMEOUT_NOW };
    struct change_request request;
    state_copy(after, before);
    exec->other_successors = 0;

    switch (action.kind) {
    case ACTION_DELIVER: return deliver(exec, before, action, after);
    case ACTION_DROP:
        state_remove_message(after, action.target);
        budget_spend(after, BUDGET_DROPS);
        return EXECUTED;
    case ACTION_DUPLICATE:
        state_add_message(after, before->messages[action.target]);
        budget_spend(after, BUDGET_DUPLICATES);
        return EXECUTED;
    case ACTION_TIMEOUT: budget_spend(after, BUDGET_TIMEOUTS); break;
    case ACTION_HEARTBEAT:
        budget_spend(after, BUDGET_HEARTBEATS);
        input = (struct input){ .kind = INPUT_TICK, .now_ns = 1 };
        break;
    case ACTION_PROPOSE:
        budget_spend(after, BUDGET_PROPOSALS);
        input.kind = INPUT_PROPOSE;
        break;
    case ACTION_SNAPSHOT:
        budget_spend(after, BUDGET_SNAPSHOTS);
        input = (struct input){ .kind = INPUT_COMPACT,
                                .index = FIELD_GET(before->peer[action.target - 1], APPLIED) };
        break;
    case ACTION_ADD:
    case ACTION_PROMOTE:
    case ACTION_REMOVE:
        budget_spend(after, BUDGET_CHANGES);
        request = action_request(action);
        input = (struct input){ .kind = INPUT_CHANGE, .change = &request };
        break;
    case ACTION_CONTINUE: input.kind = INPUT_TICK; break;
    case ACTION_CRASH: crash_peer(before, action.target, after); return EXECUTED;
    default:
        CHECK(action.kind == ACTION_RESTART);
        return restart_peer(exec, before, action.target, after);
    }
    return take_turn(exec, before, action, action.target, &input, after);
}

void report_failed_check(struct executor *exec, const struct failed_check *check)
{
    const struct raft *raft = &exec->raft;
    struct violation *finding = &exec->finding;
    uint32_t id = raft->config.self;
    uint64_t old_commit = FIELD_GET(exec->before->peer[id - 1], COMMIT);

    if (raft->commit_index >= old_commit) *finding = violation_from_check(check, id);
    else
        *finding = VIOLATION(COMMIT_DECREASED, .peer = id, .index = old_commit,
                             .other_index = raft->commit_index);
}

/* ---- enumerating the sets of lost messages ---- */

uint32_t losses_first(const struct executor *exec, const struct state *after)
{
    uint32_t limit = exec->bounds.messages;
    return after->count > limit ? (1u << (after->count - limit)) - 1 : 0;
}

uint32_t losses_next(const struct state *after, uint32_t lost)
{
    /* get the next higher mask with the same number of set bits */
    uint32_t lowest = lost & -lost, carried = lost + lowest;
    lost = carried | ((lost ^ carried) >> 2) / lowest;
    return lost >> after->count == 0 ? lost : 0;
}

void state_remove_messages(struct state *after, uint32_t lost)
{
    for (uint32_t i = after->count; i-- > 0;)
        if (lost >> i & 1) state_remove_message(after, i);
}
