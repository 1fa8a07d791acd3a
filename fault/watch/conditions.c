/* fault/watch/conditions.c - follows the faults of a run, and keeps its expected stalls. */
#include "fault/watch/conditions.h"

#include "base/raft/time_scale.h"
#include "check/stall/support.h"

#include <stdlib.h>
#include <string.h>

static const uint64_t ANSWER_NS = NS_PER_S; /* how long a correct program may take to answer */

/* ---- faults ---- */

static bool is_repair(const struct command *command)
{
    if (verb_has(command->verb, FAULT)) return !command_is_fault(command);
    return verb_has(command->verb, REPAIRS);
}

/* Real clients do not follow the cluster clock, but simulated ones do while it runs. */
static bool is_slow_for_clients(const struct conditions *conditions, uint64_t rate_ppm)
{
    return conditions->is_virtual ? rate_ppm == 0 : rate_ppm < PPM;
}

bool conditions_is_disturbance(const struct command *command)
{
    if (verb_has(command->verb, FAULT)) return command_is_fault(command);
    return verb_has(command->verb, DISTURBS_ANY | PACES_CLUSTER);
}

static bool is_whole(const struct expect_view *view, peer_set members)
{
    if (view->holding != HOLDING_NONE) return false;

    for (uint32_t id = 1; id <= view->slots; id++) {
        if (!peer_in(members & view->live, id)) continue;

        bool lacks_clients = link_rule_blocks(&view->links->rule[LINK_CLIENTS][id]) ||
                             link_rule_blocks(&view->links->rule[id][LINK_CLIENTS]);
        if (lacks_clients || (members & view->live & ~view->reaches[id]) != 0) return false;
    }
    return (members & ~(view->live | view->starting)) == 0;
}

static bool has_faults(const struct cluster_facts *facts, peer_set members)
{
    for (uint32_t id = 1; id <= facts->slots; id++) {
        if (!peer_in(members, id)) continue;

        uint64_t rate_ppm = facts->peer[id].clock_rate_ppm;
        if (rate_ppm != 0 && rate_ppm != PPM) return true;
        for (uint32_t other = 1; other <= facts->slots; other++)
            if (peer_in(members, other) && facts_fault(facts, id, other).kind != FINDING_NONE)
                return true;
    }
    return false;
}

uint64_t conditions_healthy_since_ns(const struct conditions *conditions, enum health health)
{
    switch (health) {
    case HEALTH_WHOLE: return conditions->whole_ns;
    case HEALTH_MAJORITY:
        if (conditions->is_blocked) break;
        return MAX_OF(conditions->unblocked_ns, conditions->fault_ns);
    case HEALTH_FAULTLESS:
        if (conditions->is_harsh || conditions->has_faults) break;
        return MAX_OF(conditions->since_ns, conditions->fault_ns);
    }
    return TIME_NEVER;
}

/* The facts have room for the largest cluster, and are too large to clear at each command. */
static const struct diagnosis *gather_facts(struct conditions *conditions,
                                            const struct expect_view *view)
{
    if (conditions->scratch == NULL) conditions->scratch = xcalloc(1, sizeof(struct diagnosis));

    struct cluster_facts *facts = &conditions->scratch->facts;
    memset(facts->peer, 0, (facts->slots + 1) * sizeof(facts->peer[0]));
    facts->settings = conditions->settings;
    expect_view_get_facts(view, facts);
    return conditions->scratch;
}

static bool can_serve(const struct conditions *conditions)
{
    if (conditions->has_slow_clock) return false;
    return conditions->has_unknown_voters ? support_can_any_voters_serve(conditions->scratch)
                                          : support_can_serve(conditions->scratch);
}

/* Let the links lose all messages that match the filter. */
static void lose_messages(struct link_table *links, uint32_t slots,
                          const struct message_filter *filter)
{
    for (uint32_t from = 1; from <= slots; from++)
        for (uint32_t to = 1; to <= slots; to++) {
            if (from == to || !message_filter_has_link(filter, from, to)) continue;

            struct link_rule *rule = &links->rule[from][to];
            if (filter->kinds.count == 0) rule->cut = true;
            for (uint32_t i = 0; i < MIN_OF(filter->kinds.count, (uint32_t)KINDS_MAX); i++) {
                struct kind_fault loss = { .kinds = filter->kinds.at[i], .loss_ppm = PPM };
                if (!kind_faults_set(&rule->of_kinds, &loss)) rule->cut = true;
            }
        }
}

/* Return true if a majority could work without all that the holds catch. A `hold N` runs out, and
 * may never catch anything, so it counts only at the moments at which it does. */
static bool can_serve_despite_holds(struct conditions *conditions, const struct expect_view *view,
                                    uint64_t now_ns)
{
    CHECK(conditions->holds != NULL);
    if (conditions->held_links == NULL)
        conditions->held_links = xcalloc(1, sizeof(*conditions->held_links));

    struct link_table *links = conditions->held_links;
    for (uint32_t from = LINK_CLIENTS; from <= view->slots; from++)
        memcpy(links->rule[from], view->links->rule[from],
               (view->slots + 1) * sizeof(struct link_rule));
    conditions->scratch->facts.links = links;
    conditions->scratch->facts.holding = HOLDING_NONE;

    const struct hold_rule *rules = conditions->holds->rule;
    for (size_t i = 0; i < HOLD_RULES_MAX; i++)
        if (rules[i].left == HOLD_UNLIMITED) lose_messages(links, view->slots, &rules[i].filter);
    bool can_work = can_serve(conditions);

    for (size_t i = 0; i < HOLD_RULES_MAX; i++) {
        uint32_t left = rules[i].left;
        if (left < conditions->holds_left[i]) lose_messages(links, view->slots, &rules[i].filter);
        conditions->holds_left[i] = left;
    }
    if (can_work && !can_serve(conditions)) conditions->held_ns = now_ns;
    return can_work;
}

void conditions_observe(struct conditions *conditions, const struct expect_view *view,
                        uint64_t now_ns)
{
    const struct diagnosis *diagnosis = gather_facts(conditions, view);
    bool is_harsh = !can_serve(conditions);

    /* A crash point or a failed disk takes effect at some time between two observations. */
    if (is_harsh != conditions->is_harsh) {
        conditions_end_stall(conditions, conditions->observed_ns);
        conditions->since_ns = conditions->observed_ns;
    }
    conditions->is_harsh = is_harsh;
    conditions->has_timers = facts_has_timers(&diagnosis->facts);

    for (uint32_t id = 1; id <= view->slots; id++)
        if (!peer_in(view->dead, id)) conditions->running_ns[id] = now_ns;

    struct configuration configuration = expect_view_configuration(view);
    peer_set members = configuration_members(&configuration);
    conditions->whole_ns =
        is_whole(view, members) ? MIN_OF(conditions->whole_ns, now_ns) : TIME_NEVER;
    conditions->has_faults =
        (members & view->kill_pending) != 0 || has_faults(&diagnosis->facts, members);

    bool has_lasted = now_ns - conditions->since_ns > facts_quiet_ns(&diagnosis->facts);
    conditions->had_time_to_elect |= !is_harsh && has_lasted;

    /* this comes last, because it changes the facts */
    bool is_blocked = view->holding == HOLDING_NONE
                          ? is_harsh
                          : !can_serve_despite_holds(conditions, view, now_ns);
    if (is_blocked != conditions->is_blocked) conditions->unblocked_ns = conditions->observed_ns;
    conditions->is_blocked = is_blocked;
    conditions->observed_ns = now_ns;
}

void conditions_add_command(struct conditions *conditions, const struct command *command,
                            const struct expect_view *view, uint64_t now_ns)
{
    if (command->verb == VERB_RATE)
        conditions->has_slow_clock = is_slow_for_clients(conditions, command->rate_ppm);
    if (command->verb == VERB_LOAD)
        conditions->load_has_writes = (command->load.ops & ~(uint32_t)LOAD_GET) != 0;
    if (verb_changes_members(command->verb))
        conditions->has_unknown_voters = !coverage_has(view->coverage, STATE_BIT(VOTERS));

    if (is_repair(command) || command_is_fault(command)) conditions->fault_ns = now_ns;
    if (is_repair(command)) conditions_end_stall(conditions, now_ns);
    conditions_observe(conditions, view, now_ns);
}

/* ---- stalls ---- */

static bool is_stalled(const struct conditions *conditions)
{
    return conditions->count > 0 && conditions->stalls[conditions->count - 1].stop_ns == TIME_NEVER;
}

static void begin_stall(struct conditions *conditions, uint64_t start_ns)
{
    conditions->stalls =
        xreallocarray(conditions->stalls, conditions->count + 1, sizeof(*conditions->stalls));
    conditions->stalls[conditions->count++] = (struct expected_stall){ start_ns, TIME_NEVER };
}

void conditions_expect_stall(struct conditions *conditions)
{
    conditions->expects_stall = true;
    if (conditions->is_harsh && !is_stalled(conditions))
        begin_stall(conditions, conditions->since_ns);
}

void conditions_end_stall(struct conditions *conditions, uint64_t now_ns)
{
    if (is_stalled(conditions)) conditions->stalls[conditions->count - 1].stop_ns = now_ns;
    if (conditions->is_harsh) conditions->since_ns = now_ns; /* no later stall begins earlier */
}

void conditions_finish(struct conditions *conditions, const struct expect_view *view,
                       uint64_t now_ns)
{
    conditions_observe(conditions, view, now_ns);

    bool lacks_leader =
        coverage_has(view->coverage, STATE_BIT(ROLE)) && view->counts.elections == 0;
    if (conditions->expects_stall && lacks_leader && !conditions->had_time_to_elect)
        begin_stall(conditions, 0);

    conditions->end_ns = now_ns;
    conditions->election_ms = view->coverage.election_ms;
}

void conditions_free(struct conditions *conditions)
{
    free(conditions->stalls);
    free(conditions->scratch);
    free(conditions->held_links);
    *conditions = (struct conditions){ 0 };
}

/* ---- tolerated failures ---- */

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
