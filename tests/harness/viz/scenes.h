/* tests/harness/viz/scenes.h - sample clusters for the dashboard's tests: models without shared
 * memory.
 * Free each model with free(). state_derive fills in its derived members. */
#ifndef TESTS_HARNESS_VIZ_SCENES_H
#define TESTS_HARNESS_VIZ_SCENES_H

#include "replay/model/model.h"

struct model *scene_led_by(uint32_t leader, uint32_t peers);
struct model *scene_fresh(void);
struct model *scene_candidate(void);
struct model *scene_split_vote(void);
struct model *scene_steady(void);
struct model *scene_figure_7(void); /* Figure 7 of the Raft paper */
struct model *scene_faults(void);
struct model *scene_isolated(void);
struct model *scene_partition(void); /* the cluster is partitioned into 1 2 | 3 4 5 */
struct model *scene_snapshots(void);
struct model *scene_timeline(void);
struct model *scene_flight(void);
struct model *scene_manual(void);
struct model *scene_messages_in_flight(void);
/* There is a message in the middle of each link. The message from 1 to 2 contains 12 entries, and
 * the message from 5 to 4 contains 54. */
struct model *scene_crowded(void);
struct model *scene_three(void);
struct model *scene_seven(void);
struct model *scene_busy(void);
struct model *scene_stale_leader(void);
struct model *scene_unsafe(void);
struct model *scene_failed(void);
struct model *scene_single(void);
struct model *scene_nine(void);
struct model *scene_many(void);

#endif
