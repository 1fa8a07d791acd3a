/* fault/node_restrictions.c - explains why a command does not work with a user's nodes. */
#include "fault/node_restrictions.h"

#include "base/raft/crash_point.h"
#include "fault/nearest_kinds.h"
#include "fault/syntax/settings_syntax.h"

#include <stdio.h>

#define FEW_OPERATIONS "nodes support only the operations put, get and cas"
#define OWN_CLOCK "nodes use the machine's clock, except in `ringside sim`"

static const char *const reasons[VERB_COUNT] = {
    [VERB_DEL] = FEW_OPERATIONS,
    [VERB_APPEND] = FEW_OPERATIONS,
};

static const char *const crash_point_reasons[CRASH_POINT_COUNT] = {
    [CRASH_DURING_SNAPSHOT] = "only the node knows when it writes a snapshot",
    [CRASH_AFTER_SNAPSHOT] = "only the node knows when it writes a snapshot",
    [CRASH_DURING_TRANSFER] = "only the node knows when it sends a snapshot",
    [CRASH_DURING_INSTALL] = "only the node knows when it installs a snapshot",
};

static bool sets_speed(const struct command *command)
{
    return command->verb == VERB_RATE && command->rate_ppm != 0 && command->rate_ppm != PPM;
}

/* Return true if the command needs a clock that Ringside can set to any time. */
static bool moves_clock(const struct command *command)
{
    return verb_has(command->verb, DISTURBS_CLOCK) || command->verb == VERB_STEP;
}

static const char *clock_reason(const struct command *command, struct coverage coverage)
{
    if (command->work != WORK_ANY) return "in real time, Ringside can delay only syncs; omit `for`";

    bool can_campaign = coverage.follows_clock || steering_uses_campaign(&coverage.steering);
    bool can_send_heartbeats = coverage.follows_clock || coverage.steering.takes_heartbeats;
    if (command->verb == VERB_TIMEOUT_NOW)
        return can_campaign ? NULL : OWN_CLOCK "; `pause leader` causes an election";
    if (command->verb == VERB_HEARTBEAT)
        return can_send_heartbeats ? NULL : OWN_CLOCK ", and do not declare `send_heartbeats`";

    if (coverage.follows_clock)
        return moves_clock(command)
                   ? "only `rate` changes the nodes' clock, except in `ringside sim`"
                   : NULL;

    if (command->verb == VERB_STEP) return OWN_CLOCK "; `rate 1` lets them continue";
    if (sets_speed(command)) return OWN_CLOCK "; they accept only 0 (stopped) and 1";
    return moves_clock(command) ? OWN_CLOCK : NULL;
}

static bool duplicates_on_clients(const struct command *command)
{
    return command->rule.dup_ppm > 0 &&
           (command->group[0].has_clients || command->group[1].has_clients);
}

/* Return why no report or declaration could make a command work, or else `reason`. */
static const char *lasting_reason(const struct command *command, enum program_kind program,
                                  const char *reason)
{
    bool is_polled = !program_has(program, REPORTS_EACH_CHANGE);
    enum crash_point point = command->crash_point;
    bool is_visible = point == CRASH_NOWHERE || point == CRASH_OFF || point == CRASH_BEFORE_WRITE;
    bool changes_clock = moves_clock(command) || sets_speed(command);

    if (reasons[command->verb] != NULL) return reason;
    if (command->verb == VERB_KILL && !is_visible && is_polled)
        return "the only crash point that Ringside sees in a server is `before-write`";
    if (command->verb == VERB_TIMEOUT_NOW && program_has(program, NEEDS_REAL_TIME))
        return "servers have their own election timers; `pause leader` causes an election";
    if (command->verb == VERB_HEARTBEAT && program_has(program, NEEDS_REAL_TIME))
        return "servers have their own heartbeat timers";
    if (changes_clock && program_has(program, NEEDS_REAL_TIME))
        return "servers use the machine's clock, which only `rate 0` and `rate 1` affect";
    if (command->verb == VERB_ELECTABLE && is_polled)
        return "Ringside cannot see the logs of servers";
    if (duplicates_on_clients(command) && program_has(program, USES_SCRIPT))
        return "a server would execute a repeated write twice";
    return reason;
}

static bool may_name_several(const struct selector *selector)
{
    uint32_t names = peer_count(selector->peers) + (uint32_t)__builtin_popcount(selector->words);
    if (selector->names != 0) names += (uint32_t)__builtin_popcountll(selector->names) - 1;
    return names > 1 || (selector->words & ~SELECT_ONE_PEER) != 0;
}

static state_set needed_declarations(const struct command *command)
{
    if (command->verb == VERB_TRANSFER) return STATE_BIT(TRANSFERS);
    if (command->verb == VERB_SNAPSHOT) return STATE_BIT(SNAPSHOTS);
    if (command->work != WORK_ANY) return STATE_DEFERS(command->work);
    if (!verb_is_change(command->verb)) return 0;

    state_set needs = 0;
    if (command->verb == VERB_VOTERS || may_name_several(&command->group[0]))
        needs |= STATE_BIT(JOINT_CHANGES);
    if (command->verb == VERB_PROMOTE || command->verb == VERB_DEMOTE || command->as_learner)
        needs |= STATE_BIT(LEARNER_CHANGES);
    return needs != 0 ? needs : STATE_BIT(SINGLE_CHANGES);
}

/* Explain the `missing` declarations in the terms of host/server/ringside.py. */
static const char *serve_reason(state_set missing)
{
    if (missing == STATE_BIT(TRANSFERS)) return "serve() has no `transfer`";
    if (missing == STATE_BIT(SNAPSHOTS)) return "serve() has no `snapshot`";
    if (missing == STATE_BIT(SINGLE_CHANGES))
        return "serve() has no `add_member` and `remove_member`";
    return "serve() can only add or remove one voter at a time";
}

static err_t check_declarations(const struct command *command, struct coverage coverage)
{
    if (command->verb == VERB_POWER_CUT && !coverage_has(coverage, STATE_BIT(SYNCS)))
        return err_set(ERR_INPUT, "the nodes do not declare `syncs` in init_ok, so they would lose "
                                  "no data; declare it, or write `kill` (docs/node-disks.md)");

    char names[64];
    state_set missing = coverage_missing(coverage, needed_declarations(command));
    if (missing != 0 && program_has(coverage.program, USES_SCRIPT))
        return err_set(ERR_INPUT, "%s (docs/servers.md)", serve_reason(missing));
    if (missing == STATE_BIT(SNAPSHOTS) && program_has(coverage.program, HAS_FIXED_FEATURES))
        return err_set(ERR_INPUT, "in part D, the lab's service decides when to take a snapshot");
    if (missing != 0 && program_has(coverage.program, HAS_FIXED_FEATURES))
        return err_set(ERR_INPUT, "the course's Raft does not have this feature");

    coverage_name_members(&(struct out){ names, sizeof(names), 0 }, missing);
    if (missing != 0)
        return err_set(ERR_INPUT, "the nodes do not declare %s in init_ok (docs/node-protocol.md)",
                       names);

    /* only these show when the node has timed out, and whose lease must end */
    const state_set roles = STATE_BIT(TERM) | STATE_BIT(ROLE);
    bool forces_timer = command->verb == VERB_TIMEOUT_NOW || command->verb == VERB_HEARTBEAT;
    if (forces_timer && !coverage_has(coverage, roles))
        return err_set(ERR_INPUT,
                       "`%s` needs nodes that report `term` and `role` "
                       "(docs/node-protocol.md)",
                       verb_rows[command->verb].word);

    /* otherwise, the checker would judge their reports by the wrong quorums */
    bool hides_voters =
        coverage_has(coverage, STATE_BIT(TERM)) && !coverage_has(coverage, STATE_BIT(VOTERS));
    if (!verb_changes_members(command->verb) || !hides_voters) return ERR_OK;
    return err_set(ERR_INPUT, "the nodes have not reported `voters` (docs/node-protocol.md)");
}

static err_t refuse_type(const struct message_kinds *kinds)
{
    char type[MESSAGE_TYPE_SIZE], names[128];
    message_kinds_print(&(struct out){ type, sizeof(type), 0 }, kinds);

    struct out out = { names, sizeof(names), 0 };
    for (enum rpc rpc = 0; rpc < RPC_COUNT; rpc++)
        out_add(&out, "%s%s", rpc == 0 ? "" : ", ", rpc_words[rpc]);

    char hint[64] = "";
    struct misspelling slip = misspelling_of_kind(kinds);
    if (slip.typed != NULL) snprintf(hint, sizeof(hint), "; did you mean '%s'?", slip.meant);

    return err_set(ERR_INPUT,
                   "unknown kind of message '%s'%s (expected %s, or one of these with -reply, "
                   "-granted or -refused)",
                   type, hint, names);
}

err_t node_restrictions_check_kinds(const struct kinds_list *list, enum program_kind program)
{
    if (list->count > 0 && program_has(program, SENDS_PACKETS))
        return err_set(ERR_INPUT, "Ringside cannot read the messages of servers, so it knows no "
                                  "kinds of them");

    for (uint32_t i = 0; i < list->count; i++)
        if (list->at[i].rpcs == 0 && !program_has(program, RUNS_PROGRAM))
            return refuse_type(&list->at[i]);
    return ERR_OK;
}

static err_t check_kind_faults(const struct command *command, enum program_kind program)
{
    struct kinds_list lost = rule_kinds(&command->rule, false);
    struct kinds_list delayed = rule_kinds(&command->rule, true);
    bool has_clients = command->group[0].has_clients || command->group[1].has_clients;
    if (has_clients && lost.count + delayed.count > 0)
        return err_set(ERR_INPUT, "only messages between peers have kinds; omit `clients`");

    err_t err = node_restrictions_check_kinds(&lost, program);
    if (err == ERR_OK) err = node_restrictions_check_kinds(&command->choice.kinds, program);
    return err != ERR_OK ? err : node_restrictions_check_kinds(&delayed, program);
}

err_t node_restrictions_check(const struct command *command, struct coverage coverage,
                              bool is_virtual)
{
    if (check_kind_faults(command, coverage.program) != ERR_OK) return ERR_INPUT;

    if (program_has(coverage.program, USES_STORE) && command->work != WORK_ANY)
        return err_set(
            ERR_INPUT,
            "`for` needs a --node that defers work; Ringside's Raft waits for each write");
    if (program_has(coverage.program, USES_STORE) && command->leaves_zeros)
        return err_set(ERR_INPUT, "`zeros` needs a program whose files Ringside intercepts, such "
                                  "as a --node; omit it");

    if (program_has(coverage.program, USES_STORE) && command->verb == VERB_POWER_CUT && !is_virtual)
        return err_set(ERR_INPUT, "Ringside's own peers would lose no data in real time; use "
                                  "`ringside sim`, or write `kill`");

    bool crashes = command->verb == VERB_CRASH_POINTS && command->is_on;
    if (crashes && !is_virtual)
        return err_set(ERR_INPUT, "only `ringside sim` can stop a node at each of its file "
                                  "operations; in real time, use `kill PEERS before-write`");
    if (crashes && program_has(coverage.program, USES_STORE))
        return err_set(ERR_INPUT, "this verb needs a program whose files Ringside intercepts, "
                                  "such as a --node; use `kill PEERS before-write`");

    if (!is_virtual && command->spared_writes > 0)
        return err_set(ERR_INPUT, "only `ringside sim` counts a disk's writes; omit `after`");

    if (!is_virtual && command->is_unsent)
        return err_set(ERR_INPUT, "only in `ringside sim` is a message's number known before it is "
                                  "sent; use `hold` and `deliver`");

    if (command->rule.dups_old && (!is_virtual || duplicates_on_clients(command)))
        return err_set(ERR_INPUT,
                       "only the links between peers in `ringside sim` keep messages; omit `old`");

    if (is_virtual && command->load.burst > 0)
        return err_set(ERR_INPUT,
                       "a burst needs real time; in the simulator, use a rate and `wait`");

    if (!program_has(coverage.program, RUNS_PROGRAM)) return ERR_OK;

    const char *reason = reasons[command->verb];
    if (reason == NULL && !is_virtual) reason = clock_reason(command, coverage);
    if (command->verb == VERB_KILL) reason = crash_point_reasons[command->crash_point];
    if (command->verb == VERB_LOAD && command->load.ops != 0 &&
        (command->load.ops & NODE_LOAD_OPS) == 0)
        reason = FEW_OPERATIONS;
    if (duplicates_on_clients(command) && !coverage_has(coverage, STATE_BIT(RETRIES)))
        reason = "`dup` on clients needs nodes that declare `retries` in init_ok";
    if (command->verb == VERB_ELECTABLE && !coverage_has(coverage, STATE_BIT(LOG)))
        reason = "Ringside cannot see the peers' logs";
    reason = lasting_reason(command, coverage.program, reason);
    if (reason == NULL) return check_declarations(command, coverage);
    return err_set(ERR_INPUT, "this command does not work with --%s: %s",
                   program_rows[coverage.program].option, reason);
}

/* Say what the nodes use instead of a setting. */
static void describe_own_setting(struct out *out, enum setting setting, const struct steering *node)
{
    const bool is_stated[SETTING_COUNT] = {
        [SETTING_PRE_VOTE] = node->features.pre_vote,
        [SETTING_CHECK_QUORUM] = node->features.check_quorum,
        [SETTING_READS] = node->features.reads != READS_LOG,
        [SETTING_ELECTION] = node->election_max_ms != 0,
        [SETTING_HEARTBEAT] = node->heartbeat_ms != 0,
    };
    if (!is_stated[setting]) {
        out_add(out, "do not confirm it in init_ok (docs/node-protocol.md)");
        return;
    }

    struct settings own = steering_settings(node);
    out_add(out, "use `");
    setting_print(out, setting, &own);
    out_add(out, "`");
}

err_t node_restrictions_check_settings(const struct settings *settings, struct coverage coverage)
{
    enum setting unmet = steering_find_unmet(&coverage.steering, settings);
    if (unmet == SETTING_COUNT) return ERR_OK;

    char wanted[96], own[128];
    setting_print(&(struct out){ wanted, sizeof(wanted), 0 }, unmet, settings);
    if (!program_has(coverage.program, DECLARES_TRAITS))
        return err_set(ERR_INPUT,
                       "`%s` does not work with --%s, whose peers have their own settings", wanted,
                       program_rows[coverage.program].option);

    describe_own_setting(&(struct out){ own, sizeof(own), 0 }, unmet, &coverage.steering);
    return err_set(ERR_INPUT, "`%s` is required, but the nodes %s", wanted, own);
}
