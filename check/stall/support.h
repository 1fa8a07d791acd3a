/* check/stall/support.h - which peers can answer a leader or vote for a candidate, and how fast.
 * Owns   the search for what keeps one peer from answering another, whether the remaining peers are
 *        a quorum, and whether a slow link or disk is bad enough to matter.
 * Leaves conclusions to check/stall/causes.h. */
#ifndef CHECK_STALL_SUPPORT_H
#define CHECK_STALL_SUPPORT_H

#include "check/stall/diagnosis_state.h"

/* Return what keeps peer `id` from supporting `asker`, or else what slows it down, or FINDING_NONE.
 */
typedef struct finding obstacle_finder(const struct diagnosis *diagnosis, uint32_t asker,
                                       uint32_t id);
obstacle_finder reach_obstacle;  /* stopped peers and broken links */
obstacle_finder speed_obstacle;  /* all faults that are not harmless */
obstacle_finder link_obstacle;   /* faults */
obstacle_finder timing_obstacle; /* also replies after an election timeout; `asker` may be 0 */
obstacle_finder vote_obstacle;   /* also newer logs */
obstacle_finder
    append_obstacle; /* faults, replies after the caller's wait, and missing snapshots */

/* Return the peers that `find` has no objection to. */
peer_set support_of(const struct diagnosis *diagnosis, obstacle_finder *find, uint32_t asker);
/* Return true if `set` is a quorum for `asker`, or for the cluster if `asker` is 0. */
bool support_suffices(const struct diagnosis *diagnosis, uint32_t asker, peer_set set);
/* Return true if `asker` and a quorum can work together, as far as `find` is concerned. Diagnoses,
 * expectations and explanations all ask this. It needs only the facts. */
bool support_has_majority(const struct diagnosis *diagnosis, obstacle_finder *find, uint32_t asker);
/* Return true if any correct Raft would serve its clients. This also needs only the facts. */
bool support_can_serve(const struct diagnosis *diagnosis);
/* Return true if it would do so whichever peers are the voters. */
bool support_can_any_voters_serve(const struct diagnosis *diagnosis);
const struct configuration *support_configuration(const struct diagnosis *diagnosis,
                                                  uint32_t asker);
peer_set support_voters(const struct diagnosis *diagnosis, uint32_t asker);
/* Return the members that the question needs besides a quorum. */
peer_set support_needed(const struct diagnosis *diagnosis);
bool support_may_lead(const struct diagnosis *diagnosis, uint32_t id);
/* Return the peer among `peers` that comes closest to a majority, or 0 if the set is empty. */
uint32_t support_best_candidate(const struct diagnosis *diagnosis, peer_set peers);
/* Fill in the members of a diagnosis from `leader` to `focus`. */
void support_survey(struct diagnosis *diagnosis);

/* A fault that slows a peer down. From SEVERE on, it can keep Raft from working. Below
 * NOTICEABLE, it is harmless. */
enum { NOTICEABLE = 33, SEVERE = 100 };
struct handicap {
    struct finding fault;
    uint64_t severity; /* 0 without a fault */
};
/* Return the worst handicap of peer `id` when it answers `asker`, which may be LINK_CLIENTS. */
struct handicap support_handicap(const struct diagnosis *diagnosis, uint32_t asker, uint32_t id);
/* Return true if a fault from facts_faults() is too mild to explain a stall, or to be listed. */
bool support_is_harmless(const struct diagnosis *diagnosis, uint32_t asker, uint32_t id,
                         const struct finding *fault);
/* Return true if all faults between the two are harmless. */
bool support_is_unhindered(const struct diagnosis *diagnosis, uint32_t asker, uint32_t id);

#endif
