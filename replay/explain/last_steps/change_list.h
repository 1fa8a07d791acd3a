/* replay/explain/last_steps/change_list.h - finds what one peer has changed in each of its steps.
 *
 * There are two sources. Reports give exact values, but only the net effect of a step. A lab also
 * notes each line that changes its state. For its role and its log, a note may lack values.
 * It is tempting to give each reported change the line of the last note. But if a follower appends
 * and then compacts its log, that blames the append on the compaction.
 *
 * Owns   the changes of the open step, and what the peer has last reported.
 * Leaves the borders of steps to replay/explain/last_steps/step_reader.h.
 * Always (CG1) a change is either a lab's note, or the difference of two reports
 *        (CG2) a reported change gets a line only if no other line can have had a part in it
 *        (CG3) if a step has too many changes, the oldest are dropped and counted
 *        (CG4) a lab is called a follower or a candidate only in its own notes. */
#ifndef REPLAY_EXPLAIN_LAST_STEPS_CHANGE_LIST_H
#define REPLAY_EXPLAIN_LAST_STEPS_CHANGE_LIST_H

#include "base/words/last_steps.h"

typedef uint32_t change_kind_set; /* has the bit 1 << kind for each enum step_change_kind */

/* A zeroed one is ready for the peer's first step. Callers only set `is_lab`. */
struct change_list {
    bool is_lab; /* Ringside infers the role and the vote in its reports (CG4) */
    struct step_state before, state; /* the last reports before the open step, and so far */
    uint64_t match_index[PEER_MAX + 1];
    change_kind_set covered;    /* noted with values, so that reports would only repeat them */
    change_kind_set unreported; /* noted in earlier steps, which had no report afterwards */

    /* the open step */
    struct step_changes reported; /* of the log and the match indexes, which have own events */
    struct step_changes notes;
    struct step_change last_note; /* its place may still be incomplete */
    bool has_last_note;
    change_kind_set dropped, noted_since_report;
    bool has_reported, has_won;
    bool has_installed; /* the report that is being added has replaced the log with a snapshot */
};

/* Call this when the peer starts. */
void change_list_begin_process(struct change_list *list);
/* Add an event of the peer, other than a quote. Return true if it shows a change of its state. */
bool change_list_add_event(struct change_list *list, const struct trace_event *event);
/* Add one of the quotes from QUOTE_FUNCTION to QUOTE_REPLY, which describe the last note. */
void change_list_add_place(struct change_list *list, const struct step_quote *quote);
/* Add those of the open step to `changes`, and begin the next step. A restart resets the role
 * and the volatile indexes, so if `is_restart`, only what must survive it is compared. */
void change_list_end_step(struct change_list *list, bool is_restart, struct step_changes *changes);

#endif
