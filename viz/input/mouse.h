/* viz/input/mouse.h - handles mouse clicks.
 * Leaves recording what is at each position to viz/paint/paint.h, and reading the mouse to
 *        viz/loop.c. */
#ifndef VIZ_INPUT_MOUSE_H
#define VIZ_INPUT_MOUSE_H

#include "viz/paint/paint.h"

/* Handle a click on a mouse target. */
void mouse_click(struct view *view, const struct model *model, const struct hit *hit,
                 bool is_double_click);

#endif
