/* viz/paint/lesson_menu.c - the list from which the reader chooses a lesson. */
#include "viz/paint/paint.h"

enum { MENU_COLUMNS = 80, TITLE_X = 6, SUMMARY_X = 32, HEADING_ROWS = 3, PADDING_ROWS = 2 };

static void paint_item(const struct area *row, const struct lesson_menu *menu, uint32_t number)
{
    put_text(row, 0, 2, INK_TERM_0, "%2u", number);
    put_text(row, 0, TITLE_X, INK_STRONG, "%s", menu->items[number - 1].title);
    put_text(row, 0, SUMMARY_X, INK_QUIET, "%s", menu->items[number - 1].summary);
    put_hit(row, 0, 0, 1, row->columns, (struct hit){ HIT_LESSON, number, 0 });
    if (number != menu->selected) return;
    put_glyph(row, 0, 1, INK_PLAIN, GLYPH_SELECTED);
    put_colors(row, 0, 0, row->columns, INK_COMMITTED_0);
}

static void paint_menu_keys(const struct area *row, const struct view *view)
{
    const struct lesson_page *running = &view->strip.lesson;
    bool continues = view->menu.selected == running->number && running->page > 1;
    put_fill(row, 0, 0, row->columns, INK_BAR, L' ');
    int x = put_bar_key(row, 1, L"Up/Down", "choose", key_hit(VIEW_DOWN));
    x = put_bar_key(row, x, L"Enter", continues ? "continue" : "start", key_hit(VIEW_DELIVER));
    x = put_bar_key(row, x, L"Esc", "close", key_hit(VIEW_CLEAR));
    put_bar_key(row, x, L"q", "quit", key_hit(VIEW_QUIT));
}

void paint_lesson_menu(const struct area *all, const struct view *view)
{
    int count = (int)view->menu.count, room = all->rows - 1 - HEADING_ROWS;
    int pitch = room > 2 * count + PADDING_ROWS + BORDERS ? 2 : 1;
    int rows = pitch * (count - 1) + 1 + PADDING_ROWS + BORDERS;
    int y = (room - rows) / 2, x = (all->columns - MENU_COLUMNS) / 2;
    put_text(all, y, x + 2, INK_STRONG, "Learn Raft with Ringside");
    put_text(all, y + 1, x + 2, INK_QUIET,
             "Each lesson runs on a real cluster. If Raft is new to you, start with 1.");
    struct area box = area_part(all, y + HEADING_ROWS, x, rows, MENU_COLUMNS);
    struct area inside = put_box(&box, INK_FAINT);
    put_title(&box, 1, "lessons", NULL);
    put_text(&box, rows - 1, 1, INK_QUIET, " In a lesson, type :lesson to return here. ");
    for (int i = 0; i < count; i++) {
        struct area row = area_part(&inside, 1 + pitch * i, 0, 1, inside.columns);
        paint_item(&row, &view->menu, (uint32_t)i + 1);
    }
    struct area keys = area_part(all, all->rows - 1, 0, 1, all->columns);
    paint_menu_keys(&keys, view);
}
