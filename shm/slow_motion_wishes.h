/* shm/slow_motion_wishes.h - what the dashboard of `ringside up` asks of automatic slow motion
 * (cluster/live/slow_motion.h).
 *
 * The dashboard never writes to the cluster's region, and the control socket cannot tell it from a
 * script or from `ringside watch`, which must not slow anything down. So `up` shares this small
 * mapping with the one dashboard that it forks. Only the dashboard writes it while it runs. */
#ifndef SHM_SLOW_MOTION_WISHES_H
#define SHM_SLOW_MOTION_WISHES_H

#include <stdatomic.h>
#include <stdbool.h>

struct slow_motion_wishes {
    atomic_bool is_on;
    /* The number of writes that the user has typed. The dashboard increases it before it sends a
     * write, so that the clock is already slow when the leader appends the entry. */
    atomic_uint writes;
};

#endif
