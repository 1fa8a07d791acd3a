/* tests/harness/viz/frames.h - draws the dashboard for tests: prints frames of sample clusters as
 * text, types keys into a view, and compares screens with tests/viz/screens (REWRITE=1 updates
 * them). */
#ifndef TESTS_HARNESS_VIZ_FRAMES_H
#define TESTS_HARNESS_VIZ_FRAMES_H

#include "viz/input/commands.h"
#include "viz/input/keys.h"
#include "viz/input/mouse.h"
#include "viz/paint/paint.h"
#include "viz/view/key_table.h"

/* Return a monochrome view. The caller frees it. */
struct view *new_view(const struct model *model, bool ascii);
/* Press each key in `keys`. The bytes 0xf2 to 0xfc stand for the function keys F2 to F12. */
void type_keys(struct view *view, const struct model *model, const char *keys);
/* Return the frame as text. The caller frees it. */
char *frame_text(const struct model *model, const struct view *view, int columns, int rows);
/* Return the frame with each cell's colors encoded as a letter, followed by a legend. The caller
 * frees it. */
char *frame_colors(const struct model *model, const struct view *view, int columns, int rows);
/* Check that `text` equals the file tests/viz/screens/NAME.txt. */
void assert_screen(const char *name, const char *text);

struct screen {
    const char *name; /* name of the file in tests/viz/screens, without ".txt" */
    struct model *(*build)(void);
    int columns, rows;
    bool ascii;
    const char *keys;
};
/* Run one test for each screen: the frame must equal the recorded screen and, with the ASCII
 * option, contain only ASCII characters. Return the number of failures. */
int run_screens(const char *group, const struct screen *screens, size_t count);
/* Do the same, but draw only the pane that the keys select. The size is that of the pane, and the
 * files are in tests/viz/screens/panes. */
int run_panes(const char *group, const struct screen *panes, size_t count);
/* Check that `text` has only printable ASCII characters and newlines. */
void assert_ascii(const char *text);

/* Create a curses screen without a terminal. */
void frames_open(void);
void frames_close(void);

#endif
