/* viz/input/save.h - the dashboard's command `save`, which the key R also sends. */
#ifndef VIZ_INPUT_SAVE_H
#define VIZ_INPUT_SAVE_H

#include "viz/view/view.h"

/* Execute the outgoing `save` or `save FILE`, and show the result. FILE.html is a web page,
 * FILE.plan a plan, and any other name a recording with a plan beside it. No file is replaced,
 * except the recording that was saved last. */
void save_execute(struct view *view, const struct model *model, const struct viz_options *options);

#endif
