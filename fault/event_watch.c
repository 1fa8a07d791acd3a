/* fault/event_watch.c - recognizes the event that a plan awaits. */
#include "fault/event_watch.h"

#include "base/events/state_member.h"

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

static void note_members(struct event_watch *watch, const struct trace_event *event)
{
    peer_set self = peer_bit(event->self);
    if (event->unreported & STATE_BIT(TERM)) {
        watch->silent |= watch->reporters & self;
    } else {
        watch->reporters |= self;
        watch->silent &= ~self;
    }
}

void event_watch_tally(struct event_watch *watch, const struct trace_event *event)
{
    uint32_t id = event->self;
    switch (event->kind) {
    case TRACE_BECAME_LEADER: watch->won_term[id] = event->term; break;
    case TRACE_SNAPSHOT_TAKEN:
    case TRACE_SNAPSHOT_INSTALLED: watch->tallies[TALLY_SNAPSHOTS][id]++; break;
    case TRACE_SNAPSHOT_FAILED: watch->tallies[TALLY_DISK_ERRORS][id]++; break;
    case TRACE_DISK_FAILED:
        watch->tallies[TALLY_DISK_ERRORS][id]++;
        watch->failing_disks |= peer_bit(id);
        break;
    case TRACE_DISK_RESUMED: watch->failing_disks &= ~peer_bit(id); break;
    case TRACE_STARTED:
        watch->failing_disks &= ~peer_bit(id);
        note_members(watch, event);
        break;
    case TRACE_REPORTS_MORE: note_members(watch, event); break;
    default: break;
    }
}

void event_watch_see(struct event_watch *watch, const struct trace_event *event)
{
    if (event->self > PEER_MAX) return;

    add_sighting(&watch->seen, event);
    event_watch_tally(watch, event);
    if (!watch->is_waiting || watch->actor != PEER_NONE) return;

    bool is_by_leader =
        event->extra == CONFIGURATION_PROPOSED || event->extra == CONFIGURATION_ADOPTED;
    bool is_copy = event->kind == TRACE_CONFIGURED && !is_by_leader;
    if (event->kind == kinds[watch->awaited] && !is_copy) watch->actor = event->self;
}
