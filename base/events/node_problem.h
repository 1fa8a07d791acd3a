/* base/events/node_problem.h - the errors a user's node (`--node`) can make, other than violations
 * of Raft's rules.
 * Owns   the problems and their descriptions in events, logs and errors.
 * Leaves detecting them to host/node/. */
#ifndef BASE_EVENTS_NODE_PROBLEM_H
#define BASE_EVENTS_NODE_PROBLEM_H

#include "base/events/trace_event.h"

#define NODE_PROBLEM_LIST(X)                                                                       \
    X(NONE, 0, "has no problem")                                                                   \
    X(NOT_JSON, 1, "writes a line that is not JSON")                                               \
    X(TOO_LONG, 2, "writes a line longer than 1 MiB")                                              \
    X(NOT_A_MESSAGE, 3, "writes an invalid message")                                               \
    X(NO_SUCH_DEST, 4, "sends to a node or client that does not exist")                            \
    X(NO_SUCH_REQUEST, 5, "sends a reply that fits no request")                                    \
    X(BAD_REPORT, 6, "writes an invalid state report")                                             \
    X(TOO_EARLY, 7, "writes a message before init_ok")                                             \
    X(TOO_FAST, 8, "writes faster than other nodes read")                                          \
    X(SILENT, 9, "does not react to its input")                                                    \
    X(LOG_WITHDRAWN, 10, "no longer shows its log")                                                \
    X(UNWATCHED, 11, "is no longer watched")
#define NODE_PROBLEM_ENUM(name, number, ...) PROBLEM_##name = (number),
enum node_problem {
    NODE_PROBLEM_LIST(NODE_PROBLEM_ENUM) PROBLEM_COUNT = ROW_COUNT(NODE_PROBLEM_LIST)
};
#undef NODE_PROBLEM_ENUM
const char *node_problem_text(unsigned problem); /* returns "?" for an unknown problem */

/* Return the bit of the problem that an event reports, or 0. */
static inline uint32_t node_problem_bit(const struct trace_event *event)
{
    bool is_problem = event->kind == TRACE_NODE_PROBLEM && event->extra < PROBLEM_COUNT;
    return is_problem ? 1u << event->extra : 0;
}

#define PROBLEMS_OF_INVALID_LINES                                                                  \
    (1u << PROBLEM_NOT_JSON | 1u << PROBLEM_TOO_LONG | 1u << PROBLEM_NOT_A_MESSAGE |               \
     1u << PROBLEM_NO_SUCH_DEST | 1u << PROBLEM_NO_SUCH_REQUEST | 1u << PROBLEM_BAD_REPORT |       \
     1u << PROBLEM_TOO_EARLY)

/* The problems that drop a line which may have been meant as a state report. */
#define PROBLEMS_HIDING_REPORTS                                                                    \
    (1u << PROBLEM_NOT_JSON | 1u << PROBLEM_TOO_LONG | 1u << PROBLEM_NOT_A_MESSAGE |               \
     1u << PROBLEM_NO_SUCH_DEST | 1u << PROBLEM_BAD_REPORT | 1u << PROBLEM_TOO_EARLY |             \
     1u << PROBLEM_LOG_WITHDRAWN | 1u << PROBLEM_UNWATCHED)

#define NODE_QUOTE_MAX 300u /* maximum number of bytes of a line that a message quotes */

/* Format that follows a failure message: a node that is still running, and its panic message. */
#define NODE_PANIC_FORMAT "; peer %u wrote to stderr: %s"

/* Exit code of a peer's process after its node has exited. The reason is on stderr. */
#define BRIDGE_EXIT 20
/* The same, if the program has stopped after an injected disk error, which is no failure. */
#define BRIDGE_EXIT_AFTER_DISK_ERROR 21

#endif
