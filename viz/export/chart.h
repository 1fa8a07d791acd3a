/* viz/export/chart.h - writes the space-time diagram of a cluster to a file: as text, as SVG, as a
 * log for ShiViz, or as JSON for Perfetto and chrome://tracing.
 * Owns   the table of formats, and the messages that are in flight.
 * Leaves the state of peers to replay/record/apply_event.h, and rows to replay/model/space_time.h.
 * Always - memory is bounded: each event is written as soon as possible
 *        - the file keeps the order of the events. Pass them in causal order
 *          (shm/trace_merge.h). */
#ifndef VIZ_EXPORT_CHART_H
#define VIZ_EXPORT_CHART_H

#include "viz/export/selection.h"

#define CHART_FORMATS "text, svg, shiviz or chrome"
struct chart;

/* Return the name of a format, or NULL after the last one. */
const char *chart_format_name(size_t index);
/* Check the format without creating a file. The arguments are the same as for chart_open. */
err_t chart_check(const char *path, const char *format);
/* Return true if the format is a drawing (SVG), which can be written only after the last event. The
 * format must be one of CHART_FORMATS. */
bool chart_is_drawing(const char *path, const char *format);
/* Create a file at `path`, or use standard output for "-". `format` is one of CHART_FORMATS, or
 * NULL to choose by the path's suffix (.svg, .shiviz, .json; otherwise text). Return ERR_INPUT if
 * the format is unknown or the file cannot be created. */
err_t chart_open(const char *path, const char *format, const struct recording_header *header,
                 const struct selection *selection, struct chart **chart);
/* Write a recording as SVG to an open file, then close the file. Return the same errors as
 * chart_close. */
err_t chart_draw(FILE *file, const struct recording *recording, const struct selection *selection);
/* Add an event. The diagram shows it if it is selected. */
void chart_event(struct chart *chart, const struct trace_event *event);
/* Write the remaining data and free the chart. On ERR_SYSTEM, the file is incomplete and
 * err_context() gives the reason. */
[[nodiscard]] err_t chart_close(struct chart *chart);
/* Add all events of a recording, and mark the causal chain of its failure. Call this directly after
 * chart_open. */
void chart_recording(struct chart *chart, const struct recording *recording);

#endif
