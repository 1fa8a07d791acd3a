/* node/storage/database.c - calls LMDB under a fault guard (DB3). Only one thread uses each
 * environment, so LMDB needs no locks. Static functions may also return LMDB's error codes. */
#include "node/storage/database.h"

#include "node/storage/database_layout.h"
#include "node/storage/fault_guard.h"

#include <lmdb.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <xxhash.h>

/* initial headroom for changes to the database; grows as needed */
#define ROOM_BYTES ((size_t)64 << 20)

struct database {
    int fd;
    unsigned flags; /* MDB_RDONLY or 0 */
    size_t map_bytes;
    MDB_env *env;
    MDB_txn *txn;
    MDB_dbi dbi;
    MDB_cursor *cursor;
    MDB_stat stat;

    /* set only by database_open() */
    const struct page_sums *sums;
    const uint8_t *map; /* the start of LMDB's mapping, or NULL if there are no records */
    uintptr_t root;     /* address of the top page, or 0 before the first lookup */
    uint8_t *copy;      /* the record that was read last (DB1) */
};

/* ---- records ---- */

/* LMDB limits keys to 511 bytes. For a longer key, the LMDB key is a prefix plus a hash, and the
 * full key is stored in front of the value. */
enum { KEY_MAX = 511, KEY_PREFIX_BYTES = KEY_MAX - sizeof(XXH128_canonical_t) };

static bool is_short_key(size_t key_bytes)
{
    return key_bytes < KEY_PREFIX_BYTES;
}

/* Return the key of a record in the database. `buffer` has KEY_MAX bytes. */
static MDB_val database_key(const uint8_t *key, uint32_t key_bytes, uint8_t *buffer)
{
    if (is_short_key(key_bytes)) return (MDB_val){ key_bytes, (void *)(uintptr_t)key };
    XXH128_canonical_t hash;
    XXH128_canonicalFromHash(&hash, XXH3_128bits(key, key_bytes));
    memcpy(buffer, key, KEY_PREFIX_BYTES);
    memcpy(buffer + KEY_PREFIX_BYTES, &hash, sizeof(hash));
    return (MDB_val){ KEY_MAX, buffer };
}

/* Return false if the value is too short for the key that it must contain. */
static bool decode_record(const MDB_val *key, const MDB_val *value, struct snapshot_record *record)
{
    *record = (struct snapshot_record){ .key = key->mv_data,
                                        .value = value->mv_data,
                                        .key_bytes = (uint32_t)key->mv_size,
                                        .value_bytes = (uint32_t)value->mv_size };
    if (is_short_key(key->mv_size)) return true;

    if (value->mv_size < sizeof(record->key_bytes)) return false;
    memcpy(&record->key_bytes, record->value, sizeof(record->key_bytes));
    if (value->mv_size - sizeof(record->key_bytes) < record->key_bytes) return false;

    record->key = record->value + sizeof(record->key_bytes);
    record->value = record->key + record->key_bytes;
    record->value_bytes -= (uint32_t)sizeof(record->key_bytes) + record->key_bytes;
    return true;
}

static uint64_t record_hash(const MDB_val *key, const MDB_val *value)
{
    return XXH3_64bits_withSeed(value->mv_data, value->mv_size,
                                XXH3_64bits(key->mv_data, key->mv_size));
}

/* ---- opening ---- */

/* Run `body`, and return 0 or an errno value. An intact database causes no error in LMDB itself. */
static int guarded(int (*body)(void *context), void *context)
{
    int error = fault_guard_run(body, context, EDAMAGED);
    return error < 0 ? EDAMAGED : error;
}

static void on_failed_assertion(MDB_env *env, const char *message)
{
    UNUSED(env);
    UNUSED(message);
    fault_guard_fail();
}

/* Open the database by its descriptor, because the file may have no name. Begin a transaction. */
static int begin(struct database *db)
{
    char path[32];
    snprintf(path, sizeof(path), "/proc/self/fd/%d", db->fd);
    unsigned flags = db->flags | MDB_NOSUBDIR | MDB_NOLOCK | MDB_NOTLS | MDB_NOSYNC;

    int error = mdb_env_create(&db->env);
    if (error != 0) return error;
    CHECK(mdb_env_get_maxkeysize(db->env) >= KEY_MAX);
    mdb_env_set_assert(db->env, on_failed_assertion);

    error = mdb_env_set_mapsize(db->env, db->map_bytes);
    if (error == 0) error = mdb_env_open(db->env, path, flags, 0600);
    if (error == 0) error = mdb_txn_begin(db->env, NULL, db->flags, &db->txn);
    if (error == 0) error = mdb_dbi_open(db->txn, NULL, 0, &db->dbi);
    if (error == 0) error = mdb_stat(db->txn, db->dbi, &db->stat);
    if (error == 0 && db->flags == MDB_RDONLY)
        error = mdb_cursor_open(db->txn, db->dbi, &db->cursor);
    return error;
}

static void end(struct database *db)
{
    if (db->cursor != NULL) mdb_cursor_close(db->cursor);
    if (db->txn != NULL) mdb_txn_abort(db->txn);
    if (db->env != NULL) mdb_env_close(db->env);
}

static struct database reader_of(int fd, uint64_t bytes)
{
    return (struct database){ .fd = fd, .flags = MDB_RDONLY, .map_bytes = bytes };
}

static uintptr_t page_of(const struct database *db, const void *address)
{
    return (uintptr_t)address & ~((uintptr_t)db->stat.ms_psize - 1);
}

/* ---- verified reads ---- */

static size_t meta_bytes(const struct database *db)
{
    return (size_t)DATABASE_META_PAGES * db->stat.ms_psize;
}

static bool is_in_file(const struct database *db, uintptr_t address, size_t length)
{
    uint64_t position = address - (uintptr_t)db->map;
    return position <= db->sums->bytes && length <= db->sums->bytes - position;
}

/* Return true if all pages that a range of addresses touches match their checksums. */
static bool is_intact(const struct database *db, uintptr_t address, size_t length)
{
    if (!is_in_file(db, address, length)) return false;

    uint64_t position = address - (uintptr_t)db->map, page_bytes = db->stat.ms_psize;
    uint64_t from = position / page_bytes * page_bytes;
    uint64_t to = (position + length + page_bytes - 1) / page_bytes * page_bytes;
    return page_sums_match(db->sums, db->map + from, to - from, from);
}

struct lookup {
    struct database *db;
    MDB_cursor_op op;
    MDB_val key;
    bool found;
    struct snapshot_record record;
    struct visited_page {
        uintptr_t address;
        uint32_t comparisons;
    } path[DATABASE_DEPTH_MAX];
    uint32_t depth;
};
static _Thread_local struct lookup *running_lookup; /* LMDB passes no context to compare_keys() */

/* Compare keys as LMDB does by default. The stored key shows which page LMDB is reading (DB2). */
static int compare_keys(const MDB_val *wanted, const MDB_val *stored)
{
    struct lookup *lookup = running_lookup;
    uintptr_t page = page_of(lookup->db, stored->mv_data);
    if (!is_in_file(lookup->db, (uintptr_t)stored->mv_data, stored->mv_size)) fault_guard_fail();
    if (lookup->depth == DATABASE_DEPTH_MAX) fault_guard_fail();

    if (lookup->depth == 0 || lookup->path[lookup->depth - 1].address != page)
        lookup->path[lookup->depth++].address = page;
    lookup->path[lookup->depth - 1].comparisons++;

    int order = memcmp(wanted->mv_data, stored->mv_data, MIN_OF(wanted->mv_size, stored->mv_size));
    return order != 0 ? order : (int)wanted->mv_size - (int)stored->mv_size;
}

/* Return true if the comparisons were not caused by a damaged page further up in the file. Offsets
 * have 16 bits, so such a page is not far away. One wrong offset misleads a single comparison, and
 * a wrong count in the page's head can mislead all of them. */
static bool is_really_visited(const struct database *db, const struct visited_page *page)
{
    uint64_t to = page->address - (uintptr_t)db->map, from = to - MIN_OF(to, UINT16_MAX + 1);
    from = MAX_OF(from, meta_bytes(db)); /* no intact page leads to a meta page */
    if (to < from) return false;

    if (page->comparisons == 1) return page_sums_match(db->sums, db->map + from, to - from, from);
    return page_sums_match_heads(db->sums, db->map + from, to - from, from);
}

static bool is_path_intact(const struct lookup *lookup)
{
    const struct database *db = lookup->db;
    for (uint32_t i = 0; i < lookup->depth; i++) {
        const struct visited_page *page = &lookup->path[i];
        bool is_root = i == 0 && page->address == db->root;
        if (!is_intact(db, page->address, 1)) return false;
        if (!is_root && !is_really_visited(db, page)) return false;
    }
    return lookup->depth == db->stat.ms_depth;
}

/* Copy the record that LMDB has found, and verify its pages (DB1). */
static bool copy_record(struct lookup *lookup, const MDB_val *value)
{
    struct database *db = lookup->db;
    const MDB_val *key = &lookup->key;
    uintptr_t key_address = (uintptr_t)key->mv_data, value_address = (uintptr_t)value->mv_data;
    if (!is_in_file(db, key_address, key->mv_size)) return false;
    if (!is_in_file(db, value_address, value->mv_size)) return false;

    db->copy = xrealloc(db->copy, key->mv_size + value->mv_size + 1);
    MDB_val key_copy = { key->mv_size, memcpy(db->copy, key->mv_data, key->mv_size) };
    MDB_val value_copy = { value->mv_size, db->copy + key->mv_size };
    memcpy(value_copy.mv_data, value->mv_data, value->mv_size);

    bool has_own_pages = page_of(db, value->mv_data) != page_of(db, key->mv_data);
    if (has_own_pages && !is_intact(db, value_address, value->mv_size)) return false;
    if (key->mv_size == 0 || !is_intact(db, key_address, key->mv_size)) return false;
    return decode_record(&key_copy, &value_copy, &lookup->record);
}

static int move_cursor(void *context)
{
    struct lookup *lookup = context;
    struct database *db = lookup->db;
    MDB_val value;
    /* a cursor that has a position might skip the upper pages */
    int error = lookup->op == MDB_NEXT ? 0 : mdb_cursor_renew(db->txn, db->cursor);
    if (error == 0) error = mdb_cursor_get(db->cursor, &lookup->key, &value, lookup->op);
    if (error != 0 && error != MDB_NOTFOUND) return EDAMAGED;

    lookup->found = error == 0;
    if (lookup->found && !copy_record(lookup, &value)) return EDAMAGED;
    if (lookup->op == MDB_NEXT) return 0;

    if (!is_path_intact(lookup)) return EDAMAGED;
    db->root = lookup->path[0].address;
    return 0;
}

static int look_up(struct lookup *lookup)
{
    running_lookup = lookup;
    int error = guarded(move_cursor, lookup);
    running_lookup = NULL;
    return error;
}

int database_find(struct database *database, const uint8_t *key, uint32_t key_bytes,
                  struct snapshot_record *record, bool *found)
{
    uint8_t buffer[KEY_MAX];
    struct lookup lookup = { .db = database,
                             .op = MDB_SET_KEY,
                             .key = database_key(key, key_bytes, buffer) };
    int error = look_up(&lookup);
    *found = error == 0 && lookup.found;
    if (*found) *record = lookup.record;
    return error;
}

int database_list(struct database *database, uint8_t first,
                  bool (*each)(void *context, const struct snapshot_record *record), void *context)
{
    struct lookup lookup = { .db = database, .op = MDB_SET_RANGE, .key = { 1, &first } };
    for (size_t count = 0; count <= database->stat.ms_entries; count++) {
        int error = look_up(&lookup);
        if (error != 0 || !lookup.found) return error;

        /* a step to the next leaf compares no keys, so its way was not verified (DB2) */
        lookup = (struct lookup){ .db = database, .op = MDB_SET_KEY, .key = lookup.key };
        if (look_up(&lookup) != 0 || !lookup.found) break;

        if (lookup.record.key[0] != first || !each(context, &lookup.record)) return 0;
        lookup.op = MDB_NEXT;
    }
    return EDAMAGED;
}

static int begin_verified_reads(void *context)
{
    struct database *db = context;
    MDB_val key, value;
    int error = begin(db);
    if (error == 0) error = mdb_set_compare(db->txn, db->dbi, compare_keys);
    if (error != 0 || db->stat.ms_entries == 0) return error;

    /* LMDB does not say where it has mapped the file, but each page begins with its own number */
    error = mdb_cursor_get(db->cursor, &key, &value, MDB_FIRST);
    if (error != 0) return error;
    uintptr_t page = page_of(db, key.mv_data);
    db->map = (const uint8_t *)(page - *(const size_t *)page * db->stat.ms_psize);
    return is_intact(db, (uintptr_t)db->map, meta_bytes(db)) ? 0 : EDAMAGED;
}

int database_open(int fd, const struct page_sums *sums, struct database **database)
{
    struct database *db = *database = xmalloc(sizeof(*db));
    *db = reader_of(fd, sums->bytes);
    db->sums = sums;
    return guarded(begin_verified_reads, db);
}

void database_close(struct database *database)
{
    if (database == NULL) return;
    end(database);
    free(database->copy);
    free(database);
}

/* ---- the whole database ---- */

struct surveyor {
    struct database db;
    struct database_survey *survey;
};

static int survey_records(void *context)
{
    enum { SPARE_PAGES = 4 }; /* even the smallest database has metadata and a free list */
    struct surveyor *surveyor = context;
    struct database *db = &surveyor->db;
    MDB_val key, value, previous = { 0, NULL };
    int error = begin(db);
    if (error != 0) return error;

    size_t used = SPARE_PAGES + db->stat.ms_branch_pages + db->stat.ms_leaf_pages +
                  db->stat.ms_overflow_pages;
    surveyor->survey->is_sparse = used * db->stat.ms_psize < db->map_bytes / 2;

    for (size_t i = 0; error == 0 && i < db->stat.ms_entries; i++, previous = key) {
        error = mdb_cursor_get(db->cursor, &key, &value, MDB_NEXT);
        if (error != 0) return error;
        surveyor->survey->record_sum += record_hash(&key, &value);

        /* each key of an upper page must separate two leaves */
        if (i == 0 || page_of(db, key.mv_data) == page_of(db, previous.mv_data)) continue;
        error = mdb_get(db->txn, db->dbi, &previous, &value);
        if (error == 0) error = mdb_get(db->txn, db->dbi, &key, &value);
    }
    return error;
}

int database_survey(int fd, uint64_t bytes, struct database_survey *survey)
{
    struct surveyor surveyor = { reader_of(fd, bytes), survey };
    *survey = (struct database_survey){ 0 };
    int error = guarded(survey_records, &surveyor);
    end(&surveyor.db);
    return error;
}

/* This has no guard, because LMDB starts a thread, which a jump would leave behind. */
int database_compact(int fd, uint64_t bytes, int to_fd)
{
    struct database db = reader_of(fd, bytes);
    int error = lseek(to_fd, 0, SEEK_SET) == 0 ? begin(&db) : errno;
    if (error == 0) error = mdb_env_copyfd2(db.env, to_fd, MDB_CP_COMPACT);
    end(&db);
    return error < 0 ? EDAMAGED : error;
}

/* ---- changes ---- */

struct updater {
    struct database db;
    struct database_update update;
    bool needs_room;
};

static int apply_change(struct database *db, const struct snapshot_record *record, uint64_t *sum)
{
    uint8_t buffer[KEY_MAX];
    MDB_val key = database_key(record->key, record->key_bytes, buffer), value;
    int error = mdb_get(db->txn, db->dbi, &key, &value);
    if (error != 0 && error != MDB_NOTFOUND) return error;

    bool exists = error == 0;
    if (exists) *sum -= record_hash(&key, &value);
    if (record->deleted) return exists ? mdb_del(db->txn, db->dbi, &key, NULL) : 0;

    size_t prefix_bytes =
        is_short_key(key.mv_size) ? 0 : sizeof(record->key_bytes) + record->key_bytes;
    value = (MDB_val){ prefix_bytes + record->value_bytes, NULL };
    error = mdb_put(db->txn, db->dbi, &key, &value, MDB_RESERVE);
    if (error != 0) return error;

    uint8_t *to = value.mv_data; /* this is still in memory, not in the file */
    if (prefix_bytes > 0) {
        memcpy(to, &record->key_bytes, sizeof(record->key_bytes));
        memcpy(to + sizeof(record->key_bytes), record->key, record->key_bytes);
    }
    if (record->value_bytes > 0) memcpy(to + prefix_bytes, record->value, record->value_bytes);
    *sum += record_hash(&key, &value);
    return 0;
}

static int commit(struct database *db, uint64_t *bytes)
{
    MDB_envinfo info;
    MDB_txn *txn = db->txn;
    db->txn = NULL;
    int error = mdb_txn_commit(txn);
    if (error == 0) error = mdb_env_info(db->env, &info);
    if (error == 0) *bytes = (info.me_last_pgno + 1) * db->stat.ms_psize;
    return error;
}

static int apply_changes(void *context)
{
    struct updater *updater = context;
    struct database_update *update = &updater->update;
    const struct snapshot_changes *changes = update->changes;
    struct snapshot_record record;
    int error = begin(&updater->db);

    changes->restart(changes->context);
    while (error == 0 && changes->next(changes->context, &record)) {
        error = apply_change(&updater->db, &record, &update->record_sum);
        if (atomic_load_explicit(update->cancel, memory_order_relaxed)) error = ECANCELED;
    }

    if (error == 0) error = commit(&updater->db, &update->bytes);
    updater->needs_room = error == MDB_MAP_FULL;
    return error;
}

int database_update(int fd, struct database_update *update)
{
    for (size_t room = ROOM_BYTES;; room *= 4) {
        struct updater updater = { .db = { .fd = fd, .map_bytes = update->bytes + room },
                                   .update = *update };
        int error = guarded(apply_changes, &updater);
        end(&updater.db);
        if (error == 0) *update = updater.update;
        if (!updater.needs_room) return error;
    }
}
