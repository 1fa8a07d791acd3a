/* replay/explain/explanation.h - builds an explanation. Each of its steps is a moment of a
 * recording, with a text.
 * Owns   the order of the steps, the choice of the steps to drop if there are too many, and the
 *        step in which a word such as "noop" is defined for the reader.
 * Leaves the wording of events to base/words/trace_text.h, and playing the steps to
 *        viz/view/playback.h. These modules choose the moments and give the reasons: election.h,
 *        lost_entry.h, stuck_entry.h, lag.h and chain_steps.h. */
#ifndef REPLAY_EXPLAIN_EXPLANATION_H
#define REPLAY_EXPLAIN_EXPLANATION_H

#include "base/text.h"
#include "replay/model/model.h"

enum { EXPLANATION_STEPS = CHAIN_MAX + 2, EXPLANATION_TEXT = 512 };

/* What a step can mention, besides peers and an index. */
enum mention { MENTION_NOOP = 1, MENTION_LOAD_VALUE = 2, MENTION_FAULT = 4 };

struct explanation_step {
    uint64_t position, time_ns; /* the last event before the moment, and the moment's time */
    uint32_t candidate;         /* the peer whose request this step is about, or 0 */
    peer_set peers;             /* the peers that the text names */
    uint64_t index;             /* the log index that the text names, or 0 */
    peer_set deleters;          /* the peers that delete their entry at `index` */
    uint64_t deleted_term;      /* the term of that entry */
    uint64_t win_at;            /* the position of the election win that the step is about, or 0 */
    bool is_cause;              /* a peer makes the mistake that leads to the failure */
    bool is_failure;            /* the step states the violation */
    enum weight weight;
    unsigned mentions; /* enum mention */
    char text[EXPLANATION_TEXT];
};
struct explanation {
    char title[64]; /* such as "How peer 4 won term 2" */
    uint32_t count;
    uint32_t newest;               /* the step that was added last */
    const struct raft_rule *cause; /* for a failure: the rule that a peer has ignored, or NULL */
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
/* Remove the lightest steps until at most `count` remain. Of equal steps, remove the last. */
void explanation_trim(struct explanation *explanation, uint32_t count);
/* Add an optional sentence after a step's text. Return false and change nothing if the step would
 * take too long to read. */
bool explanation_append(struct explanation_step *step, const char *text);
/* Do the same, but put `text` before the text of the step. */
bool explanation_prepend(struct explanation_step *step, const char *text);
/* Do the same for the step that is being written to `out`. */
bool explanation_remark(struct out *out, const char *text);
/* Note that the newest step shows a command, which may be NULL. */
void explanation_mention(struct explanation *explanation, const struct preview_entry *command);
/* Define the noop and the load's values, as soon after their first mention as there is room. */
void explanation_define_terms(struct explanation *explanation);

/* Write what `peers` do, without a subject or a reason: "vote for peer 2 in term 3". If `peers` is
 * 0, it stands for the event's own peer. */
void explanation_verb(struct out *out, const struct trace_event *event, peer_set peers);
/* Do the same at the start of a sentence: "Peers 1 and 4 vote for peer 2 in term 3". */
void explanation_event(struct out *out, const struct trace_event *event, peer_set peers);
/* Do the same for one peer that has a title: "leader 2 steps down". */
void explanation_clause(struct out *out, const char *title, const struct trace_event *event);
/* Write "appends entry 3 (x=1) in term 2" for the newest step. */
void explanation_proposal(struct out *out, struct explanation *explanation,
                          const struct recording *recording, uint32_t leader, uint64_t index,
                          uint64_t term);
/* Write a put as "x=1", as the log cells do, and other commands in quotes. Shorten a long one. */
void explanation_command(struct out *out, const struct preview_entry *entry);
/* Write " (x=1)" for an entry of `peer`, or nothing if its command is unknown. */
void explanation_value(struct out *out, const struct recording *recording, uint32_t peer,
                       uint64_t index, uint64_t term);
/* Return the set that contains peer `id`, or the empty set if an untrusted ID is invalid. */
peer_set explanation_peer(uint32_t id);
/* Put a step before all others, with the cause of a stall and the details that fit. It shows the
 * event at `position`. Do nothing unless the cluster is stalled, or if the steps have a summary. */
void explanation_begin_with_stall(struct explanation *explanation,
                                  const struct recording *recording, uint64_t position,
                                  const struct stall_report *stall);

#endif
