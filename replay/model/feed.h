/* replay/model/feed.h - the list of the newest events. Similar events share a line, such as the
 * votes of three peers for one candidate.
 * Owns   the lines in time order, and the rules for combining events.
 * Leaves reading traces to replay/record/reader.h, and the full description of an event to
 *        base/words/trace_text.h.
 * Always (FD1) lines are sorted by the cluster time of their newest event. If another peer reports
 *              the same event, the line keeps its time. But if that report comes much later, it
 *              gets a new line, and so does a much later write
 *        (FD2) each leader change and each fault gets its own line, which is combined only with the
 *              same event on other peers. Except for lost messages, events of different terms are
 *              never combined
 *        (FD3) when the list is full, frequent events never push out rarer ones. The frequent
 *              events are entries, commits, lost messages and candidacies
 *        (FD4) if a leader repairs a follower's log once, each step has its own line. If such
 *              repairs recur, they share one line
 *        (FD5) each peer's events stay in their order: an event does not join another peer's line
 *              if it would then appear above an earlier event of its own peer. Only frequent events
 *              may overtake each other. */
#ifndef REPLAY_MODEL_FEED_H
#define REPLAY_MODEL_FEED_H

#include "base/events/trace_event.h"
#include "base/text.h"

#define FEED_LINES 512

struct feed_line {
    struct trace_event event; /* the newest event */
    peer_set peers;           /* the peers that reported the event; bit 0 is the supervisor */
    /* the other peers that these events mention, such as the senders of vote requests */
    peer_set others;
    uint64_t count;                 /* number of events in this line */
    uint64_t first_ns, first_index; /* the oldest time, and the lowest index of routine events */
    peer_set appenders;  /* for APPENDED, the peers that have begun with its first entry */
    bool has_variations; /* the events differ in their numbers, which only `event` has kept */
    /* a plan step that injected or cleared a fault; `others` are the affected peers */
    bool is_fault_step;
    bool is_split_vote;  /* no candidate can win; `peers` are the candidates */
    bool ends_candidacy; /* `peers` were candidates, and have seen a higher term */
    bool answers_old;    /* the newest event rejects a peer whose old message has just arrived */
    uint32_t repairs;    /* if not 0, the line stands for this many repairs of a follower's log */
    uint32_t own_ms[PEER_MAX + 1]; /* for each of `peers`, the time of its newest event, or 0 */
};
struct feed {
    uint32_t count;
    struct feed_line lines[FEED_LINES]; /* oldest first */
};

void feed_add(struct feed *feed, const struct trace_event *event);
/* Add a line for a split vote, unless the term already has such a line or a leader. `rejection` is
 * the VOTE_REJECTION_RECEIVED event after which none of the candidates can win. */
void feed_add_split_vote(struct feed *feed, const struct trace_event *rejection,
                         peer_set candidates);
/* Delete the line for a split vote in a term that has a leader after all. The events of different
 * peers can arrive in any order, so a vote can look split before the winner's events arrive. */
void feed_remove_split_vote(struct feed *feed, uint64_t term);
/* If the previous leader stepped down because of a term that a peer reached while it was cut off,
 * return that event. Otherwise, return NULL. Such a peer has skipped several terms, or became a
 * candidate before the last fault or repair. */
const struct trace_event *feed_find_deposition(const struct feed *feed,
                                               const struct trace_event *won);
/* Return the peer that began the term of a step-down. Another peer may have passed the term on. */
uint32_t feed_deposer(const struct feed *feed, const struct trace_event *step_down);
/* Extend a range of routine events to the start of an older line. The range may be zeroed. */
void feed_extend_back(struct feed_line *range, const struct feed_line *older);
/* Return the time of a peer's own event in a line that several peers may share. */
uint64_t feed_own_time(const struct feed_line *line, uint32_t peer);
/* Return true if this kind of event is a fault or a step of the plan, or changes which peer
 * leads. */
bool feed_is_milestone(uint32_t kind);

/* Describe an event that `peers` have reported, without the details that matter only in a trace.
 * Commands appear as a user would type them. */
void feed_describe(struct out *out, const struct trace_event *event, peer_set peers);
/* Return the label for an event that no single peer reports: "plan", "cluster", "action:" or "". */
const char *feed_label(uint32_t kind);

#endif
