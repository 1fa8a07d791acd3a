/* check/stall/exchanges.h - a summary of the RPCs on each link.
 * Owns   the latest requests and replies between each pair of peers, and how many similar ones have
 *        come in a row.
 * Leaves conclusions to check/stall/omitted_step.c. */
#ifndef CHECK_STALL_EXCHANGES_H
#define CHECK_STALL_EXCHANGES_H

#include "base/events/message_event.h"

enum { REPETITIONS_MIN = 3 }; /* fewer requests, refusals or restarts are normal */

struct streak { /* similar messages in a row */
    struct message_event last;
    uint32_t count;
    uint64_t first_ns;
};
struct rpc_exchange { /* the requests of one peer to another, and their replies */
    struct streak requests, replies;
    uint64_t sent_ns[REPETITIONS_MIN]; /* of the last requests; the newest comes first */
    uint64_t asked_ns;                 /* of the first request after a reply */
    uint64_t sent_index; /* the highest that an append of the latest term has carried */
    uint64_t opaque_ns;  /* of the last request that was not an append, and so may carry anything */
    uint64_t heartbeat_ns;       /* of the last append without entries */
    struct message_event append; /* the last one */
    struct message_event batch;  /* the last append that had entries */
    struct message_event lowest; /* the append of the latest term that went back furthest */
    uint64_t accepted_term;      /* of the last request that was granted */
    /* The last ones that the other side has received. */
    struct arrival {
        uint64_t time_ns; /* 0 if there was none */
        uint8_t kind;
        bool granted;
    } arrived_request, arrived_reply;
    uint32_t ties; /* refusals in a row by a peer that has asked for votes in the same term */
};
/* The requests with which a peer begins a term, as a candidate or as its leader. */
struct broadcast {
    struct message_event first;
    peer_set receivers;
    uint32_t last_receiver;
};
/* A message that Ringside does not recognize counts as EXCHANGE_OTHER, and as a request unless it
 * has `in_reply_to`. So it may also be a vote. */
enum exchange_kind { EXCHANGE_VOTES, EXCHANGE_OTHER, EXCHANGE_KIND_COUNT };

struct exchanges;
/* Return an empty summary for peers 1..slots. Release it with free(). */
struct exchanges *exchanges_new(uint32_t slots);
/* Add a message that one of these peers has sent to another. Each sender's must be in order. */
void exchanges_add(struct exchanges *exchanges, const struct message_event *message);
/* Add that such a message has arrived. Each receiver's must be in order. */
void exchanges_add_arrival(struct exchanges *exchanges, const struct message_event *message);

const struct rpc_exchange *exchanges_get(const struct exchanges *exchanges, enum exchange_kind kind,
                                         uint32_t asker, uint32_t id);
/* Return the exchange of either kind in which `asker` has sent its latest request to `id`. */
const struct rpc_exchange *exchanges_latest(const struct exchanges *exchanges, uint32_t asker,
                                            uint32_t id);
/* Return the last two rounds that a peer has had time to complete. The newer one comes first. */
const struct broadcast *exchanges_rounds(const struct exchanges *exchanges, uint32_t id,
                                         uint64_t now_ns);
/* Return the longer of the last two pauses between a leader's requests to `id`, within a period.
 * Return TIME_NEVER if they are no longer known. */
uint64_t exchanges_silence_ns(const struct exchanges *exchanges, uint32_t leader, uint32_t id,
                              uint64_t from_ns, uint64_t to_ns);
struct peer_pair {
    uint32_t a, b;
};
/* Return the asker and the receiver whose last REPETITIONS_MIN requests are the most recent, or
 * { PEER_NONE } if no peer has sent so many to another since `since_ns`. */
struct peer_pair exchanges_busiest_pair(const struct exchanges *exchanges, uint64_t since_ns);
/* Append the latest request between two peers, and the message that answers it. */
void exchanges_describe(const struct exchanges *exchanges, uint32_t a, uint32_t b, struct out *out);

#endif
