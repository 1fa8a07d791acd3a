/* cluster/live/peer_stores.c - creates the peers' storage, or tells each peer which existing
 * storage to accept. */
#include "cluster/live/peer_stores.h"

#include "base/memory_check.h"
#include "base/process/spawn.h"
#include "base/progress_line.h"
#include "cluster/live/mark_keeper.h"
#include "cluster/temporary_files.h"

#include <errno.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <unistd.h>

static const size_t LIVE_MARKS_BYTES = (PEER_MAX + 1) * sizeof(uint64_t);

static err_t create_all(struct peer_stores *stores)
{
    uint64_t cluster;
    if (getrandom(&cluster, sizeof(cluster), 0) != (ssize_t)sizeof(cluster))
        return err_set(ERR_SYSTEM, "random numbers: %s", strerror(errno));

    err_t err = ERR_OK;
    const struct data_file *marks = &stores->directory->marks;
    if (marks->fd >= 0) err = data_file_result(marks, data_file_truncate(marks, 0));
    for (uint32_t id = 1; err == ERR_OK && id <= stores->peers; id++) {
        stores->peer[id].cluster = cluster;
        err = journal_create(&stores->peer[id]);
    }
    return err;
}

/* Tell each peer which data to accept. */
static void adopt_all(struct peer_stores *stores, const struct data_survey *found)
{
    const struct journal_identity *identity = &found->identity[found->member];
    for (uint32_t id = 1; id <= stores->peers; id++) {
        const struct journal_identity *log = &found->identity[id];
        bool is_own_log =
            peer_in(found->identified, id) && log->cluster == identity->cluster && log->peer == id;
        stores->peer[id].cluster = identity->cluster;
        /* a mark must never decrease, even if the log has lost transactions (PS2) */
        stores->live_marks[id] =
            MAX_OF(found->marks.transactions[id], is_own_log ? log->transactions : 0);
    }
}

static void warn_unless_ok(err_t err)
{
    if (err != ERR_OK) progress_line_interrupt("ringside: %s\n", err_context());
}

static err_t write_marks(struct peer_stores *stores, uint32_t peers)
{
    struct data_marks marks = { .owner = OWNER_OWN_RAFT,
                                .cluster = stores->peer[1].cluster,
                                .peers = peers };
    if (stores->live_marks == NULL) return ERR_OK;

    process_kill(&stores->keeper); /* it could replace these marks with older ones (PS2) */
    mark_keeper_collect(stores->live_marks, &marks);
    err_t err = data_directory_write_marks(stores->directory, &marks);

    if (stores->keeps_marks && stores->directory->marks.fd >= 0) {
        if (err != ERR_OK) marks.peers = stores->peers; /* a new ID stays unused */
        warn_unless_ok(
            mark_keeper_start(stores->directory, &marks, stores->live_marks, &stores->keeper));
    }
    return err;
}

void peer_stores_mark(struct peer_stores *stores)
{
    stores->keeps_marks = true;
    warn_unless_ok(write_marks(stores, stores->peers));
}

err_t peer_stores_ban_others(struct peer_stores *stores, uint32_t survivor)
{
    for (uint32_t id = 1; id <= stores->peers; id++)
        if (id != survivor) stores->live_marks[id] = DATA_MARK_BANNED;
    return write_marks(stores, stores->peers);
}

err_t peer_stores_check_ban(const struct peer_stores *stores, uint32_t id)
{
    if (stores->live_marks == NULL || stores->live_marks[id] != DATA_MARK_BANNED) return ERR_OK;
    return err_set(ERR_STORAGE,
                   "its data is from before --force-new-cluster; add a new peer instead");
}

/* Open unnamed files for a peer's data, unless it has a directory. */
static err_t open_unnamed_files(const char *scratch_dir, struct store_config *store)
{
    if (store->directory != NULL) return ERR_OK;

    store->file_fd = unnamed_file_open(scratch_dir, 0);
    bool opened = store->file_fd >= 0;
    for (uint32_t i = 0; opened && i < SNAPSHOT_FILES; i++)
        opened = (store->snapshot_fds[i] = unnamed_file_open(scratch_dir, 0)) >= 0;
    if (opened) return ERR_OK;
    return err_set(ERR_SYSTEM, "cannot create a file for peer %u: %s", store->peer,
                   strerror(errno));
}

static void close_unnamed_files(struct store_config *store)
{
    if (store->file_fd >= 0) close(store->file_fd);
    store->file_fd = -1;
    for (uint32_t i = 0; i < SNAPSHOT_FILES; i++) {
        if (store->snapshot_fds[i] >= 0) close(store->snapshot_fds[i]);
        store->snapshot_fds[i] = -1;
    }
}

err_t peer_stores_open(struct peer_stores *stores, const struct cluster_size *size,
                       struct data_directory *directory, const char *scratch_dir, bool durable)
{
    const char *data_dir = directory->request.path;
    *stores = (struct peer_stores){ .peers = size->peers,
                                    .scratch_dir = scratch_dir,
                                    .directory = directory };
    uint32_t voters = size->voters != 0 ? size->voters : size->peers;
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        char *path = NULL;
        if (data_dir != NULL) CHECK_ALLOCATING(asprintf(&path, "%s/peer-%u", data_dir, id) > 0);
        stores->peer[id] = (struct store_config){
            .directory = path, .file_fd = -1, .durable = durable, .peer = id, .peers = voters
        };
        for (uint32_t i = 0; i < SNAPSHOT_FILES; i++) stores->peer[id].snapshot_fds[i] = -1;
    }

    for (uint32_t id = 1; id <= stores->peers; id++)
        if (open_unnamed_files(scratch_dir, &stores->peer[id]) != ERR_OK) return ERR_SYSTEM;
    if (data_dir == NULL) return create_all(stores);

    void *shared =
        mmap(NULL, LIVE_MARKS_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED) return err_set(ERR_SYSTEM, "shared memory: %s", strerror(errno));
    stores->live_marks = shared;
    for (uint32_t id = 1; id <= PEER_MAX; id++) stores->peer[id].mark = &stores->live_marks[id];

    if (directory->found.has_data) {
        adopt_all(stores, &directory->found);
        return ERR_OK;
    }

    /* A used log without marks is refused, so they must exist before a peer can write. */
    err_t err = create_all(stores);
    return err == ERR_OK ? write_marks(stores, stores->peers) : err;
}

err_t peer_stores_add(struct peer_stores *stores, bool is_new)
{
    CHECK(stores->peers < PEER_MAX);
    struct store_config *store = &stores->peer[stores->peers + 1];
    store->cluster = stores->peer[1].cluster;

    err_t err = open_unnamed_files(stores->scratch_dir, store);
    if (err == ERR_OK && is_new) err = journal_create(store);
    /* the ID must be known as used before its peer can vote (PS1) */
    if (err == ERR_OK) err = write_marks(stores, store->peer);

    if (err == ERR_OK) stores->peers++;
    else close_unnamed_files(store);
    return err;
}

void peer_stores_close(struct peer_stores *stores)
{
    if (stores->directory == NULL) return; /* peer_stores_open() was not called */
    if (stores->keeps_marks) {
        stores->keeps_marks = false;
        warn_unless_ok(write_marks(stores, stores->peers));
    }

    if (stores->live_marks != NULL) munmap((void *)(uintptr_t)stores->live_marks, LIVE_MARKS_BYTES);
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        close_unnamed_files(&stores->peer[id]);
        free((void *)(uintptr_t)stores->peer[id].directory);
    }
}
