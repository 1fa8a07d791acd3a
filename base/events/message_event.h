/* base/events/message_event.h - an event in the life of an RPC message: it is sent, held, received
 * or lost.
 * Owns   the encoding of a message with all its fields as a struct trace_event. Messages can
 *        therefore be merged and recorded like all other trace events.
 * Leaves the location of these events to shm/region.h (region_message_trace), and writing them to
 *        node/network/traffic.h and cluster/sim/machine.h.
 * Always -     message_event_decode returns what message_event_encode was given
 *        (ME2) message_event_decode accepts any bytes, and returns false if they are invalid. */
#ifndef BASE_EVENTS_MESSAGE_EVENT_H
#define BASE_EVENTS_MESSAGE_EVENT_H

#include "base/events/rpc_kind.h"
#include "base/events/trace_event.h"
#include "base/raft/raft_types.h"

/* The prev_term of an append reply that rejects the request's term, without comparing the logs. */
#define PREV_TERM_UNCHECKED UINT64_MAX

struct message_event {
    uint64_t time_ns; /* cluster time */
    uint32_t event;   /* one of TRACE_SENT .. TRACE_LOST_DEAD */
    uint8_t from, to; /* IDs of the sender and the receiver */
    uint8_t kind;     /* one of MESSAGE_VOTE_REQUEST .. MESSAGE_NODE */
    bool granted;     /* a reply says that the vote was granted, or that the request succeeded */
    /* Only MESSAGE_NODE has these five, because its kind says none of this. */
    bool asks_pre_vote;
    bool is_reply;                 /* it has `in_reply_to` */
    uint8_t known_kind;            /* 1 + its RPC_KIND, or 0; see message_event_rpc_kind() */
    bool has_summary;              /* `type` holds the node's summary instead */
    char type[TRACE_TYPE_MAX + 1]; /* the beginning of the node's own `type`; untrusted */
    bool is_copy; /* HELD: the copy of a duplicated message. Otherwise, see message_is_old(). */
    /* A user's node has sent the message. Its append replies have no indexes. */
    bool is_from_node;
    /* number of entries after prev_index that the request carries or the reply acknowledges */
    uint16_t count;
    /* sequence number of the message on its link; the numbering continues after a restart */
    uint64_t sequence;
    uint64_t term;
    /* For a vote request, these identify the candidate's last entry. For an append request, they
     * are prevLogIndex and prevLogTerm. For an append reply, they are the request's prevLogIndex
     * and, if the request was rejected, the conflicting term. */
    uint64_t prev_index, prev_term;
    /* The meaning depends on the event. In a SENT event, this is the leaderCommit of an append
     * request, or the first index of the conflicting term in a rejection. In a HELD event, it is
     * the cluster time of the delivery (TIME_NEVER for manual delivery). Once the message has
     * arrived, it is the cluster time at which it was sent. */
    uint64_t detail;
};

void message_event_encode(const struct message_event *message_event, struct trace_event *event);
/* Decode a trace event. Return false if it is not a message event, or if its kind or peers are
 * invalid. */
bool message_event_decode(const struct trace_event *event, struct message_event *message_event);
/* Return the last index carried by an append request, or acknowledged by its reply. */
uint64_t message_event_last_index(const struct message_event *append);
/* Return true if the event is the arrival or the loss of a copy that `dup PERCENT old` has made of
 * an earlier message. Such a copy has no SENT or HELD event, and its sender may be dead. */
bool message_is_old(const struct message_event *message_event);
/* Return the kind as plans name it, or RPC_UNRECOGNIZED. */
uint8_t message_event_rpc_kind(const struct message_event *message_event);
/* Return true if two messages have the same kind, type and result. */
bool message_is_same_kind(const struct message_event *a, const struct message_event *b);
/* Return true if the message is an RPC request. `is_reply` matters only for MESSAGE_NODE. */
bool message_is_request(uint32_t message_kind, bool is_reply);
/* Return true if the event is about a message (TRACE_SENT .. TRACE_LOST_DEAD). */
bool trace_is_message(uint32_t trace_kind);

#endif
