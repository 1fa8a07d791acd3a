/* viz/page_saver.h - executes `save FILE.html`. Painting a web page takes seconds, so a child
 * process does it while the dashboard keeps running.
 * Leaves the page to viz/export/web/web_page.h. */
#ifndef VIZ_PAGE_SAVER_H
#define VIZ_PAGE_SAVER_H

#include "viz/view/view.h"

#include <stdio.h>

/* Start to save the page that the view asks for, or report the result of the previous one. Call it
 * once per frame. It does not block. */
void page_saver_step(struct view *view, struct recording *recording);
/* Wait until all requested pages are saved. Call this before quitting. The screen is no longer
 * drawn, so failures are printed to `errors`. */
void page_saver_finish(struct view *view, struct recording *recording, FILE *errors);

#endif
