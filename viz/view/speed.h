/* viz/view/speed.h - the cluster clock and playback speeds that the dashboard offers. */
#ifndef VIZ_VIEW_SPEED_H
#define VIZ_VIEW_SPEED_H

#include "replay/record/recording.h"

/* Return the next faster or slower rate in the sequence 1, 2, 5, 10 ... */
uint64_t speed_next(uint64_t rate_ppm, bool faster);
/* Return the initial speed of playback, at which elections are easy to follow. */
uint64_t speed_of_playback(const struct recording *recording);

#endif
