/* replay/model/replay.h - makes a model show any moment of a recording.
 * Leaves storing events to replay/record/recording.h, and navigation to viz/view/past.h. */
#ifndef REPLAY_MODEL_REPLAY_H
#define REPLAY_MODEL_REPLAY_H

#include "replay/model/model.h"

/* Create an empty model of the recorded cluster; free it with model_free. */
struct model *recording_model(const struct recording *recording);
/* Make `model` show the cluster just after an event. */
void recording_show(const struct recording *recording, uint64_t position, struct model *model);
/* Advance the model to cluster time `time_ns`, which must precede the next event. Only timers and
 * messages move. `rate_ppm` is the speed of playback. */
void recording_advance(struct model *model, uint64_t time_ns, uint64_t rate_ppm);

#endif
