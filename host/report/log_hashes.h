/* host/report/log_hashes.h - the hashes of logs, by last entry, shared by all nodes of a cluster.
 * A node that starts from a snapshot cannot compute the hash of the entries that it has skipped. By
 * Log Matching [R §5.3], it is the hash of any other log with the same last entry.
 * Owns   a table of recent hashes, which forked processes share without locks.
 * Always (HX1) all hashes count from the same entry, the origin: the one before the first entry
 *              that any node has reported
 *        (HX2) a hash may be forgotten, but a lookup never returns that of another entry. */
#ifndef HOST_REPORT_LOG_HASHES_H
#define HOST_REPORT_LOG_HASHES_H

#include "node/core/log.h"

struct log_hashes;

struct log_hashes *log_hashes_new(void);
/* Free this process's mapping. `hashes` may be NULL. */
void log_hashes_free(struct log_hashes *hashes);
/* Make `id` the origin, with the hash 0, unless there is one already. */
void log_hashes_offer_origin(struct log_hashes *hashes, struct entry_id id);
void log_hashes_put(struct log_hashes *hashes, struct entry_id last, uint64_t hash);
/* Return false, and leave *hash unchanged, if the hash is unknown. */
bool log_hashes_get(const struct log_hashes *hashes, struct entry_id last, uint64_t *hash);

#endif
