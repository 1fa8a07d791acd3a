/* viz/verb_keys.c - turns a key press into a command, using the selection or opening the prompt. */
#include "viz/verb_keys.h"

#include "base/text.h"
#include "viz/pending_keys.h"
#include "viz/prompt_keys.h"

#include <stdio.h>
#include <string.h>

/* The keys that some verbs had before version 0.4. Now, they only show the verb's new key. */
static const struct {
    char key;
    enum verb verb;
} moved_keys[] = {
    { 'p', VERB_PAUSE },   { 't', VERB_TIMEOUT_NOW }, { 'x', VERB_CUT },
    { 'i', VERB_ISOLATE }, { 'h', VERB_HEAL },        { 'l', VERB_DROP },
};

/* Insert the selection into the line of a verb (fault/command.h). Return false if the line needs
 * something that is not selected. */
static bool fill_line(const struct view *view, const struct model *model, const char *line,
                      char *text, size_t size)
{
    struct out out = { .text = text, .size = size };
    struct pending held = { 0 };
    bool has_message = pending_selected(view, model, &held) && held.message != NULL;
    for (; *line != '\0'; line++) {
        char what = line[0] == '%' ? *++line : '\0';
        if ((what == 'o' && view->link_to == 0) || (what == 'm' && view->marked == 0) ||
            (what == 'h' && !has_message))
            return false;
        if (what == '\0') out_add(&out, "%c", *line);
        else if (what == 'm' || what == 'p') out_peers(&out, view_targets(view));
        else if (what == 'h')
            out_add(&out, "%u > %u message %llu", held.message->from, held.message->to,
                    (unsigned long long)held.message->sequence);
        else out_add(&out, "%u", what == 'u' ? view->selected : view->link_to);
    }
    return true;
}

/* On a link that is cut, X removes the cut but keeps other faults. */
bool verb_keys_command(const struct view *view, const struct model *model, enum verb verb,
                       char *text, size_t size)
{
    bool cut = verb == VERB_CUT && view->link_to != 0 &&
               model->cluster.link[view->selected][view->link_to].rule.cut != 0;
    const char *line = cut ? "heal cuts %u > %o" : verb_rows[verb].line;
    return line != NULL && fill_line(view, model, line, text, size);
}

/* If this is the old key of a verb, show the new one. */
static bool moved_key(struct view *view, wint_t key)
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
        if (verb_keys_command(view, model, (enum verb)v, view->outgoing, sizeof(view->outgoing))) {
            view->marks_used = view->marks_used || uses_marks(view, (enum verb)v);
            return true;
        }
        view->outgoing[0] = '\0';
        if (moved_key(view, key)) return true;
        prompt_keys_open(view, model, (enum verb)v);
        return true;
    }
    return moved_key(view, key);
}
