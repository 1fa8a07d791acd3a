/* fault/plan/conditions.c - follows the faults of a run, and keeps its expected stalls. */
#include "fault/plan/conditions.h"

#include "base/raft/time_scale.h"

#include <stdlib.h>

static const uint64_t ANSWER_NS = NS_PER_S; /* how long a correct program may take to answer */
enum { HARMLESS_DELAYS_PER_TIMEOUT = 15, LIGHT_LOSS_PPM = PPM / 10 };

/* ---- faults ---- */

static bool is_short(uint64_t delay_ns, uint32_t election_ms)
{
    uint64_t timeout_ns = NS_PER_MS * (election_ms != 0 ? election_ms : USUAL_ELECTION_MS);
    return delay_ns <= timeout_ns / HARMLESS_DELAYS_PER_TIMEOUT;
}

static bool is_harsh_rule(const struct link_rule *rule, uint32_t election_ms)
{
    bool is_fast = rule->bytes_per_s == 0 && is_short(link_rule_max_delay_ns(rule), election_ms);
    return !is_fast || rule->loss_ppm + rule->corrupt_ppm > LIGHT_LOSS_PPM;
}

/* Return true if the command may stall the cluster in a way that a view does not show. */
static bool is_hidden_fault(const struct command *command, uint32_t election_ms)
{
    if (command_targets_message(command)) return true;
    if (verb_is_link_fault(command->verb)) return is_harsh_rule(&command->rule, election_ms);

    for (uint32_t i = 0; i < command->groups; i++)
        if (command->group[i].has_clients && command_is_fault(command)) return true;

    switch (command->verb) {
    case VERB_KILL: return command_kills_later(command);
    case VERB_SLOW_DISK: return !is_short(command->time_ns, election_ms);
    case VERB_FAIL_DISK:
    case VERB_CORRUPT_DISK:
    case VERB_SKEW:
    case VERB_RATE:
    case VERB_HOLD: return true;
    default: return verb_is_change(command->verb);
    }
}

static bool is_repair(const struct command *command)
{
    enum verb verb = command->verb;
    bool turns_fault_off = (verb_rows[verb].flags & FAULT) != 0 && !command_is_fault(command);
    return turns_fault_off || verb == VERB_RESTART || verb == VERB_RESUME || verb == VERB_HEAL;
}

/* Return true if the running members are a majority, and all reach each other. */
static bool is_connected(const struct expect_view *view)
{
    struct configuration configuration = expect_view_configuration(view);
    peer_set live = configuration_members(&configuration) & view->live;

    for (uint32_t id = 1; id <= view->slots; id++)
        if (peer_in(live, id) && (live & ~view->reaches[id]) != 0) return false;
    return configuration_has_quorum(&configuration, live | view->starting);
}

void conditions_add_command(struct conditions *conditions, const struct command *command,
                            const struct expect_view *view, uint64_t now_ns)
{
    if (is_repair(command) || !conditions->is_harsh) conditions_end_stall(conditions, now_ns);

    conditions->has_hidden_fault |= is_hidden_fault(command, view->coverage.election_ms);
    conditions->is_harsh = conditions->has_hidden_fault || !is_connected(view);
}

/* ---- stalls ---- */

static bool is_stalled(const struct conditions *conditions)
{
    return conditions->count > 0 && conditions->stalls[conditions->count - 1].stop_ns == TIME_NEVER;
}

void conditions_begin_stall(struct conditions *conditions, uint64_t now_ns)
{
    if (is_stalled(conditions)) return;

    uint64_t start_ns = conditions->is_harsh ? conditions->harsh_since_ns : now_ns;
    conditions->stalls =
        xreallocarray(conditions->stalls, conditions->count + 1, sizeof(*conditions->stalls));
    conditions->stalls[conditions->count++] = (struct expected_stall){ start_ns, TIME_NEVER };
}

void conditions_end_stall(struct conditions *conditions, uint64_t now_ns)
{
    if (is_stalled(conditions)) conditions->stalls[conditions->count - 1].stop_ns = now_ns;
    conditions->harsh_since_ns = now_ns; /* no later stall reaches further back */
}

void conditions_finish(struct conditions *conditions, const struct expect_view *view,
                       uint64_t now_ns)
{
    bool lacks_leader =
        coverage_has(view->coverage, STATE_BIT(ROLE)) && view->counts.elections == 0;
    if (conditions->count > 0 && lacks_leader)
        conditions->stalls[conditions->count - 1].stop_ns = TIME_NEVER;

    conditions->end_ns = now_ns;
    conditions->election_ms = view->coverage.election_ms;
}

void conditions_free(struct conditions *conditions)
{
    free(conditions->stalls);
    *conditions = (struct conditions){ 0 };
}

/* ---- excuses ---- */

/* A plan waits for its load at the end, but not for the operations of `every`. */
static bool is_open_at_end(const struct operation *operation)
{
    return !operation->is_load && operation->status == HISTORY_UNKNOWN && !operation->gave_up;
}

bool conditions_expect_failure(const struct conditions *conditions,
                               const struct operation *operation)
{
    /* A stall does not explain why an operation was overdue before it began. */
    uint64_t due_ns = operation->call_ns + time_scale_wait(ANSWER_NS, conditions->election_ms);
    if (operation->status == HISTORY_FAIL) due_ns = MIN_OF(due_ns, operation->return_ns);

    for (size_t i = 0; i < conditions->count; i++) {
        const struct expected_stall *stall = &conditions->stalls[i];
        if (stall->start_ns <= due_ns && operation->call_ns < stall->stop_ns) return true;
    }
    return false;
}

bool conditions_cut_off(const struct conditions *conditions, const struct operation *operation)
{
    uint64_t answer_ns = time_scale_wait(ANSWER_NS, conditions->election_ms);
    uint64_t due_ns = MAX_OF(operation->call_ns, conditions->leader_ns) + answer_ns;
    return is_open_at_end(operation) && due_ns > conditions->end_ns;
}
