/* cluster/live/data_survey.c - reads DIR/cluster, and looks into each peer's directory. */
#include "cluster/live/data_survey.h"

#include "host/shared/node_files.h"

#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>

static bool find_file(const char *directory, const char *name, struct stat *status)
{
    char path[PATH_MAX + NAME_MAX + 1];
    snprintf(path, sizeof(path), "%s/%s", directory, name);
    return stat(path, status) == 0;
}

/* What the peers' directories would mean for each owner. */
struct evidence {
    bool has_raft_log, has_raft_data, has_program_data;
    uint32_t raft_peers, program_peers;
};

static void survey_raft_log(const char *directory, uint32_t id, struct data_survey *found,
                            struct evidence *evidence)
{
    const struct store_config store = { .directory = directory, .file_fd = -1 };
    struct journal_identity *identity = &found->identity[id];
    bool has_header = journal_identify(&store, identity) == ERR_OK;
    evidence->has_raft_log |= identity->has_magic;

    struct stat status;
    bool has_bytes = find_file(directory, JOURNAL_FILE_NAME, &status) && status.st_size > 0;
    if (has_bytes && !identity->has_magic) found->with_text |= peer_bit(id);
    if (find_file(directory, OLD_LOG_FILE_NAME, &status)) found->with_old_log |= peer_bit(id);

    /* a crash in peer_stores_add leaves the directory of a peer that has never run (PS1) */
    bool is_unmarked = found->marks.peers != 0 && id > found->marks.peers;
    if (is_unmarked && !identity->is_used) return;

    evidence->raft_peers = id;
    evidence->has_raft_data |= identity->is_used || found->has_marks;
    if (has_header) found->identified |= peer_bit(id);
}

static void survey_program_files(const char *directory, uint32_t id, struct data_survey *found,
                                 struct evidence *evidence)
{
    char path[PATH_MAX + NAME_MAX + 1];
    struct stat status;
    snprintf(path, sizeof(path), "%s/" NODE_FILES_FOLDER, directory);
    if (stat(path, &status) != 0 || !S_ISDIR(status.st_mode)) return;

    found->with_files |= peer_bit(id);
    evidence->program_peers = id;
    evidence->has_program_data |= !node_files_is_empty(path);
}

/* Return a peer of the cluster that the marks name. If there are no marks, use the cluster that has
 * more than half of the logs. Return 0 if there is no such peer. */
static uint32_t find_member(const struct data_survey *found)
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

static void conclude(struct data_survey *found, const struct evidence *evidence)
{
    bool has_raft_files = evidence->has_raft_log || found->with_old_log != 0;
    found->has_owner = found->has_marks || has_raft_files || found->with_files != 0;
    if (!found->has_owner) return;

    if (found->has_marks) found->owner = found->marks.owner;
    else found->owner = has_raft_files ? OWNER_OWN_RAFT : OWNER_PROGRAM;

    if (found->owner == OWNER_PROGRAM) {
        found->has_data = evidence->has_program_data;
        found->peers = MAX_OF(found->marks.peers, evidence->program_peers);
        found->voters = found->marks.voters;
        return;
    }

    found->has_data = evidence->has_raft_data;
    found->member = find_member(found);
    if (found->member == 0) return;

    found->voters = MIN_OF(found->identity[found->member].peers, PEER_MAX);
    found->peers = MAX_OF(found->marks.peers, evidence->raft_peers);
    found->peers = MAX_OF(found->peers, found->voters);
}

err_t data_survey_take(const char *directory, const struct data_file *marks,
                       struct data_survey *found)
{
    *found = (struct data_survey){ 0 };
    err_t err = marks->fd >= 0 ? data_marks_read(marks, &found->marks) : ERR_EMPTY;
    if (err == ERR_INPUT) return err;
    found->are_marks_damaged = err == ERR_STORAGE;
    found->has_marks = err == ERR_OK;

    struct evidence evidence = { 0 };
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        char path[PATH_MAX];
        struct stat status;
        snprintf(path, sizeof(path), "%s/peer-%u", directory, id);
        if (stat(path, &status) != 0) continue;

        survey_raft_log(path, id, found, &evidence);
        survey_program_files(path, id, found, &evidence);
    }

    conclude(found, &evidence);
    return ERR_OK;
}
