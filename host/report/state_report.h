/* host/report/state_report.h - what a node reports about its Raft state (docs/node-protocol.md,
 * level 2).
 * Owns   the validation of each member.
 * Leaves comparing reports with each other to host/report/reporter.h. */
#ifndef HOST_REPORT_STATE_REPORT_H
#define HOST_REPORT_STATE_REPORT_H

#include "base/err.h"
#include "base/events/state_member.h"
#include "base/raft/raft_types.h"
#include "node/core/log.h"

struct state_entry {
    uint64_t index, term;
    /* the entry's command, which can contain null bytes; it points into the decoded line */
    const char *text;
    size_t bytes;
};
/* The member `match_index` or `next_index`. */
struct reported_indexes {
    peer_set named;
    uint64_t of[PEER_MAX + 1]; /* 0 for the other nodes */
};
struct state_report {
    state_set members; /* a bit for each member that is present; missing members are 0 */
    uint32_t role;     /* enum role */
    uint32_t voted_for, leader, timeout_now;
    peer_set voters, old_voters, learners, pre_votes;
    uint64_t term, commit, applied, first, last, durable;
    struct entry_id snapshot, configuration;
    bool is_storing_snapshot;
    uint64_t hashed_index, state_hash; /* the member `state_hash` */
    struct reported_indexes match, next;
    struct term_run *runs; /* the term runs of the log, in ascending order */
    /* the reported entries; their indexes are consecutive */
    struct state_entry *entries;
    size_t run_count, entry_count;
};

static inline bool state_has(const struct state_report *report, enum state_member member)
{
    return (report->members >> member) & 1;
}

/* Decode the body of a `state` message. Return ERR_INPUT if a member is invalid; err_context()
 * names it. Call state_report_free in both cases. If `match_index` or `next_index` is invalid,
 * both only count as missing. So does an invalid `state_hash`. */
struct json_t;
err_t state_report_decode(uint32_t peers, const struct json_t *body, struct state_report *report);
void state_report_free(struct state_report *report);

#endif
