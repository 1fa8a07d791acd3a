/* check/stall/stall.h - finds exchanges of RPCs that lead nowhere.
 * Owns   a summary of the RPCs on each link, and the patterns that it is searched for.
 * Leaves choosing the links that should work to check/stall/diagnosis.h. */
#ifndef CHECK_STALL_STALL_H
#define CHECK_STALL_STALL_H

#include "base/events/message_event.h"
#include "base/text.h"

/* If several apply, the earliest one is reported. */
enum stall_kind {
    STALL_SEQUENTIAL_VOTES,   /* `peer` waits for `absent` before it asks `other` */
    STALL_SEQUENTIAL_APPENDS, /* the same for a leader */
    STALL_SILENT_LEADER,  /* `peer` has won an election, but has sent no request as the leader */
    STALL_NO_REPLY,       /* `peer` does not answer `other` */
    STALL_SAME_REJECTION, /* `peer` keeps rejecting one append from `other` */
    STALL_SLOW_BACKUP,    /* `peer` keeps rejecting different appends */
    STALL_IGNORED_REPLY,  /* `peer` repeats a request that `other` has accepted */
    STALL_UNUSED_VOTES,   /* `peer` keeps getting the vote of `other`, but never leads */
    STALL_REFUSED_VOTES,  /* `other` keeps refusing to vote for `peer` */
    STALL_SILENCE,        /* `peer` sends nothing */
    STALL_NONE
};
struct stall {
    enum stall_kind kind;
    uint32_t peer, other, absent;
    uint32_t count;               /* how often the exchange has happened in a row */
    struct message_event request; /* the last request of the exchange */
};

struct exchanges;
/* Return an empty summary for peers 1..slots. Release it with free(). */
struct exchanges *exchanges_new(uint32_t slots);
/* Add an event. Only TRACE_SENT counts. Each sender's events must be in order. */
void exchanges_add(struct exchanges *exchanges, const struct message_event *message);
/* Note that a peer has become the leader of a term. */
void exchanges_add_victory(struct exchanges *exchanges, uint32_t id, uint64_t term,
                           uint64_t time_ns);
/* Return when `from` last sent a request to `to`, or 0. */
uint64_t exchanges_last_request_ns(const struct exchanges *exchanges, uint32_t from, uint32_t to);

/* `reaches[id]` contains the running peers that `id` can talk to, including itself if it runs.
 * `now_ns` is cluster time. */
struct stall stall_find(const struct exchanges *exchanges, const peer_set *reaches,
                        uint64_t now_ns);
void stall_describe(const struct stall *stall, struct out *out);
/* Append "; " and the exchange that two peers repeat, or nothing if their messages are unknown. */
void stall_describe_storm(const struct exchanges *exchanges, uint32_t a, uint32_t b,
                          uint64_t now_ns, struct out *out);

#endif
