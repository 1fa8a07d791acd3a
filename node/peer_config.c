/* node/peer_config.c - the only place that turns a preset into a Raft configuration. */
#include "node/peer_config.h"

void peer_config_from_preset(const struct preset *preset, uint32_t peers,
                             struct peer_config *config)
{
    *config = (struct peer_config){
        .retry_ns = 100 * NS_PER_MS,
        .raft = { .slots = peers,
                  .election_min_ns = preset->election_min_ns,
                  .election_max_ns = preset->election_max_ns,
                  .timeout_seed = preset->timeout_seed,
                  .heartbeat_ns = preset->heartbeat_ns,
                  .notify_ns = preset->notify_ns,
                  .window = 16384,
                  .noop_on_election = preset->noop_on_election },
    };
}

void peer_config_set_log_limit(struct peer_config *config, uint64_t bytes)
{
    config->snapshot_bytes = bytes;
    if (bytes != 0) config->cache_bytes = MAX_OF(MIN_OF(bytes / 2, 4u << 20), 1);
}
