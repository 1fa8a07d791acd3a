/* viz/paint/latest_event.c - the row or the box with the last important event, or with the current
 * event of a recording. */
#include "replay/record/recording.h"
#include "viz/paint/frame/panes.h"
#include "viz/paint/sentence.h"

#include <inttypes.h>
#include <string.h>

enum { TIME_WIDTH = 10 };

/* Return the newest write, its commit or a snapshot, if it is newer than `line`. Otherwise, return
 * `line`. Without a load, these events are rare enough to be important. */
static const struct feed_line *latest_write(const struct feed *feed, const struct feed_line *line)
{
    if (line == NULL || line->event.kind == TRACE_UNSAFE) return line;
    for (const struct feed_line *later = line; later < feed->lines + feed->count; later++) {
        uint32_t kind = later->event.kind;
        bool is_snapshot = kind == TRACE_SNAPSHOT_TAKEN || kind == TRACE_SNAPSHOT_INSTALLED;
        bool ends_proposal = kind == TRACE_COMMITTED && line->event.kind == TRACE_PROPOSED;
        if (kind == TRACE_PROPOSED || is_snapshot || ends_proposal) line = later;
    }
    return line;
}

/* Return true if an event's description needs a subject. Commands and failures do not. */
static bool has_subject(const struct trace_event *event)
{
    return event->self != 0 ? event->kind != TRACE_HELD : event->kind == TRACE_PLAN_STEP;
}

/* Draw a sentence across the whole area, and mark it if its end is cut off. */
static void paint_wrapped(const struct area *area, const struct sentence *sentence)
{
    int width = area->columns - 2;
    const char *rest = sentence->text;

    for (int y = 0, length; y < area->rows && *rest != '\0'; y++) {
        const char *row = text_wrap_next(&rest, (size_t)width, &length);
        if (y + 1 == area->rows && *rest != '\0') length = width; /* fill the last row */
        put_sentence(area, y, 1, sentence, row, length);
    }
    if (*rest != '\0')
        put_glyph(area, area->rows - 1, area->columns - 1, INK_QUIET, GLYPH_MORE_RIGHT);
}

/* Return true if the selected pane is the event list, and a failure is among its last lines. */
static bool is_failure_listed(const struct area *area, const struct model *model,
                              const struct view *view)
{
    enum { LAST_LINES = 3 };
    const struct feed *feed = &model->feed;
    bool has_list = view->pane == PANE_EVENTS && !area->options.has_callouts && !area->is_big;
    bool shows_newest = view->scroll_offset <= 0 && view->filter[0] == L'\0';
    if (!has_list || !shows_newest) return false;
    for (uint32_t i = feed->count; i > 0 && i + LAST_LINES > feed->count; i--)
        if (ink_of_event(feed->lines[i - 1].event.kind) == INK_BAD) return true;
    return false;
}

/* Describe an event. If the event list has the details of a failure, state only the rule. */
static void make_sentence(struct sentence *sentence, const struct area *area,
                          const struct feed_line *line, const struct model *model,
                          const struct view *view)
{
    struct sentence_form form = { .has_subject = has_subject(&line->event),
                                  .part =
                                      is_failure_listed(area, model, view) ? PART_RULE : PART_ALL };
    sentence_make(sentence, line, model, form);
}

/* Return the line that paint_latest shows, or NULL. A recorded event is copied to `recorded`. */
static const struct feed_line *shown_line(const struct model *model, const struct view *view,
                                          struct feed_line *recorded)
{
    const struct feed_line *line = sentence_latest_line(&model->feed);
    *recorded = (struct feed_line){ .others = peer_bit(0), .count = 1 };
    if (!view->past && model->commits_per_s < 2) line = latest_write(&model->feed, line);

    /* During playback and between two events, keep showing the last important event. */
    bool is_at_event = view->past && !view->playback.on && view->playback.time_ns == 0;
    if (is_at_event && recording_event(model->recording, view->at, &recorded->event)) {
        if (recorded->event.self <= PEER_MAX) recorded->peers = peer_bit(recorded->event.self);
        recorded->others = trace_others(&recorded->event);
        line = recorded;
    }
    return line;
}

int latest_rows(int columns, const struct model *model, const struct view *view)
{
    struct feed_line recorded;
    const struct feed_line *line = shown_line(model, view, &recorded);
    struct sentence sentence;
    if (line == NULL) return 1;

    sentence_make(&sentence, line, model, (struct sentence_form){ 0 });
    return sentence.ink == INK_BAD
               ? sentence_rows(sentence.text, (size_t)(columns - TIME_WIDTH - 3))
               : 1;
}

void paint_latest(const struct area *area, const struct model *model, const struct view *view)
{
    struct feed_line recorded;
    const struct feed_line *line = shown_line(model, view, &recorded);
    struct sentence sentence;
    char text[32];
    if (line == NULL || area->rows == 0) return;

    make_sentence(&sentence, area, line, model, view);
    if (sentence.ink == INK_BAD) {
        /* if rows are scarce, the text needs all columns */
        size_t beside_time = (size_t)(area->columns - TIME_WIDTH - 2);
        int x = area->rows == 1 || sentence_rows(sentence.text, beside_time) > area->rows
                    ? 0
                    : put_text(area, 0, 1, INK_QUIET, "%s", text_time(sentence.time_ns, text));
        struct area rest = area_part(area, 0, x, area->rows, area->columns - x);
        bool is_too_long = sentence_rows(sentence.text, (size_t)rest.columns - 2) > rest.rows;
        if (is_too_long && !is_failure_listed(area, model, view))
            sentence_make(&sentence, line, model, (struct sentence_form){ .part = PART_DETAILS });
        paint_wrapped(&rest, &sentence);
        return;
    }

    int x = 1;
    if (line == &recorded)
        x = put_text(area, 0, x, INK_TITLE, "event %" PRIu64 " of %" PRIu64 " ", view->at,
                     recording_end(model->recording) - 1);
    else if (view->pane != PANE_CLUSTER && !area->is_big)
        x = put_text(area, 0, x, INK_STRONG,
                     area->columns >= LONG_LABEL_COLUMNS ? " latest event  " : "latest ");
    x = put_text(area, 0, x, INK_QUIET, "%s ", text_time(sentence.time_ns, text));

    struct sentence_form form = { .width = MAX_OF(area->columns - x, 1),
                                  .has_subject = has_subject(&line->event),
                                  .counts_survivors = line != &recorded };
    sentence_make(&sentence, line, model, form);
    if (put_sentence(area, 0, x, &sentence, sentence.text, (int)strlen(sentence.text)) >
        area->columns)
        put_glyph(area, 0, area->columns - 1, INK_QUIET, GLYPH_MORE_RIGHT);
}

int current_event_rows(const struct area *area, const struct model *model, const struct view *view)
{
    struct feed_line recorded;
    const struct feed_line *line = shown_line(model, view, &recorded);
    struct sentence sentence;
    if (line != NULL) make_sentence(&sentence, area, line, model, view);
    if (line != NULL && sentence.ink == INK_BAD)
        return 2 + MAX_OF(sentence_rows(sentence.text, (size_t)area->columns - 4), 2);
    return view->past ? 4 : 0; /* a constant height keeps the list above it steady */
}

void paint_current_event(const struct area *box, const struct model *model, const struct view *view)
{
    struct feed_line recorded;
    const struct feed_line *line = shown_line(model, view, &recorded);
    struct area inside = put_box(box, INK_FAINT);
    struct sentence sentence;
    char title[64] = "latest event", time[32];
    if (line == NULL) return;

    make_sentence(&sentence, box, line, model, view);
    if (line == &recorded)
        snprintf(title, sizeof(title), "event %" PRIu64 " of %" PRIu64, view->at,
                 recording_end(model->recording) - 1);
    else if (sentence.ink == INK_BAD) snprintf(title, sizeof(title), "failure");
    put_title(box, 1, title, text_time(sentence.time_ns, time));
    paint_wrapped(&inside, &sentence);
}
