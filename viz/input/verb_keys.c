/* viz/input/verb_keys.c - turns a key press into a command, using the selection or opening the
 * prompt. */
#include "viz/input/verb_keys.h"

#include "viz/input/prompt_keys.h"
#include "viz/view/verb_line.h"

#include <stdio.h>
#include <string.h>

/* Key bindings that changed in version 0.4. Pressing an old key tells the user the new one. */
static const struct {
    char key;
    enum verb verb;
} moved_keys[] = {
    { 'p', VERB_PAUSE },   { 't', VERB_TIMEOUT_NOW }, { 'x', VERB_CUT },
    { 'i', VERB_ISOLATE }, { 'h', VERB_HEAL },        { 'l', VERB_DROP },
};

/* If this is the old key of a verb, show the new one. */
static bool explain_moved_key(struct view *view, wint_t key)
{
    for (size_t i = 0; i < COUNT(moved_keys); i++) {
        const struct verb_row *verb = &verb_rows[moved_keys[i].verb];
        char text[96];
        if ((wint_t)moved_keys[i].key != key) continue;
        if (view_refuse_command(view)) return true;
        snprintf(text, sizeof(text), "to %s, press %c (capital letters cause faults)", verb->word,
                 verb->key);
        view_show_message(view, false, text);
        return true;
    }
    return false;
}

static bool uses_marks(const struct view *view, enum verb verb)
{
    const char *line = verb_rows[verb].line;
    return view->marked != 0 && (strstr(line, "%p") != NULL || strstr(line, "%m") != NULL);
}

bool verb_keys_handle(struct view *view, const struct model *model, wint_t key)
{
    for (size_t v = 0; key != 0 && v < VERB_COUNT; v++) {
        if (verb_rows[v].key == 0 || (wint_t)verb_rows[v].key != key) continue;
        if (view_refuse_command(view)) return true;
        if (verb_line(view, model, (enum verb)v, view->outgoing, sizeof(view->outgoing))) {
            view->marks_used = view->marks_used || uses_marks(view, (enum verb)v);
            return true;
        }
        view->outgoing[0] = '\0';
        if (explain_moved_key(view, key)) return true;
        prompt_keys_open(view, model, (enum verb)v);
        return true;
    }
    return explain_moved_key(view, key);
}
