/* cluster/peer_stores.c - creates the peers' storage, or checks that existing storage belongs to
 * one cluster. */
#include "cluster/peer_stores.h"

#include "cluster/temporary_files.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

/* file name of the log in version 0.3 and older, which used LMDB */
static const char OLD_LOG[] = "raft.mdb";

static err_t refuse_old_log(const struct store_config *store)
{
    char path[PATH_MAX];
    if (store->directory == NULL) return ERR_OK;
    snprintf(path, sizeof(path), "%s/%s", store->directory, OLD_LOG);
    if (access(path, F_OK) != 0) return ERR_OK;
    return err_set(ERR_STORAGE,
                   "%s was written by Ringside 0.3 or older. Use version 0.3 to read it, or "
                   "choose a different directory",
                   path);
}

static err_t create_all(struct store_config *stores, uint32_t peers)
{
    uint64_t cluster;
    err_t err = ERR_OK;
    if (getrandom(&cluster, sizeof(cluster), 0) != (ssize_t)sizeof(cluster))
        return err_set(ERR_SYSTEM, "random numbers: %s", strerror(errno));
    for (uint32_t id = 1; err == ERR_OK && id <= peers; id++) {
        stores[id].cluster = cluster;
        err = journal_create(&stores[id]);
    }
    return err;
}

/* Create the data of a new cluster, or check the data of an existing one (PS1). */
static err_t create_or_check(struct store_config *stores, uint32_t peers)
{
    uint32_t used = 0, missing = 0; /* one peer that has data, and one that has none */
    for (uint32_t id = 1; id <= peers; id++) {
        struct journal_identity identity;
        err_t err = refuse_old_log(&stores[id]);
        if (err == ERR_OK) err = journal_identify(&stores[id], &identity);
        if (err != ERR_OK && err != ERR_EMPTY) return err_prefix(err, "peer %u", id);
        if (err == ERR_EMPTY) missing = id;
        else if (identity.is_used) used = id;
        stores[id].cluster = err == ERR_EMPTY ? 0 : identity.cluster;
        if (err == ERR_OK && identity.peers != peers)
            return err_set(ERR_STORAGE,
                           "peer %u: %s belongs to a cluster of %u peers, but this one has %u", id,
                           stores[id].directory, identity.peers, peers);
    }
    if (used == 0) return create_all(stores, peers);
    if (missing != 0)
        return err_set(ERR_STORAGE,
                       "peer %u: %s has no log, but peer %u has one. Restore it, or choose "
                       "a different directory",
                       missing, stores[missing].directory, used);
    for (uint32_t id = 1; id <= peers; id++)
        if (stores[id].cluster != stores[used].cluster)
            return err_set(ERR_STORAGE, "peer %u: %s belongs to a different cluster than peer %u",
                           id, stores[id].directory, used);
    return ERR_OK;
}

/* Open unnamed files for a peer's data. Return false and set errno if that fails. */
static bool open_unnamed_files(const char *scratch_dir, struct store_config *store)
{
    store->file_fd = unnamed_file_open(scratch_dir, 0);
    bool opened = store->file_fd >= 0;
    for (uint32_t i = 0; opened && i < SNAPSHOT_FILES; i++)
        opened = (store->snapshot_fds[i] = unnamed_file_open(scratch_dir, 0)) >= 0;
    return opened;
}

err_t peer_stores_open(struct store_config *stores, uint32_t peers, const char *data_dir,
                       const char *scratch_dir, bool durable)
{
    for (uint32_t id = 1; id <= peers; id++) {
        stores[id] =
            (struct store_config){ .file_fd = -1, .durable = durable, .peer = id, .peers = peers };
        for (uint32_t i = 0; i < SNAPSHOT_FILES; i++) stores[id].snapshot_fds[i] = -1;
    }
    for (uint32_t id = 1; id <= peers; id++) {
        char *directory = NULL;
        if (data_dir != NULL) CHECK(asprintf(&directory, "%s/peer-%u", data_dir, id) > 0);
        else if (!open_unnamed_files(scratch_dir, &stores[id]))
            return err_set(ERR_SYSTEM, "cannot create a file for peer %u: %s", id, strerror(errno));
        stores[id].directory = directory;
    }
    return create_or_check(stores, peers);
}

void peer_stores_close(struct store_config *stores, uint32_t peers)
{
    for (uint32_t id = 1; id <= peers; id++) {
        struct store_config *store = &stores[id];
        if (store->file_fd >= 0) close(store->file_fd);
        for (uint32_t i = 0; i < SNAPSHOT_FILES; i++)
            if (store->snapshot_fds[i] >= 0) close(store->snapshot_fds[i]);
        free((void *)(uintptr_t)store->directory);
    }
}
