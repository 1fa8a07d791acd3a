/* check/stall/progress.h - says whether a cluster could serve a client right now, and if not, why.
 * Other diagnoses begin with a command that has failed, but this one needs none.
 * Owns   the questions that `status`, the dashboard and web pages ask.
 * Leaves the answers to check/stall/diagnosis.h. */
#ifndef CHECK_STALL_PROGRESS_H
#define CHECK_STALL_PROGRESS_H

#include "check/stall/diagnosis.h"

enum cluster_progress {
    PROGRESS_NORMAL,  /* nothing is known to be in the way */
    PROGRESS_LAGGING, /* clients are served, but a running member cannot keep up */
    PROGRESS_STALLED, /* a client's command would fail, and name the same cause */
};

/* Overwrite all members of `diagnosis` but its facts. */
enum cluster_progress progress_diagnose(struct diagnosis *diagnosis);

#endif
