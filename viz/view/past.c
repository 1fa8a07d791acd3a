/* viz/view/past.c - finds, shows and parses positions in a recording. */
#include "viz/view/past.h"

#include "base/text.h"
#include "replay/model/replay.h"
#include "replay/record/apply_event.h"
#include "viz/view/speed.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

void past_show(struct view *view, const struct recording *recording, uint64_t position)
{
    uint64_t first = recording_first(recording), end = recording_end(recording);
    if (first == end) return;
    uint64_t rate_ppm = view->playback.rate_ppm;
    if (rate_ppm == 0) rate_ppm = speed_of_playback(recording);
    view->playback =
        (struct playback){ .rate_ppm = rate_ppm, .slow_ppm = PPM }; /* this also stops playback */
    view->past = view->replay || position < end;
    view->at = MIN_OF(MAX_OF(position, first), end - 1);
    /* scroll to the current event in panes that list the newest events last */
    if (!view_scrolls_from_top(view)) view->scroll_offset = 0;
    view->side_offset = 0;
}

bool past_seek(struct view *view, const struct recording *recording, bool back,
               enum event_search stop)
{
    uint64_t end = recording_end(recording), from = view->past ? view->at : end;
    uint64_t found = recording_find(recording, from, back, stop);
    if (found == end && (back || !view->past)) return false;
    past_show(view, recording, found);
    return true;
}

/* Return the first safety violation. If there is none, return the event at which a plan failed, or
 * the end. */
static uint64_t find_failure(const struct recording *recording)
{
    static const enum event_search failures[] = { FIND_UNSAFE, FIND_PLAN_FAILED };
    uint64_t first = recording_first(recording), end = recording_end(recording), found = end;
    for (size_t i = 0; i < COUNT(failures) && found == end; i++)
        found = recording_find(recording, first, false, failures[i]);
    return found;
}

bool past_show_failure(struct view *view, const struct recording *recording)
{
    uint64_t found = find_failure(recording);
    if (found == recording_end(recording)) return false;
    past_show(view, recording, found);

    const struct violation *violation = recording_violation(recording);
    uint32_t id = violation->peer;
    if (id >= 1 && id <= recording_get_header(recording)->slots) {
        view->selected = id;
        view->link_to = 0;
    }
    if (violation_index(violation) != 0) view->entry = violation_index(violation);
    return true;
}

uint64_t past_initial_position(const struct recording *recording)
{
    uint64_t end = recording_end(recording), found = find_failure(recording);
    return found < end ? found : end - (end > recording_first(recording));
}

/* Divide the recording into cells of equal duration, or with equal numbers of events. */
static void fill_timeline(const struct recording *recording, uint64_t shortest_ns, bool by_events,
                          struct timeline *timeline)
{
    enum { CELLS = 240 }; /* maximum width of the timeline on a wide screen, in cells */
    uint64_t first = recording_first(recording), end = recording_end(recording);
    struct trace_event oldest = { 0 }, newest = { 0 }, event;
    memset(timeline, 0, sizeof(*timeline));
    if (first == end) return;
    struct model *model = recording_model(recording);
    recording_show(recording, first, model);
    for (uint32_t id = 1; id <= model->cluster.slots; id++) {
        struct model_peer *peer = &model->cluster.peer[id];
        /* a dashboard that attaches later may have missed the peer's start */
        if (peer->process.starts == 0) peer->process.alive = peer->published = true;
    }
    recording_event(recording, first, &oldest);
    recording_event(recording, end - 1, &newest);
    timeline->end_ns = newest.time_ns;
    timeline->events = by_events ? end - first : 0;
    uint64_t total_ns = newest.time_ns - MIN_OF(oldest.time_ns, newest.time_ns);
    uint64_t cell_ns = MAX_OF(total_ns / CELLS, shortest_ns);
    for (uint64_t position = first; position < end && recording_event(recording, position, &event);
         position++) {
        uint64_t at_ns = MIN_OF(event.time_ns - MIN_OF(oldest.time_ns, event.time_ns), total_ns);
        uint64_t last = by_events ? (position - first) * CELLS / (end - first) : at_ns / cell_ns;
        for (; timeline->count <= last; timeline->count++) {
            struct timeline_cell *cell = &timeline->cells[timeline->count];
            cell->begin_ns = oldest.time_ns + timeline->count * cell_ns;
            cell->position = position;
            timeline_set_leader(cell, &model->cluster);
        }
        if (trace_is_message(event.kind) || trace_is_operation(event.kind)) continue;
        if (position > first) apply_event(&model->cluster, &event, 0);
        state_track_leader(&model->cluster, &event);
        timeline_set_leader(&timeline->cells[timeline->count - 1], &model->cluster);
        timeline_event(timeline, &event);
    }
    model_free(model);
}

void past_timeline(const struct recording *recording, uint64_t shortest_ns,
                   struct timeline *timeline)
{
    fill_timeline(recording, shortest_ns, false, timeline);
}

/* Return true if most events happen in a few instants, which the clock cannot tell apart. */
static bool is_clock_still(const struct recording *recording)
{
    enum { INSTANTS_MAX = 10 };
    uint64_t first = recording_first(recording), count = recording_end(recording) - first;
    uint64_t crowded = 0;
    struct trace_event begin, event;
    for (uint64_t at = first, next; recording_event(recording, at, &begin); at = next) {
        next = at + 1;
        while (recording_event(recording, next, &event) &&
               event.time_ns < begin.time_ns + NS_PER_MS)
            next++;
        if (next - at > MAX_OF(count / INSTANTS_MAX, 1)) crowded += next - at;
    }
    return 2 * crowded > count;
}

void past_replay_timeline(const struct recording *recording, struct timeline *timeline)
{
    fill_timeline(recording, NS_PER_MS, is_clock_still(recording), timeline);
}

/* Parse a time, which can also be in seconds without a unit (2.517). */
static err_t parse_time(const char *text, uint64_t *ns)
{
    return decimal_parse(text, strlen(text), NS_PER_S, TIME_MAX_NS, ns) ? ERR_OK
                                                                        : time_parse(text, ns);
}

err_t past_parse(const struct recording *recording, const char *text, uint64_t *position,
                 uint64_t *time_ns)
{
    char *rest;
    uint64_t ns;
    struct trace_event event = { 0 };
    *time_ns = 0;
    if (strcmp(text, "end") == 0) {
        *position = recording_end(recording) - 1;
        return ERR_OK;
    }
    unsigned long long number = strtoull(text, &rest, 10);
    if (rest != text && *rest == '\0') {
        if (number < recording_first(recording) || number >= recording_end(recording))
            return err_set(ERR_INPUT, "the recording has no event %s (expected %llu-%llu)", text,
                           (unsigned long long)recording_first(recording),
                           (unsigned long long)recording_end(recording) - 1);
        *position = number;
        return ERR_OK;
    }
    if (parse_time(text, &ns) != ERR_OK)
        return err_set(ERR_INPUT,
                       "invalid position '%s' (expected a time such as 1.5s or 00:01.500, an "
                       "event number or end)",
                       text);
    /* Times are displayed rounded down, so include the whole last millisecond or microsecond. */
    uint64_t unit_ns = ns % NS_PER_MS == 0 ? NS_PER_MS : ns % NS_PER_US == 0 ? NS_PER_US : 1;
    *position = recording_find_time(recording, ns + unit_ns - 1);
    recording_event(recording, *position, &event);
    if (event.time_ns < ns && *position + 1 < recording_end(recording)) *time_ns = ns;
    return ERR_OK;
}

bool past_show_time(struct view *view, const struct recording *recording, const char *line)
{
    uint64_t position = 0, time_ns;
    bool is_number = line[strspn(line, "0123456789")] == '\0';
    if (is_number || !isdigit((unsigned char)line[0]) || recording == NULL ||
        past_parse(recording, line, &position, &time_ns) != ERR_OK)
        return false;
    past_show(view, recording, position);
    view->playback.time_ns = time_ns;
    return true;
}

err_t past_load(const char *path, struct recording **recording, bool *is_truncated)
{
    err_t err = recording_load(path, recording, is_truncated);
    if (err != ERR_OK || recording_end(*recording) > recording_first(*recording)) return err;
    recording_free(*recording);
    *recording = NULL;
    if (*is_truncated)
        return err_set(ERR_CORRUPT, "%s: the recording is truncated, and has no whole event", path);
    return err_set(ERR_INPUT, "%s: the recording is empty", path);
}

uint64_t past_shared_end(const struct recording *first, const struct recording *second)
{
    uint64_t end = past_initial_position(first);
    if (end == 0) return 0;

    struct trace_event a, b;
    if (!recording_event(first, end - 1, &a) || !recording_event(second, end - 1, &b)) return 0;

    bool is_same_event = a.time_ns == b.time_ns && a.kind == b.kind && a.self == b.self;
    return is_same_event ? end : 0;
}
