/* fault/plan/conditions.c - divides a run into stretches, and finds excuses in them. */
#include "fault/plan/conditions.h"

#include "base/raft/time_scale.h"

#include <stdlib.h>

/* How long a correct program may take to answer: in calm, after a fault, and with retries. */
static const uint64_t ANSWER_NS = NS_PER_S, SETTLE_NS = 2 * NS_PER_S, RETRIES_NS = 4 * NS_PER_S;
enum { HARMLESS_DELAYS_PER_TIMEOUT = 15, LIGHT_LOSS_PPM = PPM / 10 };

/* ---- stretches ---- */

static bool is_short(uint64_t delay_ns, uint32_t election_ms)
{
    uint64_t timeout_ns = NS_PER_MS * (election_ms != 0 ? election_ms : USUAL_ELECTION_MS);
    return delay_ns <= timeout_ns / HARMLESS_DELAYS_PER_TIMEOUT;
}

static enum condition condition_of_rule(const struct link_rule *rule, uint32_t election_ms)
{
    bool is_fast = rule->bytes_per_s == 0 && is_short(link_rule_max_delay_ns(rule), election_ms);
    if (!is_fast || rule->loss_ppm + rule->corrupt_ppm > LIGHT_LOSS_PPM) return CONDITION_HARSH;
    return link_rule_loses_messages(rule) ? CONDITION_DEGRADED : CONDITION_CALM;
}

/* Return what the command may do to the rest of the run, apart from what a view shows. */
static enum condition lasting_condition(const struct command *command, uint32_t election_ms)
{
    if (command_targets_message(command)) return CONDITION_HARSH;
    if (verb_is_link_fault(command->verb)) return condition_of_rule(&command->rule, election_ms);

    for (uint32_t i = 0; i < command->groups; i++)
        if (command->group[i].has_clients && command_is_fault(command)) return CONDITION_HARSH;

    switch (command->verb) {
    case VERB_KILL: return command_kills_later(command) ? CONDITION_HARSH : CONDITION_CALM;
    case VERB_SLOW_DISK:
        return is_short(command->time_ns, election_ms) ? CONDITION_CALM : CONDITION_HARSH;
    case VERB_FAIL_DISK:
    case VERB_CORRUPT_DISK:
    case VERB_SKEW:
    case VERB_RATE:
    case VERB_HOLD: return CONDITION_HARSH;
    default: return verb_is_change(command->verb) ? CONDITION_HARSH : CONDITION_CALM;
    }
}

static enum condition condition_of_view(const struct expect_view *view)
{
    struct configuration configuration = expect_view_configuration(view);
    peer_set members = configuration_members(&configuration);
    peer_set working = (view->live | view->starting) & ~view->failed_disks;

    bool has_majority = false, has_cut = false;
    for (uint32_t id = 1; id <= view->slots; id++) {
        if (!peer_in(members & working, id)) continue;

        peer_set reached = peer_in(view->live, id) ? view->reaches[id] | view->starting : working;
        has_majority |= configuration_has_quorum(&configuration, reached & working);
        has_cut |= (members & working & ~reached) != 0;
    }

    if (!has_majority) return CONDITION_BLOCKED;
    if (has_cut) return CONDITION_HARSH;
    return (members & ~working) != 0 ? CONDITION_DEGRADED : CONDITION_CALM;
}

static void add_stretch(struct conditions *conditions, struct stretch stretch)
{
    if (conditions->count == conditions->capacity) {
        conditions->capacity = 2 * conditions->capacity + 64;
        conditions->stretches =
            xreallocarray(conditions->stretches, conditions->capacity, sizeof(stretch));
    }
    conditions->stretches[conditions->count++] = stretch;
}

static struct stretch *last_stretch(struct conditions *conditions)
{
    if (conditions->count == 0)
        add_stretch(conditions, (struct stretch){ .condition = CONDITION_CALM });
    return &conditions->stretches[conditions->count - 1];
}

static enum condition current_condition(const struct conditions *conditions,
                                        const struct expect_view *view)
{
    enum condition seen = condition_of_view(view);
    return seen > conditions->lasting ? seen : conditions->lasting;
}

bool conditions_depend_on(const struct command *command, uint32_t election_ms)
{
    enum verb verb = command->verb;
    if (lasting_condition(command, election_ms) != CONDITION_CALM) return true;
    if (verb_is_link_fault(verb) || verb == VERB_SLOW_DISK) return !command_is_fault(command);
    return command_is_fault(command) || verb == VERB_RESTART || verb == VERB_RESUME ||
           verb == VERB_HEAL;
}

void conditions_add_command(struct conditions *conditions, const struct command *command,
                            const struct expect_view *view, uint64_t now_ns)
{
    uint32_t election_ms = view->coverage.election_ms;
    enum condition lasting = lasting_condition(command, election_ms);
    if (lasting > conditions->lasting) conditions->lasting = lasting;

    uint64_t settled_ns = now_ns + time_scale_wait(SETTLE_NS, election_ms);
    add_stretch(conditions,
                (struct stretch){ current_condition(conditions, view), now_ns, settled_ns, false });
}

void conditions_begin_stall(struct conditions *conditions, uint64_t now_ns)
{
    struct stretch *last = last_stretch(conditions);
    struct stretch stall = { CONDITION_BLOCKED, now_ns, last->settled_ns, false };
    if (last->condition >= CONDITION_HARSH) last->condition = CONDITION_BLOCKED;
    else add_stretch(conditions, stall);
}

void conditions_end_stall(struct conditions *conditions, enum condition limit,
                          const struct expect_view *view, uint64_t now_ns)
{
    const struct stretch *last = last_stretch(conditions);
    enum condition condition = current_condition(conditions, view);
    if (last->condition == CONDITION_BLOCKED && condition <= limit)
        add_stretch(conditions, (struct stretch){ condition, now_ns, last->settled_ns, true });
}

static bool lacks_leader(const struct expect_view *view)
{
    for (uint32_t id = 1; id <= view->slots; id++)
        if (peer_in(view->live, id) && view->peer[id].role == LEADER) return false;
    return coverage_has(view->coverage, STATE_BIT(ROLE));
}

void conditions_update(struct conditions *conditions, const struct expect_view *view,
                       uint64_t now_ns)
{
    struct stretch *last = last_stretch(conditions);
    bool has_lost_majority =
        last->condition != CONDITION_CALM && condition_of_view(view) == CONDITION_BLOCKED;
    bool is_still_stalled = last->follows_stall && lacks_leader(view);
    if (has_lost_majority || is_still_stalled) last->condition = CONDITION_BLOCKED;

    conditions->end_ns = now_ns;
    conditions->election_ms = view->coverage.election_ms;
}

void conditions_free(struct conditions *conditions)
{
    free(conditions->stretches);
    *conditions = (struct conditions){ 0 };
}

/* ---- excuses ---- */

/* A plan waits for its load at the end, but not for the operations of `every`. */
static bool is_cut_off(const struct operation *operation)
{
    return !operation->is_load && operation->status == HISTORY_UNKNOWN && !operation->gave_up;
}

enum excuse conditions_excuse(const struct conditions *conditions,
                              const struct operation *operation, bool is_retried)
{
    uint64_t answer_ns = time_scale_wait(ANSWER_NS, conditions->election_ms);
    uint64_t retries_ns = time_scale_wait(RETRIES_NS, conditions->election_ms);
    uint64_t call_ns = operation->call_ns, left_ns = operation->left_ns;
    if (operation->status == HISTORY_FAIL) left_ns = operation->return_ns;
    if (left_ns == 0 || is_cut_off(operation)) left_ns = conditions->end_ns;

    bool is_late = MAX_OF(call_ns, conditions->leader_ns) + answer_ns > conditions->end_ns;
    enum excuse excuse = is_cut_off(operation) && is_late ? EXCUSE_CUT_OFF : EXCUSE_BAD_LUCK;
    bool had_time = excuse != EXCUSE_CUT_OFF;

    for (size_t i = 0; i < conditions->count; i++) {
        const struct stretch *stretch = &conditions->stretches[i];
        uint64_t stop_ns = i + 1 < conditions->count ? stretch[1].start_ns : TIME_NEVER;
        if (stretch->start_ns > left_ns) break;
        if (stop_ns <= call_ns) continue;

        bool was_calm = stretch->condition == CONDITION_CALM &&
                        call_ns >= MAX_OF(stretch->start_ns, stretch->settled_ns) &&
                        MIN_OF(left_ns, call_ns + answer_ns) < stop_ns;
        bool kept_trying =
            is_retried && stretch->condition <= CONDITION_DEGRADED &&
            MAX_OF(call_ns, stretch->start_ns) + retries_ns <= MIN_OF(left_ns, stop_ns);
        if (had_time && (was_calm || kept_trying)) return EXCUSE_NONE;
        if (stretch->condition == CONDITION_BLOCKED) excuse = EXCUSE_BLOCKED;
    }
    return excuse;
}
