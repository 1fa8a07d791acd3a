/* viz/export/cast.c - writes the cells that have changed since the previous frame, with escape
 * sequences for 256 colors. */
#include "viz/export/cast.h"

#include "viz/export/cells.h"
#include "viz/export/export_file.h"
#include "viz/export/frames.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

struct cast {
    FILE *file;
    bool has_begun;
    uint64_t begin_ms, end_ms; /* playback times of the first frame and of the newest frame */
    struct style style;        /* the terminal's current style */
    struct screen_cell cell[FRAME_ROWS][FRAME_COLUMNS]; /* the previous frame */
};

static void put_style(FILE *file, const struct style *style)
{
    fprintf(file, "\033[0%s%s%s", style->bold ? ";1" : "", style->underlined ? ";4" : "",
            style->reversed ? ";7" : "");
    if (style->foreground >= 0) fprintf(file, ";38;5;%d", style->foreground);
    if (style->background >= 0) fprintf(file, ";48;5;%d", style->background);
    fputc('m', file);
}

/* Write the cells of a row that have changed. */
static void put_row(struct cast *cast, WINDOW *window, int y, FILE *file)
{
    struct screen_cell new;
    for (int x = 0, cursor = -1; x < FRAME_COLUMNS; x += new.width) {
        struct screen_cell *old = &cast->cell[y][x];
        new = cell_read(window, y, x);
        if (wcscmp(new.text, old->text) == 0 && style_equal(&new.style, &old->style)) continue;

        if (cursor != x) fprintf(file, "\033[%d;%dH", y + 1, x + 1);
        if (!style_equal(&new.style, &cast->style)) put_style(file, &new.style);
        fprintf(file, "%ls", new.text);
        cast->style = new.style;
        *old = new;
        if (new.width == 2 && x + 1 < FRAME_COLUMNS) old[1] = (struct screen_cell){ 0 };
        cursor = x + new.width;
    }
}

static void put_event(struct cast *cast, uint64_t at_ms, const char *kind, const char *text)
{
    json_t *event = json_pack("[f, s, s]", (double)at_ms / 1e3, kind, text);
    if (event == NULL) return;
    json_dumpf(event, cast->file, JSON_COMPACT | JSON_REAL_PRECISION(12));
    fputc('\n', cast->file);
    json_decref(event);
}

static void add_frame(void *context, const struct export_frame *frame)
{
    struct cast *cast = context;
    char *text = NULL;
    size_t size;
    FILE *changes = open_memstream(&text, &size);
    CHECK_ALLOCATED(changes);
    if (!cast->has_begun) fputs("\033[?25l\033[2J", changes); /* hide cursor, clear screen */
    cast->has_begun = true;
    for (int y = 0; y < FRAME_ROWS; y++) put_row(cast, frame->window, y, changes);
    fclose(changes);
    cast->end_ms = cast->begin_ms + frame->at_ms;
    put_event(cast, cast->end_ms, "o", text);
    if (frame->mark == FRAME_MARK_PAGE) put_event(cast, cast->end_ms, "m", frame->page->title);
    else if (frame->mark != FRAME_MARK_NONE) put_event(cast, cast->end_ms, "m", frame->caption);
    free(text);
}

static void put_header(FILE *file, const char *title)
{
    json_t *header = json_pack("{si, si, si, ss}", "version", 2, "width", FRAME_COLUMNS, "height",
                               FRAME_ROWS, "title", title);
    if (header != NULL) json_dumpf(header, file, JSON_COMPACT);
    fputc('\n', file);
    json_decref(header);
}

err_t cast_write(const char *path, struct recording *const *recordings, size_t count,
                 struct selection *selection)
{
    struct cast *cast = xcalloc(1, sizeof(*cast));
    err_t err = export_open("--cast", path, &cast->file);
    if (err == ERR_OK) {
        const struct selection wanted = *selection;
        put_header(cast->file, recording_get_header(recordings[0])->name);
        for (size_t i = 0; err == ERR_OK && i < count; i++) {
            struct selection shown = wanted;
            cast->begin_ms = cast->end_ms;
            err = frames_paint(recordings[i], &shown, true, add_frame, cast);
            if (i == 0 || shown.detail < selection->detail) *selection = shown;
        }
        put_event(cast, cast->end_ms, "o", "\033[0m\033[?25h\r\n"); /* restore the terminal */
        err_t close_err = export_close("--cast", path, cast->file);
        if (err == ERR_OK) err = close_err;
    }
    free(cast);
    return err;
}
