/* check/history/client_record.c - gives entries to operations, and follows them until they are
 * committed or replaced. */
#include "check/history/client_record.h"

#include "base/events/operation_event.h"
#include "base/hash_table.h"
#include "base/raft/preview_text.h"

#include <string.h>
#include <utlist.h>

enum { OPERATIONS_MAX = 1024, ENTRIES_MAX = 65536, LEADERSHIPS_MAX = 256, COPIES_MAX = 4 };
enum { TEXT_BYTES = sizeof(((struct preview_entry *)NULL)->text) };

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

    struct entry_id copies[COPIES_MAX]; /* its newest entries, oldest first (CLR1) */
    uint32_t copy_count;
    struct operation_entry published;
    bool is_excused; /* it cannot be reported as lost, or has been reported */
    struct followed *prev, *next;
};

/* An entry that may be that of a followed operation. */
struct seen_entry {
    struct entry_id id;
    bool is_proposed; /* its leader's event has arrived */
    uint64_t proposed_ns;
    struct preview_entry command; /* its index is 0 until the command has arrived */
    UT_hash_handle hh;
};

struct leadership {
    uint64_t term;
    uint32_t peer;
    struct entry_id inherited; /* the end of the peer's log when it was elected */
    bool has_let_go;           /* the peer has since deleted entries, or has died (CLR3) */
};

struct client_record {
    void (*publish)(void *context, struct trace_event *event);
    void *context;

    struct followed *operations; /* oldest first */
    uint32_t operation_count;
    struct seen_entry *entries; /* by ID, oldest first; empty if there are no operations */

    struct leadership leaderships[LEADERSHIPS_MAX]; /* a ring */
    uint64_t leadership_count;
    struct entry_id commit; /* the highest entry that a leader has committed */
    bool may_have_loss;     /* something has changed since the last search for a loss */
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
    free(record);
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

/* ---- fates ---- */

/* Return the copy that matters: one that is committed, or else one that may be, or the newest. */
static struct entry_id choose_copy(const struct client_record *record,
                                   const struct followed *operation)
{
    static const enum prospect preferred[] = { IS_COMMITTED, MAY_COMMIT };
    for (size_t rank = 0; rank < COUNT(preferred); rank++)
        for (uint32_t i = 0; i < operation->copy_count; i++)
            if (prospect_of(record, operation->copies[i]) == preferred[rank])
                return operation->copies[i];

    return operation->copies[operation->copy_count - 1];
}

static struct operation_entry judge_entry(const struct client_record *record, struct entry_id id)
{
    const struct leadership *leadership = find_leadership(record, id.term);
    struct operation_entry entry = { .id = id, .fate = FATE_OPEN };
    if (leadership != NULL) entry.leader = leadership->peer;

    enum prospect prospect = prospect_of(record, id);
    bool is_kept = leadership != NULL && !leadership->has_let_go;
    if (prospect == IS_COMMITTED) entry.fate = FATE_COMMITTED;
    if (prospect == CANNOT_COMMIT && !is_kept) entry.fate = FATE_REPLACED;
    return entry;
}

static void update_fate(struct client_record *record, struct followed *operation)
{
    const struct operation_entry *old = &operation->published;
    if (operation->copy_count == 0 || old->fate == FATE_COMMITTED) return;

    struct operation_entry entry = judge_entry(record, choose_copy(record, operation));
    bool is_same_entry = entry.id.index == old->id.index && entry.id.term == old->id.term;
    if (is_same_entry && entry.fate == old->fate) return;

    operation->published = entry;
    record->may_have_loss = true;
    struct trace_event event = operation_entry_encode(operation->number, entry);
    record->publish(record->context, &event);
}

/* Return true if nothing more can be learned about an operation. */
static bool is_settled(const struct followed *operation)
{
    enum entry_fate fate = operation->published.fate;
    switch (operation->status) {
    case HISTORY_OK: return operation->is_write ? fate == FATE_COMMITTED : fate != FATE_OPEN;
    case HISTORY_FAIL: return fate != FATE_OPEN;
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
        if (is_settled(operation)) forget_operation(record, operation);
    }
}

/* ---- calls and answers ---- */

/* Spell an operation as an entry's preview does. With `is_bare`, quote nothing. */
static void spell(char text[TEXT_BYTES], const struct operation *operation, bool is_bare)
{
    const char *const words[] = { operation->key, operation->expect, operation->value };
    struct out out = { text, TEXT_BYTES, 0 };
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
    preview_truncate(&out);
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

    DL_APPEND(record->operations, followed);
    record->operation_count++;
}

void client_record_answer(struct client_record *record, const struct operation *operation,
                          uint64_t now_ns)
{
    struct followed *followed;
    DL_SEARCH_SCALAR(record->operations, followed, number, operation->number);
    if (followed == NULL) return;

    followed->status = operation->status;
    followed->answering_peer = operation->peer;
    followed->answer_ns = now_ns;
    record->may_have_loss = true;
    if (is_settled(followed)) forget_operation(record, followed);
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

/* Return the only operation that an entry can belong to, or NULL (CLR1). */
static struct followed *find_owner(const struct client_record *record,
                                   const struct seen_entry *entry)
{
    struct followed *operation, *owner = NULL;
    DL_FOREACH(record->operations, operation)
    {
        if (operation->status == HISTORY_FAIL) continue; /* it had no effect (CLR2) */
        if (operation->request.session != entry->command.session) continue;
        if (!follows_call(entry, operation) || !has_command_of(entry, operation)) continue;
        if (owner != NULL) return NULL;

        owner = operation;
    }
    return owner;
}

/* Call this once for each entry, when both its leader's event and its command have arrived. */
static void assign_entry(struct client_record *record, const struct seen_entry *entry)
{
    struct followed *owner = find_owner(record, entry);
    if (owner == NULL) return;

    if (owner->copy_count == COPIES_MAX)
        memmove(&owner->copies[0], &owner->copies[1], --owner->copy_count * sizeof(entry->id));
    owner->copies[owner->copy_count++] = entry->id;

    update_fate(record, owner);
    if (is_settled(owner)) forget_operation(record, owner);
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
    if (has_command_of(entry, operation)) return true;
    if (is_single_command(&entry->command)) return false;

    /* a correct peer has appended the entry before it answers */
    bool follows_answer = operation->status == HISTORY_OK && entry->is_proposed &&
                          entry->proposed_ns > operation->answer_ns;
    return !follows_answer;
}

static void forget_oldest_entry(struct client_record *record)
{
    struct seen_entry *entry = record->entries;
    struct followed *operation;
    DL_FOREACH(record->operations, operation)
    {
        bool is_own = entry->id.index == operation->published.id.index &&
                      entry->id.term == operation->published.id.term;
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
    return record->operations != NULL;
}

void client_record_add_command(struct client_record *record, const struct preview_entry *command)
{
    if (record->operations == NULL || command->index == 0) return;

    struct entry_id id = { .term = command->term, .index = command->index };
    struct seen_entry *entry = find_or_add_entry(record, id);
    if (entry->command.index != 0) return;

    entry->command = *command;
    record->may_have_loss = true;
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

static void let_go(struct client_record *record, uint32_t peer)
{
    for (size_t i = 0; i < LEADERSHIPS_MAX; i++)
        if (record->leaderships[i].peer == peer) record->leaderships[i].has_let_go = true;
    update_fates(record);
}

void client_record_add_event(struct client_record *record, const struct trace_event *event)
{
    switch (event->kind) {
    case TRACE_PROPOSED: add_proposal(record, event); break;
    case TRACE_BECAME_LEADER: add_leadership(record, event); break;
    case TRACE_COMMITTED: add_commit(record, event); break;
    case TRACE_TRUNCATED:
    case TRACE_SNAPSHOT_INSTALLED: let_go(record, event->self); break;
    case TRACE_KILLED:
    case TRACE_DIED: let_go(record, event->other); break;
    default: break;
    }
}

void client_record_events_missed(struct client_record *record)
{
    struct followed *operation;
    DL_FOREACH(record->operations, operation) operation->is_excused = true;
}

void client_record_finish(struct client_record *record)
{
    for (size_t i = 0; i < LEADERSHIPS_MAX; i++) record->leaderships[i].has_let_go = true;
    update_fates(record);
}

/* ---- lost writes ---- */

static bool may_survive(const struct client_record *record, const struct followed *write)
{
    for (const struct seen_entry *entry = record->entries; entry != NULL; entry = entry->hh.next)
        if (may_contain(entry, write) && prospect_of(record, entry->id) != CANNOT_COMMIT)
            return true;
    return false;
}

static bool is_lost(const struct client_record *record, const struct followed *operation)
{
    if (!operation->is_write || operation->is_excused) return false;
    if (operation->status != HISTORY_OK) return false;
    if (operation->published.fate != FATE_REPLACED) return false;

    return !may_survive(record, operation);
}

bool client_record_find_loss(struct client_record *record, struct violation *violation)
{
    if (!record->may_have_loss) return false;

    struct followed *write = record->operations;
    while (write != NULL && !is_lost(record, write)) write = write->next;
    record->may_have_loss = write != NULL;
    if (write == NULL) return false;

    write->is_excused = true;
    *violation = VIOLATION(ACKNOWLEDGED_ENTRY_REPLACED, .peer = write->answering_peer,
                           .index = write->published.id.index, .term = write->published.id.term,
                           .operations = { write->number });
    snprintf(violation->headline, sizeof(violation->headline), "%s", write->text);
    return true;
}
