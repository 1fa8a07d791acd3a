/* trace/state_member.h - the members of a node's state report (docs/node-protocol.md, level 2).
 * Each one is optional. What a node has never reported is unknown. */
#ifndef TRACE_STATE_MEMBER_H
#define TRACE_STATE_MEMBER_H

#define STATE_MEMBER_LIST(X)                                                                       \
    X(TERM, "term")                                                                                \
    X(ROLE, "role")                                                                                \
    X(VOTED_FOR, "voted_for")                                                                      \
    X(LEADER, "leader")                                                                            \
    X(COMMIT, "commit")                                                                            \
    X(APPLIED, "applied")                                                                          \
    X(FIRST, "first")                                                                              \
    X(LAST, "last")                                                                                \
    X(LOG, "log")                                                                                  \
    X(ENTRIES, "entries")                                                                          \
    X(SNAPSHOT, "snapshot")                                                                        \
    X(DURABLE, "durable")
#define STATE_MEMBER_ENUM(name, text) STATE_##name,
enum state_member { STATE_MEMBER_LIST(STATE_MEMBER_ENUM) STATE_MEMBER_COUNT };
#undef STATE_MEMBER_ENUM

/* A set of members is a uint32_t with these bits. */
#define STATE_BIT(name) (1u << STATE_##name)
/* Either of these members gives the terms of the log. */
#define STATE_ANY_LOG (STATE_BIT(LOG) | STATE_BIT(ENTRIES))

#endif
