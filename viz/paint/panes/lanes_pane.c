/* viz/paint/panes/lanes_pane.c - the space-time diagram, newest row last. A message that arrives
 * promptly has only one row. A click on a row shows that moment of the recording.
 *
 * The lanes have a row for each event. On a time scale, all replies to a heartbeat would share
 * one row, followed by many empty ones. */
#include "viz/paint/panes/lane_text.h"
#include "viz/paint/panes/space_time_cells.h"
#include "viz/view/filter.h"

#include "base/events/operation_event.h"
#include "viz/paint/bar.h"
#include <string.h>

enum { TIME_WIDTH = 11, ROOMY_SENTENCE = 48, LANE_MIN = 2, LANE_ROOMY = 10 };
enum { FULL_SENTENCE = 66, LANE_WIDEST = 24 }; /* only a full sentence lets lanes exceed roomy */
enum { GLOSSARY_ROWS = 18 /* a lower pane has no glossary */ };
enum { LEGEND_ROWS = 10 /* a lower pane has no row for a legend */ };
enum { LOAD_PER_S = 10, OLD_STORY_S = 10 };

/* The range of visible lanes, and their width. If not all lanes fit, the lanes around the selected
 * peer are shown. */
struct visible_lanes {
    uint32_t first, count;
    int width;
};

static struct visible_lanes visible_lanes(const struct area *area, const struct model *model,
                                          const struct view *view)
{
    uint32_t room = (uint32_t)MAX_OF(area->columns - TIME_WIDTH - NARROW_SENTENCE, LANE_MIN);
    uint32_t count = MIN_OF(model->cluster.slots, room / LANE_MIN);
    uint32_t spare = (uint32_t)MAX_OF(area->columns - TIME_WIDTH - ROOMY_SENTENCE, 0);
    /* lanes shrink to twice their minimum width before the text does */
    room = MIN_OF(room, MAX_OF(spare, 2 * LANE_MIN * count));

    uint32_t width = MIN_OF(room / MAX_OF(count, 1), (uint32_t)LANE_ROOMY);
    /* a zoomed pane has longer sentences */
    int unused =
        area->options.shows_details ? 0 : MAX_OF(area->columns - TIME_WIDTH - FULL_SENTENCE, 0);
    width = MAX_OF(width, MIN_OF((uint32_t)unused / MAX_OF(count, 1), (uint32_t)LANE_WIDEST));
    return (struct visible_lanes){
        .first = first_visible(view->selected, count, model->cluster.slots),
        .count = count,
        .width = (int)MIN_OF(width, LANE_CELLS_MAX / MAX_OF(model->cluster.slots, 1u))
    };
}

static int text_column(const struct visible_lanes *lanes)
{
    return TIME_WIDTH + (int)lanes->count * lanes->width + 1;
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

    int x = text_column(lanes);
    if (model->chain.count > 0) x = put_symbol(area, 0, x, INK_BAD, GLYPH_CHAIN, "chain");
    x = put_symbol(area, 0, x, INK_PLAIN, GLYPH_LANE_FROM, "sent");
    x = put_symbol(area, 0, x, INK_PLAIN, GLYPH_LANE_RIGHT, "arrived");
    x = put_symbol(area, 0, x, INK_PLAIN, GLYPH_LINK_CUT, "lost");
    x = put_symbol(area, 0, x, INK_PLAIN, GLYPH_LANE_MARK, "event");

    int title = area->columns - 1 - (int)strlen("flight time");
    if (!area->options.shows_details && title >= x)
        put_text(area, 0, title, INK_TITLE, "flight time");
    if (lanes->count < model->cluster.slots)
        put_text(area, 0, 1, INK_QUIET, "%u..%u", lanes->first, lanes->first + lanes->count - 1);
}

/* Next to another pane, scrolling heartbeats would distract. */
static bool hides_routine(const struct view *view)
{
    return view->hide_routine || view->pane != PANE_LANES;
}

/* Return true if only the newest rows may be routine, so that rare events stay visible. */
static bool limits_routine(const struct model *model, const struct view *view)
{
    if (!view_has_live_lanes(view, model) || view->shows_all_lanes) return false;

    bool is_filtered = view->hide_routine || view->filter[0] != L'\0';
    bool shows_chain = model->chain.count > 0;
    return !is_filtered && !shows_chain;
}

/* The commit rate falls to zero while the clock is stopped. */
static bool is_under_load(const struct model *model)
{
    if (model->commits_per_s >= (double)LOAD_PER_S) return true;

    bool is_stopped = !model->past && model->cluster.clock.rate_ppm == 0;
    return is_stopped && model->cluster.page.load_on;
}

static bool matches_filter(const struct space_time_row *row, const wchar_t *filter)
{
    char text[256];
    struct filtered_row filtered = { text, row->event.kind, row->peers, trace_others(&row->event) };
    struct spans spans = { 0 };
    space_time_describe(&spans, row, true, NULL);
    spans_text(&spans, SPAN_ALL, text, sizeof(text));

    if (row->event.kind == TRACE_SENT) {
        filtered.reporters = peer_bit(row->event.self);
        filtered.others = space_time_receivers(row);
    }
    return filter_matches(filter, &filtered);
}

/* Return true if the filter or the f key hides a row. The f key never hides the causal chain of a
 * violation. It hides client operations only if they belong to a load, or if there is a causal
 * chain. */
static bool is_hidden(const struct space_time_row *row, const struct model *model,
                      const struct view *view, bool is_old)
{
    if (view->filter[0] != L'\0') return !matches_filter(row, view->filter);
    if (chain_contains(&model->chain, &row->event, row->peers)) return false;
    if (!hides_routine(view) && !is_old) return false;
    if (space_time_is_replication(row)) return true;

    bool is_from_load = is_under_load(model) && !operation_event_is_users_write(&row->event);
    bool hides_clients = model->chain.count > 0 || is_from_load;
    return hides_clients && space_time_is_routine(row);
}

static void paint_lanes(const struct area *area, int y, const struct model *model,
                        const struct space_time_row *row, enum ink ink,
                        const struct visible_lanes *lanes)
{
    struct lane_cell cells[LANE_CELLS_MAX];
    space_time_cells(row, model->cluster.slots, lanes->width, ink, cells);
    struct message_event message;
    bool is_vote_request = row->event.kind == TRACE_RECEIVED &&
                           message_event_decode(&row->event, &message) &&
                           message.kind == MESSAGE_VOTE_REQUEST;

    if (is_vote_request && message.from <= model->cluster.slots)
        /* an earlier row has the mark for "sent" */
        cells[lane_column(message.from, lanes->width)] =
            lane_cell((enum lane)row->lanes[message.from]);

    int columns = (int)lanes->count * lanes->width, skip = (int)(lanes->first - 1) * lanes->width;
    for (int x = 0; x < columns; x++)
        if (cells[skip + x].glyph != GLYPH_COUNT)
            put_glyph(area, y, TIME_WIDTH + x, cells[skip + x].ink, cells[skip + x].glyph);
}

static bool decode_loss(const struct space_time_row *row, struct message_event *message)
{
    return message_event_decode(&row->event, message) && message->event != TRACE_SENT &&
           message->event != TRACE_RECEIVED;
}

/* Return true for a lost append request or reply. The leader's next request makes up for it. */
static bool is_routine_loss(const struct space_time_row *row)
{
    struct message_event message;
    return decode_loss(row, &message) && !row->is_cause &&
           (message.kind == MESSAGE_APPEND_REQUEST || message.kind == MESSAGE_APPEND_REPLY);
}

/* If a message has arrived, draw its flight time up to column `end`, but not before column x. */
static void paint_flight_time(const struct area *area, int y, int x, int end,
                              const struct trace_event *event)
{
    char text[32];
    if (lane_flight_time(event, text) && end - (int)strlen(text) > x)
        put_text(area, y, end - (int)strlen(text), INK_QUIET, "%s", text);
}

/* Draw a row, apart from its time. Return the number of screen rows that it takes. */
static int paint_row(const struct area *area, int y, const struct model *model,
                     const struct view *view, const struct shown_row *shown,
                     const struct visible_lanes *lanes)
{
    const struct space_time_row *row = &shown->row;
    char text[SENTENCE_MAX];
    int x = text_column(lanes), room = area->columns - x;
    int rows = lane_text(area, shown, model, view, room, text);
    bool is_in_chain = chain_contains(&model->chain, &row->event, row->peers);
    bool is_quiet = space_time_is_replication(row) || is_routine_loss(row);
    enum ink ink = is_quiet ? INK_QUIET : space_time_ink(row);
    struct space_time_row idle = { .stale = row->stale }; /* the same lanes without an event */
    const char *rest = text;

    memcpy(idle.lanes, row->lanes, sizeof(idle.lanes));
    if (lane_is_violation(row, model)) ink = INK_BAD;
    else if (is_in_chain && ink == INK_QUIET) ink = INK_PLAIN;
    else if (!is_in_chain && ink != INK_BAD && model->chain.count > 0 &&
             model_broken_rule(model) != FAILURE_NONE)
        ink = INK_QUIET; /* after a violation, only its causal chain stands out */

    for (int i = 0; i < rows; i++) {
        int indent = (i > 0) * WRAP_INDENT, length = (int)strlen(text);
        const char *part =
            rows > 1 ? text_wrap_next(&rest, (size_t)(room - indent), &length) : text;
        paint_lanes(area, y + i, model, i == 0 ? row : &idle, ink, lanes);
        if (is_in_chain) put_glyph(area, y + i, 0, INK_BAD, GLYPH_CHAIN);
        if (put_text(area, y + i, x + indent, ink, "%.*s", length, part) > area->columns)
            put_glyph(area, y + i, area->columns - 1, INK_QUIET, GLYPH_MORE_RIGHT);
    }

    if (!lane_is_shown_in_full(area, row, view))
        paint_flight_time(area, y, x + text_width(text), area->columns - 1, &row->event);
    put_hit(area, y, 0, rows, area->columns, (struct hit){ HIT_MOMENT, row->position, 0 });
    return rows;
}

enum { AGES = SPACE_TIME_ROWS + SPACE_TIME_KEPT, SHOWN_MAX = AGES + CHAIN_MAX };
/* The rows to draw, newest first. */
struct shown_rows {
    struct shown_row at[SHOWN_MAX];
    int count;
    int fresh;  /* if older rows omit routine events, the number of newest rows that don't; or 0 */
    int recent; /* number of consecutive rows; the others are older rows of the causal chain */
    int searched;   /* if a filter reaches the rows without routine events, the newer rows; or -1 */
    bool is_sample; /* the newest rows omit routine events too, except for some round trips */
};

/* Return true if the losses can share a row. Append requests and replies may differ in their
 * indexes, because each write changes them. */
static bool is_similar_loss(const struct space_time_row *older, const struct space_time_row *newer)
{
    struct message_event a, b;
    if (!decode_loss(older, &a) || !decode_loss(newer, &b)) return false;
    if (older->is_cause || newer->is_cause) return false;

    bool is_same_sender = a.from == b.from && a.term == b.term;
    bool is_same_kind = message_is_same_kind(&a, &b);
    if (a.event != b.event || !is_same_sender || !is_same_kind) return false;
    if (a.to != b.to && a.event != TRACE_LOST_CUT) return false;

    if (!is_routine_loss(older)) return a.count == b.count && a.prev_index == b.prev_index;
    return a.kind == MESSAGE_APPEND_REPLY || (a.count > 0) == (b.count > 0);
}

/* A peer keeps sending messages over cut links. If `row` is like a newer loss, and only messages
 * and routine events are shown between them, add it to the newer row and return true. */
static bool fold_loss(struct shown_rows *shown, const struct space_time_row *row)
{
    for (int i = shown->count - 1; i >= 0; i--) {
        struct space_time_row *newer = &shown->at[i].row;
        if (!trace_is_message(newer->event.kind) && !space_time_is_routine(newer)) break;
        if (!is_similar_loss(row, newer)) continue;
        newer->peers |= row->peers;
        shown->at[i].times += newer->event.self == row->event.self;
        return true;
    }
    return false;
}

/* Return true if both rows reject a request because of the same gap in a log, or both are replies
 * that report a mismatch on the same link. */
static bool is_similar_rejection(const struct trace_event *older, const struct trace_event *newer)
{
    struct message_event a, b;
    if (older->kind != newer->kind || older->self != newer->self || older->other != newer->other)
        return false;
    if (older->kind == TRACE_APPEND_REJECTED_SHORT) return older->last_index == newer->last_index;

    if (!message_event_decode(older, &a) || !message_event_decode(newer, &b)) return false;
    bool are_replies = a.kind == MESSAGE_APPEND_REPLY && b.kind == MESSAGE_APPEND_REPLY;
    bool are_rejections = !a.granted && !b.granted;
    return are_replies && are_rejections && a.term == b.term;
}

/* Under load, one lost request causes many rejections, which would push it off the screen. If 
 * `older` is like a newer rejection with no such loss between them, remove that one and count it.
 * The oldest rejection stays, because it must be above the change of nextIndex that it causes. */
static void fold_rejection(struct shown_rows *shown, struct shown_row *older)
{
    if (older->row.is_cause) return;

    for (int i = shown->count - 1; i >= 0 && !shown->at[i].row.is_cause; i--) {
        if (!is_similar_rejection(&older->row.event, &shown->at[i].row.event)) continue;

        older->times += shown->at[i].times;
        shown->fresh -= i < shown->fresh && shown->fresh > 1;
        shown->count--;
        memmove(shown->at + i, shown->at + i + 1, (size_t)(shown->count - i) * sizeof(*older));
        return;
    }
}

/* Get the row at `age`. An arrow also stands for the sending of a prompt message, so add its
 * receiver to `drawn`, which is indexed by age. Return false if arrows stand for the whole row. */
static bool take_row(struct shown_row *next, const struct model *model, uint64_t age,
                     peer_set drawn[AGES])
{
    const struct space_time_row *row = space_time_row_at(&model->space_time, age);
    uint64_t sent_age = space_time_prompt_send(&model->space_time, age);
    *next = (struct shown_row){ .row = *row, .times = 1 };
    if (sent_age > 0) {
        next->sent = &space_time_row_at(&model->space_time, sent_age)->event;
        drawn[sent_age] |= space_time_receivers(row);
    }
    if (!chain_contains(&model->chain, &row->event, row->peers)) next->row.peers &= ~drawn[age];
    return next->row.peers != 0;
}

/* Return the number of rows of the causal chain that precede a row. */
static int chain_before(const struct causal_chain *chain, const struct space_time_row *row)
{
    uint32_t count = 0;
    for (; count < chain->count; count++) {
        const struct space_time_row *own = &chain->row[count];
        bool is_in_row = own->event.kind == row->event.kind && own->first_ns >= row->first_ns &&
                         own->event.self != row->event.self && peer_in(row->peers, own->event.self);
        if (own->position >= row->position || is_in_row) break;
    }
    return (int)count;
}

/* Return the order in which rows of the causal chain are omitted if there is no room: 0 comes
 * first. */
static int chain_rank(const struct causal_chain *chain, const struct trace_event *event)
{
    if (event->kind == TRACE_CONFLICTING) return 2;
    if (event->kind == TRACE_APPENDED || event->kind == TRACE_BECAME_CANDIDATE) return 0;
    if (chain->index != 0) return 1;
    if (event->kind == TRACE_PROPOSED || event->kind == TRACE_COMMITTED) return 0;
    return trace_topic(event->kind) == TOPIC_FAULT ? 2 : 1;
}

/* Add the first `count` rows of the causal chain, as far as they fit in `rows`. */
static void add_chain(struct shown_rows *shown, const struct causal_chain *chain, int count,
                      int rows)
{
    bool is_omitted[CHAIN_MAX] = { false };
    for (int rank = 0, excess = shown->count + count - rows; rank < 2; rank++)
        for (int i = 0; i < count && excess > 0; i++) {
            if (chain_rank(chain, &chain->row[i].event) != rank) continue;
            is_omitted[i] = true;
            excess--;
        }
    while (count-- > 0 && shown->count < rows)
        if (!is_omitted[count])
            shown->at[shown->count++] = (struct shown_row){ .row = chain->row[count], .times = 1 };
}

/* Return how many of `rows` may be routine: a quarter, or half if the user has stopped the clock or
 * nothing else has happened for a while. */
static int routine_share(const struct model *model, const struct view *view, int rows)
{
    const struct space_time_row *row;
    uint64_t age = 0;
    do row = space_time_row_at(&model->space_time, age++);
    while (row != NULL && is_hidden(row, model, view, true));
    bool is_old = row == NULL || row->first_ns + OLD_STORY_S * NS_PER_S < model->cluster.time_ns;
    return is_old || model->cluster.clock.rate_ppm == 0 ? (rows + 1) / 2 : rows / 4;
}

/* Choose the newest rows, but leave room for older rows of the causal chain, and a line below
 * it. */
static void choose_rows(struct shown_rows *shown, const struct model *model,
                        const struct view *view, int rows)
{
    const struct space_time *diagram = &model->space_time;
    struct shown_row next;
    const struct space_time_row *row = &next.row;
    peer_set drawn[AGES] = { 0 };
    bool is_limited = limits_routine(model, view) && diagram->rows > (uint64_t)rows;
    bool is_filtered = is_limited || hides_routine(view) || view->filter[0] != L'\0';
    uint64_t ages = is_filtered ? AGES : SPACE_TIME_ROWS;
    uint32_t skip = view->pane == PANE_LANES ? view->scroll_offset : 0;
    bool folds_rejections = is_limited && is_under_load(model);
    bool is_sampled[AGES] = { false };
    int older = 0;

    shown->count = 0;
    shown->searched = -1;
    shown->fresh = is_limited && skip == 0 ? routine_share(model, view, rows) : 0;

    uint64_t sample_end =
        folds_rejections ? space_time_round_trips(diagram, (shown->fresh + 1) / 2, is_sampled) : 0;
    shown->is_sample = sample_end > 0;
    is_sampled[0] |= model->cluster.clock.rate_ppm == 0; /* the result of a single step */
    rows -= shown->fresh > 0;                            /* for the line between the two parts */

    for (uint64_t age = 0; age < ages && space_time_row_at(diagram, age) != NULL; age++) {
        if (age == SPACE_TIME_ROWS && view->filter[0] != L'\0' && skip == 0 &&
            shown->count < rows) {
            shown->searched = shown->count;
            rows--; /* for the line that marks this place */
        }
        if (!take_row(&next, model, age, drawn) || is_hidden(row, model, view, false)) continue;
        if (!chain_contains(&model->chain, &row->event, row->peers) && fold_loss(shown, row))
            continue;

        bool is_fresh = shown->is_sample ? is_sampled[age] : shown->count < shown->fresh;
        if (is_limited && !is_fresh && is_hidden(row, model, view, true)) continue;

        if (folds_rejections) fold_rejection(shown, &next);
        if (skip > 0 && skip-- > 0) continue;
        if (shown->count >= rows) break;

        int before = view->filter[0] == L'\0' ? chain_before(&model->chain, row) : 0;
        /* away from the failure, the user also needs to see what has just happened */
        bool is_needed =
            shown->count == 0 ||
            (ink_of_event(shown->at[0].row.event.kind) != INK_BAD && shown->count < rows / 3);
        if (!is_needed && before > 0 && shown->count + before + 2 > rows) break;

        shown->at[shown->count++] = next;
        if (age < sample_end) shown->fresh = shown->count;
        older = before;
    }

    shown->recent = shown->count;
    add_chain(shown, &model->chain, older, rows - 1);
}

/* Choose as many rows as fit in `area` after they are wrapped. */
static void fit_rows(struct shown_rows *shown, const struct area *area, const struct model *model,
                     const struct view *view, int text_room)
{
    char text[SENTENCE_MAX];
    for (int rows = area->rows - 1, excess;; rows = MAX_OF(rows - MAX_OF(excess / 3, 1), 1)) {
        choose_rows(shown, model, view, rows);
        excess = (shown->count > shown->recent || shown->fresh > 0 || shown->searched >= 0) -
                 (area->rows - 1);
        for (int i = 0; i < shown->count; i++)
            excess += lane_text(area, &shown->at[i], model, view, text_room, text);
        if (excess <= 0 || shown->count <= 1) return;
    }
}

/* Explain the visible marks and lanes at the right end of `row`, so that the samples don't seem to
 * extend the lanes. */
static void paint_legend(const struct area *row, const struct shown_rows *shown)
{
    static const struct symbol symbols[] = {
        { GLYPH_TIMELINE_ELECTION, INK_CANDIDATE, "election" },
        { GLYPH_TIMELINE_RESTART, INK_PLAIN, "start" },
        { GLYPH_TIMELINE_KILL, INK_FAULT, "death" },
        { GLYPH_TIMELINE_PAUSE, INK_FAULT, "pause" },
        { GLYPH_TIMELINE_UNSAFE, INK_BAD, "violation" },
        { GLYPH_LANE_PAUSED, INK_PAUSED, "paused" },
        { GLYPH_LANE, INK_QUIET, "follower" },
        { GLYPH_LANE_PRE_CANDIDATE, INK_ELECTION, "pre-candidate" },
        { GLYPH_LANE_CANDIDATE, INK_CANDIDATE, "candidate" },
        { GLYPH_LANE_LEADER, INK_LEADER, "leader" },
        { GLYPH_LANE_LEADER, INK_STALE_LEADER, "stale leader" }, /* must be last */
    };
    peer_set stale = 0;
    for (int i = 0; i < shown->count; i++) stale |= shown->at[i].row.stale;

    size_t count = COUNT(symbols) - (stale == 0);
    int width = put_drawn_symbols(row, -1, 0, symbols, count); /* row -1 is clipped */
    put_drawn_symbols(row, 0, MAX_OF(row->columns + 1 - width, 1), symbols, count);
}

/* If there is room, explain the names of messages in the last row. Return the other rows. */
static struct area paint_glossary(const struct area *area, const struct model *model,
                                  const struct view *view)
{
    static const char *const words[][2] = { { "vote?", "= RequestVote" },
                                            { "append, heartbeat, probe", "= AppendEntries" },
                                            { "ack", "= success" },
                                            { "probe", "looks for the last matching entry" } };
    bool has_own_names = model->numbers.sent[MESSAGE_NODE] > 0;
    bool has_chain = model->chain.count > 0;
    if (area->rows < GLOSSARY_ROWS || view->pane != PANE_LANES || has_own_names || has_chain)
        return *area;

    struct bar bar = { 0 };
    for (size_t i = 0; i < COUNT(words); i++) {
        bar_next(&bar);
        bar_add(&bar, INK_PLAIN, i == 0 ? "%s " : "   %s ", words[i][0]);
        bar_add(&bar, INK_QUIET, "%s", words[i][1]);
    }
    put_bar(area, area->rows - 1, 1, area->columns, &bar);
    return area_part(area, 0, 0, area->rows - 1, area->columns);
}

/* Say how far back the filter has searched, and which keys go further. */
static void paint_no_match(const struct area *area, const struct space_time *diagram)
{
    char time[32];
    uint64_t recent = MIN_OF(diagram->rows, (uint64_t)SPACE_TIME_ROWS);
    put_text(area, 1, 1, INK_QUIET, "no event since %s matches the filter; Esc clears it",
             text_time(space_time_row_at(diagram, recent - 1)->first_ns, time));
    if (diagram->rows == recent) return;
    const struct space_time_row *oldest =
        space_time_row_at(diagram, recent + diagram->kept_rows - 1);
    put_text(area, 2, 1, INK_QUIET, "no election or fault since %s matches it either",
             text_time(oldest->first_ns, time));
    put_text(area, 3, 1, INK_QUIET, "to search earlier, go back with < (election) or { (fault)");
}

static void paint_divider(const struct area *area, int y, const char *text)
{
    put_fill(area, y, 1, area->columns - 2, INK_FAINT, glyph_char(area->theme, GLYPH_RULE));
    put_text(area, y, TIME_WIDTH, INK_QUIET, "%s", text);
}

void paint_space_time(const struct area *pane, const struct model *model, const struct view *view)
{
    bool drawn[GLYPH_COUNT] = { false };
    struct area rest = paint_glossary(pane, model, view), *area = &rest;
    /* in a low pane, a causal chain or a lesson needs every row */
    bool is_tight = model->chain.count > 0 || area->options.omits_remarks;
    bool has_legend = pane->rows >= (is_tight ? GLOSSARY_ROWS : LEGEND_ROWS);

    rest.drawn = drawn;
    rest.rows -= has_legend;
    struct area legend = area_part(area, area->rows, 0, has_legend, area->columns);
    struct shown_rows shown;
    struct visible_lanes lanes = visible_lanes(area, model, view);
    char time[32];
    int y = 1;

    paint_lane_titles(area, model, &lanes);
    fit_rows(&shown, area, model, view, area->columns - text_column(&lanes));
    const char *limit = " older routine events are not searched; < and { go back ";
    if (shown.count > 0 && shown.searched == shown.count) paint_divider(area, y++, limit);

    for (int i = shown.count - 1; i >= 0; i--) {
        const struct space_time_row *row = &shown.at[i].row;
        bool is_first = i + 1 == shown.count || i + 1 == shown.recent;
        if (trace_is_operation(row->event.kind) && lanes.count == model->cluster.slots)
            put_text(area, 0, TIME_WIDTH + (lanes.width >= 4) - (int)strlen("clients"), INK_QUIET,
                     "clients");

        uint64_t us = row->first_ns / NS_PER_US;
        uint64_t above_us = is_first ? 0 : shown.at[i + 1].row.first_ns / NS_PER_US;
        if (is_first || us / 1000 != above_us / 1000)
            put_text(area, y, 1, INK_QUIET, "%s", text_time(row->first_ns, time));
        else if (us != above_us && view->past && !view->playback.on) /* else it would flicker */
            put_text(area, y, 1, INK_QUIET, "%+6d us", (int)(us % 1000));

        y += paint_row(area, y, model, view, &shown.at[i], &lanes);
        if (i == shown.searched) paint_divider(area, y++, limit);
        if (i != shown.recent && (i != shown.fresh || i == 0)) continue;

        paint_divider(area, y++,
                      i == shown.recent ? " only the causal chain is shown above this line "
                      : shown.is_sample
                          ? " the latest entries and acks; f shows all events "
                          : " routine events are hidden above this line; f shows all ");
    }

    paint_legend(&legend, &shown);
    if (shown.count == 0 && model->space_time.rows > 0 && view->filter[0] != L'\0')
        paint_no_match(area, &model->space_time);
    else if (shown.count == 0)
        put_text(area, 1, 1, INK_QUIET, "%s",
                 model->space_time.rows == 0 ? "nothing has happened yet"
                 : view->hide_routine        ? "only routine events; press f to show them"
                                             : "only routine events; see the lanes tab");
    else if (view->hide_routine && view->filter[0] == L'\0' &&
             model->space_time.rows > SPACE_TIME_ROWS)
        put_text(area, y, 1, INK_QUIET, "routine events are hidden; press f to show them");
}
