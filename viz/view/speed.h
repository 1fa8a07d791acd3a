/* viz/view/speed.h - the speeds of the cluster clock and of playback that the dashboard offers. */
#ifndef VIZ_VIEW_SPEED_H
#define VIZ_VIEW_SPEED_H

#include "viz/model/recording.h"

/* Return the next faster or slower rate of the series 1, 2, 5, 10 ... */
uint64_t speed_next(uint64_t rate_ppm, bool faster);
/* Return the initial speed of playback, at which elections are easy to follow. */
uint64_t speed_of_playback(const struct recording *recording);

#endif
