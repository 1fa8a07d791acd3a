/* viz/export/web/web_page.h - writes recordings as a self-contained web page with the frames of the
 * dashboard, the space-time diagram and controls.
 * Owns   the encoding of the frames in the page.
 * Leaves the frames to viz/export/frames.h, the diagram to viz/export/chart.h, and all interaction
 *        with the reader to viz/export/web/player.js and web_page.js.
 *
 * A page's terminal has its own encoding. An SVG image for each frame would need less code, but
 * makes a page many times larger, and has no light colors. */
#ifndef VIZ_EXPORT_WEB_WEB_PAGE_H
#define VIZ_EXPORT_WEB_WEB_PAGE_H

#include "viz/export/selection.h"

/* Write the page to `path`, or to standard output for "-". Recordings are shown one after another,
 * like the lessons of a session. `selection` is set to the events that the page shows. Return
 * ERR_INPUT if the file cannot be created, or ERR_SYSTEM if writing fails. */
err_t web_page_write(const char *path, struct recording *const *recordings, size_t count,
                     struct selection *selection);

#endif
