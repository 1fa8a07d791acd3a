/* replay/explain/last_steps/step_reader.h - groups the events of a user's program into steps.
 *
 * A step begins when a peer reads an input, and has the peer's events up to its next input. A node
 * without virtual time has its own timers, which Ringside cannot see. So what such a node does long
 * after its last input is a step without an input.
 *
 * Owns   the borders of steps, and the changes in each.
 * Leaves choosing steps to replay/explain/last_steps/step_search.h. */
#ifndef REPLAY_EXPLAIN_LAST_STEPS_STEP_READER_H
#define REPLAY_EXPLAIN_LAST_STEPS_STEP_READER_H

#include "base/events/last_steps.h"
#include "base/events/message_event.h"
#include "replay/record/recording.h"

/* A step, with the facts from which its texts are made. */
struct node_step {
    struct last_step shown; /* `input` and `reply` are not set */
    struct step_state before;
    struct trace_event input; /* RECEIVED, REQUESTED, PROMPTED or STARTED, or else zeroed */
    bool is_restart;

    bool has_reply;
    struct message_event reply; /* its first message back to the sender of the input */
    peer_set granted;           /* the candidates to which it has sent its vote */
    /* its first answers to clients, as ANSWERED events with the whole operation; a leader
     * that commits a batch or steps down answers all its clients at once */
    struct trace_event answers[32];
    uint32_t answer_count;
    bool has_more_answers;
};

/* Call `each` for every step that begins before the event at `end`, when that step is complete. So
 * the steps of different peers can come out of order. */
void step_reader_run(const struct recording *recording, uint64_t end,
                     void (*each)(void *context, const struct node_step *step), void *context);

#endif
