/* fault/expect/false_setting.h - finds a setting that the nodes have confirmed, and that their
 * messages contradict.
 *
 * An adapter can confirm `pre-vote off` while its library uses pre-votes. The plan then tests
 * another story than it tells, so neither a pass nor a failed line says anything about the library.
 *
 * Leaves what a node confirms to base/raft/steering.h. */
#ifndef FAULT_EXPECT_FALSE_SETTING_H
#define FAULT_EXPECT_FALSE_SETTING_H

#include "fault/expect/expect_view.h"

/* Look at all messages so far. Return true after describing a contradiction. `prompted` has the
 * peers whose election timers may have expired, even if they are stopped. */
bool false_setting_find(const struct expect_view *view, const struct settings *settings,
                        peer_set prompted, struct out *out);

#endif
