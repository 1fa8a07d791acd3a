/* viz/input/mouse.h - handles mouse clicks and the wheel.
 * Leaves recording what is at each position to viz/paint/paint.h, and reading the mouse to
 *        viz/loop.c. */
#ifndef VIZ_INPUT_MOUSE_H
#define VIZ_INPUT_MOUSE_H

#include "viz/paint/paint.h"

/* Handle a click on a mouse target. */
void mouse_click(struct view *view, const struct model *model, const struct hit *hit,
                 bool is_double_click);
/* Scroll `pane`, which is under the pointer, down by `rows` (1 or -1). `pane` is PANE_COUNT if the
 * pointer is elsewhere. The selected peer never changes, because the next key might kill it. */
void mouse_wheel(struct view *view, const struct model *model, enum pane pane, int rows);

#endif
