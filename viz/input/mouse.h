/* viz/input/mouse.h - what mouse clicks do.
 * Leaves the targets to viz/paint/paint.h, and reading the mouse to viz/loop.c. */
#ifndef VIZ_INPUT_MOUSE_H
#define VIZ_INPUT_MOUSE_H

#include "viz/paint/paint.h"

/* Handle a click. `twice` is true for a double click. */
void mouse_click(struct view *view, const struct model *model, const struct hit *hit, bool twice);

#endif
