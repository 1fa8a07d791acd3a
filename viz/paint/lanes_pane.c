/* viz/paint/lanes_pane.c - the space-time diagram, newest row last. A click on a row shows that
 * moment of the recording. */
#include "viz/paint/paint.h"
#include "viz/paint/space_time_cells.h"

#include <string.h>

enum { TIME_WIDTH = 11, SENTENCE = 34, LANE_MIN = 2, LANE_MAX_WIDTH = 10 };

/* The range of visible lanes, and their width. If not all lanes fit, the lanes around the selected
 * peer are shown. */
struct visible_lanes {
    uint32_t first, count;
    int width;
};

static struct visible_lanes visible_lanes(const struct area *area, const struct model *model,
                                          uint32_t selected)
{
    uint32_t room = (uint32_t)MAX_OF(area->columns - TIME_WIDTH - SENTENCE, LANE_MIN);
    uint32_t count = MIN_OF(model->cluster.peers, room / LANE_MIN);
    uint32_t width = MIN_OF(room / MAX_OF(count, 1), (uint32_t)LANE_MAX_WIDTH);
    return (struct visible_lanes){ .first = first_visible(selected, count, model->cluster.peers),
                                   .count = count,
                                   .width = (int)MIN_OF(
                                       width, LANE_CELLS_MAX / MAX_OF(model->cluster.peers, 1u)) };
}

/* Draw the numbers of the peers, and a legend. If the lanes are narrow, draw only the last
 * digit. */
static void paint_lane_titles(const struct area *area, const struct model *model,
                              const struct visible_lanes *lanes)
{
    for (uint32_t i = 0; i < lanes->count; i++) {
        uint32_t id = lanes->first + i;
        int x = TIME_WIDTH + lane_column(i + 1, lanes->width);
        if (lanes->width == LANE_MIN) put_text(area, 0, x, peer_ink(model, id), "%u", id % 10);
        else put_text(area, 0, x - (id > 9), peer_ink(model, id), "%u", id);
        put_hit(area, 0, x - 1, 1, lanes->width, (struct hit){ HIT_PEER, id, 0 });
    }
    int x = TIME_WIDTH + (int)lanes->count * lanes->width + 1;
    x = put_symbol(area, 0, x, INK_PLAIN, GLYPH_LANE_FROM, "sent");
    x = put_symbol(area, 0, x, INK_PLAIN, GLYPH_LANE_RIGHT, "arrived");
    x = put_symbol(area, 0, x, INK_DEAD, GLYPH_LINK_CUT, "lost");
    put_symbol(area, 0, x, INK_PLAIN, GLYPH_LANE_MARK, "event");
    if (lanes->count < model->cluster.peers)
        put_text(area, 0, 1, INK_QUIET, "%u..%u", lanes->first, lanes->first + lanes->count - 1);
}

/* Add the fields that the receiver of an append request checks [R §5.3]. */
static void add_append_fields(struct out *out, const struct trace_event *event)
{
    struct message_event message;
    if (!message_event_decode(event, &message) || message.kind != MESSAGE_APPEND_REQUEST) return;
    if (message.event != TRACE_SENT && message.event != TRACE_RECEIVED) return;
    out_add(out, " (prev %llu term %llu", U(message.prev_index), U(message.prev_term));
    if (message.event == TRACE_SENT) out_add(out, ", commit %llu", U(message.detail));
    out_add(out, ")");
}

/* Return true if the filter or the f key hides a row. Client operations stay visible after a
 * violation, because they may explain it. */
static bool is_hidden(const struct space_time_row *row, const struct model *model,
                      const struct view *view)
{
    struct message_event message;
    char text[256];
    if (view->filter[0] != L'\0') {
        space_time_text(row, text, sizeof(text));
        return !text_matches(text, view->filter);
    }
    if (trace_is_operation(row->event.kind) && model->cluster.page.violations > 0) return false;
    bool is_append =
        message_event_decode(&row->event, &message) && message.kind == MESSAGE_APPEND_REQUEST;
    return view->hide_routine && (is_append || space_time_is_routine(row));
}

static void paint_row(const struct area *area, int y, const struct model *model,
                      const struct space_time_row *row, uint64_t time_before_ns,
                      const struct visible_lanes *lanes)
{
    struct lane_cell cells[LANE_CELLS_MAX];
    char text[256], time[32];
    if (row->first_ns / NS_PER_MS != time_before_ns / NS_PER_MS)
        put_text(area, y, 1, INK_QUIET, "%s", text_time(row->first_ns, time));
    space_time_cells(row, model->cluster.peers, lanes->width, cells);
    int columns = (int)lanes->count * lanes->width, skip = (int)(lanes->first - 1) * lanes->width;
    for (int x = 0; x < columns; x++)
        if (cells[skip + x].glyph != GLYPH_COUNT)
            put_glyph(area, y, TIME_WIDTH + x, cells[skip + x].ink, cells[skip + x].glyph);
    space_time_text(row, text, sizeof(text));
    add_append_fields(&(struct out){ text, sizeof(text), strlen(text) }, &row->event);
    int x = TIME_WIDTH + columns + 1, room = area->columns - x;
    text_shorten(text, (size_t)MAX_OF(room, 0));
    bool is_quiet = space_time_is_routine(row) && !trace_is_operation(row->event.kind);
    enum ink ink = is_quiet ? INK_QUIET : space_time_ink(row);
    if ((int)strlen(text) > room && room > 1) {
        put_glyph(area, y, area->columns - 1, INK_QUIET, GLYPH_MORE_RIGHT);
        text[room - 1] = '\0';
    }
    put_text(area, y, x, ink, "%s", text);
    put_hit(area, y, 0, 1, area->columns, (struct hit){ HIT_MOMENT, row->position, 0 });
}

void paint_space_time(const struct area *area, const struct model *model, const struct view *view)
{
    const struct space_time *diagram = &model->space_time;
    const struct space_time_row *shown[SPACE_TIME_ROWS];
    uint64_t oldest = diagram->rows > SPACE_TIME_ROWS ? diagram->rows - SPACE_TIME_ROWS : 0;
    uint32_t count = 0, skip = view->scroll_offset;
    int rows = area->rows - 1;
    struct visible_lanes lanes = visible_lanes(area, model, view->selected);
    paint_lane_titles(area, model, &lanes);
    for (uint64_t at = diagram->rows; at > oldest && (int)count < rows; at--) {
        const struct space_time_row *row = &diagram->row[(at - 1) % SPACE_TIME_ROWS];
        if (is_hidden(row, model, view)) continue;
        if (skip > 0) skip--;
        else shown[count++] = row;
    }
    if (count == 0)
        put_text(area, 1, 1, INK_QUIET, "%s",
                 diagram->rows == 0         ? "nothing has happened yet"
                 : view->filter[0] != L'\0' ? "no recent event matches the filter; Esc clears it"
                                            : "only routine events; press f to show them");
    else if (view->hide_routine && view->filter[0] == L'\0' && oldest > 0 && (int)count < rows)
        put_text(area, 1 + (int)count, 1, INK_QUIET,
                 "routine events are hidden; press f to show them");
    for (uint32_t i = 0; i < count; i++) {
        const struct space_time_row *row = shown[count - 1 - i];
        uint64_t before_ns = i == 0 ? UINT64_MAX : shown[count - i]->first_ns;
        if (trace_is_operation(row->event.kind) && lanes.count == model->cluster.peers)
            put_text(area, 0, TIME_WIDTH + 1 - (int)strlen("clients"), INK_QUIET, "clients");
        paint_row(area, 1 + (int)i, model, row, before_ns, &lanes);
    }
}
