/* fault/node_restrictions.c - explains why a command does not work with a user's nodes.
 * docs/node-protocol.md has the same list. */
#include "fault/node_restrictions.h"

#include "base/kill_point.h"

#define OWN_CLOCK "nodes use the machine's clock, except in `ringside sim`"

static const char *const reasons[VERB_COUNT] = {
    [VERB_TIMEOUT_NOW] = "nodes have their own election timers; `pause leader` causes an election",
    [VERB_HEARTBEAT] = "nodes have their own heartbeat timers",
    [VERB_SNAPSHOT] = "nodes decide when to take a snapshot",
    [VERB_SLOW_DISK] = "nodes write their own files",
    [VERB_CORRUPT_DISK] = "nodes write their own files",
    [VERB_WIPE_DISK] = "nodes write their own files",
};

static const char *const kill_reasons[KILL_OFF + 1] = {
    [KILL_DURING_SNAPSHOT] = "only the node knows when it writes a snapshot",
    [KILL_AFTER_SNAPSHOT] = "only the node knows when it writes a snapshot",
    [KILL_DURING_TRANSFER] = "only the node knows when it sends a snapshot",
    [KILL_DURING_INSTALL] = "only the node knows when it installs a snapshot",
};

static const char *clock_reason(const struct command *command)
{
    if (command->verb == VERB_SKEW) return OWN_CLOCK;
    if (command->verb == VERB_STEP) return OWN_CLOCK "; `rate 1` lets them continue";
    if (command->verb == VERB_RATE && command->rate_ppm != 0 && command->rate_ppm != PPM)
        return OWN_CLOCK "; they accept only 0 (stopped) and 1";
    return NULL;
}

err_t node_restrictions_check(const struct command *command, bool is_virtual)
{
    const char *reason = reasons[command->verb];
    if (reason == NULL && !is_virtual) reason = clock_reason(command);
    if (verb_is_change(command->verb))
        reason = "nodes accept no requests to change their members or their leader";
    if (command->verb == VERB_KILL) reason = kill_reasons[command->kill_point];
    if (command->verb == VERB_LOAD && command->load.ops != 0 &&
        (command->load.ops & NODE_LOAD_OPS) == 0)
        reason = "nodes support only the operations put, get and cas";
    if (reason == NULL) return ERR_OK;
    return err_set(ERR_INPUT, "this command does not work with --node: %s", reason);
}

err_t node_restrictions_check_settings(const struct settings *settings)
{
    const struct features *features = &settings->features;
    if (features->pre_vote || features->check_quorum || features->reads != READS_LOG)
        return err_set(ERR_INPUT, "pre-vote, check-quorum, reads and the preset production do not "
                                  "work with --node: nodes choose their own features");

    struct settings preset = preset_settings(settings->preset);
    bool has_preset_timers = settings->election_min_ns == preset.election_min_ns &&
                             settings->election_max_ns == preset.election_max_ns &&
                             settings->heartbeat_ns == preset.heartbeat_ns;
    if (has_preset_timers) return ERR_OK;
    return err_set(ERR_INPUT,
                   "election and heartbeat do not work with --node: nodes have their own timers");
}
