/* host/shared/request_set.h - the clients' requests that a cluster's nodes have read, so that a
 * reply to no request can be recognized. A node may answer a request that another node has read, so
 * the set is in memory that the forked processes share.
 * Always (RQ1) a request that was added is always found. The set is a Bloom filter, so after n
 *              additions, it finds another request by mistake with a probability of at most n /
 *              2^20. */
#ifndef HOST_SHARED_REQUEST_SET_H
#define HOST_SHARED_REQUEST_SET_H

#include "base/base.h"

struct request_set;

struct request_set *request_set_new(void);
void request_set_free(struct request_set *set); /* accepts NULL */
/* `client` is an endpoint, 0..255, and `request` is the number in its frame. */
void request_set_add(struct request_set *set, uint32_t client, uint64_t request);
bool request_set_may_have(const struct request_set *set, uint32_t client, uint64_t request);

#endif
