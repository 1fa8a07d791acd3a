/* viz/input/mouse.c - turns a click into a selection or a key press. */
#include "viz/input/mouse.h"

#include "base/words/message_text.h"
#include "viz/input/keys.h"
#include "viz/input/menu_keys.h"
#include "viz/paint/frame/panes.h"
#include "viz/view/lesson_strip.h"
#include "viz/view/log_selection.h"
#include "viz/view/past.h"
#include "viz/view/pending_selection.h"
#include "viz/view/sliders.h"

/* Select a message's link, and show its fields. It may have arrived since the frame was drawn. */
static void click_message(struct view *view, const struct model *model, const struct hit *hit)
{
    const struct in_flight *in_flight = &model->cluster.in_flight;
    const struct hit link = { HIT_LINK, hit->a / HIT_SENDER, hit->a % HIT_SENDER };
    mouse_click(view, model, &link, false);

    uint32_t ended = (uint32_t)MIN_OF(in_flight->ended_count, IN_FLIGHT_ENDED);
    for (uint32_t i = 0; i < ended + MIN_OF(in_flight->count, IN_FLIGHT_MAX); i++) {
        const struct message_event *sent =
            i < ended ? &in_flight->ended[i].sent : &in_flight->transit[i - ended].sent;
        if (sent->from != link.a || sent->to != link.b || sent->sequence != hit->b) continue;

        char text[MESSAGE_MAX];
        int length = snprintf(text, sizeof(text), "%u > %u ", sent->from, sent->to);
        message_event_full_text(sent, text + length, sizeof(text) - (size_t)length);
        view_show_message(view, true, text);
    }
}

void mouse_click(struct view *view, const struct model *model, const struct hit *hit,
                 bool is_double_click)
{
    switch (hit->kind) {
    case HIT_KEY: keys_handle(view, model, false, (wint_t)hit->a); break;
    case HIT_FUNCTION_KEY: keys_handle(view, model, true, (wint_t)hit->a); break;
    case HIT_CHOICE: strip_choose(view, (uint32_t)hit->a); break;
    case HIT_LESSON: menu_keys_start(view, (uint32_t)hit->a); break;
    case HIT_PEER:
        view_select_peer(view, model, (uint32_t)hit->a);
        if (is_double_click) view_show_pane(view, PANE_PEER);
        break;
    case HIT_LINK:
        view_select_peer(view, model, (uint32_t)hit->a);
        if (hit->b <= model->cluster.slots && hit->b != view->selected)
            view->link_to = (uint32_t)hit->b;
        if (is_double_click) view_show_pane(view, PANE_LINKS);
        break;
    case HIT_MESSAGE: click_message(view, model, hit); break;
    case HIT_PANE:
        if (hit->a < PANE_COUNT) view_show_pane(view, (enum pane)hit->a);
        if (is_double_click) view->zoom = !view->zoom;
        break;
    case HIT_SLIDER:
        view->slider = MIN_OF((uint32_t)hit->a, SLIDER_COUNT - 1u);
        sliders_set(view, view->slider, (uint32_t)hit->b);
        break;
    case HIT_PENDING:
        view->pending_row = (uint32_t)MIN_OF(hit->a, UINT32_MAX);
        if (is_double_click) pending_deliver(view, model, view->outgoing, sizeof(view->outgoing));
        break;
    case HIT_ENTRY: log_selection_set(view, model, hit->a); break;
    case HIT_MOMENT:
        if (model->recording != NULL) past_show(view, model->recording, hit->a);
        break;
    }
}

void mouse_wheel(struct view *view, const struct model *model, enum pane pane, int rows)
{
    /* the help and the menu cover the panes */
    if (view->help || view->menu.selected != 0) {
        keys_handle(view, model, true, rows < 0 ? KEY_UP : KEY_DOWN);
        return;
    }
    if (pane == PANE_COUNT) return;

    const struct pane_row *row = &pane_rows[pane];
    if (row->move_selection == NULL) view_scroll(view, pane, rows);
    else if (row->move_selection != view_move_peer) row->move_selection(view, model, rows);
}
