/* check/history/client_record.c - gives entries to operations, follows them until they are
 * committed or replaced, and compares that with the answers. */
#include "check/history/client_record.h"

#include "base/events/operation_event.h"
#include "base/hash_table.h"
#include "base/raft/preview_text.h"

#include <string.h>
#include <utlist.h>

enum { OPERATIONS_MAX = 1024, ENTRIES_MAX = 65536, TEXTS_MAX = 65536 };
enum { LEADERSHIPS_MAX = 256, COPIES_MAX = 4 };
enum { TEXT_BYTES = sizeof(((struct preview_entry *)NULL)->text) };

/* Some entries that have the same command, oldest first. */
struct copies {
    struct entry_id ids[COPIES_MAX];
    uint32_t count;
};

/* The text of a write to a user's node. It outlives the operation, because a forwarded request can
 * reach a leader long after its client has had an answer. */
struct write_text {
    char text[TEXT_BYTES]; /* without quotes */
    bool is_shared;        /* several calls have had this text */
    uint64_t committed_at_call;
    struct copies copies;
    UT_hash_handle hh;
};

/* What the peers had applied when they refused an operation (CLR2). */
struct refusals {
    uint32_t last_peer;        /* 0 if there was no refusal */
    bool cover_each_copy;      /* the client has ended the operation, and no copy is left */
    peer_set unjudged;         /* the events that precede their refusals may still be missing */
    uint64_t applied;          /* the highest index that any peer had applied at the last refusal */
    struct entry_id unapplied; /* its own leader has refused before it had applied this entry */
};

/* An operation whose entry or answer is still open. */
struct followed {
    uint32_t number;
    struct request_id request;
    /* as an entry would show it; a user's node may omit the quotes */
    char text[TEXT_BYTES], bare_text[TEXT_BYTES];
    bool is_write;

    uint64_t call_ns;
    struct entry_id committed_at_call;
    enum history_status status; /* HISTORY_UNKNOWN until a peer has answered */
    uint64_t answer_ns;
    uint32_t answering_peer;
    struct refusals refusals;

    struct copies copies;    /* the newest ones, because a retry causes another (CLR1) */
    bool has_doubtful_entry; /* a copy may be a late one of another call with the same text */
    struct operation_entry published;
    bool is_excused; /* its answer cannot be judged, or has been reported */
    struct followed *prev, *next;
};

/* An entry that may be that of a followed operation. */
struct seen_entry {
    struct entry_id id;
    bool is_proposed; /* its leader's event has arrived */
    uint64_t proposed_ns;
    struct preview_entry command; /* its index is 0 until the command has arrived */
    bool is_awaited;              /* it was appended while an operation with its text was waiting */
    UT_hash_handle hh;
};

struct leadership {
    uint64_t term;
    uint32_t peer;
    struct entry_id inherited; /* the end of the peer's log when it was elected */
};

struct client_record {
    void (*publish)(void *context, struct trace_event *event);
    void *context;

    struct followed *operations; /* oldest first */
    uint32_t operation_count;
    struct seen_entry *entries; /* by ID, oldest first; empty if there are no operations */
    struct write_text *texts;   /* by text; later ones are left out if there are too many */

    struct leadership leaderships[LEADERSHIPS_MAX]; /* a ring */
    uint64_t leadership_count;
    struct entry_id commit;         /* the highest entry that a leader has committed */
    uint64_t applied[PEER_MAX + 1]; /* the highest index that each peer has ever applied */
    uint64_t highest_applied;       /* of all peers */
    bool has_news;                  /* something has changed since the answers were last judged */
};

struct client_record *client_record_new(void (*publish)(void *context, struct trace_event *event),
                                        void *context)
{
    struct client_record *record = xcalloc(1, sizeof(*record));
    record->publish = publish;
    record->context = context;
    return record;
}

static void forget_operation(struct client_record *record, struct followed *operation)
{
    DL_DELETE(record->operations, operation);
    free(operation);
    if (--record->operation_count == 0) HASH_FREE(record->entries);
}

void client_record_free(struct client_record *record)
{
    if (record == NULL) return;

    while (record->operations != NULL) forget_operation(record, record->operations);
    HASH_FREE(record->texts);
    free(record);
}

static bool is_same_entry(struct entry_id a, struct entry_id b)
{
    return a.index == b.index && a.term == b.term;
}

static void add_copy(struct copies *copies, struct entry_id id)
{
    for (uint32_t i = 0; i < copies->count; i++)
        if (is_same_entry(copies->ids[i], id)) return;

    if (copies->count == COPIES_MAX)
        memmove(&copies->ids[0], &copies->ids[1], --copies->count * sizeof(id));
    copies->ids[copies->count++] = id;
}

/* ---- the committed log ---- */

static const struct leadership *find_leadership(const struct client_record *record, uint64_t term)
{
    for (uint64_t age = 0; age < MIN_OF(record->leadership_count, LEADERSHIPS_MAX); age++) {
        uint64_t at = (record->leadership_count - 1 - age) % LEADERSHIPS_MAX;
        if (record->leaderships[at].term == term) return &record->leaderships[at];
    }
    return NULL;
}

enum prospect { MAY_COMMIT, IS_COMMITTED, CANNOT_COMMIT };

/* Compare an entry with the committed log. By Log Matching [R §5.3], that log consists of what the
 * leader of its last term has appended, after the log with which that leader was elected, and so
 * on. This needs no peer's log, which a snapshot may have compacted. */
static enum prospect prospect_of(const struct client_record *record, struct entry_id entry)
{
    struct entry_id end = record->commit;
    if (end.index < entry.index) /* the terms in a log never decrease */
        return end.term > entry.term ? CANNOT_COMMIT : MAY_COMMIT;

    while (end.term > entry.term && end.index >= entry.index) {
        const struct leadership *leadership = find_leadership(record, end.term);
        if (leadership == NULL || leadership->inherited.term >= end.term) return MAY_COMMIT;

        end = leadership->inherited;
    }
    return end.term == entry.term && end.index >= entry.index ? IS_COMMITTED : CANNOT_COMMIT;
}

/* ---- the texts of writes ---- */

static struct write_text *find_text(const struct client_record *record, const char *text)
{
    struct write_text *found;
    HASH_FIND_STR(record->texts, text, found);
    return found;
}

static void add_text(struct client_record *record, const char text[TEXT_BYTES])
{
    struct write_text *known = find_text(record, text);
    if (known != NULL) known->is_shared = true;
    if (known != NULL || HASH_COUNT(record->texts) == TEXTS_MAX) return;

    struct write_text *added = xcalloc(1, sizeof(*added));
    snprintf(added->text, sizeof(added->text), "%s", text);
    added->committed_at_call = record->commit.index;
    HASH_ADD_STR(record->texts, text, added);
}

/* Return true if an entry with the operation's command cannot be that of any other call. */
static bool is_unique(const struct client_record *record, const struct followed *operation)
{
    if (operation->request.session != 0) return true;

    const struct write_text *text = find_text(record, operation->bare_text);
    return text != NULL && !text->is_shared;
}

/* ---- fates ---- */

/* Return the copy that matters: one that is committed, or else one that may be, or the newest. */
static struct entry_id choose_copy(const struct client_record *record, const struct copies *copies)
{
    static const enum prospect preferred[] = { IS_COMMITTED, MAY_COMMIT };
    CHECK(copies->count > 0);

    for (size_t rank = 0; rank < COUNT(preferred); rank++)
        for (uint32_t i = 0; i < copies->count; i++)
            if (prospect_of(record, copies->ids[i]) == preferred[rank]) return copies->ids[i];

    return copies->ids[copies->count - 1];
}

static struct operation_entry judge_entry(const struct client_record *record, struct entry_id id)
{
    const struct leadership *leadership = find_leadership(record, id.term);
    struct operation_entry entry = { .id = id, .fate = FATE_OPEN };
    if (leadership != NULL) entry.leader = leadership->peer;

    enum prospect prospect = prospect_of(record, id);
    if (prospect == IS_COMMITTED) entry.fate = FATE_COMMITTED;
    if (prospect == CANNOT_COMMIT) entry.fate = FATE_REPLACED;
    return entry;
}

static void update_fate(struct client_record *record, struct followed *operation)
{
    const struct operation_entry *old = &operation->published;
    if (operation->copies.count == 0 || old->fate == FATE_COMMITTED) return;

    struct operation_entry entry = judge_entry(record, choose_copy(record, &operation->copies));
    if (is_same_entry(entry.id, old->id) && entry.fate == old->fate) return;

    operation->published = entry;
    record->has_news = true;
    struct trace_event event = operation_entry_encode(operation->number, entry);
    record->publish(record->context, &event);
}

/* Return true if a refusal may still turn out to be false. A node that has forwarded the request
 * need not have an entry for it yet. */
static bool has_open_refusal(const struct client_record *record, const struct followed *operation)
{
    if (!operation->is_write || operation->is_excused) return false;
    if (operation->refusals.last_peer == PEER_NONE || operation->has_doubtful_entry) return false;

    return operation->copies.count > 0 || is_unique(record, operation);
}

/* Return true if nothing more can be learned about an operation. */
static bool is_settled(const struct client_record *record, const struct followed *operation)
{
    enum entry_fate fate = operation->published.fate;
    switch (operation->status) {
    case HISTORY_OK: return operation->is_write ? fate == FATE_COMMITTED : fate != FATE_OPEN;
    case HISTORY_FAIL: return fate != FATE_OPEN && !has_open_refusal(record, operation);
    case HISTORY_UNKNOWN: /* a retry of a node's operation must not be taken for another one */
    case HISTORY_STATUS_COUNT: break;
    }
    return fate == FATE_COMMITTED && operation->request.session != 0;
}

static void update_fates(struct client_record *record)
{
    struct followed *operation, *next;
    DL_FOREACH_SAFE(record->operations, operation, next)
    {
        update_fate(record, operation);
        if (is_settled(record, operation)) forget_operation(record, operation);
    }
}

/* ---- calls and answers ---- */

/* Spell an operation as an entry's preview does. With `is_bare`, quote nothing. */
static void spell(char text[TEXT_BYTES], const struct operation *operation, bool is_bare)
{
    const char *const words[] = { operation->key, operation->expect, operation->value };
    char whole[PREVIEW_WHOLE_BYTES];
    struct out out = { whole, sizeof(whole), 0 };
    out_add(&out, "%s", operation_name(operation->op));

    for (size_t i = 0; i < COUNT(words); i++) {
        if (words[i] == NULL) continue;

        /* a value of the load has padding after its semicolon, which previews omit */
        const char *semicolon = operation->is_load ? strchr(words[i], ';') : NULL;
        size_t bytes = semicolon != NULL ? (size_t)(semicolon + 1 - words[i]) : strlen(words[i]);
        out_add(&out, " ");
        if (is_bare) preview_add_bytes(&out, (const uint8_t *)words[i], bytes, true);
        else preview_add_value(&out, (const uint8_t *)words[i], bytes, false);
    }
    preview_shorten(text, TEXT_BYTES, &out);
}

void client_record_call(struct client_record *record, const struct operation *operation,
                        struct request_id request, uint64_t now_ns)
{
    CHECK(operation->number != 0);
    if (record->operation_count == OPERATIONS_MAX) forget_operation(record, record->operations);

    struct followed *followed = xmalloc(sizeof(*followed));
    *followed = (struct followed){ .number = operation->number,
                                   .request = request,
                                   .is_write = operation->op != OPERATION_GET,
                                   .call_ns = now_ns,
                                   .committed_at_call = record->commit,
                                   .status = HISTORY_UNKNOWN };
    spell(followed->text, operation, false);
    spell(followed->bare_text, operation, true);
    if (followed->is_write && request.session == 0) add_text(record, followed->bare_text);

    DL_APPEND(record->operations, followed);
    record->operation_count++;
}

void client_record_refusal(struct client_record *record, uint32_t number, uint32_t peer)
{
    CHECK(peer >= 1 && peer <= PEER_MAX);

    struct followed *followed;
    DL_SEARCH_SCALAR(record->operations, followed, number, number);
    if (followed == NULL) return;

    followed->refusals.last_peer = peer;
    followed->refusals.unjudged |= peer_bit(peer);
    record->has_news = true;
}

void client_record_each_copy_refused(struct client_record *record, uint32_t number)
{
    struct followed *followed;
    DL_SEARCH_SCALAR(record->operations, followed, number, number);
    if (followed != NULL) followed->refusals.cover_each_copy = true;
}

void client_record_answer(struct client_record *record, const struct operation *operation,
                          uint64_t now_ns)
{
    struct followed *followed;
    DL_SEARCH_SCALAR(record->operations, followed, number, operation->number);
    if (followed == NULL) return;

    followed->status = followed->refusals.cover_each_copy ? HISTORY_FAIL : operation->status;
    followed->answering_peer = operation->peer;
    followed->answer_ns = now_ns;
    record->has_news = true;
    if (is_settled(record, followed)) forget_operation(record, followed);
}

/* ---- entries ---- */

/* Return false if the entry was appended before the operation was called. */
static bool follows_call(const struct seen_entry *entry, const struct followed *operation)
{
    const struct entry_id *committed = &operation->committed_at_call;
    bool has_new_index = entry->id.index > committed->index;
    if (!entry->is_proposed) return has_new_index;
    if (entry->proposed_ns < operation->call_ns) return false;

    /* a stale leader still appends at indexes that its successor has committed */
    return has_new_index || entry->id.term < committed->term;
}

/* A client whose session expires repeats its request in a new one, with the same sequence number
 * [T §6.3]. So the session is not compared here. */
static bool has_command_of(const struct seen_entry *entry, const struct followed *operation)
{
    const struct preview_entry *command = &entry->command;
    if (command->index == 0) return false;
    if (operation->request.session != 0) return command->sequence == operation->request.sequence;

    return strcmp(command->text, operation->text) == 0 ||
           strcmp(command->text, operation->bare_text) == 0;
}

/* Return true if the entry was appended after the client had heard ok. A correct peer has appended
 * an operation's entry before it answers, so this is at most a further copy. */
static bool follows_success(const struct seen_entry *entry, const struct followed *operation)
{
    if (operation->status != HISTORY_OK || !entry->is_proposed) return false;
    return entry->proposed_ns > operation->answer_ns;
}

/* The operations that an entry can belong to. */
struct candidates {
    uint32_t count;
    struct followed *last;
};

/* Sort the operations with the entry's command into those that were waiting for it, and those whose
 * client had already heard ok or has been refused. */
static void find_candidates(const struct client_record *record, const struct seen_entry *entry,
                            struct candidates *waiting, struct candidates *answered)
{
    struct followed *operation;
    DL_FOREACH(record->operations, operation)
    {
        if (operation->request.session != entry->command.session) continue;
        if (!follows_call(entry, operation) || !has_command_of(entry, operation)) continue;

        bool is_refused = operation->status == HISTORY_FAIL;
        /* the entry may be a late copy of another call with this text (CLR2) */
        if (is_refused && !is_unique(record, operation)) continue;

        struct candidates *group =
            is_refused || follows_success(entry, operation) ? answered : waiting;
        group->count++;
        group->last = operation;
    }
}

/* Call this once for each entry, when both its leader's event and its command have arrived. */
static void assign_entry(struct client_record *record, struct seen_entry *entry)
{
    struct candidates waiting = { 0 }, answered = { 0 };
    find_candidates(record, entry, &waiting, &answered);
    entry->is_awaited = waiting.count > 0;

    const struct candidates *candidates = entry->is_awaited ? &waiting : &answered;
    if (candidates->count != 1) return; /* it may be another operation's (CLR1) */

    struct followed *owner = candidates->last;
    add_copy(&owner->copies, entry->id);
    owner->has_doubtful_entry |= !is_unique(record, owner);

    update_fate(record, owner);
    if (is_settled(record, owner)) forget_operation(record, owner);
}

/* Return true if a command is certainly no batch of several. For a user's node, that takes one of
 * the forms in docs/node-protocol.md, in full. */
static bool is_single_command(const struct preview_entry *command)
{
    static const size_t words_of[OPERATION_COUNT] = { [OPERATION_GET] = 2,
                                                      [OPERATION_DEL] = 2,
                                                      [OPERATION_PUT] = 3,
                                                      [OPERATION_APPEND] = 3,
                                                      [OPERATION_CAS] = 4 };
    if (command->index == 0) return false;
    if (command->kind == PREVIEW_NOOP || command->kind == PREVIEW_CONFIGURATION) return true;
    if (command->kind != PREVIEW_OPERATION || command->op >= OPERATION_COUNT) return false;
    if (command->session != 0) return true;

    size_t length = strlen(command->text), words = 1;
    for (size_t i = 0; i < length; i++) words += command->text[i] == ' ';

    bool may_be_cut_off = length + sizeof("\\x00...") > TEXT_BYTES;
    return !may_be_cut_off && words == words_of[command->op];
}

/* Return true if an entry may contain an operation, although it need not be known to (CLR4). */
static bool may_contain(const struct seen_entry *entry, const struct followed *operation)
{
    if (!follows_call(entry, operation)) return false;

    bool is_late = follows_success(entry, operation);
    if (has_command_of(entry, operation)) return !is_late || !entry->is_awaited;
    return !is_late && !is_single_command(&entry->command);
}

static void forget_oldest_entry(struct client_record *record)
{
    struct seen_entry *entry = record->entries;
    struct followed *operation;
    DL_FOREACH(record->operations, operation)
    {
        bool is_own = is_same_entry(entry->id, operation->published.id);
        if (!is_own && may_contain(entry, operation)) operation->is_excused = true;
    }

    HASH_DEL(record->entries, entry);
    free(entry);
}

static struct seen_entry *find_or_add_entry(struct client_record *record, struct entry_id id)
{
    struct seen_entry *entry;
    HASH_FIND(hh, record->entries, &id, sizeof(id), entry);
    if (entry != NULL) return entry;

    if (HASH_COUNT(record->entries) == ENTRIES_MAX) forget_oldest_entry(record);
    entry = xcalloc(1, sizeof(*entry));
    entry->id = id;
    HASH_ADD(hh, record->entries, id, sizeof(id), entry);
    return entry;
}

bool client_record_needs_commands(const struct client_record *record)
{
    return record->operations != NULL || record->texts != NULL;
}

void client_record_add_command(struct client_record *record, const struct preview_entry *command)
{
    if (command->index == 0) return;

    struct entry_id id = { .term = command->term, .index = command->index };
    struct write_text *text = find_text(record, command->text);
    bool has_room = text != NULL && text->copies.count < COPIES_MAX; /* keep the original */
    if (has_room && id.index > text->committed_at_call) add_copy(&text->copies, id);
    if (record->operations == NULL) return;

    struct seen_entry *entry = find_or_add_entry(record, id);
    if (entry->command.index != 0) return;

    entry->command = *command;
    record->has_news = true;
    if (entry->is_proposed) assign_entry(record, entry);
}

/* ---- events ---- */

static void add_proposal(struct client_record *record, const struct trace_event *event)
{
    uint64_t count = event->last_index - event->first_index + 1;
    if (count > ENTRIES_MAX) {
        client_record_events_missed(record);
        return;
    }

    for (uint64_t i = 0; i < count && record->operations != NULL; i++) {
        struct entry_id id = { .term = event->term, .index = event->first_index + i };
        struct seen_entry *entry = find_or_add_entry(record, id);
        if (entry->is_proposed) continue;

        entry->is_proposed = true;
        entry->proposed_ns = event->time_ns;
        if (entry->command.index != 0) assign_entry(record, entry);
    }
}

static void add_leadership(struct client_record *record, const struct trace_event *event)
{
    if (find_leadership(record, event->term) != NULL) return; /* resumed after a restart */

    record->leaderships[record->leadership_count++ % LEADERSHIPS_MAX] = (struct leadership){
        .term = event->term,
        .peer = event->self,
        .inherited = { .term = event->leader_last_term, .index = event->leader_last_index },
    };
}

static void add_commit(struct client_record *record, const struct trace_event *event)
{
    if (event->index <= record->commit.index || event->index_term == 0) return;

    record->commit = (struct entry_id){ .term = event->index_term, .index = event->index };
    update_fates(record);
}

static void add_applied(struct client_record *record, const struct trace_event *event)
{
    if (event->self > PEER_MAX) return;
    record->applied[event->self] = MAX_OF(record->applied[event->self], event->applied_index);
    if (event->applied_index <= record->highest_applied) return;

    record->highest_applied = event->applied_index;
    record->has_news = true;
}

void client_record_add_event(struct client_record *record, const struct trace_event *event)
{
    switch (event->kind) {
    case TRACE_PROPOSED: add_proposal(record, event); break;
    case TRACE_BECAME_LEADER: add_leadership(record, event); break;
    case TRACE_COMMITTED: add_commit(record, event); break;
    case TRACE_APPLIED: add_applied(record, event); break;
    default: break;
    }
}

void client_record_events_missed(struct client_record *record)
{
    struct followed *operation;
    DL_FOREACH(record->operations, operation) operation->is_excused = true;
}

/* ---- answers that contradict their entries ---- */

static bool may_survive(const struct client_record *record, const struct followed *write)
{
    for (const struct seen_entry *entry = record->entries; entry != NULL; entry = entry->hh.next)
        if (may_contain(entry, write) && prospect_of(record, entry->id) != CANNOT_COMMIT)
            return true;
    return false;
}

static bool is_lost(const struct client_record *record, const struct followed *write)
{
    return write->published.fate == FATE_REPLACED && !may_survive(record, write);
}

/* A node's entry that looks like one other command may really be a batch with a retry of the write.
 * Name the first surviving entry that was appended while the client waited. */
static void name_possible_batch(const struct client_record *record, const struct followed *write,
                                struct violation *lost)
{
    if (write->request.session != 0) return;

    for (const struct seen_entry *entry = record->entries; entry != NULL; entry = entry->hh.next) {
        bool is_during = follows_call(entry, write) && !follows_success(entry, write);
        bool has_command = entry->command.kind == PREVIEW_OPERATION;
        if (!is_during || !has_command || prospect_of(record, entry->id) == CANNOT_COMMIT) continue;

        lost->other_index = entry->id.index;
        lost->other_term = entry->id.term;
        return;
    }
}

/* Note how far the peers had applied at the new refusals. The record may already know of later
 * progress, but that can only excuse a refusal. */
static void judge_refusals(const struct client_record *record, struct followed *operation)
{
    struct refusals *refusals = &operation->refusals;
    const struct operation_entry *entry = &operation->published;
    if (refusals->unjudged == 0) return;

    bool is_from_leader = entry->leader != PEER_NONE && peer_in(refusals->unjudged, entry->leader);
    if (is_from_leader && record->applied[entry->leader] < entry->id.index)
        refusals->unapplied = entry->id;

    refusals->applied = record->highest_applied;
    refusals->unjudged = 0;
}

/* Return the peer whose refusal preceded the execution of a write's entry, or 0 (CLR2). */
static uint32_t find_false_refuser(const struct client_record *record, const struct followed *write)
{
    const struct operation_entry *entry = &write->published;
    bool is_applied = entry->fate == FATE_COMMITTED && entry->id.index <= record->highest_applied;
    if (!is_applied || write->has_doubtful_entry) return PEER_NONE;

    /* a leader that was cut off may refuse long after the others have applied its entry */
    if (is_same_entry(write->refusals.unapplied, entry->id)) return entry->leader;
    return write->refusals.applied < entry->id.index ? write->refusals.last_peer : PEER_NONE;
}

/* Return true, and set the violation's reason and peer, if the answer contradicts the entry. */
static bool contradicts_entry(const struct client_record *record, const struct followed *write,
                              struct violation *violation)
{
    if (!write->is_write || write->is_excused) return false;

    if (write->status == HISTORY_OK && is_lost(record, write)) {
        *violation = VIOLATION(ACKNOWLEDGED_ENTRY_REPLACED, .peer = write->answering_peer);
        name_possible_batch(record, write, violation);
        return true;
    }

    if (write->status != HISTORY_FAIL) return false;
    uint32_t refuser = find_false_refuser(record, write);
    if (refuser == PEER_NONE) return false;

    *violation = VIOLATION(REFUSED_ENTRY_APPLIED, .peer = refuser);
    return true;
}

bool client_record_find_violation(struct client_record *record, struct violation *violation)
{
    if (!record->has_news) return false;

    struct followed *operation;
    DL_FOREACH(record->operations, operation)
    {
        judge_refusals(record, operation);
        if (!contradicts_entry(record, operation, violation)) continue;

        operation->is_excused = true;
        violation->index = operation->published.id.index;
        violation->term = operation->published.id.term;
        violation->operations[0] = operation->number;
        snprintf(violation->headline, sizeof(violation->headline), "%s", operation->text);
        return true;
    }

    record->has_news = false;
    return false;
}

bool client_record_find_duplicate(const struct client_record *record, const struct operation *write,
                                  uint64_t indexes[2])
{
    char spelled[TEXT_BYTES];
    spell(spelled, write, true);
    const struct write_text *text = find_text(record, spelled);
    if (text == NULL || text->is_shared) return false;

    uint64_t found[COPIES_MAX];
    size_t count = 0;
    for (uint32_t i = 0; i < text->copies.count; i++)
        if (prospect_of(record, text->copies.ids[i]) == IS_COMMITTED)
            found[count++] = text->copies.ids[i].index;
    if (count < 2) return false;

    indexes[0] = MIN_OF(found[0], found[1]);
    indexes[1] = MAX_OF(found[0], found[1]);
    return true;
}
