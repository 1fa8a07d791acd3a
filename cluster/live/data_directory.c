/* cluster/live/data_directory.c - compares a directory's contents with the cluster that is about to
 * start. */
#include "cluster/live/data_directory.h"

#include "host/shared/node_files.h"

static uint32_t lowest_peer(peer_set peers)
{
    uint32_t id = 1;
    while (!peer_in(peers, id)) id++;
    return id;
}

/* Other files may stay in the directory, but not under the names that Ringside writes to. */
static err_t check_unowned(const char *path, const struct data_survey *found)
{
    if (found->are_marks_damaged)
        return err_set(ERR_STORAGE,
                       "%s/" DATA_MARKS_FILE_NAME " is not a Ringside file; use another directory",
                       path);
    if (found->with_text == 0) return ERR_OK;

    return err_set(ERR_STORAGE,
                   "%s/peer-%u/" JOURNAL_FILE_NAME " is not a Ringside file; use another directory",
                   path, lowest_peer(found->with_text));
}

static err_t refuse_owner(const char *path, enum data_owner owner)
{
    if (owner == OWNER_OWN_RAFT)
        return err_set(ERR_STORAGE,
                       "%s has the data of Ringside's own Raft; give your program another "
                       "directory",
                       path);

    return err_set(ERR_STORAGE,
                   "%s has the data of a user's program; name it with --node, --go, --course or "
                   "--server, or use another directory",
                   path);
}

static err_t check_own_raft(const struct data_request *request, const struct data_survey *found)
{
    const char *path = request->path;
    bool has_cluster = found->member != 0 && found->has_data;
    if (!has_cluster && found->with_old_log != 0) {
        uint32_t id = lowest_peer(found->with_old_log);
        return err_set(ERR_STORAGE,
                       "peer %u: %s/peer-%u/" OLD_LOG_FILE_NAME " was written by Ringside 0.3 or "
                       "older. Use version 0.3 to read it, or choose a different directory",
                       id, path, id);
    }

    /* if all logs are unreadable, the peers give more precise reasons */
    bool are_all_unreadable = found->has_data && found->identified == 0;
    if (found->has_marks && found->member == 0 && !are_all_unreadable)
        return err_set(ERR_STORAGE,
                       "%s/" DATA_MARKS_FILE_NAME ": all peers of this cluster are missing (a new "
                       "cluster needs an empty directory)",
                       path);

    if (found->has_data && found->member == 0 && found->identified != 0)
        return err_set(ERR_STORAGE, "%s: the peers belong to different clusters", path);

    /* without the marks, a banned or outdated peer would start, and could undo a commit */
    bool are_marks_lost = found->are_marks_damaged || (found->has_data && !found->has_marks);
    if (!are_marks_lost || request->accepts_data_loss) return ERR_OK;

    return err_set(ERR_STORAGE,
                   "%s/" DATA_MARKS_FILE_NAME " is %s, so banned and outdated peers cannot be "
                   "recognized. Restore the whole directory from a backup. Or move away each peer "
                   "that is an older copy or that --force-new-cluster has banned, and add "
                   "--accept-data-loss",
                   path, found->are_marks_damaged ? "damaged" : "missing or empty");
}

static err_t check_program(const struct data_request *request, const struct data_survey *found)
{
    if (found->are_marks_damaged)
        return err_set(ERR_STORAGE,
                       "%s/" DATA_MARKS_FILE_NAME " is damaged; move it away, and Ringside counts "
                       "the peers' directories instead",
                       request->path);

    /* a program cannot tell lost files from a first start, so it would vote as an empty peer */
    peer_set missing = peers_up_to(found->peers) & ~found->with_files;
    if (missing == 0 || !found->has_data || request->accepts_data_loss) return ERR_OK;

    return err_set(ERR_STORAGE,
                   "%s/peer-%u/" NODE_FILES_FOLDER " is missing; restore the whole directory, or "
                   "start that peer empty with --accept-data-loss",
                   request->path, lowest_peer(missing));
}

/* Only Ringside's own cluster can grow. The caller may have asked for any size that it has had. */
static err_t adopt_size(const char *path, const struct data_survey *found,
                        struct cluster_size *size)
{
    uint32_t fewest = found->owner == OWNER_OWN_RAFT ? found->voters : found->peers;
    bool has_had_size = size->peers >= fewest && size->peers <= found->peers;
    if (!size->is_default && !has_had_size)
        return err_set(ERR_STORAGE,
                       "%s belongs to a cluster of %u peers, but this one has %u; use that size, "
                       "or another directory",
                       path, found->peers, size->peers);

    uint32_t voters = found->voters != 0 ? found->voters : size->voters;
    if (size->voters != 0 && size->voters != voters)
        return err_set(ERR_STORAGE,
                       "%s belongs to a cluster whose initial number of voters was %u, not %u",
                       path, voters, size->voters);
    if (voters > found->peers)
        return err_set(ERR_STORAGE, "%s belongs to a cluster of %u peers, so %u cannot vote", path,
                       found->peers, voters);

    *size = (struct cluster_size){ .peers = found->peers, .voters = voters };
    return ERR_OK;
}

static err_t check(const struct data_directory *directory, struct cluster_size *size)
{
    const struct data_request *request = &directory->request;
    const struct data_survey *found = &directory->found;
    if (!found->has_owner) return check_unowned(request->path, found);
    if (found->owner != request->owner) return refuse_owner(request->path, found->owner);

    err_t err = found->owner == OWNER_OWN_RAFT ? check_own_raft(request, found)
                                               : check_program(request, found);
    if (err != ERR_OK || found->peers == 0) return err;
    return adopt_size(request->path, found, size);
}

static struct store_config store_of(const struct data_directory *directory)
{
    return (struct store_config){ .directory = directory->request.path, .durable = true };
}

err_t data_directory_open(struct data_directory *directory, const struct data_request *request,
                          struct cluster_size *size)
{
    *directory = (struct data_directory){ .request = *request, .lock.fd = -1, .marks.fd = -1 };
    if (request->path == NULL) return ERR_OK;

    /* the lock is on the directory, because creating a file would be a change (DD1) */
    const struct store_config store = store_of(directory);
    err_t err = data_file_lock_directory(&store, &directory->lock);
    if (err == ERR_OK) err = data_file_open(&store, DATA_MARKS_FILE_NAME, -1, &directory->marks);
    if (err != ERR_OK && err != ERR_EMPTY) return err;

    err = data_survey_take(request->path, &directory->marks, &directory->found);
    return err == ERR_OK ? check(directory, size) : err;
}

err_t data_directory_allow_damage(const struct data_directory *directory, const char *verb)
{
    if (!directory->found.has_data || directory->request.accepts_data_loss) return ERR_OK;

    return err_set(ERR_INPUT,
                   "%s would destroy data that an earlier run has stored in %s; to allow that, "
                   "start the cluster with --accept-data-loss",
                   verb, directory->request.path);
}

err_t data_directory_write_marks(struct data_directory *directory, const struct data_marks *marks)
{
    if (directory->request.path == NULL) return ERR_OK;

    const struct store_config store = store_of(directory);
    err_t err = ERR_OK;
    if (directory->marks.fd < 0)
        err = data_file_create(&store, DATA_MARKS_FILE_NAME, -1, &directory->marks);
    return err == ERR_OK ? data_marks_write(&directory->marks, marks) : err;
}

void data_directory_close(struct data_directory *directory)
{
    data_file_close(&directory->marks);
    data_file_close(&directory->lock);
}
