/* cluster/live/load/history_file.h - writes the history of all load clients to a file that other
 * programs can read.
 * Owns   the operations that clients send through the control socket, the unnamed file that
 *        receives the history, and the child process that writes it. A child is needed because
 *        writing a long history takes seconds, and the supervisor must not block.
 * Leaves the operations of load clients to cluster/live/load/load_generator.h, and the format to
 *        check/history/history.h. */
#ifndef CLUSTER_LIVE_LOAD_HISTORY_FILE_H
#define CLUSTER_LIVE_LOAD_HISTORY_FILE_H

#include "cluster/live/load/load_generator.h"

struct history_file {         /* initialize with zeros */
    pid_t writer;             /* 0 if no child process is writing the history */
    int fd;                   /* 0 if there is no file */
    int reply_fd;             /* the newest complete file, always under this number, or 0 */
    uint64_t covered_version; /* value of history_file_version() when the writer was started */
    uint64_t lost_until_ns;   /* value of load_lost_until_ns() at that time */
    uint64_t change_count;    /* number of calls and results recorded for other clients */
    /* Other clients' operations on the load's keys. Omitting them could make a correct history look
     * wrong. */
    struct history others;
    bool has_numeric_keys; /* load clients use the keys 1, 2, ... instead of k1, k2, ... */
    bool has_old_values;   /* the keys may have values from an earlier run */
    /* true while a plan runs: record all keys, with no limit on the number of operations */
    bool records_all_keys;
    bool is_incomplete; /* some operations were not recorded, because there were too many */
};

/* Record the start of an operation from a client that is not part of the load, unless its key is
 * irrelevant to the history. Return the operation's number, or 0 if it was not recorded. */
size_t history_file_add_call(struct history_file *file, const struct operation *operation);
/* Record the result of operation `number`. */
void history_file_add_return(struct history_file *file, size_t number,
                             const struct operation *result);
/* Add the operations of other clients to `history`. An operation that has no reply yet gets an
 * unknown outcome. */
[[nodiscard]] err_t history_file_read_others(const struct history_file *file,
                                             struct history *history);

/* Return the version of the history, which increases with each change. `load` can be NULL. */
uint64_t history_file_version(const struct history_file *file, const struct load *load);
/* Set *fd to a file that contains at least this version of the history. Its number never changes,
 * and a newer version replaces it only when that is complete. Operations that began after this
 * version may be missing from the file, or have an unknown outcome. Return ERR_EMPTY if the file is
 * not ready yet; call again later. Return ERR_DOWN if there is no history, or the load is still
 * running. */
[[nodiscard]] err_t history_file_get(struct history_file *file, struct load *load, uint64_t version,
                                     int *fd);
/* Keep the history of a running load within its limit. Call this regularly. */
void history_file_trim(struct history_file *file, struct load *load);
void history_file_close(struct history_file *file);

#endif
