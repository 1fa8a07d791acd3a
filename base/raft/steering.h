/* base/raft/steering.h - how far a plan can steer a user's node: the settings that the node uses,
 * and the requests that it takes (docs/node-protocol.md).
 *
 * `init` offers a plan's settings, but no library has all of them, so `init_ok` says which are
 * really on. Only the settings that a plan names are required. The others are wishes.
 *
 * Owns   when a node gets settings, which of them it must obey, and whether it does.
 * Leaves their JSON to host/node/settings_json.h, and refusals to fault/node_restrictions.h. */
#ifndef BASE_RAFT_STEERING_H
#define BASE_RAFT_STEERING_H

#include "base/raft/settings.h"

/* A zeroed struct stands for a node that says nothing. */
struct steering {
    struct features features; /* as `settings` states them, or else as they are declared */
    uint32_t election_min_ms, election_max_ms, heartbeat_ms; /* 0 if not stated */
    bool has_noop;                                           /* a new leader appends an entry */
    bool takes_campaign, takes_heartbeats;                   /* it declares these requests */
    bool states_kinds; /* a message without a kind is none of the known RPCs */
    uint8_t confirmed; /* the SETTING_BITs of `pre_vote` and `reads`, if `settings` has them */
};

/* Return true if the settings go beyond the defaults, which leave a node its own. */
bool steering_is_wanted(const struct settings *settings);
/* Return the SETTING_BITs that a node must obey, apart from `voters`. */
unsigned steering_required(const struct settings *settings);
/* Return the first of them that the node does not obey, or SETTING_COUNT. */
enum setting steering_find_unmet(const struct steering *node, const struct settings *settings);
/* Return true if `timeout` sends the request `campaign`. That would end a node's promise not to
 * vote, but not its leader's lease, so nodes with leases need the clock [T §6.4.1]. */
static inline bool steering_uses_campaign(const struct steering *node)
{
    return node->takes_campaign && node->features.reads != READS_LEASE;
}
/* Return a node that obeys all settings, and takes all requests. */
struct steering steering_ideal(const struct settings *settings);
/* Add what one node has said to what is known of its cluster. `node` may be untrusted. */
void steering_merge(struct steering *sum, const struct steering *node);
/* Return the node's features and timers as settings. */
struct settings steering_settings(const struct steering *node);

#endif
