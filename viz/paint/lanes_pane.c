/* viz/paint/lanes_pane.c - the space-time diagram, newest row last. A click on a row shows that
 * moment of the recording. */
#include "viz/model/entries.h"
#include "viz/paint/sentence.h"
#include "viz/paint/space_time_cells.h"
#include "viz/view/lesson_strip.h"

#include <string.h>

enum { TIME_WIDTH = 11, SENTENCE = 34, ROOMY_SENTENCE = 48, LANE_MIN = 2, LANE_MAX_WIDTH = 10 };
enum { LOAD_PER_S = 10, WRAP_INDENT = 2 };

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
    uint32_t spare = (uint32_t)MAX_OF(area->columns - TIME_WIDTH - ROOMY_SENTENCE, 0);
    /* lanes shrink to twice their minimum width before the text does */
    room = MIN_OF(room, MAX_OF(spare, 2 * LANE_MIN * count));
    uint32_t width = MIN_OF(room / MAX_OF(count, 1), (uint32_t)LANE_MAX_WIDTH);
    return (struct visible_lanes){ .first = first_visible(selected, count, model->cluster.peers),
                                   .count = count,
                                   .width = (int)MIN_OF(
                                       width, LANE_CELLS_MAX / MAX_OF(model->cluster.peers, 1u)) };
}

static int text_column(const struct visible_lanes *lanes)
{
    return TIME_WIDTH + (int)lanes->count * lanes->width + 1;
}

/* Draw the numbers of the peers, and a legend. If the lanes are narrow, draw only the last
 * digit. */
static void paint_lane_titles(const struct area *area, const struct model *model,
                              const struct view *view, const struct visible_lanes *lanes)
{
    for (uint32_t i = 0; i < lanes->count; i++) {
        uint32_t id = lanes->first + i;
        int x = TIME_WIDTH + lane_column(i + 1, lanes->width);
        if (lanes->width == LANE_MIN) put_text(area, 0, x, peer_ink(model, id), "%u", id % 10);
        else put_text(area, 0, x - (id > 9), peer_ink(model, id), "%u", id);
        put_hit(area, 0, x - 1, 1, lanes->width, (struct hit){ HIT_PEER, id, 0 });
    }
    int x = text_column(lanes);
    if (model->proof.count > 0) x = put_symbol(area, 0, x, INK_BAD, GLYPH_PROOF, "proof");
    x = put_symbol(area, 0, x, INK_PLAIN, GLYPH_LANE_FROM, "sent");
    x = put_symbol(area, 0, x, INK_PLAIN, GLYPH_LANE_RIGHT, "arrived");
    x = put_symbol(area, 0, x, INK_DEAD, GLYPH_LINK_CUT, "lost");
    if (!view->zoom) x = put_if_fits(area, 0, x, INK_QUIET, "z: full text ");
    put_symbol(area, 0, x, INK_PLAIN, GLYPH_LANE_MARK, "event");
    if (lanes->count < model->cluster.peers)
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
    return view_has_live_lanes(view, model) && !view->shows_all_lanes && !view->hide_routine &&
           view->filter[0] == L'\0' && model->proof.count == 0;
}

/* Return true if the filter or the f key hides a row. The f key never hides the proof of a
 * violation, and it hides client operations only if there are many, or if there is a proof. */
static bool is_hidden(const struct space_time_row *row, const struct model *model,
                      const struct view *view, bool is_old)
{
    char text[256];
    if (view->filter[0] != L'\0') {
        space_time_text(row, text, sizeof(text));
        return !text_matches(text, view->filter);
    }
    if (proof_contains(&model->proof, &row->event, row->peers)) return false;
    bool hides_clients = model->commits_per_s >= LOAD_PER_S || model->proof.count > 0;
    return (hides_routine(view) || is_old) &&
           (space_time_is_replication(row) || (hides_clients && space_time_is_routine(row)));
}

/* Replace phrases with shorter ones until `text` fits in `width` columns. Unlike text_shorten, this
 * keeps the details at the end, such as the reason for a rejection. */
static void abbreviate(char *text, size_t width)
{
    static const char *const phrases[][2] = {
        { " vote request from ", " " },
        { " append request from ", " " },
        { " with entries up to ", ", last entry " },
        { ", with no vote", ", no vote" },
        { ", with a vote for ", ", voted " },
        { " after winning the election", " too late" },
    };
    for (size_t i = 0; i < COUNT(phrases) && strlen(text) > width; i++) {
        char *found = strstr(text, phrases[i][0]);
        if (found == NULL) continue;
        const char *rest = found + strlen(phrases[i][0]);
        memmove(mempcpy(found, phrases[i][1], strlen(phrases[i][1])), rest, strlen(rest) + 1);
    }
}

/* Remove the latency from "heartbeat, term 7, 7.83 ms (prev 39 term 1)", because the fields after
 * it matter more. */
static void remove_latency(char *text)
{
    char *unit = strstr(text, " ms (prev ");
    char *comma = unit != NULL ? memrchr(text, ',', (size_t)(unit - text)) : NULL;
    if (comma != NULL) memmove(comma, unit + strlen(" ms"), strlen(unit + strlen(" ms")) + 1);
}

/* Describe a row, in `width` columns if possible. If a leader appends several entries, and a
 * violation names one of them, show only that entry's command. */
static void describe_row(const struct space_time_row *row, const struct model *model, char *text,
                         size_t size, size_t width)
{
    const struct trace_event *event = &row->event;
    uint64_t index = model->proof.index;
    space_time_text(row, text, size);
    struct out out = { text, size, strlen(text) };
    space_time_add_fields(&out, event);
    bool has_named_entry = event->kind == TRACE_PROPOSED &&
                           event->first_index < event->last_index && event->first_index <= index &&
                           index <= event->last_index;
    const char *command =
        has_named_entry ? entries_text(model->texts, event->self, index, event->term) : NULL;
    if (command != NULL) out_add(&out, ": %llu is %s", U(index), command);
    else sentence_add_commands(&out, event, model);
    if (event->kind == TRACE_UNSAFE)
        text[strcspn(text, "(")] = '\0'; /* paint_latest has the rule */
    if (strlen(text) > width) remove_latency(text);
    abbreviate(text, width);
    if (event->kind == TRACE_BECAME_CANDIDATE) text_shorten(text, width);
    else sentence_shorten_text(text, event->kind, width);
    char *timeout = strstr(text, " without a heartbeat");
    if (timeout != NULL && strlen(text) > width) *timeout = '\0';
}

/* Return true if a row is wrapped instead of shortened: every row in a zoomed pane, and the row of
 * the moment at which the user has stopped. paint_latest describes a failure. */
static bool is_shown_in_full(const struct space_time_row *row, const struct view *view)
{
    if (strip_is_active(view)) return false;
    return view->zoom || (view->past && !view->playback.on && row->position == view->at &&
                          ink_of_event(row->event.kind) != INK_BAD);
}

/* Write the text of a row that occurred `times` times. Return the number of screen rows that it
 * needs. */
static int row_text(const struct space_time_row *row, int times, const struct model *model,
                    const struct view *view, int room, char text[SENTENCE_MAX])
{
    bool is_full = is_shown_in_full(row, view) && room > WRAP_INDENT;
    int rows = 0, length;
    char count[16] = "";
    int width = room - (times > 1 ? snprintf(count, sizeof(count), " x%d", times) : 0);
    describe_row(row, model, text, SENTENCE_MAX, is_full ? SENTENCE_MAX : (size_t)MAX_OF(width, 0));
    size_t end = times > 1 && !is_full ? strnlen(text, (size_t)MAX_OF(width, 0)) : strlen(text);
    snprintf(text + end, SENTENCE_MAX - end, "%s", count);
    if (is_full && ink_of_event(row->event.kind) == INK_BAD) {
        struct sentence sentence;
        sentence_make(&sentence, &(struct feed_line){ .event = row->event }, model);
        snprintf(text, SENTENCE_MAX, "%s", sentence.text);
    }
    for (const char *rest = text; is_full && *rest != '\0'; rows++)
        text_wrap_next(&rest, (size_t)(room - (rows > 0) * WRAP_INDENT), &length);
    return MAX_OF(rows, 1);
}

static void paint_lanes(const struct area *area, int y, const struct model *model,
                        const struct space_time_row *row, const struct visible_lanes *lanes)
{
    struct lane_cell cells[LANE_CELLS_MAX];
    space_time_cells(row, model->cluster.peers, lanes->width, cells);
    int columns = (int)lanes->count * lanes->width, skip = (int)(lanes->first - 1) * lanes->width;
    for (int x = 0; x < columns; x++)
        if (cells[skip + x].glyph != GLYPH_COUNT)
            put_glyph(area, y, TIME_WIDTH + x, cells[skip + x].ink, cells[skip + x].glyph);
}

/* Draw a row, apart from its time. Return the number of screen rows that it takes. */
static int paint_row(const struct area *area, int y, const struct model *model,
                     const struct view *view, const struct space_time_row *row, int times,
                     const struct visible_lanes *lanes)
{
    char text[SENTENCE_MAX];
    int x = text_column(lanes), room = area->columns - x;
    int rows = row_text(row, times, model, view, room, text);
    bool is_proof = proof_contains(&model->proof, &row->event, row->peers);
    enum ink ink = space_time_is_replication(row) ? INK_QUIET : space_time_ink(row);
    struct space_time_row idle = { 0 }; /* the same lanes without an event */
    const char *rest = text;
    memcpy(idle.lanes, row->lanes, sizeof(idle.lanes));
    if (is_proof && ink == INK_QUIET) ink = INK_PLAIN;
    for (int i = 0; i < rows; i++) {
        int indent = (i > 0) * WRAP_INDENT, length = (int)strlen(text);
        const char *part =
            rows > 1 ? text_wrap_next(&rest, (size_t)(room - indent), &length) : text;
        paint_lanes(area, y + i, model, i == 0 ? row : &idle, lanes);
        if (is_proof) put_glyph(area, y + i, 0, INK_BAD, GLYPH_PROOF);
        if (put_text(area, y + i, x + indent, ink, "%.*s", length, part) > area->columns)
            put_glyph(area, y + i, area->columns - 1, INK_QUIET, GLYPH_MORE_RIGHT);
    }
    put_hit(area, y, 0, rows, area->columns, (struct hit){ HIT_MOMENT, row->position, 0 });
    return rows;
}

enum { SHOWN_MAX = SPACE_TIME_ROWS + SPACE_TIME_KEPT + PROOF_MAX };
/* The rows to draw, newest first. */
struct shown_rows {
    const struct space_time_row *row[SHOWN_MAX];
    int times[SHOWN_MAX]; /* how often each row occurred */
    int count;
    int fresh;  /* if older rows omit routine events, the number of newest rows that don't; or 0 */
    int recent; /* number of consecutive rows; the others are older proof */
};

static void show_row(struct shown_rows *shown, const struct space_time_row *row)
{
    shown->times[shown->count] = 1;
    shown->row[shown->count++] = row;
}

static bool decode_loss(const struct space_time_row *row, struct message_event *message)
{
    return message_event_decode(&row->event, message) && message->event != TRACE_SENT &&
           message->event != TRACE_RECEIVED;
}

/* A peer keeps sending the same message over a cut link. If `row` equals a newer loss, and only
 * losses are shown between them, count it in the newer row and return true. */
static bool fold_loss(struct shown_rows *shown, const struct space_time_row *row)
{
    struct message_event a, b;
    if (!decode_loss(row, &a)) return false;
    for (int i = shown->count - 1; i >= 0 && decode_loss(shown->row[i], &b); i--) {
        if (a.event != b.event || a.from != b.from || a.to != b.to || a.kind != b.kind ||
            a.term != b.term || a.granted != b.granted || a.count != b.count ||
            a.prev_index != b.prev_index)
            continue;
        shown->times[i]++;
        return true;
    }
    return false;
}

/* Return the number of rows of proof that precede a row. */
static int proof_before(const struct proof *proof, const struct space_time_row *row)
{
    uint32_t count = 0;
    for (; count < proof->count; count++) {
        const struct space_time_row *own = &proof->row[count];
        bool is_in_row = own->event.kind == row->event.kind && own->first_ns >= row->first_ns &&
                         own->event.self != row->event.self && peer_in(row->peers, own->event.self);
        if (own->position >= row->position || is_in_row) break;
    }
    return (int)count;
}

/* Return the order in which rows of proof are omitted if there is no room: 0 comes first. */
static int proof_rank(const struct proof *proof, const struct trace_event *event)
{
    if (event->kind == TRACE_CONFLICTING) return 2;
    if (event->kind == TRACE_APPENDED || event->kind == TRACE_BECAME_CANDIDATE) return 0;
    if (proof->index != 0) return 1;
    if (event->kind == TRACE_PROPOSED || event->kind == TRACE_COMMITTED) return 0;
    return trace_topic(event->kind) == TOPIC_FAULT ? 2 : 1;
}

/* Add the first `count` rows of proof, as far as they fit in `rows`. */
static void add_proof(struct shown_rows *shown, const struct proof *proof, int count, int rows)
{
    bool is_omitted[PROOF_MAX] = { false };
    for (int rank = 0, excess = shown->count + count - rows; rank < 2; rank++)
        for (int i = 0; i < count && excess > 0; i++) {
            if (proof_rank(proof, &proof->row[i].event) != rank) continue;
            is_omitted[i] = true;
            excess--;
        }
    while (count-- > 0 && shown->count < rows)
        if (!is_omitted[count]) show_row(shown, &proof->row[count]);
}

/* Choose the newest rows, but leave room for older proof and a line below it. */
static void choose_rows(struct shown_rows *shown, const struct model *model,
                        const struct view *view, int rows)
{
    const struct space_time *diagram = &model->space_time;
    const struct space_time_row *row;
    bool is_limited = limits_routine(model, view) && diagram->rows > (uint64_t)rows;
    bool is_filtered = is_limited || hides_routine(view) || view->filter[0] != L'\0';
    uint64_t ages = SPACE_TIME_ROWS + (is_filtered ? SPACE_TIME_KEPT : 0);
    uint32_t skip = view->pane == PANE_LANES ? view->scroll_offset : 0;
    int older = 0;
    shown->count = 0;
    shown->fresh = is_limited && skip == 0 ? rows / 4 : 0;
    rows -= shown->fresh > 0; /* for the line between the two parts */
    for (uint64_t age = 0; age < ages; age++) {
        if ((row = space_time_row_at(diagram, age)) == NULL) break;
        if (is_hidden(row, model, view, is_limited && shown->count >= shown->fresh) ||
            (skip > 0 && skip-- > 0))
            continue;
        if (!proof_contains(&model->proof, &row->event, row->peers) && fold_loss(shown, row))
            continue;
        if (shown->count >= rows) break;
        int before = view->filter[0] == L'\0' ? proof_before(&model->proof, row) : 0;
        /* away from the failure, the user also needs to see what has just happened */
        bool is_needed = shown->count == 0 || (ink_of_event(shown->row[0]->event.kind) != INK_BAD &&
                                               shown->count < rows / 3);
        if (!is_needed && before > 0 && shown->count + before + 2 > rows) break;
        show_row(shown, row);
        older = before;
    }
    shown->recent = shown->count;
    add_proof(shown, &model->proof, older, rows - 1);
}

/* Choose as many rows as fit in `area` after they are wrapped. */
static void fit_rows(struct shown_rows *shown, const struct area *area, const struct model *model,
                     const struct view *view, int text_room)
{
    char text[SENTENCE_MAX];
    for (int rows = area->rows - 1, excess;; rows = MAX_OF(rows - MAX_OF(excess / 3, 1), 1)) {
        choose_rows(shown, model, view, rows);
        excess = (shown->count > shown->recent || shown->fresh > 0) - (area->rows - 1);
        for (int i = 0; i < shown->count; i++)
            excess += is_shown_in_full(shown->row[i], view)
                          ? row_text(shown->row[i], shown->times[i], model, view, text_room, text)
                          : 1;
        if (excess <= 0 || shown->count <= 1) return;
    }
}

void paint_space_time(const struct area *area, const struct model *model, const struct view *view)
{
    struct shown_rows shown;
    struct visible_lanes lanes = visible_lanes(area, model, view->selected);
    char time[32];
    int y = 1;
    paint_lane_titles(area, model, view, &lanes);
    fit_rows(&shown, area, model, view, area->columns - text_column(&lanes));
    for (int i = shown.count - 1; i >= 0; i--) {
        const struct space_time_row *row = shown.row[i];
        bool is_first = i + 1 == shown.count || i + 1 == shown.recent;
        if (trace_is_operation(row->event.kind) && lanes.count == model->cluster.peers)
            put_text(area, 0, TIME_WIDTH + (lanes.width >= 4) - (int)strlen("clients"), INK_QUIET,
                     "clients");
        if (is_first || row->first_ns / NS_PER_MS != shown.row[i + 1]->first_ns / NS_PER_MS)
            put_text(area, y, 1, INK_QUIET, "%s", text_time(row->first_ns, time));
        y += paint_row(area, y, model, view, row, shown.times[i], &lanes);
        if (i != shown.recent && (i != shown.fresh || i == 0)) continue;
        put_fill(area, y, 1, area->columns - 2, INK_FAINT, glyph_char(area->theme, GLYPH_RULE));
        put_text(area, y++, TIME_WIDTH, INK_QUIET,
                 i == shown.recent ? " only the proof is shown above this line "
                                   : " routine events are hidden above this line; f shows all ");
    }
    if (shown.count == 0)
        put_text(area, 1, 1, INK_QUIET, "%s",
                 model->space_time.rows == 0 ? "nothing has happened yet"
                 : view->filter[0] != L'\0'  ? "no recent event matches the filter; Esc clears it"
                 : view->hide_routine        ? "only routine events; press f to show them"
                                             : "only routine events; F7 shows them");
    else if (view->hide_routine && view->filter[0] == L'\0' &&
             model->space_time.rows > SPACE_TIME_ROWS)
        put_text(area, y, 1, INK_QUIET, "routine events are hidden; press f to show them");
}
