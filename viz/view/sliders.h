/* viz/view/sliders.h - sliders that increase or decrease a fault on the selected peers or links.
 * Owns   the sliders, their values, the current value for a selection, and the command that sets a
 *        value.
 * Leaves drawing to viz/paint/panes/faults_pane.c, and the selection to viz/view/view.h. A slider
 *        for links acts on the selected link. If there is none, it acts on all links of the marked
 *        peers or, if none are marked, on all links. A slider for peers acts on the marked peers
 *        or, if none are marked, on the selected one. */
#ifndef VIZ_VIEW_SLIDERS_H
#define VIZ_VIEW_SLIDERS_H

#include "viz/view/view.h"

/* Each row gives a slider's name, verb and title, whether it acts on links, and its values. */
#define SLIDER_LIST(X)                                                                             \
    X(LOSS, "drop", "drop rate", true, PERCENTS)                                                   \
    X(DELAY, "delay", "delay", true, TIMES)                                                        \
    X(DUP, "dup", "duplicate", true, PERCENTS)                                                     \
    X(REORDER, "reorder", "reorder", true, PERCENTS)                                               \
    X(CORRUPT, "corrupt", "corrupt", true, PERCENTS)                                               \
    X(SLOW_DISK, "slow-disk", "slow disk", false, TIMES)                                           \
    X(SKEW, "skew", "clock skew", false, SKEWS)
#define SLIDER_ENUM(name, ...) SLIDER_##name,
enum slider { SLIDER_LIST(SLIDER_ENUM) SLIDER_COUNT };
#undef SLIDER_ENUM

const char *slider_title(enum slider slider);
uint32_t slider_steps(enum slider slider);
/* Return the value of a step in the command's syntax: "5%", "10ms", "-20%". */
const char *slider_value_text(enum slider slider, uint32_t step);
/* Return the step nearest to the current value. If the value differs between targets, use the most
 * severe fault. *exact is true if all targets have exactly this value. */
uint32_t slider_step(enum slider slider, const struct model *model, const struct view *view,
                     bool *exact);
/* Write the current value. If the targets have different faults, write the most severe one,
 * prefixed with ~. */
void slider_current_text(enum slider slider, const struct model *model, const struct view *view,
                         char text[32]);
/* If only some of the targets have the fault, describe them ("only 4 > 1", "only 3 links") and
 * return true. If their values differ, name the worst one ("worst on 5 > 4") and return true. */
bool slider_scope(enum slider slider, const struct model *model, const struct view *view,
                  char text[32]);
/* Return the step at which the fault is off. */
uint32_t slider_zero(enum slider slider);
/* Describe the targets: "all links", "2 > 3", "links of 2 4" or "peer 2". */
void slider_target(enum slider slider, const struct view *view, char *text, size_t size);

/* Select the slider `rows` below the selected one. */
void sliders_move(struct view *view, const struct model *model, int rows);
/* Increase or decrease the selected fault by one step. */
void sliders_change(struct view *view, const struct model *model, bool more);
void sliders_set(struct view *view, uint32_t slider, uint32_t step);
/* If peers other than the targets have the fault, write it as in "200ms on 4" and return true. */
bool slider_describe_others(enum slider slider, const struct model *model, const struct view *view,
                            struct out *out);

#endif
