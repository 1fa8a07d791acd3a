/* replay/model/model.h - everything that is known about a live or recorded cluster at one moment.
 * Explanations read it, and each frame of the dashboard shows it.
 * Owns   struct model: the state of the cluster, recent events, the timeline, the space-time
 *        diagram and statistics.
 * Leaves filling it to viz/model/live.h (from a live cluster) and replay/model/replay.h (from a
 *        recording), the user's selection to viz/view/view.h, and drawing to viz/paint/paint.h. */
#ifndef REPLAY_MODEL_MODEL_H
#define REPLAY_MODEL_MODEL_H

#include "check/running_verdict.h"
#include "replay/model/causal_chain.h"
#include "replay/model/client_operations.h"
#include "replay/model/feed.h"
#include "replay/model/node_output.h"
#include "replay/model/space_time.h"
#include "replay/model/summary/stall_report.h"
#include "replay/record/deleted_terms.h"
#include "replay/record/numbers.h"
#include "replay/record/recording.h"
#include "replay/record/state.h"
#include "replay/record/timeline.h"
#include "shm/lesson_page.h"

enum { HELD_MAX = 256 };

/* What a diagnosis needs to know about the events so far. */
struct behavior {
    struct evidence *evidence; /* NULL before the first event; model_free frees it */
    peer_set slow_work;        /* the peers whose `slow-disk` does not delay their writes */
    uint64_t message_ns;       /* when the last message was seen */
    uint64_t failed_ns;        /* when the plan failed, or TIME_NEVER */
    enum failure_kind illegal; /* the rule that a node's last illegal report breaks, if any */
};

struct entry_texts;
struct model {
    struct cluster_state cluster;
    struct recording *recording; /* stores all events that the reader reads, or NULL; not owned */
    struct entry_texts *texts;   /* commands of log entries, or NULL; not owned */
    const struct plan *plan;     /* the plan that has run, or NULL; not owned */
    uint64_t now_ns;             /* real time of the last read */
    /* animation time: real time, or recorded time if the model shows the past */
    uint64_t view_ns;
    /* for each peer, the last lines of its node's stderr; empty if the model shows the past */
    struct node_output output[PEER_MAX + 1];
    /* the current page of a lesson, not yet sanitized (see viz/view/lesson_strip.c) */
    struct lesson_page lesson;
    double commits_per_s;
    uint64_t skipped; /* events that were not read or not shown because there were too many */

    /* These members describe the current moment in a recording (replay/record/recording.h). */
    bool past;            /* the model shows a recording, not a live cluster */
    uint64_t position;    /* number of the first event not yet applied to the model */
    uint64_t position_ns; /* cluster time of the last event applied to the model */
    uint64_t play_ppm;    /* speed of playback; 0: not playing */

    /* Changed values are highlighted if the clock is stopped or the model shows the past. */
    bool highlights_changes; /* highlight values that differ from those in `before` */
    struct status_page before[PEER_MAX + 1]; /* the status pages before the last event or command */

    uint32_t held_count; /* number of messages in `held`, which is sorted by delivery time */
    struct held_message held[HELD_MAX];
    struct feed feed;
    struct timeline timeline;
    struct space_time space_time;
    struct client_operations client;
    struct causal_chain chain;
    struct numbers numbers;
    struct behavior behavior;
    struct deleted_terms deleted_terms;
};

/* Create an empty model of the cluster that `header` describes; free it with model_free. */
struct model *model_new(const struct recording_header *header);
void model_free(struct model *model);
/* Return true if the model shows a live cluster whose clock is stopped. */
bool model_is_stopped(const struct model *model);
/* Return the kind of a live cluster's program, and PROGRAM_OWN for a recording. For what the peers
 * of a recording have reported, see state_coverage(). */
enum program_kind model_live_program(const struct model *model);
/* Return the safety rule that has been broken at the moment that is shown, or NULL. */
enum failure_kind model_broken_rule(const struct model *model);
/* Do the same, but also count two leaders of one term that the checker has not reported yet. */
enum failure_kind model_shown_rule(const struct model *model);
struct summary;
/* If the run has failed by the moment that is shown, make the failure the first sentence. */
void model_lead_with_failure(const struct model *model, struct summary *summary);
/* Return the verdict at the moment that is shown. */
enum running_verdict model_verdict(const struct model *model);
/* Add a line to the feed if this event has split the vote, or delete the line if a peer has become
 * the leader of that term. `after` is the state of the cluster after the event. */
void model_detect_split_vote(struct model *model, const struct trace_event *event,
                             const struct cluster_state *after);
/* Add an event to `behavior`, `deleted_terms` and `client`, after it has been applied to the
 * cluster. */
void model_observe(struct model *model, const struct trace_event *event);
/* Note that events are missing, so that no peer is blamed for its silence until now. */
void model_observe_gap(struct model *model);
void model_forget_behavior(struct model *model);
/* Return the input of a diagnosis. It points into the model. */
struct cluster_facts model_facts(const struct model *model);
/* Diagnose the moment that the model shows. At a step that has stalled, quote the verdict, because
 * only the plan knows what the step was waiting for. */
struct stall_report model_stall(const struct model *model);
/* Remember the current status pages, so that later changes can be highlighted. Changes are
 * highlighted only if the clock is stopped or the model shows the past. */
void model_set_baseline(struct model *model);
/* Add an event to the feed, the timeline, the diagram and the messages in flight. `after` is the
 * state of the cluster after the event, and `position` is the event's number in the recording. */
void model_event(struct model *model, const struct trace_event *event,
                 const struct cluster_state *after, uint64_t position);

#endif
