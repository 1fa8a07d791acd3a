/* sim/explore/successors.c - applies one event to a copy of the state. take_turn() implements (A1),
 * and crash_peer() implements (A2). */
#include "sim/explore/successors.h"

#include <stdio.h>
#include <string.h>

err_t bounds_check(const struct bounds *bounds)
{
    uint32_t entries = bounds->budgets[BUDGET_PROPOSALS];
    if (bounds->noop) entries += bounds->budgets[BUDGET_TIMEOUTS];
    if (entries <= STATE_ENTRIES) return ERR_OK;
    return err_set(ERR_INPUT, "the search can create %u entries (%s), but a state holds at most %d",
                   entries,
                   bounds->noop ? "one for each proposal and timeout" : "one for each proposal",
                   STATE_ENTRIES);
}

void executor_init(struct executor *exec, const struct bounds *bounds, const struct rules *rules)
{
    memset(exec, 0, sizeof(*exec));
    exec->bounds = *bounds;
    exec->rules = *rules;

    struct raft_config config = {
        .self = 1,
        .slots = bounds->peers,
        .election_min_ns = NS_PER_S,
        .election_max_ns = NS_PER_S,
        .heartbeat_ns = NS_PER_S,
        .notify_ns = NS_PER_S, /* this timer never expires during a turn (A4) */
        .window = STATE_ENTRIES,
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
    budget_spend(after, BUDGET_CRASHES);
}

static void restart_peer(struct executor *exec, uint32_t id, struct state *after)
{
    struct raft *raft = &exec->raft;
    state_load(after, id, raft);
    struct raft_config config = raft->config;
    struct log log = raft->log;
    raft_init(raft, &config, raft->current_term, raft->voted_for, &log, 0, 0);
    state_store(after, id, raft);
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
    struct input installed = *input;
    if (!exec->update.store_chunk) return;
    step_raft(exec, &installed, INPUT_INSTALLED);
    after->peer[id - 1] = FIELD_CLEAR(after->peer[id - 1], LOG) | snapshot << LOG_AT;
}

static enum executed take_turn(struct executor *exec, const struct state *before,
                               struct action action, uint32_t id, struct input *input,
                               struct state *after)
{
    struct raft *raft = &exec->raft;
    struct update *update = &exec->update;
    exec->before = before;
    state_load(before, id, raft);
    update_reset(update);
    step_raft(exec, input, input->kind);
    if (action.kind == ACTION_DELIVER)
        install_snapshot(exec, input, before->messages[action.target] >> SENT_LOG_AT, id, after);
    step_raft(exec, input, INPUT_FLUSH);
    if (action.torn && update->before_write_count == 0) return EXECUTED_NOTHING;
    for (uint32_t i = 0; i < update->before_write_count; i++)
        state_add_message(
            after, message_encode(&update->before_write[i], whole_log(after, id, &raft->log)));
    if (action.torn) {
        crash_peer(before, id, after);
        if (raft->role != LEADER) return EXECUTED;
        return check_one_leader(after, id, (uint32_t)raft->current_term, &exec->finding)
                   ? EXECUTED
                   : EXECUTED_VIOLATION;
    }
    save_changes(exec, input);
    if (update->apply_to != 0) {
        input->index = update->apply_to;
        step_raft(exec, input, INPUT_APPLIED);
    }
    if (raft->current_term != FIELD_GET(before->peer[id - 1], TERM))
        after->peer[id - 1] = FIELD_CLEAR(after->peer[id - 1], PROMISED);
    state_store(after, id, raft);
    for (uint32_t i = 0; i < update->after_write_count; i++) {
        uint64_t message = message_encode(&update->after_write[i], after->peer[id - 1] >> LOG_AT);
        state_add_message(after, message);
        if (!check_send(after, message, &exec->finding)) return EXECUTED_VIOLATION;
    }
    return check_turn(before, after, exec->bounds.peers, id, &exec->finding) ? EXECUTED
                                                                             : EXECUTED_VIOLATION;
}

static enum executed deliver(struct executor *exec, const struct state *before,
                             struct action action, struct state *after)
{
    uint64_t terms[STATE_ENTRIES];
    struct message message;
    message_decode(before->messages[action.target], &message, terms);
    state_remove_message(after, action.target);
    struct input input = { .kind = INPUT_MESSAGE, .message = &message };
    return take_turn(exec, before, action, message.to, &input, after);
}

enum executed execute_action(struct executor *exec, const struct state *before,
                             struct action action, struct state *after)
{
    struct input input = { .kind = INPUT_TIMEOUT_NOW };
    *after = *before;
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
    case ACTION_CRASH: crash_peer(before, action.target, after); return EXECUTED;
    default:
        CHECK(action.kind == ACTION_RESTART);
        restart_peer(exec, action.target, after);
        return EXECUTED;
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
