/* viz/export/cast.h - writes a recording as an asciicast (version 2), the format that asciinema and
 * other terminal players use. Each election and each fault gets a marker.
 * Leaves the frames to viz/export/frames.h. */
#ifndef VIZ_EXPORT_CAST_H
#define VIZ_EXPORT_CAST_H

#include "viz/export/selection.h"

/* Write recordings, one after the other, to `path`, or to standard output for "-". `selection` is
 * set to the events that the file shows. Return ERR_INPUT if the file cannot be created, or
 * ERR_SYSTEM if writing fails. */
[[nodiscard]] err_t cast_write(const char *path, struct recording *const *recordings, size_t count,
                               struct selection *selection);

#endif
