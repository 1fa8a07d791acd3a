/* cluster/live/live_facts.h - collects the facts for a diagnosis from a cluster of real
 * processes. */
#ifndef CLUSTER_LIVE_LIVE_FACTS_H
#define CLUSTER_LIVE_LIVE_FACTS_H

#include "check/stall/diagnosis.h"
#include "cluster/live/control/supervisor_state.h"

/* Return what a user's nodes have reported since they last started. */
struct coverage status_coverage(const struct cluster *cluster);
/* Return what the first node has declared, with the members and the timeout of `coverage`. */
struct node_traits status_traits(const struct cluster *cluster, struct coverage coverage);
/* Return the state of a peer, without has_hanging_disk, which is too slow to poll. */
struct peer_facts live_peer_facts(const struct cluster *cluster, uint32_t id);
/* Return the facts about the cluster as it is now. They point into the supervisor. */
struct cluster_facts live_facts(const struct supervisor *supervisor);
/* Answer a question about those facts. */
void live_diagnose(const struct supervisor *supervisor, struct question question,
                   struct diagnosis *diagnosis);

#endif
