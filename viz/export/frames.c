/* viz/export/frames.c - paints a frame for each selected event, and additional frames at regular
 * intervals. */
#include "viz/export/frames.h"

#include "base/character.h"
#include "base/events/operation_event.h"
#include "base/words/operation_text.h"
#include "base/words/trace_text.h"
#include "replay/explain/last_steps/failure_story.h"
#include "replay/model/replay.h"
#include "replay/record/entry_texts.h"
#include "viz/export/caption.h"
#include "viz/export/redaction.h"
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
#define TICK_NS (NS_PER_S / 10)    /* time between frames when nothing is happening */
#define IDLE_MS 1000u              /* maximum display time of a frame */

struct painter {
    struct recording *recording;
    struct redaction *redaction;
    struct model *model;
    struct view *view;
    uint64_t tick_ns;       /* maximum cluster time between frames */
    uint32_t fillers;       /* number of frames so far that only show time passing */
    uint64_t hold_ms;       /* minimum display time of the current frame */
    struct space_time rows; /* the rows of a space-time diagram with the selected events */
    bool has_new_row;       /* the newest row has not been painted yet */
    uint32_t pages;         /* number of lesson pages shown so far */
    uint64_t searched; /* the events before this position were searched for steps of the plan */
    struct export_frame frame;
    void (*on_frame)(void *context, const struct export_frame *frame);
    void *context;
};

static enum frame_mark mark_of(const struct trace_event *event)
{
    if (event->kind == TRACE_UNSAFE || event->kind == TRACE_PLAN_FAILED) return FRAME_MARK_FAILURE;
    bool resigns = event->kind == TRACE_STEPPED_DOWN && event->term == event->old_term;
    if (resigns || recording_stop_matches(FIND_ELECTION, event)) return FRAME_MARK_ELECTION;
    return recording_stop_matches(FIND_FAULT, event) ? FRAME_MARK_FAULT : FRAME_MARK_NONE;
}

static void follow_plan(struct painter *painter)
{
    struct trace_event event;
    painter->searched = MAX_OF(painter->searched, recording_first(painter->recording));
    for (; painter->searched <= painter->frame.position; painter->searched++)
        if (recording_event(painter->recording, painter->searched, &event) &&
            event.kind == TRACE_PLAN_STEP)
            painter->frame.plan_line = trace_line_of(&event);
}

static void find_rows(struct export_frame *frame, const struct layout *layout)
{
    const struct area *part = layout->part;
    frame->tabs_row = part[AREA_TABS].rows > 0 ? part[AREA_TABS].y : -1;

    frame->panes_end = 0;
    for (enum area_name name = AREA_HEADER; name < AREA_TIMELINE; name++)
        if (part[name].rows > 0)
            frame->panes_end = MAX_OF(frame->panes_end, part[name].y + part[name].rows);
}

/* Paint the view's current moment, at cluster time `time_ns`. */
static void paint(struct painter *painter, uint64_t time_ns)
{
    struct export_frame *frame = &painter->frame;
    uint64_t passed_ns = time_ns - MIN_OF(frame->time_ns, time_ns);
    uint64_t passed_ms = passed_ns / NS_PER_US * PPM / painter->view->playback.rate_ppm / 1000;
    if (painter->hold_ms > 0) frame->at_ms += MAX_OF(MIN_OF(passed_ms, IDLE_MS), painter->hold_ms);
    frame->time_ns = time_ns;
    frame->position = painter->view->at;
    follow_plan(painter);
    playback_show(painter->view, painter->model);
    redact_model(painter->redaction, painter->model);

    struct layout layout = paint_frame(frame->window, painter->model, painter->view, NULL);
    find_rows(frame, &layout);
    painter->on_frame(painter->context, frame);
}

static const struct space_time_row *newest_row(const struct painter *painter, uint64_t back)
{
    return &painter->rows.row[(painter->rows.rows - 1 - back) % SPACE_TIME_ROWS];
}

/* Describe a fault without its label, and an election without its reason. */
static void write_brief(struct export_frame *frame)
{
    struct out out = { frame->brief, sizeof(frame->brief), 0 };
    bool is_election = frame->mark == FRAME_MARK_ELECTION;
    bool is_action = frame->event.self == 0 && trace_has(frame->event.kind, IS_ACTION);
    frame->brief[0] = '\0';
    if (!is_election && !(is_action && frame->mark == FRAME_MARK_FAULT)) return;

    if (is_election) out_add(&out, "peer %u ", frame->event.self);
    narrate_in_full(&out, &(struct narration){ &frame->event, .is_bare = is_election });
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
static void mark_call(struct export_frame *frame, const struct trace_event *event)
{
    struct out caption = { frame->caption, sizeof(frame->caption), 0 };
    if (!selection_is_users_write(event)) return;
    frame->mark = FRAME_MARK_WRITE;
    out_add(&caption, "write: ");
    operation_event_describe(&caption, event);
}

/* If the event appends a user's write or deletes a lost one, mark the frame and name the write. */
static void mark_write(struct painter *painter, struct trace_event event)
{
    const struct entry_texts *texts = painter->model->texts;
    struct export_frame *frame = &painter->frame;
    bool is_deletion = event.kind == TRACE_TRUNCATED;
    char writes[160] = "";
    bool is_short = selection_has_few_entries(painter->recording);

    if (!is_short) mark_call(frame, &event);
    if (!is_deletion && (event.kind != TRACE_PROPOSED || !is_short)) return;
    if (!is_deletion && event.extra == PROPOSAL_CONFIGURATION) return;

    if (is_deletion) {
        event.term = event.entry_term;
        if (!is_lost(painter->recording, event.first_index, event.term)) return;
        const struct preview_entry *first =
            entries_find(texts, event.self, event.first_index, event.term);
        if (preview_is_noop(first)) event.first_index++;
    }

    const struct preview_entry *last =
        entries_find(texts, event.self, event.last_index, event.term);
    bool is_users_write = last != NULL && !last->is_load && !entries_are_reads(texts, &event);
    if (!is_users_write || !entries_list_proposed(texts, &event, writes, sizeof(writes))) return;

    frame->mark = is_deletion ? FRAME_MARK_LOST_WRITE : FRAME_MARK_WRITE;
    if (is_deletion) snprintf(frame->brief, sizeof(frame->brief), "lost write: %s", writes);
    snprintf(frame->caption, sizeof(frame->caption),
             is_deletion ? "peer %u deletes a lost write: %s" : "write to peer %u: %s", event.self,
             writes);
}

/* Paint the moment just after the events in a row of the diagram. `back` is 0 for the newest row, 1
 * for the row before it, and so on. */
static void paint_row(struct painter *painter, uint64_t back)
{
    static const uint64_t hold_ms[] = { 600, 150, 80, 60 };
    const struct space_time_row *row = newest_row(painter, back);
    past_show(painter->view, painter->recording, row->position);
    painter->frame.event = row->event;
    painter->frame.mark = mark_of(&row->event);
    painter->frame.row = painter->rows.rows - back;
    caption_of_row(row, &painter->model->cluster, painter->frame.caption,
                   sizeof(painter->frame.caption));
    write_brief(&painter->frame);
    mark_write(painter, row->event);
    if (painter->frame.mark == FRAME_MARK_FAILURE &&
        recording_failure(painter->recording) != FAILURE_NONE) {
        struct violation violation = redacted_violation(painter->redaction);
        text_failure(&(struct out){ painter->frame.caption, sizeof(painter->frame.caption), 0 },
                     &violation);
    }

    paint(painter, row->event.time_ns);
    painter->hold_ms = hold_ms[selection_detail_of(&row->event)];
    painter->has_new_row = false;
}

/* Draw the frame for `time_ns`, with no event description. `position` is the last event so far. */
static void paint_moment(struct painter *painter, uint64_t position, uint64_t time_ns,
                         enum frame_mark mark)
{
    past_show(painter->view, painter->recording, position);
    painter->view->playback.time_ns = time_ns;
    if (mark == FRAME_MARK_PAGE) playback_freeze(painter->view, time_ns);
    painter->frame.event = (struct trace_event){ 0 };
    painter->frame.mark = mark;
    painter->frame.caption[0] = painter->frame.brief[0] = '\0';
    paint(painter, time_ns);
    painter->hold_ms = 1;
}

/* Add an event to the rows. When a row is complete, paint one frame for all of its events. */
static void add_event(struct painter *painter, uint64_t position, const struct trace_event *event)
{
    bool is_new = space_time_event(&painter->rows, &painter->model->cluster, event, position);
    if (painter->rows.rows == 0 || newest_row(painter, 0)->position != position) return;
    if (is_new && painter->has_new_row) paint_row(painter, 1);
    painter->has_new_row = true;
}

/* Show the lesson's pages that appeared before an event. */
static void paint_pages(struct painter *painter, uint64_t before)
{
    enum { READING_MS = 40 }; /* reading time allowed per character */
    uint64_t position;
    const struct lesson_page *page;
    struct trace_event event = { 0 };

    while ((page = recording_page(painter->recording, painter->pages, &position)) != NULL &&
           position < before) {
        if (painter->has_new_row) paint_row(painter, 0);
        painter->pages++;
        painter->model->lesson = *page;
        strip_update(painter->view, painter->model);
        painter->frame.page = page;
        recording_event(painter->recording, position, &event);
        paint_moment(painter, position, MAX_OF(event.time_ns, page->time_ns), FRAME_MARK_PAGE);
        painter->hold_ms = READING_MS * (uint64_t)text_width(page->text);
    }
}

/* Skip the lesson's pages that another page has replaced by `from_ns`. */
static void skip_pages(struct painter *painter, uint64_t from_ns)
{
    uint64_t position;
    const struct lesson_page *next;
    while ((next = recording_page(painter->recording, painter->pages + 1, &position)) != NULL &&
           next->time_ns < from_ns)
        painter->pages++;
}

/* Show time passing until `end_ns`. The frames are counted, because the times in a recording are
 * untrusted: they may jump ahead and back. */
static void paint_fillers(struct painter *painter, uint64_t position, uint64_t end_ns)
{
    for (; painter->hold_ms > 0 && painter->fillers < 2 * TIME_FRAMES; painter->fillers++) {
        uint64_t next_ns = painter->frame.time_ns + painter->tick_ns;
        if (next_ns >= end_ns) return;
        paint_moment(painter, position, next_ns, FRAME_MARK_NONE);
    }
}

static void paint_all(struct painter *painter, const struct selection *selection)
{
    struct trace_event event, last = { 0 };
    uint64_t position = recording_first(painter->recording);
    for (; recording_event(painter->recording, position, &event); position++) {
        if (event.time_ns > selection->to_ns) break;
        if (event.time_ns < selection->from_ns) continue;

        paint_pages(painter, position);
        if (painter->has_new_row && event.time_ns > last.time_ns) paint_row(painter, 0);
        paint_fillers(painter, position - 1, event.time_ns);
        if (selection_shows(selection, &painter->model->chain, &event))
            add_event(painter, position, &event);
        else if (painter->hold_ms == 0 && !painter->has_new_row)
            paint_moment(painter, position, event.time_ns, FRAME_MARK_NONE);
        last = event;
    }

    if (painter->has_new_row) paint_row(painter, 0);
    paint_pages(painter, position);
    if (painter->frame.position + 1 != position)
        paint_moment(painter, position - 1, MAX_OF(last.time_ns, selection->from_ns),
                     FRAME_MARK_NONE);
}

static void open_painter(struct painter *painter, const struct selection *selection)
{
    struct recording *recording = painter->recording;
    struct trace_event first = { 0 }, last = { 0 };
    recording_event(recording, recording_first(recording), &first);
    recording_event(recording, recording_end(recording) - 1, &last);

    uint64_t from_ns = MAX_OF(first.time_ns, selection->from_ns);
    uint64_t to_ns = MAX_OF(MIN_OF(last.time_ns, selection->to_ns), from_ns);

    painter->redaction = redaction_new(recording);
    painter->model = recording_model(recording);
    painter->model->recording = recording;
    painter->model->texts = recording_texts(recording);
    painter->model->plan = recording_plan(recording);
    failure_story_mark(recording, &painter->model->chain);

    painter->view = xcalloc(1, sizeof(*painter->view));
    past_timeline(recording, NS_PER_MS, &painter->model->timeline);
    view_init(painter->view, painter->model, (struct theme){ .scheme = VIZ_256 });
    painter->view->replay = true;
    painter->view->is_exported = true;
    painter->view->rows = FRAME_ROWS;
    painter->view->columns = FRAME_COLUMNS;

    past_show(painter->view, recording, 0);
    painter->tick_ns =
        MAX_OF(TICK_NS / PPM * painter->view->playback.rate_ppm, (to_ns - from_ns) / TIME_FRAMES);
}

err_t frames_paint(struct recording *recording, struct selection *selection, bool with_lesson_text,
                   void (*on_frame)(void *context, const struct export_frame *frame), void *context)
{
    struct painter painter = { .recording = recording, .on_frame = on_frame, .context = context };
    struct offscreen offscreen;
    err_t err = offscreen_open(&offscreen, FRAME_ROWS, FRAME_COLUMNS);
    if (err != ERR_OK) return err;

    char *locale = strdup(setlocale(LC_CTYPE, NULL));
    setlocale(LC_CTYPE, "C.UTF-8"); /* character widths depend on the locale */

    painter.frame.window = offscreen.window;
    selection_fit(selection, recording, EVENT_FRAMES, HEARTBEATS_PER_EVENT);
    open_painter(&painter, selection);
    painter.frame.model = painter.model;
    painter.frame.view = painter.view;
    painter.view->strip.is_hidden = !with_lesson_text;

    skip_pages(&painter, selection->from_ns);
    paint_all(&painter, selection);

    redaction_free(painter.redaction);
    model_free(painter.model);
    free(painter.view);
    setlocale(LC_CTYPE, locale);
    free(locale);
    offscreen_close(&offscreen);
    return ERR_OK;
}
