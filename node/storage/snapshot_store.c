/* node/storage/snapshot_store.c - manages a live peer's snapshots. To write a snapshot, the store
 * copies the current file and applies all changes to the copy. The peer's thread only reads files;
 * a background thread writes them. */
#include "node/storage/snapshot_store.h"

#include "node/storage/snapshot_file.h"

#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#define NO_FILE SNAPSHOT_FILES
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
    uint8_t bytes[SNAPSHOT_CHUNK_BYTES];
};
struct finished_job {
    struct snapshot_result result;
    uint32_t file; /* the file that becomes the current one, or NO_FILE */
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

    /* used only by the background thread */
    /* the newest complete file; it becomes `current` when `poll` returns the result */
    uint32_t newest;
    uint64_t number; /* number of the newest file */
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
static void clear_file(struct snapshot_file *file)
{
    snapshot_file_unload(file);
    /* ignore errors; the next write to this file will report them */
    if (ftruncate(file->file.fd, 0) != 0) return;
}

/* Reserve a free file and return it, or NO_FILE. The file starts with one reference. */
static uint32_t reserve_file(struct store *store)
{
    uint32_t file = 0;
    pthread_mutex_lock(&store->mutex);
    while (file != NO_FILE && store->user_count[file] > 0) file++;
    if (file != NO_FILE) {
        store->user_count[file] = 1;
        store->must_clear[file] = false;
    }
    pthread_mutex_unlock(&store->mutex);
    if (file != NO_FILE) clear_file(&store->files[file]);
    return file;
}

/* ---- the background thread: snapshots ---- */

/* Return the errno value that fail-disk injects into the next write, or 0. */
static int injected_error(const struct store *store)
{
    return store->config.snapshot_errno == NULL ? 0 : *store->config.snapshot_errno;
}

/* Make a complete file the newest one. Return 0 or an errno value. */
static int make_newest(struct store *store, uint32_t file)
{
    if (snapshot_file_load(&store->files[file], store->config.cluster, true, NULL) != ERR_OK)
        return EIO;
    /* after a restart, store_load() chooses the file with the highest number */
    CHECK(store->files[file].footer.number == store->number + 1);
    acquire_file(store, file); /* two references: `newest` and `current` */
    release_file(store, store->newest);
    store->newest = file;
    store->number++;
    return 0;
}

static struct finished_job run_write_job(struct store *store, const struct write_job *job)
{
    struct finished_job finished = { { .job = SNAPSHOT_WRITTEN, .id = job->id },
                                     reserve_file(store) };
    if (finished.file == NO_FILE) {
        finished.result.error = EBUSY;
        return finished;
    }
    const struct snapshot_write write = {
        .base = store->newest == NO_FILE ? NULL : &store->files[store->newest],
        .file = &store->files[finished.file].file,
        .durable = store->config.durable,
        .cancel = &store->closing,
        .cluster = store->config.cluster,
        .number = store->number + 1,
        .id = job->id,
    };
    int error = injected_error(store);
    if (error == 0) error = snapshot_file_write(&write, &job->changes);
    if (error == 0) error = make_newest(store, finished.file);
    finished.result.error = error;
    if (error != 0) {
        release_file(store, finished.file);
        finished.file = NO_FILE;
    }
    return finished;
}

/* ---- the background thread: chunks from the leader ---- */

/* Finalize the file once the last chunk has delivered its footer. Return 0 or an errno value. */
static int complete_file(struct store *store, const struct snapshot_id *id,
                         struct snapshot_footer *footer)
{
    struct data_file *file = &store->files[store->receiving].file;
    if (footer->id.last.index != id->last.index || footer->id.last.term != id->last.term ||
        footer->id.hash != id->hash)
        return EBADMSG;
    if (ftruncate(file->fd, (off_t)store->received) != 0) return errno;
    return snapshot_file_accept(file, store->config.durable, store->config.cluster,
                                store->number + 1, footer);
}

/* Store a chunk, excluding the footer that ends the last chunk. Return 0 or an errno value. */
static int chunk_write(struct store *store, const struct receive_job *job)
{
    struct snapshot_footer footer;
    uint32_t length = job->length;
    if (job->offset == 0) {
        release_file(store, store->receiving);
        store->receiving = reserve_file(store);
        store->received = 0;
        if (store->receiving == NO_FILE) return EBUSY;
    }
    if (store->receiving == NO_FILE || job->offset != store->received) return EBADMSG;
    if (job->is_last) {
        if (length < SNAPSHOT_FOOTER_BYTES) return EBADMSG;
        length -= SNAPSHOT_FOOTER_BYTES;
        memcpy(&footer, job->bytes + length, sizeof(footer));
    }
    int fd = store->files[store->receiving].file.fd;
    int error = injected_error(store);
    if (error == 0) error = data_file_write(fd, job->bytes, length, job->offset, 0);
    if (error == 0 && store->config.durable) error = data_file_flush(fd, job->offset, length);
    store->received += length;
    return error != 0 || !job->is_last ? error : complete_file(store, &job->id, &footer);
}

static struct finished_job run_receive_job(struct store *store, const struct receive_job *job)
{
    struct finished_job finished = {
        { SNAPSHOT_CHUNK_RECEIVED, job->id, job->offset + job->length, 0 }, NO_FILE
    };
    int error = chunk_write(store, job);
    if (job->is_last) {
        finished.result.job = SNAPSHOT_INSTALLED;
        if (error == 0) error = make_newest(store, store->receiving);
        if (error == 0) finished.file = store->receiving;
        if (error == 0) store->receiving = NO_FILE;
    }
    if (error != 0) {
        release_file(store, store->receiving);
        store->receiving = NO_FILE;
    }
    finished.result.error = error;
    return finished;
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
    clear_file(&store->files[file]);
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
        err_t err = snapshot_file_load(file, store->config.cluster, false, store->config.progress);
        if (err != ERR_OK && err != ERR_EMPTY) return err;
        if (err == ERR_EMPTY || file->footer.number <= store->number) continue;
        store->number = file->footer.number;
        store->current = i;
        *id = file->footer.id;
    }
    store->newest = store->current;
    for (uint32_t i = 0; i < SNAPSHOT_FILES; i++) {
        store->must_clear[i] = i != store->current;
        /* two references: `current` and `newest` */
        store->user_count[i] = i == store->current ? 2 : 0;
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
    return snapshot_file_find(&store->files[store->current], key, key_bytes, record, found);
}

static err_t store_list(void *state, uint8_t first,
                        bool (*each)(void *context, const struct snapshot_record *record),
                        void *context)
{
    const struct store *store = state;
    if (store->current == NO_FILE) return ERR_OK;
    return snapshot_file_list(&store->files[store->current], first, each, context);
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
    CHECK(length <= sizeof(job->bytes));
    job->pending = true;
    job->is_last = is_last;
    job->id = *id;
    job->offset = offset;
    job->length = length;
    if (length > 0) memcpy(job->bytes, bytes, length);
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

static err_t store_read_chunk(void *state, uint32_t follower, uint64_t offset,
                              struct snapshot_chunk *chunk)
{
    struct store *store = state;
    if (offset == 0) {
        store_end_sending(store, follower);
        if (store->current == NO_FILE) return ERR_EMPTY;
        acquire_file(store, store->current);
        store->sending[follower] = store->current;
        store->is_sending[follower] = true;
    }
    if (!store->is_sending[follower]) return ERR_EMPTY;
    const struct snapshot_file *file = &store->files[store->sending[follower]];
    CHECK(file->bytes != NULL); /* the snapshot stays available while it is being sent (P3) */
    uint64_t total = file->footer.bytes + SNAPSHOT_FOOTER_BYTES;
    if (offset >= total) return ERR_EMPTY;
    uint64_t length = MIN_OF(total - offset, SNAPSHOT_CHUNK_BYTES);
    *chunk = (struct snapshot_chunk){ .id = file->footer.id,
                                      .offset = offset,
                                      .total = total,
                                      .bytes = file->bytes + offset,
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
    free(store);
}

/* ---- opening ---- */

static err_t open_file(const struct store_config *config, uint32_t number, struct data_file *file)
{
    char name[16], old_name[16];
    snprintf(name, sizeof(name), "snapshot-%u", number + 1);
    /* development builds of version 0.4 used this name for the file */
    snprintf(old_name, sizeof(old_name), "state-%u", number + 1);
    err_t err = data_file_open(config, name, config->snapshot_fds[number], file);
    if (err == ERR_EMPTY) err = data_file_open(config, old_name, -1, file);
    if (err != ERR_EMPTY) return err;
    err = data_file_create(config, name, config->snapshot_fds[number], file);
    if (err != ERR_OK || !config->durable || config->directory == NULL) return err;
    return directory_sync(config->directory);
}

err_t snapshot_store_open(const struct store_config *config, void (*wake)(void *context),
                          void *context, struct snapshots *snapshots)
{
    struct store *store = xcalloc(1, sizeof(*store));
    store->config = *config;
    store->wake = wake;
    store->context = context;
    store->current = store->newest = store->receiving = NO_FILE;
    pthread_mutex_init(&store->mutex, NULL);
    pthread_cond_init(&store->changed, NULL);
    for (uint32_t i = 0; i < SNAPSHOT_FILES; i++) store->files[i].file.fd = -1;
    err_t err = ERR_OK;
    for (uint32_t i = 0; err == ERR_OK && i < SNAPSHOT_FILES; i++)
        err = open_file(config, i, &store->files[i].file);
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
