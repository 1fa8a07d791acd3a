/* viz/model/summary/advice.h - says whether links and disks are fast enough for the election
 * timeouts.
 * Owns   the rule [R §5.6] and the wording.
 * Leaves measuring to viz/record/numbers.h. */
#ifndef VIZ_MODEL_SUMMARY_ADVICE_H
#define VIZ_MODEL_SUMMARY_ADVICE_H

#include "viz/record/numbers.h"

/* Write the advice to `text` as one short line. Return false if the timing is not safe, a disk is
 * too slow, a clock is far off, or links drop messages. Also return false for users' nodes, because
 * their timeouts are unknown. */
bool advice_write(const struct numbers *numbers, const struct cluster_state *cluster, char *text,
                  size_t size);

#endif
