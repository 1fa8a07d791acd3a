/* replay/explain/scope.c - searches forward for the win, fault or election that ends the scope
 * of an explanation. */
#include "replay/explain/scope.h"

#include "replay/model/replay.h"

/* Return the first win at or after `position`, or the end of the recording. */
static uint64_t find_win(const struct recording *recording, uint64_t position)
{
    struct trace_event event;
    while (recording_event(recording, position, &event) && event.kind != TRACE_BECAME_LEADER)
        position = recording_find(recording, position, false, FIND_ELECTION);
    return position;
}

static bool has_leader(const struct recording *recording, uint64_t position)
{
    struct model *model = recording_model(recording);
    recording_show(recording, position, model);
    bool result = model->cluster.leader != 0;
    model_free(model);
    return result;
}

uint64_t scope_end(const struct recording *recording, uint64_t position)
{
    struct trace_event event;
    uint64_t end = recording_end(recording);
    if (position + 1 >= end || !recording_event(recording, position, &event)) return end;
    uint64_t win = find_win(recording, position);
    uint64_t fault = recording_find(recording, position, false, FIND_FAULT);
    if (recording_stop_matches(FIND_ELECTION, &event) || !has_leader(recording, position) ||
        (recording_stop_matches(FIND_FAULT, &event) && win < fault))
        return MIN_OF(win + 1, end);
    return MIN_OF(fault, recording_find(recording, position, false, FIND_ELECTION));
}
