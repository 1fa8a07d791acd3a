/* replay/record/recording.c - stores events in blocks, each of which begins with a keyframe. */
#include "replay/record/recording_internal.h"

#include "base/events/long_text.h"
#include "base/kept_text.h"
#include "base/words/trace_line.h"
#include "fault/plan/plan.h"
#include "replay/record/apply_event.h"
#include "replay/record/entry_texts.h"
#include "replay/record/phases.h"

#include <stdlib.h>
#include <string.h>

/* ---- keyframes ---- */

static bool is_unused_link(const struct model_link *link)
{
    return link->sent == 0 && link->dropped == 0 && link_rule_is_faultless(&link->rule);
}

static struct keyframe *keyframe_take(const struct cluster_state *state)
{
    uint32_t links = 0;
    for (uint32_t from = LINK_CLIENTS; from <= state->slots; from++)
        for (uint32_t to = LINK_CLIENTS; to <= state->slots; to++)
            links += !is_unused_link(&state->link[from][to]);

    size_t bytes = keyframe_bytes(state->slots, links, state->in_flight.count);
    struct keyframe *keyframe = xcalloc(1, bytes);
    keyframe->bytes = bytes;
    keyframe->slots = state->slots;
    keyframe->links = links;
    keyframe->transits = state->in_flight.count;
    keyframe->cluster_ns = state->time_ns;
    keyframe->last_leader_ns = state->last_leader_ns;
    keyframe->rate_ppm = state->clock.rate_ppm;
    keyframe->violations = state->page.violations;
    memcpy(keyframe_peers(keyframe), &state->peer[1], state->slots * sizeof(state->peer[0]));
    memcpy(keyframe_transits(keyframe), state->in_flight.transit,
           keyframe->transits * sizeof(struct transit));

    struct keyframe_link *link = keyframe_links(keyframe);
    for (uint32_t from = LINK_CLIENTS; from <= state->slots; from++)
        for (uint32_t to = LINK_CLIENTS; to <= state->slots; to++)
            if (!is_unused_link(&state->link[from][to]))
                *link++ = (struct keyframe_link){ from, to, state->link[from][to] };
    return keyframe;
}

/* Reset the counts of held messages. count_held recomputes them from the messages in flight. */
static void clear_held(struct cluster_state *state)
{
    for (uint32_t from = 1; from <= state->slots; from++) {
        state->peer[from].page.held = 0;
        for (uint32_t to = 1; to <= state->slots; to++) state->link[from][to].held = 0;
    }
}

static void count_held(struct cluster_state *state)
{
    for (uint32_t i = 0; i < state->in_flight.count; i++) {
        const struct transit *transit = &state->in_flight.transit[i];
        uint32_t from = transit->sent.from, to = transit->sent.to;
        if (transit->deliver_at_ns == 0 || from > state->slots || to > state->slots) continue;
        state->link[from][to].held++;
        state->peer[to].page.held++;
    }
}

/* Restore a keyframe. It may come from a file, so its values are checked here. */
static void keyframe_restore(const struct keyframe *keyframe, struct cluster_state *state)
{
    const struct keyframe_link *link = keyframe_links((struct keyframe *)(uintptr_t)keyframe);
    state->slots = keyframe->slots;
    state->time_ns = keyframe->cluster_ns;
    state->last_leader_ns = keyframe->last_leader_ns;
    state->clock.rate_ppm = keyframe->rate_ppm;
    state->page.violations = keyframe->violations;
    memcpy(&state->peer[1], keyframe_peers((struct keyframe *)(uintptr_t)keyframe),
           state->slots * sizeof(state->peer[0]));

    for (uint32_t id = 1; id <= state->slots; id++) {
        struct status_page *page = &state->peer[id].page;
        page->term_run_count = MIN_OF(page->term_run_count, TERM_RUNS_MAX);
        /* peers don't trace the heartbeat timer, so its deadline is unknown */
        page->heartbeat_deadline_ns = TIME_NEVER;
    }

    memset(&state->in_flight, 0, sizeof(state->in_flight));
    state->in_flight.count = MIN_OF(keyframe->transits, IN_FLIGHT_MAX);
    memcpy(state->in_flight.transit, keyframe_transits((struct keyframe *)(uintptr_t)keyframe),
           state->in_flight.count * sizeof(struct transit));
    for (uint32_t from = LINK_CLIENTS; from <= state->slots; from++)
        for (uint32_t to = LINK_CLIENTS; to <= state->slots; to++)
            state->link[from][to] = (struct model_link){ 0 };

    for (uint32_t i = 0; i < keyframe->links; i++) {
        bool has_ends = MAX_OF(link[i].from, link[i].to) <= state->slots;
        if (has_ends && link_rule_is_valid(&link[i].link.rule))
            state->link[link[i].from][link[i].to] = link[i].link;
    }
    clear_held(state);
}

/* ---- creation ---- */

struct recording_header recording_header_of(const struct region *region)
{
    const struct region_config *config = region_config(region);
    struct recording_header header = { .slots = region_used_slots(region),
                                       .program = region_program(region),
                                       .seed = config->seed,
                                       .settings = config->settings };
    memcpy(header.name, config->name, sizeof(header.name) - 1);
    memcpy(header.bug, config->bug, sizeof(header.bug) - 1);
    return header;
}

void recording_header_set_verdict(const struct recording_header *header, struct cluster_page *page)
{
    page->first_violation = header->violation;
    page->reads = header->has_unchecked_reads ? READS_SKIPPED : READS_CHECKED;
    page->missed = header->has_unchecked_events != 0;
}

void recording_header_init_state(const struct recording_header *header, struct cluster_state *state)
{
    CHECK(header->slots >= 1);
    CHECK(header->slots <= PEER_MAX);
    state->slots = header->slots;
    state->is_simulated = header->is_simulated != 0;
    state->program = header->program;
    state->initial_voters = MIN_OF(header->settings.voters, header->slots);
    state->settings = header->settings;
    state->features = header->settings.features;
    state->election_min_ns = header->settings.election_min_ns;
    state->election_max_ns = header->settings.election_max_ns;
    memcpy(state->name, header->name, sizeof(state->name));
    memcpy(state->bug, header->bug, sizeof(state->bug));
    recording_header_set_verdict(header, &state->page);
    state->clock.rate_ppm = PPM;
}

struct recording *recording_new(const struct recording_header *header, uint64_t max_bytes,
                                uint64_t max_ns)
{
    struct recording *recording = xcalloc(1, sizeof(*recording));
    recording->header = *header;
    recording->max_bytes = max_bytes;
    recording->max_ns = max_ns;
    recording->texts = xcalloc(1, sizeof(*recording->texts));
    recording->plan = xcalloc(1, sizeof(*recording->plan));
    recording_header_init_state(header, &recording->end_state);
    return recording;
}

static void drop_oldest_block(struct recording *recording)
{
    struct block *block = recording->blocks[0];
    recording->bytes -= block_bytes(block);
    recording->first += block->count;
    free(block->keyframe);
    free(block);
    recording->count--;
    memmove(&recording->blocks[0], &recording->blocks[1], recording->count * sizeof(void *));
}

void recording_free(struct recording *recording)
{
    while (recording->count > 0) drop_oldest_block(recording);
    free(recording->blocks);
    free(recording->texts);
    plan_free(recording->plan);
    free(recording->plan);
    free(recording->pages);
    for (size_t i = 0; i < REPRODUCER_PART_COUNT; i++) free(recording->reproducer[i]);
    free(recording);
}

const enum section_kind reproducer_sections[REPRODUCER_PART_COUNT] = {
    [REPRODUCER_COMMAND] = SECTION_COMMAND, [REPRODUCER_FILE_NAME] = SECTION_FILE_NAME,
    [REPRODUCER_PLAN] = SECTION_PLAN,       [REPRODUCER_LOG] = SECTION_LOG,
    [REPRODUCER_OPTIONS] = SECTION_OPTIONS,
};

void recording_set_reproducer(struct recording *recording, enum reproducer_part part,
                              const char *text, size_t length)
{
    free(recording->reproducer[part]);
    recording->reproducer[part] = xstrndup(text, length);
}

void recording_read_commands(struct recording *recording, const struct command_log *log)
{
    if (log->is_full) recording->header.is_log_full = true;
    if (log->lacks_roles) recording->header.lacks_roles = true;

    uint64_t length = log->length;
    if (length > sizeof(log->text)) return;
    if (length == strlen(recording_reproducer(recording, REPRODUCER_LOG))) return;

    recording_set_reproducer(recording, REPRODUCER_LOG, log->text, length);
    recording_set_reproducer(recording, REPRODUCER_OPTIONS, log->options, sizeof(log->options));
}

const char *recording_reproducer(const struct recording *recording, enum reproducer_part part)
{
    return recording->reproducer[part] != NULL ? recording->reproducer[part] : "";
}

struct entry_texts *recording_texts(const struct recording *recording)
{
    return recording->texts;
}

const struct plan *recording_plan(const struct recording *recording)
{
    struct parse_error error;
    const char *text = recording_reproducer(recording, REPRODUCER_PLAN);
    if (recording->plan->count > 0) return recording->plan;

    plan_free(recording->plan);
    (void)plan_parse(text, strlen(text), recording->plan, &error); /* an error leaves it empty */
    return recording->plan;
}

bool recording_omits_noops(const struct recording *recording)
{
    return recording->omits_noops;
}

/* Update the properties of the whole recording. */
static void scan_event(struct recording *recording, const struct trace_event *event)
{
    led_terms_add_event(&recording->led_terms, event);
    if (event->kind == TRACE_LONG_TEXT) long_text_decode(event);
    if (trace_adds_slot(event, recording->header.slots)) recording->header.slots++;
    /* a user's node reports neither its votes nor its noops */
    if (event->kind == TRACE_BECAME_LEADER && event->votes != 0)
        recording->omits_noops = event->extra == 0;
}

void recording_add_page(struct recording *recording, const struct lesson_page *page)
{
    uint32_t count = recording->page_count;
    if (page->say_count == 0 || recording->end == 0) return;
    if (count > 0 && recording->pages[count - 1].page.say_count == page->say_count) return;
    recording->pages = xrealloc(recording->pages, (count + 1) * sizeof(recording->pages[0]));
    recording->pages[recording->page_count++] = (struct recorded_page){ recording->end - 1, *page };

    const char **texts = recording->pages[count].page.texts;
    for (size_t i = 0; i < COUNT(page->texts); i++) texts[i] = text_keep(texts[i]);
}

const struct lesson_page *recording_page(const struct recording *recording, uint32_t number,
                                         uint64_t *position)
{
    if (number >= recording->page_count) return NULL;
    *position = recording->pages[number].position;
    return &recording->pages[number].page;
}

void recording_set_harm_file(struct recording *recording, const char *name)
{
    snprintf(recording->header.harm_file, sizeof(recording->header.harm_file), "%s", name);
}

bool recording_harm_file(const struct recording *recording, char name[NAME_MAX + 1])
{
    snprintf(name, NAME_MAX + 1, "%.*s", NAME_MAX, recording->header.harm_file);
    /* an untrusted recording must not name other directories */
    return name[0] != '\0' && basename(name) == name;
}

void recording_set_verdict(struct recording *recording, const struct cluster_page *page)
{
    /* A late check can catch up, but missed events stay missed. */
    recording->header.has_unchecked_reads =
        page->reads == READS_LATE || page->reads == READS_SKIPPED;
    if (page->missed > 0) recording->header.has_unchecked_events = true;

    recording->header.violation = page->first_violation;
    recording_header_set_verdict(&recording->header, &recording->end_state.page);
}

void recording_set_violation(struct recording *recording, const struct violation *violation)
{
    recording->header.violation = *violation;
}

const struct violation *recording_violation(const struct recording *recording)
{
    return &recording->header.violation;
}

enum failure_kind recording_failure(const struct recording *recording)
{
    return violation_kind(&recording->header.violation);
}

void recording_set_run_verdict(struct recording *recording, const struct run_verdict *verdict)
{
    if (verdict->kind != recording_run_verdict(recording).kind)
        recording->header.verdict = *verdict;
}

struct run_verdict recording_run_verdict(const struct recording *recording)
{
    const struct recording_header *header = &recording->header;
    if (header->verdict.kind != JUDGED_NONE) return header->verdict;

    bool has_failed = header->violation.reason != VIOLATION_NONE;
    return (struct run_verdict){ has_failed ? JUDGED_FAILED : JUDGED_PASSED,
                                 .line = header->violation.line };
}

const struct recording_header *recording_get_header(const struct recording *recording)
{
    return &recording->header;
}

/* ---- appending ---- */

/* Append a block that starts with `keyframe`, and take ownership of `keyframe`. */
static struct block *append_block(struct recording *recording, struct keyframe *keyframe,
                                  uint64_t real_ns)
{
    if (recording->count == recording->capacity) {
        recording->capacity = MAX_OF(2 * recording->capacity, 64u);
        recording->blocks = xrealloc(recording->blocks, recording->capacity * sizeof(void *));
    }

    struct block *block = xmalloc(sizeof(*block));
    block->count = 0;
    block->first = recording->end;
    block->real_ns = real_ns;
    block->keyframe = keyframe;
    for (uint32_t i = 0; i < keyframe->slots; i++)
        led_terms_add_page(&recording->led_terms, &keyframe_peers(keyframe)[i].page);
    recording->blocks[recording->count++] = block;
    recording->bytes += block_bytes(block);
    return block;
}

void recording_restore_keyframe(struct recording *recording, struct keyframe *keyframe)
{
    append_block(recording, keyframe, 0);
}

bool recording_restore_events(struct recording *recording, const struct trace_event *events,
                              uint32_t count)
{
    struct block *block = recording->count > 0 ? recording->blocks[recording->count - 1] : NULL;
    if (block == NULL || count > BLOCK_EVENTS - block->count) return false;
    memcpy(&block->events[block->count], events, count * sizeof(*events));
    for (uint32_t i = 0; i < count; i++) scan_event(recording, &block->events[block->count++]);
    recording->end += count;
    return true;
}

static void begin_block(struct recording *recording, uint64_t real_ns)
{
    append_block(recording, keyframe_take(&recording->end_state), real_ns);

    while (recording->count > 2) {
        bool is_too_large = recording->max_bytes > 0 && recording->bytes > recording->max_bytes;
        bool is_too_old =
            recording->max_ns > 0 && real_ns - recording->blocks[1]->real_ns > recording->max_ns;
        if (!is_too_large && !is_too_old) break;

        drop_oldest_block(recording);
    } /* stay within the limits (RC1) */
}

void recording_add(struct recording *recording, const struct trace_event *event, uint64_t real_ns)
{
    struct block *block = recording->count > 0 ? recording->blocks[recording->count - 1] : NULL;
    if (block == NULL || block->count == BLOCK_EVENTS) {
        begin_block(recording, real_ns);
        block = recording->blocks[recording->count - 1];
    }
    block->events[block->count++] = *event;
    recording->end++;
    scan_event(recording, event);
    apply_event(&recording->end_state, event, 0);
    state_track_leader(&recording->end_state, event);
}

const struct cluster_state *recording_end_state(const struct recording *recording)
{
    return &recording->end_state;
}

void recording_skip_messages(struct recording *recording, const struct cluster_state *now)
{
    recording->end_state.in_flight.count = 0;
    memcpy(recording->end_state.link, now->link, sizeof(now->link));
}

void recording_resume(struct recording *recording, const struct cluster_state *now,
                      uint64_t real_ns)
{
    struct cluster_state *state = &recording->end_state;
    state->slots = MAX_OF(state->slots, now->slots);
    recording->header.slots = MAX_OF(recording->header.slots, state->slots);
    memcpy(state->peer, now->peer, sizeof(state->peer));
    memcpy(state->link, now->link, sizeof(state->link));
    state->in_flight = now->in_flight;
    state->clock = now->clock;
    state_derive(state);
    begin_block(recording, real_ns);
    recording->blocks[recording->count - 1]->keyframe->gap = 1;
}

static bool is_answer(const struct trace_event *event)
{
    return event->kind == TRACE_ANSWERED || event->kind == TRACE_CONFLICTING;
}

/* Return true if an inserted event belongs before a recorded one. If the times are equal, an answer
 * precedes the plan step that was waiting for it. */
static bool precedes(const struct trace_event *inserted, const struct trace_event *recorded)
{
    if (inserted->time_ns != recorded->time_ns) return inserted->time_ns < recorded->time_ns;
    return inserted->kind != TRACE_CALLED && recorded->self == 0;
}

void recording_insert(struct recording *recording, const struct trace_event *events,
                      size_t events_left, uint64_t removed, uint32_t first_replaced)
{
    struct block **blocks = recording->blocks;
    uint32_t count = recording->count;
    if (events_left == 0) return;

    uint64_t max_bytes = recording->max_bytes;
    uint32_t page = 0;
    recording->max_bytes = 0; /* no limit, so that inserted events do not evict others */
    /* add all events again, because the keyframes depend on them */
    recording->blocks = NULL;
    recording->bytes = recording->count = recording->capacity = 0;
    recording->end = recording->first;

    uint64_t real_ns = 0;
    for (uint32_t at = 0; at < count; at++) {
        struct block *block = blocks[at];
        if (at == 0 || block->keyframe->gap) {
            if (at > 0) block->keyframe->violations |= recording->end_state.page.violations;
            keyframe_restore(block->keyframe, &recording->end_state);
            state_derive(&recording->end_state);
            append_block(recording, block->keyframe, block->real_ns);
        } else free(block->keyframe);

        for (uint32_t i = 0; i < block->count; i++) {
            for (; events_left > 0 && precedes(events, &block->events[i]); events_left--)
                recording_add(recording, events++, block->real_ns);

            const struct trace_event *event = &block->events[i];
            bool is_replaced = trace_is_operation(event->kind) && event->extra >= first_replaced;
            if (block->first + i != removed && !is_replaced)
                recording_add(recording, event, block->real_ns);

            for (; page < recording->page_count; page++) {
                if (recording->pages[page].position > block->first + i) break;
                recording->pages[page].position = MAX_OF(recording->end, 1) - 1;
            }
        }
        real_ns = block->real_ns;
        free(block);
    }
    free(blocks);

    /* an answer in the last instant may still wait behind its own call */
    uint64_t end_ns = recording->end_state.time_ns;
    size_t answered = 0;
    for (size_t i = 0; i < events_left && events[i].time_ns == end_ns; i++)
        if (events[i].kind == TRACE_UNSAFE || is_answer(&events[i])) answered = i + 1;
    for (; answered > 0; answered--, events_left--) recording_add(recording, events++, real_ns);

    /* the calls that are open at the end tell how long the last outage has lasted */
    for (; events_left > 0; events_left--, events++)
        if (events->kind == TRACE_STOPPED_WAITING && events->duration_ns >= PHASE_MIN_NS)
            recording_add(recording, events, real_ns);
    recording->max_bytes = max_bytes;
}

void recording_renumber_entries(struct recording *recording, const uint32_t *numbers, size_t count)
{
    for (uint32_t at = 0; at < recording->count; at++) {
        struct block *block = recording->blocks[at];
        for (struct trace_event *event = block->events; event < block->events + block->count;
             event++)
            if (event->kind == TRACE_OPERATION_ENTRY)
                event->extra = event->extra < count ? numbers[event->extra] : 0;
    }
}

void recording_mark_conflict(struct recording *recording, uint64_t position)
{
    struct block *block = recording->blocks[recording_block_of(recording, position)];
    block->events[position - block->first].kind = TRACE_CONFLICTING;
}

/* ---- reading ---- */

uint64_t recording_first(const struct recording *recording)
{
    return recording->first;
}

uint64_t recording_missing_ns(const struct recording *recording)
{
    struct trace_event first;
    if (!recording_event(recording, recording->first, &first)) return 0;

    const struct keyframe *start = recording->blocks[0]->keyframe;
    bool has_earlier_events = start->cluster_ns > 0 || start->gap;
    return has_earlier_events ? first.time_ns : 0;
}

uint64_t recording_end(const struct recording *recording)
{
    return recording->end;
}

uint32_t recording_block_of(const struct recording *recording, uint64_t position)
{
    uint32_t low = 0, high = recording->count - 1;
    while (low < high) { /* find the last block that starts at or before the event */
        uint32_t middle = (low + high + 1) / 2;
        if (recording->blocks[middle]->first <= position) low = middle;
        else high = middle - 1;
    }
    return low;
}

bool recording_event(const struct recording *recording, uint64_t position,
                     struct trace_event *event)
{
    if (position < recording->first || position >= recording->end) return false;
    const struct block *block = recording->blocks[recording_block_of(recording, position)];
    *event = block->events[position - block->first];
    return true;
}

static bool is_fault(const struct trace_event *event)
{
    bool is_routine = event->kind == TRACE_STARTED || event->kind == TRACE_CLOCK_RATE;
    bool is_mistake = event->kind == TRACE_ILLEGAL_STATE || event->kind == TRACE_NODE_PROBLEM;
    if (is_routine || is_mistake || trace_confirms_kill(event)) return false;

    return event->kind == TRACE_TIMEOUT_FORCED || trace_topic(event->kind) == TOPIC_FAULT;
}

bool recording_stop_matches(enum event_search stop, const struct trace_event *event)
{
    enum topic topic = trace_topic(event->kind);
    switch (stop) {
    case FIND_ELECTION:
        return event->kind == TRACE_BECAME_CANDIDATE || event->kind == TRACE_BECAME_LEADER;
    case FIND_FAULT: return is_fault(event);
    case FIND_MESSAGE: return trace_is_message(event->kind) && event->kind != TRACE_HELD;
    case FIND_UNSAFE: return event->kind == TRACE_UNSAFE;
    case FIND_PLAN_FAILED: return event->kind == TRACE_PLAN_FAILED;
    case FIND_EVENT:
        return event->kind == TRACE_STORED ||
               (!trace_is_hidden(event->kind) && !trace_is_message(event->kind) &&
                topic != TOPIC_DROP);
    case FIND_RARE:
        return event->kind == TRACE_PROPOSED ||
               (!trace_is_hidden(event->kind) && !trace_is_message(event->kind) &&
                !trace_is_frequent(event->kind));
    case FIND_ANY: break;
    }
    return event->kind != TRACE_QUOTED; /* that is only a piece of a line */
}

static bool stops_at(const struct recording *recording, enum event_search stop,
                     const struct trace_event *event)
{
    bool may_be_read = stop == FIND_RARE && event->kind == TRACE_PROPOSED;
    return recording_stop_matches(stop, event) &&
           !(may_be_read && entries_are_reads(recording->texts, event));
}

uint64_t recording_find(const struct recording *recording, uint64_t position, bool back,
                        enum event_search stop)
{
    struct trace_event event;
    if (recording->end == recording->first) return recording->end;
    if (back) {
        for (uint64_t at = MIN_OF(position, recording->end); at > recording->first; at--)
            if (recording_event(recording, at - 1, &event) && stops_at(recording, stop, &event))
                return at - 1;
    } else {
        for (uint64_t at = MAX_OF(position + 1, recording->first); at < recording->end; at++)
            if (recording_event(recording, at, &event) && stops_at(recording, stop, &event))
                return at;
    }
    return recording->end;
}

uint64_t recording_find_time(const struct recording *recording, uint64_t time_ns)
{
    uint64_t low = recording->first, high = recording->end;
    struct trace_event event;
    /* binary search is good enough, because events are almost sorted by time */
    while (low < high) {
        uint64_t middle = low + (high - low) / 2;
        if (recording_event(recording, middle, &event) && event.time_ns <= time_ns)
            low = middle + 1;
        else high = middle;
    }
    return low > recording->first ? low - 1 : low;
}

/* ---- the state at an event ---- */

struct recording_block recording_block(const struct recording *recording, uint32_t number)
{
    CHECK(number < recording->count);
    const struct block *block = recording->blocks[number];
    return (struct recording_block){ block->first, block->count, block->keyframe->gap != 0,
                                     block->events };
}

void recording_restore_block(const struct recording *recording, uint32_t number,
                             struct cluster_state *state)
{
    CHECK(number < recording->count);
    keyframe_restore(recording->blocks[number]->keyframe, state);
}

/* A peer reports its log just after its start. If it starts at `position`, apply those events
 * early, so that its log is never unknown. Applying them again later changes nothing. */
static void apply_loaded_log(const struct recording *recording, uint64_t position,
                             struct cluster_state *state)
{
    enum { START_EVENTS = 128 };
    struct trace_event start, event;
    if (!recording_event(recording, position, &start) || start.kind != TRACE_STARTED) return;
    for (uint64_t at = position + 1;
         at < position + START_EVENTS && recording_event(recording, at, &event); at++) {
        if (event.self != start.self) continue;
        if (event.kind == TRACE_STARTED) break;
        event.time_ns = start.time_ns;
        if (event.kind == TRACE_LOADED || event.kind == TRACE_CONFIGURATION_LOADED)
            apply_event(state, &event, 0);
    }
}

void recording_complete_state(const struct recording *recording, uint64_t position,
                              struct cluster_state *state)
{
    apply_loaded_log(recording, position, state);
    state->led_terms = recording->led_terms;
    state_derive(state);
    state->leaderless_ns = state->time_ns - MIN_OF(state->last_leader_ns, state->time_ns);

    clear_held(state);
    count_held(state);
}

void recording_restore_end_state(struct recording *recording)
{
    if (recording->end == recording->first) return;

    struct cluster_state *state = &recording->end_state;
    const struct block *block =
        recording->blocks[recording_block_of(recording, recording->end - 1)];
    recording_header_init_state(&recording->header, state);
    keyframe_restore(block->keyframe, state);
    state_derive(state);

    for (uint64_t i = 0; i < recording->end - block->first; i++) {
        apply_event(state, &block->events[i], 0);
        state_track_leader(state, &block->events[i]);
    }
    recording_complete_state(recording, recording->end - 1, state);
}

struct recording *recording_until(const struct recording *recording, uint64_t end)
{
    struct recording *part = xrealloc(NULL, sizeof(*part));
    *part = *recording;
    if (end >= recording->end) return part;

    part->end = end;
    recording_restore_end_state(part);
    return part;
}
