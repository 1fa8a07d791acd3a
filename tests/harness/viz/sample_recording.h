/* tests/harness/viz/sample_recording.h - a recording of a simulated five-peer cluster. */
#ifndef TESTS_HARNESS_VIZ_SAMPLE_RECORDING_H
#define TESTS_HARNESS_VIZ_SAMPLE_RECORDING_H

#include "replay/record/recording.h"

/* Return the same recording each time. The caller frees it. For the limits, see recording_new. */
struct recording *sample_recording(uint64_t max_bytes, uint64_t max_ns);

#endif
