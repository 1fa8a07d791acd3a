/* cluster/sim/checks/open_requests.c - keeps requests in a circle, and pairs replies with them. */
#include "cluster/sim/checks/open_requests.h"

#include "base/base.h"

#include <stdlib.h>

void open_requests_free(struct open_requests *open)
{
    free(open->items);
    *open = (struct open_requests){ 0 };
}

uint32_t open_requests_count(const struct open_requests *open)
{
    return (uint32_t)MIN_OF(open->added, (uint64_t)OPEN_REQUESTS_MAX);
}

struct open_request *open_requests_add(struct open_requests *open)
{
    uint64_t at = open->added % OPEN_REQUESTS_MAX;
    open->items = array_reserve(open->items, &open->capacity, at, sizeof(*open->items));
    if (open->added++ < OPEN_REQUESTS_MAX) open->items[at] = (struct open_request){ 0 };
    return &open->items[at];
}

void open_requests_answer(struct open_requests *open, const struct rpc_facts *reply,
                          struct pairing *pairing)
{
    open->has_extra_replies |= open->added == 0;
    bool is_order_known = open->added <= OPEN_REQUESTS_MAX && !open->has_extra_replies;

    pairing->count = 0;
    for (uint32_t i = 0; i < open_requests_count(open); i++) {
        const struct open_request *request = &open->items[i];
        bool have_ids = reply->has_id && request->facts.has_id;
        if (have_ids ? request->facts.id == reply->id : is_order_known)
            pairing->requests[pairing->count++] = request;
    }

    if (++open->answered >= open->added) open->added = open->answered = 0;
}
