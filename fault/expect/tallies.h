/* fault/expect/tallies.h - counts the events and messages of a period, such as a round of `repeat`.
 * Owns   a copy of the cluster's counters from the start of the period, and the differences.
 * Leaves the counters to fault/event_watch.h and base/events/message_tally.h. */
#ifndef FAULT_EXPECT_TALLIES_H
#define FAULT_EXPECT_TALLIES_H

#include "fault/expect/expect_view.h"

/* A zeroed struct stands for the start of the cluster. */
struct tallies {
    struct event_tally events;
    uint32_t senders;           /* the number of peers in `sent` */
    struct message_tally *sent; /* of peer 1 and so on */
};

/* Start a new period. Messages are copied only `with_messages`, because their tallies are large. */
void tallies_copy(struct tallies *tallies, const struct expect_view *view, bool with_messages);
/* Return the kinds that the nodes' messages so far must have concealed, as an encoding does. */
rpc_set tallies_hidden_kinds(const struct expect_view *view);
void tallies_free(struct tallies *tallies);

/* Return how often these peers have done something since then. */
uint64_t tallies_count_events(const struct tallies *since, const struct expect_view *view,
                              enum tally tally, peer_set peers);
uint64_t tallies_count_messages(const struct tallies *since, const struct expect_view *view,
                                const struct kinds_list *kinds, peer_set from, peer_set to);

/* The next two look at the whole run. Return true if any peer has sent such a message. */
bool tallies_have_seen(const struct expect_view *view, const struct kinds_list *kinds);
/* Append "the peers have sent RequestVote, RequestVote-granted, heartbeat", for example. A node's
 * own types are listed if Ringside does not recognize them, or else `with_all_types`. */
void tallies_list_seen(struct out *out, const struct expect_view *view, bool with_all_types);

/* The names of some messages, each once. */
struct seen_kinds {
    rpc_set rpcs;
    uint32_t type_count;
    struct message_kinds types[TALLY_ROWS_MAX];
};
/* Return what the peers have sent in the whole run. Without `with_all_types`, omit the types of
 * recognized messages. */
struct seen_kinds tallies_find_seen(const struct expect_view *view, bool with_all_types);

#endif
