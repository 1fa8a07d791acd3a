/* replay/explain/causal_chain/chain_search_internal.h - what the chain_search files share. */
#ifndef REPLAY_EXPLAIN_CAUSAL_CHAIN_CHAIN_SEARCH_INTERNAL_H
#define REPLAY_EXPLAIN_CAUSAL_CHAIN_CHAIN_SEARCH_INTERNAL_H

#include "replay/model/model.h"

enum { NAMED_MAX = 4 };

struct search {
    const struct recording *recording;
    const struct violation *violation;
    struct trace_event unsafe;
    uint64_t end; /* position of `unsafe` */
    /* what the violation names, the main ones first; unused elements are 0 */
    uint64_t peer[NAMED_MAX], term[NAMED_MAX], index;
    peer_set holders;   /* peers that have had an entry at the named index */
    peer_set committed; /* peers whose commit of the entry has been found */
    uint32_t count;
    uint64_t found[CHAIN_MAX]; /* positions, oldest first */
};

/* Add an event. If there are too many, forget the oldest one. */
void search_add(struct search *search, uint64_t position);
/* Add the last event of a kind that peer `self` reports in positions from .. to - 1. If `other` is
 * not 0, the event must also mention that peer; `self` may then be 0 for any peer. */
void search_add_last(struct search *search, uint64_t from, uint64_t to, uint32_t kind,
                     uint64_t self, uint32_t other);
/* Move `*at` back to the previous message that peer `self` has received. Return false if there is
 * none. */
bool search_previous_message(const struct search *search, uint64_t *at, uint64_t self,
                             struct message_event *message);
/* Add the last append request that peer `self` has received before position `at`, and whose
 * prevLogIndex is at most `prev_max`. If `term` is not 0, the request must be from that term.
 * Return false if there is no such request since the peer last became leader. */
bool search_add_last_request(struct search *search, uint64_t at, uint64_t self, uint64_t term,
                             uint64_t prev_max);

/* A failed plan names no entry or vote, so find the events that led to the cluster's last state. */
void search_failed_plan(struct search *search);
/* Add the faults that may still be in effect at the failure. */
void search_open_faults(struct search *search);
/* A failed CHECK is about the state of one peer. Find the last change to each part of that state
 * since the peer's role began. If the peer is unknown, treat the failure like a failed plan. */
void search_failed_check(struct search *search);
/* If `rule` belongs to a feature of the thesis, add the events that have broken it at position
 * `at`. `peer` is the peer at fault, or 0 if it is unknown. */
void search_thesis_rule(struct search *search, enum failure_kind rule, uint64_t at, uint32_t peer);

#endif
