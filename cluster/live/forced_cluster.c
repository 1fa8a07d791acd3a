/* cluster/live/forced_cluster.c - appends a configuration to a stopped peer's log. */
#include "cluster/live/forced_cluster.h"

#include "base/raft/configuration.h"
#include "base/text.h"
#include "node/kv_table.h"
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

/* What a stopped peer would start with. */
struct stored_peer {
    struct restart_state log;
    struct entry_id last;
    struct configuration configuration; /* the latest one, even if it is not committed */
};

static err_t load_snapshot(const struct store_config *store, struct snapshot_id *id,
                           struct configuration *configuration)
{
    struct snapshots snapshots;
    err_t err =
        snapshot_store_open(store, NULL, NULL, &snapshots); /* no job will wake the caller */
    if (err != ERR_OK) return err;

    const uint8_t key = RECORD_CONFIGURATION;
    struct snapshot_record record;
    bool is_found = false;
    err = snapshots.load(snapshots.state, id);
    if (err == ERR_OK) err = snapshots.find(snapshots.state, &key, sizeof(key), &record, &is_found);
    if (err == ERR_OK && is_found && record.value_bytes == sizeof(*configuration))
        memcpy(configuration, record.value, sizeof(*configuration));

    snapshots.close(snapshots.state);
    return err;
}

static bool note_entry(void *context, uint64_t index, const struct entry *entry)
{
    struct stored_peer *peer = context;
    struct configuration configuration;
    peer->last = (struct entry_id){ .index = index, .term = entry->term };
    if (configuration_from_entry(entry, index, &configuration)) peer->configuration = configuration;
    return true;
}

static err_t load_peer(const struct store_config *store, const struct disk *disk,
                       struct stored_peer *peer)
{
    struct snapshot_id snapshot;
    peer->configuration = configuration_initial(store->peers);
    err_t err = load_snapshot(store, &snapshot, &peer->configuration);
    if (err == ERR_OK) err = disk->load(disk->state, &snapshot, &peer->log);
    if (err != ERR_OK) return err;

    peer->last = snapshot.last;
    if (peer->log.last_index < peer->log.first_index) return ERR_OK;
    return disk->read(disk->state, peer->log.first_index, peer->log.last_index, note_entry, peer);
}

/* Return true if the peer could start. It must not be banned, outdated or damaged. */
static bool read_intact_peer(const struct peer_stores *stores, uint32_t id,
                             struct stored_peer *peer)
{
    struct store_config store = stores->peer[id];
    store.read_only = true; /* the other peers' files must not change (FNC3) */
    struct disk disk;
    if (peer_stores_check_ban(stores, id) != ERR_OK || journal_open(&store, &disk) != ERR_OK)
        return false;

    err_t err = load_peer(&store, &disk, peer);
    disk.close(disk.state);
    return err == ERR_OK;
}

/* Return ERR_INPUT if the other peers' data offers a better way to continue. */
static err_t compare_peers(const struct peer_stores *stores, uint32_t survivor,
                           const struct stored_peer *own)
{
    struct stored_peer newest = *own, other;
    uint32_t newest_id = survivor;
    peer_set intact = peer_bit(survivor);
    for (uint32_t id = 1; id <= stores->peers; id++) {
        if (id == survivor || !read_intact_peer(stores, id, &other)) continue;

        intact |= peer_bit(id);
        if (!log_end_is_newer(other.last, newest.last)) continue;
        newest = other;
        newest_id = id;
    }

    bool has_quorum = configuration_has_quorum(&newest.configuration, intact);
    if (!has_quorum && newest_id == survivor) return ERR_OK;

    char text[512];
    struct out out = { text, sizeof(text), 0 };
    if (has_quorum) {
        out_add(&out, "a majority is intact (peers ");
        out_peers(&out, intact);
        out_add(&out, "), and all other peers would be banned. ");
    }
    if (newest_id != survivor)
        out_add(&out,
                "%s log ends with entry %llu of term %llu, but peer %u has entries up to %llu of "
                "term %llu, which would be lost. ",
                has_quorum ? "Its" : "its", U(own->last.index), U(own->last.term), newest_id,
                U(newest.last.index), U(newest.last.term));

    if (has_quorum) out_add(&out, "Omit --force-new-cluster");
    else out_add(&out, "Use --force-new-cluster %u", newest_id);
    return err_set(ERR_INPUT, "%s, or insist with --accept-data-loss", text);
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

static err_t take_over(struct peer_stores *stores, uint32_t survivor, const struct disk *disk,
                       bool accepts_loss)
{
    struct stored_peer own;
    err_t err = load_peer(&stores->peer[survivor], disk, &own);
    if (err != ERR_OK) return err; /* ban no peer unless the survivor's data can be loaded (FNC2) */
    if (own.log.last_index == 0)
        return err_set(ERR_INPUT, "its log is empty (expected a peer with data)");
    if (!accepts_loss && compare_peers(stores, survivor, &own) != ERR_OK) return ERR_INPUT;

    /* ban first, or else two quorums without a common peer could elect leaders (FNC1) */
    err = peer_stores_ban_others(stores, survivor);
    if (err == ERR_OK) err = append_sole_voter(disk, &own.log, survivor);
    if (err != ERR_OK) return err;

    fprintf(stderr,
            "ringside: warning: peer %u is now the only voter. Acknowledged writes may be lost: it "
            "has only the entries up to %llu. The other peers cannot rejoin; add new ones, and "
            "omit --force-new-cluster from now on\n",
            survivor, U(own.log.last_index));
    return ERR_OK;
}

err_t forced_cluster_create(struct peer_stores *stores, uint32_t survivor, bool accepts_loss)
{
    struct disk disk;
    err_t err = peer_stores_check_ban(stores, survivor);
    if (err == ERR_OK) err = journal_open(&stores->peer[survivor], &disk);
    if (err == ERR_OK) {
        err = take_over(stores, survivor, &disk, accepts_loss);
        disk.close(disk.state);
    }

    return err == ERR_OK ? ERR_OK : err_prefix(err, "peer %u cannot start a new cluster", survivor);
}
