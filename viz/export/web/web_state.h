/* viz/export/web/web_state.h - describes the cluster in a frame as JSON, from which the web page
 * draws a large picture for lessons, projectors and phones.
 * Leaves the drawing to viz/export/web/web_picture.js. */
#ifndef VIZ_EXPORT_WEB_WEB_STATE_H
#define VIZ_EXPORT_WEB_WEB_STATE_H

#include "base/words/violation_text.h"
#include "viz/view/view.h"
#include <jansson.h>

enum { WEB_TIMER_STEPS = 20 }; /* of a full election timer; coarse timers compress well */

/* Return the state as a new object.
 * The logs include `named_index`, unless it is 0. */
json_t *web_state_json(const struct model *model, const struct view *view, uint64_t named_index);
/* Return the words for a failure. If a bug of the museum has stopped a peer, they name the rule
 * that it has broken, and not the line of Ringside's source that has noticed it. */
struct web_failure {
    const char *title;
    struct violation_text words;
};
struct web_failure web_state_failure(const struct violation *violation, bool is_of_museum);
/* Return a message as a new object, with the members from, to, text and kind. */
json_t *web_state_message(const struct message_event *message);
/* Append one such message for each link on which a plan holds messages. It has `isHeld`. */
void web_state_add_held(json_t *messages, const struct cluster_state *cluster);
/* Return the `title`, and the `steps` from number `first` on, as a new object. */
json_t *web_state_explanation(const struct recording *recording,
                              const struct explanation *explanation, uint32_t first);
/* Return the texts and the choices of a lesson's page as a new object. */
json_t *web_state_page(const struct lesson_page *page);

#endif
