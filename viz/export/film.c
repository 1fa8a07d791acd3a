/* viz/export/film.c - paints a frame for each selected event, and additional frames at regular
 * intervals. */
#include "viz/export/film.h"

#include "base/events/operation_event.h"
#include "base/events/trace_text.h"
#include "replay/explain/causal_chain/chain_search.h"
#include "replay/model/entries.h"
#include "replay/model/replay.h"
#include "replay/record/entry_texts.h"
#include "viz/export/web/caption.h"
#include "viz/paint/offscreen.h"
#include "viz/paint/paint.h"
#include "viz/view/lesson_strip.h"
#include "viz/view/past.h"
#include "viz/view/playback.h"

#include <locale.h>
#include <stdlib.h>
#include <string.h>

/* Limits on the number of event frames, and of filler frames that only show time passing. If there
 * are too many events, the least important ones are left out. All messages of a broadcast share one
 * frame. */
enum { EVENT_FRAMES = 1500, TIME_FRAMES = 600 };
enum { HEARTBEATS_PER_EVENT = 4 }; /* the frames of heartbeats repeat, so they compress well */
enum { FEW_ENTRIES = 40 };
#define TICK_NS (NS_PER_S / 10) /* time between frames when nothing is happening */
#define IDLE_MS 1000u           /* maximum display time of a frame */

struct film {
    struct recording *recording;
    struct model *model;
    struct view *view;
    uint64_t tick_ns;       /* maximum cluster time between frames */
    uint32_t fillers;       /* number of frames so far that only show time passing */
    uint64_t hold_ms;       /* minimum display time of the current frame */
    struct space_time rows; /* the rows of a space-time diagram with the selected events */
    bool has_new_row;       /* the newest row has not been painted yet */
    uint32_t pages;         /* number of lesson pages shown so far */
    uint64_t searched; /* the events before this position were searched for steps of the plan */
    struct film_frame frame;
    void (*on_frame)(void *context, const struct film_frame *frame);
    void *context;
};

static enum film_mark mark_of(const struct trace_event *event)
{
    if (event->kind == TRACE_UNSAFE || event->kind == TRACE_PLAN_FAILED) return FILM_FAILURE;
    bool resigns = event->kind == TRACE_STEPPED_DOWN && event->term == event->old_term;
    if (resigns || recording_stop_matches(FIND_ELECTION, event)) return FILM_ELECTION;
    return recording_stop_matches(FIND_FAULT, event) ? FILM_FAULT : FILM_NO_MARK;
}

static void follow_plan(struct film *film)
{
    struct trace_event event;
    film->searched = MAX_OF(film->searched, recording_first(film->recording));
    for (; film->searched <= film->frame.position; film->searched++)
        if (recording_event(film->recording, film->searched, &event) &&
            event.kind == TRACE_PLAN_STEP)
            film->frame.plan_line = trace_line_of(&event);
}

static void find_rows(struct film_frame *frame, const struct layout *layout)
{
    const struct area *part = layout->part;
    frame->tabs_row = part[AREA_TABS].rows > 0 ? part[AREA_TABS].y : -1;

    frame->panes_end = 0;
    for (enum area_name name = AREA_HEADER; name < AREA_TIMELINE; name++)
        if (part[name].rows > 0)
            frame->panes_end = MAX_OF(frame->panes_end, part[name].y + part[name].rows);
}

/* Paint the view's current moment, at cluster time `time_ns`. */
static void paint(struct film *film, uint64_t time_ns)
{
    struct film_frame *frame = &film->frame;
    uint64_t passed_ns = time_ns - MIN_OF(frame->time_ns, time_ns);
    uint64_t passed_ms = passed_ns / NS_PER_US * PPM / film->view->playback.rate_ppm / 1000;
    if (film->hold_ms > 0) frame->at_ms += MAX_OF(MIN_OF(passed_ms, IDLE_MS), film->hold_ms);
    frame->time_ns = time_ns;
    frame->position = film->view->at;
    follow_plan(film);
    playback_show(film->view, film->model);

    struct layout layout = paint_frame(frame->window, film->model, film->view, NULL);
    find_rows(frame, &layout);
    film->on_frame(film->context, frame);
}

static const struct space_time_row *newest_row(const struct film *film, uint64_t back)
{
    return &film->rows.row[(film->rows.rows - 1 - back) % SPACE_TIME_ROWS];
}

/* Describe a row as "peer 2 votes for 1", "action: kill 1" or "peer 1 sends a vote to peer 2". */
static void write_caption(const struct space_time_row *row, char *caption, size_t size)
{
    if (caption_of_message(&(struct out){ caption, size, 0 }, row)) return;
    const char *start = row->event.self == 0 ? "" : peer_count(row->peers) > 1 ? "peers " : "peer ";
    snprintf(caption, size, "%s", start);
    space_time_text(row, caption + strlen(start), size - strlen(start));
}

/* Describe a fault without its label, and an election without its reason. */
static void write_brief(struct film_frame *frame)
{
    struct out out = { frame->brief, sizeof(frame->brief), 0 };
    bool is_election = frame->mark == FILM_ELECTION;
    bool is_action = frame->event.self == 0 && trace_has(frame->event.kind, IS_ACTION);
    frame->brief[0] = '\0';
    if (!is_election && !(is_action && frame->mark == FILM_FAULT)) return;

    if (is_election) out_add(&out, "peer %u ", frame->event.self);
    narrate_in_full(&out, &(struct narration){ &frame->event, .is_bare = is_election });
}

bool film_has_few_entries(const struct recording *recording)
{
    const struct cluster_state *end = recording_end_state(recording);
    for (uint32_t id = 1; id <= end->slots; id++)
        if (end->peer[id].page.last_index > FEW_ENTRIES) return false;
    return true;
}

/* Return true if, by the end of the run, an entry of another term is committed at the index. */
static bool is_lost(const struct recording *recording, uint64_t index, uint64_t term)
{
    const struct cluster_state *end = recording_end_state(recording);
    uint64_t other;
    for (uint32_t id = 1; id <= end->slots; id++)
        if (end->peer[id].page.commit_index >= index &&
            state_entry(end, id, index, &other) == ENTRY_PRESENT && other != term)
            return true;
    return false;
}

/* Mark the call of a user's write. A long run needs this, because it may omit the appends. */
static void mark_call(struct film_frame *frame, const struct trace_event *event)
{
    struct out caption = { frame->caption, sizeof(frame->caption), 0 };
    if (!selection_is_users_write(event)) return;
    frame->mark = FILM_WRITE;
    out_add(&caption, "write: ");
    operation_event_describe(&caption, event);
}

/* If the event appends a user's write or deletes a lost one, mark the frame and name the write. */
static void mark_write(struct film *film, struct trace_event event)
{
    const struct entry_texts *texts = film->model->texts;
    struct film_frame *frame = &film->frame;
    bool is_deletion = event.kind == TRACE_TRUNCATED;
    char writes[160] = "";
    bool is_short = film_has_few_entries(film->recording);

    if (!is_short) mark_call(frame, &event);
    if (!is_deletion && (event.kind != TRACE_PROPOSED || !is_short)) return;
    if (!is_deletion && event.extra == PROPOSAL_CONFIGURATION) return;

    if (is_deletion) {
        event.term = event.entry_term;
        if (!is_lost(film->recording, event.first_index, event.term)) return;
        const struct preview_entry *first =
            entries_find(texts, event.self, event.first_index, event.term);
        if (preview_is_noop(first)) event.first_index++;
    }

    const struct preview_entry *last =
        entries_find(texts, event.self, event.last_index, event.term);
    bool is_users_write = last != NULL && !last->is_load && !entries_are_reads(texts, &event);
    if (!is_users_write || !entries_list_proposed(texts, &event, writes, sizeof(writes))) return;

    frame->mark = is_deletion ? FILM_LOST_WRITE : FILM_WRITE;
    if (is_deletion) snprintf(frame->brief, sizeof(frame->brief), "lost write: %s", writes);
    snprintf(frame->caption, sizeof(frame->caption),
             is_deletion ? "peer %u deletes a lost write: %s" : "write to peer %u: %s", event.self,
             writes);
}

/* Paint the moment just after the events in a row of the diagram. `back` is 0 for the newest row, 1
 * for the row before it, and so on. */
static void paint_row(struct film *film, uint64_t back)
{
    static const uint64_t hold_ms[] = { 600, 150, 80, 60 };
    const struct space_time_row *row = newest_row(film, back);
    past_show(film->view, film->recording, row->position);
    film->frame.event = row->event;
    film->frame.mark = mark_of(&row->event);
    film->frame.row = film->rows.rows - back;
    write_caption(row, film->frame.caption, sizeof(film->frame.caption));
    write_brief(&film->frame);
    mark_write(film, row->event);
    if (film->frame.mark == FILM_FAILURE && recording_failure(film->recording) != FAILURE_NONE)
        text_failure(&(struct out){ film->frame.caption, sizeof(film->frame.caption), 0 },
                     recording_violation(film->recording));

    paint(film, row->event.time_ns);
    film->hold_ms = hold_ms[selection_detail_of(&row->event)];
    film->has_new_row = false;
}

/* Draw the frame for `time_ns`, with no event description. `position` is the last event so far. */
static void paint_moment(struct film *film, uint64_t position, uint64_t time_ns,
                         enum film_mark mark)
{
    past_show(film->view, film->recording, position);
    film->view->playback.time_ns = time_ns;
    if (mark == FILM_PAGE) playback_freeze(film->view, time_ns);
    film->frame.event = (struct trace_event){ 0 };
    film->frame.mark = mark;
    film->frame.caption[0] = film->frame.brief[0] = '\0';
    paint(film, time_ns);
    film->hold_ms = 1;
}

/* Add an event to the rows. When a row is complete, paint one frame for all of its events. */
static void add_event(struct film *film, uint64_t position, const struct trace_event *event)
{
    bool is_new = space_time_event(&film->rows, &film->model->cluster, event, position);
    if (film->rows.rows == 0 || newest_row(film, 0)->position != position) return;
    if (is_new && film->has_new_row) paint_row(film, 1);
    film->has_new_row = true;
}

/* Show the lesson's pages that appeared before an event. */
static void paint_pages(struct film *film, uint64_t before)
{
    enum { READING_MS = 40 }; /* reading time allowed per character */
    uint64_t position;
    const struct lesson_page *page;
    struct trace_event event = { 0 };

    while ((page = recording_page(film->recording, film->pages, &position)) != NULL &&
           position < before) {
        if (film->has_new_row) paint_row(film, 0);
        film->pages++;
        film->model->lesson = *page;
        strip_update(film->view, film->model);
        film->frame.page = page;
        recording_event(film->recording, position, &event);
        paint_moment(film, position, MAX_OF(event.time_ns, page->time_ns), FILM_PAGE);
        film->hold_ms = READING_MS * strnlen(page->text, sizeof(page->text));
    }
}

/* Skip the lesson's pages that another page has replaced by `from_ns`. */
static void skip_pages(struct film *film, uint64_t from_ns)
{
    uint64_t position;
    const struct lesson_page *next;
    while ((next = recording_page(film->recording, film->pages + 1, &position)) != NULL &&
           next->time_ns < from_ns)
        film->pages++;
}

/* Show time passing until `end_ns`. The frames are counted, because the times in a recording are
 * untrusted: they may jump ahead and back. */
static void paint_fillers(struct film *film, uint64_t position, uint64_t end_ns)
{
    for (; film->hold_ms > 0 && film->fillers < 2 * TIME_FRAMES; film->fillers++) {
        uint64_t next_ns = film->frame.time_ns + film->tick_ns;
        if (next_ns >= end_ns) return;
        paint_moment(film, position, next_ns, FILM_NO_MARK);
    }
}

static void paint_all(struct film *film, const struct selection *selection)
{
    struct trace_event event, last = { 0 };
    uint64_t position = recording_first(film->recording);
    for (; recording_event(film->recording, position, &event); position++) {
        if (event.time_ns > selection->to_ns) break;
        if (event.time_ns < selection->from_ns) continue;

        paint_pages(film, position);
        if (film->has_new_row && event.time_ns > last.time_ns) paint_row(film, 0);
        paint_fillers(film, position - 1, event.time_ns);
        if (selection_shows(selection, &film->model->chain, &event))
            add_event(film, position, &event);
        else if (film->hold_ms == 0 && !film->has_new_row)
            paint_moment(film, position, event.time_ns, FILM_NO_MARK);
        last = event;
    }

    if (film->has_new_row) paint_row(film, 0);
    paint_pages(film, position);
    if (film->frame.position + 1 != position)
        paint_moment(film, position - 1, MAX_OF(last.time_ns, selection->from_ns), FILM_NO_MARK);
}

static void open_film(struct film *film, const struct selection *selection)
{
    struct recording *recording = film->recording;
    struct trace_event first = { 0 }, last = { 0 };
    recording_event(recording, recording_first(recording), &first);
    recording_event(recording, recording_end(recording) - 1, &last);

    uint64_t from_ns = MAX_OF(first.time_ns, selection->from_ns);
    uint64_t to_ns = MAX_OF(MIN_OF(last.time_ns, selection->to_ns), from_ns);

    film->model = recording_model(recording);
    film->model->recording = recording;
    film->model->texts = recording_texts(recording);
    chain_of_recording(recording, &film->model->chain);

    film->view = xcalloc(1, sizeof(*film->view));
    past_timeline(recording, NS_PER_MS, &film->model->timeline);
    view_init(film->view, film->model, (struct theme){ .scheme = VIZ_256 });
    film->view->replay = true;
    film->view->is_film = true;
    film->view->rows = FILM_ROWS;
    film->view->columns = FILM_COLUMNS;

    past_show(film->view, recording, 0);
    film->tick_ns =
        MAX_OF(TICK_NS / PPM * film->view->playback.rate_ppm, (to_ns - from_ns) / TIME_FRAMES);
}

err_t film_paint(struct recording *recording, struct selection *selection, bool with_lesson_text,
                 void (*on_frame)(void *context, const struct film_frame *frame), void *context)
{
    struct film film = { .recording = recording, .on_frame = on_frame, .context = context };
    struct offscreen offscreen;
    err_t err = offscreen_open(&offscreen, FILM_ROWS, FILM_COLUMNS);
    if (err != ERR_OK) return err;

    char *locale = strdup(setlocale(LC_CTYPE, NULL));
    setlocale(LC_CTYPE, "C.UTF-8"); /* character widths depend on the locale */

    film.frame.window = offscreen.window;
    selection_fit(selection, recording, EVENT_FRAMES, HEARTBEATS_PER_EVENT);
    open_film(&film, selection);
    film.frame.model = film.model;
    film.frame.view = film.view;
    film.view->strip.is_hidden = !with_lesson_text;

    skip_pages(&film, selection->from_ns);
    paint_all(&film, selection);

    model_free(film.model);
    free(film.view);
    setlocale(LC_CTYPE, locale);
    free(locale);
    offscreen_close(&offscreen);
    return ERR_OK;
}
