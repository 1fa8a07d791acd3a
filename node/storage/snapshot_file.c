/* node/storage/snapshot_file.c - writes a snapshot: copies the previous snapshot's database and
 * updates the copy in one transaction. Only one thread uses a database while it is being written,
 * so LMDB needs no locks. */
#include "node/storage/snapshot_file.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>
#define XXH_INLINE_ALL
#include <xxhash.h>

#define SNAPSHOT_FORMAT 1u
#define PART_BYTES ((uint64_t)1 << 20) /* number of bytes to write between pauses */
/* initial headroom for changes to the database; grows as needed */
#define ROOM_BYTES ((size_t)64 << 20)
static const uint64_t PAUSE_MAX_NS = 100 * NS_PER_MS;
static const char MAGIC[16] = "ringside state";
_Static_assert(sizeof(struct snapshot_footer) <= SNAPSHOT_FOOTER_BYTES, "the footer fits");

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

static struct snapshot_record decode_record(const MDB_val *key, const MDB_val *value)
{
    struct snapshot_record record = { .key = key->mv_data,
                                      .value = value->mv_data,
                                      .key_bytes = (uint32_t)key->mv_size,
                                      .value_bytes = (uint32_t)value->mv_size };
    if (is_short_key(key->mv_size)) return record;
    CHECK(value->mv_size >= sizeof(record.key_bytes));
    memcpy(&record.key_bytes, record.value, sizeof(record.key_bytes));
    record.key = record.value + sizeof(record.key_bytes);
    CHECK(value->mv_size - sizeof(record.key_bytes) >= record.key_bytes);
    record.value = record.key + record.key_bytes;
    record.value_bytes -= (uint32_t)sizeof(record.key_bytes) + record.key_bytes;
    return record;
}

/* Apply one change. Return 0, an errno value or an LMDB error code. */
static int apply_change(MDB_txn *txn, MDB_dbi dbi, const struct snapshot_record *record)
{
    uint8_t buffer[KEY_MAX];
    MDB_val key = database_key(record->key, record->key_bytes, buffer);
    MDB_val value = { record->value_bytes, (void *)(uintptr_t)record->value };
    if (record->deleted) {
        int error = mdb_del(txn, dbi, &key, NULL);
        return error == MDB_NOTFOUND ? 0 : error;
    }
    if (is_short_key(key.mv_size)) return mdb_put(txn, dbi, &key, &value, 0);
    size_t prefix_bytes = sizeof(record->key_bytes) + record->key_bytes;
    MDB_val reserved = { prefix_bytes + record->value_bytes, NULL };
    int error = mdb_put(txn, dbi, &key, &reserved, MDB_RESERVE);
    if (error != 0) return error;
    uint8_t *to = reserved.mv_data;
    memcpy(to, &record->key_bytes, sizeof(record->key_bytes));
    memcpy(to + sizeof(record->key_bytes), record->key, record->key_bytes);
    if (record->value_bytes > 0) memcpy(to + prefix_bytes, record->value, record->value_bytes);
    return 0;
}

/* ---- the footer ---- */

static uint64_t footer_checksum(const struct snapshot_footer *footer)
{
    size_t from = offsetof(struct snapshot_footer, format);
    return XXH3_64bits(&footer->format, offsetof(struct snapshot_footer, checksum) - from);
}

/* Compute the checksum of a database, which can take a long time. */
static uint64_t checksum_of(const uint8_t *bytes, uint64_t length,
                            const struct read_progress *progress)
{
    XXH3_state_t state;
    XXH3_64bits_reset(&state);
    for (uint64_t at = 0; at < length; at += PART_BYTES) {
        uint64_t part = MIN_OF(length - at, PART_BYTES);
        XXH3_64bits_update(&state, bytes + at, part);
        read_progress_add(progress, part);
    }
    return XXH3_64bits_digest(&state);
}

/* Compute the checksum of the database at the start of a file. Return 0 or an errno value. */
static int database_checksum(int fd, uint64_t bytes, uint64_t *checksum)
{
    void *database = mmap(NULL, bytes, PROT_READ, MAP_SHARED, fd, 0);
    if (database == MAP_FAILED) return errno;
    *checksum = checksum_of(database, bytes, NULL);
    munmap(database, bytes);
    return 0;
}

/* Write the footer after everything else is on disk (SF1). Return 0 or an errno value. */
static int footer_write(const struct data_file *file, bool durable, struct snapshot_footer *footer)
{
    uint8_t sector[SNAPSHOT_FOOTER_BYTES] = { 0 };
    footer->checksum = footer_checksum(footer);
    memcpy(sector, footer, sizeof(*footer));
    if (durable && fdatasync(file->fd) != 0) return errno;
    return data_file_write(file->fd, sector, sizeof(sector), footer->bytes,
                           durable ? RWF_DSYNC : 0);
}

/* ---- loading ---- */

/* Open a database by its file descriptor, because its file may have no name. Return 0, an errno
 * value or an LMDB error code. */
static int database_open(int fd, size_t map_bytes, unsigned flags, MDB_env **env)
{
    char path[32];
    snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
    int error = mdb_env_create(env);
    if (error != 0) return error;
    CHECK(mdb_env_get_maxkeysize(*env) >= KEY_MAX);
    error = mdb_env_set_mapsize(*env, map_bytes);
    if (error == 0) error = mdb_env_open(*env, path, flags | MDB_NOSUBDIR | MDB_NOLOCK, 0600);
    if (error != 0) mdb_env_close(*env);
    return error;
}

/* Read the footer. Return ERR_EMPTY if the file is incomplete. */
static err_t footer_load(struct snapshot_file *file)
{
    struct snapshot_footer *footer = &file->footer;
    struct stat status;
    if (fstat(file->file.fd, &status) != 0) return storage_error(file->file.path, strerror(errno));
    off_t at = status.st_size - (off_t)SNAPSHOT_FOOTER_BYTES;
    if (at <= 0) return ERR_EMPTY;
    if (pread(file->file.fd, footer, sizeof(*footer), at) != (ssize_t)sizeof(*footer))
        return storage_error(file->file.path, strerror(errno));
    if (footer_checksum(footer) == footer->checksum && footer->bytes == (uint64_t)at) return ERR_OK;
    if (memcmp(footer->magic, MAGIC, sizeof(MAGIC)) != 0) return ERR_EMPTY;
    return storage_error(file->file.path, "damaged: the footer does not match its checksum");
}

err_t snapshot_file_load(struct snapshot_file *file, uint64_t cluster, bool is_checked,
                         const struct read_progress *progress)
{
    const struct snapshot_footer *footer = &file->footer;
    const char *path = file->file.path;
    CHECK(file->bytes == NULL);
    err_t err = footer_load(file);
    if (err != ERR_OK) return err;
    if (footer->format != SNAPSHOT_FORMAT)
        return err_set(ERR_STORAGE, "%s: the file has format %llu, but this build reads format %u",
                       path, (unsigned long long)footer->format, SNAPSHOT_FORMAT);
    if (footer->cluster != cluster)
        return storage_error(path, "the snapshot belongs to a different cluster");
    void *bytes =
        mmap(NULL, footer->bytes + SNAPSHOT_FOOTER_BYTES, PROT_READ, MAP_SHARED, file->file.fd, 0);
    if (bytes == MAP_FAILED) return storage_error(path, strerror(errno));
    file->bytes = bytes;
    int error = MDB_CORRUPTED;
    if (is_checked || checksum_of(bytes, footer->bytes, progress) == footer->database_checksum)
        error = database_open(file->file.fd, footer->bytes, MDB_RDONLY | MDB_NOTLS, &file->env);
    if (error == 0) {
        error = mdb_txn_begin(file->env, NULL, MDB_RDONLY, &file->txn);
        if (error == 0) error = mdb_dbi_open(file->txn, NULL, 0, &file->dbi);
        if (error == 0) return ERR_OK;
    }
    snapshot_file_unload(file);
    if (error == MDB_CORRUPTED)
        return storage_error(path, "damaged: it does not match its checksum");
    return storage_error(path, mdb_strerror(error));
}

void snapshot_file_unload(struct snapshot_file *file)
{
    if (file->bytes == NULL) return;
    if (file->txn != NULL) mdb_txn_abort(file->txn);
    if (file->env != NULL) mdb_env_close(file->env);
    munmap((void *)(uintptr_t)file->bytes, file->footer.bytes + SNAPSHOT_FOOTER_BYTES);
    file->txn = NULL;
    file->env = NULL;
    file->bytes = NULL;
}

/* ---- reading ---- */

static err_t read_error(const struct snapshot_file *file, int error)
{
    if (error == 0 || error == MDB_NOTFOUND) return ERR_OK;
    return storage_error(file->file.path, mdb_strerror(error));
}

err_t snapshot_file_find(const struct snapshot_file *file, const uint8_t *key, uint32_t key_bytes,
                         struct snapshot_record *record, bool *found)
{
    uint8_t buffer[KEY_MAX];
    MDB_val wanted = database_key(key, key_bytes, buffer), value;
    int error = mdb_get(file->txn, file->dbi, &wanted, &value);
    *found = error == 0;
    if (*found) *record = decode_record(&wanted, &value);
    return read_error(file, error);
}

err_t snapshot_file_list(const struct snapshot_file *file, uint8_t first,
                         bool (*each)(void *context, const struct snapshot_record *record),
                         void *context)
{
    MDB_cursor *cursor;
    MDB_val key = { 1, &first }, value;
    int error = mdb_cursor_open(file->txn, file->dbi, &cursor);
    if (error != 0) return read_error(file, error);
    error = mdb_cursor_get(cursor, &key, &value, MDB_SET_RANGE);
    while (error == 0 && *(const uint8_t *)key.mv_data == first) {
        struct snapshot_record record = decode_record(&key, &value);
        if (!each(context, &record)) break;
        error = mdb_cursor_get(cursor, &key, &value, MDB_NEXT);
    }
    mdb_cursor_close(cursor);
    return read_error(file, error);
}

/* ---- writing ---- */

/* Flush the file to disk in pieces. If `from` is not NULL, copy each piece from it first. All peers
 * share the disk and the CPUs, so pause after each piece for as long as it took to write. Return 0
 * or an errno value. */
static int write_in_parts(const struct snapshot_write *write, const uint8_t *from, uint64_t bytes)
{
    int fd = write->file->fd, error = 0;
    for (uint64_t at = 0; error == 0 && at < bytes; at += PART_BYTES) {
        uint64_t start_ns = real_now_ns(), length = MIN_OF(bytes - at, PART_BYTES);
        if (atomic_load_explicit(write->cancel, memory_order_relaxed)) return ECANCELED;
        if (from != NULL) error = data_file_write(fd, from + at, length, at, 0);
        if (error == 0 && write->durable) error = data_file_flush(fd, at, length);
        uint64_t elapsed_ns = MIN_OF(real_now_ns() - start_ns, PAUSE_MAX_NS);
        nanosleep(&(struct timespec){ .tv_nsec = (long)elapsed_ns }, NULL);
    }
    return error;
}

/* Return true if more than half of the database is unused. LMDB reuses such pages, but the file
 * does not shrink by itself. */
static bool is_sparse(const struct snapshot_file *file)
{
    /* LMDB's free list is database 0; each value starts with the number of pages that it lists */
    enum { FREE_PAGES = 0 };
    MDB_txn *txn;
    MDB_cursor *cursor;
    MDB_stat stat;
    MDB_val key, value;
    uint64_t pages = 0;
    if (mdb_txn_begin(file->env, NULL, MDB_RDONLY, &txn) != 0) return false;
    if (mdb_env_stat(file->env, &stat) == 0 && mdb_cursor_open(txn, FREE_PAGES, &cursor) == 0) {
        while (mdb_cursor_get(cursor, &key, &value, MDB_NEXT) == 0) {
            size_t count;
            memcpy(&count, value.mv_data, sizeof(count));
            pages += count;
        }
        mdb_cursor_close(cursor);
    }
    mdb_txn_abort(txn);
    return pages > 0 && pages * stat.ms_psize > file->footer.bytes / 2;
}

/* Copy the database of `base`. Return 0, an errno value or an LMDB error code. */
static int copy_base(const struct snapshot_write *write)
{
    const struct snapshot_file *base = write->base;
    int fd = write->file->fd;
    if (base != NULL) CHECK(base->file.fd != fd); /* the old snapshot must survive a crash (P1) */
    if (ftruncate(fd, 0) != 0) return errno;
    if (base == NULL) return 0;
    if (!is_sparse(base)) return write_in_parts(write, base->bytes, base->footer.bytes);
    if (lseek(fd, 0, SEEK_SET) != 0) return errno;
    return mdb_env_copyfd2(base->env, fd, MDB_CP_COMPACT);
}

/* Apply all changes in one transaction. Return 0, an errno value or an LMDB error code. */
static int apply_changes(const struct snapshot_write *write, const struct snapshot_changes *changes,
                         MDB_env *env)
{
    struct snapshot_record record;
    MDB_txn *txn;
    MDB_dbi dbi;
    int error = mdb_txn_begin(env, NULL, 0, &txn);
    if (error != 0) return error;
    error = mdb_dbi_open(txn, NULL, 0, &dbi);
    changes->restart(changes->context);
    while (error == 0 && changes->next(changes->context, &record)) {
        error = apply_change(txn, dbi, &record);
        if (atomic_load_explicit(write->cancel, memory_order_relaxed)) error = ECANCELED;
    }
    if (error == 0) return mdb_txn_commit(txn);
    mdb_txn_abort(txn);
    return error;
}

/* Change the copied database, and store its new size in *bytes. Return 0, an errno value or an LMDB
 * error code. */
static int change_database(const struct snapshot_write *write,
                           const struct snapshot_changes *changes, uint64_t *bytes)
{
    size_t map_bytes = write->base == NULL ? 0 : write->base->footer.bytes;
    int error = MDB_MAP_FULL;
    for (size_t room = ROOM_BYTES; error == MDB_MAP_FULL; room *= 4) {
        MDB_env *env;
        MDB_envinfo info;
        MDB_stat stat;
        error = database_open(write->file->fd, map_bytes + room, MDB_NOSYNC, &env);
        if (error != 0) break;
        error = apply_changes(write, changes, env);
        mdb_env_info(env, &info);
        mdb_env_stat(env, &stat);
        *bytes = (info.me_last_pgno + 1) * stat.ms_psize;
        mdb_env_close(env);
    }
    return error;
}

int snapshot_file_write(const struct snapshot_write *write, const struct snapshot_changes *changes)
{
    struct snapshot_footer footer = { .format = SNAPSHOT_FORMAT,
                                      .cluster = write->cluster,
                                      .number = write->number,
                                      .id = write->id };
    int fd = write->file->fd, error = copy_base(write);
    memcpy(footer.magic, MAGIC, sizeof(MAGIC));
    if (error == 0) error = change_database(write, changes, &footer.bytes);
    /* the receiver requires the last chunk to contain the whole footer */
    CHECK(footer.bytes % SNAPSHOT_FOOTER_BYTES == 0);
    if (error == 0 && ftruncate(fd, (off_t)footer.bytes) != 0) error = errno;
    if (error == 0 && write->durable) error = write_in_parts(write, NULL, footer.bytes);
    if (error == 0) error = database_checksum(fd, footer.bytes, &footer.database_checksum);
    if (error == 0) error = footer_write(write->file, write->durable, &footer);
    return error < 0 ? EBADMSG : error;
}

int snapshot_file_accept(struct data_file *file, bool durable, uint64_t cluster, uint64_t number,
                         struct snapshot_footer *footer)
{
    struct stat status;
    uint64_t checksum;
    if (fstat(file->fd, &status) != 0) return errno;
    if (footer_checksum(footer) != footer->checksum || footer->bytes != (uint64_t)status.st_size ||
        footer->cluster != cluster || footer->format != SNAPSHOT_FORMAT)
        return EBADMSG;
    int error = database_checksum(file->fd, footer->bytes, &checksum);
    if (error != 0) return error;
    if (checksum != footer->database_checksum) return EBADMSG;
    footer->number = number;
    return footer_write(file, durable, footer);
}
