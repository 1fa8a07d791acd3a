/* viz/input/menu_keys.c - selects and starts a lesson in the menu. */
#include "viz/input/menu_keys.h"

#include "base/text.h"
#include "viz/view/key_table.h"

#include <string.h>

void menu_keys_open(struct view *view)
{
    if (view->menu.count == 0 || !text_begins_with_word(view->outgoing, "lesson")) return;
    const char *rest = view->outgoing + strlen("lesson");
    if (rest[strspn(rest, " ")] != '\0') return;
    view->outgoing[0] = '\0';
    view->menu.selected = (uint32_t)MIN_OF(view->strip.lesson.number, view->menu.count);
}

void menu_keys_start(struct view *view, uint32_t number)
{
    bool is_running = number == view->strip.lesson.number;
    /* the menu hides the old lesson until the new lesson's dashboard replaces this one */
    view->menu.selected = is_running ? 0 : number;
    if (!is_running) snprintf(view->outgoing, sizeof(view->outgoing), "lesson %u", number);
}

void menu_keys_handle(struct view *view, const struct model *model, bool is_function_key,
                      wint_t key)
{
    struct lesson_menu *menu = &view->menu;
    enum view_key found;
    if (!is_function_key && key >= '0' && key <= '9') {
        uint32_t number = view_type_digit(view, model, (uint32_t)(key - '0'), menu->count);
        if (number >= 1 && number <= menu->count) menu->selected = number;
    }
    if (!key_find(is_function_key, key, &found)) return;
    switch (found) {
    case VIEW_DOWN: menu->selected = menu->selected % menu->count + 1; break;
    case VIEW_UP: menu->selected = menu->selected > 1 ? menu->selected - 1 : menu->count; break;
    case VIEW_PAGE_DOWN: /* a presentation clicker has no Enter key */
    case VIEW_DELIVER: menu_keys_start(view, menu->selected); break;
    case VIEW_CLEAR: menu->selected = 0; break;
    case VIEW_QUIT: view->quit = true; break;
    default: break;
    }
}
