/* node/kv.c - the key-value state machine. It encodes commands, and applies each one at most
 * once. */
#include "node/kv.h"

#include "node/kv_table.h"

#include <stdlib.h>
#include <string.h>

/* ---- encoding ---- */

/* The start of an encoded command. It is in native byte order, because all peers run the same
 * program on one machine. */
struct command_header {
    uint64_t client, sequence;
    uint16_t op, is_load;
    uint32_t key_bytes, value_bytes, expected_bytes;
};
static_assert(sizeof(struct command_header) == 32,
              "the header must not have padding, whose bytes could differ between peers");

struct kv_command kv_command_of(uint32_t op, const char *key, const char *value,
                                const char *expected)
{
    if (value == NULL) value = "";
    if (expected == NULL) expected = "";
    return (struct kv_command){ .op = op,
                                .key = (const uint8_t *)key,
                                .key_bytes = (uint32_t)strlen(key),
                                .value = (const uint8_t *)value,
                                .value_bytes = (uint32_t)strlen(value),
                                .expected = (const uint8_t *)expected,
                                .expected_bytes = (uint32_t)strlen(expected) };
}

size_t kv_encoded_bytes(const struct kv_command *command)
{
    return sizeof(struct command_header) + command->key_bytes + command->value_bytes +
           command->expected_bytes;
}

static uint8_t *put_bytes(uint8_t *to, const uint8_t *from, uint32_t bytes)
{
    if (bytes > 0) memcpy(to, from, bytes);
    return to + bytes;
}

size_t kv_encode(const struct kv_command *command, uint8_t *to, size_t size)
{
    size_t bytes = kv_encoded_bytes(command);
    CHECK(size >= bytes);
    CHECK(command->op < OPERATION_COUNT); /* kv_decode() rejects unknown operations */
    struct command_header header = { command->client,        command->sequence,
                                     (uint16_t)command->op,  command->is_load,
                                     command->key_bytes,     command->value_bytes,
                                     command->expected_bytes };
    memcpy(to, &header, sizeof(header));
    to = put_bytes(to + sizeof(header), command->key, command->key_bytes);
    to = put_bytes(to, command->value, command->value_bytes);
    put_bytes(to, command->expected, command->expected_bytes);
    return bytes;
}

void kv_set_client(uint8_t *encoded, uint64_t client)
{
    memcpy(encoded + offsetof(struct command_header, client), &client, sizeof(client));
}

err_t kv_decode(const uint8_t *from, size_t bytes, struct kv_command *command)
{
    struct command_header header;
    if (bytes < sizeof(header)) return ERR_CORRUPT;
    memcpy(&header, from, sizeof(header));
    if (header.op >= OPERATION_COUNT || header.is_load > 1) return ERR_CORRUPT;
    if (header.client != 0 && header.sequence == 0) return ERR_CORRUPT;
    uint64_t sum = (uint64_t)header.key_bytes + header.value_bytes + header.expected_bytes;
    if (bytes - sizeof(header) != sum) return ERR_CORRUPT;
    const uint8_t *key = from + sizeof(header);
    *command = (struct kv_command){ .client = header.client,
                                    .sequence = header.sequence,
                                    .op = header.op,
                                    .is_load = header.is_load,
                                    .key_bytes = header.key_bytes,
                                    .value_bytes = header.value_bytes,
                                    .expected_bytes = header.expected_bytes,
                                    .key = key,
                                    .value = key + header.key_bytes,
                                    .expected = key + header.key_bytes + header.value_bytes };
    return ERR_OK;
}

/* ---- the store ---- */

/* The outcome of a command, stored in two bits of its session's window. */
enum outcome { OUTCOME_NONE, OUTCOME_NOT_FOUND, OUTCOME_FOUND, OUTCOME_TOO_LARGE };
#define OUTCOMES_PER_WORD 32

struct session {     /* a client's session: the value of a RECORD_SESSION */
    uint64_t newest; /* highest sequence number, or 0 if the record is new */
    /* reference bit: 1 if the session was used since claim_session_slot() last passed it */
    uint64_t used;
    /* outcomes of the last KV_WINDOW commands, up to number `newest` */
    uint64_t outcomes[KV_WINDOW / OUTCOMES_PER_WORD];
};
struct kv_state { /* store-wide state, kept in RECORD_STATE */
    uint64_t keys;
    uint64_t next_slot;              /* the slot to examine when the next session begins */
    uint64_t newest_replaced_client; /* highest client ID among evicted sessions */
};
struct kv {
    struct kv_table *table;
    struct kv_state *state; /* the store's RECORD_STATE in the current generation */
    /* cache of the last session used, or NULL; clients often send several commands in a row */
    struct session *session;
    uint64_t client; /* the client ID of `session` */
};

static struct bytes bytes_of(const void *data, uint32_t length)
{
    return (struct bytes){ data, length };
}

/* Refresh the pointers to records that are modified in place. This is needed after every generation
 * change, because each generation has its own copies. */
static void open_records(struct kv *kv)
{
    kv->state = kv_table_edit(kv->table, RECORD_STATE, bytes_of(NULL, 0), sizeof(*kv->state));
    kv->session = NULL;
}

struct kv *kv_new(const struct snapshots *snapshots, const struct damage_handler *on_damage)
{
    struct kv *kv = xcalloc(1, sizeof(*kv));
    kv->table = kv_table_new(snapshots, on_damage);
    open_records(kv);
    return kv;
}

void kv_free(struct kv *kv)
{
    if (kv == NULL) return;
    kv_table_free(kv->table);
    free(kv);
}

void kv_reload(struct kv *kv)
{
    kv_table_reset(kv->table);
    open_records(kv);
}

void kv_freeze(struct kv *kv, struct snapshot_changes *changes)
{
    kv_table_freeze(kv->table, changes);
    open_records(kv);
}

void kv_thaw(struct kv *kv)
{
    kv_table_thaw(kv->table);
}

bool kv_get_data(const struct kv *kv, const uint8_t **data, uint32_t *length)
{
    struct bytes value;
    if (!kv_table_find(kv->table, RECORD_DATA, bytes_of(NULL, 0), &value)) return false;
    *data = value.data;
    *length = value.length;
    return true;
}

void kv_set_data(struct kv *kv, const uint8_t *data, uint32_t length)
{
    kv_table_put(kv->table, RECORD_DATA, bytes_of(NULL, 0), bytes_of(data, length));
}

void kv_set_configuration(struct kv *kv, const struct configuration *configuration)
{
    kv_table_put(kv->table, RECORD_CONFIGURATION, bytes_of(NULL, 0),
                 bytes_of(configuration, sizeof(*configuration)));
}

bool kv_get_configuration(const struct kv *kv, struct configuration *configuration)
{
    struct bytes value;
    if (!kv_table_find(kv->table, RECORD_CONFIGURATION, bytes_of(NULL, 0), &value)) return false;

    CHECK(value.length == sizeof(*configuration));
    memcpy(configuration, value.data, sizeof(*configuration));
    return true;
}

size_t kv_key_count(const struct kv *kv)
{
    return kv->state->keys;
}

struct item_callback {
    bool (*each)(void *context, const struct kv_item *item);
    void *context;
};

static bool call_with_item(void *context, struct bytes key, struct bytes value)
{
    const struct item_callback *callback = context;
    struct kv_item item = { key.length, value.length, key.data, value.data };
    return callback->each(callback->context, &item);
}

void kv_list_newest(const struct kv *kv, bool (*each)(void *context, const struct kv_item *item),
                    void *context)
{
    struct item_callback callback = { each, context };
    kv_table_each(kv->table, RECORD_KEY, call_with_item, &callback);
}

/* ---- sessions ---- */

static struct bytes client_key(const uint64_t *client)
{
    return bytes_of(client, sizeof(*client));
}

/* Find a slot for a new session with the clock (second chance) algorithm: take a slot that is free,
 * or whose session has not been used since the previous sweep. */
static void *claim_session_slot(struct kv *kv)
{
    for (;;) {
        uint64_t slot = kv->state->next_slot++ % KV_SESSIONS;
        uint64_t *client =
            kv_table_edit(kv->table, RECORD_SLOT, client_key(&slot), sizeof(*client));
        if (*client == 0) return client;
        struct session *session =
            kv_table_edit(kv->table, RECORD_SESSION, client_key(client), sizeof(*session));
        if (session->used == 0) {
            kv_table_delete(kv->table, RECORD_SESSION, client_key(client));
            kv->state->newest_replaced_client = MAX_OF(kv->state->newest_replaced_client, *client);
            return client;
        }
        session->used = 0;
    }
}

/* Return a client's session, and create it if the client is new. Return NULL if the session was
 * evicted. */
static struct session *get_session(struct kv *kv, uint64_t client)
{
    if (kv->session != NULL && kv->client == client) return kv->session;
    struct bytes value;
    if (!kv_table_find(kv->table, RECORD_SESSION, client_key(&client), &value)) {
        if (client <= kv->state->newest_replaced_client) return NULL;
        *(uint64_t *)claim_session_slot(kv) = client;
    }
    kv->client = client;
    kv->session =
        kv_table_edit(kv->table, RECORD_SESSION, client_key(&client), sizeof(*kv->session));
    return kv->session;
}

static unsigned outcome_shift(uint64_t sequence)
{
    return (unsigned)(sequence % OUTCOMES_PER_WORD) * 2;
}

static uint64_t *outcome_word(struct session *session, uint64_t sequence)
{
    return &session->outcomes[sequence % KV_WINDOW / OUTCOMES_PER_WORD];
}

static enum outcome session_outcome(struct session *session, uint64_t sequence)
{
    return (enum outcome)(*outcome_word(session, sequence) >> outcome_shift(sequence) & 3);
}

static void session_record(struct session *session, uint64_t sequence, enum outcome outcome)
{
    uint64_t *word = outcome_word(session, sequence);
    *word &= ~((uint64_t)3 << outcome_shift(sequence));
    *word |= (uint64_t)outcome << outcome_shift(sequence);
}

/* Advance the window to `sequence`, and mark the sequence numbers that it now covers as not yet
 * applied. */
static void session_advance(struct session *session, uint64_t sequence)
{
    if (sequence - session->newest >= KV_WINDOW) {
        memset(session->outcomes, 0, sizeof(session->outcomes));
        session->newest = sequence;
    }
    while (session->newest != sequence) session_record(session, ++session->newest, OUTCOME_NONE);
}

/* ---- applying ---- */

static bool bytes_equal(struct bytes a, struct bytes b)
{
    return a.length == b.length && (a.length == 0 || memcmp(a.data, b.data, a.length) == 0);
}

static enum outcome execute_put(struct kv *kv, struct bytes key, struct bytes value)
{
    if (value.length > KV_VALUE_MAX) return OUTCOME_TOO_LARGE;
    kv->state->keys += !kv_table_replace(kv->table, RECORD_KEY, key, value);
    return OUTCOME_FOUND;
}

/* Execute a command that changes the store. */
static enum outcome execute_write(struct kv *kv, const struct kv_command *command)
{
    struct bytes key = { command->key, command->key_bytes };
    struct bytes value = { command->value, command->value_bytes }, old = { NULL, 0 };
    if (command->op == OPERATION_PUT) return execute_put(kv, key, value);

    bool exists = kv_table_find(kv->table, RECORD_KEY, key, &old);
    switch (command->op) {
    case OPERATION_APPEND:
        if ((uint64_t)value.length + (exists ? old.length : 0) > KV_VALUE_MAX)
            return OUTCOME_TOO_LARGE;
        kv_table_append(kv->table, RECORD_KEY, key, value);
        kv->state->keys += !exists;
        return OUTCOME_FOUND;
    case OPERATION_DEL:
        if (!exists) return OUTCOME_NOT_FOUND;
        kv_table_delete(kv->table, RECORD_KEY, key);
        kv->state->keys--;
        return OUTCOME_FOUND;
    case OPERATION_CAS:
        if (!exists) return OUTCOME_NOT_FOUND;
        if (!bytes_equal(old, (struct bytes){ command->expected, command->expected_bytes }))
            return OUTCOME_NOT_FOUND;
        return execute_put(kv, key, value);
    }
    check_failed(__FILE__, __LINE__, "kv_decode() accepts no other operation");
}

/* Apply a command unless it was applied before. Return its outcome (K2), or OUTCOME_NONE if it is
 * stale. */
static enum outcome apply_once(struct kv *kv, const struct kv_command *command)
{
    struct session *session = get_session(kv, command->client);
    if (session == NULL) return OUTCOME_NONE;
    session->used = 1;
    if (command->sequence > session->newest) session_advance(session, command->sequence);
    if (session->newest - command->sequence >= KV_WINDOW) return OUTCOME_NONE;
    enum outcome outcome = session_outcome(session, command->sequence);
    if (outcome != OUTCOME_NONE) return outcome;
    outcome = execute_write(kv, command);
    session_record(session, command->sequence, outcome);
    return outcome;
}

err_t kv_apply(struct kv *kv, const uint8_t *bytes, size_t length, struct kv_answer *answer)
{
    *answer = (struct kv_answer){ 0 };
    struct kv_command command;
    err_t err = kv_decode(bytes, length, &command);
    if (err != ERR_OK) return err; /* an invalid command has no effect (K3) */
    if (command.op == OPERATION_GET) {
        struct bytes value = { NULL, 0 };
        answer->found =
            kv_table_find(kv->table, RECORD_KEY, bytes_of(command.key, command.key_bytes), &value);
        answer->value = value.data;
        answer->value_bytes = value.length;
        return ERR_OK;
    }
    enum outcome outcome =
        command.client == 0 ? execute_write(kv, &command) : apply_once(kv, &command);
    if (outcome == OUTCOME_TOO_LARGE) return ERR_TOO_LARGE;
    answer->stale = outcome == OUTCOME_NONE;
    answer->found = outcome == OUTCOME_FOUND;
    return ERR_OK;
}
