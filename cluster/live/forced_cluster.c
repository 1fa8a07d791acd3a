/* cluster/live/forced_cluster.c - appends a configuration to a stopped peer's log. */
#include "cluster/live/forced_cluster.h"

#include "base/raft/configuration.h"
#include "node/storage/snapshot_store.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

err_t forced_cluster_check(const char *data_dir, uint32_t survivor)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/peer-%u/" JOURNAL_FILE_NAME, data_dir, survivor);
    if (access(path, F_OK) == 0) return ERR_OK;

    return err_set(ERR_INPUT, "--force-new-cluster needs a peer with data: %s: %s", path,
                   strerror(errno));
}

static err_t load_snapshot(const struct store_config *store, struct snapshot_id *id)
{
    struct snapshots snapshots;
    err_t err =
        snapshot_store_open(store, NULL, NULL, &snapshots); /* no job will wake the caller */
    if (err != ERR_OK) return err;

    err = snapshots.load(snapshots.state, id);
    snapshots.close(snapshots.state);
    return err;
}

/* Store what the survivor would have stored as the leader of the next term. */
static err_t append_sole_voter(const struct disk *disk, const struct restart_state *log,
                               uint32_t survivor)
{
    const struct configuration alone = { .voters = peer_bit(survivor) };
    const struct entry entry = configuration_to_entry(&alone, log->term + 1);
    const struct disk_save save = { .has_term_and_vote = true,
                                    .term = entry.term,
                                    .voted_for = survivor,
                                    .first_index = log->last_index + 1,
                                    .entries = &entry,
                                    .count = 1 };

    int error;
    return disk->write(disk->write_state, &save, &error);
}

static err_t take_over(struct peer_stores *stores, uint32_t survivor, const struct disk *disk)
{
    struct snapshot_id snapshot;
    struct restart_state log;
    err_t err = load_snapshot(&stores->peer[survivor], &snapshot);
    if (err == ERR_OK) err = disk->load(disk->state, &snapshot, &log);
    if (err != ERR_OK) return err; /* (FNC2) */
    if (log.last_index == 0)
        return err_set(ERR_INPUT, "its log is empty (expected a peer with data)");

    err = peer_stores_ban_others(stores, survivor); /* (FNC1) */
    if (err == ERR_OK) err = append_sole_voter(disk, &log, survivor);
    if (err != ERR_OK) return err;

    fprintf(stderr,
            "ringside: warning: peer %u is now the only voter. Acknowledged writes may be lost: it "
            "has only the entries up to %llu. The other peers cannot rejoin; add new ones, and "
            "omit --force-new-cluster from now on\n",
            survivor, U(log.last_index));
    return ERR_OK;
}

err_t forced_cluster_create(struct peer_stores *stores, uint32_t survivor)
{
    struct disk disk;
    err_t err = peer_stores_check_ban(stores, survivor);
    if (err == ERR_OK) err = journal_open(&stores->peer[survivor], &disk);
    if (err == ERR_OK) {
        err = take_over(stores, survivor, &disk);
        disk.close(disk.state);
    }

    return err == ERR_OK ? ERR_OK : err_prefix(err, "peer %u cannot start a new cluster", survivor);
}
