/* cluster/live/peer_stores.c - creates the peers' storage, or checks that existing storage belongs
 * to one cluster. */
#include "cluster/live/peer_stores.h"

#include "base/progress_line.h"
#include "cluster/live/data_marks.h"
#include "cluster/temporary_files.h"

#include <errno.h>
#include <limits.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <unistd.h>

/* file name of the log in version 0.3 and older, which used LMDB */
static const char OLD_LOG[] = "raft.mdb";
static const size_t LIVE_MARKS_BYTES = (PEER_MAX + 1) * sizeof(uint64_t);

static err_t refuse_old_log(const struct store_config *store)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/%s", store->directory, OLD_LOG);
    if (access(path, F_OK) != 0) return ERR_OK;
    return err_set(ERR_STORAGE,
                   "%s was written by Ringside 0.3 or older. Use version 0.3 to read it, or "
                   "choose a different directory",
                   path);
}

static err_t create_all(struct peer_stores *stores)
{
    uint64_t cluster;
    if (getrandom(&cluster, sizeof(cluster), 0) != (ssize_t)sizeof(cluster))
        return err_set(ERR_SYSTEM, "random numbers: %s", strerror(errno));

    err_t err = ERR_OK;
    if (stores->marks.fd >= 0)
        err = data_file_result(&stores->marks, data_file_truncate(&stores->marks, 0));
    for (uint32_t id = 1; err == ERR_OK && id <= stores->peers; id++) {
        stores->peer[id].cluster = cluster;
        err = journal_create(&stores->peer[id]);
    }
    return err;
}

struct inventory { /* what a data directory contains */
    bool has_marks, are_marks_damaged;
    struct data_marks marks;
    bool has_data;       /* true if a peer has data, or had it and has lost it */
    uint32_t peers;      /* the highest ID that has or had a directory */
    peer_set identified; /* the peers whose logs have a valid header */
    struct journal_identity identity[PEER_MAX + 1];
};

static void take_inventory(const struct peer_stores *stores, struct inventory *found)
{
    err_t err = data_marks_read(&stores->marks, &found->marks);
    found->are_marks_damaged = err == ERR_STORAGE;
    found->has_marks = err == ERR_OK;
    found->peers = found->marks.peers;

    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        const struct store_config *store = &stores->peer[id];
        if (access(store->directory, F_OK) != 0) continue;

        bool has_header = journal_identify(store, &found->identity[id]) == ERR_OK;
        /* a crash in peer_stores_add leaves the directory of a peer that has never run (PS1) */
        bool is_unmarked = found->marks.peers != 0 && id > found->marks.peers;
        if (is_unmarked && !found->identity[id].is_used) continue;

        found->peers = MAX_OF(found->peers, id);
        if (has_header) found->identified |= peer_bit(id);
        found->has_data |= found->identity[id].is_used;
        found->has_data |= found->has_marks;
    }
}

/* Return a peer of the cluster that the marks name. If there are no marks, use the cluster that has
 * more than half of the logs. Return 0 if there is no such peer. */
static uint32_t find_member(const struct inventory *found)
{
    uint32_t member = 0;
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        uint64_t cluster = found->identity[id].cluster;
        if (!peer_in(found->identified, id)) continue;
        if (found->has_marks && cluster == found->marks.cluster) return id;

        uint32_t logs = 0;
        for (uint32_t other = 1; other <= PEER_MAX; other++)
            logs += peer_in(found->identified, other) && found->identity[other].cluster == cluster;
        if (member == 0 && 2 * logs > peer_count(found->identified)) member = id;
    }
    return found->has_marks ? 0 : member;
}

/* Take the size from an existing cluster. The caller may have asked for any size that it has
 * had. */
static err_t adopt_size(struct peer_stores *stores, const struct inventory *found, uint32_t member,
                        struct cluster_size *size)
{
    const char *directory = stores->peer[member].directory;
    uint32_t voters = MIN_OF(found->identity[member].peers, PEER_MAX),
             peers = MAX_OF(found->peers, voters);
    if (!size->is_default && (size->peers < voters || size->peers > peers))
        return err_set(ERR_STORAGE,
                       "peer %u: %s belongs to a cluster of %u peers, but this one has %u", member,
                       directory, peers, size->peers);
    if (size->voters != 0 && size->voters != voters)
        return err_set(
            ERR_STORAGE,
            "peer %u: %s belongs to a cluster whose initial number of voters was %u, not %u",
            member, directory, voters, size->voters);

    *size = (struct cluster_size){ .peers = peers, .voters = voters };
    stores->peers = peers;
    for (uint32_t id = 1; id <= PEER_MAX; id++) stores->peer[id].peers = voters;
    return ERR_OK;
}

/* Without the marks, a banned or outdated peer would start, and could undo a commit. */
static err_t refuse_lost_marks(const struct peer_stores *stores, const struct inventory *found)
{
    return err_set(ERR_STORAGE,
                   "%s is %s, so banned and outdated peers cannot be recognized. Restore the whole "
                   "directory from a backup. Or move away each peer that is an older copy or that "
                   "--force-new-cluster has banned, and add --accept-data-loss",
                   stores->marks.path, found->are_marks_damaged ? "damaged" : "missing or empty");
}

/* Create the data of a new cluster (PS1), or tell each peer which data to accept. */
static err_t create_or_check(struct peer_stores *stores, const char *data_dir,
                             struct cluster_size *size)
{
    struct inventory found = { 0 };
    take_inventory(stores, &found);

    uint32_t member = find_member(&found);
    bool has_cluster = member != 0 && found.has_data;
    for (uint32_t id = 1; !has_cluster && id <= stores->peers; id++)
        if (refuse_old_log(&stores->peer[id]) != ERR_OK)
            return err_prefix(ERR_STORAGE, "peer %u", id);

    /* if all logs are unreadable, the peers give more precise reasons */
    bool are_all_unreadable = found.has_data && found.identified == 0;
    if (found.has_marks && member == 0 && !are_all_unreadable)
        return err_set(
            ERR_STORAGE,
            "%s: all peers of this cluster are missing (a new cluster needs an empty directory)",
            stores->marks.path);

    if (found.has_data && member == 0 && found.identified != 0)
        return err_set(ERR_STORAGE, "%s: the peers belong to different clusters", data_dir);

    bool are_marks_lost = found.are_marks_damaged || (found.has_data && !found.has_marks);
    if (are_marks_lost && !size->accepts_lost_marks) return refuse_lost_marks(stores, &found);

    const struct journal_identity *identity = &found.identity[member];
    if (member != 0 && adopt_size(stores, &found, member, size) != ERR_OK) return ERR_STORAGE;
    if (!found.has_data) return create_all(stores);

    for (uint32_t id = 1; id <= stores->peers; id++) {
        const struct journal_identity *log = &found.identity[id];
        bool is_own_log =
            peer_in(found.identified, id) && log->cluster == identity->cluster && log->peer == id;
        stores->peer[id].cluster = identity->cluster;
        /* a mark must never decrease, even if the log has lost transactions (PS2) */
        stores->live_marks[id] =
            MAX_OF(found.marks.transactions[id], is_own_log ? log->transactions : 0);
    }
    return ERR_OK;
}

static err_t write_marks(const struct peer_stores *stores, uint32_t peers)
{
    struct data_marks marks = { .cluster = stores->peer[1].cluster, .peers = peers };
    if (stores->marks.fd < 0) return ERR_OK;

    for (uint32_t id = 1; id <= peers; id++)
        marks.transactions[id] = atomic_load(&stores->live_marks[id]);
    return data_marks_write(&stores->marks, &marks);
}

void peer_stores_mark(struct peer_stores *stores)
{
    if (write_marks(stores, stores->peers) != ERR_OK)
        progress_line_interrupt("ringside: %s\n", err_context());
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

err_t peer_stores_open(struct peer_stores *stores, struct cluster_size *size, const char *data_dir,
                       const char *scratch_dir, bool durable)
{
    *stores =
        (struct peer_stores){ .peers = size->peers, .scratch_dir = scratch_dir, .marks.fd = -1 };
    uint32_t voters = size->voters != 0 ? size->voters : size->peers;
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        char *directory = NULL;
        if (data_dir != NULL) CHECK(asprintf(&directory, "%s/peer-%u", data_dir, id) > 0);
        stores->peer[id] = (struct store_config){
            .directory = directory, .file_fd = -1, .durable = durable, .peer = id, .peers = voters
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

    const struct store_config top = { .directory = data_dir, .durable = durable };
    err_t err = data_file_create(&top, DATA_MARKS_FILE_NAME, -1, &stores->marks);
    return err == ERR_OK ? create_or_check(stores, data_dir, size) : err;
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
    data_file_close(&stores->marks);
    if (stores->live_marks != NULL) munmap((void *)(uintptr_t)stores->live_marks, LIVE_MARKS_BYTES);
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        close_unnamed_files(&stores->peer[id]);
        free((void *)(uintptr_t)stores->peer[id].directory);
    }
}
