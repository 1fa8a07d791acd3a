/* node/peer_config.c - the only place that turns settings into a Raft configuration. */
#include "node/peer_config.h"

void peer_config_from_settings(const struct settings *settings, uint32_t peers,
                               struct peer_config *config)
{
    *config = (struct peer_config){
        .retry_ns = 100 * NS_PER_MS,
        .raft = { .slots = peers,
                  .voters = settings_voters(settings, peers),
                  .features = settings->features,
                  .election_min_ns = settings->election_min_ns,
                  .election_max_ns = settings->election_max_ns,
                  .timeout_seed = settings->timeout_seed,
                  .heartbeat_ns = settings->heartbeat_ns,
                  .notify_ns = settings->notify_ns,
                  .window = 16384,
                  .noop_on_election = settings->noop_on_election },
    };
}

void peer_config_set_log_limit(struct peer_config *config, uint64_t bytes)
{
    config->snapshot_bytes = bytes;
    if (bytes != 0) config->cache_bytes = MAX_OF(MIN_OF(bytes / 2, 4u << 20), 1);
}
