/* base/words/message_words.c - the table of words for messages. */
#include "base/words/message_words.h"

#define REQUEST .is_reply = false
#define REPLY .is_reply = true
#define BALLOT .is_ballot = true

/* If a kind has a second row, it is for a rejection. */
static const struct message_words rows[MESSAGE_NODE + 1][2] = {
    [MESSAGE_VOTE_REQUEST] = { { "RequestVote", "vote?", "vote?", "a vote request", REQUEST,
                                 BALLOT } },
    [MESSAGE_VOTE_REPLY] = { { "RequestVote", "yes", "vote", "a vote", REPLY, BALLOT },
                             { "RequestVote", "no", "no vote", "a vote rejection", REPLY,
                               BALLOT } },
    [MESSAGE_APPEND_REQUEST] = { { "AppendEntries", "heartbeat", "heartbeat", "a heartbeat",
                                   REQUEST } },
    [MESSAGE_APPEND_REPLY] = { { "AppendEntries", "ok", "ack", "an acknowledgment", REPLY },
                               { "AppendEntries", "refused", "rejected", "a rejection", REPLY } },
    [MESSAGE_SNAPSHOT_REQUEST] = { { "InstallSnapshot", "snapshot", "snapshot", "a snapshot",
                                     REQUEST } },
    [MESSAGE_SNAPSHOT_REPLY] = { { "InstallSnapshot", "ok", "snapshot ack", "a snapshot reply",
                                   REPLY } },
    [MESSAGE_TIMEOUT_NOW] = { { "TimeoutNow", "timeout now", "timeout-now",
                                "a request to take over", REQUEST } },
    [MESSAGE_PRE_VOTE_REQUEST] = { { "PreVote", "pre-vote?", "pre-vote?", "a pre-vote request",
                                     REQUEST, BALLOT } },
    [MESSAGE_PRE_VOTE_REPLY] = { { "PreVote", "yes", "pre-vote", "a pre-vote", REPLY, BALLOT },
                                 { "PreVote", "no", "no pre-vote", "a pre-vote rejection", REPLY,
                                   BALLOT } },
    [MESSAGE_READ_INDEX_REQUEST] = { { "ReadIndex", "read-index?", "read-index?",
                                       "a request for a read index", REQUEST } },
    [MESSAGE_READ_INDEX_REPLY] = { { "ReadIndex", "read-index", "read-index", "a read index",
                                     REPLY } },
    [MESSAGE_NODE] = { { "other", "message", "message", "a message", REQUEST } },
};

const struct message_words *message_words(uint32_t kind, bool granted)
{
    const struct message_words *pair = rows[MIN_OF(kind, (uint32_t)MESSAGE_NODE)];
    bool is_rejection = !granted && pair[1].rpc != NULL;
    return &pair[is_rejection];
}
