/* base/raft/settings.c - checks the settings of a cluster. */
#include "base/raft/settings.h"

const char *const read_mode_names[READ_MODE_COUNT] = { READ_MODE_LIST(NUMBERED_VALUE) };

static err_t check_heartbeat(const struct settings *settings)
{
    bool has_timeouts = settings->election_min_ns < PRESET_HOUR_MS * NS_PER_MS;
    if (!has_timeouts || settings->heartbeat_ns < settings->election_min_ns) return ERR_OK;

    char heartbeat[32], election[32];
    time_print(settings->heartbeat_ns, heartbeat, sizeof(heartbeat));
    time_print(settings->election_min_ns, election, sizeof(election));
    return err_set(ERR_INPUT,
                   "heartbeat %s is too long (expected less than the election timeout, %s)",
                   heartbeat, election);
}

err_t settings_check(const struct settings *settings, uint32_t peers)
{
    if (settings->voters > peers)
        return err_set(ERR_INPUT,
                       "%u voters are too many (expected at most the number of peers, %u)",
                       settings->voters, peers);
    if (settings->features.reads == READS_LEASE && !settings->features.check_quorum)
        return err_set(ERR_INPUT, "lease reads need check-quorum on; without it, another leader "
                                  "can be elected during a lease");
    return check_heartbeat(settings);
}

static void sanitize_bool(bool *value)
{
    *value = *(const unsigned char *)value != 0;
}

void settings_sanitize(struct settings *settings)
{
    text_sanitize(settings->preset, sizeof(settings->preset));
    settings->voters = MIN_OF(settings->voters, PEER_MAX);
    settings->restated &= (uint8_t)((1u << SETTING_COUNT) - 1) & ~SETTING_BIT(VOTERS);
    sanitize_bool(&settings->noop_on_election);
    sanitize_bool(&settings->features.pre_vote);
    sanitize_bool(&settings->features.check_quorum);
    if (settings->features.reads >= READ_MODE_COUNT) settings->features.reads = READS_LOG;
}
