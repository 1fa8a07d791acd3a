/* node/storage/snapshot_store.c - manages a live peer's snapshots. To write a snapshot, the store
 * copies the current file and applies all changes to the copy. The peer's thread only reads files;
 * a background thread writes them. */
#include "node/storage/snapshot_store.h"

#include "node/storage/fault_guard.h"
#include "node/storage/snapshot_file.h"

#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#define NO_FILE SNAPSHOT_FILES
static_assert(SNAPSHOT_FILES >= SNAPSHOTS_SENT_MAX + 2,
              "the current and the next snapshot need a file");
/* the background thread has a lower priority, so that it does not delay peers */
enum { NICE_INCREMENT = 5 };

struct write_job { /* a request to write a snapshot */
    bool pending;
    struct snapshot_id id;
    struct snapshot_changes changes;
};
struct receive_job { /* a request to store a chunk from the leader */
    bool pending, is_last;
    struct snapshot_id id;
    uint64_t offset;
    uint32_t length;
    /* the chunk, after the part of its first page that earlier chunks have brought */
    uint8_t bytes[SUM_PAGE_BYTES + SNAPSHOT_CHUNK_BYTES];
};
struct finished_job {
    struct snapshot_result result;
    uint32_t file; /* the file that becomes the current one, or NO_FILE */
    char *damage;  /* for EDAMAGED, the error's context, which the receiver frees */
};

struct store {
    struct store_config config;
    void (*wake)(void *context);
    void *context;
    struct snapshot_file files[SNAPSHOT_FILES];

    /* protected by `mutex` */
    pthread_mutex_t mutex;
    pthread_cond_t changed;
    pthread_t thread;
    /* reference counts; the background thread clears unreferenced files (SS1) */
    uint32_t user_count[SNAPSHOT_FILES];
    bool must_clear[SNAPSHOT_FILES]; /* true if the contents of the file are no longer needed */
    struct write_job write;
    struct receive_job receive;
    struct finished_job finished_jobs[2];
    uint32_t finished_count;
    _Atomic bool closing;

    /* used only by the peer's thread */
    uint32_t current;               /* the file with the current snapshot, or NO_FILE */
    uint32_t sending[PEER_MAX + 1]; /* for each follower, the file that is being sent to it */
    bool is_sending[PEER_MAX + 1];
    uint8_t chunk[SUM_PAGE_BYTES + SNAPSHOT_CHUNK_BYTES]; /* the pages of the latest `read_chunk` */

    /* used only by the background thread */
    /* the newest complete file; it becomes `current` when `poll` returns the result */
    uint32_t newest;
    uint64_t number; /* the highest number that a file may have */
    uint32_t receiving;
    uint64_t received; /* number of bytes written to the file `receiving` */
};

/* ---- files ---- */

static void acquire_file(struct store *store, uint32_t file)
{
    if (file == NO_FILE) return;
    pthread_mutex_lock(&store->mutex);
    CHECK(store->user_count[file] > 0); /* an unreferenced file may have been cleared (SS1) */
    store->user_count[file]++;
    pthread_mutex_unlock(&store->mutex);
}

static void release_file(struct store *store, uint32_t file)
{
    if (file == NO_FILE) return;
    pthread_mutex_lock(&store->mutex);
    CHECK(store->user_count[file] > 0);
    if (--store->user_count[file] == 0) {
        store->must_clear[file] = true;
        pthread_cond_signal(&store->changed);
    }
    pthread_mutex_unlock(&store->mutex);
}

/* Delete the contents of an unreferenced file. This can take a long time for large files. */
static int clear_file(struct snapshot_file *file)
{
    snapshot_file_unload(file);
    return data_file_truncate(&file->file, 0);
}

/* Reserve and clear a free file. Return 0 or an errno value. Even after an error, *reserved is a
 * file with one reference, or NO_FILE. */
static int reserve_file(struct store *store, uint32_t *reserved)
{
    uint32_t file = 0;
    pthread_mutex_lock(&store->mutex);
    while (file != NO_FILE && store->user_count[file] > 0) file++;
    if (file != NO_FILE) {
        store->user_count[file] = 1;
        store->must_clear[file] = false;
    }
    pthread_mutex_unlock(&store->mutex);

    if (file == NO_FILE) { /* this peer is now a leader, so it will receive no further chunks */
        file = store->receiving;
        store->receiving = NO_FILE;
    }
    *reserved = file;
    return file == NO_FILE ? EBUSY : clear_file(&store->files[file]);
}

/* ---- the background thread: snapshots ---- */

/* Return the errno value that fail-disk injects into the next write, or 0. */
static int injected_error(const struct store *store)
{
    return store->config.snapshot_errno == NULL ? 0 : *store->config.snapshot_errno;
}

/* End the work on a reserved file. Make it the newest one, or discard it if the job has failed. */
static struct finished_job finish_file(struct store *store, uint32_t file,
                                       const struct snapshot_result *result)
{
    if (result->error != 0) {
        release_file(store, file);
        return (struct finished_job){ .result = *result, .file = NO_FILE };
    }

    acquire_file(store, file); /* two references: `newest` and `current` */
    release_file(store, store->newest);
    store->newest = file;
    return (struct finished_job){ .result = *result, .file = file };
}

static struct finished_job run_write_job(struct store *store, const struct write_job *job)
{
    const struct snapshot_write write = {
        .base = store->newest == NO_FILE ? NULL : &store->files[store->newest],
        .changes = &job->changes,
        .cancel = &store->closing,
        .cluster = store->config.cluster,
        .number = ++store->number,
        .id = job->id,
    };
    uint32_t file = NO_FILE;

    int error = injected_error(store);
    if (error == 0) error = reserve_file(store, &file);
    if (error == 0) error = snapshot_file_write(&store->files[file], &write);
    return finish_file(store, file,
                       &(struct snapshot_result){ SNAPSHOT_WRITTEN, job->id, 0, error });
}

/* ---- the background thread: chunks from the leader ---- */

/* Finalize the file with the footer that ends the last chunk. Return 0 or an errno value. */
static int accept_footer(struct store *store, const struct receive_job *job)
{
    struct snapshot_footer footer;
    memcpy(&footer, job->bytes, sizeof(footer)); /* it follows the last whole page */

    bool is_expected = memcmp(&footer.id, &job->id, sizeof(footer.id)) == 0 &&
                       footer.cluster == store->config.cluster && footer.bytes == store->received;
    if (!is_expected) return EBADMSG;
    return snapshot_file_accept(&store->files[store->receiving], &footer, ++store->number);
}

static int begin_receiving(struct store *store)
{
    release_file(store, store->receiving);
    store->receiving = NO_FILE;
    store->received = 0;
    return reserve_file(store, &store->receiving);
}

/* Store the pages that a chunk completes (SF5). Move the rest, which is the start of a page or the
 * footer, to the front of the job's bytes. Return 0 or an errno value. */
static int chunk_write(struct store *store, struct receive_job *job)
{
    uint32_t footer_bytes = job->is_last ? SNAPSHOT_FOOTER_BYTES : 0;
    if (store->receiving == NO_FILE || job->offset != store->received) return EBADMSG;

    uint64_t end = job->offset + job->length, rest = end % SUM_PAGE_BYTES;
    if (job->is_last ? rest != footer_bytes : rest % SNAPSHOT_CHUNK_UNIT != 0) return EBADMSG;

    const struct data_file *file = &store->files[store->receiving].file;
    uint64_t start = job->offset - job->offset % SUM_PAGE_BYTES, length = end - rest - start;
    store->received = end - footer_bytes;
    if (length == 0) return 0;

    int error = data_file_write(file, job->bytes, length, start);
    memmove(job->bytes, job->bytes + length, rest);
    return error != 0 ? error : data_file_flush(file, start, length);
}

static struct finished_job run_receive_job(struct store *store, struct receive_job *job)
{
    int error = injected_error(store);
    if (error == 0 && job->offset == 0) error = begin_receiving(store);
    if (error == 0) error = chunk_write(store, job);
    if (error == 0 && job->is_last) error = accept_footer(store, job);

    struct snapshot_result result = { job->is_last ? SNAPSHOT_INSTALLED : SNAPSHOT_CHUNK_RECEIVED,
                                      job->id, job->offset + job->length, error };
    if (error == 0 && !job->is_last)
        return (struct finished_job){ .result = result, .file = NO_FILE };

    uint32_t file = store->receiving;
    store->receiving = NO_FILE;
    return finish_file(store, file, &result);
}

/* ---- the background thread: main loop ---- */

/* Clear one file that is no longer needed. Return false if there is none. The caller must hold the
 * mutex. */
static bool clear_unused_file(struct store *store)
{
    uint32_t file = 0;
    while (file != NO_FILE && !store->must_clear[file]) file++;
    if (file == NO_FILE) return false;
    CHECK(store->user_count[file] == 0); /* never clear a file that is in use (SS1) */
    store->must_clear[file] = false;
    pthread_mutex_unlock(&store->mutex);
    (void)clear_file(&store->files[file]); /* reserve_file() tries again, and reports the error */
    pthread_mutex_lock(&store->mutex);
    return true;
}

static void *run_thread(void *context)
{
    struct store *store = context;
    id_t thread = (id_t)gettid();
    setpriority(PRIO_PROCESS, thread, getpriority(PRIO_PROCESS, thread) + NICE_INCREMENT);
    pthread_mutex_lock(&store->mutex);
    while (!store->closing) {
        struct finished_job finished;
        if (clear_unused_file(store)) continue;
        bool writing = store->write.pending;
        if (!writing && !store->receive.pending) {
            pthread_cond_wait(&store->changed, &store->mutex);
            continue;
        }
        pthread_mutex_unlock(&store->mutex);
        finished =
            writing ? run_write_job(store, &store->write) : run_receive_job(store, &store->receive);
        if (finished.result.error == EDAMAGED) finished.damage = xstrdup(err_context());
        pthread_mutex_lock(&store->mutex);
        if (writing) store->write.pending = false;
        else store->receive.pending = false;
        CHECK(store->finished_count < COUNT(store->finished_jobs));
        store->finished_jobs[store->finished_count++] = finished;
        pthread_mutex_unlock(&store->mutex);
        store->wake(store->context);
        pthread_mutex_lock(&store->mutex);
    }
    pthread_mutex_unlock(&store->mutex);
    return NULL;
}

/* ---- the peer's thread ---- */

static err_t store_load(void *state, struct snapshot_id *id)
{
    struct store *store = state;
    *id = (struct snapshot_id){ 0 };
    for (uint32_t i = 0; i < SNAPSHOT_FILES; i++) {
        struct snapshot_file *file = &store->files[i];
        err_t err = snapshot_file_identify(file, store->config.cluster);
        /* Keep an incomplete file until it is needed. It may be a damaged copy of the only
         * snapshot. */
        if (err == ERR_EMPTY) continue;
        if (err != ERR_OK) return err;

        store->must_clear[i] = true;
        if (file->footer.number <= store->number) continue;
        store->number = file->footer.number;
        store->current = store->newest = i;
    }

    /* Verify only the newest file. The power may have failed while an older one was being
     * reused. */
    if (store->current != NO_FILE) {
        struct snapshot_file *file = &store->files[store->current];
        if (snapshot_file_load(file, store->config.progress) != 0) return ERR_STORAGE;
        *id = file->footer.id;
        store->must_clear[store->current] = false;
        store->user_count[store->current] = 2; /* `current` and `newest` */
    }

    int error = pthread_create(&store->thread, NULL, run_thread, store);
    if (error != 0) return err_set(ERR_SYSTEM, "cannot create a thread: %s", strerror(error));
    return ERR_OK;
}

static uint64_t store_size(void *state)
{
    const struct store *store = state;
    return store->current == NO_FILE ? 0 : store->files[store->current].footer.bytes;
}

static err_t store_find(void *state, const uint8_t *key, uint32_t key_bytes,
                        struct snapshot_record *record, bool *found)
{
    const struct store *store = state;
    *found = false;
    if (store->current == NO_FILE) return ERR_OK;

    const struct snapshot_file *file = &store->files[store->current];
    return data_file_result(&file->file,
                            database_find(file->database, key, key_bytes, record, found));
}

static err_t store_list(void *state, uint8_t first,
                        bool (*each)(void *context, const struct snapshot_record *record),
                        void *context)
{
    const struct store *store = state;
    if (store->current == NO_FILE) return ERR_OK;

    const struct snapshot_file *file = &store->files[store->current];
    return data_file_result(&file->file, database_list(file->database, first, each, context));
}

static void store_write(void *state, const struct snapshot_id *id,
                        const struct snapshot_changes *changes)
{
    struct store *store = state;
    pthread_mutex_lock(&store->mutex);
    CHECK(!store->write.pending);
    store->write = (struct write_job){ true, *id, *changes };
    pthread_cond_signal(&store->changed);
    pthread_mutex_unlock(&store->mutex);
}

static void store_receive(void *state, const struct snapshot_id *id, uint64_t offset,
                          const uint8_t *bytes, uint32_t length, bool is_last)
{
    struct store *store = state;
    struct receive_job *job = &store->receive;
    pthread_mutex_lock(&store->mutex);
    CHECK(!job->pending);
    CHECK(length <= SNAPSHOT_CHUNK_BYTES);
    job->pending = true;
    job->is_last = is_last;
    job->id = *id;
    job->offset = offset;
    job->length = length;
    if (length > 0) memcpy(job->bytes + offset % SUM_PAGE_BYTES, bytes, length);
    pthread_cond_signal(&store->changed);
    pthread_mutex_unlock(&store->mutex);
}

static bool store_poll(void *state, struct snapshot_result *result)
{
    struct store *store = state;
    pthread_mutex_lock(&store->mutex);
    bool ready = store->finished_count > 0;
    struct finished_job finished = store->finished_jobs[0];
    if (ready) store->finished_jobs[0] = store->finished_jobs[--store->finished_count];
    pthread_mutex_unlock(&store->mutex);
    if (!ready) return false;

    *result = finished.result;
    if (finished.damage != NULL) err_set(ERR_STORAGE, "%s", finished.damage);
    free(finished.damage);
    if (finished.file == NO_FILE) return true;
    release_file(store, store->current);
    store->current = finished.file;
    return true;
}

static void store_end_sending(void *state, uint32_t follower)
{
    struct store *store = state;
    if (store->is_sending[follower]) release_file(store, store->sending[follower]);
    store->is_sending[follower] = false;
}

static err_t store_read_chunk(void *state, uint32_t follower, uint64_t offset, uint32_t max_bytes,
                              struct snapshot_chunk *chunk)
{
    struct store *store = state;
    if (!store->is_sending[follower]) {
        if (store->current == NO_FILE) return ERR_EMPTY;
        acquire_file(store, store->current);
        store->sending[follower] = store->current;
        store->is_sending[follower] = true;
    }

    const struct snapshot_file *file = &store->files[store->sending[follower]];
    CHECK(file->database != NULL); /* the snapshot stays available while it is being sent (P3) */
    uint64_t total = file->footer.bytes + SNAPSHOT_FOOTER_BYTES;
    if (offset >= total || offset % SNAPSHOT_CHUNK_UNIT != 0) return ERR_EMPTY;

    /* only whole pages can be verified (SF3) */
    uint64_t length = MIN_OF(total - offset, max_bytes), skipped = offset % SUM_PAGE_BYTES;
    uint64_t pages = (skipped + length + SUM_PAGE_BYTES - 1) / SUM_PAGE_BYTES;
    uint64_t start = offset - skipped, read_bytes = MIN_OF(pages * SUM_PAGE_BYTES, total - start);
    if (snapshot_file_read(file, store->chunk, read_bytes, start) != 0) return ERR_STORAGE;

    *chunk = (struct snapshot_chunk){ .id = file->footer.id,
                                      .offset = offset,
                                      .total = total,
                                      .bytes = store->chunk + skipped,
                                      .length = (uint32_t)length,
                                      .is_last = offset + length == total };
    return ERR_OK;
}

static void store_close(void *state)
{
    struct store *store = state;
    pthread_mutex_lock(&store->mutex);
    store->closing = true;
    pthread_cond_signal(&store->changed);
    pthread_mutex_unlock(&store->mutex);
    if (store->thread != 0) pthread_join(store->thread, NULL);
    for (uint32_t i = 0; i < SNAPSHOT_FILES; i++) {
        snapshot_file_unload(&store->files[i]);
        data_file_close(&store->files[i].file);
    }
    for (uint32_t i = 0; i < store->finished_count; i++) free(store->finished_jobs[i].damage);
    free(store);
}

/* ---- opening ---- */

const char *snapshot_store_file_name(uint32_t number)
{
    static const char *const names[SNAPSHOT_FILES] = { "snapshot-1", "snapshot-2", "snapshot-3",
                                                       "snapshot-4" };
    return names[number];
}

err_t snapshot_store_open(const struct store_config *config, void (*wake)(void *context),
                          void *context, struct snapshots *snapshots)
{
    struct store *store = xcalloc(1, sizeof(*store));
    fault_guard_install();
    store->config = *config;
    store->wake = wake;
    store->context = context;
    store->current = store->newest = store->receiving = NO_FILE;
    pthread_mutex_init(&store->mutex, NULL);
    pthread_cond_init(&store->changed, NULL);
    for (uint32_t i = 0; i < SNAPSHOT_FILES; i++) store->files[i].file.fd = -1;
    err_t err = ERR_OK;
    for (uint32_t i = 0; err == ERR_OK && i < SNAPSHOT_FILES; i++)
        err = data_file_create(config, snapshot_store_file_name(i), config->snapshot_fds[i],
                               &store->files[i].file);
    if (err != ERR_OK) {
        store_close(store);
        return err;
    }
    *snapshots = (struct snapshots){ .state = store,
                                     .load = store_load,
                                     .size = store_size,
                                     .find = store_find,
                                     .list = store_list,
                                     .write = store_write,
                                     .receive = store_receive,
                                     .poll = store_poll,
                                     .read_chunk = store_read_chunk,
                                     .end_sending = store_end_sending,
                                     .close = store_close };
    return ERR_OK;
}
