/* cluster/sim/checks/election_meter.h - measures the election timeout of nodes whose links are all
 * cut, from the messages that they send.
 *
 * A result that is too long would fail a correct node, because plans then expect progress despite
 * longer delays. The time until a node's first request for votes may include a delay at its start,
 * and the time until its second one may be longer, because it backs off. So the shorter of the two
 * counts. The second request is that of the next term, unless the node only asks for pre-votes.
 *
 * Leaves the run to cluster/sim/probe.h. */
#ifndef CLUSTER_SIM_CHECKS_ELECTION_METER_H
#define CLUSTER_SIM_CHECKS_ELECTION_METER_H

#include "node/network/wire.h"

struct election_meter { /* starts zeroed */
    struct timed_node {
        bool has_asked;
        uint64_t first_ns, first_term;
        uint64_t retry_ns; /* until it has asked again, or 0 */
        bool has_new_term;
    } nodes[PEER_MAX + 1];
    uint64_t latest_first_ns;
    bool has_message; /* of any kind */
};

/* Note a message between nodes. `context` is the meter. */
void election_meter_add(void *context, const struct packet *packet, bool is_read);
/* Return true if a longer run is unlikely to change the result. */
bool election_meter_is_done(const struct election_meter *meter, uint32_t nodes, uint64_t now_ns);
/* Return the longest time that a node has waited before one of its two requests, or TIME_NEVER if
 * no node has asked twice. */
uint64_t election_meter_longest_wait_ns(const struct election_meter *meter);
/* Return the longest timeout in steps of 100 ms, up to ELECTION_MS_MAX. Return 0 if no node has
 * asked for votes, or if plans for USUAL_ELECTION_MS suit that timeout. */
uint32_t election_meter_result_ms(const struct election_meter *meter);

#endif
