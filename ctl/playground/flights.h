/* ctl/playground/flights.h - where each message is, and how fast the playground's clock runs.
 *
 * A message takes 10 ms and an election timeout 2 s, so no single speed shows both. Drawing
 * messages more slowly than they travel would show an effect before its cause. So each message is
 * drawn where it really is, and the clock slows down while any is on its way. Heartbeats slow it
 * down less. */
#ifndef CTL_PLAYGROUND_FLIGHTS_H
#define CTL_PLAYGROUND_FLIGHTS_H

#include "replay/record/recording.h"
#include <jansson.h>

struct flights;

/* List the messages of a simulated run. */
struct flights *flights_new(const struct recording *recording);
/* `flights` may be NULL. */
void flights_free(struct flights *flights);
/* Return the cluster time after playing for `real_ns` from `time_ns`. */
uint64_t flights_advance(const struct flights *flights, uint64_t time_ns, double real_ns);
/* Return the rate for recording_advance() at which a client's request and its answer together take
 * as long as one message. */
uint64_t flights_client_rate_ppm(const struct flights *flights);
/* Return a new array of the messages on their way. Each has the members of web_state_message, its
 * `fields`, its `progress` from 0 to 1, the flags isReply, isRoutine and isLost, and perhaps the
 * command that would `drop` it. */
json_t *flights_json(const struct flights *flights, uint64_t time_ns);

#endif
