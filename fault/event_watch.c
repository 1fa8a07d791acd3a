/* fault/event_watch.c - recognizes the event that a plan awaits. */
#include "fault/event_watch.h"

#define AWAITED_KIND(kind, word) TRACE_##kind,
static const enum trace_kind kinds[AWAITED_COUNT] = { AWAITED_LIST(AWAITED_KIND) };
const char *const awaited_words[AWAITED_COUNT] = { AWAITED_LIST(ROW_VALUE) };

static void add_sighting(struct sightings *seen, const struct trace_event *event)
{
    peer_set self = peer_bit(event->self);
    switch (event->kind) {
    case TRACE_BECAME_PRE_CANDIDATE:
    case TRACE_BECAME_CANDIDATE: seen->candidates |= self; break;
    case TRACE_BECAME_LEADER: seen->leaders |= self; break;
    case TRACE_COMMITTED: seen->followed |= seen->leaders & self; break;
    default: break;
    }
}

void event_watch_see_disk(struct event_watch *watch, const struct trace_event *event)
{
    enum trace_kind kind = event->kind;
    if (kind == TRACE_DISK_FAILED || kind == TRACE_SNAPSHOT_FAILED)
        watch->disk_errors[event->self]++;

    if (kind == TRACE_DISK_FAILED) watch->failing_disks |= peer_bit(event->self);
    else if (kind == TRACE_DISK_RESUMED || kind == TRACE_STARTED)
        watch->failing_disks &= ~peer_bit(event->self);
}

void event_watch_see(struct event_watch *watch, const struct trace_event *event)
{
    if (event->self > PEER_MAX) return;

    add_sighting(&watch->seen, event);
    event_watch_see_disk(watch, event);
    if (!watch->is_waiting || watch->actor != PEER_NONE) return;

    bool is_by_leader =
        event->extra == CONFIGURATION_PROPOSED || event->extra == CONFIGURATION_ADOPTED;
    bool is_copy = event->kind == TRACE_CONFIGURED && !is_by_leader;
    if (event->kind == kinds[watch->awaited] && !is_copy) watch->actor = event->self;
}
