/* base/change.h - an administrator's requests to change the members or the leader.
 * Owns   the kinds of requests, and their outcomes.
 * Leaves executing them to node/core/membership.c and node/core/transfer.c. */
#ifndef BASE_CHANGE_H
#define BASE_CHANGE_H

#include "base/text.h"

enum change_kind {
    CHANGE_ADD, /* add the peers as learners, and then promote them */
    CHANGE_ADD_LEARNERS,
    CHANGE_PROMOTE,
    CHANGE_DEMOTE,
    CHANGE_REMOVE,
    CHANGE_VOTERS,   /* make the peers the voters, and remove the other voters */
    CHANGE_TRANSFER, /* make one peer the leader */
    CHANGE_KIND_COUNT
};

/* The core validates both members, so a request can come straight from a message. */
struct change_request {
    uint64_t kind; /* enum change_kind */
    peer_set peers;
};

/* The outcomes from NOT_LEADER on are refusals, which change nothing. */
#define CHANGE_OUTCOME_LIST(X)                                                                     \
    X(PENDING, "the request is in progress")                                                       \
    X(DONE, "done")                                                                                \
    X(LEADERSHIP_LOST, "the leader stepped down; the change may or may not take effect")           \
    X(LEARNER_SILENT, "a learner does not reply; it stays a learner")                              \
    X(LEARNER_SLOW, "a learner did not catch up; it stays a learner")                              \
    X(TRANSFER_FAILED, "the peer did not become leader in time")                                   \
    X(NOT_LEADER, "the peer is not the leader")                                                    \
    X(BUSY, "another change or transfer is unfinished")                                            \
    X(NO_OWN_COMMIT, "the leader has not yet committed an entry of its own term")                  \
    X(INVALID, "the request does not name existing peers")                                         \
    X(IS_MEMBER, "only peers outside the configuration can be added")                              \
    X(NOT_MEMBER, "only voters and learners can be removed")                                       \
    X(NOT_LEARNER, "only learners can be promoted")                                                \
    X(NOT_VOTER, "only voters can be demoted")                                                     \
    X(LAST_VOTER, "at least one voter must remain")                                                \
    X(BAD_TARGET, "only a voter other than the leader can take over")
#define CHANGE_OUTCOME_ENUM(name, text) CHANGE_##name,
enum change_outcome { CHANGE_OUTCOME_LIST(CHANGE_OUTCOME_ENUM) CHANGE_OUTCOME_COUNT };
#undef CHANGE_OUTCOME_ENUM

static inline bool change_is_refused(enum change_outcome outcome)
{
    return outcome >= CHANGE_NOT_LEADER;
}

/* Return the description of an outcome, or "?" if there is no such outcome. */
const char *change_outcome_text(uint64_t outcome);
/* Append a request as a user would type it: "add 4 5 as learner". */
void change_print(struct out *out, const struct change_request *request);

#endif
