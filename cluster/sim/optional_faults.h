/* cluster/sim/optional_faults.h - decides whether a plan that Ringside writes gets `faults
 * optional`.
 *
 * A shrunk or saved plan is a regression test, so the repaired program must pass it. But a line
 * such as `await truncation` may have an effect only because of the bug. If we always allowed a
 * miss, a later change could make the test idle unnoticed. So we allow one only if it can occur.
 *
 * Owns   that decision, and the edit of the plan's `cluster` line. */
#ifndef CLUSTER_SIM_OPTIONAL_FAULTS_H
#define CLUSTER_SIM_OPTIONAL_FAULTS_H

#include "base/base.h"

/* Return the plan `text`, with or without `faults optional`, and take ownership of `text`. The
 * option changes no run. If `is_for_own_raft`, this runs the plan once without a bug. A user's
 * program cannot be tried before its repair, so it gets the option if any line may miss. */
char *optional_faults_choose(char *text, bool is_for_own_raft);

#endif
