/* shm/slow_motion_wishes.h - what the dashboard of `up` or `learn` asks of automatic slow motion
 * (cluster/live/control/slow_motion.h).
 *
 * The dashboard never writes to the cluster's region, and the control socket cannot tell it from a
 * script or from `ringside watch`, which must not slow anything down. So `up` shares this small
 * mapping with the one dashboard that it forks. */
#ifndef SHM_SLOW_MOTION_WISHES_H
#define SHM_SLOW_MOTION_WISHES_H

#include "base/events/trace_event.h"

#include <stdatomic.h>

struct slow_motion_wishes {
    atomic_bool is_on;
    atomic_int dashboard; /* its process ID; requests of other processes are not slowed */
    /* The number of writes and other requests to the peers that the user has typed. The dashboard
     * increases it before it sends one, so that the clock is already slow when the peer acts. */
    atomic_uint requests;
};

/* Return true if the event is a change that slow motion shows. A follower's append, its first
 * contact with a leader, a late vote and a commit are not, because they end an exchange of
 * messages. */
static inline bool slow_motion_shows(const struct trace_event *event)
{
    bool ends_exchange = event->kind == TRACE_APPENDED || event->kind == TRACE_LEADER_KNOWN ||
                         event->kind == TRACE_VOTE_LATE;
    if (ends_exchange) return false;

    enum topic topic = trace_topic(event->kind);
    bool is_about_election = topic == TOPIC_VOTE || topic == TOPIC_TERM || topic == TOPIC_LEAD;
    bool is_about_log = topic == TOPIC_APPEND || topic == TOPIC_MEMBER || topic == TOPIC_SNAPSHOT;
    return is_about_election || is_about_log;
}

#endif
