/* replay/model/summary/stall_report.h - why the cluster on the screen makes no progress.
 * Owns   the decision when the dashboard's header, its explanations (the v key) and web pages
 *        report a stall.
 * Leaves finding and wording the cause to check/stall/, which does the same for verdicts, failed
 *        commands and `status`. */
#ifndef REPLAY_MODEL_SUMMARY_STALL_REPORT_H
#define REPLAY_MODEL_SUMMARY_STALL_REPORT_H

#include "base/words/violation_text.h"
#include "check/stall/progress.h"
#include "replay/record/state.h"

/* The texts are those of struct diagnosis_text. They are empty if the progress is normal. */
struct stall_report {
    enum cluster_progress progress;
    char cause[DIAGNOSIS_LINE_SIZE];
    char point
        [DIAGNOSIS_LINE_SIZE]; /* the cause in a few words, for a narrow screen; may be empty */
    peer_set blocked, blocked_in_point; /* the peers whose obstacles these two texts name */
    bool is_abridged;                   /* stall_report_fit has replaced the cause */
    char details[VIOLATION_TEXT];       /* each line ends with a newline, unless it is cut off */
};

/* Diagnose a cluster. Both arguments describe the same moment. */
struct stall_report stall_report_of_facts(const struct cluster_facts *facts,
                                          const struct cluster_state *state);
/* Quote a verdict. The progress is normal unless a step has stalled. */
struct stall_report stall_report_of_verdict(const struct violation *violation);
/* If the cause is wider than `columns`, replace it with a shorter sentence. Cutting it off would
 * lose its point, which comes last. */
void stall_report_fit(struct stall_report *report, int columns);

#endif
