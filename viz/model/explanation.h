/* viz/model/explanation.h - a few moments of a recording, each with a text that explains it.
 * Owns   struct explanation, and the order of its steps.
 * Leaves the choice of moments and their texts to viz/model/election.h, viz/model/lost_entry.h,
 *        viz/model/stuck_entry.h, viz/model/lag.h and viz/model/proof_steps.h, and playing the
 *        steps to viz/view/playback.h. */
#ifndef VIZ_MODEL_EXPLANATION_H
#define VIZ_MODEL_EXPLANATION_H

#include "base/text.h"
#include "viz/model/model.h"

enum { EXPLANATION_STEPS = PROOF_MAX + 2, EXPLANATION_TEXT = 384 };

struct explanation_step {
    uint64_t position, time_ns; /* the last event before the moment, and the moment's time */
    uint32_t candidate;         /* the peer whose request this step is about, or 0 */
    peer_set peers;             /* the peers that the text names */
    uint64_t index;             /* the log index that the text names, or 0 */
    peer_set deleters;          /* the peers that delete their entry at `index` */
    uint64_t deleted_term;      /* the term of that entry */
    uint64_t win_at;            /* the position of the election win that the step is about, or 0 */
    bool is_cause;              /* a peer makes the mistake that leads to the failure */
    char text[EXPLANATION_TEXT];
};
struct explanation {
    char title[64]; /* such as "How peer 4 won term 2" */
    uint32_t count;
    bool has_summary; /* the first step sums up the others, and shows the moment of the cause */
    /* for each deleter, the number of later entries of the same term that it also deletes */
    uint64_t also_deleted[PEER_MAX + 1];
    struct explanation_step step[EXPLANATION_STEPS]; /* otherwise, in recording order */
};

/* Insert a copy of `step`, and return the buffer for its text. The buffer is valid until the next
 * call. If the step's time is earlier than its event or the previous step, it is raised. */
struct out explanation_add_step(struct explanation *explanation, const struct recording *recording,
                                struct explanation_step step);
/* Return the number of the step with the cause. The explanation must have one. */
uint32_t explanation_find_cause(const struct explanation *explanation);
/* Return the offset at which to break a row of `text`: `end`, which is the offset of a space, or
 * the previous space if a break at `end` would split a name such as "peer 5". */
size_t explanation_keep_name(const char *text, size_t end);
/* Put `text` after the text of a step. Return false and change nothing if the step would take more
 * than three rows of 80 columns. */
bool explanation_append(struct explanation_step *step, const char *text);
/* Do the same, but put `text` before the text of the step. */
bool explanation_prepend(struct explanation_step *step, const char *text);
/* Remove the last sentences of each step that would take more than three rows of 80 columns. */
void explanation_shorten(struct explanation *explanation);
/* Say where a value such as "c3-4;" comes from, in the first step after the summary that has
 * one and has room for another sentence. */
void explanation_define_value(struct explanation *explanation);
/* Write a put as "x=1", as the log cells do, and other commands in quotes. Shorten a long one. */
void explanation_command(struct out *out, const char *command);
/* Write " (x=1)" for an entry of `peer`, or nothing if its command is unknown. */
void explanation_value(struct out *out, const struct recording *recording, uint32_t peer,
                       uint64_t index, uint64_t term);
/* Return the set that contains peer `id`, or the empty set if an untrusted ID is invalid. */
peer_set explanation_peer(uint32_t id);
/* Return the peers that a text names, as in "peer 2" or "Leader 3". A violation has no other record
 * of its peers. */
peer_set explanation_named_peers(const char *text);

#endif
