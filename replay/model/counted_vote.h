/* replay/model/counted_vote.h - finds the reply to RequestVote that a candidate has counted.
 * Owns   the choice of the reply, if several from the same voter have arrived in one turn.
 * Leaves judging the vote to replay/explain/causal_chain/chain_cause.h. */
#ifndef REPLAY_MODEL_COUNTED_VOTE_H
#define REPLAY_MODEL_COUNTED_VOTE_H

#include "replay/record/recording.h"

/* Get the reply for the TRACE_VOTE_COUNTED event at `position`. Return the position at which the
 * reply arrived, or 0 if the recording does not contain it. */
uint64_t counted_vote_find(const struct recording *recording, uint64_t position,
                           struct message_event *reply);

#endif
