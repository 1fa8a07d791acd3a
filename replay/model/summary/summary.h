/* replay/model/summary/summary.h - describes the state of a cluster in plain sentences, the most
 * important one first, such as "Peer 4 leads term 2." and "Peer 5 is dead."
 * Leaves the events that led to this state to replay/model/feed.h, and colors to
 *        viz/paint/header.c. */
#ifndef REPLAY_MODEL_SUMMARY_SUMMARY_H
#define REPLAY_MODEL_SUMMARY_SUMMARY_H

#include "base/text.h"
#include "replay/model/summary/stall_report.h"
#include "replay/record/state_facts.h"

/* The course numbers its peers from 0, and gives each one its own number in a variable `me`. */
#define COURSE_NUMBERING "peer 1 has me = 0"
/* The title of the failure if summary_stopped_peer() has found a peer. */
#define BROKEN_INVARIANT "broken invariant"

enum { SUMMARY_SENTENCES = 21, SUMMARY_BYTES = DIAGNOSIS_LINE_SIZE + 1 };
struct summary {
    uint32_t count;   /* at least 1 */
    bool is_stalled;  /* the first sentence is the cause of a stall, or a failure */
    peer_set blocked; /* the first sentence has said what hinders these peers */
    char sentence[SUMMARY_SENTENCES][SUMMARY_BYTES];
};
/* `stall` is NULL in lessons, which explain their stalls themselves. */
void summary_write(const struct cluster_state *state, const struct stall_report *stall,
                   struct summary *summary);
/* Put the cluster's failure before the other sentences, such as "Peer 2 crashed." */
void summary_add_failure(const struct cluster_state *state, struct summary *summary);
/* Return the peer that has stopped at a failed CHECK, or 0. */
uint32_t summary_stopped_peer(const struct cluster_state *state);
/* Write a clause that starts in lower case as a sentence, with a capital letter and a period. */
void summary_add_sentence(struct out *out, const char *clause);
/* Write the subject of a sentence: "Peer 2", "Peers 2, 3 and 5" or "Seven peers". */
void summary_name_peers(struct out *out, peer_set peers);
/* Write the same inside a sentence: "peer 2" or "seven peers". */
void summary_mention_peers(struct out *out, peer_set peers);
/* Write a finding as a sentence: "Peers 2 and 3 are dead." */
void summary_add_finding(struct out *out, const struct finding *finding, bool has_details);

/* Return a peer's current state: its role, or a more important state such as "dead", "disk error",
 * "leader (cut)" or "stale leader". A follower that is not an ordinary voter is named after its
 * standing, such as "learner". The longest result has 13 characters. */
const char *summary_peer(const struct cluster_state *state, uint32_t peer);
/* Return a label for a peer that can't receive messages from a majority, or NULL. */
const char *summary_cut_off(const struct cluster_state *state, uint32_t id);
/* Return true if peer `id` is a stale leader: either a majority is in a newer term (see
 * state_is_outdated), or a newer term exists and the peer has been replaced or cannot reach a
 * majority. */
bool summary_is_stale_leader(const struct cluster_state *state, uint32_t id);
/* Return the running peers that think they are the leader. */
peer_set summary_leaders(const struct cluster_state *state);
/* Return the running peers that lead the same term as another one, which violates Election Safety.
 * If there are several such terms, return the leaders of only one. */
peer_set summary_rival_leaders(const struct cluster_state *state);
/* If there are several leaders, or the only one is cut off, return the leader that peer `id`
 * follows and can reach. A client can then write to that side of the partition. Otherwise, return
 * 0. */
uint32_t summary_reachable_leader(const struct cluster_state *state, uint32_t id);
/* If the vote is split, return its candidates, none of which can win, and set *term. Return 0 if it
 * is not split, or if its term already has a leader. */
peer_set summary_split_vote(const struct cluster_state *state, uint64_t *term);
/* If the cut links divide the cluster into groups without any cut links inside, set `groups` to
 * them, ordered by lowest peer number. Return the number of groups: 1 if no link is cut, and 0 if
 * the cut links do not form a partition. */
uint32_t summary_partition(const struct cluster_state *state, peer_set groups[PEER_MAX]);
/* Write peers as a list with ranges, such as "1,3-5". */
void summary_list_peers(struct out *out, peer_set peers);

#endif
