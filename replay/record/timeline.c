/* replay/record/timeline.c - extends the timeline as time passes and marks events on it. */
#include "replay/record/timeline.h"

#include "base/text.h"
#include "fault/command_event.h"

#include <stdio.h>
#include <string.h>

void timeline_step(struct timeline *timeline, uint64_t now_ns, bool stopped,
                   const struct timeline_cell *now)
{
    bool first = timeline->count == 0;
    if (!first && !stopped && now_ns > timeline->seen_ns)
        /* count only time in which the clock runs (TL1) */
        timeline->ran_ns += now_ns - timeline->seen_ns;
    timeline->seen_ns = now_ns;
    timeline->end_ns = now->begin_ns;

    uint64_t wanted = timeline->ran_ns / TIMELINE_CELL_NS + 1;
    struct timeline_cell *cell =
        &timeline->cells[(timeline->count + TIMELINE_CELLS - 1) % TIMELINE_CELLS];
    if (timeline->count == wanted) {
        cell->term = now->term;
        cell->has_leader = now->has_leader;
    }

    if (wanted > timeline->count + TIMELINE_CELLS) timeline->count = wanted - TIMELINE_CELLS;
    while (timeline->count < wanted) timeline->cells[timeline->count++ % TIMELINE_CELLS] = *now;
}

void timeline_set_leader(struct timeline_cell *cell, const struct cluster_state *state)
{
    bool is_seen = state->leader == PEER_NONE;
    uint32_t id = is_seen ? state_seen_leader(state) : state->leader;
    const struct model_peer *leader = &state->peer[id];

    cell->has_leader = id != PEER_NONE && !leader->process.paused && leader->page.disk_errno == 0;
    if (!cell->has_leader) cell->term = state->term;
    else cell->term = is_seen ? leader->page.seen.term : leader->page.term;
}

void timeline_add_faults(struct timeline_faults *faults, const struct timeline_faults *later)
{
    const uint32_t named = COUNT(faults->named);
    for (uint32_t i = 0; i < MIN_OF(later->count, named); i++) {
        const struct timeline_fault *fault = &later->named[i];
        struct timeline_fault *last = &faults->named[(faults->count - 1) % named];
        bool has_same_label =
            faults->count > 0 && faults->count <= named && strcmp(last->label, fault->label) == 0;
        bool is_slider_step = has_same_label && (last->peers | fault->peers) == 0;
        bool has_other_peers =
            last->peers != 0 && fault->peers != 0 && (last->peers & fault->peers) == 0;
        if (is_slider_step) continue;

        if (has_same_label && has_other_peers && !fault->is_split_vote) last->peers |= fault->peers;
        else if (faults->count++ < named) faults->named[faults->count - 1] = *fault;
    }

    faults->count += later->count - MIN_OF(later->count, named);
}

/* Return the word for an event's command, or NULL if the timeline does not show the event. */
static const char *name_of(const struct trace_event *event, const struct command_event *command)
{
    if (event->kind == TRACE_DIED) return "crash";
    if (event->kind == TRACE_PLAN_STEP || command->verb == VERB_COUNT) return NULL;

    const char *word = verb_rows[command->verb].word;
    switch (command->verb) {
    case VERB_SLOW_DISK: return command->is_off ? "normal disk" : word;
    case VERB_FAIL_DISK: return command->is_off ? "disk works" : word;
    case VERB_SKEW: return command->is_off ? "no skew" : word;
    case VERB_LOAD: return command->is_off ? "load off" : word;
    case VERB_RATE: return NULL;
    default: break;
    }

    /* omit kills that are only arranged, and faults of single messages */
    bool is_minor = event->kind == TRACE_INJECTED &&
                    (command->verb == VERB_KILL || verb_is_link_fault(command->verb));
    return is_minor ? NULL : word;
}

struct timeline_fault timeline_fault_of(const struct trace_event *event)
{
    struct command_event command = command_event_decode(event);
    struct timeline_fault fault = { .verb = command.verb,
                                    .name = name_of(event, &command),
                                    .peers = command.peers };
    if (fault.name == NULL) return fault;

    /* the peers follow the label, and "delay 5" would look like a time */
    struct out setting = { command.text, sizeof(command.text), command.setting_length };
    if (fault.peers != 0) out_add(&setting, "%s", command.setting_length != 0 ? " on" : "");

    size_t length = strlen(command.text);
    bool is_whole = command.verb != VERB_FAIL_DISK && length > 0 && length < sizeof(fault.label);
    out_add(&(struct out){ fault.label, sizeof(fault.label), 0 }, "%s",
            is_whole ? command.text : fault.name);
    return fault;
}

void timeline_set_split_vote(struct timeline *timeline, bool is_split)
{
    struct timeline_faults *faults =
        &timeline->cells[timeline->forced_cell % TIMELINE_CELLS].faults;
    for (size_t i = COUNT(faults->named); peer_count(timeline->forced) > 1 && i-- > 0;) {
        if (faults->named[i].verb != VERB_TIMEOUT_NOW) continue;
        faults->named[i].is_split_vote = is_split;
        return;
    }
}

/* A command has split the vote if it forces several timeouts, and another timer expires before
 * any peer wins. */
static void track_split_vote(struct timeline *timeline, const struct trace_event *event)
{
    bool is_retry = event->kind == TRACE_BECAME_CANDIDATE && event->waited_ns > 0;
    if (is_retry || event->kind == TRACE_BECAME_LEADER) {
        timeline_set_split_vote(timeline, is_retry);
        timeline->forced = 0;
    }

    if (event->kind != TRACE_TIMEOUT_FORCED || event->self > PEER_MAX) return;
    if (timeline->forced == 0) timeline->forced_cell = timeline->count - 1;
    timeline->forced |= peer_bit(event->self);
}

void timeline_event(struct timeline *timeline, const struct trace_event *event)
{
    if (timeline->count == 0 || trace_confirms_kill(event)) return;

    struct timeline_cell *cell = &timeline->cells[(timeline->count - 1) % TIMELINE_CELLS];
    struct timeline_fault fault = timeline_fault_of(event);
    /* omit a command that changes no link */
    bool is_omitted = event->kind == TRACE_LINKS_CHANGED && !timeline->has_new_rule;
    if (event->kind == TRACE_RULE || event->kind == TRACE_LINKS_CHANGED)
        timeline->has_new_rule = event->kind == TRACE_RULE;

    bool is_halt = event->kind == TRACE_UNSAFE;
    if (is_halt && !failure_is_misbehavior((enum failure_kind)event->failure))
        cell->failure = TIMELINE_UNSAFE;
    else if (is_halt || event->kind == TRACE_PLAN_FAILED)
        cell->failure = MAX_OF(cell->failure, TIMELINE_PLAN_FAILED);
    if (fault.label[0] != '\0' && !is_omitted)
        timeline_add_faults(&cell->faults, &(struct timeline_faults){ 1, { fault } });

    /* a dashboard that attaches later reads old events into its first cell */
    bool is_old = timeline->count == 1 && event->time_ns < cell->begin_ns;
    if (event->kind == TRACE_BECAME_LEADER && !is_old) cell->won |= 1ULL << event->term % 64;
    track_split_vote(timeline, event);
}
