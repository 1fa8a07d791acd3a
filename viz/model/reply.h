/* viz/model/reply.h - the supervisor's reply to a command from the dashboard.
 * Leaves reading it from the control socket to ctl/client/dashboard.c. */
#ifndef VIZ_MODEL_REPLY_H
#define VIZ_MODEL_REPLY_H

#include "fault/command.h"

enum reply_outcome {
    COMMAND_FAILED,
    COMMAND_INVALID,    /* the line does not parse */
    COMMAND_NOT_LEADER, /* the peer that was asked does not lead; the operation had no effect */
    COMMAND_DONE,
    COMMAND_EXECUTED /* done, and `verb`, `peers` and `links` say how */
};
struct command_reply {
    enum reply_outcome outcome;
    enum verb verb;
    peer_set peers; /* those that were affected at once, or the one whose links have all changed */
    uint32_t links; /* the number of one-way links that have changed */
    char operation[48]; /* for a client operation, the start of the line that was sent; else "" */
    uint32_t operation_number; /* its number in the events, or 0 if it was never called */
    char text[400];            /* for people */
    char reason[96];           /* the main part of an operation's error, or "" */
};

static inline bool reply_is_done(const struct command_reply *reply)
{
    return reply->outcome == COMMAND_DONE || reply->outcome == COMMAND_EXECUTED;
}

#endif
