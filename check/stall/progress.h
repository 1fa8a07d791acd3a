/* check/stall/progress.h - diagnoses a cluster although no command or step is waiting for it.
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
