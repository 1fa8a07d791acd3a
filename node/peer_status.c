/* node/peer_status.c - reads what a leader knows of its followers, whatever program it runs. */
#include "node/peer_status.h"

#include "node/core/raft.h"
#include "shm/status_page.h"

uint64_t peer_status_match_index(const struct peer_status *status, uint32_t id)
{
    CHECK(status->role == LEADER);

    if (status->followers != NULL) return status->followers[id].match_index;
    return status->reported_followers != NULL ? status->reported_followers[id].match_index : 0;
}
