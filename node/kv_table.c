/* node/kv_table.c - stores the key-value records. It keeps each generation in hash tables, one for
 * each kind of record. */
#include "node/kv_table.h"

#include <stdlib.h>
#include <string.h>

/* Inline the hash function, because calling it costs more than hashing a short key. */
#define XXH_INLINE_ALL
#include "base/hash_table.h"

#define VALUE_BYTES_MIN 16u

struct item {
    UT_hash_handle hh;
    uint8_t *value;
    uint32_t value_bytes, capacity_bytes;
    bool deleted; /* true if the record was deleted; it may still be in the snapshot */
    uint8_t key[];
};
struct generation {
    struct item *items[RECORD_KINDS];
};
struct kv_table {
    const struct snapshots *snapshots;
    const struct damage_handler *on_damage;
    struct generation active, frozen;
    bool is_frozen;
    /* discarded items, linked by hh.next, which are freed gradually */
    struct item *discarded;
    /* iterator over the frozen items; only the background thread uses these members */
    struct item *next;
    uint32_t next_kind;
    uint8_t *record_key;
};

static const uint8_t kinds[RECORD_KINDS] = { RECORD_KEY,   RECORD_SESSION, RECORD_SLOT,
                                             RECORD_STATE, RECORD_DATA,    RECORD_CONFIGURATION };

static uint32_t kind_index(enum record_kind kind)
{
    uint32_t number = 0;
    while (kinds[number] != kind) number++;
    return number;
}

/* Build the key under which the snapshot stores this record. It is key.length + 1 bytes long. */
static void write_stored_key(uint8_t *to, enum record_kind kind, struct bytes key)
{
    to[0] = (uint8_t)kind;
    if (key.length > 0) memcpy(to + 1, key.data, key.length);
}

/* ---- memory ---- */

static void item_free(struct item *item)
{
    free(item->value);
    free(item);
}

/* Free some of the discarded items (KT3). Each change frees more items than it creates. */
static void free_discarded(struct kv_table *table, uint32_t limit)
{
    for (; table->discarded != NULL && limit > 0; limit--) {
        struct item *next = table->discarded->hh.next;
        item_free(table->discarded);
        table->discarded = next;
    }
}

static struct item *newest_item(const struct item *first)
{
    const UT_hash_table *hash_table = first->hh.tbl;
    return ELMT_FROM_HH(hash_table, hash_table->tail);
}

static void discard(struct kv_table *table, struct generation *generation)
{
    free_discarded(table, UINT32_MAX);
    for (uint32_t kind = 0; kind < RECORD_KINDS; kind++) {
        struct item *first = generation->items[kind];
        if (first == NULL) continue;

        newest_item(first)->hh.next = table->discarded;
        table->discarded = first;
        /* HASH_CLEAR frees the hash table, but not its items */
        HASH_CLEAR(hh, generation->items[kind]);
    }
}

struct kv_table *kv_table_new(const struct snapshots *snapshots,
                              const struct damage_handler *on_damage)
{
    struct kv_table *table = xcalloc(1, sizeof(*table));
    table->snapshots = snapshots;
    table->on_damage = on_damage;
    return table;
}

void kv_table_reset(struct kv_table *table)
{
    discard(table, &table->frozen);
    discard(table, &table->active);
    table->is_frozen = false;
}

void kv_table_free(struct kv_table *table)
{
    if (table == NULL) return;
    kv_table_reset(table);
    free_discarded(table, UINT32_MAX);
    free(table->record_key);
    free(table);
}

/* ---- records ---- */

/* What identifies a record, with the results that all lookups of that record share. */
struct record_name {
    enum record_kind kind;
    struct bytes key;
    uint32_t kind_index;
    unsigned hash;
};

static struct record_name name_record(enum record_kind kind, struct bytes key)
{
    struct record_name name = { .kind = kind, .key = key, .kind_index = kind_index(kind) };
    HASH_VALUE(key.data, key.length, name.hash);
    return name;
}

static struct item *item_find(const struct generation *generation, const struct record_name *name)
{
    struct item *item;
    /* memcmp() must not be called with NULL */
    const void *data = name->key.length > 0 ? (const void *)name->key.data : "";
    HASH_FIND_BYHASHVALUE(hh, generation->items[name->kind_index], data, name->key.length,
                          name->hash, item);
    return item;
}

static bool find_in_snapshot(const struct kv_table *table, enum record_kind kind, struct bytes key,
                             struct bytes *value)
{
    uint8_t small[512], *stored_key = small;
    struct snapshot_record record;
    bool found = false;
    if (table->snapshots == NULL) return false;
    if (key.length >= sizeof(small)) stored_key = xmalloc(key.length + 1u);
    write_stored_key(stored_key, kind, key);
    err_t err = table->snapshots->find(table->snapshots->state, stored_key, key.length + 1u,
                                       &record, &found);
    if (stored_key != small) free(stored_key);
    if (err != ERR_OK) table->on_damage->stop(table->on_damage->context);
    if (found) *value = (struct bytes){ record.value, record.value_bytes };
    return found;
}

/* Look up a record. `active` is its item in the active generation, or NULL if it has none. */
static bool find_record(const struct kv_table *table, const struct record_name *name,
                        const struct item *active, struct bytes *value)
{
    const struct item *item = active != NULL ? active : item_find(&table->frozen, name);
    if (item == NULL) return find_in_snapshot(table, name->kind, name->key, value);
    *value = (struct bytes){ item->value, item->value_bytes };
    return !item->deleted;
}

bool kv_table_find(const struct kv_table *table, enum record_kind kind, struct bytes key,
                   struct bytes *value)
{
    struct record_name name = name_record(kind, key);
    return find_record(table, &name, item_find(&table->active, &name), value);
}

static void item_reserve(struct item *item, uint32_t capacity_bytes)
{
    item->value = xrealloc(item->value, capacity_bytes);
    item->capacity_bytes = capacity_bytes;
}

static void item_set(struct item *item, struct bytes value)
{
    /* Reuse the buffer unless it is too small, or much larger than the value. */
    bool wasteful = item->capacity_bytes > 4096 && item->capacity_bytes / 4 > value.length;
    if (item->capacity_bytes < value.length || wasteful)
        item_reserve(item, MAX_OF(value.length, VALUE_BYTES_MIN));
    if (value.length > 0) memcpy(item->value, value.data, value.length);
    item->value_bytes = value.length;
}

/* Return an item in the active generation that the caller can change. `item` is the record's item
 * there, or NULL if it has none. A new item has no value yet. */
static struct item *make_active(struct kv_table *table, const struct record_name *name,
                                struct item *item)
{
    struct item **items = &table->active.items[name->kind_index];
    struct bytes key = name->key;
    free_discarded(table, 2);
    if (item != NULL && !item->deleted) return item;
    if (item != NULL) { /* a deleted record that is recreated becomes the newest */
        HASH_DELETE(hh, *items, item);
        item_free(item);
    }

    item = xcalloc(1, sizeof(*item) + key.length);
    if (key.length > 0) memcpy(item->key, key.data, key.length);
    item_reserve(item, VALUE_BYTES_MIN);
    HASH_ADD_KEYPTR_BYHASHVALUE(hh, *items, item->key, key.length, name->hash, item);
    return item;
}

void kv_table_put(struct kv_table *table, enum record_kind kind, struct bytes key,
                  struct bytes value)
{
    struct record_name name = name_record(kind, key);
    item_set(make_active(table, &name, item_find(&table->active, &name)), value);
}

bool kv_table_replace(struct kv_table *table, enum record_kind kind, struct bytes key,
                      struct bytes value)
{
    struct record_name name = name_record(kind, key);
    struct item *item = item_find(&table->active, &name);
    struct bytes old;
    bool found = find_record(table, &name, item, &old);
    item_set(make_active(table, &name, item), value);
    return found;
}

/* Return the record's item in the active generation, with its current value. */
static struct item *copy_on_write(struct kv_table *table, enum record_kind kind, struct bytes key)
{
    struct record_name name = name_record(kind, key);
    struct item *item = item_find(&table->active, &name);
    struct bytes value;
    bool found = find_record(table, &name, item, &value);
    item = make_active(table, &name, item);
    /* copy the old value into a newly created item */
    if (found && item->value != value.data) item_set(item, value);
    return item;
}

void kv_table_append(struct kv_table *table, enum record_kind kind, struct bytes key,
                     struct bytes value)
{
    struct item *item = copy_on_write(table, kind, key);
    uint32_t needed = item->value_bytes + value.length;
    if (item->capacity_bytes < needed) item_reserve(item, MAX_OF(needed, 2 * item->capacity_bytes));
    if (value.length > 0) memcpy(item->value + item->value_bytes, value.data, value.length);
    item->value_bytes = needed;
}

void *kv_table_edit(struct kv_table *table, enum record_kind kind, struct bytes key, uint32_t size)
{
    struct item *item = copy_on_write(table, kind, key);
    if (item->value_bytes == size) return item->value;
    CHECK(item->value_bytes == 0);
    item_reserve(item, MAX_OF(size, VALUE_BYTES_MIN));
    memset(item->value, 0, size);
    item->value_bytes = size;
    return item->value;
}

void kv_table_delete(struct kv_table *table, enum record_kind kind, struct bytes key)
{
    struct record_name name = name_record(kind, key);
    struct item *item = make_active(table, &name, item_find(&table->active, &name));
    item->value_bytes = 0;
    item->deleted = true;
}

/* ---- all records ---- */

struct visit {
    const struct kv_table *table;
    enum record_kind kind;
    bool (*each)(void *context, struct bytes key, struct bytes value);
    void *context;
    bool more;
};

/* Visit the newest items first; uthash links them in insertion order. */
static void visit_items(struct visit *visit, const struct generation *generation)
{
    uint32_t number = kind_index(visit->kind);
    const struct item *first = generation->items[number];
    if (first == NULL) return;
    for (const struct item *item = newest_item(first); item != NULL && visit->more;
         item = item->hh.prev) {
        struct bytes key = { item->key, item->hh.keylen };
        struct bytes value = { item->value, item->value_bytes };
        struct record_name name = { visit->kind, key, number, item->hh.hashv };
        bool replaced =
            generation != &visit->table->active && item_find(&visit->table->active, &name) != NULL;
        if (!item->deleted && !replaced) visit->more = visit->each(visit->context, key, value);
    }
}

static bool visit_stored_record(void *context, const struct snapshot_record *record)
{
    struct visit *visit = context;
    struct bytes key = { record->key + 1, record->key_bytes - 1 };
    struct bytes value = { record->value, record->value_bytes };
    struct record_name name = name_record(visit->kind, key);
    if (item_find(&visit->table->active, &name) != NULL) return true;
    if (item_find(&visit->table->frozen, &name) != NULL) return true;
    return visit->each(visit->context, key, value);
}

void kv_table_each(const struct kv_table *table, enum record_kind kind,
                   bool (*each)(void *context, struct bytes key, struct bytes value), void *context)
{
    struct visit visit = { table, kind, each, context, true };
    visit_items(&visit, &table->active);
    if (visit.more) visit_items(&visit, &table->frozen);
    if (!visit.more || table->snapshots == NULL) return;
    const struct snapshots *snapshots = table->snapshots;
    err_t err = snapshots->list(snapshots->state, (uint8_t)kind, visit_stored_record, &visit);
    if (err != ERR_OK) table->on_damage->stop(table->on_damage->context);
}

/* ---- generations ---- */

static void changes_restart(void *context)
{
    struct kv_table *table = context;
    table->next_kind = 0;
    table->next = table->frozen.items[0];
}

static bool changes_next(void *context, struct snapshot_record *record)
{
    struct kv_table *table = context;
    while (table->next == NULL) {
        if (++table->next_kind >= RECORD_KINDS) return false;
        table->next = table->frozen.items[table->next_kind];
    }
    const struct item *item = table->next;
    struct bytes key = { item->key, item->hh.keylen };
    table->record_key = xrealloc(table->record_key, key.length + 1u);
    write_stored_key(table->record_key, kinds[table->next_kind], key);
    *record = (struct snapshot_record){ .key = table->record_key,
                                        .value = item->value,
                                        .key_bytes = key.length + 1u,
                                        .value_bytes = item->value_bytes,
                                        .deleted = item->deleted };
    table->next = item->hh.next;
    return true;
}

void kv_table_freeze(struct kv_table *table, struct snapshot_changes *changes)
{
    CHECK(!table->is_frozen);
    table->frozen = table->active;
    table->active = (struct generation){ 0 };
    table->is_frozen = true;
    *changes = (struct snapshot_changes){ table, changes_next, changes_restart };
    changes_restart(table);
}

void kv_table_thaw(struct kv_table *table)
{
    CHECK(table->is_frozen);
    discard(table, &table->frozen);
    table->is_frozen = false;
}
