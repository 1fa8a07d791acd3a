/* host/report/log_hashes.h - a table of the hashes of logs, which all nodes of a cluster share. Its
 * key is the index and the term of a log's last entry. A node that starts from a snapshot cannot
 * compute the hash of the entries that it has skipped. But by Log Matching [R §5.3], that hash is
 * the same as for any other log with the same last entry.
 * Owns   a table of recent hashes, which forked processes share without locks.
 * Always - all hashes cover the entries after the same index, the origin. It precedes the first
 *          entry that any node has reported
 *        - a hash may be forgotten, but a lookup never returns that of another entry. */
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
