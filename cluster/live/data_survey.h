/* cluster/live/data_survey.h - finds out what a data directory contains, and changes nothing.
 * Owns   recognizing the owner and the size, also if DIR/cluster is missing.
 * Leaves refusing a directory to cluster/live/data_directory.h. */
#ifndef CLUSTER_LIVE_DATA_SURVEY_H
#define CLUSTER_LIVE_DATA_SURVEY_H

#include "cluster/live/data_marks.h"
#include "node/storage/journal.h"

#define OLD_LOG_FILE_NAME "raft.mdb" /* the log of version 0.3 and older, which used LMDB */

struct data_survey {
    bool has_marks, are_marks_damaged;
    struct data_marks marks;

    bool has_owner; /* false if no cluster has left recognizable files */
    enum data_owner owner;
    bool has_data;   /* true if a peer has data, or if Ringside's own have had it */
    uint32_t peers;  /* the highest ID that has or had a directory, or 0 if it is unknown */
    uint32_t voters; /* the number of initial voters, or 0 if it is unknown */

    /* sets of peers, by what their directories contain */
    peer_set with_files;   /* a program's folder */
    peer_set with_old_log; /* OLD_LOG_FILE_NAME */
    peer_set with_text;    /* a `log` that is neither empty nor a Raft log */
    peer_set identified;   /* a Raft log with a valid header */

    struct journal_identity identity[PEER_MAX + 1];
    uint32_t member; /* a peer whose Raft log belongs to the directory's cluster, or 0 */
};

/* Fill `found`. `marks` is DIR/cluster, and is not open if there is no such file. Return ERR_INPUT
 * if it has a later format. */
[[nodiscard]] err_t data_survey_take(const char *directory, const struct data_file *marks,
                                     struct data_survey *found);

#endif
