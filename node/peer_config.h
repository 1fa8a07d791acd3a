/* node/peer_config.h - turns settings into the configuration of a peer, live or simulated. */
#ifndef NODE_PEER_CONFIG_H
#define NODE_PEER_CONFIG_H

#include "base/raft/preset.h"
#include "node/peer.h"

/* Fill `config` for a cluster of `peers` peers. The caller sets raft.self. */
void peer_config_from_settings(const struct settings *settings, uint32_t peers,
                               struct peer_config *config);

/* Make a peer take a snapshot after `bytes` bytes of log entries; 0 selects the default. The peer
 * keeps up to half that amount in memory for slow followers. */
void peer_config_set_log_limit(struct peer_config *config, uint64_t bytes);

#endif
