/* tests/harness/viz/frames.c - prints frames as text and compares them line by line. */
#include <locale.h>
#include <stdlib.h>
#include <string.h>

#include "tests/harness/cmocka.h"
#include "tests/harness/files.h"
#include "tests/harness/viz/frames.h"
#include "viz/paint/frame/panes.h"

enum { STYLE_MAX = 64 };

static FILE *null_file;
static SCREEN *terminal;

struct view *new_view(const struct model *model, bool ascii)
{
    struct view *view = calloc(1, sizeof(*view));
    assert_non_null(view);
    view_init(view, model, (struct theme){ .scheme = VIZ_MONO, .ascii = ascii });
    return view;
}

void type_keys(struct view *view, const struct model *model, const char *keys)
{
    for (; *keys != '\0'; keys++) {
        unsigned char key = (unsigned char)*keys;
        if (key > 0xf0) keys_handle(view, model, true, (wint_t)KEY_F(key - 0xf0));
        else keys_handle(view, model, false, key);
    }
}

/* Return the text of a window, and delete the window. */
static char *take_text(WINDOW *window)
{
    char *text = NULL;
    size_t size;
    FILE *file = open_memstream(&text, &size);

    frame_write(window, file);
    delwin(window);
    fclose(file);
    return text;
}

char *frame_text(const struct model *model, const struct view *view, int columns, int rows)
{
    WINDOW *window = newpad(rows, columns);
    assert_non_null(window);

    paint_frame(window, model, view, NULL);
    return take_text(window);
}

static char *pane_text(const struct model *model, const struct view *view, int columns, int rows)
{
    WINDOW *window = newpad(rows, columns);
    assert_non_null(window);

    struct area area = {
        .window = window, .theme = &view->theme, .rows = rows, .columns = columns
    };
    area.options = layout_options(view);
    pane_rows[view->pane].paint(&area, model, view);
    return take_text(window);
}

/* Describe the colors and attributes of a cell as sent to the terminal, such as "231 on 28
 * bold". */
static void describe_cell(WINDOW *window, int y, int x, char text[STYLE_MAX])
{
    cchar_t cell;
    wchar_t characters[CCHARW_MAX + 1];
    attr_t attributes;
    short pair, foreground = -1, background = -1;
    mvwin_wch(window, y, x, &cell);
    getcchar(&cell, characters, &attributes, &pair, NULL);
    if (pair != 0) pair_content(pair, &foreground, &background);
    snprintf(text, STYLE_MAX, "%d on %d%s%s%s%s", foreground, background,
             attributes & A_BOLD ? " bold" : "", attributes & A_DIM ? " dim" : "",
             attributes & A_UNDERLINE ? " underlined" : "",
             attributes & A_REVERSE ? " reversed" : "");
}

char *frame_colors(const struct model *model, const struct view *view, int columns, int rows)
{
    static const char letters[] = ".abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    char styles[COUNT(letters)][STYLE_MAX] = { "-1 on -1" }, *text = NULL;
    size_t size, count = 1;
    FILE *file = open_memstream(&text, &size);
    WINDOW *window = newpad(rows, columns);
    assert_non_null(window);
    paint_frame(window, model, view, NULL);
    for (int y = 0; y < rows; y++) {
        for (int x = 0; x < columns; x++) {
            size_t style = 0;
            describe_cell(window, y, x, styles[count]);
            while (strcmp(styles[style], styles[count]) != 0) style++;
            count += style == count;
            assert_true(count < COUNT(letters));
            fputc(letters[style], file);
        }
        fputc('\n', file);
    }
    for (size_t i = 0; i < count; i++) fprintf(file, "%c: %s\n", letters[i], styles[i]);
    delwin(window);
    fclose(file);
    return text;
}

typedef char *draw_function(const struct model *, const struct view *, int columns, int rows);

/* Draw the screen in ASCII or with line-drawing characters. The caller frees the string. */
static char *screen_text(const struct screen *screen, draw_function *draw, bool ascii)
{
    struct model *model = screen->build();
    state_derive(&model->cluster);
    struct view *view = new_view(model, ascii);
    type_keys(view, model, screen->keys);
    char *text = draw(model, view, screen->columns, screen->rows);
    free(view);
    model_free(model);
    return text;
}

void assert_screen(const char *name, const char *text)
{
    char path[128];
    snprintf(path, sizeof(path), "tests/viz/screens/%s.txt", name);
    if (getenv("REWRITE") != NULL) file_write_text(path, text);
    char *expected = file_read_text(path);
    const char *actual_line = text, *expected_line = expected;
    for (int line = 1; *actual_line != '\0' || *expected_line != '\0'; line++) {
        int length = (int)strcspn(actual_line, "\n"), recorded = (int)strcspn(expected_line, "\n");
        if (length != recorded || strncmp(actual_line, expected_line, (size_t)length) != 0)
            fail_msg("line %d of %s has changed (REWRITE=1 updates the file)\nold: %.*s\nnew: %.*s",
                     line, path, recorded, expected_line, length, actual_line);
        actual_line += length + (actual_line[length] == '\n');
        expected_line += recorded + (expected_line[recorded] == '\n');
    }
    free(expected);
}

void assert_ascii(const char *text)
{
    for (const char *c = text; *c != '\0'; c++)
        if (*c != '\n' && (*c < ' ' || *c > '~')) fail_msg("not ASCII:\n%s", text);
}

static void assert_as_recorded(const char *name, const struct screen *screen, draw_function *draw)
{
    char *text = screen_text(screen, draw, screen->ascii);
    assert_screen(name, text);
    free(text);

    text = screen_text(screen, draw, true);
    assert_ascii(text);
    free(text);
}

static void screen_is_as_recorded(void **state)
{
    const struct screen *screen = *state;
    assert_as_recorded(screen->name, screen, frame_text);
}

static void pane_is_as_recorded(void **state)
{
    const struct screen *pane = *state;
    char name[64];
    snprintf(name, sizeof(name), "panes/%s", pane->name);
    assert_as_recorded(name, pane, pane_text);
}

static int run_each(const char *group, CMUnitTestFunction test, const struct screen *screens,
                    size_t count)
{
    struct CMUnitTest *tests = calloc(count, sizeof(*tests));
    CHECK(tests != NULL);
    for (size_t i = 0; i < count; i++)
        tests[i] = (struct CMUnitTest){ screens[i].name, test, NULL, NULL,
                                        (void *)(uintptr_t)&screens[i] };
    int failed = _cmocka_run_group_tests(group, tests, count, NULL, NULL);
    free(tests);
    return failed;
}

int run_screens(const char *group, const struct screen *screens, size_t count)
{
    return run_each(group, screen_is_as_recorded, screens, count);
}

int run_panes(const char *group, const struct screen *panes, size_t count)
{
    return run_each(group, pane_is_as_recorded, panes, count);
}

void frames_open(void)
{
    setlocale(LC_CTYPE, "C.UTF-8");
    null_file = fopen("/dev/null", "r+");
    terminal = null_file == NULL ? NULL : newterm("xterm-256color", null_file, null_file);
    CHECK(terminal != NULL);
}

void frames_close(void)
{
    endwin();
    delscreen(terminal);
    fclose(null_file);
}
