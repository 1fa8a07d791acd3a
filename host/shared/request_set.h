/* host/shared/request_set.h - the clients' requests that a cluster's nodes have read, so that a
 * reply finds its client, and a reply to no request can be recognized. A node may answer a request
 * that another node has read, so the set is in memory that the forked processes share.
 * Always (RQ1) a request that was added is always found. The set is a Bloom filter, so after n
 *              additions, it finds another request by mistake with a probability of at most n /
 *              2^20. */
#ifndef HOST_SHARED_REQUEST_SET_H
#define HOST_SHARED_REQUEST_SET_H

#include "base/base.h"

struct request_set;

enum request_origin {
    REQUEST_OF_CLIENT,        /* the newest client at some endpoint has sent it */
    REQUEST_OF_FORMER_CLIENT, /* its client is gone, or has run in an earlier start */
    REQUEST_NEVER_SENT
};

struct request_set *request_set_new(void);
void request_set_free(struct request_set *set); /* accepts NULL */
/* Note that the nodes may know requests from an earlier start. Call this before they start. */
void request_set_expect_earlier(struct request_set *set);
/* `endpoint` is 0..255. `session` and `request` are the numbers in the request's frame. Each new
 * client has a higher session. */
void request_set_add(struct request_set *set, uint32_t endpoint, uint64_t session,
                     uint64_t request);
/* For REQUEST_OF_CLIENT, also store that client's endpoint. */
enum request_origin request_set_find(const struct request_set *set, uint64_t session,
                                     uint64_t request, uint32_t *endpoint);

#endif
