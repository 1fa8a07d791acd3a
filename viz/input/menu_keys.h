/* viz/input/menu_keys.h - the keys of the lesson menu.
 * Leaves drawing to viz/paint/lesson_menu.c, and starting a lesson to the supervisor. */
#ifndef VIZ_INPUT_MENU_KEYS_H
#define VIZ_INPUT_MENU_KEYS_H

#include "viz/view/view.h"

/* If the outgoing command is `lesson` without a number, open the menu instead of sending it. */
void menu_keys_open(struct view *view);
/* Start a lesson. If it is already running, only close the menu. */
void menu_keys_start(struct view *view, uint32_t number);
/* Handle a key while the menu is open. No key reaches the cluster behind the menu. */
void menu_keys_handle(struct view *view, const struct model *model, bool is_function_key,
                      wint_t key);

#endif
