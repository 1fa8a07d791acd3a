/* viz/lesson_strip.c - stores the pages of a lesson, handles its keys, and draws the strip. */
#include "viz/lesson_strip.h"

#include "base/text.h"
#include "viz/panes.h"
#include "viz/past.h"

#include <string.h>

enum { WIDE = 120, TITLE_MAX = 26 };
/* Ignore Enter for this time after the lesson has continued or shown a new page. The user may have
 * pressed it twice, or meant the previous page. */
static const uint64_t DOUBLE_PRESS_NS = NS_PER_S / 4;

bool strip_is_active(const struct view *view)
{
    return view->strip.count > 0;
}

/* Return true if the lesson waits for the user. */
static bool is_waiting(const struct lesson_strip *strip)
{
    return strip->lesson.state == LESSON_WAITS || strip->lesson.state == LESSON_OVER;
}

/* ---- pages ---- */

static void add(struct lesson_strip *strip, uint64_t position)
{
    if (strip->count == STRIP_PAGES) {
        memmove(&strip->pages[0], &strip->pages[1], (STRIP_PAGES - 1) * sizeof(strip->pages[0]));
        strip->count--;
    }
    struct strip_page *page = &strip->pages[strip->count++];
    page->position = position;
    page->time_ns = strip->lesson.time_ns;
    page->pane = strip->lesson.pane < PANE_COUNT ? (enum pane)strip->lesson.pane : PANE_CLUSTER;
    memcpy(page->text, strip->lesson.text, sizeof(page->text));
}

static const struct strip_page *shown(const struct lesson_strip *strip)
{
    return &strip->pages[strip->count - 1 - strip->back];
}

/* Open the pane that the page is about. The log pane fills the screen, because a smaller one may
 * lack the marks for match_index and next_index. */
static void open_pane(struct view *view)
{
    view_show_pane(view, shown(&view->strip)->pane);
    view->zoom = view->pane == PANE_LOG;
}

void strip_update(struct view *view, const struct model *live)
{
    struct lesson_strip *strip = &view->strip;
    uint64_t says = strip->lesson.says;
    if (live->lesson.state == LESSON_NONE) return;
    if (is_waiting(strip) && live->lesson.state == LESSON_RUNS) strip->continued_ns = live->view_ns;
    if (live->lesson.state != strip->lesson.state || live->lesson.says != says)
        strip->changed_ns = live->view_ns;
    strip->lesson = live->lesson;
    text_sanitize(strip->lesson.title, sizeof(strip->lesson.title));
    text_sanitize(strip->lesson.enter, sizeof(strip->lesson.enter));
    text_sanitize(strip->lesson.text, sizeof(strip->lesson.text));
    if (!view->past) strip->back = 0;
    if (strip->lesson.says == says) return;
    add(strip, live->recording != NULL ? recording_end(live->recording) - 1 : 0);
    if (strip->lesson.rate_ppm != 0) view->former_rate_ppm = strip->lesson.rate_ppm;
    if (strip->back > 0) strip->back++; /* if the user went back, stay on the same page */
    else open_pane(view);
}

/* ---- keys ---- */

static void go(struct view *view, const struct model *model, uint32_t back)
{
    struct lesson_strip *strip = &view->strip;
    strip->back = back;
    if (model->recording == NULL) return;
    past_show(view, model->recording,
              back == 0 ? UINT64_MAX : strip->pages[strip->count - 1 - back].position);
    if (back > 0)
        view->playing.time_ns = MAX_OF(shown(strip)->time_ns, 1); /* 0 would select the event */
    open_pane(view);
}

/* Return true if Enter delivers a message instead of continuing the lesson. */
static bool pane_uses_enter(const struct view *view)
{
    return view->pane == PANE_PENDING && !view->past;
}

static void forward(struct view *view, const struct model *model)
{
    struct lesson_strip *strip = &view->strip;
    if (strip->back > 0) go(view, model, strip->back - 1);
    else if (view->past) go(view, model, 0);
    else if (model->view_ns >= strip->changed_ns + DOUBLE_PRESS_NS) {
        strip->changed_ns = model->view_ns;
        snprintf(view->outgoing, sizeof(view->outgoing), "next");
    }
}

/* Show the previous page. On the first page, restart the previous part of the lesson if the key is
 * pressed twice. */
static void back(struct view *view, const struct model *model)
{
    struct lesson_strip *strip = &view->strip;
    if (strip->back + 1 < strip->count) {
        go(view, model, strip->back + 1);
    } else if (strip->lesson.first) {
        view_show_message(view, false, "this is the first page");
    } else if (!strip->confirm_restart) {
        strip->confirm_restart = true;
        view_show_message(view, true, "press Backspace again to restart the previous part");
    } else {
        go(view, model, 0);
        snprintf(view->outgoing, sizeof(view->outgoing), "next back");
    }
}

bool strip_key(struct view *view, const struct model *model, bool is_function_key, wint_t key)
{
    bool enter = is_function_key ? key == KEY_ENTER : key == '\r' || key == '\n';
    bool before = is_function_key ? key == KEY_BACKSPACE : key == 0x7f || key == '\b';
    if (!strip_is_active(view)) return false;
    if (before) {
        back(view, model);
        return true;
    }
    view->strip.confirm_restart = false;
    if (!(enter && !pane_uses_enter(view)) && (is_function_key || key != 'n')) return false;
    forward(view, model);
    return true;
}

bool strip_owns_command(const struct view *view)
{
    return strip_is_active(view) && strncmp(view->outgoing, "next", 4) == 0;
}

/* ---- strip ---- */

static const char *shown_text(const struct view *view)
{
    return strip_is_active(view) ? shown(&view->strip)->text : "The cluster is being prepared.";
}

int strip_rows(const struct view *view, int columns)
{
    if (view->strip.lesson.state == LESSON_NONE || view->strip.is_hidden) return 0;
    const char *text = shown_text(view);
    /* if possible, use the same height for all pages, so that the rest of the screen does not
     * move */
    int rows = 1, length;
    for (; *text != '\0' && rows < STRIP_ROWS; rows++)
        text_row(&text, (size_t)columns - 2, &length);
    return MAX_OF(rows, columns < WIDE ? 5 : 4);
}

static int put_key(const struct area *area, int x, const char *name, const char *word,
                   struct hit hit)
{
    int end = put_text(area, 0, x, INK_BAR_STRONG, "%s", name);
    end = put_text(area, 0, end + 1, INK_BAR, "%s", word);
    put_hit(area, 0, x, 1, end - x, hit);
    return end + 2;
}

/* Draw the lesson's title on the left, and the keys on the right. */
static void paint_title(const struct area *area, const struct view *view)
{
    static const char back_key[] = "Backspace";
    const struct lesson_strip *strip = &view->strip;
    const struct lesson_page *page = &strip->lesson;
    bool forward = strip->back > 0 || view->past, before = strip->back + 1 < strip->count;
    const char *enter = pane_uses_enter(view) ? "n" : "Enter";
    const char *word = forward ? "forward" : page->enter;
    int keys = (int)(strlen(enter) + strlen(word) + sizeof(back_key) + 10);
    put_fill(area, 0, 0, area->columns, INK_BAR, L' ');
    int x = put_text(area, 0, 1, INK_BAR_STRONG, "lesson %u: %.*s", (unsigned)page->number,
                     TITLE_MAX, page->title);
    if (!strip_is_active(view)) return;
    put_text(area, 0, x + 1, INK_BAR_QUIET, area->columns < WIDE ? "%u/%u" : " page %u of %u",
             (unsigned)page->page - strip->back, (unsigned)page->pages);
    x = area->columns - keys;
    x = put_key(area, x, enter, word, (struct hit){ HIT_KEY, 'n', 0 });
    if (before || !page->first)
        put_key(area, x, back_key, "back", (struct hit){ HIT_FUNCTION_KEY, KEY_BACKSPACE, 0 });
}

/* Draw the text. Text in `backquotes` is a key or appears on the screen, and is highlighted. */
static void paint_text(const struct area *area, const char *text)
{
    bool marked = false;
    for (int y = 1, length; *text != '\0'; y++) {
        const char *row = text_row(&text, (size_t)area->columns - 2, &length);
        for (int i = 0, x = 1; i < length; i++)
            if (row[i] == '`') marked = !marked;
            else x = put_char(area, y, x, marked ? INK_KEY : INK_PLAIN, (wchar_t)row[i]);
    }
}

void paint_strip(const struct area *area, const struct view *view)
{
    if (area->rows == 0) return;
    paint_title(area, view);
    paint_text(area, shown_text(view));
}
