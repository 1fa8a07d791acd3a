/* replay/model/feed.c - merges each new event into an existing line, or adds a line for it. */
#include "replay/model/feed.h"

#include "base/words/trace_text.h"
#include "fault/command_event.h"
#include "replay/record/entry_texts.h"

#include <stdio.h>
#include <string.h>

static const uint64_t MERGE_WINDOW_NS = 200 * NS_PER_MS;
/* A line that several peers share shows only the first peer's time, so they must be this close. */
static const uint64_t SHARED_WINDOW_NS = 25 * NS_PER_MS;
/* Search only this many of the newest lines for one to merge with. That is enough for an election
 * with 63 peers. */
enum { MERGE_SEARCH_LINES = 96 };

bool feed_is_milestone(uint32_t kind)
{
    enum topic topic = trace_topic(kind);
    return topic == TOPIC_LEAD || topic == TOPIC_MEMBER || topic == TOPIC_FAULT ||
           topic == TOPIC_PLAN;
}

static bool is_candidacy(uint32_t kind)
{
    return kind == TRACE_BECAME_CANDIDATE || kind == TRACE_BECAME_PRE_CANDIDATE;
}

static bool has_equal_values(const struct trace_event *x, const struct trace_event *y)
{
    return x->term == y->term && trace_has_equal_fields(x, y);
}

/* Return true if two events have the same kind, and the same wording if `extra` selects it. */
static bool is_same_kind(const struct trace_event *x, const struct trace_event *y)
{
    if (x->kind != y->kind) return false;

    switch (x->kind) {
    case TRACE_PROPOSED:
    case TRACE_CHANGE:
    case TRACE_DUPLICATED:
    case TRACE_PRE_VOTE_REJECTED:
    case TRACE_READS_CONFIRMED: return x->extra == y->extra;
    case TRACE_CONFIGURED:
        return (x->extra == CONFIGURATION_RESTORED) == (y->extra == CONFIGURATION_RESTORED);
    default: return true;
    }
}

/* Return true if the event repeats the line exactly. A second fault or leader change on the same
 * peer does not count as a repetition (FD2). */
static bool is_repetition(const struct feed_line *line, const struct trace_event *event)
{
    uint64_t low = MIN_OF(line->event.time_ns, event->time_ns);
    if (!is_same_kind(&line->event, event) || line->event.other != event->other) return false;
    if (!has_equal_values(&line->event, event) || event->kind == TRACE_CONFLICTING) return false;
    if (peer_count(line->others) > 1 || line->repairs > 0) return false;

    /* a report that comes much later gets a new line (FD1) */
    bool joins = !peer_in(line->peers, event->self) && event->kind != TRACE_STARTED;
    uint64_t window_ns = joins ? SHARED_WINDOW_NS : MERGE_WINDOW_NS;
    if (MAX_OF(line->event.time_ns, event->time_ns) - low > window_ns) return false;
    return !feed_is_milestone(event->kind) || !peer_in(line->peers, event->self);
}

/* Return true if a peer rejects several candidates for the same reason. */
static bool is_same_rejection(const struct trace_event *x, const struct trace_event *y)
{
    return x->kind == TRACE_VOTE_REJECTED_VOTED && x->voted_for == y->voted_for;
}

/* Return true if the peer has not appended the first entries of the line, or has also appended
 * earlier ones. */
static bool has_other_range(const struct feed_line *line, const struct trace_event *event)
{
    if (event->kind != TRACE_APPENDED || event->first_index == line->first_index) return false;
    return event->first_index < line->first_index || !peer_in(line->appenders, event->self);
}

/* Return true if the event differs from the line only in its numbers, and has the same term (FD2).
 */
static bool is_variation(const struct feed_line *line, const struct trace_event *event)
{
    if (!is_same_kind(&line->event, event) || has_other_range(line, event)) return false;
    if (line->event.other != event->other && !is_same_rejection(&line->event, event)) return false;

    bool is_same_term = line->event.term == event->term;
    switch (trace_row(event->kind)->merging) {
    case MERGE_OWN: return is_same_term && line->peers == peer_bit(event->self);
    case MERGE_RANGE: /* separate writes keep their order: append, commit, append, commit (FD1) */
        return is_same_term && event->time_ns <= line->event.time_ns + MERGE_WINDOW_NS;
    case MERGE_COUNTED: return true;
    case MERGE_EQUAL: break;
    }
    return false;
}

/* Return true if the event must stay below the line, because the same peer reported both (FD5). */
static bool must_follow(const struct feed_line *line, const struct trace_event *event)
{
    if (!peer_in(line->peers, event->self)) return false;
    return !trace_is_frequent(line->event.kind) ||
           (trace_is_routine(line->event.kind) && !trace_is_frequent(event->kind));
}

/* Return the line into which the event can be merged, or NULL. A line that precedes a fault or a
 * leader change accepts only exact repetitions, and vote rejections from the same election. */
static struct feed_line *find_line(struct feed *feed, const struct trace_event *event)
{
    uint32_t stop = feed->count > MERGE_SEARCH_LINES ? feed->count - MERGE_SEARCH_LINES : 0;
    bool after_milestone = false, after_own = false;
    for (uint32_t i = feed->count; i > stop; i--) {
        struct feed_line *line = &feed->lines[i - 1];
        if (is_repetition(line, event))
            return after_own && !peer_in(line->peers, event->self) ? NULL : line;
        after_own = after_own || must_follow(line, event);
        bool may_vary = !after_milestone || is_same_rejection(&line->event, event);
        if (may_vary && is_variation(line, event)) return line;
        after_milestone = after_milestone || feed_is_milestone(line->event.kind);
    }
    return NULL;
}

/* Merge an event into a line. Return true if the line's time has changed. If a peer only repeats
 * another peer's event, the line keeps its time, so that causes stay above their effects (FD1). */
static bool merge_event(struct feed_line *line, const struct trace_event *event)
{
    uint64_t first = MIN_OF(line->event.first_index, event->first_index);
    uint64_t last = MAX_OF(line->event.last_index, event->last_index);
    bool repeats = is_repetition(line, event) && !peer_in(line->peers, event->self) &&
                   /* an APPLIED line always moves down, because it must follow the commits */
                   event->kind != TRACE_APPLIED;
    uint64_t time_ns = repeats ? line->event.time_ns : event->time_ns;

    if (line->count++ == 1)
        line->own_ms[line->event.self] = (uint32_t)(line->event.time_ns / NS_PER_MS);
    line->first_ns = MIN_OF(line->first_ns, event->time_ns);
    line->first_index = MIN_OF(line->first_index, event->first_index);
    line->appenders |= peer_bit(event->self);
    line->has_variations |= !has_equal_values(&line->event, event);

    /* A line for a routine event lists only the peers that have reached its last entry. */
    if (trace_is_routine(event->kind) && trace_last_index(event) < trace_last_index(&line->event))
        return false;

    if (trace_is_routine(event->kind) && trace_last_index(event) > trace_last_index(&line->event))
        line->peers = 0;
    line->event = *event;
    line->event.time_ns = time_ns;
    if (event->kind == TRACE_APPENDED || event->kind == TRACE_PROPOSED) {
        /* extend the range of indexes in the line */
        line->event.first_index = first;
        line->event.last_index = last;
    }
    line->peers |= peer_bit(event->self);
    line->others |= peer_bit(event->other);
    line->own_ms[event->self] = (uint32_t)(event->time_ns / NS_PER_MS);
    return !repeats;
}

uint64_t feed_own_time(const struct feed_line *line, uint32_t peer)
{
    return line->own_ms[peer] != 0 ? line->own_ms[peer] * NS_PER_MS : line->event.time_ns;
}

/* Move a line whose time has changed, so that the feed stays sorted (FD1). */
static void restore_order(struct feed *feed, struct feed_line *line)
{
    struct feed_line *end = feed->lines + feed->count, moved = *line;
    for (; line + 1 < end && line[1].event.time_ns <= moved.event.time_ns; line++) *line = line[1];
    *line = moved;
}

void feed_extend_back(struct feed_line *range, const struct feed_line *older)
{
    if (range->count == 0) *range = *older;
    else range->count += older->count;
    range->first_ns = MIN_OF(range->first_ns, older->first_ns);
    range->first_index = MIN_OF(range->first_index, older->first_index);
}

/* Delete old lines to make room. Frequent events and candidacies are deleted first, so that they
 * don't push out rarer events (FD3). Candidacies can be frequent, because an isolated peer keeps
 * starting elections. */
static void make_room(struct feed *feed)
{
    enum { EVICT_LINES = FEED_LINES / 4 };
    uint32_t kept = 0;
    struct feed_line commits = { 0 }; /* deleted commits, which the next commit line takes over */

    for (uint32_t i = 0; i < feed->count; i++) {
        struct feed_line *line = &feed->lines[i];
        uint32_t kind = line->event.kind;
        bool is_rare = !trace_is_frequent(kind) && !is_candidacy(kind);
        bool is_kept = i >= feed->count - EVICT_LINES || is_rare;
        if (kind == TRACE_COMMITTED && commits.count > 0) feed_extend_back(line, &commits);
        if (kind == TRACE_COMMITTED && !is_kept) commits = *line;
        else if (kind == TRACE_COMMITTED || feed_is_milestone(kind)) commits.count = 0;
        if (is_kept) feed->lines[kept++] = *line;
    }

    feed->count = kept;
    if (kept <= FEED_LINES - EVICT_LINES) return;
    feed->count -= EVICT_LINES;
    memmove(feed->lines, feed->lines + EVICT_LINES, feed->count * sizeof(feed->lines[0]));
}

/* Return true if the peer of a BECAME_FOLLOWER event was a candidate in an earlier term. */
static bool was_outdated_candidate(const struct feed *feed, const struct trace_event *event)
{
    bool is_new_term = false, was_pre_candidate = false;
    for (const struct feed_line *line = feed->lines; line < feed->lines + feed->count; line++) {
        if (!peer_in(line->peers, event->self)) continue;
        if (is_candidacy(line->event.kind))
            was_pre_candidate = line->event.kind == TRACE_BECAME_PRE_CANDIDATE;
        if (line->event.term != event->term) continue;
        if (line->event.kind == TRACE_STEPPED_DOWN) return false;
        is_new_term |= line->event.kind == TRACE_TERM_SEEN;
    }
    return is_new_term && !was_pre_candidate;
}

/* Return true if an event adds nothing to the other events and the table of peers: a candidate's
 * vote for itself, a vote that arrives after the election, the arrival of a rejection, or a peer
 * that becomes a follower and has a STEPPED_DOWN or LEADER_KNOWN event for that. */
static bool is_redundant(const struct feed *feed, const struct trace_event *event)
{
    switch (event->kind) {
    case TRACE_VOTE_COUNTED:
    case TRACE_PRE_VOTE_COUNTED: return event->other == event->self;
    case TRACE_VOTE_LATE:
    case TRACE_VOTE_REJECTION_RECEIVED: return true;
    case TRACE_BECAME_FOLLOWER: return !was_outdated_candidate(feed, event);
    default: return false;
    }
}

/* Return true if `event` is the effect of a plan's step. */
static bool is_same_command(const struct trace_event *step, const struct trace_event *event)
{
    struct command_event planned = command_event_decode(step), done = command_event_decode(event);
    if (planned.verb != done.verb) return false;

    /* `every` may have injected the same verb with other arguments */
    bool has_arguments = done.typed_length > 0 && done.verb != VERB_LOAD;
    done.text[done.typed_length] = '\0';
    return !has_arguments || strcmp(planned.text, done.text) == 0;
}

/* Return the line for the plan step that just executed this command, or NULL. */
static struct feed_line *find_step(struct feed *feed, const struct trace_event *event)
{
    if (event->self != 0 || event->kind == TRACE_PLAN_STEP ||
        command_event_verb(event) == VERB_COUNT)
        return NULL;

    for (uint32_t i = feed->count; i > 0; i--) {
        struct feed_line *line = &feed->lines[i - 1];
        if (line->event.time_ns + MERGE_WINDOW_NS < event->time_ns) return NULL;
        if (line->event.kind != TRACE_PLAN_STEP) continue;
        return is_same_command(&line->event, event) ? line : NULL;
    }
    return NULL;
}

/* Insert a line in time order (FD1). */
static void insert_line(struct feed *feed, const struct feed_line *line)
{
    if (feed->count == FEED_LINES) make_room(feed);
    uint32_t at = feed->count;
    while (at > 0 && feed->lines[at - 1].event.time_ns > line->event.time_ns) at--;
    memmove(feed->lines + at + 1, feed->lines + at, (feed->count - at) * sizeof(feed->lines[0]));
    feed->lines[at] = *line;
    feed->count++;
}

/* If the event is part of a log repair, return the follower. Otherwise, return PEER_NONE. */
static uint32_t repaired_peer(const struct trace_event *event)
{
    if (event->kind == TRACE_APPEND_REJECTED_SHORT) return event->self;
    return event->kind == TRACE_BACKED_OFF ? event->other : PEER_NONE;
}

/* Return true if a line is about the same follower's repairs in the same term as `event`. */
static bool is_repair_line(const struct feed_line *line, const struct trace_event *event)
{
    uint32_t follower = repaired_peer(event);
    if (line->event.term != event->term) return false;
    if (line->event.kind == TRACE_APPEND_REJECTED_SHORT) return peer_in(line->peers, follower);
    return repaired_peer(&line->event) == follower;
}

/* Under message loss, a follower falls behind again and again. If its log has grown since it last
 * rejected a request, replace the lines about its repairs with one line (FD4). A fault or a leader
 * change starts over. Return true if such a line stands for the event. */
static bool fold_repair(struct feed *feed, const struct trace_event *event)
{
    struct feed_line last = { 0 }; /* the follower's newest rejection */
    uint32_t first = feed->count, follower = repaired_peer(event);
    if (follower == PEER_NONE) return false;

    for (; first > 0 && !feed_is_milestone(feed->lines[first - 1].event.kind); first--) {
        const struct feed_line *line = &feed->lines[first - 1];
        if (last.count == 0 && line->event.kind != TRACE_BACKED_OFF && is_repair_line(line, event))
            last = *line;
    }
    if (last.count == 0 || event->kind == TRACE_BACKED_OFF ||
        event->last_index <= last.event.last_index)
        return last.repairs > 0;

    uint32_t kept = first;
    for (struct feed_line *line = feed->lines + first; line < feed->lines + feed->count; line++) {
        if (is_repair_line(line, event)) {
            if (peer_count(line->peers) == 1) continue;
            line->count -= line->count / peer_count(line->peers);
            line->peers &= ~peer_bit(follower);
        }
        feed->lines[kept++] = *line;
    }

    feed->count = kept;
    insert_line(feed, &(struct feed_line){ .event = *event,
                                           .peers = peer_bit(follower),
                                           .others = peer_bit(event->other),
                                           .count = 1,
                                           .first_ns = MIN_OF(last.first_ns, event->time_ns),
                                           .repairs = MAX_OF(last.repairs, 1) + 1 });
    return true;
}

void feed_add_split_vote(struct feed *feed, const struct trace_event *rejection,
                         peer_set candidates)
{
    for (uint32_t i = 0; i < feed->count; i++) {
        const struct feed_line *line = &feed->lines[i];
        bool has_result = line->is_split_vote || line->event.kind == TRACE_BECAME_LEADER;
        if (has_result && line->event.term == rejection->term) return;
    }

    insert_line(feed, &(struct feed_line){ .event = *rejection,
                                           .peers = candidates,
                                           .others = peer_bit(0),
                                           .count = peer_count(candidates),
                                           .is_split_vote = true });
}

void feed_remove_split_vote(struct feed *feed, uint64_t term)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < feed->count; i++) {
        const struct feed_line *line = &feed->lines[i];
        if (!line->is_split_vote || line->event.term != term) feed->lines[kept++] = *line;
    }
    feed->count = kept;
}

/* Return the first index of a new line. A commit names only its last entry, so its range begins
 * after the previous commit, if the feed still has that. */
static uint64_t first_index_of(const struct feed *feed, const struct trace_event *event)
{
    for (uint32_t i = feed->count; i > 0 && event->kind == TRACE_COMMITTED; i--) {
        const struct trace_event *earlier = &feed->lines[i - 1].event;
        if (earlier->kind == TRACE_COMMITTED) return MIN_OF(earlier->index + 1, event->index);
    }
    return event->first_index;
}

/* Return true if the event rejects a peer, in the turn in which an old message from it arrived. */
static bool answers_old_message(const struct feed *feed, const struct trace_event *event)
{
    if (!trace_has(event->kind, IS_PROBLEM) || trace_topic(event->kind) == TOPIC_DROP) return false;

    for (uint32_t i = feed->count; i > 0; i--) {
        const struct trace_event *arrival = &feed->lines[i - 1].event;
        if (arrival->time_ns != event->time_ns) return false;

        bool is_old = arrival->kind == TRACE_DUPLICATED && arrival->extra == 1;
        if (is_old && arrival->self == event->self && arrival->other == event->other) return true;
    }
    return false;
}

void feed_add(struct feed *feed, const struct trace_event *event)
{
    /* ignore invalid events, because shared memory is untrusted */
    if (event->self > PEER_MAX || event->other > PEER_MAX) return;
    if (trace_is_hidden(event->kind) || trace_confirms_kill(event) || is_redundant(feed, event))
        return;
    if (fold_repair(feed, event)) return;

    struct feed_line *step = find_step(feed, event), *line = find_line(feed, event);
    if (step != NULL) {
        if (event->kind == TRACE_LINKS_CHANGED) /* its text also has the chosen peers */
            trace_event_set_command(&step->event, command_event_decode(event).text);
        step->is_fault_step = true;
        step->others |= trace_others(event);
        return;
    }
    if (line != NULL) {
        line->answers_old = answers_old_message(feed, event);
        if (merge_event(line, event)) restore_order(feed, line);
        return;
    }

    insert_line(feed, &(struct feed_line){ .event = *event,
                                           .peers = peer_bit(event->self),
                                           .others = trace_others(event),
                                           .appenders = peer_bit(event->self),
                                           .count = 1,
                                           .ends_candidacy = event->kind == TRACE_BECAME_FOLLOWER,
                                           .answers_old = answers_old_message(feed, event),
                                           .first_ns = event->time_ns,
                                           .first_index = first_index_of(feed, event) });
}

const struct trace_event *feed_find_deposition(const struct feed *feed,
                                               const struct trace_event *won)
{
    const struct trace_event *found = NULL;
    uint64_t led_term = 0, candidate_term = 0, returning_term = 0;
    for (uint32_t i = 0; i < feed->count && feed->lines[i].event.time_ns < won->time_ns; i++) {
        const struct trace_event *event = &feed->lines[i].event;
        if (event->kind == TRACE_BECAME_LEADER) led_term = event->term;
        if (event->kind == TRACE_BECAME_CANDIDATE) candidate_term = event->term;
        if (event->kind == TRACE_LINKS_CHANGED || feed->lines[i].is_fault_step)
            returning_term = candidate_term;
        bool has_seen_term = event->kind == TRACE_STEPPED_DOWN && event->term > event->old_term;
        if (has_seen_term && (event->term > event->old_term + 1 || event->term == returning_term))
            found = event;
    }
    return found != NULL && found->old_term == led_term ? found : NULL;
}

uint32_t feed_deposer(const struct feed *feed, const struct trace_event *step_down)
{
    for (const struct feed_line *line = feed->lines; line < feed->lines + feed->count; line++)
        if (line->event.kind == TRACE_BECAME_CANDIDATE && line->event.term == step_down->term)
            return peer_in(line->peers, step_down->other) ? step_down->other : line->event.self;
    return step_down->other;
}

/* ---- descriptions ---- */

void feed_describe(struct out *out, const struct trace_event *event, peer_set peers)
{
    narrate_in_full(out, &(struct narration){ .event = event, .peers = peers });
}

const char *feed_label(uint32_t kind)
{
    if (kind == TRACE_PLAN_STEP) return "plan";
    if (kind == TRACE_ANSWERED || kind == TRACE_CONFLICTING) return "cluster";
    return trace_has(kind, IS_ACTION) ? "action:" : "";
}
