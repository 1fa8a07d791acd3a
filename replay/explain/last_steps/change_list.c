/* replay/explain/last_steps/change_list.c - compares reports, and joins them with a lab's notes. */
#include "replay/explain/last_steps/change_list.h"

#include <string.h>

/* The other places are for the term, role, vote, snapshot, commit index and applied index, and for
 * a lab's last two notes. */
enum { REPORTED_EVENTS_MAX = STEP_CHANGES_MAX - 8 };
static_assert(STEP_CHANGE_KIND_COUNT <= 32, "each kind has a bit");

static change_kind_set kind_bit(enum step_change_kind kind)
{
    CHECK(kind < STEP_CHANGE_KIND_COUNT);
    return (change_kind_set)1 << kind;
}

/* Append a change. If there are `limit` already, drop the oldest (CG3). */
static void append(struct step_changes *changes, uint32_t limit, const struct step_change *change)
{
    CHECK(limit <= STEP_CHANGES_MAX);
    CHECK(changes->count <= limit);

    if (changes->count == limit) {
        memmove(changes->items, changes->items + 1, --changes->count * sizeof(*change));
        changes->omitted++;
    }
    changes->items[changes->count++] = *change;
}

static void clear(struct step_changes *changes)
{
    changes->count = changes->omitted = 0;
}

/* ---- a lab's notes ---- */

static bool may_lack_values(enum step_change_kind kind)
{
    return kind == CHANGED_ROLE || kind == CHANGED_DELETION || kind == CHANGED_ENTRIES;
}

/* Return true if a note has its own values. Otherwise, only a report can tell its effect. */
static bool has_values(const struct step_change *note)
{
    return !may_lack_values(note->kind) || note->from != 0 || note->to != 0;
}

/* Return the kinds of reported changes of which a lab notes all, if it notes one like this. */
static change_kind_set covered_by(const struct step_change *note)
{
    enum step_change_kind kind = note->kind;
    if (!has_values(note)) return 0;
    if (kind == CHANGED_DELETION || kind == CHANGED_ENTRIES)
        return kind_bit(CHANGED_DELETION) | kind_bit(CHANGED_ENTRIES);
    if (kind == CHANGED_MATCH_INDEX) return kind_bit(kind) | kind_bit(CHANGED_FIRST_MATCH_INDEX);
    if (kind == CHANGED_SENT_COMMANDS || kind == CHANGED_SENT_SNAPSHOT)
        return kind_bit(CHANGED_APPLIED);
    return kind_bit(kind);
}

void change_list_begin_process(struct change_list *list)
{
    list->covered = 0;
}

static bool is_about_same(const struct step_change *a, const struct step_change *b)
{
    return a->kind == b->kind && a->follower == b->follower;
}

static bool is_same_place(const struct step_place *a, const struct step_place *b)
{
    bool is_same_rpc = a->rpc.peer == b->rpc.peer && a->rpc.is_reply == b->rpc.is_reply;
    return is_same_rpc && strcmp(a->line, b->line) == 0 && strcmp(a->caller, b->caller) == 0;
}

/* Return true if a line has only run once more, as in a loop that commits one entry at a time. */
static bool repeats(const struct step_change *note, const struct step_change *previous)
{
    if (!is_about_same(note, previous)) return false;
    if (!is_same_place(&note->place, &previous->place)) return false;

    if (may_lack_values(note->kind)) return !has_values(note) && !has_values(previous);
    if (note->kind == CHANGED_SENT_COMMANDS) return note->from == previous->to + 1;
    return note->kind != CHANGED_SENT_SNAPSHOT && note->from == previous->to;
}

static bool has_range(const struct step_change *note)
{
    return note->kind == CHANGED_SENT_COMMANDS || note->kind == CHANGED_COMMIT;
}

/* Move the last note, whose place is complete now, to the others. */
static void end_note(struct change_list *list)
{
    if (!list->has_last_note) return;
    list->has_last_note = false;

    struct step_changes *notes = &list->notes;
    struct step_change *previous = notes->count > 0 ? &notes->items[notes->count - 1] : NULL;
    if (previous != NULL && repeats(&list->last_note, previous)) {
        previous->to = list->last_note.to;
        previous->place.times += !has_range(previous); /* a range says more than the count */
        return;
    }

    if (notes->count == STEP_CHANGES_MAX) list->dropped |= kind_bit(notes->items[0].kind);
    append(notes, STEP_CHANGES_MAX, &list->last_note);
}

static bool add_note(struct change_list *list, const struct trace_event *event)
{
    end_note(list);
    if (event->extra >= STEP_CHANGE_KIND_COUNT) return false;

    enum step_change_kind kind = (enum step_change_kind)event->extra;
    list->last_note = (struct step_change){
        kind, event->other, event->old_index, event->new_index, event->entry_term, .place.times = 1
    };
    list->covered |= covered_by(&list->last_note);
    list->noted_since_report |= kind_bit(kind);

    /* a new leader resets every match index, which would fill the step */
    list->has_last_note = kind != CHANGED_MATCH_INDEX || event->new_index != 0;
    return list->has_last_note;
}

void change_list_add_place(struct change_list *list, const struct step_quote *quote)
{
    CHECK(quote->kind >= QUOTE_FUNCTION);
    CHECK(quote->kind <= QUOTE_REPLY);
    if (!list->has_last_note) return;

    struct step_place *place = &list->last_note.place;
    char *text = place->rpc.method;
    if (quote->kind == QUOTE_FUNCTION) text = place->function;
    if (quote->kind == QUOTE_LINE) text = place->line;
    if (quote->kind == QUOTE_CALLER) text = place->caller;
    step_copy_text(text, STEP_PLACE_BYTES, quote->text);

    if (text == place->rpc.method) {
        place->rpc.peer = quote->other;
        place->rpc.is_reply = quote->kind == QUOTE_REPLY;
    }
}

/* ---- reports ---- */

static void add_reported(struct change_list *list, struct step_change change)
{
    append(&list->reported, REPORTED_EVENTS_MAX, &change);
}

/* A snapshot that conflicts with the log replaces all of it, so the events list each entry after it
 * as new. But the peer may have kept those that it had, and no report tells that apart. */
static void add_entries(struct change_list *list, const struct trace_event *event)
{
    uint64_t first = event->first_index, last = event->last_index, term = event->entry_term;
    uint64_t old_end = list->has_installed ? MIN_OF(list->state.last_index, last) : 0;

    if (first <= old_end)
        add_reported(list, (struct step_change){ CHANGED_TAIL, .from = first, old_end, term });
    if (old_end < last) {
        first = MAX_OF(first, old_end + 1);
        add_reported(list, (struct step_change){ CHANGED_ENTRIES, .from = first, last, term });
    }
}

/* A lower index only means that the leader no longer reports it, unless MATCH_BACK says so. */
static void add_match_index(struct change_list *list, uint32_t follower, uint64_t index)
{
    uint64_t old_index = list->match_index[follower];
    list->match_index[follower] = index;
    if (index <= old_index) return;

    bool is_first = list->has_won && old_index == 0;
    enum step_change_kind kind = is_first ? CHANGED_FIRST_MATCH_INDEX : CHANGED_MATCH_INDEX;
    add_reported(list, (struct step_change){ kind, follower, old_index, .to = index });
}

/* Return true if the report differs from the previous one. */
static bool add_report(struct change_list *list, const struct trace_event *event)
{
    struct trace_event previous = step_state_encode(&list->state);
    list->state = step_state_decode(event);
    list->noted_since_report = 0;
    list->has_reported = true;
    list->has_installed = false;

    bool has_same_standing = event->term == previous.term && event->extra == previous.extra &&
                             event->other == previous.other;
    return !has_same_standing || !trace_has_equal_fields(event, &previous);
}

bool change_list_add_event(struct change_list *list, const struct trace_event *event)
{
    CHECK(event->other <= PEER_MAX);

    switch (event->kind) {
    case TRACE_NOTED: return add_note(list, event);
    case TRACE_REPORTED: return add_report(list, event);
    case TRACE_PROPOSED:
    case TRACE_APPENDED: add_entries(list, event); return true;
    case TRACE_TRUNCATED:
        add_reported(list, (struct step_change){ CHANGED_DELETION, .from = event->first_index,
                                                 .to = event->last_index });
        return true;
    case TRACE_SNAPSHOT_INSTALLED: list->has_installed = true; return true;
    case TRACE_BECAME_LEADER:
        memset(list->match_index, 0, sizeof(list->match_index));
        list->has_won = true;
        return true;
    case TRACE_FOLLOWER_INDEXES:
        add_match_index(list, event->other, event->match_index);
        return false; /* it follows its report, but only just before the next message */
    case TRACE_MATCH_BACK:
        add_reported(list, (struct step_change){ CHANGED_MATCH_INDEX, event->other,
                                                 event->old_index, .to = event->new_index });
        return false;
    default: return false; /* the reports say what the other events would */
    }
}

/* ---- the end of a step ---- */

static void compare(struct step_changes *changes, enum step_change_kind kind, bool is_known,
                    uint64_t from, uint64_t to)
{
    if (is_known && from != to)
        append(changes, STEP_CHANGES_MAX, &(struct step_change){ kind, .from = from, .to = to });
}

/* Keep only what GetState or a field has shown (CG4). A vote is known only for the latest term. */
static void list_inferred(const struct change_list *list, state_set known, bool is_restart,
                          struct step_changes *changes)
{
    const struct step_state *old = &list->before, *now = &list->state;
    bool has_new_role = (known & STATE_BIT(ROLE)) && (old->role == LEADER) != (now->role == LEADER);
    bool lacks_vote = old->vote != PEER_NONE && now->vote == PEER_NONE;
    bool has_lost_vote = is_restart && old->term == now->term && lacks_vote;

    struct step_change role = { CHANGED_ROLE, .from = old->role, now->role, .is_inferred = true };
    struct step_change vote = { CHANGED_VOTE, .from = old->vote, .is_inferred = true };
    if (has_new_role) append(changes, STEP_CHANGES_MAX, &role);
    if (has_lost_vote) append(changes, STEP_CHANGES_MAX, &vote);
}

static void list_reported(const struct change_list *list, bool is_restart,
                          struct step_changes *changes)
{
    const struct step_state *old = &list->before, *now = &list->state;
    state_set known = old->members & now->members;
    state_set lasting = STATE_BIT(TERM) | STATE_BIT(VOTED_FOR) | STATE_ANY_LOG;
    if (is_restart) known &= lasting;

    /* a node need not report a snapshot before it has one */
    bool knows_log = (known & STATE_ANY_LOG) != 0;
    bool knows_snapshot = knows_log || (known & STATE_BIT(SNAPSHOT)) != 0;

    clear(changes);
    compare(changes, CHANGED_TERM, known & STATE_BIT(TERM), old->term, now->term);
    if (list->is_lab) {
        list_inferred(list, known, is_restart, changes);
    } else {
        compare(changes, CHANGED_ROLE, known & STATE_BIT(ROLE), old->role, now->role);
        compare(changes, CHANGED_VOTE, known & STATE_BIT(VOTED_FOR), old->vote, now->vote);
    }
    compare(changes, CHANGED_LAST_INDEX, is_restart && knows_log, old->last_index, now->last_index);
    compare(changes, CHANGED_SNAPSHOT, knows_snapshot, old->snapshot, now->snapshot);

    for (uint32_t i = 0; i < list->reported.count; i++)
        append(changes, STEP_CHANGES_MAX, &list->reported.items[i]);
    changes->omitted += list->reported.omitted;

    compare(changes, CHANGED_COMMIT, known & STATE_BIT(COMMIT), old->commit, now->commit);
    compare(changes, CHANGED_APPLIED, known & STATE_BIT(APPLIED), old->applied, now->applied);
}

static uint32_t count_about_same(const struct step_changes *changes,
                                 const struct step_change *change)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < changes->count; i++)
        count += is_about_same(&changes->items[i], change);
    return count;
}

/* Return true if one note without values accounts for all reported changes of this kind (CG2). */
static bool has_sole_note(const struct change_list *list, const struct step_change *change)
{
    if (!may_lack_values(change->kind)) return false;

    change_kind_set doubtful =
        list->unreported | list->dropped | list->noted_since_report | list->covered;
    bool is_doubtful = (doubtful & kind_bit(change->kind)) != 0;
    return !is_doubtful && count_about_same(&list->notes, change) == 1;
}

/* Return true if the notes already say what a reported change would. */
static bool is_noted(const struct change_list *list, const struct step_change *change)
{
    if (change->is_inferred && change->kind == CHANGED_VOTE) return false;
    return (list->covered & kind_bit(change->kind)) != 0 || has_sole_note(list, change);
}

/* Return true if a note without values would say the same as the last change. A line that replaces
 * an entry has two such notes, for the old entry and for the new one. */
static bool is_second_half(const struct step_changes *changes, const struct step_change *note)
{
    if (changes->count == 0 || note->kind != CHANGED_ENTRIES || has_values(note)) return false;

    const struct step_change *last = &changes->items[changes->count - 1];
    bool is_first_half = last->kind == CHANGED_DELETION && last->to == 0;
    return is_first_half && is_same_place(&last->place, &note->place);
}

static void list_note(const struct change_list *list, const struct step_change *note,
                      const struct step_changes *reported, struct step_changes *changes)
{
    bool has_effect = count_about_same(reported, note) > 0;
    if (!has_effect || !has_sole_note(list, note)) {
        if (!is_second_half(changes, note)) append(changes, STEP_CHANGES_MAX, note);
        return;
    }

    for (uint32_t i = 0; i < reported->count; i++) {
        struct step_change change = reported->items[i];
        change.place = note->place;
        if (is_about_same(&change, note)) append(changes, STEP_CHANGES_MAX, &change);
    }
}

/* A lab reports only when a change has an effect. So if Start neither saves nor sends, its entry is
 * reported with the next heartbeat. */
static bool is_reported_late(const struct change_list *list, enum step_change_kind kind)
{
    return kind != CHANGED_MATCH_INDEX && (list->unreported & kind_bit(kind)) != 0;
}

static void begin_step(struct change_list *list)
{
    CHECK(!list->has_last_note);
    if (list->has_reported) {
        list->unreported = 0;
        list->covered &= ~kind_bit(CHANGED_ROLE); /* its next note may lack values */
    }
    list->unreported |= list->noted_since_report;

    list->before = list->state;
    clear(&list->reported);
    clear(&list->notes);
    list->dropped = list->noted_since_report = 0;
    list->has_won = list->has_reported = false;
}

void change_list_end_step(struct change_list *list, bool is_restart, struct step_changes *changes)
{
    struct step_changes reported;
    end_note(list);
    list_reported(list, is_restart, &reported);

    /* a lab's notes come in the order of its lines, and then the changes that have no note */
    changes->omitted += list->notes.omitted + reported.omitted;
    for (uint32_t i = 0; i < list->notes.count; i++)
        list_note(list, &list->notes.items[i], &reported, changes);
    for (uint32_t i = 0; i < reported.count; i++) {
        struct step_change *change = &reported.items[i];
        change->is_late = !is_restart && is_reported_late(list, change->kind);
        if (!is_noted(list, change)) append(changes, STEP_CHANGES_MAX, change);
    }

    begin_step(list);
}
