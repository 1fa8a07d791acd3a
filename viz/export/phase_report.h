/* viz/export/phase_report.h - writes the table of a recording's phases as text or HTML. The table
 * shows how each fault has affected the commits.
 * Leaves the contents of the table to viz/paint/panes/phase_table.h. */
#ifndef VIZ_EXPORT_PHASE_REPORT_H
#define VIZ_EXPORT_PHASE_REPORT_H

#include "viz/export/selection.h"

/* Write the phases that overlap the selection to a text file; "-" is standard output. Return
 * ERR_INPUT or ERR_SYSTEM if the file cannot be written. */
[[nodiscard]] err_t phase_report_write(const char *path, const struct recording *recording,
                                       const struct selection *selection);
/* Write the same phases as an HTML table with a legend, or nothing if the run has no load. */
void phase_report_write_html(FILE *file, const struct recording *recording,
                             const struct selection *selection);

#endif
