/* node/core/log.h - the term of each entry in a Raft log, without the payloads.
 * Owns   runs of entries with the same term. A log with millions of entries typically has a few
 *        dozen runs.
 * Leaves the payloads, durability and the memory for the runs to the host.
 * Always (LG1) runs[0].first_index is the first index in the log; indexes and terms increase from
 *              run to run
 *        -     an empty log has no runs and last_index = first_index - 1
 *        -     if first_index is greater than 1, a snapshot has replaced the entries before it, and
 *              base_term is the term of the last of them. */
#ifndef NODE_CORE_LOG_H
#define NODE_CORE_LOG_H

#include "base/raft/raft_types.h"

struct log {
    struct term_run *runs; /* the array of runs, whose memory the host owns */
    uint32_t count, capacity;
    uint64_t first_index, last_index;
    uint64_t base_term; /* term of the entry before first_index; 0 if there is none */
};

void log_init(struct log *log, struct term_run *memory, uint32_t capacity);
/* Move the runs to a larger array. The caller frees the old one afterwards. */
void log_set_memory(struct log *log, struct term_run *memory, uint32_t capacity);
/* Return how many runs can still be added. Each appended entry needs at most one. */
uint32_t log_free_runs(const struct log *log);

/* Return the term of `index`. Return 0 for index 0 and for indexes outside the log. */
uint64_t log_term(const struct log *log, uint64_t index);
/* This is inline because every step and its checks call it several times. */
static inline struct entry_id log_last(const struct log *log)
{
    bool is_empty = log->last_index < log->first_index;
    return (struct entry_id){ is_empty ? log->base_term : log->runs[log->count - 1].term,
                              log->last_index };
}
/* Return the first index in the log that has the same term as `index`. */
uint64_t log_first_with_same_term(const struct log *log, uint64_t index);
/* Return the last index with this term (it can be first_index - 1), or 0 if there is none. */
uint64_t log_last_of_term(const struct log *log, uint64_t term);

/* Append one entry. `term` must not be smaller than the term of the last entry. log_free_runs()
 * must be at least 1. */
void log_append(struct log *log, uint64_t term);
/* Delete all entries from index `from` onward; `from` may be last_index + 1. */
void log_truncate(struct log *log, uint64_t from);
/* Delete all entries up to `index`, which a snapshot now covers [R §7]. */
void log_compact(struct log *log, uint64_t index);
/* Delete all entries. The log resumes after `base`, the snapshot's last entry. */
void log_reset(struct log *log, struct entry_id base);

#endif
