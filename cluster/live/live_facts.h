/* cluster/live/live_facts.h - collects the facts for a diagnosis from a cluster of real
 * processes. */
#ifndef CLUSTER_LIVE_LIVE_FACTS_H
#define CLUSTER_LIVE_LIVE_FACTS_H

#include "check/stall/diagnosis.h"
#include "cluster/live/supervisor_state.h"

/* Return what a user's nodes have reported since they last started. */
struct coverage status_coverage(const struct cluster *cluster);
/* Return what the first node has declared, with the members and the timeout of `coverage`. */
struct node_traits status_traits(const struct cluster *cluster, struct coverage coverage);
/* Answer a question about the cluster as it is now. */
void live_diagnose(const struct supervisor *supervisor, struct question question,
                   struct diagnosis *diagnosis);

#endif
