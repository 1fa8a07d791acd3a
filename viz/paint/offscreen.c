/* viz/paint/offscreen.c - lets curses use a terminal of type "dumb" whose output is discarded. */
#include "viz/paint/offscreen.h"

#include <errno.h>
#include <string.h>

err_t offscreen_open(struct offscreen *offscreen, int rows, int columns)
{
    *offscreen = (struct offscreen){ .dev_null = fopen("/dev/null", "r+e") };
    if (offscreen->dev_null == NULL) return err_set(ERR_SYSTEM, "/dev/null: %s", strerror(errno));
    offscreen->screen = newterm("dumb", offscreen->dev_null, offscreen->dev_null);
    if (offscreen->screen != NULL) offscreen->window = newpad(rows, columns);
    if (offscreen->window != NULL) return ERR_OK;
    offscreen_close(offscreen);
    return err_set(ERR_INPUT, "cannot create a frame of %dx%d cells", columns, rows);
}

void offscreen_close(struct offscreen *offscreen)
{
    if (offscreen->window != NULL) delwin(offscreen->window);
    if (offscreen->screen != NULL) {
        endwin();
        delscreen(offscreen->screen);
    }
    fclose(offscreen->dev_null);
}
