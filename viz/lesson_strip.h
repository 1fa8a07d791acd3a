/* viz/lesson_strip.h - the strip that shows a lesson, and the keys to go through its pages.
 * Owns   the pages shown so far, the keys Enter, n and Backspace during a lesson, and which pane a
 *        page opens.
 * Leaves recordings to viz/past.h, and the lesson itself to the supervisor, which receives the
 *        `next` command. */
#ifndef VIZ_LESSON_STRIP_H
#define VIZ_LESSON_STRIP_H

#include "base/pane.h"
#include "viz/model/model.h"
#include <ncursesw/curses.h>

enum { STRIP_PAGES = 24, STRIP_ROWS = 7 };

struct strip_page {
    uint64_t position; /* the last event of the recording when the page appeared */
    uint64_t time_ns;  /* the cluster time at that moment */
    enum pane pane;    /* the pane that the page is about */
    char text[sizeof(((struct lesson_page *)0)->text)];
};
struct lesson_strip {
    struct lesson_page lesson; /* the current page; its untrusted strings have been checked */
    /* number of pages, and how many pages the user has gone back from the newest */
    uint32_t count, back;
    /* Real time at which the lesson continued; messages lost before this are not drawn. */
    uint64_t continued_ns;
    /* Real time at which the user last continued, or at which the lesson continued or showed a new
     * page. */
    uint64_t changed_ns;
    /* Backspace was pressed on the first page; pressing it again restarts the previous part */
    bool confirm_restart;
    bool is_hidden; /* a web page shows the text itself */
    struct strip_page pages[STRIP_PAGES];
};
struct view;
struct area;

/* Copy the lesson's state from the live model. Call it once per frame. A new page opens its
 * pane. */
void strip_update(struct view *view, const struct model *live);
bool strip_is_active(const struct view *view);
/* Handle a key like keys_handle and return true if it belongs to the lesson. */
bool strip_key(struct view *view, const struct model *model, bool is_function_key, wint_t key);
/* Return true if the next command belongs to the lesson, not to the user. */
bool strip_owns_command(const struct view *view);
/* Return the height of the strip; 0 without a lesson. */
int strip_rows(const struct view *view, int columns);
void paint_strip(const struct area *area, const struct view *view);

#endif
