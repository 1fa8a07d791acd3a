/* replay/explain/last_steps/failure_story.h - explains the failure of a recording, whatever has run
 * in it.
 *
 * For Ringside's own Raft, a test knows the true cause of each bug, so the explanation names a
 * cause. For a user's program, it shows only the last steps that led to the failure.
 *
 * Owns   that choice, and the explanation of a user's program.
 * Leaves the first kind to replay/explain/causal_chain/chain_steps.h, and choosing the last steps
 *        to replay/explain/last_steps/step_search.h. */
#ifndef REPLAY_EXPLAIN_LAST_STEPS_FAILURE_STORY_H
#define REPLAY_EXPLAIN_LAST_STEPS_FAILURE_STORY_H

#include "fault/result/run_result.h"
#include "replay/explain/causal_chain/chain_steps.h"
#include "replay/explain/explanation.h"

/* Fill `explanation`, or return false if the recording contains no failure. Unless `harm_key` is 0,
 * offer that key instead of a shell command to see the harm. */
bool failure_story_explain(const struct recording *recording, struct explanation *explanation,
                           char harm_key);
/* Set result->mistake or result->steps, for the verdict of the recorded run. */
void failure_story_add_to_result(const struct recording *recording, struct run_result *result);

/* Fill `chain` with the events that the panes mark. It is empty if nothing has failed. */
void failure_story_mark(const struct recording *recording, struct causal_chain *chain);
/* Do the same for a model whose recording may still grow. Only the first call after a failure
 * searches. */
void failure_story_mark_model(struct model *model);

#endif
