/* viz/export/web/web_operations.h - lists the client operations that a web page shows if the
 * history is not linearizable.
 * Owns   the choice of operations: those that contradict each other, and the ones on the same key
 *        just before and after them.
 * Leaves placing their bars on the time axis to viz/export/web/web_page.js. */
#ifndef VIZ_EXPORT_WEB_WEB_OPERATIONS_H
#define VIZ_EXPORT_WEB_WEB_OPERATIONS_H

#include "replay/record/recording.h"

/* Write one HTML list item for each operation, in the order of their calls. Write nothing if no
 * operations conflict. */
void web_operations_write(FILE *file, const struct recording *recording);

#endif
