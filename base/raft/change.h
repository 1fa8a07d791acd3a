/* base/raft/change.h - an administrator's requests to change the members or the leader.
 * Owns   the kinds of requests, and their outcomes.
 * Leaves executing them to node/core/membership.c and node/core/transfer.c. */
#ifndef BASE_RAFT_CHANGE_H
#define BASE_RAFT_CHANGE_H

#include "base/text.h"

enum change_kind : uint64_t {
    CHANGE_ADD = 0, /* add the peers as learners, and then promote them */
    CHANGE_ADD_LEARNERS = 1,
    CHANGE_PROMOTE = 2,
    CHANGE_DEMOTE = 3,
    CHANGE_REMOVE = 4,
    CHANGE_VOTERS = 5,   /* make the peers the voters, and remove the other voters */
    CHANGE_TRANSFER = 6, /* make one peer the leader */
    CHANGE_KIND_COUNT
};

/* The core validates the members, so a request can come straight from a message. */
struct change_request {
    enum change_kind kind;
    peer_set peers;
    uint64_t is_forced; /* not 0 to make the change even if the new voters have no quorum */
};

/* X(name, number, word in plans and replies, description)
 * The outcomes from NOT_LEADER to DECLINED are refusals, which change nothing. */
#define CHANGE_OUTCOME_LIST(X)                                                                     \
    X(PENDING, 0, "pending", "the request is in progress")                                         \
    X(DONE, 1, "done", "done")                                                                     \
    X(LEADERSHIP_LOST, 2, "leadership-lost",                                                       \
      "the leader stepped down; the change may or may not take effect")                            \
    X(TRANSFER_UNKNOWN, 3, "transfer-unknown",                                                     \
      "the peer was told to take over, but is not known to lead; it may still take over")          \
    X(LEARNER_SILENT, 4, "learner-silent",                                                         \
      "a learner does not reply or cannot store; it stays a learner")                              \
    X(LEARNER_SLOW, 5, "learner-slow", "a learner did not catch up; it stays a learner")           \
    X(TRANSFER_FAILED, 6, "transfer-failed", "the peer did not become leader in time")             \
    X(NOT_LEADER, 7, "not-leader", "the peer is not the leader")                                   \
    X(BUSY, 8, "busy", "another change or transfer is unfinished")                                 \
    X(NO_OWN_COMMIT, 9, "no-own-commit",                                                           \
      "the leader has not yet committed an entry of its own term")                                 \
    X(INVALID, 10, "invalid", "the request does not name existing peers")                          \
    X(IS_MEMBER, 11, "is-member", "only peers outside the configuration can be added")             \
    X(NOT_MEMBER, 12, "not-member", "only voters and learners can be removed")                     \
    X(NOT_LEARNER, 13, "not-learner", "only learners can be promoted")                             \
    X(NOT_VOTER, 14, "not-voter", "only voters can be demoted")                                    \
    X(LAST_VOTER, 15, "last-voter", "at least one voter must remain")                              \
    X(BAD_TARGET, 16, "bad-target", "only a voter other than the leader can take over")            \
    X(NO_QUORUM, 17, "no-quorum",                                                                  \
      "the peers that reply are not a majority of the new voters ('force' overrides this)")        \
    X(DECLINED, 18, "declined", "the server has declined the request")                             \
    X(UNCONFIRMED, 19, "unconfirmed", "the server has not confirmed it; it may still take effect")
#define CHANGE_OUTCOME_ENUM(name, number, ...) CHANGE_##name = (number),
enum change_outcome {
    CHANGE_OUTCOME_LIST(CHANGE_OUTCOME_ENUM) CHANGE_OUTCOME_COUNT = ROW_COUNT(CHANGE_OUTCOME_LIST)
};
#undef CHANGE_OUTCOME_ENUM
extern const char *const change_outcome_words[CHANGE_OUTCOME_COUNT];

static inline bool change_is_refused(enum change_outcome outcome)
{
    return outcome >= CHANGE_NOT_LEADER && outcome <= CHANGE_DECLINED;
}

/* Return true if the request may or may not take effect. */
static inline bool change_is_unknown(enum change_outcome outcome)
{
    return outcome == CHANGE_PENDING || outcome == CHANGE_LEADERSHIP_LOST ||
           outcome == CHANGE_TRANSFER_UNKNOWN || outcome == CHANGE_UNCONFIRMED;
}

/* Return the description of an outcome, or "?" if there is no such outcome. */
const char *change_outcome_text(uint64_t outcome);
/* Append a request as a user would type it: "add 4 5 as learner". */
void change_print(struct out *out, const struct change_request *request);

#endif
