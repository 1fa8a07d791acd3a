/* viz/view/log_selection.c - moves the selection from one log entry to another. */
#include "viz/view/log_selection.h"

#include "base/text.h"
#include "replay/model/entries.h"

#include <stdlib.h>
#include <string.h>

static uint64_t newest(const struct model *model)
{
    uint64_t last = entries_newest(model);
    return model->cluster.leader == 0
               ? last
               : MIN_OF(model->cluster.peer[model->cluster.leader].page.last_index, last);
}

uint64_t log_selection(const struct view *view, const struct model *model)
{
    return view->entry == 0 ? newest(model) : MIN_OF(view->entry, model->cluster.log_end);
}

void log_selection_set(struct view *view, const struct model *model, uint64_t index)
{
    index = MIN_OF(MAX_OF(index, 1), model->cluster.log_end);
    view->entry = index == newest(model) ? 0 : index;
}

void log_selection_move(struct view *view, const struct model *model, int entries)
{
    uint64_t index = log_selection(view, model), count = (uint64_t)abs(entries);
    if (entries > 0) index += MIN_OF(count, model->cluster.log_end - index);
    else index -= MIN_OF(count, index);
    log_selection_set(view, model, index);
}

void log_selection_next_divergence(struct view *view, const struct model *model)
{
    uint64_t found = state_divergence(&model->cluster, view->divergence);
    char text[96];
    if (found == 0) found = state_divergence(&model->cluster, 0);
    view->divergence = found;
    if (found == 0) {
        view_show_message(view, true, "all logs match, apart from missing entries at the end");
        return;
    }
    log_selection_set(view, model, found);
    snprintf(text, sizeof(text), "logs differ at index %llu", U(found));
    view_show_message(view, true, text);
}

bool log_selection_parse(struct view *view, const struct model *model, const char *line)
{
    char text[96];
    size_t digits = strspn(line, "0123456789");
    if (digits == 0 || line[digits + strspn(line + digits, " ")] != '\0') return false;
    /* strtoull returns the maximum if the number is too large */
    uint64_t index = strtoull(line, NULL, 10);
    view_show_pane(view, PANE_LOG);
    log_selection_set(view, model, index);
    if (index > model->cluster.log_end) {
        snprintf(text, sizeof(text), "the log ends at index %llu", U(model->cluster.log_end));
        view_show_message(view, false, text);
    }
    return true;
}
