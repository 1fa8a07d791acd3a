/* viz/paint/panes/space_time_cells.c - draws the lanes first, then an arrow or marks on top of
 * them. */
#include "viz/paint/panes/space_time_cells.h"

int lane_column(uint32_t peer, int width)
{
    return (int)(peer - 1) * width + width / 2;
}

enum ink space_time_ink(const struct space_time_row *row)
{
    uint32_t kind = row->event.kind;
    struct message_event message;
    if (message_event_decode(&row->event, &message))
        return kind == TRACE_SENT || kind == TRACE_RECEIVED ? ink_of_message(&message) : INK_DEAD;
    return ink_of_event(kind);
}

struct lane_cell lane_cell(enum lane lane)
{
    static const struct lane_cell cells[] = {
        [LANE_DEAD] = { GLYPH_COUNT, INK_PLAIN },
        [LANE_FOLLOWER] = { GLYPH_LANE, INK_QUIET },
        [LANE_PRE_CANDIDATE] = { GLYPH_LANE_PRE_CANDIDATE, INK_ELECTION },
        [LANE_CANDIDATE] = { GLYPH_LANE_CANDIDATE, INK_CANDIDATE },
        [LANE_LEADER] = { GLYPH_LANE_LEADER, INK_LEADER },
        [LANE_PAUSED] = { GLYPH_LANE_PAUSED, INK_PAUSED },
    };
    return cells[MIN_OF(lane, COUNT(cells) - 1u)];
}

/* Draw an arrow from column to column. The arrow of a lost message ends just before the
 * receiver. */
static void draw_arrow(int from, int to, bool received, int width, enum ink ink,
                       struct lane_cell *cells)
{
    int step = from < to ? 1 : -1;
    int end = received || width < 2 ? to : to - step;
    for (int x = from + step; x != end; x += step)
        if (cells[x].glyph == GLYPH_COUNT) cells[x] = (struct lane_cell){ GLYPH_LANE_ARROW, ink };
        else if (cells[x].glyph != GLYPH_LANE_ARROW && cells[x].glyph != GLYPH_LINK_CUT)
            cells[x] = (struct lane_cell){ GLYPH_LANE_CROSS, ink };
    cells[from] = (struct lane_cell){ GLYPH_LANE_FROM, ink };
    enum glyph head = step > 0 ? GLYPH_LANE_RIGHT : GLYPH_LANE_LEFT;
    cells[end] = (struct lane_cell){ received ? head : GLYPH_LINK_CUT, ink };
}

static void draw_arrows(const struct message_event *message, peer_set receivers, int width,
                        enum ink ink, struct lane_cell *cells)
{
    for (uint32_t to = 1; to <= PEER_MAX; to++)
        if (peer_in(receivers, to) && to != message->from)
            draw_arrow(lane_column(message->from, width), lane_column(to, width),
                       message->event == TRACE_RECEIVED, width, ink, cells);
}

static enum glyph mark_of(uint32_t kind)
{
    switch (kind) {
    case TRACE_BECAME_PRE_CANDIDATE:
    case TRACE_BECAME_CANDIDATE: return GLYPH_TIMELINE_ELECTION;
    case TRACE_KILLED:
    case TRACE_DIED: return GLYPH_TIMELINE_KILL;
    case TRACE_PAUSED: return GLYPH_TIMELINE_PAUSE;
    case TRACE_RESUMED:
    case TRACE_RESTARTED:
    case TRACE_STARTED: return GLYPH_TIMELINE_RESTART;
    case TRACE_PLAN_FAILED: return GLYPH_TIMELINE_PLAN_FAILED;
    case TRACE_UNSAFE: return GLYPH_TIMELINE_UNSAFE;
    default: return GLYPH_LANE_MARK;
    }
}

void space_time_cells(const struct space_time_row *row, uint32_t peers, int width, enum ink ink,
                      struct lane_cell *cells)
{
    struct message_event message;
    CHECK(width >= 1 && (int)peers * width <= LANE_CELLS_MAX);
    for (int x = 0; x < (int)peers * width; x++)
        cells[x] = (struct lane_cell){ GLYPH_COUNT, INK_PLAIN };
    for (uint32_t id = 1; id <= peers; id++) {
        cells[lane_column(id, width)] = lane_cell((enum lane)row->lanes[id]);
        if (peer_in(row->stale, id)) cells[lane_column(id, width)].ink = INK_STALE_LEADER;
    }
    if (message_event_decode(&row->event, &message)) {
        peer_set receivers = space_time_receivers(row) & peers_up_to(peers);
        if (message.from > peers) return;
        if (message.event == TRACE_SENT)
            cells[lane_column(message.from, width)] = (struct lane_cell){ GLYPH_LANE_FROM, ink };
        else draw_arrows(&message, receivers, width, ink, cells);
        return;
    }
    if (trace_is_operation(row->event.kind) && width >= 2) { /* the clients are in column 0 */
        uint32_t peer = row->event.self != 0 ? row->event.self : row->event.other;
        bool is_call = row->event.kind == TRACE_CALLED;
        if (peer < 1 || peer > peers)
            cells[0] = (struct lane_cell){ is_call ? GLYPH_LANE_FROM : GLYPH_LANE_LEFT, ink };
        else if (is_call) draw_arrow(0, lane_column(peer, width), true, width, ink, cells);
        else draw_arrow(lane_column(peer, width), 0, true, width, ink, cells);
        return;
    }
    peer_set marked = row->peers & ~peer_bit(0);
    if (row->event.self == 0) marked |= trace_others(&row->event);
    for (uint32_t id = 1; id <= peers; id++)
        if (peer_in(marked, id))
            cells[lane_column(id, width)] = (struct lane_cell){ mark_of(row->event.kind), ink };
}
