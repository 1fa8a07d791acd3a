/* viz/view/pending_selection.c - selects a row and creates the command that delivers it. */
#include "viz/view/pending_selection.h"

#include "base/text.h"

bool pending_selected(const struct view *view, const struct model *model, struct pending *selected)
{
    struct pending list[PENDING_MAX];
    uint32_t count = view->pane == PANE_PENDING ? pending_list(model, list) : 0;
    if (count > 0) *selected = list[MIN_OF(view->pending_row, count - 1)];
    return count > 0;
}

void pending_move(struct view *view, const struct model *model, int rows)
{
    struct pending list[PENDING_MAX];
    int last = (int)pending_list(model, list) - 1;
    int row = MIN_OF((int)view->pending_row, last) + rows;
    view->pending_row = (uint32_t)MAX_OF(MIN_OF(row, last), 0);
}

/* Create the command that makes a timer expire. If it is the next one due, step the clock.
 * Otherwise, use `timeout` for elections, and advance the clock for heartbeats. */
static void timer_command(const struct model *model, const struct pending *chosen, char *line,
                          size_t size)
{
    struct pending list[PENDING_MAX];
    uint64_t next = TIME_NEVER;
    char time[32];
    for (uint32_t count = pending_list(model, list); count > 0; count--)
        next = MIN_OF(next, list[count - 1].when_ns);
    time_print(chosen->when_ns - MIN_OF(model->cluster.time_ns, chosen->when_ns), time,
               sizeof(time));
    if (chosen->when_ns <= next) snprintf(line, size, "step");
    else if (!chosen->is_heartbeat) snprintf(line, size, "timeout %u", chosen->peer);
    else snprintf(line, size, "step %s", time);
}

void pending_deliver(const struct view *view, const struct model *model, char *line, size_t size)
{
    struct pending chosen;
    if (!pending_selected(view, model, &chosen)) return;
    const struct held_message *m = chosen.message;
    if (m == NULL) timer_command(model, &chosen, line, size);
    else
        snprintf(line, size, "deliver %u > %u message %llu", m->from, m->to,
                 (unsigned long long)m->sequence);
}
