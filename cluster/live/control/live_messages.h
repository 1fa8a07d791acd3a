/* cluster/live/control/live_messages.h - the supervisor's side of held messages.
 * Owns   reading the pages on which receivers show their waiting messages, and sending them manual
 *        commands (shm/control_page.h). `state` is always a struct supervisor.
 * Leaves executing these commands to node/network/held_messages.h, and choosing messages to
 *        fault/execute_messages.c. */
#ifndef CLUSTER_LIVE_CONTROL_LIVE_MESSAGES_H
#define CLUSTER_LIVE_CONTROL_LIVE_MESSAGES_H

#include "cluster/live/control/supervisor_state.h"
#include "fault/execute.h"

/* These four implement the functions of struct cluster_driver. */
struct hold_rules *live_messages_rules(void *state);
void live_messages_release(void *state);
void live_messages_list(void *state, struct message_list *list);
err_t live_messages_decide(void *state, const struct command *command, uint32_t from, uint32_t to);

/* Find out which messages are held now, and publish that on the cluster's page. */
enum holding live_messages_update_holding(struct cluster *cluster);
/* Return true if a running peer has yet to receive a message that is not held. Delayed messages
 * count only if they were sent at `since_ns` or later. */
bool live_messages_are_under_way(const struct cluster *cluster, uint64_t since_ns);
/* Return a number that grows whenever a peer receives a message from another. */
uint64_t live_messages_count_arrivals(const struct cluster *cluster);

#endif
