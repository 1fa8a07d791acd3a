/* ctl/runner/merge.h - adds up the results of the shards of a campaign.
 * Owns   the decision whether shards belong together, and the list of those that are missing.
 * Leaves the files to ctl/runner/summary_json.h, and the verdict to ctl/runner/summary.h.
 * Always (MG1) a sum never mixes the results of different code
 *        (MG2) a missing, damaged or unfinished shard makes the sum incomplete, but hides nothing
 *              that the others have found. */
#ifndef CTL_RUNNER_MERGE_H
#define CTL_RUNNER_MERGE_H

#include "ctl/runner/summary.h"

/* A zeroed struct has no shards. */
struct merge {
    struct summary sum;
    uint32_t shards; /* of the campaign */
    uint32_t count;  /* of the shards that are in the sum */
    enum shard_state { SHARD_MISSING, SHARD_UNFINISHED, SHARD_DONE } * states; /* from index 1 */
    char error[1024]; /* names the first missing shard and the first unreadable file, or is "" */
};

/* Read one or more files. Return ERR_INPUT if none is a result, or if they don't belong together.
 * Call merge_free() in either case. */
err_t merge_files(struct merge *merge, char *const *paths, size_t count);
/* Print when the shards ran, and how to run the missing ones. */
void merge_print_remarks(const struct merge *merge, struct tap *tap);
void merge_free(struct merge *merge);

#endif
