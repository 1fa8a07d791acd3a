/* host/node/rpc_fields.h - recognizes Raft's RPCs in the messages of a user's node, by the
 * names of their fields in the paper [R Fig.2].
 * Leaves the rest of a message to host/node/protocol.h.
 * Always the result only describes a message. It does not affect its delivery. */
#ifndef HOST_NODE_RPC_FIELDS_H
#define HOST_NODE_RPC_FIELDS_H

#include "base/events/rpc_facts.h"
#include "node/network/wire.h"

#include <jansson.h>

/* Describe the body of a message, which may be any value. Names match in any spelling, such as
 * lastLogIndex or last_log_index. */
struct node_rpc rpc_fields_read(json_t *body, rpc_set stated);
/* Return the member `ringside_summary`, or "". It is untrusted. */
const char *rpc_fields_summary(const json_t *body);
/* Return what the line that node `self` has written says about the origin of that RPC. */
enum rpc_origin rpc_fields_origin(json_t *line, uint32_t self, const struct node_rpc *rpc);
/* Read the line that node `self` has written for the rules from messages, which also know the names
 * in Kleppmann's lecture notes. The result is valid as long as the line. */
void rpc_fields_decode(json_t *line, uint32_t self, const struct rpc_dialect *dialect,
                       struct rpc_reading *reading);
/* Find the kinds that the member `ringside_kind` names, or 0 without it. They take precedence over
 * what rpc_fields_read() recognizes. Return false if the member names no kind. */
bool rpc_fields_stated_kind(json_t *body, rpc_set *stated);
/* Return the string `type` of such a body, or "message" if it has none. */
const char *rpc_fields_type(const json_t *body);
/* Return the term in such a body, or 0 if it has none. */
uint64_t rpc_fields_term(json_t *body);
/* Return the entries of an AppendEntries, or NULL. */
const json_t *rpc_fields_entries(json_t *body);

#endif
